// The things that effects concern (chapter 7.11), and when two effects are equal.

import { hex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";

const THINGS = {
  office: ({ office }) => [`office ${office}`],
  form: ({ committee }) => [`remit ${committee}`, `members ${committee}`],
  dissolve: ({ committee }) => [`remit ${committee}`, `members ${committee}`],
  elect: ({ office }) => [`office ${office}`],
  "elect-delegates": ({ parent }) => [`delegates ${hex(parent)}`],
  join: ({ parent }) => [`council ${hex(parent)}`],
  part: ({ parent }) => [`council ${hex(parent)}`],
  mandate: ({ parent, delegates }) => [`delegates ${hex(parent)}`, ...delegates.map(({ person }) => `delegate ${hex(parent)} ${hex(person)}`)],
  recall: ({ parent, person }) => [`delegate ${hex(parent)} ${hex(person)}`],
  instruct: ({ parent, ballot }) => [`ballot ${hex(parent)} ${hex(ballot)}`],
  "hand-up": ({ parent, matter }) => [`matter ${hex(parent)} ${matter}`],
  suspend: ({ seat }) => [`seat ${hex(seat)}`],
  believe: ({ seat }) => [`tellers of ${hex(seat)}`],
  erase: ({ operation }) => [`words ${hex(operation)}`],
  shares: ({ shares }) => shares.map(([who]) => `shares ${hex(who)}`),
  reform: ({ committee, remit = null, members = null }) => [...(remit === null ? [] : [`remit ${committee}`]), ...(members === null ? [] : [`members ${committee}`])],
};

export const thingsOf = (effect) => THINGS[effect.kind]?.(effect) ?? [];

/** Return the things that an effect decides. This differs from `thingsOf` only for `erase` and `adopt`. */
export const decidedBy = (effect) => {
  if (effect.kind === "erase") return [];
  return effect.kind === "adopt" ? [`words ${hex(effect.version)}`] : thingsOf(effect);
};

const LEFT_OUT = ["why", "since", "until"];
const UNORDERED = {
  members: (members) => [...members].sort(Buffer.compare),
  shares: (shares) => [...shares].sort(([one], [other]) => Buffer.compare(one, other)),
  tellers: (tellers) => tellers.map(({ key, node }) => [key, node]).sort((one, other) => Buffer.compare(...[one, other].map(Buffer.concat))),
};

/** Return an effect without the optional fields that say the same as missing ones. */
export const withoutDefaults = (effect) => {
  const isMissing = ([name, value]) => value === null || (value.length === 0 && ["matter", "why", "split", "allowed"].includes(name));
  const present = (map) => Object.fromEntries(Object.entries(map).filter((field) => !isMissing(field)));
  return present(effect.kind === "tellers" ? { ...effect, tellers: effect.tellers.map(present) } : effect);
};

/** Return a key that is equal for the effects of twins (chapter 7.7). Only the order of three lists is ignored. */
export const twinName = (effect) => {
  const inOrder = ([name, value]) => [name, name in UNORDERED ? value.map(encode).sort(Buffer.compare) : value];
  return hex(encode(Object.fromEntries(Object.entries(withoutDefaults(effect)).map(inOrder))));
};

/**
 * Return a key that is equal for equal effects.
 * prompt: whether to ignore the `matter` of an adoption (chapter 7.11).
 */
export const nameOf = (effect, prompt = false) => {
  const isIgnored = (name) => LEFT_OUT.includes(name) || (prompt && effect.kind === "adopt" && name === "matter");
  const isDefault = (value) => value === null || value.length === 0;
  const fields = Object.entries(effect).filter(([name, value]) => !isIgnored(name) && !isDefault(value));
  return hex(encode(Object.fromEntries(fields.map(([name, value]) => [name, UNORDERED[name]?.(value) ?? value]))));
};
