// Checks the npm package against the test vectors. Run `node package.mjs VECTORS` where `folkmoot` is installed.
import { deepStrictEqual as equal, rejects, throws } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import * as moot from "folkmoot";

const read = (name) =>
  JSON.parse(readFileSync(join(process.argv[2], name), "utf8").replace(/(?<=[\s[:,])-?\d{16,}(?=\s*[,\]}\n])/g, (digits) => `{"integer":"${digits}"}`));
const plain = (value) => {
  if (Array.isArray(value)) return value.map(plain);
  if (value === null || typeof value !== "object") return value;
  if ("integer" in value) return BigInt(value.integer);
  if (Object.keys(value).join() === "bytes") return moot.unhex(value.bytes);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plain(item)]));
};

const codec = read("codec.json");
for (const { value, encoded } of codec.values) {
  equal(moot.hex(moot.encode(plain(value))), encoded);
  equal(moot.hex(moot.encode(moot.decode(moot.unhex(encoded)))), encoded);
}
for (const { data, rule } of codec.refused) throws(() => moot.decode(moot.unhex(data)), undefined, rule);

for (const { id, operation, person } of read("ids.json").ids) {
  const bytes = moot.unhex(id);
  equal([moot.operationText(bytes), moot.personText(bytes)], [operation, person]);
  equal([moot.parseOperation(operation), moot.parsePerson(person)].map(moot.hex), [id, id]);
}

const keys = read("keys.json");
const key = await moot.keyOf(moot.unhex(keys.seed));
equal(moot.hex(key.publicKey), keys.key);
for (const { domain, signature, valid } of keys.cases) {
  if (valid) equal(moot.hex(await moot.sign(key, keys.domains[domain].split(" ")[1], moot.unhex(keys.message))), signature);
}

// Headers must match the vectors except for the author. Operations with contents are skipped, because their salts are
// random.
for (const vector of read("operations.json").accepted) {
  const [header] = moot.decode(moot.unhex(vector.envelope));
  const [, council, , depth, deps, time, kind, body, contents] = moot.decode(header);
  if (contents.length) continue;
  const built = await moot.envelope({ council, author: key, depth, deps, time, kind, body });
  const [builtHeader] = moot.decode(built.bytes);
  equal(moot.decode(builtHeader).toSpliced(2, 1), moot.decode(header).toSpliced(2, 1));
}

await rejects(moot.envelope({ council: new Uint8Array(), author: key, depth: 0, deps: [], kind: "comment.write", body: {}, texts: ["Lovely \ud83d"] }), moot.Malformed);

const seed = moot.unhex("07".repeat(32));
const words = await moot.wordsOf(seed);
equal(words.split(" ").length, 24);
equal(await moot.seedOf(words.toUpperCase()), seed);
await rejects(moot.seedOf("one two three"), { message: "Expected 24 words, got 3." });
await rejects(moot.seedOf(words.replace(/^\w+/, "zoo")), { message: /^These 24 words do not belong together/ });

const [membership, device] = [moot.unhex("11".repeat(32)), await moot.newKey()];
console.log(JSON.stringify({ offer: await moot.deviceOffer(membership, key, device), exports: Object.keys(moot) }));
