// Tallies (chapter 7.14): how a council's vote is shared among its members' lists.

import { hash, hex, same, unhex } from "./bytes.mjs";
import { encode, isMap } from "./cbor.mjs";
import { isTenth } from "./charter.mjs";
import { todayOf } from "./door.mjs";
import { isReferring } from "./endorsing.mjs";
import { MAX_TALLY_BYTES, mergeShares, sharesOfTally } from "./instructions.mjs";
import { choiceOf, countMinimum, findGiven, isDecided, isSameChoice, isWhole, mayAnswer } from "./leads.mjs";
import { questionOf } from "./parents.mjs";
import { sortedEntries } from "./state.mjs";

const MAX_LEVELS = 11;
const SEAT_UNITS = 720_720;

const countLevels = (value) => (Array.isArray(value) || isMap(value) ? 1 + Math.max(0, ...Object.values(value).map(countLevels)) : 0);

const isList = (choice) => Array.isArray(choice) && choice.length > 0 && countLevels(choice) <= MAX_LEVELS;

export const isWholeList = (effect) => isWhole(effect) && isList(choiceOf(effect));

/** Whether a motion with this effect only serves as a part, so that it is never decided and no decision ends it. */
export const isOnlyPart = (state, effect) => isTenth(state.charter) && isWholeList(effect) && isReferring(state);

// --- parts ----------------------------------------------------------------------------------------

/** Return the id of the part that a member council's epoch gives. source: "lead" or "tally", or none for an instruction. */
export const partId = ({ council, digest }, source) => hash(encode([council, digest, ...(source === undefined ? [] : [Buffer.alloc(0), source])]));

const findOwnPart = ({ seat }, given) => {
  if (given === undefined) return null;
  if (seat !== undefined && (seat[4] === null || seat[4] < given.time)) return null;
  return { id: unhex(given.id), split: [[1, 1, given.choice]] };
};

const findSeatPart = (link, asked, own) => {
  const tally = link.tallies.get(asked)?.effect;
  if (tally !== undefined) return { id: partId(link, "tally"), split: sharesOfTally(tally) };
  const { split = [], allowed = [] } = link.instructions.get(asked)?.effect ?? {};
  if (split.length > 0) return { id: partId(link), split };
  if (allowed.length > 0) return own !== null && allowed.some((choice) => isSameChoice(choice, choiceOf(own))) ? own : null;
  const lead = link.leads.get(asked)?.effect;
  return isList(lead?.choice) ? { id: partId(link, "lead"), split: [[1, 1, lead.choice]] } : own;
};

/** Return the parts of today's members, each with its member `who`, its `id` and its `shares`. */
const listParts = (state, question, answers) =>
  todayOf(state).flatMap((member) => {
    const own = findOwnPart(member, findGiven(member, answers));
    const link = state.seats.get(member.membership);
    const part = link === undefined ? own : findSeatPart(link, `${state.council} ${hex(question.ballot)}`, own);
    const shares = mergeShares((part?.split ?? []).filter(([, , choice]) => isList(choice)));
    return shares.size === 0 ? [] : [{ who: member.membership, id: part.id, shares }];
  });

// --- the count ------------------------------------------------------------------------------------

/** Step 1: return a part's lists with their units, from the one that it would lose last to the one that it loses first. */
const toUnits = ({ shares }, unit) =>
  sortedEntries(shares)
    .map(([key, { share, choice }]) => ({ key, choice, units: Number((share.top * BigInt(unit)) / share.bottom) }))
    .filter(({ units }) => units > 0)
    .sort((one, other) => one.key.length - other.key.length);

/** Step 2. */
const addUp = (kept) => {
  const sums = new Map();
  for (const { key, choice, units } of kept.flatMap(({ lists }) => lists)) sums.set(key, [(sums.get(key)?.[0] ?? 0) + units, choice]);
  return sortedEntries(sums).map(([, row]) => row);
};

/** Step 3: take one list from the longest part. */
const shorten = (kept) => {
  const measure = ({ lists }) => lists.reduce((length, { key }) => length + key.length, 0);
  const [longest] = kept.toSorted((one, other) => measure(other) - measure(one) || (one.who < other.who ? 1 : -1));
  longest.lists.pop();
};

const isAgainstList = (state, question, who) =>
  [...state.opposedLists].some(([name, asked]) => asked === questionOf(question) && state.against.has(`${who} ${name}`));

/**
 * Return a question's tally, with the `members` who have a part, or null.
 * question: an effect `instruct` about it.
 * answers: those to the question, ascending by id.
 */
export const countTally = (state, question, answers) => {
  if (!mayAnswer(state, question) || (isDecided(state, question) && !isReferring(state))) return null;
  const today = todayOf(state);
  const hasSeats = state.seats.size > 0;
  const members = listParts(state, question, answers);
  if (members.length < (hasSeats ? Math.floor(today.length / 2) + 1 : countMinimum(today))) return null;
  const unit = hasSeats ? SEAT_UNITS : 1;
  const kept = members.map((part) => ({ ...part, lists: toUnits(part, unit) }));
  while (encode(addUp(kept)).length > MAX_TALLY_BYTES) shorten(kept);
  const parts = addUp(kept);
  if (parts.length === 0) return null;
  const sharing = today.filter(({ membership }) => members.some(({ who }) => who === membership) || isAgainstList(state, question, membership));
  const ids = kept.filter(({ lists }) => lists.length > 0).map(({ id }) => id);
  return { parts, of: unit * sharing.length, counted: hash(encode(ids.sort(Buffer.compare))), members };
};

/** Return the entry, without its reason, that records the result of a count, or null if the table has that result. */
export const tallyEntry = (state, question, tally) => {
  const recorded = state.tallies.get(questionOf(question))?.effect;
  const entry = { kind: "tally", parent: question.parent, ballot: question.ballot };
  if (tally === null) return recorded === undefined ? null : entry;
  const { parts, of, counted } = tally;
  const isRecorded = recorded?.of === of && same(recorded.counted, counted) && same(encode(recorded.parts), encode(parts));
  return isRecorded ? null : { ...entry, parts, of, counted };
};

/** Return the members with a part in a tally whom a ballot's instruction would overrule. */
export const listOverruledParts = (tally, effect) =>
  (tally?.members ?? []).filter(({ shares }) => !isWhole(effect) || !shares.has(hex(encode(choiceOf(effect))))).map(({ who }) => who);
