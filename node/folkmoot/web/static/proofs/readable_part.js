// @ts-check
// Derive the whole readable part of a JSON certificate again, as node/folkmoot/formats/documents/certificate_file.py does. The
// page has to work offline and send the file nowhere, so it cannot ask that module.
import EARLIER_WORDING from "../../../formats/documents/earlier_wording.json" with { type: "json" };
import { decode } from "../base/codec.js";
import { hex, operationText, personText } from "../base/ids.js";
import { listUnchosen, winsOnlyByChosenWeights } from "./proof_elections.js";
import { readText } from "./proof_signatures.js";
import { describeOutcome, describeTies, divideStages, explainRounds, findScale, formatResult, listWinners } from "./readable_counts.js";
import { decodeVote, describeTerms, describeWeights, formatChoice, readQuestion } from "./readable_questions.js";

/**
 * @import { ClassResult } from "./readable_counts.js"
 * @import { Question } from "./readable_questions.js"
 * @typedef {Record<string, any> & {casts: Uint8Array[], roll: [Uint8Array, Uint8Array, number, Uint8Array[]][], signatures: Uint8Array[][], votes?: Uint8Array[]}} Certificate
 * @typedef {{record: any, opening: any, file: Certificate, tellers: Uint8Array[], title: string | null, profile: {quorum: number}, digest: Uint8Array}} Vote
 */

const ONLY_BY_WEIGHTS = "Without effect: the result is different with one vote per person.";
/** @type {Record<string, string>} */
const UNDECIDED = { "no quorum": "Without effect: too few voted.", lapsed: "There is no result: too few tellers were on." };
// Python also counts four separators as white space.
const WHITE_SPACE = /[\p{White_Space}\x1c-\x1f]+/u;
const REPLACEMENTS = EARLIER_WORDING.unsaid.map(([earlier, current]) => ({ earlier: new RegExp(earlier, "g"), current: current.replace(/\\(\d)/g, "$$$1") }));

// Return a value as JSON that depends neither on the order of its keys nor on the wording of earlier versions.
/** @type {(value: unknown) => string} */
export const formatComparable = (value) => JSON.stringify(value, (_, part) => {
  if (typeof part === "bigint") return Number(part);
  if (typeof part === "string") return REPLACEMENTS.reduce((text, { earlier, current }) => text.replace(earlier, current), part);
  if (part === null || typeof part !== "object" || Array.isArray(part)) return part;
  return Object.fromEntries(Object.keys(part).sort().map((key) => [key, part[key]]));
});

// Return the verdict about a decided vote, followed by those that earlier versions wrote.
/** @type {(vote: Vote, question: Question) => string[]} */
function listVerdicts(vote, question) {
  const { result, equal, shares, classes } = vote.record;
  const isUnequal = winsOnlyByChosenWeights(vote);
  const plain = isUnequal ? ONLY_BY_WEIGHTS : describeOutcome(question, result, classes, shares?.[1] === "both" ? equal : null);
  const earlier = isUnequal ? [plain, describeOutcome(question, result)] : [plain];
  if (vote.opening.body.endorses && result.elected.length && !equal?.elected.length) return ["Rejected: too few communes agreed.", ...earlier];
  const unchosen = plain.startsWith("Chosen: ") ? listUnchosen(vote) : [];
  if (!unchosen.length) return earlier;
  return [`No one chose ${unchosen.join(", ")}. The result is still: ${listWinners(question, result).join(", ")}.`, ...earlier];
}

