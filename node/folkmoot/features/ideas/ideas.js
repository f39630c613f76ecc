// Questions to which everyone adds ideas. form_actions.js passes these functions on to the pages.
import { hex, parseOperation } from "./ids.js";
import { Away, call } from "./submit_operation.js";
import { oneLine } from "./typed_text.js";

const MAX_MARKS = 20;  // marks in one operation

// --- what people think of the ideas ---

const formOf = ({ form, type }) => (form?.dataset.act === "markIdeas" && type === "checkbox" ? form : null);
const rowsOf = (form) => [...form.querySelectorAll(".opinions > li")];
const markOf = (row) => row.querySelector(":checked")?.value ?? "if need be";

// A row that is left empty counts as "OK", and the page says so.
function showUnanswered(form) {
  const element = form.querySelector("[data-silence]"), texts = JSON.parse(element.dataset.silence);
  element.textContent = texts[rowsOf(form).filter((row) => !row.querySelector(":checked")).length];
}

// A second press on the same button goes back to "OK".
addEventListener("change", ({ target }) => {
  const form = formOf(target);
  if (!form) return;
  for (const other of form.elements[target.name]) if (other !== target && target.checked) other.checked = false;
  showUnanswered(form);
});
addEventListener("reset", ({ target }) => target.dataset.act === "markIdeas" && setTimeout(() => showUnanswered(target)));

// A link to "Change my answer" also opens it.
function openChange() {
  const change = location.hash === "#change" && document.querySelector("details#change");
  if (change) change.open = true;
}
addEventListener("hashchange", openChange);
openChange();

// Return the answers as text, which the phone shows while they wait for a connection.
function describeAnswers(form) {
  const pressed = rowsOf(form).map((row) => [row.querySelector("legend").textContent, row.querySelector(":checked")]).filter(([, input]) => input);
  const silence = form.querySelector("[data-silence]");
  if (!pressed.length) return silence.dataset.all;
  return pressed.map(([title, input]) => `${input.nextElementSibling.textContent}: ${title}`).concat(silence.textContent || []).join("\n");
}

// Only what has changed is signed, so that an earlier answer from another phone stays. An idea can be sent with the answers.
export async function markIdeas(context, { ask, here: duplicateMessage }, formData, form) {
  const { path, say } = context, idea = oneLine(formData.get("idea") ?? "");
  if (idea) await rejectDuplicate(path, ask, idea, duplicateMessage);
  const marks = rowsOf(form).filter((row) => markOf(row) !== row.dataset.mark).map((row) => [row.dataset.idea, parseOperation(row.dataset.idea), markOf(row)]);
  marks.sort(([, a], [, b]) => (hex(a) < hex(b) ? -1 : 1));
  async function sendMarks() {
    for (let from = 0; from < marks.length; from += MAX_MARKS) {
      const batch = marks.slice(from, from + MAX_MARKS);
      const body = { ask: parseOperation(ask), marks: batch.map(([, id, says]) => [id, says]) };
      await say("topic.mark", body, { needs: [...new Set([ask, ...batch.map(([text]) => text)])], shown: describeAnswers(form) });
    }
  }
  // Both begin at once, so that both are stored before either has to wait.
  const failure = (await Promise.allSettled([idea && addIdea(say, ask, idea), sendMarks()])).find(({ reason }) => reason);
  if (failure) throw failure.reason;
  return form.closest("[data-item]") ? {} : { go: `${path}/ideas/${ask}` };
}

// --- ideas ---

const normalise = (text) => oneLine(text).replace(/[.!]+$/, "").toLowerCase();

// from: the earlier idea that its author is rewriting.
const addIdea = (say, on, idea, from) =>
  say("topic.idea", { ask: parseOperation(on), title: 0, ...(from && { from: [parseOperation(from)] }) }, { needs: from ? [on, from] : [on], texts: [idea] });

// Throw an error with `duplicateMessage` if the same idea exists already.
async function rejectDuplicate(path, on, idea, duplicateMessage) {
  // Without a connection, duplicates cannot be detected, and the idea is queued on this phone.
  const { titles } = await call(`${path}/ideas/${on}/stands`, undefined, undefined, "GET").catch((error) => {
    if (error instanceof Away) return { titles: [] };
    throw error;
  });
  if (titles.some((title) => normalise(title) === normalise(idea))) throw new Error(duplicateMessage);
}

export async function suggest({ path, say }, { on, from, here }, formData) {
  const idea = oneLine(formData.get("idea"));
  await rejectDuplicate(path, on, idea, here);
  await addIdea(say, on, idea, from);
  return from ? { go: `${path}/ideas/${on}` } : {};
}

export const hideIdea = ({ say }, { on }, formData) =>
  say("topic.hide", { on: parseOperation(on), hidden: true, reason: 0 }, { needs: [on], texts: [formData.get("reason").trim()] });
export const showIdea = ({ say }, { on }) => say("topic.hide", { on: parseOperation(on), hidden: false }, { needs: [on] });

// --- the question ---

// Others find it easier to follow an idea than to write the first one, so the form asks for the author's own.
export function askForIdeas({ send }, formData) {
  const [title, idea] = ["title", "idea"].map((name) => oneLine(formData.get(name)));
  return send({ task: ["ideas", "publishIdeaQuestion"], input: { title, idea, until: Number(formData.get("until")) }, shown: title });
}

export async function publishIdeaQuestion({ path, say }, { title, idea, until }) {
  const ask = await say("topic.ask", { title: 0, until }, { texts: [title] });
  if (idea) await addIdea(say, ask, idea);
  return { go: `${path}/ideas/${ask}` };
}

export const endIdeas = ({ say }, { ask }) => say("topic.end", { ask: parseOperation(ask) }, { needs: [ask] }).then(() => ({}));

export const withdrawIdeas = ({ path, say }, { ask }) =>
  say("topic.end", { ask: parseOperation(ask), back: true }, { needs: [ask] }).then(() => ({ go: path }));
