// Operations and their envelopes (chapter 3).

import { ascending, hash, hex, isBytes, require, same } from "./bytes.mjs";
import { decode, encode, isInteger, isMap } from "./cbor.mjs";
import { DOMAINS, verify } from "./keys.mjs";

const MAX_HEADER_BYTES = 16_384;
const MAX_ENVELOPE_BYTES = 221_184;
const MAX_ATTACHMENT_BYTES = 16 * 1024 * 1024;
const MAX_INLINE_BYTES = 65_536;
const MAX_PARTS_BYTES = 131_072;

const within = (value, min, max) => isInteger(value) && value >= min && value <= max;
const isId = (value) => isBytes(value) && value.length === 32;

const readDescription = (item) => {
  require(Array.isArray(item) && item.length === 3, "contents");
  const [kind, digest, size] = item;
  require(kind === 0 || kind === 1, "contents");
  require(isId(digest) && within(size, 0, kind === 0 ? MAX_ATTACHMENT_BYTES : MAX_PARTS_BYTES), "contents");
  return { part: kind === 1, digest, size };
};

const readHeader = (header) => {
  const fields = decode(header, MAX_HEADER_BYTES);
  require(Array.isArray(fields) && fields.length === 9, "header");
  const [version, council, author, depth, deps, time, kind, body, contents] = fields;
  require(version === 1, "version");
  require(isBytes(council) && (council.length === 32 || council.length === 0), "council");
  require(isId(author), "author");
  require(isInteger(depth) && depth >= 0, "depth");
  require(Array.isArray(deps) && deps.length <= 64 && deps.every(isId) && ascending(deps), "deps");
  require(within(time, 0, 2n ** 63n - 1n), "time");
  require(typeof kind === "string" && /^[a-z0-9.-]{1,64}$/.test(kind), "kind");
  require(isMap(body), "body");
  require(Array.isArray(contents) && contents.length <= 64, "contents");
  const founding = council.length === 0;
  require(founding === (depth === 0) && founding === (deps.length === 0), "founding");
  const described = contents.map(readDescription);
  const partsSize = described.filter((entry) => entry.part).reduce((sum, entry) => sum + entry.size, 0);
  require(partsSize <= MAX_PARTS_BYTES, "parts");
  return {
    bytes: header, id: hex(hash(header)), council: hex(council), author: hex(author), depth,
    deps: deps.map(hex), time, kind, body, contents: described,
  };
};

const readContent = (content, described) => {
  if (content === null) {
    require(!described.part, "part");
    return null;
  }
  require(Array.isArray(content) && content.length === 2 && content.every(isBytes), "content");
  const [salt, bytes] = content;
  require(salt.length === (described.part ? 0 : 16), "salt");
  require(bytes.length === described.size, "size");
  require(same(hash(salt, bytes), described.digest), "content-hash");
  return { salt, bytes };
};

/** Parse an envelope into its operation, with `signature` and `places` (its contents). Use `signed` to verify the signature. */
export const readEnvelope = (data) => {
  const fields = decode(data, MAX_ENVELOPE_BYTES);
  require(Array.isArray(fields) && fields.length === 3, "envelope");
  const [header, signature, contents] = fields;
  require(isBytes(header) && isBytes(signature) && signature.length === 64 && Array.isArray(contents), "envelope");
  const operation = readHeader(header);
  require(contents.length === operation.contents.length, "contents");
  const places = contents.map((content, i) => readContent(content, operation.contents[i]));
  const attached = places.filter((content, i) => content && !operation.contents[i].part);
  require(attached.reduce((sum, content) => sum + content.bytes.length, 0) <= MAX_INLINE_BYTES, "attachments");
  return { ...operation, signature, places };
};

export const signed = (operation) => verify(Buffer.from(operation.author, "hex"), DOMAINS.OPERATION, operation.bytes, operation.signature);

/** Encode an envelope. If `bare` is set, leave out its attachments. */
export const writeEnvelope = (operation, bare = false) =>
  encode([
    operation.bytes,
    operation.signature,
    operation.places.map((content, i) => (content === null || (bare && !operation.contents[i].part) ? null : [content.salt, content.bytes])),
  ]);
