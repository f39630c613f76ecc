// Certificates (chapter 12): what can be verified with only the file and the tellers' keys.

import { deepStrictEqual as equal, throws } from "node:assert";

import { checkAnnouncement, readAnnouncement } from "./announcement.mjs";
import { Ballot, valueOf } from "./ballot.mjs";
import { checkTerms, readLists, readOpenings } from "./ballots.mjs";
import { Refused, ascending, hash, hex, isBytes, require, same, unhex } from "./bytes.mjs";
import { decode, encode, isInteger, isMap } from "./cbor.mjs";
import { charterDigest, isPrompt, profileNamed, readCharter } from "./charter.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { readEnvelope, signed } from "./operation.mjs";
import { enrolled } from "./proofs.mjs";
import { SecretVotes, readKey } from "./secret.mjs";
import { fits } from "./shapes.mjs";

const MAX_BYTES = 16 * 1024 * 1024;
const FIELDS = ["version", "sort", "record", "round", "signatures", "tellers", "opening", "charter", "roll", "closes", "casts", "devices"];
const OPTIONAL_FIELDS = ["voters", "votes", "keys", "turns", "back", "shares", "assembly"];

/** Parse a certificate file and check the types of its fields. Missing optional fields become null. */
export const readCertificate = (data) => {
  const file = decode(data, MAX_BYTES);
  require(isMap(file) && FIELDS.every((field) => field in file), "certificate");
  require(Object.keys(file).every((field) => FIELDS.includes(field) || OPTIONAL_FIELDS.includes(field)), "certificate");
  require(file.version === 1 && file.sort === "folkmoot certificate", "certificate-version");
  const { record, round, signatures, tellers, opening, charter } = file;
  require([record, opening].every(isBytes) && isMap(charter) && isInteger(round) && round >= 0 && round < 2 ** 32, "certificate");
  require([signatures, tellers].every(Array.isArray) && tellers.every(isBytes), "certificate");
  require(signatures.every((pair) => Array.isArray(pair) && pair.length === 2 && pair.every(isBytes)), "certificate");
  return { ...Object.fromEntries(OPTIONAL_FIELDS.map((field) => [field, null])), ...file, assembly: readAnnouncement(file.assembly ?? null) };
};

/**
 * Verify a certificate, and throw if it is invalid. Return `{record, counted, doubts}`: the fields of its record, whether
 * the votes were recounted, and those doubts of the recount that are not 0.
 */
export const examine = (data) => {
  const file = readCertificate(data);
  const charter = readCharter(file.charter);
  const record = decode(file.record, MAX_BYTES);
  const profile = profileNamed(charter.tellers);
  require(same(charterDigest(charter), record.charter), "certificate-charter");
  require(ascending(file.tellers) && file.tellers.length === profile.n, "certificate-tellers");
  require(same(hash(encode([charter.tellers, file.tellers])), record.tellers), "certificate-tellers");
  const keys = file.signatures.map(([key]) => key);
  require(ascending(keys) && keys.length >= profile.q, "certificate-quorum");
  require(keys.every((key) => file.tellers.some((teller) => same(teller, key))), "certificate-stranger");
  const message = encode([hash(file.record), file.round]);
  require(file.signatures.every(([key, signature]) => verify(key, DOMAINS.DECISION, message, signature)), "certificate-signature");
  const opening = readEnvelope(file.opening);
  require(signed(opening) && opening.kind === (file.assembly === null ? "ballot.open" : "assembly.open") && fits(opening) && opening.council === hex(record.council) && opening.id === hex(record.ballot), "certificate-opening");
  const digestOf = (list) => (list === null ? null : hex(hash(encode(list))));
  require(digestOf(file.voters) === (record.voters === undefined ? null : hex(record.voters)), "certificate-voters");
  require(digestOf(file.shares) === (record.shares === undefined ? null : hex(record.shares[0])), "certificate-shares");
  require(digestOf(file.votes) === (record.votes === undefined ? null : hex(record.votes)), "certificate-votes");
  require(!["extended", "sealed"].includes(record.outcome), "certificate-extended");
  const item = file.assembly && checkAnnouncement(file.assembly, opening, charter, file.tellers);
  const lacksKeys = opening.body.secret !== undefined && file.keys === null && record.votes === undefined;
  const canRecount = [file.roll, file.closes, file.casts].every((field) => field !== null) && !lacksKeys;
  const doubts = canRecount ? recount(file, charter, record, opening, item) : {};
  return { record, counted: canRecount, doubts: Object.fromEntries(Object.entries(doubts).filter(([, number]) => number)) };
};

