// @ts-check
// Prepare a chosen file for sending. Pictures are scaled down in the browser, which also removes their location data.
// Location data is removed from other files too, or their sender is asked. Pages with a file field link this part.
import { stripLocation } from "./file_locations.js";
import { readWithin } from "./files.js";
import { revealMarks } from "../base/direction_marks.js";
import { gettext } from "../base/phone_words.js";

const MAX_SIDE = 1600;  // pixels: the longer side of a photo, or the shorter side of a long picture
const LONG_RATIO = 2.5;  // beyond the shape of any phone's screen
const CANVAS_AREA = 16_000_000, CANVAS_SIDE = 32_000;  // pixels, a little below the limits of iPhones and Firefox

const PICTURE = /\.(?:avif|dng|hei[cf]|jpe?g|png|tiff?|webp)$/i;  // some phones do not state the type of a file
// The magic bytes of picture formats. They are checked because a motion photo may have a different extension.
const MAGIC_BYTES = /^(?:\xff\xd8\xff|\x89PNG|II\*\0|MM\0\*|RIFF[^]{4}WEBP|[^]{4}(?:JXL |ftyp(?:hei|hev|mif1|msf1|avi[fs])))/;

/** @param {File} file */
const isPicture = async (file) =>
  file.type.startsWith("image/") || PICTURE.test(file.name) || MAGIC_BYTES.test(String.fromCharCode(...new Uint8Array(await file.slice(0, 12).arrayBuffer())));

/** @param {File} file */
export async function small(file) {
  if (file.type === "image/svg+xml" || !(await isPicture(file))) return null;
  // Every browser rotates an image element upright. createImageBitmap ignores the orientation (Safari before 17).
  const image = new Image();
  image.src = URL.createObjectURL(file);
  try {
    await image.decode().catch(() => {
      throw new Error("picture");  // the browser cannot decode it
    });
    return await scaleDown(image, file.name);
  } finally {
    URL.revokeObjectURL(image.src);
  }
}

// Return the factor for a picture's sides. People scroll along a long one, so its shorter side has to stay readable.
/** @param {number} width @param {number} height */
function chooseScale(width, height) {
  const [short, long] = [Math.min(width, height), Math.max(width, height)];
  const wanted = Math.min(1, MAX_SIDE / (long > LONG_RATIO * short ? short : long));
  const scale = Math.min(wanted, Math.sqrt(CANVAS_AREA / (width * height)), CANVAS_SIDE / long);
  if (scale < wanted / 2) throw new Error(gettext("One of the pictures is too long to stay readable. Cut it into parts, and choose those."));
  return scale;
}

// Browsers that resist fingerprinting make up what a page reads from a canvas. Some only add noise that no one sees.
function isCanvasReadable() {
  const context = document.createElement("canvas").getContext("2d"), known = new ImageData(4, 4);
  if (!context) throw new Error("picture");
  known.data.set(known.data.map((_, index) => (index % 4 === 3 ? 255 : 4 * index)));
  context.putImageData(known, 0, 0);
  return context.getImageData(0, 0, 4, 4).data.every((value, index) => Math.abs(value - known.data[index]) < 32);
}

/** @param {HTMLImageElement} image @param {string} name */
async function scaleDown(image, name) {
  if (!isCanvasReadable()) throw new Error(gettext("This browser’s privacy settings would spoil the picture. Allow this site to use canvas image data, or use another browser."));
  const [width, height] = [image.naturalWidth, image.naturalHeight], scale = chooseScale(width, height);
  const canvas = Object.assign(document.createElement("canvas"), { width: Math.round(width * scale), height: Math.round(height * scale) });
  const context = canvas.getContext("2d");
  if (!context) throw new Error("picture");
  context.fillStyle = "white";  // for transparent parts
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  const blob = await new Promise((resolve) => canvas.toBlob(resolve, "image/jpeg", 0.8));
  canvas.width = 0;  // iPhones limit the memory of all canvases together
  if (!blob) throw new Error("picture");
  return { name: name.replace(/\.[^.]*$/, "") + ".jpg", data: blob };
}

const allowedFiles = new WeakSet();  // a preview reads the files again, and must not ask again

// Throw unless the member wants to send a file that may keep a position.
/** @param {File} file @param {string} rule */
function askToAllow(file, rule) {
  if (allowedFiles.has(file)) return;
  const name = revealMarks(file.name);
  const reason = rule === "file-unchecked"
    ? gettext("“%(name)s” is too large or complex to check whether it shows where a photo or video was taken.", { name })
    : gettext("“%(name)s” may show where a photo or video was taken, and Folkmoot cannot remove that.", { name });
  if (!confirm(`${reason}\n\n${gettext("Send it as it is? Everyone who can read it could then find that place.")}`)) {
    throw new Error(gettext("Nothing was sent. Untick “%(name)s”. To send its pictures, save them as JPEG files and choose those.", { name }));
  }
  allowedFiles.add(file);
}

/** @param {File} file @param {string} tooLarge */
export async function readCleaned(file, tooLarge) {
  const picture = await small(file).catch((error) => (error.message === "picture" ? null : Promise.reject(error)));
  if (picture) return { name: picture.name, data: await readWithin(picture.data, tooLarge) };
  return { name: file.name, data: await stripLocation(await readWithin(file, tooLarge), (rule) => askToAllow(file, rule)) };
}
