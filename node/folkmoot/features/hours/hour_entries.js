// The two lines of an entry of hours, and the confirmations of entries.
import { account, lines as sides } from "./entries.js";
import { parseOperation } from "./ids.js";

// Return the account of a person or a commune.
// who: a membership in this council, or `seat:` and the membership of another commune in the parent council.
const accountOf = (who) => (who.startsWith("seat:") ? account("seat", who.slice(5)) : account("member", who));

// The account that gave the time goes up, and the one that received it goes down. Without `receiver`, the time was
// given to the whole council.
export const hourLines = (giver, receiver, minutes) => sides(accountOf(giver), receiver === undefined ? account("ours") : accountOf(receiver), minutes);

// Confirm entries, or dispute them if `no` is set.
// entries: one id, or several separated by spaces.
export const signed = ({ say }, entries, no) => {
  const needs = entries.split(" ");
  return say("book.sign", { entries: needs.map(parseOperation), ...(no && { no }) }, { needs });
};
