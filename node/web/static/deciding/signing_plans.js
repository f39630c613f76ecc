// The hall works out which operations a press needs. Check that they are about what the form names.
import { parseOperation } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { findMotion } from "./own_agreements.js";
import { isSame } from "../proofs/proof_signatures.js";
import { findRecord } from "../copy/signed_records.js";

// Motions for the same change have equal values here. Names, lists and terms may be spelled differently, and only the
// hall knows how (`is_same_effect` in node/api/messages/json_data.py).
const SUBJECT_FIELDS = ["kind", "proposal", "version", "request", "membership", "person", "parent", "ballot", "seat", "operation", "subject"];

// Return the fields that every effect about a motion, a version or a request to join has.
export async function findSubject(council, what) {
  const id = parseOperation(what), { kind, body } = await findRecord(council, id);
  if (kind === "motion.move") return Object.fromEntries(Object.entries(body.effect).filter(([name]) => SUBJECT_FIELDS.includes(name)));
  return kind.startsWith("proposal.") ? { kind: "adopt", proposal: body.proposal ?? id, version: id } : { kind: "admit", request: id };
}

// Throw unless the effect of each step has the fields of `subject`. A withdrawal may be from another text or answer.
export async function checkPlan(council, steps, subject) {
  const find = (id) => findRecord(council, id);
  for (const [kind, body] of steps) {
    const isWithdrawal = kind === "motion.withdraw", { effect } = (await findMotion(isWithdrawal ? await find(body.assent) : { kind, body }, find)).body;
    const names = Object.keys(subject).filter((name) => !isWithdrawal || (SUBJECT_FIELDS.includes(name) && name !== "version"));
    insistMatches(names.every((name) => isSame(effect[name] || null, subject[name] || null)));
  }
}
