// A phone's side of a rescue (node/folkmoot/web/rescue_exchange.py): deliver its copy to a server, and sign the replacement that
// makes that server the teller. docs/spec/rescue.md has the rules. Nothing here needs a page or changes the copy.
//
// Failures are errors whose message names a sentence of the rescue page, such as `rescue-large`.
import { decode, encode } from "../base/codec.js";
import { CopyChange } from "../copy/copy_change.js";
import { countMembers, countTwoThirds, isId, listValidSigners, parseEnvelope } from "../proofs/copy_epochs.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { sign, verify } from "../base/key.js";
import { envelope, hash } from "../base/operation.js";
import { insist, readPart } from "../proofs/proof_signatures.js";

export const WEEK_MS = 7 * 86400000;
const UPLOAD_BYTES = 256 * 1024, MAX_PROOF_BYTES = 900000, MAX_INLINE_BYTES = 65536, ASKED_AT_ONCE = 2000;
const REMOVALS = ["remove", "leave", "rekey", "revoke-device", "revoke-node"];
const FALSE_REPLY = "rescue-false";
const pack = ({ header, signature, contents }, keeps = () => false) => encode([header, signature, contents.map((content, index) => (content?.[0].length && !keeps(index) ? null : content))]);
// Return null if reading a server's reply fails.
const attempt = (read) => Promise.resolve().then(read).catch(() => null);
const decodeText = (content) => (content ? new TextDecoder().decode(content[1]) : null);

// Return the text to which a field of an operation's body refers, or null if the copy lacks it.
export async function findText(copy, id, field) {
  const [operation] = await copy.findOperations([id]);
  return decodeText(operation?.contents[operation.body[field]]);
}

export class RescueClient {
  // copy: a `CouncilCopy`. device: this phone's key.
  // server: {origin, post}, where `post(route, bytes)` returns the bytes of the reply.
  // memory: {get, set} for what this phone has signed.
  // secret: that of the link for the first upload.
  // isOldServerBack: only if the server has another address than the old one. It also updates the copy.
  constructor({ copy, device, server, memory, secret = "", isOldServerBack = null, now = Date.now }) {
    Object.assign(this, { copy, device, server, memory, secret, isOldServerBack, now, followed: new Map(), replacement: null, hasAnswered: false, key: hex(device.publicKey), council: parseOperation(copy.store.council) });
  }

