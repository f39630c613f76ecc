// The actions that begin and end things on the four main pages. form_actions.js passes them on to the pages.
import { agree } from "./agreement.js";
import { decode } from "./codec.js";
import { chosen } from "./files.js";
import { parseOperation, unhex } from "./ids.js";
import { ends, settled } from "./new_pledge_round.js";
import { call } from "./submit_operation.js";

// Files come after the texts, and their names are in an operation of their own.
const attached = (texts, files) => (files.length ? { files: files.map((_, number) => texts.length + number) } : {});
const name = async ({ say }, on, files) =>
  files.length && say("talk.names", { on: parseOperation(on), names: 0 }, { needs: [on], texts: [files.map((file) => file.name).join("\n")] });

const line = (text) => text.trim().replace(/\s+/g, " ");
// sources: the ids of the operations from which the form was filled in, so that their page can link to the result.
const listed = (sources = "") => sources.split(" ").filter(Boolean);

// Say that a proposal or a vote is about a rule (`yes`) or something to do (`no`). Otherwise, it is neither.
export const classify = ({ say }, { on }, _, __, { value }) =>
  say("talk.rule", { on: parseOperation(on), ...(value && { rule: value === "yes" }) }, { needs: [on] });

// Open a proposal, and agree to it as its author. If the title says everything, it is the text, too.
export async function propose(here, { large, sources }, given, form, button) {
  const files = await chosen(form, large);
  const texts = [line(given.get("title")), given.get("text").trim()].filter(Boolean);
  const proposal = await here.say("proposal.open", { title: 0, text: texts.length - 1, ...attached(texts, files) }, { needs: listed(sources), texts, files: files.map(({ data }) => data) });
  if (button.value) await classify(here, { on: proposal }, given, form, button);
  await name(here, proposal, files);
  await agree(here, { what: proposal, matter: given.get("matter") });
  return { go: `${here.path}/p/${proposal}` };
}

// titled: the text was its own title, which therefore changes with it.
export async function amend(here, { proposal, replaces, titled, large }, given, form) {
  // Everyone who agreed would be asked again.
  const { value, defaultValue } = form.elements.text, picked = [...form.querySelectorAll("[type=file], [name=keep]")];
  const { matter } = form.elements, sameMatter = !matter || matter.value === matter.dataset.before;
  if (value.trim() === defaultValue.trim() && sameMatter && picked.every((one) => (one.type === "file" ? !one.files.length : one.checked))) throw new Error("idle");
  const files = await chosen(form, large);
  const text = given.get("text").trim(), note = given.get("note").trim(), title = titled === undefined ? "" : line(text.split("\n")[0]);
  const texts = [text, note, title.length <= 200 && title].filter(Boolean);
  const named = { ...(note && { note: 1 }), ...(texts.length > (note ? 2 : 1) && { title: texts.length - 1 }) };
  const body = { proposal: parseOperation(proposal), replaces: parseOperation(replaces), text: 0, ...named };
  const version = await here.say("proposal.amend", { ...body, ...attached(texts, files) }, { needs: [proposal, replaces], texts, files: files.map(({ data }) => data) });
  await name(here, version, files);
  await agree(here, { what: version, matter: given.get("matter") });
  return { go: `${here.path}/p/${proposal}` };
}

export const withdraw = ({ say }, { proposal }) => say("proposal.withdraw", { proposal: parseOperation(proposal) }, { needs: [proposal] });

// Open a vote: yes or no if there are no answers, and otherwise counted as the page says.
export async function ask({ path, say }, { proposal, version, matter, few, twice, alone, looks, dear, large, sources }, given, form) {
  let options = (given.get("options") ?? "").split("\n").map((one) => one.trim().replace(/\s+/g, " ")).filter(Boolean);
  if (options.length === 1) throw new Error(few);
  let settings = null;
  if (options.length && given.get("rule").startsWith("equal-shares")) {
    const found = await call(`${path}/priced`, { options, budget: given.get("budget") });
    if (found.dear && form.dataset.dearest !== found.dear) {
      form.dataset.dearest = found.dear;
      throw new Error(dear.replace("{answer}", found.dear));
    }
    [options, settings] = [found.options, { budget: found.budget, costs: found.costs }];
  }
  if (new Set(options.map((one) => one.toLowerCase())).size < options.length) throw new Error(twice);
  const question = { rule: options.length ? given.get("rule") : "majority-simple/1", ...(options.length && { options }), ...(settings && { settings }) };
  if (given.has("every")) question.seats = options.length;  // each option gets a grade, and none is chosen
  if (["score/1", "majority-judgement/1"].includes(question.rule)) question.settings = { best: 5 };
  const sees = given.get("sees");
  // A person who could read the votes alone should not count a vote about themselves, and whoever opens the vote should
  // know that.
  if (sees === "secret" && alone && options.some((one) => one.toLowerCase() === alone.toLowerCase()) && form.dataset.told !== alone) {
    form.dataset.told = alone;
    throw new Error(looks);
  }
  const keys = sees === "secret" ? (await call(`${path}/secrecy`, {})).keys : [];
  const seen = { hidden: { hidden: true }, secret: { secret: keys.map(parseOperation) } }[sees];
  const [why, files] = [(given.get("text") ?? "").trim(), await chosen(form, large)];
  const body = { question, title: 0, ...(why && { text: 1 }), ...seen };
  if (proposal) {
    const [id, text] = [proposal, version].map(parseOperation);
    Object.assign(body, { proposal: id, pins: [text], effect: { kind: "adopt", proposal: id, version: text, ...(matter && { matter }) } });
  }
  await settled(path);
  const needs = [...new Set([...(proposal ? [proposal, version] : []), ...keys, ...listed(sources)])];
  const contents = { texts: [line(given.get("title")), ...(why ? [why] : [])], files: files.map(({ data }) => data) };
  const ballot = await say("ballot.open", (at) => ({ ...body, deadline: ends(given.get("deadline"), at), epoch: unhex(at.epoch_digest) }), { needs, ...contents });
  // Do this before anyone votes, so that all know it. If someone was faster, the vote lasts until its deadline.
  if (given.has("early") && sees === "all") await say("ballot.early", { ballot: parseOperation(ballot) }, { needs: [ballot] }).catch((why) => {
    if (why.rule !== "early-opener") throw why;
  });
  await name({ say }, ballot, files);  // an opening has no field for its files: they are the attachments after its texts
  return { go: `${path}/b/${ballot}` };
}

// Secret votes need another charter, to which the others have to agree.
export async function allow({ path, say }, { effect }) {
  const motion = await say("motion.move", { effect: decode(unhex(effect)) });
  return { go: `${path}/m/${motion}` };
}

export async function search(_, __, given) {
  const wanted = given.get("q").trim();
  return { go: location.pathname + (wanted && `?q=${encodeURIComponent(wanted)}`) };
}
