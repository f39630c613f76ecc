// The door (chapter 7.2): from `folkmoot/7` on, every decision is checked against today's members.

import { hex, same, trim } from "./bytes.mjs";
import { encode, isInteger } from "./cbor.mjs";
import { isEighth } from "./charter.mjs";
import { divide } from "./classes.mjs";
import { matterOf, minAssents } from "./compose.mjs";
import { isInForce } from "./endorsing.mjs";
import { compare, fraction, times } from "./fraction.mjs";
import { protects, sharesOf, votersOf } from "./holdings.mjs";
import { isOnlyPart } from "./tallies.mjs";
import { isMajority, needed } from "./threshold.mjs";

export const TOO_FEW_ASKED = "too few of the present members were asked";
export const TOO_FEW_AGREED = "too few of the present members took part, or agreed";

/** Return today's members: those with a vote whom an earlier epoch admitted. */
export const todayOf = (state) => [...state.members.values()].filter(votersOf(state)).filter(({ since }) => since <= state.number);

/** Whether a set or a map has the memberships of more than half of these members. */
export const hasMost = (people, members) => 2 * members.filter(({ membership }) => people.has(membership)).length > members.length;

// --- offices --------------------------------------------------------------------------------------

// JavaScript has no full case folding. These mappings make the same letters equal, if the dotless i is left alone.
export const folded = (name) => [...trim(name)].map((letter) => (letter === "ı" ? letter : letter.toLowerCase().toUpperCase().toLowerCase())).join("");

const isAmong = (office, names) => names.map(folded).includes(folded(office));

const hasRights = ({ charter }, office) => isAmong(office, ["treasurer", charter.ballots.openers ?? ""]);

const isVacantTitle = (state, effect) => effect?.kind === "office" && !hasRights(state, effect.office) && !isAmong(effect.office, [...state.offices.keys()]);

/** Return an election's effect without the winners whom too few votes were for (null if none is left), and those winners. */
export const dropWinners = (state, effect, { backing, seats }) => {
  if (effect === null || backing === null) return { effect, dropped: [] };
  const [field, nameOf] = effect.kind === "office" ? ["members", (member) => member] : ["delegates", ({ person }) => person];
  const places = effect.kind !== "office" || hasRights(state, effect.office) ? 1 : Math.min(seats, state.offices.get(effect.office)?.length ?? seats);
  const isBacked = (winner) => {
    const weight = backing.of(hex(nameOf(winner)));
    return compare(weight, backing.nobody) > 0 && (seats === 1 || compare(times(weight, fraction(2 * places)), backing.all) >= 0);
  };
  const left = effect[field].filter(isBacked);
  return { effect: left.length ? { ...effect, [field]: left } : null, dropped: effect[field].filter((winner) => !isBacked(winner)).map(nameOf) };
};

// --- what an effect needs -------------------------------------------------------------------------

/** Whether an effect only raises the threshold for admissions to more than half, and perhaps makes room. */
const endsFirstDay = ({ charter }, effect) => {
  if (effect?.kind !== "charter" || isMajority(charter.thresholds.admission)) return false;
  const raised = (group, name) => {
    const value = effect.charter[group]?.[name];
    return isInteger(value) && value > charter[group][name] ? { ...charter[group], [name]: value } : charter[group];
  };
  const thresholds = { ...charter.thresholds, admission: ["more_than", 1, 2] };
  return same(encode(effect.charter), encode({ ...charter, thresholds, size: raised("size", "max"), limits: raised("limits", "storage") }));
};

const hasQuorum = ({ charter }, today, { way, asked, voted }) => {
  const people = today.map(({ membership }) => membership).filter((who) => asked.has(who));
  return people.filter((who) => voted.has(who)).length >= Math.min(needed(charter.ballots.quorum, people.length), way === "assembly" ? 2 : Infinity);
};

/** Whether a member signed, with a device that is hers, or was at some time during the ballot. */
const hasSigned = ({ membership, person, devices, seat }, { signers, begun }) => {
  const [device, earlier] = [signers.get(membership), [...(begun?.members.values() ?? [])].find((one) => one.person === person)];
  if (device === undefined) return false;
  return device === null || devices.has(device) || (seat === undefined && earlier !== undefined && (earlier.devices.has(device) || !begun.devicesEver.has(device)));
};

const hasSignatures = (state, today, effect, consent) => {
  const [shares, matter] = [sharesOf(state), matterOf(effect)];
  const holdingsOf = (members) => members.map(({ membership }) => shares.get(membership));
  const total = (holdings) => holdings.reduce((all, one) => all + one, 0);
  // In a secret ballot, the largest holders among those who still count are taken to be the dissenters.
  const support = holdingsOf(today.filter((member) => hasSigned(member, consent))).sort((a, b) => b - a).slice(consent.dissenters);
  if (effect.kind === "erase" && isInForce(state, hex(effect.operation))) return 2 * support.length > today.length;
  const hasVotingSeat = [...state.members.values()].filter(votersOf(state)).some(({ seat }) => seat !== undefined);
  if (effect.kind === "instruct" && isEighth(state.charter) && hasVotingSeat) return 2 * support.length > today.length;
  if (support.length < minAssents(state, matter, today.length)) return false;
  return !protects(state.charter, effect.kind, matter) || ["rekey", "believe"].includes(effect.kind) || 2 * total(support) > total(holdingsOf(today));
};

const hasClasses = ({ charter }, today, { kind }, { signers }) => {
  const { classes } = charter.ballots;
  if (classes?.by !== "each" || !["adopt", "charter"].includes(kind)) return true;
  const present = new Map(today.filter(({ membership, absent }) => !absent || signers.has(membership)).map((member) => [member.membership, member]));
  return [...divide(classes, present).values()].every((group) => group.length === 0 || hasMost(signers, group.map((who) => present.get(who))));
};

// --- motions and certificates ---------------------------------------------------------------------

/** Whether the door lets a motion through. */
export const passesMotion = (state, effect, consent) => {
  if (isOnlyPart(state, effect)) return false;
  const today = todayOf(state);
  return endsFirstDay(state, effect) || (hasSignatures(state, today, effect, consent) && hasClasses(state, today, effect, consent));
};

/** Return why the door refuses the result of a ballot that is no endorsement, or null. */
export const whyRefused = (state, { effect, item, round, kept, committee }, consent) => {
  const changes = [effect, item, round, kept].some((change) => change !== null);
  if (committee !== null || (!changes && consent.way === "lot") || endsFirstDay(state, effect)) return null;
  const today = todayOf(state);
  if (!hasMost(consent.asked, today)) return TOO_FEW_ASKED;
  if (!changes) return null;
  if (consent.way === "lot") return isVacantTitle(state, effect) ? null : "a lot only fills an empty office without rights";
  return hasQuorum(state, today, consent) && (effect === null || hasSignatures(state, today, effect, consent)) ? null : TOO_FEW_AGREED;
};
