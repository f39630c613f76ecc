// Follow what a member is asked, and check and sign her answers. The node says how each question is answered.
import { fetchTierVotes, signTierVotes } from "./ballots.js";
import { assent, buildAnswer, checkAnswer, planMotion, support } from "./motions.js";
import { Refused } from "./node_client.js";

// Yield each question once while it stays open. wait: whether to go on after those that are open now.
export async function* followQuestions({ client, council, me }, wait, signal) {
  const list = () => client.get(council, "/questions", { membership: me.membership }, signal);
  if (!wait) return yield* await list();
  let known = new Set();
  async function* readNew() {
    const listed = await list();
    yield* listed.filter(({ key }) => !known.has(key));
    known = new Set(listed.map(({ key }) => key));
  }
  yield* client.watch(council, readNew, signal);
}

// Throw `Refused` unless `question` was put to the signer, and for anything but a yes where only that counts.
export function checkQuestion({ council, me }, question, choice) {
  if (typeof question?.method !== "string") throw new Refused("question", "Pass a question from questions(). An id or a title does not say what was read.");
  if (question.council !== council || question.membership !== me.membership) {
    throw new Refused("question-role", "This was asked in another council, or of another member or delegate. Answer it with the program that listed it.");
  }
  if (question.kind === "agreement" && choice !== "yes") {
    throw new Refused("choice", 'Nothing was signed: only those who agree to this are counted, so the only answer is "yes". To say why you do not agree, call comment().');
  }
}

// Sign the answer to a question with the method `assent`, `move` or a `tier` one. Return an id for `waitFor`.
export function signAnswer(signer, question, choice, reason, attached) {
  const { id, method, effect } = question;
  if (method === "assent") return assent(signer, id, reason, attached, question);
  if (method === "move") return support(signer, effect, reason);
  if (method === "seat") throw new Refused("answer-seat", `This library cannot enter an application. To agree: moot seat grant ${id}`);
  return answerThroughTier(signer, question, choice, reason, attached);
}

// Sign the answer to a question with one of the `tier` methods. Return the id of her vote, or of her motion.
async function answerThroughTier(signer, { id, method, parent, rule }, choice, reason, attached) {
  const answer = await checkAnswer(signer, buildAnswer(parent, id, rule, choice), attached);
  const [[, , data]] = answer.split;
  if (method === "tier instructions") {
    await planMotion(signer, answer);  // Nothing is signed if this is refused.
    const { votes } = await fetchTierVotes(signer, id, data);
    for (const [ballot, word] of Object.entries(votes)) await support(signer, { kind: "instruct", parent, ballot, split: [[1, 1, word]] });
    return support(signer, answer, reason);
  }
  const { cast } = await signTierVotes(signer, id, data, reason, attached);
  if (!cast) throw new Refused("answer-no-vote", "The delegates have no open vote on this question in which you can take part.");
  return cast;
}
