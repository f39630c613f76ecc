// The state derived from operations outside the state digest (chapter 5): questions, meetings, orders and shifts.

import { pagesOf } from "./archives.mjs";
import { hash, hex, unhex } from "./bytes.mjs";
import { byPlace } from "./dag.mjs";
import { PEOPLE } from "./beside.mjs";
import { ideasOf } from "./ideas.mjs";
import { itemOf } from "./lists.mjs";
import { orderOf } from "./shares.mjs";
import { shiftsOf, tasksOf } from "./shifts.mjs";

const DAY_MS = 86_400_000;

const isSet = (value) => (value ?? null) !== null;
const id = (value) => (isSet(value) ? hex(value) : null);
const byKey = (rows) => Object.fromEntries(rows);

/** Return the derived state by topic. Empty topics are left out. */
export const standing = (council) => {
  const facts = [...council.kept().values()].filter((row) => row.fact && row.without === null).sort(byPlace).map((row, place) => ({ ...row.fact, place }));
  const factsOf = (...kinds) => facts.filter(({ kind }) => kinds.includes(kind));
  const topics = {
    questions: byKey(factsOf("quick.ask").map((fact) => [fact.id, question(fact, factsOf, council.head.members)])),
    ideas: byKey(factsOf("topic.ask").map((fact) => [fact.id, ideas(fact, factsOf, council)])),
    items: byKey(factsOf("list.add").map((fact) => [fact.id, itemOf(fact, factsOf)])),
    archives: byKey(factsOf("archive.open").map((fact) => [fact.id, pagesOf(fact, factsOf)])),
    meetings: byKey(factsOf("meet.call").filter(({ body }) => !isSet(body.on)).map((fact) => [fact.id, meeting(fact, factsOf)])),
    points: factsOf("meet.point").map((fact) => fact.id).filter((point) => !factsOf("meet.note").some(({ body }) => id(body.about) === point)),
    orders: byKey(factsOf("order.open").map((fact) => [fact.id, orderOf(fact, factsOf)])),
    tasks: tasksOf(factsOf),
    shifts: shiftsOf(council, factsOf),
    ...talk(council, factsOf),
  };
  return byKey(Object.entries(topics).filter(([, entries]) => Object.keys(entries).length));
};

const question = (asked, factsOf, members) => {
  const about = (kind) => factsOf(kind).filter(({ body }) => hex(body.ask) === asked.id);
  const ends = about("quick.end");
  const says = new Map();
  for (const { who, body } of about("quick.say").filter((fact) => members.has(fact.who))) {
    const before = asked.body.several || asked.body.days ? says.get(who) ?? [] : [];
    says.set(who, [...new Map([...before, ...body.says])].sort(([a], [b]) => a - b));
  }
  return { until: ends.length && ends[0].time < asked.body.until ? ends[0].time : asked.body.until, back: ends.some(({ body }) => body.back), says: byKey(says) };
};

const ideas = (asked, factsOf, { head }) => {
  const people = new Set([...head.members].filter(([, { seat }]) => seat === undefined).map(([who]) => who));
  const isErased = (on, { title }) => head.erased.has(`${on} ${title}`) || factsOf("talk.erase").some(({ body }) => hex(body.operation) === on && body.attachments.includes(title));
  const about = (kind) => factsOf(kind).filter(({ body }) => hex(body.ask) === asked.id);
  return ideasOf(asked, about, people, isErased);
};

