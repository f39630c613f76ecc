// The service worker. It handles each request for a page, and shows the last stored copy while the hall is unreachable.
// The cache's name includes the pages' owner and the version of the hall's program, so that users never get another
// person's pages or outdated scripts.
import { kept, withinSeconds } from "../base/browser_storage.js";
import { hex } from "../base/ids.js";
import { resubscribe } from "../frame/notifications.js";
import { endHallSession } from "../keys/session_end.js";
import * as rules from "../sending/offline_rules.js";
import { challengeOf, signIn } from "../sending/submit_operation.js";
import { SILENCE_SECONDS, watchSilence } from "../sending/stalled_requests.js";

const MAX_PAGES = 40;  // pages
const TIMEOUT_MS = 6000;  // a gateway takes ten seconds to report that a hall is unreachable
const EXTRA_TIMEOUT_MS = 14000;  // for a page of which this phone has no copy
const BASIC_PAGES = ["/off", "/rescue", "/words"], [OFFLINE_PAGE, RESCUE_PAGE] = BASIC_PAGES;
// Members' texts cannot match this, since their "<" is escaped. Their quotation marks are not always.
const ASSET = /<(?:link|script|body|header)\b[^<>]*? (?:src|href|data-copy|data-needs)="(\/static\/[0-9a-f]{12}\/[\w./-]+)/g;
const listAssets = (html) => [...new Set([...html.matchAll(ASSET)].map(([, address]) => address))];
const isAsset = (address) => new URL(address).pathname.startsWith("/static/");
// Discard a response. An unread one holds its connection, and a browser only has six to a hall, so pages would soon
// stop loading.
const discard = (response) => response?.body?.cancel().catch(() => {});

// Return what `read` finds in storage, or null if that fails or is slow. What the hall can send must not wait for it.
// After a failure, the next requests hardly wait, since a page loads its scripts one after the other.
let isStorageFailing = false;
async function readQuickly(read) {
  const pending = Promise.resolve().then(read).then((found) => ((isStorageFailing = false), found));
  return withinSeconds(isStorageFailing ? 0.25 : 2, pending).catch(() => ((isStorageFailing = true), null));
}
// The same, if the hall has not answered.
const readPatiently = (read) => withinSeconds(15, Promise.resolve().then(read)).catch(() => null);

addEventListener("install", () => skipWaiting());
addEventListener("activate", (event) => event.waitUntil(clients.claim().then(() => void saveOpenPages())));
addEventListener("message", (event) => event.waitUntil(clients.claim().then(saveOpenPages)));

// Store the pages that were open when this worker started. Activation must not wait for this: it is slow on a bad
// connection, and no page opens until the worker is active.
async function saveOpenPages() {
  for (const { url } of await clients.matchAll({ type: "window", includeUncontrolled: true })) await fetch(url).then((response) => (isCacheable(response) ? saveAll(url, response) : saveForPinUsers(response))).catch(() => {});
}

// Return the prefix of the owner's cache name, or null on a shared computer. Only the basic pages are stored
// there, which have no data. Throw if the storage fails, which is no reason to delete pages.
async function getCachePrefix() {
  const device = await kept("device");
  return device && !device.until && !device.shut ? `hall ${hex(device.publicKey)} ` : null;
}

// Templates mark other councils' debates and a vote's enclosure like this. Users cannot, since their text is escaped.
const UNSTORED = /<!--unstored-->.*?<!--\/unstored-->/gs;
const isCacheable = (response) => response.ok && response.headers.has("whose");
async function save(address, response) {
  if (!isCacheable(response)) return discard(response);
  const owner = response.headers.get("whose");
  const text = (await response.text()).replace(UNSTORED, ""), assets = listAssets(text);
  const name = `hall ${owner} ${assets[0].split("/")[2]}`;
  if (!name.startsWith(await getCachePrefix())) return;  // someone else has signed in meanwhile
  try {
    await put(name, address, response, text, assets);
  } finally {
    if (!name.startsWith(await getCachePrefix())) await caches.delete(name);  // its owner signed out meanwhile
  }
}

// Delete the caches of other releases once this one has the basic pages. Until then, a rescue depends on them.
async function deleteReplaced(name, cache) {
  for (const page of BASIC_PAGES) if (!(await cache.keys(page)).length) return;
  const names = await caches.keys();
  if (!names.includes(name)) return;  // it was replaced itself meanwhile
  for (const other of names) if (other !== name) await caches.delete(other);
}

// Return the names of an owner's caches, newest first. An interrupted update leaves several.
const listOwnCaches = async (prefix) => (prefix ? (await caches.keys()).filter((key) => key.startsWith(prefix)).reverse() : []);

