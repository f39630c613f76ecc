// Working on a text: pressing a paragraph opens its dialog, ticking a card shows the bar, and a draft can be edited.
// Nothing here needs a connection.

// The text for which the dialog was opened. The page drops it if the proposer changes the text while someone is writing.
let pieces = null;

// Return a paragraph of that text, and a function that returns the whole text with another wording in its place.
export function readParagraph(index) {
  const at = 2 * Number(index) + 1;
  const replace = (wording) => {
    // A removed paragraph takes the shorter of the gaps around it along, so that the blank line before a heading stays.
    const [before, after] = [pieces[at - 1], pieces[at + 1]];
    const gap = at === 1 ? before : at === pieces.length - 2 || after.length > before.length ? after : before;
    return [...pieces.slice(0, at - 1), wording ? before + wording + after : gap, ...pieces.slice(at + 2)].join("");
  };
  return { paragraph: pieces[at], replace };
}

// Show a paragraph, with what lies between the first and the last difference from `wording` marked.
function showWords(dialog, paragraph, wording = paragraph) {
  const [old, typed] = [paragraph, wording].map((text) => text.match(/\s+|\S+/g) ?? []), most = Math.min(old.length, typed.length);
  let [start, end] = [0, 0];
  while (start < most && old[start] === typed[start]) start += 1;
  while (start + end < most && old.at(-1 - end) === typed.at(-1 - end)) end += 1;
  const mark = (tag, words) => (words.length > start + end ? [Object.assign(document.createElement(tag), { textContent: words.slice(start, words.length - end).join("") })] : []);
  dialog.querySelector("[data-words]").replaceChildren(old.slice(0, start).join(""), ...mark("del", old), ...mark("ins", typed), old.slice(old.length - end).join(""));
}

function showStep(dialog, name) {
  for (const step of dialog.querySelectorAll("[data-step]")) step.hidden = step.dataset.step !== name;
  dialog.querySelector("[data-step]:not([hidden]) :is(textarea, button)").focus();
}

// What was typed stays if the dialog is closed by mistake, until it opens for another paragraph.
function open(index, step = "choose") {
  pieces = JSON.parse(document.getElementById("text").dataset.source);
  const dialog = document.getElementById("paragraph"), { paragraph } = readParagraph(index);
  for (const form of dialog.querySelectorAll("form")) {
    if (form.elements.index.value === index) continue;
    form.elements.index.value = index;
    if (form.elements.wording) form.elements.wording.defaultValue = paragraph;
    form.querySelector("[role=status]").textContent = "";
    for (const field of form.querySelectorAll("textarea, [type=text]")) field.value = field.defaultValue;
  }
  showWords(dialog, paragraph, dialog.querySelector("[name=wording]")?.value);
  dialog.showModal();
  showStep(dialog, step);
}

addEventListener("click", (event) => {
  const { target } = event, dialog = document.getElementById("paragraph");
  if (target.closest("[data-editor]")) return showEditor(target.form);
  if (!dialog || event.ctrlKey || event.metaKey) return;
  if (target === dialog || target.closest("[data-closes]")) return dialog.close();
  const step = target.closest("[data-opens]")?.dataset.opens;
  if (dialog.contains(target)) return step && showStep(dialog, step);
  // Links in the text, and selecting words to copy them, work as usual.
  const pressed = target.closest("a, button") ?? (getSelection().isCollapsed ? target.closest(".pressable > p")?.querySelector(".at") : null);
  if (pressed?.dataset.paragraph === undefined) return;
  event.preventDefault();
  open(pressed.dataset.paragraph, step);
});

// The editor replaces the preview, so that the page never shows one text and signs another.
function showEditor(form) {
  form.querySelector(".preview").hidden = true;
  form.querySelector(".fields").hidden = false;
  form.elements.text.focus();
}

function showChosen() {
  const bar = document.getElementById("take");
  if (!bar) return;
  const number = new FormData(bar).getAll("take").length;
  bar.hidden = !number;
  bar.querySelector("output").textContent = bar.dataset.words.replace("{number}", number);
}

addEventListener("input", ({ target }) => {
  if (target.name === "wording") showWords(target.closest("dialog"), target.defaultValue, target.value);
  else if (target.name === "take") showChosen();
  else if (target.closest(".fields[hidden]")) showEditor(target.form);  // a stored draft was filled in
  else if (target.matches(".wordings textarea")) target.closest("fieldset").querySelector("[value='=']").checked = true;
});
addEventListener("pageshow", showChosen);  // browsers tick the boxes again when someone goes back
// A form is reset once it was sent, or stored for later.
addEventListener("reset", ({ target }) => target.closest("#paragraph")?.close());
