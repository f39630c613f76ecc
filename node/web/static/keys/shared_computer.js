// Who has a locked key in this browser (pin_lock.js), and when their session ends.
import { change, kept, listEntries } from "../base/browser_storage.js";

export const SESSION_MS = 600000;
export const PREFIX = "shut ";

export const listed = async (prefix) => (await listEntries(prefix)).map(([name, value]) => ({ name, ...value }));
export const people = () => listed(PREFIX);

// End the session if no one has touched this computer for a while, in any window.
export function watch(leave) {
  let lastInput = 0;
  const extendSession = async () => {
    if (Date.now() - lastInput < SESSION_MS / 20) return;
    lastInput = Date.now();
    // The next user may have a key without a PIN, which must not expire.
    if ((await kept("device"))?.until) await change("device", (device) => ({ ...device, until: lastInput + SESSION_MS }));
  };
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, extendSession);
  const timer = setInterval(async () => {
    if (await kept("device")) return;
    clearInterval(timer);
    await leave();
  }, SESSION_MS / 40);
}
