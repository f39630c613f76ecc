// What waits for the councils that sit here (chapter 15.6), and what one that checks this council says of it (15.8).

import { hash, hex, require, same, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest } from "./charter.mjs";
import { fraction } from "./fraction.mjs";
import { Lapse, unless } from "./lapse.mjs";
import { operationText } from "./texts.mjs";

const isCheck = ({ check }, link) => check !== undefined && operationText(link.council) === check.council;

/** Whether what is decided now has to be endorsed: by others than the council that checks this one. */
export const isReferring = ({ charter, seats }) => charter.endorsement !== undefined && [...seats.values()].some((link) => !isCheck(charter, link));

/** The version of a text that is in force, or null. */
const forceOf = (state, proposal) => (state.referred.has(proposal) ? state.referred.get(proposal).force : state.adopted.get(proposal)?.version ?? null);

/** What waits -> the proposal whose version it is; null for the charter. */
const waiting = (state) =>
  new Map([...[...state.referred.keys()].map((proposal) => [state.adopted.get(proposal).version, proposal]), ...(state.amendment === null ? [] : [[hex(charterDigest(state.amendment.charter)), null]])]);

const itemOf = (state, proposal) => (proposal === null ? state.amendment : state.referred.get(proposal));
const change = (state, proposal, more) => {
  const changed = { ...itemOf(state, proposal), ...more };
  if (proposal === null) state.amendment = changed;
  else state.referred.set(proposal, changed);
};

/** A text was adopted; gives whether it waits. before: the version that was in force. */
export const refer = (state, proposal, version, before) => {
  state.referred.delete(proposal);
  const waits = isReferring(state) && before !== version;
  if (waits) state.referred.set(proposal, { force: before, returned: false, endorsed: false });
  return waits;
};

export { forceOf };

// --- asking ---------------------------------------------------------------------------------------

/** Whom a ballot asks that endorses: the seats of the roll that are concerned, each with its weight. Refuses what cannot be asked. */
export const endorsers = (body, state) => {
  const { charter, members, seats } = state;
  require(charter.endorsement !== undefined && waiting(state).has(hex(body.endorses)), "ballot-endorses");
  const { rule, settings = {}, options, seats: places } = body.question;
  const asked = { base: "roll", threshold: charter.endorsement.threshold };
  require(rule === "majority-qualified/1" && options === undefined && places === undefined && same(encode(settings), encode(asked)), "ballot-endorses");
  const left = ["proposal", "supports", "effect", "hidden", "weights", "classes", "committee", "secret"].filter((name) => (body[name] ?? null) !== null);
  require(left.length === 0, "ballot-endorses");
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

/** The effect of a ballot that asked the councils. */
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
  if (openOf(state, subject).length === 0) return release(state, proposal);
  change(state, proposal, { endorsed: true, returned: false });
  return { kind: "endorsed", version: unhex(subject) };
};

// --- the council that checks this one -------------------------------------------------------------

const checker = ({ charter, seats }) => [...seats].find(([, link]) => isCheck(charter, link));

const nameOf = (subject, text) => hex(hash(encode([unhex(subject), text])));

/** What counts of what a council says about the texts that wait here. */
export const scrutiny = (state, link) => {
  if (!isCheck(state.charter, link)) return [];
  const said = link.said.get(state.council) ?? new Map();
  return [...waiting(state).keys()].sort().map((subject) => {
    const { questions = [], stay = null } = said.get(subject) ?? {};
    return [subject, questions.slice(0, state.charter.check.questions), stay];
  });
};

/** The names of the questions about a text that nobody has answered. */
const openOf = (state, subject) => {
  const found = checker(state);
  const [, questions = []] = (found === undefined ? [] : scrutiny(state, found[1])).find(([one]) => one === subject) ?? [];
  return questions.map((text) => nameOf(subject, text)).filter((name) => !state.answered.has(name));
};

const answer = (state, number, { subject, question, text }) => {
  unless(!openOf(state, hex(subject)).includes(hex(question)), "nobody asks that, or it is answered already");
  state.answered.add(hex(question));
  return { subject, question, text };
};

export const ANSWERED = { answer };

export const isChecker = (state, seat) => checker(state)?.[0] === seat;

/** The end of every epoch: who checks never votes, what was sent back, what waited for answers alone. */
export const endEpoch = (state, number) => {
  const effects = [];
  const found = checker(state);
  if (found !== undefined) {
    const [seat, link] = found;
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
    if (itemOf(state, proposal).endorsed && openOf(state, subject).length === 0) effects.push(release(state, proposal));
  }
  return effects;
};

/** For the state digest. */
export const referredData = ({ referred, amendment, answered, stayed }) => {
  const lists = {
    referred: [...referred].sort().map(([proposal, { force, returned, endorsed }]) => [unhex(proposal), force && unhex(force), returned, ...(endorsed ? [true] : [])]),
    amendment: amendment === null ? [] : [charterDigest(amendment.charter), amendment.returned, ...(amendment.endorsed ? [true] : [])],
    answered: [...answered].sort().map(unhex),
    stayed: [...stayed].sort().map(([text, epoch]) => [unhex(text), epoch]),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length));
};
