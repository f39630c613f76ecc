// Say what a signed result is.
// A `vote` has the result's record, the ballot's opening and title, and its `effect` in an epoch, if one names it.
import { formatChoice } from "./operation_words.js";
import { gettext, language } from "../base/phone_words.js";
import { isAdopted } from "../proofs/proof_certificate.js";
import { Report } from "../proofs/proof_report.js";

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
  unchosen: gettext("No one chose {options}. The result is still: {names}."),
  drawn: gettext("Drawn by lot: {names}."),
  nothing: gettext("Nothing was chosen."),
  sums: gettext("Totals: {list}."),
  medians: gettext("Middle ratings: {list}."),
  pledged: gettext("Needed: {needed}. Pledged: {pledged}."),
});

// A change can win its count, and still have too few members behind it.
const isWithoutEffect = (vote) => vote.effect?.kind === "lapse" || Boolean(vote.effect?.kind === "decision" && vote.opening.body.effect && isAdopted(vote));

// Return the outcome in sentences, such as "Chosen: “Oak”. Totals: “Oak” 3, “Larch” 1."
export function describeResult(vote) {
  const { outcome, result } = vote.record, { question } = vote.opening.body;
  if (vote.isWithdrawn) return gettext("This vote was cancelled.");
  if (!result || result.refused) return outcome === "no quorum" ? report.say("few") : gettext("There is no result.");
  const pledges = report.describePledges(vote), { sums, medians } = result.rounds?.[0] ?? {};
  const decision = isWithoutEffect(vote) ? gettext("This vote has no effect.") : pledges.join(" ") || report.describeDecision(vote);
  return [decision, !pledges.length && (sums || medians) && report.describeFigures(question, result)].filter(Boolean).join(" ");
}

// Return a member's choice in words. Null for a pledge.
export const describeChoice = ({ record, opening }, choice) => (report.describePledges({ record, opening }).length ? null : formatChoice(opening, choice));
