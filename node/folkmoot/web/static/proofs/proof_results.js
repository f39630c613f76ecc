// Check that a signed result fits its question, and agrees with itself. Tellers can sign anything. This refuses all that
// node/folkmoot/formats/documents/signed_results.py refuses.
import { isAnything, isBoolean, isBytes, isCount, isInteger, isMap, isText, listOf, mapWith, nullOr, optional, rowOf } from "./proof_shapes.js";

const FIGURE = /^-?\d+(\/[1-9]\d*)?$/;
const KEYWORD = /^[a-z\d ./_-]{1,64}$/;
const UNADOPTED = ["rejected", "blocked", "referred", "no quorum"];
const KEYWORD_FIELDS = ["action", "base", "block", "digest", "outcome", "purpose", "refused", "rule"];
const isFigure = (value) => isInteger(value) || (isText(value) && FIGURE.test(value));
const isThreshold = mapWith({ share: isFigure, strict: isBoolean });
const isAbsent = (value) => value === undefined;

// Return the answers that a counting rule offers, in the order of its totals. There are none if it has options.
function listAnswers(rule) {
  if (rule === "consent/1") return ["agree", "abstain", "disagree", "block"];
  return /^majority-(simple|absolute|qualified)\/1$/.test(rule) ? ["yes", "no", "abstain"] : [];
}

function hasPlainTexts(value, field, answers) {
  if (isMap(value)) return Object.entries(value).every(([name, item]) => hasPlainTexts(item, name, answers));
  if (Array.isArray(value)) return value.every((item) => hasPlainTexts(item, field, answers));
  if (!isText(value)) return !isBytes(value);
  if (field === "name" || (field === "answers" && answers.includes(value))) return true;  // A draw names its class.
  return (KEYWORD_FIELDS.includes(field) ? KEYWORD : FIGURE).test(value);
}

// Return the shape of a count's first round: it has only the totals of its own rule, and all of them.
function getRoundShape({ rule, options = [] }, isAdopted) {
  const forEachOption = (shape) => optional(rowOf(...options.map(() => shape)));
  const answers = listAnswers(rule);
  const totals = {
    answers: isAbsent,
    sums: ["approval/1", "score/1"].includes(rule) ? forEachOption(isFigure) : isAbsent,
    medians: rule === "majority-judgement/1" ? forEachOption(isAnything) : isAbsent,
    pairwise: rule.startsWith("schulze-") ? forEachOption(forEachOption(isFigure)) : isAbsent,
  };
  if (!answers.length) return mapWith(totals);
  return mapWith({
    ...totals,
    answers: rowOf(...answers.map((answer) => rowOf((name) => name === answer, isFigure))),
    outcome: (outcome) => (isAdopted ? outcome === "adopted" : UNADOPTED.includes(outcome)),
    base: optional((base) => ["decided", "cast", "roll"].includes(base)),
    quorum: nullOr(isThreshold),
    threshold: isThreshold,
    whole: isFigure,
  });
}

function fitsQuestion(result, question) {
  const { elected, rule, rounds } = result;
  const isOption = (value) => isInteger(value) && value >= 0 && value < (question.options?.length || 1);
  if (!listOf(isOption)(elected) || new Set(elected).size < elected.length) return false;
  if (!hasPlainTexts(result, "", listAnswers(question.rule))) return false;
  if ("refused" in result) return !elected.length && isText(result.refused) && isAbsent(rounds);
  const isTies = mapWith({ lots: listOf(mapWith({ among: optional(listOf(isOption)) })) });
  const hasLists = mapWith({ ranking: listOf(listOf(isOption)), rounds: listOf(isMap), ties: optional(nullOr(isTies)) });
  return rule === question.rule && hasLists(result) && getRoundShape(question, elected.length > 0)(rounds[0] ?? {});
}

// Return whether each result in a record could be a count of the question in the ballot's opening.
export function hasFittingResults({ record: { outcome, result, equal, classes }, opening: { body } }) {
  if ((outcome === "decided") !== Boolean(result)) return false;
  const results = [result, equal, ...(classes ?? []).map((row) => row[3])];
  return results.filter(Boolean).every((one) => fitsQuestion(one, body.question));
}

const hasOnlyNumbers = (value) => (Array.isArray(value) ? value.every(hasOnlyNumbers) : value === null || isCount(value));

function listNamedOptions(choice, rule) {
  if (["score/1", "majority-judgement/1"].includes(rule)) return [...choice.keys()];
  return rule.startsWith("equal-shares") ? choice.map((pair) => pair?.[0]) : choice.flat();
}

// Return whether a counted choice is one of the question's answers, or only names its options.
export function isPlainChoice(choice, { rule, options = [] }) {
  const answers = listAnswers(rule);
  if (answers.length) return answers.includes(choice);
  return Array.isArray(choice) && hasOnlyNumbers(choice) && listNamedOptions(choice, rule).every((option) => isInteger(option) && option < options.length);
}

// Return the answers' totals of a result with one vote for each person, such as {yes: 4, no: 3}, or null.
export function readTotals({ result, equal, classes }) {
  const answers = !equal && !classes && result?.rounds?.[0]?.answers;
  return answers ? Object.fromEntries(answers.map(([answer, total]) => [answer, Number(total)])) : null;
}

export const meets = ([sort, a, b], part, whole) => (sort === "at_least" ? part > 0 && part * Number(b) >= whole * Number(a) : part * Number(b) > whole * Number(a));

// The other counting rules are not repeated here, since they would change with every new one.
export function contradictsMajority({ record, opening: { body: { question: { rule, settings } } } }) {
  const totals = /^majority-(simple|absolute|qualified)\/1$/.test(rule) && !settings?.quorum && readTotals(record);
  const { threshold = ["more_than", 1, 2], base = rule === "majority-absolute/1" ? "roll" : "decided" } = settings ?? {};
  if (!totals || (base === "roll" && (record.shares?.[1] ?? "heads") !== "heads")) return false;
  const whole = { decided: totals.yes + totals.no, cast: totals.yes + totals.no + totals.abstain, roll: record.people }[base];
  return Number.isInteger(whole) && meets(threshold, totals.yes, whole) !== record.result.elected.length > 0;
}
