// @ts-check
// A dialog in which the phone asks before it goes on.
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { labelOf } from "./form_submit.js";
import { ask } from "./moved_buttons.js";

// Show a dialog, and return whether it was closed with the value "yes".
// button: the one whose press has led to it, if any.
/** @type {(button: HTMLElement | null, title: string, ...parts: HTMLElement[]) => Promise<boolean>} */
export function showSheet(button, title, ...parts) {
  const heading = create("h2", { tabIndex: -1, autofocus: true }, title);
  const sheet = create("dialog", { className: "begins signing-out", ariaLabel: title }, heading, ...parts);
  if (button) button.textContent = labelOf(button);  // nothing is being sent
  document.getElementById("main")?.append(sheet);
  sheet.showModal();
  return new Promise((resolve) => (sheet.onclose = () => resolve(sheet.returnValue === "yes"))).finally(() => sheet.remove());
}

// Return a button that closes its dialog with a value.
/** @type {(label: string, className: string, value?: string) => HTMLElement} */
export function createAnswer(label, className, value = "") {
  const answer = create("button", { type: "button", className, onclick: () => answer.closest("dialog").close(value) }, label);
  return answer;
}

// Return whether someone accepts a loss, by pressing the button with this label.
/** @type {(button: HTMLElement, title: string, parts: HTMLElement[], label: string) => Promise<boolean>} */
export function confirmLoss(button, title, parts, label) {
  const accept = createAnswer(label, "do quiet", "yes");
  const answer = showSheet(button, title, ...parts, create("div", { className: "duo" }, createAnswer(gettext("Back"), "do"), accept));
  ask(accept);  // a double tap must not answer it
  return answer;
}