const memberOf = ([membership, person, since, devices, nodes, absent]) => [
  hex(membership),
  { membership: hex(membership), person: hex(person), since, devices: new Set(devices.map(hex)), nodes: new Map(nodes.map(([node, addresses]) => [hex(node), addresses])), absent },
];

/**
 * Build a stand-in for `Persons` from the file's `back` field, which pairs each later membership of a person with the
 * one under which they may vote.
 */
const personsOf = (back, epoch) => {
  const pairs = back.map((pair) => pair.map(hex));
  const firsts = new Map(pairs.flatMap(([who, asked]) => [[asked, asked], [who, asked]]));
  return {
    first: (who) => firsts.get(who) ?? who,
    all: (who) => [...firsts].filter(([, first]) => first === (firsts.get(who) ?? who)).map(([member]) => member),
    since: new Map([...firsts.keys()].map((who) => [who, epoch + 1])),
  };
};

const recount = (file, charter, record, opening, item) => {
  require(same(hash(encode(file.roll)), record.roll), "certificate-roll");
  require(record.instance <= charter.durations.extensions, "certificate-instance");
  const { body } = opening;
  const members = new Map(file.roll.map(memberOf));
  const voters = (file.voters ?? []).map(hex);
  const [prompt, hasCommittee] = [isPrompt(charter), record.committee !== undefined];
  const committee = hasCommittee ? { members: voters, remit: record.committee[1] } : null;
  const asked = hasCommittee ? new Map([...members].filter(([who]) => voters.includes(who))) : members;
  checkTerms(body, { charter, members }, asked, committee);
  const shares = new Map((file.shares ?? []).map(([who, number]) => [hex(who), number]));
  const state = { charter, members, shares, tellers: file.tellers.map((key) => ({ key: hex(key) })) };
  require(!prompt || (file.back ?? []).every(([who]) => !members.has(hex(who))), "certificate-back");
  const persons = personsOf(file.back ?? [], record.epoch);
  const ballot = new Ballot(opening.id, { id: opening.council, persons }, { number: record.epoch, state }, body, committee);
  ballot.item = item;
  if (body.secret !== undefined) ballot.votes = secretVotes(file, ballot, opening);
  while (ballot.instances.length <= record.instance) ballot.instances.push(ballot.begin(ballot.instances.length));
  const { skipped, owner } = addCasts(file, ballot, prompt ? [...voters, ...(file.back ?? []).map(([who]) => hex(who))] : []);
  const [value, listed, named] = addCloses(file, ballot, record);
  const counting = ballot.outcome(record.instance, value).counted === undefined ? [] : listed;
  require([...counting].sort().join() === [...ballot.casts.keys(), ...(ballot.proxies?.keys() ?? []), ...(ballot.gives?.keys() ?? []), ...skipped].sort().join(), "certificate-missing");
  const opened = file.turns === null ? null : openedBy(file, ballot, record, value);
  require(same(ballot.record(record.instance, value, file.record, opened), file.record), "certificate-recount");
  const { counted = named } = ballot.outcome(record.instance, value);
  const authors = new Set([...file.casts, ...(file.assembly?.gives ?? [])].map((data) => readEnvelope(data).author));
  const { unappointed, unasked } = countUnentitled(ballot, ballot.terms(record.instance, value).roll);
  const unopened = ballot.hidden ? named.filter((cast) => !counted.includes(cast) && !skipped.has(cast)) : [];
  const invalid = [...(ballot.votes?.sealed.keys() ?? [])].filter((cast) => !ballot.votes.holds(cast));
  const ungranted = (file.devices ?? []).filter(([device, , grant]) => grant === null && authors.has(hex(device))).map(([device]) => hex(device));
  const signers = [...authors].filter((device) => owner.has(device) && !ungranted.includes(device)).map((device) => owner.get(device));
  return {
    unowned: skipped.size + unappointed,
    unasked,
    unopened: unopened.length + invalid.length,
    ungranted: ungranted.length,
    merged: new Set(signers.filter((who, index) => signers.indexOf(who) < index)).size,
  };
};

