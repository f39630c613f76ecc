// @ts-check
// Remove a photo's metadata without changing its pixels, as node/folkmoot/formats/locations/photos.py does. Files are letters.
import { Uncleanable } from "./unpacking.js";

export const PHOTO = /^(?:\xff\xd8\xff|\x89PNG\r\n\x1a\n|RIFF[^]{4}WEBP)/;
export const OTHER_PHOTO = /^[^]{4}(?:ftyp(?:hei|hev|mif1|msf1|avi[fs])|JXL )/;
const ORIENTATION = /\x12\x01\x03\0\x01\0\0\0([\x01-\x08])\0|\x01\x12\0\x03\0\0\0\x01\0([\x01-\x08])/;
const JPEG_PICTURE = /^\xff(?:[\xc0-\xdf]|[^]{3}(?:JFIF\0|ICC_PROFILE\0|Adobe))/;
const PNG_PICTURE = ["IHDR", "PLTE", "IDAT", "IEND", "tRNS", "gAMA", "cHRM", "sRGB", "iCCP", "pHYs", "sBIT", "bKGD"];
const WEBP_PICTURE = ["VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ANMF", "ICCP"];
const WEBP_METADATA_FLAGS = 0x0c;

/** @param {string} letters */
const readBigEndian = (letters) => [...letters].reduce((sum, letter) => sum * 256 + letter.charCodeAt(0), 0);
/** @param {string} letters */
export const readLittleEndian = (letters) => [...letters].reduceRight((sum, letter) => sum * 256 + letter.charCodeAt(0), 0);
/** @param {number} number */
export const writeLittleEndian = (number) => String.fromCharCode(...[0, 8, 16, 24].map((shift) => (number >>> shift) & 255));

/** @param {string} file */
export function stripPhoto(file) {
  if (file.startsWith("\xff")) return stripJpeg(file);
  return file.startsWith("RIFF") ? stripWebp(file) : stripPng(file);
}

/** @param {string} file */
function stripJpeg(file) {
  const markers = /\xff[\x02-\xcf\xd9-\xfe]/g;
  let kept = "";
  let offset = 2;
  let orientation = "\x01";
  let isScan = false;
  for (;;) {
    markers.lastIndex = offset;
    const marker = markers.exec(file);
    if (!marker) throw new Uncleanable("picture-damaged");
    if (isScan) kept += file.slice(offset, marker.index);
    if (marker[0] === "\xff\xd9") break;
    offset = markers.lastIndex + readBigEndian(file.slice(markers.lastIndex, markers.lastIndex + 2));
    const segment = file.slice(marker.index, offset);
    const match = marker[0] === "\xff\xe1" && ORIENTATION.exec(segment);
    if (match) orientation = match[1] ?? match[2];
    if (JPEG_PICTURE.test(segment)) kept += segment;
    isScan = marker[0] === "\xff\xda";
  }
  const exif = `\xff\xe1\0\x22Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0${orientation}\0\0\0\0\0\0`;
  return `\xff\xd8${orientation === "\x01" ? "" : exif}${kept}\xff\xd9`;
}

/** @param {string} file */
function stripPng(file) {
  let kept = file.slice(0, 8);
  let offset = 8;
  while (offset + 12 <= file.length) {
    const end = offset + 12 + readBigEndian(file.slice(offset, offset + 4));
    const kind = file.slice(offset + 4, offset + 8);
    if (PNG_PICTURE.includes(kind)) kept += file.slice(offset, end);
    if (kind === "IEND") break;
    offset = end;
  }
  return kept;
}

/** @param {string} file */
function stripWebp(file) {
  const end = Math.min(8 + readLittleEndian(file.slice(4, 8)), file.length);
  let kept = "WEBP";
  let offset = 12;
  while (offset + 8 <= end) {
    const kind = file.slice(offset, offset + 4);
    const size = readLittleEndian(file.slice(offset + 4, offset + 8));
    let chunk = file.slice(offset, offset + 8 + size + (size % 2));
    if (kind === "VP8X" && chunk.length > 8) chunk = chunk.slice(0, 8) + String.fromCharCode(chunk.charCodeAt(8) & ~WEBP_METADATA_FLAGS) + chunk.slice(9);
    if (WEBP_PICTURE.includes(kind)) kept += chunk;
    offset += chunk.length;
  }
  return `RIFF${writeLittleEndian(kept.length)}${kept}`;
}
