// Offline use. While the hall is unreachable, a service worker shows the pages that this phone has stored (worker.js),
// and the pages show what waits in the outbox (outbox.js).
import { write } from "./drafts.js";
import { change } from "../base/browser_storage.js";
import { isBegun, listQueued, needsAuthor, ruleOf, sendQueued, withdraw } from "./outbox.js";
import { awaited } from "./presses.js";
import { createRetries } from "./retries.js";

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

const HOUR = 3600000;

const isFormOfText = (dataset, on, { text, body }) => dataset.act === text?.act && dataset.on === on && dataset.to === body.to;
const formOf = (item) => !item.task &&
  [...document.querySelectorAll("#main form[data-act]")].find(({ dataset }) => (ruleOf(item).isForm ?? isFormOfText)(dataset, item.needs[0], item));

// Return the box that shows a queued item, with the sentence and the buttons for its state.
function createBox(owner, name, item, onChange) {
  const box = copyBox(item.failure !== undefined ? "refused" : needsAuthor(item) ? "old" : isBegun(item) ? "begun" : "young");
  box.querySelector(".said").textContent = [item.shown, ...(item.names ?? [])].join("\n");
  box.querySelector("[data-refused]")?.append(" ", item.failure);
  const remove = () => withdraw(name, item);
  const edit = async () => {
    if (!(await remove())) return;
    await write(owner, item.text);
    location.assign(item.address ?? item.text.path);
  };
  const actions = {
    sure: needsAuthor(item) && (() => change(name, (stored) => ({ ...stored, sure: true, failure: undefined }))),
    edit: !isBegun(item) && item.text && (item.task || needsAuthor(item)) && edit,
    back: !isBegun(item) && remove,
    stop: isBegun(item) && remove,
  };
  for (const [label, action] of Object.entries(actions)) {
    const button = box.querySelector(`[data-${label}]`);
    if (action && !awaited.has(name)) button.onclick = () => action().then(onChange);
    else button.remove();
  }
  return box;
}

// Show queued items where they were written. Tasks, files and what needs its author are shown on every page.
// voteBoxes: those of unsent_votes.js.
export async function show(owner, onChange, voteBoxes) {
  const queued = (owner ? await listQueued(owner) : []).filter(([name]) => awaited.get(name) !== false);
  unpress();
  for (const old of document.querySelectorAll("#main .unsent")) old.remove();
  let ticked = null;
  const top = document.getElementById("main").firstChild;
  top.before(...voteBoxes);
  for (const [name, item] of queued) {
    const form = formOf(item), { showTick, showAnswers } = needsAuthor(item) ? {} : ruleOf(item);
    if (!form && !needsAuthor(item) && !item.task && !item.files?.length) continue;
    const list = form && showTick?.(form, item.body);
    if (list) {
      ticked = list;
      continue;
    }
    const box = createBox(owner, name, item, onChange);
    if (showAnswers) showAnswers(form, item.body).after(box);
    else if (form) (form.closest(".dock, .tools") ?? form).before(box);
    else top.before(box);
  }
  if (!ticked) return;
  const note = copyBox("young");  // one for all ticks
  for (const part of note.querySelectorAll(".said, .both")) part.remove();
  ticked.after(note);
}

function copyBox(state) {
  const box = document.getElementById("waits").content.cloneNode(true).firstElementChild;
  for (const sentence of box.querySelectorAll(`.small:not([data-${state}])`)) sentence.remove();
  return box;
}

// Undo what the rules showed of queued answers.
function unpress() {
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

// Return a function that sends the outbox in the background, until nothing is left.
const LONGEST_PAUSE_MS = 300000;
export function createDelivery(sender, onProgress) {
  const files = createRetries(() => sendQueued(sender, onProgress, true), LONGEST_PAUSE_MS);
  return createRetries(() => sendQueued(sender, onProgress, false).finally(() => void files.now()), LONGEST_PAUSE_MS).now;
}
