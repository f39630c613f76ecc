// Fetch what a decision about another council refers to (node/folkmoot/web/pages/foreign_records.py). Each record is asked for
// by its hash, so the server can withhold it, but cannot change it.
import { decode, join } from "../base/codec.js";
import { readBytes } from "./byte_requests.js";
import { hex, operationText } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { digestOf, insist, isSame } from "../proofs/proof_signatures.js";

async function verifyOperation({ header, contents }, id) {
  const [, council, , , , time, kind, body, described] = decode(header);
  insist(isSame(await hash(header), id) && contents.length === described.length);
  for (const [index, [, digest, size]] of described.entries()) {
    if (contents[index] === null) continue;
    const [salt, data] = contents[index];
    insist(salt instanceof Uint8Array && data instanceof Uint8Array && data.length === size && isSame(await hash(join(salt, data)), digest));
  }
  return { id: hex(id), council: hex(council) || hex(id), time, kind, body, described, contents };
}

const fetchReply = async (council, id) => decode(await readBytes(`/c/${council}/foreign/${operationText(id)}`));

// Return an operation of a council above, or null. council: the id of the member's own council, as text.
export async function findForeign(council, id) {
  const reply = await fetchReply(council, id);
  return reply.header ? verifyOperation(reply, id) : null;
}

// Return the id of an operation of the member's own council that names this person, device or parent, or undefined.
// This is only a hint: the caller has to check that operation.
export const findNaming = async (council, key) => (await fetchReply(council, key)).naming;

// Return the value with this digest, such as a reviewer's `[subject, question]`, or null.
export async function findValue(council, digest) {
  const { value = null } = await fetchReply(council, digest);
  insist(value === null || isSame(await digestOf(value), digest));
  return value;
}
