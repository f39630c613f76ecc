// The turnout that a vote at an assembly needed (docs/protocol.md, chapter 18). All numbers of shares are BigInts.
import { hex } from "../base/ids.js";

const MIN_SECRET_VOTES = 3n;
const findMax = (...numbers) => numbers.reduce((a, b) => (a > b ? a : b));

// Return the least part of a whole that meets a threshold.
export function countNeeded([sort, a, b], whole) {
  const [product, divisor] = [BigInt(whole) * BigInt(a), BigInt(b)];
  return sort === "at_least" ? findMax(1n, (product + divisor - 1n) / divisor) : product / divisor + 1n;
}

// Return the shares of everyone who could vote. Those who joined during the vote have the charter's number.
function sumShares({ shares, voters, charter }) {
  const held = new Map((shares ?? []).map(([member, number]) => [hex(member), number]));
  return (voters?.map(hex) ?? [...held.keys()]).reduce((sum, member) => sum + BigInt(held.get(member) ?? charter.shares ?? 0), 0n);
}

// Return how many people and shares had to take part in a vote, and all shares. Its shares are 0 if none were needed.
// earlier: the votes that were results on its item when it was opened.
export function countTurnout({ file, record, opening: { body } }, terms, earlier = []) {
  const rules = file.charter.assembly, { quorum, of = "heads" } = body.again ? rules.second : rules, all = sumShares(file);
  const [, a, b] = rules.majorities.find(([name]) => name === terms.how)?.[1].threshold ?? [null, 0, 1];
  const share = 4 * a > 3 * b ? ["at_least", a, b] : ["at_least", 3, 4];
  const byShares = earlier.filter(({ opening }) => (opening.body.of ?? "heads") !== "heads");
  return {
    people: findMax(of === "shares" ? 1n : countNeeded(quorum, record.people), body.secret ? MIN_SECRET_VOTES : 0n, ...earlier.map((vote) => countNeeded(share, vote.record.voted))),
    shares: findMax(["shares", "both"].includes(of) ? countNeeded(quorum, all) : 0n, ...byShares.map((vote) => countNeeded(share, vote.record.result.rounds[0].cast))),
    all,
  };
}
