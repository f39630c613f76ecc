// Offline use. While the hall is unreachable, a service worker shows the pages that this phone has stored (worker.js),
// and new operations are queued here until it is back.
import { write, written } from "./drafts.js";
import { forget, keep, kept, names } from "../base/browser_storage.js";
import { hex, operationText, parseOperation } from "../base/ids.js";
import * as rules from "./offline_rules.js";
import { note } from "./repeated_operations.js";
import { Away, call, place, prepared, say, sendLater } from "./submit_operation.js";

// Register the service worker. There is none over http, in some private windows, or inside other apps. The hall's
// content security policy allows only this address.
export async function watchOver() {
  const { serviceWorker } = navigator;
  if (!serviceWorker) return;
  const address = "/worker.js";
  const trusted = self.trustedTypes?.createPolicy("worker", { createScriptURL: () => address });
  const registration = await serviceWorker.register(trusted ? trusted.createScriptURL(address) : address).catch(() => null);
  // A page that was on its way while the worker started has neither passed through it nor been seen by it.
  if (!serviceWorker.controller) registration?.active?.postMessage("store open pages");
}

const PREFIX = "later ", RULES = new Map(Object.values(rules).filter(({ kind }) => kind).map((rule) => [rule.kind, rule]));
const ruleOf = ({ kind }) => RULES.get(kind) ?? {};
const answersOf = (item) => item.body[ruleOf(item).answers.list];
const optionKey = (option) => (typeof option === "number" ? String(option) : operationText(option));
const ascending = ([a], [b]) => (typeof a === "number" ? a - b : hex(a) < hex(b) ? -1 : 1);
const queuedNames = async () => (await names()).filter((name) => name.startsWith(PREFIX)).sort();

// Queue an operation on this phone, and return whether that was possible.
// unsaid: its contents, with its signed `bytes` if the connection broke after signing.
// also: the contents of a second operation from the same press.
export async function wait(council, owner, { unsaid, also }, form) {
  if (!unsaid || !RULES.has(unsaid.kind) || owner.until) return false;
  const text = written(form), { several, words } = form.dataset;
  const shown = unsaid.shown ?? words ?? (text?.texts[0][1] || unsaid.texts[0]);
  const item = { ...unsaid, council, whose: hex(owner.publicKey), text, shown, at: Date.now() };
  const { answers, replaces, isToggle } = ruleOf(item);
  if (answers || replaces) await replaceQueued(item, answers && (several !== undefined || answers.merges));
  if (isToggle && (await replaceQueued(item))) return true;  // pressed twice, so nothing has changed
  await keep(`${PREFIX}${item.at} ${hex(crypto.getRandomValues(new Uint8Array(4)))}`, item);
  return also ? wait(council, owner, { unsaid: also }, form) : true;
}

// Remove queued responses to the same question, so that a member who changes their mind does not send both. Return
// whether there were any. With `shouldMerge`, their answers for other options are kept in `item`.
async function replaceQueued(item, shouldMerge) {
  let hasReplaced = false;
  for (const [name, earlier] of await listQueued(item.whose)) {
    if (earlier.kind !== item.kind || earlier.needs[0] !== item.needs[0] || earlier.body.slot !== item.body.slot) continue;
    if (shouldMerge) {
      const merged = new Map([...answersOf(earlier), ...answersOf(item)].map((pair) => [optionKey(pair[0]), pair]));
      const body = { ...item.body, [ruleOf(item).answers.list]: [...merged.values()].sort(ascending) };
      const coversAll = merged.size === answersOf(item).length;  // all of them were answered again
      Object.assign(item, { bytes: null, body, needs: [...new Set([...item.needs, ...earlier.needs])], shown: coversAll ? item.shown : `${earlier.shown}\n${item.shown}` });
    }
    await forget(name);
    hasReplaced = true;
  }
  return hasReplaced;
}

// Return the queued operations of one owner, not those of other users of this browser, as [name, operation].
async function listQueued(ownerKey) {
  const entries = await Promise.all((await queuedNames()).map(async (name) => [name, await kept(name)]));
  return entries.filter(([, item]) => item?.whose === ownerKey);
}

// Texts older than an hour are only sent after their author has confirmed them.
const HOUR = 3600000;
const needsConfirmation = (item) => ruleOf(item).isText && !item.sure && Date.now() - item.at > HOUR;

const isFormOfText = (dataset, on, { text, body }) => dataset.act === text?.act && dataset.on === on && dataset.to === body.to;
const formOf = (item) =>
  [...document.querySelectorAll("#main form[data-act]")].find(({ dataset }) => (ruleOf(item).isForm ?? isFormOfText)(dataset, item.needs[0], item));

// Show queued texts where they were written, with a button to withdraw them. Those that need confirmation are shown on
// every page.
export async function show(device, onChange) {
  const queued = device ? await listQueued(hex(device.publicKey)) : [];
  for (const old of document.querySelectorAll("#main .unsent")) old.remove();
  let ticked = null;
  for (const [name, item] of queued) {
    const form = formOf(item), { showTick, showAnswers } = ruleOf(item);
    if (!form && !needsConfirmation(item)) continue;
    const list = form && showTick?.(form, item.body);
    if (list) {
      ticked = list;
      continue;
    }
    const box = copyBox();
    box.querySelector(".said").textContent = [item.shown, ...(item.names ?? [])].join("\n");
    box.querySelector(needsConfirmation(item) ? "[data-young]" : "[data-old]").remove();
    const [withdrawButton, confirmButton] = ["back", "sure"].map((action) => box.querySelector(`[data-${action}]`));
    withdrawButton.onclick = () => forget(name).then(() => onChange(form));
    if (needsConfirmation(item)) confirmButton.onclick = () => keep(name, { ...item, sure: true }).then(() => onChange(form));
    else confirmButton.remove();
    if (showAnswers) showAnswers(form, item.body).after(box);
    else if (form) (form.closest(".dock, .tools") ?? form).before(box);
    else document.getElementById("main").prepend(box);
  }
  if (!ticked) return;
  const note = copyBox();  // one for all ticks
  for (const part of note.querySelectorAll(".said, .both, [data-old]")) part.remove();
  ticked.after(note);
}
const copyBox = () => document.getElementById("waits").content.cloneNode(true).firstElementChild;

