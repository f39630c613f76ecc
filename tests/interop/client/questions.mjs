// Questions, choices and results (chapter 10.4). Counts the yes/no and consent rules, and validates the choices of all
// other rules.

import { Refused, require } from "./bytes.mjs";
import { isInteger } from "./cbor.mjs";
import { enough, fraction, plus, sum, written } from "./fraction.mjs";

const HALF = { share: fraction(1, 2), strict: true };
const YES_NO = ["yes", "no", "abstain"];
const CONSENT = ["agree", "abstain", "disagree", "block"];

const RULES = {
  "majority-simple/1": { answers: YES_NO, settings: ["quorum"] },
  "majority-absolute/1": { answers: YES_NO, settings: ["quorum"] },
  "majority-qualified/1": { answers: YES_NO, settings: ["quorum", "threshold", "base"] },
  "consent/1": { answers: CONSENT, settings: ["quorum", "threshold", "block", "block_threshold"] },
};
const ENUM_SETTINGS = { base: ["decided", "cast", "roll"], block: ["stops", "share", "refers", "disagrees"] };
const ELECTION_SETTINGS = ["best", "budget", "costs", "classes", "shares"]; // ignored by yes/no and consent rules

export const isQuestion = (rule) => Object.hasOwn(RULES, rule);

/** Return the possible answers under a yes/no or consent rule, and an empty list for other rules. */
export const answersOf = (rule) => (isQuestion(rule) ? RULES[rule].answers : []);

const readShare = (value) => {
  require(Array.isArray(value) && value.length === 3 && isInteger(value[1]) && isInteger(value[2]), "threshold");
  const [comparison, a, b] = value;
  require(comparison === "at_least" || comparison === "more_than", "threshold");
  require(b >= 1 && a >= 1 && (comparison === "at_least" ? a <= b : a < b), "threshold");
  return { share: fraction(a, b), strict: comparison === "more_than" };
};

const readSettings = ({ rule, settings = {} }) => {
  const parsed = { quorum: null, base: "decided", block: "stops", block_threshold: null, threshold: HALF };
  for (const [name, value] of Object.entries(settings)) {
    if (ELECTION_SETTINGS.includes(name)) continue;
    require(RULES[rule].settings.includes(name), "setting");
    if (name in ENUM_SETTINGS) require(ENUM_SETTINGS[name].includes(value), "setting");
    parsed[name] = name in ENUM_SETTINGS ? value : readShare(value);
  }
  if (rule === "majority-qualified/1") require("threshold" in settings, "setting");
  if (rule === "majority-absolute/1") parsed.base = "roll";
  if (rule === "consent/1") require((parsed.block === "share") === (parsed.block_threshold !== null), "block");
  return parsed;
};

/** Whether a rule can be used to elect people. */
export const isChoosing = (rule) => /^(approval|score|majority-judgement|schulze-winning|schulze-margins|irv|stv-scottish|sortition)\/1$/.test(rule);

/** Whether a rule draws lots instead of counting votes. */
export const isDrawn = (rule) => rule === "sortition/1";

/** Check a sortition pool: no person appears twice, and each class has enough people for the most seats it could get. */
const checkPool = (options, seats, { classes = [], shares = [] }) => {
  require(new Set(options).size === options.length && seats <= options.length, "pool");
  require(Array.isArray(classes) && classes.every((name) => typeof name === "string"), "pool");
  const isShare = (row) => Array.isArray(row) && row.length === 3 && typeof row[0] === "string" && isInteger(row[1]) && isInteger(row[2]) && row[1] >= 0 && row[2] >= 1;
  require(Array.isArray(shares) && shares.every(isShare), "pool");
  require(classes.length === (shares.length ? options.length : 0), "pool");
  if (shares.length === 0) return;
  const names = shares.map(([name]) => name);
  const total = sum(shares.map(([, a, b]) => fraction(a, b)));
  require(new Set(names).size === names.length && classes.every((name) => names.includes(name)) && total.top === 1n && total.bottom === 1n, "pool");
  const enoughPeople = ([name, a, b]) => BigInt(classes.filter((other) => other === name).length) * BigInt(b) >= BigInt(a) * BigInt(seats);
  require(shares.every(enoughPeople), "pool");
};

const RANKED = { "schulze-winning/1": ["status_quo", "threshold"], "schulze-margins/1": ["status_quo", "threshold"], "irv/1": [], "stv-scottish/1": [] };
const GRADED = { "score/1": Infinity, "majority-judgement/1": 100 };
const isBudget = (rule) => /^equal-shares-(cost|cardinality|points)(-add1)?(-utilitarian)?\/1$/.test(rule);
const isAtLeast = (value, min) => isInteger(value) && value >= min;

