// The outbox: what a member has pressed, stored on this phone until the hall has all of it. Each operation is stored
// with its signature before it is sent, so any page can go on where another was closed, and nothing is posted twice.
//
// An item is either one operation, {kind, body, needs, texts, files} as `publishOperation` takes it, or a `task` of
// several steps, [script, function], with its `input`. Tasks keep their names and inputs, since phones store them.
// isMessage: it is sent after earlier messages of its page, and its form does not wait for a slow hall.
// steps: what was signed for it so far, by `stepKey`.
// failure: why the hall refused it. It then waits for its author.
// owner: the author's key. Items without `steps` call it `whose`, and may have the signed `bytes` and `later`. Tabs that
//   still run the release which wrote those only read `whose`, and so leave other items alone.
import { change, forget, keep, kept, listEntries } from "../base/browser_storage.js";
import { decode, encode } from "../base/codec.js";
import { hex, operationText, parseOperation } from "../base/ids.js";
import * as rules from "./offline_rules.js";
import { hash } from "../base/operation.js";
import { isTemporary, unlessSilent, withLock } from "./retries.js";
import { Away, call, handIn, inWords, place, prepared, upload } from "./submit_operation.js";

const PREFIX = "later ", HOUR = 3600000, RULES = new Map(Object.values(rules).filter(({ kind }) => kind).map((rule) => [rule.kind, rule]));
export const ruleOf = ({ kind }) => RULES.get(kind) ?? {};
const answersOf = (item) => item.body[ruleOf(item).answers.list];
const optionKey = (option) => (typeof option === "number" ? String(option) : operationText(option));
const ascending = ([a], [b]) => (typeof a === "number" ? a - b : hex(a) < hex(b) ? -1 : 1);

// Tells other tabs that an item was added or removed, or has reached its uploads.
export const outboxNews = new BroadcastChannel("outbox");
export const remove = (name) => forget(name).then(() => outboxNews.postMessage(null));

export const createName = () => `${PREFIX}${Date.now()} ${hex(crypto.getRandomValues(new Uint8Array(4)))}`;

// Return whether the hall may have some of an item.
export const isBegun = (item) => Object.keys(item.steps ?? {}).length > 0;
// Texts older than an hour are only sent after their author has confirmed them.
const isOld = (item) => (ruleOf(item).isText || item.task) && !item.sure && Date.now() - item.at > HOUR;
export const needsAuthor = (item) => item.failure !== undefined || (isOld(item) && !isBegun(item));

// Return whether an item has got as far as its files. From then on, only other files wait for it.
export const hasReachedFiles = (item) => Object.values(item.steps ?? {}).some(({ hasArrived, missing, hasUploaded }) => hasArrived && (missing.length || hasUploaded));

// Call `onChange` with a stored item whenever any tab has news. Return the function that ends this.
function watchItem(name, onChange) {
  const news = new BroadcastChannel(outboxNews.name), look = () => kept(name).then(onChange, () => {});  // the storage may answer next time
  news.onmessage = look;
  look();
  return () => news.close();
}

// Return the items of one owner, not those of other users of this browser, as [name, item], oldest first.
export const listQueued = async (owner) => (await listEntries(PREFIX))
  .filter(([, item]) => (item?.owner ?? item?.whose) === hex(owner.publicKey))
  .sort(([, a], [, b]) => (a.turn ?? 0) - (b.turn ?? 0));

// Store an item in place of earlier responses to the same question, so that a member who changes their mind does not
// send both. With `shouldMerge`, their answers for other options are kept in `item`.
// Return whether it can be sent at once: not if it only undoes another, or if earlier messages come first.
export async function store(owner, name, item, shouldMerge) {
  const { answers, replaces, isToggle, areOpposite = () => true } = ruleOf(item), queued = await listQueued(owner);
  const isRival = (earlier) => earlier.kind === item.kind && earlier.needs[0] === item.needs[0] && earlier.body.slot === item.body.slot;
  const rivals = answers || replaces || isToggle ? queued.filter(([, earlier]) => isRival(earlier)) : [];
  for (const [, earlier] of answers && (shouldMerge || answers.merges) ? rivals.filter(([, one]) => !needsAuthor(one)) : []) {
    const merged = new Map([...answersOf(earlier), ...answersOf(item)].map((pair) => [optionKey(pair[0]), pair]));
    const body = { ...item.body, [answers.list]: [...merged.values()].sort(ascending) };
    const coversAll = merged.size === answersOf(item).length;  // all of them were answered again
    Object.assign(item, { body, needs: [...new Set([...item.needs, ...earlier.needs])], shown: coversAll ? item.shown : `${earlier.shown}\n${item.shown}` });
  }
  item.turn = (queued.at(-1)?.[1].turn ?? 0) + 1;  // a clock can go back
  // Once a press may have arrived, the hall's state is unknown, so the last press has to be sent.
  item.followsBegun = rivals.some(([, earlier]) => isBegun(earlier) || earlier.followsBegun);
  const undoes = isToggle && !item.followsBegun && rivals.some(([, earlier]) => areOpposite(earlier.body, item.body));
  if (!undoes) await keep(name, item);
  for (const [earlier] of rivals) await forget(earlier);
  outboxNews.postMessage(null);
  const comesFirst = (earlier) => earlier.kind === item.kind && earlier.text?.path === item.text?.path && !needsAuthor(earlier) && !hasReachedFiles(earlier);
  return !undoes && !(item.isMessage && queued.some(([, earlier]) => comesFirst(earlier)));
}

