import { isBusy, labelOf } from "./form_submit.js";

// A page can change just as a user is about to tap. Buttons and answers that have just moved or appeared therefore
// ignore presses for a second, and are dimmed.
const PAUSE_MS = 1000, IDLE_MS = 1500;  // ms
const heldSince = new Map();  // element -> time at which it began to ignore presses
const questions = new Set();
// Those of the composer only send what was typed there, and those of a message are hidden until it is pressed.
const controls = () => [...document.querySelectorAll("#main form[data-act] :is(button:not([type]), fieldset)")].filter((control) => !control.closest(".msg:not(.pressed), .writing"));

function hold(control, since) {
  heldSince.set(control, since);
  control.dataset.late = "";
  control.setAttribute("aria-disabled", "true");
  setTimeout(() => {
    if (heldSince.get(control) !== since) return;  // it has moved again
    heldSince.delete(control);
    delete control.dataset.late;
    if (!isBusy(control)) control.removeAttribute("aria-disabled");
  }, since + (questions.has(control) ? IDLE_MS : PAUSE_MS) - performance.now());
}

// Hold a button that answers an unprompted question. It only accepts presses, including key presses, after a longer
// time without input. Otherwise, repeated taps, typing, or a window that closes between two clicks could answer it.
export function ask(button) {
  questions.add(button);
  hold(button, performance.now());
}
const holdAgain = (predicate) => [...questions].filter(predicate).forEach((control) => hold(control, performance.now()));
for (const type of ["pointerdown", "keydown"]) addEventListener(type, ({ isTrusted }) => isTrusted && holdAgain((control) => heldSince.has(control)), true);
addEventListener("focus", () => holdAgain(() => true));

// A key press goes to the focused element wherever it has moved, so only clicks and taps can miss their target.
addEventListener("click", (event) => {
  if (event.target.closest("a") || ![...heldSince.keys()].some((control) => control.contains(event.target) && (event.detail || questions.has(control)))) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}, true);

// Hold all controls, after the whole page was replaced without a press.
export function holdAll() {
  for (const control of controls()) hold(control, performance.now());
}

// Return a string that identifies a form by its `data-` attributes, also across updates of the page.
export const named = ({ dataset }) => JSON.stringify({ ...dataset });

// Return the words that a control answers. If they change, it is a new control, even if it stays in its place.
function readQuestion(control) {
  if (control.closest(".msg, .discussion")) return "";
  const parts = [...document.querySelectorAll("h1"), ...control.closest("[data-item], section, #main").querySelectorAll("h2, h3, summary, .said, .terms")];
  return parts.filter((part) => part.compareDocumentPosition(control) === Node.DOCUMENT_POSITION_FOLLOWING).map((part) => part.offsetHeight > 1 && part.innerText).join();
}
const identify = (control) => `${named(control.form)} ${control.tagName} ${labelOf(control)} ${readQuestion(control)}`;

// The page does not change while a finger is down: a press on a button that is replaced under it would be lost.
let [released, release] = [null, null];
const { port1: receiver, port2: sender } = new MessageChannel();  // a message arrives after the click that follows
receiver.onmessage = () => {
  release?.();
  released = release = null;
};
const onPointerUp = () => sender.postMessage(null);
addEventListener("pointerdown", () => (released ??= new Promise((resolve) => (release = resolve))), true);
for (const type of ["pointerup", "pointercancel"]) addEventListener(type, onPointerUp, true);
addEventListener("blur", onPointerUp);  // on the window, since the finger may be lifted anywhere
export const still = async () => {
  while (released) await released;
};

// Change the page, and hold the buttons that have moved or are new.
export function change(update) {
  const before = controls().map((control) => [identify(control), control.getBoundingClientRect(), heldSince.get(control)]);
  update();
  for (const control of controls()) {
    const [identity, { x, y }] = [identify(control), control.getBoundingClientRect()];
    const same = before.find(([oldIdentity, rect]) => oldIdentity === identity && Math.hypot(rect.x - x, rect.y - y) < 8);
    if (!same) hold(control, performance.now());
    else if (same[2] && !heldSince.has(control)) hold(control, same[2]);
  }
}
