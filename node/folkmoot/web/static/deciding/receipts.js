// Say what this phone has just signed, from the signed bytes. A receipt never delays or prevents a press.
import { decode } from "../base/codec.js";
import { isDeciding } from "../sending/deciding_kinds.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { change, still } from "../frame/moved_buttons.js";
import { hash } from "../base/operation.js";
import { create, createLine } from "../base/own_lines.js";
import { loadReplyPart, replyParts } from "../frame/page_parts.js";
import { gettext } from "../base/phone_words.js";
import { recordsOf } from "../voting/signed_ballots.js";

const STORED = "receipt", MAX_AGE_MS = 60000;
const member = document.querySelector(".me")?.dataset.member;
const receipt = create("section", { id: "signed", className: "screen", ariaLive: "polite", ariaLabel: gettext("Signed on this phone") });
// The headers of the operations since the last press, in hexadecimal. That of a sealed vote does not have its answer.
let headers = [];
// The ids of the elements around the form that was pressed, from the inside out. None if the page was at its top.
let surroundings = [];
// The id of the item on the home page whose button was pressed.
let card = null;
// How many presses are still signing.
let unfinished = 0;

// The title leads to the page on which a vote can be changed or an agreement withdrawn.
function createEntry(council, { verb, title, details, page, text }) {
  const subject = create("bdi", {}, title), link = page ? create("a", { href: `/c/${council}/${page}` }, subject) : subject;
  const unfold = ({ currentTarget }) => currentTarget.replaceWith(createLine(text, "said"));
  const button = text ? create("button", { className: "plain", onclick: unfold }, gettext("Read the text")) : "";
  return create("span", {}, create("b", {}, verb), " ", link, details, " ", button);
}

// Whether this is the page of the item, or the item's card was pressed. A faulty page that signs for another item is
// then still given away by an open receipt.
function isConfirmedHere({ answers }) {
  const id = answers && operationText(answers);
  return Boolean(id) && (location.pathname.split("/").includes(id) || card === id);
}

// One press can sign in several councils, as an absence does.
async function createEntries(signed) {
  const byCouncil = new Map(), entries = new Map();
  for (const header of new Set(signed)) {
    const [, id, author, , , , kind, body] = decode(unhex(header)), council = operationText(id);
    byCouncil.set(council, [...byCouncil.get(council) ?? [], { id: hex(await hash(unhex(header))), author, kind, body }]);
  }
  for (const [council, operations] of byCouncil) {
    for (const line of await replyParts.receipt_words.describePress(recordsOf(council), operations)) entries.set(line.title ? line : line.verb, { council, line });
  }
  const list = (isFolded) => [...entries.values()].filter(({ line }) => isConfirmedHere(line) === isFolded).map(({ council, line }) => createEntry(council, line));
  const folded = list(true), summary = create("summary", {}, gettext("Signed on this phone"));
  return [...list(false), folded.length ? create("details", { className: "fold" }, summary, ...folded) : ""];
}

// Put the receipt above the page. If the reader has scrolled away from there, put it below the part that was pressed.
// It also leaves the first screen to a page's only next step, `data-above-receipt`.
function place() {
  const hasRoom = (part) => part?.offsetHeight && !part.matches("li, [data-rows] > *") && getComputedStyle(part.parentElement).display === "block";
  const part = [...surroundings.map((id) => document.getElementById(id)), document.querySelector("[data-above-receipt]")].find(hasRoom);
  if (part) part.after(receipt);
  else document.getElementById("main").before(receipt);
}

async function draw() {
  const signed = headers;
  if (!receipt.isConnected) place();  // screen readers only announce changes to what is there already
  if (!(await loadReplyPart("receipt_words"))) return document.addEventListener("renewed", draw, { once: true });
  const entries = await createEntries(signed);
  await still();
  if (signed === headers) change(() => receipt.replaceChildren(...entries));
}

// Replace the stored receipt by what `update` returns. This does not wait, so that no reload can overtake it.
function store(update) {
  try {
    const stored = update(JSON.parse(sessionStorage.getItem(STORED)));
    if (stored) sessionStorage.setItem(STORED, JSON.stringify(stored));
    else sessionStorage.removeItem(STORED);
  } catch {
    // A browser that refuses to store anything shows a receipt only on the page of the press.
  }
}

addEventListener("accepted", ({ detail }) => {
  const signed = detail.map((bytes) => decode(bytes)[0]).filter((header) => isDeciding(decode(header)[6]));
  if (!signed.length) return;
  if (!headers.length && receipt.isConnected) change(() => receipt.remove());
  if (!headers.length) receipt.replaceChildren();
  headers = [...headers, ...signed.map(hex)];
  store(() => ({ member, headers, card, time: Date.now() }));
  if (!unfinished) draw();
});

// Return the result of a press, and only then show its receipt. Its first steps alone can read like the opposite
// answer, and people put their phones away once they see a receipt.
export async function withReceipt(sign) {
  unfinished++;
  try {
    return await sign();
  } finally {
    unfinished--;
    if (headers.length) draw();
  }
}
addEventListener("submit", ({ target }) => {
  [headers, surroundings] = [[], []];
  card = target.closest("[data-item]")?.dataset.item;
  if (scrollY < 16) return;  // px
  for (let part = target; (part = part.parentElement.closest("#main [id]")); ) surroundings.push(part.id);
}, true);
addEventListener("click", ({ target }) => target.closest("a, button:not([aria-disabled])") && store(() => null), true);

// An update compares the page with the server's, which has no receipt.
document.addEventListener("renewing", () => receipt.closest("#main") && receipt.remove());
document.addEventListener("renewed", () => {
  if (headers.length && !receipt.isConnected) place();
  store((stored) => stored && { ...stored, hasArrived: true });
});

// Many presses lead to another page, which then shows the receipt. After that it only outlasts reloads, which pages do
// by themselves.
store((stored) => {
  const isReload = performance.getEntriesByType("navigation")[0]?.type === "reload";
  if (!stored || stored.member !== member || Date.now() - stored.time > MAX_AGE_MS || (stored.hasArrived && !isReload)) return null;
  ({ headers, card } = stored);
  return { ...stored, hasArrived: true };
});
if (headers.length) draw();
