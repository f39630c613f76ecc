// Import a bank statement. The page previews the entries, asks which account the payments of new payers belong to, and
// records them with one press. form_actions.js passes these functions on to the pages.
import { compare, encode } from "./codec.js";
import { SHARES_HEADING, account, lines, unpackDraft } from "./entries.js";
import { askAboutCash } from "./count_question.js";
import { forgetEncodings, uploadWithEncodings } from "./file_encodings.js";
import { watchFileForm } from "./file_previews.js";
import { bytesOf } from "./files.js";
import { parseOperation, unhex } from "./ids.js";
import { afresh, hasSentOthers, sayMany } from "./batch_submit.js";
import { call, callPatiently } from "./submit_operation.js";
import { change } from "./moved_buttons.js";

const element = (tag, text) => Object.assign(document.createElement(tag), { textContent: text, dir: "auto" });
const addOption = (parent, name, value) => parent.append(Object.assign(element("option", name), { value }));

// Fill the list of accounts to which a payment can belong. Several accounts can share one payment.
let selectCount = 0;
function fillAccounts(node, guess) {
  const row = node.querySelector("[data-of]"), select = row.querySelector("select");
  for (const [kind, names] of Object.entries({ home: preview.homes, ours: preview.ours, held: preview.held })) for (const name of names) addOption(select.querySelector(`[data-sort=${kind}]`), name, `${kind} ${name}`);
  selectCount += 1;
  node.querySelector("label").htmlFor = select.id = `whose-${selectCount}`;
  if (guess) select.value = `${guess.sort} ${guess.account}`;
  if (select.selectedIndex < 0) select.selectedIndex = 0;
  return node;
}

// Build the question about a new payer. It can be left open, and the payment is then not recorded. If the payment
// mentions a known name, that account is preselected.
function buildQuestion({ words, lines: payments }) {
  const question = document.getElementById("ask").content.cloneNode(true);
  question.querySelector("label").textContent = words;
  return fillAccounts(question, payments[0].guess);
}

// Build the row for a payment by a known payer, which can be assigned to a different account this time.
function buildKnownRow(summary, payment) {
  const line = document.getElementById("known-line").content.cloneNode(true), question = document.getElementById("ask").content.cloneNode(true);
  line.querySelector("summary").textContent = summary;
  const { as, later } = line.querySelector("details").dataset, select = question.querySelector("select");
  question.querySelector("label").textContent = as;
  select.options[0].textContent = later;
  select.prepend(new Option(payment.name || "–", `${payment.sort} ${payment.account}`, true, true));
  line.querySelector("details").append(fillAccounts(question));
  return line;
}

// Build the question whether a line is a payment that is already recorded. Only another payment needs an account.
function buildDoubt({ words, entry, line }) {
  const group = document.getElementById("doubt").content.firstElementChild.cloneNode(true);
  group.setAttribute("aria-label", words);
  group.querySelector("strong").textContent = words;
  group.querySelector(".fine").textContent = entry;
  if (line.doubt.reason !== "cash") group.querySelector("[value=cash]").parentElement.remove();
  for (const radio of group.querySelectorAll("input")) radio.name = line.mark;
  const question = document.getElementById("ask").content.firstElementChild.cloneNode(true);
  question.querySelector("label").textContent = group.dataset.as;
  question.classList.remove("panel");
  question.hidden = true;
  group.append(fillAccounts(question, line.doubt.usual ?? line.guess));
  group.addEventListener("change", () => {
    question.hidden = !group.querySelector("[value=another]").checked;
  });
  return group;
}

// Build the question when a line's cash moved. Each answer's value is its position among the choices.
function buildCashQuestion(mark) {
  const { words, choices } = preview.cash[mark];
  const group = document.getElementById("cash-day").content.firstElementChild.cloneNode(true);
  const later = group.querySelector("label");
  group.id = `cash-${mark}`;
  group.setAttribute("aria-label", words);
  group.querySelector("strong").textContent = words;
  for (const [index, choice] of choices.entries()) {
    const label = Object.assign(element("label", ` ${choice.words}`), { className: "answer" });
    label.prepend(Object.assign(document.createElement("input"), { type: "radio", value: index }));
    later.before(label);
  }
  for (const radio of group.querySelectorAll("input")) radio.name = group.id;
  return group;
}

