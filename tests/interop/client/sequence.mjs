// What follows from a basis by the rules `folkmoot/3` (chapter 7.6): one operation after the other, each on what those before it left.

import { hex, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { ASSEMBLY, isInTurn, isLasting, isPrompt } from "./charter.mjs";
import { committeesOf, resolve } from "./committees.mjs";
import { FORMING, MOST, act, matterOf, standing } from "./compose.mjs";
import { apply, lapsing, stands } from "./effects.mjs";
import { endorse } from "./endorsing.mjs";
import { inOrder } from "./order.mjs";
import { endMandates } from "./parents.mjs";
import { takeSeats } from "./seating.mjs";
import { copyOf, isAct, isForming, isTurning, officesOf, seal, takeIn } from "./state.mjs";
import { decidedBy, nameOf, thingsOf } from "./things.mjs";

const ROOM = { decisions: 96, bytes: 65_536, acts: 8 };
const QUARTER = 90 * 86_400_000; // milliseconds
const ABSENCES = ["member.absent", "member.return"];
const ALWAYS = ["device.revoke", "member.leave"];
const COMING = ["admit", "seat", "return"];
/** What an author can take back, and where the operation names it. */
const TAKEN_BACK = { "council.uninvite": "invitation", "proposal.withdraw": "proposal", "talk.erase": "operation" };

class Sequence {
  constructor(previous, dag) {
    Object.assign(this, { previous, dag, state: copyOf(previous), number: previous.number + 1, effects: [], bytes: 0, decisions: 0, acts: new Map(), later: new Set(), forming: isForming(previous), passed: new Map(), fresh: new Set() });
  }

  hasRoom() {
    const [now, before] = [this.state.charter, this.previous.charter];
    return this.decisions < ROOM.decisions && this.bytes < ROOM.bytes && isInTurn(now) && isPrompt(now) === isPrompt(before) && isLasting(now) === isLasting(before);
  }

  add(effect) {
    const { state } = this;
    this.effects.push(effect);
    this.bytes += encode(effect).length;
    // Who came in, or back from being away, by this very epoch is reckoned in it only if she agrees.
    if (COMING.includes(effect.kind) && isPrompt(this.previous.charter) && !isForming(this.previous)) this.fresh.add(hex(effect.membership ?? effect.seat));
    if (isTurning(effect)) state.decisionsIn = [...state.decisionsIn, this.number];
    Object.assign(state, { offices: officesOf(state), committees: committeesOf(state) });
    for (const ended of effect.kind === "carried" ? [] : endMandates(state)) {
      this.effects.push(ended);
      this.bytes += encode(ended).length;
    }
    const wasForming = this.forming;
    this.forming = isForming(state);
    if (wasForming && !this.forming) this.begin();
  }

  /** There are enough members now: what waited for that is taken up. */
  begin() {
    this.actAgain();
    for (const id of [...this.state.motions.keys()].sort()) {
      const motion = this.state.motions.get(id);
      if (motion !== undefined && this.hasRoom()) this.decide(motion, this.current);
    }
  }

  name(effect) {
    return nameOf(effect, isPrompt(this.previous.charter));
  }

  /** How many people are behind a decision; by the rules `folkmoot/4` nobody who has left. */
  behind({ behind }) {
    return isPrompt(this.state.charter) ? [...behind].filter((who) => this.state.members.has(who)).length : behind.size;
  }

  /** Whether one operation has another in its past. */
  knows(id, other) {
    return this.dag.knows(id, other);
  }

  speaks({ who, author }) {
    return this.state.members.get(who)?.devices.has(author) === true;
  }

  take(fact) {
    const { kind, body } = fact;
    this.current = fact.id;
    const spoken = ["motion.withdraw", "ballot.cast", "council.uninvite", "proposal.withdraw", ...(isPrompt(this.previous.charter) ? ["motion.move", "motion.assent"] : [])];
    if (spoken.includes(kind) && !this.speaks(fact)) return;
    if (isAct(kind)) this.act(fact);
    else if (kind === "ballot.cast") this.vote(fact);
    else if (kind === "teller.certify") this.certify(fact);
    else if (kind === "motion.move") this.move(fact);
    else if (kind === "motion.assent") this.agree(fact, hex(body.motion));
    else if (kind === "motion.withdraw") this.withdraw(fact, hex(body.assent));
    else {
      this.note(fact);
      if (kind === "council.accept") this.join(fact.id);
    }
  }

  /** Whom the only member chose comes in with an answer (chapter 7.9). */
  join(id) {
    const { state, number } = this;
    if (!state.invitations.get(state.requests.get(id).invitation).decided) return;
    const effect = apply(state, number, { kind: "admit", request: unhex(id) }, { uninvited: (one) => state.invitations.get(one).withdrawn });
    if (effect.kind === "lapse") return;
    this.decisions += 1;
    this.add({ ...effect, reason: unhex(id) });
  }

  /** Nothing follows from it by itself. */
  note(fact) {
    const { state } = this;
    const field = TAKEN_BACK[fact.kind];
    if (field !== undefined) {
      const target = hex(fact.body[field]);
      if (fact.kind === "proposal.withdraw" && state.adopted.has(target)) return;
      const key = `${fact.kind} ${target}`;
      state.takenBack.set(key, [...(state.takenBack.get(key) ?? []), fact.id]);
    }
    takeIn(state, fact);
  }

  // --- own acts -------------------------------------------------------------------------------------

  act(fact) {
    const { state, acts } = this;
    const of = `${fact.who} ${fact.kind}`;
    const counts = !ALWAYS.includes(fact.kind);
    if (counts && (acts.get(of) ?? 0) >= ROOM.acts) this.later.add(fact.who);
    if ((ABSENCES.includes(fact.kind) && isForming(state)) || this.bytes >= ROOM.bytes || (counts && this.later.has(fact.who))) {
      state.acts = [...state.acts, fact];
      return;
    }
    const effect = act(state, fact);
    if (effect === null) return;
    if (counts) acts.set(of, (acts.get(of) ?? 0) + 1);
    this.add(effect);
  }

  /** What waited, once more. */
  actAgain() {
    const waiting = this.state.acts;
    this.state.acts = [];
    for (const fact of waiting) this.act(fact);
  }

  // --- motions --------------------------------------------------------------------------------------

  end(motion, assents) {
    this.state.motions.set(motion.id, { ...motion, withdrawn: new Set([...motion.withdrawn, ...assents]) });
  }

  move(fact) {
    const { id, epoch, body } = fact;
    const before = this.state.decisionsIn.filter((epoch) => epoch === this.number).length;
    this.state.motions.set(id, { id, moved: epoch, before, effect: body.effect, assents: new Map(), withdrawn: new Set() });
    this.agree(fact, id);
  }

  /** A yes: the last of a device stands. */
  agree({ id, who, author }, name) {
    const { state } = this;
    const motion = state.motions.get(name);
    if (motion === undefined) {
      if (!this.speaks({ who, author })) return;
      for (const [thing, last] of state.last) if (last.motion === name) state.last.set(thing, { ...last, behind: new Set(last.behind).add(who) });
      return;
    }
    const against = state.against.get(`${who} ${this.name(motion.effect)}`);
    if (against !== undefined && !this.knows(id, against)) return;
    const stands = [...motion.assents].find(([assent, { device }]) => device === author && !motion.withdrawn.has(assent));
    if (stands !== undefined && !this.knows(id, stands[0])) return;
    const others = [...motion.assents].filter(([, { device }]) => device !== author);
    const taken = { ...motion, assents: new Map(others).set(id, { who, device: author }) };
    state.motions.set(name, taken);
    this.decide(taken, id);
  }

  /** What an assembly decided, only an assembly changes (chapter 18.7). by: who decided the effect. */
  apply(by, effect, seen) {
    const { state, number } = this;
    const { kind, office } = effect;
    const thing = kind === "adopt" ? hex(effect.proposal) : kind === "office" ? `office ${office}` : null;
    const isHeld = kind === "adopt" || (by === "ballot" && (state.offices.get(office) ?? []).length > 0);
    if (by !== "assembly" && state.reserved.has(thing) && isHeld && state.charter.rules.includes(ASSEMBLY)) return { kind: "lapse", why: "only an assembly can change this" };
    const made = apply(state, number, effect, seen);
    if (thing !== null && made.kind !== "lapse") state.reserved[by === "assembly" ? "add" : "delete"](thing);
    return made;
  }

  withdraw({ who }, assent) {
    const motion = [...this.state.motions.values()].find((one) => one.assents.get(assent)?.who === who);
    if (motion !== undefined) this.end(motion, [...motion.assents].filter(([, one]) => one.who === who).map(([id]) => id));
  }

  isOld(motion) {
    const { decisionsIn, charter } = this.state;
    return decisionsIn.filter((epoch) => epoch > motion.moved).length - (motion.before ?? 0) >= charter.durations.motion_epochs;
  }

  /** The assents by which a motion is due, or null. */
  due(motion) {
    const { state, number, fresh } = this;
    const { effect } = motion;
    if (this.isOld(motion) || (isForming(state) && !FORMING.includes(effect.kind))) return null;
    const isNew = (member) => (matterOf(effect) === "admission" || fresh.size > 0) && member.since === number;
    const isAway = (member) => member.absent || fresh.has(member.membership);
    const all = standing(state, motion, undefined, isNew, isAway);
    if (all === null) return null;
    const outweighs = (last) => all.length > this.behind(last) || standing(state, motion, (id) => this.knows(id, last.by), isNew, isAway) !== null;
    return thingsOf(effect).every((thing) => !state.last.has(thing) || outweighs(state.last.get(thing))) ? all : null;
  }

  decide(motion, by) {
    const { state, number } = this;
    const assents = this.due(motion);
    if (assents === null) return;
    state.motions.delete(motion.id);
    this.passed.set(motion.id, motion);
    const seen = this.seen(by, true);
    // Its author erased the text without knowing that it was decided (chapter 7.8).
    const isErased = (version) => isLasting(this.previous.charter) && this.erasures.some((fact) => hex(fact.body.operation) === version && !this.knows(fact.id, by));
    const effect = this.apply("motion", motion.effect, { ...seen, erased: (version) => seen.erased(version) || isErased(version) });
    const behind = new Set(assents.map((assent) => motion.assents.get(assent).who));
    this.decided({ ...effect, reason: unhex(motion.id), assents: assents.map(unhex) }, motion.effect, { by, behind, motion: motion.id });
  }

  /** What authors took back, as far as it counts for what is decided `by` an operation. allErased: whether all erasures do that were taken in. */
  seen(by, allErased) {
    const { state } = this;
    // What other rules took in counts always.
    const knows = (kind, one) => (state.takenBack.get(`${kind} ${one}`) ?? [null]).some((id) => id === null || this.knows(by, id));
    return {
      uninvited: (one) => state.invitations.get(one).withdrawn && knows("council.uninvite", one),
      withdrawn: (one) => state.withdrawn.has(one) && !state.adopted.has(one) && knows("proposal.withdraw", one),
      erased: (one) => state.ownErased.has(one) && (allErased || knows("talk.erase", one)),
    };
  }

  /** effect: as the record has it. moved: as it was put. last: who decided, and by which operation. */
  decided(effect, moved, last) {
    const { state } = this;
    this.decisions += 1;
    if (effect.kind === "lapse" && moved !== null && stands(state, moved)) effect.why = "the same was decided already";
    if (effect.kind === "adopt") state.withdrawn.delete(hex(effect.proposal));
    const things = effect.kind === "lapse" || moved === null ? [] : decidedBy(moved);
    for (const thing of things) state.last.set(thing, { ...last, name: this.name(moved) });
    for (const motion of state.motions.values()) {
      if (thingsOf(motion.effect).some((thing) => things.includes(thing))) this.end(motion, [...motion.assents.keys()].filter((id) => this.knows(last.by, id)));
    }
    this.add(effect);
  }

  // --- ballots --------------------------------------------------------------------------------------

  vote({ id, who, vote }) {
    if (vote === undefined) return;
    if (vote.against) this.oppose(id, who, this.name(vote.effect));
    else this.state.against.delete(`${who} ${this.name(vote.effect)}`);
  }

  /** From now on this voter's yeses to motions for the effect count only if they know of that. */
  oppose(id, who, effect) {
    const { state } = this;
    state.against.set(`${who} ${effect}`, id);
    for (const motion of state.motions.values()) {
      if (this.name(motion.effect) === effect) this.end(motion, [...motion.assents].filter(([assent, one]) => one.who === who && !this.knows(assent, id)).map(([assent]) => assent));
    }
  }

  certify({ id, decision }) {
    const { state } = this;
    const { ballot, record, voters } = decision;
    if (state.decided.has(ballot)) return;
    state.accepted.delete(ballot);
    state.decided.add(ballot);
    const effect = this.outcome(id, decision);
    const keeps = effect.kind === "decision" && decision.kept !== null && !this.isLate(decision, decision.kept);
    const last = { by: id, behind: new Set(voters), motion: null, ballot };
    this.decided({ ballot: unhex(ballot), ...effect, record, reason: unhex(id) }, keeps ? decision.kept : decision.effect, last);
  }

  /** Whether it was decided otherwise since the ballot was opened, by as many; a ballot asked before this one has to have more. */
  isLate({ ballot, voters }, effect) {
    const others = thingsOf(effect).map((thing) => this.state.last.get(thing)).filter((last) => last !== undefined && last.name !== this.name(effect) && !this.knows(ballot, last.by));
    return others.some((last) => voters.length < this.behind(last) + (last.ballot !== undefined && this.knows(ballot, last.ballot) ? 0 : 1));
  }

  outcome(id, decision) {
    const { ballot, opened, effect, committee, asked, against, wanted, days } = decision;
    const { state, number } = this;
    if (opened < state.replaced) return { kind: "lapse", why: "the members replaced the tellers after it was opened" };
    if (decision.item) {
      if (state.items.has(decision.item)) return { kind: "lapse", why: "the item was decided already" };
      state.items.add(decision.item);
    }
    if (decision.endorses !== null) return lapsing(() => endorse(state, decision.endorses));
    if (committee !== null) return lapsing(() => ({ kind: "decision", ...resolve(state, { ballot, committee, opened, asked }) }));
    if (effect === null) {
      for (const who of against) this.oppose(id, who, this.name(wanted));
      return { kind: "decision" };
    }
    if (this.isLate(decision, effect)) return { kind: "lapse", why: "it was decided otherwise meanwhile" };
    return this.apply(decision.item ? "assembly" : "ballot", effect, this.seen(decision.announced ?? ballot, days > QUARTER));
  }
}

/** What follows from a basis, as far as an epoch goes. */
const sequence = (previous, dag, basis) => {
  const all = new Sequence(previous, dag);
  const facts = inOrder(dag, dag.gather(basis));
  all.erasures = [...previous.waiting, ...facts].filter(({ kind }) => kind === "talk.erase");
  const isCarried = ({ kind }) => kind === "seat.apply" || kind === "seat.carry";
  for (const fact of facts.filter(isCarried)) takeIn(all.state, fact);
  const { effects, presses } = takeSeats(all.state);
  effects.forEach((effect) => all.add(effect));
  all.quiet = presses ? 0 : effects.length;
  all.actAgain();
  const queue = [...previous.waiting, ...facts.filter((fact) => !isCarried(fact))];
  while (queue.length && all.hasRoom()) all.take(queue.shift());
  all.state.waiting = queue.map((fact) => (fact.epoch === previous.number ? { ...fact, epoch: all.number } : fact));
  return all;
};

/** The motions that no epoch took in, as these heads leave them, those that are due too. */
export const pendingMotions = (previous, dag, heads) => {
  const { state, passed } = sequence(previous, dag, heads);
  return new Map([...state.motions, ...passed]);
};

/** The record that follows the state `previous` from a basis; null: nothing does. */
export const composeInTurn = (previous, dag, basis) => {
  const all = sequence(previous, dag, basis);
  const { state, effects } = all;
  if (effects.length === all.quiet) return null;
  const old = [...state.motions.values()].filter((motion) => all.isOld(motion)).map((motion) => motion.id);
  for (const id of old.sort().slice(0, MOST.lapses)) {
    state.motions.delete(id);
    effects.push({ kind: "lapse", why: "too old", reason: unhex(id) });
  }
  return seal(previous, basis, effects, state);
};
