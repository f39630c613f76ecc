// Seals votes as the hall's pages do. `node sealing.mjs SCRIPTS` reads [[choice, asked], ...] and prints, for each
// pair, the sealed vote or the reason why it was refused.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

// A fake clock avoids real waiting. Each reading advances it by a different amount, and `wakeTimes` records when each
// timer would fire.
let now = 0, readings = 0, wakeTimes = [];
performance.now = () => (now += 137 * ++readings);
globalThis.setTimeout = (callback, delay) => (wakeTimes.push((now += delay)), queueMicrotask(callback));

const load = (name) => import(pathToFileURL(join(process.argv[2], name)));
const [{ seal }, { hex }] = [await load("voting/secret_vote.js"), await load("base/ids.js")];
const answers = [];
for (const [choice, asked] of JSON.parse(readFileSync(0, "utf8"))) {
  const start = now + 137 * (readings + 1);
  wakeTimes = [];
  answers.push(await seal(choice, asked).then((sealed) => ({ sealed: hex(sealed), spans: wakeTimes.map((at) => at - start) }), (error) => ({ refused: error.message })));
}
console.log(JSON.stringify(answers));
