// @ts-check
// The epochs since a ballot's own, from the copy and the server. Those that the copy lacks are verified, but not stored.
import { decode } from "../base/codec.js";
import { findEnclosed } from "../base/enclosure.js";
import { hex, parseOperation } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { postForBytes } from "../copy/byte_requests.js";
import { openReader } from "../copy/copy_reader.js";
import { followEpoch, readEnvelope, readFounding } from "../proofs/copy_epochs.js";
import { digestOf, Invalid } from "../proofs/proof_signatures.js";
import { unlessSilent } from "../sending/retries.js";
import { Away } from "../sending/submit_operation.js";

/**
 * @typedef {object} Epoch A verified epoch, as from `followEpoch`. Ids are in hexadecimal.
 * @property {number} number
 * @property {string} digest
 * @property {string} operation
 * @property {number} depth
 * @property {string | null} roll
 * @property {string} profile
 * @property {{ key: Bytes }[]} tellers
 * @property {boolean} isByMembers
 */

const UPDATE_SECONDS = 4;  // how long the server has for newer epochs, if the phone has the ballot's own

// Return `{epochs, rolls, head}` from the epoch with the number `first` on. head: the number of the server's latest.
/** @type {(council: string, first: number, signal?: AbortSignal) => Promise<{ epochs: Bytes[], rolls: any[], head: number }>} */
async function fetchEpochs(council, first, signal) {
  const bytes = findEnclosed("epochs");
  const /** @type {any} */ enclosed = bytes && decode(bytes);
  if (enclosed?.epochs[first - enclosed.first] || first > enclosed?.head) return { ...enclosed, epochs: enclosed.epochs.slice(first - enclosed.first) };
  return /** @type {any} */ (decode(await postForBytes(`/c/${council}/copy/epochs`, { first }, signal)));
}

// Append the server's next epochs to a list of consecutive ones, and return whether it may have more.
/** @type {(council: string, list: Epoch[], signal?: AbortSignal) => Promise<boolean>} */
async function appendEpochs(council, list, signal) {
  const id = parseOperation(council);
  // No record names the roll of epoch 0, so a list that ends there reads it from the founding again.
  const first = list.at(-1)?.number ? list[list.length - 1].number + 1 : 0;
  const { epochs, rolls, head } = await fetchEpochs(council, first, signal);
  const known = new Map();
  for (const roll of rolls) known.set(hex(await digestOf(roll)), roll);
  const operations = await Promise.all(epochs.map((bytes) => readEnvelope(bytes, hex(id))));
  if (!first && operations.length) {
    const { epoch, roll } = readFounding(operations[0], id);
    operations.shift();
    known.set(epoch.roll, roll);
    if (!list.length) list.push(epoch);
  }
  for (const operation of operations) {
    const last = list[list.length - 1];
    list.push((await followEpoch(last, operation, known.get(last.roll))).epoch);
  }
  return operations.length > 0 && list.at(-1)?.number !== head;
}

// Return the copy's epochs from the one with this digest on, or all if it has no such epoch.
/** @type {(council: string, digest: string) => Promise<Epoch[]>} */
async function listCopiedEpochs(council, digest) {
  const copy = openReader(council);
  const list = [];
  let { epoch } = await copy.getState().catch(() => ({}));  // without storage, begin at the founding
  while (epoch) {
    list.unshift(epoch);
    epoch = epoch.digest !== digest && (await copy.findEpoch(epoch.number - 1));
  }
  return list;
}

// The digest of an epoch -> what `listEpochsSince` has returned for it on this page. The copy may be behind that.
/** @type {Map<string, Epoch[]>} */
const listed = new Map();

// Return the epoch with this digest, and all later ones that the phone can get. People can vote offline, so it makes do
// with those that it has if the server is unreachable, or follows another branch.
/** @type {(council: string, digest: string) => Promise<Epoch[]>} */
export async function listEpochsSince(council, digest) {
  const copied = await listCopiedEpochs(council, digest);
  const earlier = listed.get(digest) ?? [];
  const list = (earlier.at(-1)?.number ?? -1) > (copied.at(-1)?.number ?? -1) ? [...earlier] : copied;
  const findStart = () => list.findIndex((epoch) => epoch.digest === digest);
  let hasMore = true;
  while (findStart() < 0) {
    insistMatches(hasMore);
    hasMore = await appendEpochs(council, list);
  }
  try {
    while (hasMore) hasMore = await unlessSilent(UPDATE_SECONDS, (signal) => appendEpochs(council, list, signal));
  } catch (error) {
    if (!(error instanceof Away || error instanceof Invalid)) throw error;
  }
  const epochs = list.slice(findStart());
  listed.set(digest, epochs);
  return epochs;
}
