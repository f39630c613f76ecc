// The operations that this phone has signed in the last two weeks, kept for repeated_operations.js.
import { decode } from "../base/codec.js";
import { change, kept } from "../base/browser_storage.js";
import { OWN_KIND } from "../base/own_kinds.js";
import { noteSent } from "./sent_operations.js";

const TWO_WEEKS = 14 * 86400000, MAX_OPERATIONS = 200, MAX_OPERATION_BYTES = 100000;
// Votes are left out: a restored hall has to ask for them again. Departures and revocations are in revoked_access.js.
const REPEATED = /^(app|book|comment|list|meet|motion|order|plan|proposal|quick|rota|talk|topic)\./;
export const readHeader = (bytes) => decode(decode(bytes)[0]);
export const storageKey = (council) => `signed ${council}`;

// Store operations that the hall has accepted, unless several people use this browser.
export async function note(council, signed) {
  await noteSent(signed);
  const device = await kept("device");
  if (!device || device.until) return;
  const decoded = signed.filter(({ length }) => length < MAX_OPERATION_BYTES).map((bytes) => ({ bytes, header: readHeader(bytes) }));
  const fresh = decoded.filter(({ header }) => REPEATED.test(header[6]) || OWN_KIND.test(header[6])).map(({ bytes, header }) => ({ bytes, at: header[5] }));
  if (!fresh.length) return;
  const isRecent = ({ at }) => fresh.at(-1).at - at < TWO_WEEKS;
  await change(storageKey(council), (stored) => [...stored, ...fresh].filter(isRecent).slice(-MAX_OPERATIONS), []);
}
