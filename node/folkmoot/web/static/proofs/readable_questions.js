// @ts-check
// Word a question and its votes in the English of a readable certificate, as the modules of node/folkmoot/formats/parsing/ do.
// tests/unit/features/test_readable_proofs.py compares the two.
import { isSame } from "./proof_signatures.js";
import { isTickedElection, isTicks } from "./ticked_elections.js";

/**
 * @typedef {{name: string, need: bigint, worth: bigint}} Need
 * @typedef {{rule: string, options: string[], seats: number, settings: Record<string, any>}} Terms
 * @typedef {Terms & {kind: string, isElection: boolean, needs: Need[]}} Question
 */

// A counting rule -> the kind of its votes, and its title.
/** @type {Record<string, string[]>} */
const RULES = {
  "approval/1": ["approvals", "most approvals"],
  "consent/1": ["question", "agree, abstain, disagree or block"],
  "equal-shares-cardinality-add1-utilitarian/1": ["budget", "equal shares, every project worth the same, shares raised, then the rest to what is worth most"],
  "equal-shares-cardinality-add1/1": ["budget", "equal shares, every project worth the same, shares raised until the money is spent"],
  "equal-shares-cardinality-utilitarian/1": ["budget", "equal shares, every project worth the same, the rest to what is worth most for its money"],
  "equal-shares-cardinality/1": ["budget", "equal shares, every project worth the same"],
  "equal-shares-cost-add1-utilitarian/1": ["budget", "equal shares, worth by cost, shares raised, then the rest to what is worth most"],
  "equal-shares-cost-add1/1": ["budget", "equal shares, worth by cost, shares raised until the money is spent"],
  "equal-shares-cost-utilitarian/1": ["budget", "equal shares, worth by cost, the rest to what is worth most for its money"],
  "equal-shares-cost/1": ["budget", "equal shares, worth by cost"],
  "equal-shares-points/1": ["budget", "equal shares, worth by points"],
  "irv/1": ["rankings", "instant run-off"],
  "majority-absolute/1": ["question", "yes from more than half of the roll"],
  "majority-judgement/1": ["grades", "best median grade"],
  "majority-qualified/1": ["question", "yes from a stated share"],
  "majority-simple/1": ["question", "more yes than no"],
  "schulze-margins/1": ["rankings", "strongest chains by margins"],
  "schulze-winning/1": ["rankings", "strongest chains by winning votes"],
  "score/1": ["grades", "greatest sum of grades"],
  "sortition/1": ["lot", "by lot, in shares"],
  "stv-scottish/1": ["rankings", "single transferable vote of Scottish law"],
};
/** @type {Record<string, string>} */
const BASES = { decided: "yes and no", cast: "all votes cast", roll: "the whole roll" };
/** @type {Record<string, string>} */
const BLOCKS = {
  stops: "a single block stops it",
  share: "enough blocks stop it",
  refers: "a block sends it back for more discussion",
  disagrees: "a block counts like a disagreement",
};
const MARK_NAMES = ["Easy", "More, if that is not enough", "Still more, at most"];

/** @type {(amount: bigint) => string} */
export const formatAmount = (amount) => amount.toLocaleString("en");
/** @type {(threshold: [string, number, number]) => string} */
const formatThreshold = ([comparison, numerator, denominator]) => `${comparison.replace("_", " ")} ${numerator}/${denominator}`;
/** @type {(value: any) => boolean} */
const isCount = (value) => ["number", "bigint"].includes(typeof value) && value > 0;
/** @type {(day: string) => boolean | undefined} */
const isDay = (day) => /^\d{4}-\d\d-\d\d$/.test(day) && new Date(day).toJSON()?.startsWith(day);
/** @type {(days: unknown) => boolean} */
const isPeriod = (days) => Array.isArray(days) && days.length === 2 && days.every(isDay) && days[0] <= days[1];

