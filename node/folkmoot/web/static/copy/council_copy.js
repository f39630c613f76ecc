// This phone's copy of a council's log. It has every operation, attachments of up to 16 KiB, and adopted texts of any
// size. Signatures, hashes and epochs are verified before anything is stored; the council's other rules are not applied.
//
//   const copy = new CouncilCopy(new CopyStore(council));
//   await copy.getState()              {epoch, roll, isComplete, ...}
//   await copy.findEpoch(number)       an earlier epoch
//   await copy.readAll()               all operations, in the order of the log
//   await copy.buildFile()             a file that `moot restore` and `moot verify` accept
//   await copy.update(device, post)    fetch what is new
//   await copy.add({epochs, rolls, envelopes})   add what came from elsewhere
//
// Nothing here needs a page, and nothing here sends operations to a server. Failures are `Invalid` with the message
// `damaged`, `large` or `newer`, or an error `full`. They leave the copy as it was after the last good reply.
import { decode, encode } from "../base/codec.js";
import { CopyChange } from "./copy_change.js";
import { CopyReader, FREE_BYTES, isComplete } from "./copy_reader.js";
import { countMembers, parseEnvelope } from "../proofs/copy_epochs.js";
import { hex, parseOperation } from "../base/ids.js";
import { Invalid, insist } from "../proofs/proof_signatures.js";

const MAX_WANTED = 100, MAX_INLINE_BYTES = 65536, PARSED_AT_ONCE = 500;

// A missing field, or one of the wrong type, throws a built-in error. Errors of the storage stay as they are.
function blameData(cause) {
  throw cause instanceof Invalid || ["full", "storage", "private"].includes(cause.message) || cause instanceof DOMException ? cause : new Invalid("damaged", { cause });
}

export class CouncilCopy extends CopyReader {
  // Return all operations in the order of the log, as {id, depth, deps, kind, bytes, later}.
  // bytes: an envelope that nodes accept. later: [index, [salt, data]] for each attachment that does not fit into it.
  async readAll() {
    const { revision } = await this.getState(), stored = await this.store.list("operation "), operations = [];
    while (stored.length) operations.push(...(await Promise.all(stored.splice(-PARSED_AT_ONCE).map(splitEnvelope)).catch(blameData)));
    const state = await this.getState(), ids = new Set(operations.map(({ id }) => id));
    // If an update has run meanwhile, the state describes other operations than these.
    insist(!state.isComplete || state.revision !== revision || operations.every(({ deps }) => deps.every((dep) => ids.has(dep))));
    return operations.sort((a, b) => a.depth - b.depth || (a.id < b.id ? -1 : 1));
  }

  // Return whether the copy has all operations on which its latest epoch builds. A rescue needs no more than that, and
  // any operation with an invented dep would keep the copy from ever being complete.
  async hasAllDecisions() {
    const { epoch, isComplete } = await this.getState();
    if (isComplete || !epoch) return isComplete;
    const needed = new Set([epoch.operation]);
    for (const { id, deps } of (await this.readAll()).reverse()) if (needed.delete(id)) for (const dep of deps) needed.add(dep);
    return !needed.size;
  }

  // Return the copy as an exported log (node/folkmoot/engine/serialization/log_export.py). Only a complete one can be restored.
  async buildFile() {
    const operations = await this.readAll(), council = parseOperation(this.store.council);
    const head = { format: "folkmoot log", version: 1, council, operations: operations.length, state_digest: new Uint8Array() };
    const items = operations.flatMap(({ bytes, later }) => [bytes, ...later.map(([index, content]) => encode([index, ...content]))]);
    return new Blob([encode(head), ...items].map(encode), { type: "application/octet-stream" });
  }

  // Return the envelopes of the epochs by which members replaced the tellers, the oldest first.
  async listReplacements() {
    const epochs = (await this.store.list("epoch ")).filter(({ isByMembers }) => isByMembers).sort((a, b) => a.number - b.number);
    return this.store.get(epochs.map(({ operation }) => `operation ${operation}`));
  }

  // Store the records of this phone's copy at the council's old address, and return whether they were stored. They
  // never replace a copy.
  adopt(records) {
    // Positions in the old server's lists mean nothing to the new one.
    return this.store.write(0, records.map(([name, value]) => [name, name === "state" ? { ...value, after: null, erasures: null } : value]));
  }

  // Verify and add operations, and return the new state, or null if another window changed the copy meanwhile.
  // epochs: the envelopes of the epochs after the latest one. rolls: that of the last of them, if it has changed.
  async add({ epochs = [], rolls = [], envelopes = [] }) {
    const change = new CopyChange(this.store, await this.getState());
    await addAll(change, { epochs, rolls, envelopes }).catch(blameData);
    return change.save();
  }

