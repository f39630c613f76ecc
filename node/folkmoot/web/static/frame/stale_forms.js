// @ts-check
// A form signs its `data-` attributes and its fields. Updates skip the forms outside live parts, and the parts in which
// someone has begun to type, so a form can become *stale*: the newest page no longer has one that would sign the same.
// A stale form without input is renewed at once, unless that would change words that nothing else updates. Otherwise
// its press signs nothing, renews it, and asks again. A press never waits for the hall to find this out.
import { gettext } from "../base/phone_words.js";
import { describeChanges, listLines } from "./changed_lines.js";
import { holdAll } from "./moved_buttons.js";
import { dayOf, noteDay } from "./page_day.js";
import { hasInput, isChanged, isSent, keepRead, read, tell } from "./page_update.js";
import { copyOf, firstPage, patch, servedAt, timeOf } from "./served_copies.js";

// Ballots and the editor follow changes by themselves.
const SELF_UPDATING = "form[data-shape], form[data-act=answerItems], form[data-draft-base]";
// The others name the texts that their reader has seen, give one answer to one ballot, or only add words or an idea.
const EXEMPT = `${SELF_UPDATING}, [data-seen], [data-holds], [data-act=markIdeas], [data-act=voteHere], [data-act=comment], [data-act=suggest], .discussion *`;
const BOXES = "[data-rows] > *, [data-live], #main";
const EARLIEST_MOMENT = 1e12, CLOCK_TOLERANCE = 10000;  // ms
const NO_PAGE = document.implementation.createHTMLDocument("");

/** @typedef {HTMLFormElement} Form */

let newest = firstPage;
/** @type {Map<string, Form[]> | null} The forms of the newest page, by what they sign. */
let newestForms = null;
/** @type {WeakMap<Form, Document>} The last page that had what a form signs. */
const lastFresh = new WeakMap();
/** @type {WeakSet<Form>} */
const asked = new WeakSet();

/** @param {Element} part @returns {Form[]} */
const listForms = (part) => /** @type {Form[]} */ ([part, ...part.querySelectorAll("form[data-act]")].filter((one) => one.matches("form[data-act]")));
/** Return the part that is renewed together with a form. @param {Element} form */
const boxOf = (form) => form.closest(BOXES);
/** Return a form's controls, except those in live parts within it. @param {Form} form @param {string} selector */
const listControls = (form, selector) => [...form.querySelectorAll(selector)].filter((control) => boxOf(control) === boxOf(form));
/** @param {Element} element */
const idOf = (element) => element.getAttribute("id") ?? "";  // a field can hide the property of its form

// --- what a form signs ---

/** @param {Form} form @returns {string[]} */
const listValues = (form) => [
  ...Object.entries(form.dataset).flatMap(([name, value]) => [name, value ?? ""]),
  ...listControls(form, "[type=hidden]").map((field) => field.getAttribute("value") ?? ""),
];
/** @param {string} value */
const isMoment = (value) => Number(value) > EARLIEST_MOMENT;
/** @param {Form} form */
const describe = (form) => JSON.stringify(listValues(form).map((value) => isMoment(value) || value));

/**
 * Return whether a moment such as "in a week" has only moved with the hall's clock. That is no change.
 * @param {Form} form @param {string} before @param {string} after
 */
const followsClock = (form, before, after) =>
  isMoment(before) && Math.abs(Number(after) - Number(before) - (timeOf(newest.body) - servedAt(form))) < CLOCK_TOLERANCE;

/** Return the forms of the newest page that sign the same as a form. @param {Form} form */
function findEqualForms(form) {
  if (!newestForms) {
    newestForms = new Map();
    for (const other of listForms(newest.body)) {
      const key = describe(other);
      newestForms.set(key, [...(newestForms.get(key) ?? []), other]);
    }
  }
  const copy = copyOf(form) ?? form;
  const values = listValues(copy);
  /** @param {Form} other */
  const hasSameMoments = (other) => listValues(other).every((value, index) => value === values[index] || followsClock(form, values[index], value));
  return (newestForms.get(describe(copy)) ?? []).filter(hasSameMoments);
}

