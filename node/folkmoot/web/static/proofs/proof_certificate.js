// Check the certificate of a vote, and the file of a whole assembly (docs/protocol.md, chapters 12 and 18.8).
import { decode } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { ITEM_DECIDED, listRoundDoubts } from "./proof_elections.js";
import { contradictsMajority, hasFittingResults } from "./proof_results.js";
import { isTickedElection } from "./ticked_elections.js";
import { between, isAnything, isBoolean, isBytes, isCount, isKey, isMap, isSignature, isInteger, isText, listOf, mapOf, mapWith, nullOr, optional, rowOf } from "./proof_shapes.js";
import { checkQuorum, digestOf, getProfile, hasOnly, insist, isAmong, isAscending, isSame, listSigners, readOperation, readOperations, readPart, readText } from "./proof_signatures.js";
import { countNeeded, countTurnout } from "./proof_turnout.js";
import { checkVotes } from "./proof_votes.js";

export const KNOWN_RULES = [
  "folkmoot/1", "folkmoot/2", "folkmoot/3", "folkmoot/4", "folkmoot/5", "folkmoot/6", "folkmoot/7", "folkmoot/8",
  "folkmoot/9", "folkmoot/10", "folkmoot/assembly/1", "folkmoot/group/1", "folkmoot/secret/1", "folkmoot/shares/1",
];
const FIELDS = ["version", "sort", "record", "round", "signatures", "tellers", "opening", "charter", "roll", "closes", "casts", "devices"];
const OPTIONAL_FIELDS = ["voters", "votes", "keys", "turns", "back", "shares", "assembly"];
const evidenceOf = (shape) => optional(nullOr(listOf(shape)));
const hasFieldTypes = mapWith({
  round: between(0, 0xffffffff),
  signatures: listOf(rowOf(isKey, isSignature)),
  tellers: listOf(isKey),
  charter: isMap,
  closes: evidenceOf(isBytes),
  casts: evidenceOf(isBytes),
  devices: evidenceOf(rowOf(isKey, isKey, nullOr(isBytes))),
  voters: evidenceOf(isKey),
  votes: evidenceOf(nullOr(isBytes)),
  keys: evidenceOf(isBytes),
  turns: evidenceOf(isBytes),
  back: evidenceOf(rowOf(isKey, isKey)),
  shares: evidenceOf(rowOf(isKey, isInteger)),
  assembly: optional(nullOr(mapWith({ noticed: listOf(isBytes), gives: evidenceOf(isBytes), first: optional(nullOr(rowOf(isBytes, isBytes))) }))),
});
const isResult = mapWith({ elected: listOf(isInteger) });
const maybe = (shape) => optional(nullOr(shape));
const isRecord = mapOf({
  version: between(1, 1), council: isKey, epoch: isCount, epoch_digest: isKey, charter: isKey, tellers: isKey, roll: isKey, people: isCount,
  ballot: isKey, instance: isCount, value: isKey, counted: isKey, voted: isCount, outcome: isText,
  voters: maybe(isKey), shares: maybe(rowOf(isKey, isText)), committee: maybe(rowOf(isText, isText)), deadline: maybe(isCount), votes: maybe(isKey),
  result: maybe(isResult), equal: maybe(isResult), classes: maybe(listOf(rowOf(isText, isCount, isCount, isResult))), weights: maybe(listOf(isAnything)),
});
const isEffect = mapWith({
  record: optional(isBytes), why: optional(isText), kind: optional(isText), step: maybe(isInteger), members: maybe(listOf(isBytes)), referred: optional(isBoolean),
});
const DAY = 86400000;

// Return whether a vote has a result that adopts its question or chooses something.
export function isAdopted({ record, opening }) {
  const needsBoth = record.shares?.[1] === "both" || opening.body.endorses;
  const results = [record.result, ...(record.classes ?? []).map((one) => one[3]), ...(needsBoth ? [record.equal] : [])];
  return results.every((result) => result?.elected.length);
}

