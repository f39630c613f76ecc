// The script of every page for members: it runs the forms, keeps the page up to date, and sends queued votes.
import * as commonActs from "./form_actions.js";
import { helped } from "../keys/helped_voters.js";
import { acts, hasActs, importPart, loadParts, loadReplyPart, replyParts } from "../frame/page_parts.js";
import { hasQueuedVotes, refusal, store, unsent } from "../voting/cast_vote.js";
import { send, voteNews } from "../voting/vote_queue.js";
import { createVoteBoxes, describeUnsent } from "../voting/unsent_votes.js";
import { begin, isKept, recall, refused, remember, setUpChoice } from "../voting/ballot_choice.js";
import * as drafts from "../sending/drafts.js";
import { signDueRemovals } from "../keys/due_removals.js";
import { hasReplaced, revokeReplacedKeys } from "../keys/replaced_keys.js";
import { remembered } from "../keys/revoked_access.js";
import { read, reload, retell, showSent, shut, tell } from "../frame/page_update.js";
import { tellForgetful } from "../frame/storage_warning.js";
import { kept, renewPersistence, withinSeconds } from "../base/browser_storage.js";
import { findEnclosedVote } from "../base/enclosure.js";
import { listen, renew, stay } from "../frame/live_update.js";
import { personText } from "../base/ids.js";
import { busy, once } from "../frame/form_submit.js";
import * as off from "../sending/offline.js";
import { listQueued, outboxNews } from "../sending/outbox.js";
import { press, Queued } from "../sending/presses.js";
import { isGone, people, watch } from "../base/shared_computer.js";
import { findIdleKey, notePage } from "../keys/idle_lock.js";
import { tryEndHallSession } from "../keys/session_end.js";
import { Away, call, inWords, place, voice } from "../sending/submit_operation.js";
import { isSilenced, notice, offers, rings, tells } from "../frame/notifications.js";
import { listCopiedCouncils } from "../copy/copy_store.js";
import { holdAll } from "../frame/moved_buttons.js";
import { isFromYesterday } from "../frame/page_day.js";
import { Unseen } from "../deciding/seen_terms.js";
import { arrived } from "../joining/cookie_check.js";
import "../deciding/decisions.js";
import { withReceipt } from "../deciding/receipts.js";
import "../frame/growing_fields.js";
import "../frame/chat.js";
import "../frame/new_dialog.js";
import { showLoadWarning } from "../frame/page_loaded.js";

arrived();
off.age();
Object.assign(acts, commonActs);
const { path, away, sits } = document.body.dataset;
const council = path.split("/")[2];
// The page takes no presses until it shows what this phone has stored (input_lock.js). No step before that may wait for
// the hall without a limit.
if ("starting" in document.documentElement.dataset) document.documentElement.dataset.starting = "held";
const unlockInput = () => document.dispatchEvent(new Event("started"));
// Parts react to typing, so they come before drafts and buttons. But a ballot needs none, and no page waits for ever.
const partsLoaded = loadParts(document), PART_SECONDS = 10;
if (!document.querySelector("form[data-act=vote]")) await withinSeconds(PART_SECONDS, partsLoaded).catch(() => {});  // the page says that a part is missing
// A delegate who represents another council in this one signs with a separate key.
const [owner, delegateKey] = await Promise.all([kept("device"), sits !== undefined && kept(`above ${council}`)]).catch((error) => {
  unlockInput();  // the buttons that sign stay disabled, and page_loaded.js says why
  throw error;
});
const device = delegateKey || owner;
// The worker ends the session of someone who has `left`, unless its storage fails.
const hasSessionEnded = async () => (!owner && (await people()).length) || (!("off" in document.body.dataset) && kept("left"));
if (await hasSessionEnded().catch(reportError)) {
  await signOut();
  await new Promise(() => {});  // this page stays locked until the next one replaces it
}
// The context of an action: who signs, where, and the function that publishes an operation.
const { publish, say, done } = voice(device, council);
const context = { path, council, device, publish, say };
const findTask = async (script, name) => acts[name] ?? (await importPart(script).catch(() => Promise.reject(new Away())))[name];
const sender = { context, owner, findTask, showWaiting };
const draftsRestored = owner && drafts.begin(owner, listQueued(owner).catch(() => [])).catch(() => {});  // a phone may refuse to store anything

// After a failure, a voter's PIN stays for another attempt, but not for another answer.
const failedForms = new WeakSet();
function clearStalePin({ target }) {
  const form = target.closest("form[data-voter]");
  if (!form?.elements.figures || target.name === "figures") return;
  if (failedForms.delete(form)) form.elements.figures.value = "";
}
for (const type of ["input", "ordered"]) document.addEventListener(type, clearStalePin, true);