// Return what a round of pledges collects for, each as {name, need, worth}. Return nothing for any other question.
/** @type {(terms: Terms) => Need[]} */
function readNeeds({ rule, options, seats, settings }) {
  const { best, budget, costs, shares = 1, classes, ...others } = settings;
  const amounts = [budget].flat();
  if (rule !== "score/1" || seats !== options.length || Object.keys(others).length || !Array.isArray(costs)) return [];
  if (![best, shares, ...amounts, ...costs].every(isCount) || options.length !== 3 * amounts.length) return [];
  if (Array.isArray(budget) !== (amounts.length > 1) || (classes !== undefined && !isPeriod(classes))) return [];
  const needs = amounts.map((need, index) => {
    const name = options[3 * index].split(`: ${MARK_NAMES[0]}`).slice(0, -1).join(`: ${MARK_NAMES[0]}`);
    return { name, need: BigInt(need), worth: BigInt(costs[3 * index]) };
  });
  /** @type {(need: Need) => string[]} */
  const listOptions = ({ name, worth }) => MARK_NAMES.map((mark) => `${name && `${name}: `}${mark}${worth === 1n ? "" : ` (1 = ${worth})`}`);
  const hasCosts = costs.join() === needs.flatMap(({ worth }) => [worth, worth, worth]).join();
  return hasCosts && isSame(needs.flatMap(listOptions), options) ? needs : [];
}

// Return the question of a ballot's opening, with its `kind`, whether it `isElection`, and the `needs` of its pledges.
/** @type {(opening: {kind: string, body: any}, charter: any) => Question} */
export function readQuestion({ kind, body }, charter) {
  const question = { options: [], seats: 1, settings: {}, ...body.question };
  const { options, rule } = question;
  const isElection = options.length > 1 && isTickedElection(body) && (kind === "assembly.open" || options.at(-1) === "No one");
  const isPlain = !(body.effect || body.endorses || body.weights?.length || body.classes || charter.ballots?.classes);
  return { ...question, kind: RULES[rule][0], isElection, needs: isPlain ? readNeeds(question) : [] };
}

// Return the three amounts that these marks stand for, for each need.
/** @type {(question: {needs: Need[]}, marks: (number | string | null)[]) => bigint[][]} */
function listAmounts({ needs }, marks) {
  return needs.map(({ worth }, index) => {
    let sum = 0n;
    return marks.slice(3 * index, 3 * index + 3).map((mark) => (sum += BigInt(mark ?? 0) * worth));
  });
}

// Return each need with its `sums`, up to the first that is enough.
/** @type {(question: Question, result: {rounds?: any[]}) => (Need & {sums: bigint[]})[]} */
export function sumPledges(question, { rounds }) {
  const marks = rounds?.[0]?.sums;
  return listAmounts(marks ? question : { needs: [] }, marks).map((sums, index) => {
    const need = question.needs[index];
    return { ...need, sums: sums.slice(0, sums.findIndex((sum) => sum >= need.need) + 1 || sums.length) };
  });
}

/** @type {(question: Question, name: string) => string | false} */
function describeSetting({ kind, options, settings }, name) {
  const value = settings[name];
  const base = kind === "question" && BASES[settings.base ?? "decided"];
  /** @type {Record<string, () => string | false>} */
  const phrases = {
    threshold: () => `it takes ${formatThreshold(value)} ${base ? `of ${base}` : "against the status quo"}`,
    quorum: () => `the rule's own quorum is ${formatThreshold(value)} of the roll`,
    block: () => BLOCKS[value],
    block_threshold: () => `enough means ${formatThreshold(value)} of all votes cast`,
    status_quo: () => value in options && `'${options[value]}' stays in place if nothing wins against it`,
    best: () => `grades go from 0 to ${value}`,
    budget: () => `there are ${Array.isArray(value) ? `[${value.join(", ")}]` : value} to spend`,
    shares: () => kind === "lot" && `shares of the seats: ${/** @type {string[][]} */ (value).map(([group, a, b]) => `${a}/${b} to ${group}`).join(", ")}`,
  };
  return Object.hasOwn(phrases, name) && phrases[name]();
}

/** @type {(question: Question) => (string | false)[]} */
export function describeTerms(question) {
  const { rule, kind, seats, needs } = question;
  const totals = needs.map(({ name, need }) => formatAmount(need) + (name && ` (${name})`));
  if (needs.length) return [`everyone offers three amounts, and the first set that adds up to ${totals.join(" and ")} counts`];
  const number = seats === 1 ? "one is" : `${seats} are`;
  if (question.isElection) return [`a candidate needs more yes than no (${rule})`, `at most ${number} elected, by the most yes votes`];
  const hasSeats = seats > 1 || !["question", "budget"].includes(kind);
  const settings = Object.keys(question.settings).sort().map((name) => describeSetting(question, name));
  return [`${RULES[rule][1]} (${rule})`, hasSeats && `${number} chosen`, ...settings].filter(Boolean);
}

