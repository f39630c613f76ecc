// @ts-check
// The forms of the screen "This device". form_actions.js passes these functions on.
import { forget, forgetCopies, kept } from "../base/browser_storage.js";
import { operationText, personText } from "../base/ids.js";
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { confirmLoss, createAnswer, showSheet } from "../frame/question_sheet.js";
import { revokeEverywhere } from "../keys/device_revocation.js";
import { person as personOf, preparedEnds } from "../keys/person_key.js";
import { hasSeveralKeys, removePin } from "../keys/pin_lock.js";
import { endSession } from "../keys/session_end.js";
import { signOut } from "../keys/sign_out.js";
import { Away, isUnanswered, say, signIn } from "../sending/submit_operation.js";
import { confirmSignOut } from "./unsent_warning.js";

const PATIENCE_MS = 20000;

/** @type {(device: Key, words: string) => Promise<void>} */
async function revokeOwn(device, words) {
  const revocations = /** @type {{ council: Bytes, membership: Bytes, grant: Bytes }[]} */ (await preparedEnds(device));
  for (const { council, membership, grant } of revocations) {
    await say(device, operationText(council), "device.revoke", { membership, device: device.publicKey, grant }).catch((error) => {
      if (error.status !== 403) throw error;  // they have not been admitted there yet
    });
  }
  if (!revocations.length) await revokeEverywhere(device, await personOf(words), personText(device.publicKey));
}

// Return whether the hall has taken the revocation, or false if it does not answer. Throw if it refuses.
/** @type {(device: Key, words: string) => Promise<boolean>} */
function tryToRevoke(device, words) {
  const silence = new Promise((_, reject) => setTimeout(reject, PATIENCE_MS, new Away()));
  return Promise.race([revokeOwn(device, words), silence]).then(() => true, (error) => (isUnanswered(error) ? false : Promise.reject(error)));
}

// Lock a key that was to be removed, and say so. Return as `signOut` does.
/** @type {(device: Key & { shut?: string }, button: HTMLElement) => Promise<boolean>} */
async function lockInstead(device, button) {
  const note = create("p", {}, gettext("The server did not answer, so this browser may still be one of your devices. Remove it later."));
  if (!(await signOut(device, button, [note]))) return false;
  if (device.shut) await showSheet(button, gettext("Your key is locked"), note, createAnswer(gettext("Continue"), "do"));
  return true;
}

// Sign out. Only the box `gone` revokes and deletes the key. Recovery words that are not on paper would go with it, so
// their owner is sent to those first.
// last: the warning if this is her only device.
/** @type {(context: unknown, data: { last?: string }, formData: FormData, form: HTMLFormElement, button: HTMLElement) => Promise<object>} */
export async function done(_, { last }, formData, __, button) {
  const device = await kept("device");
  const isGone = formData.has("gone");
  const finish = (/** @type {boolean} */ hasLeft) => (hasLeft ? { go: "/" } : { stay: true });
  if (isGone && (await kept("words"))) return { go: "/words" };
  if (!(await confirmSignOut(device, button, isGone))) return finish(false);
  if (!isGone) return finish(await signOut(device, button));
  if (last && !(await confirmLoss(button, gettext("Delete your only key?"), [create("p", {}, last)], gettext("Delete my key")))) return finish(false);
  if (!(await tryToRevoke(device, String(formData.get("words"))))) return finish(await lockInstead(device, button));
  if (device.shut) await forget(device.shut);
  await endSession();
  await forgetCopies();
  return finish(true);
}

// Show the form that removes a PIN. A key without one would keep out the others who have a PIN here.
/** @type {(context: unknown, form: HTMLElement) => Promise<void>} */
export async function offerPinRemoval(_, form) {
  form.hidden = !(await kept("device"))?.shut || (await hasSeveralKeys());
}

/** @type {(context: { path: string }) => Promise<object>} */
export async function dropPin({ path }) {
  await signIn(await removePin());  // the session of a shared computer is brief, and stores no pages
  return { go: `${path}/me` };
}
