// Compare everything that decides with what the page shows, before it is signed (`prepared` in submit_operation.js).
//
// A check gets a decision, and refuses it by throwing or by returning false:
//   device, council, kind, body, texts, parts   what would be signed
//   at        its position in the log, if that is known already
//   find(id)  a verified operation of that council (signed_records.js)
//   press     {form, button, label, council, find}, or null if no button was pressed. `label` is what the button
//             said. Pages do not update during a press.
import { useChecks } from "./deciding_kinds.js";
import { FEDERATION_CHECKS, SEAT_CHECKS } from "./decision_federation.js";
import { checkAdoption, checkProposalWithdrawal } from "./decision_texts.js";
import { MEMBERSHIP_CHECKS } from "./decision_membership.js";
import { checkWithdrawal } from "./decision_withdrawals.js";
import { OPENING_CHECKS } from "./decision_openings.js";
import { VOTE_CHECKS } from "./decision_votes.js";
import { findHelped } from "./helped_voters.js";
import { operationText } from "./ids.js";
import { gettext } from "./phone_words.js";
import { ANY_TEXT, fits } from "./sentence_patterns.js";
import { NotShown, insistShown, isPlainPress, readShown } from "./shown_card.js";
import { MOTION_CHECKS, REPLACEMENT_CHECKS } from "./decision_motions.js";
import { findRecord } from "./signed_records.js";

// The kind of an effect -> the check for moving it or agreeing to it. That also gets `effect`, and the signed `motion`
// unless it is new.
const EFFECT_CHECKS = {
  adopt: checkAdoption,
  ...MOTION_CHECKS,
  ...FEDERATION_CHECKS,
};

// The kind of an operation -> its check.
const CHECKS = {
  ...MEMBERSHIP_CHECKS,
  "motion.move": (decision) => checkEffect({ ...decision, effect: decision.body.effect, motion: null }),
  "motion.assent": checkAssent,
  "motion.withdraw": checkWithdrawal,
  "proposal.withdraw": checkProposalWithdrawal,
  ...VOTE_CHECKS,
  ...OPENING_CHECKS,
  ...REPLACEMENT_CHECKS,
  ...SEAT_CHECKS,
};

// Without a check, nothing is signed.
async function runCheck(checks, kind, decision) {
  insistShown(Object.hasOwn(checks, kind) && (await checks[kind](decision)) !== false);
}

async function checkEffect(decision) {
  const { council, device, effect, press } = decision;
  // A button with someone's name never signs for the phone's owner. The PIN says which voter on paper it is.
  if (press && fits(press.label, gettext("%(name)s agrees", { name: ANY_TEXT }))) insistShown(await findHelped(council, device));
  await runCheck(EFFECT_CHECKS, effect.kind, decision);
}

async function checkAssent(decision) {
  const motion = await decision.find(decision.body.motion);
  insistShown(motion.kind === "motion.move");
  await checkEffect({ ...decision, effect: motion.body.effect, motion });
}

// The presses that are being carried out. On a slow connection there can be several.
const presses = new Set();

// Run `work` for the press of a button, before anything has changed its label.
export async function withPress(form, button, work) {
  const press = { form, button, label: readShown(button) };
  if (isPlainPress(form, button)) presses.add(press);
  try {
    return await work();
  } finally {
    presses.delete(press);
  }
}

// Throw if the page acts in another council than its address says, or if the position that the server gave would leave
// an agreement or a withdrawal without effect, although it reaches the copy.
function checkPlace({ kind, body, at }) {
  const [address] = /^\/c\/bafy[a-z2-7]{55}/.exec(location.pathname) ?? [], subject = kind.startsWith("motion.") && (body.motion ?? body.assent);
  insistShown(!address || address === document.body.dataset.path);
  insistShown(!at || !subject || at.deps.includes(operationText(subject)));
}

// Throw unless one of the present presses asks for a decision.
export async function checkDecision({ texts = [], parts = [], ...operation }) {
  const { council, kind } = operation, find = (id) => findRecord(council, id), errors = [];
  checkPlace(operation);
  for (const press of presses.size ? [...presses].reverse() : [null]) {
    try {
      return await runCheck(CHECKS, kind, { ...operation, texts, parts, find, press: press && Object.assign(press, { council, find }) });
    } catch (cause) {
      errors.push(cause instanceof TypeError ? new NotShown(null, { cause }) : cause);  // the page lacks a part, or a record a field
    }
  }
  throw errors[0];
}
useChecks(checkDecision);
