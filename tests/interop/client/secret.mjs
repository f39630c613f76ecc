// Secret votes (chapter 17.4): Ed25519 arithmetic in plain BigInt, and the proofs that are verified with it.

import { createHash } from "node:crypto";
import { deepStrictEqual as equal, ok, throws } from "node:assert";

import { Refused, hex, require, same, unhex } from "./bytes.mjs";
import { answersOf } from "./questions.mjs";

// --- the group ------------------------------------------------------------------------------------

const P = 2n ** 255n - 19n;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;
const MESSAGE_BYTES = 29;
const mod = (a, m = P) => {
  const rest = a % m;
  return rest < 0n ? rest + m : rest;
};
const power = (base, exponent) => {
  let result = 1n;
  for (let a = mod(base), e = exponent; e > 0n; e >>= 1n, a = (a * a) % P) if (e & 1n) result = (result * a) % P;
  return result;
};
const D = mod(-121665n * power(121666n, P - 2n));
const ROOT = power(2n, (P - 1n) / 4n);
const ZERO = [0n, 1n, 1n, 0n];

/** Add two points in extended twisted Edwards coordinates (Hisil, Wong, Carter, Dawson 2008). */
const add = ([x1, y1, z1, t1], [x2, y2, z2, t2]) => {
  const a = ((y1 - x1) * (y2 - x2)) % P;
  const b = ((y1 + x1) * (y2 + x2)) % P;
  const c = (((2n * D * t1) % P) * t2) % P;
  const d = (2n * z1 * z2) % P;
  const [e, f, g, h] = [b - a, d - c, d + c, b + a];
  return [mod(e * f), mod(g * h), mod(f * g), mod(e * h)];
};
/** Double a point, with the cheaper formula of the same paper. */
const twice = ([x, y, z]) => {
  const [a, b] = [(x * x) % P, (y * y) % P];
  const [e, g, h] = [(2n * x * y) % P, b - a, a + b];
  const f = (2n * z * z - g) % P;
  return [mod(e * f), mod(g * h), mod(f * g), mod(e * h)];
};
const negate = ([x, y, z, t]) => [mod(-x), y, z, mod(-t)];
const minus = (a, b) => add(a, negate(b));
const sum = (points) => points.reduce(add, ZERO);

const multiples = new WeakMap(); // point -> its multiples from 0 to 15

const combinationCache = new Map(); // Many vectors contain the same proofs.

/** Return the sum of scalar * point over all pairs. */
const combine = (scalars, points) => {
  const name = [...scalars, ...points.flat()].map((number) => number.toString(16)).join();
  if (!combinationCache.has(name)) combinationCache.set(name, computeCombination(scalars, points));
  return combinationCache.get(name);
};

/** The pairs share the doublings, with a window of four bits. */
const computeCombination = (scalars, points) => {
  const digits = scalars.map((scalar) => [...mod(scalar, L).toString(16).padStart(64, "0")].map((digit) => parseInt(digit, 16)));
  const tables = points.map((point) => {
    if (!multiples.has(point)) multiples.set(point, Array(14).fill(point).reduce((all) => [...all, add(all.at(-1), point)], [ZERO, point]));
    return multiples.get(point);
  });
  let result = ZERO;
  for (let position = 0; position < 64; position += 1) {
    for (let step = 0; step < 4; step += 1) result = twice(result);
    digits.forEach((nibbles, i) => {
      if (nibbles[position]) result = add(result, tables[i][nibbles[position]]);
    });
  }
  return result;
};
const times = (scalar, point) => combine([scalar], [point]);
const isZero = ([x, y, z]) => x === 0n && y === z;

const readLittleEndian = (bytes) => BigInt(`0x${hex(Buffer.from(bytes).reverse())}`);
const bytesOf = (value) => Buffer.from(value.toString(16).padStart(64, "0"), "hex").reverse();
const encoded = new WeakMap(); // point -> its bytes
const write = (point) => {
  if (!encoded.has(point)) {
    const [x, y, z] = point;
    const inverse = power(z, P - 2n);
    encoded.set(point, bytesOf(mod(y * inverse) | ((mod(x * inverse) & 1n) << 255n)));
  }
  return encoded.get(point);
};

