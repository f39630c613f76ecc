// @ts-check
// The contents of votes: open ones, those hidden from everyone but the tellers until the close, and secret ones
// (docs/protocol.md, 10.1 and 17.1).
import { compare, encode, join } from "../base/codec.js";
import { parseOperation, parsePerson } from "../base/ids.js";

// Return the body and the parts of a `ballot.cast`. draft: the node's draft of this voter's next vote.
/** @type {Api["castOf"]} */
export async function castOf(ballot, draft, choice) {
  /** @type {Record<string, Value>} */
  const body = { ballot: parseOperation(ballot), revision: draft.revision, choice: draft.hidden || draft.secret ? null : choice };
  if (draft.replaces) body.replaces = parseOperation(draft.replaces);
  const parts = [];
  if (draft.hidden) {
    const encoded = encode(choice);
    const salt = crypto.getRandomValues(new Uint8Array(16));
    if (encoded.length > 384) throw new Error("long");
    const padded = join(salt, Uint8Array.of(encoded.length >> 8, encoded.length & 255), encoded, new Uint8Array(384 - encoded.length));
    const { seal } = await import("./hidden_vote.js");
    parts.push(encode(draft.tellers.map(parsePerson).sort(compare).map((teller) => [teller, seal(teller, padded)])));
    body.commitment = new Uint8Array(await crypto.subtle.digest("SHA-256", join(salt, encoded)));
    body.boxes = 0;
  }
  if (draft.secret) {
    const { seal } = await import("./secret_vote.js");
    parts.push(await seal(choice, draft.secret));
    body.sealed = 0;
  }
  return { body, parts };
}
