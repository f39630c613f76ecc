// The page of someone who waits to be admitted.
import { forgetMembersPages, forgetPages } from "../base/browser_storage.js";
import { isGone } from "../base/shared_computer.js";
import { chat } from "../frame/chat.js";
import { go } from "./cookie_check.js";
import { findPageChallenge, signIn } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const ENTRY_PATHS = ["/hello", "/open", "/phone"];
const WATCHED_PAUSE_MS = 5000;
export const home = () => go(ENTRY_PATHS.includes(location.pathname) ? `/${location.search}` : location.href);

// Wait for `ms` milliseconds, or until the page's visibility changes.
async function pause(ms) {
  const listening = new AbortController();
  await new Promise((resolve) => {
    setTimeout(resolve, ms);
    document.addEventListener("visibilitychange", resolve, { signal: listening.signal });
  });
  listening.abort();
}

// Like `pause`, for someone who expects an answer: while the page is visible, wait a few seconds at most.
export const pauseForAnswer = (ms) => pause(document.hidden ? ms : Math.min(ms, WATCHED_PAUSE_MS));

// The page for visitors stays hidden until it is certain that this phone is not a member's and has no pending request.
const looking = document.getElementById("looking");
export function show() {
  if (looking) looking.hidden = true;
}

// The refusals that the hall gives to a phone that is not a member's. Any other failure, such as a lost connection or a
// busy hall, says nothing about the phone.
const NON_MEMBER_RULES = ["asked", "standing", "stranger"];

// Show the message that thanks an applicant by name, or hide it if there is none.
// isReturning: whether the applicant is a member with a new phone.
// code: what the others compare with a member who has new recovery words.
function thank(message, isReturning, code) {
  const thanks = document.getElementById("thanks");
  if (!thanks) return;
  thanks.textContent = message || "";
  thanks.hidden = !message;
  document.getElementById("own-code").textContent = code ?? "";
  offerChat(Boolean(message), isReturning);
}

// Offer to tell the members in their chat, since they may not be looking at these pages.
function offerChat(isWaiting, isReturning) {
  const form = document.getElementById("tell");
  if (!form) return;
  form.hidden = !isWaiting;
  const [button, statusLine] = ["button", "[role=status]"].map((selector) => form.querySelector(selector));
  form.onsubmit = (event) => {
    event.preventDefault();
    chat(null, { ...form.dataset, ...(isReturning && { title: form.dataset.returns }) }).then((result) => (statusLine.textContent = result.told));
  };
  button.disabled = false;
}

// Wait until this phone is admitted, then go to the home page. Try to sign in at growing intervals from two seconds,
// and immediately when the page becomes visible again. A revoked phone has nothing to wait for: the hall's refusal is
// returned, so that the page can say what its owner can do.
// explain: is called with a revoked device and the refusal, before the page for visitors appears.
// signal: ends the wait.
export async function wait(device, statusLine, waitingText, explain = null, signal = null) {
  let challenge = findPageChallenge();
  let hasDelivered = false;
  let isApplicant = false;  // no answer is due to a stranger, whose page therefore asks rarely
  const rest = (ms) => (isApplicant ? pauseForAnswer(ms) : pause(ms));
  for (let delayMs = 2000; ; delayMs = Math.min(1.5 * delayMs, 300000)) {
    const refusal = await signIn(device, challenge).then(() => null, (error) => error);
    challenge = null;
    if (signal?.aborted) return;
    if (!refusal) return home();
    if (!NON_MEMBER_RULES.includes(refusal.rule)) {
      await rest(delayMs);
      if (await isGone(device)) return location.reload();  // another window has signed out
      continue;
    }
    isApplicant = refusal.rule === "asked";
    // A member who has left, or who lost this phone, may no longer read them. But another server at this address knows none of us.
    await (refusal.rule === "standing" ? forgetPages() : forgetMembersPages()).catch(() => {});  // the next visit tries again
    import("../copy/copy_requests.js").then(({ deleteRemovedCopies }) => deleteRemovedCopies()).catch(() => {});  // the next visit tries again
    if (!hasDelivered && refusal.rule === "stranger") {
      hasDelivered = true;
      import("../rescue/rescue_requests.js").then(({ deliverAllCopies }) => deliverAllCopies(device)).catch(() => {});  // as above
    }
    thank(isApplicant && refusal.message, refusal.returns, refusal.code);
    if (refusal.rule === "standing") await explain?.(device, refusal);
    show();
    if (refusal.rule === "standing") {
      statusLine.textContent = "";
      return refusal;
    }
    statusLine.textContent = waitingText;
    await rest(delayMs);
    if (signal?.aborted) return;
    if (!(await isGone(device))) continue;
    // Its admission would sign in whoever uses the browser now. The start page asks its owner for her PIN.
    statusLine.textContent = "";
    thank("");
    return location.pathname === "/phone" ? home() : undefined;
  }
}
