// On a shared computer, each person's key is locked with their own PIN of four digits. This keeps out the next user,
// but not a thief: someone who copies the browser's storage can try all PINs in an hour or two. A key that was
// created without a PIN cannot be read, and so cannot be encrypted: only these pages ask for its PIN.
import { seal, unseal } from "../base/sealing.js";
import { unlockDrafts } from "../base/locked_drafts.js";
import { change, forget, keep, kept, settle } from "../base/browser_storage.js";
import { keyOf, slowKey } from "../base/key.js";
import { hex } from "../base/ids.js";
import { gettext, ngettext } from "../base/phone_words.js";
import { findOwner } from "../base/key_owners.js";
import { endHallSession, lockSession } from "./session_end.js";
import { isGone, people, PREFIX, SESSION_MS } from "../base/shared_computer.js";

const ROUNDS = 2000000;  // half a second
const FREE_TRIES = 5;
const LONGEST_PAUSE_MINUTES = 60;
const MINUTE_MS = 60000;

// Accept Arabic and Persian digits, since a keyboard may not have 0 to 9.
const EASTERN_DIGITS = /[\u0660-\u0669\u06f0-\u06f9]/g;
function figuresOf(text) {
  const pin = text.replace(EASTERN_DIGITS, (digit) => String(digit.charCodeAt(0) & 15)).replace(/\s/g, "");
  if (!/^[0-9]{4}$/.test(pin)) throw new Error("four");
  return pin;
}

// Return a new PIN. A typing error would lock its owner out, so she types it twice.
export function readNewPin(first, second) {
  const pin = figuresOf(first);
  if (!second.trim() || pin !== figuresOf(second)) throw new Error(gettext("The two PINs differ. Type them again."));
  return pin;
}

async function deriveLock(pin, salt) {
  const material = await crypto.subtle.importKey("raw", new TextEncoder().encode(pin), "PBKDF2", false, ["deriveKey"]);
  const algorithm = { name: "PBKDF2", hash: "SHA-256", salt, iterations: ROUNDS };
  return crypto.subtle.deriveKey(algorithm, material, { name: "AES-GCM", length: 256 }, false, ["encrypt", "decrypt"]);
}

// Create a device key that is only stored encrypted.
// metadata: what is stored beside it unencrypted, such as its owner.
// words: the seed of the person key, until it is written down.
export async function shut(prefix, pin, metadata, words = null, seed = crypto.getRandomValues(new Uint8Array(32))) {
  const salt = crypto.getRandomValues(new Uint8Array(16));
  const lock = await deriveLock(figuresOf(pin), salt);
  const { publicKey } = await keyOf(seed);
  const name = prefix + hex(publicKey);
  await keep(name, { ...metadata, publicKey, salt, ...(await seal(lock, [seed, words])) });
  return { name, seed, lock, publicKey };
}

const createGoneError = () => new Error(gettext("This key is no longer in this browser. Reload the page."));

// Store an existing key behind a PIN, and return the name of its entry.
async function lockExistingKey({ publicKey, secret }, pin, owner, words = null) {
  const salt = crypto.getRandomValues(new Uint8Array(16));
  const lock = await deriveLock(figuresOf(pin), salt);
  const seed = secret instanceof Uint8Array ? secret : null;
  const name = PREFIX + hex(publicKey);
  await keep(name, { ...owner, since: Date.now(), publicKey, salt, ...(await seal(lock, [seed, words])), ...(!seed && { secret }) });
  return name;
}

const nameFirstUser = () => document.querySelector(".me")?.textContent ?? gettext("This browser’s first user");

// Store a key that has no PIN behind one, with any recovery words that are not on paper. Its session goes on.
export async function lockKey(device, pin) {
  const owner = (await findOwner(device)) ?? { called: nameFirstUser() };
  const words = await kept("words");
  if (await isGone(device)) throw createGoneError();  // the words may be those of the next user
  await lockExistingKey(device, pin, owner, words);
}

// Store a key from another address behind a PIN, and start its session.
// called, memberships: from the hall's reply to that key.
export async function lockArrivedKey(device, pin, { called = nameFirstUser(), memberships = [] }, words) {
  const name = await lockExistingKey(device, pin, { called, memberships }, words);
  await enter(await open(name, pin));
}

export const hasSeveralKeys = async () => (await people()).length > 1;

// Store the unlocked key without its PIN, and return it. Throw if there are other keys, whose owners could then use it.
export async function removePin() {
  if (await hasSeveralKeys()) throw new Error(gettext("This browser is shared, so your key needs a PIN."));
  const { publicKey, secret, shut: name, lock } = await kept("device");
  if (name) await unlockDrafts({ shut: name, lock });
  const device = await settle([() => ({ publicKey, secret })]);
  if (name) await forget(name);
  return device;
}

