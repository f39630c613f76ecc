// @ts-check
// Explain a count in the English of a readable certificate, as node/folkmoot/formats/documents/result_explanation.py does.
// tests/unit/features/test_readable_proofs.py compares the two. A `question` is one from readable_questions.js.
import { formatAmount, sumPledges } from "./readable_questions.js";

/**
 * @import { Need, Question } from "./readable_questions.js"
 * @typedef {number | bigint | string} Figure
 * @typedef {Record<string, any> & {answers: [string, Figure][], grades: Figure[][], elected: number[], pairwise: Figure[][]}} Round
 * @typedef {{among: number[], chosen: number, round: number, purpose: string}} Lot
 * @typedef {{rounds: Round[], elected: number[], ranking: number[][], ties?: {lots: Lot[]}}} Result
 * @typedef {[string, number, number, Result]} ClassResult
 */

const MAX_LINES = 12;
const VOTE_UNIT = 100000n;
const STV_SCALE = 1000n;
const AMOUNT_NAMES = ["Easy", "If that is not enough", "The most"];
const TOTAL_NAMES = ["the first amounts", "the second amounts", "the most that all can give"];
/** @type {Record<string, string>} */
const BASES = { decided: "yes and no", cast: "all votes cast", roll: "the whole roll" };
/** @type {Record<string, string>} */
const OUTCOMES = {
  adopted: "Adopted.",
  rejected: "Rejected.",
  blocked: "Blocked, so it is not adopted.",
  referred: "Referred back: someone blocked it, so it has to be discussed again.",
  "no quorum": "Without effect: too few voted.",
};

// A figure is an integer, or a text such as "3/2".
/** @type {(figure: Figure) => bigint[]} */
function readFraction(figure) {
  const [numerator, denominator = "1"] = String(figure).split("/");
  return [BigInt(numerator), BigInt(denominator)];
}

/** @type {(first: Figure, second: Figure) => number} */
function compareFigures(first, second) {
  const [a, b] = readFraction(first);
  const [c, d] = readFraction(second);
  return Number(a * d - c * b);
}

/** @type {(figure: Figure) => string} */
function formatMoney(figure) {
  const [numerator, denominator] = readFraction(figure);
  if (denominator === 1n) return String(numerator);
  const amount = Number((numerator << 128n) / denominator) / 2 ** 128;
  return (amount % 0.5 === 0.125 ? amount - 0.001 : amount).toFixed(2);  // Python rounds an exact half to the even digit
}

/** @type {(figure: Figure) => boolean} */
const isPositive = (figure) => compareFigures(figure, 0) > 0;
/** @type {(items: object[]) => boolean} */
const isDigest = (items) => items.length > 0 && "digest" in items[0];
/** @type {(threshold: {strict: boolean, share: Figure}) => string} */
const formatShare = ({ strict, share }) => `${strict ? "more than" : "at least"} ${readFraction(share).join("/")}`;
/** @type {(units: Figure) => string} */
const formatVotes = (units) => `${BigInt(units) / VOTE_UNIT}.${String(BigInt(units) % VOTE_UNIT).padStart(5, "0")}`;
/** @type {(question: Question, numbers: number[]) => string[]} */
const listNames = ({ options }, numbers) => numbers.map((number) => options[number]);

/** @type {(question: Question, numbers: number[]) => string} */
function formatNames(question, numbers) {
  const names = listNames(question, numbers);
  return names.length > 1 ? `${names.slice(0, -1).join(", ")} and ${names.at(-1)}` : names[0];
}

/** @type {(question: Question, result: Result) => string[]} */
export function listWinners(question, { elected }) {
  const count = question.options.length - (question.isElection ? 1 : 0);
  return listNames(question, elected.filter((number) => number < count));
}

/** @type {(question: Question, result: Result) => string[]} */
function listMedians({ options, seats }, { rounds }) {
  const medians = seats >= options.length && rounds?.[0]?.medians;
  return medians ? options.map((name, number) => `${name} ${medians[number] ?? 0}`) : [];
}

/** @type {(question: Question, result: Result) => string} */
export function formatResult(question, result) {
  if ("refused" in result) return "not countable";
  if (question.kind === "question") {
    const { yes, no, agree, disagree, block } = Object.fromEntries(result.rounds[0].answers);
    if (yes !== undefined) return `${yes}-${no}`;
    const noun = block === 1 ? "block" : "blocks";
    return block ? `${agree}-${disagree}, ${block} ${noun}` : `${agree}-${disagree}`;
  }
  const totals = sumPledges(question, result).map(({ sums, need }) => `${sums.at(-1)} of ${need}`);
  return [totals, listMedians(question, result), listWinners(question, result)].find(({ length }) => length)?.join(", ") || "no one";
}

