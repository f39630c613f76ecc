// Accounting operations (chapter 5). This module only decides whether they have an effect; see ledger.mjs.

import { hex } from "./bytes.mjs";
import { isNinth } from "./charter.mjs";
import { isDay } from "./rota.mjs";

const DECIMAL_PLACES = { BIF: 0, CLP: 0, DJF: 0, GNF: 0, ISK: 0, JPY: 0, KMF: 0, KRW: 0, PYG: 0, RWF: 0, UGX: 0, VND: 0, VUV: 0, XAF: 0, XOF: 0, XPF: 0, BHD: 3, IQD: 3, JOD: 3, KWD: 3, LYD: 3, OMR: 3, TND: 3 };

/** Return the number of decimal places of a currency, or null if the unit is not a currency. */
export const digits = (unit) => (/^[A-Z]{3}$/.test(unit) ? (DECIMAL_PLACES[unit] ?? 2) : null);

const utf8 = (text) => new TextEncoder().encode(text);
const compareLines = ([kind, name], [otherKind, otherName]) => Buffer.compare(utf8(kind), utf8(otherKind)) || Buffer.compare(name, otherName);

export class Book {
  constructor(judge) {
    this.judge = judge;
    this.entries = new Set();
  }

  static judges(kind) {
    return /^book\.(entry|sign|bill|receipt|mark|close|until|even|gift)$|^teller\.entries$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, epoch, who }, deps) {
    if ((kind === "teller.entries") !== (who === null)) return who === null ? "voice" : "entries-teller";
    const { entries, marks, lines, gives, by, day, on = null } = body;
    const joined = (member) => this.judge.council.joined(hex(member), epoch);
    if (lines) {
      const isSorted = lines.every((line, i) => i === 0 || compareLines(lines[i - 1], line) < 0);
      if (!isSorted || lines.some(([, , amount]) => BigInt(amount) === 0n) || lines.reduce((sum, [, , amount]) => sum + BigInt(amount), 0n) !== 0n) return "book-lines";
      if (!lines.every(([kind, name]) => kind !== "member" || joined(name))) return "book-member";
    }
    if (by && !joined(by)) return "book-member";
    if (gives?.some(([who, whom]) => hex(who) === hex(whom))) return "book-even";
    if (gives && !gives.every(([who, whom]) => joined(who) && joined(whom))) return "book-member";
    const named = [...(entries ?? []), ...(marks ?? []).map(([entry]) => entry)].map(hex);
    if (!named.every((entry) => deps.includes(entry) && this.entries.has(entry))) return "book-entry";
    if (on !== null && !deps.includes(hex(on))) return "book-on";
    const { council } = this.judge;
    if (kind === "book.close" && isNinth(council.epoch(epoch).state.charter) && council.membershipOf(hex(on)) !== who) return "book-close";
    if (day !== undefined && !isDay(day)) return "book-day";
    if (kind === "book.entry") this.entries.add(id);
    return null;
  }
}
