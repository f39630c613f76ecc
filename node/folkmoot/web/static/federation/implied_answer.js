// A yes to the delegates' proposed answer is also the member's own answer to that question (implied_answers.py). The hall
// only names motions. The phone reads the answer from the signed ballot in which the yes is asked for. The same goes for a
// yes in the commune's own ballot on an answer.
import { findForeign, findValue } from "../copy/foreign_records.js";
import { operationText, parseOperation, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { checkPlan, placeAfter } from "../deciding/signing_plans.js";
import { findRecord } from "../copy/signed_records.js";
import { call } from "../sending/submit_operation.js";

// Return the checked steps that go with a yes in the ballot `endorsement`. Nothing is signed.
async function planImplied(council, endorsement, plan) {
  const asking = await findForeign(council, parseOperation(endorsement));
  insistMatches(asking?.kind === "ballot.open" && asking.body.endorses);
  const proposed = await findValue(council, asking.body.endorses);
  insistMatches(proposed?.kind === "instruct");
  return planAnswer(council, { ...proposed, parent: unhex(asking.council) }, plan);
}

// Return the checked steps that give `choice` for the commune's own seat too, in a vote that a middle tier passes down.
async function planOwnSeat(council, ballot, choice, plan) {
  const above = await findForeign(council, parseOperation(ballot));
  insistMatches(above?.kind === "ballot.open" && !above.body.endorses);
  return planAnswer(council, { parent: unhex(above.council), ballot: parseOperation(ballot), split: [[1, 1, choice]] }, plan);
}

// Return the checked steps for the other answers that the hall's plan for an answer to `ballot` names.
export async function planFurtherAnswers(council, ballot, choice, { implied, own_seat: ownSeat }) {
  const steps = choice === "yes" && implied ? await planImplied(council, ballot, implied) : [];
  return ownSeat ? [...steps, ...(await planOwnSeat(council, ballot, choice, ownSeat))] : steps;
}

// Sign the answer that goes with a vote in one of this council's ballots, if any does. A sealed vote must not show.
export async function signVotedAnswer({ path, council, say }, ballot, choice) {
  if (!["yes", "agree"].includes(choice)) return;
  const { effect, hidden, secret } = (await findRecord(council, parseOperation(ballot))).body;
  if (effect?.kind !== "instruct" || hidden || secret?.length) return;
  const plan = await call(`${path}/b/${ballot}/answer`, {});
  const approved = await planFurtherAnswers(council, operationText(effect.ballot), effect.split?.[0]?.[2], plan);
  for (const step of [...approved, ...(await planAnswer(council, effect, plan))]) await say(...step);
}

async function planAnswer(council, { parent, ballot, split = [], allowed = [] }, { assent, effect: isNew, back, after }) {
  const subject = { kind: "instruct", parent, ballot };
  const effect = { ...subject, ...(split.length && { split }), ...(allowed.length && { allowed }) };
  const steps = [
    ...back.map((id) => ["motion.withdraw", { assent: parseOperation(id) }, { needs: [id] }]),
    ...assent.map((id) => ["motion.assent", { motion: parseOperation(id) }, { needs: [id] }]),
    ...(isNew ? [["motion.move", { effect }]] : []),
  ];
  await checkPlan(council, steps, { ...subject, split, allowed });
  return placeAfter(steps, after);
}
