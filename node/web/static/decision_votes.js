// The checks before a phone signs a vote or a proxy (decisions.js).
import { kept } from "./browser_storage.js";
import { listChanges } from "./charter_words.js";
import { findHelped } from "./helped_voters.js";
import { hex, operationText, parseOperation } from "./ids.js";
import { gettext } from "./phone_words.js";
import { readText } from "./proof_signatures.js";
import { checkAddress, checkQuestion, checkTitle, findCard } from "./shown_ballot.js";
import { insistShown, isVisible, normalise, readShown } from "./shown_card.js";
import { ANY, checkChoice, fieldOf, fits, isEqual, listNames, readAnswer, readOne } from "./shown_choice.js";
import { choices, loadBallot, recordsOf } from "./signed_ballots.js";
import { isLatestVote } from "./vote_order.js";

export const isLabelled = (press, ...labels) => Boolean(press) && labels.some((label) => fits(press.label, label));

// Return whether an effect only replaces the rules of a group's first day by the usual ones, which the founder's phone
// proposes without a press (node/councils/founding_rules.py).
export async function setsUsualRules(effect, records) {
  const before = effect?.kind === "charter" && (await records.findCharter(effect.replaces));
  if (!before || !isEqual(before.thresholds.admission, ["at_least", 1, 12])) return false;
  const usual = { ...before, size: { ...before.size, max: 50 }, thresholds: { ...before.thresholds, admission: ["more_than", 1, 2] }, limits: { ...before.limits, storage: 10 * 2 ** 20 } };
  return !listChanges(usual, effect.charter).length;
}

// Throw unless the form says who can read the vote, as the ballot does. names: those of a voter on paper.
function checkSecrecy(card, { hidden, secret }, names) {
  if (secret?.length) return;  // no page can promise more than that
  const shown = readOne(card, ".readers");
  const sentences = hidden ? [
    gettext("No one sees the votes before the end, except the hall’s computer."),
    gettext("No one sees the votes before the end, except %(name)s, who runs this server.", { name: ANY }),
    gettext("All members can read your amounts after the end, with your name."),
  ] : [
    gettext("Everyone here can see how you voted."),
    gettext("All members can read your amounts, with your name."),
    ...names.map((name) => gettext("Everyone here can see how %(name)s voted.", { name })),
  ];
  insistShown(sentences.some((sentence) => fits(shown, sentence)));
}

// Return the part of a form that has one voter's answer. names: that voter's, unless it is the phone's owner.
function findAnswer(form, voter, names) {
  const parts = [...form.querySelectorAll("fieldset[data-for]")];
  if (!parts.length) {
    const whose = readShown(form.querySelector(".send > p"), "#says"), [, , , , , page, named] = location.pathname.split("/");
    const labels = voter ? names.map((name) => gettext("%(name)s’s answer:", { name })) : ["", gettext("Your answer:"), gettext("Not sent yet:")];
    insistShown(labels.some((label) => fits(whose, label)) && (voter ? named === operationText(voter) : page !== "for"));
    return form;
  }
  const legends = names.length ? names.map((name) => gettext("%(name)s’s answer", { name })) : [gettext("Your answer")];
  const part = parts.find(({ dataset }) => dataset.for === (voter ? operationText(voter) : "own"));
  insistShown(part && legends.some((legend) => fits(readOne(part, "legend > .whose"), legend)));
  return part;
}

// Throw unless a vote says the same as the one that it replaces, and that is the latest.
async function checkRepeated({ council, device, body, texts = [] }, choice, records) {
  insistShown(body.replaces);
  const earlier = await records.find(body.replaces), stored = body.commitment && (await kept(`said ${operationText(body.ballot)}`));
  insistShown(await isLatestVote(device, council, earlier));
  insistShown(isEqual(choice, stored?.cast === operationText(body.replaces) ? stored.choice : earlier.body.choice));
  insistShown(!texts.length || fits(normalise(texts[0]), readText(earlier, earlier.body.reason) ?? ""));
}

async function checkCast(decision) {
  const { council, device, body, texts = [], press } = decision, records = recordsOf(council), choice = choices.get(body);
  insistShown(choices.has(body));
  const opening = await records.find(body.ballot), { lines } = await loadBallot(council, operationText(body.ballot));
  const isOwnYes = opening.author === hex(device.publicKey) && choice === "yes" && !body.revision;
  if (isOwnYes && (await setsUsualRules(opening.body.effect, records))) return;
  insistShown(press);
  const { form } = press, card = findCard(form);
  checkAddress(opening);
  if (isLabelled(press, gettext("Keep my vote"))) return Promise.all([checkTitle(card, opening, records), checkRepeated(decision, choice, records)]);
  await checkQuestion(card, opening, lines, records, ["no", "disagree", "block", "abstain"].includes(choice));
  const onPaper = await findHelped(council, device);
  const voter = body.for ?? (onPaper && parseOperation(onPaper.membership)), names = voter ? await listNames(voter, records) : [];
  checkSecrecy(card, opening.body, names);
  insistShown(!texts.length || isVisible(form.elements.reason));
  if (!isLabelled(press, gettext("Vote"), gettext("Change my vote"))) return insistShown(!voter && !opening.body.question.options?.length && readAnswer(press.label) === choice);
  await checkChoice(findAnswer(form, voter, names), opening.body, choice, records);
}

// The code on a letter only gives the key of the member whom the form names, so that name needs no check.
async function checkProxy({ council, body, press }) {
  const records = recordsOf(council), isLetter = isLabelled(press, gettext("Enter it"));
  insistShown(isLetter || (isLabelled(press, gettext("Confirm")) && fits(readOne(press.form, "legend"), gettext("Who votes for you?"))));
  checkAddress(await records.find(body.call));
  const names = body.to ? await listNames(body.to, records) : [gettext("No one. I vote myself.")], list = press.form.querySelector("select[name=to]");
  const ticked = [...press.form.querySelectorAll("label.answer")].filter((row) => fieldOf(row).checked);
  insistShown(isLetter ? isVisible(list) && fits(readShown(list.labels[0]), gettext("Who votes for them?")) : ticked.length === 1);
  const shown = isLetter ? normalise(list.selectedOptions[0].label) : readOne(ticked[0], body.to ? "[dir]" : "span");
  insistShown(names.some((name) => fits(shown, name)));
}

export const VOTE_CHECKS = { "ballot.cast": checkCast, "proxy.cast": checkCast, "proxy.give": checkProxy };
