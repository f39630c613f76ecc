// @ts-check
// Before someone signs out, name what they have not sent.
import { listDraftTexts } from "../sending/drafts.js";
import { labelOf } from "../frame/form_submit.js";
import { hasReachedFiles, listQueued } from "../sending/outbox.js";
import { create } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { ask } from "../frame/moved_buttons.js";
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
  const title = gettext("Some things are not sent yet");
  const leave = create("button", { className: "do quiet", onclick: () => sheet.close("leave") }, gettext("Sign out anyway"));
  const sheet = create("dialog", { className: "begins signing-out", ariaLabel: title }, create("h2", { tabIndex: -1, autofocus: true }, title), ...lists,
    create("div", { className: "duo" }, create("button", { className: "do", onclick: () => sheet.close() }, gettext("Back")), leave));
  button.textContent = labelOf(button);  // nothing is being sent
  document.getElementById("main")?.append(sheet);
  sheet.showModal();
  ask(leave);  // a double tap must not answer it
  return new Promise((resolve) => (sheet.onclose = () => resolve(sheet.returnValue === "leave"))).finally(() => sheet.remove());
}