async function putBasicPages(cache) {
  const cached = (await cache.keys()).map(({ url }) => url);
  const missing = (urls) => urls.filter((url) => !cached.includes(new URL(url, location).href));
  for (const basicPage of missing(BASIC_PAGES)) {
    const page = await fetch(basicPage);
    if (!page.ok) {
      await discard(page);
      continue;
    }
    const assets = listAssets(await page.clone().text());
    await cache.addAll(missing([...assets, assets[0].replace(/[^/]+$/, "english.txt")]));
    await cache.put(basicPage, page);
  }
}

// Store the basic pages on a shared computer, so that its users can sign out while the hall is off.
// response: one of the hall's pages, which names its version.
const isPage = (response) => response.ok && response.headers.get("content-type")?.startsWith("text/html");
async function saveForPinUsers(response) {
  if (!isPage(response) || !(await kept("device"))?.until) return discard(response);
  const [asset] = listAssets(await response.text());
  if (!asset) return;
  const name = `hall shared ${asset.split("/")[2]}`;
  const cache = await caches.open(name);
  await putBasicPages(cache);
  await deleteReplaced(name, cache);
}

async function put(name, address, response, text, assets) {
  const prefix = name.replace(/\w+$/, "");
  for (const other of await caches.keys()) if (!other.startsWith(prefix)) await caches.delete(other);
  const cache = await caches.open(name), cached = (await cache.keys()).map(({ url }) => url);
  await cache.addAll(assets.filter((asset) => !cached.includes(new URL(asset, location).href)));
  await putBasicPages(cache);
  const headers = new Headers(response.headers);
  headers.delete("content-encoding");
  headers.set("kept", Date.now());
  await cache.put(address, new Response(text, { headers }));
  await deleteReplaced(name, cache);
  const pages = cached.filter((url) => !isAsset(url) && url !== address && !BASIC_PAGES.includes(new URL(url).pathname));
  for (const old of pages.slice(0, Math.max(0, pages.length + 1 - MAX_PAGES))) await cache.delete(old);
}

// The pages in offline_rules.js are fetched in advance, with the home page, because they are needed offline. After a
// decision they are fetched with any page, so that stored pages do not contradict each other. While the hall is
// crowded, only their age counts, since a whole room hears of a result at once.
const HOUR = 3600000, PREFETCHED = Object.values(rules).filter(({ page }) => page);
async function saveAll(address, response) {
  const decisions = response.headers.get("decisions"), [council] = /^[^?]*\/c\/[^/?]+/.exec(address) ?? [];
  await save(address, response);
  const isCrowded = response.headers.has("crowded");
  const [name] = await listOwnCaches(council && (await getCachePrefix()));
  for (const { page, hours = 24 } of name ? PREFETCHED : []) {
    const url = `${council}/${page}`, stored = await (await caches.open(name)).match(url);
    const isOld = !(Math.abs(Date.now() - stored?.headers.get("kept")) < hours * HOUR), isOutdated = stored && stored.headers.get("decisions") !== decisions;
    if ((isOutdated && !isCrowded) || (isOld && address === council)) await save(url, await fetch(url));
  }
}

// Delete the copy of a page that may no longer be stored, such as that of a meeting that has begun.
async function evict(address) {
  for (const name of await caches.keys()) await (await caches.open(name)).delete(address);
}

// Return the stored copy of a page, or null. The icon on the home screen opens "/", which stands for the home page of
// the last council visited.
async function loadCopy(address) {
  // Other pages are shown only once the key says whose browser this is.
  const prefix = BASIC_PAGES.includes(new URL(address, location).pathname) ? "hall " : await getCachePrefix();
  for (const name of await listOwnCaches(prefix)) {
    const copy = await loadCopyFrom(name, address);
    if (copy) return copy;
  }
  return null;
}

async function loadCopyFrom(name, address) {
  const cache = await caches.open(name), { pathname } = new URL(address, location);
  const home = pathname === "/" && (await cache.keys()).map(({ url }) => url).filter((url) => /^\/c\/[^/]+$/.test(new URL(url).pathname)).pop();
  const stored = await cache.match(home || address.split("#")[0]);
  if (!stored) return null;
  const text = (await stored.text()).replace("<body", "<body data-off");
  return new Response(text, { headers: stored.headers });
}

// Fetch a page. If a user signed out while the hall was unreachable (session_end.js), end their session first, so that
// the next user does not get their pages.
async function fetchPage(request) {
  if (await readQuickly(() => kept("left"))) await endHallSession();
  return fetch(request);
}

// A page that gives up a request does not end this one in every browser, and it would keep one of the six connections.
function fetchForScript(request) {
  const controller = new AbortController(), { stop } = watchSilence(SILENCE_SECONDS, () => controller.abort());
  return fetch(request, { signal: controller.signal }).finally(stop);
}

