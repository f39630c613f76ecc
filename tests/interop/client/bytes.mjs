// Helpers for bytes: hashing, hexadecimal and ordering.

import { createHash } from "node:crypto";

export const hash = (...pieces) => {
  const hasher = createHash("sha256");
  for (const piece of pieces) hasher.update(piece);
  return hasher.digest();
};

export const hex = (bytes) => Buffer.from(bytes).toString("hex");

export const unhex = (text) => {
  const bytes = Buffer.from(text, "hex");
  // Buffer.from stops silently at the first character that is not a hexadecimal digit.
  if (bytes.length * 2 !== text.length) throw new Error(`not hexadecimal: ${text.slice(0, 80)}`);
  return bytes;
};

export const isBytes = (value) => value instanceof Uint8Array;

export const same = (a, b) => Buffer.compare(a, b) === 0;

/** Whether the items are in strictly ascending byte order. */
export const ascending = (items) => items.every((item, i) => i === 0 || Buffer.compare(items[i - 1], item) < 0);

/** The error for invalid input. `rule` names the rule that was broken. */
export class Refused extends Error {
  constructor(rule, message = rule) {
    super(message);
    this.rule = rule;
  }
}

export const require = (condition, rule, message) => {
  if (!condition) throw new Refused(rule, message);
};

/** White space as chapter 6 defines it, which differs from JavaScript's definition. */
const SPACES = /[\t-\r\x1c-\x20\x85\xa0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]+/.source;

export const trim = (text) => text.replace(new RegExp(`^${SPACES}|${SPACES}$`, "g"), "");

export const isBlank = (text) => trim(text) === "";
