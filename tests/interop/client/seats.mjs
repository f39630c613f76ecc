// A light client (chapter 15), which follows another council's epochs using only its tellers' keys.

import { deepStrictEqual as equal } from "node:assert";

import { ascending, hash, hex, isBytes, require, same, unhex } from "./bytes.mjs";
import { decode, encode, isInteger, isMap } from "./cbor.mjs";
import { profileNamed } from "./charter.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { readEnvelope, signed } from "./operation.mjs";
import { enrolmentProven, signedByTellers, tellerProven } from "./proofs.mjs";
import { readSignatures } from "./record.mjs";

const MAX_PARTS_BYTES = 131_072;
const FIELDS = ["basis", "charter", "council", "effects", "number", "previous", "roll", "tellers", "version"];
const isId = (value) => isBytes(value) && value.length === 32;

const pairsOf = (tellers) => tellers.map(({ key, node }) => ({ key: hex(key), node: hex(node) })).sort((a, b) => (a.key < b.key ? -1 : 1));

const tellersName = (profile, tellers) => hash(encode([profile, tellers.map(({ key, node }) => [unhex(key), unhex(node)])]));

/** Parse the tellers of a founding or a change of tellers. Throw unless they fit the profile and their proofs are valid. */
const readTellers = (context, profile, tellers) => {
  require(profileNamed(profile) !== null && Array.isArray(tellers), "seat-tellers");
  require(tellers.every((teller) => isMap(teller) && isId(teller.key) && isId(teller.node) && isBytes(teller.possession)), "seat-tellers");
  const { n } = profileNamed(profile);
  require(tellers.length === n && new Set(tellers.map(({ key }) => hex(key))).size === n, "seat-tellers");
  require(tellers.every((teller) => tellerProven(context, teller)), "seat-tellers");
  return { profile, tellers: pairsOf(tellers) };
};

const MAX_PEOPLE = 10_000_000_000;

/** Return the number of people that a roll entry represents. A seat reports its own number, and counts as 0 while suspended. */
const peopleOf = ([, , , , , , seat]) => {
  if (seat === undefined) return 1;
  const [, , claim, suspended] = seat;
  require(claim === null || (isInteger(claim) && claim >= 0 && claim <= MAX_PEOPLE), "seat-roll");
  return suspended ? 0 : Number(claim ?? 0);
};

export const readRoll = (data) => {
  const rows = decode(data, MAX_PARTS_BYTES);
  require(Array.isArray(rows) && rows.every((row) => Array.isArray(row) && (row.length === 6 || (row.length === 7 && Array.isArray(row[6])))), "seat-roll");
  require(ascending(rows.map(([membership]) => membership)), "seat-roll");
  const owners = new Map(rows.flatMap(([membership, , , devices]) => devices.map((device) => [hex(device), hex(membership)])));
  const people = Math.min(MAX_PEOPLE, rows.reduce((sum, row) => sum + peopleOf(row), 0));
  return { digest: hash(data), people, members: rows.length, hasSeats: rows.some((row) => row.length === 7), owners, nodes: [...new Set(rows.flatMap((row) => row[4].map(([key]) => hex(key))))].sort() };
};

const withHeadcount = (link, roll) =>
  roll !== null && same(roll.digest, link.roll) ? { ...link, people: roll.people, nodes: roll.nodes, counted: link.number } : link;

export const foundingLink = (operation) => {
  const { body } = operation;
  require(operation.kind === "council.found" && operation.deps.length === 0 && signed(operation), "seat-founding");
  require(enrolmentProven(body.nonce, { person: body.person, device: unhex(operation.author), grant: body.grant }), "seat-founding");
  const id = unhex(operation.id);
  const nodes = body.node ? [[body.node, body.addresses ?? []]] : [];
  const roll = readRoll(encode([[id, body.person, 0, [unhex(operation.author)], nodes, false]]));
  const { profile, tellers } = readTellers(body.nonce, body.charter.tellers, body.tellers);
  return withHeadcount({ council: id, number: 0, digest: id, roll: roll.digest, profile, tellers, members: false }, roll);
};

