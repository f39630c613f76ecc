// A hall that was restored from a backup lacks everything after the backup. It gets back from here what this phone has
// signed recently (node/folkmoot/web/repeated_operations.py).
import { decode, encode } from "../base/codec.js";
import { change, kept } from "../base/browser_storage.js";
import { hex, operationText, parseOperation } from "../base/ids.js";
import * as rules from "./offline_rules.js";
import { envelope, hash } from "../base/operation.js";
import { meansSame } from "./repeated_decisions.js";
import { readHeader, storageKey } from "./recent_operations.js";

const HOUR = 3600000, MAX_BATCH_BYTES = 900000;
const COMPARED = /^(motion|proposal)\./;

// Resend the operations that a restored hall may lack, and return whether it has gained any.
// occasion: the times of the backup and of its restore, as one text, or when the rescue began.
// post: sends data to the hall.
// draft: returns the position of a new operation in the log.
export async function repeat({ path, council, device }, occasion, post, draft, mayBeLost = ({ at }) => at > parseInt(occasion) - HOUR) {
  const all = (await kept(storageKey(council))) ?? [];
  const isOwn = (bytes) => hex(readHeader(bytes)[2]) === hex(device.publicKey);  // not a voter's on paper
  const withdrawn = await findWithdrawnAssents(all);
  let hasGained = false;
  for (let hasProgress = true; hasProgress; ) {
    hasProgress = false;
    let room = MAX_BATCH_BYTES;
    const batch = all.filter(({ at, done, bytes }) => mayBeLost({ at, bytes }) && done !== occasion && isOwn(bytes) && !withdrawn.has(bytes) && (room -= bytes.length) > 0);
    if (!batch.length) break;
    const sent = batch.map(({ bytes }) => bytes), outcomes = await post(`${path}/again`, encode(sent));
    for (const [index, { state, named }] of outcomes.entries()) {
      const item = batch[index];
      if (state === "later") continue;
      if (state === "sign") {
        item.ids = [...(item.ids ?? []), hex(await hash(decode(item.bytes)[0]))];
        if (!isWithdrawn(item, all)) item.bytes = await signAgain({ path, council, device }, item.bytes, named, post, draft);
      }
      Object.assign(item, { done: occasion });
      hasProgress = true;
      hasGained ||= state !== "ended";
    }
    // The owner may have signed more meanwhile.
    const updated = new Map(sent.map((bytes, index) => [hex(bytes), batch[index]]));
    await change(storageKey(council), (stored) => stored.map((item) => updated.get(hex(item.bytes)) ?? item));
  }
  return hasGained;
}

// A server could ask for an agreement again, and leave out its withdrawal. ids: all that it has had.
const isWithdrawn = ({ ids }, all) => all.map(({ bytes }) => readHeader(bytes)).some(([, , , , , , kind, body]) => kind === "motion.withdraw" && ids.includes(hex(body.assent)));

// Return the envelopes of the withdrawn assents. One that is sent again could decide its motion before the withdrawal follows.
async function findWithdrawnAssents(all) {
  const found = new Set();
  for (const { bytes, ids = [] } of all.filter((item) => readHeader(item.bytes)[6] === "motion.assent")) {
    const id = hex(await hash(decode(bytes)[0]));
    if (isWithdrawn({ ids: [...ids, id] }, all)) found.add(bytes);
  }
  return found;
}

// Return the new operation, or the old one if the new ids would change what it decides. Texts keep their salts, so that
// other phones can tell from the two headers that they are the same.
async function signAgain({ path, council, device }, bytes, named, post, draft) {
  const [header, , contents] = decode(bytes), [, , , , , time, kind, body] = decode(header);
  const { deps, depth } = await draft(council, [...new Set(Object.values(named))]);
  const texts = contents.filter(([salt]) => salt.length), parts = contents.filter(([salt]) => !salt.length).map(([, data]) => data);
  const fields = { council: parseOperation(council), author: device, depth, deps: deps.map(parseOperation), time, kind, body: sortIds(kind, replaceIds(body, named)), texts, parts };
  if (COMPARED.test(kind) && !(await meansSame(council, body, fields.body))) return bytes;
  const operation = await envelope(fields);
  await post(`${path}/again/signed`, encode([bytes, operation.bytes]));
  return operation.bytes;
}

function replaceIds(value, named) {
  if (value instanceof Uint8Array) return value.length === 32 && named[operationText(value)] ? parseOperation(named[operationText(value)]) : value;
  if (Array.isArray(value)) return value.map((item) => replaceIds(item, named));
  return value && typeof value === "object" ? Object.fromEntries(Object.entries(value).map(([name, item]) => [name, replaceIds(item, named)])) : value;
}

// Some lists are signed in the order of their ids, so they have to be sorted again after the ids have changed.
const idOf = (item) => hex(Array.isArray(item) ? item[0] : item);
const sortIds = (kind, body) => {
  const { sortedLists = [] } = Object.values(rules).find(({ group }) => group === kind.split(".")[0]) ?? {};
  for (const list of sortedLists.map((name) => body[name])) if (Array.isArray(list)) list.sort((a, b) => (idOf(a) < idOf(b) ? -1 : 1));
  return body;
};
