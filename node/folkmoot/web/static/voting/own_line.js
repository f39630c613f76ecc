// @ts-check
// What a vote's page and an assembly share: ticks in words, and the line about a vote that waits on this phone.

// A name in a script with the opposite writing direction would reorder the text around it, so it is isolated.
const OPPOSITE_SCRIPT = document.dir === "rtl" ? /[A-Za-z\u00c0-\u058f]/ : /[\u0590-\u08ff]/;
/** @param {string} name */
export const isolate = (name) => (OPPOSITE_SCRIPT.test(name) ? `${document.dir === "rtl" ? "\u200f" : "\u200e"}\u2068${name}\u2069` : name);

/** Join the parts of a choice with the comma of the page's language. @param {string[]} parts */
export const joinParts = (parts) => parts.join(document.body.dataset.comma);

/** @param {Element} part */
const listBoxes = (part) => [...part.querySelectorAll("input")].filter((input) => input.matches(".answer > :is([type=radio], [type=checkbox])"));
/** @param {HTMLInputElement} box */
const labelOf = (box) => isolate(box.nextElementSibling?.firstChild?.textContent?.trim() ?? "");
/** Return the ticked answers in words. @param {Element} part */
export const describeTicks = (part) => joinParts(listBoxes(part).filter(({ checked }) => checked).map(labelOf));

// Tick the answers of a queued vote, of which only the words are stored. Nothing is ticked if these do not fit.
/** @type {(part: Element, words: string) => void} */
export function tickWords(part, words) {
  for (const box of listBoxes(part)) box.checked = joinParts(["", words, ""]).includes(joinParts(["", labelOf(box), ""]));
  if (describeTicks(part) !== words) for (const box of listBoxes(part)) box.checked = false;
}

/** Say in a line that a vote is not sent yet. words: empty if it is sealed. @type {(line: Element, words: string) => void} */
export function nameUnsent(line, words) {
  for (const sentence of line.querySelectorAll("b")) {
    const { named = "", sealed = "" } = sentence.dataset;
    sentence.textContent = words ? named.replace("{answer}", () => words) : sealed;
  }
}
