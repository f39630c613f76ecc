// The offline page, shown in place of a page that is not stored. People can also sign out here, while the hall is
// unreachable or does not know them.
import { kept } from "../base/browser_storage.js";
import { onSubmit } from "../frame/form_submit.js";
import { confirmSignOut } from "../deciding/unsent_warning.js";
import { isGone } from "../base/shared_computer.js";
import { signOut } from "../keys/sign_out.js";
import "../frame/page_loaded.js";
import { fetchUnlessStalled } from "../sending/stalled_requests.js";

const [leaving, signedOut] = ["leaves", "gone"].map((id) => document.getElementById(id));
const button = leaving.querySelector("button");
function showOnly(...parts) {
  for (const element of document.querySelectorAll("#main > *")) element.style.display = parts.includes(element) ? "" : "none";
  for (const part of parts) part.hidden = false;
}
function showSignedOut() {
  showOnly(signedOut);
  signedOut.focus();
}

const device = await kept("device").catch(() => null);
leaving.hidden = !device;
if (device && location.hash === "#leaves") showOnly(leaving);
if (!device && (await kept("left").catch(() => false))) document.getElementById("locked").hidden = false;
onSubmit(leaving.querySelector("form"), async () => {
  if (await isGone(device)) return location.reload();
  if ((await confirmSignOut(device, button)) && (await signOut(device, button))) showSignedOut();
});
button.disabled = false;

// Reload as soon as the hall responds. Check at intervals, and immediately when the phone goes online or the page
// becomes visible.
const RETRY_MS = 5000;
let timer;
async function retry() {
  const response = document.hidden || !signedOut.hidden ? null : await fetchUnlessStalled(location.href).catch(() => null);
  response?.body?.cancel().catch(() => {});
  if (response && response.status < 500 && signedOut.hidden) location.reload();
  else {
    clearTimeout(timer);
    timer = setTimeout(retry, RETRY_MS);
  }
}
if (location.pathname !== "/off") {
  timer = setTimeout(retry, RETRY_MS);
  addEventListener("online", retry);
  document.addEventListener("visibilitychange", retry);
}
