// @ts-check
// What this browser remembers of whose its keys are, from the hall's replies to a sign-in.
import { change, forget, keepIfSignedIn, kept, listEntries } from "./browser_storage.js";
import { hex, operationText } from "./ids.js";
import { people } from "./shared_computer.js";

/** @typedef {{ called: string, memberships: string[] }} Owner */

// Return how the names of a key's prepared revocations begin (person_key.js).
/** @type {(publicKey: Bytes) => string} */
export const getEndPrefix = (publicKey) => `end ${hex(publicKey)} `;

// Return the ids of the memberships that a key has asked for, as far as this browser has got the responses.
/** @type {(device: { publicKey: Bytes }) => Promise<string[]>} */
export const listAskedMemberships = async ({ publicKey }) => (await listEntries(getEndPrefix(publicKey))).map(([, { membership }]) => operationText(membership));

// A key without a PIN needs its owner's name once it is locked, which may happen without the hall.
/** @param {Key} device */
const nameOf = (device) => `owner ${hex(device.publicKey)}`;
/** @type {(device: Key) => Promise<Owner | undefined>} */
export const findOwner = (device) => kept(nameOf(device));

// Record the memberships for which a key has just signed in. Delete the older locked keys that have no others, such as
// one whose PIN was forgotten. A newer one may still wait to be confirmed.
/** @type {(device: Key & { shut?: string }, owner: Owner) => Promise<void>} */
export async function noteOwner(device, { called, memberships }) {
  if (hex((await kept("device"))?.publicKey ?? []) !== hex(device.publicKey)) return;
  await forget("left");  // this session has replaced the one that was to be ended (session_end.js)
  // A server that is being restored may lack some.
  const merge = (/** @type {Partial<Owner> | undefined} */ known) => [...new Set([...(known?.memberships ?? []), ...memberships])];
  if (device.shut) await change(device.shut, (/** @type {Owner} */ stored) => ({ ...stored, memberships: merge(stored) }));
  else await keepIfSignedIn(nameOf(device), { called, memberships: merge(await findOwner(device)) });
  const locked = await people();
  const since = device.shut ? (locked.find(({ name }) => name === device.shut)?.since ?? 0) : Infinity;
  for (const key of locked.filter((one) => (one.since ?? 0) < since && hex(one.publicKey) !== hex(device.publicKey))) {
    const used = [...(key.memberships ?? []), ...(await listAskedMemberships(key))];
    if (used.length && used.every((one) => memberships.includes(one))) await forget(key.name);
  }
}
