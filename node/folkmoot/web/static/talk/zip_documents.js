// @ts-check
// Replace files within a ZIP file, as node/folkmoot/formats/locations/zip_documents.py does. Files are letters. The offsets are
// those of PKWARE's APPNOTE, section 4.3.
import { readLittleEndian, writeLittleEndian } from "./photo_metadata.js";
import { fromLetters, inflate, toLetters, Uncleanable } from "./unpacking.js";

const SIGNATURE = /^(?:_xmlsignatures\/|META-INF\/.*(?:signature|\.sf$))/i;
const STORED = "\0\0";
const DEFLATED = "\x08\0";
const ENCRYPTED_FLAG = 0x1;
const SIZES_FOLLOW_FLAG = 0x8;
const GZIP_HEADER = "\x1f\x8b\x08\0\0\0\0\0\0\xff";  // around a part, it makes the browser verify the checksum

/** @typedef {{entry: string, name: string, extra: string, method: string, checksum: string, size: number, packed: string}} Part */

/** @param {string} file @param {number} at @param {number} length */
const readNumber = (file, at, length) => readLittleEndian(file.slice(at, at + length));

/** Return the extra field in which some programs repeat a name in UTF-8, if there is one. @param {string} extra */
function findUnicodeName(extra) {
  let at = 0;
  while (at < extra.length) {
    const end = at + 4 + readNumber(extra, at + 2, 2);
    if (extra.startsWith("up", at)) return extra.slice(at, end);
    at = end;
  }
  return "";
}

/** @param {string} file @returns {Part[]} */
function listParts(file) {
  const end = file.lastIndexOf("PK\x05\x06");
  if (end < 0) throw new Uncleanable("file-place");
  const parts = [];
  let at = readNumber(file, end + 16, 4);
  while (file.startsWith("PK\x01\x02", at)) {
    const entry = file.slice(at, at + 46);
    const name = file.slice(at + 46, at + 46 + readNumber(entry, 28, 2));
    const extra = file.slice(at + 46 + name.length, at + 46 + name.length + readNumber(entry, 30, 2));
    const header = readNumber(entry, 42, 4);
    if (!file.startsWith("PK\x03\x04", header) || readNumber(entry, 8, 2) & ENCRYPTED_FLAG) throw new Uncleanable("file-place");
    const start = header + 30 + readNumber(file, header + 26, 2) + readNumber(file, header + 28, 2);
    const packed = file.slice(start, start + readNumber(entry, 20, 4));
    parts.push({ entry, name, extra: findUnicodeName(extra), method: entry.slice(10, 12), checksum: entry.slice(16, 20), size: readNumber(entry, 24, 4), packed });
    at += 46 + name.length + readNumber(entry, 30, 2) + readNumber(entry, 32, 2);
  }
  if (parts.length !== readNumber(file, end + 10, 2)) throw new Uncleanable("file-place");
  return parts;
}

/** @param {Part} part */
async function readPart({ method, checksum, size, packed }) {
  let content = null;
  if (method === STORED || !packed) content = packed;
  else if (method === DEFLATED) content = await inflate(GZIP_HEADER + packed + checksum + writeLittleEndian(size), "gzip", size);
  if (content?.length !== size) throw new Uncleanable("file-place");
  return content;
}

/** @param {Part} part @param {string} content @returns {Promise<Part>} */
async function repack(part, content) {
  if (!globalThis.CompressionStream) throw new Uncleanable("file-place");
  const stream = new Blob([fromLetters(content)]).stream().pipeThrough(new CompressionStream("gzip"));
  const gzip = toLetters(new Uint8Array(await new Response(stream).arrayBuffer()));
  return { ...part, method: DEFLATED, checksum: gzip.slice(-8, -4), size: content.length, packed: gzip.slice(GZIP_HEADER.length, -8) };
}

/** @param {Part[]} parts */
function writeParts(parts) {
  let body = "";
  let directory = "";
  for (const { entry, name, extra, method, checksum, size, packed } of parts) {
    const flags = String.fromCharCode(entry.charCodeAt(8) & ~SIZES_FOLLOW_FLAG) + entry[9];
    const sizes = writeLittleEndian(packed.length) + writeLittleEndian(size);
    const fields = `\x14\0${flags}${method}${entry.slice(12, 16)}${checksum}${sizes}${entry.slice(28, 30)}${writeLittleEndian(extra.length).slice(0, 2)}`;
    directory += `${entry.slice(0, 6)}${fields}\0\0${entry.slice(34, 42)}${writeLittleEndian(body.length)}${name}${extra}`;
    body += `PK\x03\x04${fields}${name}${extra}${packed}`;
  }
  const count = writeLittleEndian(parts.length).slice(0, 2);
  return `${body}${directory}PK\x05\x06\0\0\0\0${count}${count}${writeLittleEndian(directory.length)}${writeLittleEndian(body.length)}\0\0`;
}

/**
 * Return the file with `clean(content, name)` in place of each part, or the file itself if that changes none.
 * @param {string} file
 * @param {import("./unpacking.js").Allowance} allowance
 * @param {(content: string, name: string) => Promise<string>} clean
 */
export async function replaceParts(file, allowance, clean) {
  const parts = listParts(file);
  allowance.spend(parts.reduce((sum, { size, packed }) => sum + Math.max(size, packed.length), 0), parts.length);
  const cleaned = [];
  for (const part of parts) {
    const content = await readPart(part);
    const replacement = await clean(content, part.name);
    cleaned.push(replacement === content ? part : await repack(part, replacement));
  }
  if (cleaned.every((part, index) => part === parts[index])) return file;
  if (parts.some(({ name }) => SIGNATURE.test(name))) throw new Uncleanable("file-place");
  return writeParts(cleaned);
}
