// From `folkmoot/7` on, delegates only propose: most effects wait until the seated councils endorse them (chapter 15.6).
// Texts and charters wait in their own way, see endorsing.mjs.

import { hash, hex, same, unhex } from "./bytes.mjs";
import { encode, isMap } from "./cbor.mjs";
import { hasDoor, isEighth } from "./charter.mjs";
import { TOO_FEW_AGREED, TOO_FEW_ASKED, hasMost, todayOf } from "./door.mjs";
import { isBound, isInForce, isReferring, waitingMatter } from "./endorsing.mjs";
import { unless } from "./lapse.mjs";
import { questionOf } from "./parents.mjs";
import { isForming, sortedEntries } from "./state.mjs";
import { decidedBy, thingsOf, withoutDefaults } from "./things.mjs";
import { meets } from "./threshold.mjs";

const LIMITS = { effects: 64, levels: 8 };
const NEVER_PENDING = ["adopt", "charter", "office", "form", "reform", "dissolve", "overrule", "ask", "stay", "answer", "recall"];

const asksCouncils = (state) => hasDoor(state.charter) && isReferring(state);
const seatsOf = ({ members }) => [...members.values()].filter(({ seat }) => seat !== undefined);
const subjectOf = (effect) => hex(hash(encode(withoutDefaults(effect))));
const levelsOf = (value) => (Array.isArray(value) || isMap(value) ? 1 + Math.max(0, ...Object.values(value).map(levelsOf)) : 0);

// --- referring ------------------------------------------------------------------------------------

const isBeingFounded = (state) =>
  seatsOf(state).every(({ since }) => since > state.number) || (state.adopted.size === 0 && (isForming(state) || state.members.size > state.seats.size));

/** Whether an effect has to wait. by: "motion", "ballot" or "assembly". */
export const mustWait = (state, { kind, operation, suspended }, by) => {
  if (!asksCouncils(state) || NEVER_PENDING.includes(kind)) return false;
  if (kind === "instruct") return by === "motion";
  if (kind === "erase") return isInForce(state, hex(operation));
  if (kind === "seat") return !isBeingFounded(state);
  return kind !== "suspend" || suspended || seatsOf(state).some(({ seat }) => !seat[3]);
};

/** Whether the effect of a ballot that was opened on the epoch `opened`, under `charter`, accepts a rescue. */
const acceptsRescue = (state, { kind, seat, epoch }, opened, charter) => {
  if (kind !== "believe" || !isEighth(state.charter) || !state.seats.has(hex(seat))) return false;
  if (!isEighth(charter) || (charter.endorsement ?? null) === null) return false;
  const { link, roll } = state.carried.get(hex(seat))?.get(hex(epoch)) ?? {};
  const isNext = link?.members === true && same(link.previous, state.seats.get(hex(seat)).digest);
  return isNext && !roll.hasSeats && state.members.get(hex(seat)).since <= opened;
};

const refer = (state, effect, cause, rivals) => {
  const subject = subjectOf(effect);
  unless(state.pending.has(subject), "the same was decided already");
  unless(levelsOf(effect) > LIMITS.levels, "the decision is nested too deeply");
  unless(state.pending.size - rivals.length >= LIMITS.effects, "too many decisions wait for the member councils");
  state.pending.set(subject, { effect, cause, epoch: state.number + 1, proof: null });
  return { kind: "referred", subject: unhex(subject), effect: withoutDefaults(effect) };
};

/**
 * Apply a decided effect or let it wait, in place of its waiting rivals. Return its entry, or throw a Lapse.
 * cause: the operation that decided it.
 * applyNow: applies it, and returns its entry.
 */
export const applyOrRefer = (state, effect, { by, opened, charter, cause }, applyNow) => {
  const isRival = ([, other]) => thingsOf(other.effect).some((thing) => decidedBy(effect).includes(thing));
  const rivals = sortedEntries(state.pending).filter(isRival).map(([subject]) => subject);
  const isRescue = by !== "motion" && charter !== undefined && acceptsRescue(state, effect, opened, charter);
  const entry = mustWait(state, effect, by) && !isRescue ? refer(state, effect, cause, rivals) : applyNow();
  if (entry.kind === "lapse" || rivals.length === 0) return entry;
  for (const subject of rivals) state.pending.delete(subject);
  return { ...entry, supersedes: rivals.map(unhex) };
};

// --- the councils' answer -------------------------------------------------------------------------

/** Return the present seat that an effect removes, suspends, restores or believes, or null. */
const seatConcerned = (state, effect) => {
  const seat = ["remove", "suspend", "believe"].includes(effect?.kind) ? hex(effect.membership ?? effect.seat) : null;
  return state.seats.has(seat) ? seat : null;
};

/** Whether enough councils said yes. None can block a decision about its own seat. */
const isGiven = (state, { subject, adopted, yes, asked }) => {
  const effect = state.pending.get(subject)?.effect;
  const seat = seatConcerned(state, effect);
  if (seat === null) return adopted;
  const [agreeing, others] = [yes, asked].map((seats) => seats.filter((who) => who !== seat).length);
  if (agreeing === others && effect.kind === "believe") return true;
  return (agreeing === others || meets(state.charter.endorsement.threshold, agreeing, others)) && 2 * yes.length > asked.length;
};

