// The choice on a page that asks for a vote: as data, and in words beside the button.
import * as amounts from "../base/amounts.js";
import { ready, unsent } from "./cast_vote.js";
import { forget, keep, keepIfSignedIn, kept } from "../base/browser_storage.js";
import { excludeOthers, readTicks } from "./elections.js";
import { addLabel, formatWording } from "../words/effect_layout.js";
import { createLine } from "../base/own_lines.js";
import { gettext } from "../base/phone_words.js";
import { describeTicks, isolate, joinParts, nameUnsent, tickWords } from "./own_line.js";
import { reload } from "../frame/page_update.js";
import { loadBallot } from "./signed_ballots.js";

const drafts = new Map();
export const prepared = (ballot) => drafts.get(ballot);
export const prepare = async (signer, council, ballot, voter, enclosed) => drafts.set(ballot, await ready(signer, council, ballot, voter, enclosed));

// Return the draft of the next vote at the press. It is fetched again, since another device may have voted unnoticed.
export async function drafted({ device, council }, ballot) {
  drafts.set(ballot, await ready(device, council, ballot, null, null, prepared(ballot)));
  return prepared(ballot);
}

const all = (form, selector) => [...form.querySelectorAll(selector)];
const ticked = (form) => all(form, "[name=choice]:checked").map((input) => Number(input.value)).sort((a, b) => a - b);
const placesOf = (rows) => rows.map((row) => Number(row.dataset.place));
const TYPED = ":is(.points, .mark-typed) input:not(.amounts input)";  // amounts.js checks its own
const numberInputs = (form) => all(form, TYPED).filter((input) => input.value.trim());
const valueOf = ({ value }) => amounts.whole(value) ?? 0;

// Return whether all typed numbers are whole and none is too large. Each field gets its error message.
function areWhole(form) {
  for (const input of all(form, TYPED)) {
    const { largest = Infinity, over } = input.dataset, number = amounts.whole(input.value);
    input.setCustomValidity(input.value.trim() && number === null ? input.title : number > largest ? over : "");
  }
  return !form.querySelector(`${TYPED}:invalid`);
}

// A choice that was not sent stays on this phone, and the page says so. Nothing of a secret vote is stored.
const isSecret = (form) => form.getAttribute("autocomplete") === "off";
const fields = (form) => all(form, "fieldset input, .mark-typed input");
const isTyped = ({ type }) => type === "number" || type === "text";
async function saveChoice(form) {
  const { ballot } = form.dataset, key = `picked ${ballot}`;
  if (isSecret(form)) return;
  const given = fields(form).filter((input) => isTyped(input) || input.checked).map(({ name, value }) => [name, value]);
  if (words(form)) await keep(key, { words: words(form), given, order: placesOf(all(form, ".order > li")) });
  else await forget(key);
}
async function restoreChoice(form) {
  const picked = isSecret(form) ? null : await kept(`picked ${form.dataset.ballot}`);
  if (!picked) return;
  for (const input of fields(form)) {
    const saved = picked.given.find(([name, value]) => name === input.name && (isTyped(input) || value === input.value));
    if (isTyped(input)) input.value = saved?.[1] ?? input.value;
    else input.checked = Boolean(saved);
  }
  const order = form.querySelector(".order");
  if (order) order.dataset.chosen = picked.order.join(" ");
}
// Return the choice as a string that can be compared. If the ranking has not been built yet, use its initial order.
const stateOf = (form, reason = form.elements.reason?.value) => {
  const order = form.querySelector(".order");
  return order ? placesOf([...order.children]).join(" ") || order.dataset.chosen : words(form) + (reason && choiceOf(form) === "block" ? reason : "");
};
// Show the stored choice beside an open vote on the home page.
export async function remember(element) {
  const picked = await kept(`picked ${element.dataset.picked}`);
  if (!picked) return;
  element.querySelector("b").textContent = picked.words;
  element.hidden = false;
}

const SHAPES = {
  answer: (form) => new FormData(form).get("choice"),
  amounts: amounts.marks,
  ticks: ticked,
  candidates: readTicks,
  money: (form) => ticked(form).map((index) => [index, 1]),
  points: (form) => numberInputs(form).map((input) => [Number(input.name), valueOf(input)]).filter(([, points]) => points).sort(([a], [b]) => a - b),
  // One grade or null for each option, in the options' own order and not in that of this page.
  marks: (form) => {
    const formData = new FormData(form);
    return placesOf(all(form, "[data-place]")).sort((a, b) => a - b).map((index) => (formData.get(index) ? amounts.whole(formData.get(index)) : null));
  },
  order: (form) => {
    const rest = placesOf(all(form, ".rest > li")).sort((a, b) => a - b);
    return [...placesOf(all(form, ".order > li")).map((index) => [index]), ...("last" in form.dataset && rest.length ? [rest] : [])];
  },
};
export const choiceOf = (form) => SHAPES[form.dataset.shape](form);

