// @ts-check
// Signed votes and proxies, stored until the hall has accepted or refused them. Unlike in the outbox, nothing is
// replaced, since a revision needs the one before it, and everyone's are sent, since several people may vote here.
import { change, forget, keep, kept, listEntries } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { gettext } from "../base/phone_words.js";
import { createRetries, unlessSilent } from "../sending/retries.js";
import { noteSent } from "../sending/sent_operations.js";
import { call } from "../sending/submit_operation.js";
import { noteFailed } from "./vote_order.js";

/**
 * @typedef {object} QueuedVote Those of earlier releases have only the fields up to `words`.
 * @property {string} vote the sequence of revisions: "BALLOT KEY", "proxy BALLOT KEY MEMBER" or "proxy ASSEMBLY KEY"
 * @property {number} revision
 * @property {Bytes} id
 * @property {number} depth
 * @property {Bytes} bytes
 * @property {string} words the choice; empty if it is secret
 * @property {boolean} [isSealed] whether it is hidden or secret
 * @property {string} [owner] the key of this browser's user, who may have helped someone else to vote
 * @property {string} [title] that of the ballot or assembly
 * @property {string} [page] its address
 *
 * @typedef {QueuedVote & { message: string, isTold?: boolean }} RefusedVote
 * @typedef {{ state: string, message?: string, without_effect?: string }} Outcome "waiting" if it is still queued
 */

const PREFIX = "vote ", REFUSED = "refused ";
/** @type {(signed: QueuedVote) => string} */
const nameOf = ({ vote, revision }) => `${PREFIX}${vote} ${String(revision).padStart(6, "0")}`;
/** Return the name under which vote_order.js records a sequence. @param {string} vote */
export const sequenceName = (vote) => (vote.startsWith("proxy ") ? vote : `cast ${vote}`);

/** What a phone with full storage keeps only while the page is open. @type {Map<string, any>} */
const inMemory = new Map();
/** @type {(prefix: string) => Promise<any[]>} */
const listRecords = async (prefix) =>
  [...(await listEntries(prefix)), ...inMemory].filter(([name]) => name.startsWith(prefix)).sort(([a], [b]) => (a < b ? -1 : 1)).map(([, record]) => record);
/** @param {string} name */
const removeRecord = async (name) => inMemory.delete(name) || forget(name);

/** Return the revisions of one sequence, or of all, oldest first. @type {(vote?: string) => Promise<QueuedVote[]>} */
export const listQueuedVotes = (vote) => listRecords(vote ? `${PREFIX}${vote} ` : PREFIX);

// Return the last refusal in a sequence. It is kept until there is another vote, since any page may have got it.
/** @type {(vote: string) => Promise<Partial<RefusedVote> | undefined>} */
export async function findRefusal(vote) {
  const stored = inMemory.get(REFUSED + vote) ?? (await kept(REFUSED + vote));
  return typeof stored === "string" ? { message: stored } : stored;  // as earlier releases stored it
}

/** Record that the voter has seen a refusal. @param {string} vote */
export const markTold = async (vote) =>
  inMemory.delete(REFUSED + vote) || change(REFUSED + vote, (/** @type {RefusedVote} */ stored) => ({ ...stored, isTold: true })).catch(() => forget(REFUSED + vote));

/** @type {(signed: QueuedVote, message: string) => Promise<void>} */
async function noteRefusal(signed, message) {
  const name = REFUSED + signed.vote, refused = { ...signed, bytes: null, message };
  await noteFailed(sequenceName(signed.vote), signed.id);
  const update = (/** @type {RefusedVote} */ stored) => (stored.revision >= signed.revision ? stored : refused);  // two pages may have sent it
  await change(name, update, refused).catch(() => inMemory.set(name, refused));
}

const REFUSAL_STATUSES = [400, 413];
const ANSWER_SECONDS = 20, SLOWEST_BYTES_PER_SECOND = 2000, LONGEST_PAUSE_MS = 30000;

