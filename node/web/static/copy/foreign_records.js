// Fetch what a decision about another council refers to (node/web/pages/foreign_records.py). Each record is asked for
// by its hash, so the server can withhold it, but cannot change it.
import { decode, join } from "../base/codec.js";
import { openCopy, readBytes } from "./copy_requests.js";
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

// Return `records` (effect_words.js) with more lookups, each of which gives null for what the server does not supply:
//   findForeign(id)         an operation of a council above
//   findValue(digest)       a waiting effect, a charter, or a reviewer's `[subject, question]`
//   findMembership(person)  the membership of the person with this key
// council: the id of the member's own council, as text.
export function withForeign(records, council) {
  const replies = new Map();
  function ask(id) {
    if (!replies.has(hex(id))) replies.set(hex(id), readBytes(`/c/${council}/foreign/${operationText(id)}`).then((data) => decode(data)));
    return replies.get(hex(id));
  }
  return {
    ...records,
    async findForeign(id) {
      const reply = await ask(id);
      return reply.header ? verifyOperation(reply, id) : null;
    },
    async findValue(digest) {
      const { value = null } = await ask(digest);
      insist(value === null || isSame(await digestOf(value), digest));
      return value;
    },
    async findMembership(person) {
      const { roll } = await openCopy(council).getState().catch(() => ({}));  // a phone may have no storage
      const [listed] = roll?.find(([, key]) => isSame(key, person)) ?? [];
      if (listed) return listed;
      const { membership } = await ask(person);
      return membership && isSame((await records.find(membership)).body.person, person) ? membership : null;
    },
  };
}
