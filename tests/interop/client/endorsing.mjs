// Decisions that wait for endorsement by the seated councils (chapter 15.6), and their review by the checking council
// (chapter 15.8).

import { hash, hex, require, same, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest, hasDoor } from "./charter.mjs";
import { checkCharter } from "./effects.mjs";
import { compare, enough, fraction, sum } from "./fraction.mjs";
import { Lapse, lapsing, unless } from "./lapse.mjs";
import { relay } from "./parents.mjs";
import { isEffect } from "./shapes.mjs";
import { operationText } from "./texts.mjs";
import { withoutDefaults } from "./things.mjs";

const isCheck = ({ check }, link) => check !== undefined && operationText(link.council) === check.council;

/** Whether new decisions need endorsement. That requires a seated council other than the checking one. */
export const isReferring = ({ charter, seats }) => charter.endorsement !== undefined && [...seats.values()].some((link) => !isCheck(charter, link));

/** Return the version and the matter of a text as it is in force, or null. */
const forceOf = (state, proposal) => (state.referred.has(proposal) ? state.referred.get(proposal).force : state.adopted.get(proposal) ?? null);

export const isInForce = (state, version) => [...state.adopted.keys()].some((proposal) => forceOf(state, proposal)?.version === version);

/** Map each text or charter that waits for endorsement to its proposal, or to null if it is a charter. */
const waiting = (state) =>
  new Map([...[...state.referred.keys()].map((proposal) => [state.adopted.get(proposal).version, proposal]), ...(state.amendment === null ? [] : [[hex(charterDigest(state.amendment.charter)), null]])]);

const itemOf = (state, proposal) => (proposal === null ? state.amendment : state.referred.get(proposal));
const change = (state, proposal, changes) => {
  const changed = { ...itemOf(state, proposal), ...changes };
  if (proposal === null) state.amendment = changed;
  else state.referred.set(proposal, changed);
};

/** Return the matter of a waiting text, "" for anything else that waits, and null for a subject that does not. */
export const waitingMatter = (state, subject) => {
  const proposal = state.pending.has(subject) ? null : waiting(state).get(subject);
  return proposal === undefined ? null : state.adopted.get(proposal)?.matter ?? "";
};

/** Throw a Lapse if a new version would be put to other councils than those that the text binds. */
export const checkMatter = (state, proposal, matter) => {
  const force = forceOf(state, proposal);
  unless(hasDoor(state.charter) && isReferring(state) && force !== null && !["", force.matter].includes(matter), "the text in force is about another matter");
};

/** Note that a text was adopted, and return whether it has to wait for endorsement. */
export const refer = (state, proposal, text) => {
  const force = forceOf(state, proposal);
  state.adopted.set(proposal, text);
  state.referred.delete(proposal);
  const waits = isReferring(state) && (force?.version !== text.version || force.matter !== text.matter);
  if (waits) state.referred.set(proposal, { force, returned: false, endorsed: false });
  return waits;
};

// --- asking ---------------------------------------------------------------------------------------

/** Whether a member is an unsuspended seat that a decision on this matter binds. */
export const isBound = ({ council, seats }, { membership, seat }, matter) =>
  seat !== undefined && !seat[3] && (!matter || seats.get(membership).matters.get(council)?.has(matter) === true);

/** Whether an effect only names a parent's ballot, whose question is passed on. */
const isRelay = (effect) => isEffect(effect) && effect.kind === "instruct" && Object.keys(withoutDefaults(effect)).length === 3;

