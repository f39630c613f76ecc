// The acceptances of ballots that count from `folkmoot/7` on (chapter 7.5).

import { hasDoor, profileNamed } from "./charter.mjs";

/** Whether exactly these keys, in ascending order, are those of the tellers. */
export const isInTerm = ({ tellers }, keys) => tellers.map(({ key }) => key).join() === keys.join();

export const isAccepted = ({ accepted }, ballot) => accepted.has(ballot) && accepted.get(ballot).keys.size >= accepted.get(ballot).quorum;

/** Run at the end of every epoch: note with which roll each accepted ballot began. */
export const noteAccepted = (previous, after) => {
  if (!hasDoor(after.charter)) return;
  if (!hasDoor(previous.charter)) {
    // Older rules also keep the acceptances that tellers signed after their term (appendix A.6).
    const isPresent = ({ quorum, keys }) => quorum === profileNamed(after.profile).q && [...keys].every((key) => after.tellers.some((teller) => teller.key === key));
    after.accepted = new Map([...after.accepted].filter(([, acceptances]) => isPresent(acceptances)));
    after.begun = new Map();
  }
  const running = [...after.accepted.keys()].filter((ballot) => isAccepted(after, ballot));
  after.begun = new Map(running.map((ballot) => [ballot, after.begun.get(ballot) ?? previous.members]));
};
