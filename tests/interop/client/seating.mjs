// Councils with a seat in this one (chapter 15.2): the epochs of theirs that were carried here, and how an epoch takes
// them in.

import { decode } from "./cbor.mjs";
import { hex, isBytes, require, same, unhex } from "./bytes.mjs";
import { hasDoor, isNinth, isTenth } from "./charter.mjs";
import { isChecker, scrutiny } from "./endorsing.mjs";
import { describeTable, readInstruction, readLead, readTally } from "./instructions.mjs";
import { unless } from "./lapse.mjs";
import { readEnvelope } from "./operation.mjs";
import { readSignatures } from "./record.mjs";
import { follow, foundingLink, readRecord, readRoll } from "./seats.mjs";

const MAX_PARTS_BYTES = 131_072;

/** Parse a part that lists epochs as `[[record, signatures, roll or null], ...]`. */
const readEpochs = (part) => {
  const list = decode(part, MAX_PARTS_BYTES);
  require(Array.isArray(list) && list.length <= 64 && list.every((row) => Array.isArray(row) && row.length === 3 && isBytes(row[0]) && isBytes(row[1])), "carry-epochs");
  return list.map(([record, signatures, roll]) => ({ record: readRecord(record), seals: readSignatures(signatures), roll: roll === null ? null : readRoll(roll) }));
};

/** Update a link with the effects that a light client tracks: parents, mandates, instructions, leads, tallies, matters and reviews. */
const applyEffects = (link, effects) => {
  const parents = new Set(link.parents);
  const mandates = new Map(link.mandates);
  const instructions = new Map(link.instructions);
  const leads = new Map(link.leads);
  const tallies = new Map(link.tallies);
  const matters = new Map([...link.matters].map(([parent, names]) => [parent, new Set(names)]));
  const said = new Map([...link.said].map(([parent, reviews]) => [parent, new Map(reviews)]));
  for (const effect of effects) {
    readInstruction(instructions, effect, link.number);
    readLead(leads, effect, link.number);
    readTally(tallies, effect, link.number);
    if (effect.kind === "join" && isBytes(effect.parent) && parents.size < 64) parents.add(hex(effect.parent));
    if (effect.kind === "part" && isBytes(effect.parent)) {
      parents.delete(hex(effect.parent));
      matters.delete(hex(effect.parent));
      mandates.delete(hex(effect.parent));
    }
    if (effect.kind === "mandate" && isBytes(effect.parent)) mandates.set(hex(effect.parent), { delegates: effect.delegates, until: effect.until });
    if (effect.kind === "hand-up") {
      const names = matters.get(hex(effect.parent)) ?? new Set();
      if (effect.handed) names.add(effect.matter);
      else names.delete(effect.matter);
      matters.set(hex(effect.parent), names);
    }
    if (effect.kind === "ask" || effect.kind === "stay") {
      const texts = said.get(hex(effect.parent)) ?? new Map();
      const { questions = [], stay = null } = texts.get(hex(effect.subject)) ?? {};
      const asked = effect.kind === "ask" && !questions.includes(effect.text) && questions.length < 16 ? [...questions, effect.text] : questions;
      texts.set(hex(effect.subject), { questions: asked, stay: effect.kind === "stay" ? stay ?? effect.text : stay });
      said.set(hex(effect.parent), texts);
    }
    if (effect.kind === "recall" && isBytes(effect.parent)) {
      const mandate = mandates.get(hex(effect.parent));
      const left = mandate?.delegates.filter(({ person }) => hex(person) !== hex(effect.person)) ?? [];
      if (left.length) mandates.set(hex(effect.parent), { ...mandate, delegates: left });
      else mandates.delete(hex(effect.parent));
    }
  }
  return { ...link, parents, mandates, instructions, leads, tallies, matters, said };
};

/** The digests of the lost epochs that a record resumes. */
const resumedBy = ({ effects }) => (effects.some(({ kind }) => kind === "tellers") ? [] : effects.filter(({ kind, after }) => kind === "resume" && isBytes(after) && after.length === 32).map(({ after }) => hex(after)));

const nextLink = (link, { record, seals, roll }) => ({ ...applyEffects(follow(link, record, seals, roll), record.effects), previous: record.previous });
const firstLink = (founding) => applyEffects({ ...foundingLink(founding), parents: [], mandates: [], instructions: [], leads: [], tallies: [], matters: [], said: [], resumes: [] }, []);

/** Judges the operations about seats, and records the epochs that they carry. */
export class Seats {
  constructor(judge) {
    this.judge = judge;
    this.carried = new Map(); // operation -> { seat, links: [[link, roll], ...] }
  }

