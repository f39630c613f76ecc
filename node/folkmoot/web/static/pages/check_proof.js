// The page on which anyone checks a proof or a saved copy, which stays on this device. It is also the script of the
// single file that people save for that.
import { MAX_COPY_BYTES } from "../copy/copy_change.js";
import { gettext } from "../base/phone_words.js";
import { compareClaims, listCopyClaims, listProofClaims } from "../proofs/proof_comparison.js";
import { MAX_BYTES, checkFile } from "../proofs/proof_file.js";
import { Report } from "../proofs/proof_report.js";
import { insist } from "../proofs/proof_signatures.js";
import { isSavedCopy, readSavedCopy } from "../second_opinion/saved_copy.js";
import { describeSavedCopy } from "../second_opinion/saved_report.js";
import "../frame/page_loaded.js";

// The style of a line of the report -> its element and class.
const ELEMENTS = {
  council: ["p", "above"], title: ["h2"], heading: ["h3"], text: ["p", "said"], verdict: ["p", "lead"], result: ["p"], plain: ["p"],
  warning: ["p", "wrong"], note: ["p", "soft small"], limit: ["li"], key: ["p", "address"], code: ["p", "compared"], entry: ["p", "checked-entry"],
};
const box = document.getElementById("check"), results = document.getElementById("found");
const input = box.querySelector("#file"), seal = box.querySelector("#seal"), status = box.querySelector("[role=status]");
const progress = box.querySelector("progress");
const LINES_AT_ONCE = 200, REDRAW_MS = 100;
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);

function showLine(parent, [style, text, listLines]) {
  if (listLines) {
    const content = create("div"), fill = () => showSome(content, listLines());
    if (style === "list") return parent.append(content), fill();
    const details = parent.appendChild(create("details"));
    details.append(create("summary", { textContent: text }), content);
    return details.addEventListener("toggle", fill, { once: true });
  }
  const [tag, className = ""] = ELEMENTS[style], line = create(tag, { textContent: text, className, dir: style === "code" ? "ltr" : "auto" });
  if (tag === "li" && !parent.lastElementChild.matches("ul")) parent.append(create("ul", { className: "calm" }));
  return (tag === "li" ? parent.lastElementChild : parent).append(line);
}

// Show the next lines of an iterator, and a button for the rest.
async function showSome(parent, lines) {
  try {
    for (let count = 0; count < LINES_AT_ONCE; count++) {
      const { done, value } = await lines.next();
      if (done) return;
      showLine(parent, value);
    }
    const more = parent.appendChild(create("button", { type: "button", className: "do quiet", textContent: gettext("Show more") }));
    more.addEventListener("click", () => {
      more.remove();
      showSome(parent, lines);
    });
  } catch {
    showLine(parent, ["warning", box.dataset.damaged]);  // a list that just ended would look complete
  }
}

// Browsers may verify signatures without ever returning to the page, which then freezes unless it gets a pause.
let drawn = -Infinity;
async function showProgress(file, value) {
  if (document.hidden || performance.now() - drawn < REDRAW_MS) return;
  if (file === input.files[0]) Object.assign(progress, { value, hidden: false });
  await new Promise((resolve) => setTimeout(resolve));
  drawn = performance.now();
}

// A copy is read only once, however often a seal is typed.
const copies = new WeakMap();
async function describe(file) {
  const read = async (blob) => new Uint8Array(await blob.arrayBuffer()), isCopy = isSavedCopy(await read(file.slice(0, 200)));
  insist(file.size <= (isCopy ? MAX_COPY_BYTES : MAX_BYTES), isCopy ? "log" : "large");
  if (!isCopy) {
    const proof = await checkFile(await read(file), seal.value);
    return new Report(box.dataset).describe(proof, await compareClaims(box.dataset, () => listProofClaims(proof)));
  }
  if (!copies.has(file)) copies.set(file, read(file).then((data) => readSavedCopy(data, (value) => showProgress(file, value))));
  const copy = await copies.get(file);
  return describeSavedCopy(copy, seal.value, await compareClaims(box.dataset, () => listCopyClaims(copy)));
}

// A large file may still be checked when the next file or seal is entered. Only the last result is shown.
let latest = 0;
async function check(file) {
  const attempt = ++latest;
  results.replaceChildren();
  results.hidden = progress.hidden = true;
  Object.assign(status, { className: "soft", textContent: file ? box.dataset.checking : "" });
  if (!file) return;
  try {
    const lines = await describe(file);
    if (attempt !== latest) return;
    status.textContent = "";
    for (const line of lines) showLine(results, line);
    results.hidden = false;
  } catch (error) {
    const reason = error instanceof DOMException ? "unreadable" : error.message;
    if (attempt === latest) Object.assign(status, { className: "wrong", textContent: box.dataset[reason] ?? box.dataset.damaged });
  }
  if (attempt === latest) progress.hidden = true;
}

input.addEventListener("change", () => check(input.files[0]));
// A seal is compared as soon as it may be complete, and otherwise when the field is left.
let compared = "";
function compareSeal() {
  if (seal.value !== compared) check(input.files[0]);
  compared = seal.value;
}
seal.addEventListener("change", compareSeal);
seal.addEventListener("input", () => {
  if (seal.value.replace(/[^\p{L}\p{N}]/gu, "").length % 20 === 0) compareSeal();
});
// Without these listeners, the browser would leave the page to open a file that is dropped beside the field.
addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", (event) => {
  event.preventDefault();
  const { files } = event.dataTransfer;
  if (files.length === 1) {
    input.files = files;
    check(files[0]);
  } else if (files.length) {
    input.value = "";
    check(null);
    Object.assign(status, { className: "wrong", textContent: box.dataset.several });
  }
});
