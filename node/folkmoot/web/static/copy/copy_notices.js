// Show what a phone finds in its copy of the log (copy_page.js). The words and the elements are the phone's own, so
// that a page cannot change them or leave them out.
import { gettext, language } from "../base/phone_words.js";

// Only `dropped` and `miscounted` cannot happen to an honest server.
const FINDINGS = {
  dropped: gettext("The server confirmed your answer, and then left it out of the result. Do not act on that result. Tell the others."),
  lost: gettext("The server confirmed your answer, but the result does not include it. The server may have been restored from a backup, or this phone reported as lost. Do not act on that result. Tell the others."),
  two: gettext("The server has signed two different results for one vote. It may have been restored from a backup. Do not act on either result. Tell the others."),
  miscounted: gettext("The server has signed a result that does not match the votes. Do not act on it. Tell the others."),
  omitted: gettext("The server confirmed your answer, but it is not in the result. This phone cannot tell why. Ask the others before you act on that result."),
  unproven: gettext("The server confirmed your answer, but has not shown that it was counted. If this warning stays, tell the others before you act on that result."),
  uncounted: gettext("A vote has ended without your last answer. This phone has no confirmation that it arrived in time. If you voted in time, tell the others."),
  unknown: gettext("A vote has ended, and this phone cannot tell whether your answer was counted. If this notice stays, tell the others."),
  replaced: gettext("A vote in your name from another device counts instead of the one that you cast on this phone. If that was not you, tell the others."),
  overdue: gettext("This vote should have ended, but this phone has received no result. If the others have one, tell them."),
  uncopiedVote: gettext("The server accepted your answer, but it is missing from our records. Vote again if you still can, and tell the others."),
  uncopiedWithdrawal: gettext("The server accepted your withdrawal, but it is missing from our records. Withdraw again if you still can, and tell the others."),
};
const MILD_FINDINGS = ["uncounted", "replaced", "unknown", "overdue"];
const COMPARISONS = {
  differs: gettext("The phone that shared this link has different decisions from this phone. The link may be damaged, or the server may have been restored, or it may show you different things. Compare “Decided” with the sender."),
  ahead: gettext("The phone that shared this link has decisions that this phone has not received. If that does not change, compare “Decided” with the sender."),
};
const PROBLEMS = {
  damaged: gettext("This phone’s copy of our records could not be updated or saved, because some of them are damaged. Nothing was deleted. If this goes on, tell the others."),
  stale: gettext("The server did not update this phone’s copy of our records. If this goes on, tell the others."),
  large: gettext("Our records have become too large for a phone, so this phone’s copy is no longer updated."),
  full: gettext("This phone has no space left for its copy of our records. Delete something, such as videos, and open this page again."),
  newer: gettext("This phone’s copy of our records could not be updated, because our rules are newer than these pages."),
  failed: gettext("This browser could not store its copy of our records. Open this page again later."),
};
const OWN_VOTES = {
  counted: gettext("Your answer is included."),
  other: gettext("The result includes a vote in your name that was not cast on this phone."),
  uncounted: gettext("The last vote that you cast on this phone is not in this result."),
};

function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children.filter(Boolean).flatMap((child) => [" ", child]).slice(1));
  return element;
}
const createButton = (action, label) => create("button", { type: "button", class: "do quiet", "data-copy-button": action }, label);
const createTitle = (title) => create("b", {}, create("bdi", {}, title ?? gettext("(the title is missing)")));

// Show a notice in a panel above the page's content, or remove it if `element` is falsy.
const notices = new Map();
function showNotice(id, element) {
  const old = notices.get(id);
  if (element) {
    element.id = id;
    element.classList.add("panel", "copy-notice", "screen");
  }
  if (element && old?.isConnected && old.isEqualNode(element)) return;
  old?.remove();
  notices.set(id, element || null);
  if (element) document.body.insertBefore(element, document.querySelector("body > main") ?? document.body.firstChild);
}
const showLine = (id, text) => showNotice(id, text && create("p", { class: "wrong", role: "status" }, text));

export const showComparison = (comparison) => showLine("copy-seen", COMPARISONS[comparison]);
export const showProblem = (problem) => showLine("copy-problem", problem && `${PROBLEMS[problem]} ${gettext("Without an updated copy, this phone cannot check new results.")}`);

