// The tellers' agreement protocol (chapter 10.3): which messages are valid, and which values they decide.

import { hash } from "./bytes.mjs";

/** Return the index, among n tellers, of the one that proposes in round 0. */
export const firstOf = (instance, n) => Number(BigInt(`0x${hash(instance).toString("hex")}`) % BigInt(n));

export class Agreement {
  /** sealed: a function that checks a teller's signature for a round and a value. */
  constructor(tellers, q, first, sealed) {
    Object.assign(this, { tellers, q, first, sealed });
    this.valid = new Map();
  }

  /** Return the authors of the valid messages in `deps` that have the given type, round and (optionally) value. */
  named(deps, kind, round, value = null) {
    const messages = deps.map((dep) => this.valid.get(dep)).filter((message) => message && message.sort === kind && message.round === round && (value === null || message.value === value));
    return new Set(messages.map((message) => message.author));
  }

  judge({ author, sort, round, value, validRound, deps, signature }) {
    if (!this.tellers.includes(author)) return "teller";
    if (round > 0 && this.named(deps, "precommit", round - 1).size < this.q) return "V1";
    if (sort === "propose") {
      if (author !== this.tellers[(this.first + round) % this.tellers.length]) return "V2";
      if (validRound < -1 || validRound >= round) return "V2";
      return validRound >= 0 && this.named(deps, "prevote", validRound, value).size < this.q ? "V2" : null;
    }
    if (value === "") return null;
    if (sort === "prevote") return this.named(deps, "propose", round, value).size ? null : "V3";
    if (this.named(deps, "prevote", round, value).size < this.q) return "V4";
    return this.sealed(author, round, value, signature) ? null : "V4";
  }

  add(message) {
    const refusal = this.judge(message);
    if (refusal !== null) return refusal;
    this.valid.set(message.id, message);
    return null;
  }

  precommitted(ids, round, value) {
    return this.named(ids, "precommit", round, value);
  }

  /** Return the values for which `deps` holds a quorum of precommits from a single round. */
  decidedIn(deps) {
    const votes = deps.map((dep) => this.valid.get(dep)).filter((message) => message && message.sort === "precommit" && message.value !== "");
    return votes.filter(({ round, value }) => this.precommitted(deps, round, value).size >= this.q).map(({ value }) => value);
  }
}