/** Return the seats that vote in an endorsement ballot, with their weights. Throw if the ballot is invalid. */
export const endorsers = (body, state) => {
  const { charter, members } = state;
  const { effect = null } = body;
  const matter = effect === null ? waitingMatter(state, hex(body.endorses)) : "";
  require(charter.endorsement !== undefined && matter !== null && (effect === null || isRelay(effect)), "ballot-endorses");
  const { rule, settings = {}, options, seats: places } = body.question;
  const expected = { base: "roll", threshold: charter.endorsement.threshold };
  require(rule === "majority-qualified/1" && options === undefined && places === undefined && same(encode(settings), encode(expected)), "ballot-endorses");
  const forbidden = ["proposal", "supports", "hidden", "weights", "classes", "committee", "secret"].filter((name) => (body[name] ?? null) !== null);
  require(forbidden.length === 0, "ballot-endorses");
  const roll = new Map([...members].filter(([, member]) => isBound(state, member, matter)));
  require(roll.size > 0, "ballot-endorses");
  return { roll, matter, weights: new Map([...roll].map(([who, { seat }]) => [who, fraction(Math.max(1, Number(seat[2] ?? 1)))])) };
};

// --- deciding -------------------------------------------------------------------------------------

/** Whether these seats are more than half of the roll, and meet the threshold by councils and by weights. */
const suffice = (seats, { roll, weights }, [comparison, a, b]) => {
  const threshold = { share: fraction(a, b), strict: comparison === "more_than" };
  const weigh = (voters) => sum(voters.map((voter) => weights.get(voter) ?? fraction(1)));
  return 2 * seats.length > roll.size && enough(threshold, fraction(seats.length), fraction(roll.size)) && enough(threshold, weigh(seats), weigh([...roll.keys()]));
};

/** Return the councils' answer in a counted endorsement. That of a relay has the instruction `reply`, and no subject. */
export const answerOf = ({ body, epoch }, { result, equal }, { roll, weights, casts }) => {
  const adopted = [result, equal].every((count) => count?.elected.length > 0);
  const answer = { opened: epoch, adopted, asked: [...roll.keys()], yes: casts.filter(({ choice }) => choice === "yes").map(({ voter }) => voter) };
  const leading = casts.filter(({ isLead }) => isLead).map(({ voter }) => voter);
  const decided = answer.yes.filter((seat) => !leading.includes(seat));
  const needsLeads = adopted && decided.length < answer.yes.length && !suffice(decided, { roll, weights }, body.question.settings.threshold);
  if ((body.effect ?? null) === null) return { ...answer, subject: hex(body.endorses), leading, needsLeads, reply: null };
  const weightOf = ({ voter }) => weights.get(voter) ?? fraction(1);
  const [largest] = casts.filter(({ choice, why }) => !adopted && choice === "no" && why).sort((a, b) => compare(weightOf(b), weightOf(a)));
  return { ...answer, subject: null, leading, needsLeads, reply: { ...body.effect, split: [[1, 1, adopted ? "yes" : "no"]], why: largest?.why ?? "" } };
};

const release = (state, proposal) => {
  if (proposal === null) {
    const replaces = charterDigest(state.charter);
    state.charter = state.amendment.charter;
    state.amendment = null;
    return { kind: "charter", charter: charterDigest(state.charter), replaces };
  }
  const { force } = state.referred.get(proposal);
  state.referred.delete(proposal);
  const { version } = state.adopted.get(proposal);
  return { kind: "in-force", proposal: unhex(proposal), version: unhex(version), replaces: force && unhex(force.version) };
};

/** Apply the result of an endorsement ballot, and return its effect. */
export const endorse = (state, { subject, adopted, opened, reply = null, needsLeads = false }) => {
  if (reply !== null) {
    const fields = relay(state, reply);
    return needsLeads ? { kind: "lead", parent: fields.parent, ballot: fields.ballot, choice: "yes" } : { kind: "instruct", ...fields };
  }
  const proposal = waiting(state).get(subject);
  if (proposal === undefined) {
    const isAdopted = [...state.adopted.values()].some(({ version }) => version === subject);
    throw new Lapse(isAdopted ? "the text is in force already" : "another version was adopted meanwhile");
  }
  const isSentBack = state.stayed.has(subject) ? state.stayed.get(subject) > opened : reviewOf(state, subject).stay !== null;
  unless(isSentBack, "it was sent back for a second reading after the ballot was opened");
  unless((proposal === null ? state.amendment : state.adopted.get(proposal)).epoch > opened, "it was adopted anew after the ballot was opened");
  if (proposal !== null) {
    unless([...state.erased].some((target) => target.startsWith(subject)), "the text was erased");
    checkMatter(state, proposal, state.adopted.get(proposal).matter);
  } else if (adopted || !hasDoor(state.charter)) checkCharter(state, state.amendment);
  if (!adopted || (needsLeads && proposal !== null && state.referred.get(proposal).returned)) {
    change(state, proposal, { returned: true, endorsed: false });
    return { kind: "returned", version: unhex(subject) };
  }
  if (openQuestions(state, subject).length === 0) return release(state, proposal);
  change(state, proposal, { endorsed: true, returned: false });
  return { kind: "endorsed", version: unhex(subject) };
};

