// The forms "I'm away" and "I'm back". A feature that adds fields to them listens for the event `absence`, and pushes a
// function to its `detail.steps`. These run first, with the context, {today, until} and the form's data.
import { away, back } from "./motions.js";

// Return the last day of an absence, or an empty string if the member does not know it yet.
export const lastDay = ({ last, until }) => last.value || until.value;

// Name that day on the button.
addEventListener("input", ({ target: { form } }) => {
  if (form?.dataset.act === "goAway") form.querySelector(".do").textContent = form.querySelector("[name=last]:checked").dataset.says;
});

async function runFeatureSteps(context, isBack, days, formData) {
  const steps = [];
  dispatchEvent(new CustomEvent("absence", { detail: { isBack, formData, steps } }));
  for (const step of steps) await step(context, days, formData);
}

export async function goAway(context, { today, groups }, formData, form) {
  const until = lastDay(form.elements);
  if (until && until < today) throw new Error("past");
  await runFeatureSteps(context, false, { today, until }, formData);
  formData.set("until", until);
  await away(context, { groups }, formData);
}

export async function comeBack(context, { today, groups }, formData) {
  await runFeatureSteps(context, true, { today }, formData);
  await back(context, { groups });
}
