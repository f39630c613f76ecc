// Assemblies that are called with `assembly.convene` (chapter 18.10): elections, further rounds, and held texts.

import { hex, require, same, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { ASSEMBLY, isSixth, profileNamed } from "./charter.mjs";

export const majorityOf = ({ majorities }, name) => majorities.find(([key]) => key === name)?.[1];

/** Throw unless the fields that only these items have fit the rest of the item. */
export const checkConvenedItem = ({ how, version, office, seats, ends, barred }, rules) => {
  require(office === null ? seats === 0 && ends.length === 0 : seats > 0 && how === "schulze-winning/1", "call-item");
  require(barred.length === 0 || (version === null && majorityOf(rules, how)?.base === "decided"), "call-item");
  require([ends, barred].every((people) => new Set(people).size === people.length), "call-people");
};

/** Throw unless an opening asks the question of an election, for at most this many seats. */
export const checkElection = ({ question: { seats = 1, settings = {} }, effect: { candidates } }, free) => {
  const last = candidates.length - 1;
  require(candidates.indexOf(null) === last && same(encode(settings), encode({ status_quo: last })), "item-question");
  require(seats <= free, "item-seats");
};

/** Whether a valid ranking abstains, or says yes or no to each candidate. */
export const isTicked = (tiers, { options }) => {
  const middle = tiers.findIndex((tier) => tier.length === 1 && tier[0] === options.length - 1);
  return tiers.length === 0 || (tiers.flat().length === options.length && middle >= 0 && middle <= 1 && tiers.length - middle <= 2);
};

/** Return the results on the item that an opening names, in a state. */
export const resultsOf = (state, { call, item }) => state.results.get(`${hex(call)} ${item}`) ?? [];

/** Throw unless the earlier results allow a further vote. */
export const checkRound = (body, item, earlier, persons) => {
  const winners = earlier.flatMap((result) => result.winners).map((who) => persons.first(who));
  if (item.seats === 0) {
    require(earlier.every(({ adopted, version }) => item.open && !adopted && version !== hex(body.effect.version)), "item-decided");
    return;
  }
  require(winners.length < item.seats, "item-decided");
  checkElection(body, item.seats - winners.length);
  require(body.effect.candidates.every((who) => who === null || !winners.includes(persons.first(hex(who)))), "item-winner");
};

/** Return what an epoch needs to know about a record of a ballot, or null if no votes were counted. */
export const roundOf = ({ body, item, earlier, rules, of, version }, { outcome, result, voted }) => {
  if (outcome !== "decided" || result.refused !== undefined) return null;
  const [, a, b] = majorityOf(rules, item.how)?.threshold ?? [null, 0, 1];
  const isEnough = (now, before) => 4n * BigInt(now) >= 3n * BigInt(before) && BigInt(b) * BigInt(now) >= BigInt(a) * BigInt(before);
  const shares = of === "heads" ? 0 : result.rounds[0].cast;
  const hasTurnout = earlier.every((other) => isEnough(voted, other.voted) && isEnough(shares, other.shares));
  return { call: hex(body.call), position: body.item, step: earlier.length, hasTurnout, voted, shares, version };
};

/** Return why a counted vote is not a result, or null. */
export const whyNoResult = (state, { call, position, step, hasTurnout }) => {
  if ((state.results.get(`${call} ${position}`) ?? []).length > step) return "the item was decided already";
  return hasTurnout ? null : "too few took part";
};

const winnersOf = (state, effect) => (effect?.kind === "office" ? effect.members.map(hex).filter((who) => state.members.has(who)) : []);

/** Return the effect `office` with all holders after an election, or null if no winner is left. */
export const withWinners = (state, { call, ends }, effect) => {
  const { office } = effect;
  const winners = winnersOf(state, effect);
  const results = [...state.results].filter(([key]) => key.startsWith(call)).flatMap(([, list]) => list);
  const elected = [...winners, ...results.filter((result) => result.office === office).flatMap((result) => result.winners)];
  const leaving = ends.filter((memberships) => !memberships.some((who) => elected.includes(who))).flat();
  const holders = (state.offices.get(office) ?? []).filter((who) => !leaving.includes(who));
  return winners.length ? { ...effect, members: [...new Set([...holders, ...winners])].map(unhex) } : null;
};

/** Record a result, and return its effect with the step. */
export const addResult = (state, { round, effect: due, wanted }, effect) => {
  const { call, position, step, voted, shares, version } = round;
  const result = { voted, shares, version, adopted: effect.kind === "adopt", office: due?.office, winners: winnersOf(state, due) };
  state.results.set(`${call} ${position}`, [...(state.results.get(`${call} ${position}`) ?? []), result]);
  if (version !== null && due === null) state.reserved.add(hex(wanted.proposal));
  return { ...effect, step };
};

/** Process a `teller.noticed` for a call that can hold texts. Return the effect if the hold begins or ends, or null. */
export const takeNotice = (state, number, { id, author, time, agenda: { call, proposals, due, earliest, end } }) => {
  const hold = state.holds.get(call) ?? { proposals, epoch: null, keys: [], held: false };
  const tellers = state.tellers.map(({ key }) => key);
  const isEnd = BigInt(time) >= end || (BigInt(time) < earliest && hold.epoch < state.replaced);
  if (!tellers.includes(author) || !(hold.epoch === null ? BigInt(time) <= due : hold.held && isEnd)) return null;
  const keys = [...new Set([...hold.keys, author])].sort();
  if (keys.filter((key) => tellers.includes(key)).length < profileNamed(state.profile).q) {
    state.holds.set(call, { ...hold, keys });
    return null;
  }
  state.holds.set(call, hold.held ? { ...hold, keys, held: false } : { proposals, epoch: number, keys: [], held: true });
  return { kind: "agenda", call: unhex(call), held: !hold.held, reason: unhex(id) };
};

/** Whether a hold stops the adoption of a proposal by a motion, or by a ballot that was opened on an epoch. */
export const isOnAgenda = ({ charter, holds }, proposal, opened = Infinity) =>
  isSixth(charter) && charter.rules.includes(ASSEMBLY) && [...holds.values()].some(({ held, epoch, proposals }) => held && opened >= epoch && proposals.includes(proposal));

/** Return the last two places of a call's row in the state digest. */
export const agendaData = ({ results, holds }, call) => {
  const items = [...results].filter(([key]) => key.startsWith(call));
  const rows = items.map(([key, list]) => [Number(key.split(" ")[1]), list.length, list.flatMap(({ winners }) => winners).sort().map(unhex)]);
  const hold = holds.get(call);
  return [rows.sort(([a], [b]) => a - b), hold === undefined ? null : [hold.epoch, hold.keys.map(unhex), hold.held]];
};

/** Return an assembly's `adopt` with the version that it replaces by now, unless an assembly has reserved the proposal. */
export const withReplaced = (state, effect) => {
  const current = state.adopted.get(hex(effect.proposal));
  return current === undefined || state.reserved.has(hex(effect.proposal)) ? effect : { ...effect, replaces: unhex(current.version) };
};
