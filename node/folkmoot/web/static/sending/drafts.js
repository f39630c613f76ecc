// Drafts: an unfinished text stays on this phone until it is sent. It is stored only for its author, and never for a
// secret vote. Each draft has a key of its own, so none overwrites another. It consists of:
// texts: [name, value, original value] for each field.
// picked: [name, value] for each ticked box.
// start: what the form was opened for (`startOf`). Drafts of earlier releases lack it, and have only the changed fields.
// base: the form's `data-` values that `data-draft-base` names. They say which version of a text the draft changes.
import { forget, keep, listEntries } from "../base/browser_storage.js";
import { keepLockedDraft, listLockedDrafts } from "../base/locked_drafts.js";
import { hex } from "../base/ids.js";
import { gettext } from "../base/phone_words.js";

// Drafts are kept for free-text fields, but not for numbers, addresses or searches.
const PREFIX = "draft ", FIELDS = ":is(textarea[name]:not([readonly]), input[type=text][data-most])[dir=auto]";
const allowsDraft = ({ autocomplete, form }) => autocomplete !== "off" && (form?.dataset.act ?? "search") !== "search" && (form.autocomplete !== "off" || "draftStart" in form.dataset);
const fields = (form) => [...form.querySelectorAll(FIELDS)].filter(allowsDraft);
const choiceInputs = (form) => ("shape" in form.dataset ? [] : [...form.querySelectorAll("[type=radio], [type=checkbox]")]);  // votes store their own choice (ballot_choice.js)
const listChanged = ({ texts }) => texts.filter(([, value, original]) => value !== (original ?? ""));

// Return how the keys of a form's drafts begin: with their author, page, form and field.
// spot: the field, or the item that is answered.
const placeOf = (owner, { path, act, spot }) => `${PREFIX}${hex(owner.publicKey)} ${path} ${act} ${spot}`;
const createKey = (place) => `${place} ${Date.now()} ${hex(crypto.getRandomValues(new Uint8Array(4)))}`;
const openKeys = new Map();  // a place -> the key of the draft that is in its form
let author = null;

// Return what a form was opened for: the `data-draft-start` that a script gave it, or the query that filled it in.
// For an answer to something on the page, the query only chooses a view.
function startOf(form) {
  const { draftStart, draftBase, on, ballot, sources } = form.dataset, query = new URLSearchParams(location.search);
  const isAnswer = (on || ballot) && !draftBase, isFilledIn = sources || fields(form).some(({ defaultValue }) => defaultValue);
  query.sort();
  return draftStart ?? (isFilledIn && !isAnswer ? `${query}` : "");
}

// Store drafts one after the other, in the order in which they were typed. A phone may refuse to store anything.
let queue = Promise.resolve();
const enqueue = (task) => (queue = queue.then(task).catch(() => {}));

// Skip the states that later typing has overtaken. Otherwise, slow storage would fall behind, and lose them all when the
// page is left.
const latestDrafts = new Map();
function saveLockedDraft(key, draft) {
  latestDrafts.set(key, draft);
  return enqueue(() => latestDrafts.get(key) === draft && keepLockedDraft(author, key, draft));
}

// A page may be closed before IndexedDB has stored the last characters, or deleted a draft that was sent. Until it has,
// the draft is also kept in sessionStorage, which is written synchronously. That would expose one behind a PIN.
function saveDraft(key, draft) {
  if (author?.shut) return saveLockedDraft(key, draft);
  const text = JSON.stringify(draft);
  try {
    sessionStorage.setItem(key, text);
  } catch {
    // This storage may be blocked or full.
  }
  return enqueue(() => persist(key, text));
}

// Move a draft from sessionStorage to IndexedDB.
// text: the draft as JSON, or "null" if it was sent.
async function persist(key, text) {
  const draft = JSON.parse(text);
  await (draft ? keep(key, draft) : forget(key));
  if (sessionStorage.getItem(key) === text) sessionStorage.removeItem(key);
}

export const write = (owner, draft) => saveDraft(createKey(placeOf(owner, draft)), draft);