// Ask about the lines that are now marked as cash, and keep the answers that were already given.
function showCashQuestions() {
  const isCash = (question) => [...question.querySelectorAll("select")].some(({ value }) => value === "place till");
  const marks = listQuestions()
    .filter(({ answer, question }) => answer === "cash" || (answer === "another" && isCash(question)))
    .map(({ payment }) => payment.mark)
    .filter((mark) => preview.cash[mark].choices.length > 1);
  document.getElementById("cash-days").replaceChildren(...marks.map((mark) => document.getElementById(`cash-${mark}`) ?? buildCashQuestion(mark)));
  document.getElementById("cash").hidden = !marks.length;
}

// hall.css hides a disabled field, and a text in it that is too long does not block the form.
function disableUnusedFields() {
  for (const row of document.querySelectorAll(".asked [data-of]")) {
    const [name, size] = row.querySelectorAll("input");
    size.disabled = row.closest(".asked").hidden;
    name.disabled = size.disabled || !row.querySelector("select").value.startsWith("new ");
  }
}
document.addEventListener("change", ({ target }) => {
  if (!target.closest("#shown, #asked, #doubts")) return;
  showCashQuestions();
  disableUnusedFields();
});

// Return each payment without an entry, with the element in which its accounts are chosen, and the answer to whether it
// is already recorded. That is "another" if there is no doubt.
function listQuestions() {
  const find = (selector, index) => document.querySelector(`${selector} > :nth-child(${index + 1})`);
  const known = preview.lines.filter(({ entry }) => !entry).map((payment, index) => ({ payment, question: find("#shown", index), answer: "another" }));
  const asked = preview.asked.flatMap(({ lines: payments }, index) => payments.map((payment) => ({ payment, question: find("#asked", index), answer: "another" })));
  const doubtful = preview.doubts.map(({ line }, index) => {
    const question = find("#doubts", index);
    return { payment: line, question, answer: question.querySelector("input:checked").value };
  });
  return [...known, ...asked, ...doubtful];
}

// Return how to book a line's cash, or undefined if that question was left for later.
function readCashSide({ mark }) {
  const answer = document.querySelector(`#cash-${mark} input:checked`)?.value ?? 0;
  return preview.cash[mark].choices[answer]?.side;
}

// Return the chosen accounts and the share of each, or an empty list if the payment was postponed.
function readAccounts(question, missingName) {
  const rows = [...question.querySelectorAll("[data-of]")].map((row) => {
    const [value, typed, size] = [row.querySelector("select").value, ...[...row.querySelectorAll("input")].map((input) => input.value.trim())];
    if (value.startsWith("new ") && !typed) throw new Error(missingName);
    if (value.startsWith("new ")) return [value.slice(4), typed, size];
    return [value.split(" ")[0], value.slice(value.indexOf(" ") + 1), size];
  });
  if (!rows.some(([kind]) => kind)) return [];
  // A line is recorded only once, so no part of it can follow later. Only an added row may stay empty.
  const used = rows.filter(([kind, , size], index) => !index || kind || size);
  if (used.some(([kind]) => !kind)) throw new Error("partly");
  return used;
}

// Return the shares of one payment: the amounts that someone typed, and equal shares of the rest.
async function splitPayment({ path }, payment, rows, errorMessage) {
  const total = Math.abs(payment.amount), sizes = [];
  for (const [, , size] of rows) sizes.push(size ? (await call(`${path}/till/amount`, { amount: size, unit: payment.unit })).amount : null);
  let left = total - sizes.reduce((sum, size) => sum + (size ?? 0), 0), equalShares = sizes.filter((size) => size === null).length;
  if (left < equalShares || (left && !equalShares)) throw new Error(errorMessage);
  return rows.map(([kind, name], index) => {
    const size = sizes[index] ?? Math.ceil(left / equalShares);
    if (sizes[index] === null) [left, equalShares] = [left - size, equalShares - 1];
    return [...account(kind, name), Math.sign(payment.amount) * size];
  });
}

