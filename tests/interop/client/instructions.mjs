// The tables of instructions and leads that light clients read from a council's epochs (chapter 15.4). Each maps a
// question to `{ effect, number }`, where `number` is that of the effect's epoch.

import { hex, isBytes } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { judgeUpwards, questionOf } from "./parents.mjs";
import { isEffect } from "./shapes.mjs";
import { sortedEntries } from "./state.mjs";

const MAX_ROWS = 256;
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

/** Return what a parent compares to tell whether a table has changed. */
export const describeTable = (table) => sortedEntries(table).map(([question, { effect, number }]) => [question, hex(encode(effect)), number]);
