// @ts-check
// Signing out locks this browser's key, and needs no server.
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { onSubmit } from "../frame/form_submit.js";
import { createAnswer, showSheet } from "../frame/question_sheet.js";
import { figuresOf, lockKey } from "./pin_lock.js";
import { endSession } from "./session_end.js";
import { forgetLockedDrafts } from "../base/locked_drafts.js";
import { isGone } from "../base/shared_computer.js";

/** @type {(id: string, label: string) => HTMLElement} */
function createPinField(id, label) {
  const field = create("input", { id, name: id, type: "text", className: "secret", inputMode: "numeric", autocomplete: "off", required: true });
  return create("p", { className: "field" }, create("label", { htmlFor: id }, label), field);
}

// Ask for a PIN, and store a key behind it. Return whether that was done. A typing error would lock its owner out, so
// she types it twice.
/** @type {(device: Key, button: HTMLElement, notes: HTMLElement[]) => Promise<boolean>} */
function choosePin(device, button, notes) {
  const form = create("form", { className: "fill" },
    createPinField("new-pin", gettext("Choose a 4-digit PIN")),
    createPinField("same-pin", gettext("The same PIN again")),
    create("div", { className: "duo" }, create("button", { className: "do" }, gettext("Lock and sign out")), createAnswer(gettext("Back"), "do quiet")),
    create("p", { role: "status" }));
  onSubmit(form, async () => {
    const pin = figuresOf(form.elements["new-pin"].value);
    if (pin !== figuresOf(form.elements["same-pin"].value)) throw new Error(gettext("The two PINs differ. Type them again."));
    await lockKey(device, pin);
    form.closest("dialog")?.close("yes");
  });
  return showSheet(button, gettext("Lock your key"), ...notes,
    create("p", {}, gettext("Your key stays in this browser. With your PIN, you can sign in here again."), " ",
      gettext("If you forget it, you need your 24 recovery words, and another member has to confirm that it is you.")),
    create("p", { className: "fine" }, gettext("Until you remove the PIN under “This device”, you get no notifications and no pages offline.")),
    create("p", { className: "fine" }, gettext("A PIN keeps the next person out of these pages. It does not stop someone who examines this browser’s storage.")),
    form);
}

// Lock a key, and end its session. Return false if its owner has gone back instead of choosing a PIN.
// button: the one that she has pressed.
// notes: what she has to read before she chooses one.
/** @type {(device: Key & { shut?: string }, button: HTMLElement, notes?: HTMLElement[]) => Promise<boolean>} */
export async function signOut(device, button, notes = []) {
  if (!device.shut && !(await choosePin(device, button, notes))) return false;
  if (device.shut) await forgetLockedDrafts(device.shut).catch(() => {});  // the key has to be locked anyway
  if (!(await isGone(device))) await endSession();  // the next user's key may have no PIN
  return true;
}
