import { begun, exchange, exchangeRows, isPressed, reload } from "./page_update.js";
import { kept } from "../base/browser_storage.js";
import { change, still } from "./moved_buttons.js";
import { loadParts, loadReplyPart, replyParts } from "./page_parts.js";
import { timeOf } from "./served_copies.js";
import { Away, signIn } from "../sending/submit_operation.js";
import { sendUnlessStalled, SILENCE_SECONDS, watchSilence } from "../sending/stalled_requests.js";

// The items answered since this page was opened. The home page keeps them in place and shows the answer.
const answered = new Set();
export const stay = (item) => item && answered.add(item);

const PAGE_SECONDS = 30;  // a button stays busy until its page is updated
// Replace the stream of `listen` after a silence. It has probably died too, and a new one brings the page up to date.
let reconnect = () => {};

// Fetch a page and return the finished request, or throw `Away`. A response of type "document" needs no innerHTML, so
// Trusted Types need no exception.
export async function load(address) {
  const request = new XMLHttpRequest();
  let wasStopped = false;  // by the browser's Stop, or for another page
  request.responseType = "document";
  request.onabort = () => (wasStopped = true);
  request.open("GET", address);
  request.setRequestHeader("clock", String(Date.now()));
  if (answered.size) request.setRequestHeader("answered", [...answered].join(" "));
  // A page names the versions that it shows, so that no one agrees to a text that slipped in.
  const reads = address === location.href && [...document.querySelectorAll("[data-reads]")].map(({ dataset }) => dataset.reads).join(" ");
  if (reads) request.setRequestHeader("reads", reads);
  // This keeps the line "New for you" in its place. Comments that the page will not show yet stay unread.
  const discussion = document.querySelector("[data-reading]");
  if (discussion) request.setRequestHeader("reading", discussion.dataset.reading + (document.hidden ? ",paused" : ""));
  if (await sendUnlessStalled(request, undefined, PAGE_SECONDS)) {
    reconnect();
    throw new Away();
  }
  if (!request.status || request.status >= 500) throw Object.assign(new Away(), { wasStopped });
  return request;
}

// Sign in, if this browser can. Return the hall's reply, or false if its key belongs to no member here.
async function trySignIn() {
  const device = await kept("device");
  if (!device) return false;
  return signIn(device).catch((error) => {
    if (error instanceof Away || error.status !== 403) throw error;
    // Nothing on this page can be sent any more, even if a form is begun. The sign-in page says why.
    if (error.rule === "standing") reload("/open?removed");
    return false;
  });
}

// Fetch the current version of a page, or return null if this browser cannot get it. The event stream can outlive the
// session, so sign in again silently if needed.
async function fetchPage(address) {
  const { status, response, responseURL } = await load(address);
  if (new URL(responseURL).pathname !== new URL(address).pathname) return null;  // it now leads to another page
  const page = status === 403 && (await trySignIn()) ? (await load(address)).response : response;
  return page?.body.dataset.moment ? page : null;  // without a moment it is a different page, such as the one that replaces the wall after a meeting
}

// Buttons are disabled until the script is loaded: an early tap would submit the form itself, and lose the text.
export function ready(page) {
  for (const button of page.querySelectorAll("form[data-act]:not([data-shape]) button[disabled]")) button.disabled = false;
}

// The stage of a page, such as a vote that is over. If it changes, the whole page is replaced.
const stageOf = (page) => page.querySelector("[data-stage]")?.dataset.stage;

// Someone else may have signed in from another window of this browser. The name alone can change if another member with
// the same name joins.
const memberOf = (page) => page.querySelector(".me")?.dataset.member;

export const scriptOf = (page) => page.querySelector("script[src]").getAttribute("src");

// The ids of a page's live parts. They change when a whole part appears or disappears, such as the list of applicants.
// The whole page is then replaced, unless a form is being filled in or it has a ballot.
const partIds = (page) => [...page.querySelectorAll("[data-live]")].map(({ id }) => id).join();
function needsFullUpdate(main, next) {
  return partIds(main) !== partIds(next) && !begun(main) && !main.querySelector("form[data-shape]");
}

// The page no longer exists, or its reader is no longer a member. The page that replaces it says so.
function reloadIfIdle() {
  if (!begun(document.getElementById("main"))) reload();
}

// Identifies the state of the hall that this page shows.
let { moment } = document.body.dataset;
// The hall's time of the last update. It is kept here, since previews.js may arrive after that update.
let updatedAt = 0;
export const isBeforeUpdate = (time) => time < updatedAt;

// Return whether the update to `latest` has to wait for stale_forms.js. Without that part, new words could appear around
// a form that still signs the old ones.
const lacksFormCheck = (latest) => !replyParts.stale_forms && [document, latest].some((page) => page?.querySelector("form[data-act]"));

