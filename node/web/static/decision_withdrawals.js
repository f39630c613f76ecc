// The check for withdrawing an agreement.
import { showsFederationWithdrawal } from "./decision_federation.js";
import { findTwin } from "./decision_motions.js";
import { checkTextWithdrawal, saysWithdraw } from "./decision_texts.js";
import { FEDERATION_KINDS } from "./federation_words.js";
import { hex } from "./ids.js";
import { readAddress } from "./motion_forms.js";
import { ShownWords, buildHeading } from "./motion_headings.js";
import { findMembers, findMotion } from "./own_agreements.js";
import { findHeading, listBefore, says } from "./shown_motion.js";

// Return whether a page is about an effect within a council. On the home page, only admissions can be undone.
async function showsWithdrawal({ press, effect }) {
  const words = new ShownWords(press), [page, id] = readAddress(), { button } = press;
  if (!saysWithdraw(press)) return false;
  if (!page) return effect.kind === "admit" && says(findHeading(button), await words.name(effect.request));
  const shown = await findTwin(press, page === "m" ? id : press.form.dataset.what, effect);
  return shown && says(listBefore(button, document, "h1").at(-1), await buildHeading(shown, words));
}

// The kind of an effect -> its check, which also gets `effect` and `motion`.
const CHECKS = {
  adopt: checkTextWithdrawal,
  ...Object.fromEntries(FEDERATION_KINDS.map((kind) => [kind, showsFederationWithdrawal])),
};

export async function checkWithdrawal(decision) {
  const { council, device, body, find } = decision, agreement = await find(body.assent);
  // Only a copy knows a member's other devices. Nodes ignore the withdrawal of someone else's agreement in any case.
  const [me, author] = await findMembers(council, [hex(device.publicKey), agreement.author]);
  if (me && author && me !== author) return false;
  const motion = await findMotion(agreement, find), { effect } = motion.body;
  const check = Object.hasOwn(CHECKS, effect.kind) ? CHECKS[effect.kind] : showsWithdrawal;
  return motion.kind === "motion.move" && check({ ...decision, effect, motion });
}
