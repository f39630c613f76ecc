// Recognise elections in which voters tick candidates (docs/protocol.md, chapter 18).
import { isSame } from "./proof_signatures.js";

// Return whether the opening of a ballot has the question in which a candidate needs more yes than no.
export function isTickedElection({ question: { rule, settings, options }, effect }) {
  if (rule !== "schulze-winning/1" || (effect && !effect.candidates)) return false;
  const last = (effect ? effect.candidates : options).length - 1;
  return (effect ? effect.candidates.indexOf(null) === last : options[last] === "No one") && isSame(settings, { status_quo: last });
}

// Return whether a ranking abstains, or only says yes or no to each candidate. noOne: the number of the last option.
export function isTicks(ranking, noOne) {
  const tier = ranking.findIndex((options) => isSame(options, [noOne]));
  return !ranking.length || (tier >= 0 && tier <= 1 && ranking.length - tier <= 2 && new Set(ranking.flat()).size === noOne + 1);
}
