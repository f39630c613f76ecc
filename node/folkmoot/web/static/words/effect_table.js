// Fill in the table of effects, as node/folkmoot/views/messages/motions/effect_sentences.py does and describes.
import { gettext as translate, ngettext as translatePlural } from "../base/phone_words.js";
import TABLE from "../../../views/messages/motions/effect_sentences.json" with { type: "json" };

const isKnown = (value) => value !== null && value !== undefined;
const isFilled = (value) => (Array.isArray(value) ? value.length : value);

function word(entry, values) {
  const isChoice = typeof entry === "object" && !Array.isArray(entry);
  const text = isChoice ? Object.entries(entry).find(([key]) => key === "*" || key.split(" ").every((name) => isFilled(values[name])))?.[1] : entry;
  if (!text || ![...`${text}`.matchAll(/%\((\w+)\)s/g)].every(([, name]) => isKnown(values[name]))) return null;
  return Array.isArray(text) ? translatePlural(...text, values.number, values) : translate(text, values);
}

export const wordCharterTitle = () => word(TABLE.titles.charter, {});
export const wordSentence = (key, values = {}) => word(TABLE.sentences[key], values);

// Return an effect's title and rows. Throws if its kind is unknown, or if it lacks a field for its title.
// formats: has the method `formatOwnCouncil` for the format `own_council`, and so on.
export async function fillTable(effect, formats) {
  const plan = TABLE.unsaid[effect.kind];
  const values = Object.fromEntries(await Promise.all(Object.entries(plan.values).map(async ([name, source]) => {
    const [format, ...fields] = source.split(" "), given = fields.map((field) => effect[field]);
    const method = `format_${format}`.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
    return [name, given.every(isKnown) ? await formats[method](...given) : null];
  })));
  const rows = plan.rows.flatMap((row) => (row.each ? values[row.each] ?? [] : [{}]).flatMap((item) => {
    const all = { ...values, ...item };
    const [label, before, after] = [row.label, row.before, row.after].map((name) => (name in TABLE.sentences ? wordSentence(name, all) : all[name]));
    return isKnown(after) ? [{ label: label ?? "", before: (before !== after && before) || "", after }] : [];
  }));
  const title = word(TABLE.titles[effect.kind], values);
  if (!title) throw new TypeError("The effect cannot be put into words.");
  return { title, rows };
}
