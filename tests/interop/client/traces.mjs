// Traces (chapter 15.5): the path from a parent's ballot down to one member's vote, verified with each council's teller
// keys.

import { deepStrictEqual as equal, throws } from "node:assert";

import { isAnswer, voteOf } from "./answers.mjs";
import { Refused, hash, hex, isBytes, require, same, unhex } from "./bytes.mjs";
import { decode, encode, isMap } from "./cbor.mjs";
import { profileNamed } from "./charter.mjs";
import { fraction, written } from "./fraction.mjs";
import { instructionOf, readInstruction, readLead, readTally, sharesOfTally } from "./instructions.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { choiceOf, isSameChoice, isWhole } from "./leads.mjs";
import { readEnvelope, signed } from "./operation.mjs";
import { questionOf } from "./parents.mjs";
import { enrolled } from "./proofs.mjs";
import { readSignatures } from "./record.mjs";
import { follow, foundingLink, readRecord, readRoll } from "./seats.mjs";
import { isBallotEffect, isEffect } from "./shapes.mjs";
import { partId } from "./tallies.mjs";

const MAX_BYTES = 1 << 20;
const MAX_COUNTED = 500;
const VOTE_KINDS = ["ballot.cast", "motion.assent", "motion.move"];

/** Step 1, keys: verify the epochs in one leg of a trace, and return their links. A leg may skip epochs. */
export const linksOf = ({ founding, epochs }) => {
  require(Array.isArray(epochs) && epochs.length <= 256, "trace-epochs");
  const links = [{ ...foundingLink(readEnvelope(founding)), effects: [] }];
  let signedLink = links[0];
  for (const [data, seals, roll] of epochs) {
    const record = readRecord(data);
    const last = links.at(-1);
    const isNext = record.number === last.number + 1;
    require(record.number > last.number && same(record.council, last.council), "trace-epochs");
    // An epoch without signatures is vouched for by its successor.
    require(isNext ? same(record.previous, last.digest) : last === signedLink, "trace-epochs");
    if (seals.length === 0) {
      links.push({ ...last, number: record.number, digest: record.digest, effects: record.effects, isByMembers: false });
      continue;
    }
    const isByMembers = record.effects.length === 1 && record.effects[0].kind === "tellers" && record.effects[0].by === "members";
    require(!isByMembers || (isNext && last === signedLink), "trace-epochs");
    // Epochs may be skipped, so treat this one as the direct successor of the last.
    const from = { ...signedLink, number: record.number - 1, digest: record.previous };
    const link = follow(from, record, readSignatures(seals), roll === null ? null : readRoll(roll));
    signedLink = { ...link, effects: record.effects, isByMembers };
    links.push(signedLink);
  }
  require(links.at(-1) === signedLink, "trace-epochs");
  return links;
};

/** Step 3, decision: verify that the tellers of a ballot's epoch signed its record. Return the record and the opening. */
export const decisionOf = ({ record: data, signatures, opening }, links) => {
  const record = decode(data, MAX_BYTES);
  require(!["extended", "sealed"].includes(record.outcome), "trace-decision");
  const { round, signatures: seals } = readSignatures(signatures);
  const link = links.findLast((candidate) => candidate.number <= record.epoch);
  const keys = link.tellers.map(({ key }) => key);
  require(same(record.council, link.council) && same(record.tellers, hash(encode([link.profile, [...keys].sort().map(unhex)]))), "trace-tellers");
  const message = encode([hash(data), round]);
  const valid = seals.filter(([key, seal]) => keys.includes(hex(key)) && verify(key, DOMAINS.DECISION, message, seal));
  require(valid.length >= profileNamed(link.profile).q, "trace-signatures");
  const opened = readEnvelope(opening);
  require(signed(opened) && opened.id === hex(record.ballot), "trace-opening");
  return { record, opened };
};

/** Like `decisionOf`, but also verify the list of counted casts. */
const ballotOf = (ballot, links) => {
  const { record: data, counted } = ballot;
  const { record, opened } = decisionOf(ballot, links);
  require(same(hash(encode(counted)), record.counted), "trace-counted");
  return { id: opened.id, proposed: opened.body.effect, epoch: record.epoch, record: hash(data), rows: counted, voices: counted.map(([cast]) => hex(cast)) };
};

