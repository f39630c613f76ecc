// Compare what the epochs of a saved copy (saved_copy.js) decide with what members signed. Thresholds are not applied.
import { hex, unhex } from "../base/ids.js";
import { isAdopted } from "../proofs/proof_certificate.js";
import { digestOf, isAmong, isSame } from "../proofs/proof_signatures.js";
import { orNull } from "./saved_history.js";

// Effects that never come about without a motion or a ballot.
const DECIDED_KINDS = ["adopt", "in-force", "admit", "remove", "rekey", "charter", "tellers", "office", "shares", "erase", "form", "reform", "dissolve", "overrule", "join", "mandate", "instruct", "hand-up"];
const COPIED_FIELDS = ["proposal", "version", "membership", "person", "device", "office", "committee", "parent", "operation", "profile", "split", "allowed", "handed"];

// Replace memberships by their people, since a decision also applies to someone who has left and come back meanwhile.
function toPeople(copy, value) {
  if (Array.isArray(value)) return value.map((item) => toPeople(copy, item));
  return (value instanceof Uint8Array && copy.members.get(hex(value))?.firstKey) || value;
}
const isSubset = (copy, part, whole) => toPeople(copy, part).every((item) => isAmong(item, toPeople(copy, whole)));

// Return whether an epoch's effect can follow from the one that members were asked about (docs/protocol.md, 7.10).
async function followsFrom(copy, effect, asked) {
  if (effect.kind === "lead") return isAnsweredBy(effect, asked);
  const isPartOf = (name) => !asked[name] || isSubset(copy, effect[name], asked[name]);
  return effect.kind === asked.kind && COPIED_FIELDS.every((name) => !(name in asked && name in effect) || isSubset(copy, [effect[name]], [asked[name]]))
    && ["members", "shares", "delegates"].every(isPartOf)
    && (!asked.tellers || effect.tellers.every(({ key }) => asked.tellers.some((teller) => isSame(teller.key, key))))
    && (!asked.request || isSame(effect.membership, asked.request))
    && (!asked.charter || isSame(effect.charter, await digestOf(asked.charter)));
}

// Return whether a lead has the question of an instruction, and the choice to which that gives the whole vote (7.13).
function isAnsweredBy({ parent, ballot, choice }, asked) {
  const [share, ...others] = asked.split ?? [];
  const isWhole = Boolean(share) && !others.length && share[0] === share[1];
  return asked.kind === "instruct" && isWhole && isSame([asked.parent, asked.ballot, share[2]], [parent, ballot, choice]);
}

// A relay names its question, and leaves the answer to the councils below (15.6).
const isRelayedBy = ({ parent, ballot, choice }, { effect, endorses }) => Boolean(endorses) && isSame([effect.parent, effect.ballot, "yes"], [parent, ballot, choice]);

async function checkAssents(copy, effect, rows) {
  const agreed = new Set(), withdrew = new Set(), onRoll = new Set(rows.map(([id]) => hex(id)));
  let asked;
  for (const id of effect.assents) {
    const assent = copy.find(id), member = copy.owners.get(assent?.author), motion = assent?.kind === "motion.assent" ? copy.find(assent.body.motion) : assent;
    if (!member || !onRoll.has(hex(member.id)) || !member.enrolments.get(assent.author).isGranted) continue;
    if (motion?.kind !== "motion.move" || !(await followsFrom(copy, effect, motion.body.effect))) continue;
    asked = motion.body.effect;
    agreed.add(member);
    if (copy.list("motion.withdraw", id).some(({ author }) => copy.owners.get(author) === member)) withdrew.add(member);
  }
  return { asked, agreed: [...agreed], withdrew: [...withdrew], isBacked: agreed.size > 0 && agreed.size === effect.assents.length };
}

async function checkBallot(copy, effect, holders) {
  const result = copy.results.get(hex(effect.record)), asked = result.opening.body.effect;
  if (effect.kind === "lead") return { result, isBacked: isAdopted(result) && isRelayedBy(effect, result.opening.body) };
  if (!asked.candidates) return { result, asked, isBacked: isAdopted(result) && (await followsFrom(copy, effect, asked)) };
  // At an assembly, an election also keeps earlier holders of the office.
  const winners = result.record.result.elected.map((option) => asked.candidates[option]);
  const hasWinners = isSubset(copy, effect.members ?? effect.delegates, [...winners, ...(result.opening.kind === "assembly.open" ? holders : [])]);
  return { result, isBacked: ["office", "mandate"].includes(effect.kind) && effect.office === asked.office && hasWinners };
}

// holders: those who had the effect's office before.
function checkDecision(copy, effect, epoch, holders = []) {
  if (effect.assents) return checkAssents(copy, effect, [...copy.epochs[epoch.number - 1].rows, ...epoch.rows]);
  if (effect.record) return checkBallot(copy, effect, holders);
  if (epoch.isByMembers) return { isBacked: true };
  // The founder of a group chooses its first members alone (7.9).
  const acceptance = copy.find(effect.membership), choice = copy.find(unhex(acceptance.deps[0])), chooser = copy.owners.get(choice.author);
  const isChosen = effect.kind === "admit" && choice.kind === "council.choose" && isSame(choice.body.person, effect.person);
  return isChosen && chooser ? { asked: { kind: "admit", request: effect.membership }, agreed: [chooser], isBacked: true } : null;
}

// Return whether members must have signed for an effect. The end of a lead claims nothing.
function needsBacking({ kind, assents, choice }) {
  if (kind === "lead") return choice !== undefined;
  return DECIDED_KINDS.includes(kind) || (Boolean(assents) && kind !== "lapse");
}

// Return the decisions and leads, the oldest first, as {effect, epoch, isBacked}. They also have the effect that was
// `asked`, and a `result` or the members who `agreed` and `withdrew`, as far as the copy shows these.
export async function checkDecisions(copy) {
  const decisions = [], offices = new Map(), used = new Set();
  for (const epoch of copy.epochs) {
    for (const effect of epoch.effects) {
      if (!needsBacking(effect)) continue;
      // Old agreements must not bring back what was replaced since.
      const reasons = (effect.assents ?? (effect.record ? [effect.record] : [])).map(hex), isRepeated = reasons.some((id) => used.has(id));
      const backing = isRepeated ? null : await orNull(() => checkDecision(copy, effect, epoch, offices.get(effect.office)));
      decisions.push({ effect, epoch, ...backing });
      // The answers behind a lead can lead again, and make a decision.
      if (effect.kind !== "lead" || !effect.assents) for (const id of reasons) used.add(id);
      if (effect.kind === "office") offices.set(effect.office, effect.members);
    }
  }
  return decisions;
}