  static judges(kind) {
    return kind === "seat.apply" || kind === "seat.carry";
  }

  isApplication(id) {
    return this.carried.get(id)?.seat === id;
  }

  /** Record an operation. Throw a refusal if it has no effect. */
  take(fact, { deps, places }) {
    const { id, kind, body, who, epoch } = fact;
    const epochs = readEpochs(places[body.epochs].bytes);
    const canResume = hasDoor(this.judge.council.epoch(epoch).state.charter);
    let seat = id;
    let link;
    if (kind === "seat.apply") {
      require(who !== null, "voice");
      link = firstLink(readEnvelope(places[body.founding].bytes));
    } else {
      seat = hex(body.seat);
      require(epochs.length > 0, "carry-epochs");
      const starts = this.starts(seat, body.after ?? null, deps, epoch);
      link = starts.find(({ digest }) => canResume && same(digest, epochs[0].record.previous)) ?? starts.at(-1);
    }
    const links = kind === "seat.apply" ? [[link, null]] : [];
    for (const entry of epochs) {
      link = { ...nextLink(link, entry), resumes: canResume ? resumedBy(entry.record) : [] };
      links.push([link, entry.roll]);
    }
    this.carried.set(id, { seat, links });
    fact.carried = { seat, links };
  }

  starts(seat, after, deps, epoch) {
    if (after !== null) {
      const before = deps.includes(hex(after)) ? this.carried.get(hex(after)) : undefined;
      require(before?.seat === seat, "carry-after");
      return before.links.map(([link]) => link);
    }
    const { seats } = this.judge.council.epoch(epoch).state;
    require(seats.has(seat), "carry-seat");
    return [seats.get(seat)];
  }
}

// --- what an epoch takes in -----------------------------------------------------------------------

const MAX_CARRIED_EFFECTS = 64;

/** Record carried epochs: for each application, its links by digest, each with the lowest operation id that carried it. */
export const noteCarried = (state, { id, carried: { seat, links } }) => {
  const known = new Map(state.carried.get(seat));
  for (const [link, roll] of links) {
    const digest = hex(link.digest);
    const existing = known.get(digest);
    known.set(digest, { link: existing?.link.resumes.length ? existing.link : link, roll: roll ?? existing?.roll ?? null, reason: existing === undefined || id < existing.reason ? id : existing.reason });
  }
  state.carried.set(seat, known);
};

const follows = (link, tip) => link.number === tip.number + 1 && same(link.previous, tip.digest);
const resumes = (link, tip) => link.resumes.includes(hex(tip.digest));
const tellersOf = ({ profile, tellers }) => JSON.stringify([profile, tellers.map(({ key, node }) => key + node).sort()]);

/** Follow the carried epochs from `tip` as far as they go. `reason` is null if none follows it. */
const advance = (state, seat, tip) => {
  const known = [...(state.carried.get(seat)?.values() ?? [])];
  const isBelieved = (link) => state.believed.get(seat) === hex(link.digest);
  let [current, reason, hasResumed] = [tip, null, false];
  for (;;) {
    const following = known.filter(({ link }) => follows(link, current) && (!link.members || isBelieved(link)));
    const resuming = known.filter(({ link }) => resumes(link, current) && (tellersOf(link) === tellersOf(current) || isBelieved(link)));
    const [best] = (following.length && !resuming.some(({ link }) => isBelieved(link)) ? following : resuming).sort((a, b) => isBelieved(b.link) - isBelieved(a.link) || Buffer.compare(a.link.digest, b.link.digest));
    if (best === undefined) return { link: current, reason, hasResumed };
    hasResumed ||= best.link.resumes.length > 0;
    const shown = best.roll === null ? { people: current.people, nodes: current.nodes } : { people: best.roll.people, nodes: best.roll.nodes };
    current = { ...best.link, ...shown };
    reason = best.reason;
  }
};

/** Build the roll entry of a seated council. `before` is its previous entry. */
const memberOf = (state, seat, link, since, before = null) => {
  const mandate = link.mandates.get(state.council) ?? null;
  const device = mandate === null ? null : hex(mandate.delegates[0].device);
  const isHeld = device !== null && before?.devices.has(device);
  const isUnused = device !== null && !state.devicesEver.has(device) && ![...state.tellers, ...state.former].some(({ key }) => key === device);
  const suspended = before?.seat[3] ?? false;
  return {
    membership: seat, person: hex(link.council), since, absent: suspended,
    devices: new Set(isHeld || isUnused ? [device] : []), nodes: new Map(link.tellers.map(({ node }) => [node, []])),
    seat: [link.number, link.digest, link.people ?? null, suspended, mandate === null ? null : mandate.until],
  };
};

