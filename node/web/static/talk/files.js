// Attached files. Pictures are scaled down in the browser, which also removes their location data. Location data is
// removed from other files too, or their sender is asked.
import { stripLocation } from "./file_locations.js";
import { kept as here } from "../base/browser_storage.js";
import { revealMarks } from "../base/direction_marks.js";
import { parseOperation } from "../base/ids.js";
import { gettext } from "../base/phone_words.js";
import { signIn } from "../sending/submit_operation.js";
import { fetchUnlessStalled } from "../sending/stalled_requests.js";

const MAX_SIDE = 1600;  // pixels: the longer side of a photo, or the shorter side of a long picture
const LONG_RATIO = 2.5;  // beyond the shape of any phone's screen
const CANVAS_AREA = 16_000_000, CANVAS_SIDE = 32_000;  // pixels, a little below the limits of iPhones and Firefox
const MAX_BYTES = 16 << 20;  // bytes, the largest attachment

const PICTURE = /\.(?:avif|dng|hei[cf]|jpe?g|png|tiff?|webp)$/i;  // some phones do not state the type of a file
// The magic bytes of picture formats. They are checked because a motion photo may have a different extension.
const MAGIC_BYTES = /^(?:\xff\xd8\xff|\x89PNG|II\*\0|MM\0\*|RIFF[^]{4}WEBP|[^]{4}(?:JXL |ftyp(?:hei|hev|mif1|msf1|avi[fs])))/;

const isPicture = async (file) =>
  file.type.startsWith("image/") || PICTURE.test(file.name) || MAGIC_BYTES.test(String.fromCharCode(...new Uint8Array(await file.slice(0, 12).arrayBuffer())));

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
  known.data.set(known.data.map((_, index) => (index % 4 === 3 ? 255 : 4 * index)));
  context.putImageData(known, 0, 0);
  return context.getImageData(0, 0, 4, 4).data.every((value, index) => Math.abs(value - known.data[index]) < 32);
}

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

// Fetch a file. If the session has ended meanwhile, sign in again without asking the user.
export async function fetchFile(address, mayRetry = true) {
  const response = await fetchUnlessStalled(address);
  if (response.ok) return response;
  if (response.status !== 403 || !mayRetry) throw new Error((await response.json()).message);
  await signIn(await here("device"));
  return fetchFile(address, false);
}

// Fetch an existing attachment, such as a file of the previous version, as a blob.
export const earlier = async (address) => (await fetchFile(address)).blob();

const allowedFiles = new WeakSet();  // a preview reads the files again, and must not ask again

// Throw unless the member wants to send a file that may keep a position.
function askToAllow(file, rule) {
  if (allowedFiles.has(file)) return;
  const name = revealMarks(file.name);
  const reason = rule === "file-unchecked"
    ? gettext("“%(name)s” holds too much to check whether it shows where a photo or video was taken.", { name })
    : gettext("“%(name)s” may show where a photo or video was taken, and Folkmoot cannot remove that.", { name });
  if (!confirm(`${reason}\n\n${gettext("Send it as it is? Everyone who can read it could then find that place.")}`)) {
    throw new Error(gettext("Nothing was sent. Untick “%(name)s”. To send its pictures, save them as JPEG files and choose those.", { name }));
  }
  allowedFiles.add(file);
}

const readWithin = async (blob, tooLarge) => (blob.size > MAX_BYTES ? Promise.reject(new Error(tooLarge)) : new Uint8Array(await blob.arrayBuffer()));

async function readCleaned(file, tooLarge) {
  const picture = await small(file).catch((error) => (error.message === "picture" ? null : Promise.reject(error)));
  if (picture) return { name: picture.name, data: await readWithin(picture.data, tooLarge) };
  return { name: file.name, data: await stripLocation(await readWithin(file, tooLarge), (rule) => askToAllow(file, rule)) };
}

// A file field forgets its files when more are chosen, so each gets a box of its own, in the form's `data-files`.
function addFiles(form, files) {
  const list = form.querySelector("[data-files]");
  for (const file of files) {
    const box = Object.assign(document.createElement("input"), { type: "checkbox", name: "added", checked: true, file });
    const label = Object.assign(document.createElement("label"), { className: "marks" });
    box.dataset.name = file.name;
    label.append(box, file.name);
    list.insertBefore(label, list.querySelector(":scope > p"));
    box.dispatchEvent(new Event("input", { bubbles: true }));
  }
}

function collectFiles(input) {
  if (!input.form?.querySelector("[data-files]")) return;
  addFiles(input.form, input.files);
  input.value = "";
}
addEventListener("change", ({ target }) => target.type === "file" && collectFiles(target));
document.querySelectorAll("[type=file]").forEach(collectFiles);

// Office programs add a picture of the words that were copied. Then the words are meant.
addEventListener("paste", (event) => {
  const { clipboardData: copied, target: { form } } = event;
  if (!copied?.files.length || !form?.querySelector("[data-files]")) return;
  const isFileName = (line) => !line.trim() || [...copied.files].some(({ name }) => line.endsWith(name));
  if (!copied.getData("text/plain").split(/[\r\n]/).every(isFileName)) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  addFiles(form, copied.files);
}, true);

// A form is reset once it was sent. Files that were chosen meanwhile stay.
addEventListener("reset", ({ target }) => {
  for (const box of target.querySelectorAll("[name=added]")) {
    if (box.isRead || !box.checked) box.parentElement.remove();
    else queueMicrotask(() => (box.checked = true));
  }
});

// Return the chosen files as bytes, with their names.
// tooLarge: the error message for a file that is too large.
export async function chosen(form, tooLarge) {
  for (const box of form.querySelectorAll("[name=added]")) box.isRead = box.checked;
  const files = [...form.querySelectorAll("[type=file], [name=added]:checked")].flatMap((input) => input.file ?? [...input.files]);
  const kept = [...form.querySelectorAll("[name=keep]:checked")].map(async ({ value, dataset }) => ({ name: dataset.name, data: await readWithin(await earlier(value), tooLarge) }));
  const all = await Promise.all(kept);
  for (const file of files) all.push(await readCleaned(file, tooLarge));  // in turn, so that a no ends the questions
  if (all.some(({ data }) => data.length > MAX_BYTES)) throw new Error(tooLarge);
  return all.map(({ name, data }) => ({ name: name.replace(/\s+/g, " ").slice(0, 200), data }));
}

// Files come after the texts, and their names are in an operation of their own.
export const attached = (texts, files) => (files.length ? { files: files.map((_, index) => texts.length + index) } : {});
export const publishFileNames = async ({ say }, on, files) =>
  files.length && say("talk.names", { on: parseOperation(on), names: 0 }, { needs: [on], texts: [files.map((file) => file.name).join("\n")] });

// Return a table or a statement unchanged. The hall reads it and does not store it. The messages for errors are in the
// form's `data-large` and `data-changed`.
const MAX_IMPORT_BYTES = 4_000_000;  // bytes
export async function bytesOf({ dataset, elements }) {
  const [file] = elements.file.files;
  if (file.size > MAX_IMPORT_BYTES) throw new Error(dataset.large);
  const data = await file.arrayBuffer().catch(() => {
    throw new Error(dataset.changed);  // browsers do not read a file that was saved again after it was chosen
  });
  return new Uint8Array(data);
}