// stated: the weights that the opener chose, as [voter, numerator, denominator].
/** @type {(record: {weights?: [string, number, string][], outcome: string}, stated?: number[][]) => string[]} */
export function describeWeights({ weights, outcome }, stated = []) {
  if (weights) return weights.map(([name, people, weight]) => `${name}: ${people}, and ${people === 1 ? "that" : "each"} vote weighs ${weight}`);
  if (!stated.length || outcome !== "decided") return [];
  /** @type {(a: bigint, b: bigint) => bigint} */
  const findDivisor = (a, b) => (b ? findDivisor(b, a % b) : a);
  const counts = new Map();
  for (const [, numerator, denominator] of stated) {
    const divisor = findDivisor(BigInt(numerator), BigInt(denominator));
    const weight = `${BigInt(numerator) / divisor}/${BigInt(denominator) / divisor}`.replace(/\/1$/, "");
    counts.set(weight, (counts.get(weight) ?? 0) + 1);
  }
  const parts = [...counts].map(([weight, count]) => `${count} ${count === 1 ? "vote weighs" : "votes weigh"} ${weight}`);
  return [`${parts.join(", ")}; all others weigh 1, as the person who opened the vote says`];
}

// Return the word for an empty vote. It must not look like the beginning of an option.
/** @type {(question: Question) => string} */
function chooseBlankWord({ options, kind }) {
  const usual = { rankings: "nobody", budget: "nothing" }[kind] ?? "none";
  const names = options.map((name) => name.normalize("NFKC").trim().toLowerCase());
  return [usual, "none", "nobody", "nothing"].find((word) => !names.some((name) => name.startsWith(word))) ?? "";
}

/** @type {(question: Question, choice: any[]) => string} */
export function formatChoice(question, choice) {
  const { kind, options } = question;
  /** @type {(numbers: number[], separator: string) => string} */
  const formatNames = (numbers, separator) => numbers.map((number) => options[number]).join(separator);
  if (kind === "question") return String(choice);
  if (question.needs.length) return listAmounts(question, choice).map((amounts) => amounts.slice(0, amounts.indexOf(amounts[2]) + 1).join(", ")).join("; ");
  if (question.isElection && !choice.length) return "abstain";
  const noOne = options.length - 1;
  if (question.isElection && isTicks(choice, noOne)) return formatNames([...options.keys()].filter((number) => number !== noOne && choice[0].includes(number)), ", ") || options[noOne];
  /** @type {Record<string, () => string>} */
  const formats = {
    rankings: () => choice.map((tier) => formatNames(tier, " = ")).join(" > "),
    approvals: () => formatNames(choice, ", "),
    grades: () => choice.flatMap((grade, number) => (grade === null ? [] : [`${options[number]}=${grade}`])).join(", "),
    budget: () => choice.map(([number, points]) => options[number] + (choice.every((pair) => pair[1] === 1) ? "" : `=${points}`)).join(", "),
  };
  return formats[kind]() || chooseBlankWord(question);
}

// Return the choice in an opened secret vote. One that is not the exact encoding of a choice is empty.
/** @type {(question: Question, vote: Uint8Array | null) => any} */
export function decodeVote({ rule, kind, options, settings }, vote) {
  const values = [...(vote ?? []).slice(0, kind === "question" ? 1 : options.length)];
  /** @type {(isWanted: (value: number) => boolean) => number[]} */
  const listGiven = (isWanted) => [...values.keys()].filter((number) => isWanted(values[number]));
  const answers = rule === "consent/1" ? ["agree", "abstain", "disagree", "block"] : ["yes", "no", "abstain"];
  const tiers = new Set(values.filter(Boolean)).size;
  const highest = { question: answers.length - 1, approvals: 1, grades: Number(settings.best) + 1, rankings: tiers, budget: 255 }[kind] ?? 0;
  const isValid = vote !== null && values.every((value) => value <= highest) && !vote.slice(values.length).some(Boolean);
  if (!isValid) return { question: "abstain", grades: options.map(() => null) }[kind] ?? [];
  /** @type {Record<string, () => unknown>} */
  const choices = {
    question: () => answers[values[0]],
    approvals: () => listGiven(Boolean),
    grades: () => values.map((value) => (value ? value - 1 : null)),
    rankings: () => Array.from({ length: tiers }, (_, tier) => listGiven((value) => value === tier + 1)),
    budget: () => listGiven(Boolean).map((number) => [number, values[number]]),
  };
  return choices[kind]();
}
