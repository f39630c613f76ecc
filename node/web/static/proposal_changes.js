// The actions that change the text of a proposal, or suggest a change. form_actions.js passes them on to the pages.
import { agree } from "./agreement.js";
import { attached, chosen, publishFileNames } from "./files.js";
import { hex, parseOperation } from "./ids.js";
import { hash } from "./operation.js";
import { call } from "./submit_operation.js";

const MAX_TITLE = 200, MAX_ADDRESS = 12000;  // characters
const toOneLine = (text) => text.trim().replace(/\s+/g, " ");

// Return the title for a text. If the text served as the title, the title changes with it.
function chooseTitle({ title, titled }, text, typed = null) {
  if (titled === undefined) return toOneLine(typed ?? title ?? "");
  const first = toOneLine(text.trim().split("\n")[0]);
  return first.length <= MAX_TITLE ? first : (title ?? "");
}

// Return the fields and the attachments for those of `texts` that are not empty.
function packTexts(texts) {
  const present = Object.entries(texts).filter(([, text]) => text);
  return [Object.fromEntries(present.map(([name], index) => [name, index])), present.map(([, text]) => text)];
}

// shown: what the page shows while the suggestion waits for a connection.
function publishSuggestion({ say }, on, { text, title, note }, shown) {
  const [fields, texts] = packTexts({ text, title, note });
  return say("proposal.suggest", { on: parseOperation(on), ...fields }, { needs: [on], texts, shown });
}

// Sign a version and agree to it. If someone has proposed the same, only agree to that.
async function publishVersion(context, data, { text, title, note, matter = null }, form) {
  const { proposal, on, holds } = data, address = `${context.path}/p/${proposal}`;
  const files = await chosen(form, data.large);
  const parts = await Promise.all([new TextEncoder().encode(text), ...files.map(({ data }) => data)].map(async (bytes) => hex(await hash(bytes))));
  const check = await call(`${address}/draft`, { base: on, title, parts, matter });
  if (check.is_outdated && !form.dataset.signed) {
    // As a suggestion, nothing that was written is lost, and the hall can apply it to the new text.
    const suggestion = await publishSuggestion(context, on, { text, title: title === data.title ? "" : title, note });
    return { go: `${address}/change?take=${suggestion}&again=1` };
  }
  if (check.is_idle && !form.dataset.signed) throw new Error("idle");  // everyone who agreed would be asked again
  let what = check.same;
  if (!what || (form.dataset.signed && files.length)) {  // the files' names may still be missing
    const [fields, texts] = packTexts({ text, title, note });
    const body = { proposal: parseOperation(proposal), replaces: parseOperation(on), ...fields, ...attached(texts, files) };
    form.dataset.signed = "yes";  // if the connection breaks, the next press must not mistake this version for news
    what = await context.say("proposal.amend", body, { needs: [proposal, on], texts, files: files.map(({ data }) => data) });
    await publishFileNames(context, what, files);
  }
  const instead = check.instead.split(" ").filter((id) => id !== what).join(" ");
  if (data.reserved === undefined) await agree(context, { what, holds, instead, matter });
  return { go: data.proposer !== undefined ? address : `${address}?text=${what.split(" ")[0]}` };
}

// Propose the text in the editor, or suggest it. Unless it was edited, it is signed exactly as the page shows it.
export async function amend(context, data, formData, form, button) {
  // A browser may have put earlier edits back into the fields behind the preview.
  for (const field of form.querySelectorAll(".fields[hidden] [name]")) field.value = field.defaultValue;
  const { value, defaultValue } = form.elements.text, text = value === defaultValue ? value : value.trim();
  const draft = { text, title: chooseTitle(data, text, form.elements.title?.value), note: formData.get("note").trim(), matter: formData.get("matter") };
  if (button.value !== "suggest") return publishVersion(context, data, draft, form);
  const { matter } = form.elements, hasOtherFiles = [...form.querySelectorAll("[type=file], [name=keep]")].some((input) => (input.type === "file" ? input.files.length : !input.checked));
  if (hasOtherFiles || (matter && matter.value !== matter.dataset.before)) throw new Error("files");
  const title = draft.title === data.title ? "" : draft.title;
  if (!title && data.merged === undefined && text.trim() === defaultValue.trim()) throw new Error("idle");
  const suggestion = await publishSuggestion(context, data.on, { ...draft, title }, draft.note || text);
  return { go: `${context.path}/p/${data.proposal}/s/${suggestion}` };
}

// Merge again with the wordings that the member chose or wrote.
export async function chooseWordings(_, __, formData) {
  const fields = [...formData].filter(([name]) => !name.startsWith("w"));
  const query = new URLSearchParams(fields.map(([name, value]) => [name, value === "=" ? `=${formData.get(`w${name.slice(1)}`).trimEnd()}` : value]));
  if (query.toString().length > MAX_ADDRESS) throw new Error("long");
  return { go: `${location.pathname}?${query}` };
}

// Erase a version. Suggestions contain copies of its text, which only their authors or a decision can erase.
export async function eraseVersion({ say }, { operation, attachments, own, others }, formData) {
  const erase = (id, indexes) => say("talk.erase", { operation: parseOperation(id), attachments: indexes.map(Number) }, { needs: [id] });
  const listCopies = (copies) => (formData.has("copies") ? copies.split(" ").filter(Boolean).map((copy) => copy.split(":")) : []);
  if (attachments) await erase(operation, attachments.split(" "));
  for (const [id, index] of listCopies(own)) await erase(id, [index]);
  for (const [id, index] of listCopies(others)) {
    await say("motion.move", { effect: { kind: "erase", operation: parseOperation(id), attachment: Number(index) } }, { needs: [id] });
  }
  return { go: location.pathname };
}
