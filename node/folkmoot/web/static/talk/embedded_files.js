// @ts-check
// Read what is embedded in a PDF or a text, as node/folkmoot/formats/locations/embedded_files.py does. Files are letters.
import { inflate, Uncleanable } from "./unpacking.js";

const FILE_STREAM = /\/(?:DCTDecode|JPXDecode|EmbeddedFile|Params)\b/;
const PIXEL_STREAM = /\/Subtype\s*\/Image\b/;
const FILTER = /\/(Flate|ASCII85|ASCIIHex|LZW|RunLength)Decode\b/g;
const BASE64 = /(?:[\s,:>"'](?:\/9j\/|iVBORw|UklGR|SUkqA|TU0AK|JVBER|AAAA.GZ0eX)|[\n,]UEsDB)[A-Za-z0-9+/\s&#;]{40}[A-Za-z0-9+/\s&#;]*/g;
const BASE64_FILLER = /&#\w{1,4};|[^A-Za-z0-9+/]/g;
const RTF_PICTURE = /(?:ffd8ff|89504e47)[0-9a-f\s]{40}[0-9a-f\s]*/g;

/** @typedef {import("./unpacking.js").Allowance} Allowance */

/** @param {string} file @param {Allowance} allowance */
export const listPdfStreams = async function* (file, allowance) {
  const starts = />>\s*stream(?:\r\n|\n|\r)/g;
  let offset = 0;
  for (let match = starts.exec(file); match; match = starts.exec(file)) {
    const description = file.slice(offset, match.index).split("obj").pop() ?? "";
    const end = file.indexOf("endstream", starts.lastIndex);
    offset = end < 0 ? file.length : end;
    const packed = file.slice(starts.lastIndex, offset);
    starts.lastIndex = offset;
    const isFile = FILE_STREAM.test(description);
    if (!isFile && PIXEL_STREAM.test(description)) continue;
    allowance.spend(0, 1);
    const content = await decodeStream(packed, description, allowance);
    if (content !== null) yield { content, isFile };
    else if (isFile) throw new Uncleanable("file-place");
  }
};

/** @param {string} packed @param {string} description @param {Allowance} allowance */
async function decodeStream(packed, description, allowance) {
  let content = packed;
  for (const [, name] of description.matchAll(FILTER)) {
    let decoded = null;
    if (name === "Flate") decoded = await inflateStream(content, allowance.size);
    else if (name === "ASCII85") decoded = decodeAscii85(content.split("~")[0]);
    if (decoded === null) return null;
    allowance.spend(decoded.length, 0);
    content = decoded;
  }
  return content;
}

/**
 * Browsers refuse anything after the compressed data, and a line end there can also be the data's last byte.
 * @param {string} packed @param {number} limit
 */
async function inflateStream(packed, limit) {
  const lineEnd = /\r?\n?$/.exec(packed.slice(-2))?.[0] ?? "";
  for (let cut = lineEnd.length; cut >= 0; cut -= 1) {
    const content = await inflate(packed.slice(0, packed.length - cut), "deflate", limit);
    if (content !== null) return content;
  }
  return null;
}

/** @param {string} text */
function decodeAscii85(text) {
  if (/[^!-uz\s]/.test(text)) return null;
  return text.replace(/\s/g, "").replace(/z|[!-u]{1,5}/g, (group) => {
    if (group === "z") return "\0\0\0\0";
    const number = [...group.padEnd(5, "u")].reduce((sum, digit) => sum * 85 + digit.charCodeAt(0) - 33, 0);
    return String.fromCharCode(...[24, 16, 8, 0].map((shift) => (number >>> shift) & 255)).slice(0, group.length - 1);
  });
}

/** @param {string} text */
export const listEncodedFiles = function* (text) {
  for (const [match] of text.matchAll(BASE64)) {
    const letters = match.replace(BASE64_FILLER, "");
    yield atob(letters.length % 4 === 1 ? letters.slice(0, -1) : letters);
  }
  for (const [match] of text.matchAll(RTF_PICTURE)) yield match.replace(/\s/g, "").replace(/../g, (digits) => String.fromCharCode(parseInt(digits, 16)));
};
