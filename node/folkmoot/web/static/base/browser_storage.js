import { newKey, sign, slowKey } from "./key.js";

// Safari cuts pages and workers off from their storage after a time in the background. Requests then fail, or are
// never answered. Both become the error "storage", which pages explain (page_loaded.js).
const STEPS_PER_SECOND = 4;
export function withinSeconds(seconds, request) {
  let timer, steps = seconds * STEPS_PER_SECOND;
  // Steps are counted, since one long timer would expire while a phone sleeps.
  const silence = new Promise((_, reject) => (timer = setInterval(() => --steps || reject(new Error("storage")), 1000 / STEPS_PER_SECOND)));
  return Promise.race([request, silence]).finally(() => clearInterval(timer));
}

function throwStorageError(cause) {
  if (cause?.name === "QuotaExceededError") throw new Error("full");
  throw !cause || ["UnknownError", "InvalidStateError", "AbortError"].includes(cause.name) ? new Error("storage", { cause }) : cause;
}

// Open a database that has one object store.
const ANSWER_SECONDS = 10;
function openDatabase(name, store) {
  const open = () =>
    new Promise((resolve, reject) => {
      const request = indexedDB.open(name, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(store);
      request.onsuccess = () => {
        request.result.onversionchange = () => request.result.close();  // no one else closes it if it opens too late
        resolve(request.result);
      };
      request.onerror = () => reject(request.error);
    });
  // A second request sometimes gets a new connection.
  return withinSeconds(ANSWER_SECONDS, open().catch(open)).catch((cause) => {
    if (cause?.name === "QuotaExceededError") throw new Error("full");
    // Nothing can be stored: in private windows of older browsers, and if all cookies are blocked.
    throw new Error(["SecurityError", "InvalidStateError"].includes(cause?.name) ? "private" : "storage", { cause });
  });
}

// Transactions that overlap or follow each other at once share a connection, since a page begins with dozens of them.
// It is closed as soon as it is idle, or has failed: Safari breaks connections that stay open in the background.
const connections = (globalThis[Symbol.for("connections")] ??= new Map());  // scripts that are loaded later share them
function connect(name, store) {
  if (!connections.has(name)) connections.set(name, { opening: openDatabase(name, store), users: 0 });
  const connection = connections.get(name);
  connection.users++;
  const retire = () => connections.get(name) === connection && connections.delete(name);
  function closeIfIdle() {
    if (connection.users) return;
    retire();
    connection.opening.then((database) => database.close(), () => {});  // its users have reported the failure
  }
  function release() {
    connection.users--;
    const { port1, port2 } = new MessageChannel();  // hidden pages delay timers
    port1.onmessage = () => (port1.close(), closeIfIdle());
    port2.postMessage(null);
  }
  return { opening: connection.opening, retire, release };
}

// Run one transaction, and return the results of the requests that `begin` returns. A request's `onsuccess`, if any, has
// to commit it. If someone leaves a page while a transaction is open, Safari makes all later ones wait for that page
// (github.com/jakearchibald/idb-keyval/issues/180).
export async function runTransaction(where, mode, begin) {
  const { name, store, seconds, durability } = where, connection = connect(name, store), ended = new AbortController();
  let isAbandoned = false;
  try {
    const database = await connection.opening;
    return await withinSeconds(seconds, new Promise((resolve, reject) => {
      const transaction = database.transaction(store, mode, { durability }), requests = begin(transaction.objectStore(store));
      if (requests.some(({ onsuccess }) => onsuccess)) addEventListener("pagehide", () => (isAbandoned ||= abandon(transaction)), { signal: ended.signal });
      else transaction.commit();
      transaction.oncomplete = () => resolve(requests.map(({ result }) => result));
      transaction.onerror = transaction.onabort = ({ target }) => reject(transaction.error ?? target.error);
    }));
  } catch (error) {
    connection.retire();
    return isAbandoned ? runTransaction(where, mode, begin) : throwStorageError(error);  // after the Back button, the page goes on
  } finally {
    ended.abort();
    connection.release();
  }
}

// Abort a transaction unless it is committed already, and return whether it was aborted.
function abandon(transaction) {
  try {
    transaction.abort();
    return true;
  } catch (error) {
    if (error.name !== "InvalidStateError") throw error;
    return false;
  }
}

// This browser's storage is IndexedDB, because nothing else can store a key that no script can read. By default, browsers
// report a write before it is on disk, and an empty battery could lose a key or a vote.
const VALUES = { name: "folkmoot", store: "kept", seconds: ANSWER_SECONDS, durability: "strict" };
export const COPIES = { name: "folkmoot copies", store: "records", seconds: 60, durability: "default" };  // a transaction may cover ten years

const transact = async (mode, makeRequest) => (await runTransaction(VALUES, mode, (store) => [makeRequest(store)]))[0];

// Call `write(store, result)` with the result of the request `read(store)`, in the same transaction. Return that result.
const readThenWrite = (read, write) =>
  transact("readwrite", (store) => {
    const request = read(store);
    request.onsuccess = () => {
      write(store, request.result);
      store.transaction.commit();
    };
    return request;
  });

// Values with an `until` expire, such as a key that is unlocked on a shared computer (pin_lock.js).
const isExpired = (value) => value?.until < Date.now();

// The entry with the name of the locked key whose session has expired. The next person's session deletes it.
export const IDLE = "idle";

async function lockUpIdle({ shut }) {
  await keep(IDLE, shut).catch(() => {});  // full storage must not keep a key unlocked
  await lockUp((name) => name !== IDLE);
}

export async function kept(name) {
  const value = await transact("readonly", (store) => store.get(name));
  if (!isExpired(value)) return value;
  await lockUpIdle(value);
}

export const startingWith = (prefix) => IDBKeyRange.bound(prefix, `${prefix}\uffff`);

async function readEntries(prefix) {
  const [keys, values] = await runTransaction(VALUES, "readonly", (store) => [store.getAllKeys(startingWith(prefix)), store.getAll(startingWith(prefix))]);
  return keys.map((name, index) => [name, values[index]]);
}

// Return [name, value] for each name that begins with `prefix`, sorted by name. Use this instead of `names` and `kept`,
// between which another task or window may delete a value.
/** @type {(prefix?: string) => Promise<[string, any][]>} */
export async function listEntries(prefix = "") {
  const entries = await readEntries(prefix);
  const expired = entries.map(([, value]) => value).find(isExpired);
  if (!expired) return entries;
  await lockUpIdle(expired);
  return readEntries(prefix);
}

export const keep = (name, value) => transact("readwrite", (store) => store.put(value, name));
// Change a stored value in one transaction, so that this undoes no change or deletion by another task or window.
// initial: the value to start from if none is stored. Without it, nothing is stored then.
export const change = (name, update, initial) =>
  readThenWrite((store) => store.get(name), (store, stored) => {
    const value = stored ?? initial;
    if (value) store.put(update(value), name);
  });
// Store a value unless the user has signed out, which can happen while a background task waits for the hall.
export const keepIfSignedIn = (name, value) => readThenWrite((store) => store.get("device"), (store, device) => device && store.put(value, name));
export const forget = (name) => transact("readwrite", (store) => store.delete(name));
export const names = () => transact("readonly", (store) => store.getAllKeys());

// Return this device's key: the stored one, which may be enrolled in several councils, or a new one, which is stored
// and read back. A stored key is never overwritten, so that no link or second invitation can lock a member out.
// Some browsers support Ed25519 but cannot store such a key (Firefox before 136, iPhones in lockdown mode), and some
// report success but return nothing. The key is then stored as bytes.
// isRevoked: whether the hall says that the stored key was revoked. Such a key can never be enrolled again, so it is
// replaced.
// isAnothers: whether that key is someone else's, who can then no longer sign out. Her answers and drafts go with it.
export async function ownDevice(isRevoked = false, isAnothers = false) {
  const stored = await kept("device");
  // On a shared computer, the stored key is the previous user's, who can sign in again with their PIN (pin_lock.js).
  if (stored?.shut) await lockUp();
  else if (stored && !isRevoked) return stored;
  const device = await settle([newKey, () => slowKey(crypto.getRandomValues(new Uint8Array(32)))]);
  if (isAnothers) await forgetPersonal((name) => !/^(device|words|left .*)$/.test(name));  // the caller has checked the words
  return device;
}

// Ask the browser to make the storage persistent. Do not await this: Firefox only answers after prompting the user.
async function requestPersistence() {
  await navigator.storage?.persist?.().catch(() => false);
}

// Chrome refuses on a first visit, and agrees once the pages are used often, are installed, or may notify. It decides
// only when it is asked. Firefox would prompt the user each time.
export async function renewPersistence() {
  if (!navigator.userAgent.includes("Firefox/")) await requestPersistence();
}

// Try each function that creates a key, and return the first key that this browser can store. If there is none, the
// previous key stays.
// extra: fields to store with the key.
export async function settle(makers, extra = {}) {
  const previous = await kept("device");
  let lastError = null;
  let isOverwritten = false;
  for (const make of makers) {
    try {
      await keep("device", { ...(await make()), ...extra });
      isOverwritten = true;
      const device = await kept("device");
      await sign(device, "session", new Uint8Array());
      requestPersistence();
      return device;
    } catch (error) {
      lastError = error;
    }
  }
  if (isOverwritten) await (previous ? keep("device", previous) : forget("device"));
  throw lastError.message === "full" ? lastError : new Error("private");
}

const listCaches = async () => (await withinSeconds(ANSWER_SECONDS, globalThis.caches?.keys()).catch(throwStorageError)) ?? [];

// Delete the pages that this browser shows while the hall is off (worker.js).
export async function forgetPages() {
  for (const name of await listCaches()) await caches.delete(name);
}

// Delete the stored pages except those for a rescue, which have no data. Without them, nothing could use this phone's
// key and copy once the address is gone.
export async function forgetMembersPages() {
  for (const name of await listCaches()) {
    const cache = await caches.open(name);
    for (const request of await cache.keys()) if (!/^\/(rescue$|off$|words$|static\/)/.test(new URL(request.url).pathname)) await cache.delete(request);
  }
}

// Ask this first, since opening the database would create it in the browser of every visitor.
export async function mayHaveCopies() {
  const databases = await withinSeconds(2, indexedDB.databases?.()).catch(() => null);
  return databases?.some(({ name }) => name === COPIES.name) ?? true;
}

// Delete the copies of councils' logs (copy_store.js). Unlike stored pages, they outlast a refusal by the hall.
// The database stays: if someone has left a page just as it was connecting, WebKit does not answer `deleteDatabase`.
export async function forgetCopies() {
  if (await mayHaveCopies()) await runTransaction(COPIES, "readwrite", (store) => [store.clear()]);
}

// Delete only the copies of these councils. The name of each record ends with its council's id.
export async function forgetCopiesOf(councils) {
  if (!councils.length || !(await mayHaveCopies())) return;
  const [stored] = await runTransaction(COPIES, "readonly", (store) => [store.getAllKeys()]);
  const chosen = stored.filter((name) => councils.some((council) => name.endsWith(council)));
  await runTransaction(COPIES, "readwrite", (store) => chosen.map((name) => store.delete(name)));
}

// End the push subscription, so that the next user of this browser gets no messages for someone else.
async function unsubscribe() {
  const registration = globalThis.registration ?? (await navigator.serviceWorker?.getRegistration().catch(() => null));
  await registration?.pushManager?.getSubscription().then((subscription) => subscription?.unsubscribe()).catch(() => {});
}

const PERSONAL_NAMES = /^(device|words|bell|start|idle|(said|owner|delivered|above|asked|cast|refused|picked|draft|later|left|out|signed) .*)$/;

export const isPersonal = (name) => PERSONAL_NAMES.test(name);

// Signed votes stay until they are sent, but a hidden one must not name its answer. Earlier releases did not record
// which are hidden.
async function forgetHiddenAnswers() {
  for (const [name, vote] of await readEntries("vote ")) if (vote?.words && vote.isSealed !== false) await change(name, (stored) => ({ ...stored, words: "" }));
}

// isChosen: returns whether to delete the personal entry with a name.
async function forgetPersonal(isChosen = () => true) {
  unsubscribe().catch(() => {});  // do not wait for the push service: the hall stops sending to this phone anyway
  await forgetHiddenAnswers().catch(() => {});  // the keys have to go anyway
  // All at once, since a page leaves as soon as the key is gone, and nothing would delete the rest.
  await readThenWrite((store) => store.getAllKeys(), (store, stored) => {
    for (const name of stored) if (isPersonal(name) && isChosen(name)) store.delete(name);
  });
  getOwnerNews().postMessage(null);
}

// Return the channel on which the other windows hear that this browser's user may have changed. Scripts that are loaded
// later share it, so that no window hears itself.
export const getOwnerNews = () => (globalThis[Symbol.for("owner news")] ??= new BroadcastChannel("owner"));

// Delete what belongs to one person and is not behind her PIN: the keys, the person key if it is not on paper yet, stored
// pages, hidden votes and drafts. What a rescue needs stays.
// isChosen: as for `forgetPersonal`.
export async function lockUp(isChosen = (_) => true) {
  await forgetPersonal(isChosen);
  await forgetMembersPages().catch(() => {});  // the worker shows them only to their owner, and deletes them for the next
}

// Like `lockUp`, but delete all stored pages and the copies of logs too.
export async function clear() {
  await forgetPages().catch(() => {});  // the keys have to go anyway
  await forgetPersonal();
  await forgetCopies();
}
