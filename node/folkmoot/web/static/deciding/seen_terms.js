// @ts-check
// A form tells the hall which riders, check code and reasons it showed (node/folkmoot/web/seen_terms.py). If a yes would sign
// others, the member reads them beside the button, and presses again.
import { revealMarks } from "../base/direction_marks.js";
import { gettext } from "../base/phone_words.js";

// The press signed nothing, because the member has to read this error's message first.
export class Unseen extends Error {}

/** @type {Map<string, string[]>} The keys of what the last such message showed, by the subject of the press. */
const told = new Map();

/**
 * Return the keys to send, or null if neither the form nor a message has said what it shows.
 * @param {string} subject
 * @param {string} [seen] the form's `data-seen`
 */
export function listSeen(subject, seen) {
  const keys = told.get(subject);
  return keys ? [seen ?? "", ...keys].join(" ") : seen ?? null;
}

/**
 * Throw `Unseen` if the hall has left something out of its plan. If the plan still has a yes, do so only once, so that
 * no one can hold it up with ever new reasons.
 * @param {string} subject
 * @param {{unseen?: Record<string, string>, assent?: string[], effect?: object | null}} plan
 */
export function insistSeen(subject, { unseen = {}, assent = [], effect = null }) {
  const keys = Object.keys(unseen);
  const hasYes = assent.length > 0 || effect !== null;
  if (!keys.length || (hasYes && told.has(subject))) return;
  told.set(subject, keys);
  const sentences = Object.values(unseen).map((sentence) => revealMarks(sentence, document.dir));
  throw new Unseen([gettext("Read this first, and press again if you still agree."), ...sentences].join(" "));
}
