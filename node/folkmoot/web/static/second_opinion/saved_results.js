// Count the results in a saved copy (saved_copy.js) again: put each certificate together from the copy's operations and
// from its own epochs, and check it like any other.
import { compare, decode, encode } from "../base/codec.js";
import { hasQuorum, isId, listValidSigners } from "../proofs/copy_epochs.js";
import { hex, unhex } from "../base/ids.js";
import { checkCertificate } from "../proofs/proof_certificate.js";
import { digestOf, getProfile, isSame, readPart } from "../proofs/proof_signatures.js";
import { readCloses } from "../proofs/proof_votes.js";
import { orNull, readRecord } from "./saved_history.js";
import { contradictsTurnout } from "../copy/vote_checks.js";

const MAX_EPOCHS_OF_A_VOTE = 200;
const bytesOf = (operations) => operations.map(({ bytes }) => bytes);

async function findByDigest(candidates, digest) {
  for (const candidate of candidates) if (isSame(await digestOf(candidate), digest)) return candidate;
  return undefined;
}

function listShares({ rows, shares, rules }) {
  const all = rows.map(([id], index) => [id, shares[index] ?? rules.shares ?? 1]);
  return all.some(([, number]) => number) ? all : rows.map(([id]) => [id, 1]);
}

// Yield the lists of people whom a ballot may have asked, as members came and went.
function* listElectorates(copy, { record, epoch }) {
  const personOf = (id) => copy.members.get(hex(id)).firstKey;
  const first = new Map(epoch.rows.map(([id]) => [personOf(id), id])), committee = record.committee && epoch.committees.get(record.committee[0]);
  for (const later of copy.epochs.slice(epoch.number, epoch.number + MAX_EPOCHS_OF_A_VOTE)) {
    const shares = listShares(later), ids = later.rows.filter((_, index) => shares[index][1]).map(([id]) => first.get(personOf(id)) ?? id).sort(compare);
    yield committee ? ids.filter((id) => committee.includes(hex(id))) : ids;
    if (!committee) yield ids.filter((id) => copy.members.get(hex(id)).since <= epoch.number);
  }
}

// Return the fields `devices` and `back` of a certificate (docs/protocol.md, chapter 12).
function listLaterKeys(copy, { roll, voters = [] }, votes) {
  const known = new Set(roll.flatMap(([, , , devices]) => devices.map(hex)));
  const asked = new Map([...roll.map(([id]) => id), ...voters].map((id) => [copy.members.get(hex(id)).firstKey, id]));
  const later = [...new Set(votes.map(({ author }) => author))].filter((key) => !known.has(key) && asked.has(copy.owners.get(key)?.firstKey)).sort();
  const returned = [...new Set(later.map((key) => copy.owners.get(key)))].filter(({ id, firstKey }) => compare(id, asked.get(firstKey)));
  return {
    devices: later.map((key) => [unhex(key), copy.owners.get(key).id, null]),
    back: returned.sort((a, b) => a.since - b.since).map(({ id, firstKey }) => [id, asked.get(firstKey)]),
  };
}

// Return the certificate of a result. Throw if the copy lacks a part of it.
async function buildCertificate(copy, result) {
  const { operation, record, epoch, signatures, opening } = result, { body } = opening, load = (id) => copy.find(id).bytes;
  const proposed = copy.list("teller.propose", record.ballot).map((proposal) => proposal.body.closes);
  const closes = await findByDigest([...proposed, ...copy.list("teller.close", record.ballot).map(({ id }) => [unhex(id)])], record.value);
  const file = {
    version: 1, sort: "folkmoot certificate", record: readPart(operation, operation.body.record), ...signatures, opening: opening.bytes,
    tellers: epoch.tellers.map(({ key }) => key).sort(compare), charter: epoch.rules, roll: epoch.rows, closes: closes.map(load),
    voters: record.voters && (await findByDigest(listElectorates(copy, result), record.voters)), shares: record.shares && listShares(epoch),
  };
  const votes = copy.findOperations((await readCloses({ file, record, opening, profile: getProfile(epoch.profile) })).listed);
  if (body.call) {
    const first = body.again ? [body.again, copy.find(body.again).body.ballot].map(load) : undefined;
    file.assembly = { call: load(body.call), noticed: body.noticed.map(load), gives: bytesOf(votes.filter(({ kind }) => kind === "proxy.give")), first };
  }
  return encode({ ...file, casts: bytesOf(votes.filter(({ kind }) => kind !== "proxy.give")), ...listLaterKeys(copy, file, votes) });
}

