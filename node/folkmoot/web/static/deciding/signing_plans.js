// The hall works out which operations a press needs. Check that they are about what the form names.
import { encode } from "../base/codec.js";
import { hex, parseOperation } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { findMotion } from "./own_agreements.js";
import { isSame } from "../proofs/proof_signatures.js";
import { findRecord } from "../copy/signed_records.js";

// Motions for the same change have equal values in these fields, apart from spelling, and nearly the same term. This
// must accept all that `is_same_effect` in node/folkmoot/views/messages/json_data.py does.
const SUBJECT_FIELDS = ["kind", "proposal", "request", "membership", "person", "parent", "ballot", "seat", "operation", "subject"];
const ANSWER_FIELDS = [
  "version", "attachment", "members", "delegates", "suspended", "handed", "epoch", "question", "split", "allowed",
  "office", "committee", "remit", "matter", "text", "shares", "replaces",
];
const TERM_FIELDS = ["since", "until"];
const SPELLED_FIELDS = { office: ["office"], form: ["committee", "remit"], reform: ["remit"], "hand-up": ["matter"], ask: ["text"], answer: ["text"] };
const DAY_MS = 86_400_000;
const MIN_TERM_SHIFT_MS = 600_000;
const MAX_TERM_SHIFT_MS = 14 * DAY_MS;

// Only the hall knows exactly which spellings are equal, so the phone compares letters and digits.
const dropSpelling = (text) => text.toLowerCase().toUpperCase().normalize("NFD").replace(/[^\p{Lu}\p{Lo}\p{N}]/gu, "");

function isSameTerm(first, second) {
  const lengths = [first, second].map(({ since, until }) => Number(until) - Number(since));
  const distance = Math.abs(Number(first.until) - Number(second.until));
  const maxShift = Math.min(Math.max(lengths[0] / 10, MIN_TERM_SHIFT_MS), MAX_TERM_SHIFT_MS);
  const isRepeated = lengths[0] === lengths[1] && distance <= maxShift;
  return isRepeated || distance < (Math.min(...lengths) >= 7 * DAY_MS ? DAY_MS : 1);
}

// Return the part of the vote that a split gives to one choice, rounded for comparing.
function sumShares(split, choice) {
  const shares = split.filter(([, , other]) => isSame(other, choice)).map(([part, whole]) => Number(part) / Number(whole));
  return shares.reduce((sum, share) => sum + share).toFixed(9);
}

// Return a field in the form in which it is compared: the order of a list does not matter, nor a default that is left out.
function readField(effect, name) {
  if (effect.kind === "stay" && name === "text") return null;  // a reason gives no power
  if (SPELLED_FIELDS[effect.kind]?.includes(name)) return dropSpelling(effect[name] ?? "");
  const value = name === "split" ? effect.split?.map(([, , choice]) => [choice, sumShares(effect.split, choice)]) : effect[name];
  return (Array.isArray(value) ? [...new Set(value.map((item) => hex(encode(item))))].sort().join() : value) || null;
}

// Return the fields that every effect about a motion, a version or a request to join has.
export async function findSubject(council, what) {
  const id = parseOperation(what), { kind, body } = await findRecord(council, id);
  if (kind === "motion.move") return Object.fromEntries([...SUBJECT_FIELDS, ...ANSWER_FIELDS, ...TERM_FIELDS].map((name) => [name, body.effect[name]]));
  return kind.startsWith("proposal.") ? { kind: "adopt", proposal: body.proposal ?? id, version: id } : { kind: "admit", request: id };
}

// Return whether two effects grant different requests of one applicant, on which members decide as one.
async function isSameApplicant(council, effects) {
  if (effects.some(({ kind }) => kind !== "admit") || isSame(effects[0].request, effects[1].request)) return false;
  const [first, second] = await Promise.all(effects.map(({ request }) => findRecord(council, request)));
  return first.kind === "council.request" && second.kind === first.kind && ["person", "device"].some((key) => isSame(first.body[key], second.body[key]));
}

// Throw unless the effect of each step has the fields of `subject`. A withdrawal may be from another text or answer.
export async function checkPlan(council, steps, subject) {
  const find = (id) => findRecord(council, id);
  for (const [kind, body] of steps) {
    const isWithdrawal = kind === "motion.withdraw", { effect } = (await findMotion(isWithdrawal ? await find(body.assent) : { kind, body }, find)).body;
    if (await isSameApplicant(council, [effect, subject])) continue;
    const names = Object.keys(subject).filter((name) => (isWithdrawal ? SUBJECT_FIELDS.includes(name) : !TERM_FIELDS.includes(name)));
    insistMatches(names.every((name) => isSame(readField(effect, name), readField(subject, name))));
    if (!isWithdrawal && subject.kind === "mandate") insistMatches(isSameTerm(subject, effect));
  }
}

// Make each step build on the member's last answers, so that it cannot cross them.
export const placeAfter = (steps, after = []) => steps.map(([kind, body, { needs = [] } = {}]) => [kind, body, { needs: [...new Set([...needs, ...after])] }]);

// Throw unless a motion that the hall has named has the fields of `subject`.
export const checkMotion = (council, motion, subject) => checkPlan(council, [["motion.assent", { motion: parseOperation(motion) }]], subject);