const enter = (state, seat, link, member) => {
  for (const device of member.devices) state.devicesEver.add(device);
  state.members.set(seat, member);
  state.seats.set(seat, link);
  const ahead = new Map();
  const reached = new Set([link]);
  for (const tip of reached) {
    for (const [digest, entry] of state.carried.get(seat) ?? []) {
      if (!follows(entry.link, tip) && !resumes(entry.link, tip)) continue;
      ahead.set(digest, entry);
      reached.add(entry.link);
    }
  }
  state.carried.delete(seat);
  if (ahead.size) state.carried.set(seat, ahead);
};

/** Remove a member from the roll. If it is a seat, remember the last known epoch of its council. */
export const leaveSeat = (state, seat) => {
  const last = state.seats.get(seat);
  if (last !== undefined) state.gone.set(hex(last.council), last);
  state.members.delete(seat);
  state.seats.delete(seat);
  state.carried.delete(seat);
};

const reachOf = (state, link) => JSON.stringify([link.profile, link.tellers, link.nodes, [...link.mandates], describeTable(link.instructions), (isNinth(state.charter) || state.wasNinth) && describeTable(link.leads), isTenth(state.charter) && describeTable(link.tallies), [...link.matters].map(([parent, names]) => [parent, ...[...names].sort()]), scrutiny(state, link)].map((field) => field ?? null), (_, value) => (typeof value === "bigint" ? String(value) : value));

/**
 * Take in the carried epochs of the seated councils. Return their effects, and whether any of them justifies an epoch
 * by itself.
 */
export const takeSeats = (state) => {
  const effects = [];
  let presses = false;
  for (const [seat, tip] of [...state.seats].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const { link, reason, hasResumed } = advance(state, seat, tip);
    if (reason === null || effects.length === MAX_CARRIED_EFFECTS) continue;
    const left = !link.parents.has(state.council);
    effects.push({ kind: "carried", seat: unhex(seat), child: link.council, number: link.number, epoch: link.digest, left, reason: unhex(reason) });
    presses ||= left || hasResumed || reachOf(state, link) !== reachOf(state, tip);
    state.seats.set(seat, link);
    if (left) leaveSeat(state, seat);
    else enter(state, seat, link, memberOf(state, seat, link, state.members.get(seat).since, state.members.get(seat)));
  }
  return { effects, presses };
};

const seat = (state, number, { application }) => {
  const id = hex(application);
  const known = state.carried.get(id);
  const first = [...(known?.values() ?? [])].find(({ link }) => link.number === 0);
  unless(first === undefined || state.seats.has(id), "there is no such application, or it was granted");
  const { link } = advance(state, id, state.gone.get(hex(first.link.council)) ?? first.link);
  unless(!link.parents.has(state.council), "the council has not decided to belong to this one");
  const child = hex(link.council);
  unless(child === state.council || [...state.members.values()].some((member) => member.person === child), "the council sits here already");
  unless(state.members.size >= state.charter.size.max, "the council is full");
  enter(state, id, link, memberOf(state, id, link, number));
  state.gone.delete(child);
  return { seat: application, child: link.council, number: link.number, epoch: link.digest };
};

const suspend = (state, number, { seat: name, suspended }) => {
  const member = state.members.get(hex(name));
  unless(member?.seat === undefined, "no such council sits here");
  unless(!suspended && isChecker(state, hex(name)), "the council checks this one, and never votes here");
  unless(member.seat[3] === suspended, suspended ? "the seat is suspended already" : "the seat is not suspended");
  state.members.set(member.membership, { ...member, absent: suspended, seat: member.seat.with(3, suspended) });
  return { seat: name, suspended };
};

const believe = (state, number, { seat: name, epoch }) => {
  const [id, digest] = [hex(name), hex(epoch)];
  unless(!state.seats.has(id) && !state.carried.has(id), "no such council sits here");
  const link = state.carried.get(id)?.get(digest)?.link;
  unless(!link?.members && !link?.resumes.length, "that council's members replaced no tellers by this epoch");
  state.believed.set(id, digest);
  return { seat: name, epoch };
};

const resume = (state, number, { after }) => ({ after });

export const SEATED = { seat, suspend, believe, resume };

/** Return the nodes that may carry epochs: those of the tellers of each seated council, and those on its last known roll. */
export const carriersOf = ({ seats }) => new Map([...seats.values()].flatMap((link) => [...link.tellers.map(({ node }) => node), ...(link.nodes ?? [])]).map((node) => [node, null]));
