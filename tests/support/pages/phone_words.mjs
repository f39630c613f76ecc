// Word dialogs and receipts with the pages' own scripts. phone_words.py answers their requests, one line each.
import { readSync, writeSync } from "node:fs";
import { decode } from "./codec.js";
import { listRowLines } from "./effect_layout.js";
import { describeEffect, findTierEntry } from "./effect_words.js";
import { hex, unhex } from "./ids.js";
import { hash } from "./operation.js";
import { describePress } from "./receipt_words.js";
import { recordsOf } from "./signed_ballots.js";

function exchange(message) {
  writeSync(1, `${JSON.stringify(message)}\n`);
  const buffer = new Uint8Array(65536);
  let line = "";
  while (!line.endsWith("\n")) {
    const size = readSync(0, buffer);
    if (!size) throw new Error("The test has ended.");
    line += new TextDecoder().decode(buffer.subarray(0, size));
  }
  return JSON.parse(line);
}

const replies = new Map();
globalThis.fetch = async (path, { method = "GET" } = {}) => {
  if (!replies.has(path)) replies.set(path, exchange({ path, method }));
  return new Response(unhex(replies.get(path)));
};

async function readHeader(header) {
  const [, , author, , , , kind, body] = decode(header);
  return { id: hex(await hash(header)), author, kind, body };
}

const [council, presses] = exchange({});
// A page would load these functions as a part.
const records = {
  ...recordsOf(council),
  describeEffect: (effect, question) => describeEffect(effect, records, question),
  findTierEntry: (entry, entries) => findTierEntry(records, entry, entries),
};
for (const headers of presses) {
  const operations = await Promise.all(headers.map(unhex).map(readHeader)), { effect, question } = operations[0].body;
  const wording = effect ? await records.describeEffect(effect, question) : { title: "", rows: [] };
  const dialog = [wording.title, ...wording.rows.flatMap(listRowLines).map(([text]) => text)];
  const receipt = (await describePress(records, operations)).map(({ verb, title, details }) => `${verb} ${title}${details}`.trim());
  exchange({ words: [dialog, receipt, Boolean(wording.isReadable)] });
}
