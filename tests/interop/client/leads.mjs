// Leading answers (chapter 7.13): the count among a council's members, and where they count in its parent (15.4).

import { hex, same, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest, isNinth } from "./charter.mjs";
import { matterOf } from "./compose.mjs";
import { todayOf } from "./door.mjs";
import { instructionOf, readLead, readTally } from "./instructions.mjs";
import { questionOf } from "./parents.mjs";
import { isForming } from "./state.mjs";
import { nameOf, thingsOf } from "./things.mjs";
import { meets } from "./threshold.mjs";

const MIN_SUPPORTERS = 3;
const GRAVE_MATTERS = ["admission", "removal", "rekey", "charter", "tellers"];

export const isWhole = (effect) => effect?.kind === "instruct" && effect.split?.length === 1 && BigInt(effect.split[0][0]) === BigInt(effect.split[0][1]);

export const choiceOf = ({ split }) => split[0][2];

export const isSameChoice = (one, other) => same(encode(one), encode(other));

// --- the recorded leads ---------------------------------------------------------------------------

/** Read one of the council's own entries into its recorded leads and tallies. A relay's lead, which has a `record`, sets none. */
export const recordEntry = (state, effect) => {
  const isRelayed = effect.kind === "lead" && effect.record !== undefined;
  const entry = isRelayed ? { ...effect, kind: "instruct" } : effect;
  readLead(state.leads, entry, state.number + 1);
  readTally(state.tallies, entry, state.number + 1);
};

// --- the count ------------------------------------------------------------------------------------

/** Return the assents to these motions that have not ended, ascending by id. */
export const answersTo = (motions) =>
  motions
    .flatMap((motion) => [...motion.assents].filter(([id]) => !motion.withdrawn.has(id)).map(([id, author]) => ({ ...author, id, motion: motion.id, time: motion.time, choice: choiceOf(motion.effect) })))
    .sort((one, other) => (one.id < other.id ? -1 : 1));

/** Whether the council meets the conditions that a lead and a tally have in common. */
export const mayAnswer = (state, { parent }) => !isForming(state) && state.parents.has(hex(parent)) && !state.charter.ballots.classes;

export const isDecided = (state, question) => thingsOf(question).some((thing) => state.last.has(thing));

/** Return a member's lowest answer if she gives a choice, or undefined. */
export const findGiven = ({ membership, devices }, answers) => {
  const own = answers.filter(({ who, device }) => who === membership && devices.has(device));
  return own.every(({ choice }) => isSameChoice(choice, own[0].choice)) ? own[0] : undefined;
};

/** Return how many of today's members a lead needs as supporters. */
export const countMinimum = (today) => Math.max(MIN_SUPPORTERS, Math.ceil(today.filter(({ absent }) => !absent).length / 6));

/**
 * Return the choice that leads, with the lowest answer of each supporter, or null.
 * question: an effect `instruct` about it.
 * answers: those to the question, ascending by id.
 */
export const countLead = (state, question, answers) => {
  if (!mayAnswer(state, question) || state.seats.size > 0 || isDecided(state, question)) return null;
  const today = todayOf(state);
  const given = today.flatMap((member) => findGiven(member, answers) ?? []).filter(({ choice }) => choice !== "abstain");
  const minimum = countMinimum(today);
  for (const { choice } of given) {
    const supporters = given.filter((answer) => isSameChoice(answer.choice, choice));
    const name = nameOf(instructionOf({ ...question, choice }));
    const sides = today.filter(({ membership }) => given.some(({ who }) => who === membership) || state.against.has(`${membership} ${name}`)).length;
    if (supporters.length >= minimum && 2 * supporters.length > sides && meets(state.charter.thresholds.adoption, supporters.length, sides)) return { choice, supporters };
  }
  return null;
};

/** Return the entry, without its reason, that records the result of a count, or null if the table has that result. */
export const leadEntry = (state, question, lead) => {
  const recorded = state.leads.get(questionOf(question));
  const entry = { kind: "lead", parent: question.parent, ballot: question.ballot };
  if (lead === null) return recorded === undefined ? null : entry;
  if (recorded !== undefined && isSameChoice(recorded.effect.choice, lead.choice)) return null;
  return { ...entry, choice: lead.choice, assents: lead.supporters.map(({ id }) => id).sort().map(unhex) };
};

/** Return the supporters of a lead whom a ballot's instruction would overrule. */
export const listOverruledSupporters = (lead, effect) =>
  lead === null || (isWhole(effect) && isSameChoice(choiceOf(effect), lead.choice)) ? [] : lead.supporters.map(({ who }) => who);

/** Whether at least as many of these members are against a ballot's instruction as voted for it. */
export const outweighsBallot = (overruled, { signers, dissenters }) => {
  const signed = [...overruled].filter((who) => signers.has(who)).length;
  const opponents = overruled.size - signed + Math.min(signed, dissenters);
  return opponents > 0 && signers.size - dissenters <= opponents;
};

// --- in the parent --------------------------------------------------------------------------------

const needsDecisions = (effect) => ["erase", "resume"].includes(effect.kind) || GRAVE_MATTERS.includes(matterOf(effect));

/** Whether leads count in the ballot that `author` opens with this body on the epoch with this state. */
export const takesLeads = (state, { effect = null, endorses = null }, author) => {
  if (!isNinth(state.charter) || (effect !== null && needsDecisions(effect))) return false;
  if (endorses === null) return true;
  if (state.amendment !== null && same(charterDigest(state.amendment.charter), endorses)) return false;
  const waiting = state.pending.get(hex(endorses));
  return (waiting === undefined || !needsDecisions(waiting.effect)) && state.tellers.some(({ key }) => key === author);
};
