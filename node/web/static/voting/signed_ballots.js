// What a ballot asks and how its votes are sealed, according to signed records.
import { loadSealing } from "./ballot_keys.js";
import { openReader } from "../copy/copy_reader.js";
import { describeEffect } from "../words/effect_words.js";
import { findForeign, findValue } from "../copy/foreign_records.js";
import { hex, parseOperation } from "../base/ids.js";
import { formatFields } from "../words/operation_words.js";
import { gettext } from "../base/phone_words.js";
import { insistMatches } from "../base/mismatch.js";
import { readText } from "../proofs/proof_signatures.js";
import { fetchCharter } from "../copy/signed_charters.js";
import { findRecord } from "../copy/signed_records.js";
import { Away } from "../sending/submit_operation.js";
import { castOf } from "./votes.js";
import "../words/federation_words.js";

const readCopy = (council, name) => openReader(council).store.get([name]).then(([value]) => value, () => undefined);  // the storage may fail

// Return the `records` of effect_words.js. `findMembership` only knows the people in the copy.
export const recordsOf = (council) => ({
  find: (id) => findRecord(council, id),
  findCharter: (digest) => fetchCharter(council, digest).catch((error) => (error instanceof Away ? null : Promise.reject(error))),
  findForeign: (id) => findForeign(council, id).catch((error) => (error instanceof Away ? null : Promise.reject(error))),
  findValue: (digest) => findValue(council, digest),
  findMembership: async (person) => (await readCopy(council, "state"))?.roll?.find((row) => hex(row[1]) === hex(person))?.[0],
});

// Return the lines in which the phone says what a ballot decides. Pages show texts and candidates themselves.
async function describeDecision({ effect }, records) {
  if (!effect || effect.kind === "elect" || (effect.kind === "adopt" && !effect.matter)) return [];
  const [words, ...details] = await describeEffect(effect, records).catch((error) => (error instanceof Away ? Promise.reject(error) : [formatFields(effect)]));
  return [gettext("If this vote passes, the decision is: %(words)s.", { words }), ...details];
}

async function readBallot(council, ballot) {
  const records = recordsOf(council), opening = await records.find(parseOperation(ballot)), { kind, body } = opening;
  insistMatches(kind === "ballot.open" || kind === "assembly.open");
  const sealing = body.hidden || body.secret?.length ? await loadSealing(council, opening, records) : { hidden: false, secret: null };
  return { sealing, title: readText(opening, body.title), lines: await describeDecision(body, records) };
}

// Return `{sealing, title, lines}` for a ballot.
const loaded = new Map();
export async function loadBallot(council, ballot) {
  if (!loaded.has(ballot)) loaded.set(ballot, await readBallot(council, ballot));
  return loaded.get(ballot);
}

// Return the fields of a draft that say how a vote is sealed.
// voter: the membership whose vote it is, if that is not the owner of the key.
// offered: the server's draft. Only a phone without a copy takes its own membership from there.
export async function findSealing({ publicKey }, council, ballot, voter, offered) {
  const { sealing } = await loadBallot(council, ballot);
  if (!sealing.secret) return sealing;
  const membership = voter ? hex(parseOperation(voter)) : (await readCopy(council, `device ${hex(publicKey)}`)) ?? offered.secret?.context.slice(64);
  insistMatches(membership?.length === 64);
  return { ...sealing, secret: { ...sealing.secret, context: hex(parseOperation(ballot)) + membership } };
}

// The body of a vote -> its choice, which a sealed vote does not show.
export const choices = new WeakMap();
export async function buildCast(ballot, draft, choice) {
  const built = await castOf(ballot, draft, choice);
  choices.set(built.body, choice);
  return built;
}
