// Quick questions: ask one, and answer with one press. form_actions.js passes these functions on to the pages.
import { askForIdeas } from "./ideas.js";
import { parseOperation } from "./ids.js";
import { oneLine, splitList } from "./typed_text.js";

// A question such as "Pizza or soup?" contains its answers, so they need not be typed again. Only single words count as
// answers.
// or: the separator between answers in the page's language, or alternatives such as " o | u ". In Turkish, a particle
// follows each answer instead.
const TURKISH_PARTICLE = / m[ıiuü](?:,? yoksa)?(?:,? |$)/u, TURKISH_QUESTION = /^(?:\S+ m[ıiuü](?:,? yoksa)?(?:,? |$)){2,}$/u;
function extractAnswers(title, or) {
  const question = oneLine(title).replace(/^[¿\s]+|[?？؟\s]+$/gu, "");
  const parts = TURKISH_QUESTION.test(question) ? question.split(TURKISH_PARTICLE).filter(Boolean) : question.split(new RegExp(or, "iu"));
  // A comma between digits belongs to a number, as in "€1,000".
  const answers = parts.flatMap((part) => part.replace(/\p{Nd}[,،](?=\p{Nd})|([,،])/gu, (found, comma) => (comma ? "\n" : found)).split("\n")).map((part) => part.trim());
  const fits = answers.length > 1 && answers.every((part) => part && !part.includes(" "));
  return fits ? answers.map((part) => part[0].toLocaleUpperCase() + part.slice(1)) : [];
}

// People need longer to choose a day or to have an idea, so the default end is tomorrow evening, unless someone has
// chosen another.
function setEnd({ elements: { until, sort } }) {
  const { options } = until, [usual, evening] = ["[data-usual]", "[data-days]"].map((selector) => until.querySelector(selector));
  if ([usual, evening].includes(options[options.selectedIndex])) (["days", "ideas"].includes(sort.value) ? evening : usual).selected = true;
}

// Fill in the answers while the question is typed, until the member edits them. "Which evening?" asks for days, and
// "What do we do?" for ideas; `data-day` and `data-open` have the words of such questions in the page's language.
// Fields that the member has set are left alone.
let suggested = "", isKindPicked = false;
function suggestAnswers({ form, name, value }) {
  if (form?.dataset.act !== "quick" || name !== "title") return;
  const { answers, sort } = form.elements;
  if (answers.value !== suggested || (isKindPicked && sort.value !== "words")) return;
  answers.value = suggested = extractAnswers(value, form.dataset.or).join("\n");
  if (isKindPicked) return;
  const has = (pattern) => new RegExp(`(^|\\P{L})(${pattern})(?!\\p{L})`, "iu").test(value);
  sort.value = suggested ? "words" : has(form.dataset.day) ? "days" : has(form.dataset.open) ? "ideas" : "yes";
  setEnd(form);
}
addEventListener("input", ({ target }) => suggestAnswers(target));
// On a slow phone, the question can be there before this script.
for (const field of document.querySelectorAll("[data-act=quick] [name=title]")) if (field.value !== field.defaultValue) suggestAnswers(field);
addEventListener("change", ({ target: { form, name } }) => {
  if (form?.dataset.act !== "quick" || name !== "sort") return;
  isKindPicked = true;
  setEnd(form);
});
// A day picked from the calendar gets a button beside the others, and the field is cleared for the next one. The date
// is invalid while its year is still being typed.
addEventListener("change", ({ target }) => {
  if (target.form?.dataset.act !== "quick" || target.type !== "date" || !target.value || !target.checkValidity()) return;
  const chips = target.form.querySelector(".chips"), day = new Date(target.value);
  if (!chips.querySelector(`[value="${target.value}"]`)) {
    const chip = chips.lastElementChild.cloneNode(true), label = chip.querySelector("span"), date = chip.querySelector("small");
    const formatDay = (format) => new Intl.DateTimeFormat(document.documentElement.lang, { ...format, timeZone: "UTC" }).format(day);
    date.textContent = formatDay({ day: "numeric", month: "long" });
    label.replaceChildren(formatDay({ weekday: "long" }), " ", date);
    chip.firstElementChild.value = target.value;
    chips.append(chip);
  }
  chips.querySelector(`[value="${target.value}"]`).checked = true;
  target.value = "";
});
addEventListener("reset", () => {
  suggested = "";
  isKindPicked = false;
});

function answersOf(formData, { few, twice, when }) {
  const kind = formData.get("sort");
  if (kind === "days") {
    const hour = formData.get("hour");
    const days = formData.getAll("day").filter(Boolean).sort().map((day) => (hour ? `${day} ${hour}` : day));
    if (!days.length) throw new Error(when);
    return { answers: days, days: true };
  }
  const answers = kind === "words" ? splitList(formData.get("answers")) : [];
  if (answers.length === 1) throw new Error(few);
  if (new Set(answers.map((one) => one.toLowerCase())).size < answers.length) throw new Error(twice);
  return answers.length ? { answers, ...(formData.has("several") && { several: true }) } : {};
}

export async function quick(context, messages, formData) {
  if (formData.get("sort") === "ideas") return askForIdeas(context, formData);
  const { path, say } = context;
  const body = { title: 0, until: Number(formData.get("until")), ...answersOf(formData, messages) };
  const ask = await say("quick.ask", body, { texts: [oneLine(formData.get("title"))] });
  return { go: `${path}/quick/${ask}` };  // the next page can share the question in a chat
}

export const quickly = ({ say }, { ask, places, says }) =>
  say("quick.say", { ask: parseOperation(ask), says: places.split(" ").map((place) => [Number(place), says]) }, { needs: [ask] }).then(() => ({}));

export const unask = ({ path, say }, { ask }) => say("quick.end", { ask: parseOperation(ask), back: true }, { needs: [ask] }).then(() => ({ go: path }));

export const enough = ({ say }, { ask }) => say("quick.end", { ask: parseOperation(ask) }, { needs: [ask] }).then(() => ({}));
