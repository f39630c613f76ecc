// Someone asks to join a council from this computer, or adds the computer as a member. The keys are created here, and
// never leave this browser.
import { decode } from "../base/codec.js";
import { addComputer } from "./existing_member.js";
import { keyOf } from "../base/key.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { lasting, nameIn, newKeys } from "./new_member_keys.js";
import { envelope } from "../base/operation.js";
import { prepareEnd } from "../keys/person_key.js";
import { onSubmit } from "../frame/form_submit.js";
import { proofs } from "../keys/proofs.js";
import { callPatiently } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const [joinForm, memberForm] = ["join", "member"].map((id) => document.getElementById(id));

async function requestToJoin() {
  const text = joinForm.elements.invitation.value;
  const draft = await callPatiently("/begin/invited", { text });
  const { device, person } = await newKeys(joinForm, draft.invitation);
  const [council, invitation] = [draft.council, draft.invitation].map(parseOperation);
  const body = { ...decode(unhex(draft.body)), person: person.publicKey, device: device.publicKey, name: 0, ...(await proofs(person, device, invitation)) };
  const author = await keyOf(unhex(draft.seed));
  const request = await envelope({ council, author, depth: draft.depth + 1, deps: [invitation], kind: "council.request", body, texts: [nameIn(joinForm)], time: draft.now });
  await prepareEnd(person, device, council, request.id);
  await callPatiently("/begin/join", { text, envelope: hex(request.bytes) });
}

onSubmit(joinForm, async () => {
  await lasting();
  await requestToJoin();
  location.replace("/words");
});
onSubmit(memberForm, (statusLine) => addComputer(memberForm, statusLine));
for (const form of [joinForm, memberForm]) form.querySelector("button").disabled = false;
