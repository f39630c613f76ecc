// The revision, position and time of a member's next vote or proxy. The highest revision counts, and then the latest
// time (docs/protocol.md, 10.2), so a server that chose them could make an earlier vote count.
import { keep, kept, withinSeconds } from "../base/browser_storage.js";
import { decode } from "../base/codec.js";
import { openReader } from "../copy/copy_reader.js";
import { hex, operationText, parseOperation, unhex } from "../base/ids.js";
import { gettext } from "../base/phone_words.js";
import { insistMatches } from "../base/mismatch.js";
import { recordsOf } from "./signed_ballots.js";
import { Away, place } from "../sending/submit_operation.js";

export const MAX_DEPS = 64;

// Shared computers, and phones whose storage fails, only know what they have sent while the page is open.
const inMemory = new Map();
export const findSent = async (name) => inMemory.get(name) ?? (await kept(name).catch(() => null));

// Record the last operation of a sequence, without its answer. Results are checked against this too (copy_page.js).
export async function noteLatest(name, device, { id, bytes }) {
  const [, , , depth, , time, , { revision }] = decode(decode(bytes)[0]), sent = { id: hex(id), revision, depth, time, since: Date.now() };
  inMemory.set(name, sent);
  if (!device.until) await keep(name, sent).then(() => inMemory.delete(name), () => {});
}

// Record that the hall has refused an operation, so that the next one does not build on it.
export async function noteFailed(name, id) {
  const sent = await findSent(name), failed = { ...sent, failed: true };
  if (!sent || sent.id !== hex(id)) return;
  if (inMemory.has(name)) inMemory.set(name, failed);
  else await keep(name, failed).catch(() => inMemory.set(name, failed));
}

const summarise = ({ id, depth, time, body: { revision } }) => ({ id, depth, time, revision });

// Return what the copy knows: the `casts` from all present devices of this key's owner, and the keys of the `others`.
async function readCopy(council, ballot, key) {
  const copy = openReader(council), [state, index = []] = await copy.store.get(["state", `ballot ${ballot}`]);
  const rows = state?.roll?.map(([, , , devices]) => devices.map(hex)) ?? [], own = rows.find((devices) => devices.includes(key));
  const casts = await copy.findOperations(index.filter(([, author]) => (own ?? [key]).includes(author)).map(([id]) => id));
  return { casts: casts.map(summarise), others: own ? rows.filter((row) => row !== own).flat() : [] };
}
const COPY_SECONDS = 1;  // a long write can hold up the copy, and the storage may fail
export const findCopied = (device, council, ballot) =>
  withinSeconds(COPY_SECONDS, readCopy(council, hex(parseOperation(ballot)), hex(device.publicKey))).catch(() => ({ casts: [], others: [] }));

// Return whether this phone knows of no later vote of its owner, apart from one that the hall has just refused.
export async function isLatestVote(device, council, { time, body }) {
  const ballot = operationText(body.ballot), sent = await findSent(`cast ${ballot} ${hex(device.publicKey)}`);
  const { casts } = await findCopied(device, council, ballot), last = sent?.failed ? { revision: sent.revision - 1, time: 0 } : sent;
  const known = [last, ...casts.filter(({ id }) => id !== sent?.id)].filter(Boolean);
  return known.every((one) => one.revision < body.revision || (one.revision === body.revision && one.time <= time));
}

// Return `{revision, replaces, at, earliest, isBehind}` for the next operation of a sequence. `earliest` is its lowest
// time. `isBehind`: whether the hall has lost an earlier one that would count instead, if it turned up again.
// sequence: {name, kind, subject, needs}: the name for `noteLatest`, and the ids of the ballot or call, and of other deps.
//   Those include the member's last answers from all devices, for which the log's heads may have no room.
// named: the id of the operation to replace according to the server. It may come from a device that this one does not
//   know, so it is followed unless this phone knows a later one.
// enclosed: the position after that operation, if it came with the page.
export async function placeNext(device, council, { name, kind, subject, needs = [] }, named, enclosed = null) {
  const find = (id) => recordsOf(council).find(parseOperation(id)), opening = await find(subject), theirs = named ? await find(named) : null;
  const sent = await findSent(name), { casts, others } = await findCopied(device, council, subject), copied = kind === "ballot.cast" ? casts : [];
  insistMatches(!theirs || (theirs.kind === kind && hex(theirs.body.ballot ?? theirs.body.call) === opening.id && !others.includes(theirs.author)));
  const offered = theirs && summarise(theirs), known = [offered, sent, ...copied].filter(Boolean);
  const latest = known.reduce((best, one) => (one.revision > best.revision ? one : best), known[0] ?? null);
  async function follow(last) {
    const replaces = last && operationText(unhex(last.id)), revision = last ? last.revision + 1 : 0;
    const deps = [...new Set([subject, ...(last ? [replaces] : []), ...needs])].slice(0, MAX_DEPS);
    let at = await place(council, deps, last === offered ? enclosed : null);
    if (!deps.every((id) => at.deps.includes(id))) {
      const depths = await Promise.all(deps.map(async (id) => (id === replaces && last.depth) || (await find(id)).depth));
      at = { ...at, deps, depth: 1 + Math.max(...depths) };
    }
    const rivals = known.filter((one) => one === sent || one.revision === revision);
    const earliest = Math.max(Math.min(Number(opening.time), Date.now()), ...rivals.map(({ time }) => time + 1));  // the opener chose its time
    return { revision, replaces, at, earliest, isBehind: latest?.revision > revision };
  }
  if (latest === offered || sent?.failed) return follow(offered);
  return follow(latest).catch((error) => {
    if (error instanceof Away || !(error.status < 500)) throw error;
    return follow(offered);  // a hall that was restored from a backup lacks the latest one
  });
}

// Return the position with which to sign. If an earlier vote could count instead, the first press only throws a warning.
const warned = new Set();
export function confirmPlace(name, { at, earliest = 0, isBehind }) {
  if (isBehind && !warned.has(name)) {
    warned.add(name);
    throw new Error(gettext("The server no longer has your earlier answer, which could still count instead of this one. Tell the others. To send this one anyway, press again."));
  }
  return { ...at, ahead: Math.max(at.ahead, earliest - Date.now()) };
}
