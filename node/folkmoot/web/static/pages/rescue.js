// The page on which a member helps to bring the council back from the phones' copies (rescue_client.js), at this address
// or at another server. The service worker shows it while this server is gone.
import { forget, keep, kept } from "../base/browser_storage.js";
import { openCopy } from "../copy/copy_requests.js";
import { listCopiedCouncils } from "../copy/copy_store.js";
import { chat } from "../frame/chat.js";
import { leaveFor, once } from "../frame/form_submit.js";
import { hex, parseOperation } from "../base/ids.js";
import { gettext, ngettext } from "../base/phone_words.js";
import { offerPinForm } from "../keys/pin_form.js";
import { unlockForRescue } from "../keys/pin_lock.js";
import { people, watch } from "../base/shared_computer.js";
import { insist } from "../proofs/proof_signatures.js";
import { WEEK_MS, findText } from "../rescue/rescue_client.js";
import { readLink, readPasted, signLink } from "../rescue/rescue_link.js";
import { findOpenSignature, handOver, isOldServerBack, listBelongings, offerReplacement, requestRoom, withinTime } from "../rescue/rescue_move.js";
import { openRescue } from "../rescue/rescue_requests.js";
import { Away, signIn } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const POLL_MS = 5000;
const byId = (id) => document.getElementById(id), language = document.documentElement.lang;
const [statusLine, problemLine] = [byId("rescue-state"), byId("rescue-problem")];
const format = (text, values = {}) => text.replace(/\{(\w+)\}/g, (_, name) => values[name].toLocaleString(language));
const formatTime = (time) => new Date(time).toLocaleString(language, { dateStyle: "medium", timeStyle: "short" });
const getHost = (origin) => new URL(origin).host;
const say = (name, values) => (statusLine.textContent = name ? format(statusLine.dataset[name], values) : "");
const showOnly = (...ids) => document.querySelectorAll("[data-step]").forEach((element) => (element.hidden = !ids.includes(element.id)));
const link = new URLSearchParams(location.hash.slice(1)), device = await kept("device");
if (device) watch(device, () => location.reload());  // the next user must not sign with it, or take it to another server
// The copy of someone who has signed out needs her PIN.
const lockedKeys = await people(), lockedCopies = new Map();
for (const id of lockedKeys.length ? await listCopiedCouncils() : []) {
  const state = await openCopy(id).getState();
  const key = lockedKeys.find(({ publicKey }) => hex(publicKey) === state.device);
  if (key) lockedCopies.set(id, key);
}
const councils = device ? (await listCopiedCouncils()).filter((id) => lockedCopies.get(id)?.name === device.shut) : [];
let [council] = councils, rescue, timer;
let target = null;  // the other server: {origin, sender}, {origin, start} or {origin, secret}
let shared = `${location.origin}/rescue`, belongings;

function showProblem(error) {
  const name = error instanceof Away ? "away" : String(error?.message).replace(/^(rescue|host)-/, "");
  const text = problemLine.getAttribute(`data-${name.replace(/[^a-z]/g, "")}`) ?? problemLine.dataset.failed;
  problemLine.textContent = format(text, { until: formatTime(error?.until) });
  problemLine.hidden = false;
  say(null);
}

// Steps run in turn, so that a press never signs a record that arrived after its owner read the page.
let queue = Promise.resolve();
function run(step) {
  clearTimeout(timer);
  return (queue = queue.then(async () => {
    problemLine.hidden = true;
    await step();
  }).catch((error) => {
    showProblem(error);
    if (error?.message === "rescue-back") showOnly("rescue-home");
    else showOnly("rescue-retry", council && "rescue-paste");
  }));
}

function onSubmit(id, step) {
  const form = byId(id), button = form.querySelector("button");
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    once(form, button, () => step(form));
  });
  button.disabled = false;
}

async function show(state) {
  if (state.stage === "restored" || state.stage === "here") return finish(state.stage);
  if (state.stage === "moved") return prepareMove();
  if (state.stage === "outdated" && !state.hasSigned) {
    say("late", { host: getHost(rescue.server.origin) });
    byId("rescue-newest").hidden = true;
    return showOnly("rescue-agree");
  }
  if (state.stage !== "signing") throw new Error(state.stage);
  const titles = await Promise.all(state.lapsing.map((id) => findText(rescue.copy, id, "title")));
  const list = byId("rescue-votes");
  list.replaceChildren(...titles.map((title) => Object.assign(document.createElement("li"), { dir: "auto", textContent: title ?? list.dataset.untitled })));
  const newest = byId("rescue-newest"), { time, title } = state.newest ?? {};
  newest.textContent = format(newest.dataset[title ? "titled" : state.newest ? "dated" : "none"], { title, when: formatTime(time) }) + ` ${newest.dataset.wait}`;
  newest.hidden = false;
  say(state.hasSigned ? "agreed" : target ? "askedThere" : "asked", { ...state, until: formatTime(state.until), host: getHost(rescue.server.origin) });
  byId("rescue-again").textContent = explainRepetition(state);
  showOnly(state.again && "rescue-again", titles.length && "rescue-lapsing", state.hasSigned ? "rescue-share" : "rescue-agree");
  // While the button is there, the page stays as its reader has seen it.
  if (state.hasSigned) timer = setTimeout(() => run(poll), POLL_MS);
}

function explainRepetition({ again, isAskedAgain, hasBroughtNewer }) {
  const cause = hasBroughtNewer ? gettext("Your phone brought a newer decision.") : gettext("Another phone brought a newer decision.");
  if (isAskedAgain) return `${cause} ${gettext("Your earlier agreement did not include it, so please agree again.")}`;
  return `${cause} ${ngettext("%(num)s person has to agree again. Tell them.", "%(num)s people have to agree again. Tell them.", again)}`;
}

