// Many entries with one press, a few at a time. If the connection breaks, the next press continues: operations that
// were being sent are sent again as they were signed, so nothing is recorded twice.
import { handInAll, isUnanswered, signAll } from "./submit_operation.js";

const BATCH_SIZE = 40;  // operations, of a few hundred bytes each

// sentKeys: the keys of the items that have arrived. inFlight: the batch that is being sent.
let [sentKeys, inFlight] = [new Set(), null];
export const afresh = () => ([sentKeys, inFlight] = [new Set(), null]);

async function deliver(council) {
  await handInAll(council, inFlight.signed).catch((error) => {
    if (!isUnanswered(error)) inFlight = null;  // sign them again next time
    throw error;
  });
  for (const key of inFlight.marks) sentKeys.add(key);
  inFlight = null;
}

// Sign and send the items that have not been sent yet.
// items: each is a unique key, followed by the operations that record the item.
export async function sayMany({ device, council }, items) {
  if (inFlight) await deliver(council);
  const left = items.filter(([key]) => !sentKeys.has(key));
  while (left.length) {
    const batch = left.splice(0, BATCH_SIZE);
    inFlight = { marks: batch.map(([key]) => key), signed: await signAll(device, council, batch.flatMap(([, ...operations]) => operations)) };
    await deliver(council);
  }
}
