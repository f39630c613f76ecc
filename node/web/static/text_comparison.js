// Compare what was read from a page with signed texts. Nothing here needs a page.
import { limitStackedMarks } from "./text_marks.js";
import { listParagraphs } from "./text_places.js";

const INVISIBLE = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}\u2800]/gu;
const SENTENCE_END = /[.!?؟。！？।…]/;

function restoreInvisible(written, number) {
  const character = String.fromCodePoint(parseInt(number, 16));
  return character.replace(INVISIBLE, "").trim() ? written : character;
}

// Return a text without what pages show differently: invisible characters, signs for white space, Word's bullets, and
// stacked accents. Spaces remain only where they separate words or numbers.
export const flatten = (text) =>
  limitStackedMarks(text)
    .normalize("NFC")
    .replace(/\[U\+([0-9A-F]{4,5})\]/g, restoreInvisible)
    .replace(/[\p{White_Space}¶·→]/gu, " ")
    .replace(INVISIBLE, "")
    .replace(/[\uf020-\uf0ff]/g, "•")
    .replace(/(?![\u0300-\u036f])([\p{Mn}\p{Me}])\1+/gu, "$1")
    .replace(/([\p{Mn}\p{Me}]{2})[\p{Mn}\p{Me}]+/gu, "$1")
    .normalize("NFC")
    .replace(/([\p{L}\p{M}\p{N}]) +(?=[\p{L}\p{N}])|(\p{N}[.,]) +(?=\p{N})| +/gu, (_, word, number) => (word || number ? `${word ?? number} ` : ""));

export const isSameText = (shown, signed) => flatten(shown) === flatten(signed);

// Return the old and the new wording in `parts`, which are ["same" | "gone" | "new", text].
export const readSides = (parts) => ["new", "gone"].map((other) => parts.filter(([kind]) => kind !== other).map(([, text]) => text).join(""));

// Split parts where unchanged sentences were left out, and return both sides of each passage.
function listPassages(parts) {
  const passages = [[]];
  for (const [kind, text] of parts) {
    const [first, ...rest] = kind === "same" ? text.split(" … ") : [text];
    passages.at(-1).push([kind, first]);
    passages.push(...rest.map((piece) => [[kind, piece]]));
  }
  return passages.map((passage) => readSides(passage).map(flatten));
}

// Return whether replacing the passages, in their order, turns `before` into `after`.
function isExplained(before, after, passages) {
  const changed = passages.filter(([gone, added]) => gone !== added), tried = new Set();
  const skipSpace = (text, at) => (text[at] === " " ? at + 1 : at);
  function follow(index, left, right) {
    if (index === changed.length) return before.slice(left) === after.slice(right);
    const [gone, added] = changed[index];
    for (; left <= before.length && !tried.has(`${index} ${left}`); left += 1, right += 1) {
      const start = skipSpace(before, left), newStart = skipSpace(after, right), end = start + gone.length;
      if (before.startsWith(gone, start) && after.startsWith(added, newStart)) {
        tried.add(`${index} ${left}`);
        // "Pay 10" must not stand for "Pay 1000", or for "Pay 10 each day".
        const isWhole = end === before.length || SENTENCE_END.test(gone.slice(-1) + added.slice(-1) + before[end]);
        if (isWhole && follow(index + 1, skipSpace(before, end), skipSpace(after, newStart + added.length))) return true;
      }
      if (before[left] !== after[right]) break;
    }
    return false;
  }
  return passages.every(([gone]) => before.includes(gone)) && follow(0, 0, 0);
}

// Return whether `labels` name a place: its section, its section and the paragraph before, or only that if it has no section.
function isPlace(labels, { section = "", after = "" } = {}) {
  return [[section || after], [section, after]].some((names) => isSameText(labels.join(" › "), names.filter(Boolean).join(" › ")));
}

// Return whether `rows` are all the changes between two texts, and whether each names its true place. A row has:
//   spans    the paragraphs that it touches, as [start, end] in each text. Wrong ones only make the comparison fail.
//   parts    as for `readSides`
//   places   the labels of its place, or of the old and the new place if it has moved
export function areAllChanges(before, after, rows) {
  const texts = [before, after].map(listParagraphs), touched = new Map();
  for (const [number, { spans, parts, places }] of rows.entries()) {
    const sides = texts.map((paragraphs, side) => paragraphs.slice(...spans[side])), [[old], [next]] = sides;
    const isMoved = places.length > 1, isReworded = !isMoved && old && next;
    if (!isExplained(...sides.map((side) => flatten(side.map(({ text }) => text).join("\n"))), listPassages(parts))) return false;
    if (!(isMoved ? [old, next] : [next ?? old]).every((place, index) => isPlace(places[index], place))) return false;
    if (sides.flat().some((one) => touched.has(one))) return false;
    // A reworded passage has to stay in its section, and in its place among the untouched paragraphs.
    if (isReworded && sides.flat().some(({ key }) => key !== old.key)) return false;
    for (const side of sides) side.forEach((one, index) => touched.set(one, isReworded && !index ? [number] : []));
  }
  const [was, now] = texts.map((paragraphs) => JSON.stringify(paragraphs.flatMap((one) => touched.get(one) ?? [one.key, one.text])));
  return was === now;
}
