// The first visit with an invitation: a person asks to join, or a member who has lost both their phone and their
// recovery words asks for new keys.
import { needsWordsNow, tellForgetful } from "../frame/storage_warning.js";
import { forget, keep, kept, lockUp } from "../base/browser_storage.js";
import { keyOf } from "../base/key.js";
import { hex, operationText, parseOperation, personText, unhex } from "../base/ids.js";
import { envelope } from "../base/operation.js";
import { noteOldNodes } from "../keys/due_removals.js";
import { preparedEnds, prepareEnd } from "../keys/person_key.js";
import { leaveFor, onSubmit } from "../frame/form_submit.js";
import { proofs } from "../keys/proofs.js";
import { lockKey, readNewPin } from "../keys/pin_lock.js";
import { lockSession } from "../keys/session_end.js";
import { people } from "../base/shared_computer.js";
import { call, isUnanswered } from "../sending/submit_operation.js";
import { arrived } from "./cookie_check.js";
import { seedOf } from "../keys/recovery_words.js";
import { askAbout, askAboutKey, confirmReplacement, confirmUnknownKey, isSpare, noteOwnWords, warnOnce } from "./key_holder.js";
import { storeKey } from "./key_store.js";
import { protectOtherWords, showWordsLink } from "./other_words.js";
import { adviseBrowser } from "../frame/app_browser.js";
import "../frame/page_loaded.js";

const form = document.getElementById("join");
const statusLine = form.querySelector("[role=status]");
// The request gets the hall's time, since this phone's clock may be wrong.
const clockOffset = Number(form.dataset.now) - Date.now();

// Send a request to join, signed with the invitation's key.
async function requestToJoin(person, device, name) {
  const { council, invitation, seed, depth } = form.dataset;
  const invitationId = parseOperation(invitation);
  const request = await envelope({
    council: parseOperation(council), author: await keyOf(unhex(seed)), depth: Number(depth) + 1, deps: [invitationId], kind: "council.request",
    body: { person: person.publicKey, device: device.publicKey, name: 0, ...(await proofs(person, device, invitationId)) },
    texts: [name], time: Date.now() + clockOffset,
  });
  const reply = await call("/operations", request.bytes, "application/cbor");
  // If someone asks again because the response was lost, the hall returns the id of the first request.
  return { ...reply, membership: reply.id && parseOperation(reply.id) };
}

// Ask for new keys for an existing membership. The members decide whether it is the same person.
async function requestNewKeys(person, device) {
  const membership = parseOperation(form.dataset.membership);
  const { grant, possession } = await proofs(person, device, membership);
  const proven = { membership: form.dataset.membership, device: personText(device.publicKey), grant: hex(grant), possession: hex(possession) };
  const reply = await call("/keys", { person: personText(person.publicKey), ...proven }).catch((error) => {
    if (error.rule === "same-words") showWordsLink(form);
    throw error;
  });
  return { ...reply, state: "accepted", membership };
}

// Return the name by which the others will know the applicant. If the name is taken, show a field that asks what
// distinguishes the two people, and return undefined.
let approved = {};
async function chooseName() {
  const { name, apart } = form.elements;
  if (!name) return form.dataset.name;
  const typed = JSON.stringify([name.value, apart.value]);
  // After a request, the name is taken by the applicant. Do not check it again on a retry after a lost response.
  if (approved.typed === typed) return approved.name;
  const reply = await call("/called", { name: name.value, apart: apart.value });
  if (!reply.asks) {
    approved = { typed, name: reply.name };
    return reply.name;
  }
  const [asks, such] = apart.labels[0].children;
  [asks.textContent, such.textContent, statusLine.textContent] = [reply.asks, reply.such, ""];
  apart.dataset.most = Number(name.dataset.most) - [...name.value.trim()].length - 1;
  apart.required = true;
  document.getElementById("namesake").hidden = false;
  apart.focus();
}

// Another name needs another answer, or none.
form.elements.name?.addEventListener("input", () => {
  const { apart } = form.elements;
  apart.value = "";
  apart.required = false;
  document.getElementById("namesake").hidden = true;
});

// Return whether a key has already asked for another membership of this council, and got the response.
async function hasAskedHere(device) {
  const here = (await preparedEnds(device)).filter(({ council }) => operationText(council) === form.dataset.council);
  return here.some(({ membership }) => operationText(membership) !== form.dataset.membership);
}

const memberships = form.dataset.membership ? [form.dataset.membership] : [];
const createdWords = new Set();
let hasSent = false;  // whether this page has sent a request, whose response may be lost
const createSeed = () => crypto.getRandomValues(new Uint8Array(32));

