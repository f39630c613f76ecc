// Check that the batch which starts a federation does what its founder was shown, and nothing else. Nothing here needs
// a page.
import { decode } from "../base/codec.js";
import { nameMember, tellerOwners } from "../words/signed_names.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { isSame, readPart } from "../proofs/proof_signatures.js";

const hasSameItems = (first, second) => [...first].sort().join() === [...second].sort().join();

// Return the id of the council that an application in the log is from.
async function findApplicant(application, records) {
  const record = await records.find(application);
  insistMatches(record.kind === "seat.apply");
  return operationText(unhex((await parseEnvelope(readPart(record, record.body.founding))).id));
}

// Throw unless the effects accept the rescues, choose the tellers and seat the communes that are shown, in that order.
// shown: as in node/folkmoot/web/components/federation/start_overview.py. records: as in effect_formats.js.
export async function checkStart(effects, shown, records) {
  insistMatches(/^((charter )?(believe )+)?(tellers )?(seat )+$/.test(effects.map(({ kind }) => `${kind} `).join("")));
  const [charters, beliefs, [counting], seats] = ["charter", "believe", "tellers", "seat"].map((name) => effects.filter(({ kind }) => kind === name));
  const applications = seats.map(({ application }) => application);
  insistMatches(hasSameItems(await Promise.all(applications.map((id) => findApplicant(id, records))), shown.communes));
  insistMatches(hasSameItems(beliefs.map(({ epoch }) => hex(epoch)), shown.beliefs) && beliefs.every(({ seat }) => applications.map(hex).includes(hex(seat))));
  insistMatches((counting?.profile ?? "1") === shown.profile && hasSameItems((counting?.tellers ?? []).map(({ key, node }) => hex(key) + hex(node)), shown.tellers));
  // A council below its minimum size cannot accept a rescue, so that one rule may change.
  for (const { charter, replaces } of charters) {
    const before = await records.findCharter(replaces);
    insistMatches(before && isSame({ ...before, size: { ...before.size, min: 1 } }, charter));
  }
}

// Let the phone's question about the tellers name their communes. A key keeps its place if several applications list
// it, or if it only appears in the later parts of a long one.
export async function nameTellers(effects, records) {
  const owners = new Map();
  for (const { application } of effects.filter(({ kind }) => kind === "seat")) {
    const record = await records.find(application), founding = await parseEnvelope(readPart(record, record.body.founding));
    const decisions = decode(readPart(record, record.body.epochs)).flatMap(([epoch]) => decode(epoch).effects);
    const { tellers } = decisions.findLast(({ kind }) => kind === "tellers") ?? founding.body;
    for (const { key } of tellers) owners.set(hex(key), owners.has(hex(key)) ? null : await nameMember(application, records));
  }
  for (const [key, name] of owners) tellerOwners.set(key, name);
}
