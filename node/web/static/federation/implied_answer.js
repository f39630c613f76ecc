// A yes to the delegates' proposed answer is also the member's own answer to that question (implied_answers.py). The hall
// only names motions. The phone reads the answer from the signed ballot in which the yes is asked for.
import { findForeign, findValue } from "../copy/foreign_records.js";
import { parseOperation, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { checkPlan, placeAfter } from "../deciding/signing_plans.js";

// Return the checked steps that go with a yes in the ballot `endorsement`. Nothing is signed.
export async function planImplied(council, endorsement, { assent, effect: isNew, back, after }) {
  const asking = await findForeign(council, parseOperation(endorsement));
  insistMatches(asking?.kind === "ballot.open" && asking.body.endorses);
  const proposed = await findValue(council, asking.body.endorses);
  insistMatches(proposed?.kind === "instruct");
  const { ballot, split = [], allowed = [] } = proposed;
  const subject = { kind: "instruct", parent: unhex(asking.council), ballot };
  const effect = { ...subject, ...(split.length && { split }), ...(allowed.length && { allowed }) };
  const steps = [
    ...back.map((id) => ["motion.withdraw", { assent: parseOperation(id) }, { needs: [id] }]),
    ...assent.map((id) => ["motion.assent", { motion: parseOperation(id) }, { needs: [id] }]),
    ...(isNew ? [["motion.move", { effect }]] : []),
  ];
  await checkPlan(council, steps, { ...subject, split, allowed });
  return placeAfter(steps, after);
}
