// Check the forms with which a member proposes an effect within a council. Each returns whether the form shows it.
import { whole } from "./amounts.js";
import { formatCode } from "./effect_words.js";
import { operationText, parseOperation } from "./ids.js";
import { ShownWords } from "./motion_headings.js";
import { gettext } from "./phone_words.js";
import { isSame } from "./proof_signatures.js";
import { fits } from "./sentence_patterns.js";
import { isVisible } from "./shown_card.js";
import { findHeading, hasLine, says, showsCharter } from "./shown_motion.js";

// People may still type these (EARLIER_TASK_NAMES in node/api/messages/phrases.py).
const EARLIER_TREASURER_NAMES = ["looks after our money", "kümmert sich um unser Geld", "cuida nuestro dinero", "s’occupe de notre argent", "paramıza bakıyor", "العناية بأموالنا"];

// Return the parts of the page's address after the council, such as ["m", id].
export const readAddress = () => location.pathname.split("/").slice(3);
export const isLabelled = ({ label }, ...patterns) => patterns.some((pattern) => fits(label, pattern));
const asksOthers = (press) => isLabelled(press, gettext("Ask the others"));
const keepLetters = (text) => text.normalize("NFC").toLowerCase().replace(/[^\p{L}\p{M}\p{N}]+/gu, "");

async function showsRemoval(press, { membership }) {
  const name = await new ShownWords(press).name(membership);
  return asksOthers(press) && readAddress()[1] === operationText(membership) && says(findHeading(press.button), gettext("%(name)s should leave", { name }));
}

async function showsOffice(press, { office, members }) {
  const { button } = press, words = new ShownWords(press), { task } = button.form.elements, ticked = [...button.form.querySelectorAll("input:checked")];
  const titles = office === "treasurer" ? [office, gettext("treasurer"), ...EARLIER_TREASURER_NAMES] : [office.trim()];
  const isNamed = task && isVisible(task) ? titles.map(keepLetters).includes(keepLetters(task.value)) : says(findHeading(button), ...titles);
  const names = await Promise.all(members.map((member) => words.name(member)));
  return asksOthers(press) && isNamed && ticked.length === names.length && ticked.every((box, index) => !box.hidden && says(box.closest("label"), names[index]));
}

async function showsShares(press, { shares }) {
  const words = new ShownWords(press), names = await Promise.all(shares.map(([member]) => words.name(member)));
  return asksOthers(press) && shares.every(([member, number], index) => {
    const field = press.button.form.elements[operationText(member)];
    return field instanceof Element && isVisible(field) && whole(field.value) === number && says(field.previousElementSibling, names[index]);
  });
}

async function findProposal(press, id) {
  const { kind, body } = await press.find(id);
  return kind === "proposal.suggest" ? findProposal(press, body.on) : kind === "proposal.amend" ? body.proposal : id;
}

// The first part of a page's address -> a feature's check for the erasures that are proposed there.
export const ERASURE_FORMS = new Map();

// Elsewhere, an erasure is of a copy of the proposal at this address.
async function showsErasure(press, { operation, attachment }) {
  const { kind, body } = await press.find(operation), [page, id] = readAddress();
  if (ERASURE_FORMS.has(page)) return ERASURE_FORMS.get(page)(press, { kind, body }, attachment);
  const asks = gettext("Ask the others to delete the copies");
  const isAsked = isLabelled(press, asks) || (isLabelled(press, gettext("Delete what I wrote")) && says(press.button.form.querySelector("input:checked")?.closest("label"), asks));
  return isAsked && page === "p" && kind === "proposal.suggest" && attachment === body.text && isSame(await findProposal(press, operation), await findProposal(press, parseOperation(id)));
}

export const FORMS = {
  remove: showsRemoval,
  office: showsOffice,
  shares: showsShares,
  erase: showsErasure,
  charter: (press, effect) => isLabelled(press, gettext("Ask the others"), gettext("Ask the others to allow it")) && showsCharter(press, press.button.form, effect),
  overrule: async (press, { ballot }) => asksOthers(press) && says(findHeading(press.button), await new ShownWords(press).title(ballot)),
  tellers: async (press, effect) => (isLabelled(press, gettext("Use it for counting")) || (asksOthers(press) && readAddress()[0] === "move"))
    && hasLine(press.button, press.button.form, await formatCode(effect)),
};