document.addEventListener("click", ({ target }) => {
  if (!target.closest("[data-share]")) return;
  const question = target.closest(".asked"), rows = question.querySelectorAll("[data-of]"), another = rows[0].cloneNode(true);
  const select = another.querySelector("select");
  for (const option of select.querySelectorAll(':scope > :first-child, [value=""]')) option.remove();
  select.prepend(new Option(target.closest("[data-share]").dataset.share, "", true, true));
  selectCount += 1;
  select.id = `whose-${selectCount}`;
  select.setAttribute("aria-label", question.querySelector("label").textContent);
  for (const input of another.querySelectorAll("input")) input.value = "";
  for (const warning of another.querySelectorAll(".over")) warning.remove();
  rows[rows.length - 1].after(another);
  for (const size of question.querySelectorAll("[data-size]")) size.hidden = false;
  disableUnusedFields();
});

let preview = null;
let previewedPlace = "";
function show(form, isRecorded) {
  const { asked, doubts, first, opening, shown, told, twice, lines, unfinished, warnings } = preview;
  const hasLines = [asked, doubts, lines, twice, unfinished].some((items) => items.length);
  const newLines = lines.filter(({ entry }) => !entry);
  change(() => {
    document.getElementById("told").replaceChildren(...told.map((text) => element("p", text)));
    document.getElementById("asked").replaceChildren(...asked.map(buildQuestion));
    document.getElementById("shown").replaceChildren(...shown.map((summary, index) => buildKnownRow(summary, newLines[index])));
    form.elements.before.value = preview.before;
    // Older payments are part of the recorded opening balance, and would count twice unless it moves.
    form.elements.before.required = Boolean(first && opening && (first < opening.day || preview.before));
    form.querySelector("#first .hint").hidden = form.elements.before.required;
    document.getElementById("doubts").replaceChildren(...doubts.map(buildDoubt));
    document.getElementById("cash-days").replaceChildren();
    showCashQuestions();
    disableUnusedFields();
    document.getElementById("warnings").textContent = warnings.join(" ");
    document.getElementById("right-place").textContent = previewedPlace;
    if (warnings.length) document.getElementById("place").closest("details").open = true;
    if (preview.unchecked) document.getElementById("closing").parentElement.hidden = false;
    form.elements.rightPlace.checked = false;
    form.elements.rightPlace.required = warnings.length > 0;
    document.getElementById("anew").hidden = !preview.said;
    for (const [id, items] of Object.entries({ whose: asked, known: shown, twice, unfinished, doubtful: doubts, "check-place": warnings, first })) document.getElementById(id).hidden = !items.length;
    // After recording, the button stays only for what is left open.
    if (isRecorded && !hasLines) for (const id of ["first", "check-place"]) document.getElementById(id).hidden = true;
    document.getElementById("press").hidden = !hasLines && document.getElementById("first").hidden;
    form.hidden = false;
  });
}

// The chosen meaning of the columns, if the file is ambiguous. Each choice shows the first payments as sentences.
let columnChoice = null;
function showChoices(choiceForm) {
  const choices = preview.choices.map((choice, index) => {
    const label = Object.assign(element("label", ` ${choice.words}`), { className: "answer" }), radio = document.createElement("input");
    Object.assign(radio, { type: "radio", name: "meant", value: choice.meant, required: true, checked: !index });
    label.prepend(radio);
    return label;
  });
  change(() => {
    document.getElementById("ways").replaceChildren(...choices);
    [choiceForm.hidden, document.getElementById("lines").hidden] = [false, true];
  });
}

// Offer the bank accounts of a file that holds several. An empty list removes the question.
function offerAccounts(fileForm, accounts) {
  const select = fileForm.elements.account;
  select.replaceChildren(...["", ...accounts].map((one) => new Option(one, one)));
  select.disabled = !accounts.length;
  document.getElementById("several").hidden = select.disabled;
}

// A typed balance belongs to one file, and is asked for again if the next one needs it.
function forgetClosing() {
  const field = document.getElementById("closing");
  field.value = "";
  field.parentElement.hidden = true;
}

// Each account of a file needs a name of its own, so the previous one's name must not stay.
function askForName(fileForm) {
  const { place } = fileForm.elements;
  place.value = "";
  place.closest("details").open = true;
}

document.addEventListener("change", ({ target }) => {
  if (target.matches("#file :is(#from, #account)")) forgetClosing();
  if (target.matches("#file #from")) offerAccounts(target.form, []);
  if (target.matches("#file #account") && target.form.elements.place.value.trim() === previewedPlace) askForName(target.form);
});

