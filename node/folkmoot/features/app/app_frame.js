// The page that hosts an app's frame. It reads the council's data for the app, and asks the member before anything is
// signed in their name.
import { earlier } from "./files.js";
import { operationText } from "./ids.js";
import { keepFile } from "./shared_files.js";
import { Away, call, handIn, handInAll, isUnanswered, place, preparedAll } from "./submit_operation.js";
import { ask } from "./moved_buttons.js";
import { idIn, wishes } from "./app_requests.js";

const MAX_REFUSALS = 3, MAX_RELOADS = 3, REFUSAL_WINDOW_MS = 60000, MAX_DOWNLOAD_BYTES = 20 << 20;
const fail = (message) => {
  throw new Error(message);
};
const element = (id) => document.getElementById(id);
const create = (name, ...children) => {
  const node = document.createElement(name);
  node.append(...children);
  return node;
};

// --- the confirmation dialog ---

let pending = null;  // the request that the dialog shows

// Render the data that the app attaches. The id of an entry or a member, 59 characters long, is shown as its name.
function renderValue(value, { yes, no }, nameOf) {
  if (typeof value === "boolean") return value ? yes : no;
  if (value === null) return "–";
  if (typeof value !== "object") return create("bdi", nameOf(value) ?? value);
  const rows = Object.entries(value).map(([name, item]) => create("li", ...(Array.isArray(value) ? [] : [create("bdi", name), ": "]), renderValue(item, { yes, no }, nameOf)));
  return create("ul", ...rows);
}
async function renderPicture(bytes) {
  const image = Object.assign(new Image(), { alt: "", src: URL.createObjectURL(new Blob([bytes], { type: "image/jpeg" })) });
  await image.decode();
  return image;
}
async function renderEntry({ title, text, files = [], word, data }, nameOf) {
  const preview = element("one").content.cloneNode(true).firstElementChild;
  const fill = (name, ...children) => {
    const part = preview.querySelector(`[data-put=${name}]`);
    if (children.length) (part.querySelector("ul") ?? part).append(...children);
    else part.remove();
  };
  fill("title", ...(title ? [title] : []));
  fill("text", ...(text ? text.split("\n").map((line) => create("p", line)) : []));
  fill("files", ...(await Promise.all(files.map(renderPicture))));
  const { dataset } = preview.querySelector("[data-put=adds] ul");
  fill("adds", create("li", create("bdi", word)), ...(data ? renderValue(data, dataset, nameOf).childNodes : []));
  return preview;
}

async function askMember(dialog, kind, requests, nameOf) {
  const [form, yes] = [dialog.querySelector("form"), dialog.querySelector("button:not([type])")];
  element("words").replaceChildren(...(await Promise.all(requests.map(({ shown }) => renderEntry(shown, nameOf)))));
  for (const part of form.querySelectorAll("[data-for]")) part.hidden = !part.dataset.for.split(" ").includes(kind);
  form.querySelector("[role=status]").textContent = "";
  dialog.showModal();
  dialog.scrollTop = 0;  // "Yes" is below the last text, so the member scrolls past all of them
  ask(yes);
  return new Promise((resolve) => (pending = { operations: requests.map(({ operation }) => operation), titles: requests.map(({ shown }) => shown.title), done: resolve, signed: null }));
}

// "Yes" submits an ordinary form: if the connection breaks, the next press sends the same signed bytes again.
const idsOf = ({ signed }) => signed.map(({ id }) => operationText(id));
export async function permit({ council, device }, _, __, form) {
  const request = pending;
  request.signed ??= await preparedAll(device, council, request.operations);
  const { signed } = request;
  try {
    const together = signed.length > 1 && !signed.some(({ later }) => later.length);
    if (together) await handInAll(council, signed.map(({ bytes }) => bytes));
    else for (const operation of signed) await handIn(council, operation);
  } catch (error) {
    if (!isUnanswered(error)) request.signed = null;  // it was refused, and has to be signed again
    throw error;
  }
  request.ids = idsOf(request);
  if (request === pending) form.closest("dialog").close();
  return { stay: true };
}

// --- the app ---

// Return the current list of entries. For a long list, the hall only sends the changes, with their positions.
function applyChanges(previous, { entries, places, gone = [] }, member) {
  const fresh = entries.map((entry) => ({ ...entry, mine: entry.member === member }));
  if (!previous) return fresh;
  const removed = new Set([...gone, ...fresh.map(({ id }) => id)]), all = previous.filter(({ id }) => !removed.has(id));
  fresh.forEach((entry, index) => all.splice(places[index], 0, entry));
  return all;
}