// Replace the parts that `latest` has too, except those in which something is begun.
export function exchangeParts(latest) {
  for (const part of document.querySelectorAll("[data-live]")) {
    const next = latest.getElementById(part.id);
    if (next && "rows" in part.dataset) exchangeRows(part, next);
    else if (next && !begun(part)) exchange(part, next);
  }
  replyParts.stale_forms?.renewIdleForms();
}

// Replace the parts marked `data-live` with those of `latest`, a result of `fetchPage`.
async function updatePage(latest) {
  const [hasAllActs] = await Promise.all([latest && loadParts(latest), lacksFormCheck(latest) && loadReplyPart("stale_forms")]);
  const canCompare = !lacksFormCheck(latest);
  // A hall with a newer version of the program no longer has the parts of this script.
  if (latest && !(canCompare && hasAllActs) && scriptOf(latest) !== scriptOf(document)) return reloadIfIdle();
  if (!canCompare && latest) return;
  if (!canCompare) return reloadIfIdle();
  const staleForms = replyParts.stale_forms;
  await still();
  // The result of a press must not appear before its form is emptied, or what people type next would be lost. The
  // press updates the page when it ends.
  if (isPressed(document)) return;
  if (!latest) {
    staleForms?.noteNewest(null);
    return reloadIfIdle();
  }
  ({ moment } = latest.body.dataset);
  updatedAt = timeOf(latest.body);
  replyParts.previews?.addPreviews(latest);
  if (memberOf(latest) !== memberOf(document)) return reload();
  if ("off" in document.body.dataset && scriptOf(latest) !== scriptOf(document)) return reload();  // the hall has a newer version of the program
  if (stageOf(latest) && stageOf(document) && stageOf(latest) !== stageOf(document)) return reload();
  ready(latest);
  staleForms?.noteNewest(latest);
  const [main, nextMain] = [document, latest].map((page) => page.getElementById("main"));
  document.dispatchEvent(new Event("renewing"));
  change(() => {
    if (needsFullUpdate(main, nextMain)) exchange(main, nextMain);  // the bar is outside it
    exchangeParts(latest);
  });
  for (const name of ["night", "out", "restored"]) document.body.dataset[name] = latest.body.dataset[name];
  document.body.dataset.delivery = latest.body.dataset.delivery ?? "";
  document.dispatchEvent(new CustomEvent("renewed", { detail: latest }));
}

// Update the page one request at a time, and once more if something changed meanwhile. Otherwise, an older response
// that arrives late would replace a newer one. Resolve to whether the hall answered, and stale_forms.js is here if needed.
// If not, the page stays as it is until the stream reports a change or connects again.
// changed: the moment that the hall announced. Submitting a form also updates the page, so it may be shown already.
let running = null;
let wanted = null;
export async function renew(changed = "any") {
  if (changed === moment) return running ?? true;
  if (wanted !== "any") wanted = changed;
  return (running ??= updateWhileWanted());
}

async function updateWhileWanted() {
  let hasAnswer;
  try {
    do {
      wanted = null;
      const [answer] = await Promise.allSettled([fetchPage(location.href)]);
      hasAnswer = answer.status === "fulfilled";
      if (hasAnswer) await updatePage(answer.value);
      if (lacksFormCheck(answer.value)) hasAnswer = false;
    } while (wanted && wanted !== moment);
  } finally {
    running = wanted = null;
  }
  return hasAnswer;
}

// Tellers confirm a vote within a tenth of a second, but in a full room this page's turn to reload comes much later. So it
// looks a few times by itself whenever it begins to show another unconfirmed vote.
const RECEIPT_PAUSES_MS = [250, 500, 1500];
let unconfirmed = 0;
async function lookForReceipt() {
  const before = unconfirmed;
  unconfirmed = document.querySelectorAll(".fate[data-fate=sent]").length;
  if (unconfirmed <= before) return;
  for (const pause of RECEIPT_PAUSES_MS) {
    await new Promise((resolve) => setTimeout(resolve, pause));
    if (!unconfirmed || document.hidden) return;
    await (running ?? renew());
  }
}

// Go to what a pressed notification announces (worker.js). A page that was hidden has to fetch it first.
async function showAnnounced({ data: { fragment } }) {
  if (!fragment) return;
  if (!document.getElementById(fragment.slice(1))) await renew();
  location.replace(fragment);
}