/** Whether an operation can be an answer with one of a tally's lists. An assent does not show its list. */
const fitsTally = ({ kind, body: { effect } }, tally) => {
  if (kind !== "motion.move") return kind === "motion.assent";
  return isEffect(effect) && isWhole(effect) && questionOf(effect) === questionOf(tally) && tally.parts.some(([, list]) => isSameChoice(list, choiceOf(effect)));
};

/** Return whether an operation counted in a step, and belongs to its ballot or its tally if it has one. */
const isCounted = (operation, step) => {
  const { id, body } = operation;
  return step.voices.includes(id) && (body.ballot && hex(body.ballot)) === step.id && (step.tally === null || fitsTally(operation, step.tally));
};

/** For each source of a standpoint, how to read its table, and the instruction that one of its effects amounts to. */
const SOURCES = {
  instruction: { read: readInstruction, convert: (effect) => effect },
  lead: { read: readLead, convert: instructionOf },
  tally: { read: readTally, convert: (effect) => ({ split: sharesOfTally(effect) }) },
};

/** Return the source of the standpoint that counted in the ballot above, and the ballot that it is about. */
const findRow = (last, { id, proposed, rows = [] }) => {
  const question = proposed?.kind === "instruct" && isBallotEffect(proposed) ? proposed.ballot : null;
  const hasRow = (source) => !source.includes(null) && rows.some(([cast, seat, number]) => same(cast, hash(encode([seat, last.digest, ...source]))) && number === last.number);
  const source = [[], [question], [Buffer.alloc(0), "lead"], [question, "lead"], [Buffer.alloc(0), "tally"]].find(hasRow);
  require(source !== undefined, "trace-seat");
  const isDirect = source[0] !== question;
  return { source: source[1], isDirect, ballot: isDirect ? id : hex(question) };
};

/** Like `findRow`, for a council whose part counted in the tally above. */
const findPart = (last, { tally, voices }) => {
  const sources = [undefined, "lead", "tally"].filter((source) => voices.includes(hex(partId(last, source))));
  require(sources.length > 0, "trace-seat");
  return { source: sources[0], isDirect: true, ballot: hex(tally.ballot) };
};

/** Like `wordOf`, for a seat whose standpoint counted. */
const standpointOf = (links, above) => {
  const { council, proposed } = above;
  const last = links.at(-1);
  const { source = "instruction", isDirect, ballot } = above.tally === null ? findRow(last, above) : findPart(last, above);
  const { read, convert } = SOURCES[source];
  const table = new Map();
  for (const { effects, number } of links) for (const effect of effects) read(table, effect, number);
  const found = table.get(`${council} ${ballot}`);
  require(found !== undefined && links.filter(({ number }) => number > found.number).length === last.number - found.number, "trace-seat");
  const instruction = convert(found.effect);
  require(isDirect ? instruction.split?.length > 0 : isAnswer(instruction), "trace-seat");
  const { split } = isDirect ? instruction : voteOf(instruction, proposed);
  return { effect: found.effect, number: last.number, isBound: true, said: split.map(([a, b, choice]) => [String(written(fraction(a, b))), choice]), delegate: null };
};

/** Return the shares that a delegate's operation shows. The list of an assent in a tally is unknown. */
const saidBy = ({ kind, body }, { tally }) => {
  if (tally !== null) return [["1", kind === "motion.move" ? choiceOf(body.effect) : null]];
  return [["1", kind === "ballot.cast" ? body.choice : "yes"]];
};

/**
 * Step 2, word: return how the seat voted in its parent, and the effect that authorized that vote.
 * above: the votes that counted in the parent.
 */
