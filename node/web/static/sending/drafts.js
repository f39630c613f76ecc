// Drafts: an unfinished text stays on this phone until it is sent. It is stored only for its author, and never for a
// secret vote.
import { forget, keep, kept, names } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";

// Drafts are kept for free-text fields, but not for numbers, addresses or searches.
const PREFIX = "draft ", FIELDS = ":is(textarea, input[type=text])[data-most][dir=auto]";
const allowsDraft = ({ autocomplete, form }) => autocomplete !== "off" && form?.autocomplete !== "off" && (form?.dataset.act ?? "search") !== "search";
const fields = (form) => [...form.querySelectorAll(FIELDS)].filter(allowsDraft);
const choiceInputs = (form) => ("shape" in form.dataset ? [] : [...form.querySelectorAll("[type=radio], [type=checkbox]")]);  // votes store their own choice (ballot_choice.js)

// Return the storage key of a draft, from its author, page, form and field.
// spot: the field, or the item that is answered.
const draftKey = (owner, path, act, spot) => `${PREFIX}${hex(owner.publicKey)} ${path} ${act} ${spot}`;
const formKey = (owner, form) => draftKey(owner, location.pathname, form.dataset.act, fields(form)[0].id || form.dataset.on);

// Store drafts one after the other, in the order in which they were typed. A phone may refuse to store anything.
let queue = Promise.resolve();
const enqueue = (task) => (queue = queue.then(task).catch(() => {}));

// A page may be closed before IndexedDB has stored the last characters, or deleted a draft that was sent. Until it has,
// the draft is also kept in sessionStorage, which is written synchronously.
function saveDraft(key, draft) {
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

export const write = (owner, { path, act, spot, texts, picked = [] }) => saveDraft(draftKey(owner, path, act, spot), { texts, picked });
export const said = (owner, form) => (fields(form).length ? saveDraft(formKey(owner, form), null) : queue);

// Return the contents of a form as `write` takes them, or null if nothing is written there.
export function written(form) {
  const [first] = fields(form), texts = fields(form).map(({ name, value, defaultValue }) => [name, value, defaultValue]);
  return first ? { path: location.pathname, act: form.dataset.act, spot: first.id || form.dataset.on, texts } : null;
}

function saveForm(owner, form) {
  const texts = fields(form).filter(({ value, defaultValue }) => value !== defaultValue).map((input) => [input.name, input.value, input.defaultValue]);
  if (!texts.some(([, value]) => value.trim())) return said(owner, form);
  const picked = choiceInputs(form).filter((input) => input.checked).map((input) => [input.name, input.value]);
  return saveDraft(formKey(owner, form), { texts, picked });
}

// Put a draft back into its fields, unless the text from which it was made has changed on the page.
function fill(form, { texts, picked }) {
  const saved = texts.map(([name, value, original]) => [fields(form).find((input) => input.name === name), value, original ?? ""]);
  const unchanged = saved.filter(([field, , original]) => field && field.value === field.defaultValue && field.defaultValue === original);
  if (!unchanged.length) return;
  for (const input of choiceInputs(form)) input.checked ||= picked.some(([name, value]) => name === input.name && value === input.value);
  for (const [field, value] of unchanged) field.value = value;
  for (let fold = form.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
  unchanged[0][0].dispatchEvent(new Event("input", { bubbles: true }));
}

export async function begin(owner) {
  addEventListener("input", ({ target }) => target.form && fields(target.form).length && saveForm(owner, target.form));
  const ownPrefix = PREFIX + hex(owner.publicKey), forms = [...document.querySelectorAll("form[data-act]")].filter((form) => fields(form).length);
  // Someone may have typed before the page was ready.
  for (const form of forms) if (fields(form).some(({ value, defaultValue }) => value !== defaultValue)) saveForm(owner, form);
  await enqueue(async () => {
    for (const key of Object.keys(sessionStorage)) if (key.startsWith(PREFIX)) await persist(key, sessionStorage.getItem(key));
  });
  for (const key of await names()) if (key.startsWith(PREFIX) && !key.startsWith(ownPrefix)) await forget(key);
  for (const form of forms) {
    const draft = await kept(formKey(owner, form));
    if (draft) fill(form, draft);
  }
}