// Open a closed section before the browser shows an error in it.
document.addEventListener("invalid", ({ target }) => {
  for (let fold = target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
}, true);

// On an iPhone's home screen, the first press on a file loads the part that shares files, which takes all later ones.
if (navigator.standalone) addEventListener("click", async (event) => {
  const link = event.target.closest('a[download], a[href*="/contents/"]');
  if (!link || event.defaultPrevented || replyParts.shared_files) return;
  event.preventDefault();
  if (await loadReplyPart("shared_files")) link.click();
  else showLoadWarning();
});

// Without its part, a form would keep ticks that exclude each other. Say what is missing, and ask for it again.
document.addEventListener("click", (event) => {
  const form = event.target.matches("[type=checkbox], [type=radio]") && event.target.closest("form[data-act]");
  if (!form || hasActs(form)) return;
  event.preventDefault();
  showLoadWarning();
  loadParts(document);
}, true);

document.addEventListener("submit", async (event) => {
  const form = event.target.closest("form[data-act]");
  if (!form) return;
  event.preventDefault();
  const [button, statusLine] = [event.submitter ?? form.querySelector("button:not([type])"), form.querySelector("[role=status]:not(.gone-from-sight)")];
  const staleForms = replyParts.stale_forms;  // no form is stale before the first update, which waits for this part
  if (form.getAttribute("aria-busy") === "true" || staleForms?.isAsking(form)) return;
  if (isFromYesterday(form)) return askAfterMidnight(form, statusLine);
  if (staleForms?.isStale(form, button)) {
    staleForms.askAgain(form);
    return renew();  // new elements lack what only this phone knows
  }
  const partId = form.closest("[data-live]")?.id;
  stay(form.closest("[data-item]")?.dataset.item);
  const result = await once(form, button, async () => {
    // Someone else may have signed in from another window. This page still has the previous key.
    if (await isGone(owner)) return { go: location.pathname + location.search };
    read();
    statusLine.textContent = "";
    try {
      if (!hasActs(form)) await loadParts(document);
      if (!hasActs(form)) throw new Away();
      const outcome = (await press(sender, form, (pressed) => withReceipt(() => acts[form.dataset.act](pressed, form.dataset, new FormData(form), form, button)))) ?? {};
      done();
      if (!outcome.stay) await drafts.deleteDraft(owner, form);
      if (!outcome.go) await showResult(form, outcome);
      return outcome;
    } catch (error) {
      if (error instanceof Queued) {
        done();
        await drafts.deleteDraft(owner, form);
        return { kept: true };
      }
      statusLine.textContent = inWords(form, error);
      failedForms.add(form);
      if (error instanceof Unseen) holdAll();  // the second tap of a double tap must not confirm it
      return { wrong: true };
    }
  });
  if (!result) return;
  if (result.kept) {
    form.reset();
    await showWaiting();
    (form.closest(".discussion > .dock")?.previousElementSibling ?? document.querySelector("#main > .unsent"))?.scrollIntoView({ block: "nearest" });
    return deliver().then(() => renew()).catch(() => {});  // the connection may only have been interrupted for a moment
  }
  if (result.go) {
    // If people go back to a page, browsers fill in what was typed there, and it would be posted twice. Fields that
    // only chose the next page keep their contents.
    const wasPosted = result.go.split("?")[0] !== location.pathname;
    // Keep this page busy until the next one is loaded. Otherwise, on a slow connection, it would update itself and
    // overtake that.
    const end = busy(form, button);
    addEventListener("pagehide", () => {
      end();
      if (wasPosted) form.reset();
    }, { once: true });
    return location.assign(result.go);
  }
  if (result.wrong) await renew();
  if (result.told) tell(form, result.told, partId);
  else if (form.dataset.done && !result.wrong) tell(form, form.dataset.done, partId);
});

// A phone that slept or had no connection has missed the update at midnight.
async function askAfterMidnight(form, statusLine) {
  statusLine.textContent = document.body.dataset.sending;
  const hasAnswer = await renew();
  statusLine.textContent = hasAnswer ? "" : away;
  if (hasAnswer) replyParts.stale_forms.askAgain(form, true);
}

const listWarnings = () => [...document.querySelectorAll("[data-warning]")];

// Update the page after a press. Until then, the button stays busy, since people would press it again.
async function showResult(form, { stay }) {
  if (!stay) {
    form.reset();
    shut(form);
  }
  const known = listWarnings().map(({ id }) => id);
  await showSent(form, renew);
  // A warning about this press can be far from its form.
  const warning = listWarnings().find(({ id }) => !known.includes(id));
  warning?.focus();
  warning?.scrollIntoView({ block: "center" });
}

async function showWaiting() {
  for (const element of document.querySelectorAll("[data-voted]")) {
    const vote = device && await unsent(device, element.dataset.voted);
    element.hidden = !vote;
    if (vote) element.textContent = describeUnsent(vote);
  }
  await off.show(owner, () => showWaiting().then(sendOutbox), owner ? await createVoteBoxes(owner, device) : []);
}
// Nothing waits for this, since an upload can take minutes.

// A restored hall may list people who were removed since. This phone's copy tells it so, and has to come before any
// text. The hall also takes no copy once something was signed again. A copy that fails must not hold up the rest.
const COPY_SECONDS = 60;
async function offerCopyFirst() {
  if (!document.body.dataset.delivery?.startsWith("resumed ")) return;
  await withinSeconds(COPY_SECONDS, importPart("copy_page").then(({ offerCopy }) => offerCopy())).catch(() => {});
}
const startOutbox = owner ? off.createDelivery(sender, () => Promise.allSettled([showWaiting(), renew()])) : () => {};
const sendOutbox = () => offerCopyFirst().then(startOutbox);
// Another tab may be closed before it has sent its items, so this one waits to take over.
outboxNews.onmessage = () => showWaiting().then(sendOutbox, sendOutbox);

// Send queued votes first, so that the draft of the next vote follows them.
async function deliver() {
  const outcomes = await send();
  sendOutbox();
  await showOutcomes(Object.values(outcomes).some(({ state }) => state !== "waiting"));
}
voteNews.addEventListener("queued", showWaiting);
voteNews.addEventListener("settled", () => showOutcomes(true));

// hasChanged: whether a vote has left the queue.
async function showOutcomes(hasChanged) {
  for (const form of document.querySelectorAll("form[data-shape]")) {
    const message = device && await refusal(device, form.dataset.ballot);
    if (message) refused(form, message);
    // If the page still shows a vote as queued although it has been sent, load the ballot's page, which shows its
    // state.
    else if (isKept() && !(await unsent(device, form.dataset.ballot))) return reload(`${path}/b/${form.dataset.ballot}`);
  }
  if (hasChanged) await showWaiting().then(() => renew());
}

// Forms that could not be prepared because the connection broke. They are enabled when it is back.
const unready = new Set();
let removalsSigned = Promise.resolve();
async function prepare(form, enclosed) {
  const statusLine = form.querySelector("[role=status].wrong");
  unready.delete(form);
  try {
    await begin(context, form, enclosed);
    if (statusLine.textContent === away) statusLine.textContent = "";
  } catch (error) {
    statusLine.textContent = inWords(form, error);
    if (error instanceof Away) unready.add(form);
  }
}

// Catch up after reconnecting. The stream calls this too, since the hall can return without an `online` event.
async function onConnect() {
  for (const name of ["stale_forms", "receipt_words"]) loadReplyPart(name);  // now, since an upgrade of the hall removes them
  if (document.body.dataset.events) loadReplyPart("previews");
  await deliver();
  for (const form of [...unready]) await prepare(form);
  await endOldAccess();
  if ("off" in document.body.dataset) await renew();
}
// Any update shows that the hall is back, which the stream may notice much later.
document.addEventListener("renewed", () => {
  if (!("off" in document.body.dataset)) return;
  delete document.body.dataset.off;
  runStep(deliver);
});

// Deadlines are in the hall's time, so show it if this phone's time zone or clock differs.
function showHallTime() {
  const hours = document.getElementById("hours");
  const clockSkew = Math.abs(Date.now() - Number(hours.dataset.now));  // ms; a page may take a while to arrive
  hours.hidden = Number(hours.dataset.east) === -new Date().getTimezoneOffset() && clockSkew < 300000;
}
async function offerNotices() {
  for (const element of document.querySelectorAll("[data-notices]")) element.hidden = !(await offers());
}
// Run each `data-begins` once, as soon as its part is here.
const unbegun = new Set(document.querySelectorAll("[data-begins]"));
function beginElements() {
  for (const element of unbegun) if (acts[element.dataset.begins] && unbegun.delete(element)) acts[element.dataset.begins](context, element);
}
document.addEventListener("part", beginElements);

// A step that fails is reported, and stops neither the others nor the page.
const runStep = (step) => Promise.resolve().then(step).catch((error) => reportError(error));
const ballots = [...document.querySelectorAll("form[data-shape]")];
const [hadQueuedVotes, showsNotices] = await Promise.all([
  hasQueuedVotes, tells, showHallTime, tellForgetful, offerNotices, beginElements,
  () => Promise.resolve(draftsRestored).then(fillLocalState),
  ...ballots.map((form) => () => setUpChoice(form)),
].map(runStep));
unlockInput();
listen(council, onConnect, showsNotices && (() => notice(path, document.querySelector(".top .home").textContent.trim())));
retell();
document.addEventListener("renewed", () => fillLocalState().then(remindOfPapers).then(resendLostData).catch(() => {}));

// The next user must not see the previous user's page, even by reopening it.
async function signOut() {
  document.body.style.display = "none";  // the hall may be slow
  const idleKey = await findIdleKey();
  if (idleKey) notePage(idleKey);
  await tryEndHallSession();
  location.replace(idleKey ? "/open" : "/");  // the first page of a public council asks for no PIN
}
// If the next user has signed in already, the session is hers.
async function leavePage() {
  if (await kept("device")) location.replace("/");
  else await signOut();
}
if (owner) {
  watch(owner, leavePage);
  off.watchOver().then(() => owner.until || rings(path)).catch(() => {});  // if this fails, it is tried again on a later visit
  renewPersistence();
}
addEventListener("online", onConnect);
// A ballot only waits for queued votes, after which the draft in its page is out of date.
const delivered = deliver();
if (hadQueuedVotes) await delivered;
for (const form of ballots) await prepare(form, hadQueuedVotes ? null : findEnclosedVote());
await delivered;

// The hall does not know what only this browser stores, so fill it in again after each update of the page.
async function fillLocalState() {
  for (const element of document.querySelectorAll("[data-own]")) await recall(element);
  for (const element of document.querySelectorAll("[hidden][data-picked]")) await remember(element);
  for (const element of document.querySelectorAll("[data-unwritten]")) element.hidden = !(await kept("words"));
  for (const element of document.querySelectorAll("[data-unkept]")) element.hidden = Boolean(await kept("words"));
  for (const element of document.querySelectorAll("[data-silenced]")) element.hidden = !(await isSilenced());
  for (const element of document.querySelectorAll("[data-replaced]")) if (owner && (await hasReplaced(owner, element.dataset.key))) element.textContent = element.dataset.replaced;
  document.documentElement.classList.toggle("offers-bell", !(await kept("bell declined")));
  for (const element of document.querySelectorAll("[data-speaks]")) element.hidden = !device || personText(device.publicKey) === element.dataset.speaks;
  await showWaiting();
}
async function endOldAccess() {
  if (!owner) return;
  // The page and its connection start together, and must not both sign. After a failure, the next of them tries again.
  removalsSigned = removalsSigned.then(() => signDueRemovals(context)).then(() => revokeReplacedKeys(context)).catch(() => {});
  await removalsSigned;
}
async function remindOfPapers() {
  for (const element of document.querySelectorAll("[data-papers]")) {
    if ((await helped(council)).length) await importPart("paper_votes").then(({ remind }) => remind(context, element)).catch(() => {});  // it needs a connection anyway
  }
}
// Resend what a hall that was restored from a backup has lost and this phone still has. This can also happen while the
// page is open.
async function resendLostData() {
  if (!owner || sits !== undefined) return;
  if (await remembered(context, document.querySelector(".me").dataset.member)) return signOut();
  const { restored } = document.body.dataset, post = (address, data) => call(address, data, "application/cbor");
  if (!restored || owner.until) return;
  await offerCopyFirst();
  const { repeat } = await importPart("repeated_operations");
  if (await repeat(context, restored, post, place)) await renew();
}
await endOldAccess();
await remindOfPapers();
await resendLostData().catch(() => {});  // the next page tries again
for (const { dataset } of document.querySelectorAll("form[data-act=voteHere][data-choice=yes]")) if (device) await store(device, council, dataset.ballot);
// Once this phone has a copy, a page cannot end its checks.
async function startChecks() {
  if (document.body.dataset.copy || (await listCopiedCouncils()).includes(location.pathname.split("/")[2])) await (await importPart("copy_page")).keepCopy();
}
// Without a connection, the script may be missing. The next page tries again.
if (owner && !owner.until) startChecks().catch(() => {});
if (owner && (await helped(council)).length) importPart("paper_votes").then(({ tidyLetters }) => tidyLetters(context)).catch(() => {});
