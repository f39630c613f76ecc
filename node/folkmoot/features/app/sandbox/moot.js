// The module that apps import. It has no keys: the page that hosts the app asks the member and signs. The types are in
// moot.d.ts, which `moot app types` prints.

const waiting = new Map();
const listeners = new Set();
let count = 0;

addEventListener("message", ({ source, data }) => {
  if (source !== parent) return;
  if (data.changed) return listeners.forEach((listener) => listener());
  const request = waiting.get(data.number);
  waiting.delete(data.number);
  if ("refused" in data) request?.failed(new Error(data.refused));
  else request?.done(data.answer);
});

function callHall(what, given) {
  if (parent === self) return Promise.reject(new Error("Open this page in your hall, or with 'moot app try'."));
  return new Promise((resolve, reject) => {
    waiting.set(++count, { done: resolve, failed: reject });
    parent.postMessage({ number: count, what, given }, location.origin);  // only the hall may receive it
  });
}

const toCloneable = (more) => more && { ...more, files: [...(more.files ?? [])] };

export const list = () => callHall("list");

export async function follow(draw) {
  const listener = async () => draw(await list());
  listeners.add(listener);
  await listener();
  return () => listeners.delete(listener);
}

export const say = (word, title, more) => callHall("say", { word, title, more: toCloneable(more) });

export const sayAll = (all) => callHall("sayAll", { all: all.map(([word, title, more]) => [word, title, toCloneable(more)]) });

export const erase = (id) => callHall("erase", { id });

export const here = () => callHall("here");

export const now = () => callHall("now");

const pictures = new Map();

export function picture({ id }, place = 0) {
  const key = `${id} ${place}`;
  const promise = pictures.get(key) ?? callHall("picture", { id, place }).then((data) => URL.createObjectURL(new Blob([data])));
  pictures.set(key, promise);
  promise.catch(() => pictures.delete(key));  // the picture may arrive later
  return promise;
}