// Undo what the rules showed of queued answers.
export function unpress() {
  for (const control of document.querySelectorAll("[data-was]")) {
    if (control.type === "checkbox") control.checked = control.defaultChecked = control.dataset.was === "true";
    else control.setAttribute("aria-pressed", control.dataset.was);
    delete control.dataset.was;
  }
}

// On a stored page, show its date, and hide everything that has ended since.
export function age() {
  const { off, night, ended } = document.body.dataset;
  if (off === undefined) return;
  const line = document.getElementById("off"), storedAt = Number(document.getElementById("hours").dataset.now);
  const midnight = storedAt + Number(night);
  if (Date.now() < midnight) line.textContent = line.dataset.today;
  else if (Date.now() < midnight + 24 * HOUR) line.textContent = line.dataset.yesterday;
  showToday();
  for (const element of document.querySelectorAll("[data-answered]")) element.remove();  // left over from the visit on which the page was stored
  for (const element of document.querySelectorAll("[data-ends]")) {
    if (Number(element.dataset.ends) > Date.now()) continue;
    if (element.matches(".turn")) {
      element.remove();
      continue;
    }
    const notice = Object.assign(document.createElement("p"), { className: "over", textContent: ended });
    if (element.matches("form")) element.replaceWith(notice);
    else {
      for (const old of element.querySelectorAll("form, .do, .until, .picks")) old.remove();
      element.append(notice);
    }
  }
}

// The stored home page contains the days of a week. Show the current one.
function showToday() {
  const head = document.getElementById("day"), days = [...document.querySelectorAll("#days [data-from]")];
  if (!head || !days.length || Date.now() < Number(days[0].dataset.from)) return;
  const today = days.find(({ dataset }) => Date.now() < Number(dataset.until));
  const name = new Intl.DateTimeFormat(document.documentElement.lang, { weekday: "long" }).format();
  head.querySelector("h1").textContent = today ? today.querySelector("h2").textContent : name;
  head.querySelector("dl")?.remove();
  if (today) head.append(...today.querySelectorAll("dl"));
  for (const day of days.slice(0, today ? days.indexOf(today) + 1 : days.length)) day.remove();
}

// Only one page sends at a time, and only once. Otherwise, two pages would sign the same text, and it would be posted
// twice.
let running = null;
const withLock = (work) => (navigator.locks ? navigator.locks.request("later", work) : work());
export const deliver = (device) => (running ??= withLock(() => send(device)).finally(() => (running = null)));

// Return whether a queued answer is obsolete, because its question has closed or later answers replace all of it. A
// phone's clock may be years off, so it is only used to measure elapsed time.
async function isObsolete(item) {
  const { list, page } = ruleOf(item).answers, answers = answersOf(item);
  const { now, until, said } = await call(`/c/${item.council}/${page}/${item.needs[0]}/stands`, undefined, undefined, "GET");
  const answeredAt = now - (Date.now() - item.at), remaining = answers.filter(([option]) => !(said[optionKey(option)] > answeredAt));
  if (remaining.length < answers.length) Object.assign(item, { bytes: null, body: { ...item.body, [list]: remaining } });
  return now >= until || !remaining.length;
}

// Send a queued operation. It is signed once and stored with its signature: if the connection breaks, the same bytes
// are sent again, and nothing is posted twice. A comment on a `subject` above may need an anchor before it, and a pass
// after it.
async function sendItem(device, name, item) {
  if (item.subject && !item.needs.length) {
    const anchor = await say(device, item.council, "talk.about", item.subject);
    await keep(name, Object.assign(item, { body: { ...item.body, on: parseOperation(anchor) }, needs: [anchor] }));
  }
  if (!item.bytes) {
    const { bytes, later } = await prepared(device, item.council, item.kind, item.body, await place(item.council, item.needs), { texts: item.texts, files: item.files });
    Object.assign(item, { bytes, later });
    await keep(name, item);
  }
  const outcome = await call("/operations", item.bytes, "application/cbor");
  if (outcome.state === "refused" || outcome.without_effect) throw new Error(outcome.message);
  await note(item.council, [item.bytes]).catch(() => {});
  await sendLater(item.council, outcome.id, item.later ?? []);
  if (item.names?.length) await say(device, item.council, "talk.names", { on: parseOperation(outcome.id), names: 0 }, { needs: [outcome.id], texts: [item.names.join("\n")] });
  if (!item.isPassed) return;
  const body = { ...item.subject, source: parseOperation(outcome.id), text: 0 };
  await sendItem(device, name, { ...item, kind: "talk.pass", body, needs: [outcome.id], bytes: null, isPassed: false });
}

// Send the queued operations, oldest first.
async function send(device) {
  let sent = 0;
  for (const [name, item] of await listQueued(hex(device.publicKey))) {
    if (needsConfirmation(item)) continue;
    try {
      if (ruleOf(item).answers && (await isObsolete(item))) {
        await forget(name);
        sent += 1;
        continue;
      }
      await sendItem(device, name, item);
    } catch (error) {
      if (error instanceof Away || error.status >= 500) break;
      if (item.text) await write(device, item.text);  // a refused text goes back into its field, and is not lost
    }
    await forget(name);
    sent += 1;
  }
  return sent;
}