export function openApp({ path, council }, frame) {
  const dialog = element("ask"), { src, app, version, called } = frame.dataset, { member } = document.querySelector(".me").dataset;
  const get = (route) => call(`${path}/${route}`, undefined, "application/json", "GET");
  const post = (message) => frame.contentWindow?.postMessage(message, "*");  // a frame without an origin can only be addressed as "*"; frame-src limits what it loads
  const hasUserActivation = () => navigator.userActivation.isActive;

  // Responses are cached until something changes, so an app that polls without pause cannot overload the node.
  let [list, entriesPromise, peoplePromise, mattersPromise] = [{ mark: "", entries: [] }, null, null, null];
  const cached = (promise, load, forget) => promise ?? load().catch((error) => {
    forget();
    throw error;
  });
  async function fetchEntries() {
    const reply = await get(`a/${app}/entries?have=${list.mark}`);
    if (reply.entries) list = { mark: reply.mark, entries: applyChanges(reply.places && list.entries, reply, member) };
    return list.entries;
  }
  const entries = () => (entriesPromise = cached(entriesPromise, fetchEntries, () => (entriesPromise = null)));
  const members = () => (peoplePromise = cached(peoplePromise, () => get("people"), () => (peoplePromise = null)));
  const matters = () => (mattersPromise = cached(mattersPromise, () => get("open"), () => (mattersPromise = null)));

  // --- requests that need the member's consent ---

  let [refusals, busy] = [[], false];
  async function requestConsent(kind, args) {
    if (refusals.length === MAX_REFUSALS) return null;
    if (busy || dialog.open) fail("one question at a time: await the answer to the one before");
    busy = true;
    try {
      const all = await entries(), people = await members();
      const title = (value) => all.find(({ id }) => id === value)?.title;
      const name = (value) => (title(value) ? `“${title(value)}”` : people.find(({ member }) => member === value)?.name);
      const ids = await askMember(dialog, kind, await wishes[kind](args, { app, version, entries: all }), name);
      refusals = ids ? [] : [...refusals.filter((time) => time > Date.now() - REFUSAL_WINDOW_MS), Date.now()];
      element("quiet").hidden = refusals.length < MAX_REFUSALS;
      if (ids) entriesPromise = null;
      return kind === "sayAll" ? ids : (ids?.[0] ?? null);
    } finally {
      busy = false;
    }
  }

  // Requests that may have arrived although the member pressed "No", because the response to "Yes" was lost.
  const unconfirmed = new Set();
  async function checkArrival(request) {
    const ids = idsOf(request);
    await place(council, ids);  // throws if the hall does not have these operations
    unconfirmed.delete(request);
    const [notice, link] = [element("arrived"), element("arrived").querySelector("a")];
    Object.assign(link, { textContent: request.titles.join(" · "), href: `${path}/w/${request.operations[0][0] === "talk.erase" ? request.operations[0][2].needs[0] : ids[0]}` });
    notice.hidden = false;
    entriesPromise = null;
    return ids;
  }
  dialog.querySelector("[type=button]").addEventListener("click", () => dialog.close());
  dialog.addEventListener("close", async () => {  // also by Escape, and by going back on a phone
    frame.focus();
    const request = pending;
    if (request.ids || !request.signed) return request.done(request.ids ?? null);
    unconfirmed.add(request);
    request.done(await checkArrival(request).catch(() => null));
  });

  // --- what the app reads ---

  let pictureQueue = Promise.resolve();  // pictures load one at a time, so that an app cannot overload the node
  const handlers = {
    list: entries,
    now: matters,
    picture: async ({ id, place = 0 }) => {
      const entry = (await entries()).find((entry) => entry.id === id), file = entry?.files[place] ?? fail("there is no such picture");
      const next = pictureQueue.then(() => earlier(`${path}/operations/${id}/contents/${file}`));
      pictureQueue = next.catch(() => {});
      return (await next).arrayBuffer();
    },
    here: async () => ({
      council: called, me: { member, name: document.querySelector(".me").textContent }, people: await members(),
      language: document.documentElement.lang, open: idIn(location.hash.slice(1)),
    }),
  };
  addEventListener("message", async ({ source, data }) => {
    if (source !== frame.contentWindow) return;
    if (typeof data?.wrong === "string") return showError(data.wrong);
    if (typeof data?.leads === "string") return offerLink(data.leads);
    if (data?.made?.file instanceof Blob) return offerDownload(data.made);
    if (data?.prints) return printFrame(data.prints);
    if (typeof data?.number !== "number") return;
    const { number, what, given } = data;
    try {
      if (Object.hasOwn(wishes, what)) return post({ number, answer: await requestConsent(what, given ?? {}) });
      if (!Object.hasOwn(handlers, what)) fail(`this hall does not know '${what}'`);
      post({ number, answer: await handlers[what](given ?? {}) });
    } catch (error) {
      post({ number, refused: error instanceof Away ? "The hall cannot be reached." : error.message });
    }
  });

  // Show an error of the app, but only to people who write or test it. Otherwise, an app could put text on the hall's
  // page.
  function showError(message) {
    const errors = element("mistakes");
    if (errors && errors.children.length < 20) errors.append(create("p", message.slice(0, 300)));
  }

  // Show the address of a link, so that the member sees it before opening it. Without a press the link is ignored,
  // since an app could use it to put text on the hall's page.
  function offerLink(address) {
    if (!hasUserActivation() || !/^(https?|mailto|tel|sms|geo):/.test(address)) return;
    const [notice, url] = [element("leads"), new URL(address)];
    const [link, isInternal, isWebPage, label] = [notice.querySelector("a"), url.origin === location.origin, url.host !== "", url.host + url.pathname + url.search];
    const shown = label.length > 80 ? `${label.slice(0, 79)}…` : label;
    Object.assign(link, { href: url.href, textContent: isInternal ? link.dataset.open : shown, target: isInternal || !isWebPage ? "" : "_blank" });
    notice.querySelector("[data-ours]").hidden = !isInternal;
    notice.querySelector("[data-theirs]").hidden = isInternal || !isWebPage;
    notice.querySelector("[data-program]").hidden = isWebPage;
    show(notice);
  }
  function show(notice) {
    notice.hidden = false;
    notice.scrollIntoView({ block: "nearest" });
  }

  // A file that an app created is saved, never opened: as a page, it would run with the hall's address.
  function offerDownload({ name, file }) {
    if (!hasUserActivation() || file.size > MAX_DOWNLOAD_BYTES) return;
    const notice = element("made"), link = notice.querySelector("a"), fileName = String(name).replace(/[\p{C}\\/:*?"<>|]/gu, "").replace(/\s+/g, "-").slice(-40) || "file";
    URL.revokeObjectURL(link.href);
    Object.assign(link, { textContent: fileName, download: fileName, href: URL.createObjectURL(new Blob([file], { type: "application/octet-stream" })) });
    keepFile(link, new File([file], fileName));
    show(notice);
  }

  // On paper, a frame has no scroll bars, so make it as long as its contents.
  function printFrame({ width, height }) {
    if (!hasUserActivation() || !(height > 0 && height < 50000)) return;
    Object.assign(frame.style, { inlineSize: `${Number(width)}px`, blockSize: `${Number(height)}px`, flex: "none" });
    addEventListener("afterprint", () => frame.removeAttribute("style"), { once: true });
    print();
  }
  document.addEventListener("securitypolicyviolation", ({ effectiveDirective, blockedURI }) => effectiveDirective === "frame-src" && offerLink(blockedURI));

  // --- opening the app ---

  // Browsers without `userActivation` also do not mark their requests as being for a frame, and the hall only serves
  // apps to frames.
  if (!navigator.userActivation) return void (element("old").hidden = false);
  // Only open the frame if the hall responds: a cached or empty frame would be mistaken for the current app.
  let [loading, expectsLoad, reloadsLeft, lastState] = [null, false, MAX_RELOADS, null];
  const notifyIfChanged = (state) => {
    if (state !== lastState) post({ changed: true });
    lastState = state;
  };
  const load = () => (loading ??= openFrame().finally(() => (loading = null)));
  async function openFrame() {
    const isOnline = await fetchEntries().then(() => true, (error) => {
      if (!(error instanceof Away)) throw error;
      return false;
    });
    element("gone").hidden = isOnline;
    frame.hidden = !isOnline;
    if (!isOnline) return;
    expectsLoad = true;
    lastState = JSON.stringify([list.mark, null, null]);
    frame.src = src;  // set last, since an app that loads faster than this page would get no answer
  }
  // An app cannot open another page, and if it reloads itself, that request has no session. Both leave an error in the
  // frame, so the page opens the app again. Reloads are limited, since an app may do this in a loop.
  frame.addEventListener("load", () => {
    if (expectsLoad) return void (expectsLoad = false);
    if (!reloadsLeft || frame.hidden) return;
    reloadsLeft -= 1;
    load();
  });
  document.addEventListener("renewed", async () => {
    element("newer").hidden = element("text").dataset.version === version || new URLSearchParams(location.search).has("text");
    for (const request of unconfirmed) await checkArrival(request).catch(() => {});
    if (frame.hidden) return load();
    const loaded = [peoplePromise, mattersPromise];
    [entriesPromise, peoplePromise, mattersPromise] = [null, null, null];
    const state = [entries().then(() => list.mark), loaded[0] && members(), loaded[1] && matters()];  // only what the app has read
    await Promise.all(state).then((all) => notifyIfChanged(JSON.stringify(all)), () => {});  // without a connection, the page is fetched once it is back
  });
  // Presses inside the frame do not reach this page. On a shared computer, a session ends if no one touches the page,
  // so report them.
  setInterval(() => hasUserActivation() && dispatchEvent(new Event("keydown")), 4000);
  load();
}
