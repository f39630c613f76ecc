// Say what a signed result is, and compare that with the words on its page.
// A `vote` has the result's record, the ballot's opening and title, and its `effect` in an epoch, if one names it.
import { describeEffect, nameMember, shortenKey } from "./effect_words.js";
import { hex, operationText } from "./ids.js";
import { formatList, gettext, language, ngettext } from "./phone_words.js";
import { isAdopted } from "./proof_certificate.js";
import { isTickedElection, isTicks, winsOnlyByChosenWeights } from "./proof_elections.js";
import { Report } from "./proof_report.js";
import { isSame, readText } from "./proof_signatures.js";

const recordsOf = (copy) => ({ find: async (id) => (await copy.findOperations([hex(id)]))[0] });
const report = new Report({
  language,
  adopted: gettext("Approved."),
  rejected: gettext("Rejected."),
  blocked: gettext("Not approved, because it was blocked."),
  referred: gettext("Sent back for more discussion, because it was blocked."),
  few: gettext("Too few took part, so there is no result."),
  unequal: gettext("Nothing was decided: the result is different with one vote each."),
  elected: gettext("Elected: {names}."),
  nobody: gettext("No one was elected."),
  chosen: gettext("Chosen: {names}."),
  drawn: gettext("Drawn by lot: {names}."),
  nothing: gettext("Nothing was chosen."),
  sums: gettext("Totals: {list}."),
  medians: gettext("Middle ratings: {list}."),
  pledged: gettext("Needed: {needed}. Pledged: {pledged}."),
});

// Return an opening with its options as members read them. Its opener can give a candidate any label, so candidates
// get the names with which they joined.
export async function withShownOptions(opening, copy) {
  const { question, effect } = opening.body, { roll } = await copy.getState();
  const names = await Promise.all((question.options ?? []).map(async (label, option) => {
    const candidate = effect?.candidates?.[option];
    if (!candidate) return effect?.candidates ? gettext("None of them") : label;
    const [member, person = candidate.person] = roll.find(([id, key]) => isSame(id, candidate) || isSame(key, candidate.person)) ?? [];
    const unnamed = person ? shortenKey(person) : `…${operationText(candidate).slice(-8)}`;
    return nameMember(member ?? candidate, recordsOf(copy)).catch(() => unnamed);  // the copy may be incomplete
  }));
  const options = new Set(names.map(squeeze)).size < names.length ? names.map((name, option) => `${name} (#${option + 1})`) : names;
  return { ...opening, body: { ...opening.body, question: { ...question, options } } };
}

// Return the signed title of a ballot or a text, or what a motion or an assent is about. Null if the copy lacks that.
export async function findTitle(copy, id) {
  const [operation] = await copy.findOperations([id]), { title, motion, effect, replaces, call, item } = operation?.body ?? {};
  const [agenda] = call ? await copy.findOperations([hex(call)]) : [];
  if (agenda) return readText(agenda, agenda.body.titles[item]);
  if (Number.isInteger(title)) return readText(operation, title);
  const source = motion ?? replaces ?? (effect?.kind === "adopt" && effect.version);
  if (source) return findTitle(copy, hex(source));
  return effect ? describeEffect(effect, recordsOf(copy)).then(([headline]) => headline, () => null) : null;
}

// A change can win its count, and still have too few members behind it.
const isWithoutEffect = (vote) => vote.effect?.kind === "lapse" || Boolean(vote.effect?.kind === "decision" && vote.opening.body.effect && isAdopted(vote));

// Return the outcome in sentences, such as "Chosen: Oak. Totals: Oak 3, Larch 1."
export function describeResult(vote) {
  const { outcome, result } = vote.record, { question } = vote.opening.body;
  if (vote.isWithdrawn) return gettext("This vote was withdrawn.");
  if (!result || result.refused) return outcome === "no quorum" ? report.say("few") : gettext("There is no result.");
  const pledges = report.describePledges(question, result), { sums, medians } = result.rounds?.[0] ?? {};
  const decision = isWithoutEffect(vote) ? gettext("This vote has no effect.") : pledges.join(" ") || report.describeDecision(vote);
  return [decision, !pledges.length && (sums || medians) && report.describeFigures(question, result)].filter(Boolean).join(" ");
}