async function loadPreview({ path }, fileForm, { isRecorded = false, asksAgain = false } = {}) {
  const { unit, place, account: chosen } = fileForm.elements, choiceForm = document.getElementById("means");
  const name = place.value.trim();
  const hasChanged = watchFileForm();
  const data = await bytesOf(fileForm);
  const typed = fileForm.elements.closing.value.trim();
  const closing = typed ? (await call(`${path}/year/bank/balance`, { amount: typed, unit: preview.unit || unit.value })).amount : null;
  const upload = (encodings) => callPatiently(`${path}/year/bank`, encode([data, unit.value, name, columnChoice, asksAgain ? "" : (encodings[0] ?? null), true, chosen.value || null, closing]), "application/cbor");
  const reply = await uploadWithEncodings(fileForm, upload).catch((error) => {
    if (error.rule === "file.encoding") document.getElementById("lines").hidden = true;  // its letters are in doubt
    if (error.rule === "bank.accounts") {
      offerAccounts(fileForm, error.reply.accounts);
      askForName(fileForm);
    }
    throw error;
  });
  if (hasChanged()) return;
  preview = reply;
  forgetEncodings(fileForm);  // the hall remembers it for this account
  previewedPlace = name;
  afresh();
  if (preview.choices.length) return showChoices(choiceForm);
  choiceForm.hidden = true;
  show(document.getElementById("lines"), isRecorded);
}

export async function bankMeans(context, _, formData) {
  columnChoice = formData.get("meant");
  await loadPreview(context, document.getElementById("file"));
  return { stay: true };
}

export async function bankFile(context, _, __, form) {
  if (columnChoice || !form.querySelector("[data-encoding]")) columnChoice = null;  // `bankAnew` has more to ask
  await loadPreview(context, form);
  for (const status of document.querySelectorAll(":is(#lines, #again) > [role=status]")) status.textContent = "";
  return { stay: true };
}

// A payment becomes an entry or, if it was already recorded by hand, a mark on that entry. The bank statement counts as
// its confirmation.
const compareLines = ([a, x], [b, y]) => (a === b ? compare(x, y) : a < b ? -1 : 1);
function buildOperations(payment, place, shares) {
  const mark = unhex(payment.mark);
  if (payment.entry) {
    const entry = parseOperation(payment.entry), needs = [payment.entry];
    return [payment.mark, ["book.mark", { marks: [[entry, mark]] }, { needs }], ...(payment.waits ? [["book.sign", { entries: [entry] }, { needs }]] : [])];
  }
  const body = { day: payment.day, unit: payment.unit, lines: [[...account("place", place), -payment.amount], ...shares].sort(compareLines), text: 0, mark };
  if (payment.heading) body.heading = payment.heading;
  const needs = payment.on ? [payment.on] : [];
  if (payment.on) body.on = parseOperation(payment.on);
  // What people give in a secret bidding round is private.
  const isPrivate = preview.nameless.some((name) => shares.some(([kind, other]) => kind === "home" && new TextDecoder().decode(other) === name));
  if (isPrivate || (payment.on === payment.like && payment.doubt?.secret)) {
    delete body.text;
    return [payment.mark, ["book.entry", body, { needs }]];
  }
  return [payment.mark, ["book.entry", body, { needs, texts: [[...`${payment.who}\n${payment.text}`].slice(0, 200).join("")] }]];
}

// Book a payment against the cash box, or against the money on its way.
const buildTransfer = (payment, place, side) => buildOperations(payment, place, [[...account("place", side), payment.amount]]);

// Link a line to the entry that records it. If that is a cash entry, move its money to the bank account.
async function buildSamePayment(payment, place) {
  const { like, doubt } = payment;
  const question = doubt.question && { ...doubt.question, words: `${preview.cash[payment.mark].words} ${doubt.question.words}` };
  const isMissed = question ? await askAboutCash(question) : doubt.counted;
  const heading = isMissed ? "count" : null;
  const item = doubt.reason === "cash" ? buildTransfer({ ...payment, on: like, heading }, place, isMissed ? doubt.place : "till") : buildOperations({ ...payment, entry: like }, place, []);
  if (doubt.waits) item.push(["book.sign", { entries: [parseOperation(like)] }, { needs: [like] }]);
  return item;
}

