// Who stands behind a decision: what motions and ballots hand to the door (chapter 7.2).

import { hex } from "./bytes.mjs";
import { fraction, sum, times } from "./fraction.mjs";

export const isFor = (choice) => choice === "yes" || choice === "agree";

export const isElection = (effect) => effect?.kind === "elect" || effect?.kind === "elect-delegates";

/** Return the consent of a motion. assents: the ids of those that count. */
export const consentOfMotion = (motion, assents) => ({
  way: "motion", dissenters: 0, signers: new Map(assents.map((id) => motion.assents.get(id)).map(({ who, device }) => [who, device])),
});

/** Return the mark that a vote gives to each option. Higher is better, and 0 means left out. */
const marksOf = ({ rule, options }, choice) => {
  if (rule === "approval/1") return options.map((_, option) => Number(choice.includes(option)));
  if (rule === "score/1" || rule === "majority-judgement/1") return options.map((_, option) => choice[option] ?? 0);
  const tiers = choice.length > 1 && choice.flat().length === options.length ? choice.slice(0, -1) : choice;
  return options.map((_, option) => tiers.toReversed().findIndex((tier) => tier.includes(option)) + 1);
};

/**
 * Return the weight of all votes, of those for no candidate, and of those for each one.
 * candidates: the name for each option, or null for no one.
 * votes: pairs of a weight and a choice.
 */
const backingOf = (question, candidates, votes) => {
  const marked = votes.map(([weight, choice]) => ({ weight, marks: marksOf(question, choice ?? []) }));
  const counted = marked.filter(({ marks }) => !candidates.includes(null) || marks.some(Boolean)).map(({ weight, marks }) => {
    const bar = Math.max(0, ...marks.filter((_, option) => candidates[option] === null));
    return { weight, backed: candidates.filter((_, option) => marks[option] > bar) };
  });
  const weigh = (test) => sum(counted.filter(({ backed }) => test(backed)).map(({ weight }) => weight));
  return { all: weigh(() => true), nobody: weigh((backed) => backed.length === 0), of: (candidate) => weigh((backed) => backed.includes(candidate)) };
};

/**
 * Return the consent of a ballot. In a secret one, `signers` are all who voted, and `dissenters` says how many of them
 * were not in favour. A council's own instruction has the device null.
 * count: the roll and the weights that applied, the casts that counted, and the decrypted votes or null.
 * members: the roll of the certificate's epoch, whose memberships name people who left and returned.
 */
export const consentOfBallot = (ballot, { roll, weights, casts, opened }, members) => {
  const { effect = null, question } = ballot.body;
  const current = (who) => ballot.here?.present([who], members)[0] ?? who;
  const nameOf = (candidate) => (effect.kind === "elect" ? current(hex(candidate)) : hex(candidate.person));
  const candidates = isElection(effect) ? effect.candidates.map((candidate) => candidate && nameOf(candidate)) : null;
  const asked = new Set(ballot.drawn && effect?.kind === "elect" ? candidates : [...roll.keys()].map(current));
  if (ballot.drawn) return { way: "lot", asked, backing: null };
  const votes = opened ?? casts;
  const inFavour = votes.filter(({ choice }) => isFor(choice));
  const signed = opened === null ? inFavour : casts;
  const weightOf = (voter) => (ballot.stated ? null : weights.get(voter)) ?? fraction(1);
  const weighted = votes.flatMap(({ voter, choice, parts = [[fraction(1), choice]] }) => parts.map(([share, part]) => [times(share, weightOf(voter)), part]));
  return {
    way: ballot.rules === undefined ? "ballot" : "assembly", asked, voted: new Set(casts.map(({ voter }) => current(voter))),
    signers: new Map(signed.map(({ voter, by = voter, author = null }) => [by, author])), dissenters: signed.length - inFavour.length,
    backing: candidates && backingOf(question, candidates, weighted), seats: question.seats ?? 1,
  };
};
