// Voting on paper, for people without a phone: a helper's phone has a key of theirs, locked with a PIN of four digits
// that only they know. form_actions.js passes these functions on.
import { agree } from "./agreement.js";
import { cast, ready } from "../voting/cast_vote.js";
import { choiceOf, leave } from "../voting/ballot_choice.js";
import { decode } from "../base/codec.js";
import { helped, keyFor, keysFor, PREFIX } from "../keys/helped_voters.js";
import { change, forget } from "../base/browser_storage.js";
import { keyOf } from "../base/key.js";
import { lettersOf, prepareLetters, revokeKeys, revokeStaleLetters } from "../keys/letter_keys.js";
import { load } from "../frame/live_update.js";
import { hex, operationText, parseOperation, personText, unhex } from "../base/ids.js";
import { envelope } from "../base/operation.js";
import { isDeciding } from "../sending/deciding_kinds.js";
import { insistMatches } from "../base/mismatch.js";
import { person as personOf, prepareEnd, preparedEnds } from "../keys/person_key.js";
import { proofs } from "../keys/proofs.js";
import { open, shut } from "../keys/pin_lock.js";
import { answer, Away, call, place, say as sayAs, sayAt } from "../sending/submit_operation.js";
import { list, numbersOf, wordsOf } from "../keys/recovery_words.js";

// Show the people whom this phone helps. Only this phone knows them.
export async function showHelped({ council, path }, list) {
  const members = list.dataset.members.split(" ");
  const rows = (await helped(council)).map(({ called, membership }) => {
    const [row, name] = [document.createElement("li"), document.createElement("a")];
    const isMember = members.includes(membership);
    name.textContent = called;
    name.dir = "auto";
    if (isMember) name.href = `${path}/paper/${membership}`;
    row.append(name, ...(isMember ? [] : [Object.assign(document.createElement("p"), { textContent: list.dataset.asked })]));
    return row;
  });
  if (rows.length) list.replaceChildren(...rows);
}

// Show the paper votes that this phone's owner has to collect: for each person whom they help, the one that ends next,
// as listed on that person's own page.
export async function remind({ council, path }, element) {
  const rows = [];
  for (const { membership } of await helped(council)) {
    const page = membership && (await load(`${path}/paper/${membership}`));  // there is no page for people who have only asked to join
    const row = page?.response?.querySelector("#papers [data-waits]");
    if (row) rows.push(row);
  }
  const list = element.querySelector("ul"), next = list.cloneNode();
  next.append(...rows.sort((a, b) => a.dataset.waits - b.dataset.waits).map((row) => document.adoptNode(row)));
  element.hidden = !rows.length;
  if (!next.isEqualNode(list)) list.replaceWith(next);
}

// Each page of a helper runs this (page.js).
export const tidyLetters = (context) => revokeStaleLetters(context);

// Revoke some of a voter's keys and letters in one request, and delete them from this phone.
async function endKeys(context, keys, letters) {
  const ended = [...letters];
  for (const key of keys) {
    const [end] = await preparedEnds(key);
    if (end) ended.push({ name: key.name, revocation: { membership: end.membership, device: key.publicKey, grant: end.grant } });
    else await forget(key.name);  // its page was closed before its enrolment was signed
  }
  await revokeKeys(context, ended);
}

// Create and enrol a member's key on this phone, and return it unlocked.
async function enrolVoter({ council, device: helper }, person, { membership, name }, pin) {
  const key = await shut(PREFIX, pin, { called: name, council, membership });
  const [device, membershipId] = [await keyOf(key.seed), parseOperation(membership)];
  await prepareEnd(person, device, parseOperation(council), membershipId);
  await sayAs(helper, council, "device.enrol", { membership: membershipId, device: device.publicKey, ...(await proofs(person, device, membershipId)) });
  return key;
}

// Start helping an existing member, who has to provide their recovery words. Someone whom this phone already helps
// gets new letters and keeps their key, since revoking it would cancel their open votes.
export async function help(context, _, formData) {
  const { path, council } = context;
  if (!formData.get("words").trim()) throw new Error("words");
  const person = await personOf(formData.get("words"));
  const memberships = await call("/who", { key: personText(person.publicKey), ...(await answer(person)) });
  const entry = memberships.find((one) => one.council === council);
  if (!entry) throw new Error("nobody");
  const { membership, devices } = entry, pin = formData.get("figures");
  // An interrupted attempt leaves a key that is not enrolled, and so does a revocation from another phone.
  const isEnrolled = (key) => devices.some(({ device }) => device === personText(key));
  const staleKeys = (await keysFor(council, membership)).filter(({ publicKey }) => !isEnrolled(publicKey));
  await endKeys(context, staleKeys, (await lettersOf(membership)).filter(({ lockedBy }) => lockedBy && !isEnrolled(lockedBy)));
  const [stored] = await keysFor(council, membership);
  const key = stored ? { ...stored, ...(await open(stored.name, pin)) } : await enrolVoter(context, person, entry, pin);
  await prepareLetters(person, parseOperation(council), parseOperation(membership), key);
  return { go: `${path}/paper/${membership}` };
}

