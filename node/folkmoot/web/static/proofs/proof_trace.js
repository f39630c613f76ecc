// Check a trace: the path from the decision of a common council down to one vote (docs/protocol.md, 15.5). This refuses
// all that protocol/folkmoot_protocol/light_client/trace.py refuses.
import { encode, join } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { hash } from "../base/operation.js";
import { between, isAnything, isBoolean, isBytes, isCount, isKey, isSignature, isText, listOf, mapOf, mapWith, nullOr, optional, rowOf } from "./proof_shapes.js";
import { checkQuorum, digestOf, getProfile, insist, isAmong, isSame, readText } from "./proof_signatures.js";
import { hasFittingResults, isPlainChoice } from "./proof_results.js";
import { decodePart, decodeSignatures, keysOf, readEpochs, readTracedOperation } from "./proof_trace_keys.js";

const VOTE_KINDS = ["ballot.cast", "motion.assent", "motion.move"];
const MAX_BYTES = 1024 * 1024;
const MAX_INSTRUCTIONS = 256;
const MAX_CHOICE_BYTES = 2048;
const MAX_TALLY_BYTES = 32768;
const NO_QUESTION = new Uint8Array();

const isBallot = mapOf({ record: isBytes, signatures: isBytes, counted: listOf(rowOf(isKey, isKey, isCount), 500), opening: isBytes });
const isLeg = mapOf({ founding: isBytes, epochs: listOf(rowOf(isBytes, isBytes, nullOr(isBytes)), 256), spoken: nullOr(isBytes), ballot: nullOr(isBallot), counted: optional(nullOr(listOf(isKey, 500))) });
const isTrace = mapOf({ version: isCount, sort: isText, legs: listOf(isLeg, 16), own: nullOr(isBytes) });
const isDecision = mapWith({ version: between(1, 1), council: isKey, epoch: isCount, tellers: isKey, ballot: isKey, counted: isKey, people: isCount, voted: isCount });
const isMandate = mapWith({ parent: isKey, delegates: listOf(mapOf({ person: isKey, device: isKey, grant: isSignature, possession: isSignature }), 8), since: isCount, until: isCount });
const isPart = between(1, 1e6);
const isPresent = (value) => value !== undefined;
const isReason = (value) => isText(value) && [...value].length <= 280;
const isInstruction = mapWith({ parent: isKey, ballot: isKey, split: optional(listOf(rowOf(isPart, isPart, isPresent), 8)), allowed: optional(listOf(isAnything, 16)), why: optional(isReason), alone: optional(isBoolean) });
const isUnits = between(1, 2 ** 32);
const isList = (value) => Array.isArray(value) && value.length > 0;
const isTally = mapWith({ parts: listOf(rowOf(isUnits, isList)), of: isUnits });
const isAboutQuestion = ({ parent, ballot }) => isKey(parent) && isKey(ballot);
const formatQuestion = ({ parent, ballot }) => hex(join(parent, ballot));

async function readBallot({ record: data, signatures, counted, opening: envelope }, council, epochs) {
  const record = decodePart(data, isDecision);
  const epoch = epochs.findLast(({ number }) => number <= record.epoch);
  const tellers = keysOf(epoch);
  const opening = await readTracedOperation(envelope, "ballot.open", "assembly.open");
  const signed = await checkQuorum(data, decodeSignatures(signatures), "decision", tellers, epoch.profile);
  const expected = [council, opening.id, await digestOf([epoch.profile, tellers]), await digestOf(counted)];
  insist(isSame(expected, [record.council, record.ballot, record.tellers, record.counted]));
  insist(["decided", "no quorum", "lapsed"].includes(record.outcome), "unfinished");
  insist(hasFittingResults({ record, opening }));
  return { record, opening, signed, tellers, counted, digest: await hash(data), title: readText(opening, opening.body.title) };
}