/** Whether L times the point is the neutral element. */
const ofPrimeOrder = (point) => {
  let result = ZERO;
  for (const bit of L.toString(2)) {
    result = twice(result);
    if (bit === "1") result = add(result, point);
  }
  return isZero(result);
};

/** Cache for `decodePoint`, which returns null unless the bytes canonically encode a non-neutral point of prime order. */
const pointCache = new Map(); // hex -> point or null
const decodePoint = (bytes) => {
  const name = hex(bytes);
  if (!pointCache.has(name)) pointCache.set(name, decompress(bytes));
  return pointCache.get(name);
};
const decompress = (bytes) => {
  const value = readLittleEndian(bytes);
  const y = value & ((1n << 255n) - 1n);
  const [u, v] = [mod(y * y - 1n), mod(D * y * y + 1n)];
  let x = mod(u * power(v, 3n) * power(u * power(v, 7n), (P - 5n) / 8n));
  if (mod(v * x * x) !== u) x = mod(x * ROOT);
  if (y >= P || mod(v * x * x) !== u || x === 0n) return null;
  if ((x & 1n) !== value >> 255n) x = mod(-x);
  const point = [x, y, 1n, mod(x * y)];
  encoded.set(point, Buffer.from(bytes));
  return ofPrimeOrder(point) ? point : null;
};

const split32 = (bytes) => Array.from({ length: bytes.length / 32 }, (_, i) => bytes.subarray(32 * i, 32 * i + 32));
const readPoints = (bytes) => {
  require(bytes.length % 32 === 0, "secret-point");
  return split32(bytes).map((chunk) => {
    const point = decodePoint(chunk);
    require(point !== null, "secret-point");
    return point;
  });
};
const readScalars = (bytes) => {
  const scalars = split32(bytes).map(readLittleEndian);
  require(bytes.length % 32 === 0 && scalars.every((scalar) => scalar < L), "secret-scalar");
  return scalars;
};

const G = decodePoint(bytesOf(mod(4n * power(5n, P - 2n))));
const base = (scalar) => times(scalar, G);
const written = (points) => Buffer.concat(points.map(write));

const challenge = (domain, ...fields) => {
  const state = createHash("sha512").update(`${domain}\n`);
  for (const field of fields) {
    const size = Buffer.alloc(8);
    size.writeBigUInt64BE(BigInt(field.length));
    state.update(size).update(field);
  }
  return mod(readLittleEndian(state.digest()), L);
};

/** Encode a message of 29 bytes as a point. */
const encode = (message) => {
  for (let tries = 0; ; tries += 1) {
    const point = decodePoint(Buffer.concat([message, Buffer.from([tries & 255, tries >> 8, 0])]));
    if (point !== null) return point;
  }
};
const decode = (point) => {
  const bytes = write(point);
  const message = bytes.subarray(0, MESSAGE_BYTES);
  return same(write(encode(message)), bytes) ? message : null;
};
const fourBytes = (index) => {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(index);
  return bytes;
};
const generatorCache = [];
const generators = (count) => {
  while (generatorCache.length < count) {
    const digest = createHash("sha512").update("folkmoot generator 1\n").update(fourBytes(generatorCache.length)).digest();
    generatorCache.push(encode(digest.subarray(0, MESSAGE_BYTES)));
  }
  return generatorCache.slice(0, count);
};

// --- keys and votes -------------------------------------------------------------------------------

/** Parse a teller's ballot key, and verify the proof that the teller knows its secret. */
export const readKey = (published, context) => {
  require(published.length === 96, "secret-length");
  const [key] = readPoints(published.subarray(0, 32));
  const [e, s] = readScalars(published.subarray(32));
  const commitment = minus(base(s), times(e, key));
  require(e === challenge("folkmoot ballot key 1", context, published.subarray(0, 32), write(commitment)), "secret-key");
  return key;
};

const combinations = (items, q) => {
  if (q === 0) return [[]];
  return items.flatMap((item, i) => combinations(items.slice(i + 1), q - 1).map((rest) => [item, ...rest]));
};
export const quorums = combinations;
export const sumsOf = (keys, q) => {
  const sums = combinations(keys, q).map(sum);
  require(!sums.some(isZero), "secret-keys");
  return sums;
};

