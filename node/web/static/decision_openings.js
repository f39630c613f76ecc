// The checks before a phone opens or withdraws a ballot, or calls or supports an assembly (decisions.js). An opening
// decides nothing alone, since each voter's phone checks it again. Dates are therefore left to the page.
import { showsEndorsement } from "./decision_instructions.js";
import { whole } from "./amounts.js";
import { isLabelled, setsUsualRules } from "./decision_votes.js";
import { parseOperation } from "./ids.js";
import { gettext } from "./phone_words.js";
import { readText } from "./proof_signatures.js";
import { checkAddress, checkDescription, checkTitle, findCard } from "./shown_ballot.js";
import { insistShown, normalise, readShown } from "./shown_card.js";
import { fits, isEqual, listNames, readOne } from "./shown_choice.js";
import { loadVersion } from "./shown_text.js";
import { isSameText } from "./text_comparison.js";
import { recordsOf } from "./signed_ballots.js";

const listTicked = (form, name) => [...form.querySelectorAll(`label [name="${name}"]:checked`)].map((input) => input.closest("label"));
const readTyped = (field) => (field?.getClientRects?.().length ? normalise(field.value) : null);

async function checkCandidates(form, { effect: { candidates }, question: { seats } }, records) {
  const shown = listTicked(form, "candidate").map((label) => normalise(label.textContent));  // the list may be folded again
  const named = await Promise.all(candidates.filter(Boolean).map((member) => listNames(member, records)));
  insistShown(named.length === shown.length && named.every((names) => shown.some((label) => names.some((name) => fits(label, name)))));
  insistShown((seats ?? 1) <= (whole(form.elements.seats.value) || 1));
}

async function checkProposed(card, { version }, records) {
  const { title, text } = await loadVersion(version, records.find);
  insistShown(isSameText(readOne(card, "#whose + h2"), title?.trim() || gettext("A proposal")));
  checkDescription(card, text === title ? null : text);
}

// The effect of this page's motion.
async function checkMoved({ body }, records) {
  const motion = await records.find(parseOperation(location.pathname.split("/")[4]));
  insistShown(isEqual(body.effect, motion.body.effect));
}

// Throw unless a question is counted in the way whose label is ticked. Some forms offer no choice.
function checkCounting(form, { rule, options, seats = 1 }) {
  const ticked = [...form.querySelectorAll("label :checked")].map((input) => normalise(input.closest("label").textContent));  // they may be folded again
  const isTicked = (words) => ticked.some((label) => fits(label, words));
  const consent = `${gettext("By consent")} ${gettext("It is stopped if even one person cannot live with it.")}`;
  if (!options?.length) return insistShown(rule === (isTicked(consent) ? "consent/1" : "majority-simple/1"));
  const labels = {
    "approval/1": gettext("Tick what suits you"), "schulze-winning/1": gettext("Rank them"),
    "score/1": gettext("Rate each one"), "equal-shares-cost-add1-utilitarian/1": gettext("Share out money"),
  };
  const chosen = Object.keys(labels).filter((name) => isTicked(labels[name]));
  if (chosen.length || listTicked(form, "rule").length) insistShown(isEqual(chosen, [rule]) && seats === 1);
}

// A question that the member has typed.
async function checkTyped({ body, texts, press: { form } }, records) {
  const { effect, hidden, secret } = body, [sees] = listTicked(form, "sees").map((label) => readShown(label));
  insistShown(readTyped(form.elements.title) === normalise(texts[0]));
  if (sees !== undefined) insistShown(fits(sees, gettext("Everyone, straight away")) === !(hidden || secret?.length) && fits(sees, gettext("Everyone, after the end")) === Boolean(hidden));
  if (effect?.kind === "elect") return checkCandidates(form, body, records);
  checkCounting(form, body.question);
  if (effect?.kind === "adopt") await checkProposed(findCard(form), effect, records);
  else insistShown(!effect);
}

// The question of this page's ballot, asked again.
async function checkRepeated({ body, texts, press }, records) {
  const earlier = await records.find(parseOperation(location.pathname.split("/")[4]));
  const terms = (opening) => ({ ...opening, epoch: null, deadline: null, secret: Boolean(opening.secret?.length) });
  insistShown(isEqual(terms(body), terms(earlier.body)) && texts.every((text, index) => text === readText(earlier, index)));
  await checkTitle(findCard(press.form), earlier, records);
}

