// @ts-check
// A session ends in this browser first. The hall is told as soon as it can be reached.
import { forget, forgetCopiesOf, keep, lockUp, withinSeconds } from "../base/browser_storage.js";
import { call } from "../sending/submit_operation.js";

const PATIENCE_SECONDS = 5;

/** @param {string[]} councils */
async function forgetSession(councils) {
  await forget("left");
  await forgetCopiesOf(councils);
}

// End the hall's session, and delete the copies of the councils that it still has. Any other copy may be needed for a
// rescue, and stays.
export async function endHallSession() {
  const { councils = [] } = await call("/done", {});
  await withinSeconds(PATIENCE_SECONDS, forgetSession(councils)).catch(() => {});  // failing storage must not keep pages from loading
}

// Like `endHallSession`, but go on without an answer. The next page tries again (worker.js, page.js).
export const tryEndHallSession = () => withinSeconds(PATIENCE_SECONDS, endHallSession()).catch(() => {});

// Lock up here, and record that the hall has yet to be told.
export async function lockSession() {
  await keep("left", true).catch(() => {});  // full storage must not keep a key unlocked
  await lockUp();
}

// End the session of a key that is also stored behind a PIN, or is no longer needed.
export async function endSession() {
  await lockSession();
  await tryEndHallSession();
}
