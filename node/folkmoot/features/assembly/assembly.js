// Assemblies: the invitation, the votes on its items, and who votes for whom.
import { whole } from "./amounts.js";
import { appoint, appointByLetter } from "./cast_vote.js";
import { decode } from "./codec.js";
import { chooseOffice, ELECTION_RULE, findOffice, isSameOffice } from "./elections.js";
import { helped, keysFor } from "./helped_voters.js";
import { parseOperation, unhex } from "./ids.js";
import { findLetter, keyOfCode, unlockCode } from "./letter_keys.js";
import { cleanAgenda } from "./pasted_agendas.js";
import { offerUndo } from "./pasted_lists.js";
import { warnOfSameStart } from "./same_start.js";
import { call } from "./submit_operation.js";
import { oneLine, splitList } from "./typed_text.js";

// --- the invitation ---

const MAX_PEOPLE = 100;
// An item has a row in the agenda, and its majority and barred members under "More".
const termsOf = (row) => document.getElementById(row.dataset.terms);
const findAll = (row, selector) => [row, termsOf(row)].flatMap((part) => [...part.querySelectorAll(selector)]);
const fieldOf = (row, name) => findAll(row, `[name^=${name}]`)[0];

// Return the item in a row of the form, as in `assembly.convene`.
function readItem(form, row) {
  const ticked = (name) => {
    const people = findAll(row, `[name=${name}]:checked`).map(({ value }) => parseOperation(value));
    if (people.length > MAX_PEOPLE) throw new Error("people");
    return people.length ? { [name]: people } : {};
  };
  const [about, how] = [fieldOf(row, "about").value, fieldOf(row, "how")];
  if (!about) return { how: how.value, ...("bars" in how.selectedOptions[0].dataset && ticked("barred")) };
  if (about !== "election") return { how: how.value, version: parseOperation(about), ...(fieldOf(row, "open").checked && { open: true }) };
  const office = oneLine(fieldOf(row, "office").value), seats = whole(fieldOf(row, "seats")?.value ?? "1");
  if (!office) throw new Error("office");
  if (!seats || seats > 99) throw new Error("seats");
  return { how: ELECTION_RULE, office: chooseOffice(form, office), seats, ...ticked("ends") };
}

// Return the items that were filled in, as [title, item].
function readItems(form) {
  const rows = [...form.querySelectorAll(".agenda > li")].map((row) => [oneLine(fieldOf(row, "title").value), row]).filter(([title]) => title);
  if (!rows.length) throw new Error("items");
  const items = rows.map(([title, row]) => [title, readItem(form, row)]), elections = items.map(([, item]) => item).filter(({ office }) => office);
  // Two spellings of a new office would make two offices.
  for (const item of elections) item.office = elections.find(({ office }) => isSameOffice(office, item.office)).office;
  return items;
}

// Offer the holders of the typed office as those whom an election replaces.
function showHolders(form, row) {
  const part = row.querySelector("[data-ends]"), [office = ""] = findOffice(form, oneLine(fieldOf(row, "office").value)) ?? [];
  if (part.dataset.ends === office) return;
  const holders = new Map(Object.entries(JSON.parse(form.dataset.holders))).get(office) ?? [];
  part.querySelector("div").replaceChildren(...holders.map(([membership, name]) => {
    const label = form.querySelector("#holder").content.cloneNode(true);
    label.querySelector("input").value = membership;
    label.querySelector("span").textContent = name;
    return label;
  }));
  [part.dataset.ends, part.hidden] = [office, !holders.length];
}

// Show only the terms that `readItem` uses for this kind of item.
function showTerms(form, row) {
  const terms = termsOf(row), title = oneLine(fieldOf(row, "title").value), about = fieldOf(row, "about").value;
  terms.hidden = !title || about === "election";
  terms.firstElementChild.textContent = title;
  if (!("convenes" in form.dataset)) return;
  terms.querySelector(".bars").hidden = Boolean(about) || !("bars" in fieldOf(row, "how").selectedOptions[0].dataset);
  showHolders(form, row);
}

