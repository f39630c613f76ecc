// @ts-check
// Proofs by the person key and the device key: which keys belong together, and which are revoked (docs/protocol.md,
// chapter 2).
import { encode, join } from "../base/codec.js";
import { sign } from "../base/key.js";
import { base58 } from "../base/ids.js";
import { hash } from "../base/operation.js";

// Let both keys sign that they belong together. context: the membership, or the invitation with which someone asks for
// one.
/** @type {Api["proofs"]} */
export async function proofs(person, device, context) {
  const message = encode([context, person.publicKey, device.publicKey]);
  return { grant: await sign(person, "enrolment", message), possession: await possession(device, person.publicKey, context) };
}
/** @type {Api["possession"]} */
export const possession = (device, person, context) => sign(device, "possession", encode([context, person, device.publicKey]));

/** @type {Api["ending"]} */
export const ending = (person, council, membership, device) => sign(person, "revocation", join(council, membership, device));
/** @type {Api["leaving"]} */
export const leaving = (person, council, membership) => sign(person, "leave", join(council, membership));

// Return the same proof as text, for 'moot device enrol' on any member's computer. A council's first phone needs this,
// since there is no other phone to publish its proof.
/** @type {Api["deviceOffer"]} */
export async function deviceOffer(membership, person, device) {
  const { grant, possession: deviceProof } = await proofs(person, device, membership);
  const data = encode([membership, person.publicKey, device.publicKey, grant, deviceProof, null, null, []]);
  const check = await hash(join(new TextEncoder().encode("mootdevice1"), data));
  return "mootdevice1" + base58(join(data, check.slice(0, 4)));
}
