// Which lists of shifts are in force, and who does each shift (chapter 5).

import { hex } from "./bytes.mjs";
import { hasDoor, isInTurn } from "./charter.mjs";

const CATEGORIES = ["heavy", "plain", "pleasant", "leading"];
const DAY_MS = 86_400_000;

/** Map each current task to the category that most members gave it. */
export const tasksOf = (factsOf) => {
  const last = new Map(factsOf("rota.task").map(({ body }) => [body.task, body]));
  const categoryOf = (task) => {
    const ratings = [...new Map(factsOf("rota.say").filter(({ body }) => body.task === task && body.was).map(({ who, body }) => [who, body.was])).values()];
    const count = (category) => ratings.filter((rating) => rating === category).length;
    return ratings.length ? CATEGORIES.reduce((one, other) => (count(other) > count(one) ? other : one)) : "plain";
  };
  return Object.fromEntries([...last.values()].filter(({ days }) => days.length).map(({ task }) => [task, categoryOf(task)]));
};

const dayOf = ({ day }, offset) => new Date(Date.parse(day) + DAY_MS * Number(offset)).toISOString().slice(0, 10);

/** Return `[day, task, list, index, member or null]` for every shift that is in force. */
export const shiftsOf = (council, factsOf) => {
  const lists = adoptedLists(council, factsOf);
  const rows = lists.flatMap((list, i) => {
    const later = lists.slice(i + 1).map(({ body }) => [body.day, dayOf(body, Number(body.days) - 1)]);
    const who = assigneesOf(list, factsOf, council.head.members);
    return list.body.shifts
      .map(([day, task], index) => [dayOf(list.body, day), list.body.tasks[task][0], list.id, index, who[index]])
      .filter(([day]) => !later.some(([first, last]) => first <= day && day <= last));
  });
  const order = (one, other) => (one < other ? -1 : one > other ? 1 : 0);
  return rows.sort((one, other) => [0, 1, 2, 3].reduce((result, column) => result || order(one[column], other[column]), 0));
};

/** Return the operations that must all have a rider in their past. */
export const decidersOf = (council, number, { ballot, reason, assents = [] }) => {
  if (!hasDoor(council.epochs[number - 1].state.charter)) return [ballot ?? reason];
  const vote = ballot && council.judge.box.ballots.get(hex(ballot));
  return vote?.item && !vote.item.open ? [vote.body.call] : [ballot ?? reason, ...assents];
};

/** Return, in order of adoption, the last list on each text in force that those who decided knew of. */
const adoptedLists = (council, factsOf) =>
  council.epochs.flatMap(({ number, effects }) => {
    const texts = effects.filter(({ kind, proposal }) => kind === "adopt" && council.head.adopted.get(hex(proposal))?.epoch === number);
    const knownList = (effect) =>
      factsOf("rota.list").filter(({ id, body }) => hex(body.on) === hex(effect.version) && decidersOf(council, number, effect).every((one) => council.dag.knows(hex(one), id))).at(-1);
    const lists = texts.map(knownList).filter((list) => list !== undefined);
    return number > 0 && isInTurn(council.epochs[number - 1].state.charter) ? lists : lists.sort((one, other) => one.place - other.place);
  });

/** Return who does each shift of a list, after all swaps. */
const assigneesOf = ({ id, body }, factsOf, members) => {
  const who = body.shifts.map(([, , person]) => (person === undefined ? null : hex(body.people[person][0])));
  const offers = new Map(); // offer -> its shift
  const open = new Set(); // shifts that are on offer
  const taken = who.map(() => -1); // shift -> the position of the last take that counted
  const isSecond = (shift) => {
    const [day, task] = body.shifts[shift];
    const held = [...who.keys()].filter((one) => who[one] === who[shift] && body.shifts[one][0] === day && body.shifts[one][1] === task);
    return held.sort((one, other) => open.has(one) - open.has(other) || taken[one] - taken[other])[0] !== shift;
  };
  for (const [position, fact] of factsOf("rota.swap", "rota.take").entries()) {
    const { list, shift, swap } = fact.body;
    if (fact.kind === "rota.take") {
      const offered = offers.get(hex(swap));
      if (!open.delete(offered)) continue;
      who[offered] = fact.who;
      taken[offered] = position;
    } else if (hex(list) === id && (who[shift] === fact.who || !members.has(who[shift]) || isSecond(Number(shift)))) {
      offers.set(fact.id, Number(shift));
      open.add(Number(shift));
    }
  }
  return who.map((member, shift) => (isSecond(shift) ? null : member));
};
