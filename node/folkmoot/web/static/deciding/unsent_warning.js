// @ts-check
// Before someone signs out, name what they have not sent.
import { listDraftTexts } from "../sending/drafts.js";
import { hasReachedFiles, listQueued } from "../sending/outbox.js";
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { confirmLoss } from "../frame/question_sheet.js";
import { nameVote } from "../voting/unsent_votes.js";
import { listUnsentVotes } from "../voting/vote_queue.js";

const MAX_CHARACTERS = 80;
/** @param {string} text */
const shorten = (text) => ([...text].length > MAX_CHARACTERS ? `${[...text].slice(0, MAX_CHARACTERS).join("")}…` : text);

/** @type {(lead: string, lines: string[]) => HTMLElement[]} */
const createList = (lead, lines) =>
  lines.length ? [create("p", {}, lead), create("ul", {}, ...lines.map((line) => create("li", {}, create("bdi", {}, shorten(line)))))] : [];

/** Name what is left of an item of the outbox. @type {(item: any) => string[]} */
const nameParts = (item) => (hasReachedFiles(item) && item.names?.length ? item.names : [item.shown || gettext("An answer"), ...(item.names ?? [])]);

// Return whether to sign out: everything was sent, or its owner has seen what was not.
// isRevoked: whether the key is removed from the owner's devices, too.
/** @type {(owner: { publicKey: Bytes }, button: HTMLElement, isRevoked?: boolean) => Promise<boolean>} */
export async function confirmSignOut(owner, button, isRevoked = false) {
  const [items, drafts, votes] = await Promise.all([listQueued(owner), listDraftTexts(owner), listUnsentVotes(owner)]);
  const texts = [...items.flatMap(([, item]) => nameParts(item)), ...drafts];
  const waiting = votes.filter(({ message }) => message === undefined), refused = votes.filter((vote) => !waiting.includes(vote));
  const lists = [
    ...createList(gettext("If you sign out now, this will be lost:"), texts),
    ...createList(isRevoked
      ? gettext("Once this device is removed, these votes may not count:")
      : gettext("These votes stay in this browser. They count only if a member signs in here in time:"), waiting.map(nameVote)),
    ...createList(gettext("These votes were not accepted:"), refused.map(nameVote)),
  ];
  if (!lists.length) return true;
  return confirmLoss(button, gettext("Some things are not sent yet"), lists, gettext("Sign out anyway"));
}