/** Verify a sealed vote and return its rows, one for each quorum: `[[a, b], ...]`. */
export const readVote = (sealed, sums, width, context) => {
  const size = sums.length * width;
  require(sealed.length === 32 + 96 * size, "secret-length");
  const points = readPoints(sealed.subarray(0, 64 * size));
  const [e, ...s] = readScalars(sealed.subarray(64 * size));
  const rows = sums.map((_, i) => Array.from({ length: width }, (_, j) => points.slice(2 * (i * width + j), 2 * (i * width + j) + 2)));
  const commitments = rows.flatMap((row, i) => row.map(([a], j) => minus(base(s[i * width + j]), times(e, a))));
  for (let i = 1; i < sums.length; i += 1) {
    for (let j = 0; j < width; j += 1) {
      const gap = minus(rows[0][j][1], rows[i][j][1]);
      commitments.push(combine([s[j], -s[i * width + j], -e], [sums[0], sums[i], gap]));
    }
  }
  require(e === challenge("folkmoot sealed vote 1", context, written(sums), sealed.subarray(0, 64 * size), written(commitments)), "secret-vote");
  return rows;
};

// --- turns ----------------------------------------------------------------------------------------

const flat = (rows) => written(rows.flat(2));

const checkShuffle = (inputs, outputs, key, context, proof) => {
  const [count, width] = [inputs.length, inputs[0].length];
  const [places, chain, numbers] = [proof.subarray(0, 32 * count), proof.subarray(32 * count, 64 * count), proof.subarray(64 * count)];
  const [c, links, [e, s1, s2, s3, ...more]] = [readPoints(places), readPoints(chain), readScalars(numbers)];
  const [s4, s5, s6] = [more.slice(0, width), more.slice(width, width + count), more.slice(width + count)];
  const [first, ...h] = generators(count + 1);
  const transcript = [context, write(key), flat(inputs), flat(outputs), places];
  const seed = bytesOf(challenge("folkmoot shuffle 1", ...transcript));
  const u = inputs.map((_, j) => challenge("folkmoot shuffle weight 1", seed, fourBytes(j)));
  const product = u.reduce((a, b) => (a * b) % L, 1n);
  const commitments = [
    combine([s1, -e], [G, minus(sum(c), sum(h))]),
    combine([s2, -e, e * product], [G, links[count - 1], first]),
    combine([s3, ...s6, ...u.map((weight) => -e * weight)], [G, ...h, ...c]),
  ];
  for (let column = 0; column < width; column += 1) {
    for (const side of [0, 1]) {
      const [out, into] = [outputs, inputs].map((rows) => rows.map((row) => row[column][side]));
      commitments.push(combine([-s4[column], ...s6, ...u.map((weight) => -e * weight)], [side ? key : G, ...out, ...into]));
    }
  }
  links.forEach((link, i) => commitments.push(combine([s5[i], s6[i], -e], [G, i ? links[i - 1] : first, link])));
  require(e === challenge("folkmoot shuffle proof 1", ...transcript, chain, written(commitments)), "secret-shuffle");
};

/**
 * Verify one teller's turn, and return the votes after it.
 * keys: the keys whose layers of encryption remain, beginning with that teller's.
 */
export const follow = (inputs, keys, [rows, proof], context) => {
  const [count, width] = [inputs.length, inputs[0].length];
  const size = 64 * count * width;
  require(rows.length === size * 1.5 && proof.length === 32 * (2 * count + 4 + width + 2 * count + 2), "secret-length");
  const points = readPoints(rows.subarray(0, size));
  const outputs = inputs.map((_, i) => Array.from({ length: width }, (_, j) => points.slice(2 * (i * width + j), 2 * (i * width + j) + 2)));
  checkShuffle(inputs, outputs, sum(keys), context, proof.subarray(0, -64));
  const layers = readPoints(rows.subarray(size));
  const [e, s] = readScalars(proof.subarray(-64));
  const a = outputs.flat().map(([first]) => first);
  const transcript = [context, write(keys[0])];
  const seed = bytesOf(challenge("folkmoot layers 1", ...transcript, written(a), rows.subarray(size)));
  const v = a.map((_, k) => challenge("folkmoot layer weight 1", seed, fourBytes(k)));
  const [combined, layer] = [combine(v, a), combine(v, layers)];
  const commitments = [combine([s, -e], [G, keys[0]]), combine([s, -e], [combined, layer])];
  require(e === challenge("folkmoot layers proof 1", ...transcript, write(combined), write(layer), ...commitments.map(write)), "secret-layers");
  return outputs.map((row, i) => row.map(([first, b], j) => [first, minus(b, layers[i * width + j])]));
};

