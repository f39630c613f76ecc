// @ts-check
// The form that asks "Who are you?", and for that person's PIN.
import { onSubmit } from "../frame/form_submit.js";

/** @typedef {{ name: string, called: string, since?: number }} LockedKey */

// Return a key's owner. If there are several of that name, add when it was stored, or else a number.
/** @type {(key: LockedKey, all: LockedKey[]) => string} */
function labelKey(key, all) {
  const namesakes = all.filter(({ called }) => called === key.called);
  if (namesakes.length === 1) return key.called;
  const format = new Intl.DateTimeFormat(document.documentElement.lang, { dateStyle: "short", timeStyle: "medium" });
  return `${key.called} (${key.since ? format.format(key.since) : namesakes.indexOf(key) + 1})`;
}

// Show the form if there are any keys. Of those with one name, the newest comes first.
// unlock: gets the name under which the chosen key is stored, the PIN, and the form's status line.
/** @type {(form: HTMLFormElement, keys: LockedKey[], unlock: (name: string, pin: string, statusLine: HTMLElement) => Promise<unknown>) => void} */
export function offerPinForm(form, keys, unlock) {
  if (!keys.length) return;
  const sorted = [...keys].sort((a, b) => a.called.localeCompare(b.called) || (b.since ?? 0) - (a.since ?? 0));
  form.who.replaceChildren(...sorted.map((key) => new Option(labelKey(key, sorted), key.name)));
  onSubmit(form, (/** @type {HTMLElement} */ statusLine) => unlock(form.who.value, form.figures.value, statusLine));
  form.querySelector("button")?.removeAttribute("disabled");
  form.hidden = false;
}
