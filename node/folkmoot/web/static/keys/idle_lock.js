// @ts-check
// When a session ends for lack of input, each tab asks for the PIN, and then leads its owner back to her page.
import { IDLE, kept } from "../base/browser_storage.js";

const PAGE = "page of ";

// Return the name of the locked key whose session was the last, if it ended for lack of input.
/** @type {() => Promise<string | undefined>} */
export const findIdleKey = () => kept(IDLE).catch(() => {});  // failing storage must not keep a page open

/** @param {string} name of a locked key */
export function notePage(name) {
  try {
    sessionStorage.setItem(PAGE + name, location.href);
  } catch {
    // This storage may be blocked or full. The PIN then leads to the home page.
  }
}

// Give this tab the address that was noted for a locked key, if any. Signing in then loads that page.
/** @param {string} name */
export function recallPage(name) {
  const address = sessionStorage.getItem(PAGE + name);
  sessionStorage.removeItem(PAGE + name);
  if (address) history.replaceState(null, "", address);
}