// Return the `verdict` on a result, which names a sentence in saved_report.js, and the `choices` of the counted casts.
async function recount(copy, result) {
  if (result.opening?.body.secret && result.record.votes) return { verdict: "secret" };
  try {
    const proof = await checkCertificate(await buildCertificate(copy, result));
    if (contradictsTurnout(proof)) return { verdict: "miscounted" };
    const choices = new Map(proof.counted.map(({ id }, index) => [hex(id), proof.choices?.[index]]));
    return { verdict: proof.isAddedUp ? "added" : "listed", choices, isWithdrawn: proof.isWithdrawn };
  } catch (error) {
    return { verdict: error.message === "miscounted" ? "miscounted" : "unchecked" };
  }
}

// Return a final result if the tellers of its epoch signed it, and otherwise null.
async function readResult(copy, operation) {
  const record = readRecord(operation), epoch = copy.epochs[record.epoch], given = decode(readPart(operation, operation.body.signatures));
  if (hex(record.epoch_digest) !== epoch.digest || !isId(record.ballot) || !["decided", "no quorum", "lapsed"].includes(record.outcome)) return null;
  // Anyone can publish a result again with further signatures, which a certificate must not have.
  const signers = await listValidSigners(encode(record), given, "decision"), tellers = epoch.tellers.map(({ key }) => hex(key));
  if (!hasQuorum(epoch, signers)) return null;
  const signatures = { round: given.round, signatures: given.signatures.filter(([key]) => signers.includes(hex(key)) && tellers.includes(hex(key))) };
  return { operation, record, epoch, signatures, opening: copy.find(record.ballot), digest: hex(await digestOf(record)) };
}

// Return the members who have a vote in the copy, but none in the result.
function listUncounted(copy, { record, choices }) {
  const casts = choices && record.outcome !== "lapsed" ? copy.list("ballot.cast", record.ballot) : [], ownerOf = ({ author }) => copy.owners.get(author);
  const counted = new Set(casts.filter(({ id }) => choices.has(id)).map((cast) => ownerOf(cast)?.firstKey));
  return [...new Set(casts.map(ownerOf))].filter((member) => member && !counted.has(member.firstKey));
}

// Return the signed results by the digests of their records, the oldest first.
export async function recountResults(copy, showProgress) {
  const effects = new Map(copy.epochs.flatMap((epoch) => epoch.effects).filter(({ record }) => isId(record)).map((effect) => [hex(effect.record), effect]));
  const operations = copy.list("teller.certify"), results = new Map(), byBallot = new Map();
  for (const [done, operation] of operations.entries()) {
    await showProgress(done / operations.length);
    const result = await orNull(() => readResult(copy, operation));
    if (!result || results.has(result.digest)) continue;
    Object.assign(result, await recount(copy, result), { effect: effects.get(result.digest) });
    result.uncounted = listUncounted(copy, result);
    const rival = byBallot.get(hex(result.record.ballot));
    if (rival) rival.verdict = result.verdict = "two";
    byBallot.set(hex(result.record.ballot), result);
    results.set(result.digest, result);
  }
  if ([...effects.keys()].some((digest) => !results.has(digest))) copy.warnings.add("incomplete");
  return results;
}
