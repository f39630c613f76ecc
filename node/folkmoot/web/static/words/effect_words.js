// Word the effect of a motion or a ballot from signed records. Pages load this as a part, when they first need it.
import { EffectFormats, computeCode } from "./effect_formats.js";
import { fillTable, wordSentence } from "./effect_table.js";
import { unhex } from "../base/ids.js";
import { readTierEffect } from "./operation_words.js";
import { gettext } from "../base/phone_words.js";
import { isSame } from "../proofs/proof_signatures.js";

// Return {title, rows, isReadable}. Each row is {label, before, after}, as in node/folkmoot/views/schemas/effects.py.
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

// Do as `findMainEntry` (receipt_words.js) for a step in a middle tier's ballot, or return null. A vote or an instruction
// there is only a step if it stands for the answer that this press gave to the original question.
export async function findTierEntry(records, { operation: { id, kind, body }, effect: own }, entries) {
  const isTold = kind.startsWith("motion.") && own?.kind === "instruct" && entries.length > 1;
  const ballot = isTold ? await records.findForeign(own.ballot) : ["ballot.open", "ballot.cast"].includes(kind) && (await records.find(body.ballot ?? unhex(id)));
  const effect = ballot && readTierEffect(ballot);
  if (!effect) return null;
  const main = entries.find((one) => one.operation.id !== id && one.operation.kind !== "motion.withdraw" && one.effect?.kind === "instruct" && isSame(one.effect.ballot, effect.ballot));
  const vote = main && isSame(main.effect.split, effect.split) ? "yes" : "no";
  if (isTold) return isSame(own.split, [[1, 1, vote]]) === (kind === "motion.withdraw") ? [] : [main, gettext("If enough of us agree, this binds our delegate.")];
  if (kind === "ballot.open") return [main, gettext("You also started the delegates’ vote.")];
  return body.choice === vote ? [main, gettext("This counts against the other answers.")] : [];
}
