// Texts other than tickets that people copy from one computer to another (chapter 12).

import { deepStrictEqual as equal, throws } from "node:assert";

import { Refused, hash, hex, isBytes, require, same } from "./bytes.mjs";
import { decode, encode } from "./cbor.mjs";
import { enrolled, nodeProven, tellerProven } from "./proofs.mjs";
import { fromBase58 } from "./texts.mjs";

/** For each prefix, a function that verifies the proofs in the payload. */
const PROVEN = {
  mootdevice1: ([membership, person, device, grant, possession, node, proof]) =>
    enrolled(membership, { person, device, grant, possession }) && (node === null ? proof === null : isBytes(proof) && nodeProven(membership, node, proof)),
  mootteller1: ([context, key, node, possession]) => tellerProven(context, { key, node, possession }),
  mootdelegate1: ([child, parent, person, device, grant, possession]) => enrolled(Buffer.concat([child, parent]), { person, device, grant, possession }),
  mootpass1: () => true,
  moot2pass: () => true,
  moot3pass: () => true,
  moot4pass: () => true,
  moot5pass: () => true,
  moot6pass: () => true,
  moot7pass: () => true,
  moot8pass: () => true,
  moot9pass: () => true,
  moot9v10pass: () => true,
  mootway1: () => true,
  moothave1: () => true,
};

/** Parse a text into `[prefix, value]`. */
export const readPaper = (text) => {
  const clean = text.replace(/[^a-zA-Z0-9]/g, "");
  const prefix = Object.keys(PROVEN).find((known) => clean.startsWith(known));
  require(prefix !== undefined, "word");
  const decoded = fromBase58(clean.slice(prefix.length));
  const [data, check] = [decoded.subarray(0, -4), decoded.subarray(-4)];
  require(same(hash(Buffer.from(prefix), data).subarray(0, 4), check), "checksum");
  const value = decode(data, 4096);
  require(Array.isArray(value) && PROVEN[prefix](value), "proof");
  return [prefix, value];
};

/** Return the check for these texts' test vectors. `plain` converts a value's JSON form to its CBOR value. */
export const checkPapers = (plain) => ({ texts, also, refused }) => {
  for (const { word, text, value } of texts) {
    const [prefix, parsed] = readPaper(text);
    equal([prefix, hex(encode(parsed))], [word, hex(encode(plain(value)))]);
  }
  for (const text of also) readPaper(text);
  for (const text of refused) throws(() => readPaper(text), (error) => error instanceof Refused, text);
  return { texts: texts.length + also.length, refused: refused.length };
};
