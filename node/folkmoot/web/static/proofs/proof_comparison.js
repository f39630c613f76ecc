// Ask a member's own server how a checked file compares with its records (node/folkmoot/views/queries/comparisons.py). The
// request has the names of the file's councils, ids and digests, but no text, result or vote.
import { decode } from "../base/codec.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { hash } from "../base/operation.js";

const STYLES = { followed: "plain", unknown: "plain" };
const isConfirmedOwn = ({ verdict, joined }) => verdict === "yours" || (verdict === "followed" && joined);
const claimResult = (record, digest) => ({ ballot: operationText(record.ballot), record: digest, epoch: record.epoch, tellers: hex(record.tellers) });

function claimVotes(council, name, votes, epochs) {
  return {
    council: operationText(council),
    name: `${name}`,
    epochs: [...epochs, ...votes.map(({ record }) => ({ number: record.epoch, digest: hex(record.epoch_digest ?? []) }))],
    results: votes.map(({ record, digest }) => claimResult(record, hex(digest))),
  };
}

function claimStep({ council, name, vote, seat, epochs }) {
  const claims = claimVotes(council, name, vote ? [vote] : [], epochs.slice(1).map(({ number, digest }) => ({ number, digest: hex(digest) })));
  return { ...claims, motions: !vote && !seat.isLead && !seat.isTally && seat.effect.reason ? [operationText(seat.effect.reason)] : [] };
}

// Return what a proof claims about each of its councils. proof: from `checkFile`.
export async function listProofClaims({ steps, votes, epochs = [] }) {
  if (steps) return steps.map(claimStep);
  const claimed = await Promise.all(epochs.map(async ([data]) => ({ number: decode(data).number, digest: hex(await hash(data)) })));
  return [claimVotes(votes[0].record.council, votes[0].name, votes, claimed)];
}

// The same for a copy from `readSavedCopy`.
export function listCopyClaims({ council, epochs, results, operations }) {
  const followed = new Set([...operations.values()].flatMap(({ deps }) => deps));
  return [{
    council: operationText(council),
    name: `${epochs.at(-1).rules.name}`,
    epochs: epochs.slice(1).map(({ number, digest }) => ({ number, digest })),
    results: [...results.values()].map(({ record, digest }) => claimResult(record, digest)),
    heads: [...operations.keys()].filter((id) => !followed.has(id)).map((id) => operationText(unhex(id))),
  }];
}

function describeComparison(council) {
  const [first, ...rest] = council.sentences;
  const style = isConfirmedOwn(council) ? "title" : STYLES[council.verdict];
  return [[style ?? "warning", first], ...rest.map((text) => ["plain", text])];
}

// Return the `lines` of the comparison, and `isOwn`: whether the reader's councils and their federations have all that the file claims.
// texts: the page's sentences, with the address to ask as `comparisons` if a member is signed in.
// listClaims: returns the file's claims.
export async function compareClaims(texts, listClaims) {
  if (!texts.comparisons) return { lines: [], isOwn: false };
  try {
    const body = JSON.stringify(await listClaims());
    const response = await fetch(texts.comparisons, { method: "POST", headers: { "content-type": "application/json" }, body, redirect: "error" });
    const councils = await response.json();
    return { lines: councils.flatMap(describeComparison), isOwn: councils.every(isConfirmedOwn) };
  } catch {
    return { lines: [["warning", texts.uncompared]], isOwn: false };
  }
}
