// The editor's help with signs: its buttons for headings and lists, and pasting. Only the editor loads this script.
import { convertHtml } from "../talk/pasted_html.js";

const field = document.getElementById("text"), report = document.getElementById("pasted");

// Replace the selection. Only `execCommand` lets people undo that, but it takes seconds for hundreds of lines.
function insert(text) {
  field.focus();
  if (text.split("\n").length < 300 && document.execCommand("insertText", false, text)) return;
  field.setRangeText(text, field.selectionStart, field.selectionEnd, "end");
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

// Begin each selected line with a sign, or remove it if all have it.
function toggleSign(sign) {
  const { value, selectionStart, selectionEnd } = field;
  const start = value.slice(0, selectionStart).lastIndexOf("\n") + 1, end = `${value}\n`.indexOf("\n", Math.max(selectionStart, selectionEnd - 1));
  const lines = value.slice(start, end).split("\n"), isGap = (line) => !line && lines.length > 1;
  const added = lines.every((line) => isGap(line) || line.startsWith(sign)) ? "" : sign;
  field.setSelectionRange(start, end);
  insert(lines.map((line) => (isGap(line) ? line : added + line.replace(/^(#{1,3}|•) /, ""))).join("\n"));
}
for (const button of document.querySelectorAll("[data-sign]")) button.addEventListener("click", () => toggleSign(button.dataset.sign));

function showNote({ kind, text }) {
  const list = report.querySelector("ul"), sentence = report.querySelector(`[data-kind=${kind}]`);
  if (!sentence) list.append(Object.assign(document.createElement("li"), { textContent: `${list.dataset[kind]} ${text}` }));
  report.hidden = (sentence ?? list.parentElement).hidden = false;
}

field.addEventListener("paste", (event) => {
  const { text, notes } = convertHtml(event.clipboardData.getData("text/html"));
  const squeeze = (words) => words.replace(/\s/g, ""), plain = event.clipboardData.getData("text/plain");
  // A few words keep the spaces around them if the browser pastes them.
  if (!notes.length && (!text || (!text.includes("\n") && squeeze(text) === squeeze(plain)))) return;
  event.preventDefault();
  const [before, after] = text.includes("\n") ? [field.value[field.selectionStart - 1], field.value[field.selectionEnd]].map((next) => (next && next !== "\n" ? "\n" : "")) : [/^ ?/.exec(plain)[0], / ?$/.exec(plain)[0]];
  if (text) insert(before + text + after);
  notes.forEach(showNote);
});
