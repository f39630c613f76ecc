// One change to a copy: verify what a server has sent (node/folkmoot/web/log_copies.py), and store all of it or nothing.
//
// A copy consists of these records. Ids are in hexadecimal.
//
//   state            what `CouncilCopy.getState` returns
//   operation ID     its envelope, which also holds attachments that are too large for other envelopes
//   epoch NUMBER     the epoch, with the number of its `decisions`
//   adopted          proposal -> the texts that are adopted and in force, which a server alone cannot erase
//   erased           operation -> the indexes of its erased attachments, which are never stored again
//   ballot ID        the operations that are needed to check a ballot (vote_checks.js), as [id] or [cast, author]
//   device KEY       the membership for which an epoch enrolled the key
//   revocation KEY   whether an operation asks to revoke the key, with or without effect
//   own agreements   the latest motions, assents and withdrawals that this phone has signed, as [depth, id]
//   absorbed ID      whether an epoch names a result of this ballot
//   result DIGEST    the number of the epoch that names the record of a result
import { encode } from "../base/codec.js";
import { followEpoch, isId, parseEnvelope, readEnvelope, readFounding } from "../proofs/copy_epochs.js";
import { hex, parseOperation } from "../base/ids.js";
import { digestOf, insist } from "../proofs/proof_signatures.js";

export const MAX_COPY_BYTES = 256e6;
const MAX_OWN_AGREEMENTS = 200;
const BALLOT_KINDS = ["ballot.cast", "ballot.withdraw", "teller.seen", "teller.close", "teller.certify"];
const ENROLLING_EFFECTS = ["admit", "enrol-device", "rekey"];
const pack = ({ header, signature }, contents) => encode([header, signature, contents]);

export class CopyChange {
  // state: the copy's state before the change. Callers may change `this.state` before they save.
  constructor(store, state) {
    this.store = store;
    this.state = { ...state };
    this.council = hex(parseOperation(store.council));
    this.missing = new Set(state.missing);
    this.announced = new Set(state.announced);  // those of `missing` that no operation names
    this.changed = new Map();
  }

  async get(names) {
    const stored = names.length ? await this.store.get(names) : [];
    return names.map((name, index) => this.changed.get(name) ?? stored[index]);
  }

  async getTable(name) {
    return (await this.get([name]))[0] ?? {};
  }

  read(envelopes) {
    return Promise.all(envelopes.map((bytes) => readEnvelope(bytes, this.council)));
  }

  // Follow the epochs after the latest one, and return their operations.
  // rolls: that of the last epoch if it has changed, and those that replaced the tellers.
  // titles: [version, the earlier version whose title it uses] for the texts that these epochs adopt.
  async addEpochs({ epochs, rolls, titles = [] }) {
    if (!epochs.length) return [];
    const { state } = this, operations = await this.read(epochs), adopted = await this.getTable("adopted");
    const known = new Map([[state.epoch?.roll, state.roll]]), titled = new Map(titles.map((pair) => pair.map(hex)));
    for (const roll of rolls) known.set(hex(await digestOf(roll)), roll);
    for (const operation of operations) {
      const next = state.epoch ? await followEpoch(state.epoch, operation, state.roll) : readFounding(operation, parseOperation(this.store.council));
      const { epoch, effects = [], roll = known.get(epoch.roll) } = next;
      Object.assign(state, { epoch, roll });
      this.changed.set(`epoch ${epoch.number}`, { ...epoch, decisions: effects.filter(({ kind }) => !["lapse", "lead", "tally"].includes(kind)).length });
      if (!epoch.number) this.changed.set(`device ${operation.author}`, operation.id);
      for (const effect of effects) {
        if (ENROLLING_EFFECTS.includes(effect.kind)) this.changed.set(`device ${hex(effect.device)}`, hex(effect.membership));
        if (isId(effect.record)) this.changed.set(`result ${hex(effect.record)}`, epoch.number);
        if (isId(effect.record) && isId(effect.ballot)) {
          this.changed.set(`absorbed ${hex(effect.ballot)}`, true);
          this.watch([hex(effect.ballot)]);
        }
        if (effect.kind === "erase") await this.erase(hex(effect.operation), [effect.attachment]);
        if (effect.kind !== "adopt" && effect.kind !== "in-force") continue;
        const [proposal, version] = [effect.proposal, effect.version].map(hex), text = { version, title: titled.get(version), depth: epoch.depth };
        adopted[proposal] = effect.referred ? { ...adopted[proposal], referred: text } : { inForce: text };
        this.changed.set("adopted", adopted);
      }
    }
    insist(state.roll);
    return operations;
  }

