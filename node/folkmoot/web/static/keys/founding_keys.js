// A founder's keys are created before the council exists. If the response is lost, or another browser founds a council
// first, it only becomes clear later whether they are a member's keys. A stored note records that this is still open.
// The keys are never deleted here: a hall that does not know them may have lost their council.
import { forget, keep, kept } from "../base/browser_storage.js";
import { signIn } from "../sending/submit_operation.js";

const NOTE = "founding";

// Call this before the keys are created.
export const founding = () => keep(NOTE, true);
export const isFounding = async () => Boolean(await kept(NOTE));

// Return whether these keys founded the council of this hall. Throw an error if that cannot be determined: a hall that
// only failed for a moment may know the keys.
export async function founded() {
  const device = (await isFounding()) && (await kept("device"));
  if (!device) return false;
  const refusal = await signIn(device).then(() => null, (error) => error);
  if (refusal?.rule === "stranger") return false;
  if (refusal && !["asked", "standing"].includes(refusal.rule)) throw refusal;
  await forget(NOTE);
  return !refusal;
}
