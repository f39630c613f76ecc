// @ts-check
// Store what a window at the council's previous address has sent. A key and its words only ever arrive together.
import { clear, isPersonal, keep, kept, names } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { PREFIX } from "../base/shared_computer.js";
import { signIn } from "../sending/submit_operation.js";
import { storeArrivedKey } from "./key_store.js";

/** @param {Key} device */
export const isStoredKey = async (device) => hex((await kept("device"))?.publicKey ?? []) === hex(device.publicKey);

/** @param {[string, any][]} entries */
async function storeMissing(entries) {
  const existing = new Set(await names());
  for (const [name, value] of entries) if (!existing.has(name)) await keep(name, value);
}

// Add the entries that this browser lacks. Another key makes way only for a member's or an applicant's, so that no link
// can lock someone out.
// confirmDeletion: throws if someone still needs the stored key or words.
/** @param {[string, any][]} entries @param {() => Promise<void>} confirmDeletion */
export async function storeArrivedEntries(entries, confirmDeletion) {
  const { device, words } = Object.fromEntries(entries);
  const isOccupied = (await kept("device")) || (await kept("words"));
  const isInTheWay = isOccupied && !(device && (await isStoredKey(device)));
  // Locked keys must not come to lie beside a key without a PIN either.
  if (isInTheWay && (device || entries.some(([name]) => name.startsWith(PREFIX)))) await confirmDeletion();
  await storeMissing(entries.filter(([name]) => !isPersonal(name)));  // such as locked keys and waiting votes
  if (!device) return;
  await storeArrivedKey(device, words, async () => {
    if (!isInTheWay) return;
    await signIn(device).catch((error) => error.rule === "asked" || Promise.reject(error));
    await clear();
  });
  await storeMissing(entries.filter(([name]) => isPersonal(name)));
}