// Return how many communes were asked to approve something, how many agreed, and their people. Null for any other vote.
export function countApproval({ record, opening }) {
  const countYes = (result) => Object.fromEntries(result?.rounds?.[0]?.answers ?? []).yes;
  if (!opening.body.endorses) return null;
  const count = { asked: record.people, agreed: countYes(record.equal), people: countYes(record.result) };
  return Object.values(count).includes(undefined) ? null : count;
}

// Return what a certificate proves: its record, the opening of its ballot, and who signed. Throw an error if it is not
// valid.
export async function checkCertificate(data) {
  const file = decode(data);
  insist(file.sort === "folkmoot certificate");
  insist(file.version === 1, "newer");
  insist(FIELDS.every((name) => name in file) && hasOnly(file, [...FIELDS, ...OPTIONAL_FIELDS]) && hasFieldTypes(file));
  const { charter, tellers, round, signatures } = file, record = decode(file.record);
  insist(isSame(await digestOf(charter), record.charter) && isSame(await digestOf([charter.tellers, tellers]), record.tellers));
  const profile = getProfile(charter.tellers);
  insist(tellers.length === profile.tellers && isAscending(tellers) && signatures.every(([key]) => isAmong(key, tellers)));
  const signed = await checkQuorum(file.record, { round, signatures }, "decision", tellers, charter.tellers);
  insist(charter.rules.every((name) => KNOWN_RULES.includes(name)), "newer");
  insist(["decided", "no quorum", "lapsed"].includes(record.outcome), "unfinished");
  insist(isRecord(record));
  for (const [list, digest] of [[file.voters, record.voters], [file.shares, record.shares?.[0]], [file.votes, record.votes]]) {
    insist(isSame(list && (await digestOf(list)), digest));
  }
  const opening = await readOperation(file.opening, file.assembly ? "assembly.open" : "ballot.open");
  insist(isSame([opening.id, opening.council, opening.body.committee], [record.ballot, record.council, record.committee?.[0]]));
  const proof = { file, record, opening, profile, signed, tellers, name: charter.name, digest: await hash(file.record) };
  const item = file.assembly && (await checkItem(proof));
  const hasBasis = (charter.shares ?? null) === null || record.shares?.[1] === (opening.body.of ?? "heads");
  const hasOpenedVotes = Boolean(record.votes) === Boolean(opening.body.secret && record.result);
  insist(hasBasis && hasOpenedVotes && hasFittingResults(proof), file.casts ? "miscounted" : "damaged");
  const votes = await checkVotes(proof, item?.terms);
  insist(!votes.hasVotes || !contradictsMajority(proof), "miscounted");
  return { ...proof, item, title: item ? item.title : readText(opening, opening.body.title), ...votes };
}

// --- assemblies ---

const hasQuorum = (signers, tellers, profile) => tellers.filter((key) => signers.includes(hex(key))).length >= profile.quorum;

// Check that a second vote on an item follows a first one in which too few took part.
// isConvened: whether the call is an `assembly.convene`, so that the first vote may have been on any item.
async function checkFirstVote({ file, opening: { body } }, isConvened) {
  insist(Boolean(file.assembly.first) === Boolean(body.again));
  if (!body.again) return;
  const [certified, opened, ...rest] = file.assembly.first, rules = file.charter.assembly;
  const [result, first] = [await readOperation(certified, "teller.certify"), await readOperation(opened, "assembly.open")];
  const data = readPart(result, result.body.record), record = decode(data);
  const signers = await listSigners(data, decode(readPart(result, result.body.signatures)), "decision");
  insist(!rest.length && isSame([result.id, first.id, first.body.call], [body.again, record.ballot, body.call]));
  insist(hasQuorum(signers, file.tellers, getProfile(file.charter.tellers)), "repeated");
  insist(rules.second && (isConvened || first.body.item === body.item) && record.outcome === "no quorum" && record.voted > 0, "repeated");
  // The record does not say how many shares voted, so only a quorum of heads can be checked.
  const { quorum, of } = first.body.again ? rules.second : rules;
  insist((of ?? "heads") !== "heads" || record.voted < countNeeded(quorum, record.people), "repeated");
  insist(Number(body.deadline) >= Number(first.body.deadline) + 1000 * rules.second.after, "repeated");
}