/** Count the proxy casts that no give in the file allows, and the casts by or for people who are not in `asked`. */
const countUnentitled = (ballot, asked) => {
  const place = (who) => ballot.here?.place(who) ?? who;
  const [gives, byProxy] = [ballot.gives, ballot.proxies].map((entries) => [...(entries?.values() ?? [])]);
  const isAppointed = (cast) => gives.some(({ voter, to }) => place(voter) === place(cast.owner) && to && place(to) === place(cast.voter));
  const mayHold = (who) => asked.has(who) || (ballot.whole.has(who) && !ballot.roll.has(who));
  const own = [...ballot.casts.values()].filter(({ voter }) => !asked.has(place(voter)));
  const forOthers = byProxy.filter(({ voter, owner }) => !asked.has(place(owner)) || !mayHold(place(voter)));
  return { unappointed: byProxy.filter((cast) => !isAppointed(cast)).length, unasked: own.length + forOthers.length };
};

const secretVotes = (file, ballot, { council }) => {
  const operations = (file.keys ?? []).map(readEnvelope);
  require(operations.length === ballot.body.secret.length && operations.every((op, i) => signed(op) && op.kind === "teller.key" && op.id === hex(ballot.body.secret[i])), "certificate-keys");
  require(operations.every(({ author }) => ballot.tellers.includes(author)), "certificate-keys");
  const keys = operations.map(({ author, body }) => [author, readKey(Buffer.concat([body.key, body.proof]), Buffer.concat([unhex(council), unhex(author)]))]);
  return new SecretVotes(ballot.id, ballot.body.question, keys, ballot.profile.q);
};

/**
 * Add the file's casts and proxy grants to the ballot. Return `skipped`, the ids of those whose authors are
 * unknown, and the `owner` of each device.
 * others: later memberships, whose devices the file lists without a grant.
 */
const addCasts = (file, ballot, others) => {
  const signers = ballot.committee === null ? ballot.whole : ballot.roll;
  const onRoll = [...ballot.whole.values()].flatMap((member) => [...member.devices].map((device) => [device, member.membership]));
  const owner = new Map(onRoll);
  require(owner.size === onRoll.length && ascending((file.devices ?? []).map(([device]) => device)), "certificate-device");
  require([file.casts, file.assembly?.gives ?? []].every((list) => ascending(list.map((data) => unhex(readEnvelope(data).id)))), "certificate-order");
  for (const [device, membership, grant] of file.devices ?? []) {
    require(!owner.has(hex(device)), "certificate-device");
    const member = signers.get(hex(membership));
    if (member === undefined) require(grant === null && others.includes(hex(membership)), "certificate-device");
    else if (grant !== null) {
      const { kind, body } = readEnvelope(grant);
      const fits = kind === "device.enrol" && same(body.membership, membership) && same(body.device, device);
      require(fits && enrolled(membership, { ...body, person: unhex(member.person) }), "certificate-device");
    }
    owner.set(hex(device), hex(membership));
  }
  const skipped = new Set();
  for (const data of file.assembly?.gives ?? []) {
    const give = readEnvelope(data);
    const { id, author, kind, body, time } = give;
    require(signed(give) && kind === "proxy.give" && fits(give) && same(body.call, ballot.body.call), "certificate-proxy");
    const voter = owner.get(author);
    if (voter === undefined) skipped.add(id);
    else ballot.gives.set(id, { id, author, voter, revision: body.revision, time, to: body.to && hex(body.to) });
  }
  for (const data of file.casts) {
    const cast = readEnvelope(data);
    const { id, author, kind, body, time, places } = cast;
    const isForOther = kind === "proxy.cast" && ballot.rules !== undefined;
    require(signed(cast) && (kind === "ballot.cast" || isForOther) && fits(cast) && hex(body.ballot) === ballot.id, "certificate-cast");
    const voter = owner.get(author);
    require(ballot.roll.has(voter) || ballot.here !== null, "certificate-device");
    require([body.commitment, body.boxes].every((field) => ballot.hidden === ((field ?? null) !== null)), "cast-open");
    if (voter === undefined) {
      skipped.add(id);
      continue;
    }
    if (ballot.votes !== null) {
      require(body.sealed !== undefined && places[body.sealed].bytes.length === ballot.votes.size, "certificate-cast");
      ballot.votes.sealed.set(id, { voter: isForOther ? hex(body.for) : voter, part: places[body.sealed].bytes });
    }
    const refusal = ballot.judgeForItem(body, voter);
    require(refusal === null, refusal);
    const entry = { id, voter, revision: body.revision, time, choice: ballot.hidden ? body.commitment : body.choice };
    if (isForOther) ballot.proxies.set(id, { ...entry, owner: hex(body.for) });
    else ballot.casts.set(id, entry);
  }
  return { skipped, owner };
};

