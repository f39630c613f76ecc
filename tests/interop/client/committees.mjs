// Committees (chapter 16): how an epoch changes them and applies their decisions.

import { hash, hex, isBlank, require, unhex } from "./bytes.mjs";
import { unless } from "./lapse.mjs";

const describe = (name, { remit, members }) => ({ committee: name, remit: hash(Buffer.from(remit)), members: members.map(unhex) });

const onRoll = (state, members) => {
  const present = members.map(hex).filter((member) => state.members.has(member));
  unless(present.length === 0, "nobody of them is a member any more");
  return present;
};

const form = (state, number, { committee, remit, members }) => {
  unless(state.committees.has(committee), "there is a committee of that name already");
  const entry = { remit, members: onRoll(state, members), since: number };
  state.committees.set(committee, entry);
  return describe(committee, entry);
};

const reform = (state, number, { committee, remit = null, members = null }) => {
  const before = state.committees.get(committee);
  unless(before === undefined, "there is no such committee any more");
  const entry = { ...before, members: members === null ? before.members : onRoll(state, members) };
  if (remit !== null && remit !== before.remit) Object.assign(entry, { remit, since: number });
  state.committees.set(committee, entry);
  return describe(committee, entry);
};

const dissolve = (state, number, { committee }) => {
  unless(!state.committees.delete(committee), "there is no such committee any more");
  return { committee };
};

const overrule = (state, number, { ballot }) => {
  const committee = state.resolved.get(hex(ballot));
  unless(committee === undefined, "no committee decided that, or it is set aside already");
  state.resolved.delete(hex(ballot));
  return { decided: ballot, committee };
};

export const COMMITTED = { form, reform, dissolve, overrule };

/**
 * Apply the certificate of a committee's ballot to the state.
 * asked: the ballot's voters, if the rules require that none of them was taken out of the committee.
 */
export const resolve = (state, { ballot, committee, opened, asked = [] }) => {
  const current = state.committees.get(committee);
  unless(current === undefined, "the committee was dissolved after it was opened");
  unless(current.since > opened, "the committee was given another remit after it was opened");
  const lostMember = asked.some((member) => state.members.has(member) && !current.members.includes(member));
  unless(lostMember, "the council took somebody out of the committee after it was opened");
  state.resolved.set(ballot, committee);
  return { committee };
};

/** Whether a `form` or `reform` effect is valid in a motion. */
export const canBe = ({ committee, remit = null, members = null }) =>
  !isBlank(committee) && (remit === null || !isBlank(remit)) && (remit !== null || members !== null) &&
  (members === null || new Set(members.map(hex)).size === members.length);

/** Return the committee that votes in a ballot, or null if the whole council votes. */
export const askedOf = (state, { committee = null, effect = null }, opener) => {
  if (committee === null) return null;
  const entry = state.committees.get(committee);
  require(entry !== undefined && entry.members.includes(opener) && effect === null, "ballot-committee");
  return entry;
};

/** Return the committees without the members who have left the roll. Empty committees are dropped. */
export const committeesOf = (after) => {
  const pruned = [...after.committees].map(([name, entry]) => [name, { ...entry, members: entry.members.filter((member) => after.members.has(member)) }]);
  return new Map(pruned.filter(([, entry]) => entry.members.length > 0));
};
