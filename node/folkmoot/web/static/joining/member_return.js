// A member whose session has ended opens a page of a public council: the browser signs in, and then gets the members'
// page at the same address.
import { kept } from "../base/browser_storage.js";
import { arrived, go } from "./cookie_check.js";
import { findPageChallenge, signIn } from "../sending/submit_operation.js";

// An applicant is sent to the page that shows the status of their request.
const onRefused = ({ rule }) => rule === "asked" && location.pathname === "/" && location.replace("/open");

export async function returnMember() {
  const isBack = arrived() !== null;  // signed in, but not a member of this council
  const device = !isBack && document.querySelector("[data-members]") && (await kept("device").catch(() => null));
  if (device && !device.shut) await signIn(device, findPageChallenge()).then(() => go(location.href), onRefused);
}