/** Return whether another version of a form still offers one of its choices. @param {Form} form @param {Form} other @param {Element} choice */
function offersChoice(form, other, choice) {
  const value = choice.getAttribute("value") ?? "";
  // The words of an option matter, too: "tomorrow" becomes "today".
  const describeChoice = (/** @type {Element} */ one) => (one instanceof HTMLOptionElement ? JSON.stringify([one.closest("select")?.name, one.disabled, { ...one.dataset }, one.textContent]) : one.getAttribute("name"));
  // A choice with a round stays valid for that round, even if the page no longer lists it.
  const round = choice.getAttribute("data-round");
  return [...other.querySelectorAll(choice.tagName)].some((one) => {
    const otherValue = one.getAttribute("value") ?? "";
    const isSameRound = round !== null && one.getAttribute("data-round") === round;
    return otherValue === value || isSameRound ? describeChoice(one) === describeChoice(choice) : followsClock(form, value, otherValue);
  });
}

/** Return whether the newest page has a form that signs the same, with the same choices. @param {Form} form @param {Element[]} buttons */
function isFresh(form, buttons = []) {
  const choices = [...listControls(form, ":checked"), ...buttons].flatMap((choice) => copyOf(choice) ?? []);
  return findEqualForms(form).some((other) => choices.every((choice) => offersChoice(form, other, choice)));
}

/** @param {Form} form */
const isWatched = (form) => Boolean(copyOf(form) && boxOf(form)) && !form.matches(EXEMPT);

/**
 * Return whether a press must sign nothing.
 * @param {Form} form @param {HTMLButtonElement} button
 */
export function isStale(form, button) {
  // What is typed about a topic stays with that topic, which the form names.
  if (newest === firstPage || !isWatched(form) || "about" in form.dataset) return false;
  // A button can belong to the form from another live part, which has its own updates.
  return !isFresh(form, listControls(form, "button[value]").filter((other) => other === button));
}

/** Return whether a form has only just asked again. A key that is held down must not answer that. @param {Form} form */
export const isAsking = (form) => asked.has(form) && form.querySelector("button[data-late]") !== null;

// --- renewing ---

/** Return what all versions of a form have in common. Input must never move to another subject. @param {Form} form */
function subjectOf(form) {
  const { act, entry, on } = (copyOf(form) ?? form).dataset;
  return JSON.stringify([act, entry, on, idOf(form), form.closest("[data-item]")?.getAttribute("data-item")]);
}

/** Return how many values two forms share, or 0 if one cannot be a version of the other. @param {Form} one @param {Form} other */
function measureLikeness(one, other) {
  const [ours, theirs] = [one, other].map((form) => (copyOf(form) ?? form).dataset);
  if (subjectOf(one) !== subjectOf(other)) return 0;
  return Object.keys({ ...ours, ...theirs }).filter((name) => ours[name] === theirs[name]).length;
}

/** Return the candidate that is most like a form, unless there is a tie. @param {Form} form @param {Set<Form>} candidates */
function findClosest(form, candidates) {
  const [first, second] = [...candidates].map((other) => ({ other, likeness: measureLikeness(form, other) })).sort((a, b) => b.likeness - a.likeness);
  return first?.likeness > (second?.likeness ?? 0) ? first.other : undefined;
}

/**
 * Return the forms of a box by their versions in `next`. A form that is gone has no entry.
 * @param {Element} box @param {Element} next
 */
function pairForms(box, next) {
  /** @type {Map<Node, Form>} */
  const pairs = new Map();
  const forms = new Set(listForms(box).filter((form) => copyOf(form) && boxOf(form) === box));
  const versions = new Set(listForms(next).filter((form) => (boxOf(form) ?? next) === next));
  /** @param {Form} form @param {Form | undefined} version */
  const join = (form, version) => version && forms.delete(form) && versions.delete(version) && pairs.set(version, form);
  const descriptions = new Map([...versions].map((version) => [version, describe(version)]));
  for (const form of forms) {
    const description = describe(copyOf(form) ?? form);
    join(form, [...versions].find((version) => descriptions.get(version) === description));
  }
  for (const form of forms) {
    const version = findClosest(form, versions);
    if (version && findClosest(version, forms) === form) join(form, version);
  }
  return pairs;
}

/** Return a function that makes the choices again which were made in a part. A new default would replace them. @param {Element} part */
function saveChoices(part) {
  const options = [...part.querySelectorAll("select")].filter(isChanged).flatMap((select) => [...select.selectedOptions]);
  const boxes = [...part.querySelectorAll("input")].filter((input) => input.checked && !input.defaultChecked);
  return () => {
    for (const option of options) option.selected = !option.disabled;
    for (const input of boxes) input.checked = true;
  };
}

