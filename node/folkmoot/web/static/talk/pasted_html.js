// Turn the HTML that word processors put on the clipboard into a text with the signs that people would type.
// Nothing is inferred from looks: only what a document marks as a heading becomes one.
import { PlainText, toOneLine } from "./pasted_text.js";

const BLOCKS = "address, article, aside, blockquote, caption, dd, div, dt, figcaption, footer, h1, h2, h3, h4, h5, h6, header, hr, li, ol, p, pre, section, summary, table, td, th, ul";
const PICTURES = "img, svg, math, canvas, video, audio, object, embed, iframe";
const DIGITS = "0123456789+-", RAISED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻", LOWERED = "₀₁₂₃₄₅₆₇₈₉₊₋";
// These fonts have pictures in the place of letters, so "£ 5" would stand for "≤ 5".
const SYMBOLS = { symbol: ["£³±´¸¹»°·®m", "≤≥±×÷≠≈°•→μ"], wingdings: ["ûüýþ¨oà§", "✗✓☒☑☐☐→•"] };
const ROMAN = Object.entries({ m: 1000, cm: 900, d: 500, cd: 400, c: 100, xc: 90, l: 50, xl: 40, x: 10, ix: 9, v: 5, iv: 4, i: 1 });
const LIST_TYPES = { a: "lower-alpha", A: "upper-alpha", i: "lower-roman", I: "upper-roman" };
const MAX_SPAN = 50, MAX_LEVEL = 9;
const getCss = (element) => `;${element.getAttribute("data-css") ?? ""};`.toLowerCase().replace(/[\s"']|!\s*important/g, "");
const getValue = (css, name) => new RegExp(`;${name}:([^;]+)`).exec(css)?.[1];

// A parsed document has no window, so it runs and fetches nothing. Only strings leave this module, and never the policy.
const policy = self.trustedTypes?.createPolicy("paste", { createHTML: (html) => html });

// Parse HTML. Each element's styles move to `data-css`, since the content security policy blocks `style`. The
// strongest come first. Rules under a condition, such as those for print or narrow screens, are left out.
function parse(html) {
  const renamed = html.replace(/<[a-z][^<>]*>/gi, (tag) => tag.replace(/\sstyle\s*=/i, " data-css="));
  const page = new DOMParser().parseFromString(policy?.createHTML(renamed) ?? renamed, "text/html");
  const sheets = [...page.querySelectorAll("style")].map(({ textContent }) => textContent.replace(/<!--|\/\*[^]*?\*\//g, "")).join("");
  const rules = sheets.replace(/@[^{};]*\{(?:[^{}]|\{[^{}]*\})*\}/g, "").split("}").map((rule) => rule.split("{")).reverse();
  for (const pattern of [/^[a-z]\w*\.[a-z][\w-]*$/i, /^\.[a-z][\w-]*$/i, /^[a-z][\w-]*$/i]) {
    for (const [selectors, css] of rules) {
      const selector = selectors.split(",").filter((one) => pattern.test(one.trim())).join();
      for (const element of selector ? page.querySelectorAll(selector) : []) element.setAttribute("data-css", getCss(element) + css);
    }
  }
  for (const element of page.querySelectorAll("script, style, title, xml")) element.remove();
  return page.body;
}

function isHidden(element, css, source) {
  if (element.matches("[hidden], .msocomanchor") || css.includes("mso-element:comment") || parseFloat(getValue(css, "opacity")) === 0) return true;
  const isUndisplayed = getValue(css, "display") === "none", cell = element.parentElement.closest("td, th");
  // By itself, this hides a part of an email from Outlook only.
  if (css.includes(";mso-hide:all")) return isUndisplayed || !source.has(element.textContent);
  // Excel hides the words that do not fit into a column.
  return isUndisplayed && !(cell && source.hasCell(cell.textContent));
}

function findOmission(element, css, source) {
  if (isHidden(element, css, source)) return "hidden";
  // Google Docs gives an item the style of its sign, and repeats it on the words to which it applies.
  const isStruck = /;text-decoration(-line)?:[^;]*line-through|;text-line-through:(?!none)/.test(css) && !element.querySelector(":scope > p[role=presentation]");
  if (isStruck || element.matches("del, s, strike, .msoDel, .TrackChangeTextDeletion")) return "struck";
  return element.matches(PICTURES) ? "picture" : null;
}

// Styles beat tags: Google Docs wraps everything in a <b> whose weight is normal.
function inheritStyle(outer, element, css) {
  const get = (name) => getValue(css, name), weight = get("font-weight"), slant = get("font-style");
  const size = get("font(?:-size)?") ?? element.getAttribute("size") ?? "inherit", visibility = get("visibility") ?? "inherit";
  return {
    // Emails give their frames a font size of 0, and each paragraph its own.
    hasNoSize: parseFloat(size) === 0 || (outer.hasNoSize && /^([\d.]+(em|%)|inherit|smaller|larger)/.test(size)),
    isInvisible: visibility === "inherit" ? outer.isInvisible : /hidden|collapse/.test(visibility),
    hasSigns: outer.hasSigns,
    bold: weight ? /bold|[6-9]00/.test(weight) : outer.bold || element.matches("b, strong, th, thead"),
    italic: slant ? slant === "italic" : outer.italic || element.matches("i, em"),
    digits: { sup: RAISED, sub: LOWERED }[(get("vertical-align") ?? element.localName).slice(0, 3)] ?? outer.digits,
    font: get("font-family") ?? element.getAttribute("face")?.toLowerCase() ?? outer.font,
    keepsLines: outer.keepsLines || element.matches("pre") || /;white-space:pre/.test(css),
    heading: Number(/^h(\d)$/.exec(element.localName)?.[1] ?? element.matches(".MsoTitle, [role=heading]")) || outer.heading,
    level: (outer.level ?? 0) + Number(element.matches("ol, ul")),
    list: element.matches("ol, ul") ? { element, next: element.start } : outer.list,
  };
}

function spell(text, { digits, font, keepsLines }) {
  const [codes, pictures] = SYMBOLS[/^(symbol|wingdings)/.exec(font)?.[0]] ?? [];
  if (codes) text = text.replace(/[a-z\xa1-\xff\uf000-\uf0ff]/gi, (code) => pictures[codes.indexOf(String.fromCharCode(code.charCodeAt(0) & 0xff))] ?? "\ufffd");
  if (digits) text = text.replace(/[\d+-]/g, (digit) => digits[DIGITS.indexOf(digit)]);
  return keepsLines ? text : text.replace(/[\r\n]/g, " ");
}

function formatNumber(number, type) {
  if (number < 1 || number > 3999 || !/alpha|latin|roman/.test(type)) return String(number);
  let letters = "";
  if (type.endsWith("roman")) for (const [sign, value] of ROMAN) for (; number >= value; number -= value) letters += sign;
  else letters = String.fromCharCode(97 + ((number - 1) % 26)).repeat(Math.ceil(number / 26));
  return type.startsWith("upper") ? letters.toUpperCase() : letters;
}

// Return the sign of the next item of a list. Numbers are written out, since other paragraphs may refer to them.
function countItem(item, list) {
  if (item.hasAttribute("aria-checked")) return item.getAttribute("aria-checked") === "true" ? "• ☑" : "• ☐";
  if (!list?.element.matches("ol")) return "•";
  const number = item.hasAttribute("value") ? item.value : list.next;
  const type = /list-style-type:([a-z-]+)/.exec(getCss(item) + getCss(list.element))?.[1] ?? LIST_TYPES[list.element.type];
  list.next = number + 1;
  return `${formatNumber(number, type)}.`;
}

// Join pieces of text, with asterisks around emphasised words. Inside a word or a number, readers would see them.
function joinRuns(runs) {
  return runs.map(({ text, mark }, index) => {
    const words = text.trim(), [before, after] = words ? text.split(words) : [];
    const neighbours = ((runs[index - 1]?.text ?? "") + before).slice(-1) + (after + (runs[index + 1]?.text ?? "")).slice(0, 1);
    return /^\p{L}[^*\n]+$/u.test(words) && !/[\p{L}\p{M}\p{N}_*]/u.test(neighbours) ? before + mark + words + mark + after : text;
  }).join("");
}

// Collects the paragraphs of an element as {text, plain, sign, heading}, and adds to `notes` what is left out.
// source: the clipboard's `PlainText`.
class Reader {
  constructor(element, style, { notes, source }) {
    // pieces: the present paragraph as the HTML spells it, as {text, kind}. Those with a kind are left out.
    Object.assign(this, { notes, source, blocks: [], runs: [], pieces: [], sign: "" });
    this.read(element, style);
    this.endBlock(style);
  }

  write(text, { bold, italic } = {}) {
    const mark = bold ? "**" : italic ? "*" : "", last = this.runs[this.runs.length - 1];
    if (last?.mark === mark) last.text += text;
    else this.runs.push({ text, mark });
  }

  omit(kind, text) {
    if (kind !== "picture") this.pieces.push({ kind, text: text.replace(/\s/g, " ") });
    if (text.trim() || kind === "picture") this.notes.push({ kind, text: toOneLine(text) });
  }

  readText(text, style) {
    if (text.trim() && (style.hasNoSize || style.isInvisible)) return this.omit("hidden", text);
    this.pieces.push({ text: style.keepsLines ? text : text.replace(/\s/g, " ") });
    this.write(spell(text, style), style);
  }

  // Find the present paragraph in the plain text, which may or may not have the words that are left out here.
  findInSource(mayHaveLabel) {
    const pieces = this.pieces.splice(0), join = (kinds) => pieces.filter(({ kind }) => !kinds.includes(kind)).map(({ text }) => text).join("").trim().split("\n");
    const wordings = [[], ["hidden"], ["struck"], ["hidden", "struck"]].map(join), [first, ...rest] = wordings[0];
    const found = first ? this.source.takeLine(wordings.map(([line]) => line), mayHaveLabel) : {};
    for (const line of rest) this.source.takeLine([line], false);
    return found;
  }

  endBlock({ heading, list, level }) {
    const { line, wording, label = "" } = this.findInSource(this.sign || heading);
    const runs = this.runs.splice(0), isCounted = this.sign && list?.element.matches("ol");
    if (!runs.some(({ text }) => text.trim())) return;
    // LibreOffice's HTML has no space between a heading's number and its words.
    const gap = line && !label ? line.split("").findIndex((letter, index) => letter !== wording[index]) : -1, first = runs.find(({ text }) => text.trim());
    if (line?.[gap] === " ") first.text = first.text.trimStart().replace(line.slice(0, gap), "$& ");
    // Where the HTML asks for letters, a plain "1." may only be a program's way of writing any list.
    const isNumber = /[\p{L}\p{N}]/u.test(label) && label !== "o" && !(/^\d+\.$/.test(label) && /\p{L}/u.test(this.sign));
    if (isNumber && (list || !this.sign)) this.setSign(label, level);
    else if (isCounted) this.notes.push({ kind: "numbers", text: "" });
    const tidy = (text) => text.trim().split("\n").map(toOneLine).join("\n");
    this.blocks.push({ text: tidy(joinRuns(runs)), plain: tidy(runs.map(({ text }) => text).join("")), sign: this.sign, heading });
    this.sign = "";
  }

  setSign(sign, level) {
    this.sign = `${"  ".repeat(Math.min(Math.max(level, 1), MAX_LEVEL) - 1)}${sign} `;
  }

  read(node, outer) {
    if (node.nodeType === Node.TEXT_NODE) return this.readText(node.data, outer);
    if (node.nodeType !== Node.ELEMENT_NODE) return;
    const css = getCss(node), kind = findOmission(node, css, this.source), style = inheritStyle(outer, node, css), isBlock = node.matches(BLOCKS);
    if (isBlock) this.endBlock(outer);
    if (node.matches("li") && kind !== "hidden") this.setSign(countItem(node, style.list), Number(node.getAttribute("data-aria-level")) || style.level);
    if (kind) this.omit(kind, node.getAttribute("alt") ?? node.textContent);
    else if (css.includes("mso-list:ignore")) {
      // Word has no lists: a paragraph begins with its sign, which may be a letter in a font of pictures.
      const sign = toOneLine(spell(node.textContent, style)), level = /level(\d)/.exec(getCss(node.closest(BLOCKS) ?? node))?.[1] ?? 1;
      this.setSign(/[✗✓☒☑]/.test(sign) ? `• ${sign}` : /^(o|[^\p{L}\p{N}]?)$/u.test(sign) ? "•" : sign, level);
    } else if (node.matches("br")) this.readText("\n", { keepsLines: true });
    else if (node.matches("table") && [...node.rows].some(({ cells }) => cells.length > 1)) this.readTable(node, style);
    else for (const child of node.childNodes) this.read(child, style);
    const address = node.matches("a") && !kind && /^https?:\/\/(\S+?)\/?$/.exec(node.getAttribute("href"));
    if (address && style.hasSigns && !node.textContent.includes(address[1])) this.write(` (${address[0]})`);
    if (isBlock) this.endBlock(style);
    if (node.matches("li") || /mso-list:l\d/.test(css)) this.sign = "";  // all of the item may have been left out
  }

  // Return a table's cells by row and column, as {text, isHeading}. A merged cell is in every place that it covers.
  readGrid(table, style) {
    const grid = [...table.rows].map(() => []);
    for (const [index, row] of [...table.rows].entries()) {
      const kind = findOmission(row, getCss(row), this.source) ?? findOmission(row.parentNode, getCss(row.parentNode), this.source);
      if (kind) this.notes.push({ kind, text: toOneLine(row.textContent) });
      // If the plain text has the row in one line, its cells must not be mistaken for later lines.
      const source = this.source.takeLine([row.textContent], false).line ? this.source.withoutLines() : this.source;
      const rowStyle = [row.parentNode, row].reduce((outer, element) => inheritStyle(outer, element, getCss(element)), style);
      let column = 0;
      for (const element of kind ? [] : row.cells) {
        const { blocks } = new Reader(element, rowStyle, { notes: this.notes, source });
        const cell = { text: toOneLine(blocks.map(({ sign, plain }) => sign + plain).join(" / ")), isHeading: element.matches("th:not([scope=row]), thead > tr > td") };
        while (grid[index][column]) column += 1;
        for (const cells of grid.slice(index, index + (element.rowSpan || 1))) {
          for (let step = 0; step < Math.min(element.colSpan, MAX_SPAN); step += 1) cells[column + step] = cell;
        }
      }
    }
    return grid.filter((cells) => cells.some(({ text }) => text));
  }

  // Each row becomes a line. The first one names the columns only if it alone is marked as their headings,
  // apart from an empty corner.
  readTable(table, style) {
    if (table.caption) this.read(table.caption, style);
    const rows = this.readGrid(table, style), hasHeadings = (cells) => cells.every(({ text, isHeading }, column) => isHeading || (!column && !text));
    if (!style.hasSigns) return this.blocks.push(...rows.map((cells) => ({ plain: cells.map((cell, column) => (cell === cells[column - 1] ? "" : cell.text)).join("\t"), sign: "" })));
    const isNamed = rows.length > 1 && rows.every((cells, index) => hasHeadings(cells) === !index && cells.length === rows[0].length);
    const names = isNamed ? rows.shift() : [];
    for (const cells of rows) {
      const named = [...new Set(cells)].filter(Boolean).map((cell) => {
        const name = [...new Set(names.filter(({ text }, column) => text && cells[column] === cell))].map(({ text }) => text.replace(/:$/, "")).join(" / ");
        return (name && `${name}: `) + (cell.text || "–");
      });
      this.blocks.push({ text: named.join("; "), plain: named.join("; "), sign: "• " });
    }
    this.notes.push({ kind: "table", text: "" });
  }
}

// Return {text, notes}. A note is {kind, text}: `hidden`, `struck` or `picture` for what was left out, `missing` for a
// line with words that only the plain text has, `table` for a table that became a list, and `numbers` if items were
// numbered here, since HTML does not have forms like "1.1".
// hasSigns: false for bare lines, with tabs between cells.
export function convertHtml(html, plainText = "", hasSigns = true) {
  const body = parse(html), source = new PlainText(plainText), { blocks, notes } = new Reader(body, { hasSigns }, { notes: [], source });
  const known = [body.textContent, ...blocks.map(({ sign, text, plain }) => sign + (text ?? plain)), ...notes.map(({ text }) => text)].join("");
  if (blocks.length) notes.push(...source.listMissing(known).map((text) => ({ kind: "missing", text })));
  const lines = blocks.map(({ text, plain, sign, heading }, index) => {
    const next = blocks[index + 1];
    if (!hasSigns) return `${sign.replace(/^ *(• )?/, "")}${plain}\n`;
    if (heading) return `${"#".repeat(Math.min(heading, 3))} ${sign.trimStart()}${toOneLine(plain)}\n`;
    return sign + text + (next?.sign && !next.heading && (sign || plain.endsWith(":")) ? "\n" : "\n\n");
  });
  return { text: lines.join("").trimEnd(), notes };
}
