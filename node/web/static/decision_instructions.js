// Check the answer that a member wants the council to give above (asked.html), and questions for the member councils
// (endorsement.html).
import { formatField, listChanges } from "./charter_words.js";
import { decode } from "./codec.js";
import { PHRASES } from "./effect_words.js";
import { ShownNames, buildTitle, findWaitingEffect, lookAbove } from "./federation_headings.js";
import { FEDERATION_KINDS, findTitle, formatEpochCode, formatSignedAnswer, listWholeChoices } from "./federation_words.js";
import { withForeign } from "./foreign_records.js";
import { hex, operationText, parseOperation } from "./ids.js";
import { isLabelled, readAddress } from "./motion_forms.js";
import { ShownWords, buildHeading } from "./motion_headings.js";
import { gettext, ngettext } from "./phone_words.js";
import { readText } from "./proof_signatures.js";
import { ANY_NUMBER, ANY_TEXT, fits } from "./sentence_patterns.js";
import { checkDescription } from "./shown_ballot.js";
import { insistShown, isVisible, readVisible } from "./shown_card.js";
import { checkChoice } from "./shown_choice.js";
import { hasLine, listBefore, says } from "./shown_motion.js";
import { checkWords, loadVersion } from "./shown_text.js";
import { isSameText } from "./text_comparison.js";

const DAY = 86400000, PLURAL_COUNTS = [1, 2, 3, 11, 100];

// Return the `ShownNames` for the small print in a part of the page.
export function readNames(press, part) {
  press.records ??= withForeign({ find: press.find }, press.council);
  return new ShownNames(press.records, listBefore(press.button, part, ".terms").map(readVisible));
}

export function findPageTitle({ button }) {
  const [heading, ...others] = listBefore(button, document, "h1");
  insistShown(heading && !others.length);
  return heading;
}

export const isTyped = ({ form }, text) => [...form.querySelectorAll("textarea, input[type=text]")].some((field) => isVisible(field) && isSameText(field.value, text));

// Throw unless a part of the page has the whole text of a version. The changes that it lists above that are not checked.
async function checkWholeText(part, version) {
  const documents = [...part.querySelectorAll(".doc")];
  insistShown(documents.some(isVisible));
  await checkWords({ querySelectorAll: (selector) => (selector === ".doc" ? documents : []) }, version);
}

// Check the text that a ballot would adopt or endorse. Return the headlines that may replace the ballot's title.
async function checkDecidedText(press, card, version, isAgainst) {
  const [part, ...others] = listBefore(press.button, card, "section.ask");
  insistShown(!others.length);
  if (isAgainst && (version.text === null || version.title === null || !press.form.querySelector("[value=yes], [value=agree]"))) return listHeadlines();
  if (!part) {
    // The council two tiers up keeps its debate to itself.
    insistShown(version.text !== null);
    checkDescription(card, version.text);
    return [];
  }
  insistShown(says(part.querySelector("h2"), buildTitle(version.title)));
  await checkWholeText(part, version);
  return listHeadlines();
}

function listHeadlines() {
  const values = { title: ANY_TEXT, number: ANY_NUMBER };
  return [
    gettext("This vote would replace %(title)s", values),
    ...PLURAL_COUNTS.map((count) => ngettext("This vote would change %(title)s in %(number)s place", "This vote would change %(title)s in %(number)s places", count, values)),
  ];
}

// Return whether the card says what follows from a ballot that adopts no text.
async function showsConsequence({ button }, card, effect, names) {
  const lines = listBefore(button, card, ".decides"), { records } = names;
  if (!effect || effect.kind === "adopt") return !lines.length;
  let words = ANY_TEXT;  // the candidates of an election are compared as its answers
  if (Object.hasOwn(PHRASES, effect.kind)) words = await buildHeading(effect, new ShownWords(records));
  else if (FEDERATION_KINDS.includes(effect.kind) && !["instruct", "ask", "stay", "answer"].includes(effect.kind)) words = await names.phrase(effect);
  return lines.length === 1 && says(lines[0], gettext("If this vote passes, the decision is: %(words)s.", { words }));
}

