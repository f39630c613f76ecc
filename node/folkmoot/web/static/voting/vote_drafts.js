// @ts-check
// The data with which the next vote or proxy is signed. It is stored, so that people who have seen a ballot can still
// vote while the hall is offline.
import { forget, keepIfSignedIn, kept, names } from "../base/browser_storage.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { isTemporary, unlessSilent } from "../sending/retries.js";
import { listFoundRecords, restoreRecords } from "../copy/signed_records.js";
import { call } from "../sending/submit_operation.js";
import { OUT_OF_TERM } from "./ballot_term.js";
import { loadBallot } from "./signed_ballots.js";
import { findCopied, findSent, MAX_DEPS, placeNext } from "./vote_order.js";
import { listQueuedVotes, sequenceName } from "./vote_queue.js";

/**
 * @typedef {object} VoteData
 * @property {string} council
 * @property {string} ballot its id, or that of the assembly for which a proxy is appointed
 * @property {any} draft `revision`, `replaces`, and how to seal the vote
 * @property {{ deps: string[], depth: number }} at the position in the log
 * @property {boolean} [isBehind] see `placeNext`
 * @property {string} [offered] what the hall's draft built on
 * @property {string} [lastSigned] the id of this phone's last revision when the data was made, in hexadecimal
 * @property {string | null} [keyRefusal] why no yes may be signed, such as that a proposed teller's computer reports another key
 *
 * @typedef {{ publicKey: Bytes, until?: number }} Voter
 */

// Return the data for the vote after this one, whether it has arrived or not. Two votes with the same revision would
// contradict each other.
/** @type {(voteData: VoteData, last: { revision: number, id: string, depth: number }) => VoteData} */
export function nextDraft(voteData, { revision, id, depth }) {
  const { at, draft, ballot } = voteData, replaces = operationText(unhex(id)), deps = [...new Set([...at.deps, replaces])];
  const position = deps.length > MAX_DEPS ? { deps: [ballot, replaces], depth: depth + 1 } : { deps, depth: Math.max(at.depth, depth + 1) };
  return { ...voteData, isBehind: false, at: { ...at, ...position }, draft: revision < draft.revision ? draft : { ...draft, revision: revision + 1, replaces } };
}

// Return data that also follows what this phone has queued, or has signed since the data was made.
/** @type {(vote: string, voteData: VoteData) => Promise<VoteData>} */
export async function followSigned(vote, voteData) {
  const queued = (await listQueuedVotes(vote)).at(-1), sent = await findSent(sequenceName(vote));
  const last = queued ? { ...queued, id: hex(queued.id) } : sent && !sent.failed && sent.id !== voteData.lastSigned && sent;
  return last ? nextDraft(voteData, last) : voteData;
}

// Return the data for the next operation of a sequence. `offered` and `position` are the hall's, as for `placeNext`.
/** @type {(device: Voter, sequence: { council: string, ballot: string, vote: string, kind: string }, offered: any, position?: any) => Promise<VoteData>} */
export async function placeDraft(device, { council, ballot, vote, kind }, offered, position = null) {
  // A queued vote may arrive just after the hall has said that it lacks it, so it never counts as seen.
  const name = sequenceName(vote), sent = await findSent(name), lastSigned = (await listQueuedVotes(vote)).length ? undefined : sent?.id;
  const sequence = /** @type {any} */ ({ name, kind, subject: ballot, needs: listNeeds(offered) });
  const { revision, replaces, ...placed } = await unlessSilent(PLACE_SECONDS, () => placeNext(device, council, sequence, offered.replaces, position));
  return { council, ballot, draft: { secret: offered.secret, revision, replaces }, ...placed, offered: sequence.needs.join(), lastSigned, keyRefusal: offered.key_refusal };
}
/** @type {(offered: { given?: string, replaces?: string, needs?: string[] }) => unknown[]} */
const listNeeds = ({ given, replaces, needs = [] }) => [given, replaces, ...needs].filter(Boolean);

// How long the hall has for a draft if the phone has an earlier one, and for anything else. On a slow connection, the
// time that this page took is added, since no draft would ever be in time.
const [pageTiming] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
const FALLBACK_SECONDS = 2 + Math.min(5, Math.floor((pageTiming?.responseEnd ?? 0) / 1000)), PLACE_SECONDS = 30;

// Fetch the data for a vote, since another device may have voted unnoticed. Fall back on earlier data if the hall is slow.
// address, request: where and how to ask for the draft.
// enclosed: the hall's `{draft, position}`, if they came with the page.
// shown: the data with which the page was prepared. It is kept if it is current, which saves a round trip.
/** @type {(device: Voter, sequence: Parameters<typeof placeDraft>[1], source: { address: string, request: any, enclosed?: any, shown?: VoteData }) => Promise<VoteData>} */
export async function loadDraft(device, sequence, { address, request, enclosed, shown }) {
  const { council, ballot, vote, kind } = sequence, { records, ...stored } = (await kept(`asked ${vote}`).catch(() => null)) ?? {};  // the storage may fail
  const earlier = stored.draft ? stored : shown;
  let keyRefusal = shown?.keyRefusal ?? earlier?.keyRefusal;
  async function fetchData() {
    const offered = enclosed?.draft ?? (await unlessSilent(earlier ? FALLBACK_SECONDS : PLACE_SECONDS, (signal) => call(address, request, undefined, "POST", { signal })));
    keyRefusal = offered.key_refusal;  // this holds even if a later step fails, and the earlier data is used
    const isCurrent = shown?.offered === listNeeds(offered).join() && shown.draft.replaces === offered.replaces && shown.keyRefusal === keyRefusal;
    if (isCurrent && !(await findLaterVote(shown))) return shown;
    const voteData = await placeDraft(device, sequence, offered, enclosed?.position);
    await unlessSilent(PLACE_SECONDS, () => loadBallot(council, ballot));
    if (!request.voter && !device.until) await storeDraft(vote, voteData).then(deleteExpired).catch(() => {});  // a phone may refuse to store anything
    return voteData;
  }
  /** @param {VoteData} voteData */
  async function findLaterVote({ draft }) {
    const /** @type {any[]} */ casts = kind === "ballot.cast" ? (await findCopied(device, council, ballot)).casts : [];
    return casts.filter(({ revision }) => revision >= draft.revision).sort((a, b) => b.revision - a.revision)[0];
  }
  const loaded = await fetchData().catch(async (error) => {
    // The copy may not know yet what the hall or newer epochs have shown.
    if (error.rule === OUT_OF_TERM) await forget(`asked ${vote}`).catch(() => {});  // the storage may fail
    if (!earlier || !isTemporary(error)) throw error;
    restoreRecords(records);
    const later = !earlier.isBehind && (await findLaterVote(earlier));
    return later ? nextDraft(earlier, later) : earlier;
  });
  return followSigned(vote, { ...loaded, keyRefusal });
}

/** @type {(vote: string, voteData: VoteData) => Promise<unknown>} */
export const storeDraft = (vote, voteData) => keepIfSignedIn(`asked ${vote}`, { ...voteData, records: listFoundRecords(), since: Date.now() });
/** @param {string} vote */
export const hasDraft = async (vote) => Boolean((await kept(`asked ${vote}`))?.records);

// Stored data is deleted after this time. By then the ballot has closed, or the data can be fetched again.
const MAX_AGE_MS = 60 * 86400000;
async function deleteExpired() {
  for (const name of await names()) {
    const stored = /^(asked|cast|proxy) /.test(name) && (await kept(name));
    if (stored && !(Date.now() - stored.since < MAX_AGE_MS)) await forget(name);
  }
}