const wordOf = (links, spoken, above) => {
  if (spoken === null) return standpointOf(links, above);
  const last = links.at(-1);
  const operation = readEnvelope(spoken);
  require(signed(operation) && VOTE_KINDS.includes(operation.kind) && isCounted(operation, above), "trace-voice");
  const context = Buffer.concat([last.council, unhex(above.council)]);
  const isAuthor = (delegate) => hex(delegate.device) === operation.author && enrolled(context, delegate);
  const effect = links.toReversed().flatMap(({ effects }) => effects).find(
    (entry) => entry.kind === "mandate" && hex(entry.parent) === above.council && entry.delegates.some(isAuthor),
  );
  require(effect !== undefined, "trace-mandate");
  const { person } = effect.delegates.find(isAuthor);
  const { number } = links.find(({ effects }) => effects.includes(effect));
  const voter = above.rows?.find(([id]) => hex(id) === operation.id)[1];
  const namesSeat = ({ kind, seat, child }) => ["seat", "carried"].includes(kind) && same(seat, voter) && same(child, last.council);
  const isBound = voter !== undefined && above.history.some(({ effects }) => effects.some(namesSeat));
  return { effect, number, isBound, said: saidBy(operation, above), delegate: hex(person) };
};

/** Step 3 for a tally: return the ids of the parts that counted, which the leg may withhold. */
const partsOf = ({ ballot, counted = null }, tally) => {
  require(ballot === null, "trace-decision");
  if (counted === null) return [];
  require(Array.isArray(counted) && counted.length <= MAX_COUNTED && counted.every((id) => isBytes(id) && id.length === 32), "trace");
  require(isBytes(tally.counted) && same(hash(encode(counted)), tally.counted), "trace-counted");
  return counted.map(hex);
};

/** Verify a trace, and return its steps from the top down, and the warnings about each. */
export const readTrace = (data) => {
  const trace = decode(data, MAX_BYTES);
  require(isMap(trace) && trace.version === 1 && trace.sort === "folkmoot trace", "trace-version");
  const { legs, own } = trace;
  require(Array.isArray(legs) && legs.length >= 1 && legs.length <= 16 && (own === null || isBytes(own)), "trace");
  const steps = [];
  const warnings = [];
  let above = null;
  for (const leg of legs) {
    const links = linksOf(leg);
    const council = hex(links[0].council);
    const word = above === null ? null : wordOf(links, leg.spoken, above);
    const ballot = leg.ballot === null ? null : ballotOf(leg.ballot, links);
    const tally = word?.effect.kind === "tally" ? word.effect : null;
    const parts = tally && partsOf(leg, tally);
    require(tally !== null || (leg.counted ?? null) === null, "trace-counted");
    if (word === null) require(ballot !== null && leg.spoken === null, "trace");
    else if (ballot !== null) require(word.effect.record !== undefined && same(word.effect.record, ballot.record), "trace-decision");
    else require(tally !== null || Array.isArray(word.effect.assents), "trace-decision");
    const voices = parts ?? ballot?.voices ?? word.effect.assents.map(hex);
    steps.push({ council, ballot: ballot && ballot.id, counted: voices.length, said: word && word.said, delegate: word && word.delegate });
    const history = links.filter(({ number }) => number <= Math.max(ballot?.epoch ?? 0, word?.number ?? 0));
    warnings.push([history.some(({ isByMembers }) => isByMembers) && "replaced", word?.isBound === false && "unbound"].filter(Boolean));
    above = { council, id: ballot?.id, proposed: ballot?.proposed, rows: ballot?.rows, tally, voices, history };
  }
  const last = own === null ? null : readEnvelope(own);
  require(last === null || (signed(last) && VOTE_KINDS.includes(last.kind) && isCounted(last, above)), "trace-voice");
  return { steps, own: last && last.author, warnings };
};

/** Check the test vectors for traces. */
export const checkTraces = ({ traces, refused }) => {
  for (const trace of traces) {
    const { warnings, ...says } = readTrace(unhex(trace.data));
    equal(says, trace.says);
    if (trace.warnings) equal(warnings, trace.warnings);
  }
  for (const { why, data } of refused) throws(() => readTrace(unhex(data)), (error) => error instanceof Refused, why);
  return { traces: traces.length, refused: refused.length };
};
