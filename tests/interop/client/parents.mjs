// A council's decisions about its parent councils (chapters 7.10, 15.3, 15.4 and 15.7).

import { hex, isBlank, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { hasDoor, isNinth } from "./charter.mjs";
import { isReferring } from "./endorsing.mjs";
import { fraction, sum } from "./fraction.mjs";
import { unless } from "./lapse.mjs";
import { enrolled } from "./proofs.mjs";

const MAX_ENTRIES = 64;

const checkParent = (state, parent) => unless(!state.parents.has(hex(parent)), "the council does not belong to that one");

const join = (state, number, { parent }) => {
  unless(hex(parent) === state.council, "a council does not belong to itself");
  unless(state.parents.has(hex(parent)), "the council belongs to that one already");
  unless(state.parents.size >= MAX_ENTRIES, "the council belongs to as many others as it can");
  state.parents.add(hex(parent));
  return { parent };
};

const part = (state, number, { parent }) => {
  checkParent(state, parent);
  for (const collection of [state.parents, state.mandates, state.matters]) collection.delete(hex(parent));
  return { parent };
};

/** Whether a person is on the roll, or is a seat's first delegate with a mandate that lasts at least to `until`. */
const hasVoice = (state, person, until) =>
  [...state.members.values()].some((member) => {
    if (member.seat === undefined) return member.person === hex(person);
    const mandate = state.seats.get(member.membership).mandates.get(state.council);
    return member.devices.size > 0 && hex(mandate.delegates[0].person) === hex(person) && mandate.until >= until;
  });

const mandate = (state, number, { parent, delegates: named, since, until }) => {
  const { term = null, terms = Infinity } = state.charter.mandates ?? {};
  checkParent(state, parent);
  unless(until <= since, "the mandate would end before it begins");
  unless(term !== null && BigInt(until) - BigInt(since) > BigInt(term) * 1000n, "the mandate would be longer than the charter allows");
  const context = Buffer.concat([unhex(state.council), parent]);
  const delegates = named.filter((delegate) => hasVoice(state, delegate.person, until) && enrolled(context, delegate));
  const people = delegates.map(({ person }) => hex(person));
  unless(people.length === 0 || new Set(people).size < people.length, "nobody of the delegates is a member, or speaks here for one as long, and proven; or one is named twice");
  const present = state.mandates.get(hex(parent));
  const listed = present?.delegates.map(({ person }) => hex(person)) ?? [];
  const continues = isNinth(state.charter) && listed[0] === people[0] && present.since === since && present.until === until;
  const all = state.represented.get(hex(parent)) ?? [];
  const earlier = continues ? all.slice(0, -1) : all;
  const checked = continues ? people.filter((person) => !listed.includes(person)) : people;
  const served = (person) => earlier.length >= terms && earlier.slice(-terms).every((first) => first.includes(person));
  unless(checked.some(served), "a delegate has spoken there for as many terms in a row as the charter allows");
  if (!continues) state.represented.set(hex(parent), [...earlier, people.slice(0, 1)]);
  state.mandates.set(hex(parent), { delegates, since, until });
  return { parent, delegates, since, until };
};

const recall = (state, number, { parent, person }) => {
  const name = hex(parent);
  const current = state.mandates.get(name);
  const delegates = current?.delegates.filter((delegate) => hex(delegate.person) !== hex(person));
  unless(current === undefined || delegates.length === current.delegates.length, "the person has no mandate there");
  if (delegates.length === 0) state.mandates.delete(name);
  else {
    const earlier = state.represented.get(name);
    state.represented.set(name, earlier.with(-1, [...earlier.at(-1), hex(delegates[0].person)]));
    state.mandates.set(name, { ...current, delegates });
  }
  return { parent, person };
};

/** Return the fields of an instruction in a record. */
const instruction = (state, { parent, ballot, split = [], allowed = [], why = "" }) => {
  checkParent(state, parent);
  const filled = Object.entries({ split, allowed, why }).filter(([, value]) => value.length > 0);
  return { parent, ballot, ...Object.fromEntries(filled) };
};

export const questionOf = ({ parent, ballot }) => `${hex(parent)} ${hex(ballot)}`;

/** Note the answer of a relay, and return the fields of its instruction. */
export const relay = (state, reply) => {
  const fields = instruction(state, reply);
  if (hasDoor(state.charter)) state.relayed.set(questionOf(reply), reply.split[0][2]);
  return fields;
};

const instruct = (state, number, effect) => {
  const fields = instruction(state, effect);
  if (!isReferring(state)) return fields;
  unless(hasDoor(state.charter) && state.relayed.has(questionOf(effect)), "the member councils have already answered");
  return { ...fields, alone: true };
};

const handUp = (state, number, { parent, matter, handed }) => {
  checkParent(state, parent);
  const matters = state.matters.get(hex(parent)) ?? [];
  unless(handed && matters.includes(matter), "the matter was handed up already");
  unless(handed && matters.length >= MAX_ENTRIES, "the council handed up as many matters as it can");
  state.matters.set(hex(parent), handed ? [...matters, matter] : matters.filter((other) => other !== matter));
  return { parent, matter, handed };
};

const review = (state, number, { parent, subject, text }) => {
  checkParent(state, parent);
  return { parent, subject, text };
};

export const UPWARDS = { join, part, mandate, recall, instruct, "hand-up": handUp, ask: review, stay: review };

/** Removes the delegates who no longer have a voice, and returns the effects that record this. */
export const endMandates = (state) =>
  [...state.mandates.keys()].sort().flatMap((name) => {
    const { delegates, until } = state.mandates.get(name);
    const gone = delegates.filter(({ person }) => !hasVoice(state, person, until));
    return gone.map(({ person }) => ({ kind: "recall", ...recall(state, null, { parent: unhex(name), person }) }));
  });

/**
 * Return the rule that forbids moving an effect about a parent, or null.
 * latest: the motion's time, or the ballot's deadline.
 */
export const judgeUpwards = ({ kind, since, matter, split = [], allowed = [] }, latest) => {
  if (kind === "mandate" && since > latest) return "motion-mandate";
  if (kind === "hand-up" && isBlank(matter)) return "motion-matter";
  if (kind !== "instruct") return null;
  const { top, bottom } = sum(split.map(([a, b]) => fraction(a, b)));
  const hasOne = (split.length === 0) !== (allowed.length === 0);
  return hasOne && top <= bottom && encode([split, allowed]).length <= 2048 ? null : "motion-instruction";
};

/** Return the fields `parents`, `mandates` and `matters` of the state digest. Empty fields are left out. */
export const parentsData = ({ parents, mandates, matters }) => {
  const ascending = [...parents].sort();
  const byBytes = (a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b));
  const lists = {
    parents: ascending.map(unhex),
    mandates: ascending.filter((name) => mandates.has(name)).map((name) => {
      const { delegates, since, until } = mandates.get(name);
      return [unhex(name), delegates.map(({ person, device }) => [person, device]), since, until];
    }),
    matters: ascending.filter((name) => matters.get(name)?.length).map((name) => [unhex(name), [...matters.get(name)].sort(byBytes)]),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length));
};