// Listen for changes. The stream is closed while the page is hidden, to save connections and battery. If there are
// notifications to show, one hidden tab keeps listening: over HTTP/1.1, all tabs share six connections to a host.
// A browser does not retry a stream that was refused, as happens after 12 hours or a restart of the node, so this signs
// in and reconnects.
// onConnect: called each time the hall is reached.
// notice: called for changes while the page is hidden, unless it is false.
export function listen(council, onConnect, notice = false) {
  let stream = null;
  // On the first connection, the page is only fetched again if the hall's state has changed since it was loaded.
  let isFirst = true;
  // Whether the stream broke since the last update. A restart does that to a whole room, so the page asks for a turn.
  let isBehind = false;
  let hasSignedIn = false;  // since the stream last worked
  // The moment of the last change while the page was hidden. It is fetched when the page becomes visible.
  let missed = null;
  const onChange = async (moment = "any") => {
    if (!document.hidden) return renew(moment);
    missed = moment;
    if (notice) await notice().catch(() => {});  // the next change tries again
  };
  let [releaseLock, holdsLock] = [null, false];
  const disconnect = () => {
    stream?.close();
    stream = null;
  };
  reconnect = () => {
    if (!stream) return;
    isBehind = true;
    disconnect();
    connect();
  };
  const silence = watchSilence(SILENCE_SECONDS, reconnect);  // the hall sends an event every ten seconds
  const endTurn = () => {
    releaseLock?.();
    [releaseLock, holdsLock] = [null, false];
  };
  // Hidden tabs take turns at listening. Each holds the lock until it becomes visible, or is frozen or closed.
  const listenWhileHidden = async () => {
    endTurn();
    if (!notice || !navigator.locks) return disconnect();
    const controller = new AbortController();
    const turn = new Promise((resolve) => (releaseLock = () => resolve(controller.abort())));
    const onLock = (lock) => {
      if (controller.signal.aborted) return null;
      if (!lock) return disconnect();
      holdsLock = true;
      connect();
      return turn;
    };
    const name = `told ${council}`;
    await navigator.locks.request(name, { ifAvailable: true }, onLock);
    if (!controller.signal.aborted) await navigator.locks.request(name, { signal: controller.signal }, onLock).catch(() => {});  // aborted if the tab becomes visible before its turn
  };
  // Return whether a refused stream is worth another try. Signing in costs the hall much less than a page. If that does
  // not help, the page decides: its meeting may be over, or its reader may have left.
  const regainAccess = async () => {
    if (!hasSignedIn) {
      const reply = await trySignIn();
      hasSignedIn = true;
      if (reply.councils?.includes(council)) return true;
    }
    return Boolean(await fetchPage(location.href));
  };
  const connect = () => {
    if ((document.hidden && !holdsLock) || stream) return;
    const address = new URL(document.body.dataset.events ?? `/c/${council}/events`, location.href);  // a ballot, an assembly and a meeting have their own
    const asksForTurn = isBehind;
    if (asksForTurn) address.searchParams.set("behind", "true");
    stream = new EventSource(address);
    silence.restart();
    for (const name of ["changed", "alive", "preview"]) stream.addEventListener(name, silence.restart);
    stream.addEventListener("preview", async ({ data }) => (await loadReplyPart("previews")) && replyParts.previews.showPreview(data));
    stream.addEventListener("ready", ({ data }) => {
      hasSignedIn = false;
      if (isBehind && !asksForTurn) {  // the browser has reconnected by itself
        disconnect();
        return connect();
      }
      const changed = isFirst ? JSON.parse(data).moment : "any";
      const update = () => asksForTurn || onChange(changed);
      isFirst = false;
      onConnect().then(update, update);
    });
    stream.addEventListener("changed", ({ data }) => {
      onChange(isBehind ? "any" : JSON.parse(data).moment);
      isBehind = false;
    });
    stream.addEventListener("error", async () => {
      isBehind = true;
      if (stream?.readyState !== EventSource.CLOSED) return;
      stream = null;
      await new Promise((resolve) => setTimeout(resolve, 5000));
      if (await regainAccess().catch(() => true)) connect();
      else reloadIfIdle();
    });
  };
  document.addEventListener("renewed", lookForReceipt);
  lookForReceipt();
  // After midnight, "tomorrow" is another day, even if nothing else has changed.
  let midnightTimer;
  const scheduleMidnight = () => {
    clearTimeout(midnightTimer);
    const onMidnight = () => (document.hidden ? (missed = "any") : renew());
    midnightTimer = setTimeout(onMidnight, Number(document.body.dataset.night) + 1000);
  };
  document.addEventListener("renewed", scheduleMidnight);
  scheduleMidnight();
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) listenWhileHidden();
    else {
      endTurn();
      if (missed) renew(missed);
      missed = null;
      connect();
    }
  });
  document.addEventListener("freeze", () => {
    endTurn();
    disconnect();
  });
  document.addEventListener("resume", () => (document.hidden ? listenWhileHidden() : connect()));
  navigator.serviceWorker?.addEventListener("message", showAnnounced);
  ready(document);
  if (document.hidden) listenWhileHidden();
  else connect();
}
