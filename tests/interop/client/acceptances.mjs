// The acceptances of ballots that count from `folkmoot/7` on (chapter 7.5).

import { hasDoor, profileNamed } from "./charter.mjs";

/** Whether exactly these keys, in ascending order, and this quorum are those of the tellers. */
export const isInTerm = ({ tellers, profile }, keys, quorum) => tellers.map(({ key }) => key).join() === keys.join() && profileNamed(profile).q === quorum;

export const isAccepted = ({ accepted }, ballot) => accepted.has(ballot) && accepted.get(ballot).keys.size >= accepted.get(ballot).quorum;

/** Return the roll at the start of a ballot, and the devices until then. It starts in this epoch unless it was accepted earlier. */
export const startOf = ({ begun, members, devicesEver }, ballot) => begun.get(ballot) ?? { members, devicesEver };

/** Run at the end of every epoch: note the start of each accepted ballot. */
export const noteAccepted = (previous, after) => {
  after.begun = new Map();
  if (!hasDoor(after.charter)) return;
  if (!hasDoor(previous.charter)) {
    // Older rules also keep the acceptances that tellers signed after their term (appendix A.6).
    const isPresent = ({ quorum, keys }) => quorum === profileNamed(after.profile).q && [...keys].every((key) => after.tellers.some((teller) => teller.key === key));
    after.accepted = new Map([...after.accepted].filter(([, acceptances]) => isPresent(acceptances)));
  }
  const running = [...after.accepted.keys()].filter((ballot) => isAccepted(after, ballot));
  after.begun = new Map(running.map((ballot) => [ballot, startOf(previous, ballot)]));
};