const ANSWERS = {
  yes: gettext("Yes"),
  no: gettext("No"),
  abstain: gettext("Either is fine"),
  agree: gettext("I agree"),
  disagree: gettext("I disagree"),
  block: gettext("I can’t live with it"),
};

// Return a member's choice in words, such as "Yes" or "Oak, then Larch". Null for a pledge.
export function describeChoice({ record, opening: { kind, body } }, choice) {
  if (report.describePledges(body.question, record.result).length) return null;
  const { rule, options } = body.question, list = (chosen) => formatList(chosen.map((option) => options[option])) || gettext("None of them");
  if ((choice === "abstain" && kind === "assembly.open") || (isTickedElection(body) && !choice.length)) return gettext("Abstention");
  if (!Array.isArray(choice)) return ANSWERS[choice];
  if (!choice.length || (!Array.isArray(choice[0]) && !/^(score|majority-judgement)/.test(rule))) return list(choice);
  if (isTickedElection(body) && isTicks(choice, options.length - 1)) return list(choice[0]);
  const listMarks = (pairs) => report.formatList(pairs.filter(([, mark]) => mark !== null).map(([option, mark]) => `${options[option]} ${mark}`));
  if (!Array.isArray(choice[0])) return listMarks([...choice.entries()]);
  if (rule.startsWith("equal-shares")) return rule.includes("points") ? listMarks(choice) : list(choice.map(([option]) => option));
  return choice.map(list).reduce((before, after) => gettext("%(before)s, then %(after)s", { before, after }));
}

// --- the page's headline (node/api/messages/ballot_status.py) ---

