// The frames that nodes exchange (chapter 11), without the length that precedes them on a stream.

import { deepStrictEqual as equal, throws } from "node:assert";

import { Refused, hex, isBytes, require, unhex } from "./bytes.mjs";
import { decode, encode, isInteger, isMap } from "./cbor.mjs";
import { plain } from "./vectors.mjs";

export const MAX_FRAME = 655_360;

const range = (min, max) => (value) => isInteger(value) && value >= min && value <= max;
const bytes = (max) => (value) => isBytes(value) && value.length <= max;
const text = (max) => (value) => typeof value === "string" && [...value].length <= max;
const joined = (size, max) => (value) => bytes(size * max)(value) && value.length % size === 0;
const list = (type, max) => (value) => Array.isArray(value) && value.length <= max && value.every(type);

const uint = range(0, 2n ** 63n - 1n);
const id = (value) => isBytes(value) && value.length === 32;
const line = (value) => text(500)(value) && !/[\p{C}\p{Z}]/u.test(value.replaceAll(" ", ""));
const envelope = bytes(221_184);
const envelopes = (value) => list(envelope, Infinity)(value) && value.length > 0;

const greeting = (value) => {
  if (!isMap(value) || !isInteger(value.version)) return false;
  if (value.version !== 1) return true; // The receiver answers `no`, whatever the other fields are.
  const { council, operations, first, epochs, clock = 0, rules = [] } = value;
  return id(council) && [operations, first, clock].every(uint) && list(id, 64)(epochs) && list(text(40), 32)(rules);
};

const FIELDS = new Map(Object.entries({
  hello: [greeting],
  no: [line, line],
  bring: [uint],
  compare: [isBytes],
  want: [joined(32, 16_384)],
  all: [uint, bytes(32)],
  operations: [envelopes],
  end: [],
  taken: [uint],
  content: [id, range(0, 63)],
  rest: [id, range(0, 63), range(1, 2 ** 24 - 1)],
  "content-is": [bytes(16), range(0, 2 ** 24)],
  piece: [bytes(262_144)],
  news: [id, envelopes],
  spread: [id, envelopes, joined(4, 1024)],
  have: [id, joined(32, 1024)],
  lack: [id, joined(32, 1024)],
  join: [uint, envelope],
  apply: [uint, id, isBytes],
  there: [joined(32, 16_384)],
}));

/** Decode a frame to `[type, ...fields]`. Throw `Refused` unless the fields have the types of that frame. */
export const readFrame = (data) => {
  const frame = decode(data, MAX_FRAME);
  require(Array.isArray(frame) && FIELDS.has(frame[0]), "frame", "a frame of an unknown type");
  const [type, ...fields] = frame;
  const types = FIELDS.get(type);
  require(fields.length === types.length && types.every((fits, i) => fits(fields[i])), "frame", `invalid fields in ${type}`);
  return frame;
};

/** Split a field of joined ids into hexadecimal ids. */
export const splitIds = (data) => hex(data).match(/.{64}/g) ?? [];

export const checkFrames = ({ frames, also, refused, exchange }) => {
  const valid = [...frames, ...also, ...exchange.flatMap((stream) => stream.frames)];
  for (const { value, data } of valid) equal([readFrame(unhex(data)), plain(value)].map((frame) => hex(encode(frame))), [data, data]);
  for (const { data, why } of refused) throws(() => readFrame(unhex(data)), Refused, why);
  return { valid: valid.length, refused: refused.length };
};
