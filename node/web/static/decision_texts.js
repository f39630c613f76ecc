// The checks for agreeing to a text, and for withdrawing such an agreement or a proposal.
import { hex, parseOperation, unhex } from "./ids.js";
import { findMembers } from "./own_agreements.js";
import { gettext, ngettext } from "./phone_words.js";
import { ANY_NUMBER, ANY_TEXT, fits } from "./sentence_patterns.js";
import { insistShown, isVisible, readShown } from "./shown_card.js";
import { checkShownFiles, checkShownMatter, checkWords, isSameTitle, listVisible, loadVersion, showsNoOtherText } from "./shown_text.js";
import { isSameText } from "./text_comparison.js";

const PLURAL_EXAMPLES = [0, 1, 2, 3, 11, 100];
const says = (label, ...sentences) => sentences.some((sentence) => fits(label, sentence));
const saysAgree = ({ label }) => says(
  label, gettext("Yes"), gettext("Yes, after all"), gettext("Yes, I agree"), gettext("I agree"), gettext("I still agree"), gettext("Agree and decide"),
  gettext("%(name)s agrees", { name: ANY_TEXT }), gettext("Propose and agree"), gettext("Propose this version"), gettext("Propose it"),
  gettext("Propose this rota"), gettext("Ask for approval"),
);
export const saysWithdraw = ({ label }) => says(label, gettext("Withdraw my agreement"), gettext("Undo"));

// Return the part of the page that a form answers, and the title that it shows there.
function readCard(form) {
  const page = location.pathname.split("/")[3], main = document.querySelector("main"), item = form.closest("details, section");
  const read = (part, selector) => listVisible(part, selector).map((title) => readShown(title));
  const [card, titles] = form.matches(".editor") ? [form, "h2.named"]
    : page === "p" ? [main, read(main, "h1").length ? "h1" : null]
    : page === "m" ? [main, ".ask > h2"]
    : !page || page === "paper" ? [item, item.querySelector(":scope > summary h2") ? ":scope > h2, :scope > summary > h2" : ":scope > h2, :scope > summary"]
    : [main, read(main, ".text-title").length ? ".text-title" : "h1"];
  return { card, titles: titles ? read(card, titles) : read(document, ".bar > div > b") };
}

// The address is enough to name a text that has lost its title.
const isNamed = (titles, { title }) => (title === null ? location.pathname.split("/")[3] === "p" : titles.length && titles.every((one) => isSameTitle(one, title)));

// Twins show the same words, but the address says which one the member has opened.
async function checkAddress({ proposal }, find) {
  const [page, id] = location.pathname.split("/").slice(3);
  if (page !== "p" && page !== "m") return;
  const { body } = await find(parseOperation(id));
  insistShown(proposal === hex((body.effect ?? body).proposal ?? parseOperation(id)));
}

function checkChosenMatter({ elements: { matter: field } }, matter) {
  const label = isVisible(field) ? field.selectedOptions[0].label : gettext("No subject: for all communes");
  const describe = (count) => ngettext("%(matter)s (%(count)s commune)", "%(matter)s (%(count)s communes)", count, { matter, count: ANY_NUMBER });
  insistShown(matter ? says(label, ...PLURAL_EXAMPLES.map(describe)) : says(label, gettext("No subject: for all communes")));
}

// Throw unless the card around a form shows a version. The arguments are as for `checkWords`.
export async function checkCard(form, version, find, { replaces, matter } = {}) {
  const { title, text } = form.elements, isEditor = form.matches(".editor");
  if (version.proposal) await checkAddress(version, find);
  if (!isEditor && isVisible(title) && isVisible(text)) {  // a feature's form for a new proposal
    return insistShown(isSameText(title.value, version.title) && isSameText(text.value, version.text) && !(replaces || matter || version.files.length));
  }
  const { card, titles } = readCard(form), shown = await checkWords(card, version, find, replaces);
  // An amendment has to be shown as one.
  insistShown(!replaces || shown.bases.some(({ proposal }) => proposal === version.proposal));
  // A card may have the old title, if its changes show the new one. A preview has none that equals its text.
  const names = [version, ...shown.bases.filter(({ isRenamed }) => isRenamed)].map((one) => one.title);
  insistShown(card.contains(form));
  insistShown(titles.length || (isSameText(version.title, version.text) && listVisible(card, ".doc").length));
  insistShown(titles.every((one) => names.some((name) => name !== null && isSameTitle(one, name))));
  if (isEditor) {
    checkChosenMatter(form, matter);
    insistShown(version.files.length === listVisible(form, ".named-files bdi").length);
  } else {
    checkShownMatter(card, matter);
    checkShownFiles(card, shown);
  }
}

export async function checkAdoption({ effect, press, find }) {
  const version = await loadVersion(effect.version, find);
  insistShown(saysAgree(press) && version.proposal === hex(effect.proposal));
  await checkCard(press.form, version, find, effect);
  press.agreed = [...(press.agreed ?? []), version];
}

// Return whether agreeing to the versions `agreed` replaces an agreement to `earlier`. That is so for a text by the same
// author or by the member, and under the first two versions of the rules for any text of the proposal.
async function isReplaced({ council, device, find }, earlier, agreed) {
  if (agreed.some(({ id, proposal }) => id === earlier.id || proposal !== earlier.proposal)) return false;
  const [old, ...later] = await Promise.all([earlier, ...agreed].map(({ id }) => find(unhex(id))));
  const keys = [...later.map(({ author }) => author), hex(device.publicKey)];
  if (keys.includes(old.author)) return true;
  const { rules } = (await find(parseOperation(council))).body.charter;
  if (!rules.some((rule) => /^folkmoot\/(?![12]$)/.test(rule))) return true;
  // Without a copy, the phone cannot tell an author's second device from another author.
  const [author, ...others] = await findMembers(council, [old.author, ...keys]);
  return author && others.every(Boolean) ? others.includes(author) : later.some(({ depth }) => old.depth <= depth);
}

export async function checkTextWithdrawal(decision) {
  const { effect, press, find } = decision, { form, agreed } = press, version = await loadVersion(effect.version, find);
  await checkAddress(version, find);
  if (agreed) return insistShown(await isReplaced(decision, version, agreed));
  const { card, titles } = readCard(form);
  if (saysWithdraw(press)) return insistShown(isNamed(titles, version) && showsNoOtherText(card, version.text));
  // A refusal can withdraw the agreement to an earlier text, which may have had another title.
  const answers = listVisible(form, "label").filter((label) => label.querySelector(":scope > :checked")).map((label) => readShown(label));
  insistShown(says(press.label, gettext("Send")) && says(answers.join(), gettext("No, withdraw it")));
  const refused = await loadVersion(parseOperation(form.dataset.on), find);
  insistShown(refused.proposal === version.proposal && [version, refused].some((one) => isNamed(titles, one)));
}

export async function checkProposalWithdrawal({ body, press: { form, label }, find }) {
  const shown = await loadVersion(parseOperation(form.dataset.version), find);
  await checkAddress(shown, find);
  insistShown(says(label, gettext("Withdraw my proposal")) && shown.proposal === hex(body.proposal) && isNamed(readCard(form).titles, shown));
}
