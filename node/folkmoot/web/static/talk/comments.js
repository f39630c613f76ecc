// Annotations of decisions, such as whom they strongly affect. form_actions.js passes these functions on to the pages.
import { cast, ready } from "../voting/cast_vote.js";
import { keep, kept } from "../base/browser_storage.js";
import { labelOf } from "../frame/form_submit.js";
import { parseOperation } from "../base/ids.js";
import { call } from "../sending/submit_operation.js";
import { insistMatches } from "../base/mismatch.js";
import { findRecord } from "../copy/signed_records.js";
import { isLatestVote } from "../voting/vote_order.js";

// Mark the member as strongly affected. The text, on how they are affected and what would help, is optional and can be
// added later.
export function touch({ say }, { on }, formData) {
  const text = formData.get("text").trim();
  return say("talk.touch", { on: parseOperation(on), touched: true, ...(text && { text: 0 }) }, { needs: [on], texts: text ? [text] : [] });
}

// Like a comment or a suggestion, or undo that. likes: "true" or "false", what the press says.
export const like = ({ say }, { on, likes }, _, form) =>
  say("talk.like", { on: parseOperation(on), likes: likes === "true" }, { needs: [on], shown: labelOf(form.querySelector("button")).trim() });

export const untouch = ({ say }, { on }) => say("talk.touch", { on: parseOperation(on), touched: false }, { needs: [on] });

// Send the same vote again, for a member who has now read whom the decision strongly affects. If votes are hidden until
// the end, only the phone that sent the vote can repeat it.
export async function stand({ council, device }, { ballot, cast: last, choice, reason }) {
  const key = `said ${ballot}`, stored = choice ? { choice: JSON.parse(choice) } : await kept(key);
  if (!choice && stored?.cast !== last) throw new Error("forgotten");
  const voteData = await ready(device, council, ballot), { replaces } = voteData.draft;
  insistMatches(replaces === last && (await isLatestVote(device, council, await findRecord(council, parseOperation(replaces)))));
  const { outcome, next } = await cast(device, voteData, stored.choice, "", reason);
  if (!choice) await keep(key, { ...stored, cast: next.draft.replaces });
  if (outcome.state === "refused" || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
}

// Record who carries out a decision, and its progress. Each annotation replaces the previous one completely, so the
// form contains everything that should be kept.
export function deed({ say }, { on, does }, formData, form, button) {
  const fields = Object.fromEntries(["by", "again", "stands"].map((name) => [name, formData.get(name)]).filter(([, value]) => value));
  const text = (formData.get("text") ?? "").trim();
  const assignment = does && button.name !== "only" && { does: does === "yes" };
  if (!assignment && !text && !Object.keys(fields).length) fields.stands = "going";  // an empty annotation would leave the previous one in force
  return say("talk.deed", { on: parseOperation(on), ...assignment, ...fields, ...(text && { text: 0 }) }, { needs: [on], texts: text ? [text] : [] });
}

// Record that a decision was reviewed and nothing about it changes.
export const looked = ({ say }, { on }) => say("talk.deed", { on: parseOperation(on) }, { needs: [on] });

// Ask to hide or show a text, for a reason that everyone can read. For one's own text, this asks the others to show it
// again.
export const hide = ({ say }, { on }, formData) =>
  say("talk.hide", { on: parseOperation(on), hidden: true, reason: 0 }, { needs: [on], texts: [formData.get("reason").trim()] });
export const show = ({ say }, { on }) => say("talk.hide", { on: parseOperation(on), hidden: false }, { needs: [on] });

// Change the text of a comment. If it is unchanged, nothing is signed, so the comment is not marked as edited.
export async function edit({ say }, { on, at }, formData, form) {
  const text = formData.get("text").trim();
  if (text !== form.elements.text.defaultValue.trim()) await say("talk.edit", { on: parseOperation(on), text: 0 }, { needs: [on], texts: [text] });
  return { go: at };
}

// edits: the ids of the operations that edited the text. They are erased first, since the page only offers to erase
// until the original operation is erased.
// namings: "operation/index" for each attachment with the names of its files. They are erased first too.
// names: those of the files that stay. They are signed last, since a server that is full only accepts the erasures.
export async function erase({ say }, { operation, attachments, edits, namings, names }) {
  const eraseParts = (id, indexes) => say("talk.erase", { operation: parseOperation(id), attachments: indexes.map(Number) }, { needs: [id] });
  for (const id of edits?.split(" ").filter(Boolean) ?? []) await eraseParts(id, [0]);
  for (const naming of namings?.split(" ").filter(Boolean) ?? []) {
    const [id, index] = naming.split("/");
    await eraseParts(id, [index]);
  }
  await eraseParts(operation, attachments.split(" "));
  if (names) await say("talk.names", { on: parseOperation(operation), names: 0 }, { needs: [operation], texts: [names] });
}

export const unread = ({ path }, { member, muted }) => call(`${path}/unread`, { member, muted: muted !== undefined });

export const summarise = ({ say }, { on, replaces }, formData) =>
  say("talk.summary", { on: parseOperation(on), text: 0, ...(replaces && { replaces: parseOperation(replaces) }) }, { needs: [on, ...(replaces ? [replaces] : [])], texts: [formData.get("text").trim()] });
