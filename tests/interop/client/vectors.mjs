// Checks the vectors that need no council: codec, ids, keys, operations, charters and tickets. Each function returns
// counts of what it checked, and throws on a mismatch.

import { deepStrictEqual as equal, ok, throws } from "node:assert";

import { hash, hex, isBytes, unhex } from "./bytes.mjs";
import { digits } from "./book.mjs";
import { decode, encode, isMap } from "./cbor.mjs";
import { charterDigest, readCharter } from "./charter.mjs";
import { fraction } from "./fraction.mjs";
import { DOMAINS, keyOf, sign, verify } from "./keys.mjs";
import { readEnvelope, signed, writeEnvelope } from "./operation.mjs";
import { checkPapers } from "./papers.mjs";
import { isQuestion, tally } from "./questions.mjs";
import { choose, isCounted } from "./rules.mjs";
import { hasShape, isEffect, isKnown } from "./shapes.mjs";
import { operationText, parseOperation, parsePeer, parsePerson, peerText, personText } from "./texts.mjs";
import { needed } from "./threshold.mjs";
import { parseTicket, readTicket, ticketText, writeTicket } from "./ticket.mjs";

/** Convert a value's JSON form to its CBOR value. */
export const plain = (value) => {
  if (Array.isArray(value)) return value.map(plain);
  if (!isMap(value)) return value;
  if (Object.keys(value).join() === "bytes") return unhex(value.bytes);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, plain(item)]));
};

/** Parse JSON, and keep integers beyond 2^53 exact. JSON.parse alone would round them. */
export const readJson = (text) =>
  JSON.parse(text.replace(/(?<=[\s[:,])-?\d{16,}(?=\s*[,\]}\n])/g, (digits) => `{"integer":"${digits}"}`), (_, value) =>
    isMap(value) && typeof value.integer === "string" ? BigInt(value.integer) : value,
  );

const codec = ({ values, refused }) => {
  for (const { value, encoded } of values) {
    equal(hex(encode(plain(value))), encoded);
    equal(hex(encode(decode(unhex(encoded)))), encoded);
  }
  for (const { data, rule } of refused) throws(() => decode(unhex(data)), (error) => "rule" in error, `${data} (${rule})`);
  return { values: values.length, refused: refused.length };
};

const ids = ({ ids: cases }) => {
  for (const { id, operation, person, peer } of cases) {
    const bytes = unhex(id);
    equal([operationText(bytes), personText(bytes), peerText(bytes)], [operation, person, peer]);
    equal([parseOperation(operation), parsePerson(person), parsePeer(peer)].map(hex), [id, id, id]);
  }
  return { ids: cases.length };
};

const keys = ({ domains, seed, key, message, cases, odd }) => {
  equal(Object.fromEntries(Object.entries(DOMAINS).map(([name, bytes]) => [name, bytes.toString()])), { ...domains });
  equal(hex(keyOf(unhex(seed))), key);
  const messageBytes = unhex(message);
  for (const { domain, signature, valid } of cases) {
    equal(verify(unhex(key), DOMAINS[domain], messageBytes, unhex(signature)), valid);
    if (valid) equal(hex(sign(unhex(seed), DOMAINS[domain], messageBytes)), signature);
  }
  for (const vector of odd) {
    equal(verify(unhex(vector.key), DOMAINS[vector.domain], vector.message === undefined ? messageBytes : unhex(vector.message), unhex(vector.signature)), vector.valid, vector.why);
  }
  return { domains: Object.keys(domains).length, signatures: cases.length, odd: odd.length };
};

const operations = ({ accepted, refused }) => {
  for (const vector of accepted) {
    const operation = readEnvelope(unhex(vector.envelope));
    ok(signed(operation));
    equal([operation.id, operation.author, operation.depth, operation.kind], [vector.id, vector.author, vector.depth, vector.kind]);
    equal(operation.deps, vector.deps);
    equal(hex(encode(operation.body)), hex(encode(plain(vector.body))));
    equal(hex(writeEnvelope(operation)), vector.envelope);
    equal(hex(writeEnvelope(operation, true)), vector.bare);
    equal(readEnvelope(unhex(vector.bare)).id, vector.id);
  }
  for (const { why, envelope } of refused) throws(() => readEnvelope(unhex(envelope)), (error) => "rule" in error, why);
  return { accepted: accepted.length, refused: refused.length };
};

