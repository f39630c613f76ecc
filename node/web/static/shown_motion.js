// Check that the card around a pressed button shows an effect within a council: in its heading, in the sentences about
// a charter, and in its small print (node/api/messages/signed_terms.py).
import { FIELD_WORDS, describeChange, formatField, listChanges } from "./charter_words.js";
import { CODED_KINDS, formatCode } from "./effect_words.js";
import { MAX_NAMED_PEOPLE, ShownWords, buildHeading } from "./motion_headings.js";
import { gettext } from "./phone_words.js";
import { ANY_NUMBER, ANY_TEXT, fits, oneOf } from "./sentence_patterns.js";
import { readShown } from "./shown_card.js";
import { fetchCharter } from "./signed_charters.js";

export const says = (element, ...patterns) => Boolean(element) && fits(readShown(element), oneOf(...patterns));
export const getCard = (heading) => heading.closest("li, details, form, section, main");

// List the visible elements in `part` that come before the button, except those in members' own texts.
export const listBefore = (button, part, selector) => [...part.querySelectorAll(selector)]
  .filter((element) => element.compareDocumentPosition(button) === Node.DOCUMENT_POSITION_FOLLOWING && !element.closest(".said") && readShown(element));

// Return the nearest heading above a button that says what it is about, or undefined.
export function findHeading(button) {
  const neutral = [gettext("Do you agree?"), gettext("Do you disagree?"), gettext("What will happen"), gettext("You said no. Now it is up to the others.")];
  return listBefore(button, document, "h1, h2, summary, .motion-title").findLast((heading) => getCard(heading)?.contains(button) && !says(heading, ...neutral));
}

export const hasLine = (button, card, pattern) => listBefore(button, card, "p, li").some((line) => says(line, pattern));

// Return whether a card shows each change of a charter, and no others.
export async function showsCharter({ button, council }, card, { charter, replaces }) {
  const lines = listBefore(button, card, "p, li").map((line) => readShown(line)), terms = listBefore(button, card, ".terms").map((line) => readShown(line));
  const old = await fetchCharter(council, replaces), changes = listChanges(old, charter), isShown = (pattern) => lines.some((line) => fits(line, pattern));
  const claimed = [
    ...Object.entries(FIELD_WORDS).filter(([, [, say]]) => isShown(say({ before: ANY_TEXT, after: ANY_TEXT }))).map(([field]) => field),
    ...terms.flatMap((line) => line.match(/^[a-z_.]+(?=: )/) ?? []),
  ];
  return Boolean(old) && changes.every((change) => isShown(describeChange(change, ANY_NUMBER) ?? formatField(change)))
    && claimed.every((name) => changes.some(({ field }) => field === name));
}

// Return whether a heading and its card ask for agreement to exactly this effect.
export async function showsEffect(press, heading, effect) {
  const words = new ShownWords(press), { button } = press, { kind, members } = effect;
  if (!says(heading, await buildHeading(effect, words))) return false;
  const card = getCard(heading);
  if (kind === "charter") return showsCharter(press, card, effect);
  if (kind === "office" && members.length > MAX_NAMED_PEOPLE && !hasLine(button, card, await words.names(members))) return false;
  return !(CODED_KINDS.includes(kind) || words.hasSeat) || hasLine(button, card, await formatCode(effect));
}
