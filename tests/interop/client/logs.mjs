// Checks whole councils: the vectors with the outcome of each step, and exported logs (chapter 12).

import { deepStrictEqual as equal, ok, throws } from "node:assert";

import { hash, hex, require, same, unhex } from "./bytes.mjs";
import { decode, decodeSequence, encode, isMap } from "./cbor.mjs";
import { Council } from "./council.mjs";
import { stateData, stateDigest } from "./digest.mjs";
import { bookOf } from "./ledger.mjs";
import { readEnvelope } from "./operation.mjs";
import { standing } from "./standing.mjs";
import { plain } from "./vectors.mjs";

const encoded = (value) => hex(encode(value));

/** Check the outcome of every operation, every epoch, and the final state. */
export const checkCouncil = ({ council: id, steps, epochs, kept, heads, state, state_digest: digest, beside = {}, book }) => {
  const [first, ...rest] = steps;
  const council = new Council(readEnvelope(unhex(first.envelope)));
  equal(council.id, id);
  rest.forEach((step, i) => {
    const operation = readEnvelope(unhex(step.envelope));
    const result = council.insert(operation);
    const where = `step ${i + 1}, ${operation.kind}, ${result.rule ?? ""} (${step.breaks ?? step.shows ?? ""})`;
    equal(result.outcome, step.outcome, where);
    if (step.outcome !== "inserted") return;
    equal([result.epoch, result.kept], [step.epoch, step.kept], where);
    // The node judges an operation only once it is kept, so only kept ones are compared.
    if (step.kept) equal(result.without !== null, step.without_effect !== undefined, `${where}: ${result.without} / ${step.without_effect}`);
  });
  equal(council.epochs.map((epoch) => [epoch.number, hex(epoch.digest)]), epochs.map((epoch) => [epoch.number, epoch.digest]));
  epochs.forEach((epoch, i) => equal(encoded(council.epochs[i].effects), encoded(plain(epoch.effects))));
  equal([...council.kept().keys()].sort(), kept);
  equal(council.heads(), heads);
  const data = stateData(council);
  for (const name of Object.keys(state)) equal(encoded(data[name]), encoded(plain(state[name])), name);
  equal(hex(stateDigest(council)), digest);
  const actual = standing(council);
  for (const name of new Set([...Object.keys(beside), ...Object.keys(actual)])) equal(encoded(actual[name] ?? null), encoded(beside[name] ?? null), `${name}: ${JSON.stringify(actual[name])}`);
  if (book !== undefined) for (const [name, value] of Object.entries(bookOf(council))) equal(value, book[name], `${name}: ${JSON.stringify(value)}`);
  return { steps: steps.length, epochs: epochs.length, kept: kept.length };
};

/** Check that valid founding operations are accepted and invalid ones refused. */
export const checkFoundings = ({ accepted, refused }) => {
  for (const { envelope, council } of accepted) equal(new Council(readEnvelope(unhex(envelope))).id, council);
  for (const { why, envelope } of refused) throws(() => new Council(readEnvelope(unhex(envelope))), (error) => "rule" in error, why);
  return { accepted: accepted.length, refused: refused.length };
};

const isAttachment = (item) => item[0] === 0x83 && item[1] < 0x20; // [index, ...]; an envelope begins with a byte string

/** Rebuild the council from an exported log. Return counts of what was checked, or throw at the first error. */
export const checkLog = (data) => {
  const [first, ...items] = decodeSequence(data);
  const head = decode(first);
  require(isMap(head) && head.format === "folkmoot log" && head.version === 1, "format");
  let [council, last, operations, attachments] = [null, null, 0, 0];
  for (const item of items) {
    if (isAttachment(item)) {
      const [index, salt, bytes] = decode(item);
      require(last !== null && last.places[index] === null, "attachment");
      ok(same(last.contents[index].digest, hash(salt, bytes)), "attachment");
      attachments += 1;
      continue;
    }
    last = readEnvelope(item);
    operations += 1;
    if (council === null) council = new Council(last);
    else {
      const result = council.insert(last);
      equal(result.outcome, "inserted", `${last.kind} ${last.id}: ${result.rule}`);
    }
  }
  equal(operations, head.operations, "the log is cut off");
  equal(council.id, hex(head.council));
  equal(hex(stateDigest(council)), hex(head.state_digest), "the state digest");
  return { operations, epochs: council.head.number, members: council.head.members.size, attachments };
};
