// The votes that go with an answer to a question from above. The hall only says whether to open a ballot, and names the
// open ones. The phone writes the new ballot itself, and checks the others against signed records.
import { cast, ready } from "../voting/cast_vote.js";
import { labelAnswer } from "../words/operation_words.js";
import { findForeign } from "../copy/foreign_records.js";
import { revealMarks } from "../base/direction_marks.js";
import { parseOperation, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { gettext } from "../base/phone_words.js";
import { isSame, readPart } from "../proofs/proof_signatures.js";
import { findRecord } from "../copy/signed_records.js";
import { Away, call } from "../sending/submit_operation.js";

// As in node/folkmoot/views/messages/federation/answer_title.py.
const TITLE = "Do we say yes to the common council's question?";
const QUESTION = { rule: "majority-simple/1" };
export const MARGIN_MS = 36 * 3600000;

// A body may spell out its defaults.
const isDefault = ([name, value]) => (name === "seats" ? [1] : [null, false, [], {}]).some((empty) => isSame(value, empty));
const omitDefaults = (fields) => Object.fromEntries(Object.entries(fields).filter((field) => !isDefault(field)));
export const hasOnly = (fields, expected, ...free) => isSame(omitDefaults({ ...fields, ...Object.fromEntries(free.map((name) => [name, null])) }), expected);

// Throw unless a ballot decides exactly `effect` by a simple majority. Return whether the member wants to vote in it:
// its opener's own words could ask anything, so she reads them first.
function approveBallot(record, effect, choice) {
  const { kind, body, contents } = record;
  insistMatches(kind === "ballot.open" && hasOnly(body.effect, effect, "why") && hasOnly(body.question, QUESTION));
  insistMatches(hasOnly(body, {}, "effect", "question", "epoch", "deadline", "title", "text"));
  const indexes = [...new Set([body.title, body.text ?? body.title])];
  if (contents.length !== indexes.length || indexes.some((index) => !contents[index])) return false;  // files and erased words cannot be shown
  const words = [...indexes.map((index) => new TextDecoder().decode(readPart(record, index))), body.effect.why].filter(Boolean).join("\n\n");
  return words === TITLE || confirm(`${gettext("Someone started a vote on this in their own words. Vote “%(answer)s” there too?", { answer: labelAnswer(choice) })}\n\n${revealMarks(words)}`);
}

// Return the checked plan for `signVotes`. Nothing is signed.
export async function planVotes({ path, council, device }, question, choice) {
  const above = await findForeign(council, parseOperation(question));
  insistMatches(above?.kind === "ballot.open" && above.body.endorses);
  const effect = { kind: "instruct", parent: unhex(above.council), ballot: parseOperation(question), split: [[1, 1, "yes"]] };
  const fetchPlan = (skipped) => call(`${path}/asked/${question}/votes`, { answer: choice, skipped });
  const plan = await fetchPlan([]), votes = [], skipped = [];
  for (const ballot of new Set(plan.ballots)) {
    if (approveBallot(await findRecord(council, parseOperation(ballot)), effect, choice)) votes.push(await ready(device, council, ballot));
    else skipped.push(ballot);
  }
  const { opening } = skipped.length ? await fetchPlan(skipped) : plan;
  insistMatches(choice !== "abstain" || (!opening && votes.every(({ draft }) => draft.replaces)));  // it must not fill a quorum
  return { votes, opening: opening && { question: QUESTION, title: 0, effect, deadline: above.body.deadline - MARGIN_MS } };
}

export async function castOrThrow(device, voteData, choice) {
  const { outcome } = await cast(device, voteData, choice, labelAnswer(choice));
  if (outcome.state === "waiting") throw new Away();
  if (outcome.state === "refused" || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
}

export async function signVotes({ council, device, say }, { votes, opening }, choice) {
  const vote = (voteData) => castOrThrow(device, voteData, choice);
  for (const voteData of votes) await vote(voteData);
  if (!opening) return;
  const ballot = await say("ballot.open", (at) => ({ ...opening, epoch: unhex(at.epoch_digest) }), { texts: [TITLE] });
  await vote(await ready(device, council, ballot));
}