const peopleOf = (members) => members.reduce((all, { seat }) => all + BigInt(seat[2] || 1), 0n);

/** Count again among the seats that are bound today. Return why the answer lapses, or null. */
const recount = (state, answer, { asked, signers, voted }, bound) => {
  const { threshold } = state.charter.endorsement;
  const byCouncils = (members) => meets(threshold, members.length, bound.length);
  const byPeople = (members) => meets(threshold, peopleOf(members), peopleOf(bound));
  if (isGiven(state, answer)) {
    const agreeing = bound.filter(({ membership }) => signers.has(membership));
    const [yes, all] = [agreeing, bound].map((members) => members.map(({ membership }) => membership));
    const isSame = asked.size === all.length && all.every((who) => asked.has(who));
    const adopted = byCouncils(agreeing) && (isSame || byPeople(agreeing));
    return isGiven(state, { ...answer, adopted, yes, asked: all }) ? null : TOO_FEW_AGREED;
  }
  if (answer.reply === null || state.relayed.get(questionOf(answer.reply)) !== "yes") return null;
  const unopposed = bound.filter(({ membership }) => signers.has(membership) || !voted.has(membership) || answer.leading.includes(membership));
  return byCouncils(unopposed) && byPeople(unopposed) ? "the member councils have already answered" : null;
};

/** Return why the door refuses the councils' answer, or null. */
export const whyNotEndorsed = (state, answer, consent) => {
  const { asked, signers } = consent;
  const matter = answer.reply === null ? waitingMatter(state, answer.subject) : "";
  if (matter === null) return null;
  const bound = todayOf(state).filter((member) => isBound(state, member, matter));
  if (!hasMost(asked, bound)) return TOO_FEW_ASKED;
  const effect = state.pending.get(answer.subject)?.effect;
  const heard = bound.filter(({ membership }) => effect?.kind !== "believe" || membership !== hex(effect.seat));
  if (isGiven(state, answer) && heard.length > 0 && !hasMost(signers, heard)) return TOO_FEW_AGREED;
  return state.charter.endorsement === undefined ? null : recount(state, answer, consent, bound);
};

/** Whether the councils' yes misses the threshold of its ballot, or the door, without the seats whose yes is a lead. */
export const needsLeads = (state, answer, consent) => {
  if (!answer.adopted || answer.leading.length === 0) return false;
  const signers = new Map([...consent.signers].filter(([seat]) => !answer.leading.includes(seat)));
  return answer.needsLeads || whyNotEndorsed(state, answer, { ...consent, signers }) !== null;
};

const awaitsJoin = (state, { kind, parent }) =>
  ["mandate", "hand-up"].includes(kind) && !state.parents.has(hex(parent)) && state.pending.has(subjectOf({ kind: "join", parent }));

const release = (state, subject, applyNow) => {
  const waiting = state.pending.get(subject);
  state.pending.delete(subject);
  return { ...applyNow(waiting), endorsed: unhex(subject) };
};

/**
 * Act on the answer about a waiting effect. Return the entry, or throw a Lapse.
 * proof: the fields by which an entry names this certificate.
 * applyNow: applies an element of `state.pending`, and returns its entry.
 */
export const takeAnswer = (state, answer, proof, applyNow) => {
  const { subject, opened } = answer;
  const waiting = state.pending.get(subject);
  unless(waiting.epoch > opened, "it was adopted anew after the ballot was opened");
  unless(waiting.proof !== null, "the same was decided already");
  if (!isGiven(state, answer)) {
    state.pending.delete(subject);
    return { kind: "returned", version: unhex(subject) };
  }
  if (!awaitsJoin(state, waiting.effect)) return release(state, subject, applyNow);
  state.pending.set(subject, { ...waiting, proof });
  return { kind: "endorsed", version: unhex(subject) };
};

/** Apply the first endorsed effect whose `join` waits no more. Return its entry, or null if there is none. */
export const releaseAfterJoin = (state, applyNow) => {
  const [subject, waiting] = sortedEntries(state.pending).find(([, { effect, proof }]) => proof !== null && !awaitsJoin(state, effect)) ?? [];
  return subject === undefined ? null : { ...release(state, subject, applyNow), ...waiting.proof };
};

/** End all waiting if the councils are no longer asked, and return the entries. */
export const returnUnasked = (state) => {
  const subjects = asksCouncils(state) ? [] : [...state.pending.keys()].sort();
  for (const subject of subjects) state.pending.delete(subject);
  return subjects.map((subject) => ({ kind: "returned", version: unhex(subject), why: "the member councils are no longer asked" }));
};

/** Return the field `pending` of the state digest, unless it is empty. */
export const pendingData = ({ pending }) =>
  pending.size === 0 ? {} : { pending: sortedEntries(pending).map(([subject, { epoch, proof }]) => [unhex(subject), epoch, proof !== null]) };
