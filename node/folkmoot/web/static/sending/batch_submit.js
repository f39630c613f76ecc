// Many entries with one press, a few at a time. If the connection breaks, the next press continues: operations that
// were being sent are sent again as they were signed, so nothing is recorded twice. If the answers on the page have
// changed and the operations have not arrived, they are dropped.
import { operationText } from "../base/ids.js";
import { handInAll, isUnanswered, place, preparedAll } from "./submit_operation.js";

const BATCH_SIZE = 40;  // operations, of a few hundred bytes each

// sent: the items that have arrived, by key. inFlight: the batch that is being sent.
let [sent, inFlight] = [new Map(), null];
export const afresh = () => ([sent, inFlight] = [new Map(), null]);

// Return whether each of the earlier items is among `items`, with the same operations.
function areUnchanged(earlier, items) {
  const byKey = new Map(items.map((item) => [item[0], item]));
  return earlier.every((item) => JSON.stringify(item) === JSON.stringify(byKey.get(item[0])));
}

// Return whether something has arrived that `items` no longer has in that form.
export const hasSentOthers = (items) => !areUnchanged([...sent.values()], items);

// The hall gives no position after an operation that it lacks. The rest of a batch builds on its first operation.
async function hasArrived(council) {
  try {
    await place(council, [operationText(inFlight.signed[0].id)]);
    return true;
  } catch (error) {
    if (error.rule === "unknown-operation") return false;
    throw error;
  }
}

async function deliver(council) {
  await handInAll(council, inFlight.signed.map(({ bytes }) => bytes)).catch((error) => {
    if (!isUnanswered(error)) inFlight = null;  // sign them again next time
    throw error;
  });
  for (const item of inFlight.batch) sent.set(item[0], item);
  inFlight = null;
}

// Sign and send the items that have not been sent yet.
// items: each is a unique key, followed by the operations that record the item.
export async function sayMany({ device, council }, items) {
  if (inFlight && !areUnchanged(inFlight.batch, items) && !(await hasArrived(council))) inFlight = null;
  if (inFlight) await deliver(council);
  const left = items.filter(([key]) => !sent.has(key));
  while (left.length) {
    const batch = left.splice(0, BATCH_SIZE);
    inFlight = { batch, signed: await preparedAll(device, council, batch.flatMap(([, ...operations]) => operations)) };
    await deliver(council);
  }
}