const charter = ({ charters, refused = [], needed: cases }) => {
  for (const vector of charters) {
    const parsed = readCharter(decode(unhex(vector.encoded)));
    equal(hex(encode(plain(vector.charter))), vector.encoded);
    equal(hex(charterDigest(parsed)), vector.digest);
  }
  for (const vector of refused) throws(() => readCharter(decode(unhex(vector.encoded))), (error) => error.rule === vector.rule, vector.why);
  for (const vector of cases) equal(needed(vector.threshold, vector.of), vector.needed);
  return { charters: charters.length, refused: refused.length, needed: cases.length };
};

const tickets = ({ data, text, newer, also, refused }) => {
  equal(hex(parseTicket(newer.text)), newer.data);
  equal(hex(writeTicket(readTicket(unhex(newer.data)))), newer.data);
  equal(hex(parseTicket(text)), data);
  equal(hex(writeTicket(readTicket(unhex(data)))), data);
  equal(ticketText(unhex(data)), text);
  for (const other of also) equal(hex(parseTicket(other)), data);
  for (const bad of refused) throws(() => parseTicket(bad), (error) => "rule" in error, bad);
  return { texts: 1 + also.length, refused: refused.length };
};

const weightOf = (text) => fraction(...text.split("/"));

const counting = ({ counts }) => {
  let counted = 0;
  for (const { question, votes: cast, roll, seed, result: wanted, digest } of counts) {
    const votes = cast.map(([weight, choice]) => [weightOf(weight), choice]);
    const { rule } = question;
    if (!isQuestion(rule) && !isCounted(rule)) continue;
    const result = isQuestion(rule) ? tally(question, votes, weightOf(roll)) : choose(question, votes, unhex(seed));
    equal(hex(encode(result)), hex(encode(plain(wanted))), rule);
    equal(hex(hash(encode(result))), digest, rule);
    counted += 1;
  }
  return { counts: counted, left: counts.length - counted };
};

const units = ({ digits: places }) => {
  for (const [unit, expected] of Object.entries(places)) equal(digits(unit), expected, unit);
  return { units: Object.keys(places).length };
};

/** Like `plain`, but also expand `{times, of}` to that many repetitions. */
const expand = (value) => {
  if (Array.isArray(value)) return value.map(expand);
  if (!isMap(value)) return value;
  if (Object.keys(value).join() === "times,of") {
    const [times, unit] = [Number(value.times), expand(value.of)];
    return typeof unit === "string" ? unit.repeat(times) : isBytes(unit) ? Buffer.alloc(times) : Array(times).fill(unit[0]);
  }
  if (Object.keys(value).join() === "bytes") return unhex(value.bytes);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, expand(item)]));
};

/** Return whether a body fits its kind, and whether it still fits in each case, which removes or changes one field. */
export const fitting = ({ kind, body, cases }) => {
  const effect = kind.startsWith("effect ");
  const fits = (candidate) => (effect ? isEffect(candidate) : hasShape(kind, candidate));
  const good = expand(body);
  return {
    good: fits(good),
    fits: cases.map(([name, ...value]) => {
      const { [name]: _, ...rest } = good;
      return fits(value.length === 1 ? { ...rest, [name]: expand(value[0]) } : rest);
    }),
  };
};

const shapes = ({ kinds }) => {
  const mismatches = [];
  let checked = 0;
  for (const [kind, { body, cases }] of Object.entries(kinds)) {
    if (!kind.startsWith("effect ") && !isKnown(kind)) {
      mismatches.push(`${kind}: unknown`);
      continue;
    }
    const result = fitting({ kind, body, cases: cases.map((vector) => vector.slice(0, -1)) });
    if (!result.good) mismatches.push(`${kind}: ${JSON.stringify(body)}`);
    cases.forEach(([name, ...more], i) => {
      if (result.fits[i] !== more.at(-1)) mismatches.push(`${kind}, ${name}: ${JSON.stringify(more, (_, value) => (typeof value === "bigint" ? String(value) : value)).slice(0, 200)}`);
    });
    checked += cases.length;
  }
  equal(mismatches, []);
  return { kinds: Object.keys(kinds).length, cases: checked };
};

export const CHECKS = { shapes, codec, ids, keys, operations, charter, tickets, counting, units, papers: checkPapers(plain) };
