// Runs the JavaScript reference implementation of Negentropy. Requests and replies are lines of JSON on stdin and
// stdout.
//
//   {"load": NAME, "items": BASE64}            items of 40 bytes: timestamp, most significant byte first, and id
//   {"replay": NAME, "by": "reference" | "nostr-tools", "initiator": BOOL, "limit": BYTES, "messages": [HEX]}
//     -> {"replies": [HEX | null], "have": [HEX], "need": [HEX], "ms": MILLISECONDS}
//
// Replays one side of an exchange. For an initiator, the first reply is its opening message.
// The only argument is the folder with the npm packages.

import { createInterface } from "node:readline";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const load = (path) => import(pathToFileURL(resolve(process.argv[2], path)).href);
const reference = await load("applesauce-relay/dist/lib/negentropy.js");
const nostr = await load("nostr-tools/lib/esm/nip77.js");
const stores = new Map();

function store(library, items) {
  const vector = new library.NegentropyStorageVector();
  for (let offset = 0; offset < items.length; offset += 40) {
    vector.insert(Number(items.readBigUInt64BE(offset)), items.toString("hex", offset + 8, offset + 40));
  }
  vector.seal();
  return vector;
}

async function replay({ replay: name, by, initiator, limit, messages }) {
  const have = [], need = [], replies = [];
  const [items, other] = stores.get(name);
  const received = messages.map((message) => new Uint8Array(Buffer.from(message, "hex")));
  const start = process.hrtime.bigint();
  if (by === "reference") {
    const side = new reference.Negentropy(items, limit);
    side.wantUint8ArrayOutput = true;
    if (initiator) replies.push(await side.initiate());
    for (const message of received) {
      const [reply, had, needed] = await side.reconcile(message);
      replies.push(reply);
      have.push(...had);
      need.push(...needed);
    }
  } else {
    // nostr-tools implements only the initiator, and needs Infinity for "no limit".
    const side = new nostr.Negentropy(other(), limit || Infinity);
    replies.push(side.initiate());
    for (const message of messages) {
      replies.push(side.reconcile(message, (id) => have.push(id), (id) => need.push(id)));
    }
  }
  const ms = Number(process.hrtime.bigint() - start) / 1e6;
  const hex = (bytes) => (bytes === null || typeof bytes === "string" ? bytes : Buffer.from(bytes).toString("hex"));
  return { replies: replies.map(hex), have: have.map(hex), need: need.map(hex), ms };
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  if ("load" in request) {
    const items = Buffer.from(request.items, "base64");
    stores.set(request.load, [store(reference, items), () => store(nostr, items)]);
  } else {
    process.stdout.write(JSON.stringify(await replay(request)) + "\n");
  }
}