// Return the choice in the one spelling of `normalize_choice`, since only equal answers to a vote above count together.
export function answerOf(form) {
  const choice = choiceOf(form), { shape } = form.dataset;
  if (shape === "marks") return choice.map((grade) => grade ?? 0);
  if (shape !== "order" || !choice.length || "last" in form.dataset) return choice;
  const rest = placesOf(all(form, ".rest > li"));
  return rest.length === 1 ? [...choice, rest] : choice;
}

const nameOf = (input) => isolate(input.labels[0].querySelector("[dir]")?.textContent ?? input.labels[0].textContent);

export function words(form) {
  const { shape, then } = form.dataset;
  if (shape === "order") {
    const names = all(form, ".order b").map((name) => isolate(name.textContent));
    return names.length ? names.reduce((before, after) => then.replace(/{before}|{after}/g, (part) => (part === "{before}" ? before : after))) : "";
  }
  if (shape === "amounts") return amounts.inWords(form, then);
  if (shape === "points") return joinParts(numberInputs(form).filter(valueOf).map((input) => `${nameOf(input)} ${valueOf(input)}`));
  if (shape === "marks") {
    const marks = all(form, ".mark :checked").map((input) => `${isolate(input.closest("fieldset").querySelector("legend").textContent)} ${input.value}`);
    return joinParts([...marks, ...numberInputs(form).map((input) => `${nameOf(input)} ${input.value.trim()}`)]);
  }
  return describeTicks(form);
}

// Set up a vote with points, in which everyone has the same number. Return a function that shows how many are left and
// returns whether the choice is within the limit.
function setUpPoints(form) {
  const box = form.querySelector(".points");
  const left = box.querySelector("#left"), limit = Number(box.dataset.points);
  const update = () => {
    const spent = numberInputs(form).reduce((sum, input) => sum + valueOf(input), 0);
    left.textContent = left.dataset.left.replace("{left}", limit - spent).replace("{all}", limit);
    for (const button of all(box, "button")) {
      const input = button.parentElement.querySelector("input");
      button.disabled = false;
      button.ariaDisabled = String(button.dataset.by === "1" ? spent >= limit : valueOf(input) <= 0);
    }
    left.classList.toggle("wrong", spent > limit);
    return spent <= limit;
  };
  box.addEventListener("click", (event) => {
    const target = event.target.closest("[data-by]");  // a translator wraps the sign in elements of its own
    if (!target || target.ariaDisabled === "true") return;
    const input = target.parentElement.querySelector("input");
    input.value = valueOf(input) + Number(target.dataset.by);
    input.dispatchEvent(new Event("input", { bubbles: true }));
  });
  return update;
}

// Say what a ballot decides in the phone's own words, below the server's, which also know the state before.
function showDecision(form, wording) {
  for (const old of document.querySelectorAll(".decides")) old.remove();
  if (wording) form.prepend(createLine(addLabel(gettext("Checked on this phone"), formatWording(wording)), "decides fine"));
}

const isVote = (form) => ["vote", "paper"].includes(form.dataset.act);  // an instruction for our delegate needs no draft
const updates = new WeakMap();  // form -> the function that shows its choice beside its button

// Form -> `{state, showsBar}`: the `stateOf` her last signed answer, or null if it is unknown, and whether the button
// shows even without a change.
const signed = new WeakMap();
const hasNewChoice = (form) => Boolean(words(form)) && stateOf(form) !== signed.get(form).state;
function setSigned(form, state, showsBar) {
  signed.set(form, { state, showsBar });
  updates.get(form)();
}

// Follow "Change" in her line, and her votes on other devices, after which this page's ticks are out of date.
function followOwnVote(form) {
  const readCast = () => document.getElementById("head").dataset.cast;
  let shownCast = readCast();
  document.addEventListener("renewed", () => {
    if (readCast() === shownCast || isKept()) return;
    shownCast = readCast();
    if (hasNewChoice(form)) setSigned(form, null, true);
    else reload();
  });
  document.addEventListener("click", (event) => {
    if (!event.target.closest("[data-rethink]")) return;
    event.preventDefault();
    form.hidden = false;
    setSigned(form, signed.get(form).state, true);
    (form.querySelector("input:checked") ?? form.querySelector("input, button:enabled")).focus();
  });
}