const meeting = (call, factsOf) => {
  const about = (kind) => factsOf(kind).filter(({ body }) => id(body.on) === call.id);
  const calls = [call, ...about("meet.call")];
  const where = calls.filter(({ body }) => isSet(body.title)).at(-1);
  const replaced = new Set(about("meet.note").map(({ body }) => id(body.replaces)));
  const notes = about("meet.note").filter((note) => !replaced.has(note.id));
  const attests = [...new Map(about("meet.attest").map((fact) => [fact.who, fact])).values()];
  const startTimes = calls.map(({ body }) => body.at).filter(isSet);
  const replies = about("meet.say").filter(({ body }) => BigInt(body.at) === BigInt(startTimes.at(-1)));
  const holds = about("meet.hold").filter(({ body }) => startTimes.some((at) => Math.abs(Number(body.begun) - Number(at)) <= DAY_MS));
  const countAttests = (hold) => attests.filter(({ body }) => hex(body.held) === hold.id).length;
  const ends = holds.filter(({ body }) => isSet(body.ended));
  return {
    at: calls.at(-1).body.at ?? null,
    where: where === undefined ? null : [where.id, where.body.title],
    replies: [...new Map(replies.map((fact) => [fact.who, fact.id])).values()].sort(),
    notes: notes.map((note) => note.id),
    saw: hex(hash(...notes.map((note) => unhex(note.id)))),
    begun: holds.filter(({ body }) => !isSet(body.ended)).map((hold) => hold.id),
    held: ends.length ? ends.reduce((best, hold) => (countAttests(hold) > countAttests(best) ? hold : best)).id : null,
    attests: attests.map((fact) => fact.id).sort(),
  };
};

/** Derive who is affected by what, hidden comments, rules, assignments, file names, edits, app entries, talks, suggestions and likes. */
const talk = (council, factsOf) => {
  const { proposalOf, box } = council.judge;
  const { members } = council.head;
  const groupBy = (kind, key, value) => {
    const groups = new Map();
    for (const fact of factsOf(...[kind].flat())) groups.set(key(fact), [...(groups.get(key(fact)) ?? []), value(fact)]);
    return groups;
  };
  const touched = groupBy("talk.touch", ({ body }) => proposalOf.get(hex(body.on)) ?? hex(body.on), ({ who, body }) => [who, body.touched]);
  const hides = groupBy(["talk.hide", "topic.hide"], ({ body }) => hex(body.on), ({ who, body }) => [who, body.hidden]);
  const isFolded = ([on, marks]) => {
    const counted = [...new Map(marks)].filter(([who]) => members.has(who) && who !== council.membershipOf(on));
    return 2 * counted.filter(([, hidden]) => hidden).length > counted.length;
  };
  const done = groupBy("talk.deed", ({ body }) => hex(body.on), (fact) => fact);
  const isRule = ([on, marks]) => {
    const own = marks.filter(([who]) => who === council.membershipOf(on)).at(-1)?.[1];
    return [on, own ?? marks.at(-1)[1]];
  };
  const affected = (marks) => [...new Map(marks)].filter(([, yes]) => yes).map(([who]) => who).sort();
  const isAboutPeople = (on) => box.ballots.has(on) && (box.ballots.get(on).drawn || PEOPLE.includes(box.ballots.get(on).body.effect?.kind));
  const likes = groupBy("talk.like", ({ body }) => hex(body.on), ({ who, body }) => [who, body.likes && members.has(who)]);
  return {
    talks: factsOf("talk.open").map((fact) => fact.id).sort(),
    suggestions: byKey(groupBy("proposal.suggest", ({ body }) => hex(body.on), (fact) => fact.id)),
    likes: byKey([...likes].map(([on, marks]) => [on, affected(marks)]).filter(([, who]) => who.length)),
    touched: byKey([...touched].map(([on, marks]) => [on, affected(marks)]).filter(([on, who]) => who.length && !isAboutPeople(on))),
    folded: [...hides].filter(isFolded).map(([on]) => on).sort(),
    deeds: byKey([...done].map(([on, facts]) => [on, deed(facts, members)])),
    rules: byKey([...groupBy("talk.rule", ({ body }) => hex(body.on), ({ who, body }) => [who, body.rule ?? null])].map(isRule).filter(([, rule]) => rule !== null)),
    files: byKey(factsOf("talk.names").map((fact) => [hex(fact.body.on), fact.id])),
    edits: byKey(groupBy("talk.edit", ({ body }) => hex(body.on), (fact) => fact.id)),
    entries: byKey(groupBy("app.say", ({ body }) => hex(body.on), (fact) => fact.id)),
  };
};

const deed = (facts, members) => {
  const people = new Set();
  let word = null;
  for (const { id: operation, who, body } of facts) {
    if (isSet(body.does)) people.delete(who);
    if (body.does && members.has(who)) people.add(who);
    const isReport = [body.by, body.again, body.stands, body.text].some(isSet);
    if (isReport && (!people.size || people.has(who))) word = operation;
  }
  return { people: [...people].sort(), word };
};
