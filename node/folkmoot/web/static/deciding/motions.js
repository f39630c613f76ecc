// Members' decisions about each other and about their rules, and what they say about themselves, such as leaving or
// being away. form_actions.js passes these functions on.
import { agree } from "./agreement.js";
import { needsVote, voteOnAppointment } from "./appointments.js";
import { loadOwnKey } from "./further_council.js";
import { noteLeft } from "../keys/revoked_access.js";
import { revokeEverywhere } from "../keys/device_revocation.js";
import { decode } from "../base/codec.js";
import { chooseOffice } from "../voting/elections.js";
import { parseOperation, unhex } from "../base/ids.js";
import { person as personOf } from "../keys/person_key.js";
import { leaving } from "../keys/proofs.js";
import { checkMotion } from "./signing_plans.js";
import { call, checkAll, place, prepared, say as sayAs, sayAt } from "../sending/submit_operation.js";

async function move({ path, say }, effect, reason, needs = []) {
  const text = reason?.trim();
  const motion = await say("motion.move", { effect, ...(text && { reason: 0 }) }, { needs, texts: text ? [text] : [] });
  return { go: `${path}/m/${motion}` };
}

export const remove = (context, { membership }, formData) =>
  move(context, { kind: "remove", membership: parseOperation(membership) }, formData.get("reason"), [membership]);

export async function office(context, data, formData, form) {
  const name = chooseOffice(form, formData.get("task").trim().replace(/\s+/g, " "));
  const who = formData.getAll("who");
  if (!who.length && !JSON.parse(data.held).includes(name)) throw new Error("nobody");
  const effect = { kind: "office", office: name, members: who.map(parseOperation) };
  if (!needsVote(data, formData)) return move(context, effect);
  const names = [...form.querySelectorAll("[name=who]:checked")].map(({ dataset }) => dataset.name).join(", ");
  const title = data.title.replace("{role}", () => JSON.parse(data.known)[name] ?? name).replace("{names}", () => names);
  return voteOnAppointment(context, data, effect, title);
}

// Ask the page to show what would change.
export async function look(_, __, formData) {
  return { go: `${location.pathname}?${new URLSearchParams([...formData].map(([name, value]) => [name, value]))}` };
}

// Propose new keys for a member who lost both their phone and their recovery words. If another member has just proposed
// the same, assent to that motion instead.
export async function renew(context, { membership, person, device, grant, possession, replaces }) {
  const bytes = { membership, person, device, grant, possession, replaces };
  const effect = { kind: "rekey", ...Object.fromEntries(Object.entries(bytes).map(([name, value]) => [name, unhex(value)])) };
  return move(context, effect).catch(async (error) => {
    if (error.rule !== "renewal-open") throw error;
    await checkMotion(context.council, error.id, { kind: "rekey", membership: effect.membership, person: effect.person });
    await agree(context, { what: error.id });
    return { go: `${context.path}/m/${error.id}` };
  });
}

export async function letterAgain({ path }, { membership }) {
  const { digits } = await call(`${path}/letters/again`, { membership });
  return { go: `${path}/letters/${digits}` };
}

// Agree to each step of a seat's repair: [its motion or null, its effect in hex CBOR]. Each operation builds on the one
// before, so that no node has the last without the others.
export async function resumeSeat({ council, device, say }, { steps }) {
  const drafts = JSON.parse(steps).map(([motion, effect]) => (motion
    ? ["motion.assent", { motion: parseOperation(motion) }, { needs: [motion] }]
    : ["motion.move", { effect: decode(unhex(effect)) }, { needs: [] }]));
  await checkAll(device, council, drafts);
  let before = [];
  for (const [kind, body, { needs }] of drafts) before = [await say(kind, body, { needs: [...needs, ...before] })];
  return { go: location.pathname };
}

// --- about oneself ---

// Contact details are stored as a comment on the member's own membership that begins with ☎
// (node/folkmoot/views/messages/members/contact_details.py). The previous ones are erased, so that they can no longer be read.
export async function reach({ say }, { on, before, index }, formData, form) {
  const { value, defaultValue } = form.elements.reach, text = formData.get("reach").trim();
  if (value.trim() === defaultValue.trim()) throw new Error("idle");
  if (text) await say("comment.write", { on: parseOperation(on), text: 0 }, { needs: [on], texts: [`☎ ${text}`] });
  if (before) await say("talk.erase", { operation: parseOperation(before), attachments: [Number(index)] }, { needs: [before] });
}

// Record an absence. If it has a last day, also sign the return for the next morning, depending only on the absence;
// the hall publishes it at that time. Days are in the hall's time zone, since a traveller's may differ.
// groups: the ids of the member's other councils in which the absence is recorded too.
export async function away({ council, device, publish }, { groups }, formData) {
  const day = formData.get("until");
  const returnTime = day ? Date.parse(`${day}T06:00Z`) + 86400000 - document.getElementById("hours").dataset.east * 60000 : 0;
  if (day && returnTime <= (await place(council)).now) throw new Error("past");
  async function scheduleReturn(councilId, { id, depth }) {
    if (!day) return;
    const position = { deps: [id], depth: depth + 1, ahead: returnTime - Date.now() };
    const { bytes } = await prepared(device, councilId, "member.return", {}, position);
    await call(`/c/${councilId}/returning`, bytes, "application/cbor");
  }
  await scheduleReturn(council, await publish("member.absent", {}));
  for (const group of splitIds(groups)) {
    const at = await place(group);
    await scheduleReturn(group, { id: await sayAt(device, group, "member.absent", {}, at), depth: at.depth });
  }
}

const splitIds = (groups) => (groups ?? "").split(" ").filter(Boolean);

export async function back({ device, say }, { groups }) {
  await say("member.return", {});
  for (const group of splitIds(groups)) await sayAs(device, group, "member.return", {});
}

export async function lose({ device, path }, { lost }, formData) {
  await revokeEverywhere(device, await personOf(formData.get("words")), lost, !formData.has("keep"), path);
}

export async function removeNode({ say }, { node }) {
  await say("node.revoke", { node: unhex(node) });
}

// A farewell is a comment on the member's own membership that begins with 👋
// (node/folkmoot/views/messages/members/leaving_comments.py).
export async function leave({ council, say }, { membership, name, others, person: expected }, formData) {
  const person = await loadOwnKey(expected, formData);
  const membershipId = parseOperation(membership);
  const text = formData.get("text").trim();
  if (text) await say("comment.write", { on: membershipId, text: 0 }, { needs: [membership], texts: [`👋 ${text}`] });
  const grant = await leaving(person, parseOperation(council), membershipId);
  await say("member.leave", { grant });
  await noteLeft(council, membership, grant).catch(() => {});  // a phone may refuse to store anything
  await call("/done", {});
  return { go: `/left#${new URLSearchParams({ council: name, id: council, ...(others && { others }) })}` };
}
