// @ts-check
// Build and sign an operation (docs/protocol.md, chapter 3).
import { compare, encode, join } from "./codec.js";
import { sign } from "./key.js";

/** @type {(bytes: Bytes) => Promise<Bytes>} */
export const hash = async (bytes) => new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));

/** @type {(data: string | Uint8Array | Content) => Content} */
const withSalt = (data) => (Array.isArray(data) ? data : [crypto.getRandomValues(new Uint8Array(16)), typeof data === "string" ? new TextEncoder().encode(data) : data]);
/** @type {(part: Uint8Array) => Content} */
const withoutSalt = (part) => [new Uint8Array(), part];

// Return the signed envelope of an operation. `author` is a key. The body refers to texts, files and parts by index, in
// this order. A text that repeats one of another operation is given as its [salt, bytes].
/** @type {(fields: Omit<Said, "texts"> & { texts?: readonly (string | Content)[] }) => Promise<Envelope>} */
export async function envelope({ council, author, depth, deps, kind, body, texts = [], files = [], parts = [], time = Date.now() }) {
  const contents = [...[...texts, ...files].map(withSalt), ...parts.map(withoutSalt)];
  const described = await Promise.all(contents.map(async ([salt, data]) => [salt.length ? 0 : 1, await hash(join(salt, data)), data.length]));
  const header = encode([1, council, author.publicKey, depth, [...deps].sort(compare), time, kind, body, described]);
  // Attachments that are too large for the envelope are sent separately.
  let room = 65536;
  const inline = contents.map((content) => (content[0].length && content[1].length > room ? null : ((room -= content[0].length && content[1].length), content)));
  const later = [...contents.entries()].filter(([index]) => !inline[index]);
  return { id: await hash(header), bytes: encode([header, await sign(author, "operation", header), inline]), later };
}
