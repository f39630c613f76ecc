// Decisions that wait for endorsement by the seated councils (chapter 15.6), and their review by the checking council
// (chapter 15.8).

import { hash, hex, require, same, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest } from "./charter.mjs";
import { fraction } from "./fraction.mjs";
import { Lapse, unless } from "./lapse.mjs";
import { operationText } from "./texts.mjs";

const isCheck = ({ check }, link) => check !== undefined && operationText(link.council) === check.council;

/** Whether new decisions need endorsement. That requires a seated council other than the checking one. */
export const isReferring = ({ charter, seats }) => charter.endorsement !== undefined && [...seats.values()].some((link) => !isCheck(charter, link));

/** Return the version of a text that is in force, or null. */
const forceOf = (state, proposal) => (state.referred.has(proposal) ? state.referred.get(proposal).force : state.adopted.get(proposal)?.version ?? null);

export const isInForce = (state, version) => [...state.adopted.keys()].some((proposal) => forceOf(state, proposal) === version);

/** Map each subject that waits for endorsement to its proposal, or to null if it is a charter. */
const waiting = (state) =>
  new Map([...[...state.referred.keys()].map((proposal) => [state.adopted.get(proposal).version, proposal]), ...(state.amendment === null ? [] : [[hex(charterDigest(state.amendment.charter)), null]])]);

const itemOf = (state, proposal) => (proposal === null ? state.amendment : state.referred.get(proposal));
const change = (state, proposal, changes) => {
  const changed = { ...itemOf(state, proposal), ...changes };
  if (proposal === null) state.amendment = changed;
  else state.referred.set(proposal, changed);
};

/**
 * Note that a text was adopted, and return whether it has to wait for endorsement.
 * before: the version that was in force.
 */
export const refer = (state, proposal, version, before) => {
  state.referred.delete(proposal);
  const waits = isReferring(state) && before !== version;
  if (waits) state.referred.set(proposal, { force: before, returned: false, endorsed: false });
  return waits;
};

export { forceOf };

// --- asking ---------------------------------------------------------------------------------------

/** Return the seats that vote in an endorsement ballot, with their weights. Throw if the ballot is invalid. */
export const endorsers = (body, state) => {
  const { charter, members, seats } = state;
  require(charter.endorsement !== undefined && waiting(state).has(hex(body.endorses)), "ballot-endorses");
  const { rule, settings = {}, options, seats: places } = body.question;
  const expected = { base: "roll", threshold: charter.endorsement.threshold };
  require(rule === "majority-qualified/1" && options === undefined && places === undefined && same(encode(settings), encode(expected)), "ballot-endorses");
  const forbidden = ["proposal", "supports", "effect", "hidden", "weights", "classes", "committee", "secret"].filter((name) => (body[name] ?? null) !== null);
  require(forbidden.length === 0, "ballot-endorses");
  const proposal = waiting(state).get(hex(body.endorses));
  const matter = proposal === null ? "" : state.adopted.get(proposal).matter;
  const concerned = ([who, { seat }]) => seat !== undefined && !seat[3] && (!matter || seats.get(who).matters.get(state.council)?.has(matter));
  const roll = new Map([...members].filter(concerned));
  require(roll.size > 0, "ballot-endorses");
  return { roll, weights: new Map([...roll].map(([who, { seat }]) => [who, fraction(Math.max(1, Number(seat[2] ?? 1)))])) };
};

// --- deciding -------------------------------------------------------------------------------------

/** Throws a Lapse unless a charter allows the present number of members. */
export const checkSize = ({ members }, { size }) => {
  unless(members.size > size.max, "the council has more members than the new charter allows");
  unless(members.size < size.min, "the council has fewer members than the new charter asks for");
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
  return { kind: "in-force", proposal: unhex(proposal), version: unhex(version), replaces: force && unhex(force) };
};

/** Apply the result of an endorsement ballot, and return its effect. */
export const endorse = (state, { subject, adopted, opened }) => {
  unless((state.stayed.get(subject) ?? -1) > opened, "it was sent back for a second reading after the ballot was opened");
  const proposal = waiting(state).get(subject);
  if (proposal === undefined) {
    const isAdopted = [...state.adopted.values()].some(({ version }) => version === subject);
    throw new Lapse(isAdopted ? "the text is in force already" : "another version was adopted meanwhile");
  }
  unless((proposal === null ? state.amendment : state.adopted.get(proposal)).epoch > opened, "it was adopted anew after the ballot was opened");
  if (proposal === null) checkSize(state, state.amendment.charter);
  else unless([...state.erased].some((target) => target.startsWith(subject)), "the text was erased");
  if (!adopted) {
    change(state, proposal, { returned: true });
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

/** Return the ids of the unanswered questions about a subject. */
const openQuestions = (state, subject) => {
  const entry = checker(state);
  const [, questions = []] = (entry === undefined ? [] : scrutiny(state, entry[1])).find(([key]) => key === subject) ?? [];
  return questions.map((text) => nameOf(subject, text)).filter((name) => !state.answered.has(name));
};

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
      change(state, waiting(state).get(subject), { endorsed: false, returned: false });
      effects.push({ kind: "stayed", subject: unhex(subject) });
    }
  }
  for (const [subject, proposal] of waiting(state)) {
    if (itemOf(state, proposal).endorsed && openQuestions(state, subject).length === 0) effects.push(release(state, proposal));
  }
  return effects;
};

/** Return the endorsement fields of the state digest. Empty fields are left out. */
export const referredData = ({ referred, amendment, answered, stayed }) => {
  const lists = {
    referred: [...referred].sort().map(([proposal, { force, returned, endorsed }]) => [unhex(proposal), force && unhex(force), returned, ...(endorsed ? [true] : [])]),
    amendment: amendment === null ? [] : [charterDigest(amendment.charter), amendment.returned, ...(amendment.endorsed ? [true] : [])],
    answered: [...answered].sort().map(unhex),
    stayed: [...stayed].sort().map(([text, epoch]) => [unhex(text), epoch]),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length));
};