// Return an item of a call in the form of `assembly.convene`, or undefined if the agenda has no such item.
function readItem({ kind, body }, number) {
  const item = body.items[number];
  if (!item || kind === "assembly.convene") return item;
  const [how, version, office, open] = item;
  return { how, version, office, open };
}

// Return whether a vote keeps the terms that only an `assembly.convene` has, and whether its item may have them.
function hasConvenedTerms(body, { how, version, office, open, seats, ends, barred }, rules) {
  const majority = rules.majorities.find(([name]) => name === how)?.[1];
  if ([ends, barred].some((people) => people && new Set(people.map(hex)).size < people.length)) return false;
  if ((barred && (version || majority?.base !== "decided")) || (open && !version) || (version && !majority)) return false;
  if ((office ?? null) === null) return !seats && !ends;
  return !majority && !version && isTickedElection(body) && (body.question.seats ?? 1) <= seats;
}

// Return whether a vote has exactly the effect that the agenda announced for its item.
function hasAnnouncedEffect(effect, { version = null, office = null, open }) {
  if (version !== null) return effect?.kind === "adopt" && !effect.matter && (open || isSame(effect.version, version));
  if (office !== null) return effect?.kind === "elect" && effect.office === office && effect.candidates.includes(null);
  return !effect;
}

// Return whether a vote is counted as the agenda says. how: the name of a majority, or a counting rule.
function hasAnnouncedQuestion({ question, of = "heads", secret }, how, rules) {
  const majority = rules.majorities.find(([name]) => name === how)?.[1], { of: counted, ...settings } = majority ?? {};
  if (of !== (counted ?? "heads") || (secret && of !== "heads")) return false;
  const defaults = { options: [], seats: 1 };
  return majority ? isSame({ ...defaults, ...question }, { ...defaults, rule: "majority-qualified/1", settings }) : question.rule === how;
}

// Return whether a vote is the one that the agenda announced (conditions 2 and 6 to 9 of chapter 18.4).
function isAnnounced({ body, described }, call, rules) {
  const item = readItem(call, body.item);
  if (!item || call.body.titles.length !== call.body.items.length) return false;
  const hasOwnTerms = ["text", "proposal", "classes", "committee", "endorses"].some((name) => (body[name] ?? null) !== null)
    || body.hidden || ["pins", "supports", "weights"].some((name) => body[name]?.length);
  const earliest = Number(call.body.begins) + 1000 * (rules.vote + (body.again ? (rules.second?.after ?? 0) : 0));
  return !hasOwnTerms && isSame(described[body.title], call.described[call.body.titles[body.item]])
    && hasAnnouncedQuestion(body, item.how, rules) && hasAnnouncedEffect(body.effect, item)
    && (call.kind === "assembly.call" || hasConvenedTerms(body, item, rules))
    && body.deadline >= earliest && body.deadline <= earliest + DAY;
}

// Return what a certificate shows about the item of an agenda. Refuse it if the vote broke the rules for assemblies.
async function checkItem(proof) {
  const { file, record, opening, profile } = proof, { body } = opening, rules = file.charter.assembly;
  const call = await readOperation(file.assembly.call, "assembly.call", "assembly.convene"), noticed = await readOperations(file.assembly.noticed, "teller.noticed");
  insist(hasOnly(file.assembly, ["call", "noticed", "gives", "first"]));
  insist(isSame([call.id, call.council, noticed.map(({ id }) => id)], [body.call, record.council, body.noticed]));
  insist(noticed.every((notice) => isSame(notice.body.call, call.id)) && new Set(noticed.map(({ author }) => hex(author))).size === noticed.length);
  insist(isAnnounced(opening, call, rules), "unannounced");
  const noticedAt = Math.max(...noticed.map(({ time }) => Number(time))), terms = readItem(call, body.item), { version } = terms;
  insist(noticed.length >= profile.quorum && Number(call.body.begins) - noticedAt >= rules.notice * 1000, "late");
  const isConvened = call.kind === "assembly.convene";
  insist(!isConvened || !file.charter.rules.some((name) => /^folkmoot\/[1-5]$/.test(name)), "unannounced");
  await checkFirstVote(proof, isConvened);
  return {
    call,
    terms,
    hasRounds: isConvened && Boolean(terms.seats || terms.open),
    known: noticedAt,
    number: body.item,
    title: readText(call, call.body.titles[body.item]),
    isChanged: Boolean(version) && !isSame(version, body.effect.version),
    isNoticedByOthers: noticed.some(({ author }) => !isAmong(author, file.tellers)),
    needed: countTurnout(proof, terms),
  };
}

