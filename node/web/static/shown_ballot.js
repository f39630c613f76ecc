// Compare the question on a card with the operation that opened its ballot.
import { operationText, unhex } from "./ids.js";
import { gettext, ngettext } from "./phone_words.js";
import { readText } from "./proof_signatures.js";
import { insistShown, normalise, readShown } from "./shown_card.js";
import { fits, readOne } from "./shown_choice.js";
import { checkShownText, dropHosts, isSameTitle, loadVersion } from "./shown_text.js";
import { isSameText } from "./text_comparison.js";

const MAX_TITLE_LENGTH = 200;

export const findCard = (form) => form.closest("[data-item], [data-vote], main") ?? form;
const listVisible = (part, selector) => [...part.querySelectorAll(selector)].filter((element) => readShown(element));

// Throw if this is the page of another ballot or assembly, which may have the same words.
export function checkAddress({ id, body }) {
  const [, , , page, named] = location.pathname.split("/");
  if (page === "b" || page === "assembly") insistShown(named === operationText((page === "assembly" && body.call) || unhex(id)));
}

// Throw unless a card has the title of a ballot. That of a text may come first, or stand in for it if the text is changed.
export async function checkTitle(card, opening, records) {
  const { title: index, effect } = opening.body, own = readText(opening, index);
  const [heading] = listVisible(card, "h1, h2, .voted-on"), shown = heading ? readShown(heading) : "";
  insistShown(listVisible(card, location.pathname.split("/")[3] === "b" && card.matches("main") ? "h1" : ":is(h1, h2, h3):not(.voted-text *)").length === 1);
  if (own?.trim() ? isSameText(shown, own) : fits(shown, gettext("A vote")) || fits(shown, gettext("This has not arrived yet."))) return;
  insistShown(effect?.kind === "adopt");
  const full = (await loadVersion(effect.replaces ?? effect.version, records.find)).title ?? gettext("an untitled proposal"), letters = [...full];
  const title = letters.length > MAX_TITLE_LENGTH ? `${letters.slice(0, MAX_TITLE_LENGTH - 1).join("")}…` : full;
  const changes = [1, 2, ...(shown.match(/\d+/g) ?? []).map(Number)].map((number) => ngettext("This vote would change %(title)s in %(number)s place", "This vote would change %(title)s in %(number)s places", number, { title, number }));
  const headlines = effect.replaces ? [gettext("This vote would replace %(title)s", { title }), ...changes] : [];
  insistShown([`${full}: ${own}`, ...headlines].some((words) => isSameText(shown, words)));
}

// Pages hide the signs that format a text, add hosts to some addresses, and cut off very long texts.
const MAX_TEXT_LENGTH = 200000;
const dropFormatting = (text) => dropHosts(text).replace(/[#>*]/g, "");

// Throw unless a card has this description, or none if it is null.
export function checkDescription(card, text) {
  const shown = listVisible(card, ".description").map((part) => readShown(part, text?.length > MAX_TEXT_LENGTH && ".rest")).join(" ");
  insistShown(isSameText(dropFormatting(shown), dropFormatting([...(text ?? "")].slice(0, MAX_TEXT_LENGTH).join(""))));
}

// Throw unless a card shows the texts that a ballot is about. Its opener can pin anything, and pages only show versions.
async function checkTexts(card, { effect, pins = [], proposal }, records, isAgainst) {
  const parts = [...card.querySelectorAll(".voted-text")], adopts = effect?.kind === "adopt";
  const named = await Promise.all((adopts ? [effect.version] : pins).map(records.find));
  const versions = [...new Map(named.filter(({ kind }) => adopts || kind.startsWith("proposal.")).map((one) => [one.id, one])).values()];
  if (!adopts && (!parts.length || (proposal && !versions.length))) return;  // the ballot decides about no text
  insistShown(parts.length === versions.length);
  for (const [index, version] of versions.entries()) {
    if (isAgainst && [gettext("This was deleted."), gettext("This has not arrived yet.")].some((words) => readShown(parts[index]).startsWith(normalise(words)))) continue;
    if (isAgainst && readText(version, version.body.text)?.length > MAX_TEXT_LENGTH) continue;
    const { title, text } = await checkShownText(parts[index], unhex(version.id), records.find, { replaces: adopts ? effect.replaces : null });
    insistShown(listVisible(parts[index].parentElement, ":scope > h2").every((heading) => isSameTitle(readShown(heading), title)));
    // A text that is its own title may be shown only as that.
    insistShown(title !== text || listVisible(parts[index], ".doc, .diff").length || listVisible(card, "h1, h2, b").some((heading) => isSameText(readShown(heading), title)));
  }
}

// Throw unless a card shows a ballot's title, its description and its effect.
// lines: what the phone has written about the effect. isAgainst: whether the vote is one that needs no missing text.
export async function checkQuestion(card, opening, lines, records, isAgainst) {
  const { text: index, title, effect, question } = opening.body, text = readText(opening, index);
  await checkTitle(card, opening, records);
  const isComplete = readText(opening, title) !== null && (text !== null || !Number.isInteger(index));
  insistShown(isComplete || isAgainst || question.options?.length);
  checkDescription(card, text);
  await checkTexts(card, opening.body, records, isAgainst);
  const office = effect?.office === "treasurer" ? gettext("treasurer") : effect?.office;
  insistShown(isSameText(readOne(card, ".office"), effect?.kind === "elect" ? gettext("Election: %(office)s", { office }) : ""));
  insistShown(listVisible(card, ".decides").map((line) => readShown(line)).join() === lines.map(normalise).join());
}
