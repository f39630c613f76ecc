// @ts-check
// A browser has one key without a PIN. These checks keep its next user from signing with it, or deleting it unasked.
import { kept } from "../base/browser_storage.js";
import { hex, personText } from "../base/ids.js";
import { listAskedMemberships } from "../base/key_owners.js";
import { signIn } from "../sending/submit_operation.js";
import { protectOtherWords, showWordsLink } from "./other_words.js";

/** @type {(device: Key, memberships: string[]) => Promise<boolean>} */
const hasAskedFor = async (device, memberships) => (await listAskedMemberships(device)).some((one) => memberships.includes(one));

// Return whether the stored key is known to be that of someone who has none of these memberships.
/** @param {string[]} memberships */
export async function isAnothersKey(memberships) {
  const stored = await kept("device");
  const asked = stored ? await listAskedMemberships(stored) : [];
  return asked.length > 0 && !asked.some((one) => memberships.includes(one));
}

// Return in how many councils a key has acted here. A server that is being restored may lack some of them.
/** @param {Key} device */
const countCouncils = async (device) => ((await kept(`councils ${personText(device.publicKey)}`)) ?? []).length;

// Return the hall's reply to a key. Only a member's gets one without a `rule`.
/** @param {Key} device */
export const askAbout = (device) => signIn(device).catch((error) => (error.status === 403 ? error : Promise.reject(error)));

// Return that for this browser's key, or null if there is none without a PIN.
export async function askAboutKey() {
  const stored = await kept("device");
  if (!stored || stored.shut) return null;
  return askAbout(stored);
}

// Return whether no one needs the stored key, given the hall's reply to it: it was revoked, or has never been used.
/** @param {{ rule?: string }} reply */
export async function isSpare(reply) {
  const stored = await kept("device");
  if (reply.rule === "standing") return (await countCouncils(stored)) <= 1;
  if (reply.rule !== "stranger" || (await kept("words")) || (await countCouncils(stored))) return false;
  return (await listAskedMemberships(stored)).length === 0;
}

// Throw if the stored key has acted in a council that the hall may lack, or may have restored without its owner. She is
// no applicant, and only her own "Sign out" makes way.
/** @param {HTMLFormElement} form @param {{ rule?: string, returns?: boolean } | null} reply */
async function protectUnknownMember(form, reply) {
  if (!reply || reply.returns || (await isSpare(reply)) || !(await countCouncils(await kept("device")))) return;
  form.querySelector("[data-lock-key]")?.removeAttribute("hidden");
  throw new Error("unplaced");
}

const shownWarnings = new WeakMap();

// Throw one of the form's warnings at the first press, and let the second one pass. Other entries in the form, or
// another stored key, may mean another person, so the warning is then thrown again.
/** @param {HTMLFormElement} form @param {string} warning */
export async function warnOnce(form, warning) {
  const stored = await kept("device");
  const occasion = JSON.stringify([warning, hex(stored?.publicKey ?? []), [...new FormData(form)]]);
  const shown = shownWarnings.get(form) ?? [];
  if (shown.includes(occasion)) return;
  shownWarnings.set(form, [...shown, occasion]);
  throw new Error(warning);
}

// Return whose key this browser has without a PIN: another "member", an "applicant", or null for the user's own, a spare
// one, and none. A member is "unknown" if the hall lacks her council, or if nothing here says whose waiting phone this is.
// memberships: those of the user; a newcomer has none. Another member whose new phone or new words wait to be confirmed
// then counts as an applicant. Omit them while it is not known who the user is.
/** @param {string[]} [memberships] */
async function findKeyHolder(memberships) {
  const reply = await askAboutKey();
  if (!reply || (await isSpare(reply))) return null;
  if (!reply.rule) return memberships?.some((one) => reply.memberships.includes(one)) ? null : "member";
  // A key with a check code waits for new words. Adding it as a phone would end that request.
  if (reply.rule === "standing" || reply.code || (reply.rule === "asked" && !reply.returns)) return "applicant";
  const stored = await kept("device");
  if (!memberships || (await hasAskedFor(stored, memberships))) return null;
  if (reply.rule === "stranger" && (await countCouncils(stored))) return "unknown";
  if ((await listAskedMemberships(stored)).length) return "applicant";
  return reply.rule === "asked" ? "unknown" : null;
}

// Return whether the stored key is an applicant's, and so has to be replaced. Throw while their words are not on paper,
// and then once more, to ask. Also ask before a key is used that may be another member's.
/** @param {HTMLFormElement} form @param {string[]} [memberships] */
export async function confirmReplacement(form, memberships) {
  const holder = await findKeyHolder(memberships);
  if (holder === "member") throw new Error("taken");  // she may have been admitted since the page was loaded
  if (holder === "unknown") await warnOnce(form, "member");
  if (holder !== "applicant") return false;
  await protectUnknownMember(form, await askAboutKey());
  await protectOtherWords(form);
  await warnOnce(form, "applicant");
  return true;
}

// Like `confirmReplacement`, before the browser becomes a device of `person`.
/** @param {HTMLFormElement} form @param {{ publicKey: Bytes }} person @param {string[]} memberships */
export async function confirmKeyFor(form, person, memberships) {
  await protectOtherWords(form, person);
  const stored = await kept("device");
  if (!stored || (await kept("words"))) return false;  // any words are this person's
  const isHers = await hasAskedFor(stored, memberships);  // even if it also waits to join another council
  if (isHers && !(await askAboutKey())?.code) return false;
  return confirmReplacement(form, memberships);
}

// Throw unless a key without a PIN may be deleted, to make way for another.
/** @param {HTMLFormElement} form */
export async function confirmDeletion(form) {
  const reply = await askAboutKey();
  if (reply && !reply.rule) throw new Error("taken");
  await protectUnknownMember(form, reply);
  await protectOtherWords(form);
  if (reply && !(await isSpare(reply))) await warnOnce(form, "applicant");
}

const wordsOwners = new WeakMap();
/** @param {HTMLFormElement} form */
const readName = (form) => new FormData(form).get("name");

// Record that the stored words are those of the form's user, who is then not asked about them after a failed press.
/** @param {HTMLFormElement} form */
export const noteOwnWords = (form) => void wordsOwners.set(form, readName(form));

// Like `confirmReplacement`, for a key that the hall does not know, and a form that goes on with its stored words.
// Those may be of a request that someone else has withdrawn.
/** @param {HTMLFormElement} form @param {string[]} memberships */
export async function confirmUnknownKey(form, memberships) {
  const stored = await kept("device");
  if (stored?.shut || !(await kept("words"))) return confirmReplacement(form, memberships);
  if (wordsOwners.get(form) === readName(form) || (stored && (await hasAskedFor(stored, memberships)))) return false;
  showWordsLink(form);
  await warnOnce(form, "member");
  return false;
}
