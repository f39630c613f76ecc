// Keep this phone's copy up to date while a page is open, and show its state and what the phone has checked.
// Pages load this last, and never wait for it.
import { forget, forgetCopies, keep, kept } from "../base/browser_storage.js";
import { describeCopy, showComparison, showFinding, showLacking, showProblem, showReceipt, showResult } from "../copy/copy_notices.js";
import { deleteRemovedCopies, openCopy } from "../copy/copy_requests.js";
import { postForBytes, readBytes } from "../copy/byte_requests.js";
import { hex, operationText, parseOperation, unhex } from "../base/ids.js";
import { formatEpochCode } from "../proofs/proof_seal.js";
import { findTitle } from "../words/operation_words.js";
import { listUncopied } from "../sending/sent_operations.js";
import { recordsOf } from "../voting/signed_ballots.js";
import { Away } from "../sending/submit_operation.js";
import { checkResult, compareSeen, formatSeen, hasResult, isConfirmed, listFindings } from "../copy/vote_checks.js";

const PAUSE_MS = 2000;  // between updates, since a meeting causes many changes
const CERTIFICATE_MS = 30000, STALE_MS = 86400000;
const PROBLEMS = ["damaged", "large", "full", "newer"];
// Unlike the page's attributes, its address is what the reader asked for.
const [, council, ballotText] = /^\/c\/(\w+)(?:\/b\/(\w+))?/.exec(location.pathname) ?? document.body.dataset.path.split("/").slice(1);
const path = `/c/${council}`, copy = openCopy(council), pageBallot = ballotText && hex(parseOperation(ballotText));
const addressOf = (ballot) => `${path}/b/${operationText(unhex(ballot))}`;
const isStoredPage = () => "off" in document.body.dataset;
let uncopied = [];  // what the server accepted before the last update, and did not send with it
let problem = null;
let isCurrent = false;  // whether the last update has reached the server
let isBehind = false;  // whether the page has changed since that update began

const loadSent = (ballot, device) => kept(`cast ${operationText(unhex(ballot))} ${device}`);
// Return the certificate of a ballot, or null if the server does not send it.
const certificates = new Map();
async function loadCertificate(ballot) {
  const address = `${addressOf(ballot)}/proof`, options = { priority: "low", signal: AbortSignal.timeout?.(CERTIFICATE_MS) };
  if (!certificates.get(ballot)) certificates.set(ballot, await readBytes(address, options).catch(() => null));
  return certificates.get(ballot);
}

const isResultPage = Boolean(document.getElementById("result-check"));

// Check the result of this page's ballot, if it has one, and return its alarm or notice.
async function showResultCheck(device) {
  if (!isResultPage && !(await hasResult(copy, pageBallot))) return null;
  const found = await checkResult(copy, pageBallot, device, { certificate: await loadCertificate(pageBallot), shown: isResultPage, sent: await loadSent(pageBallot, device) });
  if (!found.isChecked && !found.alarm && !found.own) certificates.delete(pageBallot);  // it may have been damaged on the way
  showResult(found);
  // The line above says the rest. Before an update, the copy may merely lack this result.
  return { finding: found.alarm ?? (isCurrent && !isBehind && ["omitted", "unproven"].includes(found.notice) ? found.notice : null), title: found.title };
}

let dismissWarning = null;
async function showChecks(dismissed = null) {
  const owner = await kept("device"), device = owner && hex(owner.publicKey), receipt = document.getElementById("receipt-check");
  if (!device) return;
  if (receipt && pageBallot) showReceipt(receipt, await isConfirmed(copy, pageBallot, device, await loadSent(pageBallot, device)));
  const here = pageBallot && (await showResultCheck(device));
  const findings = await listFindings(copy, device, { dismissed, loadSent: (ballot) => loadSent(ballot, device), loadCertificate: isCurrent ? loadCertificate : null });
  const [ballot, finding] = findings.find(([other]) => !here || other !== pageBallot) ?? [], [lost] = uncopied;
  if (here?.finding) showFinding({ ...here, title: here.title ?? (await findTitle(copy, pageBallot)) });
  else if (finding) showFinding({ finding, title: await findTitle(copy, ballot), address: addressOf(ballot), canDismiss: true });
  else showFinding(lost && { finding: lost.kind === "ballot.cast" ? "uncopiedVote" : "uncopiedWithdrawal", title: await findTitle(recordsOf(council), lost.subject).catch(() => null), canDismiss: true });
  dismissWarning = finding ? () => showChecks(ballot) : lost && (() => forget(uncopied.shift().name));
  showComparison(await compareSeen(copy, location.hash));
}

