// @ts-check
// Show the *previews* that the stream brings while this page waits for its turn (node/folkmoot/web/previews.py). They replace
// parts as an update does, but cause no request: a whole room gets them at once.
import { exchangeParts, isBeforeUpdate, ready, scriptOf } from "./live_update.js";
import { change, still } from "./moved_buttons.js";
import { hasActs, loadParts, loadReplyPart, replyParts } from "./page_parts.js";
import { isPressed } from "./page_update.js";
import { timeOf } from "./served_copies.js";

// A preview comes from the templates of the page itself, in which members' words are escaped.
const policy = Reflect.get(self, "trustedTypes")?.createPolicy("preview", { createHTML: String });

/** @type {Map<string, {now: number, preview: Document}>} Those since the last turn, oldest first. now: the hall's time. */
const previews = new Map();
let shown = Promise.resolve();

/** Copy a preview's numbers of voters, which may stand in a sentence or a ring. @param {Document} page @param {Document} preview */
function copyTurnout(page, preview) {
  for (const number of preview.querySelectorAll("[data-turnout]")) {
    for (const old of page.querySelectorAll(`[data-turnout="${number.getAttribute("data-turnout")}"]`)) old.textContent = number.textContent;
  }
}

/** Put a preview's parts into a page that is not on the screen. @param {Document} page @param {Document} preview */
function insert(page, preview) {
  for (const part of preview.querySelectorAll("[data-live]")) page.getElementById(part.id)?.replaceWith(page.importNode(part, true));
  copyTurnout(page, preview);
}

/** @param {{name: string, now: number, html: string}} event */
async function show({ name, now, html }) {
  const preview = new DOMParser().parseFromString(policy?.createHTML(html) ?? html, "text/html");
  if (scriptOf(preview) !== scriptOf(document)) return;  // the hall has a newer version of the program
  if (!hasActs(preview.body) && !(await loadParts(preview))) return;
  if (!(await loadReplyPart("stale_forms"))) return;
  await still();
  if (isBeforeUpdate(now)) return;
  ready(preview);
  previews.delete(name);
  previews.set(name, { now, preview });
  if (isPressed(document)) return;  // the press updates the page when it ends
  replyParts.stale_forms.amendNewest((/** @type {Document} */ newest) => insert(newest, preview));
  const parts = /** @type {Document} */ (preview.cloneNode(true));
  change(() => exchangeParts(parts));
  copyTurnout(document, preview);
  document.dispatchEvent(new Event("previewed"));
}

/** @param {string} data of the event `preview` */
export function showPreview(data) {
  shown = shown.then(() => show(JSON.parse(data))).catch(reportError);
}

/** Add the previews that have overtaken a page on its way. It must not take a new vote off the screen. @param {Document} page */
export function addPreviews(page) {
  for (const [name, { now, preview }] of previews) {
    if (now > timeOf(page.body)) insert(page, preview);
    else previews.delete(name);
  }
}
