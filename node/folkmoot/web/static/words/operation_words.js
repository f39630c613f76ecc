// Read the titles, options and choices of signed operations, for receipts, results and the second opinion.
// copy: has `findOperations` and `getState` as in council_copy.js, and may have more of the `records` of receipt_words.js.
import { hex, operationText } from "../base/ids.js";
import { formatList, gettext, language } from "../base/phone_words.js";
import { isTickedElection, isTicks } from "../proofs/ticked_elections.js";
import { insist, isSame, readText } from "../proofs/proof_signatures.js";
import { findMembership, nameMember, shortenKey } from "./signed_names.js";

const recordsOf = (copy) => ({ find: async (id) => (await copy.findOperations([hex(id)]))[0] });
const squeeze = (text) => text.replace(/[\s\p{C}\ufffd]/gu, "");
export const numberNamesakes = (names) => (new Set(names.map(squeeze)).size < names.length ? names.map((name, option) => `${name} (#${option + 1})`) : names);

export const labelAnswer = (choice) => new Map([
  ["yes", gettext("Yes")], ["no", gettext("No")], ["abstain", gettext("Abstain")],
  ["agree", gettext("I agree")], ["disagree", gettext("I disagree")], ["block", gettext("I can’t live with it")],
]).get(choice);

// Return an opening with its options as members read them. Its opener can give a candidate any label, so candidates
// get the names with which they joined.
export async function withShownOptions(opening, copy) {
  const { question, effect } = opening.body;
  const names = await Promise.all((question.options ?? []).map(async (label, option) => {
    const candidate = effect?.candidates?.[option];
    if (!candidate) return effect?.candidates ? gettext("None of them") : label;
    const { person } = candidate, unnamed = person ? shortenKey(person) : `…${operationText(candidate).slice(-8)}`;
    const findName = async () => nameMember(person ? await findMembership(person, copy) : candidate, recordsOf(copy));
    return findName().catch(() => unnamed);  // the copy may be incomplete
  }));
  return { ...opening, body: { ...opening.body, question: { ...question, options: numberNamesakes(names) } } };
}

// Return the signed title of a ballot or a text, or what a motion or an assent is about. Null if the copy lacks that.
export async function findTitle(copy, id) {
  const [operation] = await copy.findOperations([id]), { title, motion, effect, replaces, call, item } = operation?.body ?? {};
  const [agenda] = call ? await copy.findOperations([hex(call)]) : [];
  if (agenda) return readText(agenda, agenda.body.titles[item]);
  if (operation?.body.titles) return gettext("General assembly");
  if (Number.isInteger(title)) return readText(operation, title);
  const source = motion ?? replaces ?? (effect?.kind === "adopt" && effect.version);
  if (source) return findTitle(copy, hex(source));
  return effect && copy.describeEffect ? (await copy.describeEffect(effect)).title : null;
}

// Return a member's choice in words, such as "Yes" or "Oak, then Larch". Throws if it names an option that the ballot lacks.
export function formatChoice({ body }, choice) {
  const { rule, options } = body.question, label = (option) => options[option] ?? insist(false);
  const list = (chosen) => formatList(chosen.map(label)) || gettext("None of them");
  if (isTickedElection(body) && !choice.length) return gettext("Abstain");
  if (!Array.isArray(choice)) return labelAnswer(choice);
  if (!choice.length || (!Array.isArray(choice[0]) && !/^(score|majority-judgement)/.test(rule))) return list(choice);
  if (isTickedElection(body) && isTicks(choice, options.length - 1)) return list(choice[0]);
  const listMarks = (pairs) => new Intl.ListFormat(language, { type: "unit" }).format(pairs.filter(([, mark]) => mark !== null).map(([option, mark]) => `${label(option)} ${mark}`));
  if (!Array.isArray(choice[0])) return listMarks([...choice.entries()]);
  if (rule.startsWith("equal-shares")) return rule.includes("points") ? listMarks(choice) : list(choice.map(([option]) => option));
  return choice.map(list).reduce((before, after) => gettext("%(before)s, then %(after)s", { before, after }));
}

export const readTitle = async (copy, id) => (await findTitle(copy, hex(id)).catch(() => null)) ?? gettext("(the title is missing)");
export const findEffect = async (copy, { body }) => body.effect ?? (await copy.find(body.motion ?? body.ballot)).body.effect;

// Return the instruction of a middle tier's ballot on one answer (tier_answers.js), or null for other ballots.
export function readTierEffect({ body: { effect, question } }) {
  const isWhole = effect?.kind === "instruct" && effect.split?.length === 1 && isSame(effect.split[0].slice(0, 2), [1, 1]);
  return isWhole && !effect.why && question.rule === "majority-absolute/1" ? effect : null;
}