const opensSurvey = (press) => isLabelled(press, gettext("Ask all of us, for three days"), gettext("Ask all of us again, for three days"));

async function checkOpening(decision) {
  const { council, body, texts, press } = decision, records = recordsOf(council);
  if (isLabelled(press, gettext("Ask again"), gettext("Ask with more time"))) return checkRepeated(decision, records);
  if (body.endorses) return insistShown(await showsEndorsement(decision));
  if (isLabelled(press, gettext("Put it to a vote"))) return checkMoved(decision, records);
  if (opensSurvey(press)) return insistShown(!body.effect && isSameText(readOne(press.form.closest("section"), ":scope > h2"), texts[0]));
  if (await setsUsualRules(body.effect, records)) return insistShown(fits(normalise(texts[0]), gettext("From tomorrow, more than half of us let newcomers in")));
  insistShown(isLabelled(press, gettext("Ask everyone")));
  return checkTyped(decision, records);
}

// Only the opener can end a ballot early, and does so with the press that opens it.
const checkEarly = ({ press }) => insistShown(opensSurvey(press) || (isLabelled(press, gettext("Ask everyone")) && listTicked(press.form, "early").some((label) => readShown(label))));

function checkAgenda(form, call) {
  const shown = [...findCard(form).querySelectorAll("ol.points > li > :first-child")].map((title) => readShown(title));
  checkAddress(call);
  insistShown(shown.length === call.body.titles?.length && call.body.titles.every((index, item) => isSameText(shown[item], readText(call, index) ?? gettext("This has not arrived yet."))));
}

async function checkSupport({ council, body, press }) {
  insistShown(isLabelled(press, gettext("Yes, I support it")));
  checkAgenda(press.form, await recordsOf(council).find(body.proposal));
}

async function checkWithdrawal({ council, body, press }) {
  const records = recordsOf(council), opening = await records.find(body.ballot);
  if (isLabelled(press, gettext("Cancel the assembly"))) return checkAgenda(press.form, opening);
  insistShown(opening.body.question && isLabelled(press, gettext("Withdraw"), gettext("Ask to cancel it"), gettext("Cancel this vote for everyone")));
  checkAddress(opening);
  return checkTitle(findCard(press.form), opening, records);
}

function checkCall({ body, texts, press }) {
  insistShown(isLabelled(press, gettext("Send the invitation")));
  const typed = [...press.form.querySelectorAll(".agenda [name^=title]")].map(readTyped).filter(Boolean);
  insistShown(isEqual(typed, body.titles.map((index) => normalise(texts[index]))));
}

// Nodes only accept the majority, the office and the title that the invitation states. The rest is the chair's choice.
async function checkItem({ council, body, press }) {
  insistShown(press);
  const { form } = press, records = recordsOf(council), call = await records.find(body.call), item = call.body.items?.[body.item];
  checkAddress(call);
  insistShown(item && listTicked(form, "item").some((label) => isSameText(readOne(label, "[dir]"), `${body.item + 1}. ${readText(call, call.body.titles[body.item])}`)));
  insistShown(Boolean(body.secret?.length) === listTicked(form, "secret").length > 0 && !body.hidden && !(body.again && form.elements.second?.checked === false));
  if (body.effect?.kind === "elect") await checkCandidates(form, body, records);
  if (body.effect?.kind !== "adopt") return;
  const [chosen] = listTicked(form, `version${body.item}`), isAnnounced = !chosen || fits(readOne(chosen, ".hint"), gettext("The text in the invitation"));
  insistShown(isEqual(body.effect.version, isAnnounced ? (item.version ?? item[1]) : parseOperation(chosen.control.value)));
}

export const OPENING_CHECKS = {
  "ballot.open": checkOpening, "ballot.early": checkEarly, "ballot.support": checkSupport, "ballot.withdraw": checkWithdrawal,
  "assembly.call": checkCall, "assembly.convene": checkCall, "assembly.open": checkItem,
};
