// Working on a text: pressing a paragraph quotes it in the composer, where it can be commented on or changed.
// form_actions.js passes the actions on to the pages.
import { parseOperation } from "../base/ids.js";
import { restore, saveForm, setAside } from "../sending/drafts.js";
import { showQuotation, writeComment } from "./messages.js";

const MAX_TITLE = 200;  // characters

// The quoted paragraph: `pieces[at]`. The page drops these if the proposer changes the text while someone is writing.
let quoted = {};

// Return the whole text with another wording in place of the quoted paragraph.
function replace(wording) {
  // A removed paragraph takes the shorter of the gaps around it along, so that the blank line before a heading stays.
  const { pieces, at } = quoted, [before, after] = [pieces[at - 1], pieces[at + 1]];
  const gap = at === 1 ? before : at === pieces.length - 2 || after.length > before.length ? after : before;
  return [...pieces.slice(0, at - 1), wording ? before + wording + after : gap, ...pieces.slice(at + 2)].join("");
}

export const commentOnParagraph = (context, { on }, formData) => writeComment(context, on, `${quoted.quote}\n\n${formData.get("text").trim()}`);

// titled: present if the text serves as its title, which then changes with it.
export async function suggestForParagraph({ say }, { on, titled, address }, formData, _, button) {
  const wording = formData.get("wording").trimEnd(), text = replace(wording), note = formData.get("note").trim();
  if (wording === quoted.pieces[quoted.at].trimEnd()) throw new Error("idle");
  if (!text.trim()) throw new Error("empty");
  const first = text.trim().split("\n")[0].trim().replace(/\s+/g, " "), title = titled !== undefined && first.length <= MAX_TITLE && first;
  const present = Object.entries({ text, title, note }).filter(([, words]) => words);
  const body = { on: parseOperation(on), ...Object.fromEntries(present.map(([name], index) => [name, index])) };
  const id = await say("proposal.suggest", body, { needs: [on], texts: present.map(([, words]) => words), shown: wording.trim() || note || "…" });
  return button.value === "preview" ? { go: `${address}?take=${id}` } : {};
}

function showStep(box, name) {
  for (const button of box.querySelectorAll("[data-opens]")) button.setAttribute("aria-pressed", button.dataset.opens === name);
  for (const step of box.querySelectorAll("[data-step]")) step.hidden = step.dataset.step !== name;
  box.querySelector("[data-step]:not([hidden]) textarea").focus({ preventScroll: true });
}

// Name a paragraph so that its drafts find it in a later version: by its words, and by how many twins precede it.
const nameParagraph = (pieces, at) => `${pieces.slice(0, at).filter((piece) => piece === pieces[at]).length} ${pieces[at]}`;

// Give a form the draft for a paragraph, and offer those whose paragraph was changed or removed.
function openDraft(form, pieces, at) {
  const { dataset, elements: { wording } } = form, start = nameParagraph(pieces, at);
  if (dataset.draftStart === start) return;
  dataset.draftStart = start;
  if (wording) wording.defaultValue = pieces[at];
  if (!wording && form.closest("dialog").open) saveForm(form);  // the comment was begun under the wrong paragraph
  else setAside(form);
  restore(form, (other) => !pieces.some((piece, index) => other.endsWith(piece) && nameParagraph(pieces, index) === other));
}

function quoteParagraph(box, { paragraph, quote, place }) {
  const pieces = JSON.parse(document.getElementById("text").dataset.source), at = 2 * Number(paragraph) + 1;
  for (const form of box.querySelectorAll("form")) openDraft(form, pieces, at);
  quoted = { pieces, at, quote: JSON.parse(quote) };
  showQuotation(box.querySelector(".quoting"), place, pieces[at]);
  if (!box.parentElement.offsetWidth) document.getElementById("main").append(box);  // the messages are in another tab
  box.open = true;  // show() would scroll away from the paragraph
  showStep(box, "comment");
}

addEventListener("click", (event) => {
  const { target } = event, box = document.getElementById("paragraph");
  if (!box || event.ctrlKey || event.metaKey) return;
  if (target.closest("#paragraph [data-unquote]")) return box.close();
  if (target.closest("#paragraph [data-opens]")) return showStep(box, target.dataset.opens);
  // Links in the text, and selecting words to copy them, work as usual. A stray press must not interrupt a new wording.
  const wording = box.open && box.querySelector("#wording");
  const pressed = target.closest("a, button") ?? (getSelection().isCollapsed ? target.closest(".pressable > p")?.querySelector(".at") : null);
  if (pressed?.dataset.paragraph === undefined) return;
  event.preventDefault();
  if (wording && wording.value !== wording.defaultValue) showStep(box, "change");
  else quoteParagraph(box, pressed.dataset);
});
addEventListener("restored", ({ target }) => target.closest("#paragraph") && showStep(target.closest("#paragraph"), target.dataset.step));
addEventListener("keydown", ({ key, target, defaultPrevented }) => key === "Escape" && !defaultPrevented && target.closest("#paragraph")?.close());
addEventListener("close", ({ target }) => {
  if (target.id === "paragraph" && document.activeElement.matches("body, #paragraph *")) document.getElementById(`at-${(quoted.at - 1) / 2}`)?.focus({ preventScroll: true });
}, true);
// A form is reset once it was sent, or stored for later.
addEventListener("reset", ({ target }) => target.closest("#paragraph")?.close());
