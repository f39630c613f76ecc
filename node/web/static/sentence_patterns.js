// Compare a sentence of a page with the phone's own, which has gaps for what only the server knows, such as the day on
// which one of two namesakes joined.
import { formatList } from "./phone_words.js";
import { limitStackedMarks } from "./text_marks.js";

// A gap is a number between two lone surrogates, which no signed text can contain.
const GAP = /\uD800(\d+)\uD801/;
const gaps = [];
function addGap(source) {
  if (!gaps.includes(source)) gaps.push(source);
  return `\uD800${gaps.indexOf(source)}\uD801`;
}

// Remove what pages may write differently: invisible characters, stacked accents, case, French elision.
const fold = (text) => limitStackedMarks(text).replace(/\[U\+[0-9A-F]{4,6}\]|\p{Cf}/gu, "").normalize("NFD").replace(/(\p{M})\p{M}+/gu, "$1")
  .toLowerCase().replace(/i\u0307/g, "i").replace(/(d|qu)’/g, "$1e ").replace(/[\s\p{Cc}]+/gu, " ");
const escapeText = (part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
const allowDigitGroups = (source) => source.replace(/\d(?=(\d{3})+(?!\d))/g, "$&[,. \u066c]?");
const toSource = (pattern) => fold(pattern).split(GAP).map((part, index) => (index % 2 ? gaps[part] : allowDigitGroups(escapeText(part)))).join("");

export const ANY_TEXT = addGap(".+");
export const ANY_NUMBER = addGap("\\d+");
export const ANY_DAY = addGap("[^()]{1,40}");
export const ANY_KEY = addGap("z6mk\\w{4}…\\w{4}");
export const oneOf = (...patterns) => addGap(`(?:${patterns.map(toSource).join("|")})`);
export const listOf = (patterns) => patterns.join(oneOf(", ", "، ", fold(formatList(["1", "2"])).slice(1, -1)));

// Return whether a whole text fits a pattern. It may end with a full stop.
export const fits = (text, pattern) => new RegExp(`^${toSource(pattern)}\\.?$`).test(fold(text).trim());
