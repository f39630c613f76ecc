import { inWords } from "../sending/submit_operation.js";

// Treat a field that only contains spaces or invisible characters as empty, so that the browser asks for a value. Enter
// also triggers this click.
// data-needed: a selector for the answers that make a field required.
addEventListener("click", ({ target }) => {
  const { form } = target.closest("form button") ?? {};
  if (!form) return;
  for (const field of form.querySelectorAll("[data-needed]")) field.required = Boolean(form.querySelector(field.dataset.needed));
  for (const field of form.querySelectorAll("[required]:not(select)")) if (INVISIBLE.test(field.value)) field.value = "";
}, true);
const INVISIBLE = /^[\s\p{Cc}\p{Cf}\p{Mn}\p{Me}\p{Default_Ignorable_Code_Point}\u2800]*$/u;

// --- texts that are too long ---

// A field keeps everything that was pasted into it, and shows how many characters are too many. Its initial text is
// always accepted.
// data-most: the maximum number of characters.
const countCharacters = (text) => [...text].length;
function checkLength(field) {
  const over = countCharacters(field.value) - Math.max(Number(field.dataset.most), countCharacters(field.defaultValue));
  const message = over > 0 ? document.body.dataset.long.replace("{number}", over) : "";
  field.setCustomValidity(message);
  const warning = field.nextElementSibling?.matches(".over") && field.nextElementSibling;
  if (!message) return warning && warning.remove();
  if (warning) warning.textContent = message;
  else field.after(Object.assign(document.createElement("span"), { className: "wrong over", ariaLive: "polite", textContent: message }));
}
addEventListener("input", ({ target }) => target.dataset.most && checkLength(target));
addEventListener("reset", ({ target }) => setTimeout(() => target.querySelectorAll("[data-most]").forEach(checkLength)));

// The original labels of buttons whose forms are being sent.
const labels = new WeakMap();
export const isBusy = (button) => labels.has(button);
export const labelOf = (button) => labels.get(button) ?? button.textContent;

// Show on a button that its form is being sent. It keeps the focus, which a disabled button would lose. Return the
// function that ends this.
export function busy(form, button) {
  const label = button.textContent, sending = document.createElement("span");  // a translator may change its words
  sending.textContent = document.body.dataset.sending;
  labels.set(button, label);
  form.setAttribute("aria-busy", "true");
  const ignored = new Set([button, ...form.querySelectorAll("button:not([type])")]);
  for (const one of ignored) one.setAttribute("aria-disabled", "true");
  if (!button.querySelector("svg") && !["chat", "print", "markItem"].includes(form.dataset.act)) button.replaceChildren(sending);
  return () => {
    if (button.contains(sending)) button.textContent = label;
    labels.delete(button);
    form.removeAttribute("aria-busy");
    for (const one of ignored) if (!("late" in one.dataset)) one.removeAttribute("aria-disabled");  // moved_buttons.js still holds it
  };
}

// Run `work` once: a form ignores further presses until it is done.
export async function once(form, button, work) {
  if (form.getAttribute("aria-busy") === "true") return;
  const end = busy(form, button);
  try {
    return await work();
  } finally {
    end();
  }
}

// Run `work` once whenever a form is submitted. It gets the form's status line, in which its errors are also shown.
export function onSubmit(form, work) {
  const [button, statusLine] = ["button", "[role=status]"].map((selector) => form.querySelector(selector));
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    once(form, button, () => work(statusLine)).catch((error) => (statusLine.textContent = inWords(form, error)));
  });
}

// Open another page. A form that waits for this stays busy until the browser has left the present page, also on a slow
// connection.
export const leaveFor = (address, method = "replace") =>
  new Promise((resolve) => {
    addEventListener("pagehide", resolve, { once: true });
    // Going to the present address loads nothing if it has a fragment, as shared links do.
    if (location.hash && address === location.href) location.reload();
    else location[method](address);
  });
