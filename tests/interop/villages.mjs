// Finds where all councils agree (chapter 15.9), using only the exported log of the council that ran the survey:
//
//   node villages.mjs FILE      a log from `moot export`
//
// For each survey, prints the valid sums, the ranking of its statements, and the one on which councils differ most.

import { readFileSync } from "node:fs";

import { Refused, hex, unhex } from "./client/bytes.mjs";
import { decode, decodeSequence, encode } from "./client/cbor.mjs";
import { Council } from "./client/council.mjs";
import { compare, fraction, minus, written } from "./client/fraction.mjs";
import { readEnvelope } from "./client/operation.mjs";
import { operationText } from "./client/texts.mjs";
import { decisionOf, linksOf } from "./client/traces.mjs";

const MIN_VOTERS = 5;
const MAX_PARTS_BYTES = 1 << 17;
const FORBIDDEN_FIELDS = ["equal", "weights", "classes", "committee"];

/** Return the council of an exported log, and its operations with their attachments. */
const readLog = (data) => {
  const operations = [];
  let council = null;
  for (const item of decodeSequence(data).slice(1)) {
    if (item[0] === 0x83 && item[1] < 0x20) {
      const [index, salt, bytes] = decode(item);
      operations.at(-1).places[index] = { salt, bytes };
      continue;
    }
    operations.push(readEnvelope(item));
    if (council === null) council = new Council(operations[0]);
    else council.insert(operations.at(-1));
  }
  return { council, operations: operations.sort((a, b) => a.depth - b.depth || (a.id < b.id ? -1 : 1)) };
};

/** Return the answers that a `survey.sum` proves, or null if it is invalid. */
const sumsOf = (survey, { body, places }, link) => {
  const part = (name) => places[body[name]].bytes;
  try {
    const links = linksOf({ founding: part("founding"), epochs: decode(part("epochs"), MAX_PARTS_BYTES) });
    const { record, opened } = decisionOf({ record: part("record"), signatures: part("signatures"), opening: part("opening") }, links);
    const { title, question, effect = null } = opened.body;
    const { statements } = survey.body;
    const wanted = { rule: "majority-judgement/1", options: statements, seats: statements.length, settings: { best: 2, classes: [operationText(unhex(survey.id))] } };
    const isValid =
      hex(links[0].council) === hex(link.council) && record.outcome === "decided" && record.voted >= MIN_VOTERS && !FORBIDDEN_FIELDS.some((name) => name in record) && effect === null &&
      hex(encode(question)) === hex(encode(wanted)) && opened.places[title] !== null && hex(opened.places[title].bytes) === hex(survey.places[survey.body.title].bytes);
    return isValid ? record.result.rounds[0].grades : null;
  } catch (error) {
    if (error instanceof Refused) return null;
    throw error;
  }
};

const { council, operations } = readLog(readFileSync(process.argv[2]));
const hasEffect = ({ id }) => council.kept().get(id)?.without === null;
const results = operations.filter((op) => op.kind === "survey.ask" && hasEffect(op)).map((survey) => {
  const sums = new Map();
  for (const sum of operations.filter((op) => op.kind === "survey.sum" && hasEffect(op) && hex(op.body.ask) === survey.id)) {
    const seat = hex(sum.body.seat), link = council.head.seats.get(seat);
    const grades = link === undefined || sums.has(seat) ? null : sumsOf(survey, sum, link);
    if (grades !== null) sums.set(seat, grades);
  }
  const shares = survey.body.statements.map((_, index) => [...sums.values()].map((rows) => fraction(rows[index][2], rows[index].reduce((a, b) => a + b))).sort(compare));
  const spreads = shares.map((rows) => (rows.length ? minus(rows.at(-1), rows[0]) : fraction(0)));
  const ahead = (a, b) => shares[b].map((share, i) => compare(share, shares[a][i])).find((sign) => sign !== 0) ?? a - b;
  const order = shares.map((_, index) => index).sort(ahead);
  const differ = spreads.reduce((best, spread, index) => (compare(spread, spreads[best]) > 0 ? index : best), 0);
  return { survey: operationText(unhex(survey.id)), order, differ: sums.size < 2 ? null : differ, lowest: shares.map((rows) => (rows.length ? `${written(rows[0])}` : null)), sums: Object.fromEntries([...sums].map(([seat, rows]) => [operationText(unhex(seat)), rows])) };
});
console.log(JSON.stringify(results));