// Build the operations for a payment from the accounts that were chosen for it.
async function assignPayment(context, payment, place, rows, errorMessage) {
  if (rows.filter(([kind]) => kind === "place").length > 1) throw new Error("places");
  const shares = await splitPayment(context, payment, rows, errorMessage);
  if (rows.length === 1 && rows[0][0] === "place") return buildTransfer({ ...payment, heading: null }, place, rows[0][1]);
  if (!rows.some(([kind]) => kind === "shares")) return buildOperations(payment, place, shares);
  if (rows.length > 1) throw new Error("whole");
  const [[, holder]] = rows;
  return buildOperations({ ...payment, heading: SHARES_HEADING }, place, [[...account("member", holder), payment.amount]]);
}

// Build the operations for a line from the answers about it. Return null if it is left open.
async function buildLine(context, { payment, question, answer }, place, { called, wrong }) {
  if (answer === "later") return null;
  if (answer === "same") return buildSamePayment(payment, place);
  const rows = answer === "cash" ? [["place", "till", ""]] : readAccounts(question, called);
  if (!rows.length) return null;
  const cash = rows.find(([kind, name]) => kind === "place" && name === "till");
  if (!cash) return assignPayment(context, payment, place, rows, wrong);
  const side = readCashSide(payment);
  if (!side) return null;
  cash[1] = side.place;
  return assignPayment(context, { ...payment, on: side.on }, place, rows, wrong);
}

// Record the second entries that lines about cash need. The node drafts them once it has those lines.
async function finishLines(context) {
  const items = preview.unfinished.map((draft, index) => [`second ${index}`, ["book.entry", ...unpackDraft(draft)]]);
  await sayMany(context, items);
  await loadPreview(context, document.getElementById("file"), { isRecorded: true });
}

const buildReversal = ({ entry, unit, lines }, day) => {
  const reversed = lines.map(([kind, name, amount]) => [kind, unhex(name), amount]);
  return [entry, ["book.entry", { day, unit, lines: reversed, on: parseOperation(entry) }, { needs: [entry] }]];
};

// Record the balance before the file's first payment, in place of a later opening balance. Zero needs no entry.
async function buildOpeningBalance({ path }, place, typed) {
  const { first, opening, unit } = preview;
  const { amount } = await call(`${path}/year/bank/balance`, { amount: typed, unit });
  if (opening?.day === first && opening.amount === amount) return [];
  const items = (opening?.entries ?? []).map(([entry, day, reversed]) => buildReversal({ entry, unit, lines: reversed }, day));
  if (amount) items.push([`before ${place}`, ["book.entry", { day: first, unit, lines: lines(account("ours", ""), account("place", place), amount), heading: "count" }]]);
  return items;
}

export async function bankWrite(context, sentences, _, form) {
  const fileForm = document.getElementById("file"), place = previewedPlace, items = [];
  const hasChanged = watchFileForm();
  for (const payment of preview.lines.filter(({ entry }) => entry)) items.push(buildOperations(payment, place, []));
  for (const line of listQuestions()) items.push(await buildLine(context, line, place, sentences));
  const reversals = preview.twice.map((entry) => buildReversal(entry, preview.day));
  const opening = preview.first && form.elements.before.value.trim() ? await buildOpeningBalance(context, place, form.elements.before.value) : [];
  const payments = items.filter(Boolean);
  const isOtherWork = !payments.length && [opening, reversals, preview.unfinished].some(({ length }) => length);
  const all = [...opening, ...reversals, ...payments];
  await sayMany(context, all);
  const isOutdated = hasSentOthers(all);
  if (!hasChanged()) await loadPreview(context, fileForm, { isRecorded: true });  // show what is left
  if (!hasChanged() && preview.unfinished.length) await finishLines(context);
  if (isOutdated) return { stay: true, told: sentences.earlier };
  const recorded = isOtherWork ? sentences.recorded : sentences.payments.replace("{number}", payments.length);
  const left = items.length - payments.length;
  return { stay: true, told: left ? `${recorded} ${sentences.left.replace("{number}", left)}` : recorded };
}

// The settings from the last file of this bank were wrong, so ask again.
export async function bankAnew(context) {
  columnChoice = "";
  await loadPreview(context, document.getElementById("file"), { asksAgain: true });
  return { stay: true };
}
