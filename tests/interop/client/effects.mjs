// The effects of motions and ballots (chapter 7.10). Each one either changes the state or lapses with a reason.

import { Refused, hex, same, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest, hasDoor, profileNamed, readCharter } from "./charter.mjs";
import { COMMITTED } from "./committees.mjs";
import { ANSWERED, checkMatter, isReferring, refer } from "./endorsing.mjs";
import { Lapse, lapsing, unless } from "./lapse.mjs";
import { UPWARDS } from "./parents.mjs";
import { enrolled, tellerProven } from "./proofs.mjs";
import { SEATED, leaveSeat } from "./seating.mjs";
import { nodesOf, personsOf, servingOf, tellersDigest, tellersOf } from "./state.mjs";

export const inUse = (state, device) => state.devicesEver.has(device) || servingOf(state).has(device);

const checkedCharter = (charter, prefix) => {
  try {
    return readCharter(charter);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    throw new Lapse(`${prefix}: ${error.rule}`);
  }
};

const admit = (state, number, { request }, retracted) => {
  const id = hex(request);
  unless(!state.requests.has(id), "the request was used already, or is not proven");
  const { invitation, time, body } = state.requests.get(id);
  const { uses, used, expires } = state.invitations.get(invitation);
  unless(retracted.uninvited(invitation), "the invitation was withdrawn");
  unless(used >= uses, "the invitation is used up");
  unless(expires !== null && time > expires, "the invitation had expired");
  unless(personsOf(state).has(hex(body.person)), "the person is on the roll already");
  unless(inUse(state, hex(body.device)), "the device's key was used before");
  unless(state.members.size >= state.charter.size.max, "the council is full");
  const device = hex(body.device);
  state.requests.delete(id);
  state.invitations.set(invitation, { ...state.invitations.get(invitation), used: used + 1 });
  state.devicesEver.add(device);
  state.members.set(id, { membership: id, person: hex(body.person), since: number, devices: new Set([device]), nodes: nodesOf(body), absent: false });
  return { membership: request, person: body.person, device: body.device };
};

const remove = (state, number, { membership }) => {
  unless(!state.members.has(hex(membership)), "the membership had ended already");
  unless(state.members.size === 1, "nobody would be left");
  leaveSeat(state, hex(membership));
  return { membership };
};

const rekey = (state, number, effect) => {
  const { membership, person, device, replaces } = effect;
  const member = state.members.get(hex(membership));
  unless(member === undefined || member.seat !== undefined || member.person !== hex(replaces), "the membership does not have the key that was to be replaced");
  unless(!enrolled(membership, effect), "the new keys are not proven");
  unless(personsOf(state).has(hex(person)) || inUse(state, hex(device)), "the new keys are in use already, or were");
  state.devicesEver.add(hex(device));
  for (const [key, { who }] of state.programs) if (who === member.membership) state.programs.delete(key);
  state.members.set(member.membership, { ...member, person: hex(person), devices: new Set([hex(device)]) });
  return { membership, person, device, replaces };
};

/** Throw a Lapse unless a charter can replace the present one. */
export const checkCharter = (state, effect) => {
  unless(!same(effect.replaces, charterDigest(state.charter)), "the charter was changed meanwhile");
  const next = checkedCharter(effect.charter, "the new charter is not valid");
  unless(next.tellers !== state.profile, "the tellers' profile changes with the tellers, not with the charter");
  unless(state.members.size > next.size.max, "the council has more members than the new charter allows");
  unless(state.members.size < next.size.min, "the council has fewer members than the new charter asks for");
};

const charter = (state, number, effect) => {
  const { charter: next, replaces } = effect;
  const referred = isReferring(state);
  const waitsUnread = referred && hasDoor(state.charter) && same(replaces, charterDigest(state.charter)) && Array.isArray(next.rules);
  if (!waitsUnread) checkCharter(state, effect);
  if (referred) state.amendment = { charter: next, replaces, epoch: number, returned: false, endorsed: false };
  else [state.charter, state.amendment] = [next, null];
  return { charter: charterDigest(next), replaces, ...(referred && { referred }) };
};

