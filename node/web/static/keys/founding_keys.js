// A founder's keys are created before the council exists. If the response is lost, or another browser founds a council
// first, it only becomes clear later whether they are a member's keys. A stored note records that this is still open,
// and whether the keys are new.
import { clear, forget, keep, kept } from "../base/browser_storage.js";
import { signIn } from "../sending/submit_operation.js";

const NOTE = "founding";

// Call this before the keys are created. Keys that are here already are kept: they may be those of a member whose
// council is being restored.
export async function founding() {
  if (!(await kept(NOTE))) await keep(NOTE, { fresh: !(await kept("device")) });
}

// Return whether these keys founded the council of this hall. If someone else did, delete the keys that were created
// for it. Throw an error if that cannot be determined: a hall that only failed for a moment may know the keys.
export async function founded() {
  const note = await kept(NOTE);
  if (!note) return false;
  const device = await kept("device");
  const refusal = device && (await signIn(device).then(() => null, (error) => error));
  if (refusal && refusal.rule !== "stranger") throw refusal;
  await forget(NOTE);
  if (device && !refusal) return true;
  if (!note.fresh) return false;
  if (device?.shut) await forget(device.shut);
  await clear();
  return false;
}