/** Bring a part up to date, and keep all input. A form that is gone stays while it has some. @param {Element} part @param {Element} next @param {Map<Node, Form>} forms */
function renewPart(part, next, forms) {
  const focused = document.activeElement;
  const restoreChoices = saveChoices(part);
  for (const node of patch(part, next, forms, SELF_UPDATING)) {
    if (!(node instanceof Element && listForms(node).some(hasInput))) node.remove();
  }
  restoreChoices();
  if (focused instanceof HTMLElement && focused !== document.activeElement) focused.focus({ preventScroll: true });
}

/** Renew a box, and return those of its forms that the newest page still has. @param {Element} box */
function renewBox(box) {
  const next = /** @type {Element | undefined} */ (newest.getElementById(idOf(box))?.cloneNode(true));
  if (!next) return [];
  keepRead(box, next);
  const forms = pairForms(box, next);
  renewPart(box, next, forms);
  return [...forms.values()];
}

/** Renew a form outside the live parts, unless the words around it have changed too. @param {Form} form @param {Element} main */
function renewAlone(form, main) {
  const next = newest.getElementById("main");
  if (!next || listLines(copyOf(main) ?? main).join() !== listLines(next).join()) return;
  const [version] = [...pairForms(main, next)].find(([, other]) => other === form) ?? [];
  if (version instanceof Element) renewPart(form, version, new Map());
}

/**
 * Take note of a page from the hall, before an update takes its parts.
 * @param {Document | null} page null if the hall no longer serves it. No form is offered then.
 */
export function noteNewest(page) {
  newest = page ? /** @type {Document} */ (page.cloneNode(true)) : NO_PAGE;
  newestForms = null;
  noteDay(newest);
}

/** Take note of newer parts of the newest page. @param {(page: Document) => void} amend changes a copy of that page */
export function amendNewest(amend) {
  newest = /** @type {Document} */ (newest.cloneNode(true));
  newestForms = null;
  amend(newest);
}

/** Renew the stale forms in which nothing was typed, and those beside a form that was just sent. */
export function renewIdleForms() {
  for (const form of listForms(document.body).filter(isWatched)) {
    const box = boxOf(form);
    if (!box || !form.isConnected) continue;
    if (!isFresh(form)) {
      const isLive = idOf(box) !== "main";
      if (isLive && (!hasInput(box) || isSent(box))) renewBox(box);
      if (!isLive && (!hasInput(form) || isSent(form))) renewAlone(form, box);
    }
    if (isFresh(form)) lastFresh.set(form, newest);
  }
}

// --- asking again ---

/** Return sentences that say what has changed in a form's box, or else on its page. @param {Form} form @param {Element} box */
function explain(form, box) {
  if (newest === NO_PAGE) return [];
  const next = newest.getElementById(idOf(box));
  const nearby = next ? describeChanges(listLines(copyOf(box) ?? box), listLines(next)) : [];
  if (nearby.length) return nearby;
  const listPage = (/** @type {Document} */ page) => [...page.querySelectorAll("#bar, #main")].flatMap((part) => listLines(part, true));
  const recent = describeChanges(listPage(lastFresh.get(form) ?? firstPage), listPage(newest));
  // An option can have changed before it was chosen, while the form was still fresh.
  return recent.length ? recent : describeChanges(listPage(firstPage), listPage(newest));
}

/**
 * Renew a form in place of its press, and say why.
 * @param {Form} form
 * @param {boolean} isNewDay whether that is known to be a reason
 */
export function askAgain(form, isNewDay = false) {
  const box = boxOf(form) ?? form;
  const day = dayOf(form);
  const changes = explain(form, box);
  read();
  const isOffered = renewBox(box).includes(form);
  const sentences = [
    isNewDay || day !== dayOf(form) ? gettext("Nothing was sent, because a new day has begun.") : gettext("Nothing was sent, because something has changed."),
    ...changes,
    isOffered ? gettext("Check it, and press again.") : gettext("This can no longer be done here. Reload the page to see what you can do."),
  ];
  for (let fold = form.closest("details"); fold; fold = fold.parentElement?.closest("details") ?? null) fold.open = true;
  tell(form, sentences.join(" "), box.isConnected ? idOf(box) : "main");
  form.querySelector("[role=status]:not(:empty)")?.scrollIntoView({ block: "nearest" });
  asked.add(form);
  holdAll();  // the second tap of a double tap must not confirm it
}
