// Prepare a sealed vote with the pages' own scripts. phone_sealing.py answers their requests, one line each.
import { readSync, writeSync } from "node:fs";
import { decode } from "./codec.js";
import { CopyChange } from "./copy_change.js";
import { CopyStore } from "./copy_store.js";
import { unhex } from "./ids.js";
import { loadBallot } from "./signed_ballots.js";
import { Away } from "./submit_operation.js";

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

globalThis.fetch = async (path, { body } = {}) => {
  const reply = exchange({ path, body });
  if (!reply) throw new TypeError("Failed to fetch");
  return new Response(unhex(reply.body), { status: reply.status });
};

// Node.js has no IndexedDB.
const stored = new Map();
CopyStore.prototype.get = async (names) => names.map((name) => stored.get(name));
CopyStore.prototype.write = async (_, entries) => entries.map(([name, value]) => stored.set(name, value));

async function storeCopy(council, { epochs, rolls, envelopes }) {
  stored.clear();
  const change = new CopyChange(new CopyStore(council), { revision: 0, bytes: 0, operations: 0, watched: [] });
  await change.addEpochs({ epochs, rolls });
  await change.addOperations(await change.read(envelopes));
  await change.save();
}

for (let task = exchange({}); task; ) {
  if (task.copy) await storeCopy(task.council, decode(unhex(task.copy)));
  const outcome = await loadBallot(task.council, task.ballot).then(
    ({ sealing }) => (sealing.hidden || sealing.secret ? "sealed" : "open"),
    (error) => (error instanceof Away ? "offline" : (error.rule ?? error.stack)),
  );
  task = exchange({ outcome });
}
