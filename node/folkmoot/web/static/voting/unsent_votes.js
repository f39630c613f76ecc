// @ts-check
// Show the votes and proxies that wait on this phone, and those that the hall refused while no form was waiting.
import { hex } from "../base/ids.js";
import { create, createLine } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { listUnsentVotes, markTold } from "./vote_queue.js";

/** @typedef {Awaited<ReturnType<typeof listUnsentVotes>>[number]} UnsentVote */

/** Return the sentence for the state `unsent`. @param {{ words?: string, isSealed?: boolean }} vote */
export const describeUnsent = ({ words, isSealed }) => (words && !isSealed
  ? gettext("Your “%(answer)s” is not sent yet. Open this page when you are online.", { answer: words })
  : gettext("Your answer is not sent yet. Open this page when you are online."));

/** Return what a vote or proxy is about. @param {UnsentVote} unsent */
export function nameVote({ vote, title }) {
  if (!title) return gettext("A vote");
  if (!vote.startsWith("proxy ")) return title;
  return vote.split(" ")[3] ? gettext("As a proxy: %(title)s", { title }) : gettext("Your proxy: %(title)s", { title });
}

/** @param {UnsentVote} unsent */
function createBox(unsent) {
  const { vote, page, message } = unsent, name = nameVote(unsent);
  const sentence = message === undefined ? describeUnsent(unsent) : `${gettext("Your answer was not accepted.")} ${message}`;
  const box = create("div", { className: "unsent", ariaLive: "polite" },
    create("p", { className: "said", dir: "auto" }, page ? create("a", { href: page }, name) : name), createLine(sentence, "small"));
  const onclick = () => markTold(vote).then(() => box.remove());
  if (message !== undefined) box.append(create("button", { type: "button", className: "do quiet", onclick }, gettext("Close")));
  return box;
}

// Return a box for each one that this page does not show in the place where it was given.
/** @type {(owner: { publicKey: Bytes }, device: { publicKey: Bytes }) => Promise<HTMLElement[]>} */
export async function createVoteBoxes(owner, device) {
  /** @param {UnsentVote} unsent */
  function isShownHere({ vote, message }) {
    const [item, signer, member = "own"] = vote.replace("proxy ", "").split(" ");
    const atAssembly = document.querySelector(`[data-ballots~="${item}"] ~ * [data-for="${member}"]`);
    if (atAssembly) return signer === hex(device.publicKey) && message === undefined;
    const [ballot, key] = vote.split(" "), form = `form[data-act=vote][data-ballot="${ballot}"]`;
    return key === hex(device.publicKey) && document.querySelector(message === undefined ? `${form}, [data-voted="${ballot}"]` : form);
  }
  return (await listUnsentVotes(owner)).filter((one) => !isShownHere(one)).map(createBox);
}
