// Split a text into paragraphs, and say where each stands, as node/texts/paragraphs.py and places.py do.
const MAX_LABEL = 120, MAX_DEPTH = 6;
const SPACE = "[ \\t\\xa0\\u3000]", NUMBER = "(?:\\p{Nd}{1,3}|[a-zA-Zа-яα-ω\\u05d0-\\u05ea\\u0623-\\u064a]|[ivx]{2,5}|[IVX]{2,5})";
const SIGNS = [
  `(?:[-*+–—·]|${NUMBER}[.)]|\\(${NUMBER}\\)|\\p{Nd}{1,3}(?:\\.\\p{Nd}{1,2}){1,5}\\.?)${SPACE}`,
  "[o§Øü](?:\\t|[ \\xa0](?=[ \\xa0]))",
  `(?:[•◦‣⁃▪▫■□●○◆➢✓・･①-⑳\\uf020-\\uf0ff]|[\\p{Nd}一二三四五六七八九十]{1,3}[、．](?!\\p{Nd})|（[\\p{L}\\p{N}_]{1,2}）)${SPACE}?`,
];
const ITEM = new RegExp(`^${SPACE}*(?:${SIGNS.join("|")})(?=\\s*\\S)`, "u");
const HEADING = /^(#{1,3}[ \t])\s*(?:(?:§ ?\p{Nd}+[\p{L}\p{N}_]?\.?|(?:\p{Nd}+[.)])+\p{Nd}*)\s+)?(\S)/u;
const QUOTE = /^>[ \t](?=\s*[^\s\p{Nd}\p{No}\p{Sc}\p{Sm}])/u;
const SECTION_TITLE = /^(?:§|Art[\p{L}\p{N}_]*\.?|Section) ?\p{Nd}(?:.{0,59}[^.!?\n])?$/u;
const COLON = /[:：]$/;

// Return a paragraph's style and the sign with which it begins.
function findStyle(paragraph) {
  const [line] = paragraph.split("\n", 1), [item, heading, quote] = [ITEM, HEADING, QUOTE].map((pattern) => pattern.exec(line));
  if (item) return ["item", item[0]];
  if (heading && /(?!\p{Changes_When_Titlecased})\p{L}/u.test(heading[2])) return ["heading", heading[1]];
  return quote ? ["quote", quote[0]] : ["prose", ""];
}

const isContinued = (line, next) => !(/[.!?:;。！？：；؟।]$/.test(line.trimEnd()) || findStyle(next)[1] || HEADING.test(line) || HEADING.test(next));

function splitParagraphs(text) {
  const paragraphs = [];
  let previous = "";
  // Unlike JavaScript, Python counts U+0085 as white space, and U+FEFF as none.
  for (const line of text.replaceAll("\ufeff", "\u2064").replaceAll("\x85", "\f").split(/\r\n|[\n\r\v\u2028\u2029]/)) {
    if (line.trim()) paragraphs.push(previous.trim() && isContinued(previous, line) ? `${paragraphs.pop()}\n${line}` : line);
    previous = line;
  }
  return paragraphs;
}

function shorten(text) {
  const line = [...text.trim().replace(/\s+/g, " ")], half = MAX_LABEL / 2;
  if (line.length <= MAX_LABEL) return line.join("");
  return `${line.slice(0, half).join("").replace(/ [^ ]*$/, "")} … ${line.slice(-half).join("").replace(/^[^ ]* /, "")}`;
}

function parseParagraph(text) {
  const [style, sign] = SECTION_TITLE.test(text) ? ["heading", ""] : findStyle(text), words = text.slice(sign.length).trim();
  const level = sign.trimEnd().replace(/[\p{L}\p{No}\p{Nl}_]+/gu, "a").replace(/\p{Nd}+/gu, "1") || (style === "heading" ? "####" : "");
  return { text, style, level, words, label: shorten(style === "heading" ? words : text), name: words.replace(/^(?:\p{Nd}+\.)+\p{Nd}* /u, "") };
}

// Return those of the earlier `intros` under which a paragraph stands.
function listIntros(intros, { style, level, name }) {
  if (style === "heading") return [];
  if (style !== "item") return COLON.test(name) || intros.some((one) => one.level) ? [] : intros.slice(0, 1).filter(({ key }) => COLON.test(key));
  const indentOf = (sign) => sign.length - sign.trimStart().length;
  const end = intros.findIndex((one, depth) => depth === MAX_DEPTH || one.level === level || indentOf(one.level) > indentOf(level));
  return end < 0 ? intros : intros.slice(0, end);
}

// Return the paragraphs of a text, each with its `text` and the fields of a `Place`.
export function listParagraphs(whole) {
  const parsed = splitParagraphs(whole).map(parseParagraph), counts = new Map();
  for (const { name } of parsed) counts.set(name, (counts.get(name) ?? 0) + 1);
  const joinLabels = (parents) => parents.map(({ label }) => label).join(" › ");
  let headings = [], intros = [], after = "", unique = "";
  return parsed.map((paragraph) => {
    const { text, style, level, words, label, name } = paragraph, isHeading = style === "heading", isUnique = counts.get(name) === 1;
    if (isHeading) headings = headings.filter((one) => one.level.length < level.length);
    intros = listIntros(intros, paragraph);
    const parents = [...headings, ...intros];
    const place = { text, after, heading: joinLabels(headings), intro: joinLabels(intros), section: joinLabels(parents), key: parents.map(({ key }) => key).join("\n\n") };
    (isHeading ? headings : intros).push({ level, label, key: isUnique || (isHeading && name === words) ? name : text.trim() });
    [after, unique] = isUnique ? [label, label] : [`${unique} … ${label}`.trimStart(), unique];
    return place;
  });
}
