// Annotations and other operations outside the state digest (chapter 5). This module only decides whether they have an
// effect.

import { hex } from "./bytes.mjs";
import { isMap } from "./cbor.mjs";
import { isDay } from "./rota.mjs";

export const PEOPLE = ["admit", "remove", "rekey", "office", "elect", "elect-delegates", "mandate", "recall", "seat", "suspend"];

/** Whether a value uses only types that every programming language reads the same way. */
const isPlain = (value) => {
  if (Array.isArray(value)) return value.every(isPlain);
  if (isMap(value)) return Object.values(value).every(isPlain);
  return value === null || ["string", "boolean"].includes(typeof value) || Number.isSafeInteger(value);
};

export class Beside {
  constructor(judge) {
    this.judge = judge;
    this.said = new Map(); // operation -> its kind and its target
  }

  static judges(kind) {
    return /^talk\.(touch|hide|summary|deed|rule|names|edit|like|draft)$|^proposal\.suggest$|^app\.say$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    const on = hex(body.on);
    const refusal = deps.includes(on) ? this[kind.split(".")[1]](on, body, who, deps) : "beside-on";
    if (refusal === null) this.said.set(id, { kind, on });
    return refusal;
  }

  touch(on) {
    const ballot = this.judge.box.ballots.get(on);
    const isAboutPeople = ballot !== undefined && (ballot.drawn || PEOPLE.includes(ballot.body.effect?.kind));
    return this.judge.proposalOf.has(on) || (ballot !== undefined && !isAboutPeople) ? null : "touch";
  }

  hide(on, { hidden, reason = null }) {
    if (![this.judge.remarks, this.judge.talks, this.judge.passes, this.said, this.judge.meetings.said].some((operations) => operations.has(on))) return "hide";
    return hidden && reason === null ? "hide-reason" : null;
  }

  summary(on, { replaces = null }, who, deps) {
    if (!this.judge.proposals.has(on)) return "summary";
    if (replaces === null) return null;
    const earlier = this.said.get(hex(replaces));
    return deps.includes(hex(replaces)) && earlier?.kind === "talk.summary" && earlier.on === on ? null : "summary-replaces";
  }

  deed(on, { by = null, again = null }) {
    if (!this.judge.proposalOf.has(on) && !this.judge.box.ballots.has(on)) return "deed";
    return [by, again].every((day) => day === null || isDay(day)) ? null : "deed-day";
  }

  rule(on) {
    return this.judge.proposals.has(on) || this.judge.box.ballots.has(on) ? null : "rule";
  }

  say(on, { version, data = null }, who, deps) {
    if (!this.judge.proposals.has(on) || !deps.includes(hex(version)) || this.judge.proposalOf.get(hex(version)) !== on) return "app";
    return isPlain(data) ? null : "app-data";
  }

  edit(on, _, who) {
    return this.judge.remarks.has(on) && this.judge.council.membershipOf(on) === who ? null : "edit";
  }

  suggest(on) {
    return this.judge.proposalOf.has(on) ? null : "suggest";
  }

  draft(on, _, who) {
    return this.judge.proposals.has(on) && this.judge.council.membershipOf(on) === who ? null : "draft";
  }

  like(on) {
    return this.judge.remarks.has(on) || this.said.get(on)?.kind === "proposal.suggest" ? null : "like";
  }

  names(on, _, who) {
    return this.judge.council.membershipOf(on) === who ? null : "names";
  }
}
