// Check the signed parts of proofs: operations, and the signatures of tellers (docs/protocol.md, chapters 3 and 7).
import { compare, decode, encode, join } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { hash } from "../base/operation.js";

const SALT_BYTES = 16;
// The name of a profile -> the number of tellers, how many of them may lie, and how many have to sign.
const PROFILES = { 1: [1, 0, 1], "3-absence": [3, 0, 2], "3-liar": [3, 1, 3], 4: [4, 1, 3], 7: [7, 2, 5], 10: [10, 3, 7] };

// The error for a refused file. Its message is the name of the page's sentence that explains the reason.
export class Invalid extends Error {}

export function insist(condition, reason = "damaged") {
  if (!condition) throw new Invalid(reason);
}

export const isSame = (a, b) => compare(encode(a), encode(b)) === 0;
export const isAscending = (keys) => keys.every((key, index) => !index || compare(keys[index - 1], key) < 0);
export const isAmong = (key, keys) => keys.some((other) => isSame(other, key));
export const digestOf = (value) => hash(encode(value));
export const hasOnly = (map, names) => Object.keys(map).every((name) => names.includes(name));

export function getProfile(name) {
  insist(Object.hasOwn(PROFILES, name), "newer");
  const [tellers, liars, quorum] = PROFILES[name];
  return { tellers, liars, quorum };
}

// Return the operation in an envelope, after checking its signature and its contents. kinds: those that it may have.
export async function readOperation(data, ...kinds) {
  const [header, signature, contents, ...rest] = decode(data), [, council, author, , deps, time, kind, body, described] = decode(header);
  insist(!rest.length && kinds.includes(kind) && contents.length === described.length);
  insist(await verify(author, "operation", header, signature));
  for (const [index, [isPart, digest, size]] of described.entries()) {
    if (contents[index] === null && !isPart) continue;
    // The hash covers salt and text together, so without the sizes, the beginning of a text could be moved into its salt.
    const [salt, bytes] = contents[index];
    insist(contents[index].length === 2 && contents[index].every((field) => field instanceof Uint8Array));
    insist(salt.length === (isPart ? 0 : SALT_BYTES) && bytes.length === size && isSame(await hash(join(salt, bytes)), digest));
  }
  return { id: await hash(header), header, council, author, deps, time, kind, body, described, contents };
}

export const readOperations = (envelopes, ...kinds) => Promise.all(envelopes.map((data) => readOperation(data, ...kinds)));
export const readPart = ({ contents }, index) => contents[index][1];

// Return a text of an operation, or null if it has none or the file leaves it out.
export const readText = ({ contents }, index) => (contents[index] ? new TextDecoder("utf-8", { ignoreBOM: true }).decode(contents[index][1]) : null);

// Return the keys that signed a record, in hexadecimal, after checking every signature. domain: `decision`, `epoch`, or
// `replacement` for members who replace the tellers.
export async function listSigners(record, { round, signatures, ...rest }, domain) {
  const digest = await hash(record), message = domain === "replacement" ? digest : encode([digest, round]);
  insist(hasOnly(rest, []) && isAscending(signatures.map(([key]) => key)) && (domain !== "replacement" || round === 0));
  for (const pair of signatures) insist(pair.length === 2 && (await verify(pair[0], domain, message, pair[1])));
  return signatures.map(([key]) => hex(key));
}

// Return how many of these tellers signed a record. Refuse it if they are fewer than the profile requires.
export async function checkQuorum(record, signatures, domain, tellers, profile) {
  const signers = await listSigners(record, signatures, domain), signed = tellers.filter((key) => signers.includes(hex(key))).length;
  insist(signed >= getProfile(profile).quorum);
  return signed;
}