// Remove an item, and return whether it was removed. It stays if its sending has begun since it was `shown`.
export async function withdraw(name, shown) {
  let isRemoved = false;
  await change(name, (item) => {
    isRemoved = isBegun(shown) || !isBegun(item);
    return isRemoved ? null : item;
  });
  if (isRemoved) await remove(name);
  return isRemoved;
}

// Change the stored steps of an item, and take them over. Throws `Away` if the item was withdrawn.
async function updateSteps(name, item, update) {
  let steps = null;
  await change(name, (stored) => ({ ...stored, notes: item.notes, steps: (steps = update(stored.steps ?? {})) }));
  if (!steps) throw new Away();
  item.steps = steps;
}

// Stop waiting for a small request on a dead connection, so that it is tried again.
const ANSWER_SECONDS = 60;

const stepKey = (kind, body) => (typeof body === "function" ? kind : `${kind} ${hex(encode(body))}`);

// Return a step: {id, bytes, missing}. missing: [index, salt] for each attachment that has to be uploaded.
async function signStep(device, item, kind, body, { needs = [], texts, files, parts }) {
  const at = item.bytes && item.kind === kind ? null : await unlessSilent(ANSWER_SECONDS, () => place(item.council, needs));
  const { bytes, later = [] } = at ? await prepared(device, item.council, kind, typeof body === "function" ? body(at) : body, at, { texts, files, parts }) : item;
  return { id: await hash(decode(bytes)[0]), bytes, missing: later.map(([index, [salt]]) => [index, salt]) };
}

// Publish one operation of an item, or what is left of it, and return its id. withdrawn: an `AbortSignal`.
async function sendStep({ device, name, item, withdrawn }, kind, body, contents = {}) {
  const key = stepKey(kind, body), { texts = [], files = [] } = contents, isNew = !item.steps?.[key];
  const record = (fields) => updateSteps(name, item, (steps) => ({ ...steps, [key]: { ...steps[key], ...fields } }));
  if (isNew) {
    const signed = await signStep(device, item, kind, body, contents);
    await updateSteps(name, item, (steps) => ({ [key]: signed, ...steps }));
  }
  const { id, bytes, missing, hasArrived } = item.steps[key];
  if (!hasArrived) {
    await unlessSilent(ANSWER_SECONDS, (signal) => handIn(item.council, { id, bytes, later: [] }, signal), withdrawn).catch(async (error) => {
      // A refused request, unlike a refused operation, does not say whether an earlier attempt has arrived.
      if (!isTemporary(error) && (isNew || !error.status)) await updateSteps(name, item, (steps) => Object.fromEntries(Object.entries(steps).filter(([other]) => other !== key)));
      throw error;
    });
    await record({ hasArrived: true });
    if (missing.length) outboxNews.postMessage(null);
  }
  for (const [done, [index, salt]] of missing.entries()) {
    const content = [salt, files[index - texts.length] ?? new TextEncoder().encode(texts[index])];
    await withLock("upload", () => upload(item.council, operationText(id), index, content, withdrawn));  // the hall takes one at a time
    await record({ missing: missing.slice(done + 1), hasUploaded: true });
  }
  return operationText(id);
}

// Publish an operation with the `names` of its files, and return its id. A comment on a `subject` above may need an
// anchor before it, and a pass after it.
async function publishOperation({ say }, { kind, body, needs, texts, files, names: fileNames, subject, isPassed }) {
  const anchor = subject && !needs.length && (await say("talk.about", subject));
  const id = await say(kind, anchor ? { ...body, on: parseOperation(anchor) } : body, { needs: anchor ? [anchor] : needs, texts, files });
  if (fileNames?.length) await say("talk.names", { on: parseOperation(id), names: 0 }, { needs: [id], texts: [fileNames.join("\n")] });
  if (isPassed) await say("talk.pass", { ...subject, source: parseOperation(id), text: 0 }, { needs: [id], texts });
  return id;
}

