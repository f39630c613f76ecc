// Computes the next epoch under `folkmoot/3` (chapter 7.6). Operations are applied one by one, each to the state that
// the earlier ones left.

import { isAccepted, isInTerm, startOf } from "./acceptances.mjs";
import { isCouncilsAnswer } from "./answers.mjs";
import { hex, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { ASSEMBLY, hasDoor, isEighth, isInTurn, isLasting, isNinth, isPrompt, isSixth, isTenth, lowersMinimum, profileNamed } from "./charter.mjs";
import { committeesOf, resolve } from "./committees.mjs";
import { FORMING, MOST, act, matterOf, standing } from "./compose.mjs";
import { consentOfMotion } from "./consent.mjs";
import { addResult, isOnAgenda, takeNotice, whyNoResult, withReplaced, withWinners } from "./convened.mjs";
import { dropWinners, passesMotion, whyRefused } from "./door.mjs";
import { apply, isSpent, stands } from "./effects.mjs";
import { endorse } from "./endorsing.mjs";
import { instructionOf } from "./instructions.mjs";
import { lapsing } from "./lapse.mjs";
import { answersTo, choiceOf, countLead, isSameChoice, isWhole, leadEntry, listOverruledSupporters, outweighsBallot, recordEntry } from "./leads.mjs";
import { inOrder } from "./order.mjs";
import { endMandates, questionOf } from "./parents.mjs";
import { takeSeats } from "./seating.mjs";
import { copyOf, isAct, isForming, isTurning, officesOf, seal, takeIn } from "./state.mjs";
import { countTally, isOnlyPart, isWholeList, listOverruledParts, tallyEntry } from "./tallies.mjs";
import { decidedBy, nameOf, thingsOf, twinName } from "./things.mjs";
import { applyOrRefer, mustWait, needsLeads, releaseAfterJoin, returnUnasked, takeAnswer, whyNotEndorsed } from "./waiting.mjs";

const LIMITS = { decisions: 96, bytes: 65_536, acts: 8 };
const QUARTER_MS = 90 * 86_400_000; // 90 days
const ABSENCES = ["member.absent", "member.return"];
const UNLIMITED_ACTS = ["device.revoke", "member.leave"];
const ARRIVALS = ["admit", "seat", "return"];
/** For each kind of retraction, the field that names its target. */
const RETRACTION_FIELDS = { "council.uninvite": "invitation", "proposal.withdraw": "proposal", "talk.erase": "operation" };

class Sequence {
  constructor(previous, dag) {
    Object.assign(this, { previous, dag, state: copyOf(previous), number: previous.number + 1, effects: [], bytes: 0, decisions: 0, acts: new Map(), later: new Set(), forming: isForming(previous), passed: new Map(), fresh: new Set(), hasDoor: hasDoor(previous.charter), hasLeads: isNinth(previous.charter), hasTallies: isTenth(previous.charter) });
  }

  hasRoom() {
    const [now, before] = [this.state.charter, this.previous.charter];
    return this.decisions < LIMITS.decisions && this.bytes < LIMITS.bytes && [isInTurn, isPrompt, isLasting, isSixth, hasDoor, isEighth, isNinth, isTenth].every((has) => has(now) === has(before));
  }

  /** Add an effect to the record. ages: whether it makes motions older. */
  add(effect, ages = isTurning(effect)) {
    const { state } = this;
    this.effects.push(effect);
    this.bytes += encode(effect).length;
    recordEntry(state, effect);
    state.wasNinth ||= this.hasLeads;
    // Members who joined or returned in this same epoch are counted in it only if they assent.
    if (ARRIVALS.includes(effect.kind) && isPrompt(this.previous.charter) && !isForming(this.previous)) this.fresh.add(hex(effect.membership ?? effect.seat));
    if (ages) state.decisionsIn = [...state.decisionsIn, this.number];
    Object.assign(state, { offices: officesOf(state), committees: committeesOf(state) });
    for (const ended of effect.kind === "carried" ? [] : [...endMandates(state), ...returnUnasked(state)]) {
      this.effects.push(ended);
      this.bytes += encode(ended).length;
    }
    const released = releaseAfterJoin(state, (waiting) => this.applyEndorsed(waiting));
    if (released !== null) this.add(released);
    const wasForming = this.forming;
    this.forming = isForming(state);
    if (wasForming && !this.forming) this.begin();
  }

  /** Process the acts and motions that were waiting for the council to reach its minimum size. */
  begin() {
    this.actAgain();
    for (const id of [...this.state.motions.keys()].sort()) {
      const motion = this.state.motions.get(id);
      if (motion !== undefined && this.hasRoom()) this.decide(motion, this.current);
    }
  }

  name(effect) {
    const reduced = this.hasLeads && isWhole(effect) ? { ...effect, split: [[1, 1, choiceOf(effect)]] } : effect;
    return nameOf(reduced, isPrompt(this.previous.charter));
  }

  /** Count the people behind a decision. From `folkmoot/4` on, those who have left are not counted. */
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

  /** False if tellers accept a ballot outside their term, or a member withdraws an invitation that she may not. */
  isEntitled({ kind, who, body, tellers, quorum }) {
    if (kind === "teller.accept") return isInTerm(this.previous, tellers, quorum);
    const invitation = kind === "council.uninvite" ? this.state.invitations.get(hex(body.invitation)) : undefined;
    return invitation === undefined || invitation.decided || invitation.inviter === who || !this.state.members.has(invitation.inviter);
  }

  take(fact) {
    const { kind, body } = fact;
    this.current = fact.id;
    const needsDevice = ["motion.withdraw", "ballot.cast", "council.uninvite", "proposal.withdraw", ...(isPrompt(this.previous.charter) ? ["motion.move", "motion.assent"] : [])];
    if (needsDevice.includes(kind) && !this.speaks(fact)) return;
    if (this.hasDoor && !this.isEntitled(fact)) return;
    if (isAct(kind)) this.act(fact);
    else if (kind === "ballot.cast") this.vote(fact);
    else if (kind === "teller.certify") this.certify(fact);
    else if (kind === "teller.noticed") this.notice(fact);
    else if (kind === "teller.recount") this.recount(fact);
    else if (kind === "motion.move") this.move(fact);
    else if (kind === "motion.assent") this.agree(fact, hex(body.motion));
    else if (kind === "motion.withdraw") this.withdraw(fact, hex(body.assent));
    else {
      this.note(fact);
      if (kind === "council.accept") this.join(fact.id);
    }
  }

  /** Admit a person whom the sole member chose, as soon as that person accepts (chapter 7.9). */
  join(id) {
    const { state, number } = this;
    if (!state.invitations.get(state.requests.get(id).invitation).decided || mustWait(state, { kind: "admit" })) return;
    const effect = apply(state, number, { kind: "admit", request: unhex(id) }, { uninvited: (invitation) => state.invitations.get(invitation).withdrawn });
    if (effect.kind === "lapse") return;
    this.decisions += 1;
    this.add({ ...effect, reason: unhex(id) });
  }

  notice(fact) {
    const effect = fact.agenda && takeNotice(this.state, this.number, fact);
    if (effect !== null) this.add(effect);
  }

  /** Record a fact that causes no effect by itself. */
  note(fact) {
    const { state } = this;
    const field = RETRACTION_FIELDS[fact.kind];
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
    const key = `${fact.who} ${fact.kind}`;
    const isLimited = !UNLIMITED_ACTS.includes(fact.kind);
    if (isLimited && (acts.get(key) ?? 0) >= LIMITS.acts) this.later.add(fact.who);
    if ((ABSENCES.includes(fact.kind) && isForming(state)) || this.bytes >= LIMITS.bytes || (isLimited && this.later.has(fact.who))) {
      state.acts = [...state.acts, fact];
      return;
    }
    const effect = act(state, fact);
    if (effect === null) return;
    if (isLimited) acts.set(key, (acts.get(key) ?? 0) + 1);
    this.add(effect);
  }

  /** Retry the acts that were deferred. */
  actAgain() {
    const waiting = this.state.acts;
    this.state.acts = [];
    for (const fact of waiting) this.act(fact);
  }

  // --- motions --------------------------------------------------------------------------------------

  end(motion, assents) {
    this.state.motions.set(motion.id, { ...motion, withdrawn: new Set([...motion.withdrawn, ...assents]) });
  }

  /** Count the decisions of this epoch so far. */
  countDecisions() {
    return this.state.decisionsIn.filter((epoch) => epoch === this.number).length;
  }

  move(fact) {
    const { id, epoch, body, time } = fact;
    this.state.motions.set(id, { id, time, moved: epoch, before: this.countDecisions(), effect: body.effect, assents: new Map(), withdrawn: new Set() });
    this.agree(fact, id);
  }

  /** Record an assent. Each device's latest assent replaces its earlier one. */
  agree({ id, who, author }, name) {
    const { state } = this;
    const motion = state.motions.get(name);
    if (motion === undefined) {
      if (!this.speaks({ who, author })) return;
      for (const [thing, last] of state.last) if (last.motion === name) state.last.set(thing, { ...last, behind: new Set(last.behind).add(who) });
      return;
    }
    if (this.hasDoor && isSpent(state, motion.effect)) return;
    const against = state.against.get(`${who} ${this.name(motion.effect)}`);
    if (against !== undefined && !this.knows(id, against)) return;
    const active = [...motion.assents].find(([assent, { device }]) => device === author && !motion.withdrawn.has(assent));
    if (active !== undefined && !this.knows(id, active[0])) return;
    const others = [...motion.assents].filter(([, { device }]) => device !== author);
    const updated = { ...motion, assents: new Map(others).set(id, { who, device: author }) };
    state.motions.set(name, updated);
    for (const thing of isSixth(this.previous.charter) && !this.isOld(updated) ? decidedBy(motion.effect) : []) {
      const last = state.last.get(thing);
      if (last?.name === this.name(motion.effect)) state.last.set(thing, { ...last, behind: new Set(last.behind).add(who) });
    }
    const isAnswer = isWhole(motion.effect) && !this.isOld(updated);
    if (isAnswer && this.hasLeads && state.seats.size === 0) this.takeNewAnswer({ id, who, author }, motion.effect);
    this.decide(state.motions.get(name), id);
    if (isAnswer) this.count(motion.effect);
  }

  /**
   * Apply an effect. Only an assembly can change what an assembly decided (chapter 18.7).
   * by: "motion", "ballot" or "assembly".
   * opened: the epoch on which a ballot was opened.
   * charter: that of this epoch.
   */
  apply(by, effect, retracted, opened, charter) {
    const { state, number } = this;
    const { kind, office } = effect;
    const thing = kind === "adopt" ? hex(effect.proposal) : kind === "office" ? `office ${office}` : null;
    const isHeld = kind === "adopt" || (by === "ballot" && (state.offices.get(office) ?? []).length > 0);
    if (by !== "assembly" && state.reserved.has(thing) && isHeld && state.charter.rules.includes(ASSEMBLY)) return { kind: "lapse", why: "only an assembly can change this" };
    if (by !== "assembly" && kind === "adopt" && isOnAgenda(state, thing, opened)) return { kind: "lapse", why: "only an assembly can change this" };
    const result = lapsing(() => applyOrRefer(state, effect, { by, opened, charter, cause: retracted.by }, () => apply(state, number, effect, retracted)));
    if (thing !== null && result.kind !== "lapse") state.reserved[by === "assembly" ? "add" : "delete"](thing);
    return result;
  }

  applyEndorsed({ effect, cause }) {
    return apply(this.state, this.number, effect, this.seen(cause, true));
  }

  withdraw({ who }, assent) {
    const motion = [...this.state.motions.values()].find((candidate) => candidate.assents.get(assent)?.who === who);
    for (const twin of motion === undefined ? [] : this.twins(motion)) this.end(twin, [...twin.assents].filter(([, entry]) => entry.who === who).map(([id]) => id));
    if (motion !== undefined && !this.isOld(motion)) this.count(motion.effect);
  }

  /** Return a motion and its twins, by time and id (chapter 7.7). */
  twins(motion) {
    if (!isSixth(this.previous.charter) || this.isOld(motion)) return [motion];
    const name = twinName(motion.effect);
    const twins = [...this.state.motions.values()].filter((other) => !this.isOld(other) && twinName(other.effect) === name);
    return twins.sort((one, other) => (one.time < other.time || (one.time <= other.time && one.id < other.id) ? -1 : 1));
  }

  isOld(motion) {
    const { decisionsIn, charter } = this.state;
    const { moved, before = 0 } = motion.renewed ?? motion;
    return decisionsIn.filter((epoch) => epoch > moved).length - before >= charter.durations.motion_epochs;
  }

  /** Return the assents that make a motion due, or null. */
  due(motion) {
    const { state, number, fresh } = this;
    const { effect } = motion;
    const helpsForming = FORMING.includes(effect.kind) || (this.hasDoor && lowersMinimum(state.charter, effect));
    if (this.isOld(motion) || (isForming(state) && !helpsForming)) return null;
    const isNew = (member) => (matterOf(effect) === "admission" || fresh.size > 0) && member.since === number;
    const isAway = (member) => member.absent || fresh.has(member.membership);
    const assents = standing(state, motion, undefined, isNew, isAway);
    if (assents === null || (this.hasDoor && !passesMotion(state, effect, consentOfMotion(motion, assents)))) return null;
    const outweighs = (last) => assents.length > this.behind(last) || standing(state, motion, (id) => this.knows(id, last.by), isNew, isAway) !== null;
    return thingsOf(effect).every((thing) => !state.last.has(thing) || outweighs(state.last.get(thing))) ? assents : null;
  }

  /** If a motion or a twin is due with the assents of all before it, decide the twin that most of them signed. */
  decide(moved, by) {
    const left = ({ assents, withdrawn }) => [...assents].filter(([id]) => !withdrawn.has(id));
    const twins = this.twins(moved).filter((twin) => left(twin).length > 0);
    for (let size = twins.length; size > 0; size--) {
      const joined = { ...twins[size - 1], assents: new Map(twins.slice(0, size).flatMap(left)), withdrawn: new Set() };
      const assents = this.due(joined);
      if (assents === null) continue;
      const people = assents.map((id) => joined.assents.get(id).who);
      const own = (twin) => people.filter((person) => left(twin).some(([, { who }]) => who === person)).length;
      const chosen = twins.slice(0, size).reduce((best, twin) => (own(twin) > own(best) ? twin : best));
      this.passed.set(chosen.id, chosen);
      for (const twin of twins) this.end(twin, twin.assents.keys());
      return this.carry({ ...chosen, assents: joined.assents }, assents, by);
    }
  }

  carry(motion, assents, by) {
    const { state } = this;
    state.motions.delete(motion.id);
    const retracted = this.seen(by, true);
    // An erasure also counts if its author did not yet know of the decision (chapter 7.10).
    const isErased = (version) => isLasting(this.previous.charter) && this.erasures.some((fact) => hex(fact.body.operation) === version && !this.knows(fact.id, by));
    const effect = this.apply("motion", motion.effect, { ...retracted, erased: (version) => retracted.erased(version) || isErased(version) });
    const behind = new Set(assents.map((assent) => motion.assents.get(assent).who));
    this.decided({ ...effect, reason: unhex(motion.id), assents: assents.map(unhex) }, motion.effect, { by, behind, motion: motion.id });
  }

  /**
   * Return tests for the retractions that count against a decision.
   * by: the operation whose past must contain the retraction.
   * allErased: whether every erasure that was taken in counts, even outside that past.
   */
  seen(by, allErased) {
    const { state } = this;
    // A retraction that was taken in under earlier rules always counts.
    const knows = (kind, target) => (state.takenBack.get(`${kind} ${target}`) ?? [null]).some((id) => id === null || this.knows(by, id));
    return {
      by,
      uninvited: (invitation) => state.invitations.get(invitation).withdrawn && knows("council.uninvite", invitation),
      withdrawn: (proposal) => state.withdrawn.has(proposal) && !state.adopted.has(proposal) && knows("proposal.withdraw", proposal),
      erased: (version) => state.ownErased.has(version) && (allErased || knows("talk.erase", version)),
    };
  }

  /**
   * Record a decision, and end the assents that it supersedes.
   * effect: the effect as it appears in the record.
   * moved: the effect as it was proposed.
   * last: who decided, and by which operation.
   * isQuiet: whether it neither ends assents nor ages motions.
   * isAnswer: whether it is the councils' own answer, which ages no motions.
   */
  decided(effect, moved, last, isQuiet = false, isAnswer = false) {
    const { state } = this;
    this.decisions += 1;
    if (effect.reason !== undefined) state.dueBy.set(hex(effect.reason), last.by);
    if (effect.kind === "lapse" && moved !== null && stands(state, moved)) effect.why = "the same was decided already";
    if (effect.kind === "adopt") state.withdrawn.delete(hex(effect.proposal));
    const things = effect.kind === "lapse" || moved === null || isQuiet ? [] : decidedBy(moved);
    for (const thing of things) state.last.set(thing, { ...last, name: this.name(moved) });
    for (const motion of state.motions.values()) {
      if (isOnlyPart(state, motion.effect)) continue;
      if (thingsOf(motion.effect).some((thing) => things.includes(thing))) this.end(motion, [...motion.assents.keys()].filter((id) => this.knows(last.by, id)));
    }
    this.add(effect, !isQuiet && !isAnswer && isTurning(effect) && !(this.hasDoor && effect.kind === "returned"));
  }

  // --- leading answers ------------------------------------------------------------------------------

  /** Return the motions that are not too old, and have a whole effect on the question of this one. */
  motionsOn(question) {
    return [...this.state.motions.values()].filter((motion) => isWhole(motion.effect) && questionOf(motion.effect) === questionOf(question) && !this.isOld(motion));
  }

  /** End the member's other answers, and make the motions on the question young again. */
  takeNewAnswer({ id, who, author }, effect) {
    const { motions } = this.state;
    const others = answersTo(this.motionsOn(effect)).filter((answer) => answer.who === who && !isSameChoice(answer.choice, choiceOf(effect)));
    for (const other of others) if (other.device === author || this.knows(id, other.id)) this.end(motions.get(other.motion), [other.id]);
    this.renew(effect);
  }

  renew(question) {
    const renewed = { moved: this.previous.number, before: this.countDecisions() };
    for (const motion of this.motionsOn(question)) if (motion.assents.size > 0) this.state.motions.set(motion.id, { ...motion, renewed });
  }

  findLead(question) {
    return countLead(this.state, question, answersTo(this.motionsOn(question)));
  }

  /** If an effect is whole, count its question, and record a result that is new. */
  count(effect) {
    if (isWhole(effect)) this.addCount(leadEntry(this.state, effect, this.hasLeads ? this.findLead(effect) : null));
  }

  addCount(entry) {
    if (entry === null) return;
    this.decisions += 1;
    this.add({ ...entry, reason: unhex(this.current) });
  }

  // --- recounts and tallies -------------------------------------------------------------------------

  findTally(question) {
    return countTally(this.state, question, answersTo(this.motionsOn(question)));
  }

  recount({ author, body: { parent, ballot, tally = false } }) {
    const { state } = this;
    const tellers = state.tellers.map(({ key }) => key);
    if (!this.hasTallies || !tellers.includes(author)) return;
    const question = { kind: "instruct", parent, ballot };
    if (state.seats.size === 0) this.renew(question);
    this.addCount(leadEntry(state, question, this.findLead(question)));
    if (!tally || (state.seats.size === 0 && state.tallies.has(questionOf(question)))) return;
    const askers = new Set(state.askers.get(questionOf(question))).add(author);
    state.askers.set(questionOf(question), askers);
    if (tellers.filter((key) => askers.has(key)).length <= profileNamed(state.profile).f) return;
    state.askers.delete(questionOf(question));
    this.addCount(tallyEntry(state, question, this.findTally(question)));
  }

  /** Whether the members behind a lead or a tally make a ballot's instruction lapse. */
  isOutweighed(effect, consent) {
    if (!this.hasLeads || effect.kind !== "instruct") return false;
    const tally = this.hasTallies && this.state.seats.size === 0 ? this.findTally(effect) : null;
    return outweighsBallot(new Set([...listOverruledSupporters(this.findLead(effect), effect), ...listOverruledParts(tally, effect)]), consent);
  }

  // --- ballots --------------------------------------------------------------------------------------

  vote({ id, who, vote }) {
    if (vote === undefined) return;
    if (vote.against) this.oppose(id, who, vote.effect);
    else this.state.against.delete(`${who} ${this.name(vote.effect)}`);
    this.count(vote.effect);
  }

  /** Record a vote against an effect. The voter's assents to that effect now count only if they have this vote in their past. */
  oppose(id, who, effect) {
    const { state } = this;
    const name = this.name(effect);
    state.against.set(`${who} ${name}`, id);
    if (isWholeList(effect)) state.opposedLists.set(nameOf(instructionOf({ ...effect, choice: choiceOf(effect) })), questionOf(effect));
    for (const motion of state.motions.values()) {
      if (this.name(motion.effect) === name) this.end(motion, [...motion.assents].filter(([assent, entry]) => entry.who === who && !this.knows(assent, id)).map(([assent]) => assent));
    }
  }

  /** Return a decision with `refusal`, why it lapses at once or null, and without the winners whom the door has `dropped`. */
  passDoor(decision) {
    const { state, previous } = this;
    const { ballot, opened, effect, endorsing, endorses } = decision;
    const isUnaccepted = this.hasDoor && !isAccepted(state, ballot);
    if (opened < state.replaced || isUnaccepted) return { ...decision, refusal: "the members replaced the tellers after it was opened" };
    if (!this.hasDoor) return { ...decision, refusal: null, dropped: [] };
    const consent = { ...decision.consent, begun: startOf(previous, ballot) };
    const refusal = endorsing ? endorses && whyNotEndorsed(state, endorses, consent) : whyRefused(state, decision, consent);
    const answer = endorses && { ...endorses, needsLeads: needsLeads(state, endorses, consent) };
    return { ...decision, refusal, endorses: answer, ...dropWinners(state, effect, consent) };
  }

  certify({ id, decision: certified }) {
    const { state } = this;
    const { ballot, record, voters, consent } = certified;
    if (state.decided.has(ballot)) return;
    const decision = this.passDoor(certified);
    state.accepted.delete(ballot);
    state.decided.add(ballot);
    const { round } = decision;
    const isRound = round !== null && decision.refusal === null;
    const why = isRound ? whyNoResult(state, round) : null;
    const kind = isRound ? decision.effect?.kind : null;
    const due = kind === "office" ? withWinners(state, round, decision.effect) : kind === "adopt" ? withReplaced(state, decision.effect) : decision.effect;
    const outcome = why === null ? this.outcome(id, { ...decision, effect: due, isUnbacked: decision.effect === null && certified.effect !== null }) : { kind: "lapse", why };
    const effect = isRound && why === null ? addResult(state, decision, outcome) : outcome;
    const keeps = effect.kind === "decision" && decision.kept !== null && !this.isLate(decision, decision.kept);
    const last = { by: id, behind: new Set(voters), motion: null, ballot, yields: keeps && this.hasDoor };
    const dropped = effect.kind !== "lapse" && decision.dropped.length > 0 && { dropped: decision.dropped };
    const moved = keeps ? decision.kept : why === null ? due : null;
    this.decided({ ballot: unhex(ballot), ...effect, ...dropped, record, reason: unhex(id) }, moved, last, this.hasDoor && consent.way === "lot", this.isAnswer(certified));
    if (effect.kind === "decision" && decision.committee === null && decision.against.length > 0) this.count(decision.wanted);
  }

  isAnswer(decision) {
    return isEighth(this.previous.charter) && isEighth(decision.charter) && isCouncilsAnswer(decision);
  }

  /**
   * Whether a different decision since the ballot opened overrides it. That takes at least as many people, or more if
   * it came from a ballot that was opened earlier.
   */
  isLate({ ballot, voters, round }, effect) {
    if (round !== null) return false;
    const others = thingsOf(effect).map((thing) => this.state.last.get(thing)).filter((last) => last !== undefined && !last.yields && last.name !== this.name(effect) && !this.knows(ballot, last.by));
    return others.some((last) => voters.length < this.behind(last) + (last.ballot !== undefined && this.knows(ballot, last.ballot) ? 0 : 1));
  }

  outcome(id, decision) {
    const { ballot, opened, effect, committee, asked, against, wanted, days } = decision;
    const { state } = this;
    if (decision.refusal !== null) return { kind: "lapse", why: decision.refusal };
    if (decision.item) {
      if (state.items.has(decision.item)) return { kind: "lapse", why: "the item was decided already" };
      state.items.add(decision.item);
    }
    if (state.pending.has(decision.endorses?.subject)) {
      const proof = { ballot: unhex(ballot), record: decision.record, reason: unhex(id) };
      return lapsing(() => takeAnswer(state, decision.endorses, proof, (waiting) => this.applyEndorsed(waiting)));
    }
    if (decision.endorses !== null) return lapsing(() => endorse(state, decision.endorses));
    if (committee !== null) return lapsing(() => ({ kind: "decision", ...resolve(state, { ballot, committee, opened, asked }) }));
    if (decision.isUnbacked) return { kind: "lapse", why: "too few votes were for any of the winners" };
    if (effect === null) {
      for (const who of against) this.oppose(id, who, wanted);
      return { kind: "decision" };
    }
    if (this.isOutweighed(effect, decision.consent) || (!this.isAnswer(decision) && this.isLate(decision, effect))) return { kind: "lapse", why: "it was decided otherwise meanwhile" };
    return this.apply(decision.item || decision.round ? "assembly" : "ballot", effect, this.seen(decision.announced ?? ballot, days > QUARTER_MS), opened, decision.charter);
  }
}

/** Apply the operations in the past of a basis until the epoch is full. */
const sequence = (previous, dag, basis) => {
  const run = new Sequence(previous, dag);
  const facts = inOrder(dag, dag.gather(basis));
  run.erasures = [...previous.waiting, ...facts].filter(({ kind }) => kind === "talk.erase");
  const isCarried = ({ kind }) => kind === "seat.apply" || kind === "seat.carry";
  for (const fact of facts.filter(isCarried)) takeIn(run.state, fact);
  const { effects, presses } = takeSeats(run.state);
  effects.forEach((effect) => run.add(effect));
  run.quiet = presses ? 0 : effects.length;
  run.actAgain();
  const queue = [...previous.waiting, ...facts.filter((fact) => !isCarried(fact))];
  while (queue.length && run.hasRoom()) run.take(queue.shift());
  run.state.waiting = queue.map((fact) => (fact.epoch === previous.number ? { ...fact, epoch: run.number } : fact));
  return run;
};

/** Return the pending motions as of these heads, including those that are already due. */
export const pendingMotions = (previous, dag, heads) => {
  const { state, passed } = sequence(previous, dag, heads);
  return new Map([...state.motions, ...passed]);
};

/** Return the record that follows `previous` from a basis, or null if none does. */
export const composeInTurn = (previous, dag, basis) => {
  const run = sequence(previous, dag, basis);
  const { state, effects } = run;
  if (effects.length === run.quiet) return null;
  const old = [...state.motions.values()].filter((motion) => run.isOld(motion)).map((motion) => motion.id);
  for (const id of old.sort().slice(0, MOST.lapses)) {
    state.motions.delete(id);
    effects.push({ kind: "lapse", why: "too old", reason: unhex(id) });
  }
  return seal(previous, basis, effects, state);
};