/** Return the decrypted votes in ascending order. Those that cannot be decoded are null and come last. */
export const votesOf = (rows) => {
  const votes = rows.map((row) => row.map(([, b]) => decode(b))).map((parts) => (parts.includes(null) ? null : Buffer.concat(parts)));
  return votes.sort((a, b) => (a === null) - (b === null) || (a === null ? 0 : Buffer.compare(a, b)));
};

// --- one ballot ---------------------------------------------------------------------------------

const CHOICE_KINDS = { "approval/1": "approvals", "score/1": "grades", "majority-judgement/1": "grades" };
const choiceKindOf = (rule) => (answersOf(rule).length ? "question" : CHOICE_KINDS[rule] ?? (rule.startsWith("equal-shares-") ? "budget" : "rankings"));

/** Decode the choice in a decrypted vote. Malformed bytes count as a blank vote. */
const choiceIn = ({ rule, options = [], settings = {} }, vote) => {
  const [kind, answers, length] = [choiceKindOf(rule), answersOf(rule), Math.max(1, options.length)];
  const blank = { question: "abstain", grades: options.map(() => null) }[kind] ?? [];
  if (vote === null || vote.subarray(length).some((byte) => byte !== 0)) return blank;
  const bytes = [...vote.subarray(0, length)];
  const named = bytes.flatMap((byte, option) => (byte ? [option] : []));
  if (kind === "question") return answers[bytes[0]] ?? blank;
  if (kind === "approvals") return bytes.every((byte) => byte <= 1) ? named : blank;
  if (kind === "grades") return bytes.every((byte) => byte <= settings.best + 1) ? bytes.map((byte) => (byte ? byte - 1 : null)) : blank;
  if (kind === "budget") return named.map((option) => [option, bytes[option]]);
  const tiers = Math.max(0, ...bytes);
  const ranking = Array.from({ length: tiers }, (_, tier) => named.filter((option) => bytes[option] === tier + 1));
  return ranking.every((tier) => tier.length) ? ranking : blank;
};

/** The sealed votes of one ballot, and the tellers' turns that decrypt them. `keys` is `[[teller, key], ...]`. */
export class SecretVotes {
  constructor(ballot, question, keys, q) {
    const sorted = [...keys].sort(([a], [b]) => (a < b ? -1 : 1));
    Object.assign(this, { ballot: unhex(ballot), question, q, keys: new Map(sorted), width: Math.ceil(Math.max(1, (question.options ?? []).length) / MESSAGE_BYTES) });
    this.tellers = sorted.map(([teller]) => teller);
    this.quorums = quorums(this.tellers, q);
    this.sums = sumsOf(sorted.map(([, key]) => key), q);
    this.sealed = new Map(); // cast -> { voter, part }
    this.rows = new Map(); // cast -> its rows, or null if its proof is invalid
    this.turns = new Map();
  }

  get size() {
    return 32 + 96 * this.sums.length * this.width;
  }

  /** Return the result of `work`, or null if it throws a refusal. */
  static tried(work) {
    try {
      return work();
    } catch (error) {
      if (error instanceof Refused) return null;
      throw error;
    }
  }

  holds(cast) {
    if (!this.rows.has(cast)) {
      const { voter, part } = this.sealed.get(cast);
      const context = Buffer.concat([this.ballot, unhex(voter)]);
      this.rows.set(cast, SecretVotes.tried(() => readVote(part, this.sums, this.width, context)));
    }
    return this.rows.get(cast) !== null;
  }

  /** Record a turn after checking its order and size. Its proofs are verified later. */
  addTurn(id, teller, { value, quorum, after = null }, parts, casts) {
    const before = after === null ? null : this.turns.get(hex(after));
    require(after === null || (before !== undefined && same(before.value, value) && before.quorum === quorum), "unseal-turn");
    const place = before === null ? 0 : before.place + 1;
    require(this.quorums[quorum]?.[place] === teller, "unseal-turn");
    const size = 64 * casts * this.width;
    require(parts[0].length === size * 1.5 && parts[1].length === 32 * (4 * casts + 6 + this.width), "secret-length");
    this.turns.set(id, { teller, value, quorum, place, before, parts });
  }

