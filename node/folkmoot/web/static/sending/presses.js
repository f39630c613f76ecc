// Run the action of a form, so that what it sends is in the outbox before the first request.
import * as drafts from "./drafts.js";
import { hex } from "../base/ids.js";
import { createName, followed, isBegun, noteFailure, recallFrom, remove, ruleOf, runWork, sendItem, store } from "./outbox.js";
import { isTemporary, withLock } from "./retries.js";
import { Away, isUnanswered, warnOnLeaving } from "./submit_operation.js";

// The outbox has taken over, and the form can be emptied.
export class Queued extends Away {}

const SLOW_MS = 5000;
// The names of the items for which a form of this page waits -> whether that takes long.
export const awaited = new Map();
// What tasks recall from one press to the next, where nothing can be stored.
let unstoredNotes = {};
for (const type of ["input", "submit"]) addEventListener(type, () => followed.clear(), true);

function createItem({ context, owner }, form, work) {
  const text = drafts.written(form), shown = work.shown ?? form.dataset.words ?? (text?.texts[0]?.[1] || work.texts?.[0]);
  const origin = { address: location.pathname + location.search, messages: { ...form.dataset }, text, shown };
  return { needs: [], ...work, ...origin, council: context.council, owner: hex(owner.publicKey), isDelegate: context.device !== owner, at: Date.now(), steps: {} };
}

// Send from memory, on a shared computer or a phone whose storage fails.
async function sendUnstored({ context, findTask }, item) {
  const result = await runWork({ ...context, recall: recallFrom(unstoredNotes) }, item, findTask).catch((error) => {
    if (!isUnanswered(error)) unstoredNotes = {};
    throw error;
  });
  unstoredNotes = {};
  return result;
}

// Store an item and send it. Throws `Queued` if it stays in the outbox, and otherwise any refusal.
async function storeAndSend(sender, form, name, item, onStored) {
  const isNext = sender.owner.until ? null : await store(sender.owner, name, item, "several" in form.dataset).catch(() => null);
  if (isNext === null) return sendUnstored(sender, item);
  onStored();
  if (!isNext) throw new Queued();
  return sendItem(sender, name, item).catch(async (error) => {
    if (isTemporary(error)) throw new Queued();
    if (awaited.has(name) && !isBegun(item)) return remove(name).then(() => Promise.reject(error));
    await noteFailure(name, item, error);
    throw new Queued();
  });
}

// Return the result of `act(context)`. The context gains `send(work)`, which takes an operation or a task (outbox.js),
// with the words that are `shown` while it waits. Its `say` does that for files, and for the kinds of offline_rules.js.
// sender: {context, owner, findTask, showWaiting}.
export async function press(sender, form, act) {
  const { context, owner } = sender, emptyForm = () => form.reset();
  const endWarning = form.querySelector("[name=added]:checked") && warnOnLeaving();  // photos are made smaller first
  // A composer's button has no words with which to say that it waits.
  const statusLine = form.querySelector(".composer .do.icon") && form.querySelector("[role=status]");
  const notice = statusLine && setTimeout(() => isStored || (statusLine.textContent = document.body.dataset.sending), SLOW_MS);
  let isStored = false;

  function send(work) {
    const name = createName(), item = createItem(sender, form, work);
    let timer;
    awaited.set(name, false);
    return new Promise((resolve, reject) => {
      const onSlow = () => (item.isMessage ? reject(new Queued()) : awaited.set(name, true) && sender.showWaiting());
      withLock(name, () => storeAndSend(sender, form, name, item, () => {
        // Neither the draft nor the browser's history may offer these words again.
        isStored = true;
        if (!item.isMessage) followed.add(name);
        drafts.deleteDraft(owner, form);
        addEventListener("pagehide", emptyForm);
        endWarning?.();
        timer = setTimeout(onSlow, SLOW_MS);
      })).then(resolve, reject);
    }).finally(() => {
      clearTimeout(timer);
      const wasShown = awaited.get(name);
      awaited.delete(name);
      if (wasShown) sender.showWaiting();
    });
  }
  const canWait = (kind, body, contents) => typeof body !== "function" && (ruleOf({ kind }).kind || contents?.files?.length);
  const say = (kind, body, contents) => (canWait(kind, body, contents) ? send({ ...contents, kind, body }) : context.say(kind, body, contents));

  try {
    return await act({ ...context, send, say });
  } catch (error) {
    if (isStored && !(error instanceof Queued)) drafts.saveForm(form);
    throw error;
  } finally {
    endWarning?.();
    clearTimeout(notice);
    if (statusLine) statusLine.textContent = "";
    removeEventListener("pagehide", emptyForm);
  }
}
