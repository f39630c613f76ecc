// The actions that sign talks, proposals, versions and suggestions. form_actions.js passes them on to the pages.
import { agree } from "./agreement.js";
import { readFields, readPreview, showPreview, toOneLine } from "../talk/editor.js";
import { attached, chosen, publishFileNames } from "../talk/files.js";
import { hex, parseOperation } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { gettext } from "../base/phone_words.js";
import { call } from "../sending/submit_operation.js";

const MAX_TITLE = 200;  // characters

// Return the fields and the attachments for those of `texts` that are not empty.
function packTexts(texts) {
  const present = Object.entries(texts).filter(([, text]) => text);
  return [Object.fromEntries(present.map(([name], index) => [name, index])), present.map(([, text]) => text)];
}

// Open a talk or a proposal, and return its id. fields: further fields of its body.
function publishOpening({ say }, kind, { title, text, files }, fields, needs = []) {
  const [indexes, texts] = packTexts({ title, text: text === title ? "" : text });
  return say(kind, { ...fields, ...indexes, ...attached(texts, files) }, { needs, texts, files: files.map(({ data }) => data) });
}

const readForm = async (form) => ({ ...readFields(form), files: await chosen(form, form.dataset.large) });
const previewFirst = (form) => showPreview(form).then(() => ({ stay: true }));

// The subject decides which communes are bound, so it has no default.
function checkSubjectChosen({ elements: { matter } }, formData) {
  if (!matter || formData.has("matter")) return;
  matter.focus();
  throw new Error("unchosen");
}

// Send a text through the outbox. task: the name of the function here that publishes it. more: its further input.
const sendText = ({ send }, task, { title, text, files }, more) =>
  send({ task: ["proposal_changes", task], input: { written: { title, text, files }, ...more }, shown: title, names: files.map(({ name }) => name) });

export const openTalk = async (context, _, __, form) => sendText(context, "publishTalk", await readForm(form));

export async function publishTalk(context, { written }) {
  const talk = await publishOpening(context, "talk.open", written);
  await publishFileNames(context, talk, written.files);
  return { go: `${context.path}/t/${talk}` };
}

// Open a proposal, and agree to it or share it as a draft. Without a text, the title is used as the text.
// sources: the ids of the operations from which the form was filled in, so that their page can link to the result.
// talk: the id of the talk from which it is made, which then gets `link` as a comment
// (node/folkmoot/views/queries/discussion/talks.py).
// view: missing in the forms of features, which have no preview.
// amends: present if it is a suggestion for a text above, whose wording the fields began with.
export async function propose(context, { sources = "", talk, link, view, amends }, formData, form, button) {
  const written = await (view ? readPreview(form) : readForm(form)), isDraft = button.value === "draft";
  if (!written) return previewFirst(form);
  if (amends && [form.elements.title, form.elements.text].every((field) => field.value.trim() === field.defaultValue.trim())) throw new Error("idle");
  if (isDraft && formData.get("matter")) throw new Error("subject");  // only a motion can name one
  if (!isDraft) checkSubjectChosen(form, formData);
  return sendText(context, "publishProposal", written, { sources, talk, link, isDraft, reason: formData.get("note")?.trim(), parent: button.dataset.parent, rule: formData.get("rule"), matter: formData.get("matter") });
}

export async function publishProposal(context, { written, sources, talk, link, isDraft, reason, parent, rule, matter }) {
  const proposal = await publishOpening(context, "proposal.open", written, { text: 0 }, sources.split(" ").filter(Boolean));
  const annotate = (kind, fields) => context.say(kind, { on: parseOperation(proposal), ...fields }, { needs: [proposal] });
  if (isDraft) await annotate("talk.draft", { draft: true });
  if (rule !== null) await annotate("talk.rule", { rule: rule === "yes" });
  await publishFileNames(context, proposal, written.files);
  // Only a comment from before the request goes up with it.
  if (reason) await context.say("comment.write", { on: parseOperation(proposal), text: 0 }, { needs: [proposal], texts: [reason] });
  if (parent) await annotate("talk.about", { council: parseOperation(parent) });  // this asks our delegate to take it up
  if (!isDraft) await agree(context, { what: proposal, matter });
  if (talk) await context.say("comment.write", { on: parseOperation(talk), text: 0 }, { needs: [talk], texts: [link.replace("{id}", proposal)] });
  return { go: `${context.path}/p/${proposal}` };
}