// Send one vote. It stays queued if the hall is unreachable, fails, or does not recognise this phone at the moment.
/** @type {(signed: QueuedVote) => Promise<Outcome>} */
async function sendVote(signed) {
  const { vote, bytes } = signed, seconds = ANSWER_SECONDS + Math.floor(bytes.length / SLOWEST_BYTES_PER_SECOND);
  const outcome = await unlessSilent(seconds, (signal) => call("/operations", bytes, "application/cbor", "POST", { signal })).then(
    // The hall lacks something that the vote builds on. Left in the queue, it could hold up every later answer.
    (reply) => (reply.state === "waiting" ? { state: "refused", message: gettext("The server lacks an earlier entry that this answer depends on. Answer again.") } : reply),
    (error) => (REFUSAL_STATUSES.includes(error.status) ? { state: "refused", message: error.message } : { state: "waiting" }),
  );
  if (outcome.state === "waiting") return outcome;
  if (outcome.state === "refused" || outcome.without_effect) await noteRefusal(signed, outcome.message ?? outcome.without_effect);
  else {
    await noteSent([bytes]).catch(() => {});  // a phone may refuse to store anything
    if (((await findRefusal(vote))?.revision ?? 0) <= signed.revision) await removeRecord(REFUSED + vote);
  }
  await removeRecord(nameOf(signed));
  return outcome;
}

/** Return the outcome of the last revision that was tried. @param {string} vote */
async function sendSequence(vote) {
  /** @type {Outcome} */
  let outcome = { state: "known" };  // another page has sent it
  for (const signed of await listQueuedVotes(vote)) {
    outcome = await sendVote(signed);
    if (outcome.state === "waiting") break;
  }
  return outcome;
}

/** @type {() => Promise<Record<string, Outcome>>} */
async function sendAll() {
  const votes = new Set((await listQueuedVotes()).map(({ vote }) => vote));
  return Object.fromEntries(await Promise.all([...votes].map(async (vote) => [vote, await sendSequence(vote)])));
}
/** @param {Outcome} outcome */
const isWaiting = ({ state }) => state === "waiting";

// Has the event "queued" if a press leaves a vote in the queue, and "settled" if one has left it in the background.
export const voteNews = new EventTarget();
const retries = createRetries(async () => {
  const outcomes = Object.values(await sendAll()), isComplete = !outcomes.some(isWaiting);
  if (isComplete || !outcomes.every(isWaiting)) voteNews.dispatchEvent(new Event("settled"));
  return isComplete;
}, LONGEST_PAUSE_MS);

// Send all queued votes, and return the outcome for each sequence. What is left is tried again in the background.
export async function send() {
  const outcomes = await sendAll();
  if (Object.values(outcomes).some(isWaiting)) retries.soon();
  return outcomes;
}

/** The votes whose form waits for the outcome, and will show it. @type {Set<string>} */
const awaited = new Set();

// Store a vote that was just signed, for `sendPressed`.
/** @param {QueuedVote} signed */
export async function queueVote(signed) {
  awaited.add(nameOf(signed));
  await removeRecord(REFUSED + signed.vote).then(() => keep(nameOf(signed), signed)).catch(() => inMemory.set(nameOf(signed), signed));
}

// Return `{outcome, full}`: the outcome of a vote's first attempt, and whether it is lost if this page is closed.
/** @param {QueuedVote} signed */
export async function sendPressed(signed) {
  /** @type {Outcome} */
  let outcome = { state: "waiting" };
  try {
    outcome = await sendSequence(signed.vote);
    const refused = await findRefusal(signed.vote);
    if (refused?.id && hex(refused.id) === hex(signed.id)) {
      outcome = { state: "refused", message: refused.message };
      await markTold(signed.vote);
    }
    return { outcome, full: inMemory.has(nameOf(signed)) };
  } finally {
    awaited.delete(nameOf(signed));
    if (isWaiting(outcome)) {
      retries.soon();
      voteNews.dispatchEvent(new Event("queued"));
    }
  }
}

// Return the last vote of each sequence that a user of this browser has to know about: it is queued, or it has a
// `message` with a refusal that they have not seen.
/** @type {(owner: { publicKey: Bytes }) => Promise<(QueuedVote & { message?: string })[]>} */
export async function listUnsentVotes({ publicKey }) {
  const queued = await listQueuedVotes(), refused = (await listRecords(REFUSED)).filter(({ vote, isTold }) => vote && !isTold);
  const latest = new Map([...refused, ...queued].map((one) => [one.vote, one]));
  return [...latest.values()].filter((one) => (one.owner ?? one.vote).endsWith(hex(publicKey)) && !awaited.has(nameOf(one)));
}
