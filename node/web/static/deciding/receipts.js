// Say what this phone has just signed, from the signed bytes. A receipt never delays or prevents a press.
import { decode, encode } from "../base/codec.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { isDeciding } from "../sending/deciding_kinds.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { change, still } from "../frame/moved_buttons.js";
import { DECIDING, findEffect } from "../words/operation_words.js";
import { create, createLine } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { readText } from "../proofs/proof_signatures.js";
import { recordsOf } from "../voting/signed_ballots.js";

const STORED = "receipt", MAX_AGE_MS = 60000;
let operations = [], shown = null, queue = Promise.resolve();
const enqueue = (work) => (queue = queue.then(work).catch(() => {}));  // a browser may refuse to store anything

// Return a sentence that leads to the page on which a vote can be changed or an agreement withdrawn. The versions of
// a text usually share their title, so their words can be unfolded.
async function describe(operation) {
  const { id, kind, body } = operation, council = operationText(unhex(operation.council)), records = recordsOf(council);
  const copy = { ...records, getState: () => ({ roll: [] }), findOperations: (ids) => Promise.all(ids.map((one) => records.find(unhex(one)))) };
  const effect = ["motion.move", "motion.assent"].includes(kind) && (await findEffect(copy, operation));
  const page = effect?.kind === "adopt" ? `p/${operationText(effect.proposal)}?text=${operationText(effect.version)}`
    : effect ? `m/${operationText(body.motion ?? unhex(id))}` : body.ballot && `b/${operationText(body.ballot)}`;
  const line = createLine(await DECIDING.get(kind)(copy, operation, new Map())), row = create("div", {}, page ? create("a", { href: `/c/${council}/${page}` }, line) : line);
  const version = effect?.kind === "adopt" && (await records.find(effect.version)), text = version && readText(version, version.body.text);
  const unfold = ({ target }) => target.replaceWith(createLine(text, "said"));
  if (text) row.append(create("button", { className: "plain", onclick: unfold }, gettext("Read the text")));
  return [`${line.textContent} ${text}`, row];
}

async function show(element) {
  await still();
  change(() => {
    shown?.remove();
    shown = element;
    if (element) document.getElementById("main").before(element);
  });
}

async function draw() {
  const signed = operations, rows = new Map(await Promise.all(signed.map((one) => describe(one).catch(() => [one.id, createLine(one.kind)]))));  // twins get one row
  const close = create("button", { className: "plain", onclick: () => show(null) }, gettext("Close"));
  const receipt = create("aside", { id: "signed", className: "screen", ariaLive: "polite", ariaLabel: gettext("Signed on this phone") }, create("div", {}, create("b", {}, gettext("Signed on this phone")), ...rows.values()), close);
  if (signed === operations) await show(receipt);
}

// Many presses lead to another page, which then shows the receipt. The body of a sealed vote does not have its answer.
addEventListener("accepted", ({ detail }) => enqueue(async () => {
  const signed = (await Promise.all(detail.map(parseEnvelope))).filter(({ kind }) => isDeciding(kind) && DECIDING.has(kind));
  if (!signed.length) return;
  operations = [...operations, ...signed.map(({ id, council, kind, body }) => ({ id, council, kind, body }))];
  draw();
  sessionStorage.setItem(STORED, hex(encode([Date.now(), operations])));
}));
enqueue(() => {
  if (!sessionStorage.getItem(STORED)) return;
  const [time, signed] = decode(unhex(sessionStorage.getItem(STORED)));
  sessionStorage.removeItem(STORED);
  if (Date.now() - time > MAX_AGE_MS) return;
  operations = signed;
  draw();
});
addEventListener("submit", () => (operations = []), true);
addEventListener("click", ({ target }) => target.closest("a, button:not([aria-disabled])") && enqueue(() => sessionStorage.removeItem(STORED)), true);
