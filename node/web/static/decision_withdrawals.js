// The check for withdrawing an agreement. Nodes ignore the withdrawal of someone else's, so only its subject matters.
import { showsFederationWithdrawal } from "./decision_federation.js";
import { checkTextWithdrawal } from "./decision_texts.js";
import { FEDERATION_KINDS } from "./federation_words.js";
import { findMotion } from "./own_agreements.js";

// The kind of an effect -> its check, which also gets `effect` and `motion`.
const CHECKS = new Map(Object.entries({
  adopt: checkTextWithdrawal,
  ...Object.fromEntries(FEDERATION_KINDS.map((kind) => [kind, showsFederationWithdrawal])),
}));

export async function checkWithdrawal(decision) {
  const motion = await findMotion(await decision.find(decision.body.assent), decision.find), { effect } = motion.body;
  return motion.kind === "motion.move" && CHECKS.get(effect.kind)?.({ ...decision, effect, motion });
}
