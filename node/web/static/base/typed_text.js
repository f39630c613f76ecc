// @ts-check
// Read the lines and lists that people type or paste.
const BULLET = /^(?:[-–—](?: |$|(?=\p{L}))|\*(?: |$)|[•◦‣⁃▪▫■□●○◆➢·・☐\uf020-\uf0ff] ?)(?:\[[ xX]?\] )?/u;
// "A. Smith" is a name, so a capital needs a bracket.
const COUNTER = /^\(?([0-9٠-٩]{1,2}(?=[.)])|[a-z](?=[.)])|[A-Z](?=\)))[.)](?: |(?=\p{Lu}))/u;

/** @type {(text: string) => string} */
export const oneLine = (text) => text.trim().replace(/\s+/g, " ");

/** @type {(line: string) => number} */
const readCounter = (line) => {
  const counter = COUNTER.exec(line)?.[1] ?? "";
  if (/[a-z]/i.test(counter)) return parseInt(counter, 36) - 9;
  return Number([...counter].map((digit) => digit.charCodeAt(0) & 15).join(""));
};

// Return the entries of a list with one on each line, without the bullets or the numbering that the whole list has.
/** @type {(text: string) => string[]} */
export function splitList(text) {
  const lines = text.split(/[\r\n\u2028]/).map(oneLine).filter(Boolean);
  // A selection often begins after the first bullet.
  if (lines.slice(lines.length > 2 ? 1 : 0).every((line) => BULLET.test(line))) return lines.map((line) => line.replace(BULLET, "")).filter(Boolean);
  // Dates such as "1. Mai" and "8. Mai" do not count up, and "1. Stock" and "2. Stock" differ only in their numbers.
  const entries = lines.map((line) => line.replace(COUNTER, ""));
  const isNumbered = lines.length > 1 && lines.every((line, index) => readCounter(line) === index + 1);
  return isNumbered && new Set(entries).size === entries.length ? entries : lines;
}
