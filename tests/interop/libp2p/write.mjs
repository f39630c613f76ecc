// Signs operations (docs/protocol.md, chapters 2, 3 and 5). `seeds` has the secret keys `person`, `device` and `node`.

import { randomBytes } from "node:crypto";

import { hash, unhex } from "../client/bytes.mjs";
import { encode } from "../client/cbor.mjs";
import { DOMAINS, keyOf, sign } from "../client/keys.mjs";

/** Return the envelope of an operation whose only attachment is `text`. `deps` must be ascending. */
const signOperation = (seed, { council, depth, deps, kind, body, text }) => {
  const [salt, bytes] = [randomBytes(16), Buffer.from(text)];
  const header = encode([1, council, keyOf(seed), depth, deps, Date.now(), kind, body, [[0, hash(salt, bytes), bytes.length]]]);
  return encode([header, sign(seed, DOMAINS.OPERATION, header), [[salt, bytes]]]);
};

/** Return a request to join. The ticket's key signs it, and the applicant's three keys each sign a proof. */
export const signRequest = (seeds, { council, invitation, seed, depth }, name) => {
  const [person, device, node] = [seeds.person, seeds.device, seeds.node].map(keyOf);
  const enrolment = encode([invitation, person, device]);
  const body = {
    person,
    device,
    node,
    grant: sign(seeds.person, DOMAINS.ENROLMENT, enrolment),
    possession: sign(seeds.device, DOMAINS.POSSESSION, enrolment),
    node_possession: sign(seeds.node, DOMAINS.NODE, encode([invitation, node])),
    name: 0,
  };
  return signOperation(seed, { council, depth: depth + 1, deps: [invitation], kind: "council.request", body, text: name });
};

/** Return an operation that begins a talk. It builds on the latest epoch, at which the device must have standing. */
export const signTalk = (seeds, council, title) => {
  const deps = [...new Set([council.epochs.at(-1).operation, ...council.heads()])].slice(0, 64).sort();
  const depth = 1 + Math.max(...deps.map((id) => council.dag.get(id).depth));
  return signOperation(seeds.device, { council: unhex(council.id), depth, deps: deps.map(unhex), kind: "talk.open", body: { title: 0 }, text: title });
};
