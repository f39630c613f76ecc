// @ts-check
// Signing out locks this browser's key, and needs no server.
import { gettext } from "../base/phone_words.js";
import { lockKey } from "./pin_lock.js";
import { showPinSheet } from "./pin_sheet.js";
import { endSession } from "./session_end.js";
import { forgetLockedDrafts } from "../base/locked_drafts.js";
import { isGone } from "../base/shared_computer.js";

// Lock a key, and end its session. Return false if its owner has gone back instead of choosing a PIN.
// button: the one that she has pressed.
// notes: what she has to read before she chooses one.
/** @type {(device: Key & { shut?: string }, button: HTMLElement, notes?: HTMLElement[]) => Promise<boolean>} */
export async function signOut(device, button, notes = []) {
  if (!device.shut && !(await showPinSheet(button, gettext("Lock and sign out"), notes, (pin) => lockKey(device, pin)))) return false;
  if (device.shut) await forgetLockedDrafts(device.shut).catch(() => {});  // the key has to be locked anyway
  if (!(await isGone(device))) await endSession();  // the next user's key may have no PIN
  return true;
}