// Return the list that a motion with this effect gives as an answer, after checking that the entry of a tally has it.
function readList({ kind, parent, ballot, split }, tally) {
  insist(kind === "instruct" && isSame([parent, ballot], [tally.parent, tally.ballot]));
  insist(rowOf(rowOf(isPresent, isPresent, isPresent))(split));
  const [[a, b, list]] = split;
  insist(isSame(a, b) && tally.parts.some(([, one]) => isSame(one, list)));
  return list;
}

// Return the choice in a vote or an assent, after checking that it counted in a step of the trace. In a tally, the
// choice of an assent is null, since only its motion has the list.
async function readCounted(envelope, step) {
  const { id, author, kind, body } = await readTracedOperation(envelope, ...VOTE_KINDS);
  insist(isAmong(id, step.voices) && isSame(body.ballot ?? null, step.vote?.opening.id ?? null));
  if (step.seat?.isTally) {
    insist(kind !== "ballot.cast");
    return { id, author, choice: kind === "motion.move" ? readList(body.effect, step.seat.effect) : null };
  }
  const choice = kind === "ballot.cast" ? (body.choice ?? null) : "yes";
  insist(step.vote ? kind === "ballot.cast" : choice === "yes");
  insist(!step.vote || choice === null || isPlainChoice(choice, step.vote.opening.body.question));
  return { id, author, choice };
}

// Return whether the owner of the device `author` has agreed to represent `council` by this mandate.
async function hasDelegate({ parent, delegates }, council, author) {
  for (const { person, device, grant, possession } of delegates.filter((one) => isSame(one.device, author))) {
    const message = encode([join(council, parent), person, device]);
    if ((await verify(person, "enrolment", message, grant)) && (await verify(device, "possession", message, possession))) return true;
  }
  return false;
}

// Return whether the step above shows that it counted the vote `id` for `council`. That of a motion cannot.
function isCountedFor(above, id, council) {
  const row = above.vote?.counted.findLast(([cast]) => isSame(cast, id));
  const showsSeat = ({ kind, seat, child }) => ["seat", "carried"].includes(kind) && isSame([seat, child], [row[1], council]);
  return Boolean(row) && above.history.some(({ effects }) => effects.some(showsSeat));
}

// `readDelegateVote` and `readInstruction` return how a council's seat voted in the step above: split, as [a, b, choice]
// for each share; the effect by which the council chose its delegate, or decided that; and the number of the last epoch
// on which this rests. `answer` is the council's own answer to a question from above, if split follows from that.
// With `isLead` or `isTally`, the council has not decided: the effect is its leading answer (7.13), or its tally (7.14).
async function readDelegateVote(spoken, council, epochs, above) {
  const { id, author, choice } = await readCounted(spoken, above);
  for (const { number, effects } of [...epochs].reverse()) {
    for (const effect of effects.filter((one) => one.kind === "mandate" && isMandate(one) && isSame(one.parent, above.council))) {
      if (await hasDelegate(effect, council, author)) return { effect, number, split: [[1, 1, choice]], isByDelegate: true, isBound: isCountedFor(above, id, council) };
    }
  }
  return insist(false);
}

// Return whether a parent council would accept this effect as an instruction (15.4).
function isValidInstruction(effect) {
  if (effect.kind !== "instruct" || !isInstruction(effect)) return false;
  const { split = [], allowed = [] } = effect;
  const whole = split.reduce((product, [, b]) => product * BigInt(b), 1n);
  const given = split.reduce((sum, [a, b]) => sum + (BigInt(a) * whole) / BigInt(b), 0n);
  return !split.length !== !allowed.length && given <= whole && encode([split, allowed]).length <= MAX_CHOICE_BYTES;
}

// Return a council's answer to a question from above as its vote in a ballot with the effect `proposed`.
function convertAnswer([[a, b, choice], ...others], proposed) {
  insist(!others.length && a === b && isText(choice));
  return [[1, 1, isSame(proposed.split ?? [], [[1, 1, choice]]) && !proposed.why ? "yes" : "no"]];
}

