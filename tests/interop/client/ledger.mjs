// The final state of the book (chapter 5), in the form of `book` in the test vectors.

import { Accounts } from "./accounts.mjs";
import { hash, hex, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { hasDoor, isPrompt } from "./charter.mjs";
import { byPlace } from "./dag.mjs";
import { linesOf, named, twinsOf } from "./entries.mjs";
import { decidersOf } from "./shifts.mjs";

const digestOf = (balances) => hex(hash(encode(balances.map(([unit, sort, name, amount]) => [unit, sort, unhex(name), amount]))));
const plainRows = (balances) => balances.map(([unit, sort, name, amount]) => [unit, sort, name, Number(amount)]);
const idsOf = (facts) => facts.map(({ id }) => id);

/** Return each `book.close` that applies, with the epoch from which it does, in the order in which they apply. */
const closingsOf = ({ council, facts }) => {
  const waiting = new Map(); // version -> the closings that were adopted with it
  return council.epochs.slice(1).flatMap(({ number, effects, state }) => {
    const { charter } = council.epochs[number - 1].state;
    const closings = effects.flatMap((effect) => {
      if (effect.kind === "in-force") return waiting.get(hex(effect.version)) ?? [];
      if (effect.kind !== "adopt") return [];
      const isKnown = (id) => decidersOf(council, number, effect).every((decider) => council.dag.knows(hex(decider), id));
      const riders = facts.filter(({ id, kind, body }) => kind === "book.close" && hex(body.on) === hex(effect.version) && isKnown(id));
      const waits = hasDoor(charter) && state.referred.has(hex(effect.proposal));
      waiting.set(hex(effect.version), waits ? riders : []);
      return waits ? [] : riders;
    });
    return (isPrompt(charter) ? closings : closings.sort(byPlace)).map((close) => [close, number]);
  });
};

const periodsOf = (log) => {
  const periods = [];
  for (const [close, epoch] of closingsOf(log)) {
    if (named(close.body.after) !== (periods.at(-1)?.close ?? null)) continue;
    const accounts = new Accounts(log, periods, close);
    const { counted, transit, balances } = accounts.total(close.body.entries ?? []);
    const entries = counted.filter((id) => !accounts.closed.has(id)).sort();
    if (digestOf(balances) === hex(close.body.balances)) periods.push({ close: close.id, epoch, entries, transit, balances });
  }
  return periods;
};

/** Return the ids of the entries that counted in the past of a `book.even`. */
const countedBefore = (log, periods, even) => {
  const earlier = periods.filter(({ epoch }) => epoch <= even.epoch).map(({ entries }) => ({ entries }));
  return new Accounts(log, earlier, even).total().counted;
};

const marksOf = (accounts) => {
  const signed = accounts.facts.filter((fact) => ["book.entry", "book.mark"].includes(fact.kind) && accounts.rights.isTreasurers(fact));
  const pairs = signed.flatMap(({ id, body }) => body.marks ?? [[unhex(id), body.mark]]).filter(([, mark]) => named(mark) !== null);
  const marks = {};
  for (const [id, mark] of pairs) {
    const entry = accounts.entries.find((one) => accounts.names(id, one));
    if (entry === undefined || (!accounts.counts(entry) && accounts.answers(entry, true).some(({ who }) => who === entry.who))) continue;
    const shown = accounts.standing(hex(mark)) ?? hex(mark);
    marks[shown] = [...new Set([...(marks[shown] ?? []), entry.id])].sort();
  }
  return marks;
};

export const bookOf = (council) => {
  const facts = [...council.kept().values()].filter((row) => row.fact && row.without === null).sort(byPlace).map((row) => row.fact);
  const factsOf = (...kinds) => facts.filter(({ kind }) => kinds.includes(kind));
  const log = { council, facts, twins: twinsOf(council, factsOf("book.entry", "book.bill")) };
  const periods = periodsOf(log);
  const accounts = new Accounts(log, periods);
  const { entries } = accounts;
  const gifts = idsOf(factsOf("book.gift"));
  const isPart = ({ body }, bill) =>
    accounts.names(body.on, bill) && body.unit === bill.body.unit && linesOf(body).some(({ sort, name, amount }) => sort === "member" && name === hex(bill.body.by) && amount > 0n);
  const bills = factsOf("book.bill").filter(({ id }) => accounts.standing(id) === id);
  return {
    balances: plainRows(accounts.total().balances),
    missing: Object.fromEntries(entries.map((entry) => [entry.id, accounts.missing(entry).map(({ sort, name }) => [sort, name]).sort()])),
    gifts: idsOf(entries.filter(({ body }) => body.unit === "min" && gifts.includes(named(body.on)))),
    unread: factsOf("book.entry").filter(({ id }) => !log.twins.has(id)).length,
    keepers: accounts.rights.treasurers.at(-1).toSorted(),
    bills: Object.fromEntries(bills.map((bill) => [bill.id, idsOf(entries.filter((entry) => isPart(entry, bill)))])),
    marks: marksOf(accounts),
    evens: Object.fromEntries(factsOf("book.even").map((even) => [even.id, countedBefore(log, periods, even).map((id) => accounts.standing(id)).sort()])),
    periods: periods.map(({ close, epoch, entries: ids, balances }) => ({ close, epoch, entries: ids, balances: plainRows(balances), digest: digestOf(balances) })),
  };
};
