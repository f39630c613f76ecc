// What a ballot asks and how its votes are sealed, according to signed records.
import { loadSealing } from "./ballot_keys.js";
import { withinSeconds } from "../base/browser_storage.js";
import { openReader } from "../copy/copy_reader.js";
import { findForeign, findNaming, findValue } from "../copy/foreign_records.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { importPart } from "../frame/page_parts.js";
import { insistMatches } from "../base/mismatch.js";
import { readText } from "../proofs/proof_signatures.js";
import { fetchCharter } from "../copy/signed_charters.js";
import { COPY_SECONDS, findRecord } from "../copy/signed_records.js";
import { Away } from "../sending/submit_operation.js";
import { castOf } from "./votes.js";

const readCopy = (council, name) => openReader(council).store.get([name]).then(([value]) => value, () => undefined);  // the storage may fail

const unlessAway = (lookup) => lookup.catch((error) => (error instanceof Away ? null : Promise.reject(error)));

// Return the `records` of effect_formats.js and receipt_words.js. An effect is not worded while an operation that it
// names is out of reach. Charters and other councils' records are never stored, so an offline vote does without them.
export const recordsOf = (council) => ({
  council: parseOperation(council),
  find: (id) => findRecord(council, id),
  findOperations: (ids) => Promise.all(ids.map((id) => findRecord(council, unhex(id)))),
  findCopied: (ids) => openReader(council).findOperations(ids).catch(() => []),  // the storage may fail
  getState: async () => (await withinSeconds(COPY_SECONDS, readCopy(council, "state")).catch(() => null)) ?? {},
  findCharter: (digest) => unlessAway(fetchCharter(council, digest)),
  findForeign: (id) => unlessAway(findForeign(council, id)),
  findNaming: (key) => unlessAway(findNaming(council, key)),
  findValue: (digest) => findValue(council, digest),
  onMissing(error) {
    if (error instanceof Away) throw error;
  },
  async describeEffect(effect, question) {
    const { describeEffect } = await importPart("effect_words").catch(() => Promise.reject(new Away()));
    return describeEffect(effect, this, question);
  },
  async findTierEntry(entry, entries) {
    return (await importPart("effect_words")).findTierEntry(this, entry, entries);
  },
});

// Return the wording of what a ballot decides, or null. Pages show texts and candidates themselves.
function describeDecision({ effect, question }, records) {
  return !effect || effect.kind === "elect" || (effect.kind === "adopt" && !effect.matter) ? null : records.describeEffect(effect, question);
}

async function readBallot(council, ballot) {
  const records = recordsOf(council), opening = await records.find(parseOperation(ballot)), { kind, body } = opening;
  insistMatches(kind === "ballot.open" || kind === "assembly.open");
  return { opening, title: readText(opening, body.title), wording: await describeDecision(body, records) };
}

// Return how a ballot's votes are sealed. That is checked again if the copy learns of other tellers while the page is open.
const sealings = new Map();
async function readSealing(council, opening) {
  if (!opening.body.hidden && !opening.body.secret?.length) return { hidden: false, secret: null };
  const records = recordsOf(council);
  const { epoch } = await records.getState();
  const name = [opening.id, epoch?.profile, epoch?.tellers.map(({ key }) => hex(key))].join();
  if (!sealings.has(name)) sealings.set(name, await loadSealing(council, opening, records));
  return sealings.get(name);
}

// Return `{sealing, title, wording}` for a ballot.
const loaded = new Map();
export async function loadBallot(council, ballot) {
  if (!loaded.has(ballot)) loaded.set(ballot, await readBallot(council, ballot));
  const { opening, title, wording } = loaded.get(ballot);
  return { sealing: await readSealing(council, opening), title, wording };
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