/** @type {(total: Need & {sums: bigint[]}) => string} */
function describeTotal({ name, need, sums }) {
  const whole = formatAmount(need) + (name && ` (${name})`);
  const total = sums[sums.length - 1];
  if (total < need) return `Not enough: ${formatAmount(need - total)} of ${whole} is missing, even with ${TOTAL_NAMES[2]}.`;
  return `Enough, with ${TOTAL_NAMES[sums.length - 1]}: ${formatAmount(total)} of ${whole}.`;
}

// heads: the result with one vote each, if the question needs a majority there too.
/** @type {(question: Question, result: Result, classes?: ClassResult[], heads?: Result | null) => string} */
export function describeOutcome(question, result, classes = [], heads = null) {
  const against = classes.filter(([, , , own]) => !own.elected.length).map(([name]) => name);
  if (result.elected.length && against.length) return `Rejected: there is a majority, but not among ${against.join(" or ")}.`;
  if (result.elected.length && heads && !heads.elected.length) return "Rejected: there is a majority of the shares, but not of the people.";
  const totals = sumPledges(question, result);
  if (totals.length) return totals.map(describeTotal).join(" ");
  if ("refused" in result) return `It could not be counted (${result.refused}).`;
  if (question.kind === "question") return OUTCOMES[result.rounds[0].outcome];
  if (listMedians(question, result).length) return `Median grades: ${formatResult(question, result)}.`;
  const names = listWinners(question, result);
  if (!names.length) return question.isElection ? "No one is elected." : "Nothing was chosen.";
  const verb = question.kind === "lot" ? "Drawn" : "Chosen";
  return `${question.isElection ? "Elected" : verb}: ${names.join(", ")}.`;
}

/** @type {(question: Question, rounds: Round[]) => Iterable<string>} */
function* explainAnswers(_, [round]) {
  const { outcome, quorum, block_threshold: blockShare } = round;
  const answers = Object.fromEntries(round.answers);
  yield `${round.answers.map((pair) => pair.join(" ")).join(", ")}; ${round.cast} of ${round.roll} votes cast.`;
  if (quorum) yield `The rule's quorum, ${formatShare(quorum)} of the roll, ${outcome === "no quorum" ? "is not met" : "is met"}.`;
  if (outcome === "no quorum") return;
  if (["blocked", "referred"].includes(outcome)) {
    yield `${answers.block} blocked it; ${blockShare ? `${formatShare(blockShare)} of all votes cast` : "one"} is enough for that.`;
    return;
  }
  const base = BASES[round.base] ?? "all who agree, disagree or block";
  yield `Needed: ${formatShare(round.threshold)} of ${base} (${round.whole}); ${answers.yes ?? answers.agree} ${outcome === "adopted" ? "is enough" : "is not enough"}.`;
  if ("yes" in answers && answers.yes === answers.no && isPositive(answers.yes)) yield "There are as many votes for as against. Only the threshold counts, and no lot is drawn.";
}

/** @type {(question: Question, rounds: Round[]) => string[]} */
function explainTotals({ options }, [{ sums, cast, medians, grades }]) {
  if (sums) {
    const order = [...options.keys()].sort((a, b) => compareFigures(sums[b], sums[a]));
    return [`${order.map((number) => `${options[number]} ${sums[number]}`).join(", ")}; ${cast} voted.`];
  }
  return options.map((name, number) => {
    const counts = grades[number].flatMap((weight, grade) => (weight ? [`${weight} x ${grade}`] : [])).reverse();
    return `${name}: the majority's grade is ${medians[number] ?? "None"} (${counts.join(", ")}).`;
  });
}

/** @type {(question: Question, weakest: number, rounds: Round[], settled: number[]) => string} */
function explainExclusion(question, weakest, rounds, settled) {
  /** @type {(round: Round, number: number) => boolean} */
  const isEqual = ({ votes }, number) => votes[number] === votes[weakest];
  /** @type {(number: number) => boolean} */
  const wasAhead = (number) => isEqual(rounds[rounds.length - 1], number) && !rounds.every((round) => isEqual(round, number));
  const spared = [...question.options.keys()].filter((number) => !settled.includes(number) && wasAhead(number));
  return spared.length ? ` (${formatNames(question, spared)} had equally few votes, but more in an earlier round)` : "";
}

/** @type {(question: Question, round: Round, format: (figure: Figure) => string, empty: string) => string} */
function formatCounts({ options }, { votes, exhausted }, format, empty) {
  const counts = options.flatMap((name, number) => (isPositive(votes[number]) ? [`${name} ${format(votes[number])}`] : []));
  return (counts.join(", ") || empty) + (isPositive(exhausted) ? `, no further choice ${format(exhausted)}` : "");
}

