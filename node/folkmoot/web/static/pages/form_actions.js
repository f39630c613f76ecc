// The actions of forms: one function for each `data-act`. Its arguments are the context (path, council, device, say),
// the form's `data-` attributes, its FormData, the form and the button. It signs operations, and returns {go: address}
// if another page follows. The exports of the scripts in node/folkmoot/features/ are added when this file is served
// (node/folkmoot/web/static_files.py). Work of several steps goes through the context's `send`, which stores it (presses.js).
import { disagree } from "../deciding/agreement.js";
import { writeComment } from "../talk/messages.js";
import { cast, ready } from "../voting/cast_vote.js";
import { choiceOf, drafted, leave, prepare, voted, wait, words } from "../voting/ballot_choice.js";
import { signVotedAnswer } from "../federation/implied_answer.js";
import { parseOperation } from "../base/ids.js";
import { call } from "../sending/submit_operation.js";

export * from "../federation/parent_council.js";
export * from "../federation/delegate_name.js";
export * from "../deciding/absence.js";
export * from "../deciding/agreement.js";
export * from "../frame/chat.js";
export * from "../deciding/first_evening.js";
export * from "../deciding/further_council.js";
export * from "../federation/endorsement.js";
export * from "../deciding/paper_votes.js";
export * from "../deciding/tellers.js";
export * from "../federation/matters.js";
export * from "../federation/tier_answers.js";
export * from "../federation/upward_proposals.js";
export * from "../deciding/motions.js";
export * from "../deciding/this_device.js";
export * from "../deciding/committees.js";
export * from "../deciding/rule_form.js";
export * from "../deciding/quiet_members.js";
export * from "../deciding/new_pledge_round.js";
export * from "../deciding/new_ballot_or_proposal.js";
export * from "../deciding/proposal_changes.js";
export * from "../talk/comments.js";
export * from "../talk/messages.js";
export * from "../talk/paragraphs.js";
export * from "../federation/join_parent_council.js";
export * from "../federation/start_federation.js";
export * from "../frame/notifications.js";
export * from "../keys/invitations.js";
export * from "../keys/phone_confirmation.js";
export * from "./group_chat.js";
export * from "./guest_settings.js";
export * from "./mail_and_calendar.js";

export const markTextRead = ({ path }, { version }) => call(`${path}/read/${version}`, {});

// A refusal is a comment that begins with this sign (node/folkmoot/views/messages/motions/objections.py).
// earlier: the earlier texts to which the member agrees, and may no longer want to.
export async function refuse(context, { on, holds, earlier }, formData) {
  if (formData.get("earlier") === "withdraw") await disagree(context, { what: earlier, holds });
  await writeComment(context, on, `✗ ${formData.get("text").trim()}`.trim());
}

export const vote = (context, _, formData, form) => sendVote(context, form, choiceOf(form), words(form), formData.get("reason"));

// Send one of two crossed answers again.
export const voteAgain = (context, { choice, words: description, reason }) =>
  sendVote(context, document.querySelector("form[data-act=vote]"), JSON.parse(choice), description, reason);

async function sendVote(context, form, choice, description, reason) {
  const { ballot } = form.dataset;
  const { outcome, next, full } = await cast(context.device, await drafted(context, ballot), choice, description, reason);
  if (outcome.state === "refused" || outcome.without_effect) {
    await prepare(context.device, context.council, ballot);  // the next vote follows the one that counts, and not this one
    throw new Error(outcome.message ?? outcome.without_effect);
  }
  await voted(form, next, choice, description);
  if (outcome.state === "waiting") return wait(form, description, full);
  await signVotedAnswer(context, ballot, choice);
  leave(form);
  return { go: `${context.path}/b/${ballot}` };
}

// Vote on a yes-or-no question from the home page.
export async function voteHere({ council, device }, { ballot, choice, words: description }, _, form) {
  const { outcome } = await cast(device, await ready(device, council, ballot), choice, description);
  if (outcome.state === "refused" || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
  if (outcome.state === "waiting") form.closest("[data-item]").querySelector("[data-voted]").hidden = false;
  return { stay: outcome.state === "waiting" };
}

// Dismiss a pending item that the owner of this browser cannot act on.
export const putAway = ({ path }, { item }) => call(`${path}/put-away`, { item }).then(() => ({}));
export const markRead = ({ path }, { row, time }) => call(`${path}/news/read`, { row: Number(row), time: Number(time) }).then(() => ({}));

export const askNoMore = ({ say }, { ballot }) => say("ballot.withdraw", { ballot: parseOperation(ballot) }, { needs: [ballot] }).then(() => ({}));

export async function print() {
  globalThis.print();
}
