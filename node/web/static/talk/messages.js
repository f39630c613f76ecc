// The messages of a discussion and their composer. form_actions.js passes the actions on to the pages.
import { touch } from "./comments.js";
import { chosen, publishFileNames } from "./files.js";
import { parseOperation } from "../base/ids.js";

const MAX_FILES = 16, NEAR_END = 120;  // px
const byId = (id) => document.getElementById(id);

const listContents = (text, files) => ({ texts: [text], files: files.map(({ data }) => data), names: files.map(({ name }) => name) });

export async function writeComment(context, on, text, files = []) {
  await publishFileNames(context, await context.say("comment.write", { on: parseOperation(on), text: 0 }, { needs: [on], ...listContents(text, files) }), files);
}

// The fields that name the subject of a page about a council above.
const readSubject = ({ council, on } = byId("about").dataset) => ({ council: parseOperation(council), on: parseOperation(on) });

// Return the anchor of that subject. The first comment creates it.
const ensureAnchor = ({ say }) => byId("about").firstElementChild?.id ?? say("talk.about", readSubject());

// Comment on that subject as the first of several steps. It is never queued, since the other steps would be lost.
export async function commentAtHome(context, text) {
  const on = await ensureAnchor(context);
  return context.say("comment.write", () => ({ on: parseOperation(on), text: 0 }), { needs: [on], texts: [text] });
}

// Comment on that subject. Without a connection, the steps that are left are queued as one item (offline.js).
async function discussSubject(context, text, files, isPassed) {
  const subject = readSubject(), contents = listContents(text, files);
  let source;
  try {
    const on = await ensureAnchor(context);
    source = await context.say("comment.write", { on: parseOperation(on), text: 0 }, { needs: [on], ...contents });
  } catch (error) {
    if (error.unsaid?.kind === "talk.about") error.unsaid = { kind: "comment.write", body: { text: 0 }, needs: [], ...contents };
    if (error.unsaid) Object.assign(error.unsaid, { subject, isPassed });
    throw error;
  }
  await publishFileNames(context, source, files);
  if (isPassed) await context.say("talk.pass", { ...subject, source: parseOperation(source), text: 0 }, { needs: [source], texts: [text] });
}

// With the box "Strongly affects me", the text is a statement that the others read before they answer.
export async function comment(context, { on, large }, formData, form) {
  if (formData.has("affected")) return touch(context, { on }, formData);
  if (formData.getAll("photos").length > MAX_FILES) throw new Error(large);
  const files = await chosen(form, large), text = formData.get("text");
  const sign = files.every(({ name }) => name.endsWith(".jpg")) ? "📷" : "📎";  // see node/web/components/messages.py
  const target = formData.get("reply") || on, words = text.trim() ? text : sign, { pass } = form.elements;
  if (target) return writeComment(context, target, words, files);
  if (formData.has("pass") && [...text].length > Number(pass.dataset.limit)) throw new Error(pass.dataset.long);
  return discussSubject(context, words, files, formData.has("pass"));
}

export function showQuotation(box, source, words) {
  box.hidden = !source && !words;
  box.querySelector("b").textContent = source;
  box.querySelector("bdi").textContent = words;
}

// Show what the composer sends besides its text.
function showExtras() {
  const { reply, photos, text, affected, pass } = byId("composer").elements, message = byId(reply.value), files = [...photos.files];
  if (!message) reply.value = "";
  showQuotation(byId("replying"), message?.querySelector("b").textContent, message?.querySelector(".bubble > .said")?.innerText);
  showQuotation(byId("attaching"), "", files.map(({ name }) => name).join(document.body.dataset.comma));
  text.required = !files.length;
  for (const box of [affected, pass]) if (box) box.disabled = Boolean(message || files.length);
}

function setExtra(name, value) {
  byId("paragraph")?.close();
  byId("composer").elements[name].value = value;
  byId("word").focus();
  byId("word").dispatchEvent(new Event("input", { bubbles: true }));
}

// Show the buttons of this message, and of no other.
function press(message) {
  document.querySelector(".msg.pressed")?.classList.remove("pressed");
  message?.classList.add("pressed");
}

// A link may name a message that is too old for this page, such as an early objection. Then ask for it.
function pressTarget() {
  const address = new URL(location.href), id = address.hash.slice(1);
  const isLeftOut = /^b[a-z2-7]{58}$/.test(id) && !byId(id) && document.querySelector("#talk > [id^=before-]");
  if (!isLeftOut || address.searchParams.get("around") === id) return press(byId(id)?.closest(".msg"));
  address.searchParams.set("around", id);
  location.replace(address);
}

addEventListener("click", (event) => {
  const { target } = event, message = target.closest(".bubble")?.parentElement, reply = target.closest("[data-reply]");
  if (reply) {
    press(null);
    setExtra("reply", reply.dataset.reply);
  } else if (target.closest("#composer [data-unquote]")) setExtra(target.closest("#replying") ? "reply" : "photos", "");
  else if (message && (target.closest(".time") || (!target.closest("a, label, summary") && getSelection().isCollapsed))) {
    event.preventDefault();
    press(message.matches(".pressed") ? null : message);
    message.querySelector(".tools").scrollIntoView({ block: "nearest" });
  }
});
addEventListener("hashchange", pressTarget);
addEventListener("input", ({ target }) => target.closest("#composer") && showExtras());

// On a slow connection, people begin their next message before the composer is emptied.
let sent = "";
addEventListener("submit", ({ target }) => target.matches("#composer:not([aria-busy])") && (sent = byId("word").value), true);
addEventListener("reset", ({ target }) => {
  if (target.id !== "composer") return;
  const field = byId("word"), rest = field.value.slice(field.value.startsWith(sent) ? sent.length : 0);
  queueMicrotask(() => {
    field.value = rest;
    field.dispatchEvent(new Event("input", { bubbles: true }));
  });
});
addEventListener("mousedown", (event) => event.target.closest(".talking .composer .do") && event.preventDefault());  // a phone's keyboard stays open

// Whoever has just written, or is reading the last message, sees the next one.
let [isFollowing, hasWritten] = [false, false];
addEventListener("reset", ({ target }) => (hasWritten ||= Boolean(target.closest(".dock.writing"))));
document.addEventListener("renewing", () => {
  const [list, composer] = [byId("talk"), byId("composer")];
  const isInUse = composer && (list.closest(".talking") || list.scrollTop > 0 || document.activeElement.id === "word");
  isFollowing = isInUse && Math.abs(list.lastElementChild.getBoundingClientRect().bottom - composer.getBoundingClientRect().top) < NEAR_END;
});
document.addEventListener("renewed", () => {
  if (isFollowing || hasWritten) byId("talk").lastElementChild.scrollIntoView({ block: "nearest", behavior: "instant" });
  hasWritten = false;
});

// A talk opens at what is new, or else at its end. So does a list that scrolls beside a text.
function showStart(list) {
  const start = byId("new") ?? list.lastElementChild;
  if (list.closest(".talking")) start.scrollIntoView({ block: "center", behavior: "instant" });
  else list.scrollTop = start.offsetTop;
}
if (byId("composer") && !byId(location.hash.slice(1))) showStart(byId("talk"));
pressTarget();
