// Someone founds a council on this computer, or asks to join one from it. The keys are created here, and never leave
// this browser.
import { decode } from "../base/codec.js";
import { addComputer } from "./existing_member.js";
import { foundCouncil } from "./founding.js";
import { keyOf } from "../base/key.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { lasting, nameIn, newKeys } from "../keys/new_member_keys.js";
import { envelope } from "../base/operation.js";
import { prepareEnd } from "../keys/person_key.js";
import { onSubmit } from "../frame/form_submit.js";
import { proofs } from "../keys/proofs.js";
import { call } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const [foundForm, joinForm, quorumHint, choice] = ["begin", "join", "enough", "voters-decide"].map((id) => document.getElementById(id));
const { council: councilName, people, voters } = foundForm.elements;
const prices = JSON.parse(choice.dataset.prices);

function submitFounding() {
  const settings = { name: councilName.value, people: people.valueAsNumber, voters_decide: !choice.hidden && voters.value === "decide" };
  return foundCouncil(foundForm, settings, { people: people.value });
}

async function requestToJoin() {
  const text = joinForm.elements.invitation.value;
  const draft = await call("/begin/invited", { text });
  const { device, person } = await newKeys(joinForm, draft.invitation);
  const [council, invitation] = [draft.council, draft.invitation].map(parseOperation);
  const body = { ...decode(unhex(draft.body)), person: person.publicKey, device: device.publicKey, name: 0, ...(await proofs(person, device, invitation)) };
  const author = await keyOf(unhex(draft.seed));
  const request = await envelope({ council, author, depth: draft.depth + 1, deps: [invitation], kind: "council.request", body, texts: [nameIn(joinForm)], time: draft.now });
  await prepareEnd(person, device, council, request.id);
  await call("/begin/join", { text, envelope: hex(request.bytes) });
}

for (const [form, work] of [[foundForm, submitFounding], [joinForm, requestToJoin]]) {
  onSubmit(form, async () => {
    await lasting();
    await work();
    location.replace("/words");
  });
  form.querySelector("button").disabled = false;
}

const memberForm = document.getElementById("member");
onSubmit(memberForm, (statusLine) => addComputer(memberForm, statusLine));
memberForm.querySelector("button").disabled = false;

// Show how many members are needed for a decision. `data-least` has that number for each possible size of the council.
function showQuorum() {
  const least = people.validity.valid && quorumHint.dataset.least.split(" ")[people.value - people.min];
  quorumHint.textContent = least ? quorumHint.dataset.words.replace("{number}", least) : "";
}

// Offer "Those who vote decide" if there are prices for this many people.
function showChoice() {
  const sentences = prices[people.valueAsNumber];
  choice.hidden = !sentences;
  choice.querySelectorAll(".hint").forEach((hint, index) => { hint.textContent = sentences?.[index] ?? ""; });
}

for (const show of [showQuorum, showChoice]) {
  people.addEventListener("input", show);
  show();
}
