// Ask before signing a change of who decides, in words that the phone takes from what it is about to sign. Nothing here
// reads the page. That helps against a faulty page, and against markup that a member got into one, but not against the
// server, which sends this script.
import { decode, encode } from "../base/codec.js";
import { useChecks } from "../sending/deciding_kinds.js";
import { createRows } from "../words/effect_layout.js";
import { hex, operationText } from "../base/ids.js";
import { labelOf } from "../frame/form_submit.js";
import { insistMatches } from "../base/mismatch.js";
import { ask } from "../frame/moved_buttons.js";
import { findEffect } from "../words/operation_words.js";
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { isSame, readPart } from "../proofs/proof_signatures.js";
import { choices, recordsOf } from "../voting/signed_ballots.js";

const ASKED_FIRST = ["charter", "rekey", "remove", "shares", "tellers"];

// One press may sign the same change several times, and asks only once.
const confirmed = new Set();
// Motions and replacements for the same tellers may differ in their order and their addresses.
const nameChange = (effect) => hex(encode(effect.kind === "tellers" ? [effect.profile, effect.tellers.map(({ key, node }) => hex(key) + hex(node)).sort()] : effect));
let pressed = null;
addEventListener("submit", ({ submitter }) => {
  confirmed.clear();
  pressed = submitter;
}, true);

// Return whether an effect only replaces the rules of a group's first day by the usual ones, which the founder's phone
// proposes without a press (node/folkmoot/engine/councils/founding_rules.py).
async function setsUsualRules(effect, records) {
  const before = effect?.kind === "charter" && (await records.findCharter(effect.replaces));
  if (!before || !isSame(before.thresholds.admission, ["at_least", 1, 12])) return false;
  const usual = { ...before, size: { ...before.size, max: 50 }, thresholds: { ...before.thresholds, admission: ["more_than", 1, 2] }, limits: { ...before.limits, storage: 10 * 2 ** 20 } };
  return isSame(usual, effect.charter);
}

// Return the effects to which an operation says yes.
async function listBacked({ kind, body, parts }, records) {
  const offer = kind === "replacement.sign" && (await records.find(body.offer));
  if (kind.startsWith("replacement.")) return decode(offer ? readPart(offer, offer.body.record) : parts[body.record]).effects;
  const saysYes = ["motion.move", "motion.assent"].includes(kind) || ["yes", "agree"].includes(choices.get(body));
  return saysYes ? [await findEffect(records, { body })] : [];
}

// Show a sheet with the wording of an effect, and return whether the member agrees. She cannot if it is unreadable.
function showSheet({ title, rows, isReadable }) {
  const button = (value, className, label) => create("button", { className, onclick: () => sheet.close(value) }, label);
  const yes = button("yes", "do", gettext("I agree")), question = gettext("%(title)s?", { title });
  const sheet = create("dialog", { className: "begins signing", ariaLabel: question },
    create("h2", { tabIndex: -1, autofocus: true }, question), createRows(rows),
    create("div", { className: "duo" }, isReadable ? yes : "", button("", "do quiet", gettext("Back"))));
  // Nothing is being sent yet, so the pressed button has its label back meanwhile.
  const busyNodes = [...(pressed?.childNodes ?? [])];
  pressed?.replaceChildren(labelOf(pressed));
  document.body.append(sheet);
  sheet.showModal();
  if (isReadable) ask(yes);
  return new Promise((resolve) => (sheet.onclose = () => resolve(isReadable && sheet.returnValue === "yes"))).finally(() => {
    sheet.remove();
    pressed?.replaceChildren(...busyNodes);
  });
}

// Ask once about several effects that this press is about to sign.
export async function confirmTogether(council, title, effects) {
  const wordings = await Promise.all(effects.map((effect) => recordsOf(council).describeEffect(effect)));
  const rows = wordings.flatMap((one) => one.rows.map((row) => ({ ...row, label: row.label || one.title })));
  if (!(await showSheet({ title, rows, isReadable: wordings.every(({ isReadable }) => isReadable) }))) throw new Error("");
  for (const effect of effects) confirmed.add(nameChange(effect));
}

async function checkDecision(operation) {
  const { council, kind, body, at } = operation, records = recordsOf(council), subject = kind.startsWith("motion.") && (body.motion ?? body.assent);
  insistMatches(!at || !subject || at.deps.includes(operationText(subject)));  // it would have no effect
  for (const effect of await listBacked(operation, records)) {
    if (!ASKED_FIRST.includes(effect?.kind) || (await setsUsualRules(effect, records).catch(() => false))) continue;
    const key = nameChange(effect);
    if (!confirmed.has(key) && !(await showSheet(await records.describeEffect(effect)))) throw new Error("");  // going back needs no message
    confirmed.add(key);
  }
}
useChecks(checkDecision);
