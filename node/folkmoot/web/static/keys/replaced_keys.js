// @ts-check
// A key whose PIN was forgotten is deleted when its owner's new key signs in (key_owners.js), and then has to leave her
// devices too. Revoking it would cancel its answers to anything undecided, so that waits until there are none.
import { forget, keep, listEntries } from "../base/browser_storage.js";
import { hex, parseOperation, parsePerson, personText } from "../base/ids.js";
import { people } from "../base/shared_computer.js";
import { call, isUnanswered, say } from "../sending/submit_operation.js";
import { ending } from "./proofs.js";

/** @param {Key} device */
const getPrefix = (device) => `replaces ${hex(device.publicKey)} `;

// Sign the revocations of a membership's other keys in this browser, while the person key is available. Return whether
// there are any.
// devices: the public keys of its devices, as text.
/** @type {(person: Key, device: Key, place: { council: string, membership: string }, devices: string[]) => Promise<boolean>} */
export async function noteReplacedKeys(person, device, { council, membership }, devices) {
  const locked = (await people()).map(({ publicKey }) => personText(publicKey));
  const replaced = devices.filter((one) => locked.includes(one) && one !== personText(device.publicKey));
  for (const key of replaced) {
    const revocation = { membership: parseOperation(membership), device: parsePerson(key) };
    const grant = await ending(person, parseOperation(council), revocation.membership, revocation.device);
    await keep(`${getPrefix(device)}${membership} ${key}`, { council, body: { ...revocation, grant } });
  }
  return replaced.length > 0;
}

// Return whether a key of this browser has replaced another in any council, which has yet to be revoked there.
/** @type {(device: Key, key: string) => Promise<boolean>} */
export const hasReplaced = async (device, key) => (await listEntries(getPrefix(device))).some(([name]) => name.endsWith(` ${key}`));

// Publish a revocation unless it would cancel an answer, and return whether it was published.
/** @type {(device: Key, council: string, body: { device: Bytes }) => Promise<boolean>} */
async function revokeIfDue(device, council, body) {
  if ((await call(`/c/${council}/removals/early`, {})).includes(hex(body.device))) return false;
  await say(device, council, "device.revoke", body);
  return true;
}

// Publish those revocations. One that is not due, gets no answer, or whose council has not confirmed the new key yet,
// is kept for the next page.
/** @param {{ device: Key }} context */
export async function revokeReplacedKeys({ device }) {
  for (const [name, { council, body }] of await listEntries(getPrefix(device))) {
    const isSettled = await revokeIfDue(device, council, body).catch((error) => !isUnanswered(error) && error.status !== 403);
    if (isSettled) await forget(name);
  }
}