// Return an author's drafts whose keys begin with `prefix` as [key, draft], or none if the storage fails.
const listDrafts = async (owner, prefix) => (await enqueue(() => (owner.shut ? listLockedDrafts(owner, prefix) : listEntries(prefix)))) ?? [];

// Return the first changed text of each of an author's drafts.
export const listDraftTexts = async (owner) =>
  (await listDrafts(owner, `${PREFIX}${hex(owner.publicKey)} `)).map(([, draft]) => listChanged(draft).find(([, value]) => value.trim())?.[1]).filter(Boolean);

// Delete the draft that is in a form.
export function deleteDraft(owner, form) {
  const place = fields(form).length && placeOf(owner, written(form)), key = openKeys.get(place);
  openKeys.delete(place);
  return key ? saveDraft(key, null) : queue;
}

// Return the contents of a form as `write` takes them, or null if it has no field for a draft.
export function written(form) {
  const [first] = fields(form), { dataset } = form;
  if (!first) return null;
  const texts = fields(form).map(({ name, value, defaultValue }) => [name, value, defaultValue]);
  const picked = choiceInputs(form).filter(({ checked }) => checked).map(({ name, value }) => [name, value]);
  const base = dataset.draftBase && Object.fromEntries(dataset.draftBase.split(" ").map((name) => [name, dataset[name]]));
  return { path: location.pathname, act: dataset.act, spot: first.id || dataset.on, texts, picked, start: startOf(form), base };
}

// Store what is in a form. Typing does so by itself.
export function saveForm(form) {
  const draft = author && written(form);
  if (!draft) return;
  const place = placeOf(author, draft);
  if (!listChanged(draft).some(([, value]) => value.trim())) return deleteDraft(author, form);
  if (!openKeys.has(place)) openKeys.set(place, createKey(place));
  return saveDraft(openKeys.get(place), draft);
}

// Take a draft out of its form. It stays stored.
export function setAside(form) {
  if (author && fields(form).length) openKeys.delete(placeOf(author, written(form)));
  for (const field of fields(form)) field.value = field.defaultValue;
}

// Return a draft's texts as {field, value, original}. Several fields may have one name, and a field may be gone.
function findFields(form, { texts }) {
  const free = new Set(fields(form));
  return texts.map(([name, value, original = ""]) => {
    const field = [...free].find((one) => one.name === name);
    free.delete(field);
    return { field, value, original };
  });
}

// Return whether a draft changes words that the form does not start with, and cannot be merged with the present ones.
const isOutdated = (form, draft) => findFields(form, draft).some(({ field, value, original }) => value !== original && !(field && (draft.base || field.defaultValue === original)));

// Return whether a draft was begun for the same thing as a form. Without a `start`, only its originals can show that.
const hasSameStart = (form, { start, texts }) => (start ?? "") === startOf(form) || (start === undefined && texts.some(([, , original]) => original));

// Put a draft into a form, together with its base. The form gets the event "restored", and keeps its previous
// contents as `beforeDraft`, also for scripts that arrive later.
function fill(form, key, draft) {
  form.beforeDraft = written(form);
  setAside(form);
  openKeys.set(placeOf(author, form.beforeDraft), key);
  Object.assign(form.dataset, draft.base);
  for (const input of choiceInputs(form)) input.checked ||= draft.picked?.some(([name, value]) => name === input.name && value === input.value);
  const texts = findFields(form, draft).filter(({ field, value, original }) => field && (draft.base || value !== original));
  for (const { field, value, original } of texts) Object.assign(field, draft.base && { defaultValue: original }, { value });
  for (const { field } of texts) field.dispatchEvent(new Event("input", { bubbles: true }));
  unfold(form);
  // The page sums up the original text of such a field, so a changed one must not be sent unseen.
  for (const { field } of texts) if ("summarized" in field.dataset) unfold(field);
  form.dispatchEvent(new Event("restored", { bubbles: true }));
}

