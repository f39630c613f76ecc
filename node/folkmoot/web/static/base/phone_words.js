// @ts-check
// Translate the sentences that scripts write. They do not come from the page, whose texts a server could
// change: the translations are at the start of the page's script (node/folkmoot/formats/i18n/script_texts.py). Without them, all
// is English.
// Write each text as one double-quoted string in the call itself, so that it is found.
/** @type {{ language: string, isRightToLeft?: boolean, texts: Record<string, string>, plurals: Record<string, [string, ...string[]]> }} */
const WORDS = Reflect.get(globalThis, Symbol.for("words")) ?? { language: "en", texts: {}, plurals: {} };
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/, LEFT_TO_RIGHT = /(?![\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc])\p{L}/u;

export const language = WORDS.language;

/** Keep a value in the other writing direction from reordering the words around it. @param {unknown} value */
export const isolate = (value) => ((WORDS.isRightToLeft ? LEFT_TO_RIGHT : RIGHT_TO_LEFT).test(`${value}`) ? `\u2068${value}\u2069` : `${value}`);

/**
 * Turn `de Ana` into `d’Ana`, as node/folkmoot/formats/i18n/french.py does.
 * @param {string} text
 * @param {Record<string, unknown>} values
 */
const elideVowels = (text, values) => text.replace(/(^|\P{L})([Dd]|[Qq]u|[Jj]usqu)e (?=%\((\w+)\)s)/gu,
  (whole, before, word, name) => (/^[aeiouœ]/i.test(`${values[name] ?? ""}`.normalize("NFKD")) ? `${before}${word}’` : whole));

/** @param {string} text @param {Record<string, unknown>} values */
function fillIn(text, values) {
  const filled = (language === "fr" ? elideVowels(text, values) : text).replace(/%\((\w+)\)[sd]|{(\w+)}|%%/g,
    (whole, name, braced) => (whole === "%%" ? "%" : (name ?? braced) in values ? isolate(values[name ?? braced]) : whole));
  return filled.startsWith("\u2068") ? `${WORDS.isRightToLeft ? "\u200f" : "\u200e"}${filled}` : filled;
}

/** Translate a text. `values` replace its placeholders. @param {string} text @param {Record<string, unknown>} values */
export const gettext = (text, values = {}) => fillIn(WORDS.texts[text] ?? text, values);

/**
 * Translate a text that depends on a number, which replaces the placeholder `num`.
 * @param {string} one @param {string} many @param {number | bigint} number @param {Record<string, unknown>} values
 */
export function ngettext(one, many, number, values = {}) {
  const count = Number(number), [choices, ...forms] = WORDS.plurals[one] ?? [""];
  const form = forms[Number(choices[count < 100 ? count : 100 + (count % 100)])] ?? (count === 1 ? one : many);
  return fillIn(form, { num: number, ...values });
}

/** Join names as in "Ada, Ben and Cleo". @param {string[]} names */
export const formatList = (names) =>
  // With the names themselves, browsers would adapt the Spanish "y" to them, which the server does not do.
  new Intl.ListFormat(language === "en" ? "en-GB" : language).format(names.map((_, index) => `{${index}}`)).replace(/{(\d+)}/g, (_, index) => isolate(names[index]));