// Lock the working key of a member who wants new words, so that she can go on voting until they are confirmed. The hall
// never accepts that key for them, but says whether another council needs it, or she has to write down her words first.
async function lockWorkingKey() {
  const device = await kept("device");
  await requestNewKeys(await keyOf((await kept("words")) ?? createSeed()), device);
  const { figures } = form.elements;
  figures.closest("details").open = true;
  if (!figures.value.trim()) throw new Error("working");
  await lockKey(device, readNewPin(figures.value, form.elements["same-figures"].value));
  await lockSession();
}

// Return whether this browser's key without a PIN has to be replaced. Throw if someone may still need it or its words,
// or if they may be another person's.
// typedPerson: the key of the words in the form, if any.
async function checkStoredKey(name, typedPerson) {
  const { council, membership } = form.dataset;
  const holder = await askAboutKey();
  const isFree = !holder || (await isSpare(holder));
  if (isFree || typedPerson) await protectOtherWords(form, typedPerson);
  if (isFree) return Boolean(holder);
  // The hall would take a second person with the same key for the first one.
  const isSecond = await hasAskedHere(await kept("device"));
  // New words must not be those of another request, even a withdrawn one, or of another council.
  const isInUse = holder.done || (holder.rule === "asked" && !holder.returns);
  const words = await kept("words");
  if (membership && (isSecond || isInUse) && !createdWords.has(hex(words ?? []))) await protectOtherWords(form);
  const hasTypedThem = Boolean(typedPerson && words);
  if (holder.rule === "standing" && hasTypedThem) return true;
  if (holder.rule === "stranger") return !hasTypedThem && confirmUnknownKey(form, memberships);
  if (holder.rule === "standing" || (isSecond && holder.rule === "asked")) return confirmReplacement(form, []);
  if (isSecond && holder.councils.includes(council)) throw new Error("taken");  // she was admitted while this form was open
  if ((isInUse && !hasSent) || holder.called !== name || (holder.done && membership)) await warnOnce(form, "member");
  return false;
}

// Return whether the hall has a request to join by this key, or has granted one.
async function hasArrived(device) {
  if (form.dataset.membership) return false;
  const reply = await askAbout(device);
  return Boolean(reply.done) || reply.rule === "asked";
}

// hasEnded: whether the hall has just said that the key was revoked.
async function submitRequest(name, hasEnded = false) {
  const formData = new FormData(form);
  // Former members return with their own key, so that they count as the same person in open ballots.
  const oldSeed = formData.get("words")?.trim() && (await seedOf(formData.get("words")));
  if (form.dataset.membership && (await askAboutKey())?.memberships?.includes(form.dataset.membership)) await lockWorkingKey();
  const newSeed = oldSeed || createSeed();
  const letter = form.dataset.invitation ?? form.dataset.membership;
  const locked = await people();
  const mustReplace = async () => checkStoredKey(name, oldSeed && (await keyOf(oldSeed)));
  const device = await storeKey(form, { called: name, by: letter, memberships, words: newSeed, ended: hasEnded, hasArrived, mustReplace });
  // The person key stays here until its words are on paper (recovery_sheet.js). Otherwise, they could not be shown
  // again. It is therefore used for a second invitation, too.
  const stored = await kept("words");
  const seed = oldSeed || (stored ?? newSeed);
  const person = await keyOf(seed);
  await keep("words", seed);
  noteOwnWords(form);
  if (!stored) createdWords.add(hex(seed));
  if (form.dataset.membership) await noteOldNodes(form.dataset.council, device, formData.has("keep"));
  // Words that a refused press has created restore nothing, but the pages would offer them.
  async function forgetRefusedWords() {
    if (!stored) await forget("words");
    if (!device.shut || locked.some((one) => one.name === device.shut)) return;
    await forget(device.shut);
    await lockUp();
  }
  hasSent = true;
  const reply = await (form.dataset.membership ? requestNewKeys(person, device) : requestToJoin(person, device, name)).catch(async (error) => {
    if (!isUnanswered(error)) await forgetRefusedWords();
    throw error;
  });
  if (reply.ended) return submitRequest(name, true);  // the owner of this phone left the council before
  if (reply.state === "refused") await forgetRefusedWords();
  if (reply.state !== "accepted" || reply.without_effect) throw new Error(reply.message ?? reply.without_effect);
  if (reply.has_other_person) {
    // An earlier press has arrived, whose words are on paper by now. Words from before this page may be another council's.
    if (createdWords.has(hex(seed))) await forget("words");
    return leaveFor("/");
  }
  await prepareEnd(person, device, parseOperation(form.dataset.council), reply.membership);
  await leaveFor((!needsWordsNow && form.dataset.next) || "/words#begun");
}

onSubmit(form, async () => {
  const name = await chooseName();
  if (name) await submitRequest(name);
});
arrived();
tellForgetful();
await adviseBrowser();
// An invitation that someone has left unused leads here for days, in place of the page that asks for the PIN.
document.querySelector("[data-pin-sign-in]").parentElement.hidden = !(await people().catch(() => [])).length;  // a press reports failing storage
form.querySelector("button").disabled = false;
