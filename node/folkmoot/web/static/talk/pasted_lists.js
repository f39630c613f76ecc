// @ts-check
// Remove the bullets or the numbering from a list as it is pasted. No rule can tell "1. Januar" from a numbered entry, so
// this happens in the field, with a note and a button that undoes it.
import { gettext } from "../base/phone_words.js";
import { splitList } from "../base/typed_text.js";

const BULLET = /^(?:[-–—](?: |$|(?=[\p{L}\p{N}]))|\*(?: |$)|[•◦‣⁃▪▫■□●○◆➢·・☐\uf020-\uf0ff] ?)(?:\[[ xX]?\] )?/u;
// A currency can stand between the sign and its number, as in "- € 5", "- Fr. 5" and "- CHF 5".
const SIGNED_NUMBER = /^[-–—*·][^\p{L}\p{N}]*(?:\p{Lu}{3}[^\p{L}\p{N}]*|(?:\p{L}[^\p{L}\p{N}]*){1,2})?\p{N}/u;
// "A. Smith" is a name, so a capital needs a bracket.
const COUNTER = /^\(?([0-9٠-٩]{1,2}(?=[.)])|[a-z](?=[.)])|[A-Z](?=\)))[.)](?: |(?=\p{Lu}))/u;

// Return 2 for "2", "٢" or "b", and 0 for "".
/** @type {(counter: string) => number} */
export const readOrdinal = (counter) => {
  if (/[a-z]/i.test(counter)) return parseInt(counter, 36) - 9;
  return Number([...counter].map((digit) => digit.charCodeAt(0) & 15).join(""));
};

/** @type {(line: string) => string} */
export const removeBullet = (line) => (SIGNED_NUMBER.test(line) ? line : line.replace(BULLET, ""));

/** @type {(lines: string[]) => string[]} */
function removeBullets(lines) {
  // A selection often begins after the first bullet.
  const lacksFirst = lines.length > 2 && /^[\p{L}\p{N}]/u.test(lines[0]);
  if (!lines.slice(lacksFirst ? 1 : 0).every((line) => BULLET.test(line))) return lines;
  return lines.map(removeBullet).filter(Boolean);
}

/** @type {(lines: string[]) => string[]} */
function removeNumbering(lines) {
  // Dates such as "1. Mai" and "8. Mai" do not count up, and "1. Stock" and "2. Stock" differ only in their numbers.
  const entries = lines.map((line) => line.replace(COUNTER, ""));
  const isNumbered = lines.length > 1 && lines.every((line, index) => readOrdinal(COUNTER.exec(line)?.[1] ?? "") === index + 1);
  return isNumbered && new Set(entries).size === entries.length ? entries : lines;
}

// Return the entries of a list without the bullets that the whole list has, or null if there is nothing to remove.
// isPasted: whether to remove its numbering too.
/** @type {(text: string, isPasted: boolean) => string[] | null} */
export function cleanList(text, isPasted) {
  const lines = splitList(text);
  const entries = removeBullets(isPasted ? removeNumbering(lines) : lines);
  return entries.length && entries.join("\n") !== lines.join("\n") ? entries : null;
}

// Say that a list was cleaned, and offer to undo that until one of its fields changes. Phones have no key for undoing.
// place: the element below which the note goes. It contains the fields.
/** @type {(place: HTMLElement, undo: () => void) => void} */
export function offerUndo(place, undo) {
  const button = Object.assign(document.createElement("button"), { type: "button", textContent: gettext("Put them back") });
  const note = Object.assign(document.createElement("div"), { className: "note fine cleaned-list" });
  const tools = Object.assign(document.createElement("div"), { className: "tools" });
  tools.append(button);
  note.setAttribute("role", "alert");
  note.append(gettext("The list’s bullets or numbers were removed."), tools);
  button.addEventListener("click", undo);
  place.addEventListener("input", () => note.remove(), { once: true });
  place.closest("form")?.addEventListener("reset", () => note.remove(), { once: true });
  place.after(note);
}