// Put each line into a field. The last field takes what is left over.
function fillLines(fields, lines) {
  for (const field of fields) {
    field.value = lines.splice(0, field === fields.at(-1) ? lines.length : 1).join(" ");
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
  fields.at(-1).focus();
}

// Let the fields of the titles act as the lines of one text. Each keeps its own terms, so editing cannot shift them to
// another item. A pasted list goes into empty lines.
function joinLines(field, following) {
  field.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || event.isComposing) return;
    event.preventDefault();
    following[0]?.focus();
  });
  field.addEventListener("paste", (event) => {
    const text = event.clipboardData.getData("text");
    const lines = splitList(text);
    if (lines.length < 2) return;
    event.preventDefault();
    const fields = [field, ...following.filter(({ value }) => !value)].slice(0, lines.length);
    const before = field.value.slice(0, field.selectionStart);
    const after = field.value.slice(field.selectionEnd);
    const fill = ([first, ...others]) => fillLines(fields, [before + first + after, ...others]);
    const entries = cleanAgenda(text);
    fill(entries ?? lines);
    if (entries) offerUndo(field.closest(".agenda"), () => fill(lines));
  });
}

export function followAgenda(_, form) {
  const rows = [...form.querySelectorAll(".agenda > li")], titles = rows.map((row) => fieldOf(row, "title"));
  for (const [index, row] of rows.entries()) {
    const [bars] = findAll(row, ".bars");
    bars?.addEventListener("toggle", () => bars.querySelector("div").append(form.querySelector("#barred").content.cloneNode(true)), { once: true });
    for (const part of [row, termsOf(row)]) part.addEventListener("input", () => showTerms(form, row));
    showTerms(form, row);
    joinLines(titles[index], titles.slice(index + 1));
  }
}

export async function callAssembly({ path, say }, { notice }, formData, form) {
  const convenes = "convenes" in form.dataset, asList = ({ how, version = null, office = null, open = false }) => [how, version, office, open];
  const items = readItems(form), begins = Number(formData.get("day")) + Number(formData.get("hour"));
  warnOfSameStart(form, begins);
  const [where, text] = [oneLine(formData.get("where")), formData.get("text").trim()];
  const texts = [...items.map(([title]) => title), ...[where, text].filter(Boolean)];
  const body = ({ now, epoch_digest: epoch }) => {
    if (begins < now + Number(notice) + 60000) throw new Error("soon");
    return {
      epoch: unhex(epoch),
      begins,
      chairs: [...new Set(formData.getAll("chair"))].filter(Boolean).map(parseOperation),
      titles: items.map((_, index) => index),
      items: items.map(([, item]) => (convenes ? item : asList(item))),
      ...(where && { where: items.length }),
      ...(text && { text: texts.length - 1 }),
    };
  };
  return { go: `${path}/assembly/${await say(convenes ? "assembly.convene" : "assembly.call", body, { texts })}` };
}

export const supportAssembly = ({ say }, { assembly }) => say("ballot.support", { proposal: parseOperation(assembly) }, { needs: [assembly] }).then(() => ({}));
export const cancelAssembly = ({ say }, { assembly }) => say("ballot.withdraw", { ballot: parseOperation(assembly) }, { needs: [assembly] }).then(() => ({}));

// Show the sum of the shares, so that people can compare it with their documents.
export function addShares(_, element) {
  const output = element.querySelector("[data-sum]"), { lang } = document.documentElement;
  element.addEventListener("input", () => {
    const sum = [...element.querySelectorAll("input")].reduce((all, { value }) => all + (whole(value) ?? 0), 0);
    output.textContent = output.dataset.sum.replace("{number}", sum.toLocaleString(lang));
  });
}

// Propose new shares for members. One motion can change the shares of at most 100 members.
// A member whose shares were never set is always named, so that they keep the number that the form shows.
const [MAX_SHARES, LARGEST_SHARE] = [100, 1000000];
export async function setShares({ path, say }, _, __, form) {
  const fields = [...form.querySelectorAll("input")];
  const invalid = fields.find(({ value }) => (whole(value) ?? Infinity) > LARGEST_SHARE);
  invalid?.focus();
  if (invalid) throw new Error("whole");
  const isChanged = ({ value, defaultValue }) => whole(value) !== Number(defaultValue), isUnset = ({ dataset }) => "unset" in dataset;
  if (!fields.some((field) => isChanged(field) || (isUnset(field) && field.defaultValue === "0"))) throw new Error("same");
  const shares = fields.filter((field) => isChanged(field) || isUnset(field)).map(({ name, value }) => [parseOperation(name), whole(value)]);
  let motion;
  for (let first = 0; first < shares.length; first += MAX_SHARES) motion = await say("motion.move", { effect: { kind: "shares", shares: shares.slice(first, first + MAX_SHARES) } });
  return { go: `${path}/m/${motion}` };
}

