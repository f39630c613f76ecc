// @ts-check
// A browser without a PIN has one key. The next person to use it must not be enrolled with that of someone who waits.
import { kept } from "../base/browser_storage.js";
import { operationText } from "../base/ids.js";
import { preparedEnds } from "../keys/person_key.js";
import { signIn } from "../sending/submit_operation.js";
import { protectOtherWords } from "./other_words.js";

// Return the ids of the memberships that a key has asked for, as far as this browser has got the responses.
/** @param {Key} device */
export async function listAskedMemberships(device) {
  const revocations = /** @type {{ membership: Bytes }[]} */ (await preparedEnds(device));
  return revocations.map(({ membership }) => operationText(membership));
}

// Return whose key this browser has without a PIN: "member", "applicant", or null for anyone else's and for none.
// memberships: those of the present user; a newcomer has none. Another member whose new phone or new words wait to be
// confirmed then counts as an applicant. Omit them while it is not known who the user is.
/** @param {string[]} [memberships] */
export async function findKeyHolder(memberships) {
  const stored = await kept("device");
  if (!stored || stored.shut) return null;
  const refusal = await signIn(stored).then(() => null, (error) => (error.status === 403 ? error : Promise.reject(error)));
  if (!refusal) return "member";
  if (refusal.rule !== "asked") return null;
  if (!refusal.returns) return "applicant";
  const asked = await listAskedMemberships(stored);
  if (!memberships || !asked.length) return null;
  return memberships.some((one) => asked.includes(one)) ? null : "applicant";
}

const warnedForms = new WeakSet();

// Return whether the stored key is an applicant's, and so has to be replaced. Throw while their words are not on paper,
// and then once more, to ask.
/** @param {HTMLElement} form @param {string[]} [memberships] */
export async function confirmReplacement(form, memberships) {
  if ((await findKeyHolder(memberships)) !== "applicant") return false;
  await protectOtherWords(form);
  if (warnedForms.has(form)) return true;
  warnedForms.add(form);
  throw new Error("applicant");
}
