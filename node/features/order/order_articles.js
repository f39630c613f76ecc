// The articles of an order: each has a row, which is closed once it is complete. orders.js reads them.
import { call } from "./submit_operation.js";

const FIELDS = ["name", "price", "pack", "unit", "least"];
const rowsOf = (form) => [...form.querySelectorAll("[data-article]")];
const field = (row, name) => row.querySelector(`[data-of="${name}"]`);

export const typed = (form) => rowsOf(form).map((row) => FIELDS.map((name) => field(row, name).value.trim()));

// Return the text of a closed row: "Flour: 1 pack = 25 kg, 27.49". A new one has the text that the page provides.
function label(row) {
  const [name, price, pack, unit] = FIELDS.map((one) => field(row, one).value.trim());
  const says = row.querySelector("summary"), whole = [pack || 1, unit].filter(Boolean).join(" ");
  const costs = pack || unit ? says.dataset.pack.replace("{pack}", whole).replace("{price}", price) : price;
  says.textContent = name ? [name, costs].filter(Boolean).join(": ") : says.dataset.new;
}

let made = 0;
function add(form, values = []) {
  const rows = rowsOf(form), row = rows[0].cloneNode(true);
  made += 1;
  for (const [at, name] of FIELDS.entries()) {
    const one = field(row, name), id = `${name}-${made}`;
    row.querySelector(`label[for="${one.id}"]`).htmlFor = id;
    Object.assign(one, { id, value: values[at] ?? "" });
  }
  for (const told of row.querySelectorAll(".over")) told.remove();
  row.open = !values.length;
  label(row);
  rows.at(-1).after(row);
  return row;
}

// What the prices in a list can mean if the list does not say so: the first packs, in each way.
let choices = [];
function ask(form) {
  const asked = form.querySelector("[data-ways]");
  asked.querySelector("div").replaceChildren(...choices.map(({ words }, place) => {
    const label = Object.assign(document.createElement("label"), { className: "answer", textContent: ` ${words.join("; ")}`, dir: "auto" });
    label.prepend(Object.assign(document.createElement("input"), { type: "radio", name: "way", value: place, checked: !place }));
    return label;
  }));
  asked.hidden = !choices.length;
}

async function read(path, given) {
  const file = given.get("file"), text = given.get("list"), way = choices[given.get("way")];
  if (way) return { ...way, choices: [], left: "" };
  const data = file?.size ? new Uint8Array(await file.arrayBuffer()) : new TextEncoder().encode(text);
  if (!data.length) throw new Error("none");
  return call(`${path}/orders/list`, data, "application/octet-stream");
}

// A list replaces empty rows, and comes after the others.
export async function takeList({ path }, { taken }, given, form) {
  const { rows, left, ...found } = await read(path, given);
  choices = found.choices;
  ask(form);
  if (choices.length) return { stay: true };
  const offer = document.querySelector("form[data-act=offer]");
  const empty = rowsOf(offer).filter((row) => !field(row, "name").value.trim());
  for (const row of rows) add(offer, row);
  for (const row of empty) row.remove();
  form.reset();
  return { stay: true, told: [taken.replace("{number}", rowsOf(offer).length), left].filter(Boolean).join(" ") };
}
// Ask about each new list again.
document.addEventListener("input", ({ target }) => {
  const form = target.closest("form[data-act=takeList]");
  if (form && target.name !== "way") { choices = []; ask(form); }
});

document.addEventListener("click", ({ target }) => {
  const form = target.closest("form[data-act=offer]");
  if (target.closest("[data-another]")) {
    for (const row of rowsOf(form)) row.open = row.open && !field(row, "name").value.trim();
    field(add(form), "name").focus();
  } else if (target.closest("[data-drop]")) {
    const row = target.closest("[data-article]"), rows = rowsOf(form);
    if (rows.length === 1) add(form);
    const next = row.nextElementSibling ?? form.querySelector("[data-another]");
    row.remove();
    (next.querySelector("summary") ?? next).focus();
  }
});
document.addEventListener("input", ({ target }) => target.closest("[data-article]") && label(target.closest("[data-article]")));
// Open a closed row before the browser shows an error in it.
document.addEventListener("invalid", ({ target }) => {
  for (let fold = target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
}, true);

// The search above a long list leaves the articles whose names contain these letters, whatever their accents and
// capitals. The detour through capitals makes "ß" equal to "ss", and the Turkish "ı" to "i".
const plain = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toUpperCase().toLowerCase().replaceAll("ς", "σ");
function find() {
  const field = document.querySelector("[data-finds]");
  if (!field) return;
  const words = plain(field.value).split(/\s+/), rows = [...document.querySelectorAll("[data-found]")];
  for (const row of rows) row.hidden = !words.every((word) => plain(row.dataset.found).includes(word));
  document.querySelector("[data-nothing]").hidden = rows.some((row) => !row.hidden);
}
document.addEventListener("input", ({ target }) => "finds" in target.dataset && find());
document.addEventListener("renewed", find);  // new rows
