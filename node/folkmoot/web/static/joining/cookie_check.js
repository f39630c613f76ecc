// Notice a browser that drops its cookies between two pages.
import { leaveFor } from "../frame/form_submit.js";

const SENT = "sent";
const useStorage = (use) => {
  try {
    return use(sessionStorage);
  } catch {
    return null;  // a browser that blocks all cookies blocks this too, and it may be full
  }
};

// Go to a page that needs the cookie from the last response. The address is recorded, because a browser that drops the
// cookie would otherwise be redirected in an endless loop (sign_in.js).
export function go(address) {
  useStorage((storage) => storage.setItem(SENT, address));
  return leaveFor(address);
}
// Call this on a page that needs the cookie, which proves that the browser kept it. Return the address that `go`
// recorded, and clear it.
export function arrived() {
  const address = useStorage((storage) => storage.getItem(SENT));
  useStorage((storage) => storage.removeItem(SENT));
  return address;
}