/** Check the settings of an election. */
const checkElection = ({ rule, options, seats = 1, settings = {} }) => {
  const own = RANKED[rule] ?? [];
  require(rule in RANKED || rule in GRADED || isBudget(rule) || rule === "approval/1" || isDrawn(rule), "rule");
  require(Object.keys(settings).every((name) => ELECTION_SETTINGS.includes(name) || own.includes(name)), "setting");
  if (rule in GRADED) require(isAtLeast(settings.best, 1) && settings.best <= GRADED[rule], "best");
  if ("status_quo" in settings) require(isAtLeast(settings.status_quo, 0) && settings.status_quo < options.length, "status_quo");
  if ("threshold" in settings) {
    require("status_quo" in settings, "setting");
    readShare(settings.threshold);
  }
  if (rule === "irv/1") require(seats === 1, "seats");
  if (isBudget(rule)) {
    const { budget, costs } = settings;
    require(isAtLeast(budget, 0) && Array.isArray(costs) && costs.length === options.length && costs.every((cost) => isAtLeast(cost, 0)), "budget");
  }
};

/** Throw if the question is invalid. */
export const checkQuestion = (question) => {
  if (!isQuestion(question.rule)) {
    const { options = [], seats = 1, settings = {} } = question;
    require(options.length > 0, "options");
    checkElection(question);
    if (isDrawn(question.rule)) checkPool(options, seats, settings);
    return;
  }
  require((question.options ?? []).length === 0, "options");
  readSettings(question);
};

const areIndices = (value, count) => Array.isArray(value) && value.every((index) => isInteger(index) && index >= 0 && index < count);
const isAscending = (list) => list.every((item, i) => i === 0 || list[i - 1] < item);

/** Whether a choice is valid for the question. */
export const isChoice = ({ rule, options = [], settings = {} }, choice) => {
  if (isQuestion(rule)) return RULES[rule].answers.includes(choice);
  if (!Array.isArray(choice) || isDrawn(rule)) return false;
  const count = options.length;
  if (rule === "approval/1") return areIndices(choice, count) && isAscending(choice);
  if (rule === "score/1" || rule === "majority-judgement/1") {
    return choice.length === count && choice.every((grade) => grade === null || (isInteger(grade) && grade >= 0 && grade <= settings.best));
  }
  if (rule.startsWith("equal-shares")) {
    return choice.every((pair) => Array.isArray(pair) && pair.length === 2 && areIndices([pair[0]], count) && isInteger(pair[1]) && pair[1] >= 0) && isAscending(choice.map(([project]) => project));
  }
  return choice.every((tier) => areIndices(tier, count) && tier.length > 0) && new Set(choice.flat()).size === choice.flat().length;
};

const plainThreshold = (threshold) => threshold && { share: written(threshold.share), strict: threshold.strict };

const outcomeOf = (rule, weights, cast, whole, roll, settings) => {
  const { quorum, block, block_threshold: blockThreshold, threshold } = settings;
  if (quorum !== null && !enough(quorum, cast, roll)) return "no quorum";
  if (rule === "consent/1") {
    const blocks = weights.get("block");
    const any = blocks.top > 0n;
    if ((block === "stops" && any) || (blockThreshold !== null && enough(blockThreshold, blocks, cast))) return "blocked";
    if (block === "refers" && any) return "referred";
  }
  return enough(threshold, weights.get(rule === "consent/1" ? "agree" : "yes"), whole) ? "adopted" : "rejected";
};

/** Count a yes/no or consent question, and return the result as plain data. `votes` holds `[weight, answer]` pairs. */
export const tally = (question, votes, roll) => {
  const { rule } = question;
  if (!isQuestion(rule)) throw new Refused("uncounted", rule);
  const settings = readSettings(question);
  const weights = new Map(RULES[rule].answers.map((answer) => [answer, fraction(0)]));
  for (const [weight, answer] of votes) weights.set(answer, plus(weights.get(answer), weight));
  const cast = sum([...weights.values()]);
  const weightOf = (...answers) => sum(answers.map((answer) => weights.get(answer)));
  const consent = rule === "consent/1";
  const whole = consent ? weightOf("agree", "disagree", "block") : { decided: weightOf("yes", "no"), cast, roll }[settings.base];
  const outcome = outcomeOf(rule, weights, cast, whole, roll, settings);
  const round = {
    answers: [...weights].map(([answer, weight]) => [answer, written(weight)]),
    cast: written(cast), roll: written(roll), quorum: plainThreshold(settings.quorum), whole: written(whole), threshold: plainThreshold(settings.threshold), outcome,
    ...(consent ? { block: settings.block, block_threshold: plainThreshold(settings.block_threshold) } : { base: settings.base }),
  };
  return { rule, elected: outcome === "adopted" ? [0] : [], ranking: [], rounds: [round], ties: null };
};
