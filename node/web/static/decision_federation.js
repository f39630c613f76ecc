// The checks for motions about other councils: seats, delegates, instructions, subjects and reviews.
import { decode } from "./codec.js";
import { parseEnvelope } from "./copy_epochs.js";
import { findPageTitle, isTyped, readNames, replacesAnswer, showsAnswer } from "./decision_instructions.js";
import { buildName } from "./federation_headings.js";
import { FEDERATION_KINDS, countDays, formatEpochCode } from "./federation_words.js";
import { hex, operationText, parseOperation, unbase58 } from "./ids.js";
import { isLabelled, readAddress } from "./motion_forms.js";
import { gettext } from "./phone_words.js";
import { isSame, readPart } from "./proof_signatures.js";
import { isVisible, readVisible } from "./shown_card.js";
import { findHeading, getCard, hasLine, listBefore, says } from "./shown_motion.js";
import { isSameText } from "./text_comparison.js";
import { ANY_TEXT } from "./sentence_patterns.js";

const WAY_PREFIX = "mootway1", CHECKSUM_BYTES = 4;
const asksOthers = (press) => isLabelled(press, gettext("Ask the others"));
const saysYes = (press) => isLabelled(press, gettext("Yes"), gettext("Yes, after all"), gettext("Yes, I agree"), gettext("I still agree"), gettext("%(name)s agrees", { name: ANY_TEXT }));
const keepLetters = (text) => text.normalize("NFKC").toUpperCase().toLowerCase().replace(/[^\p{L}\p{N}]+/gu, "");

// --- forms with which a member proposes an effect ---

async function showsProposed({ press, effect }, names) {
  return asksOthers(press) && names.has(await names.phrase(effect));
}

// Return the council and its name in the invitation that the member has pasted, or nothing.
function readInvitation({ form }) {
  const pasted = new URLSearchParams(location.search).get("text").replace(/[^A-Za-z0-9]/g, ""), way = form.dataset.way.split(WAY_PREFIX).at(-1);
  return pasted.includes(WAY_PREFIX + way) ? decode(unbase58(way).slice(0, -CHECKSUM_BYTES)) : [];
}

const askToJoin = (council) => gettext("Should we join %(council)s, to decide together what affects us all?", { council });

function showsInvitation(press, parent) {
  const [council, name] = readInvitation(press);
  return asksOthers(press) && isSame(council, parent) && says(findPageTitle(press), askToJoin(name.trim()));
}

// Whoever offers to be a delegate also agrees to join.
async function showsJoining({ press, effect: { parent }, motion, texts }, names) {
  if (motion) return asksOthers(press) && says(findPageTitle(press), askToJoin(await names.council(parent)));
  return showsInvitation(press, parent) && texts.every((reason) => isSameText(reason, new URLSearchParams(location.search).get("text").split(WAY_PREFIX)[0]));
}

async function showsMandate(decision, names) {
  const { press, effect, motion } = decision, ticked = press.form.querySelector("label :checked")?.closest("label");
  if (motion) return false;
  if (!ticked) return showsProposed(decision, names);
  // The only delegate of this form is the one whose consent the phone has just signed.
  return press.form.dataset.act === "together" && says(ticked, `${gettext("I would")} ${names.term(effect)}`) && showsInvitation(press, effect.parent);
}

// The hall replaces a typed subject by a spelling of it that is in use.
async function showsMatter(decision, names) {
  const { press, effect } = decision, field = press.form.elements.matter;
  if (!effect.handed) return showsProposed(decision, names);
  return asksOthers(press) && isVisible(field) && keepLetters(field.value) === keepLetters(effect.matter)
    && says(findHeading(press.button), gettext("Hand a subject over to %(name)s", { name: await names.council(effect.parent) }));
}

function showsApplicant(press, name) {
  const heading = listBefore(press.button, press.form.parentElement, "h3").at(-1);
  return saysYes(press) && says(findHeading(press.button), gettext("Who would like to decide with us")) && says(heading, name);
}

async function showsNewTellers({ press, effect }, names) {
  const { button, form } = press, question = gettext("New counting computers sign for %(words)s. Do you accept them?", { words: await names.seat(effect.seat) });
  return saysYes(press) && hasLine(button, form.closest("section") ?? form, question) && hasLine(button, form.parentElement, gettext("Code: %(code)s", { code: formatEpochCode(effect.epoch) }));
}

async function showsReview({ press, effect }, names) {
  const label = effect.kind === "ask" ? gettext("Propose this question") : gettext("Propose it");
  if (!isLabelled(press, label) || !isTyped(press, effect.text)) return false;
  const version = await names.records.findForeign(effect.subject);
  return (!version || version.council === hex(effect.parent)) && says(listBefore(press.button, press.form.closest("section"), "h2").at(-1), await names.textTitle(effect.subject));
}

