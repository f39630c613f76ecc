// Verify the operations of a copy, and follow its signed epochs as a light client does (docs/protocol.md, 3 and 15.1).
import { compare, decode, encode, join } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { hash } from "../base/operation.js";
import { getProfile, insist, readPart } from "./proof_signatures.js";

const SALT_BYTES = 16;
export const isId = (value) => value instanceof Uint8Array && value.length === 32;

// Return the fields of an envelope without verifying it. `id`, `council`, `author` and `deps` are in hexadecimal.
export async function parseEnvelope(bytes) {
  const [header, signature, contents] = decode(bytes), [, council, author, depth, deps, time, kind, body, described] = decode(header);
  const id = hex(await hash(header));
  return { id, council: hex(council) || id, author: hex(author), key: author, depth, deps: deps.map(hex), time, kind, body, described, header, signature, contents, bytes };
}

// Return the fields of an envelope, after verifying its council, its signature and its contents.
// council: the council's id, in hexadecimal.
export async function readEnvelope(bytes, council) {
  const operation = await parseEnvelope(bytes), { key, header, signature, contents, described } = operation;
  insist(operation.council === council && Number.isSafeInteger(operation.depth) && contents.length === described.length && (await verify(key, "operation", header, signature).catch(() => false)));
  for (const [index, [isPart, digest, size]] of described.entries()) {
    if (contents[index] === null && !isPart) continue;
    const [salt, data, ...rest] = contents[index];
    insist(!rest.length && salt instanceof Uint8Array && data instanceof Uint8Array);
    insist(salt.length === (isPart ? 0 : SALT_BYTES) && data.length === size && !compare(await hash(join(salt, data)), digest));
  }
  return operation;
}

// Return the keys that signed a record, in hexadecimal. Like nodes, ignore signatures that are not valid: any member
// can publish a record again with more signatures.
// domain: `epoch`, `decision` or `replacement`.
export async function listValidSigners(record, { round, signatures }, domain) {
  const digest = await hash(record), message = domain === "replacement" ? digest : encode([digest, round]), signers = [];
  for (const [key, signature] of signatures) {
    if (isId(key) && (await verify(key, domain, message, signature).catch(() => false))) signers.push(hex(key));
  }
  return signers;
}

// A roll has a row `[membership, person, since, devices, nodes, absent]` for each member. Keys are in hexadecimal.
export const countMembers = (roll, keys) => roll.filter(([, , , devices]) => devices.some((device) => keys.includes(hex(device)))).length;
export const countTwoThirds = (roll) => Math.max(1, Math.ceil((2 * roll.length) / 3));
export const hasQuorum = ({ profile, tellers }, signers) => tellers.filter(({ key }) => signers.includes(hex(key))).length >= getProfile(profile).quorum;

// Return whether two thirds of a roll have signed the replacement that an operation carries.
async function isSignedByMembers(operation, roll) {
  const signers = await listValidSigners(readPart(operation, operation.body.record), decode(readPart(operation, operation.body.signatures)), "replacement");
  return countMembers(roll, signers) >= countTwoThirds(roll);
}

// Return epoch 0 and its roll. No record states the digest of that roll, so only its device is filled in.
export function readFounding({ id, key, kind, deps, body }, councilId) {
  insist(id === hex(councilId) && kind === "council.found" && !deps.length);
  const epoch = { number: 0, digest: id, operation: id, depth: 0, roll: null, profile: body.charter.tellers, tellers: body.tellers, isByMembers: false };
  return { epoch, roll: [[councilId, body.person, 0, [key], [], false]] };
}

// Return the epoch that an operation carries, and its effects. Throw `Invalid` unless it follows the epoch `last`, and
// was signed by its tellers, or by two thirds of its members if it replaces the tellers.
// roll: that of `last`. Only a replacement needs it.
export async function followEpoch(last, operation, roll) {
  insist(operation.kind === "council.epoch");
  const data = readPart(operation, operation.body.record), signatures = decode(readPart(operation, operation.body.signatures));
  const { council, number, previous, effects, roll: rollDigest, charter } = decode(data), change = effects.findLast(({ kind }) => kind === "tellers");
  insist(hex(council) === operation.council && number === last.number + 1 && hex(previous) === last.digest);
  const isByMembers = change?.by === "members";
  if (isByMembers) {
    insist(roll && effects.length === 1 && (last.roll === null || hex(rollDigest) === last.roll));
    insist(await isSignedByMembers(operation, roll));
  } else insist(hasQuorum(last, await listValidSigners(data, signatures, "epoch")));
  const { profile, tellers } = change ?? last;
  const epoch = { number, digest: hex(await hash(data)), operation: operation.id, depth: operation.depth, roll: hex(rollDigest), charter: hex(charter), profile, tellers, isByMembers };
  return { epoch, effects };
}