// Return the epochs of an assembly's file, each with the keys that signed it and its effects.
const readEpochs = (epochs, council) =>
  Promise.all(epochs.map(async ([data, signatures, ...rest]) => {
    const record = decode(data), signers = await listSigners(data, decode(signatures), "epoch");
    insist(!rest.length && signers.length && isSame(record.council, council));
    return { entry: [data, signatures], signers, number: record.number, effects: record.effects };
  }));

function hasResult({ record: { result }, opening: { body } }) {
  if (!result || result.refused) return false;
  return body.effect?.kind !== "elect" || !result.elected.length || result.elected.some((option) => body.effect.candidates[option]);
}

// Return the name of the warning about the votes that have a result for one item and version, or null if none is needed.
function findDoubt(votes) {
  if (votes.length > 1) return votes.filter(({ lapsed }) => !lapsed).length > 1 ? "unclear" : "twice";
  if (votes[0].lapsed === ITEM_DECIDED) return "earlier";
  return votes[0].effect ? null : "unapplied";
}

// Return the epochs in the file of an assembly that its tellers signed, and the votes that it proves, in the order in
// which they ended. file: its decoded fields.
// Each vote also has effect, its entry in an epoch in the file that its tellers signed; epoch, that epoch's number;
// lapsed, why it has no effect according to that epoch; and doubts, the names of warnings, if it is the last one for its item or version.
export async function checkAssembly(file) {
  insist(file.version === 1, "newer");
  const votes = await Promise.all(file.certificates.map(checkCertificate));
  insist(hasOnly(file, ["version", "sort", "certificates", "epochs"]) && isAscending(votes.map(({ opening }) => opening.id)));
  insist(votes.length, "empty");
  insist(votes.every(({ item }) => item && isSame(item.call.id, votes[0].item.call.id)));
  const epochs = await readEpochs(file.epochs, votes[0].record.council), decided = new Map(), inRounds = new Map();
  insist(epochs.every(({ number }, index) => !index || epochs[index - 1].number < number));
  for (const vote of votes.sort((a, b) => Number(a.opening.body.deadline) - Number(b.opening.body.deadline))) {
    const signedEpochs = epochs.filter(({ signers }) => hasQuorum(signers, vote.tellers, vote.profile));
    insist(signedEpochs.every(({ number, effects }) => isInteger(number) && listOf(isEffect)(effects)));
    const isOwn = ({ record }) => isSame(record, vote.digest), epoch = signedEpochs.findLast(({ effects }) => effects.some(isOwn));
    const effect = epoch?.effects.findLast(isOwn);
    Object.assign(vote, { effect, lapsed: effect?.why, epoch: epoch?.number });
    const subject = `${vote.item.number} ${hex(vote.opening.body.effect?.version ?? [])}`;
    if (vote.item.hasRounds) inRounds.set(vote.item.number, [...(inRounds.get(vote.item.number) ?? []), vote]);
    else if (hasResult(vote)) decided.set(subject, [...(decided.get(subject) ?? []), vote]);
  }
  for (const group of decided.values()) group.at(-1).doubts = [findDoubt(group)].filter(Boolean);
  for (const group of inRounds.values()) {
    group.at(-1).doubts = listRoundDoubts(group);
    const results = group.filter(({ effect, record }) => Number.isInteger(effect?.step) && record.result?.rounds);
    for (const vote of group) vote.item.needed = countTurnout(vote, vote.item.terms, results.filter(({ epoch }) => epoch <= vote.record.epoch));
  }
  const isSigned = ({ signers }) => votes.some(({ tellers, profile }) => hasQuorum(signers, tellers, profile));
  return { votes, epochs: epochs.filter(isSigned).map(({ entry }) => entry) };
}
