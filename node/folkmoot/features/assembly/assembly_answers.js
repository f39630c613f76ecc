// Answering at an assembly: one button sends every new tick, for the member and for everyone whose proxy she holds.
import { cast, ready, readyAsProxy, store, unsent } from "./cast_vote.js";
import { excludeOthers, readTicks } from "./elections.js";
import { describeTicks, nameUnsent, tickWords } from "./own_line.js";
import { inWords } from "./submit_operation.js";
import { voteNews } from "./vote_queue.js";

// A part is the element with one person's answers to one item, and the line below them.
const listParts = () => [...document.querySelectorAll("#votes .answering")];
const inputsOf = (part) => [...part.querySelectorAll("input")];
const itemOf = (part) => part.closest("[data-vote]");
const ballotsOf = (part) => itemOf(part).querySelector("[data-ballots]").dataset.ballots.split(" ");
const ownerOf = (part) => part.querySelector("fieldset:not([data-for=own])")?.dataset.for;
const isChanged = (part) => inputsOf(part).some((input) => input.checked !== input.defaultChecked);
const hasNewTick = (part) => isChanged(part) && inputsOf(part).some(({ checked }) => checked);
const readBoxes = (part) => inputsOf(part).map(({ checked }) => checked);

function readChoice(part) {
  const { shape } = part.querySelector("fieldset").dataset, ticked = [...part.querySelectorAll(":checked")].map(({ value }) => value);
  return shape === "answer" ? ticked[0] : shape === "candidates" ? readTicks(part) : ticked.map(Number).sort((a, b) => a - b);
}

// Record which boxes the last signed answer has, and tick those `shown`. Both have a boolean for each box.
function setBoxes(part, signed, shown = signed) {
  inputsOf(part).forEach((input, index) => (input.defaultChecked = Boolean(signed[index])));
  inputsOf(part).forEach((input, index) => (input.checked = Boolean(shown[index])));
}

// A part's id -> its last vote that waits on this phone.
let queued = new Map();
async function findQueued({ device }) {
  const findVote = async (part) => (await Promise.all(ballotsOf(part).map((ballot) => unsent(device, ballot, ownerOf(part))))).find(Boolean);
  queued = new Map(await Promise.all(listParts().map(async (part) => [part.id, await findVote(part)])));
  showTicks();
}

function showLine(part) {
  const vote = queued.get(part.id), [changed, waiting] = part.querySelectorAll("[data-when]");
  if (vote && !isChanged(part)) {
    tickWords(part, vote.words);
    setBoxes(part, readBoxes(part));
  }
  if (vote) nameUnsent(waiting, vote.words);
  waiting.hidden = !part.classList.toggle("is-queued", Boolean(vote));
  changed.hidden = !part.classList.toggle("is-changed", hasNewTick(part));
}

// Update the lines and the bar, which names the items that the button would send, or else those without an answer.
function showTicks() {
  const parts = listParts(), ticked = parts.filter(hasNewTick), bar = document.querySelector("#votes .send");
  if (!bar) return;  // the assembly is over, and the page now shows its minutes
  const names = bar.querySelector("b");
  parts.forEach(showLine);
  const open = ticked.length ? ticked : parts.filter((part) => !queued.get(part.id) && part.querySelector("[data-fate='']"));
  const numbers = [...new Set(open.map((part) => itemOf(part).dataset.number))];
  names.textContent = names.dataset[numbers.length > 1 ? "several" : "one"].replace("{numbers}", new Intl.ListFormat(document.documentElement.lang).format(numbers));
  const [reminder, unanswered, failure] = bar.querySelectorAll(".to-do");
  names.hidden = !numbers.length;
  reminder.hidden = !ticked.length;
  unanswered.hidden = names.hidden || !reminder.hidden;
  bar.hidden = names.hidden && !failure.textContent;
  bar.querySelector("button").toggleAttribute("data-empty", !ticked.length);
}

// An update leaves an item alone while it has the focus or a new tick. Its other ticks must still follow the hall.
function followHall({ detail: latest }) {
  for (const part of listParts()) {
    const next = !queued.get(part.id) && latest.getElementById(part.id);
    const signed = next && inputsOf(part).map(({ value }) => inputsOf(next).some((input) => input.value === value && input.checked));
    if (signed) setBoxes(part, signed, isChanged(part) ? readBoxes(part) : signed);
  }
  showTicks();
}

// Two chairs may have opened the same item at once. The answer then goes to each of its ballots.
async function castPart({ device, council }, part, choice, words) {
  const owner = ownerOf(part);
  await Promise.all(ballotsOf(part).map(async (ballot) => {
    const { outcome } = await cast(device, await (owner ? readyAsProxy : ready)(device, council, ballot, owner), choice, words);
    if (outcome.state === "refused" || outcome.without_effect) throw new Error(outcome.message ?? outcome.without_effect);
  }));
}

// A tick that she makes while this is sent stays a new one. A secret answer is cleared from the screen.
async function sendTicks(context, part) {
  const pressed = readBoxes(part), signed = "secret" in itemOf(part).dataset ? [] : pressed;
  await castPart(context, part, readChoice(part), describeTicks(part));
  setBoxes(part, signed, readBoxes(part).join() === pressed.join() ? signed : readBoxes(part));
}

// Send every new tick. One that fails stops no other, is named, and stays for the next press.
export async function answerItems(context, { failed }, _, form) {
  const parts = listParts().filter(hasNewTick);
  if (!parts.length) throw new Error("none");
  const outcomes = await Promise.allSettled(parts.map((part) => sendTicks(context, part)));
  const failures = outcomes.flatMap(({ reason }, index) => (reason ? `${failed.replace("{number}", itemOf(parts[index]).dataset.number)} ${inWords(form, reason)}` : []));
  form.querySelector("#failed").textContent = [...new Set(failures)].join(" ");
  await findQueued(context);
  if (!failures.length) form.focus({ preventScroll: true });  // the button may be hidden now
  return { stay: true };
}

// Send one of two crossed answers again.
export async function answerAgain(context, _, __, ___, button) {
  await castPart(context, button.closest(".answering"), JSON.parse(button.value), button.dataset.words);
  await findQueued(context);
}

// Fetch what the open votes need, so that an answer can be signed while the connection is down.
async function prepareAnswers({ device, council }) {
  for (const part of device.until ? [] : listParts()) {  // a shared computer stores nothing
    for (const ballot of ballotsOf(part)) await store(device, council, ballot, ownerOf(part));
  }
}

export function followAnswers(context) {
  const refresh = () => findQueued(context).then(() => prepareAnswers(context)).catch(() => {});  // a phone may refuse to store anything
  document.addEventListener("renewed", followHall);
  document.addEventListener("renewed", refresh);
  // A whole room gets a preview at once, so what its vote needs is only fetched at the first tick.
  document.addEventListener("previewed", showTicks);
  document.addEventListener("change", ({ target }) => target.closest(".answering") && refresh());
  voteNews.addEventListener("settled", refresh);
  document.addEventListener("input", (event) => {
    if (!event.target.closest(".answering")) return;
    excludeOthers(event);
    document.getElementById("failed").textContent = "";
    showTicks();
  });
  document.addEventListener("click", ({ target }) => target.closest("[data-rethink]")?.closest(".answering").querySelector("input").focus());
  showTicks();
  refresh();
}
