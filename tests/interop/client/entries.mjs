// The entries and bills that the book reads, with their twins (chapter 5).

import { hex, trim } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { isNinth } from "./charter.mjs";
import { folded } from "./door.mjs";

const isMoney = (unit) => /^[A-Z]{3}$/.test(unit);

/** Return the id that an optional field names, or null. */
export const named = (field) => ((field ?? null) === null ? null : hex(field));

/** Return the normalized name of an account of money in hexadecimal, or null if there is no such account. */
const nameOf = (sort, bytes) => {
  if (sort === "member") return hex(bytes);
  const text = Buffer.from(bytes).toString();
  const isText = hex(Buffer.from(text)) === hex(bytes) && trim(text) === text;
  const isKnown = sort === "ours" || (["place", "home"].includes(sort) && text !== "");
  return isText && isKnown ? hex(Buffer.from(folded(text.normalize("NFC")).normalize("NFC"))) : null;
};

const isHelp = (lines) => {
  if (lines.length !== 2 || lines.some(({ sort, name }) => sort === "seat" && name.length !== 64)) return false;
  const [up, down] = lines[0].amount > 0n ? lines : lines.toReversed();
  const isReceiver = down.sort === "member" || (down.sort === "ours" && down.name === "") || (down.sort === "seat" && up.sort === "member");
  return ["member", "seat"].includes(up.sort) && isReceiver;
};

/** Return an entry's lines as `{ sort, name, amount }`, or null if the entry is not read. */
export const linesOf = ({ unit, lines: written }) => {
  const lines = written.map(([sort, name, amount]) => ({ sort, name: isMoney(unit) ? nameOf(sort, name) : hex(name), amount: BigInt(amount) }));
  if (!isMoney(unit)) return unit === "min" && isHelp(lines) ? lines : null;
  const debtors = lines.filter(({ sort, amount }) => sort === "member" && amount < 0n);
  return lines.every(({ name }) => name !== null) && debtors.length <= 1 ? lines : null;
};

/**
 * Map each entry and bill that is read to the list of its twins, itself included. Twins share one list.
 * facts: the entries and bills that are kept and have an effect, in the order of the log.
 */
export const twinsOf = ({ dag, epochs }, facts) => {
  const twins = new Map();
  const alike = new Map(); // what alike operations share -> the lists of twins, by their number
  const ids = new Set(facts.map(({ id }) => id));
  const targetOf = (on) => (ids.has(on) ? (twins.get(on)?.[0].id ?? on) : `${dag.get(on).author} ${dag.get(on).time}`);
  const likenessOf = ({ id, kind, author, time, body: { on = null, mark = null, ...rest } }) => {
    const fields = Object.fromEntries(Object.entries(rest).filter(([, value]) => value !== null));
    const hashes = dag.get(id).contents.map(({ digest }) => digest);
    return hex(encode([kind, author, time, hashes, fields, on === null ? mark : targetOf(hex(on))]));
  };
  for (const fact of facts.filter(({ kind, body }) => (kind === "book.bill" ? isMoney(body.unit) : linesOf(body) !== null))) {
    const likeness = isNinth(epochs[fact.epoch].state.charter) ? likenessOf(fact) : fact.id;
    const numbered = alike.get(likeness) ?? [];
    const number = 1 + numbered.findLastIndex((list) => list.some(({ id }) => dag.knows(fact.id, id)));
    numbered[number] ??= [];
    numbered[number].push(fact);
    alike.set(likeness, numbered);
    twins.set(fact.id, numbered[number]);
  }
  return twins;
};
