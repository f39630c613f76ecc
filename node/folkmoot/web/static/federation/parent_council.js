// What members do about parent councils: instruct their council's seat, stand as a delegate, and vote there.
// form_actions.js passes these functions on.
import { agree } from "../deciding/agreement.js";
import { castOrThrow, planVotes, signVotes } from "./answer_votes.js";
import { ready } from "../voting/cast_vote.js";
import { findRecord } from "../copy/signed_records.js";
import { planOfferedName } from "./delegate_name.js";
import { planFurtherAnswers } from "./implied_answer.js";
import { answerOf } from "../voting/ballot_choice.js";
import { decode, encode, join } from "../base/codec.js";
import { keep, kept } from "../base/browser_storage.js";
import { keyOf, sign } from "../base/key.js";
import { parseOperation, parsePerson, personText } from "../base/ids.js";
import { commentAtHome } from "../talk/messages.js";
import { insistMatches } from "../base/mismatch.js";
import { settled } from "../deciding/new_pledge_round.js";
import { isSame } from "../proofs/proof_signatures.js";
import { checkPlan, placeAfter } from "../deciding/signing_plans.js";
import { insistSeen, listSeen } from "../deciding/seen_terms.js";
import { call, sayAll } from "../sending/submit_operation.js";
import { seedOf } from "../keys/recovery_words.js";

// Return the checked operations and votes that give an answer to one ballot. Nothing is signed.
// parent: the federation for which it is given, if the form names one. The ballot can be further up.
async function planAnswer(context, { ballot, parent, votes, seen }, choice, why) {
  const { path, council } = context;
  const reading = `${ballot} ${JSON.stringify(choice)}`;
  const telling = await call(`${path}/asked/${ballot}`, { choice, why, parent, seen: listSeen(reading, seen) });
  insistSeen(reading, telling);
  const { assent, effect, back, after } = telling;
  const steps = [
    ...back.map((id) => ["motion.withdraw", { assent: parseOperation(id) }, { needs: [id] }]),
    ...assent.map((id) => ["motion.assent", { motion: parseOperation(id) }, { needs: [id] }]),
    ...(effect ? [["motion.move", { effect: { ...effect, parent: fromHex(effect.parent), ballot: fromHex(effect.ballot) } }]] : []),
  ];
  insistMatches(!effect || isSame(effect.split, [[1, 1, choice]]));
  await checkPlan(council, steps, { kind: "instruct", ...(parent && { parent: parseOperation(parent) }), ballot: parseOperation(ballot), split: [[1, 1, choice]], allowed: [] });
  const plan = votes === undefined ? null : await planVotes(context, ballot, choice);
  const implied = await planFurtherAnswers(council, ballot, choice, telling);
  return { steps: placeAfter(steps, after), plan, implied, isNew: Boolean(effect) };
}

// Propose an instruction, or assent to the motion that has the same one. Assents to other instructions are withdrawn.
// votes: present if the answer is also a vote. also: a second ballot that gets the same answer. Both answers arrive in
// one request, since a phone can be closed or lose its connection between two.
// parents: the federations that pass a list on. Each gets it in a motion of its own, in one request too.
export async function tell(context, { ballot, parents, shape, votes, also, seen }, formData, form, button) {
  const { council, device, say } = context, choice = shape ? answerOf(form) : button.value;
  const why = formData.get("why")?.trim() ?? "";
  const answers = [];
  const targets = parents ? parents.split(" ").map((parent) => ({ ballot, parent })) : [ballot, also].filter(Boolean).map((id) => ({ ballot: id }));
  for (const target of targets) answers.push(await planAnswer(context, { ...target, votes, seen }, choice, why));
  const steps = answers.flatMap((answer) => answer.steps);
  for (const step of answers.flatMap(({ implied }) => implied)) await say(...step);
  if (why && !answers.some(({ isNew }) => isNew)) await commentAtHome({ say }, why);  // only a new motion has room for a reason
  try {
    for (const { plan } of answers) if (plan) await signVotes(context, plan, choice);
  } finally {
    // The assent counts even if a ballot has just ended.
    if (targets.length > 1 && steps.length) await sayAll(device, council, steps);
    else for (const step of steps) await say(...step);
  }
  return shape ? { go: location.pathname } : {};
}

