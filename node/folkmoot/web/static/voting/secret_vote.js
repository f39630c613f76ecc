// @ts-check
// Secret votes: each is sealed once for each quorum of tellers, and fewer tellers cannot read it (docs/protocol.md,
// 17.4). Nothing is stored here: neither the choice, nor any of the numbers with which it was sealed. Only loaded for
// secret ballots.
import { join } from "../base/codec.js";
import { unhex } from "../base/ids.js";
import { Point } from "../vendor/noble-ed25519.js";

const { BASE } = Point, { n: L } = Point.CURVE(), MESSAGE = 29;
const ASCII = new TextEncoder();
/** @type {(n: bigint) => bigint} */
const modulo = (n) => ((n % L) + L) % L;

/** @type {(bytes: Uint8Array) => bigint} */
const toBigInt = (bytes) => bytes.reduceRight((n, byte) => (n << 8n) | BigInt(byte), 0n);
/** @type {(n: bigint) => Bytes} */
const scalar = (n) => Uint8Array.from({ length: 32 }, (_, index) => Number((n >> BigInt(8 * index)) & 255n));
const randomScalar = () => 1n + (toBigInt(crypto.getRandomValues(new Uint8Array(64))) % (L - 1n));

// Return a point. Refuse one whose bytes are not canonical, or that is neutral or not of prime order: under such a key,
// anyone could read the vote.
/** @type {(bytes: Uint8Array) => Point} */
function decodePoint(bytes) {
  const point = Point.fromBytes(bytes);
  if (point.is0() || !point.isTorsionFree()) throw new Error("a point outside the group");
  return point;
}

// Return the key of a quorum, given those of its tellers.
/** @type {(keys: Uint8Array[]) => Uint8Array} */
export const addKeys = (keys) => keys.map(decodePoint).reduce((sum, key) => sum.add(key)).toBytes();

// Return the first valid point that begins with these 29 bytes. One in sixteen is valid.
/** @type {(message: Uint8Array) => Point} */
function embedInPoint(message) {
  for (let tries = 0; ; tries++) {
    try {
      return decodePoint(join(message, Uint8Array.of(tries & 255, tries >> 8, 0)));
    } catch {
      // try the next one
    }
  }
}

// Finding the points takes longer for some choices than for others, so an observer such as the hall could infer the
// choice from when a vote is sent. The time is therefore padded to a whole number of seconds.
const STEP_MS = 1000;
/** @type {<T>(find: () => T) => Promise<T>} */
async function withPaddedTime(find) {
  const start = performance.now(), result = find(), elapsed = performance.now() - start;
  await new Promise((resolve) => setTimeout(resolve, STEP_MS * (1 + Math.floor(elapsed / STEP_MS)) - elapsed));
  return result;
}

/** @type {(domain: string, ...fields: Uint8Array[]) => Promise<bigint>} */
async function challenge(domain, ...fields) {
  const sized = fields.flatMap((field) => {
    const size = new Uint8Array(8);
    new DataView(size.buffer).setBigUint64(0, BigInt(field.length));
    return [size, field];
  });
  return modulo(toBigInt(new Uint8Array(await crypto.subtle.digest("SHA-512", join(ASCII.encode(domain), ...sized)))));
}

// Return whether a teller has proved that it knows the secret of its key. Otherwise it could choose one that cancels
// those of the others. context: the ids of the council and the teller.
/** @type {(published: { key: Uint8Array, proof: Uint8Array }, context: Uint8Array) => Promise<boolean>} */
export async function isProven({ key, proof }, context) {
  const [e, s] = [proof.subarray(0, 32), proof.subarray(32)].map(toBigInt), commitment = BASE.multiply(s).subtract(decodePoint(key).multiply(e));
  return e === (await challenge("folkmoot ballot key 1\n", context, key, commitment.toBytes()));
}

/** @type {ChoiceEncoders} */
const ENCODERS = {
  question: (choice, { answers }) => [answers.indexOf(choice)],
  approvals: (choice, { options }) => Array.from({ length: options }, (_, index) => Number(choice.includes(index))),
  grades: (choice) => choice.map((grade) => (grade === null ? 0 : grade + 1)),
  rankings: (choice, { options }) => Array.from({ length: options }, (_, index) => 1 + choice.findIndex((tier) => tier.includes(index))),
  budget: (choice, { options }) => Array.from({ length: options }, (_, index) => choice.find(([project]) => project === index)?.[1] ?? 0),
};

// Encode a choice with one byte for each option, so that the length does not depend on the choice.
// params: {sort, answers, options}.
/** @type {(choice: Value, params: SecretTerms) => Bytes} */
export function written(choice, params) {
  const bytes = ENCODERS[params.sort](choice, params);
  if (!bytes.every((byte) => Number.isInteger(byte) && byte >= 0 && byte < 256)) throw new Error("long");
  const padded = new Uint8Array(MESSAGE * Math.ceil(Math.max(1, params.options) / MESSAGE));
  padded.set(bytes);
  return padded;
}

// Return the bytes for the log: the same points for every quorum, each with a random number of its own, and the proof
// that they are the same.
/** @type {(choice: Value, params: SecretTerms) => Promise<Bytes>} */
export async function seal(choice, params) {
  const vote = written(choice, params), keyBytes = params.keys.map(unhex), keys = keyBytes.map(decodePoint);
  const points = await withPaddedTime(() => Array.from({ length: vote.length / MESSAGE }, (_, index) => embedInPoint(vote.subarray(MESSAGE * index, MESSAGE * (index + 1)))));
  const [r, w] = [0, 1].map(() => keys.map(() => points.map(randomScalar)));
  const rows = join(...keys.flatMap((key, i) => points.flatMap((point, j) => [BASE.multiply(r[i][j]), point.add(key.multiply(r[i][j]))])).map((point) => point.toBytes()));
  const first = points.map((_, j) => keys[0].multiply(w[0][j]));
  const same = keys.slice(1).flatMap((key, i) => points.map((_, j) => first[j].subtract(key.multiply(w[i + 1][j]))));
  const commitments = join(...[...w.flat().map((nonce) => BASE.multiply(nonce)), ...same].map((point) => point.toBytes()));
  const e = await challenge("folkmoot sealed vote 1\n", unhex(params.context), join(...keyBytes), rows, commitments);
  return join(rows, scalar(e), ...w.flatMap((nonces, i) => nonces.map((nonce, j) => scalar(modulo(nonce + e * r[i][j])))));
}
