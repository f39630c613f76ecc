// Answer a vote above a middle tier in its own terms (node/folkmoot/views/queries/federation/tier_ballots.py). The hall only
// names ballots and answers. The phone reads from their signed records which vote stands for the member's answer.
import { castOrThrow, hasOnly, MARGIN_MS } from "./answer_votes.js";
import { tell } from "./parent_council.js";
import { answerOf } from "../voting/ballot_choice.js";
import { ready } from "../voting/cast_vote.js";
import { findForeign } from "../copy/foreign_records.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { isSame, readText } from "../proofs/proof_signatures.js";
import { findRecord } from "../copy/signed_records.js";
import { call } from "../sending/submit_operation.js";

// As in node/folkmoot/views/messages/federation/answer_title.py.
const TITLE = "Do we give this answer to the common council's question?";
const QUESTION = { rule: "majority-absolute/1" };
const SIDES = ["yes", "no", "agree", "disagree"];

// What ends the request comes last, so that a member whose connection breaks is asked again.
const putYesLast = ([, first], [, second]) => (first === "yes") - (second === "yes");
const buildEffect = (above, choice) => ({ kind: "instruct", parent: unhex(above.council), ballot: unhex(above.id), split: [[1, 1, choice]] });

// Return the vote that stands for `choice`. Throw unless the ballot only decides one answer to `above`.
function readVote(record, above, choice) {
  insistMatches(record?.kind === "ballot.open");
  const { body } = record, answer = body.effect?.split?.[0]?.[2];
  insistMatches(answer !== undefined && hasOnly(body.effect, buildEffect(above, answer)) && hasOnly(body.question, QUESTION));
  insistMatches(hasOnly(body, {}, "effect", "question", "epoch", "deadline", "title") && readText(record, body.title) === TITLE);
  return isSame(answer, choice) ? "yes" : "no";
}

// Return the vote that stands for `choice` in a ballot that tellers opened on the vote `question`, which may be any number
// of tiers up. Its text is a copy of that vote's words.
function readPassedVote(record, question, choice) {
  insistMatches(record?.kind === "ballot.open" && record.body.effect?.parent);
  const above = { id: hex(parseOperation(question)), council: hex(record.body.effect.parent) };
  return readVote({ ...record, body: { ...record.body, text: null } }, above, choice);
}

// A member signs one instruction, which names the vote itself. A delegate votes in the tellers' ballots, and opens none.
async function answerPassed(context, { ballot, isDelegate, passed }, formData, form) {
  const { path, council, device } = context, choice = answerOf(form), votes = new Map();
  for (const id of passed.split(" ")) votes.set(id, readPassedVote(await (isDelegate ? findRecord : findForeign)(council, parseOperation(id)), ballot, choice));
  insistMatches([...votes.values()].includes("yes"));
  if (!isDelegate) return tell(context, { ballot, shape: "answer" }, formData, form);
  const plan = await call(`${path}/asked/${ballot}/tier`, { choice }), due = [...votes].filter(([id]) => id in plan.votes);
  for (const [id, vote] of due.sort(putYesLast)) await castOrThrow(device, await ready(device, council, id), vote);
  return { go: location.pathname };
}

// A delegate votes in the middle tier's ballots. A commune's member tells her delegate how to.
// insist: the commune's answer as JSON, in place of the form's.
// passed: the ids of the tellers' ballots, if they pass the vote down.
export async function answerThroughTier(context, { ballot, isDelegate, insist, passed }, formData, form) {
  if (passed) return answerPassed(context, { ballot, isDelegate, passed }, formData, form);
  const { path, council, device, say } = context, choice = insist ? JSON.parse(insist) : answerOf(form);
  const instruct = (id, value) => tell(context, { ballot: id }, formData, form, { value });
  const above = await findForeign(council, parseOperation(ballot));
  insistMatches(above?.kind === "ballot.open" && !above.body.endorses);
  const plan = await call(`${path}/asked/${ballot}/tier`, { choice }), votes = [];
  insistMatches(plan.openings.every(([answer]) => isDelegate && (SIDES.includes(answer) || isSame(answer, choice))));
  for (const id of Object.keys(plan.votes)) votes.push([id, readVote(await (isDelegate ? findRecord : findForeign)(council, parseOperation(id)), above, choice)]);
  for (const [answer] of plan.openings) {
    const terms = { question: QUESTION, title: 0, effect: buildEffect(above, answer), deadline: above.body.deadline - MARGIN_MS };
    votes.push([await say("ballot.open", (at) => ({ ...terms, epoch: unhex(at.epoch_digest) }), { texts: [TITLE] }), isSame(answer, choice) ? "yes" : "no"]);
  }
  votes.sort(putYesLast);
  for (const [id, vote] of votes) await (isDelegate ? castOrThrow(device, await ready(device, council, id), vote) : instruct(id, vote));
  if (!isDelegate) await instruct(ballot, choice);
  return { go: location.pathname };
}