// Return the fields in which a charter differs from the one that the ballot's opener has attached, if any
// (node/parsing/effect_sheet.py).
function listCharterTerms({ charter }, opening) {
  const [, sheet] = /(?:^|\n)mooteffect1([\w=-]+)\s*$/.exec(readText(opening, opening.body.text) ?? "") ?? [];
  const before = sheet && decode(Uint8Array.from(atob(sheet.replaceAll("-", "+").replaceAll("_", "/")), (letter) => letter.charCodeAt(0))).before;
  return before ? listChanges(before, charter).map(formatField) : [];
}

// Return whether the small print has what the title of a waiting effect leaves out.
async function showsWaitingDetails(effect, names, opening) {
  if (effect.kind === "charter") return listCharterTerms(effect, opening).every((line) => names.has(line));
  if (opening.body.effect) return true;  // names from further up cannot be checked
  if (effect.kind === "believe") return names.has(gettext("Code: %(code)s", { code: formatEpochCode(effect.epoch) }));
  return effect.kind === "instruct" ? names.has(formatSignedAnswer(effect)) : names.hasDetails(effect);
}

// Throw unless the page shows the ballot that an instruction is for. Return its opening.
async function checkQuestion(press, instruction, isAgainst) {
  const card = press.form.closest("main"), names = readNames(press, card), { records } = names, above = new ShownNames(lookAbove(records), names.terms);
  const opening = await records.findForeign(instruction.ballot), { endorses, effect, text } = opening.body;
  insistShown(opening.kind === "ballot.open" && opening.council === hex(instruction.parent));
  // Two ballots may have the same words. The address may also name the text that this one is about.
  const addressed = await records.findForeign(parseOperation(readAddress()[1]));
  insistShown(addressed?.kind !== "ballot.open" || addressed.id === opening.id);
  const waiting = endorses && (await findWaitingEffect(endorses, records)), versionId = endorses ?? (effect?.kind === "adopt" && effect.version);
  const titles = [await names.ballotTitle(instruction)];
  if (waiting) insistShown(await showsWaitingDetails(waiting, above, opening));
  else if (versionId && (await records.findForeign(versionId))) titles.push(...(await checkDecidedText(press, card, await loadVersion(versionId, records.findForeign), isAgainst)));
  else if (versionId) {
    // A question that was passed on from further up has a copy of its text.
    insistShown(endorses && effect);
    checkDescription(card, readText(opening, text));
  }
  insistShown(isAgainst || opening.body.question.options?.length || !Number.isInteger(text) || readText(opening, text) !== null);
  if (!endorses) {
    checkDescription(card, readText(opening, text));
    insistShown(await showsConsequence(press, card, effect, above));
  }
  insistShown(says(findPageTitle(press), ...titles));
  return opening;
}

// Return whether a press sends this instruction. A motion by someone else may give another reason for the same answer.
export async function showsAnswer({ press, effect, motion }) {
  const [choice] = listWholeChoices(effect);
  if (!isLabelled(press, gettext("Send")) || effect.allowed?.length || (effect.why && !motion && !isTyped(press, effect.why))) return false;
  const opening = await checkQuestion(press, effect, ["no", "abstain", "disagree", "block"].includes(choice));
  await checkChoice(press.form, opening.body, choice, lookAbove(press.records));
  return true;
}

// Return whether a press answers the ballot for which this earlier instruction was meant, and so takes it back.
export const replacesAnswer = async (press, effect) => isLabelled(press, gettext("Send")) && Boolean(await checkQuestion(press, effect, true));

// Return whether a press asks the member councils to endorse what the page shows. The charter fixes all other terms.
export async function showsEndorsement({ press, body, texts, at }) {
  const { form, button } = press, { endorses, effect, deadline } = body, names = readNames(press, form);
  const waiting = await findWaitingEffect(endorses, names.records), number = Math.floor((deadline - at.now) / DAY);
  if (!waiting && readAddress()[1] !== operationText(endorses)) return false;
  const title = waiting ? await names.waitingTitle(waiting) : buildTitle((await findTitle(endorses, press.find)) ?? gettext("an untitled proposal"));
  return isLabelled(press, gettext("Ask the communes")) && !effect && says(findPageTitle(press), title) && texts.every((text) => fits(text, title))
    && hasLine(button, form, ngettext("The communes have %(number)s day to answer.", "The communes have %(number)s days to answer.", number, { number }));
}
