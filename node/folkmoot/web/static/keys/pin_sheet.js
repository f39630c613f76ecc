// @ts-check
// The dialog in which someone chooses a PIN.
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { onSubmit } from "../frame/form_submit.js";
import { createAnswer, showSheet } from "../frame/question_sheet.js";
import { readNewPin } from "./pin_lock.js";

/** @type {(id: string, label: string) => HTMLElement} */
function createPinField(id, label) {
  const field = create("input", { id, name: id, type: "text", className: "secret", inputMode: "numeric", autocomplete: "off", required: true });
  return create("p", { className: "field" }, create("label", { htmlFor: id }, label), field);
}

// Ask for a new PIN, and pass it to `use`. Return false if its owner has gone back instead.
// button: the one whose press has led to this, if any.
// label: of the button that confirms the PIN.
// notes: what she has to read first.
/** @type {(button: HTMLElement | null, label: string, notes: HTMLElement[], use: (pin: string) => unknown) => Promise<boolean>} */
export function showPinSheet(button, label, notes, use) {
  const form = create("form", { className: "fill" },
    createPinField("new-pin", gettext("Choose a 4-digit PIN")),
    createPinField("same-pin", gettext("The same PIN again")),
    create("div", { className: "duo" }, create("button", { className: "do" }, label), createAnswer(gettext("Back"), "do quiet")),
    create("p", { role: "status" }));
  onSubmit(form, async () => {
    await use(readNewPin(form.elements["new-pin"].value, form.elements["same-pin"].value));
    form.closest("dialog")?.close("yes");
  });
  return showSheet(button, gettext("Lock your key"), ...notes,
    create("p", {}, gettext("Your key stays in this browser. With your PIN, you can sign in here again."), " ",
      gettext("If you forget it, you need your 24 recovery words, and another member has to confirm that it is you.")),
    create("p", { className: "fine" }, gettext("Until you remove the PIN under “This device”, you get no notifications and no pages offline.")),
    create("p", { className: "fine" }, gettext("A PIN keeps the next person out of these pages. It does not stop someone who examines this browser’s storage.")),
    form);
}

// Return the PIN for a key that is about to be stored beside others. Throw if its owner goes back.
export async function askForPin() {
  let chosen = "";
  const note = create("p", {}, gettext("This browser is shared, so your key needs a PIN."));
  if (!(await showPinSheet(null, gettext("Continue"), [note], (pin) => (chosen = pin)))) throw new Error(gettext("This browser is shared, so your key needs a PIN."));
  return chosen;
}
