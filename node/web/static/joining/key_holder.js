// @ts-check
// A browser without a PIN has one key. The next person to use it must not be enrolled with an applicant's.
import { kept } from "../base/browser_storage.js";
import { signIn } from "../sending/submit_operation.js";
import { protectOtherWords } from "./other_words.js";

// Return whose key this browser has without a PIN: "member", "applicant", or null for anyone else's and for none.
export async function findKeyHolder() {
  const stored = await kept("device");
  if (!stored || stored.shut) return null;
  const refusal = await signIn(stored).then(() => null, (error) => (error.status === 403 ? error : Promise.reject(error)));
  if (!refusal) return "member";
  return refusal.rule === "asked" && !refusal.returns ? "applicant" : null;
}

const warnedForms = new WeakSet();

// Return whether the stored key is an applicant's, and so has to be replaced. Throw while their words are not on paper,
// and then once more, to ask.
/** @param {HTMLElement} form */
export async function confirmReplacement(form) {
  if ((await findKeyHolder()) !== "applicant") return false;
  await protectOtherWords(form);
  if (warnedForms.has(form)) return true;
  warnedForms.add(form);
  throw new Error("applicant");
}