  after(turn, casts) {
    if (turn.left === undefined) {
      const rows = turn.before === null ? casts.map((cast) => this.rows.get(cast)[turn.quorum]) : this.after(turn.before, casts);
      const keys = this.quorums[turn.quorum].slice(turn.place).map((teller) => this.keys.get(teller));
      const quorum = Buffer.alloc(8);
      quorum.writeBigUInt64BE(BigInt(turn.quorum));
      const context = Buffer.concat([this.ballot, turn.value, quorum, unhex(turn.teller)]);
      turn.left = rows && SecretVotes.tried(() => follow(rows, keys, turn.parts, context));
    }
    return turn.left;
  }

  /** Return the decrypted votes with their choices, or null if a turn is missing or invalid. */
  opened(turn, casts) {
    const rows = turn.place + 1 === this.q ? this.after(turn, casts) : null;
    return rows && votesOf(rows).map((vote) => ({ vote, choice: choiceIn(this.question, vote) }));
  }
}

// --- the vectors ----------------------------------------------------------------------------------

const keysOf = (keys) => keys.map(({ published, context }) => readKey(unhex(published), unhex(context)));

/** Verify a vote and return its rows, one for each quorum of q tellers with these keys. */
export const readVoteOf = ({ keys, q, sealed, context }) => readVote(unhex(sealed), sumsOf(keysOf(keys), q), 1, unhex(context));

/** Return the votes after one quorum's turns, in hexadecimal. Votes that cannot be decoded are null. */
export const openVotes = ({ keys, q, quorum, votes, turns }) => {
  let rows = votes.map((vote) => readVoteOf({ keys, q, ...vote })[quorum]);
  let left = quorums(keysOf(keys), q)[quorum];
  for (const { context, parts } of turns) [rows, left] = [follow(rows, left, parts.map(unhex), unhex(context)), left.slice(1)];
  return votesOf(rows).map((vote) => vote && hex(vote));
};

const refuses = (work, why) => throws(work, (error) => error instanceof Refused, why);

export const checkSecret = ({ keys, votes, quorum, turns, opened, neutral, sums, ...vectors }) => {
  const ballotKeys = keys.map((entry) => readKey(unhex(entry.published), unhex(entry.context)));
  for (const [why, entry] of Object.entries(vectors["refused keys"])) refuses(() => readKey(unhex(entry.published), unhex(entry.context)), why);
  const quorumSums = sumsOf(ballotKeys, 2);
  equal(quorumSums.map((point) => hex(write(point))), sums);
  let rows = votes.map((vote) => readVote(unhex(vote.sealed), quorumSums, 1, unhex(vote.context))[quorum]);
  for (const [why, vote] of Object.entries(vectors.refused)) refuses(() => readVote(unhex(vote.sealed), quorumSums, 1, unhex(vote.context)), why);
  let left = quorums(ballotKeys, 2)[quorum];
  let refused = 0;
  for (const { context, parts, refused: bad } of turns) {
    const follows = (hexParts) => follow(rows, left, hexParts.map(unhex), unhex(context));
    for (const [why, badParts] of Object.entries(bad)) refuses(() => follows(badParts), why);
    refused += Object.keys(bad).length;
    [rows, left] = [follows(parts), left.slice(1)];
  }
  for (const [why, entry] of Object.entries(vectors["refused openings"])) refuses(() => openVotes({ keys, q: 2, ...entry }), why);
  const hexVotes = (list) => votesOf(list).map((vote) => vote && hex(vote));
  equal(hexVotes(rows), opened);
  ok(isZero(ZERO));
  const points = split32(unhex(neutral.rows)).map((bytes) => decodePoint(bytes) ?? ZERO);
  const inputs = Array.from({ length: points.length / 2 }, (_, i) => [points.slice(2 * i, 2 * i + 2)]);
  equal(hexVotes(follow(inputs, [ballotKeys[0]], neutral.parts.map(unhex), unhex(neutral.context))), neutral.opened);
  return { keys: keys.length, votes: votes.length, turns: turns.length, refused: refused + Object.keys(vectors.refused).length };
};
