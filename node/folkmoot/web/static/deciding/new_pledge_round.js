// Ask everyone what they can give. form_actions.js passes these functions on to the pages.
import { decode } from "../base/codec.js";
import { parseOperation, unhex } from "../base/ids.js";
import { call } from "../sending/submit_operation.js";
import { splitList } from "../base/typed_text.js";

// Wait until the teller has signed an epoch with all recent decisions, since they can change who may vote. This usually
// takes seconds.
export async function settled(path, committee) {
  for (let tries = 15; !(await call(`${path}/settled${committee ? `?${new URLSearchParams({ committee })}` : ""}`, {})).settled; tries--) {
    if (!tries) throw new Error("unsettled");
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

// Open a ballot again with the same question. The hall provides the draft and a new deadline.
export async function reopen({ path, say }, { ballot }) {
  await settled(path);
  const { body, texts, needs, deadline, parts } = await call(`${path}/b/${ballot}/anew`, {});
  const opened = await say("ballot.open", (at) => ({ ...decode(unhex(body)), deadline, epoch: unhex(at.epoch_digest) }), { needs, texts, parts: parts.map(unhex) });
  return { go: `${path}/b/${opened}` };
}

// Return a deadline. A value that begins with a plus is relative to now, by the hall's clock.
export const ends = (end, { now }) => Number(end) + (end.startsWith("+") ? now : 0);

// Open a round of pledges. The hall parses the needed amount as the terminal does, and builds the question from it.
// unit: the text before the amount.
// days: the days on which the hours are worked.
export async function need({ path, say }, { unit = "", days }, formData) {
  const visibility = formData.get("sees"), several = splitList(formData.get("needs") ?? "");
  const needs = several.length ? several : [unit + formData.get("need")];
  const request = { needs, parts: formData.get("parts") ?? "", secret: visibility === "secret", ...(days && { days: days.split(" ") }) };
  const question = await call(`${path}/needed`, request);
  const keys = visibility === "secret" ? (await call(`${path}/secrecy`, {})).keys : [];
  const secrecy = { hidden: { hidden: true }, secret: { secret: keys.map(parseOperation) } }[visibility];
  await settled(path);
  const [description, end] = [formData.get("text").trim(), formData.get("deadline")];
  const body = { question, title: 0, ...(description && { text: 1 }), ...secrecy };
  const texts = [formData.get("title").trim(), ...(description ? [description] : [])];
  const ballot = await say("ballot.open", (at) => ({ ...body, deadline: ends(end, at), epoch: unhex(at.epoch_digest) }), { needs: keys, texts });
  return { go: `${path}/b/${ballot}` };
}
