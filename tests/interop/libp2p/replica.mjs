// A verified copy of one council's log, in memory. The rules of chapters 3 to 10 are in ../client/.

import { EventEmitter } from "node:events";

import { require } from "../client/bytes.mjs";
import { Council } from "../client/council.mjs";
import { byPlace } from "../client/dag.mjs";
import { readEnvelope } from "../client/operation.mjs";

/** Emits `operation` for each one that it inserts. Ids and keys are hexadecimal, as in ../client/. */
export class Replica extends EventEmitter {
  council = null;
  envelopes = new Map();

  constructor(id) {
    super();
    this.id = id;
  }

  /** Verify an operation and insert it. Return `inserted`, `known`, `waiting` (for deps), `rival` or `refused`. */
  insert(envelope) {
    const operation = readEnvelope(envelope);
    require((operation.council || operation.id) === this.id, "council", "an operation of another council");
    if (this.council === null) {
      if (operation.id !== this.id) return "waiting";
      this.council = new Council(operation);
    } else {
      const { outcome } = this.council.insert(operation);
      if (outcome !== "inserted") return outcome;
    }
    this.envelopes.set(operation.id, envelope);
    this.emit("operation", operation);
    return "inserted";
  }

  /** Return `{ depth, id }` for each kept operation (chapter 8), in the order of the log. */
  list() {
    return [...(this.council?.kept().values() ?? [])].sort(byPlace);
  }

  /** Whether a node may read the log. It must be one that the ticket names: these may until an epoch removes them. */
  mayRead(node) {
    if (this.council === null || this.council.head.charter.visibility === "public") return true;
    const isListed = ({ members, tellers }) =>
      tellers.some((teller) => teller.node === node) || [...members.values()].some((member) => member.nodes.has(node));
    return isListed(this.council.head) || !this.council.epochs.some(({ state }) => isListed(state));
  }

  /** Whether a device is on the latest roll. */
  mayWrite(device) {
    return this.council !== null && [...this.council.head.members.values()].some((member) => member.devices.has(device));
  }
}
