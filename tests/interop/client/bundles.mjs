// Bundles (chapter 12): part of a council's log, as a file or as text.

import { deepStrictEqual as equal, throws } from "node:assert";

import { Refused, ascending, hash, hex, isBytes, require, same, unhex } from "./bytes.mjs";
import { decode, decodeSequence, isInteger, isMap } from "./cbor.mjs";
import { readEnvelope } from "./operation.mjs";
import { fromBase58 } from "./texts.mjs";

const MAX_HEAD_BYTES = 65_536;
const MAX_ENVELOPE_BYTES = 221_184;
const FIELDS = ["council", "format", "heads", "operations", "version"];
const isId = (value) => isBytes(value) && value.length === 32;
const isBefore = (a, b) => BigInt(a.depth) < BigInt(b.depth) || (BigInt(a.depth) === BigInt(b.depth) && a.id < b.id);

/** Parse a bundle into `{head, operations, beside}`. `beside` lists the large attachments as `[operation, index, hash]`. */
export const readBundle = (data) => {
  const [first, ...items] = decodeSequence(data);
  require(isBytes(first) && first.length <= MAX_HEAD_BYTES && items.every(isBytes), "bundle-damaged");
  const head = decode(first, MAX_HEAD_BYTES);
  require(isMap(head) && head.format === "folkmoot bundle" && head.version === 1, "bundle-version");
  const heads = head.heads;
  require(Object.keys(head).sort().join() === FIELDS.join() && isId(head.council) && isInteger(head.operations), "bundle-damaged");
  require(Array.isArray(heads) && heads.length <= 1024 && heads.every(isId) && ascending(heads), "bundle-damaged");
  const [operations, beside] = [[], []];
  let minIndex = 0; // an operation's attachments must come in ascending order
  for (const item of items) {
    const last = operations.at(-1);
    if (item[0] === 0x83 && item[1] < 0x20) {
      const [index, salt, bytes] = decode(item, 2 ** 24 + 64);
      require(last !== undefined && index >= minIndex && index < last.contents.length && isBytes(salt) && isBytes(bytes), "bundle-damaged");
      require(!last.contents[index].part && last.places[index] === null, "bundle-damaged");
      require(same(last.contents[index].digest, hash(salt, bytes)), "content-hash");
      beside.push([last.id, index, hex(last.contents[index].digest)]);
      minIndex = index + 1;
      continue;
    }
    require(item.length <= MAX_ENVELOPE_BYTES, "bundle-damaged");
    const next = readEnvelope(item);
    require(next.council === hex(head.council) || (next.council === "" && next.id === hex(head.council)), "bundle-council");
    require(last === undefined || isBefore(last, next), "bundle-damaged");
    operations.push(next);
    minIndex = 0;
  }
  require(BigInt(operations.length) === BigInt(head.operations), "bundle-cut");
  return { head, operations, beside };
};

const decodePrefixed = (prefix, text) => {
  const decoded = fromBase58(text.slice(prefix.length));
  const data = decoded.subarray(0, -4);
  require(text.startsWith(prefix) && same(hash(Buffer.from(prefix), data).subarray(0, 4), decoded.subarray(-4)), "checksum");
  return data;
};

/** Check the test vectors for bundles. */
export const checkBundles = ({ files, slip, have, refused }) => {
  for (const { data, council, heads, operations, beside } of files) {
    const bundle = readBundle(unhex(data));
    equal([hex(bundle.head.council), bundle.head.heads.map(hex), bundle.operations.map(({ id }) => id)], [council, heads, operations]);
    equal(bundle.beside.map(([operation, index]) => [operation, index]), beside.map(({ operation, index }) => [operation, index]));
  }
  readBundle(decodePrefixed("mootslip1", slip));
  equal(decode(decodePrefixed("moothave1", have.text))[1].map(hex), have.heads);
  for (const { why, data } of refused) throws(() => readBundle(unhex(data)), (error) => error instanceof Refused, why);
  return { files: files.length + 2, refused: refused.length };
};