export const proposeDraft = (context, { what, holds, seen }, formData) => agree(context, { what, holds, seen, matter: formData.get("matter") });

async function suggest(context, data, note, form) {
  const { text, title: typed } = (await readPreview(form)) ?? readFields(form), { matter } = form.elements;
  if (form.querySelector("[name=added]:checked, [name=keep]:not(:checked)") || (matter && matter.value !== matter.dataset.before)) throw new Error("files");
  const first = toOneLine(text.trim().split("\n")[0]), wanted = data.titled && first.length <= MAX_TITLE ? first : typed;
  const title = wanted === data.title ? "" : wanted;
  if (!title && !data.merged && text.trim() === form.elements.text.defaultValue.trim()) throw new Error("idle");
  const [fields, texts] = packTexts({ text, title, note });
  const suggestion = await context.say("proposal.suggest", { on: parseOperation(data.on), ...fields }, { needs: [data.on], texts, shown: note || text });
  return { go: `${data.address}/s/${suggestion}` };
}

// Sign the version in the preview, and agree to it unless it stays a draft. If someone has proposed the same, only
// agree to that.
export async function amend(context, data, formData, form, button) {
  const { proposal, on, holds, address, proposer } = data, note = formData.get("note").trim(), matter = formData.get("matter");
  if (button.value === "suggest") return suggest(context, data, note, form);
  const written = await readPreview(form), agrees = button.value !== "draft" && !data.reserved;
  if (!written) return previewFirst(form);
  if (button.value === "draft" && matter) throw new Error("subject");
  if (agrees) checkSubjectChosen(form, formData);
  const input = { proposal, on, holds, address, proposer, note, matter, agrees, isDraft: button.value === "draft" };
  return sendText(context, "publishVersion", written, input).catch((error) => (error.isOutdated ? previewFirst(form) : Promise.reject(error)));
}

export async function publishVersion(context, { written, proposal, on, holds, address, proposer, note, matter, agrees, isDraft }) {
  const { title, text, files } = written, contents = files.map(({ data }) => data);
  const parts = await Promise.all([new TextEncoder().encode(text), ...contents].map(async (bytes) => hex(await hash(bytes))));
  // A second attempt must not mistake this version for news.
  const request = { base: on, title, parts, matter }, check = await context.recall(JSON.stringify(request), () => call(`${address}/draft`, request));
  if (check.is_outdated || (isDraft && !check.is_draft)) throw Object.assign(new Error(gettext("The text has changed meanwhile. Press “Edit” to check your changes.")), { isOutdated: true });
  if (check.is_idle && !(check.is_draft && agrees)) throw new Error("idle");  // everyone who agreed would be asked again
  let what = check.is_idle ? on : check.same;
  if (!what) {
    const [fields, texts] = packTexts({ text, title, note });
    const body = { proposal: parseOperation(proposal), replaces: parseOperation(on), ...fields, ...attached(texts, files) };
    what = await context.say("proposal.amend", body, { needs: [proposal, on], texts, files: contents });
    await publishFileNames(context, what, files);
  }
  if (agrees && !check.is_contested) await agree(context, { what, holds, instead: check.instead.split(" ").filter((id) => id !== what).join(" "), matter });
  return { go: proposer ? address : `${address}?text=${what.split(" ")[0]}` };
}

// Erase a version. own, others: the later versions that repeat part of it. They come first, since the page can only
// find them while the text is there.
export async function eraseVersion({ say }, { operation, attachments, own, others }, formData) {
  const erase = (id, indexes) => say("talk.erase", { operation: parseOperation(id), attachments: indexes.map(Number) }, { needs: [id] });
  const listCopies = (name, copies) => (formData.has(name) ? copies.split(" ").filter(Boolean).map((copy) => copy.split(":")) : []);
  for (const [id, index] of listCopies("own", own)) await erase(id, [index]);
  for (const [id, index] of listCopies("others", others)) {
    await say("motion.move", { effect: { kind: "erase", operation: parseOperation(id), attachment: Number(index) } }, { needs: [id] });
  }
  await erase(operation, attachments.split(" "));
  return { go: location.pathname };
}
