// The tables of instructions, leads and tallies that light clients read from a council's epochs (chapter 15.4). Each
// maps a question to `{ effect, number }`, where `number` is that of the effect's epoch.

import { hex, isBytes } from "./bytes.mjs";
import { encode, isInteger } from "./cbor.mjs";
import { fraction, plus } from "./fraction.mjs";
import { judgeUpwards, questionOf } from "./parents.mjs";
import { isEffect } from "./shapes.mjs";
import { sortedEntries } from "./state.mjs";

const MAX_ROWS = 256;
export const MAX_TALLY_BYTES = 32_768;
const FIELDS = ["kind", "parent", "ballot", "split", "allowed", "why"];

/** Return the instruction that gives the whole vote on a question to a choice. */
export const instructionOf = ({ parent, ballot, choice }) => ({ kind: "instruct", parent, ballot, split: [[1, 1, choice]] });

const isValid = (entry) => {
  const effect = Object.fromEntries(Object.entries(entry).filter(([name]) => FIELDS.includes(name)));
  const { alone = false } = entry;
  return typeof alone === "boolean" && isEffect(effect) && judgeUpwards(effect) === null;
};

const put = (table, effect, number) => {
  table.set(questionOf(effect), { effect, number });
  if (table.size <= MAX_ROWS) return;
  const [[oldest]] = sortedEntries(table).sort(([, one], [, other]) => one.number - other.number);
  table.delete(oldest);
};

export const readInstruction = (instructions, effect, number) => {
  if (effect.kind === "instruct" && isValid(effect)) put(instructions, effect, number);
};

export const readLead = (leads, effect, number) => {
  const { kind, parent, ballot, choice } = effect;
  if (!["lead", "instruct"].includes(kind) || !isBytes(parent) || !isBytes(ballot)) return;
  leads.delete(questionOf(effect));
  if (kind === "lead" && choice !== undefined && isValid(instructionOf(effect))) put(leads, effect, number);
};

const isPart = (part) => Array.isArray(part) && part.length === 2 && isInteger(part[0]) && part[0] >= 1 && Array.isArray(part[1]) && part[1].length > 0;

const isValidTally = ({ parent, ballot, parts, of }) => {
  if (parent.length !== 32 || ballot.length !== 32 || !isInteger(of) || of < 1 || of > 2 ** 32) return false;
  if (!Array.isArray(parts) || parts.length === 0 || !parts.every(isPart)) return false;
  return parts.reduce((sum, [units]) => sum + BigInt(units), 0n) <= of && encode(parts).length <= MAX_TALLY_BYTES;
};

export const readTally = (tallies, effect, number) => {
  const { kind, parent, ballot, alone } = effect;
  const replaces = kind === "tally" || (kind === "instruct" && alone !== true);
  if (!replaces || !isBytes(parent) || !isBytes(ballot)) return;
  tallies.delete(questionOf(effect));
  if (kind === "tally" && isValidTally(effect)) put(tallies, effect, number);
};

/** Add up the `[a, b, choice]` shares for equal choices, and return `{ share, choice }` by the choice's CBOR in hex. */
export const mergeShares = (split) => {
  const merged = new Map();
  for (const [a, b, choice] of split) {
    const key = hex(encode(choice));
    merged.set(key, { choice, share: plus(merged.get(key)?.share ?? fraction(0), fraction(a, b)) });
  }
  return merged;
};

/** Return a tally's shares in the form of a `split`, with one for each different list. */
export const sharesOfTally = ({ parts, of }) =>
  [...mergeShares(parts.map(([units, list]) => [units, of, list])).values()].map(({ share, choice }) => [share.top, share.bottom, choice]);

/** Return what a parent compares to tell whether a table has changed. */
export const describeTable = (table) => sortedEntries(table).map(([question, { effect, number }]) => [question, hex(encode(effect)), number]);
