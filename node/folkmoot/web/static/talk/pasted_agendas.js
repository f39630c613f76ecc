// @ts-check
// Remove the numbering from an agenda as it is pasted. The invitation numbers its items itself, so this goes further
// than for other lists: an agenda can have sub-items, lines without a number, and gaps in its numbering.
import { cleanList, readOrdinal, removeBullet } from "./pasted_lists.js";
import { splitList } from "../base/typed_text.js";

// The groups are a word as in "TOP 2", the number, a sub-item as in "2.1" or "2a", and the sign that ends the mark.
const NUMBER = /^((?:TOP|Top|Item|Punkt|Point|Punto|البند) ?)?\(?([0-9٠-٩]{1,2})((?:\.[0-9٠-٩]{1,2})+|[. ]?[a-z](?=[.)])|\.?[a-z])?(\.\)|[.):]|\.? ?[-–—])?(?: |(?=\p{Lu}))/u;
// "A. Smith" is a name, so a capital needs a bracket.
const LETTER = /^\(?([a-z]|[A-Z](?=\)))(?:\.\)|[.)]) /;
const ROMAN = /^\(?(?=[ivx])(x{0,2}(?:ix|iv|v?i{0,3}))[.)] /i;
// A number that is further ahead is more likely a date, as in "15. Mai".
const MAX_STEP = 5;

// Without a space, only a full stop or a bracket ends a mark: "2.Roof" has one, and "3D printer" has none.
/** @type {(line: string) => RegExpExecArray | null} */
function findNumber(line) {
  const mark = NUMBER.exec(line);
  return mark && /[ .)]$/.test(mark[0]) ? mark : null;
}

/** @type {(lines: string[]) => string[]} */
function removeNumbers(lines) {
  const marks = lines.map(findNumber);
  const signed = marks.filter((mark) => mark?.[1] || mark?.[4]);
  let highest = signed[0] ? readOrdinal(signed[0][2]) : 0;
  let countsUp = false;
  const entries = lines.map((line, index) => {
    const mark = marks[index];
    if (!mark) return line;
    const [whole, word, number, part, sign] = mark;
    const step = readOrdinal(number) - highest;
    // Without a sign, only its place tells a number from an amount, as in "3 benches" or "1.5 tonnes".
    let fits = !signed.length && step === 1;
    if (part) fits = step === 0 || (step === 1 && /^[. ]?[01١a]$/.test(part));
    else if (word || sign) fits = step <= MAX_STEP;
    if (!fits) return line;
    countsUp ||= step === 1 || Boolean(part);
    highest += Math.max(step, 0);
    return line.slice(whole.length);
  });
  const changed = entries.filter((entry, index) => entry !== lines[index]);
  const hasSubItems = lines.some((line) => LETTER.test(line));
  // "1. Stock" and "2. Stock" differ only in their numbers, and "1. Mai" and "3. Oktober" do not count up.
  return hasSubItems || new Set(changed).size > (countsUp ? 1 : 2) ? entries : lines;
}

/** @type {(lines: string[]) => string[]} */
function removeLetters(lines) {
  let previous = 0;
  return lines.map((line) => {
    const ordinal = readOrdinal(LETTER.exec(line)?.[1] ?? "");
    if (ordinal !== 1 && ordinal !== previous + 1) return line;
    previous = ordinal;
    return line.replace(LETTER, "");
  });
}

/** @type {(lines: string[]) => string[]} */
function removeRomanNumerals(lines) {
  const hasSecond = lines.some((line) => ROMAN.exec(line)?.[1].toLowerCase() === "ii");
  return hasSecond ? lines.map((line) => line.replace(ROMAN, "")) : lines;
}

// Return the items of an agenda without their numbering and bullets, or null if there is nothing to remove.
/** @type {(text: string) => string[] | null} */
export function cleanAgenda(text) {
  const lines = splitList(text);
  const items = removeRomanNumerals(removeLetters(removeNumbers(lines)));
  if (items.join("\n") === lines.join("\n")) return cleanList(text, true);
  return items.map(removeBullet).filter(Boolean);
}