async function show() {
  const state = await copy.getState(), { epoch, heads, isComplete, lacks, allowance } = state;
  const [description, holders] = ["copy-state", "copy-holders"].map((id) => document.getElementById(id));
  if (epoch) document.body.dataset.seen = formatSeen(epoch);
  if (epoch) document.getElementById("copy-code")?.replaceChildren(formatEpochCode(epoch));
  if (description) description.textContent = describeCopy(state, Math.max(0, ...(await copy.findOperations(heads)).map((head) => Number(head?.time ?? 0))));
  if (holders && isComplete && !lacks && !isStoredPage()) holders.textContent = holders.dataset.counted;
  showProblem(problem);
  showLacking(lacks);
  const shown = { "copy-save": isComplete, "copy-rest": epoch && !isComplete && !lacks && allowance <= 0 };
  for (const [id, isShown] of Object.entries(shown)) document.getElementById(id)?.toggleAttribute("hidden", !isShown);
}

// A server could end all checks by sending its pages, but nothing for the copy.
async function isStale() {
  const { updated } = await copy.getState();
  if (!navigator.onLine || isStoredPage() || !updated || Date.now() - updated <= STALE_MS) return false;
  if (document.body.dataset.copy) return true;
  // An honest server stops too, when a council gets other councils as members. So this is said only once.
  const isNew = (await kept(`stale ${council}`)) !== updated;
  await keep(`stale ${council}`, updated);
  return isNew;
}

// Run an action, if there is one, and show the outcome.
async function attempt(action) {
  try {
    await action?.();
    if (action) problem = null;
  } catch (error) {
    if (!(error instanceof Away)) problem = PROBLEMS.includes(error?.message) ? error.message : "failed";
    else if (await isStale()) problem = "stale";
  }
  await show();
  await showChecks();
}

async function deliver() {
  const owner = await kept("device"), { delivery } = document.body.dataset;
  if (!delivery || !owner || owner.until) return;
  await (await import("../rescue/rescue_requests.js")).deliverCopy(council, owner, delivery);
}

// Give a restored or rescued hall this phone's copy, unless it has had it. Calls that overlap share one delivery.
let offering = null;
export const offerCopy = () => (offering ??= deliver().finally(() => (offering = null)));

async function update(wantsAll = false) {
  const owner = await kept("device");
  if (!owner || owner.until) return;
  await offerCopy().catch(() => {});  // the next update tries again
  isCurrent = isBehind = false;
  const listSent = () => listUncopied(copy, hex(parseOperation(council))), sent = await listSent();
  const fetchNews = () => copy.update(hex(owner.publicKey), (request) => postForBytes(`${path}/copy`, request), wantsAll);
  // Another window can interrupt an update, so one alone does not show that something is missing.
  const { lacks } = await (sent.length ? fetchNews().then(fetchNews) : fetchNews());
  uncopied = lacks ? [] : (await listSent()).filter(({ id }) => sent.some((earlier) => earlier.id === id));
  isCurrent = !lacks;
  if (!(await kept("device"))) await forgetCopies();  // its owner signed out meanwhile
  if (lacks) await (await import("../rescue/rescue_move.js")).offerCopiedReplacements(copy);
  if (await kept(`rescue to ${council}`)) await (await import("../rescue/rescue_move.js")).leaveToWithdraw(council);
}

async function saveFile() {
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(await copy.buildFile()), download: "council.log" });
  link.click();
}

// Everything that changes the copy runs in turn.
let queue = Promise.resolve(), isUpdateDue = false;
const enqueue = (action) => (queue = queue.then(() => attempt(action)).catch(() => {}));  // a browser may refuse to store anything
function requestUpdate() {
  if (isUpdateDue) return;
  isUpdateDue = true;
  setTimeout(() => enqueue(() => ((isUpdateDue = false), update())), PAUSE_MS);
}

const BUTTONS = {
  save: saveFile,
  dismiss: () => dismissWarning?.(),
  rest: () => update(true),
  async restart() {
    await saveFile();
    await copy.startAgain();
    await update();
  },
};

export async function keepCopy() {
  document.addEventListener("click", async ({ target }) => {
    const button = target.closest("[data-copy-button]");
    if (!button) return;
    button.disabled = true;
    await enqueue(BUTTONS[button.dataset.copyButton]);
    button.disabled = false;
  });
  document.addEventListener("renewed", () => {
    isBehind = true;
    enqueue(null);  // the new parts of the page know nothing about the copy
    requestUpdate();
  });
  addEventListener("hashchange", requestUpdate);
  await show();
  await enqueue(update);
  if (await kept("moved")) await (await import("../rescue/rescue_move.js")).offerReplacement();
  await deleteRemovedCopies(council);
}