// A lost connection is no reason to stop waiting.
const poll = () => rescue.refresh().then(show, (error) => {
  if (!(error instanceof Away)) throw error;
  timer = setTimeout(() => run(poll), POLL_MS);
});

async function finish(stage) {
  showOnly();
  if (stage === "restored") say("texts");
  await rescue.supplyAttachments();
  await signIn(device);
  await leaveFor(`/c/${council}`);
}

async function prepareMove() {
  showOnly();
  say("texts");
  await keep("moved", { origin: target.origin, replacement: rescue.replacement });
  offerReplacement().catch(() => {});  // the old server is usually gone; each later visit tries again
  // The copy moves too, so what a full host refuses now is offered again from the new address.
  await rescue.supplyAttachments().catch((error) => /^host-/.test(error.message) || Promise.reject(error));
  belongings = await listBelongings(council);
  say("moved", { host: getHost(target.origin) });
  byId("rescue-setup").href = `${target.origin}/phone`;
  byId("rescue-words").hidden = !(await kept("words"));
  showOnly("rescue-move");
}

function showNewAddress(origin) {
  say("gone", { host: getHost(origin) });
  byId("rescue-there").querySelector("a").href = origin;
  showOnly("rescue-there");
}

async function showCopy() {
  const copy = openCopy(council), [founding] = await copy.findOperations([hex(parseOperation(council))]), element = byId("rescue-copy");
  element.textContent = format(element.dataset.words, { name: founding.body.charter.name, when: formatTime((await copy.getState()).updated) });
}

// Ask before this phone contacts another server at all.
async function propose(proposed) {
  const isMembers = "fields" in proposed, copy = openCopy(council);
  target = isMembers ? await readLink(copy, proposed.fields, location.origin, Date.now()) : proposed;
  if (target.start) insist(await copy.hasAllDecisions(), "rescue-partial");
  const name = isMembers && (await findText(copy, target.sender, "name"));
  say(name ? "suggests" : isMembers ? "someone" : "chosen", { name, host: getHost(target.origin) });
  showOnly("rescue-confirm", !isMembers && "rescue-paste");
}

async function connect() {
  showOnly();
  say("sending");
  const isBack = () => isOldServerBack(council, device);
  if (target.start) {
    insist(!(await isBack()), "rescue-back");
    target = { origin: await requestRoom(council, target) };
  }
  const { origin, secret } = target;
  await keep(`rescue to ${council}`, { origin, secret, at: Date.now() });
  shared = await signLink(device, council, location.origin, origin, Date.now());
  rescue = openRescue(council, device, { origin, secret, isOldServerBack: isBack });
  await show(await rescue.deliver());
}

// Return the state of a rescue at this address, or null if there is none. Of several councils, it is for one.
async function deliverHere() {
  for (const candidate of councils) {
    rescue = openRescue(candidate, device, { secret: link.get("first") ?? "" });
    const state = await withinTime(rescue.greet(), null).then((stage) => (insist(stage || !rescue.hasAnswered, "rescue-busy"), stage && rescue.deliver())).catch((error) => {
      const isAbsent = error.message === "rescue-none" || (!rescue.hasAnswered && (error instanceof Away || error.message === "rescue-false"));
      return isAbsent ? null : Promise.reject(error);
    });
    if (state) return ((council = candidate), state);
  }
  return null;
}

async function begin() {
  showOnly();
  target = null;
  offerReplacement().catch(() => {});  // as above
  const moved = await kept("moved").catch(() => null);
  if (!council) return moved ? showNewAddress(moved.origin) : say(lockedCopies.size ? "locked" : "none");
  if (councils.includes(link.get("council"))) council = link.get("council");
  await showCopy();
  say("looking");
  const signedAt = await findOpenSignature(council), isBack = () => isOldServerBack(council, device);
  if (signedAt && (await isBack())) {
    target = { origin: signedAt };
    rescue = openRescue(council, device, { ...target, isOldServerBack: isBack });
    return show(await rescue.withdraw());
  }
  if (link.has("to")) return propose({ fields: link });
  const state = await deliverHere(), earlier = await kept(`rescue to ${council}`);
  if (state) return showCopy().then(() => show(state));
  if (earlier && (moved?.origin === earlier.origin || Date.now() - earlier.at < WEEK_MS)) return propose({ origin: earlier.origin, secret: earlier.secret });
  await forget(`rescue to ${council}`);
  say("absent");
  showOnly("rescue-retry", "rescue-paste");
}

onSubmit("rescue-agree", () => run(async () => show(await rescue.agree())));
onSubmit("rescue-retry", () => run(begin));
onSubmit("rescue-paste", (form) => run(() => propose(readPasted(form.elements.text.value, location.origin))));
onSubmit("rescue-confirm", () => run(connect));
onSubmit("rescue-share", async (form) => {
  form.querySelector("[role=status]").textContent = (await chat(null, { ...form.dataset, address: shared })).told;
});
// The button stays ready, since the other window may be closed before it has the key.
onSubmit("rescue-move", () => {
  showOnly("rescue-move", "rescue-enrol");
  handOver(target.origin, belongings).then(() => showNewAddress(target.origin), showProblem);
});
onSubmit("rescue-enrol", () => {
  problemLine.hidden = true;
  return rescue.confirmNewPhone().then(() => showNewAddress(target.origin), showProblem);
});
offerPinForm(byId("shared"), council ? [] : [...new Set(lockedCopies.values())], async (name, pin) => {
  await unlockForRescue(name, pin);
  location.reload();
});
addEventListener("hashchange", () => location.reload());
await run(begin);
