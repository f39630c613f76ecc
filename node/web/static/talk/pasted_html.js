// Turn the HTML that word processors put on the clipboard into a text with the signs that people would type.
const BLOCKS = "address, article, aside, blockquote, caption, dd, div, dt, figcaption, footer, h1, h2, h3, h4, h5, h6, header, hr, li, ol, p, pre, section, summary, table, td, th, ul";
const PICTURES = "img, svg, math, canvas, video, audio, object, embed, iframe";
const HIDDEN = /display:none|visibility:hidden|mso-hide:all|mso-element:comment|;(opacity|font-size):0[a-z]*;/;
const DIGITS = "0123456789+-", RAISED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻", LOWERED = "₀₁₂₃₄₅₆₇₈₉₊₋";
// These fonts have pictures in the place of letters, so "£ 5" would stand for "≤ 5".
const SYMBOLS = { symbol: ["£³±´¸¹»°·®m", "≤≥±×÷≠≈°•→μ"], wingdings: ["ûüýþ¨oà§", "✗✓☒☑☐☐→•"] };
const ROMAN = Object.entries({ m: 1000, cm: 900, d: 500, cd: 400, c: 100, xc: 90, l: 50, xl: 40, x: 10, ix: 9, v: 5, iv: 4, i: 1 });
const LIST_TYPES = { a: "lower-alpha", A: "upper-alpha", i: "lower-roman", I: "upper-roman" };
const MAX_SPAN = 50, MAX_LEVEL = 9;
const toOneLine = (text) => text.trim().replace(/\s+/g, " ");
const getCss = (element) => `;${element.getAttribute("data-css") ?? ""};`.toLowerCase().replace(/[\s"']/g, "");

// A parsed document has no window, so it runs and fetches nothing. Only strings leave this module, and never the policy.
const policy = self.trustedTypes?.createPolicy("paste", { createHTML: (html) => html });

// Parse HTML. Each element's styles move to `data-css`, since the content security policy blocks `style`.
function parse(html) {
  const renamed = html.replace(/<[a-z][^<>]*>/gi, (tag) => tag.replace(/\sstyle\s*=/i, " data-css="));
  const page = new DOMParser().parseFromString(policy?.createHTML(renamed) ?? renamed, "text/html");
  const sheets = [...page.querySelectorAll("style")].map(({ textContent }) => textContent.replace(/<!--|\/\*[^]*?\*\//g, "")).join("");
  for (const [selectors, css] of sheets.split("}").map((rule) => rule.split("{"))) {
    for (const selector of selectors.split(",").filter((one) => /^([a-z]\w*)?\.?[a-z][\w-]*$/i.test(one.trim()))) {
      for (const element of page.querySelectorAll(selector)) element.setAttribute("data-css", getCss(element) + css);
    }
  }
  for (const element of page.querySelectorAll("script, style, title, xml")) element.remove();
  return page.body;
}

function findOmission(element, css) {
  if (element.matches("[hidden], .msocomanchor") || HIDDEN.test(css)) return "hidden";
  // Google Docs gives an item the style of its sign, and repeats it on the words to which it applies.
  const isStruck = css.includes("line-through") && !element.querySelector(":scope > p[role=presentation]");
  if (isStruck || element.matches("del, s, strike, .msoDel, .TrackChangeTextDeletion")) return "struck";
  return element.matches(PICTURES) ? "picture" : null;
}

// Styles beat tags: Google Docs wraps everything in a <b> whose weight is normal.
function inheritStyle(outer, element, css) {
  const get = (name) => new RegExp(`;${name}:([^;]+)`).exec(css)?.[1], weight = get("font-weight"), slant = get("font-style");
  return {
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

// Collects the paragraphs of an element as {text, plain, sign, heading, isBold}, and adds to `notes` what is left out.
class Reader {
  constructor(element, style, notes) {
    Object.assign(this, { notes, blocks: [], runs: [], sign: "" });
    this.read(element, style);
    this.endBlock(style);
  }

  write(text, { bold, italic } = {}) {
    const mark = bold ? "**" : italic ? "*" : "", last = this.runs[this.runs.length - 1];
    if (last?.mark === mark) last.text += text;
    else this.runs.push({ text, mark });
  }

  endBlock({ heading }) {
    const runs = this.runs.splice(0), plain = toOneLine(runs.map(({ text }) => text).join(""));
    if (!plain) return;
    const isBold = runs.every(({ text, mark }) => mark === "**" || !text.trim());
    this.blocks.push({ text: joinRuns(runs).trim().split("\n").map(toOneLine).join("\n"), plain, sign: this.sign, heading, isBold });
    this.sign = "";
  }

  setSign(sign, level) {
    this.sign = `${"  ".repeat(Math.min(Math.max(level, 1), MAX_LEVEL) - 1)}${sign} `;
  }

  read(node, outer) {
    if (node.nodeType === Node.TEXT_NODE) return this.write(spell(node.data, outer), outer);
    if (node.nodeType !== Node.ELEMENT_NODE) return;
    const css = getCss(node), kind = findOmission(node, css), style = inheritStyle(outer, node, css), isBlock = node.matches(BLOCKS);
    if (isBlock) this.endBlock(outer);
    if (node.matches("li") && kind !== "hidden") this.setSign(countItem(node, style.list), Number(node.getAttribute("data-aria-level")) || style.level);
    if (kind) {
      const text = toOneLine(node.getAttribute("alt") ?? node.textContent);
      if (text || kind === "picture") this.notes.push({ kind, text });
    } else if (css.includes("mso-list:ignore")) {
      // Word has no lists: a paragraph begins with its sign, which may be a letter in a font of pictures.
      const sign = toOneLine(spell(node.textContent, style)), level = /level(\d)/.exec(getCss(node.closest(BLOCKS) ?? node))?.[1] ?? 1;
      this.setSign(/[✗✓☒☑]/.test(sign) ? `• ${sign}` : /^(o|[^\p{L}\p{N}]?)$/u.test(sign) ? "•" : sign, level);
    } else if (node.matches("br")) this.write("\n");
    else if (node.matches("table") && [...node.rows].some(({ cells }) => cells.length > 1)) this.readTable(node, style);
    else for (const child of node.childNodes) this.read(child, style);
    const address = node.matches("a") && !kind && /^https?:\/\/(\S+?)\/?$/.exec(node.getAttribute("href"));
    if (address && !node.textContent.includes(address[1])) this.write(` (${address[0]})`);
    if (isBlock) this.endBlock(style);
    if (node.matches("li") || /mso-list:l\d/.test(css)) this.sign = "";  // all of the item may have been left out
  }

  // Return a table's cells by row and column, as {text, isBold}. A merged cell is in every place that it covers.
  readGrid(table, style) {
    const grid = [...table.rows].map(() => []);
    for (const [index, row] of [...table.rows].entries()) {
      const kind = findOmission(row, getCss(row)) ?? findOmission(row.parentNode, getCss(row.parentNode));
      if (kind) this.notes.push({ kind, text: toOneLine(row.textContent) });
      let column = 0;
      for (const element of kind ? [] : row.cells) {
        const { blocks } = new Reader(element, inheritStyle(style, row.parentNode, getCss(row)), this.notes);
        const cell = { text: toOneLine(blocks.map(({ sign, plain }) => sign + plain).join(" / ")), isBold: blocks.every(({ isBold }) => isBold) };
        while (grid[index][column]) column += 1;
        for (const cells of grid.slice(index, index + (element.rowSpan || 1))) {
          for (let step = 0; step < Math.min(element.colSpan, MAX_SPAN); step += 1) cells[column + step] = cell;
        }
      }
    }
    return grid.filter((cells) => cells.some(({ text }) => text));
  }

  // The first row names the columns if it is bold, or if it alone has no numbers. Otherwise it may be data.
  readTable(table, style) {
    if (table.caption) this.read(table.caption, style);
    const rows = this.readGrid(table, style), hasNumber = (cells) => cells.some(({ text }) => /\p{Nd}/u.test(text));
    const isNamed = rows.length > 1 && (rows[0].every(({ isBold }) => isBold) || rows.every((cells, index) => hasNumber(cells) === index > 0));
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

// Return {text, notes}. A note is {kind, text}: `hidden`, `struck` or `picture` for what was left out, `table` for a
// table that became a list, and `numbers` if items were numbered here, since the clipboard does not have forms like "1.1".
export function convertHtml(html) {
  const body = parse(html), { blocks, notes } = new Reader(body, {}, []);
  if (body.querySelector("ol")) notes.push({ kind: "numbers", text: "" });
  const lines = blocks.map(({ text, plain, sign, heading, isBold }, index) => {
    // Many people make a heading by setting a short line in bold.
    const next = blocks[index + 1], level = heading || Number(Boolean(isBold && !sign && next && /^(?!\p{Ll}).{0,60}[\p{L}\p{M}]$/u.test(plain)));
    if (level) return `${"#".repeat(Math.min(level, 3))} ${sign.trimStart()}${plain}\n`;
    return sign + text + (next?.sign && !next.heading && (sign || plain.endsWith(":")) ? "\n" : "\n\n");
  });
  return { text: lines.join("").trimEnd(), notes };
}