// `findInstruction`, `findLead` and `findTally` return the effect that says how a council votes on a ballot above after
// these epochs, its split, and the place of its epoch among them.
function findInstruction(epochs, parent, ballot) {
  const instructs = (effect) => isValidInstruction(effect) && isSame([effect.parent, effect.ballot], [parent, ballot]);
  const start = epochs.findLastIndex(({ effects }) => effects.some(instructs));
  insist(start > 0);
  // A parent forgets the oldest instructions.
  const subjects = epochs.slice(start).flatMap(({ effects }) => effects.filter(isValidInstruction)).map(formatQuestion);
  insist(new Set(subjects).size <= MAX_INSTRUCTIONS);
  const effect = epochs[start].effects.findLast(instructs);
  return { effect, split: effect.split, start };
}

// Return the rows of a table of leads or tallies after these epochs, by question.
// isEnding: whether an effect removes the row of its question. readSplit: the split of the row that it sets, or null.
function buildTable(epochs, isEnding, readSplit) {
  const table = new Map();
  for (const [start, { effects }] of epochs.entries()) {
    for (const effect of effects.filter(isAboutQuestion).filter(isEnding)) {
      const question = formatQuestion(effect);
      const split = readSplit(effect);
      table.delete(question);
      if (split) table.set(question, { effect, split, start });
      if (table.size > MAX_INSTRUCTIONS) dropOldest(table);
    }
  }
  return table;
}

// Of the rows from the earliest epoch, drop that on the lowest question. A map keeps the order in which they were set.
function dropOldest(table) {
  const [{ start }] = table.values();
  const [lowest] = [...table.keys()].filter((question) => table.get(question).start === start).sort();
  table.delete(lowest);
}

function readLeadSplit({ kind, parent, ballot, choice }) {
  const split = [[1, 1, choice]];
  return kind === "lead" && isValidInstruction({ kind: "instruct", parent, ballot, split }) ? split : null;
}

function readTallySplit(effect) {
  if (effect.kind !== "tally" || !isTally(effect)) return null;
  const { parts, of } = effect;
  const given = parts.reduce((sum, [units]) => sum + units, 0);
  const isValid = parts.length && given <= of && encode(parts).length <= MAX_TALLY_BYTES;
  return isValid ? parts.map(([units, list]) => [units, of, list]) : null;
}

function findLead(epochs, parent, ballot) {
  const isEnding = ({ kind }) => kind === "lead" || kind === "instruct";
  return buildTable(epochs, isEnding, readLeadSplit).get(formatQuestion({ parent, ballot })) ?? insist(false);
}

function findTally(epochs, parent, ballot) {
  const isEnding = ({ kind, alone }) => kind === "tally" || (kind === "instruct" && alone !== true);
  return buildTable(epochs, isEnding, readTallySplit).get(formatQuestion({ parent, ballot })) ?? insist(false);
}

// Return the id and the seat of each vote that the step above may have counted from a council's epoch `number`. In a
// tally, the council's own id stands for its seat.
function listPossibleVotes(council, number, { vote, voices }) {
  if (!vote) return voices.map((id) => [id, council]);
  return [...new Map(vote.counted.map((row) => [hex(row[0]), row])).values()].filter((row) => row[2] === number);
}

// Return what the step above counted from the epoch `last`, which the id of the standpoint shows (15.5): how to `find`
// its effect, and whether it answers a question from further up.
async function readStandpoint(council, last, above) {
  const proposed = above.vote?.opening.body.effect;
  const instructs = proposed?.kind === "instruct" && isInstruction(proposed);
  const standpoints = [
    { ending: [], find: findInstruction },
    instructs && { ending: [proposed.ballot], find: findInstruction, isAnswer: true },
    { ending: [NO_QUESTION, "lead"], find: findLead },
    instructs && { ending: [proposed.ballot, "lead"], find: findLead, isAnswer: true },
    { ending: [NO_QUESTION, "tally"], find: findTally },
  ];
  const rows = listPossibleVotes(council, last.number, above);
  for (const standpoint of standpoints.filter(Boolean)) {
    for (const [id, seat] of rows) if (isSame(id, await digestOf([seat, last.digest, ...standpoint.ending]))) return standpoint;
  }
  return insist(false);
}

