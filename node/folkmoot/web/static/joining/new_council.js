// Someone founds a council on this computer. The keys are created here, and never leave this browser.
import { foundCouncil } from "./founding.js";
import { lasting } from "./new_member_keys.js";
import { onSubmit } from "../frame/form_submit.js";
import "../frame/page_loaded.js";

const [form, quorumHint, choice] = ["begin", "enough", "voters-decide"].map((id) => document.getElementById(id));
const { group, people, voters, kind, country } = form.elements;
const prices = JSON.parse(choice.dataset.prices), firstHint = quorumHint.textContent;

const readChoices = () => ({ kind: kind?.value ?? "", country: country?.value ?? "", voters_decide: !choice.hidden && voters.value === "decide" });

onSubmit(form, async () => {
  await lasting();
  await foundCouncil(form, { name: group.value, people: people.valueAsNumber, ...readChoices() }, { people: people.value });
  location.replace("/words");
});
form.querySelector("button").disabled = false;

// Show how many members are needed for a decision. `data-least` has that number for each possible size of the council.
function showQuorum() {
  const least = people.validity.valid && quorumHint.dataset.least.split(" ")[people.value - people.min];
  quorumHint.textContent = least ? quorumHint.dataset.words.replace("{number}", least) : firstHint;
}

// Offer "Those who vote decide" if there are prices for this many people.
function showChoice() {
  const sentences = prices[people.valueAsNumber];
  choice.hidden = !sentences;
  for (const answer of voters) answer.required = !choice.hidden;
  choice.querySelectorAll(".hint").forEach((hint, index) => { hint.textContent = sentences?.[index] ?? ""; });
}

function showRules() {
  const chosen = readChoices(), key = `${chosen.kind}/${chosen.country}/${chosen.voters_decide ? "decide" : ""}`;
  for (const rule of form.querySelectorAll("[data-choices]")) rule.hidden = !rule.dataset.choices.split(" ").includes(key);
  for (const part of form.querySelectorAll("[data-for-kinds]")) part.hidden = !chosen.kind;
}

for (const show of [showQuorum, showChoice, showRules]) {
  form.addEventListener("input", show);
  addEventListener("pageshow", show);  // after "Back", a browser restores the fields without an event of theirs
  show();
}
