// Phones for tests/support/pages/phone_copies.py: the pages' own scripts, with their storage in memory. Each line of the input is a
// call, or the reply to a request that a phone has printed.
import { createInterface } from "node:readline";
import { CouncilCopy } from "./council_copy.js";
import { keyOf } from "./key.js";
import { RescueClient } from "./rescue_client.js";
import { readLink, readPasted, readRoomAddress, signLink } from "./rescue_link.js";
import { isOldServerBack } from "./rescue_move.js";
import { readSavedCopy } from "./saved_copy.js";
import { describeSavedCopy } from "./saved_report.js";
import { checkResult, compareSeen, formatSeen, isConfirmed, listFindings } from "./vote_checks.js";

class MemoryStore {
  records = new Map();
  room = Infinity;  // records

  constructor(council) {
    this.council = council;
  }

  async get(names) {
    return names.map((name) => structuredClone(this.records.get(name)));
  }

  list(prefix) {
    return this.get([...this.records.keys()].filter((name) => name.startsWith(prefix)));
  }

  async listAll() {
    return structuredClone([...this.records]);
  }

  async write(revision, entries) {
    if ((this.records.get("state")?.revision ?? 0) !== revision) return false;
    if (this.records.size + entries.length > this.room) throw new Error("full");
    for (const [name, value] of structuredClone(entries)) this.records.set(name, value);
    return true;
  }

  async clear(spared = []) {
    for (const name of this.records.keys()) if (!spared.includes(name)) this.records.delete(name);
  }
}

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const receive = async () => JSON.parse((await lines.next()).value ?? "null");
const toHex = (bytes) => Buffer.from(bytes).toString("hex"), fromHex = (text) => new Uint8Array(Buffer.from(text, "hex"));
const send = (message) => console.log(JSON.stringify(message, (_, value) => (value instanceof Uint8Array ? toHex(value) : value)));
async function post(request) {
  send({ request });
  const reply = await receive();
  if (reply === false) throw new Error("away");
  return fromHex(reply);
}

// A phone's rescue, and what it has signed. now: its clock.
const rescues = new Map(), memories = new Map();
async function deliver(copy, seed, origin, now, { isElsewhere, ...options }) {
  if (isElsewhere) options.isOldServerBack = async () => Boolean(copy.isOldServerBack);
  const memory = { get: () => memories.get(copy), set: (signed) => memories.set(copy, signed) };
  const server = { origin, post: (route, body) => post({ route, body }) };
  rescues.set(copy, new RescueClient({ copy, device: await keyOf(fromHex(seed)), server, memory, now: () => now, ...options }));
  return rescues.get(copy).deliver();
}

// Ask the old server, as the rescue page does. This phone has no storage for that page, so its copy is not updated.
async function askOldServer(copy, seed, origin) {
  globalThis.location = { origin };
  globalThis.fetch = async (route, { body }) => new Response(await post({ route, body }));
  return isOldServerBack(copy.store.council, await keyOf(fromHex(seed)));
}

// Return the lines of a report with all its folds open, as [the outermost fold or "", style, text].
async function unfold(lines, fold = "") {
  const all = [];
  for await (const [style, text, listLines] of lines) all.push([fold, style, text], ...(listLines ? await unfold(listLines(), fold || text) : []));
  return all;
}

const CALLS = {
  readSaved: async (_, file, seal) => unfold(await describeSavedCopy(await readSavedCopy(fromHex(file)), seal)),
  askOldServer,
  adopt: async (copy, phone) => copy.adopt(await copies.get(phone).store.listAll()),
  listReplacements: (copy) => copy.listReplacements(),
  plant: (copy, bytes) => copy.add({ envelopes: [fromHex(bytes)] }),
  deliver,
  setOldServer: (copy, isBack) => void (copy.isOldServerBack = isBack),
  replacement: (copy) => rescues.get(copy).replacement,
  signLink: async (copy, seed, ...values) => signLink(await keyOf(fromHex(seed)), copy.store.council, ...values),
  readLink: (copy, text, from, now) => readLink(copy, readPasted(text, from).fields, from, now),
  readPasted: (_, ...values) => readPasted(...values),
  readRoomAddress: (_, ...values) => readRoomAddress(...values),
  rescue: (copy, method) => rescues.get(copy)[method](),
  state: (copy) => copy.getState(),
  update: (copy, device, wantsAll) => copy.update(device, post, wantsAll),
  file: async (copy) => new Uint8Array(await (await copy.buildFile()).arrayBuffer()),
  deleteIfRemoved: (copy) => copy.deleteIfRemoved(post),
  startAgain: (copy) => copy.startAgain(),
  check: (copy, ballot, devices, { certificate, sent, shown }) =>
    Promise.all(devices.map((device) => checkResult(copy, ballot, device, { certificate: certificate && fromHex(certificate), sent, shown }))),
  isConfirmed,
  listFindings: (copy, device, { sent = null, certificate = null, isOffline, ...options }) =>
    listFindings(copy, device, { ...options, loadSent: () => sent, loadCertificate: isOffline ? null : () => certificate && fromHex(certificate) }),
  async countProofRequests(copy, device, { sent, now }) {
    let requests = 0;
    await listFindings(copy, device, { now, loadSent: () => sent, loadCertificate: () => void requests++ });
    return requests;
  },
  share: async (copy) => formatSeen((await copy.getState()).epoch),
  compareSeen,
  contains: ({ store }, text) => [...store.records.values()].some((value) => value instanceof Uint8Array && Buffer.from(value).includes(text)),
  setRoom: ({ store }, records) => void (store.room = records ?? Infinity),
  setRecord: ({ store }, name, value) => void store.records.set(name, value),
  setState: ({ store }, fields) => void Object.assign(store.records.get("state"), fields),
};

const copies = new Map();
for (let call; (call = await receive()); ) {
  const [phone, council, name, ...values] = call;
  if (!copies.has(phone)) copies.set(phone, new CouncilCopy(new MemoryStore(council)));
  try {
    send({ result: (await CALLS[name](copies.get(phone), ...values)) ?? null });
  } catch (error) {
    send({ error: error.message, cause: (error.cause ?? error).stack });
  }
}
