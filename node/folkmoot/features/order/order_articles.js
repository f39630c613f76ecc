// The articles of an order: each has a row, which is closed once it is complete. orders.js reads them.
import { addEncoding, forgetEncodings, uploadWithEncodings } from "./file_encodings.js";
import { callPatiently } from "./submit_operation.js";

const FIELDS = ["name", "price", "pack", "unit", "least"];
const rowsOf = (form) => [...form.querySelectorAll("[data-article]")];
const field = (row, name) => row.querySelector(`[data-of="${name}"]`);

export const typed = (form) => rowsOf(form).map((row) => FIELDS.map((name) => field(row, name).value.trim()));

// As in units.py: six pieces of "500 g" are "6 × 500 g".
const formatUnit = (unit) => unit.replace(/^(?:[xX*×]\s*)?(?=[\p{Nd}¼½¾])/u, "× ");

// Set the summary of a closed row: "Flour: 1 pack = 25 kg, 27.49". An empty row gets the page's default text.
function updateSummary(row) {
  const [name, price, pack, unit] = FIELDS.map((one) => field(row, one).value.trim());
  const summary = row.querySelector("summary");
  const packSize = [pack || 1, formatUnit(unit)].filter(Boolean).join(" ");
  const costs = pack || unit ? summary.dataset.pack.replace("{pack}", () => packSize).replace("{price}", () => price) : price;
  summary.textContent = name ? [name, costs].filter(Boolean).join(": ") : summary.dataset.new;
}

let rowCount = 0;
function addRow(form, values = []) {
  const rows = rowsOf(form), row = rows[0].cloneNode(true);
  rowCount += 1;
  for (const [index, name] of FIELDS.entries()) {
    const input = field(row, name), id = `${name}-${rowCount}`;
    row.querySelector(`label[for="${input.id}"]`).htmlFor = id;
    Object.assign(input, { id, value: values[index] ?? "" });
  }
  for (const warning of row.querySelectorAll(".over")) warning.remove();
  row.open = !values.length;
  updateSummary(row);
  rows.at(-1).after(row);
  return row;
}

// The possible readings of an imported list whose prices are ambiguous, each with its first packs as an example.
let choices = [];
function showChoices(form) {
  const question = form.querySelector("[data-ways]");
  question.querySelector("div").replaceChildren(...choices.map(({ words }, index) => {
    const label = Object.assign(document.createElement("label"), { className: "answer", textContent: ` ${words.join("; ")}`, dir: "auto" });
    label.prepend(Object.assign(document.createElement("input"), { type: "radio", name: "way", value: index, checked: !index }));
    return label;
  }));
  question.hidden = !choices.length;
}

async function readList(path, formData, form) {
  const file = formData.get("file"), text = formData.get("list"), choice = choices[formData.get("way")];
  if (choice) return { ...choice, choices: [] };
  const data = file?.size ? new Uint8Array(await file.arrayBuffer()) : new TextEncoder().encode(text);
  if (!data.length) throw new Error("none");
  return uploadWithEncodings(form, (encodings) => callPatiently(addEncoding(`${path}/orders/list`, encodings), data, "application/octet-stream"));
}

// Import a list of articles. Its rows are added after the filled rows, and empty rows are removed.
export async function takeList({ path }, { taken }, formData, form) {
  const { rows, left, ...reply } = await readList(path, formData, form);
  choices = reply.choices;
  showChoices(form);
  if (choices.length) return { stay: true };
  const offer = document.querySelector("form[data-act=offer]");
  const empty = rowsOf(offer).filter((row) => !field(row, "name").value.trim());
  for (const row of rows) addRow(offer, row);
  for (const row of empty) row.remove();
  form.reset();
  forgetEncodings(form);
  return { stay: true, told: [taken.replace("{number}", rowsOf(offer).length), left].filter(Boolean).join(" ") };
}
// Discard the choices when the list changes, so that they are offered again for the new one.
document.addEventListener("input", ({ target }) => {
  const form = target.closest("form[data-act=takeList]");
  if (form && target.name !== "way") { choices = []; showChoices(form); }
});

document.addEventListener("click", ({ target }) => {
  const form = target.closest("form[data-act=offer]");
  if (target.closest("[data-another]")) {
    for (const row of rowsOf(form)) row.open = row.open && !field(row, "name").value.trim();
    field(addRow(form), "name").focus();
  } else if (target.closest("[data-drop]")) {
    const row = target.closest("[data-article]"), rows = rowsOf(form);
    if (rows.length === 1) addRow(form);
    const next = row.nextElementSibling ?? form.querySelector("[data-another]");
    row.remove();
    (next.querySelector("summary") ?? next).focus();
  }
});
document.addEventListener("input", ({ target }) => target.closest("[data-article]") && updateSummary(target.closest("[data-article]")));

// The search above a long list shows only articles whose names contain the typed words, ignoring accents and case.
// Converting to upper case first makes "ß" equal to "ss", and the Turkish "ı" equal to "i".
const foldCase = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toUpperCase().toLowerCase().replaceAll("ς", "σ");
function filterRows() {
  const field = document.querySelector("[data-finds]");
  if (!field) return;
  const words = foldCase(field.value).split(/\s+/), rows = [...document.querySelectorAll("[data-found]")];
  for (const row of rows) row.hidden = !words.every((word) => foldCase(row.dataset.found).includes(word));
  document.querySelector("[data-nothing]").hidden = rows.some((row) => !row.hidden);
}
document.addEventListener("input", ({ target }) => "finds" in target.dataset && filterRows());
document.addEventListener("renewed", filterRows);  // new rows
