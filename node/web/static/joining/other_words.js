// @ts-check
// A browser stores one person's recovery words until they are on paper. Typed words must not take their place.
import { kept } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { keyOf } from "../base/key.js";

// Throw if this browser has the only copy of other words than those of `person`, and show the link to them.
/** @param {Key} person */
export async function protectOtherWords(person) {
  if ((await kept("device"))?.shut) return;  // they are also stored under their owner's PIN
  const seed = await kept("words");
  if (!seed || hex((await keyOf(seed)).publicKey) === hex(person.publicKey)) return;
  document.getElementById("other-words")?.removeAttribute("hidden");
  throw new Error("occupied");
}
