// Operations about the rota (chapter 5). This module only decides whether they have an effect.

import { hex } from "./bytes.mjs";

const LAST_DAY = Date.UTC(9999, 11, 31);

export const isDay = (text) => {
  const day = new Date(`${text}T00:00:00Z`);
  return !Number.isNaN(day.getTime()) && day.toISOString().startsWith(text);
};

const hasDuplicates = (rows) => new Set(rows.map(([first]) => (typeof first === "string" ? first : hex(first)))).size < rows.length;

export class Rota {
  constructor(judge) {
    this.judge = judge;
    this.said = new Map(); // operation -> its kind and, for a list, its number of shifts
  }

  static judges(kind) {
    return /^rota\.(task|say|part|week|list|swap|take)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    const refusal = this[`${kind.slice("rota.".length)}Why`](body, deps, who);
    if (refusal === null) this.said.set(id, { kind, shifts: body.shifts?.length });
    return refusal;
  }

  taskWhy({ since = null }) {
    return since === null || isDay(since) ? null : "rota-day";
  }

  sayWhy({ was = null, can = null }) {
    return was === null && can === null ? "rota-empty" : null;
  }

  partWhy({ quarters = null, away = null }) {
    if (quarters === null && away === null) return "rota-empty";
    return (away ?? []).flat().every(isDay) ? null : "rota-day";
  }

  weekWhy() {
    return null;
  }

  listWhy({ on, day, days, tasks, people, shifts }, deps, who) {
    const { proposalOf, council } = this.judge;
    if (!deps.includes(hex(on)) || !proposalOf.has(hex(on)) || council.membershipOf(hex(on)) !== who) return "rota-on";
    if (!isDay(day) || Date.parse(day) + (Number(days) - 1) * 86_400_000 > LAST_DAY) return "rota-day";
    if (hasDuplicates(tasks) || hasDuplicates(people)) return "rota-twice";
    const limits = [Number(days), tasks.length, people.length];
    return shifts.every((shift) => shift.every((index, column) => index < limits[column])) ? null : "rota-shift";
  }

  swapWhy({ list, shift }, deps) {
    const entry = deps.includes(hex(list)) ? this.said.get(hex(list)) : undefined;
    return entry?.kind === "rota.list" && shift < entry.shifts ? null : "rota-swap";
  }

  takeWhy({ swap }, deps) {
    return deps.includes(hex(swap)) && this.said.get(hex(swap))?.kind === "rota.swap" ? null : "rota-take";
  }
}