const fromHex = (hex) => Uint8Array.from(hex.match(/../g), (pair) => parseInt(pair, 16));
const parseConsents = (json) => JSON.parse(json || "[]").map((entry) => Object.fromEntries(Object.entries(entry).map(([name, value]) => [name, fromHex(value)])));
const MAX_KEYS = 64;

// People who have not written down their recovery words yet have them on this phone.
async function loadSeed(typed) {
  const seed = typed?.trim() ? await seedOf(typed) : await kept("words");
  if (!seed) throw new Error("words");
  return seed;
}

// Yield the keys with which a person can represent this council in a parent, in their order. They are derived from the
// 24 words.
async function* deriveKeys(council, parent, { words, person }) {
  const seed = await loadSeed(words);
  if (personText((await keyOf(seed)).publicKey) !== person) throw new Error("wrong");
  const secret = await crypto.subtle.importKey("raw", seed, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  const context = join(new TextEncoder().encode("folkmoot delegate 1\n"), parseOperation(council), parseOperation(parent));
  for (let number = 0; number < MAX_KEYS; number++) {
    yield await keyOf(new Uint8Array(await crypto.subtle.sign("HMAC", secret, join(context, Uint8Array.of(number)))));
  }
}

// Create a person's consent to represent this council in a parent, with a key that is only for that.
export async function consent({ council }, { parent, spent, person }, words) {
  for await (const device of deriveKeys(council, parent, { words, person })) {
    if (spent.split(" ").includes(personText(device.publicKey))) continue;
    const personKey = await keyOf(await loadSeed(words));
    const message = encode([join(parseOperation(council), parseOperation(parent)), personKey.publicKey, device.publicKey]);
    const signed = { person: personKey.publicKey, device: device.publicKey, grant: await sign(personKey, "enrolment", message), possession: await sign(device, "possession", message) };
    await keep(`above ${parent}`, device);
    return signed;
  }
  throw new Error("wrong");
}

// Propose these delegates. The first one represents the council until another is chosen. Times are by the hall's clock,
// since some phones are years off.
export const mandate = ({ say }, { parent, since, until }, delegates) =>
  say("motion.move", { effect: { kind: "mandate", parent: parseOperation(parent), delegates, since: BigInt(since), until: BigInt(until) } });

// Stand as the council's delegate, or as a substitute.
// others: the people who have already consented to that, each with their signed consent.
export async function candidate(context, { others, after, then, also, ...terms }, formData) {
  const signName = await planOfferedName(context, terms.parent, formData);
  const ownConsent = await consent(context, terms, formData.get("words"));
  const rest = parseConsents(others).filter(({ person }) => personText(person) !== terms.person);
  const motion = await mandate(context, terms, after === undefined ? [ownConsent, ...rest] : [...rest, ownConsent]);
  if (also) await agree(context, { what: also });  // also agree that the council joins the parent at all
  await signName();
  return { go: then ?? `${context.path}/m/${motion}` };
}

// Add another phone for a delegate. child: the council that the delegate represents, if this is done on a page of the
// parent council, where the delegate then stays.
export async function speak({ council }, { parent, device, person, child }, formData) {
  for await (const key of deriveKeys(child ?? council, parent, { words: formData.get("words"), person })) {
    if (personText(key.publicKey) !== device) continue;
    await keep(`above ${parent}`, key);
    return { go: child ? location.pathname : `/c/${parent}` };
  }
  throw new Error("wrong");
}

// Let the server read a parent's log, or with `until` 0 withdraw that (docs/protocol.md, 11.13).
export async function signReadingPass(context, { node, issued, until, ...seat }, formData, form) {
  let key = await kept(`above ${seat.parent}`);
  if (!key || personText(key.publicKey) !== seat.device) {
    form.querySelector("[data-recovery]").hidden = false;
    await speak(context, seat, formData);
    key = await kept(`above ${seat.parent}`);
  }
  const fields = [parseOperation(seat.parent), key.publicKey, fromHex(node), Number(issued), Number(until)];
  await call(`${context.path}/reading`, encode([...fields, await sign(key, "reading", encode(fields))]), "application/cbor");
  return { go: location.pathname };
}

// Move an effect, or agree to the motions for it that the hall's plan names.
async function followPlan({ path, council, say }, plan, effect) {
  const steps = plan.assent.map((id) => ["motion.assent", { motion: parseOperation(id) }, { needs: [id] }]);
  await checkPlan(council, steps, effect);
  for (const step of steps) await say(...step);
  const motion = plan.effect ? await say("motion.move", { effect }) : plan.motions[0];
  return { go: `${path}/m/${motion}` };
}

// Start the vote that the hall plans at this address, unless it is open already. Return its id.
// expect: returns the effect that the form stands for, given the planned one.
async function ensureVote({ path, say }, address, expect) {
  await settled(path);
  const { running, body, texts, needs } = await call(`${address}/vote`, {});
  if (running) return running;
  const terms = decode(fromHex(body));
  insistMatches(isSame(terms.effect, expect(terms.effect)) && terms.question.rule === "majority-simple/1");
  return say("ballot.open", (at) => ({ ...terms, epoch: fromHex(at.epoch_digest) }), { texts, needs });
}

// Vote yes on an effect, in the vote that is open or in a new one. The member has to read some votes first: a secret
// one says who could find out her answer, and one for the same delegates can have other dates.
async function voteFor(context, address, effect) {
  const { path, council, device } = context;
  const ballot = await ensureVote(context, address, () => effect);
  const { kind, body } = await findRecord(council, parseOperation(ballot));
  const isPlainYes = kind === "ballot.open" && isSame(body.effect, effect) && !body.secret?.length;
  if (isPlainYes) await castOrThrow(device, await ready(device, council, ballot), "yes");
  return { go: `${path}/b/${ballot}` };
}

// Vote for the recall of a delegate, or else propose it or agree to it. One press never does both.
export async function recall(context, { parent, person }, _, __, button) {
  const effect = { kind: "recall", parent: parseOperation(parent), person: parsePerson(person) };
  const address = `${context.path}/recall/${parent}/${person}`;
  return button?.value === "vote" ? voteFor(context, address, effect) : followPlan(context, await call(address, {}), effect);
}

// Vote for the mandate that a motion proposes. effect: that mandate, in hex CBOR.
export const chooseSuccessor = (context, { motion, effect }) => voteFor(context, `${context.path}/successor/${motion}`, decode(fromHex(effect)));

// Ask for a further term with the consents of the present one. The hall refuses if the reader is no longer the delegate.
export async function renewMandate(context, { parent, term, delegates }, _, __, button) {
  const subject = { kind: "mandate", parent: parseOperation(parent), delegates: parseConsents(delegates) };
  const address = `${context.path}/renewal/${parent}`;
  function addTerm({ since, until }) {
    insistMatches(Math.floor((Number(until) - Number(since)) / 1000) <= Number(term));
    return { ...subject, since, until };
  }
  if (button?.value === "vote") return { go: `${context.path}/b/${await ensureVote(context, address, addTerm)}` };
  const plan = await call(address, {});
  return followPlan(context, plan.motion, addTerm(plan));
}

// Questions about a text, and their answers, are motions, because they come from the council as a whole.
const subjectOf = (text) => (text.length === 64 ? fromHex(text) : parseOperation(text));
async function move({ path, say }, effect, needs = []) {
  const motion = await say("motion.move", { effect }, { needs });
  return { go: `${path}/m/${motion}` };
}
const readText = (formData) => formData.get("text").trim().replace(/\s+/g, " ");
export const reply = (context, { subject, question }, formData) =>
  move(context, { kind: "answer", subject: subjectOf(subject), question: fromHex(question), text: readText(formData) });
export const inquire = (context, { parent, subject }, formData) =>
  move(context, { kind: "ask", parent: parseOperation(parent), subject: subjectOf(subject), text: readText(formData) });
export const reread = (context, { parent, subject }, formData) =>
  move(context, { kind: "stay", parent: parseOperation(parent), subject: subjectOf(subject), text: readText(formData) });

export const overrule = (context, { ballot }) => move(context, { kind: "overrule", ballot: parseOperation(ballot) }, [ballot]);