// --- opening votes ---

// The most likely mistake is to open the wrong item, and a decided item cannot be put to a vote again. The chair
// therefore has a few seconds to cancel.
const GRACE = 5;  // seconds
async function waitForCancel(form, { waits: template }) {
  const [statusLine, stop] = [form.querySelector("[role=status]"), form.querySelector("[data-stop]")];
  let stopped = false;
  stop.onclick = () => (stopped = true);
  stop.hidden = false;
  try {
    for (let left = GRACE; left && !stopped; left -= 1) {
      statusLine.textContent = template.replace("{seconds}", left);
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  } finally {
    stop.hidden = true;
    statusLine.textContent = "";
  }
  return !stopped;
}

export async function openItems(context, data, formData, form) {
  const items = formData.getAll("item").map(Number), elects = form.querySelectorAll("[data-election]:checked").length;
  if (!items.length) throw new Error("none");
  if (elects > 1) throw new Error("elections");
  if (elects && !formData.getAll("candidate").length) throw new Error("candidates");
  const versions = Object.fromEntries(items.filter((item) => form.elements[`version${item}`]).map((item) => [item, formData.get(`version${item}`)]));
  if (Object.values(versions).includes(null)) throw new Error("version");
  const keys = formData.has("secret") ? (await call(`${context.path}/secrecy`, {})).keys : [];
  if (!(await waitForCancel(form, data))) throw new Error("stopped");
  const request = { items, versions, candidates: formData.getAll("candidate"), seats: Number(formData.get("seats")) || 1, second: form.elements.second?.checked ?? true };
  const drafts = await call(`${context.path}/assembly/${data.assembly}/openings`, request);
  for (const { body, title, needs, earliest } of drafts) {
    const terms = { ...decode(unhex(body)), ...(keys.length && { secret: keys.map(parseOperation) }) };
    const end = (now) => Math.max(now + Number(formData.get("minutes")) * 60000, earliest);
    await context.say("assembly.open", ({ now, epoch_digest: epoch }) => ({ ...terms, epoch: unhex(epoch), deadline: end(now) }), {
      needs: [...needs, ...keys],
      texts: [title.map(unhex)],  // the invitation's own bytes, so that everyone can compare them
    });
  }
  return {};
}

// Label the button with the items that it will open.
function labelOpenButton(form) {
  const button = form.querySelector("button:not([type])"), { one, several } = form.dataset;
  const ticked = [...form.querySelectorAll("[name=item]:checked")], numbers = ticked.map(({ value }) => Number(value) + 1);
  const values = { "{items}": numbers.join(document.body.dataset.comma), "{title}": ticked[0]?.dataset.title, "{time}": form.elements.minutes.selectedOptions[0].text };
  button.dataset.plain ??= button.textContent;
  button.textContent = ticked.length ? (ticked.length > 1 ? several : one).replace(/{\w+}/g, (name) => values[name]) : button.dataset.plain;
}

// Fit the list of candidates to the election that was ticked: earlier winners cannot stand again, and it cannot fill
// more seats than are free.
function fitElection({ target }) {
  const { form } = target, { free, winners } = form.querySelector("[data-election]:checked")?.dataset ?? {}, { seats } = form.elements;
  if (!free) return;
  if (target.matches("[data-election]") || Number(seats.value) > Number(free)) seats.value = free;
  for (const box of form.querySelectorAll("[name=candidate]")) {
    box.disabled = winners.split(" ").includes(box.value);
    box.checked &&= !box.disabled;
  }
}

// --- proxies ---

// Appoint a proxy for the current member, or withdraw the appointment.
export async function giveProxy(context, { assembly, replaces, needs }, formData) {
  const { outcome } = await appoint(context.device, context.council, assembly, formData.get("to"), { replaces, needs: needs ? needs.split(" ") : [] });
  if (outcome.state === "refused" || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
  if (outcome.state === "waiting") return { stay: true };  // the page lists it as not sent
  return { go: `${context.path}/assembly/${assembly}` };
}

// --- the time that is left ---

// The hall's time minus this page's timer. That timer stops while a phone sleeps, so each update corrects the difference.
const offsetOf = (page) => Number(page.getElementById("hours")?.dataset.now ?? page.body.dataset.now) - performance.now();
let offset = offsetOf(document);
const clock = () => offset + performance.now();
function countDown() {
  for (const element of document.querySelectorAll("time[data-ends]")) {
    const ends = element.nextElementSibling?.dataset.until ?? element.dataset.ends;  // an extension updates only that part
    const left = Math.ceil((ends - clock()) / 1000), { over, left: template } = element.dataset;
    const text = left <= 0 ? over : left < 3600 ? template.replace("{time}", `${Math.floor(left / 60)}:${String(left % 60).padStart(2, "0")}`) : element.textContent;
    if (element.textContent !== text) element.textContent = text;
  }
}

export function followEvening() {
  document.addEventListener("renewed", ({ detail }) => (offset = Math.max(offset, offsetOf(detail))));
  for (const type of ["renewed", "previewed"]) document.addEventListener(type, countDown);
  countDown();
  setInterval(countDown, 1000);
  document.addEventListener("input", (event) => {
    if (event.target.form?.dataset.act !== "openItems") return;
    // An item that had a secret vote stays secret, unless the chair says otherwise.
    if (event.target.matches("[data-secret]:checked")) event.target.form.elements.secret.checked = true;
    labelOpenButton(event.target.form);
    fitElection(event);
  });
}

// --- letters ---

// Tick the people whom this phone helps to vote on paper.
export async function tickHelped({ council }, element) {
  const known = (await helped(council)).map(({ membership }) => membership);
  for (const box of element.querySelectorAll("[name=who]")) box.checked ||= known.includes(box.value);
}

export function makeLetters({ path }, { assembly }, formData) {
  const who = formData.getAll("who");
  if (!who.length) throw new Error("nobody");
  return { go: `${path}/assembly/${assembly}/letters?${new URLSearchParams(who.map((one) => ["who", one]))}` };
}

// On the letter of someone whom this phone helps, ask for their PIN, or say how they get new codes.
export async function offerCode({ council }, part) {
  const { voter, assembly } = part.querySelector("form").dataset;
  if (!(await keysFor(council, voter)).length) return;
  const letter = await findLetter(voter, assembly);
  part.querySelector(letter ? "[data-code-of]" : "[data-renew]").hidden = false;
  if (letter) document.getElementById("needs-pin").hidden = false;
}

// Show a code until the page is left. The browser's back button must not bring it back without the PIN.
export async function showCode(context, { voter, assembly }, formData, form) {
  const digits = await unlockCode(context, voter, assembly, formData.get("figures"));
  const code = form.closest("[data-code-of]").querySelector(".digits"), blank = code.textContent;
  [code.textContent, form.hidden] = [digits.match(/.{4}/g).join(" "), true];
  code.focus();
  addEventListener("pagehide", () => ([code.textContent, form.hidden] = [blank, false]), { once: true });
}

const EASTERN_DIGITS = /[\u0660-\u0669\u06f0-\u06f9]/g;  // Arabic and Persian digits

// Record the proxy of an absent member, signed with the key from that member's letter. Everyone can see who entered it.
export async function enterSlip(context, { assembly, helped: comment }, formData, form) {
  const [owner, to] = [formData.get("owner"), formData.get("to")], digits = formData.get("code").replace(EASTERN_DIGITS, (digit) => String(digit.charCodeAt(0) & 15)).replace(/\D/g, "");
  if (owner === to) throw new Error("same");
  if (digits.length !== 16) throw new Error("digits");
  const { replaces } = form.elements.owner.selectedOptions[0].dataset;
  const letter = await keyOfCode(digits, parseOperation(owner));
  const signed = await appointByLetter(letter, context.council, assembly, to, { replaces }).catch((error) => {
    throw error.rule === "author" || error.status === 403 ? new Error("stranger") : error;
  });
  await context.say("comment.write", { on: parseOperation(signed), text: 0 }, { needs: [signed], texts: [comment] });
  return {};
}