// A public council shows its pages for guests to everyone who is not signed in.
const isForGuests = (response) => response.headers.get("readers") === "everyone";

// The hall forgets sessions after half a day, and each time its computer is restarted. The phone therefore signs in by
// itself, before its owner would see the sign-in page and be asked for an invitation.
async function signInIfNeeded(request, response) {
  const isMembers = /^\/(c\/.*)?$/.test(new URL(request.url).pathname);
  if (!(response.status === 403 || isForGuests(response)) || !isMembers || !(await readQuickly(getCachePrefix))) return response;
  const isSignedIn = await kept("device").then((device) => signIn(device, challengeOf(response))).then(() => true, () => false);
  if (!isSignedIn) return response;
  discard(response);
  return fetch(request);
}

// A proxy answers in place of the hall. Cloudflare uses 520 to 530 for that.
const isAway = ({ status }) => [502, 503, 504].includes(status) || (status >= 520 && status <= 530);
const within = (timeoutMs, pending) => Promise.race([pending.catch(() => null), new Promise((resolve) => setTimeout(resolve, timeoutMs))]);
// first: the hall's first response. If that arrives in time, the two requests of a sign-in get their own time.
async function respondOrFallBack(first, pending, address) {
  const signInMs = (await within(TIMEOUT_MS, first)) ? 2 * TIMEOUT_MS : 0;
  for (const [timeoutMs, fallback] of [[signInMs, address], [EXTRA_TIMEOUT_MS, OFFLINE_PAGE]]) {
    const response = await within(timeoutMs, pending);
    if (response && !isAway(response)) return response;
    const copy = readPatiently(() => loadCopy(fallback));
    const late = await Promise.race([copy.then(() => null), pending.catch(() => null)]);
    if (late && !isAway(late)) return late;
    const stored = await copy;
    if (!stored) continue;
    pending.then(discard, () => {});
    return stored;
  }
  return pending;
}

// Prefer a stored response. Storage that is merely slow gets more time if the hall does not send the file.
async function loadStoredFirst(request, read) {
  const response = (await readQuickly(read)) ?? (await fetch(request).catch(() => Response.error()));
  const stored = response.ok ? null : await readPatiently(read);
  if (stored) discard(response);
  return stored ?? response;
}

addEventListener("fetch", (event) => {
  const { request } = event, { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== location.origin || request.destination === "iframe") return;  // an app in its frame is never shown from storage
  if (isAsset(request.url)) return event.respondWith(loadStoredFirst(request, () => caches.match(request)));
  const isNavigation = request.mode === "navigate";
  if (!isNavigation && (!pathname.startsWith("/c/") || request.headers.get("accept") === "text/event-stream" || pathname.endsWith("/events"))) return;
  // A dead server's address may answer with anything, such as an advertisement for the domain.
  if (isNavigation && pathname === RESCUE_PAGE) return event.respondWith(readPatiently(() => loadCopy(RESCUE_PAGE)).then((stored) => stored ?? fetch(request)));
  const first = isNavigation ? fetchPage(request) : fetchForScript(request);
  const pending = isNavigation ? first.then((response) => signInIfNeeded(request, response)) : first;
  const address = request.url.split("#")[0];
  event.waitUntil(pending.then((response) => (isCacheable(response) ? saveAll(address, response.clone()) : response.ok && !isForGuests(response) && evict(address))).catch(() => {}));
  if (isNavigation && pathname.startsWith("/c/")) event.waitUntil(pending.then((response) => isPage(response) && !isCacheable(response) && saveForPinUsers(response.clone())).catch(() => {}));
  event.respondWith(isNavigation ? respondOrFallBack(first, pending, request.url) : pending);
});

// Show a push message. The hall wrote it in this phone's language, and the push service could not
// read it (notifications.js).
async function showMessage({ title, body, path, icon, tag }) {
  tag ||= "folkmoot";
  // Safari does not replace a notification with the same tag, and Firefox would replace it silently.
  const shown = await registration.getNotifications().catch(() => []);  // the new one matters more
  for (const earlier of shown) if (earlier.tag === tag) earlier.close();
  await registration.showNotification(title, { body, icon, tag, renotify: true, data: path });
}
addEventListener("push", (event) => event.waitUntil(showMessage(event.data.json())));

addEventListener("pushsubscriptionchange", (event) => event.waitUntil(resubscribe(registration)));

// A window that has the page already goes to the right place itself (live_update.js), and so keeps what was typed.
async function showAddress(address) {
  const open = (await clients.matchAll({ type: "window" })).find(({ url }) => url.split("#")[0] === address.split("#")[0]);
  if (!open) return clients.openWindow(address);
  await open.focus();
  open.postMessage({ fragment: new URL(address).hash });
}
addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(showAddress(new URL(event.notification.data, location).href));
});