// Put a choice that was not sent back into its form, and follow all changes. This needs no connection.
export async function setUpChoice(form) {
  const { ballot, shape } = form.dataset;
  const [summary, button] = [form.querySelector("#says"), form.querySelector(".send .do")];
  const emptyText = summary.textContent, { reason } = form.elements;
  const reminder = form.querySelector("#picked"), bar = button.closest(".send");
  signed.set(form, { state: stateOf(form, reason?.defaultValue), showsBar: !bar.hidden });
  const fits = shape === "points" ? setUpPoints(form) : () => true;
  const update = () => {
    const description = words(form), isValid = [fits(), areWhole(form)].every(Boolean);
    summary.textContent = description || emptyText;
    if (reminder) {
      const isNew = form.closest(".answering").classList.toggle("is-changed", hasNewChoice(form));
      reminder.hidden = !isNew;
      bar.hidden = !signed.get(form).showsBar && stateOf(form) === signed.get(form).state;
    }
    if (reason) reason.disabled = choiceOf(form) !== "block";
    button.disabled = isVote(form) && !drafts.has(ballot);
    button.toggleAttribute("data-empty", !description || !isValid);
  };
  // If nothing is chosen, the button leads to the answers.
  button.addEventListener("click", (event) => {
    if (reason) reason.value = reason.value.trim();
    if (!("empty" in button.dataset)) return;
    event.preventDefault();
    const typed = form.querySelector(`${TYPED}:invalid`);
    if (typed) return typed.reportValidity();  // the browser moves to the field and shows the error
    const invalid = form.querySelector(".amounts input:invalid");
    (invalid?.closest("p") ?? form.querySelector("fieldset, .mark-typed")).scrollIntoView();
    (invalid ?? form.querySelector("fieldset :is(input, button:not([disabled])), .mark-typed input")).focus({ preventScroll: true });
  });
  form.addEventListener("input", excludeOthers);
  form.addEventListener("input", update);
  form.addEventListener("ordered", update);
  if (form.dataset.act === "vote") for (const change of ["input", "ordered"]) form.addEventListener(change, () => saveChoice(form).catch(() => {}));  // a phone may refuse to store anything
  updates.set(form, update);
  if (form.dataset.act === "vote") {
    followOwnVote(form);
    await restoreChoice(form);
  }
  update();
}

// Fetch what a vote needs while the page is open, so that people can also vote without a connection. This follows
// `setUpChoice`, and can be repeated if it fails.
export async function begin({ council, device }, form, enclosed) {
  const { ballot, shape } = form.dataset, update = updates.get(form);
  if (shape === "order") await import("./ranking.js");
  update();
  if (!isVote(form)) return;
  // On paper, this is the vote of someone else, whose locked key is on this phone.
  const { voter } = form.dataset;
  const signer = voter ? await (await import("../keys/helped_voters.js")).keyFor(council, voter) : device;
  await prepare(signer, council, ballot, voter, enclosed);
  showDecision(form, (await loadBallot(council, ballot)).wording);
  update();
  const queued = !voter && (await unsent(device, ballot));
  if (queued) showQueued(form, queued.words, { keepsTicks: hasNewChoice(form) && words(form) !== queued.words });
}

// Record that a vote was signed, so that the next one from this page follows it. A hidden vote cannot be read before
// the ballot closes, so the phone stores the choice for its owner.
export async function voted(form, next, choice, description) {
  drafts.set(form.dataset.ballot, next);
  const stored = { words: description, choice, cast: next.draft.replaces };
  await forget(`picked ${form.dataset.ballot}`);
  if (next.draft.hidden) await keepIfSignedIn(`said ${form.dataset.ballot}`, stored).catch(() => {});  // a phone may be full
}

// Clear a secret vote from the form, in case another person returns to the page.
export function leave(form) {
  if (!drafts.get(form.dataset.ballot).draft.secret) return;
  form.reset();
  form.dispatchEvent(new Event("ordered"));
}

export async function recall(element) {
  const stored = await kept(`said ${element.dataset.own}`);
  if (!stored || (stored.cast && stored.cast !== element.dataset.cast)) return;  // the last vote was sent from another phone
  element.querySelector("b").textContent = stored.words ?? stored;  // votes stored by an earlier version are only words
  element.hidden = false;
}

const HOUR = 3600000;

// Show that the hall cannot be reached, and where the vote is stored.
// full: whether the phone's storage is full, in which case the vote is only kept while the page is open.
// keepsTicks: whether the form has a choice that is newer than this vote.
function showQueued(form, description, { full = false, keepsTicks = false }) {
  const element = document.getElementById("kept"), { secret, hidden } = drafts.get(form.dataset.ballot).draft;
  const late = Number(element.dataset.until) - Date.now() - drafts.get(form.dataset.ballot).at.ahead < HOUR;
  const when = full ? "full" : late ? "late" : "early";
  for (const notice of element.querySelectorAll("[data-when]")) notice.hidden = notice.dataset.when !== when;
  nameUnsent(element, secret || hidden ? "" : description);
  setQueued(form, true);
  if (keepsTicks) return setSigned(form, null, true);
  leave(form);
  if (!secret && words(form) !== description) tickWords(form, description);
  // A ranking cannot be rebuilt from its words, and the form must not show an older one.
  form.hidden = !["", description].includes(words(form));
  setSigned(form, stateOf(form), false);
}

function setQueued(form, isQueued) {
  document.getElementById("kept").hidden = !form.closest(".answering").classList.toggle("is-queued", isQueued);
}

export function wait(form, description, full) {
  showQueued(form, description, { full });
  document.getElementById("kept").focus();
  return { stay: true };
}

export const isKept = () => document.getElementById("kept")?.hidden === false;

// Show that the hall can be reached again and refuses the stored vote.
export function refused(form, message) {
  if (isKept()) {
    setQueued(form, false);
    form.hidden = false;
    setSigned(form, null, true);
  }
  form.querySelector(".wrong").textContent = message;
}
