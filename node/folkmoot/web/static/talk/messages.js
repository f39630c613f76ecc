// The messages of a discussion and their composer. form_actions.js passes the actions on to the pages.
import { touch } from "./comments.js";
import { chosen } from "./files.js";
import { parseOperation } from "../base/ids.js";

const MAX_FILES = 16, NEAR_END = 120;  // px
const byId = (id) => document.getElementById(id);

const listAdded = () => [...byId("attaching").querySelectorAll(":checked")];

// on: missing for the first comment on a subject above. above: {subject, isPassed} for all comments there (outbox.js).
export async function writeComment({ send }, on, text, files = [], above = {}) {
  const contents = { texts: [text], files: files.map(({ data }) => data), names: files.map(({ name }) => name) };
  await send({ isMessage: true, kind: "comment.write", body: { ...(on && { on: parseOperation(on) }), text: 0 }, needs: on ? [on] : [], ...contents, ...above });
}

// The fields that name the subject of a page about a council above.
const readSubject = ({ council, on } = byId("about").dataset) => ({ council: parseOperation(council), on: parseOperation(on) });

// Return the anchor of that subject. The first comment creates it.
const findAnchor = () => byId("about").firstElementChild?.id;

// Comment on that subject as the first of several steps. It is never queued, since the other steps would be lost.
export async function commentAtHome(context, text) {
  const on = findAnchor() ?? (await context.say("talk.about", readSubject()));
  return context.say("comment.write", () => ({ on: parseOperation(on), text: 0 }), { needs: [on], texts: [text] });
}

// With the box "Strongly affects me", the text is a statement that the others read before they answer.
export async function comment(context, { on, large }, formData, form) {
  if (formData.has("affected")) return touch(context, { on }, formData);
  if (formData.getAll("added").length > MAX_FILES) throw new Error(large);
  const files = await chosen(form, large), text = formData.get("text");
  const sign = files.every(({ name }) => name.endsWith(".jpg")) ? "📷" : "📎";  // see node/folkmoot/web/components/discussion/messages.py
  const target = formData.get("reply") || on, words = text.trim() ? text : sign, { pass } = form.elements;
  if (target) return writeComment(context, target, words, files);
  if (formData.has("pass") && [...text].length > Number(pass.dataset.limit)) throw new Error(pass.dataset.long);
  return writeComment(context, findAnchor(), words, files, { subject: readSubject(), isPassed: formData.has("pass") });
}

export function showQuotation(box, source, words) {
  box.hidden = !source && !words;
  box.querySelector("b").textContent = source;
  box.querySelector("bdi").textContent = words;
}

// Show what the composer sends besides its text.
function showExtras() {
  const { reply, text, affected, pass } = byId("composer").elements, message = byId(reply.value), files = listAdded();
  if (!message) reply.value = "";
  showQuotation(byId("replying"), message?.querySelector("b").textContent, message?.querySelector(".bubble > .said")?.innerText);
  byId("attaching").hidden = !byId("attaching").querySelector("input");
  text.required = !files.length;
  for (const box of [affected, pass]) if (box) box.disabled = Boolean(message || files.length);
}

function resumeWriting() {
  byId("paragraph")?.close();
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
    byId("composer").elements.reply.value = reply.dataset.reply;
    resumeWriting();
  } else if (target.closest("#composer [data-unquote]")) {
    if (target.closest("#replying")) byId("composer").elements.reply.value = "";
    else byId("attaching").firstElementChild.replaceChildren();
    resumeWriting();
  } else if (message && (target.closest(".time") || (!target.closest("a, label, summary") && getSelection().isCollapsed))) {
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
  if (isFollowing || hasWritten) ([...document.querySelectorAll(".discussion > .unsent")].pop() ?? byId("talk").lastElementChild).scrollIntoView({ block: "nearest", behavior: "instant" });
  hasWritten = false;
});

// A talk opens at what is new, or else at its end. So does a list that scrolls beside a text.
function showStart(list) {
  const start = byId("new") ?? list.lastElementChild;
  if (list.closest(".talking")) start.scrollIntoView({ block: "center", behavior: "instant" });
  else list.scrollTop = start.offsetTop;
}
if (byId("composer") && !byId(location.hash.slice(1))) showStart(byId("talk"));
if (byId("composer") && listAdded().length) showExtras();  // they were chosen before this script arrived
pressTarget();