const signedByRoll = (link, record, seals, roll) => {
  require(roll !== null && same(roll.digest, link.roll) && same(record.roll, link.roll), "seat-roll");
  const valid = seals.signatures.filter(([key, seal]) => roll.owners.has(hex(key)) && verify(key, DOMAINS.REPLACEMENT, record.digest, seal));
  const members = new Set(valid.map(([key]) => roll.owners.get(hex(key)))).size;
  require(roll.members > 0 && members * 3 >= roll.members * 2, "seat-signatures");
};

/** Verify the epoch that follows `link`, and return its link. */
export const follow = (link, record, seals, roll) => {
  require(same(record.council, link.council) && record.number === link.number + 1 && same(record.previous, link.digest), "seat-order");
  const [first] = record.effects;
  const members = record.effects.length === 1 && first.kind === "tellers" && first.by === "members";
  if (members) signedByRoll(link, record, seals, roll);
  else require(signedByTellers(record.digest, seals, link.tellers, profileNamed(link.profile).q), "seat-signatures");
  let { profile, tellers } = link;
  for (const effect of record.effects.filter(({ kind }) => kind === "tellers")) ({ profile, tellers } = readTellers(link.council, effect.profile, effect.tellers));
  require(same(tellersName(profile, tellers), record.tellers), "seat-tellers");
  return { ...link, number: record.number, digest: record.digest, roll: record.roll, profile, tellers, members };
};

export const readRecord = (data) => {
  const record = decode(data, MAX_PARTS_BYTES);
  require(isMap(record) && Object.keys(record).sort().join() === FIELDS.join() && record.version === 1, "seat-record");
  require(["council", "previous", "roll", "charter", "tellers"].every((name) => isId(record[name])), "seat-record");
  require(isInteger(record.number) && record.number >= 1 && Array.isArray(record.basis) && record.basis.every(isId), "seat-record");
  require(Array.isArray(record.effects) && record.effects.every(isMap), "seat-record");
  return { ...record, digest: hash(data) };
};

const take = (links, rivals, step) => {
  const [record, seals] = [readRecord(unhex(step.record)), readSignatures(unhex(step.signatures))];
  const roll = step.roll === undefined ? null : readRoll(unhex(step.roll));
  if (record.number < links.length) {
    require(!same(record.digest, links[record.number].digest), "seat-known");
    rivals.add(hex(follow(links[record.number - 1], record, seals, roll).digest));
    require(false, "seat-rival");
  }
  const link = follow(links.at(-1), record, seals, roll);
  require(!link.members || step.decided, "seat-replacement");
  links.push(withHeadcount(link, roll));
};

const claimedPeople = (data) => {
  try {
    return readRoll(data).people;
  } catch (error) {
    if (!("rule" in error)) throw error;
    return null;
  }
};

/** Follow a council from its founding. Return which steps were accepted, the resulting links, and the rival epochs. */
export const followAll = (founding, steps) => {
  const links = [foundingLink(readEnvelope(unhex(founding)))];
  const rivals = new Set();
  const accepted = steps.map((step) => {
    try {
      take(links, rivals, step);
      return true;
    } catch (error) {
      if (!("rule" in error)) throw error;
      return false;
    }
  });
  return { accepted, links, rivals: [...rivals].sort() };
};

export const checkSeats = ({ chains, rolls }) => {
  for (const { roll, people } of rolls) equal(claimedPeople(unhex(roll)), people);
  for (const { founding, steps, links: wanted, rivals: proofs } of chains) {
    const { accepted, links, rivals } = followAll(founding, steps);
    steps.forEach((step, i) => equal(accepted[i], !("refused" in step), step.refused));
    const actual = links.map(({ number, digest, profile, tellers, members, people, counted, nodes }) => ({
      number, digest: hex(digest), profile, tellers: tellers.map(({ key }) => key), by_members: members, people, counted, nodes,
    }));
    equal(actual, wanted.map((link) => ({ ...link })));
    equal(rivals, proofs);
  }
  return { chains: chains.length, steps: chains.reduce((sum, { steps }) => sum + steps.length, 0) };
};