// Build a new person's request to join, with an invitation from the helper. If any step fails, the person's locked key
// is deleted.
async function buildJoinRequest({ path, council, device: helper }, called, pin) {
  const [seed, secret] = [0, 0].map(() => crypto.getRandomValues(new Uint8Array(32)));
  const [person, letter] = [await keyOf(seed), await keyOf(secret)];
  const locked = await shut(PREFIX, pin, { called, council, membership: null });
  try {
    const [device, at] = [await keyOf(locked.seed), await place(council)];
    const invitation = await sayAt(helper, council, "council.invite", { key: letter.publicKey, uses: 1, expires: at.now + 14 * 86400000 }, at);
    await call(`${path}/letters`, { invitation, seed: hex(secret) });
    const invitationId = parseOperation(invitation);
    const request = await envelope({
      council: parseOperation(council), author: letter, depth: at.depth + 1, deps: [invitationId], kind: "council.request", time: at.now,
      body: { person: person.publicKey, device: device.publicKey, name: 0, ...(await proofs(person, device, invitationId)) },
      texts: [called],
    });
    await change(locked.name, (stored) => ({ ...stored, membership: operationText(request.id) }));
    await prepareEnd(person, device, parseOperation(council), request.id);
    await prepareLetters(person, parseOperation(council), request.id, locked);
    return { seed, request };
  } catch (error) {
    await forget(locked.name);
    throw error;
  }
}

// The requests to join that got no response. The next press reuses them, so that no second key is created.
const pending = new Map();

// Invite someone new and ask to join for them in one step. They take their 24 words home on paper.
export async function bring(context, _, formData, form) {
  const [called, pin] = [formData.get("name").trim(), formData.get("figures")];
  const attempt = `${pin} ${called}`;
  if (!pending.has(attempt)) pending.set(attempt, await buildJoinRequest(context, called, pin));
  const { seed, request } = pending.get(attempt);
  const outcome = await call("/operations", request.bytes, "application/cbor");
  if (outcome.state !== "accepted" || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
  pending.clear();
  const sheet = document.getElementById("theirs"), [words, numbers] = sheet.querySelectorAll("ol");
  list(words, (await wordsOf(seed)).split(" "));
  list(numbers, await numbersOf(seed));
  document.getElementById("print").onclick = () => print();
  [sheet.hidden, form.hidden] = [false, true];
  form.reset();
  // The words sign anything without the PIN, and the browser's back button would show them again.
  addEventListener("pagehide", () => {
    for (const one of [words, numbers]) one.replaceChildren();
    [sheet.hidden, form.hidden] = [true, false];
  }, { once: true });
  sheet.querySelector("h2").focus();
  return { stay: true };
}

// The helper enters the choice from the paper, and the voter checks it and unlocks their key. Everyone can see who
// helped.
export async function paper(context, { ballot, voter, helped: comment }, formData, form) {
  const { name, publicKey } = await keyFor(context.council, voter);
  const { seed } = await open(name, formData.get("figures"));
  const device = await keyOf(seed);
  // Nothing is signed without a connection, because the two operations belong together. If it broke after the vote, the
  // next press revises that vote: two votes with one revision would look as if the voter had cheated.
  const { outcome, id } = await cast(device, await ready({ publicKey }, context.council, ballot, voter), choiceOf(form), "", formData.get("reason"));
  if (outcome.state === "waiting") throw new Away();
  if (!["accepted", "known"].includes(outcome.state) || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
  // Both sign a comment with their own key. Otherwise, a helper could pass off their own choice as the voter's.
  const [vote, remark] = [operationText(id), { on: id, text: 0 }];
  await sayAs(device, context.council, "comment.write", remark, { needs: [vote], texts: [comment] });
  await context.say("comment.write", remark, { needs: [vote], texts: [comment] });
  leave(form);
  return { go: `${context.path}/paper/${voter}` };
}

// Do the same for an assent: people without a phone agree with a text, admit someone, or decide about the rules.
export const paperAgree = (context, { what, holds, matter, voter, seen, helped: comment }, formData) =>
  signTogether(context, voter, comment, formData, (say, device) => agree({ ...context, device, say }, { what, holds, matter, voter, seen }));

// Confirm an entry, or say that someone cannot do their task. The button has the contents to sign.
export const paperSay = (context, { voter, helped: comment }, formData, _, { value }) => {
  const [kind, body, needs] = decode(unhex(value));
  insistMatches(!isDeciding(kind) && !/^(comment|council|device|member|node|program|proposal|talk)\.\w+$/.test(kind));  // only features ask these
  return signTogether(context, voter, comment, formData, (say) => say(kind, body, { needs: needs.map(operationText) }));
};

// Run `act` with the person's own key, then have the person and the helper each sign a comment that they did it
// together.
async function signTogether(context, voter, comment, formData, act) {
  const { name } = await keyFor(context.council, voter);
  const { seed } = await open(name, formData.get("figures"));
  const [device, signed] = [await keyOf(seed), []];
  await act(async (...args) => signed[signed.push(await sayAs(device, context.council, ...args)) - 1], device);
  const last = signed.at(-1), remark = { on: parseOperation(last), text: 0 };
  await sayAs(device, context.council, "comment.write", remark, { needs: [last], texts: [comment] });
  await context.say("comment.write", remark, { needs: [last], texts: [comment] });
  return {};
}

// Revoke all keys and letters of a person, and delete them from this phone.
export async function helpNoMore(context, { voter }) {
  const keys = await keysFor(context.council, voter);
  if (!keys.length) throw new Error("unknown");
  await endKeys(context, keys, await lettersOf(voter));
  return { go: `${context.path}/paper` };
}
