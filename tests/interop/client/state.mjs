// The state of a council in one epoch, including what is pending (chapter 7).

import { noteAccepted } from "./acceptances.mjs";
import { hash, hex, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest, hasDoor } from "./charter.mjs";
import { committeesOf } from "./committees.mjs";
import { endMandates } from "./parents.mjs";
import { programsOf } from "./programs.mjs";
import { endEpoch } from "./endorsing.mjs";
import { noteCarried } from "./seating.mjs";
import { returnUnasked } from "./waiting.mjs";

const bytewise = (a, b) => (a < b ? -1 : a > b ? 1 : 0);

export const sortedEntries = (map) => [...map].sort(([a], [b]) => bytewise(a, b));

export const tellersOf = (list) =>
  list.map(({ key, node, addresses }) => ({ key: hex(key), node: hex(node), addresses: addresses ?? [] })).sort((a, b) => bytewise(a.key, b.key));

export const nodesOf = ({ node = null, addresses = null }) => new Map(node === null ? [] : [[hex(node), addresses ?? []]]);

export const rollData = (members) =>
  sortedEntries(members).map(([membership, member]) => [
    unhex(membership),
    unhex(member.person),
    member.since,
    [...member.devices].sort().map(unhex),
    sortedEntries(member.nodes).map(([node, addresses]) => [unhex(node), addresses]),
    member.absent,
    ...(member.seat === undefined ? [] : [member.seat]),
  ]);

export const rollDigest = (members) => hash(encode(rollData(members)));

export const tellersDigest = (profile, tellers) => hash(encode([profile, tellers.map(({ key, node }) => [unhex(key), unhex(node)])]));

export const foundingState = (operation, charter) => {
  const { person, tellers } = operation.body;
  const founder = { membership: operation.id, person: hex(person), since: 0, devices: new Set([operation.author]), nodes: nodesOf(operation.body), absent: false };
  return {
    council: operation.id, number: 0, digest: unhex(operation.id), charter, profile: charter.tellers, tellers: tellersOf(tellers), former: [], replaced: 0,
    members: new Map([[founder.membership, founder]]), devicesEver: new Set([operation.author]), barred: new Set(), programs: new Map(),
    invitations: new Map(), requests: new Map(), motions: new Map(), acts: [], decisions: new Map(), decided: new Set(), accepted: new Map(),
    adopted: new Map(), offices: new Map(), committees: new Map(), resolved: new Map(), erased: new Set(), ownErased: new Set(), withdrawn: new Set(), turns: [],
    seats: new Map(), believed: new Map(), carried: new Map(), gone: new Map(), referred: new Map(), amendment: null, answered: new Set(), stayed: new Map(),
    // For each parent: who represents the council there, the matters that are handed up, and the first delegates of each term so far.
    parents: new Set(), mandates: new Map(), matters: new Map(), represented: new Map(),
    // For `folkmoot/3`: `last` maps a thing to its latest decision, `against` maps a voter and an effect to a vote
    // against it, `takenBack` maps a target to its retractions, `decisionsIn` lists the epoch of each decision, and
    // `waiting` holds the facts that did not fit into the epoch.
    items: new Set(), results: new Map(), holds: new Map(), reserved: new Set(), shares: new Map(), last: new Map(), against: new Map(), takenBack: new Map(), decisionsIn: [], waiting: [],
    // For the book: maps the reason of each decision to the operation that made it due.
    dueBy: new Map(),
    // For `folkmoot/7`: `begun` maps an accepted ballot to its start, and `pending` a subject to the effect that waits.
    // `relayed` maps the parents' ballots that a relay has answered to that answer.
    begun: new Map(), pending: new Map(), relayed: new Map(),
    // For `folkmoot/9`: the recorded leads, by question, and whether an earlier epoch had these rules.
    leads: new Map(), wasNinth: false,
    // For `folkmoot/10`: the recorded tallies and the askers, by question. `opposedLists` maps the name of each whole
    // effect with a list that anyone has voted against to its question.
    tallies: new Map(), askers: new Map(), opposedLists: new Map(),
  };
};

/** Return a copy whose collections may be changed. Their elements are shared, so replace them instead of mutating them. */
export const copyOf = (state) =>
  Object.fromEntries(
    Object.entries(state).map(([name, value]) => [
      name,
      value instanceof Map ? new Map(value) : value instanceof Set ? new Set(value) : Array.isArray(value) ? [...value] : value,
    ]),
  );

export const isForming = (state) => state.members.size < state.charter.size.min;

export const personsOf = (state) => new Set([...state.members.values()].map((member) => member.person));

export const servingOf = (state) => new Set([...state.tellers, ...state.former].map((teller) => teller.key));

