// @ts-check
// A browser stores one person's recovery words until they are on paper. Typed words must not take their place, and
// the pages would offer them to the browser's next user as her own.
import { kept } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { keyOf } from "../base/key.js";

/** @param {HTMLElement} form */
export const showWordsLink = (form) => form.querySelector("[data-other-words]")?.removeAttribute("hidden");

// Throw if this browser has the only copy of other words than those of `person`, and show the form's link to
// them. Without a `person`, any words are someone else's.
/** @param {HTMLElement} form @param {{ publicKey: Bytes }} [person] */
export async function protectOtherWords(form, person) {
  if ((await kept("device"))?.shut) return;  // they are also stored under their owner's PIN
  const seed = await kept("words");
  if (!seed) return;
  if (person && hex((await keyOf(seed)).publicKey) === hex(person.publicKey)) return;
  showWordsLink(form);
  throw new Error("occupied");
}