// Throw during the pause after too many wrong PINs in a row. Each further one doubles it. None deletes a key.
function checkPause({ failures = 0, failedAt }) {
  if (failures < FREE_TRIES) return;
  const pause = Math.min(2 ** (failures - FREE_TRIES), LONGEST_PAUSE_MINUTES);
  const minutes = Math.ceil(pause - Math.abs(Date.now() - failedAt) / MINUTE_MS);  // the clock may have been set back
  if (minutes > 0) throw new Error(ngettext("Too many wrong PINs. Try again in %(num)s minute.", "Too many wrong PINs. Try again in %(num)s minutes.", minutes));
}

export async function open(name, pin) {
  const stored = await kept(name);
  if (!stored) throw createGoneError();
  checkPause(stored);
  const lock = await deriveLock(figuresOf(pin), stored.salt);
  const [seed, words] = await unseal(lock, stored).catch(async (error) => {
    await change(name, (latest) => ({ ...latest, failures: (latest.failures ?? 0) + 1, failedAt: Date.now() }));
    throw error;
  });
  if (stored.failures) await change(name, (latest) => ({ ...latest, failures: 0 }));
  return { name, seed, words, lock, ...(stored.secret && { key: { publicKey: stored.publicKey, secret: stored.secret } }) };
}

// Start a user's session on this computer: the key stays unlocked until there has been no input for ten minutes.
async function startSession({ name, seed, lock, key }) {
  const extra = { until: Date.now() + SESSION_MS, shut: name, lock };
  return settle(key ? [() => key] : [() => keyOf(seed), () => slowKey(seed)], extra);
}

// tellHall: ends the previous user's session there.
async function enter(opened, tellHall = endHallSession) {
  // The previous user may not have signed out: an applicant cannot. Her pages would offer the next one's words.
  if ((await kept("device"))?.shut !== opened.name) {
    await lockSession();
    await tellHall();
  }
  const device = await startSession(opened);
  if (opened.words) await keep("words", opened.words);  // not earlier, since only the session's end deletes them
  return device;
}

// confirmDeletion: throws if someone still needs a key that has no PIN. Only a right PIN gets that far.
export async function come(name, pin, confirmDeletion = () => Promise.reject(new Error("taken"))) {
  const opened = await open(name, pin), stored = await kept("device");
  if (stored && !stored.shut) await confirmDeletion();
  return enter(opened);
}

// Unlock a key while the hall is gone. A rescue takes days, so the PIN is removed if there is no other key.
export async function unlockForRescue(name, pin) {
  const opened = await open(name, pin);
  const stored = await kept("device");
  if (stored && !stored.shut) throw new Error("taken");
  await enter(opened, () => {});
  if (!(await hasSeveralKeys())) await removePin();
}

// Return the key of a new user of this browser, locked with their own PIN. After a lost response, the next press reuses
// the key. Otherwise, the name would be listed twice, and an invitation only admits one person.
// called: their name, since two people may have the same invitation and choose the same PIN.
// by: their invitation, or their person key.
// ended: whether the existing key was revoked and has to be replaced.
// hasArrived: returns whether a request of a key has reached the hall. Otherwise, new `words` need a new key once those
// of the existing one are on paper.
// seed: that of a new key, if it is not to be random.
/** @type {(pin: string, called: string, by: string, options?: { words?: Bytes | null, ended?: boolean, seed?: Bytes, hasArrived?: (device: Key) => Promise<boolean> }) => Promise<Key>} */
export async function sharedDevice(pin, called, by, { words = null, ended = false, seed, hasArrived = async () => false } = {}) {
  const stored = await kept("device");
  if (stored && !stored.shut && (await kept("words"))) throw new Error("taken");  // there is no other copy of these words
  for (const { name } of (await people()).filter((one) => one.by === by && one.called === called)) {
    const opened = await open(name, pin).catch(() => null);  // a namesake may have that invitation too
    if (!opened) continue;
    if (words && !opened.words && !(await hasArrived({ ...(await keyOf(opened.seed)), until: Date.now() }))) continue;
    if (!ended) return enter(opened);
    await forget(name);
  }
  return enter({ ...(await shut(PREFIX, pin, { called, by, since: Date.now() }, words, seed)), words });
}

// The words are on paper now, so delete them from the locked key too.
export async function forgetWords(device) {
  if (!device?.shut) return;
  const [seed] = await unseal(device.lock, await kept(device.shut)), sealed = await seal(device.lock, [seed, null]);
  await change(device.shut, (stored) => ({ ...stored, ...sealed }));
}