export function showLacking(number) {
  const text = number === 1
    ? gettext("The server lacks a decision that this phone has. It may have been restored from a backup.")
    : gettext("The server lacks {number} decisions that this phone has. It may have been restored from a backup.", { number: number.toLocaleString(language) });
  showNotice("copy-conflict", number && create("div", {},
    create("p", { role: "status" }, text),
    create("p", {}, createButton("restart", gettext("Save this phone’s copy, and start a new one")))));
}

// Show a warning, or none. address: of its result, if that is on another page.
export function showFinding({ finding, title, address, canDismiss } = {}) {
  showNotice("copy-alarm", finding && create("section", { "aria-labelledby": "copy-finding" },
    create("p", { id: "copy-finding", class: MILD_FINDINGS.includes(finding) ? "" : "wrong", role: "alert" }, createTitle(title), create("br", {}), FINDINGS[finding]),
    create("p", { class: "both" },
      address && create("a", { href: address }, gettext("Open that result")),
      createButton("save", gettext("Save the evidence")),
      canDismiss && createButton("dismiss", gettext("Close this warning")))));
}

function describeExtent({ isChecked, isAddedUp, totals }) {
  const [yes, no] = [totals?.yes ?? totals?.agree, totals?.no ?? totals?.disagree].map((total) => total?.toLocaleString(language));
  if (!isChecked) return gettext("This phone has not been able to check this result.");
  if (!isAddedUp) return gettext("This phone has checked the signatures on this result, but has not counted the votes again.");
  return yes && no ? gettext("This phone has counted the votes again: {yes} for, {no} against.", { yes, no }) : gettext("This phone has counted the votes again, with the same totals.");
}

function describeOwnVote({ alarm, isChecked, own, answer }) {
  if (alarm || (!isChecked && own !== "uncounted")) return null;
  return own === "counted" && answer ? gettext("Your answer, %(answer)s, is included.", { answer }) : OWN_VOTES[own];
}

// Say what the phone has checked: folded in the page's place for it, or above a page that has no such place. A doubt
// about the owner's vote always gets a line above the page, which could hide that place.
// found: as `checkResult` returns it.
export function showResult(found) {
  const { alarm, isChecked, own, title, outcome } = found;
  const isSigned = outcome && !alarm;
  const vote = describeOwnVote(found);
  showNotice("own-vote", own !== "counted" && vote && create("p", { role: "status" }, vote));
  const words = create("p", {},
    ...(isSigned ? [gettext("The signed result:"), createTitle(title), create("br", {}), outcome, create("br", {})] : []),
    !alarm && describeExtent(found),
    own === "counted" && vote);
  showNotice("result-check", null);
  const place = document.getElementById("result-check");
  if (!place) {
    showNotice("result-check", words.textContent && words);
    return;
  }
  const isFolded = isSigned && isChecked;
  const line = isFolded ? create("details", {}, create("summary", {}, gettext("What this phone checked")), words) : words;
  line.toggleAttribute("open", Boolean(isFolded && place.open));
  Object.assign(line, { id: "result-check", className: "screen" });
  if (!line.isEqualNode(place)) place.replaceWith(line);
}

// isConfirmed: null if this phone has not voted.
export function showReceipt(element, isConfirmed) {
  element.hidden = isConfirmed === null;
  element.textContent = isConfirmed
    ? gettext("This phone has the signed confirmation, and will look for your answer in the result when you open our pages.")
    : gettext("This phone has no signed confirmation yet.");
}

// newest: the time of the copy's newest operation. A server that sends no news still ends each update as usual.
export function describeCopy({ updated, isComplete }, newest) {
  const format = (time) => new Date(time).toLocaleString(language, { dateStyle: "medium", timeStyle: "short" });
  if (!updated) return gettext("This phone has no copy yet.");
  if (!isComplete) return gettext("This phone has the latest records, but not all older ones.");
  return `${gettext("This phone’s copy is from {when}.", { when: format(updated) })} ${gettext("Its newest entry is from {when}.", { when: format(newest) })}`;
}
