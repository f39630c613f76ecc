// A member founds or joins a further council in this hall, with the keys that she has.
import { decode } from "../base/codec.js";
import { operationText, parseOperation, personText, unhex } from "../base/ids.js";
import { createInvitation } from "../keys/invitations.js";
import { keyOf } from "../base/key.js";
import { envelope } from "../base/operation.js";
import { person, prepareEnd } from "../keys/person_key.js";
import { proofs } from "../keys/proofs.js";
import { call, isUnanswered, place, say } from "../sending/submit_operation.js";

export async function loadOwnKey(expected, formData) {
  const personKey = await person(formData.get("words"));
  if (personText(personKey.publicKey) !== expected) throw new Error("wrong");
  return personKey;
}

export async function signFounding(personKey, device, draft, name) {
  const { grant } = await proofs(personKey, device, unhex(draft.nonce));
  const body = { ...decode(unhex(draft.body)), person: personKey.publicKey, grant, name: 0 };
  return envelope({ council: new Uint8Array(), author: device, depth: 0, deps: [], kind: "council.found", body, texts: [name], time: draft.now });
}

// Found a council that continues this one, and invite its members. After a failure, the next press goes on with it.
let founding = null;
export async function foundSuccessor({ path, device }, { me, person: expected, members }, formData) {
  const personKey = await loadOwnKey(expected, formData), settings = { name: formData.get("name"), people: Number(formData.get("people")) };
  founding ??= await signFounding(personKey, device, await call(`${path}/continue/draft`, settings), me);
  await call(`${path}/continue/found`, founding.bytes, "application/cbor").catch((error) => {
    if (!isUnanswered(error)) founding = null;
    throw error;
  });
  await prepareEnd(personKey, device, founding.id, founding.id);
  const council = operationText(founding.id);
  await createInvitation({ path: `/c/${council}`, say: (...step) => say(device, council, ...step) }, Math.min(members, 50), 14);
  founding = null;
  return { go: `${path}/continue` };
}

export async function joinSuccessor({ path, council, device }, { successor, invitation, seed, depth, me, person: expected }, formData) {
  const personKey = await loadOwnKey(expected, formData), id = parseOperation(successor);
  const body = { person: personKey.publicKey, device: device.publicKey, name: 0, ...(await proofs(personKey, device, unhex(invitation))) };
  const request = await envelope({
    council: id, author: await keyOf(unhex(seed)), depth: Number(depth) + 1, deps: [unhex(invitation)], kind: "council.request",
    body, texts: [me], time: (await place(council)).now,
  });
  const reply = await call("/operations", request.bytes, "application/cbor");
  if (reply.state !== "accepted" || reply.without_effect) throw new Error(reply.message ?? reply.without_effect ?? reply.rule);
  await prepareEnd(personKey, device, id, parseOperation(reply.id));
  return { go: `${path}/continue` };
}
