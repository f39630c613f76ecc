// Which entries count, and the balances that follow, in the whole log or in one operation's past (chapter 5).

import { hex } from "./bytes.mjs";
import { isLasting, isNinth, isPrompt, profileNamed } from "./charter.mjs";
import { linesOf, named } from "./entries.mjs";
import { Rights } from "./rights.mjs";

const DAY_MS = 86_400_000n;

const ascending = (one, other) => (one < other ? -1 : Number(one > other));
const byColumns = (one, other) => one.reduce((order, cell, i) => order || ascending(cell, other[i]), 0);
const raisesHome = ({ body }) => linesOf(body).some(({ sort, amount }) => sort === "home" && amount > 0n);
const written = (body, sign) => [body.unit, ...linesOf(body).map(({ sort, name, amount }) => `${sort} ${name} ${sign * amount}`).sort()].join();

/** Return the time that one teller's statements have measured. */
const measure = (statements) =>
  statements.slice(1).reduce((total, { body }, i) => {
    const step = BigInt(body.at) - BigInt(statements[i].body.at);
    return step < 0n ? total : total + (step < DAY_MS ? step : DAY_MS);
  }, 0n);

export class Accounts {
  /**
   * log: the council, its facts in the order of the log, and the result of `twinsOf`.
   * periods: the closed periods that are considered, each with the ids of its `entries`, and those in `transit`.
   * viewer: the operation whose past and epoch are considered, or null for the whole log.
   */
  constructor({ council, facts, twins }, periods, viewer = null) {
    this.council = council;
    this.twins = twins;
    this.closed = new Set(periods.flatMap(({ entries }) => entries));
    this.transit = new Set(periods.at(-1)?.transit);
    this.facts = facts.filter(({ id }) => viewer === null || council.dag.knows(viewer.id, id));
    this.seen = new Set(this.facts.map(({ id }) => id));
    this.rights = new Rights(council, viewer?.epoch ?? council.head.number);
    /** The entries that stand. */
    this.entries = facts.filter(({ id, kind }) => kind === "book.entry" && this.standing(id) === id);
  }

  /** Return the id of the twin that stands for an entry or a bill, or undefined if there is none. */
  standing(id) {
    const ids = this.twins.get(id)?.map((twin) => twin.id) ?? [];
    return ids.find((one) => this.closed.has(one) || this.transit.has(one)) ?? ids.find((one) => this.seen.has(one));
  }

  /** Whether an id, as a body has it, names this entry or bill, or a twin of it. */
  names(field, { id }) {
    return this.twins.get(named(field)) === this.twins.get(id);
  }

  /** Return an entry's twins that are considered, itself included. */
  copies({ id }) {
    return this.twins.get(id).filter((twin) => this.seen.has(twin.id));
  }

  answers(entry, no) {
    return this.facts.filter(({ kind, body }) => kind === "book.sign" && (body.no ?? false) === no && body.entries.some((id) => this.names(id, entry)));
  }

  /** Return the lines of an entry whose accounts still have to be confirmed. */
  missing(entry) {
    return this.closed.has(entry.id) ? [] : this.unconfirmed(entry);
  }

  /** Return the lines that no signature and no silence confirms, also if the entry is in a closed period. */
  unconfirmed(entry) {
    const { rights } = this;
    const lines = linesOf(entry.body);
    const signatures = [...this.copies(entry), ...this.answers(entry, false)];
    const signers = (isValid) => [...new Set(signatures.filter(isValid).map(({ who }) => who))];
    const isImpartial = (who) => !lines.some(({ sort, name, amount }) => sort === "member" && name === who && amount > 0n);
    const members = signers((fact) => rights.isSigned(fact));
    const treasurers = signers((fact) => rights.isTreasurers(fact));
    const impartial = treasurers.filter(isImpartial).length;
    const isHours = entry.body.unit === "min";
    const isConfirmed = ({ sort, name, amount }) => {
      if (sort === "place") return treasurers.length > 0 || this.transit.has(entry.id);
      if (amount > 0n) return true;
      if (sort !== "member") return isHours ? members.some(isImpartial) : impartial >= (raisesHome(entry) && !this.isFirstReversal(entry) ? 2 : 1);
      const isRepresented = !isHours && isPrompt(rights.state.charter) && !rights.state.members.has(name) && impartial > 0;
      return members.includes(name) || isRepresented || this.copies(entry).some((twin) => this.isUndisputed(twin, name));
    };
    return lines.filter((line) => !isConfirmed(line));
  }

  counts(entry) {
    return this.missing(entry).length === 0;
  }

  isFirstReversal(entry) {
    const charge = this.entries.find((other) => this.names(entry.body.on, other));
    if (charge === undefined || !isPrompt(this.rights.state.charter) || raisesHome(charge) || this.unconfirmed(charge).length > 0) return false;
    const reverses = ({ body }) => this.names(body.on, charge) && written(body, 1n) === written(charge.body, -1n);
    const isFixed = isNinth(this.council.epochs[charge.epoch].state.charter) && this.entries.some((other) => this.closed.has(other.id) && reverses(other));
    const first = this.facts.find((fact) => fact.kind === "book.entry" && this.twins.has(fact.id) && reverses(fact) && this.rights.isTreasurers(fact));
    return !isFixed && first !== undefined && this.standing(first.id) === entry.id;
  }

  /** Whether the tellers have measured three days of silence for this very twin, in which `debtor` goes down. */
  isUndisputed(twin, debtor) {
    const { dag, epochs } = this.council;
    const disputes = this.answers(twin, true);
    const applies = (statement) => {
      const { charter, members } = epochs[statement.epoch].state;
      const member = members.get(debtor);
      const canAnswer = member !== undefined && !member.absent && member.devices.size > 0;
      return isLasting(charter) && canAnswer && !disputes.some(({ id }) => dag.knows(statement.id, id)) && this.rights.isSigned(statement);
    };
    const statements = this.facts.filter((fact) => fact.kind === "teller.entries" && fact.body.entries.map(hex).includes(twin.id) && applies(fact));
    const isComplete = ({ epoch }) => {
      const { tellers, profile } = epochs[epoch].state;
      const done = tellers.filter(({ key }) => measure(statements.filter((one) => one.author === key && one.epoch <= epoch)) >= 3n * DAY_MS);
      return done.length >= profileNamed(profile).q;
    };
    return isLasting(epochs[twin.epoch].state.charter) && statements.some(isComplete);
  }

  /**
   * Return the ids of the entries that count and of those in transit, and the rows `[unit, sort, name, amount]`.
   * included: the ids, as a body has them, of entries that count without further confirmation.
   */
  total(included = []) {
    const counted = [];
    const transit = [];
    const sums = new Map();
    for (const entry of this.entries) {
      const missing = included.some((id) => this.names(id, entry)) ? [] : this.missing(entry);
      let lines = linesOf(entry.body);
      const places = lines.filter(({ sort }) => sort === "place");
      if (missing.length === 0) counted.push(entry.id);
      else if (places.length === 0 || missing.some(({ sort }) => sort === "place")) continue;
      else {
        transit.push(entry.id);
        lines = [...places, { sort: "way", name: entry.id, amount: places.reduce((sum, { amount }) => sum - amount, 0n) }];
      }
      for (const { sort, name, amount } of lines) {
        const account = [entry.body.unit, sort, name].join(" ");
        sums.set(account, (sums.get(account) ?? 0n) + amount);
      }
    }
    const balances = [...sums].filter(([, amount]) => amount !== 0n).map(([account, amount]) => [...account.split(" "), amount]);
    return { counted, transit, balances: balances.sort(byColumns) };
  }
}