async function readInstruction(council, epochs, above) {
  insist((above.vote || above.seat.isTally) && epochs.length > 1);
  const last = epochs.at(-1);
  const { effect: proposed, question } = above.vote?.opening.body ?? {};
  const ballot = above.vote ? above.vote.opening.id : above.seat.effect.ballot;
  const { find, isAnswer } = await readStandpoint(council, last, above);
  const { effect, split: given, start } = find(epochs, above.council, isAnswer ? proposed.ballot : ballot);
  insist(given?.length && epochs.length - start === last.number - epochs[start].number + 1);
  const split = isAnswer ? convertAnswer(given, proposed) : given;
  const kinds = { isLead: effect.kind === "lead", isTally: effect.kind === "tally" };
  // A tally can have lists that the ballot does not accept, and so can the parts that a middle tier adds up.
  insist(kinds.isTally || !above.vote || split.every(([, , choice]) => isPlainChoice(choice, question)));
  return { effect, number: last.number, split, isBound: true, ...kinds, answer: isAnswer ? given[0][2] : undefined };
}

// Return the ids of the votes, assents or parts of a tally that counted, each once.
// tallied: the leg's field `counted`, or null.
async function listVoices(vote, seat, tallied) {
  let ids = tallied ?? [];
  if (seat?.isTally) {
    insist(!vote && (!tallied || isSame(await digestOf(tallied), seat.effect.counted)));
  } else {
    insist(!tallied && (!seat || (vote ? isSame(seat.effect.record, vote.digest) : Array.isArray(seat.effect.assents))));
    ids = vote ? vote.counted.map(([cast]) => cast) : seat.effect.assents.filter(isBytes);
  }
  return [...new Map(ids.map((id) => [hex(id), id])).values()];
}

// above: the step of the parent council, if this is not the first leg.
async function readLeg({ founding: envelope, epochs: listed, spoken, ballot, counted = null }, above) {
  insist(above || (ballot && !spoken));
  const founding = await readTracedOperation(envelope, "council.found");
  const council = founding.id;
  const epochs = await readEpochs(founding, listed);
  const vote = ballot && (await readBallot(ballot, council, epochs));
  const seat = above && (await (spoken ? readDelegateVote(spoken, council, epochs, above) : readInstruction(council, epochs, above)));
  // Anyone can add later epochs, so they say nothing about this decision.
  const history = epochs.filter(({ number }) => number <= (vote?.record.epoch ?? 0) || number <= (seat?.number ?? 0));
  return {
    council,
    name: founding.body.charter.name,
    vote,
    seat,
    question: seat?.isTally ? above.question : vote?.opening.body.question,
    voices: await listVoices(vote, seat, counted),
    epochs,
    history,
    isReplaced: history.some(({ isByMembers }) => isByMembers),
    hadSoleTeller: history.some(({ profile }) => !getProfile(profile).liars),
  };
}

// Return what a trace proves: a step for each council from the top down, and the vote with which it ends, if it has one.
// A step has no `vote` if members agreed to a motion, their answer led, or their tally counted. Its `question` is that
// which its voters answered, if the trace has it. file: the trace's decoded fields.
export async function checkTrace(file) {
  insist(file.version === 1, "newer");
  insist(isTrace(file) && file.legs.length && encode(file).length <= MAX_BYTES);
  const steps = [];
  for (const leg of file.legs) steps.push(await readLeg(leg, steps.at(-1)));
  return { steps, own: file.own && (await readCounted(file.own, steps.at(-1))) };
}
