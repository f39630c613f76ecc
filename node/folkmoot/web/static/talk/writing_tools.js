// Help with writing: pasting into every field for members' words, and the editor's buttons for headings and lists.
// Pages with such a field link this script as a part (node/folkmoot/web/static_files.py).
import { convertHtml } from "./pasted_html.js";
import { cleanList, offerUndo } from "./pasted_lists.js";
import { squeeze } from "./pasted_text.js";
import { gettext } from "../base/phone_words.js";
import "./mentions.js";

const FIELDS = "form :is(textarea, input[type=text])[dir=auto]:not([readonly])";
// Fields up to this length hold titles, short reasons or one item in each line, where signs would show as they are.
const MAX_PLAIN = 2500;  // characters

// Safari sends `beforeinput` for `execCommand` too. Cleaning that text would insert it again, without end.
let isInserting = false;

// Replace the selection. Only `execCommand` lets people undo that, but it takes seconds for hundreds of lines.
function insert(field, text) {
  field.focus();
  isInserting = true;
  const isInserted = text.split("\n").length < 300 && document.execCommand("insertText", false, text);
  isInserting = false;
  if (isInserted) return;
  field.setRangeText(text, field.selectionStart, field.selectionEnd, "end");
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

// Return the cleaned entries of a text that is about to replace the selection, or null if it goes in as it is.
// data-list: the field holds a list, with one entry on each line.
function findEntries(field, text, isPasted) {
  const beginsLine = /(^|\n) *$/.test(field.value.slice(0, field.selectionStart));
  return "list" in field.dataset && beginsLine ? cleanList(text, isPasted) : null;
}

// Insert a list, and replace it with its cleaned entries. These are two steps, so that the browser can undo the second.
function insertList(field, text, entries) {
  const start = field.selectionStart;
  insert(field, text.replace(/\r\n?/g, "\n"));
  const original = field.value.slice(start, field.selectionEnd);
  const cleaned = /^\s*/.exec(original)[0] + entries.join("\n") + original.slice(original.trimEnd().length);
  const replace = (present, next) => {
    field.setSelectionRange(start, start + present.length);
    insert(field, next);
  };
  replace(original, cleaned);
  offerUndo(field.closest(".field") ?? field, () => replace(cleaned, original));
}

// A phone's keyboard can insert several lines at once without a paste. What is typed key by key stays as it is.
addEventListener("beforeinput", (event) => {
  if (isInserting) return;
  const { target: field, inputType, data } = event;
  if (inputType !== "insertText" || !event.cancelable || !data?.includes("\n") || !field.matches(FIELDS)) return;
  const entries = findEntries(field, data, false);
  if (!entries) return;
  event.preventDefault();
  insertList(field, data, entries);
});

// Begin each selected line with a sign, or remove it if all have it.
function toggleSign(field, sign) {
  const { value, selectionStart, selectionEnd } = field;
  const start = value.slice(0, selectionStart).lastIndexOf("\n") + 1, end = `${value}\n`.indexOf("\n", Math.max(selectionStart, selectionEnd - 1));
  const lines = value.slice(start, end).split("\n"), isGap = (line) => !line && lines.length > 1;
  const added = lines.every((line) => isGap(line) || line.startsWith(sign)) ? "" : sign;
  field.setSelectionRange(start, end);
  insert(field, lines.map((line) => (isGap(line) ? line : added + line.replace(/^(#{1,3}|•) /, ""))).join("\n"));
}
addEventListener("click", ({ target }) => {
  const button = target.closest("#editor [data-sign]");
  if (button) toggleSign(button.form.elements.text, button.dataset.sign);
});

function create(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

// Say what pasting has changed in a form, above the field that was pasted into last. The editor's preview shows it too.
function showNotes(field, added) {
  const earlier = field.form.querySelector("#pasted")?.notes ?? [], notes = [...earlier, ...added];
  const sentences = { table: gettext("Tables became lists."), numbers: gettext("Check the numbers and references.") };
  const labels = { hidden: gettext("Hidden:"), struck: gettext("Struck out:"), picture: gettext("A picture"), missing: "" };
  const report = Object.assign(create("div", create("b", gettext("Check what you pasted."))), { id: "pasted", className: "note fine", notes });
  report.setAttribute("role", "alert");
  for (const [kind, sentence] of Object.entries(sentences)) if (notes.some((note) => note.kind === kind)) report.append(` ${sentence}`);
  const items = notes.filter(({ kind }) => kind in labels).map(({ kind, text }) => create("li", `${labels[kind]} `, create("bdi", text)));
  if (items.length) report.append(create("details", create("summary", gettext("Some parts were left out")), Object.assign(create("ul", ...items), { tabIndex: 0 })));
  document.getElementById("pasted")?.remove();
  (field.closest(".field, .composer, .in-write, .wordings") ?? field).before(report);
}

// Take over a paste if its list needs cleaning.
function pasteList(event, text) {
  const entries = findEntries(event.target, text, true);
  if (!entries) return;
  event.preventDefault();
  insertList(event.target, text, entries);
}

addEventListener("paste", (event) => {
  const { target: field, clipboardData } = event;
  if (event.defaultPrevented || !field.matches?.(FIELDS)) return;
  const [html, plain] = ["text/html", "text/plain"].map((type) => clipboardData.getData(type));
  const hasSigns = Number(field.dataset.most) > MAX_PLAIN || field.matches(".wordings *");
  const { text, notes } = html ? convertHtml(html, plain, hasSigns) : { text: "", notes: [] };
  // The converted text has no bullets. A list takes the plain text, since Word also turns a minus into a bullet.
  if ("list" in field.dataset && plain && !notes.length) return pasteList(event, plain);
  // If the plain text says the same, the browser pastes it, with its spaces and tabs. But it may lack the empty lines
  // between the paragraphs of a proposal.
  const hasParagraphs = field.matches("#editor #text, #wording") && text.includes("\n");
  if (!notes.length && (!text || (!hasParagraphs && squeeze(text) === squeeze(plain)))) return;
  event.preventDefault();
  const [before, after] = text.includes("\n") ? [field.value[field.selectionStart - 1], field.value[field.selectionEnd]].map((next) => (next && next !== "\n" ? "\n" : "")) : [/^ ?/.exec(plain)[0], / ?$/.exec(plain)[0]];
  const entries = findEntries(field, text, true);
  if (entries) insertList(field, before + text + after, entries);
  else if (text) insert(field, field.matches("input") ? (before + text + after).replace(/\s+/g, " ") : before + text + after);
  if (notes.length) showNotes(field, notes);
});
addEventListener("reset", ({ target }) => target.querySelector("#pasted")?.remove());
