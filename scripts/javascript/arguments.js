// Convert the texts that programs pass to the package. Each function throws `Refused` for anything else.
import { createHash } from "node:crypto";
import { inspect } from "node:util";

import { compare, decode, join } from "./codec.js";
import { base58, parseOperation, parsePerson, personText, unbase58, unhex } from "./ids.js";
import { Refused } from "./node_client.js";

const SECONDS = { s: 1, m: 60, h: 3600, d: 86400, w: 604800 };
const PEER_ID_PREFIX = Uint8Array.of(0, 36, 8, 1, 18, 32);
const CHECKSUM_BYTES = 4;
const MAX_PIECES = 40;  // into which line breaks may have split a copied text

export function readId(text, name) {
  try {
    const id = parseOperation(text);
    if (id.length === 32) return id;
  } catch {
    // the same message as for another length
  }
  throw new Refused("operation-text", `${JSON.stringify(text)} is not an id, which \`${name}\` needs. Ids have 59 characters and start with "bafyrei".`);
}

// Return the bytes for an id, a `did:key`, a PeerId or hex.
export function readBytes(text, name) {
  if (/^([0-9a-f]{2})*$/i.test(text)) return unhex(text);
  if (!/^(did:|12D3)/.test(text)) return readId(text, name);
  const key = text.startsWith("did:") ? parsePerson(text) : unbase58(text).slice(PEER_ID_PREFIX.length);
  if (key.length === 32 && [personText(key), base58(join(PEER_ID_PREFIX, key))].includes(text)) return key;
  throw new Refused("field", `${JSON.stringify(text)} is not a valid key, which \`${name}\` needs.`);
}

// Return a text if UTF-8 can hold it. Encoders would silently replace a lone surrogate with U+FFFD.
export function readText(text, name) {
  if (typeof text !== "string") throw new Refused("field", `\`${name}\` has to be a text.`);
  if (!text.isWellFormed()) throw new Refused("text", `\`${name}\` contains half of a character, such as an emoji that was cut in two. Remove it, or call toWellFormed() on the text.`);
  return text;
}

// Return the seconds in a text such as "1d12h".
export function readDuration(text, name) {
  if (typeof text !== "string" || !/^(0|(\d{1,6}[smhdw] ?)+)$/.test(text)) throw new Refused("duration", `\`${name}\` has to be a text such as "90s" or "3d", not ${inspect(text)}.`);
  return [...text.matchAll(/(\d+)([smhdw])/g)].reduce((sum, [, number, unit]) => sum + number * SECONDS[unit], 0);
}

// Find an offer or an address in a letter, and return it as {text, values}. prefix: the word with which it begins.
export function readCopiedText(letter, prefix, description) {
  const pieces = String(letter).split(prefix)[1]?.match(/[a-z0-9]+/gi) ?? [];
  let text = "";
  for (const piece of pieces.slice(0, MAX_PIECES)) {
    const bytes = unbase58((text += piece));
    const data = bytes.slice(0, -CHECKSUM_BYTES);
    const checksum = createHash("sha256").update(prefix).update(data).digest().subarray(0, CHECKSUM_BYTES);
    if (!compare(checksum, bytes.slice(-CHECKSUM_BYTES))) return { text: prefix + text, values: decode(data) };
  }
  throw new Refused(pieces.length ? "offer-checksum" : "offer", `This is not ${description}. Pass the whole text that starts with "${prefix}".`);
}

// Return the name that was passed as `once`. Most objects have the same text, and would stand for each other.
export function readOnce(once) {
  if (typeof once === "string" || (once.toString && !String(once).includes("[object "))) return readText(String(once), "once");
  throw new Refused("field", `\`once\` has to be a text, such as an id, not ${inspect(once, { depth: 0 })}.`);
}

// Refuse the options that a method has not taken, since a misspelt one would change what is signed.
export function refuseOthers(options) {
  const [name] = Object.keys(options);
  if (name === "0") throw new Refused("field", "The last argument has to be an object with options. Pass several ids or offers as one array.");
  if (name) throw new Refused("field", `This method has no option \`${name}\`.`);
}

// Warn of such options instead, for methods that programs could always call with them.
export function warnOfOthers(options) {
  for (const name of Object.keys(options)) process.emitWarning(`This method has no option \`${name}\`.`);
}
