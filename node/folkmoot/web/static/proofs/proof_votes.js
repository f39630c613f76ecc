// Check the votes in a certificate: that they are exactly those which the tellers listed and counted, and that they add
// up to the signed totals (docs/protocol.md, chapters 10.2, 12 and 18.6). This does not apply the counting rules, nor
// check how secret votes were opened.
import { compare, decode, encode, join } from "../base/codec.js";
import { hex, unhex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { listTicks } from "./proof_elections.js";
import { isTickedElection, isTicks } from "./ticked_elections.js";
import { digestOf, insist, isAmong, isAscending, isSame, readOperations, readPart } from "./proof_signatures.js";
import { countDoubts, readVoters } from "./proof_voters.js";

const idsOf = (operations) => operations.map(({ id }) => id);
const latestFirst = (a, b) => (a.time === b.time ? compare(a.id, b.id) : a.time > b.time ? -1 : 1);
// Among one person's operations, that of the latest membership counts, and within it the latest revision.
const findLatest = (operations) => [...operations].sort((a, b) => b.rank - a.rank || b.body.revision - a.body.revision || latestFirst(a, b))[0];

// Return the ids, in hexadecimal, that are in more than `threshold` of the lists.
function listSupported(lists, threshold) {
  const counts = new Map();
  for (const id of lists.flat().map(hex)) counts.set(id, (counts.get(id) ?? 0) + 1);
  return [...counts].filter(([, count]) => count > threshold).map(([id]) => id).sort();
}

// Check that the tellers' steps in opening a secret ballot are all there, and signed by them.
async function checkTurns({ file, record, opening, profile }) {
  const [keys, turns] = [await readOperations(file.keys ?? [], "teller.key"), await readOperations(file.turns ?? [], "teller.unseal")];
  insist([...keys, ...turns].every(({ author }) => isAmong(author, file.tellers)));
  insist(!file.keys || isSame(idsOf(keys), opening.body.secret));
  if (!file.turns && !(file.casts && record.votes)) return;
  insist(record.votes && file.keys && turns.length === profile.quorum);
  insist(turns.every(({ body }, index) => isSame([body.ballot, body.value, body.after], [record.ballot, record.value, turns[index - 1]?.id])));
}

// Return the lists in one teller's close. shown: the operations that it names and, in a hidden ballot, opens.
function readLists(close, isHidden) {
  const part = decode(readPart(close, close.body.casts));
  const [casts, people = [], gives = []] = Array.isArray(part[0]) ? part : [part];
  const openings = (close.body.openings ?? null) === null ? [] : decode(readPart(close, close.body.openings));
  insist([casts, people, gives, openings.map(([id]) => id)].every(isAscending));
  const named = new Set(casts.map(hex));
  const opened = openings.filter(([id]) => named.has(hex(id)));
  return { casts, people, opened, shown: isHidden ? opened.map(([id]) => id) : [...casts, ...gives] };
}

// Return what enough of the tellers' lists agree on, in hexadecimal: listed, the operations that the file must have;
// named, the votes that were on time, opened or not; changed, the people who joined or left. Also return the openings of
// hidden votes, and closedAt, the time of the last list.
export async function readCloses({ file, record, opening, profile }) {
  const closes = await readOperations(file.closes, "teller.close");
  insist(isSame(await digestOf(idsOf(closes)), record.value) && closes.every(({ author }) => isAmong(author, file.tellers)));
  insist(closes.every(({ body }) => isSame([body.ballot, body.instance], [record.ballot, record.instance])));
  insist(record.instance <= file.charter.durations.extensions);
  insist(new Set(closes.map(({ author }) => hex(author))).size === closes.length);
  const lists = closes.map((close) => readLists(close, opening.body.hidden));
  const agreeOn = (name, threshold) => listSupported(lists.map((list) => list[name]), threshold);
  const listVotes = (name) => (record.outcome === "lapsed" ? [] : agreeOn(name, opening.body.secret ? 0 : profile.liars));
  // At an assembly, tellers only close a vote before its deadline if it was withdrawn.
  const isWithdrawn = Boolean(file.assembly) && !record.result && closes.filter(({ body }) => body.at < opening.body.deadline).length > profile.liars;
  const openings = lists.flatMap(({ opened }) => opened);
  const closedAt = Math.max(...closes.map(({ body }) => Number(body.at)));
  return { isWithdrawn, closedAt, listed: listVotes("shown"), named: listVotes("casts"), changed: agreeOn("people", profile.liars), openings };
}

// Return whether a vote has the fields that an open, a hidden or a secret ballot requires, and none of the others.
function hasForm({ body }, { hidden, secret }) {
  const has = (name) => (body[name] ?? null) !== null;
  const isConcealed = Boolean(hidden || secret);
  return has("commitment") === Boolean(hidden) && has("boxes") === Boolean(hidden) && has("sealed") === Boolean(secret) && has("choice") !== isConcealed;
}

// Return the choice of each hidden vote that more than `liars` of the openings fit, by its id in hexadecimal.
async function openHiddenVotes(casts, openings, liars) {
  const commitments = new Map(casts.map(({ id, body }) => [hex(id), body.commitment]));
  const fitting = [];
  for (const [id, salt, choice] of openings) {
    if (isSame(await hash(join(salt, encode(choice))), commitments.get(hex(id)))) fitting.push([id, choice]);
  }
  const supported = new Set(listSupported([fitting.map(([id]) => id)], liars));
  return new Map(fitting.map(([id, choice]) => [hex(id), choice]).filter(([id]) => supported.has(id)));
}

// Return the vote that counts for each person who was asked, as {voter, cast, isProxy}, ascending by voter.
// The third argument is from `readVoters`. The fourth is the vote's item on an agenda, which may rule out some votes.
function chooseVotes(proof, operations, { asked, shares, owners, later, personOf }, { barred = [], seats }) {
  const { file } = proof;
  const byPerson = new Map();
  for (const operation of operations) {
    const member = owners.get(hex(operation.author)), key = `${operation.kind} ${personOf(member)}`;
    if (operation.kind !== "proxy.give") {
      const { choice, for: owner } = operation.body, people = [member, ...(owner ? [hex(owner)] : [])].map(personOf);
      insist(choice === "abstain" || !(barred ?? []).some((who) => people.includes(personOf(hex(who)))), "unannounced");
      insist(!seats || proof.opening.body.secret || isTicks(choice, proof.opening.body.question.options.length - 1), "unannounced");
    }
    byPerson.set(key, [...(byPerson.get(key) ?? []), { ...operation, rank: later.indexOf(member) }]);
  }
  const list = (kind, person) => byPerson.get(`${kind} ${person}`) ?? [];
  const votes = [], held = new Map();
  for (const voter of asked) {
    const own = findLatest(list("ballot.cast", voter)), to = findLatest(list("proxy.give", voter))?.body.to, holder = to && personOf(hex(to));
    if (own) votes.push({ voter, cast: own });
    else if (asked.includes(holder) || shares.get(holder) === 0) {
      const cast = findLatest(list("proxy.cast", holder).filter(({ body }) => personOf(hex(body.for)) === voter));
      if (cast) held.set(holder, [...(held.get(holder) ?? []), { voter, cast, isProxy: true }]);
    }
  }
  for (const proxyVotes of held.values()) votes.push(...proxyVotes.sort((a, b) => latestFirst(a.cast, b.cast)).slice(0, file.charter.assembly.proxies));
  return votes.sort((a, b) => (a.voter < b.voter ? -1 : 1)).map((vote) => ({ ...vote, shares: shares.get(vote.voter) ?? file.charter.shares }));
}

// Add up the votes again, and refuse the result if its totals differ. Return whether it has totals that can be checked.
// isTicked: whether it is an election in which a candidate needs more yes than no.
function addUp({ rule, rounds }, votes, weightOf, isTicked = false) {
  const { answers, sums } = rounds?.[0] ?? {}, add = (points) => votes.reduce((sum, vote) => sum + BigInt(weightOf(vote)) * BigInt(points(vote.choice) ?? 0), 0n);
  const pointsFor = (option) => (choice) => (rule === "approval/1" ? choice.includes(option) : choice[option]);
  const tierOf = (choice, option) => choice.findIndex((tier) => tier.includes(option)), ticks = isTicked ? listTicks({ rounds }) : [];
  const prefer = (better, worse) => add((choice) => tierOf(choice, better) >= 0 && tierOf(choice, better) < tierOf(choice, worse));
  const candidates = ticks.flatMap(({ option, yes, no }) => [[yes, prefer(option, ticks.length)], [no, prefer(ticks.length, option)]]);
  const totals = candidates.length ? candidates : answers?.map(([answer, total]) => [total, add((choice) => choice === answer)]) ?? sums?.map((total, option) => [total, add(pointsFor(option))]);
  insist(!totals || totals.every(([signed, added]) => String(signed) === String(added)), "miscounted");
  insist(!answers || votes.every(({ choice }) => answers.some(([answer]) => answer === choice)), "miscounted");
  return Boolean(totals);
}

// Return what the votes in a certificate show: hasVotes, whether they are in the file; isAddedUp, whether the totals
// were added up again; counted, the casts that count, and their choices unless secret; proxies, how many were cast for someone else;
// unproven, the numbers of the doubts that chapter 12 names.
// proof: the certificate's fields (file), its record, the opening of its ballot, and the tellers' profile.
// terms: the item that an agenda announced, if the vote was held at an assembly.
export async function checkVotes(proof, terms = {}) {
  const { file, record, opening } = proof, { hidden, secret } = opening.body, gives = file.assembly?.gives ?? [];
  await checkTurns(proof);
  if (file.casts === null) {
    insist(isSame([file.roll, file.closes, file.devices, file.back, gives], [null, null, null, null, []]));
    return { hasVotes: false };
  }
  insist(isSame(await digestOf(file.roll), record.roll));
  const { listed, named, changed, openings, isWithdrawn, closedAt } = await readCloses(proof);
  const groups = [await readOperations(file.casts, "ballot.cast", "proxy.cast"), await readOperations(gives, "proxy.give")];
  insist(groups.map(idsOf).every(isAscending) && isSame(idsOf(groups.flat()).map(hex).sort(), listed));
  insist(groups[0].every(({ body }) => isSame(body.ballot, record.ballot)));
  insist(groups[1].every(({ body }) => isSame(body.call, opening.body.call)));
  insist(groups[0].every((cast) => hasForm(cast, opening.body)));
  insist(file.assembly || groups[0].every(({ kind }) => kind === "ballot.cast"));
  const voters = await readVoters(proof, groups.flat(), changed);
  const opened = hidden && (await openHiddenVotes(groups[0], openings, proof.profile.liars));
  const votes = chooseVotes(proof, groups.flat().filter(({ id }) => !hidden || opened.has(hex(id))), voters, terms);
  const unowned = new Set(groups[0].filter(({ author }) => !voters.owners.has(hex(author))).map(({ id }) => hex(id)));
  const unopened = hidden ? named.filter((id) => !opened.has(id) && !unowned.has(id)).length : 0;
  const unproven = { ...countDoubts(proof, groups.flat(), voters), unopened };
  const counted = await digestOf(votes.map(({ voter, cast }) => [cast.id, unhex(voter), cast.body.revision]));
  // A dishonest teller can list a hidden or secret vote that is not valid, which only a full check can tell.
  insist(isSame(counted, record.counted), hidden || secret ? "unsure" : "damaged");
  insist(votes.length === record.voted, "miscounted");
  const summary = { hasVotes: true, unproven, isWithdrawn, closedAt, counted: votes.map(({ cast }) => cast), proxies: votes.filter(({ isProxy }) => isProxy).length };
  if (secret || !record.result) return summary;
  for (const vote of votes) vote.choice = hidden ? opened.get(hex(vote.cast.id)) : vote.cast.body.choice;
  const isByShares = (record.shares?.[1] ?? "heads") !== "heads";
  const isEqual = addUp(record.equal ?? record.result, votes, () => 1, isTickedElection(opening.body) && !record.classes);
  return { ...summary, choices: votes.map(({ choice }) => choice), isAddedUp: isByShares ? addUp(record.result, votes, ({ shares }) => shares) : isEqual && !record.equal && !record.classes };
}
