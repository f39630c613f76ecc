// Computes what each member gets from a group order, and what they pay (chapter 5).

import { hex } from "./bytes.mjs";
import { compare, fraction, plus } from "./fraction.mjs";

const MAX_PEOPLE = 60;

const numbers = (rows) => rows.map((row) => row.map(Number));

/** Return the state of an order. `factsOf` returns the facts of one kind, in log order. */
export const orderOf = (opened, factsOf) => {
  const about = (kind) => factsOf(kind).filter(({ body }) => hex(body.order) === opened.id);
  const [sent = null] = about("order.sent");
  const came = sent && about("order.came").filter(({ place }) => place > sent.place).at(-1);
  const wishes = sent ? sent.body.says.map((ref) => factsOf("order.say").find(({ id }) => id === hex(ref))) : latestWishes(about("order.say"));
  const wants = new Map(wishes.map(({ who, body }) => [who, new Map(numbers(body.wants).map(([article, ...row]) => [article, row]))]).sort());
  const articles = opened.body.articles.map(([, , ...row]) => row.map(Number));
  const { packs, gets, pays } = allocate(articles, wants, Number((came ?? sent)?.body.besides ?? 0), new Map(numbers(came?.body.came ?? []).map(([article, ...row]) => [article, row])));
  return {
    until: [opened, ...about("order.longer")].map(({ body }) => body.until).reduce((one, other) => (other > one ? other : one)),
    sent: sent && sent.id,
    packs,
    gets: Object.fromEntries([...gets].filter(([, counts]) => counts.some(Boolean))),
    pays: Object.fromEntries([...pays].filter(([, amount]) => amount)),
  };
};

/** Return each member's latest wish. Only the first 60 members who want something count, in the order of their first wishes. */
const latestWishes = (wishes) => {
  const last = new Map();
  for (const wish of wishes) last.set(wish.who, wish); // a Map keeps a key's first position
  let room = MAX_PEOPLE;
  return [...last.values()].filter(({ body }) => !body.wants.length || room-- > 0);
};

const allocate = (articles, wants, besides, came) => {
  const people = [...wants.keys()];
  const gets = new Map(people.map((who) => [who, articles.map(() => 0)]));
  const [pays, extraCost] = [new Map(people.map((who) => [who, 0])), new Map(people.map((who) => [who, fraction(0)]))];
  const packs = articles.map(() => 0);
  const unitPrice = ([price, pack]) => fraction(price, pack);
  for (const [index, article] of [...articles.entries()].sort(([, one], [, other]) => compare(unitPrice(other), unitPrice(one)))) {
    const row = new Map(people.filter((who) => wants.get(who).has(index)).map((who) => [who, wants.get(who).get(index)]));
    const got = fillPacks(row, article, extraCost);
    const ordered = total(got.values());
    packs[index] = ordered / article[1];
    const [pieces, cost] = came.get(index) ?? [ordered, packs[index] * article[0]];
    reduceShares(got, ordered - pieces);
    for (const [who, count] of got) gets.get(who)[index] = count;
    for (const [who, part] of apportion(cost, got)) pays.set(who, pays.get(who) + part);
  }
  const weights = [...pays.values()].some(Boolean) ? pays : new Map([...gets].map(([who, counts]) => [who, total(counts)]));
  for (const [who, part] of apportion(besides, weights)) pays.set(who, pays.get(who) + part);
  return { packs, gets, pays };
};

const total = (values) => [...values].reduce((one, other) => one + other, 0);

/** Distribute the pieces of one article so that only whole packs are ordered. */
const fillPacks = (row, [price, pack, minimum], extraCost) => {
  const got = new Map([...row].map(([who, [min]]) => [who, min]));
  const [wanted, acceptable] = [total(got.values()), total([...row.values()].map(([, max]) => max))];
  let quantity = Math.ceil(Math.max(wanted, wanted && minimum) / pack) * pack;
  if (quantity > acceptable) quantity = Math.floor(wanted / pack) * pack;
  if (quantity < minimum) quantity = 0;
  if (!quantity) return new Map([...got.keys()].map((who) => [who, 0]));
  for (let pieces = wanted; pieces < quantity; pieces++) {
    const willing = [...got.keys()].filter((who) => got.get(who) < row.get(who)[1]);
    const next = willing.reduce((one, other) => (compare(extraCost.get(other), extraCost.get(one)) < 0 ? other : one));
    got.set(next, got.get(next) + 1);
    extraCost.set(next, plus(extraCost.get(next), fraction(price, pack)));
  }
  reduceShares(got, wanted - quantity);
  return got;
};

const reduceShares = (got, pieces) => {
  for (let left = pieces; left > 0; left--) {
    const largest = [...got.keys()].reduce((one, other) => (got.get(other) > got.get(one) ? other : one));
    got.set(largest, got.get(largest) - 1);
  }
};

/** Split an amount by weights, using the largest remainder method. */
const apportion = (amount, weights) => {
  const whole = total(weights.values());
  if (!whole) return new Map();
  const portions = [...weights].map(([who, weight]) => ({ who, part: Math.floor((amount * weight) / whole), rest: (amount * weight) % whole }));
  const leftover = amount - total(portions.map(({ part }) => part));
  const roundedUp = new Set([...portions].sort((one, other) => other.rest - one.rest).slice(0, leftover));
  return new Map(portions.map((portion) => [portion.who, portion.part + (roundedUp.has(portion) ? 1 : 0)]));
};
