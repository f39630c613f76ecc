// Find the names of members and communes in signed records. records: as in effect_formats.js.
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { personText } from "../base/ids.js";
import { insist, readPart, readText } from "../proofs/proof_signatures.js";

const MAX_NAME_LENGTH = 60;
export const shortenName = (name) => [...name.trim().replace(/\s+/g, " ")].slice(0, MAX_NAME_LENGTH).join("");
export const shortenKey = (key) => `${personText(key).slice(8, 16)}…${personText(key).slice(-4)}`;

// Return the name under which a person or a council asked to join, or a short form of the key if it was erased.
export async function nameMember(membership, records) {
  const joining = await records.find(membership), { kind, body } = joining;
  if (kind === "seat.apply") return shortenName((await parseEnvelope(readPart(joining, body.founding))).body.charter.name);
  insist(["council.found", "council.request", "council.accept"].includes(kind));
  return shortenName(readText(joining, body.name) ?? "") || shortenKey(body.person);
}

// Return the membership of a person's or a device's key, or undefined. A key that is not on the phone's roll has to be
// the one with which that member joined.
export async function findMembership(key, records) {
  const isKey = (other) => other && personText(other) === personText(key);
  const listed = (await records.getState()).roll?.find(([, person, , devices]) => [person, ...devices].some(isKey));
  if (listed) return listed[0];
  const id = await records.findNaming?.(key), joining = id && (await records.find(id));
  return joining && [joining.body.person, joining.body.device ?? joining.key].some(isKey) ? id : undefined;
}

// A teller's key in hexadecimal -> the commune whose signed records list it, where a script has looked that up.
export const tellerOwners = new Map();
