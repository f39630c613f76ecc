// After a restore, a phone signs its lost operations again without a press, with ids that the server names. They must
// still mean the same.
import { compare, decode, encode } from "../base/codec.js";
import { isId } from "../proofs/copy_epochs.js";
import { operationText } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { fetchUnlessStalled } from "./stalled_requests.js";

// Return the header of an operation, or null if the server does not supply the one with this hash.
async function fetchHeader(council, id) {
  const response = await fetchUnlessStalled(`/c/${council}/signed/${operationText(id)}`), bytes = new Uint8Array(await response.arrayBuffer());
  if (!response.ok) throw new Error(response.statusText);  // the next page tries again
  const [header] = bytes.length ? decode(bytes) : [];
  return header && !compare(await hash(header), id) ? decode(header) : null;
}

// Return whether two operations differ only in their position in the log, and in ids for which the same holds.
async function isRepetition(council, ...ids) {
  const headers = await Promise.all(ids.map((id) => fetchHeader(council, id)));
  if (headers.includes(null)) return false;
  const [old, next] = headers.map(([, where, author, , , time, kind, body, described]) => ({ fixed: encode([where, author, time, kind, described]), body }));
  return !compare(old.fixed, next.fixed) && meansSame(council, old.body, next.body);
}

// Return whether two bodies are equal, except for the ids of operations that their authors have signed again.
export async function meansSame(council, old, next) {
  if (!compare(encode(old), encode(next))) return true;
  if (isId(old) && isId(next)) return isRepetition(council, old, next);
  const hasFields = (value) => value && typeof value === "object" && !(value instanceof Uint8Array);
  if (!hasFields(old) || !hasFields(next) || Object.keys(old).join() !== Object.keys(next).join()) return false;
  return (await Promise.all(Object.keys(old).map((name) => meansSame(council, old[name], next[name])))).every(Boolean);
}