/** @type {(question: Question, rounds: Round[], index: number) => string} */
function explainRunOff(question, rounds, index) {
  const { excluded } = rounds[index];
  const counts = `Round ${index + 1}: ${formatCounts(question, rounds[index], String, "no votes")}`;
  if (excluded === null) return `${counts}.`;
  const settled = rounds.slice(0, index).map((round) => round.excluded);
  return `${counts}; ${question.options[excluded]} is eliminated${explainExclusion(question, excluded, rounds.slice(0, index + 1), settled)}.`;
}

// Return the factor of all weights in a count, as node/folkmoot/formats/documents/shown_figures.py does.
/** @type {(record: {result: Result, equal?: Result, voted: number}) => bigint} */
export function findScale({ result, equal, voted }) {
  const first = (equal ?? result).rounds?.[0];
  if (!first || !("quota" in first)) return 1n;
  const total = /** @type {Figure[]} */ (first.votes).map(BigInt).reduce((sum, votes) => sum + votes, 0n);
  return total > BigInt(voted) * VOTE_UNIT ? STV_SCALE : 1n;
}

// Return a result in which the figures that explain each stage are divided by `scale`, and rounded down.
/** @type {(result: Result, scale: bigint) => Result} */
export function divideStages(result, scale) {
  if (scale === 1n || !("quota" in (result.rounds?.[0] ?? {}))) return result;
  /** @type {(figure: Figure) => bigint} */
  const divide = (figure) => BigInt(figure) / scale;
  const rounds = result.rounds.map((stage) => ({ ...stage, votes: stage.votes.map(divide), exhausted: divide(stage.exhausted), lost: divide(stage.lost), quota: divide(stage.quota) }));
  return { ...result, rounds };
}

/** @type {(question: Question, stages: Round[], index: number) => string} */
function explainStage(question, stages, index) {
  const { action, candidate, elected, votes, quota, lost } = stages[index];
  const earlier = stages.slice(0, index);
  let line = `Stage ${index + 1}, ${action}`;
  if (candidate !== null) line += ` of ${question.options[candidate]}`;
  if (action === "exclusion") line += explainExclusion(question, candidate, earlier, earlier.flatMap((stage) => [stage.candidate, ...stage.elected]));
  line += `: ${formatCounts(question, stages[index], formatVotes, "")}${isPositive(lost) ? `, ${formatVotes(lost)} lost in rounding` : ""}.`;
  if (!index) line += ` The quota is ${formatVotes(quota)}.`;
  const reached = elected.filter((winner) => compareFigures(votes[winner], quota) >= 0);
  const below = elected.filter((winner) => !reached.includes(winner));
  if (reached.length) line += ` Elected: ${listNames(question, reached).join(", ")}.`;
  if (below.length) line += ` Elected without reaching the quota, because there are only as many candidates left as seats: ${formatNames(question, below)}.`;
  return line;
}

/** @type {(question: Question, round: Round) => Iterable<string>} */
function* explainPairs(question, { pairwise: wins, paths, status_quo: statusQuo, dropped, threshold }) {
  const names = question.options;
  const all = names.flatMap((_, a) => names.map((__, b) => [a, b]));
  const pairs = all.filter(([a, b]) => a < b);
  for (const [a, b] of pairs.slice(0, 2 * MAX_LINES)) {
    const [first, second] = compareFigures(wins[a][b], wins[b][a]) >= 0 ? [a, b] : [b, a];
    yield `${names[first]} against ${names[second]}: ${wins[first][second]} to ${wins[second][first]}.`;
  }
  if (pairs.length > 2 * MAX_LINES) yield `... and ${pairs.length - 2 * MAX_LINES} more pairs.`;
  if (statusQuo !== null) yield `Excluded, because they do not beat '${names[statusQuo]}' by ${formatShare(threshold)}: ${listNames(question, dropped).join(", ") || "none"}.`;
  const stronger = all.filter(([a, b]) => compareFigures(paths[a][b], paths[b][a]) > 0);
  const chains = stronger.slice(0, MAX_LINES).map(([a, b]) => `${names[a]} to ${names[b]} ${paths[a][b]} (the other way round ${paths[b][a]})`);
  const more = stronger.length > MAX_LINES ? `, and ${stronger.length - MAX_LINES} more` : "";
  if (chains.length) yield `Strongest chains of majorities: ${chains.join(", ")}${more}.`;
}

/** @type {(question: Question, rounds: Round[]) => Iterable<string>} */
function explainRanking(question, rounds) {
  if ("pairwise" in rounds[0]) return explainPairs(question, rounds[0]);
  const explain = "action" in rounds[0] ? explainStage : explainRunOff;
  return rounds.map((_, index) => explain(question, rounds, index));
}

