// Replace a part of a page, or all of it, with a newer version. Typed text, open sections, status messages and the
// scroll position are preserved.
import { labelOf } from "./form_submit.js";
import { holdAll, named } from "./moved_buttons.js";
import { rememberServed } from "./served_copies.js";

// A part in which the user has typed, chosen or pressed something is not updated until its form is sent. These forms
// have been sent, but still look busy until the page shows the result.
const sent = new WeakSet();
export async function showSent(form, update) {
  sent.add(form);
  await update();
  sent.delete(form);
}
export const isPressed = (part) => [...part.querySelectorAll("form[aria-busy=true]")].some((form) => !sent.has(form));
export const isSent = (part) => [part, ...part.querySelectorAll("form[aria-busy=true]")].some((form) => sent.has(form));
export function isChanged(field) {
  if (field.options) return ([...field.options].find((option) => option.defaultSelected) ?? field.options[0])?.selected === false;
  return ["checkbox", "radio"].includes(field.type) ? field.checked !== field.defaultChecked : field.value !== field.defaultValue;
}
export const hasInput = (part) => [...part.querySelectorAll("textarea, input, select")].some(isChanged);
export const begun = (part) => isPressed(part) || (part.contains(document.activeElement) && document.activeElement.matches("textarea, input, select")) || hasInput(part);

// A section keeps the key that it had first, since a browser may translate its summary.
const sectionKeys = new WeakMap();
function getKey(section) {
  if (!sectionKeys.has(section)) sectionKeys.set(section, section.id || `${section.closest("[id]").id} ${section.firstElementChild.textContent}`);
  return sectionKeys.get(section);
}
document.querySelectorAll("[id] details").forEach(getKey);

// Return the collapsible sections of a part as [key, element], so that open ones can stay open after an update.
const listSections = (part) => [part, ...part.querySelectorAll("details")].filter((element) => element.matches("details")).map((section) => [getKey(section), section]);
function keepSectionsOpen(part, next) {
  const open = new Set(listSections(part).filter(([, section]) => section.open && !section.hidden).map(([name]) => name));
  // One pending item is open at a time. After it is answered, the next one opens.
  const isNextItem = !listSections(next).some(([name, section]) => section.matches(".turn") && open.has(name));
  for (const [name, section] of listSections(next)) section.open = open.has(name) || (isNextItem && section.matches(".turn[open]"));
}

// The hall's response to a press stays visible until the next one: in the same form, or in its place if the form is
// gone.
function createStatus(text, isSuccess = false) {
  const message = Object.assign(document.createElement("p"), { className: isSuccess ? "left" : "wrong left", textContent: text });
  message.setAttribute("role", "status");
  return message;
}
function insertStatus(message, part, atStart) {
  part.hidden = false;  // it may have nothing else to show
  if (atStart) part.prepend(message);
  else part.append(message);
}
const listStatuses = (part) => [...part.querySelectorAll("[role=status]")].filter((message) => message.textContent && !message.id);
function keepStatuses(part, next) {
  for (const message of listStatuses(part)) {
    const form = message.closest("form[data-act]");
    const forms = form ? [...next.querySelectorAll(`form[data-act="${form.dataset.act}"]`)] : [];
    const same = forms.find((other) => named(other) === named(form)) ?? (forms.length === 1 && forms[0]);
    if (same) same.querySelector("[role=status]").textContent = message.textContent;
    else insertStatus(createStatus(message.textContent, message.className === "left"), next, message === part.firstElementChild);
  }
}

// A form that asks about a text keeps the version that it shows, so that no one agrees to one that slipped in.
function keepTexts(part, next) {
  for (const form of part.querySelectorAll("form[data-text-of]")) {
    const newer = next.querySelector(`form[data-text-of="${form.dataset.textOf}"]`);
    if (!newer || newer.dataset.what === form.dataset.what) continue;
    const kept = form.cloneNode(true);
    kept.querySelector("[data-changed]").hidden = false;
    newer.replaceWith(kept);
  }
}

