// Load the parts of page.js: the scripts with actions that only some pages need (node/folkmoot/web/static_files.py).
import { withinSeconds } from "../base/browser_storage.js";
import { SILENCE_SECONDS } from "../sending/stalled_requests.js";

export const acts = {};
const ENDING = /\.[\w.]+$/.exec(import.meta.url)?.[0];  // such as .de.js, since a part has its own translations
let failures = 0;  // browsers remember an address that has failed

export async function importPart(name) {
  const partAddress = `./${name}.part${ENDING}${failures ? `#${failures}` : ""}`;
  try {
    return (await withinSeconds(SILENCE_SECONDS, import(partAddress))).default;
  } catch (error) {
    failures += 1;
    throw error.message === "storage" ? new TypeError("import") : error;
  }
}

// The parts that only work on the hall's replies, by name, once they are here. Pages do not link them, and start without
// them.
/** @type {Record<string, any>} */
export const replyParts = {};

// Return whether such a part is here. After a failure, the next call tries again.
export async function loadReplyPart(name) {
  const part = replyParts[name] ?? (await importPart(name).catch(() => null));
  if (part) replyParts[name] = part;
  return Boolean(part);
}

// Name -> whether it has arrived, for the parts of this page and of all its updates.
const parts = new Map();
async function loadPart(name) {
  Object.assign(acts, await importPart(name));
  parts.set(name, true);
  document.dispatchEvent(new Event("part"));
}

// Return whether all actions are here that an element and its contents name.
const NAMING = ["data-act", "data-begins", "data-uses-script-of"];
export const hasActs = (root) => NAMING.every((name) => [root, ...root.querySelectorAll(`[${name}]`)].every((element) => !element.getAttribute(name) || acts[element.getAttribute(name)]));

// Load the parts that a page links, and any that failed before. Return whether that page has all its actions now.
export async function loadParts(page) {
  for (const { dataset: { part } } of page.querySelectorAll("link[data-part]")) if (!parts.has(part)) parts.set(part, false);
  await Promise.allSettled([...parts.keys()].filter((name) => !parts.get(name)).map(loadPart));
  if ([...parts.values()].every(Boolean)) document.getElementById("broken")?.remove();
  return hasActs(page.body);
}