  // Deliver the operations that the server lacks, without attachments, and return how things are:
  //   stage     `signing`; `restored` or `here` if the server has the council; `moved` instead at another address, once
  //             this phone has verified the `replacement`; `conflict` if the server has another history than this phone;
  //             `ahead` if it lacks epochs that this phone cannot deliver; `unlisted` if this phone is not on its roll;
  //             `outdated` if too few of the members whom this phone knows have signed the replacement, which it
  //             can still sign
  //   signed, needed, members, hasSigned, until
  //   again     how many members have to sign again, since a newer epoch has arrived. `isAskedAgain` if this phone's
  //             owner is one of them, and `hasBroughtNewer` if this phone delivered it.
  //   lapsing   the ballots that have to be asked again, in hexadecimal
  //   newest    the latest decision that the server has, as {time, title}, or null. The title is null if the copy lacks it.
  async deliver() {
    const isBack = await this.isOldServerBack?.();
    await this.#resetChain();
    if (isBack && !(await this.#findReplacement())) return this.withdraw();
    let reply = await this.#ask();
    if (reply.wantsLost) await this.#sendRemovals();
    if (reply.stage === "unlisted" || reply.wantsLost) reply = (await this.#proveListing(reply.epoch)) ?? reply;
    if (reply.stage === "first") insist(await this.copy.hasAllDecisions(), "rescue-partial");
    if (["first", "signing", "restored"].includes(reply.stage)) reply = await this.#upload();
    else if (reply.takesLate) reply = await this.#upload().catch((error) => (this.isOldServerBack && /^host-/.test(error.message) ? reply : Promise.reject(error)));  // a full host must not keep the key from moving
    return this.#read(reply);
  }

  // Call this if the old server answers. Take back this phone's signature, so that no one completes the rescue later, and
  // throw `rescue-back`. If it is complete already, return as `deliver` does, so that the old server can be told.
  async withdraw() {
    await this.#resetChain();
    const reply = await attempt(() => this.#ask({ withdraws: true })), signed = await this.memory.get();
    const state = reply?.stage === "here" && (await attempt(() => this.#read(reply)));
    if (reply && signed?.origin === this.server.origin) await this.memory.set({ ...signed, isSettled: true });
    insist(state?.stage === "moved", "rescue-back");
    return state;
  }

  // Return the server's stage, without sending the copy.
  async greet() {
    await this.#resetChain();
    return (await this.#ask()).stage;
  }

  // Ask again after `deliver`, and finish the rescue if enough members have signed.
  async refresh() {
    return this.#read(await this.#ask());
  }

  // Sign the replacement that the last call has described, and return as `deliver` does.
  async agree() {
    if (await this.isOldServerBack?.()) return this.withdraw();
    const { record } = this, digest = await hash(record), earlier = await this.memory.get();
    const isFree = !earlier || earlier.origin === this.server.origin || this.now() - earlier.at >= WEEK_MS || (await this.#findEpoch(earlier.number))?.digest === earlier.digest;
    if (!isFree) throw Object.assign(new Error("rescue-elsewhere"), { until: earlier.at + WEEK_MS });
    await this.memory.set({ origin: this.server.origin, at: this.now(), number: decode(record).number, digest: hex(digest) });
    return this.#read(await this.#ask({ agreement: await sign(this.device, "replacement", digest) }));
  }

  // Send the attachments that the server asks for. Another server gets none before the replacement.
  async supplyAttachments() {
    insist(!this.isOldServerBack || this.replacement, FALSE_REPLY);
    await this.#repeatErasures();
    for (let before = 0; before !== null; ) {
      const reply = await this.#ask({ before }), wanted = new Map(), batch = this.#batch("texts");
      insist(reply.before === null || !before || reply.before < before, FALSE_REPLY);
      for (const [id, index] of reply.wanted ?? []) wanted.set(hex(id), [...(wanted.get(hex(id)) ?? []), index]);
      for (const operation of (await this.copy.findOperations([...wanted.keys()])).filter(Boolean)) {
        const present = wanted.get(operation.id).filter((index) => operation.contents[index]?.[0].length);
        let room = MAX_INLINE_BYTES;
        const small = present.filter((index) => operation.contents[index][1].length <= room && (room -= operation.contents[index][1].length) >= 0);
        if (small.length) await batch.add(pack(operation, (index) => small.includes(index)));
        for (const index of present.filter((one) => !small.includes(one) && operation.contents[one][1].length <= MAX_PROOF_BYTES)) {
          await this.#ask({ files: [[unhex(operation.id), index, ...operation.contents[index]]] });
        }
      }
      await batch.flush();
      before = reply.before ?? null;
    }
  }

  // Confirm the phone that this phone's owner has set up at the new address with their recovery words.
  async confirmNewPhone() {
    insist(this.replacement, FALSE_REPLY);
    const { phone } = await this.#ask({ wants_phone: true }), { epoch } = this.chain.state;
    insist(phone, "rescue-unprepared");
    const [membership, person] = (await this.copy.getState()).roll.find((row) => countMembers([row], [this.key])), [device, grant, possession] = phone;
    insist(await attempt(() => verify(person, "enrolment", encode([membership, person, device]), grant)), FALSE_REPLY);
    const place = { depth: epoch.depth + 1, deps: [unhex(epoch.operation)] }, body = { membership, device, grant, possession };
    const { bytes } = await envelope({ council: this.council, author: this.device, ...place, time: this.now(), kind: "device.enrol", body });
    await this.#ask({ wants_phone: true, enrolment: bytes });
  }

  // Sign this phone's erasures again if the server lacks them, since an older copy would bring the texts back. The
  // originals may build on other operations that were lost.
  async #repeatErasures() {
    const ids = (await this.copy.readAll()).filter(({ kind }) => kind === "talk.erase").map(({ id }) => id);
    const own = (await this.copy.findOperations(ids)).filter(({ author }) => author === this.key), { epoch } = this.chain.state, batch = this.#batch("envelopes");
    const { lacking = [] } = own.length ? await this.#ask({ ids: own.map(({ id }) => unhex(id)) }) : {};
    for (const { kind, body } of own.filter((_, place) => lacking.includes(place))) {
      const [erased] = await this.copy.findOperations([hex(body.operation)]);
      if (!erased) continue;
      // The latest epoch may be lost too. It is only needed if this device is newer than the text.
      const deps = erased.author === this.key ? [erased] : [erased, { id: epoch.operation, depth: epoch.depth }];
      const place = { depth: 1 + Math.max(...deps.map(({ depth }) => depth)), deps: deps.map(({ id }) => id).sort().map(unhex) };
      await batch.add((await envelope({ council: this.council, author: this.device, ...place, time: this.now(), kind, body })).bytes);
    }
    await batch.flush();
  }

  // The server's epochs are only followed in memory, since the members have not accepted that server yet.
  async #resetChain() {
    this.chain = new CopyChange(this.copy.store, await this.copy.getState());
    this.followed.clear();
    this.replacement = null;
  }

  // Return whether the only teller is at the server's address. Members thus sign that address too.
  #isAtServer(tellers) {
    const { hostname, port } = new URL(this.server.origin), address = `/dns/${hostname}/tcp/${port || 443}`;
    return tellers.length === 1 && Boolean(tellers[0].addresses?.includes(address));
  }

  // Return the operation with the epoch by which two thirds made the server the teller, if it still is. Otherwise null.
  async #findReplacement() {
    for (let epoch = this.chain.state.epoch; epoch && this.#isAtServer(epoch.tellers); epoch = await this.#findEpoch(epoch.number - 1)) {
      if (epoch.isByMembers) return this.followed.get(epoch.operation) ?? (await this.copy.findOperations([epoch.operation]))[0];
    }
    return null;
  }

  async #ask(fields = {}) {
    const { origin, post } = this.server, { number, digest } = this.chain.state.epoch;
    const call = async (route, request) => {
      const bytes = await post(route, encode(request)), reply = await attempt(() => decode(bytes));
      insist(reply && typeof reply === "object", FALSE_REPLY);
      this.hasAnswered = true;
      insist(!reply.refused, String(reply.refused));
      return reply;
    };
    const { challenge } = await call("challenge", {}), signature = hex(await sign(this.device, "session", encode([origin, unhex(challenge)])));
    return call("exchange", { council: this.council, key: this.device.publicKey, challenge, signature, epoch: number, digest: unhex(digest), secret: this.secret, ...fields });
  }

  // Return an object that collects envelopes, and sends them in `field` whenever a request is full.
  #batch(field) {
    let waiting = [], size = 0;
    const flush = async () => {
      if (waiting.length) await this.#ask({ [field]: waiting });
      [waiting, size] = [[], 0];
    };
    const add = async (bytes) => {
      if (bytes.length > MAX_PROOF_BYTES) return;  // no node accepts it, and the request would be refused
      if (size + bytes.length > UPLOAD_BYTES) await flush();
      waiting.push(bytes);
      size += bytes.length;
    };
    return { flush, add };
  }

  // Show the server the epochs after its latest one, which continue its log or have put this phone on the roll. Return
  // null if there are none, or too many.
  async #proveListing(latest) {
    const { epoch, roll } = this.chain.state, later = [];
    for (let number = latest + 1, size = 0; number <= epoch.number; number++) {
      const [operation] = await this.copy.findOperations([(await this.copy.findEpoch(number)).operation]);
      later.push(pack(operation));
      if ((size += later.at(-1).length) > MAX_PROOF_BYTES) return null;
    }
    return later.length ? this.#ask({ later, roll }) : null;
  }

  // Show a restored server the epochs that removed people or keys, since it may be unable to take the whole copy.
  async #sendRemovals() {
    const ids = (await this.copy.readAll()).filter(({ kind }) => kind === "council.epoch").map(({ id }) => id), batch = this.#batch("removals");
    for (const operation of await this.copy.findOperations(ids)) {
      const hasRemoval = await attempt(() => decode(readPart(operation, operation.body.record)).effects.some(({ kind }) => REMOVALS.includes(kind)));
      if (hasRemoval) await batch.add(pack(operation));
    }
    await batch.flush();
  }