const ANY = "\ufffc";  // in a sentence, a value that is not compared
const ANYTHING = new Proxy({}, { has: () => true, get: () => ANY });
const COUNTS = [0, 1, 2, 3, 11, 100];  // one for each plural form
const squeeze = (text) => text.replace(/[\s\p{C}\ufffd]/gu, "");
const toPattern = (sentence) => squeeze(sentence).replace(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(ANY, ".*");
const withoutNumbers = (text) => text.replace(/\(#\d+\)/g, "");
const isOneOf = (headline, sentences) => sentences.some((sentence) => new RegExp(`^${toPattern(sentence)}$`).test(squeeze(headline)));

const listApprovals = (values) => [gettext("Approved, %(yes)s to %(no)s.", values)];
const listRejections = ({ yes, no }) => [
  gettext("Not approved: %(yes)s for, %(no)s against.", { yes, no }),
  gettext("Not approved: %(yes)s for, %(no)s against, and %(blocks)s who cannot live with it.", { yes, no, blocks: ANY }),
  gettext("Not approved: there is a majority overall, but not among: %(classes)s.", ANYTHING),
  gettext("Not approved: there is a majority of the shares, but not of the members."),
  gettext("Nothing was chosen."),
  gettext("No one is elected."),
];
const listWins = (people) => [gettext("Chosen: %(options)s.", { options: people }), ...COUNTS.flatMap((count) => [
  ngettext("Chosen by lot: %(people)s.", "Chosen by lot: %(people)s.", count, { people }),
  ngettext("%(people)s is elected.", "%(people)s are elected.", count, { people }),
])];
const listFailures = ({ voted }) => [
  gettext("This vote was withdrawn, so it has no result."),
  gettext("This vote has no result: each time it ended, too few of the counting computers were on."),
  gettext("No one voted, but at least %(needed)s had to. Nothing was decided.", ANYTHING),
  gettext("Those who voted hold %(voted)s of %(all)s shares, but at least %(needed)s were needed. Nothing was decided.", ANYTHING),
  gettext("Fewer than three people cast these votes, so they would not have stayed secret. Nothing was decided."),
  ngettext("Only %(voted)s of %(people)s voted, but at least %(needed)s had to. Nothing was decided.", "Only %(voted)s of %(people)s voted, but at least %(needed)s had to. Nothing was decided.", voted, { voted, people: ANY, needed: ANY }),
];
const listPledges = () => [
  gettext("We are still short of: %(things)s", ANYTHING),
  gettext("There is enough of everything."),
  gettext("There is enough: %(sum)s of %(need)s.", ANYTHING),
  gettext("We are still %(short)s short of %(need)s.", ANYTHING),
];
// What becomes of a result depends on the council's rules, which phones do not apply.
const listConsequences = () => [
  gettext("This vote has no effect: %(why)s.", ANYTHING) + ANY,
  gettext("This vote has no effect: no one was chosen who could do this."),
  gettext("Drawn by lot: %(people)s. This lot alone gives no one the role.", ANYTHING),
  gettext("We decided this, but it is not in force: too few of our member councils agreed."),
  gettext("This is decided here, and comes into force once enough of our member councils agree."),
  gettext("What was decided here no longer applies: %(why)s.", ANYTHING) + ANY,
];
const listShortfalls = () => [
  gettext("No one is elected.") + ANY,
  gettext("Most of those who voted want this, but it needs more shares."),
  gettext("Most of those who voted want this, but too few of us overall."),
];

// A name may have been erased, or be missing from the copy, so only a loser's name in place of a winner's is a difference.
function namesLoser(headline, { question, effect }, elected) {
  let rest = squeeze(headline);
  const candidates = question.options.map((name, option) => ({ name: squeeze(withoutNumbers(name)), hasWon: elected.includes(option) }));
  const wrong = candidates.filter((_, option) => effect.candidates[option]).sort((a, b) => b.name.length - a.name.length || b.hasWon - a.hasWon).filter(({ name, hasWon }) => {
    const isNamed = rest.includes(name);
    rest = rest.replace(name, " ");
    return isNamed !== hasWon;
  });
  return wrong.some(({ hasWon }) => hasWon) && wrong.some(({ hasWon }) => !hasWon);
}

function fitsHeadline(vote, headline) {
  const { record, opening: { body }, effect } = vote, { result } = record, says = (sentences) => isOneOf(headline, sentences);
  if (record.outcome !== "decided") return says(listFailures(record));
  if (says([gettext("Counted, but not confirmed yet.")])) return true;
  if ((body.effect || body.committee || effect?.kind !== "decision") && says(listConsequences())) return true;
  if (body.effect && (!effect || ["decision", "lapse"].includes(effect.kind) || effect.members?.length === 0) && says(listShortfalls())) return true;
  if (winsOnlyByChosenWeights(vote)) return says([report.say("unequal")]);
  const { answers = [], medians } = result.rounds?.[0] ?? {}, { options, seats = 1 } = body.question, totals = Object.fromEntries(answers);
  if (report.describePledges(body.question, result).length && says(listPledges())) return true;
  if (medians && seats >= options.length) return says([gettext("The middle rating for each: %(marks)s.", ANYTHING)]);
  if (isWithoutEffect(vote)) return false;
  const figures = { yes: totals.yes ?? totals.agree, no: totals.no ?? totals.disagree };
  if (!options.length || !result.elected.length) return says(isAdopted(vote) ? listApprovals(figures) : listRejections(figures));
  if (body.effect?.candidates) return says(listWins(ANY).map((sentence) => sentence + ANY)) && !namesLoser(headline, body, result.elected);
  const winners = [(option) => options[option], (option) => `${options[option]} (#${option + 1})`].map((name) => formatList(result.elected.map(name)));
  return says(winners.flatMap(listWins));
}

function fitsTitle({ title, opening: { body } }, shown) {
  const [signed, seen] = [squeeze(title ?? ""), squeeze(shown)];
  if (!/[\p{L}\p{N}]/u.test(signed) || body.endorses || [signed, squeeze(gettext("A vote"))].includes(seen)) return true;
  return body.effect?.kind === "adopt" && seen.endsWith(`:${signed}`);  // after the title of its text
}

// Return whether an honest server could show this title and headline for a result.
export const fitsPage = (vote, { title, headline }) => fitsTitle(vote, title) && fitsHeadline(vote, headline);

// Return whether a headline announces a result.
export const isResultHeadline = (headline) => isOneOf(headline, [...listApprovals(ANYTHING), ...listRejections(ANYTHING), ...listWins(ANY)]);
