// The rota: tasks, what members say about them, the next list, and swaps. form_actions.js passes these functions on.
import { lastDay } from "./absence.js";
import { agree } from "./agreement.js";
import { parseOperation } from "./ids.js";
import { sayAll } from "./submit_operation.js";

// Tasks are identified by their text. A text that differs only in case refers to the existing task.
const isSameTask = (a, b) => a.localeCompare(b, undefined, { sensitivity: "accent" }) === 0;

export function addTask({ say }, { tasks }, formData) {
  const written = formData.get("task").trim().replace(/\s+/g, " ");
  const days = formData.getAll("day").map(Number);
  if (!days.length) throw new Error("none");
  const [people, weeks, since] = [Number(formData.get("people")), Number(formData.get("weeks")), formData.get("since")];
  const task = JSON.parse(tasks).find((one) => isSameTask(one, written)) ?? written;
  return say("rota.task", { task, days, ...(people > 1 && { people }), ...(weeks > 1 && { weeks, since }) });
}

export const dropTask = ({ say }, _, formData) => say("rota.task", { task: formData.get("task"), days: [] });

// Publish the changed preferences for each task, then mark the form's values as saved.
export async function sayOfTasks({ council, device }, _, __, form) {
  const changed = [...form.querySelectorAll("select")].filter((select) => select.value && !select.selectedOptions[0].defaultSelected);
  if (!changed.length) throw new Error("none");
  const bodies = new Map();
  for (const { name, value, dataset } of changed) bodies.set(dataset.task, { ...bodies.get(dataset.task), task: dataset.task, [name]: value });
  await sayAll(device, council, [...bodies.values()].map((body) => ["rota.say", body]));
  for (const { options } of changed) for (const option of options) option.defaultSelected = option.selected;
}

export async function setPart({ say }, _, formData, form) {
  await say("rota.part", { quarters: Number(formData.get("quarters")) });
  for (const option of form.elements.quarters.options) option.defaultSelected = option.selected;
}

export async function setNever({ say }, _, formData, form) {
  await say("rota.week", { never: formData.getAll("never").map(Number) });
  for (const day of form.elements.never) day.defaultChecked = day.checked;
}

export function addAway({ say }, { away }, formData) {
  const [first, last] = [formData.get("first"), formData.get("last")];
  if (last < first) throw new Error("turned");
  return say("rota.part", { away: [...JSON.parse(away), [first, last]] });
}

export const dropAway = ({ say }, { away, first, last }) =>
  say("rota.part", { away: JSON.parse(away).filter((days) => days.join() !== [first, last].join()) });

// The list is attached to a proposal, and has to be published before the first assent.
export const proposeList = ({ send }, { list }) => send({ task: ["rota", "publishList"], input: { list }, shown: JSON.parse(list).title });

export async function publishList(context, { list }) {
  const { title, text, people, ...body } = JSON.parse(list);
  const proposal = await context.say("proposal.open", { title: 0, text: 1 }, { texts: [title, text] });
  const named = { ...body, on: parseOperation(proposal), people: people.map(([who, part]) => [parseOperation(who), part]) };
  await context.say("rota.list", named, { needs: [proposal] });
  await agree(context, { what: proposal });
  return { go: `${context.path}/p/${proposal}` };
}

export const offerShift = ({ say }, { of, number }) => say("rota.swap", { list: parseOperation(of), shift: Number(number) }, { needs: [of] });

export const askForCover = (context, shift) => offerShift(context, shift).then(() => ({ go: `${context.path}/rota` }));

// Offer all tasks of a member who is away then.
export async function offerShifts(context, { shifts }) {
  for (const shift of shifts.trim().split(" ")) {
    const [of, number] = shift.split(",");
    await offerShift(context, { of, number });
  }
}

// In the form "I'm away", only offer the shifts up to the last day.
addEventListener("input", ({ target: { form } }) => {
  if (form?.dataset.act !== "goAway") return;
  const until = lastDay(form.elements), shifts = [...form.querySelectorAll("[name=shift]")];
  for (const input of shifts) {
    input.disabled = Boolean(until) && input.dataset.day > until;
    input.closest("label").hidden = input.disabled;
  }
  if (shifts.length) shifts[0].closest("fieldset").hidden = shifts.every(({ disabled }) => disabled);
});

// The same press records an absence for the next lists, and offers the shifts that others could take.
async function recordAbsence(context, { today, until }, formData) {
  const shifts = formData.getAll("shift");
  if (shifts.length) await offerShifts(context, { shifts: shifts.join(" ") });
  if (until) await context.say("rota.part", { away: [...JSON.parse(formData.get("periods")), [today, until]] });
}

async function recordReturn(context, { today }, formData) {
  const all = JSON.parse(formData.get("periods")), left = all.filter(([first]) => first > today);
  if (left.length < all.length) await context.say("rota.part", { away: left });
}

addEventListener("absence", ({ detail: { isBack, formData, steps } }) => {
  if (formData.has("periods")) steps.push(isBack ? recordReturn : recordAbsence);
});

// An unassigned shift has no offer yet, so create one first.
export async function takeShift(context, { of, number, offer }) {
  const swap = offer || (await offerShift(context, { of, number }));
  return context.say("rota.take", { swap: parseOperation(swap) }, { needs: [swap] });
}
