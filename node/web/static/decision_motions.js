// The checks for motions within a council, other than those that adopt a text, and for replacing the tellers.
import { decode } from "./codec.js";
import { CopyStore } from "./copy_store.js";
import { PHRASES, formatCode } from "./effect_words.js";
import { hex, operationText, parseOperation } from "./ids.js";
import { FORMS, isLabelled, readAddress } from "./motion_forms.js";
import { ShownWords, buildHeading } from "./motion_headings.js";
import { gettext } from "./phone_words.js";
import { isAmong, isSame, readPart } from "./proof_signatures.js";
import { ANY_TEXT } from "./sentence_patterns.js";
import { insistShown, isVisible } from "./shown_card.js";
import { findHeading, getCard, hasLine, listBefore, says, showsEffect } from "./shown_motion.js";

const saysYes = (press) => isLabelled(press, gettext("Yes"), gettext("Yes, after all"), gettext("Yes, I agree"));

// One press agrees to all motions for the same change. They may list people in another order, or capitalise a remit.
function normalise({ members, shares, tellers, committee, remit, ...others }) {
  const foldName = (name) => name?.replace(/\p{Cf}/gu, "").normalize("NFKC").toUpperCase().trim().split(/\s+/);
  const fields = {
    ...others, members: members?.map(hex).sort(), shares: shares?.map(String).sort(), tellers: tellers?.map(({ key, node }) => hex(key) + hex(node)).sort(),
    committee: foldName(committee), remit: foldName(remit),
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => (value ?? null) !== null));
}

// Return the effect of the motion or the request to join with this id, if it is the same change as `effect`.
export async function findTwin(press, id, effect) {
  const { kind, body } = await press.find(parseOperation(id)), twin = kind === "motion.move" ? body.effect : { kind: "admit", request: parseOperation(id) };
  return isSame(normalise(effect), normalise(twin)) && twin;
}

async function showsAgain(press, effect) {
  const { button } = press, twins = await Promise.all(button.form.dataset.motions.split(" ").map((id) => findTwin(press, id, effect)));
  for (const twin of twins.filter(Boolean)) {
    for (const row of listBefore(button, button.form, ".motion-title")) if (await showsEffect(press, row, twin)) return true;
  }
  return false;
}

// The form's ids only say whose names to expect in the heading.
async function showsApplicants(press, { request }) {
  const requests = (press.button.form.dataset.requests ?? "").split(" ").map(parseOperation), people = await new ShownWords(press).names(requests);
  return isAmong(request, requests) && says(findHeading(press.button), requests.length === 1 ? gettext("%(name)s wants to join.", { name: people }) : gettext("%(people)s want to join.", { people }));
}

async function showsAgreement(press, effect) {
  const { button } = press, heading = findHeading(button), words = new ShownWords(press), [page, id] = readAddress();
  if (isLabelled(press, gettext("I still agree"))) return showsAgain(press, effect);
  if (effect.kind === "admit" && isLabelled(press, gettext("Let them in"), gettext("Let them all in"), gettext("Say yes to them all"))) return showsApplicants(press, effect);
  if (effect.kind === "rekey" && isLabelled(press, gettext("Yes, it’s %(name)s", { name: await words.name(effect.membership) }))) return showsEffect(press, heading, effect);
  if (!saysYes(press) && !isLabelled(press, gettext("%(name)s agrees", { name: ANY_TEXT }))) return false;
  // Namesakes have the same heading, so a motion's page only signs the motion in its address.
  const twin = await findTwin(press, page === "m" ? id : button.form.dataset.what, effect);
  if (!twin || (page === "m" && !says(listBefore(button, document, "h1")[0], await buildHeading(twin, words)))) return false;
  const isApplicantRow = effect.kind === "admit" && page === "us" && says(heading, await words.name(effect.request));
  return isApplicantRow || showsEffect(press, heading, twin);
}

async function checkMotion({ press, effect, texts }) {
  const isTyped = (text) => [...press.form.querySelectorAll("textarea")].some((field) => isVisible(field) && field.value.trim() === text.replaceAll("\r", ""));
  insistShown(press && texts.every(isTyped));
  insistShown((readAddress()[0] !== "m" && (await FORMS[effect.kind]?.(press, effect))) || (await showsAgreement(press, effect)));
}
export const MOTION_CHECKS = Object.fromEntries(Object.keys(PHRASES).filter((kind) => kind !== "adopt").map((kind) => [kind, checkMotion]));

// Return whether the page warns of it, if a replacement undoes epochs that this phone has seen.
async function warnsOfLoss({ council }, card, number) {
  const [state] = await new CopyStore(council).get(["state"]).catch(() => []);  // a phone may refuse to store anything
  const warning = gettext("The present counting computer has gone on working since. If it was only off, do not go on: change it in the usual way, and nothing is lost. Otherwise we would go back, and lose this:");
  return !(state?.epoch?.number >= number) || Boolean(state.lacks) || [...card.querySelectorAll("p")].some((line) => says(line, warning));
}

// Return whether a press asks for the replacement with this record. Nodes compute its other fields themselves.
async function showsReplacement(press, record) {
  const { council, number, tellers, effects: [effect, ...others] } = decode(record), { button } = press, heading = findHeading(button);
  if (operationText(council) !== press.council || others.length || effect.kind !== "tellers" || effect.by !== "members") return false;
  const addsSignature = isLabelled(press, gettext("Add my signature"));
  const asksForSame = isLabelled(press, gettext("Sign to appoint them again"))
    || (addsSignature && says(heading, gettext("%(name)s collects signatures to appoint the same counting computers again", { name: ANY_TEXT })));
  const asksForOthers = addsSignature || isLabelled(press, gettext("Sign to use the hall’s computer")) || (await FORMS.tellers(press, effect)) || (saysYes(press) && (await showsEffect(press, heading, effect)));
  const isShown = asksForSame ? isSame(tellers, effect.replaces) : asksForOthers && hasLine(button, addsSignature ? getCard(heading) : button.form, await formatCode(effect));
  return isShown && warnsOfLoss(press, addsSignature ? getCard(heading) : document, number);
}

// One press signs a record in several steps, and stays with it even if the teller overtakes it meanwhile.
const shownRecords = new WeakMap();
async function checkReplacement(press, record) {
  insistShown(press && (shownRecords.get(press) === hex(record) || (await showsReplacement(press, record))));
  shownRecords.set(press, hex(record));
}

export const REPLACEMENT_CHECKS = {
  "replacement.offer": ({ press, body, parts }) => checkReplacement(press, parts[body.record]),
  async "replacement.sign"({ press, body, find }) {
    const offer = await find(body.offer);
    await checkReplacement(press, readPart(offer, offer.body.record));
  },
};
