// @ts-check
// The signatures that only the person key can make: that a phone belongs to its owner, that it no longer does, and that
// the owner leaves. The key is the 24 recovery words.
import { keep, kept, listEntries } from "../base/browser_storage.js";
import { keyOf } from "../base/key.js";
import { operationText } from "../base/ids.js";
import { getEndPrefix } from "../base/key_owners.js";
import { ending } from "./proofs.js";
import { seedOf } from "./recovery_words.js";

// Return the person key, from the typed recovery words or from the seed that is stored until they are written down.
// Throw an error if there is neither.
/** @type {(typed?: string) => Promise<Key>} */
export async function person(typed) {
  if (typed?.trim()) return keyOf(await seedOf(typed));
  const seed = await kept("words");
  if (!seed) throw new Error("words");
  return keyOf(seed);
}

// While the person key is available, it also signs the revocation of this device, so that the owner can revoke it later
// without the words.
/** @type {(person: Key, device: Key, council: Bytes, membership: Bytes) => Promise<void>} */
export async function prepareEnd(person, device, council, membership) {
  const grant = await ending(person, council, membership, device.publicKey);
  await keep(getEndPrefix(device.publicKey) + operationText(membership), { council, membership, grant });
}

/** @type {(device: Key) => Promise<unknown[]>} */
export const preparedEnds = async (device) => (await listEntries(getEndPrefix(device.publicKey))).map(([, revocation]) => revocation);
