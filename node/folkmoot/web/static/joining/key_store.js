// @ts-check
// The one way in which a person's key gets into this browser. Where anyone's key has a PIN, each further key needs one:
// otherwise, the pages would open as its owner for whoever comes next.
import { keep, kept, ownDevice } from "../base/browser_storage.js";
import { keyOf } from "../base/key.js";
import { isGone, people } from "../base/shared_computer.js";
import { lockArrivedKey, readNewPin, sharedDevice } from "../keys/pin_lock.js";
import { askAbout, confirmDeletion, isAnothersKey } from "./key_holder.js";

/**
 * @typedef {object} KeyRequest
 * @property {string} called The name under which a key with a PIN is listed.
 * @property {string} by What the key is for. A repeated request with the same name and PIN gets the same key.
 * @property {string[]} memberships Those that its owner has.
 * @property {() => Promise<boolean>} mustReplace Is asked if the key gets no PIN: whether a stored key has to make way. It
 *   throws if someone still needs that key.
 * @property {boolean} [ended] Whether the hall has said that the key of the previous attempt was revoked.
 * @property {Bytes} [words] The seed of new recovery words, which are locked with the key.
 * @property {Bytes} [seed] That of a key from `draftKey`.
 * @property {(device: Key) => Promise<boolean>} [hasArrived] As for `sharedDevice`.
 */

export const isShared = async () => (await people()).length > 0;

// Return the PIN that the form's user has chosen, or "" if she needs none. If she needs one, a form with fields for it
// opens them and throws. Elsewhere, a dialog asks.
/** @type {(form?: HTMLFormElement) => Promise<string>} */
async function choosePin(form) {
  const first = form?.figures;
  const second = form?.["same-figures"];
  if (!first?.value.trim() && !second?.value.trim() && !(await isShared())) return "";
  if (first) {
    first.closest("details").open = true;
    return readNewPin(first.value, second.value);
  }
  document.getElementById("looking")?.setAttribute("hidden", "");  // it hides the rest of the page
  const { askForPin } = await import("../keys/pin_sheet.js");
  return askForPin();
}

// Return the key of a form's user, after storing it. Throw if she has to choose a PIN or read a warning first.
/** @type {(form: HTMLFormElement, request: KeyRequest) => Promise<Key & { shut?: string }>} */
export async function storeKey(form, { called, by, memberships, mustReplace, ...options }) {
  const pin = await choosePin(form);
  if (!pin) return ownDevice(options.ended || (await mustReplace()), await isAnothersKey(memberships));
  await confirmDeletion(form);
  return sharedDevice(pin, called, by, options);
}

// Return a key that is not stored yet, with its `seed` for `storeKey`. A key with a PIN cannot be stored before its
// owner's name is known.
export async function draftKey() {
  const seed = crypto.getRandomValues(new Uint8Array(32));
  return { ...(await keyOf(seed)), seed };
}

// Store a key that comes from another address, with its recovery words if they are not on paper.
// makeWay: deletes the stored key. It is not called if the new key's owner declines to choose a PIN.
/** @type {(device: Key & { shut?: string }, words: Bytes | undefined, makeWay: () => Promise<void>) => Promise<void>} */
export async function storeArrivedKey(device, words, makeWay) {
  const pin = device.shut ? "" : await choosePin();
  await makeWay();
  const storedWords = (await isGone(device)) ? undefined : await kept("words");  // it may have come before
  if (pin) return lockArrivedKey(device, pin, await askAbout(device), storedWords ?? words);
  if (!(await kept("device"))) await keep("device", device);
}