  // Add verified operations, and attachments of operations that the copy already has. Return the number of new operations.
  async addOperations(operations) {
    if (!operations.length) return 0;
    const { state } = this, erased = await this.getTable("erased"), added = [];
    const stored = await this.get(operations.map(({ id }) => `operation ${id}`));
    for (const [place, operation] of operations.entries()) {
      const name = `operation ${operation.id}`, old = this.changed.get(name) ?? stored[place], had = old && (await parseEnvelope(old)).contents;
      const merge = (content, index) => (erased[operation.id]?.includes(index) && !operation.described[index][0] ? null : (had?.[index] ?? content));
      const bytes = had || erased[operation.id] ? pack(operation, operation.contents.map(merge)) : operation.bytes;
      state.bytes += bytes.length - (old?.length ?? 0);
      this.changed.set(name, bytes);
      this.missing.delete(operation.id);
      if (!old) added.push(operation);
    }
    insist(state.bytes <= MAX_COPY_BYTES, "large");
    state.operations += added.length;
    await this.expect(operations.flatMap(({ deps }) => deps));
    await this.indexBallots(added);
    await this.indexOwnAgreements(added);
    for (const { kind, body } of added) if (kind === "device.revoke" && isId(body.device)) this.changed.set(`revocation ${hex(body.device)}`, true);
    return added.length;
  }

  // Note which of these operations the copy lacks. They go to the end of `missing`, from where they are requested.
  async expect(ids) {
    const unseen = ids.filter((id) => !this.changed.has(`operation ${id}`)), stored = await this.get(unseen.map((id) => `operation ${id}`));
    for (const id of unseen.filter((_, index) => !stored[index])) {
      this.missing.delete(id);
      this.missing.add(id);
      this.announced.delete(id);
    }
  }

  // Expect the server's heads instead of those that it named before. Unlike deps, heads are not signed, so a wrong one
  // must not keep the copy incomplete for ever.
  async expectHeads(heads) {
    for (const id of this.announced) this.missing.delete(id);
    const unnamed = heads.filter((id) => !this.missing.has(id));
    await this.expect(heads);
    this.announced = new Set(unnamed.filter((id) => this.missing.has(id)));
  }

  async indexBallots(operations) {
    const needed = operations.filter(({ kind, body }) => BALLOT_KINDS.includes(kind) && isId(body.ballot));
    const ballots = [...new Set(needed.map(({ body }) => hex(body.ballot)))], stored = await this.get(ballots.map((ballot) => `ballot ${ballot}`));
    for (const [index, ballot] of ballots.entries()) this.changed.set(`ballot ${ballot}`, stored[index] ?? []);
    for (const { id, kind, author, body } of needed) this.changed.get(`ballot ${hex(body.ballot)}`).push(kind === "ballot.cast" ? [id, author] : [id]);
    this.watch(ballots);
  }

  async indexOwnAgreements(operations) {
    const own = operations.filter(({ kind, author }) => /^motion\./.test(kind) && author === this.state.device).map(({ depth, id }) => [depth, id]);
    if (!own.length) return;
    const [earlier = []] = await this.get(["own agreements"]);
    this.changed.set("own agreements", [...earlier, ...own].sort(([a], [b]) => a - b).slice(-MAX_OWN_AGREEMENTS));
  }

  // Note that these ballots have to be checked again.
  watch(ballots) {
    this.state.watched = [...new Set([...this.state.watched, ...ballots])];
  }

  // Delete the attachments that the server reports as erased. Reports about adopted texts wait in `state.held`, until
  // an epoch erases the text or another one replaces it.
  // reports: [operation, index, the operation that erased it].
  async applyErasures(reports) {
    const all = [...this.state.held, ...reports.map(([id, index, by]) => [hex(id), index, hex(by)])];
    if (!all.length) return;
    const texts = Object.values(await this.getTable("adopted")).flatMap(Object.values), erased = await this.getTable("erased"), held = new Map();
    const due = new Map();
    for (const report of all) {
      const [id, index] = report;
      if (erased[id]?.includes(index)) continue;
      if (await this.isProtected(texts, report)) held.set(`${id} ${index}`, report);
      else due.set(id, [...(due.get(id) ?? []), index]);
    }
    for (const [id, indexes] of due) await this.erase(id, indexes);
    this.state.held = [...held.values()];
  }

  async isProtected(texts, [id, index, by]) {
    if (texts.some(({ version }) => version === id)) return true;
    const user = texts.find(({ title }) => title === id);
    if (!user) return false;
    const [titled, erasure] = await Promise.all((await this.get([`operation ${id}`, `operation ${by}`])).map((bytes) => bytes && parseEnvelope(bytes)));
    // A later version can be adopted although the author of its title has erased that before.
    const wasErasedBefore = erasure?.kind === "talk.erase" && erasure.author === titled?.author && erasure.deps.includes(id) && erasure.depth < user.depth;
    return titled?.body.title === index && !wasErasedBefore;
  }

  async erase(id, indexes) {
    const [erased = {}, old] = await this.get(["erased", `operation ${id}`]);
    erased[id] = [...new Set([...(erased[id] ?? []), ...indexes])];
    this.changed.set("erased", erased);
    const operation = old && (await parseEnvelope(old));
    const attachments = indexes.filter((index) => operation?.described[index]?.[0] === 0);
    if (!attachments.length) return;
    const bytes = pack(operation, operation.contents.map((content, place) => (attachments.includes(place) ? null : content)));
    this.state.bytes -= old.length - bytes.length;
    this.changed.set(`operation ${id}`, bytes);
  }

  // Store the change, and return the new state, or null if another window has changed the copy meanwhile.
  async save() {
    const { revision } = this.state, state = { ...this.state, missing: [...this.missing], announced: [...this.announced], revision: revision + 1 };
    return (await this.store.write(revision, [...this.changed, ["state", state]])) ? state : null;
  }
}