const TAKE = {
  "seat.apply": (state, fact) => noteCarried(state, fact),
  "seat.carry": (state, fact) => noteCarried(state, fact),
  "council.request": (state, fact) => state.requests.set(fact.id, { invitation: fact.invitation, time: fact.time, body: fact.body }),
  "council.invite": (state, { id, who, body }) => state.invitations.set(id, { inviter: who, uses: body.uses, expires: body.expires ?? null, used: 0, withdrawn: false }),
  "council.accept": (state, fact) => state.requests.set(fact.id, { invitation: fact.invitation, time: fact.time, body: fact.body }),
  // A person whom the sole member chooses counts as admitted by the council.
  "council.choose": (state, { id, who, author }) => {
    const isHers = !hasDoor(state.charter) || state.members.get(who)?.devices.has(author) === true;
    state.invitations.set(id, { inviter: who, uses: 1, expires: null, used: 0, withdrawn: false, decided: state.members.size === 1 && isHers });
  },
  "council.uninvite": (state, { body }) => {
    const invitation = hex(body.invitation);
    if (state.invitations.has(invitation)) state.invitations.set(invitation, { ...state.invitations.get(invitation), withdrawn: true });
  },
  "motion.move": (state, { id, time, epoch, who, author, body }) =>
    state.motions.set(id, { id, time, moved: epoch, effect: body.effect, assents: new Map([[id, { who, device: author }]]), withdrawn: new Set() }),
  "motion.assent": (state, { id, who, author, body }) => {
    const motion = state.motions.get(hex(body.motion));
    if (motion !== undefined) state.motions.set(motion.id, { ...motion, assents: new Map(motion.assents).set(id, { who, device: author }) });
  },
  "motion.withdraw": (state, { who, body }) => {
    const assent = hex(body.assent);
    const motion = [...state.motions.values()].find((candidate) => candidate.assents.get(assent)?.who === who);
    if (motion !== undefined) state.motions.set(motion.id, { ...motion, withdrawn: new Set(motion.withdrawn).add(assent) });
  },
  "proposal.withdraw": (state, { body }) => state.withdrawn.add(hex(body.proposal)),
  "talk.erase": (state, { body }) => state.ownErased.add(hex(body.operation)),
  "teller.accept": (state, { author, opened, quorum, body }) => {
    const ballot = hex(body.ballot);
    if (state.decided.has(ballot)) return;
    const keys = new Set(state.accepted.get(ballot)?.keys).add(author);
    state.accepted.set(ballot, { opened, quorum, keys });
  },
  "teller.certify": (state, { id, decision }) => {
    const first = state.decisions.get(decision.ballot);
    if (!state.decided.has(decision.ballot) && (first === undefined || id < first.id)) state.decisions.set(decision.ballot, { id, ...decision });
  },
};

const ACTS = ["device.revoke", "member.leave", "device.enrol", "program.enrol", "node.revoke", "node.enrol", "member.absent", "member.return"];

export const isAct = (kind) => ACTS.includes(kind);

/** Add one fact to the pending state. */
export const takeIn = (state, fact) => {
  if (fact.kind in TAKE) TAKE[fact.kind](state, fact);
  if (isAct(fact.kind)) state.acts.push(fact);
};

/** Whether a kind of operation can cause an epoch's effect, or influence one. */
export const isGoverning = (kind) => kind in TAKE || isAct(kind);

/** Return a copy of the state with these facts, in `(depth, id)` order, added as pending. Nothing takes effect yet. */
export const absorb = (state, facts) => {
  const taken = copyOf(state);
  for (const fact of [...taken.waiting, ...facts]) takeIn(taken, fact);
  taken.waiting = [];
  return taken;
};

/**
 * Return the former tellers who must still serve, because they are in a quorum that accepted a ballot that is not
 * certified yet.
 */
const formerOf = (previous, after) => {
  const serving = new Set(after.tellers.map((teller) => teller.key));
  const bound = new Set();
  const oldest = Math.max(after.replaced, previous.number + 1 - 256);
  for (const [ballot, { opened, quorum, keys }] of after.accepted) {
    if (keys.size >= quorum && opened >= oldest && !after.decided.has(ballot)) for (const key of keys) if (!serving.has(key)) bound.add(key);
  }
  const before = new Map([...previous.former, ...previous.tellers].map((teller) => [teller.key, teller]));
  return sortedEntries(before).map(([, teller]) => teller).filter((teller) => bound.has(teller.key));
};

/** Return the offices without the holders who have left the roll. Vacant offices are dropped. */
export const officesOf = (after) => {
  const held = [...after.offices].map(([name, holders]) => [name, holders.filter((member) => after.members.has(member))]);
  return new Map(held.filter(([, holders]) => holders.length > 0));
};

/** Effects that do not age motions, because a single member can cause any number of them. */
const QUIET = ["revoke-device", "enrol-device", "enrol-program", "revoke-node", "enrol-node", "absent", "return", "carried", "agenda", "decision", "lead", "tally", "lapse"];

export const isTurning = ({ kind }) => !QUIET.includes(kind);

/** Return the record of the epoch whose effects turned `previous` into `after`, and the resulting state. */
export const seal = (previous, basis, before, after) => {
  const number = previous.number + 1;
  const effects = [...before, ...endMandates(after), ...endEpoch(after, number), ...returnUnasked(after)];
  noteAccepted(previous, after);
  const data = encode({
    version: 1, council: unhex(previous.council), number, previous: previous.digest, basis: [...basis].sort().map(unhex), effects,
    roll: rollDigest(after.members), charter: charterDigest(after.charter), tellers: tellersDigest(after.profile, after.tellers),
  });
  const turns = effects.some(isTurning) ? [...previous.turns, number] : previous.turns;
  const state = { ...after, former: formerOf(previous, after), offices: officesOf(after), committees: committeesOf(after), programs: programsOf(after), shares: new Map([...after.shares].filter(([who]) => after.members.has(who))), turns, number, digest: hash(data) };
  return { number, data, effects, state };
};