function unfold(element) {
  for (let fold = element.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
}

// Show a draft above a form's fields, where its author can take it up or discard it.
function offer(form, key, draft, onUse) {
  const words = findFields(form, draft).filter(({ field, value, original }) => value !== original && !field?.hidden).map(({ value }) => value).join("\n\n");
  if (!words.trim()) return;
  const add = (parent, tag, values) => parent.appendChild(Object.assign(document.createElement(tag), values));
  const box = add(form, "div", { className: "note fine earlier-draft" }), [first] = fields(form);
  add(box, "b", { textContent: gettext("You wrote this earlier, and have not sent it.") });
  if (isOutdated(form, draft)) box.append(" ", gettext("The text that you started from has changed since then."));
  add(box, "blockquote", { textContent: words, dir: "auto", tabIndex: 0 });
  const tools = add(box, "div", { className: "tools" });
  add(tools, "button", { type: "button", textContent: gettext("Keep writing"), onclick: onUse });
  add(tools, "button", { type: "button", textContent: gettext("Discard"), onclick: () => saveDraft(key, null).then(() => box.remove()) });
  tools.onclick = () => first.focus();
  (first.closest(".field, .composer") ?? first).before(box);
  unfold(form);
}

// Return the drafts of a place as [key, draft], newest first.
const loadDrafts = async (place) =>
  (await listDrafts(author, place)).filter(([key]) => `${key} `.startsWith(`${place} `)).reverse();

// Put the newest draft that fits back into a form, unless something else is typed there, and offer the others.
// isRelated: whether to offer a draft that has another start. By default, that is so if both concern the same item.
export async function restore(form, isRelated = () => form.dataset.on) {
  if (!author || !fields(form).length) return;
  const place = placeOf(author, written(form)), start = startOf(form), drafts = await loadDrafts(place), openKey = openKeys.get(place);
  if (start !== startOf(form)) return;
  for (const box of form.querySelectorAll(".earlier-draft")) box.remove();
  for (const [key, draft] of drafts.filter(([key]) => key !== openKey)) {
    const isOwn = hasSameStart(form, draft), isUntouched = !listChanged(written(form)).length;
    const isTwin = findFields(form, draft).every(({ field, value }) => field?.value === value);  // browsers fill fields in too
    if (isOwn && (isTwin || (isUntouched && !isOutdated(form, draft)))) {
      deleteDraft(author, form);
      fill(form, key, draft);
    } else if (isOwn || draft.start === undefined || isRelated(draft.start)) {
      offer(form, key, draft, () => {
        fill(form, key, draft);
        restore(form, isRelated);
      });
    }
  }
}

// An update of the page may replace a form together with the drafts that it offers.
function keepOffers() {
  let offers = [];
  document.addEventListener("renewing", () => (offers = [...document.querySelectorAll(".earlier-draft")]));
  document.addEventListener("renewed", () => {
    const acts = offers.filter(({ isConnected }) => !isConnected).map((box) => box.closest("form")?.dataset.act);
    for (const form of document.querySelectorAll("form[data-act]")) if (acts.includes(form.dataset.act)) restore(form);
  });
}

// Delete the drafts of texts in the outbox. They remain if a page is closed at the moment in which it stores a press.
async function deleteQueued(owner, queued) {
  for (const [, { text }] of queued.filter(([, item]) => item.text)) {
    for (const [key, draft] of await loadDrafts(placeOf(owner, text))) if (JSON.stringify(draft.texts) === JSON.stringify(text.texts)) await saveDraft(key, null);
  }
}

// queued: a promise of the items in the outbox.
export async function begin(owner, queued = []) {
  author = owner;
  keepOffers();
  addEventListener("input", ({ target }) => target.form && saveForm(target.form));
  const ownPrefix = PREFIX + hex(owner.publicKey), forms = [...document.querySelectorAll("form[data-act]")];
  forms.forEach(saveForm);  // someone may have typed before the page was ready
  await enqueue(async () => {
    for (const key of Object.keys(sessionStorage)) if (key.startsWith(PREFIX)) await persist(key, sessionStorage.getItem(key));
  });
  for (const [key, draft] of await listEntries(PREFIX)) {
    const isOwn = key.startsWith(ownPrefix);
    if (isOwn && owner.shut) await keepLockedDraft(owner, key, draft);  // earlier releases did not encrypt it
    if (!isOwn || owner.shut) await forget(key);
  }
  await deleteQueued(owner, await queued);
  for (const form of forms) await restore(form);
}