const addCloses = (file, ballot, record) => {
  const closes = file.closes.map(readEnvelope);
  const listed = new Map(); // cast -> how many tellers list it
  const named = new Map(); // the same, whether or not they open it
  for (const close of closes) {
    const { id, author, kind, body, places } = close;
    require(signed(close) && kind === "teller.close" && ballot.tellers.includes(author), "certificate-close");
    require(hex(body.ballot) === ballot.id && body.instance === record.instance, "certificate-close");
    const [votes, people, gives] = readLists(places[body.casts].bytes, ballot);
    const casts = [...votes, ...gives];
    const openings = (body.openings ?? null) === null ? [] : readOpenings(places[body.openings].bytes);
    const shown = ballot.hidden ? openings.map(([cast]) => hex(cast)).filter((cast) => casts.includes(cast)) : casts;
    for (const cast of shown) listed.set(cast, (listed.get(cast) ?? 0) + 1);
    for (const cast of votes) named.set(cast, (named.get(cast) ?? 0) + 1);
    const known = casts.filter((cast) => ballot.isVote(cast) || ballot.gives?.has(cast));
    // For a committee's ballot, the file itself lists the final voters.
    ballot.addClose({ id, author, body }, known, ballot.committee === null ? people : [], openings);
  }
  const value = valueOf(closes.map(({ id }) => id));
  require(value === hex(record.value), "certificate-close");
  ballot.instances[record.instance].values.set(value, closes.map(({ id }) => id));
  const minTellers = ballot.votes === null ? ballot.profile.f + 1 : 1;
  const supported = (counts) => [...counts].filter(([, tellers]) => tellers >= minTellers).map(([cast]) => cast);
  return [value, supported(listed), supported(named)];
};

const openedBy = (file, ballot, record, value) => {
  const casts = ballot.counted(record.instance, value).map((cast) => cast.id);
  let last;
  for (const data of file.turns) {
    const turn = readEnvelope(data);
    require(signed(turn) && turn.kind === "teller.unseal" && hex(turn.body.value) === value, "certificate-turns");
    ballot.votes.addTurn(turn.id, turn.author, turn.body, [turn.places[turn.body.rows].bytes, turn.places[turn.body.proof].bytes], casts.length);
    last = ballot.votes.turns.get(turn.id);
  }
  const opened = ballot.votes.opened(last, casts);
  require(opened !== null, "certificate-turns");
  return opened;
};

/** Check the test vectors for certificates. */
export const checkCertificates = ({ certificates, also = [], refused }) => {
  for (const { ballot, file, outcome, voted, elected, counted, doubts } of [...certificates, ...also]) {
    const result = examine(unhex(file));
    const { record } = result;
    equal([hex(record.ballot), record.outcome, record.voted, record.result?.elected ?? null, result.counted], [ballot, outcome, voted, elected, counted]);
    if (doubts !== undefined) equal(result.doubts, doubts);
  }
  for (const { why, file } of refused) throws(() => examine(unhex(file)), (error) => error instanceof Refused, why);
  return { certificates: certificates.length, refused: refused.length };
};
