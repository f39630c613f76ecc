// Classes of voters (chapter 10.1). Either each class must reach a majority, or each has a fixed share of the total
// weight.

import { isBlank, require, unhex } from "./bytes.mjs";
import { fraction, sum, times } from "./fraction.mjs";
import { operationText } from "./texts.mjs";

const isSorted = (list) => list.every((text, i) => i === 0 || Buffer.compare(Buffer.from(list[i - 1]), Buffer.from(text)) < 0);

/** Throw `rule` if the classes cannot divide any roll. The caller has already checked their shape. */
export const checkClasses = ({ by, of }, rule) => {
  const named = of.flatMap((group) => group.members ?? []);
  const shares = of.filter((group) => (group.share ?? null) !== null).map(({ share: [a, b] }) => fraction(a, b));
  require(isSorted(of.map((group) => group.name)) && !of.some((group) => isBlank(group.name)), rule);
  require(of.filter((group) => !group.members?.length).length === 1, rule);
  require(new Set(named).size === named.length && of.every((group) => isSorted(group.members ?? [])), rule);
  if (by === "each") require(shares.length === 0, rule);
  else require(shares.length === of.length && sum(shares).top === 1n && sum(shares).bottom === 1n, rule);
};

/** Map the name of each class to its memberships, in order of name. */
export const divide = ({ of }, roll) => {
  const classOf = new Map(of.flatMap((group) => (group.members ?? []).map((member) => [member, group.name])));
  const rest = of.find((group) => !group.members?.length).name;
  const out = new Map(of.map((group) => [group.name, []]));
  for (const membership of roll.keys()) out.get(classOf.get(operationText(unhex(membership))) ?? rest).push(membership);
  return out;
};

/** Map each membership to the weight of its vote. A class's total weight is its share of the number of voters. */
export const weightsOf = ({ of }, division) => {
  const people = sum([...division.values()].map((members) => fraction(members.length)));
  // The shares of the non-empty classes are scaled so that they add up to 1 (chapter 10.2).
  const present = of.filter(({ name }) => division.has(name));
  const { top, bottom } = sum(present.map(({ share }) => fraction(...share)));
  const scale = times(people, fraction(bottom, top));
  return new Map(
    present.flatMap(({ name, share }) => division.get(name).map((member) => [member, times(times(fraction(...share), scale), fraction(1, division.get(name).length))])),
  );
};