// A rider or a check code that an update slips in does not count as read (seen_terms.js).
function keepSeen(part, next) {
  const listForms = (box) => [...box.querySelectorAll("form[data-seen]:is([data-what], [data-child])")].map((form) => form.dataset);
  const before = listForms(part);
  for (const newer of listForms(next)) {
    const same = before.filter(({ what, child }) => what?.split(" ")[0] === newer.what?.split(" ")[0] && child === newer.child);
    if (same.length && !same.some(({ seen }) => seen === newer.seen)) newer.seen = same[0].seen;
  }
}

// Carry over to the next version of a part what its reader has read.
export function keepRead(part, next) {
  keepTexts(part, next);
  keepSeen(part, next);
}

// Close a section in which something is only entered once. The result is shown above it.
export function shut(form) {
  const section = form.closest("details[data-once]");
  if (!section) return;
  section.open = false;
  section.firstElementChild.focus({ preventScroll: true });
  section.scrollIntoView({ block: "center" });
}

// Show the result of a press near the button: in its form if that is visible, and otherwise in the part of the page
// that contained the form.
export function tell(form, text, partId) {
  const same = form.isConnected ? form : [...document.querySelectorAll("form[data-act]")].find((other) => named(other) === named(form));
  if (same && !same.closest("details:not([open])")) same.querySelector("[role=status]:not(.gone-from-sight)").textContent = text;
  else {
    const [part, message] = [document.getElementById(partId), createStatus(text, true)];
    if (part) insertStatus(message, part, !form.previousElementSibling && form.parentElement?.id === partId);
    message.scrollIntoView({ block: "nearest" });
  }
}
export function read() {
  for (const message of document.querySelectorAll(".left")) message.remove();
}

// Replace the whole page, as when a vote ended during a press. It is then shown from its beginning.
export function reload(address = location.href) {
  if (isPressed(document)) return;
  history.replaceState({ told: listStatuses(document.getElementById("main")).map((message) => message.textContent) }, "", address);
  history.scrollRestoration = "manual";
  location.reload();
}
export function retell() {
  const messages = history.state?.told;
  if (!messages) return;
  history.replaceState(null, "");
  history.scrollRestoration = "auto";
  holdAll();
  if (!messages.length) return;
  const notice = createStatus(messages.join(" "));
  notice.tabIndex = -1;
  document.getElementById("main").prepend(notice);
  notice.focus();
}

// Identify an element across updates, so that keyboard focus returns to the same button or to what has replaced it.
const identify = (element) => [element.closest("[id]")?.id, element.tagName, element.getAttribute("href"), element.name, element.value, element.form && named(element.form), labelOf(element).trim()].join("\n");
export function exchange(part, next) {
  keepRead(part, next);
  keepSectionsOpen(part, next);
  keepStatuses(part, next);
  if (part.isEqualNode(next)) return;
  const focused = document.activeElement, { top, bottom } = focused.getBoundingClientRect();
  rememberServed(next);
  part.replaceWith(document.adoptNode(next));
  if (focused.isConnected) return;
  const twin = [...document.querySelectorAll(`#main ${focused.tagName}`)].find((element) => identify(element) === identify(focused));
  let target = twin?.closest("details:not([open]) > :not(summary)") ? null : twin;  // a closed section cannot have the focus
  for (let box = focused.closest("[id]"); !target && box; box = box.parentElement?.closest("[id]")) target = document.getElementById(box.id);
  if (target?.tabIndex < 0) target.tabIndex = -1;  // otherwise it cannot take the focus
  target?.focus({ preventScroll: true });
  if (bottom > 0 && top < innerHeight) target?.scrollIntoView({ block: "nearest" });  // do not move people who are reading elsewhere
}

// Update a list row by row, so that screen readers only announce what has changed, and pictures are not loaded again.
// Every row has an id, and rows keep their order.
export function exchangeRows(list, next) {
  const rows = [...next.children], old = new Map([...list.children].map((row) => [row.id, row]));
  for (const [id, row] of old) if (!next.ownerDocument.getElementById(id)) row.remove();
  for (const [index, row] of rows.entries()) {
    const same = old.get(row.id);
    if (same?.matches(".pressed")) row.classList.add("pressed");
    if (!same) {
      rememberServed(row);
      list.insertBefore(row, list.children[index] ?? null);
    } else if (!begun(same)) exchange(same, row);
  }
}