// --- the council that checks this one -------------------------------------------------------------

const checker = ({ charter, seats }) => [...seats].find(([, link]) => isCheck(charter, link));

const nameOf = (subject, text) => hex(hash(encode([unhex(subject), text])));

/** Return the checking council's questions and stay for each waiting subject. Return nothing for any other council. */
export const scrutiny = (state, link) => {
  if (!isCheck(state.charter, link)) return [];
  const reviews = link.said.get(state.council) ?? new Map();
  return [...waiting(state).keys()].sort().map((subject) => {
    const { questions = [], stay = null } = reviews.get(subject) ?? {};
    return [subject, questions.slice(0, state.charter.check.questions), stay];
  });
};

const reviewOf = (state, subject) => {
  const entry = checker(state);
  const [, questions = [], stay = null] = (entry === undefined ? [] : scrutiny(state, entry[1])).find(([key]) => key === subject) ?? [];
  return { questions, stay };
};

/** Return the ids of the unanswered questions about a subject. */
const openQuestions = (state, subject) => reviewOf(state, subject).questions.map((text) => nameOf(subject, text)).filter((name) => !state.answered.has(name));

const answer = (state, number, { subject, question, text }) => {
  unless(!openQuestions(state, hex(subject)).includes(hex(question)), "nobody asks that, or it is answered already");
  state.answered.add(hex(question));
  return { subject, question, text };
};

export const ANSWERED = { answer };

export const isChecker = (state, seat) => checker(state)?.[0] === seat;

/**
 * Run at the end of every epoch: keep the checking council's seat suspended, apply its stays, and put into force what
 * was only waiting for answers.
 */
export const endEpoch = (state, number) => {
  const effects = [];
  const entry = checker(state);
  if (entry !== undefined) {
    const [seat, link] = entry;
    const member = state.members.get(seat);
    state.members.set(seat, { ...member, absent: true, seat: member.seat.with(3, true) });
    for (const [subject, , stay] of scrutiny(state, link)) {
      if (stay === null || state.stayed.has(subject)) continue;
      state.stayed.set(subject, number);
      change(state, waiting(state).get(subject), { endorsed: false });
      effects.push({ kind: "stayed", subject: unhex(subject) });
    }
  }
  for (const [subject, proposal] of [...waiting(state)].sort()) {
    if (!itemOf(state, proposal).endorsed || openQuestions(state, subject).length > 0) continue;
    const effect = lapsing(() => endorse(state, { subject, adopted: true, opened: number }));
    if (effect.kind === "lapse") change(state, proposal, { returned: true, endorsed: false });
    effects.push(effect.kind === "lapse" ? { kind: "returned", version: unhex(subject) } : effect);
  }
  return effects;
};

/** Return the endorsement fields of the state digest. Empty fields are left out. */
export const referredData = ({ referred, amendment, answered, stayed }) => {
  const lists = {
    referred: [...referred].sort().map(([proposal, { force, returned, endorsed }]) => [unhex(proposal), force && unhex(force.version), returned, ...(endorsed ? [true] : [])]),
    amendment: amendment === null ? [] : [charterDigest(amendment.charter), amendment.returned, ...(amendment.endorsed ? [true] : [])],
    answered: [...answered].sort().map(unhex),
    stayed: [...stayed].sort().map(([text, epoch]) => [unhex(text), epoch]),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length));
};
