// Groups among members: start one, ask more people, and join. form_actions.js passes these functions on.
import { decode, encode } from "./codec.js";
import { parseOperation, parsePerson, unhex } from "./ids.js";
import { insistMatches } from "./mismatch.js";
import { envelope } from "./operation.js";
import { possession } from "./proofs.js";
import { call, isUnanswered, place, say } from "./submit_operation.js";

// Found a group and choose its first members in one step. If the response is lost, the next press sends the same
// operations again.
let pending = null;
export async function startGroup({ path, council, device }, { me }, formData) {
  const request = { name: formData.get("name"), purpose: formData.get("purpose"), people: formData.getAll("people") };
  if (pending?.asked !== JSON.stringify(request)) {
    const { body, people } = await call(`${path}/groups/draft`, request);
    const time = Date.now() + (await place(council)).ahead;
    const founding = await envelope({ council: new Uint8Array(), author: device, depth: 0, deps: [], kind: "council.found", body: decode(unhex(body)), texts: [me], time });
    const next = (depth, deps, kind, fields) => envelope({ council: founding.id, author: device, depth, deps, kind, body: fields, time });
    // Each choice depends only on the founding operation. Otherwise, a person could join before the last one takes
    // effect.
    const choices = await Promise.all(people.map((person) => next(1, [founding.id], "council.choose", { person: parsePerson(person) })));
    const signed = [founding, ...choices, await next(2, choices.map(({ id }) => id), "merge", {})];
    pending = { asked: JSON.stringify(request), bytes: encode(signed.map(({ bytes }) => bytes)) };
  }
  try {
    const { council: founded } = await call(`${path}/groups`, pending.bytes, "application/cbor");
    return { go: `/c/${founded}/us` };
  } catch (error) {
    if (!isUnanswered(error)) pending = null;
    throw error;
  }
}

export async function askToJoin({ path, say }, { empty }, formData) {
  const people = formData.getAll("people");
  if (!people.length) throw new Error(empty);
  for (const person of people) await say("council.choose", { person: parsePerson(person) });
  return { go: `${path}/us` };
}

// Join with the key of this phone. Its owner has enrolled it in this council, and that signature is enough.
export async function joinGroup({ path, council, device }, { group, choice, depth, person, me }) {
  const { context, grant } = await call(`${path}/groups/grant`, {});
  const [chosen, owner] = [parseOperation(choice), parsePerson(person)];
  const body = { person: owner, device: device.publicKey, context: unhex(context), grant: unhex(grant), possession: await possession(device, owner, chosen), name: 0 };
  const time = Date.now() + (await place(council)).ahead;
  const operation = await envelope({ council: parseOperation(group), author: device, depth: Number(depth) + 1, deps: [chosen], kind: "council.accept", body, texts: [me], time });
  const { joined } = await call(`${path}/groups/join`, operation.bytes, "application/cbor");
  return joined ? { go: `/c/${group}` } : {};
}

// Enrol the computer to which the council is moving as a node of a group, so that it keeps a copy of the group.
export async function takeGroupAlong({ device }, { group, shown }) {
  const { node, possession, addresses } = await call(`/c/${group}/groups/along?shown=${shown}`, {});
  insistMatches(node === shown);
  await say(device, group, "node.enrol", { node: unhex(node), possession: unhex(possession), addresses });
  return {};
}

export const leaveGroupBehind = (_, { group }) => call(`/c/${group}/groups/behind`, {}).then(() => ({}));

export const refuseGroup = ({ path }, { choice }) => call(`${path}/groups/refuse`, { choice }).then(() => ({}));
