// The shares of members, and who has a vote (chapter 18.9).

import { isSixth } from "./charter.mjs";

/** Whether an effect of this kind and matter also needs more than half of the shares (chapter 18.9). */
export const protects = (charter, kind, matter) =>
  isSixth(charter) && charter.shares !== undefined && (["admit", "seat"].includes(kind) ? charter.shares === 1 : kind === "believe" || ["charter", "rekey", "removal"].includes(matter));

/** Map each membership on the roll to its number of shares. */
export const sharesOf = ({ charter, members, shares = new Map() }) => {
  const usual = charter.shares;
  const counts = new Map([...members.keys()].map((who) => [who, usual === undefined ? 1 : shares.get(who) ?? usual]));
  if ([...counts.values()].every((number) => number === 0)) for (const who of counts.keys()) counts.set(who, 1);
  return counts;
};

/** Return a function that tells whether a member on this roll has a vote. */
export const votersOf = (state) => {
  const shares = sharesOf(state);
  return ({ membership, seat }) => (seat === undefined ? shares.get(membership) > 0 : !seat[3]);
};