export const tellers = (state, number, effect) => {
  const old = tellersDigest(state.profile, state.tellers);
  unless(!same(effect.replaces, old), "the tellers were changed meanwhile");
  const profile = profileNamed(effect.profile);
  const next = tellersOf(effect.tellers);
  const distinct = new Set(next.map((teller) => teller.key)).size;
  unless(profile === null || next.length !== profile.n || distinct !== profile.n, "the profile does not fit the number of tellers");
  unless(!effect.tellers.every((teller) => tellerProven(unhex(state.council), teller)), "a teller did not prove possession of its key");
  unless(next.some((teller) => state.devicesEver.has(teller.key)), "a teller's key is a member's device");
  state.charter = checkedCharter({ ...state.charter, tellers: effect.profile }, "the charter would not be valid");
  state.profile = effect.profile;
  state.tellers = next;
  return { profile: effect.profile, tellers: [...effect.tellers].sort((a, b) => Buffer.compare(a.key, b.key)).map(recordForm), replaces: old };
};

/** Return a teller in the form used in records, where null addresses are left out. */
const recordForm = ({ addresses = null, ...keys }) => (addresses === null ? keys : { ...keys, addresses });

const adopt = (state, number, { proposal, version, replaces = null, matter = "" }, retracted) => {
  const current = state.adopted.get(hex(proposal));
  unless((replaces === null ? undefined : hex(replaces)) !== current?.version, "another version was adopted meanwhile");
  unless(retracted.withdrawn(hex(proposal)), "the proposal was withdrawn");
  const isErased = retracted.erased(hex(version)) || [...state.erased].some((target) => target.startsWith(hex(version)));
  unless(isErased, "the text was erased");
  checkMatter(state, hex(proposal), matter);
  const referred = refer(state, hex(proposal), { version: hex(version), epoch: number, matter });
  return { proposal, version, replaces, ...(matter && { matter }), ...(referred && { referred }) };
};

const erase = (state, number, { operation, attachment }) => {
  const target = `${hex(operation)} ${attachment}`;
  unless(state.erased.has(target), "it was erased already");
  state.erased.add(target);
  return { operation, attachment };
};

const office = (state, number, { office: name, members }) => {
  const holders = members.filter((member) => state.members.has(hex(member)));
  unless(members.length > 0 && holders.length === 0, "nobody of them is a member any more");
  state.offices.set(name, holders.map(hex));
  return { office: name, members: holders };
};

const shares = (state, number, effect) => {
  const present = effect.shares.filter(([who]) => state.members.has(hex(who)));
  unless(present.length === 0, "nobody of them is a member any more");
  for (const [who, count] of present) state.shares.set(hex(who), count);
  return { shares: present };
};

// A function, because some of these modules import this one.
const handlers = () => ({ shares, admit, remove, rekey, charter, tellers, adopt, erase, office, ...COMMITTED, ...SEATED, ...UPWARDS, ...ANSWERED });

const tellersKey = (tellers) => tellers.map(({ key, node }) => `${typeof key === "string" ? key : hex(key)} ${typeof node === "string" ? node : hex(node)}`).sort().join();

const STANDS = {
  adopt: (state, { proposal, version }) => state.adopted.get(hex(proposal))?.version === hex(version),
  charter: (state, effect) => same(encode(state.charter), encode(effect.charter)),
  tellers: (state, effect) => state.profile === effect.profile && tellersKey(state.tellers) === tellersKey(effect.tellers),
};

/** Whether the adopted text, the charter or the tellers already are what the effect would make them. */
export const stands = (state, effect) => STANDS[effect.kind]?.(state, effect) ?? false;

/** Whether an effect is in force, and what it replaces is not. Assents to it are then ignored (chapter 7.7). */
export const isSpent = (state, effect) => {
  if (!stands(state, effect)) return false;
  const { kind, version, replaces = null } = effect;
  const current = kind === "adopt" ? version : kind === "charter" ? charterDigest(state.charter) : tellersDigest(state.profile, state.tellers);
  return replaces === null || !same(replaces, current);
};

/** Return tests for what authors have retracted. Every retraction that the state has taken in counts. */
const allRetractions = (state) => ({
  uninvited: (invitation) => state.invitations.get(invitation).withdrawn,
  withdrawn: (proposal) => state.withdrawn.has(proposal),
  erased: (version) => state.ownErased.has(version),
});

/**
 * Apply one effect to the state, and return its entry for the record.
 * retracted: tests for whether an invitation, a proposal or a version was retracted.
 */
export const apply = (state, number, effect, retracted = allRetractions(state)) => lapsing(() => ({ kind: effect.kind, ...handlers()[effect.kind](state, number, effect, retracted) }));
