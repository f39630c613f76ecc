// @ts-check
// Word a charter from the table that node/folkmoot/views/messages/motions/charter_sentences.py describes.
import { revealMarks } from "../base/direction_marks.js";
import { formatList, gettext, gettext as translate, ngettext as translatePlural } from "../base/phone_words.js";
import TABLE from "../../../views/messages/motions/charter_sentences.json" with { type: "json" };

const VERSION = /^folkmoot\/(\d+)$/, UNQUOTABLE = /[\x00-\x1f\x7f-\x9f"“”„«»⟨\u2028-\u202e\u2066-\u2069]/g;
const DAY = 86400, HOUR = 3600;
const fail = () => { throw new TypeError("The charter cannot be put into words."); };
/** @param {number} value */
const whole = (value) => (Number.isSafeInteger(value) && value >= 0 ? value : fail());
/** @param {string} char */
const reveal = (char) => `⟨U+${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}⟩`;
/** @param {string} text */
export const quote = (text) => gettext("“%(text)s”", { text: revealMarks(text.replace(UNQUOTABLE, reveal)) });

// Yield [field, the name of its majority or class, value].
/** @param {Record<string, any>} part @returns {Generator<[string, string, unknown]>} */
function* walk(part, prefix = "", name = "") {
  for (const [key, value] of Object.entries(part)) {
    const field = key.includes(".") ? fail() : prefix + key;
    if (field === "rules") {
      yield [field, "", Math.max(...[...value].map((one) => Number(VERSION.exec(one)?.[1] ?? -1)))];
      for (const one of new Set(value)) if (!VERSION.test(one)) yield [`rules.${one}`, "", true];
    } else if (field === "assembly.majorities") for (const [label, settings] of value) yield* walk(settings, `${field}.*.`, label);
    else if (field === "ballots.classes.of") for (const { name: label, ...group } of value) yield* walk({ members: [], ...group }, `${field}.*.`, label);
    else if (typeof value === "object" && !Array.isArray(value)) yield* walk(value, `${field}.`, name);
    else yield [field, name, value];
  }
}

/** @param {number} amount @param {[number, string, string][]} units */
function formatAmount(amount, units) {
  const parts = [];
  for (const [size, one, many] of units) {
    const number = Math.floor(whole(amount) / size);
    amount %= size;
    if (number || (size === 1 && !parts.length)) parts.push(translatePlural(one, many, number, { number }));
  }
  return formatList(parts);
}

/** @param {any} table @param {Record<string, string | [string, string]>} row @param {string} name @param {any} value @param {(id: string) => string} nameOf */
function word({ shares, units }, row, name, value, nameOf) {
  const text = row[JSON.stringify(value)] ?? row["*"] ?? fail();
  if (Array.isArray(text)) return translatePlural(...text, whole(value), { number: value });
  /** @param {any[]} threshold */
  const share = ([sort, a, b]) => translate(shares[`${sort} ${a} ${b}`] ?? shares[sort] ?? fail(), { a: whole(a), b: whole(b) });
  /** @type {Record<string, () => unknown>} */
  const formats = {
    name: () => quote(name),
    text: () => quote(value),
    number: () => whole(value),
    share: () => share(value),
    part: () => share(["at_least", ...value]),
    time: () => formatAmount(value, units.time),
    notice: () => (value % DAY === DAY - HOUR ? formatAmount(value + HOUR, units.calendar) : formatAmount(value, units.time)),
    bytes: () => formatAmount(value, units.bytes),
    council: () => quote(nameOf(value)),
    people: () => formatList(value.map((/** @type {string} */ one) => quote(nameOf(one)))),
  };
  return translate(text, Object.fromEntries([...text.matchAll(/%\((\w+)\)s/g)].map(([, kind]) => [kind, formats[kind]()])));
}

// The share for admissions only holds in a vote where one teller could cheat.
/** @param {Record<string, any>} charter */
function isAdmissionEasierByVote({ thresholds, tellers }) {
  const share = thresholds?.admission;
  return Array.isArray(share) && 2 * share[1] > share[2] && !["1", "3-absence"].includes(tellers);
}

// Return {field, name, value, sentence} for each rule, in reading order. Throws a TypeError if a field or value has no words.
/** @param {Record<string, any>} charter @param {(id: string) => string} nameOf */
export function wordCharter(charter, nameOf = (id) => id) {
  const rows = new Map(Object.values(TABLE.sections).flatMap(Object.entries));
  const values = [...walk(charter)].filter(([field, , value]) => Reflect.get(TABLE.unsaid, field) !== value);
  if (values.some(([field]) => !rows.has(field))) fail();
  return [...rows].flatMap(([field, row]) => {
    if (charter.ballots?.classes) row = { ...row, ...Reflect.get(TABLE["with classes"], field) };
    if (field === "thresholds.admission" && isAdmissionEasierByVote(charter)) row = TABLE["with several tellers"][field];
    const found = values.filter(([one]) => one === field);
    if (!found.length && row.null) found.push([field, "", null]);
    return found.map(([, name, value]) => ({ field, name, value, sentence: word(TABLE, row, name, value, nameOf) }));
  });
}
