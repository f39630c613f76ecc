// Whose signatures count in the book, also around the beginning and the end of a right (chapter 5).

import { hex } from "./bytes.mjs";
import { isPrompt } from "./charter.mjs";
import { matterOf, minAssents } from "./compose.mjs";
import { folded } from "./door.mjs";
import { votersOf } from "./holdings.mjs";
import { needed } from "./threshold.mjs";

const isChoice = ({ kind, office }) => kind === "office" && folded(office) === "treasurer";
const isAbout = ({ membership }, who) => membership !== undefined && hex(membership) === who;
const isExit = (effect) => ["leave", "remove"].includes(effect.kind);

/** Return the treasurers of each epoch. */
const treasurersOf = ({ id, epochs }) => {
  let chosen = null;
  return epochs.map(({ effects, state }) => {
    for (const { members } of effects.filter(isChoice)) if (chosen !== null || members.length > 0) chosen = members.map(hex);
    return (chosen ?? [id]).filter((who) => state.members.has(who));
  });
};

export class Rights {
  /** last: the epoch by whose rights operations are judged. */
  constructor(council, last) {
    this.council = council;
    this.last = last;
    this.state = council.epochs[last].state;
    this.treasurers = treasurersOf(council).slice(0, last + 1);
  }

  /** Whether an operation counts as that of its member or teller. */
  isSigned(fact) {
    const { until } = this.council.dag.get(fact.id).standing;
    if (until === null || until > this.last) return true;
    const endsDevice = (effect) => isExit(effect) || effect.kind === "rekey" || (effect.kind === "revoke-device" && hex(effect.device) === fact.author);
    const ends = (effect) => (fact.who === null ? effect.kind === "tellers" : isAbout(effect, fact.who) && endsDevice(effect));
    return this.outlasts(fact, until, ends);
  }

  /** Whether an operation counts as that of a treasurer. */
  isTreasurers(fact) {
    const { who, epoch } = fact;
    const first = this.treasurers.findIndex((holders, number) => holders.includes(who) && (number === epoch || (number > epoch && this.followsChoice(fact, number))));
    if (first === -1 || !this.isSigned(fact)) return false;
    const end = this.treasurers.findIndex((holders, number) => number > first && !holders.includes(who));
    const ends = (effect) => (isChoice(effect) ? !effect.members.map(hex).includes(who) : isExit(effect) && isAbout(effect, who));
    return end === -1 || this.outlasts(fact, end, ends);
  }

  absorbed(id) {
    return this.council.dag.get(id).absorbed ?? Infinity;
  }

  /** Return the operation that made an effect of an epoch due. */
  decider(number, { reason }) {
    return this.council.epochs[number].state.dueBy.get(hex(reason)) ?? hex(reason);
  }

  /** Whether an operation has a decision in its past by which this epoch chose its author as a treasurer. */
  followsChoice({ id, who }, number) {
    const { dag, epochs } = this.council;
    const isKnown = (effect) => {
      if (this.absorbed(id) < this.absorbed(this.decider(number, effect))) return false;
      return effect.assents === undefined ? dag.knows(id, hex(effect.reason)) : this.areEnough(number, effect, (assent) => dag.knows(id, assent));
    };
    return isPrompt(epochs[number - 1].state.charter) && epochs[number].effects.some((effect) => isChoice(effect) && effect.members.map(hex).includes(who) && isKnown(effect));
  }

  /**
   * Whether an operation counts although its author's right ended by this epoch.
   * ends: selects the effects that end the right.
   */
  outlasts({ id }, number, ends) {
    const { dag, epochs } = this.council;
    if (this.absorbed(id) > number) return false;
    const effect = epochs[number].effects.find(ends);
    if (effect?.reason === undefined || !isPrompt(epochs[number - 1].state.charter)) return true;
    if (this.absorbed(id) < this.absorbed(this.decider(number, effect))) return true;
    if (effect.assents !== undefined) return !this.areEnough(number, effect, (assent) => !dag.knows(assent, id));
    return effect.ballot === undefined ? dag.knows(hex(effect.reason), id) : this.precedesCloses(id, effect);
  }

  precedesCloses(id, effect) {
    const ballot = this.council.judge.box.ballots.get(hex(effect.ballot));
    const { instance, value } = ballot.certificates.get(hex(effect.reason));
    const { values, closes } = ballot.instances[instance];
    const attended = values.get(value).filter((close) => closes.get(close).attended);
    return (attended.length > 0 ? attended : values.get(value)).filter((close) => this.council.dag.knows(close, id)).length > ballot.profile.f;
  }

  /** Whether the people who gave the selected assents to a decided motion, or to its twins, are enough for it. */
  areEnough(number, effect, isSelected) {
    const { dag, epochs } = this.council;
    const motionOf = ({ id, kind, body }) => (kind === "motion.move" ? id : hex(body.motion));
    const counted = effect.assents.map((assent) => dag.get(hex(assent)).fact);
    const motions = new Set(counted.map(motionOf));
    const assents = [...dag.rows.values()].filter(({ id, fact, without }) => ["motion.move", "motion.assent"].includes(fact?.kind) && without === null && this.absorbed(id) <= number);
    const people = new Set(assents.filter(({ id, fact }) => motions.has(motionOf(fact)) && isSelected(id)).map(({ fact }) => fact.who));

    const { state } = epochs[number - 1];
    const earlier = epochs[number].effects.slice(0, epochs[number].effects.indexOf(effect));
    const roll = [...state.members.values()].filter((member) => votersOf(state)(member) && !earlier.some((other) => isExit(other) && isAbout(other, member.membership)));
    const isAway = ({ membership, absent }) => absent || earlier.some((other) => other.kind === "absent" && isAbout(other, membership));
    const hasAssented = ({ membership }) => counted.some(({ who }) => who === membership);
    const n = roll.filter((member) => (!isAway(member) || hasAssented(member)) && !isAbout(effect, member.membership)).length;
    const m = roll.filter((member) => isAway(member) && hasAssented(member) && !people.has(member.membership)).length;
    const matter = matterOf(effect);
    const threshold = state.charter.thresholds[matter];
    const byThreshold = (x) => (effect.kind === "remove" ? Math.min(needed(threshold, x + 1), Math.max(1, x)) : needed(threshold, x));
    const needs = (x) => Math.max(byThreshold(x), minAssents(state, matter, roll.length));
    return people.size >= counted.length - (needs(n) - needs(n - m));
  }
}
