// Operations about meetings (chapter 5). This module only decides whether they have an effect.

import { hex } from "./bytes.mjs";

const DAY_MS = 86_400_000n;

export class Meetings {
  constructor(judge) {
    this.judge = judge;
    this.said = new Map(); // operation -> its kind, meeting and author
  }

  static judges(kind) {
    return /^meet\.(call|say|point|note|hold|attest)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take(fact, deps) {
    const { id, kind, body, who } = fact;
    const refs = [body.on, body.about, body.replaces, body.held].filter((ref) => (ref ?? null) !== null).map(hex);
    if (refs.some((ref) => !deps.includes(ref))) return "meeting-deps";
    const on = (body.on ?? null) === null ? null : hex(body.on);
    const called = this.said.get(on);
    if (on !== null && (called?.kind !== "meet.call" || called.on !== null)) return "meeting-on";
    const refusal = this[kind.slice("meet.".length)](body, fact, called);
    if (refusal === null) this.said.set(id, { kind, on, who });
    return refusal;
  }

  members({ epoch }) {
    return this.judge.council.epoch(epoch).state.members;
  }

  call({ at = null }, fact, called) {
    if (called === undefined) return at === null ? "meeting-at" : null;
    return called.who === fact.who || !this.members(fact).has(called.who) ? null : "meeting-whose";
  }

  say() {
    return null;
  }

  point() {
    return null;
  }

  note({ on, text = null, about = null, replaces = null }) {
    if (text === null && about === null) return "meeting-empty";
    const before = replaces === null ? null : this.said.get(hex(replaces));
    return before === null || (before?.kind === "meet.note" && before.on === hex(on)) ? null : "meeting-replaces";
  }

  hold({ begun, ended = null, people = null }, fact) {
    if (ended !== null && (BigInt(ended) < BigInt(begun) || BigInt(ended) > BigInt(begun) + DAY_MS)) return "meeting-ended";
    return people === null || Number(people[0]) + Number(people[1]) <= this.members(fact).size ? null : "meeting-people";
  }

  attest({ on, held }) {
    const hold = this.said.get(hex(held));
    return hold?.kind === "meet.hold" && hold.on === hex(on) ? null : "meeting-held";
  }
}