  // Fetch all new operations, and older ones up to the allowance. Return the state.
  // device: this phone's public key, in hexadecimal.
  // post: sends a request to the council's route `copy`, and returns the bytes of the reply.
  // wantsAll: whether the owner has asked for all older operations.
  async update(device, post, wantsAll = false) {
    let state = { ...(await this.getState()), device, ...(wantsAll && { allowance: Infinity }) };
    const wasComplete = state.isComplete;
    const exchange = async (want) => {
      const { epoch, after, erasures } = state;
      const data = await post({ epoch: epoch?.number ?? -1, digest: epoch?.digest ?? "", after, erasures, want, complete: isComplete(state) });
      const change = new CopyChange(this.store, state), hasMore = await this.#apply(change, data, want).catch(blameData);
      state = await change.save();
      return state && hasMore;
    };
    while (await exchange([]));
    while (state && !state.lacks && state.missing.length && state.allowance > 0 && (await exchange(state.missing.slice(-MAX_WANTED))));
    if (state && !wasComplete && isComplete(state)) await exchange([]);  // so that the server counts this copy
    return this.getState();
  }

  // Apply one reply, and return whether to ask again.
  async #apply(change, data, want) {
    const reply = decode(data), { state } = change, before = state.epoch?.number;
    state.lacks = reply.chain ? await this.#countLacking(state.epoch, reply.chain) : 0;
    const added = state.lacks ? 0 : await addAll(change, reply);
    await change.applyErasures(reply.erased);
    // The server would refuse every later request that repeats a malformed position.
    insist(state.epoch && /^\[\d+,"\w*"\]$/.test(JSON.stringify(reply.erasures)) && /^([0-9a-f]{64})?$/.test(reply.after ?? "") && reply.after !== "");
    state.erasures = reply.erasures;
    if (state.lacks) return false;
    if (want.length) {
      state.allowance = change.missing.size ? state.allowance - data.length : FREE_BYTES;
      return want.some((id) => !change.missing.has(id));
    }
    const hasMoved = added || state.epoch.number !== before || reply.after !== state.after;
    // A server that does not know where this phone had stopped only names its heads, and the gap is filled from there.
    if (reply.gap) state.allowance = Math.max(state.allowance, FREE_BYTES);
    state.after = reply.after;
    if (reply.more) {
      insist(hasMoved);
      return true;
    }
    Object.assign(state, { heads: reply.heads.map(hex), updated: Date.now() });
    await change.expectHeads(state.heads);
    return false;
  }

  // chain: [number, digest] of the server's epochs, descending from that of this copy.
  async #countLacking(latest, chain) {
    const theirs = new Map(chain.map(([number, digest]) => [number, hex(digest)]));
    let decisions = 0;
    for (let epoch = await this.findEpoch(latest.number); epoch.number && theirs.get(epoch.number) !== epoch.digest; epoch = await this.findEpoch(epoch.number - 1)) {
      decisions += epoch.decisions;
    }
    return Math.max(1, decisions);
  }

  // Delete the copy if signed epochs prove that its phone is no longer on the roll, and return whether they do. A mere
  // refusal proves nothing: a new, empty server refuses everyone.
  // post: sends a request to the council's route `copy/end`, and returns the bytes of the reply.
  async deleteIfRemoved(post) {
    for (let state = await this.getState(); state.epoch; ) {
      const data = await post({ epoch: state.epoch.number }), change = new CopyChange(this.store, state);
      const follow = async () => change.addEpochs(decode(data));
      if (!(await follow().catch(blameData)).length) break;
      ({ state } = change);
      if (countMembers(state.roll, [state.device])) continue;
      await this.store.clear();
      return true;
    }
    return false;
  }

  // Delete the copy, so that the next update starts a new one. What was erased stays erased.
  startAgain() {
    return this.store.clear(["erased"]);
  }
}

async function addAll(change, reply) {
  const epochs = await change.addEpochs(reply);
  return change.addOperations([...epochs, ...(await change.read(reply.envelopes))]);
}

async function splitEnvelope(stored) {
  const { id, depth, deps, kind, header, signature, contents } = await parseEnvelope(stored), later = [];
  let room = MAX_INLINE_BYTES;
  const inline = contents.map((content, index) => {
    if (!content?.[0].length) return content;
    if (content[1].length > room) {
      later.push([index, content]);
      return null;
    }
    room -= content[1].length;
    return content;
  });
  return { id, depth, deps, kind, bytes: later.length ? encode([header, signature, inline]) : stored, later };
}
