// A group's first evening: the invitation link for its chat, and the vote on the rule that a majority admits new
// members.
import { kept } from "../base/browser_storage.js";
import { cast, ready } from "../voting/cast_vote.js";
import { chat } from "../frame/chat.js";
import { decode } from "../base/codec.js";
import { unhex } from "../base/ids.js";
import { createInvitation } from "../keys/invitations.js";
import { renew } from "../frame/live_update.js";

const HOUR = 3600000;

async function openBallot({ say }, { effect, hours, title }) {
  const body = ({ epoch_digest, now }) => ({
    epoch: unhex(epoch_digest), question: { rule: "majority-simple/1" }, title: 0, deadline: now + Number(hours) * HOUR, effect: decode(unhex(effect)),
  });
  return say("ballot.open", body, { texts: [title] });
}

const voteYes = async ({ device, council }, ballot) => cast(device, await ready(device, council, ballot), "yes");

export async function askUsualRules(context, data) {
  await voteYes(context, await openBallot(context, data));
}

// Open the vote that the start page announced, and create the link, when the founder's first page opens.
export async function beginEvening(context, { dataset }) {
  if ((await kept("start")) === undefined) return;  // another browser of the founder
  try {
    if (dataset.effect) await askUsualRules(context, dataset);
    if (dataset.uses) await createInvitation(context, dataset.uses, 1);
    await renew();
  } catch {
    // The next page tries again: it has the same element as long as something is missing.
  }
}

export async function sendInvitation(context, { uses, address, ...texts }) {
  return chat(context, { ...texts, address: address || `${location.origin}/open#${await createInvitation(context, uses, 1)}` });
}

// Only the founder's browser knows the secret of the host's link, with which the group was started.
export async function startAgain(_, { group, name }) {
  const secret = await kept("start");
  if (!secret) throw new Error("elsewhere");
  const host = location.host.replace(/^[^.]+\./, "");
  return { go: `https://${host}/start/${encodeURIComponent(secret)}#${new URLSearchParams({ group, name })}` };
}
