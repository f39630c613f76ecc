// Attached files: choosing them, and fetching those that were sent.
import { kept as here } from "../base/browser_storage.js";
import { parseOperation } from "../base/ids.js";
import { importPart } from "../frame/page_parts.js";
import { signIn } from "../sending/submit_operation.js";
import { fetchUnlessStalled } from "../sending/stalled_requests.js";

const MAX_BYTES = 16 << 20;  // bytes, the largest attachment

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

export const readWithin = async (blob, tooLarge) => (blob.size > MAX_BYTES ? Promise.reject(new Error(tooLarge)) : new Uint8Array(await blob.arrayBuffer()));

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
  for (const file of files) {
    const { readCleaned } = await importPart("file_cleaning");
    all.push(await readCleaned(file, tooLarge));  // in turn, so that a no ends the questions
  }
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
