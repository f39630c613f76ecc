// @ts-check
// Store what a window at the council's previous address has sent. A key and its words only ever arrive together.
import { clear, isPersonal, keep, kept, names } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { signIn } from "../sending/submit_operation.js";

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
  await storeMissing(entries.filter(([name]) => !isPersonal(name)));  // such as locked keys and waiting votes
  const device = new Map(entries).get("device");
  if (!device) return;
  const isOccupied = (await kept("device")) || (await kept("words"));
  if (isOccupied && !(await isStoredKey(device))) {
    await confirmDeletion();
    await signIn(device).catch((error) => error.rule === "asked" || Promise.reject(error));
    await clear();
  }
  await storeMissing(entries.filter(([name]) => isPersonal(name)));
}
