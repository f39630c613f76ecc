// @ts-check
// Say what differs between two versions of a page, in the page's own words.
import { formatList, gettext } from "../base/phone_words.js";

const LINES = "p, li, tr, dt, dd, h1, h2, h3, summary, legend, label, option, textarea";
const BLOCKS = "li, tr, h2, h3, label, select, details";  // an element with these is more than a line
const UNRELATED = "[hidden], [role=status], .gone-from-sight, .poster, .discussion";
const MAX_LINES = 4, MAX_CHARACTERS = 140;

/** Return the words of an element, with spaces between its cells. @param {Node} node @returns {string} */
function readWords(node) {
  if (!(node instanceof Element)) return node.nodeType === Node.TEXT_NODE ? node.textContent ?? "" : "";
  if (node.matches("[aria-hidden=true], button")) return "";
  const words = [...node.childNodes].map(readWords).join("");
  return node.matches("a, bdi, q, time") ? words : ` ${words} `;
}

/**
 * Return the lines of a part of a page.
 * @param {Element} part
 * @param {boolean} hasLiveParts whether to include those of the live parts within it
 */
export function listLines(part, hasLiveParts = false) {
  /** @param {Element} line */
  const isOwn = (line) => hasLiveParts || line.closest("[data-live]") === part.closest("[data-live]");
  /** @param {Element | null | undefined} element */
  const isLine = (element) => Boolean(element) && !element?.querySelector(BLOCKS);
  const lines = [...part.querySelectorAll(LINES)].filter((line) => isLine(line) && !isLine(line.parentElement?.closest(LINES)) && !line.closest(UNRELATED) && isOwn(line));
  return lines.map((line) => readWords(line).replace(/\s+/g, " ").replace(/ (?=[.,])/g, "").trim()).filter(Boolean);
}

/** Return the lines that `others` lacks. @param {string[]} lines @param {string[]} others */
function subtract(lines, others) {
  const known = new Set(others);
  return [...new Set(lines)].filter((line) => !known.has(line));
}

/** @param {string[]} lines */
function quote(lines) {
  const shorten = (/** @type {string[]} */ characters) => characters.slice(0, MAX_CHARACTERS).join("") + (characters.length > MAX_CHARACTERS ? "…" : "");
  const quoted = lines.slice(0, MAX_LINES).map((line) => gettext("“%(text)s”", { text: shorten([...line]) }));
  return formatList(lines.length > MAX_LINES ? [...quoted, gettext("more")] : quoted);
}

/**
 * Return sentences that name what is new, and what is gone if the new lines cannot have replaced it all.
 * @param {string[]} before @param {string[]} after
 */
export function describeChanges(before, after) {
  const added = subtract(after, before);
  const removed = subtract(before, after);
  const sentences = [];
  if (added.length) sentences.push(gettext("The page now says %(lines)s.", { lines: quote(added) }));
  if (removed.length > added.length) sentences.push(gettext("It no longer says %(lines)s.", { lines: quote(removed) }));
  return sentences;
}
