// Word the effect of a motion or a ballot from signed records. Pages load this as a part, when they first need it.
import { EffectFormats, computeCode } from "./effect_formats.js";
import { fillTable, wordSentence } from "./effect_table.js";
import { gettext } from "../base/phone_words.js";

// Return {title, rows, isReadable}. Each row is {label, before, after}, as in node/views/schemas/effects.py.
// records: as in effect_formats.js. question: that of the ballot which has this effect, if one does.
export async function describeEffect(effect, records, question = null) {
  const formats = new EffectFormats(effect, records, question);
  try {
    return { ...(await fillTable(effect, formats)), isReadable: formats.isReadable };
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof RangeError)) throw error;
    // A member can sign an effect of any shape.
    const what = wordSentence("unknown title", { code: await computeCode(effect) });
    return { title: gettext("Decide %(what)s", { what }), rows: [], isReadable: false };
  }
}
