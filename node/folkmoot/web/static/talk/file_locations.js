// @ts-check
// Remove from a file where a photo or video was taken. node/folkmoot/formats/locations/ does the same, and explains the patterns.
import { listEncodedFiles, listPdfStreams } from "./embedded_files.js";
import { OTHER_PHOTO, PHOTO, stripPhoto } from "./photo_metadata.js";
import { Allowance, fromLetters, toLetters, Uncleanable } from "./unpacking.js";
import { isFilm, withoutPlace } from "./video_metadata.js";
import { replaceParts } from "./zip_documents.js";

const EXIF_FIELDS = [
  [/\x88\x25\0[\x04\x0d]\0\0\0\x01/, /\0\x02\0[\x05\x0a]\0\0\0[\x01-\x03]/],
  [/\x25\x88[\x04\x0d]\0\x01\0\0\0/, /\x02\0[\x05\x0a]\0[\x01-\x03]\0\0\0/],
];
const MARKS = [
  /:G(?:PS|ps)Latitude\s{0,9}[=>]/,
  /\xa9xyz\0[^]{3}[+-]\d/,
  /quicktime\.location\.ISO6709/,
  /\$G[NP](?:RMC|GGA),\d{6}/,
  /freeGPS /,
  /XtRaw profile type (?:exif|xmp|APP1)/,
  /XtXML:com\.adobe\.xmp\0(?:\x01|\0[^\0])/,
];
const ZIP = /^PK(?:\x03\x04|\x05\x06)/;
const PDF = /^(?:\xef\xbb\xbf)?\s{0,99}%PDF-/;
const CONTROL_CHARACTER = /[\0\x02\x04-\x08\x0e-\x19\x1c-\x1f]/;
const UTF16 = /^(?:\xff\xfe|\xfe\xff)/;
const OLD_OFFICE = "\xd0\xcf\x11\xe0";
const PACKED_IN_OLD_OFFICE = /E\0n\0c\0r\0y\0p\0t\0e\0d\0|PK\x03\x04[^]{26}(?:word|xl|ppt)\//;
const SEARCHABLE = [
  /^(?:GIF8|BM|II\*\0|MM\0\*|\0\0\0\x0cjP {2}|\xff\x4f\xff\x51)/,
  /^(?:\x01\0\0\0[^]{36} EMF|\xd7\xcd\xc6\x9a|[\x01\x02]\0\x09\0|VCLMTF)/,
  /^(?:ID3|\xff[\xf2\xf3\xfa\xfb]|fLaC|RIFF[^]{4}WAVE|OggS[^]{24}(?:OpusHead|\x01vorbis))/,
];
const SEARCHABLE_PART = /(?:printerSettings\d*\.bin|\.(?:odttf|fntdata|ttf|otf|woff2?|DS_Store)|layout-cache)$|^__MACOSX\//;

/** @param {string} file */
const hasLocationMarks = (file) => EXIF_FIELDS.some((fields) => fields.every((field) => field.test(file))) || MARKS.some((mark) => mark.test(file));

/** @param {string} file @param {string} name */
function isSearchable(file, name) {
  if (file.startsWith(OLD_OFFICE)) return !PACKED_IN_OLD_OFFICE.test(file);
  return SEARCHABLE.some((format) => format.test(file)) || SEARCHABLE_PART.test(name);
}

/** @param {string} file @param {string} name @param {Allowance} allowance @param {number} depth @returns {Promise<string>} */
async function clean(file, name, allowance, depth) {
  allowance.spend(0, 0, depth);
  /** @param {string} part */
  const cleanPart = (part, partName = "") =>
    clean(part, partName, allowance, depth + 1).catch((error) => {
      throw error instanceof Uncleanable && error.message !== "file-unchecked" ? new Uncleanable("file-place") : error;
    });

  if (ZIP.test(file)) return replaceParts(file, allowance, cleanPart);
  if (PHOTO.test(file)) return hasLocationMarks(file) ? stripPhoto(file) : file;
  if (OTHER_PHOTO.test(file)) throw new Uncleanable("picture-place");
  let cleaned = file;
  if (PDF.test(file)) {
    for await (const { content, isFile } of listPdfStreams(file, allowance)) {
      if (isFile ? (await cleanPart(content)) !== content : hasLocationMarks(content)) throw new Uncleanable("file-place");
    }
  } else if (UTF16.test(file) || !CONTROL_CHARACTER.test(file)) {
    for (const content of listEncodedFiles(file)) {
      allowance.spend(content.length, 1);
      if ((await cleanPart(content)) !== content) throw new Uncleanable("file-place");
    }
  } else if (isFilm(fromLetters(file.slice(0, 8)))) {
    cleaned = toLetters(withoutPlace(fromLetters(file)));
  } else if (!isSearchable(file, name)) {
    throw new Uncleanable("file-place");
  }
  if (hasLocationMarks(cleaned)) throw new Uncleanable("file-place");
  return cleaned;
}

/**
 * Return a file without its positions. If one may remain, call `allow` with the rule of the refusal, and return the file
 * unchanged unless that throws.
 * @param {Uint8Array} data @param {(rule: string) => void} allow
 */
export async function stripLocation(data, allow) {
  const file = toLetters(data);
  try {
    return fromLetters(PHOTO.test(file) ? stripPhoto(file) : await clean(file, "", new Allowance(), 0));
  } catch (error) {
    if (!(error instanceof Uncleanable)) throw error;
    allow(error.message);
    return data;
  }
}