// Return a task's `recall(key, ask)`, which asks only once for an answer that the task's own steps would change.
export const recallFrom = (notes) => async (key, ask) => (notes[key] ??= await ask());

// Run an item's work from its start, and return the result. findTask(script, name): returns the function of a task.
export const runWork = async (context, item, findTask) => (item.task ? (await findTask(...item.task))(context, item.input) : publishOperation(context, item));

// Send what is left of a stored item, remove it, and return the result of its work. The caller holds its lock.
export async function sendItem({ owner, findTask }, name, item) {
  const { council } = item, device = (item.isDelegate && (await kept(`above ${council}`))) || owner;
  item.notes = isBegun(item) ? item.notes : {};
  const withdrawal = new AbortController(), endWatch = watchItem(name, (stored) => stored || withdrawal.abort());
  const say = (...operation) => sendStep({ device, name, item, withdrawn: withdrawal.signal }, ...operation);
  const result = await runWork({ path: `/c/${council}`, council, device, say, recall: recallFrom(item.notes) }, item, findTask).finally(endWatch);
  await remove(name);
  return result;
}

// Keep a refused item for its author to see. A like is not worth their attention.
export const noteFailure = (name, item, error) =>
  ruleOf(item).isToggle ? remove(name) : change(name, (stored) => ({ ...stored, failure: inWords({ dataset: item.messages ?? {} }, error) }));

// Return whether a queued answer is obsolete, because its question has closed or later answers replace all of it. A
// phone's clock may be years off, so it is only used to measure elapsed time.
async function isObsolete(item) {
  const { list, page } = ruleOf(item).answers, answers = answersOf(item);
  const { now, until, said } = await unlessSilent(ANSWER_SECONDS, (signal) => call(`/c/${item.council}/${page}/${item.needs[0]}/stands`, undefined, undefined, "GET", { signal }));
  const answeredAt = now - (Date.now() - item.at), remaining = answers.filter(([option]) => !(said[optionKey(option)] > answeredAt));
  if (remaining.length < answers.length) Object.assign(item, { bytes: null, body: { ...item.body, [list]: remaining } });
  return now >= until || !remaining.length;
}

// Drop the only signature of an old item if it never reached the hall, so that its author is asked.
async function dropLostStep(name, item) {
  const [step, ...others] = Object.values(item.steps ?? {});
  if (!step || step.hasArrived || others.length) return;
  await unlessSilent(ANSWER_SECONDS, () => place(item.council, [operationText(step.id)])).catch((error) => {
    if (error.rule !== "unknown-operation") throw error;
    return updateSteps(name, item, () => ({}));
  });
}

// The names of the items that were pressed on this page and had to wait. Once such an item is sent, the page leads on
// as its press would have, unless the member has begun something else.
export const followed = new Set();

async function resume(sender, name) {
  const item = await kept(name);
  if (!item) return;  // another page has sent it
  try {
    if (isOld(item)) await dropLostStep(name, item);
    if (needsAuthor(item)) return;
    const result = await (ruleOf(item).answers && (await isObsolete(item)) ? remove(name) : sendItem(sender, name, item));
    if (followed.delete(name) && result?.go) location.assign(result.go);
  } catch (error) {
    if (isTemporary(error)) throw error;
    await noteFailure(name, item, error);
  }
}

// Wait for the sending of an item, but not for its files.
function waitUntilFiles(name, sending) {
  let endWatch;
  const reached = new Promise((resolve) => (endWatch = watchItem(name, (stored) => stored && hasReachedFiles(stored) && resolve())));
  return Promise.race([sending, reached]).finally(endWatch);
}

// Send the queued items, oldest first, and call `onProgress` after each. Return whether none is left to try again.
// isForFiles: whether to finish those that have reached their files, or to send the others up to that point.
export async function sendQueued(sender, onProgress, isForFiles) {
  let isComplete = true;
  for (const [name, item] of (await listQueued(sender.owner)).filter(([, one]) => !needsAuthor(one) && hasReachedFiles(one) === isForFiles)) {
    try {
      const sending = withLock(item.whose ? "later" : name, () => resume(sender, name));
      await (isForFiles ? sending : waitUntilFiles(name, sending));
      onProgress();
    } catch (error) {
      if (error instanceof Away) return false;
      isComplete = false;
    }
  }
  return isComplete;
}
