// Elections in which voters tick candidates, and items that can have several rounds (docs/protocol.md, chapter 18).
import { isAmong, isSame } from "./proof_signatures.js";

export const ITEM_DECIDED = "the item was decided already";
export const TOO_FEW = "too few took part";
export const TOO_FEW_ASKED = "too few of the present members were asked";
export const TOO_FEW_AGREED = "too few of the present members took part, or agreed";
export const NO_WINNER_BACKED = "too few votes were for any of the winners";

// Return the yes and no votes of each candidate in a result, or nothing if it has no figures.
export function listTicks({ rounds }) {
  const wins = rounds?.[0]?.pairwise;
  return wins?.slice(0, -1).map((row, option) => ({ option, yes: row.at(-1), no: wins.at(-1)[option] })) ?? [];
}

// Return how many people took office by a vote, or 1 if it put its text in force.
function countFilled({ effect, record, opening: { body } }) {
  if (effect?.kind === "adopt") return 1;
  const elected = body.effect?.candidates?.filter((member, option) => member && record.result?.elected.includes(option)) ?? [];
  return elected.filter((member) => isAmong(member, effect?.members ?? [])).length;
}

// Return the options that won a round at an assembly, but whose members the signed epoch left out of the office.
export function listUnseated({ effect, record, opening: { body } }) {
  if (!["office", "decision"].includes(effect?.kind) || !(Number.isInteger(effect.step) || effect.dropped)) return [];
  return record.result?.elected.filter((option) => body.effect?.candidates?.[option] && !isAmong(body.effect.candidates[option], effect.members ?? [])) ?? [];
}

// Return the names of the sentences about what a file leaves open about an election or an open text.
// votes: all votes on that item, each with `effect`, its entry in a signed epoch, if the file has one.
export function listRoundDoubts(votes) {
  const steps = new Set(votes.map(({ effect }) => effect?.step).filter(Number.isInteger));
  // Only a result can make another vote lapse for one of these reasons.
  const last = Math.max(votes.some(({ lapsed }) => [ITEM_DECIDED, TOO_FEW].includes(lapsed)) ? 0 : -1, ...steps);
  const doubts = {
    unapplied: votes.some(({ effect, record }) => !effect && record.result),
    preceded: steps.size <= last,
    unended: votes.reduce((sum, vote) => sum + countFilled(vote), 0) < (votes[0].item.terms.seats ?? 1),
  };
  return Object.keys(doubts).filter((name) => doubts[name]);
}

// Return whether what won with the weights that the opener chose does not win with one vote each.
export function winsOnlyByChosenWeights({ record: { result, equal }, opening: { body } }) {
  if (!equal || !result.elected.length || body.endorses || !(body.weights?.length || body.classes?.by === "shares")) return false;
  const listWinners = ({ elected }) => (body.effect?.kind === "elect-delegates" ? elected : [...elected].sort());
  return !isSame(listWinners(result), listWinners(equal));
}

// Return the names of the winners that got no tick or point.
export function listUnchosen({ record: { result }, opening: { body } }) {
  const sums = result?.rounds?.[0]?.sums;
  return (result?.elected ?? []).filter((option) => String(sums?.[option]) === "0").map((option) => body.question.options[option]);
}