// Return the fields about the count, once with each verdict.
/** @type {(vote: Vote, question: Question) => object[]} */
function listSummaries(vote, question) {
  const { outcome, result, equal, classes = [] } = vote.record;
  if (outcome !== "decided") return [{ words: UNDECIDED[outcome], figures: outcome, equal: null, classes: [], explanation: [], ties: [], elected: [] }];
  const liars = vote.file.charter.tellers === "3-liar" ? 1 : Math.floor((vote.tellers.length - 1) / 3);
  const summary = {
    figures: formatResult(question, result),
    equal: equal ? formatResult(question, equal) : null,
    classes: /** @type {ClassResult[]} */ (classes).map(([name, people, , own]) => `${name}: ${formatResult(question, own)} of ${people}, ${own.rounds?.[0].outcome ?? "not countable"}`),
    explanation: explainRounds(question, divideStages(result, findScale(vote.record))),
    ties: describeTies(question, result, liars),
    elected: listWinners(question, result),
  };
  return listVerdicts(vote, question).map((words) => ({ ...summary, words }));
}

/** @type {(file: Certificate, question: Question) => {words: string | null}[]} */
function describeCasts({ casts, roll }, question) {
  const people = new Map(roll.flatMap(([, person, , devices]) => devices.map((device) => [hex(device), personText(person)])));
  const members = new Map(roll.map(([member, person]) => [hex(member), personText(person)]));
  return casts.map((envelope) => {
    const [, , author, , , , , body] = /** @type {any[]} */ (decode(/** @type {Uint8Array[]} */ (decode(envelope))[0]));
    const choice = body.commitment || "sealed" in body ? null : body.choice ?? null;
    const words = choice === null ? null : formatChoice(question, choice);
    return { voter: people.get(hex(author)) ?? null, revision: body.revision, choice, words, owner: members.get(hex(body.for ?? [])) };
  });
}

// Return the values that the field `casts` may have. Earlier versions listed sealed votes without the keys to check them.
/** @type {(vote: Vote, question: Question) => (object[] | null)[]} */
function listCastFields({ file, record, opening: { body } }, question) {
  if (!file.casts || !file.roll || !file.closes) return [null];
  const casts = describeCasts(file, question);
  if (!body.secret || file.keys || record.votes) return [casts];
  return casts.every(({ words }) => words === null) ? [null, casts] : [null];
}

/** @type {(vote: Vote, question: Question) => object} */
function describeTheRest(vote, question) {
  const { record, opening, file } = vote;
  const { rule, options, seats, settings } = question;
  const { deadline, text, hidden, weights, secret } = opening.body;
  const signers = file.signatures.map(([key]) => hex(key));
  const [committee = null, remit = null] = record.committee ?? [];
  const votes = (file.votes ?? []).map((data) => decodeVote(question, data)).map((choice) => ({ choice, words: formatChoice(question, choice) }));
  return {
    council: operationText(record.council),
    ballot: operationText(record.ballot),
    title: vote.title?.split(WHITE_SPACE).filter(Boolean).join(" ") ?? null,
    text: readText(opening, text),
    question: { rule, options, seats, settings },
    terms: describeTerms(question),
    deadline,
    weights: describeWeights(record, weights),
    hidden: Boolean(hidden),
    drawn: question.kind === "lot",
    committee,
    remit,
    epoch: record.epoch,
    people: record.people,
    voted: record.voted,
    outcome: record.outcome,
    round: file.round,
    tellers: vote.tellers.map((key) => ({ key: personText(key), signed: signers.includes(hex(key)) })),
    needed: vote.profile.quorum,
    record: hex(vote.digest),
    ...(secret && { secret: true, votes }),
  };
}

// Return whether `reads` is a readable part that this version or an earlier one writes for a checked certificate.
/** @type {(vote: Vote, reads: unknown) => boolean} */
export function isDescribedBy(vote, reads) {
  const question = readQuestion(vote.opening, vote.file.charter);
  const asRanking = question.isElection ? [{ ...question, isElection: false }] : [];  // as earlier versions described it
  const claimed = formatComparable(reads);
  return [question, ...asRanking].some((one) => {
    const rest = describeTheRest(vote, one);
    const summaries = listSummaries(vote, one);
    return listCastFields(vote, one).some((casts) => summaries.some((summary) => formatComparable({ ...rest, ...summary, casts }) === claimed));
  });
}
