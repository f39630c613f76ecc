// Follow the epochs of a saved copy (saved_copy.js). The file has no rolls, so they are rebuilt from the effects, and
// compared with the signed digests.
import { compare, decode, encode } from "../base/codec.js";
import { followEpoch, readFounding } from "../proofs/copy_epochs.js";
import { hex, unhex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { KNOWN_RULES } from "../proofs/proof_certificate.js";
import { digestOf, insist, isSame, readPart } from "../proofs/proof_signatures.js";

// Anyone can sign an operation of any shape. Return null for those that cannot be read.
export const orNull = (read) => Promise.resolve().then(read).catch(() => null);
export const readRecord = (operation) => decode(readPart(operation, operation.body.record));
const byFirst = ([a], [b]) => compare(a, b);
const listNodes = ({ node, addresses } = {}) => (node ? [[node, addresses ?? []]] : []);

// The membership after the effects that were applied so far. All maps have hexadecimal keys.
class Roll {
  current = new Map();
  members = new Map();  // also former ones
  owners = new Map();  // device -> member
  firstKeys = new Map();  // a new key of a person -> the one with which they first joined
  shares = new Map();
  committees = new Map();

  constructor(copy) {
    this.copy = copy;
  }

  async admit(id, { person, device }, since) {
    const { body: request, deps } = this.copy.find(id) ?? {}, firstKey = this.firstKeys.get(hex(person)) ?? hex(person);
    const context = request && (request.context ?? unhex(deps[0] ?? ""));
    const member = { id, person, firstKey, since, devices: [], nodes: listNodes(request), isAbsent: false, enrolments: new Map() };
    insist(!this.members.has(hex(id)));
    for (const map of [this.current, this.members]) map.set(hex(id), member);
    this.enrol(member, device, id, !since || (isSame(request?.person, person) && (await isGranted({ id: context, person }, device, request))));
    member.devices = [device];
  }

  enrol(member, device, reason, isGranted) {
    const isNew = !this.owners.has(hex(device));
    if (isNew) this.owners.set(hex(device), member);
    if (!isGranted || !isNew) this.copy.warnings.add("devices");
    member.enrolments.set(hex(device), { device, operation: this.copy.find(reason), isGranted: isGranted && isNew });
  }

  async apply(effect, number) {
    const { kind, device, reason } = effect, member = effect.membership && this.members.get(hex(effect.membership)), body = this.copy.find(reason)?.body;
    if (kind === "admit") await this.admit(effect.membership, effect, number);
    else if (kind === "form" || kind === "reform") this.committees = new Map(this.committees).set(effect.committee, effect.members.map(hex));
    else if (kind === "shares") for (const [id, shares] of effect.shares) this.shares.set(hex(id), shares);
    else if (!member) return;
    else if (kind === "remove" || kind === "leave") this.current.delete(hex(member.id));
    else if (kind === "absent" || kind === "return") member.isAbsent = kind === "absent";
    else if (kind === "revoke-device") member.devices = member.devices.filter((other) => compare(other, device));
    else if (kind === "enrol-node" || kind === "revoke-node") {
      member.nodes = [...member.nodes.filter(([node]) => compare(node, effect.node)), ...(kind === "enrol-node" ? listNodes(body) : [])].sort(byFirst);
    } else if (kind === "rekey") {
      this.firstKeys.set(hex(effect.person), member.firstKey);
      Object.assign(member, { person: effect.person, devices: [device] });
      this.enrol(member, device, reason, true);  // the others grant it, which saved_decisions.js checks
    } else if (kind === "enrol-device" || kind === "enrol-program") {
      this.enrol(member, device, reason, await isGranted(member, device, body, kind === "enrol-program"));
      if (kind === "enrol-device") member.devices = [...member.devices, device].sort(compare);
    }
  }

  describe() {
    const members = [...this.current.values()].sort((a, b) => compare(a.id, b.id));
    const rows = members.map(({ id, person, since, devices, nodes, isAbsent }) => [id, person, since, devices, nodes, isAbsent]);
    return { rows, shares: members.map(({ id }) => this.shares.get(hex(id))), committees: this.committees };
  }
}

const isGranted = ({ id, person }, device, body, isProgram) =>
  orNull(() => verify(person, "enrolment", encode([id, person, device, ...(isProgram ? [body.kinds] : [])]), body.grant));

// Return the epoch after `last`, or undefined if there is none or the file does not show which one counts.
async function chooseNext(copy, last, candidates = []) {
  const signed = new Map();
  for (const operation of candidates) {
    const next = await orNull(() => followEpoch(last, operation, last.rows));
    if (next && !signed.has(next.epoch.digest)) signed.set(next.epoch.digest, { ...next.epoch, effects: next.effects, basis: readRecord(operation).basis });
  }
  const rivals = [...signed.values()], replacements = rivals.filter(({ isByMembers }) => isByMembers);
  if (rivals.length < 2) return rivals[0];
  copy.warnings.add(replacements.length === 1 ? "replaced" : "forked");
  return replacements.length === 1 ? replacements[0] : undefined;
}

// Return the `epochs` from the founding on, the `members` of all times, the `owners` of devices, and `hasSeats`.
// Each epoch also has its `effects`, the `rows` of its roll, their `shares`, its `committees`, and its charter as `rules`.
export async function followHistory(copy) {
  const founding = copy.find(copy.council), roll = new Roll(copy), following = new Map(), epochs = [];
  const keepCharter = async (charter) => copy.charters.set(hex(await digestOf(charter)), charter);
  let highest = 0, hasSeats = false;
  for (const operation of copy.list("council.epoch")) {
    const record = await orNull(() => readRecord(operation));
    if (!(record?.previous instanceof Uint8Array)) continue;
    if (!following.has(hex(record.previous))) following.set(hex(record.previous), []);
    following.get(hex(record.previous)).push(operation);
    if (Number.isInteger(record.number)) highest = Math.max(highest, record.number);
  }
  for (const { body } of [...copy.list("motion.move"), ...copy.list("ballot.open")]) if (body.effect?.charter) await keepCharter(body.effect.charter);
  await roll.admit(copy.council, { person: founding.body.person, device: founding.key }, 0);
  let epoch = { ...readFounding(founding, copy.council).epoch, effects: [], basis: [] }, rules = founding.body.charter;
  for (; epoch; epoch = await chooseNext(copy, epoch, following.get(epoch.digest))) {
    for (const effect of epoch.effects) await roll.apply(effect, epoch.number);
    if (!copy.charters.has(epoch.charter)) await keepCharter({ ...rules, tellers: epoch.profile });
    rules = copy.charters.get(epoch.charter) ?? rules;
    insist(rules.rules.every((name) => KNOWN_RULES.includes(name)), "newer");
    epochs.push(Object.assign(epoch, roll.describe(), { rules }));
    hasSeats ||= epoch.effects.some(({ kind }) => kind === "seat");
    if (epoch.number && !hasSeats && hex(await digestOf(epoch.rows)) !== epoch.roll) copy.warnings.add("roll");
    if (!epoch.basis.every((id) => copy.find(id))) copy.warnings.add("incomplete");
  }
  if (hasSeats) copy.warnings.add("seats");
  if (highest >= epochs.length && !copy.warnings.has("forked") && !copy.warnings.has("replaced")) copy.warnings.add("unsigned");
  // A device can sign before an epoch has enrolled it.
  for (const operation of [...copy.list("device.enrol"), ...copy.list("program.enrol")]) {
    const { membership, device } = operation.body, member = roll.members.get(copy.find(membership)?.id);
    if (!member || !(device instanceof Uint8Array) || member.enrolments.has(hex(device)) || !(await isGranted(member, device, operation.body, operation.kind === "program.enrol"))) continue;
    member.enrolments.set(hex(device), { device, operation, isGranted: true });
    if (!roll.owners.has(hex(device))) roll.owners.set(hex(device), member);
  }
  return { epochs, members: roll.members, owners: roll.owners, hasSeats };
}