  // Ask from the newest operation backwards. The server has all that an operation which it has builds on.
  async #upload() {
    const operations = await this.copy.readAll(), present = new Set(), lacking = new Set();
    for (let end = operations.length; end > 0; end -= ASKED_AT_ONCE) {
      const part = operations.slice(Math.max(0, end - ASKED_AT_ONCE), end).reverse(), asked = part.filter(({ id }) => !present.has(id));
      const places = asked.length ? ((await this.#ask({ ids: asked.map(({ id }) => unhex(id)) })).lacking ?? []) : [];
      for (const place of places) lacking.add(asked[place]?.id);
      for (const { id, deps } of part) if (!lacking.has(id)) for (const dep of deps) present.add(dep);
    }
    const batch = this.#batch("envelopes");
    for (const { id, bytes } of operations) if (lacking.has(id)) await batch.add(pack(await parseEnvelope(bytes)));
    await batch.flush();
    return this.#ask({ heads: this.chain.state.heads.map(unhex) });
  }

  async #findEpoch(number) {
    return (await this.chain.get([`epoch ${number}`]))[0];
  }

  // Follow the server's epochs from this phone's latest one, and check the replacement that it offers.
  async #read(first) {
    let reply = first;
    this.record = null;
    while (reply.epochs?.length) {
      const operations = await this.chain.addEpochs({ epochs: reply.epochs, rolls: reply.rolls }).catch(() => insist(false, FALSE_REPLY));
      for (const operation of operations) this.followed.set(operation.id, operation);
      reply = await this.#ask();
    }
    const { epoch, roll } = this.chain.state, { stage } = reply;
    if (stage === "unlisted" || !countMembers(roll, [this.key])) return { stage: "unlisted" };
    if (!reply.epochs) return { stage: reply.epoch < epoch.number && !(await this.copy.hasAllDecisions()) ? "ahead" : "conflict" };
    if (stage === "restored" || stage === "here") {
      if (!this.isOldServerBack) return { stage };
      const replacement = await this.#findReplacement();
      insist(replacement, FALSE_REPLY);
      // Only the old teller's key vouches for the rolls that this server has sent, and whoever has that key can invent members.
      const { isEnough, hasSigned } = this.followed.has(replacement.id) ? await this.#countKnownSigners(replacement) : { isEnough: true, hasSigned: true };
      const record = readPart(replacement, replacement.body.record);
      if (!isEnough) return ((this.record = record), { stage: "outdated", hasSigned });
      // This signature decides nothing any more, but phones with older copies may need it.
      if (!hasSigned) await this.#ask({ agreement: await sign(this.device, "replacement", await hash(record)) });
      this.replacement = pack(replacement);
      return { stage: "moved" };
    }
    insist(stage === "signing" && (await attempt(() => this.#isAcceptable(reply.record))), FALSE_REPLY);
    if (reply.signatures) return this.#publish(reply);
    insist(reply.isKeyMovable !== false, "rescue-address");
    this.record = reply.record;
    const { signed, hasSigned, until, lapsing, isAskedAgain, hasBroughtNewer } = reply;
    // The roll does not show shares, so only the server knows whether members with a vote are missing.
    const needed = Math.max(countTwoThirds(roll), Number(reply.needed) || 0);
    return { stage, signed, needed, members: roll.length, hasSigned, again: Number(reply.again) || 0, isAskedAgain, hasBroughtNewer, until, lapsing: lapsing.map(hex), newest: await this.#findNewestDecision() };
  }

  // Return whether two thirds of the roll in the stored copy have signed a replacement, and whether this phone has. Late
  // signatures count too, and so do devices that the person keys on that roll have enrolled since.
  async #countKnownSigners(replacement) {
    const { roll } = await this.copy.getState(), record = readPart(replacement, replacement.body.record);
    const { late, grants } = await this.#ask({ wants_signers: true }), { signatures } = decode(readPart(replacement, replacement.body.signatures));
    const signers = (await attempt(() => listValidSigners(record, { signatures: [...signatures, ...late] }, "replacement"))) ?? insist(false, FALSE_REPLY);
    const keys = [...signers];
    for (const [device, grant] of grants.filter(([key]) => signers.includes(hex(key)))) {
      if ((await this.copy.store.get([`device ${hex(device)}`]))[0]) continue;  // if it is not on the roll, it was revoked
      for (const [membership, person, , devices] of roll) {
        if (await attempt(() => verify(person, "enrolment", encode([membership, person, device]), grant))) keys.push(...devices.map(hex));
      }
    }
    return { isEnough: countMembers(roll, keys) >= countTwoThirds(roll), hasSigned: signers.includes(this.key) };
  }

  async #findNewestDecision() {
    for (let epoch = this.chain.state.epoch; epoch.number; epoch = await this.#findEpoch(epoch.number - 1)) {
      const operation = this.followed.get(epoch.operation) ?? (await this.copy.findOperations([epoch.operation]))[0];
      const decision = decode(readPart(operation, operation.body.record)).effects.findLast(({ kind, assents, record }) => kind !== "lapse" && kind !== "lead" && (assents || record));
      const subject = [decision?.version, decision?.ballot].find(isId);
      if (decision) return { time: Number(operation.time), title: subject ? await findText(this.copy, hex(subject), "title") : null };
    }
    return null;
  }

  // Return whether a record only replaces the teller, directly after the latest epoch that this phone has verified.
  #isAcceptable(record) {
    const { epoch } = this.chain.state, { council, number, previous, roll, effects } = decode(record), [{ kind, by, tellers }] = effects;
    const follows = hex(council) === hex(this.council) && number === epoch.number + 1 && hex(previous) === epoch.digest && (epoch.roll === null || hex(roll) === epoch.roll);
    return follows && effects.length === 1 && kind === "tellers" && by === "members" && (this.isOldServerBack ? this.#isAtServer(tellers) : tellers.length === 1);
  }

  // Only a member's device can publish the epoch, since the new teller has no right to write before it.
  async #publish({ record, signatures, depth }) {
    if (await this.isOldServerBack?.()) return this.withdraw();
    const { number, basis } = decode(record), body = { number, record: 0, signatures: 1 };
    const { bytes } = await envelope({ council: this.council, author: this.device, depth, deps: basis, time: this.now(), kind: "council.epoch", body, parts: [record, signatures] });
    const reply = await this.#ask({ envelopes: [bytes] });
    insist(reply.epoch >= number, FALSE_REPLY);
    return this.#read(reply);
  }
}