/** @type {(question: Question, round: Round) => string} */
function explainDraw(question, { name, share, order, seats }) {
  const names = listNames(question, order);
  const rest = names.length > seats ? `; after them ${names.slice(seats).join(", ")}` : "";
  return `${name ? `${name}, ${share} of the seats: ` : ""}${names.slice(0, seats).join(", ") || "no one"}${rest}.`;
}

/** @type {(question: Question, round: Round) => string} */
function explainPurchase({ options }, round) {
  if ("by" in round) return `Money was left, so everyone's share was raised by ${round.by}.`;
  const name = options[round.project];
  if ("rho" in round) return `${name} is bought: supporters paid at most ${formatMoney(round.price)} each; ${formatMoney(round.left)} is left.`;
  if ("value" in round) return `${name} is added from what was left; ${formatMoney(round.left)} is left.`;
  if (!isPositive(round.supporters)) return `${name} is not bought: no one supports it.`;
  return `${name} is not bought: its supporters had only ${formatMoney(round.funds)} left.`;
}

/** @type {(question: Question, result: Result) => string[]} */
function explainTicks({ options }, { rounds: [{ pairwise: wins = [] }], elected }) {
  const noOne = wins.length - 1;
  const candidates = [...wins.keys()].slice(0, -1);
  candidates.sort((a, b) => Number(elected.includes(b)) - Number(elected.includes(a)) || compareFigures(wins[b][noOne], wins[a][noOne]));
  return candidates.map((number) => `${options[number]}: ${wins[number][noOne]} yes, ${wins[noOne][number]} no.`);
}

/** @type {Record<string, (question: Question, rounds: Round[]) => Iterable<string>>} */
const EXPLANATIONS = {
  question: explainAnswers,
  approvals: explainTotals,
  grades: explainTotals,
  rankings: explainRanking,
  lot: (question, rounds) => rounds.map((round) => explainDraw(question, round)),
  budget: (question, rounds) => rounds.map((round) => explainPurchase(question, round)),
};

/** @type {(question: Question, result: Result) => string[]} */
export function explainRounds(question, result) {
  if ("refused" in result) return ["The votes could not be counted with this rule."];
  const { rounds, ranking, elected } = result;
  if (isDigest(rounds)) return ["The rounds are too long for the record, which only has their digest. Count the votes again to see them."];
  /** @type {(sums: bigint[]) => string} */
  const formatSums = (sums) => sums.map((sum, level) => `${AMOUNT_NAMES[level]}: ${formatAmount(sum)}`).join(", ");
  const totals = sumPledges(question, result).map(({ name, sums }) => `${name && `${name}. `}${formatSums(sums)}.`);
  if (totals.length) return [...totals, `${rounds[0].cast} voted.`];
  if (question.isElection) return explainTicks(question, result);
  const lines = [...EXPLANATIONS[question.kind](question, rounds)];
  if (ranking.length > 1) lines.push(`Order: ${ranking.map((tier) => listNames(question, tier).join(" = ")).join(" > ")}.`);
  const tied = ranking.filter((tier) => tier.length > 1 && question.kind !== "lot" && tier.every((number) => elected.includes(number)));
  return [...lines, ...tied.map((tier) => `${formatNames(question, tier)} are tied, and all are chosen. They are listed in the order of the options.`)];
}

/** @type {(question: Question, lot: Lot) => string} */
function explainLot(question, { among, chosen, round, purpose }) {
  const tied = formatNames(question, among);
  const name = question.options[chosen];
  if (question.kind === "budget") return `${tied} were tied. ${name} was bought first, by lot.`;
  if (purpose === "elect") return `${tied} were tied for the last place. ${name} was chosen by lot.`;
  if (purpose === "exclude") return `${tied} had the fewest votes in round ${round + 1}. ${name} was eliminated by lot.`;
  return `${tied} were tied in round ${round + 1} (${purpose}). ${name} was chosen by lot.`;
}

// liars: how many tellers could be dishonest.
/** @type {(question: Question, result: Result, liars: number) => string[]} */
export function describeTies(question, result, liars) {
  const lots = result.ties?.lots ?? [];
  if (!lots.length && (question.kind !== "lot" || "refused" in result)) return [];
  const tooMany = "So many lots were drawn that the record only has their digest. Count the votes again to see them.";
  const subject = liars === 1 ? "One dishonest counting computer" : `${liars} dishonest counting computers`;
  const trust = "The counting computers here could choose numbers that lead to the lot they want: you have to trust them.";
  return [
    ...(isDigest(lots) ? [tooMany] : lots.slice(-MAX_LINES).map((lot) => explainLot(question, lot))),
    "Lots are drawn from numbers that the counting computers had fixed before anyone voted. Anyone who has the certificate can repeat the draw.",
    liars ? `${subject} could at most have withheld a number after seeing the others.` : trust,
  ];
}
