// Notifications of pending items and messages. form_actions.js passes the forms' actions on, and page.js shows notices
// while the page is hidden.
import { change, forget, keep, kept } from "../base/browser_storage.js";
import { call } from "../sending/submit_operation.js";

// Return whether an open page can show notices here. Chrome on phones has the constructor, but it throws an error
// there. iPhones have none.
const show = (name, body) => new Notification(name, { body, tag: "folkmoot" });
export async function offers() {
  if (!globalThis.Notification) return false;
  if ((await kept("notices"))?.tried) return true;
  try {
    show("", "").close?.();  // never visible: either permission is missing, or it is closed immediately
    return true;
  } catch {
    return false;
  }
}

export async function notices(_, __, ___, form) {
  if ((await globalThis.Notification?.requestPermission()) !== "granted" || !(await offers())) throw new Error("denied");
  await keep("notices", { at: 0, ids: [], tried: true });
  form.querySelector("[role=status]").textContent = form.dataset.done;
  return { stay: true };
}

// Push messages reach this phone while its pages are closed. The browser's push service forwards them without being
// able to read them, and worker.js shows them.
const decodeBase64Url = (text) => Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (character) => character.charCodeAt(0));
const getRegistration = () => navigator.serviceWorker?.getRegistration();
async function subscribe(path, key, registration) {
  if (!registration?.pushManager) throw new Error("unable");
  await (await registration.pushManager.getSubscription())?.unsubscribe();  // it may be for a hall that had another key
  const subscription = await registration.pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: decodeBase64Url(key) }).catch(() => {
    throw new Error("unable");
  });
  const { endpoint: address, keys } = subscription.toJSON();
  await call(`${path}/bell`, { address, point: keys.p256dh, secret: keys.auth });
  await keep("bell", { at: Date.now(), path });
}
const fetchPushSettings = (path) => call(`${path}/bell`, undefined, "application/json", "GET");

export async function bell({ path }, _, formData) {
  if (!globalThis.Notification || !globalThis.PushManager) throw new Error("unable");  // iPhones only have these in pages on the home screen
  if ((await Notification.requestPermission()) !== "granted") throw new Error("denied");
  await subscribe(path, (await fetchPushSettings(path)).key, await getRegistration());
  if (formData.has("topic")) await call(`${path}/bell/topic`, { on: formData.get("topic"), followed: true });
}

export async function declineBell() {
  await keep("bell declined", true);
  document.documentElement.classList.remove("offers-bell");
}

export async function followTopic({ path }, data, _, __, button) {
  const followed = button.getAttribute("aria-pressed") !== "true";
  await call(`${path}/bell/topic`, { on: data.on, followed });
  return { told: followed ? data.followed : data.silent };
}

export const includeWords = ({ path }, { channel }, formData) => call(`${path}/bell/words`, { channel, words: formData.has("words") });

export async function unbell({ path }) {
  await call(`${path}/bell`, {});
  await forget("bell");
  await declineBell();
  await (await (await getRegistration())?.pushManager?.getSubscription())?.unsubscribe();
}

// Subscribe again after the browser ended the subscription or changed its address (worker.js). If the hall cannot be
// reached, the next page load retries.
export async function resubscribe(registration) {
  const stored = await kept("bell");
  if (!stored) return;
  await change("bell", (bell) => ({ ...bell, at: 0 }));
  if (!stored.path || Notification.permission !== "granted") return;
  await subscribe(stored.path, (await fetchPushSettings(stored.path)).key, registration);
}

// Return whether the owner wants notifications on this phone, but the browser no longer allows them. Some browsers
// withdraw the permission from sites that are rarely opened.
export const isSilenced = async () => Boolean(await kept("bell")) && globalThis.Notification?.permission !== "granted";

const DAY = 86400000;

// Renew the push subscription once a day. Browsers change its address from time to time, and a hall that was restored
// from a backup has none.
export async function rings(path) {
  const stored = await kept("bell"), since = Date.now() - stored?.at;
  if (!stored || (since >= 0 && since < DAY) || globalThis.Notification?.permission !== "granted") return;
  const { key, address } = await fetchPushSettings(path);
  const registration = await getRegistration(), subscription = await registration?.pushManager?.getSubscription();
  if (subscription && subscription.endpoint === address) await keep("bell", { at: Date.now(), path });
  else await subscribe(path, key, registration);
}

// Return whether this browser shows notices about news while the page is in the background.
export const tells = async () => globalThis.Notification?.permission === "granted" && Boolean(await kept("notices")) && offers();

// Handle news one after the other. Otherwise, two that arrive together would both cause a notice.
let queue = Promise.resolve();
export const notice = (path, name) => (queue = queue.catch(() => null).then(() => showNotice(path, name)));

// Show at most one notice a day, and only if something new waits for the member, not for what others have done.
async function showNotice(path, name) {
  const stored = await kept("notices");
  const since = Date.now() - stored?.at;
  if (!stored || (since >= 0 && since < DAY)) return;  // below 0 if the phone's clock was wrong
  const { words, ids } = await call(`${path}/waits`, undefined, "application/json", "GET");
  if (ids.every((id) => stored.ids.includes(id))) return;
  show(name, words);
  await keep("notices", { at: Date.now(), ids, tried: true });
}
