// The editor's two views. The hall renders the preview, and merges suggestions and newer texts into it. The page is
// never left meanwhile, so it keeps the chosen files.
import { kept } from "../base/browser_storage.js";
import { chosen } from "./files.js";
import { saveForm } from "../sending/drafts.js";
import { ready } from "../frame/live_update.js";
import { holdAll } from "../frame/moved_buttons.js";
import { Away, inWords, signIn } from "../sending/submit_operation.js";
import { sendUnlessStalled } from "../sending/stalled_requests.js";

export const toOneLine = (text) => text.trim().replace(/\s+/g, " ");

// The last preview: {request, title, text, asks} from the hall, with its `files`. Only this is signed, never the fields,
// which a browser may fill in again behind it.
let shown = null;
let turn = 0;  // an answer that arrives after a later press or key is dropped

// Return the title and the text in the fields. An untouched text keeps its white space.
export function readFields({ elements: { title, text }, dataset }) {
  return { title: toOneLine(title?.value ?? dataset.title), text: [text.defaultValue, shown?.text].includes(text.value) ? text.value : text.value.trim() };
}

// Return the title, text and files in the preview, or null if there is no finished one on the screen.
export async function readPreview(form) {
  if (form.dataset.view !== "preview" || !shown || shown.asks) return null;
  if (!shown.files && form.querySelector("#kept input:not(:checked), [name=added]")) return null;  // the browser restored them
  return { ...shown, files: shown.files ?? (await chosen(form, form.dataset.large)) };
}

function showView(form, view) {
  turn += 1;
  form.dataset.view = view;
  for (const tab of form.querySelectorAll(".tabs button")) tab.setAttribute("aria-pressed", tab.dataset.show === view);
  for (const question of form.querySelectorAll(".wordings")) question.disabled = view === "write";
}

// A response of type "document" needs no innerHTML.
async function fetchPreview(address, body, mayRetry = true) {
  const request = Object.assign(new XMLHttpRequest(), { responseType: "document" });
  request.open("POST", `${address}/preview`);
  request.setRequestHeader("content-type", "application/json");
  await sendUnlessStalled(request, JSON.stringify(body));
  if (request.status === 200 && request.response) return request.response;
  if (request.status === 403 && mayRetry) return signIn(await kept("device")).then(() => fetchPreview(address, body, false));
  throw request.status >= 400 && request.status < 500 ? new Error("refused") : new Away();
}

// Suggestions and chosen wordings add up until the member edits the result.
function buildRequest(form, taken) {
  const fields = readFields(form), isEdited = JSON.stringify(fields) !== shown?.fields;
  const { take = [], choices = {}, ...request } = isEdited ? { ...fields, base: form.dataset.on } : shown.request;
  for (const question of form.querySelectorAll(".wordings:enabled")) {
    const { value } = question.querySelector(":checked");
    choices[question.dataset.key] = value === "=" ? `=${question.querySelector("textarea").value.trimEnd()}` : value;
  }
  const listNames = (selector) => [...form.querySelectorAll(selector)].map(({ dataset }) => dataset.name);
  return { ...request, take: taken ? [...take, taken] : take, choices, kept: listNames("#kept :checked"), removed: listNames("#kept input:not(:checked)"), added: listNames("#attached > label :checked") };
}

// Take over what the preview on the page shows.
function acceptPreview(form, files) {
  shown = { ...JSON.parse(document.getElementById("preview").dataset.state), files };
  for (const name of form.dataset.on && !shown.asks ? ["title", "text"] : []) if (form.elements[name]) form.elements[name].value = shown[name];
  shown.fields = JSON.stringify(readFields(form));
}

// Follow a proposal to its newer text, with that text's files and subject. What the member chose stays.
function followText(form, next, removed) {
  document.getElementById("kept").replaceWith(next.querySelector("#kept"));
  for (const box of form.querySelectorAll("#kept input")) box.checked = !removed.includes(box.dataset.name);
  const { matter, title, text } = form.elements;
  if (matter && matter.value === matter.dataset.before) matter.replaceWith(next.elements.matter ?? "");
  text.defaultValue = next.elements.text.defaultValue;
  if (title) title.defaultValue = next.dataset.title;
}

// taken: the id of a further suggestion to use.
// keepsWriting: only merge, and stay with the fields unless a wording has to be chosen.
export async function showPreview(form, taken, keepsWriting = false) {
  if (!form.reportValidity()) return;
  const own = (turn += 1), request = buildRequest(form, taken);
  const files = await chosen(form, form.dataset.large), page = await fetchPreview(form.dataset.address, request);
  if (own !== turn) return;
  ready(page);
  const next = page.getElementById("editor"), { note } = form.elements;
  for (const part of form.querySelectorAll("[data-previewed]")) part.replaceWith(page.getElementById(part.id));
  if (request.take.length && note.value === note.defaultValue) note.value = note.defaultValue = next.elements.note.defaultValue;
  acceptPreview(form, files);
  if (form.dataset.on && !shown.asks) {
    const isNewer = next.dataset.on !== form.dataset.on;
    Object.assign(form.dataset, next.dataset, { merged: !isNewer && form.dataset.merged ? "yes" : "" });
    if (isNewer) {
      showView(form, "write");  // until the preview has the newer files too
      followText(form, next, request.removed);
    }
    saveForm(form);
    if (keepsWriting) return;
    if (isNewer) return showPreview(form);
  }
  showView(form, "preview");
  document.getElementById("preview").focus({ preventScroll: true });
  scrollTo(0, 0);
  holdAll();  // a second tap on "Preview" must not sign
}

// Apply a restored draft to the newer text of the page. Without a connection, the next preview does.
async function mergeDraft(form) {
  const pageBase = form.beforeDraft?.base;
  if (!pageBase || form.dataset.on === pageBase.on) return;
  try {
    await showPreview(form, "", true);
  } catch (error) {
    if (error.message === "refused") Object.assign(form.dataset, pageBase);  // a hall that was restored may lack the draft's version
    else if (!(error instanceof Away)) form.querySelector("[role=status]").textContent = inWords(form, error);
  }
}

function openEditor(form) {
  const { text } = form.elements;
  if (form.beforeDraft || text.value !== text.defaultValue) showView(form, "write");  // earlier edits were filled in
  else if (form.dataset.view === "preview") acceptPreview(form);
  for (const type of ["input", "invalid"]) form.addEventListener(type, ({ target }) => target.closest(".in-write") && showView(form, "write"), true);
  // Enter on a box would press the first button, even that of the other view.
  form.addEventListener("keydown", (event) => event.key === "Enter" && event.target.matches("[type=radio], [type=checkbox]") && event.preventDefault());
  form.addEventListener("restored", () => mergeDraft(form));
  mergeDraft(form);
  form.addEventListener("reset", () => showView(form, "write"));
  form.addEventListener("click", async ({ target }) => {
    const button = target.closest("[data-show]"), tell = (words) => (form.querySelector("[role=status]").textContent = words);
    if (!button || form.hasAttribute("aria-busy")) return;
    tell("");
    if (button.dataset.show === "write") return showView(form, "write");
    await showPreview(form, button.value).catch((error) => tell(inWords(form, error)));
  });
}
document.querySelectorAll("form#editor").forEach(openEditor);
