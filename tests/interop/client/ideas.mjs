// Idea questions (chapter 5): which operations have an effect, and which ideas take part.

import { ascending, hex } from "./bytes.mjs";

const MAX_IDEAS_PER_MEMBER = 5; // a member's further ideas do not take part

export class Ideas {
  constructor() {
    this.said = new Map(); // operation -> its kind, body and author
  }

  static judges(kind) {
    return /^topic\.(ask|idea|mark|end|hide)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    const refusal = this.why(kind, body, who, deps);
    if (refusal === null) this.said.set(id, { kind, body, who });
    return refusal;
  }

  why(kind, body, who, deps) {
    const lookUp = (ref) => (deps.includes(hex(ref)) ? this.said.get(hex(ref)) : undefined);
    if (kind === "topic.ask") return (body.from ?? null) === null || deps.includes(hex(body.from)) ? null : "ideas-from";
    if (kind === "topic.hide") {
      if (lookUp(body.on)?.kind !== "topic.idea") return "ideas-hide";
      return body.hidden && (body.reason ?? null) === null ? "hide-reason" : null;
    }
    const ask = lookUp(body.ask);
    if (ask?.kind !== "topic.ask") return "ideas";
    if (kind === "topic.end") return ask.who === who ? null : "ideas-by";
    const isIdea = (ref) => lookUp(ref)?.kind === "topic.idea" && hex(lookUp(ref).body.ask) === hex(body.ask);
    if (kind === "topic.idea") return ascending(body.from ?? []) && (body.from ?? []).every(isIdea) ? null : "ideas-from";
    const marked = body.marks.map(([ref]) => ref);
    return ascending(marked) && marked.every((ref) => hex(ref) === hex(body.ask) || isIdea(ref)) ? null : "ideas-marks";
  }
}

/**
 * Return the state of an idea question: the ideas that take part, the replaced ones, and the members' marks.
 * about: returns the facts of one kind about the question, in log order.
 * isErased: tells whether an operation's title was erased.
 */
export const ideasOf = (asked, about, people, isErased) => {
  const ideas = about("topic.idea");
  const authorOf = new Map(ideas.map(({ id, who }) => [id, who]));
  const replaced = new Set();
  for (const { id, who, body } of [...ideas].reverse()) {
    if (isErased(id, body) && !replaced.has(id)) continue;
    for (const source of (body.from ?? []).map(hex)) if (authorOf.get(source) === who) replaced.add(source);
  }
  const counts = new Map();
  const entered = ideas.filter(({ id, who, body }) => {
    if (replaced.has(id) || isErased(id, body)) return false;
    counts.set(who, (counts.get(who) ?? 0) + 1);
    return counts.get(who) <= MAX_IDEAS_PER_MEMBER;
  });
  const marks = new Map([...entered.map(({ id, who }) => [id, new Map(people.has(who) ? [[who, "yes"]] : [])]), [asked.id, new Map()]]);
  for (const { who, body } of about("topic.mark").filter((mark) => people.has(mark.who))) {
    for (const [on, says] of body.marks) marks.get(hex(on))?.set(who, says);
  }
  const ends = about("topic.end");
  return {
    until: ends.length && ends[0].time < asked.body.until ? ends[0].time : asked.body.until,
    back: isErased(asked.id, asked.body) || ends.some(({ body }) => body.back),
    entered: entered.map(({ id }) => id),
    replaced: [...replaced].sort(),
    marks: Object.fromEntries([...marks].map(([on, says]) => [on, Object.fromEntries(says)])),
  };
};