async function showsReply({ press, effect }, names) {
  return isLabelled(press, gettext("Propose this answer")) && isTyped(press, effect.text)
    && isSameText(readVisible(press.form.closest("li").querySelector(".question")), await names.question(effect));
}

const FORMS = {
  join: showsJoining, part: showsProposed, mandate: showsMandate, recall: showsProposed, "hand-up": showsMatter,
  seat: async ({ press, effect }, names) => showsApplicant(press, await names.seat(effect.application)),
  believe: showsNewTellers, ask: showsReview, stay: showsReview, answer: showsReply,
};

// --- agreeing ---

// Return whether a heading and the small print of its card ask for agreement to this effect.
export async function showsFederationEffect(press, heading, effect) {
  const names = readNames(press, getCard(heading));
  return says(heading, await names.heading(effect)) && names.hasDetails(effect);
}

// One press agrees to all motions for the same change (`is_same_effect` in node/api/messages/json_data.py).
async function buildChangeKey({ text = "", matter = "", split = [], allowed = [], application, ...others }, { find }) {
  const seat = application && (await find(application)), applicant = seat ? (await parseEnvelope(readPart(seat, seat.body.founding))).id : "";
  const choices = [...split.map(([share, total, choice]) => [share / total, choice]), ...allowed].map((one) => JSON.stringify(one)).sort();
  return [{ ...others, since: 0, until: 0, why: "" }, keepLetters(others.kind === "stay" ? "" : text), keepLetters(matter), choices, applicant];
}
const isSameTerm = (a, b) => !("until" in a) || countDays(a) === countDays(b) || Math.abs(countDays({ since: a.until, until: b.until })) < 1;

// Return the effects of a form that are the same change as this one. A motion's page only has the one in its address.
async function listTwins(press, effect) {
  const [page, id] = readAddress(), { motions, what } = press.form.dataset, key = await buildChangeKey(effect, press), twins = [];
  for (const motion of (page === "m" ? id : motions ?? what ?? "").split(" ").filter(Boolean)) {
    const other = (await press.find(parseOperation(motion))).body.effect;
    if (other && isSame(await buildChangeKey(other, press), key) && isSameTerm(other, effect)) twins.push(other);
  }
  return twins;
}

async function showsAgreement({ press, effect }) {
  const { button, form } = press, [page, id] = readAddress();
  if (!saysYes(press) || (page === "together" && id && id !== operationText(effect.parent))) return false;
  const twins = page === "unheard" ? [effect] : await listTwins(press, effect);
  const rows = listBefore(button, page === "unheard" ? form.parentElement : form, ".motion-title");
  const headings = ["m", "together"].includes(page) ? [findPageTitle(press)] : rows.length ? rows : [findHeading(button)];
  for (const twin of twins) {
    for (const heading of headings) if (await showsFederationEffect(press, heading, twin)) return true;
  }
  return false;
}

async function showsFederationMotion(decision) {
  const { press, effect } = decision, [page] = readAddress();
  if (page === "asked") return effect.kind === "instruct" && showsAnswer(decision);
  return Boolean(page !== "m" && (await FORMS[effect.kind]?.(decision, readNames(press, press.form)))) || showsAgreement(decision);
}

// Return whether a press takes back an agreement to this effect.
export async function showsFederationWithdrawal({ press, effect }) {
  const [page, id] = readAddress();
  if (page === "asked") return effect.kind === "instruct" && replacesAnswer(press, effect);
  if (!isLabelled(press, gettext("Withdraw my agreement"), gettext("Undo"))) return false;
  // These forms have no small print, so the address says what is meant.
  if (page === "m") return (await listTwins(press, effect)).length > 0;
  if (page === "together") return ["join", "mandate"].includes(effect.kind) && (!id || id === operationText(effect.parent));
  const heading = findHeading(press.button);
  return says(heading, await readNames(press, getCard(heading)).heading(effect));
}

// An application and its epochs are signed by the other council, and decide nothing until a motion grants the seat.
export const SEAT_CHECKS = {
  "seat.apply": async ({ press, body, parts }) => showsApplicant(press, buildName((await parseEnvelope(parts[body.founding])).body.charter.name)),
  "seat.carry": ({ press }) => showsApplicant(press, ANY_TEXT),
};

export const FEDERATION_CHECKS = Object.fromEntries(FEDERATION_KINDS.map((kind) => [kind, showsFederationMotion]));
