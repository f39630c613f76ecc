// Sign votes and proxies, and queue them (docs/protocol.md, 10.1 and 17.1). To send several from one press, start them
// all at once: each is then stored without waiting for the hall's answer to another.
import { kept } from "../base/browser_storage.js";
import { hex, parseOperation } from "../base/ids.js";
import { readText } from "../proofs/proof_signatures.js";
import { buildCast, findSealing, loadBallot } from "./signed_ballots.js";
import { findRecord } from "../copy/signed_records.js";
import { Away, handIn, prepared } from "../sending/submit_operation.js";
import { followSigned, hasDraft, loadDraft, nextDraft, placeDraft, storeDraft } from "./vote_drafts.js";
import { confirmPlace, noteFailed, noteLatest } from "./vote_order.js";
import { findRefusal, listQueuedVotes, queueVote, sendPressed, sequenceName } from "./vote_queue.js";

// owner: here and below, the membership of someone whose proxy the member holds.
export const voteOf = (device, ballot, owner = null) => (owner ? `proxy ${ballot} ${hex(device.publicKey)} ${owner}` : `${ballot} ${hex(device.publicKey)}`);
export const hasQueuedVotes = async () => (await listQueuedVotes()).length > 0;
// Return the last queued vote for a ballot, if there is one.
export const unsent = async (device, ballot, owner) => (await listQueuedVotes(voteOf(device, ballot, owner))).at(-1);
export const refusal = async (device, ballot, owner) => (await findRefusal(voteOf(device, ballot, owner)))?.message;

async function addSealing(device, voter, voteData) {
  const { council, ballot, draft } = voteData;
  return { ...voteData, draft: { ...draft, ...(await findSealing(device, council, ballot, voter, draft)) } };
}

// Return the data needed to vote. Call this at the press, too. `enclosed` and `shown` are as for `loadDraft`.
// voter: the membership that votes, if it is not that of the phone's owner.
export async function ready(device, council, ballot, voter = null, enclosed = null, shown = null) {
  const sequence = { council, ballot, vote: voteOf(device, ballot), kind: "ballot.cast" };
  const source = { address: `/c/${council}/b/${ballot}/draft`, request: { choice: null, voter }, enclosed, shown };
  return addSealing(device, voter, await loadDraft(device, sequence, source));
}

// Return the data with which `cast` votes as a proxy.
export async function readyAsProxy(device, council, ballot, owner) {
  const sequence = { council, ballot, vote: voteOf(device, ballot, owner), kind: "proxy.cast" };
  return addSealing(device, owner, { ...(await loadDraft(device, sequence, { address: `/c/${council}/b/${ballot}/proxy/${owner}`, request: {} })), owner });
}

// Store the data needed to vote before the ballot's page is opened, since people can also vote on the home page.
export async function store(device, council, ballot, owner = null) {
  if (!(await hasDraft(voteOf(device, ballot, owner)))) await (owner ? readyAsProxy : ready)(device, council, ballot, owner).catch(() => {});  // the next visit tries again
}

// Sign one at a time, so that no two get the same revision, and only one sheet asks for consent.
let signing = Promise.resolve();
function inTurn(work) {
  const result = signing.then(work);
  signing = Promise.allSettled([result]);
  return result;
}

async function signRevision(device, vote, voteData, { kind, body, ...contents }) {
  const operation = await prepared(device, voteData.council, kind, body, confirmPlace(sequenceName(vote), voteData), contents);
  await noteLatest(sequenceName(vote), device, operation);
  return operation;
}

// build: returns `{kind, body, parts, texts}` for a draft. shown: the fields of a `QueuedVote` that pages show.
async function signAndSend(device, vote, earlier, build, shown) {
  const owner = hex(((await kept("device")) ?? device).publicKey);
  const [voteData, signed] = await inTurn(async () => {
    const current = await followSigned(vote, earlier), { id, bytes } = await signRevision(device, vote, current, await build(current.draft));
    const queued = { vote, revision: current.draft.revision, id, depth: current.at.depth, bytes, owner, ...shown };
    await queueVote(queued);
    // If this vote is refused, the next one still has to follow those before it.
    await hasDraft(vote).then((isStored) => isStored && storeDraft(vote, current)).catch(() => {});  // a phone may be full
    return [current, queued];
  });
  return { ...(await sendPressed(signed)), id: signed.id, next: nextDraft(voteData, { ...signed, id: hex(signed.id) }) };
}

// Sign a vote, store it, and send it. Return `{outcome, full}` as `sendPressed` does, its `id`, and the `next` vote's data.
// words: the choice as the phone shows it while the vote waits.
// reason: left out of a hidden or secret vote, which it would expose.
export async function cast(device, voteData, choice, words = "", reason = "") {
  // The hall cannot check this later: it takes every signed vote, since one may have waited offline.
  if (voteData.keyRefusal && ["yes", "agree"].includes(choice)) throw new Error(voteData.keyRefusal);
  const { council, ballot, owner, draft: { hidden, secret } } = voteData, isSealed = Boolean(hidden || secret), texts = reason && !isSealed ? [reason] : [];
  async function build(draft) {
    const { body, parts } = await buildCast(ballot, draft, choice);
    if (texts.length) body.reason = 0;
    if (owner) body.for = parseOperation(owner);
    return { kind: owner ? "proxy.cast" : "ballot.cast", body, parts, texts };
  }
  const shown = { words: secret ? "" : words, isSealed, title: (await loadBallot(council, ballot)).title, page: `/c/${council}/b/${ballot}` };
  return signAndSend(device, voteOf(device, ballot, owner), voteData, build, shown);
}

// to: the proxy's membership, or nothing to withdraw the appointment. offered: the page's `{replaces, needs}`.
async function draftAppointment(device, council, assembly, to, offered) {
  const vote = `proxy ${voteOf(device, assembly)}`, kind = "proxy.give", fields = { call: parseOperation(assembly), to: to ? parseOperation(to) : null };
  const build = ({ revision, replaces }) => ({ kind, body: { ...fields, revision, ...(replaces && { replaces: parseOperation(replaces) }) } });
  return { vote, build, voteData: await placeDraft(device, { council, ballot: assembly, vote, kind }, offered) };
}

// Appoint the member's proxy, and return the same as `cast`. It cannot be signed without a connection.
export async function appoint(device, council, assembly, to, offered) {
  const { vote, build, voteData } = await draftAppointment(device, council, assembly, to, offered), invitation = await findRecord(council, parseOperation(assembly));
  return signAndSend(device, vote, voteData, build, { words: "", title: readText(invitation, invitation.body.title), page: `/c/${council}/assembly/${assembly}` });
}

// Appoint a proxy with the key from a letter, and return the id. It is never queued, since it would arrive without the
// comment that says who entered it.
export async function appointByLetter(letter, council, assembly, to, offered) {
  const { vote, build, voteData } = await draftAppointment(letter, council, assembly, to, offered);
  const operation = await signRevision(letter, vote, voteData, build(voteData.draft));
  return handIn(council, operation).catch(async (error) => {
    if (!(error instanceof Away)) await noteFailed(vote, operation.id);
    throw error;
  });
}
