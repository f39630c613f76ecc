// Chooses a secret vote's keys as the hall's pages do. `node choosing_keys.mjs SCRIPTS` reads `{council, items, ballots}`
// and prints, for each ballot, the keys and encoding, or why it was refused. `items` are those that the page encloses.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const { council, items, ballots } = JSON.parse(readFileSync(0, "utf8"));
const load = (name) => import(pathToFileURL(join(process.argv[2], name)));
const { loadSealing } = await load("voting/ballot_keys.js");
const { findRecord } = await load("copy/signed_records.js");
const { unhex } = await load("base/ids.js");
globalThis.document = { getElementById: (id) => (id === "enclosure" ? { dataset: { items: JSON.stringify(items) } } : null) };

const records = { find: (id) => findRecord(council, id) };
const answers = [];
for (const id of ballots) {
  const ballot = await records.find(unhex(id));
  answers.push(await loadSealing(council, ballot, records).then(({ secret }) => secret, (error) => error.message));
}
console.log(JSON.stringify(answers));
