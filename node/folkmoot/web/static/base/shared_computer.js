// Who has a locked key in this browser (pin_lock.js), and when their session ends.
import { change, getOwnerNews, kept, listEntries } from "./browser_storage.js";
import { hex } from "./ids.js";

export const SESSION_MS = 600000;
export const PREFIX = "shut ";

export const listed = async (prefix) => (await listEntries(prefix)).map(([name, value]) => ({ name, ...value }));
export const people = () => listed(PREFIX);

// Return whether a key has been locked, deleted or replaced. Failing storage says nothing about that: iPhones sometimes
// cannot reach theirs until a page is loaded again.
export async function isGone(device) {
  const stored = await kept("device").catch(() => device);
  return hex(stored?.publicKey ?? []) !== hex(device?.publicKey ?? []);
}

// Call `leave` once a key's session has ended, in any window. With a PIN, it ends if no one has touched this computer
// for a while.
export function watch(device, leave) {
  let hasLeft = false;
  async function check() {
    if (!(await isGone(device)) || hasLeft) return;
    hasLeft = true;
    await leave();
  }
  getOwnerNews().addEventListener("message", check);
  addEventListener("pageshow", ({ persisted }) => persisted && check());  // after the Back button
  if (!device.until) return;
  setInterval(check, SESSION_MS / 40);
  let lastInput = 0;
  const extendSession = async () => {
    if (Date.now() - lastInput < SESSION_MS / 20) return;
    lastInput = Date.now();
    // The next user may have a key without a PIN, which must not expire.
    if ((await kept("device"))?.until) await change("device", (device) => ({ ...device, until: lastInput + SESSION_MS }));
  };
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, extendSession);
}
