// A member adds this computer to a council that they use on a phone. The recovery words stay in this browser: the nodes
// get only public keys and signatures.
import { decode, encode } from "../base/codec.js";
import { sign } from "../base/key.js";
import { hex, parseOperation, personText, unhex } from "../base/ids.js";
import { envelope } from "../base/operation.js";
import { lasting } from "./new_member_keys.js";
import { person as personOf, prepareEnd } from "../keys/person_key.js";
import { proofs } from "../keys/proofs.js";
import { Away, callPatiently } from "../sending/submit_operation.js";
import { pauseForAnswer } from "./admission_pending.js";
import { confirmKeyFor } from "./key_holder.js";
import { storeKey } from "./key_store.js";
import { protectOtherWords } from "./other_words.js";

// The rule of a refusal -> the form's sentence about it.
const SENTENCES = new Map([["hall-address", "address"], ["hall-away", "silent"]]);

function parseOrigin(typed) {
  try {
    const { protocol, host } = new URL(typed.includes("://") ? typed : `https://${typed}`);
    return `${protocol}//${host}`;
  } catch {
    throw new Error("address");
  }
}

async function relay(origin, path, body) {
  const { reply, rule } = await callPatiently("/begin/relay", { origin, path, body });
  if (rule) throw new Error(SENTENCES.get(rule) ?? "refused");
  return reply;
}

// The signature covers the typed origin, so that server cannot use it anywhere else.
async function askAs(key, origin, path) {
  const { challenge } = await relay(origin, "/challenge", {});
  const signature = hex(await sign(key, "session", encode([origin, unhex(challenge)])));
  return relay(origin, path, { key: personText(key.publicKey), challenge, signature });
}

// Ask to become a device of the membership, and return this browser's key.
async function offerDevice(form, origin, person, { council, membership, name }) {
  const memberships = [membership];
  for (const ended of [false, true]) {
    const device = await storeKey(form, { called: name, by: hex(person.publicKey), memberships, ended, mustReplace: () => confirmKeyFor(form, person, memberships) });
    const { grant, possession } = await proofs(person, device, parseOperation(membership));
    const reply = await relay(origin, "/phones", { membership, device: personText(device.publicKey), grant: hex(grant), possession: hex(possession), is_computer: true });
    if (reply.ended) continue;
    await prepareEnd(person, device, parseOperation(council), parseOperation(membership));
    return device;
  }
  throw new Error("refused");
}

// Wait for the confirmation, also while the connection is down. report: shows one of the form's sentences.
async function waitForPass(origin, device, report) {
  for (let delayMs = 1000; ; delayMs = Math.min(1.2 * delayMs, 10000)) {
    try {
      const passes = await askAs(device, origin, "/passes");
      if (passes.length) return passes[0];
      report("asked");
    } catch (error) {
      if (!(error instanceof Away || error.message === "silent")) throw error;
      report("silent");
    }
    await pauseForAnswer(delayMs);
  }
}

export async function addComputer(form, statusLine) {
  await lasting();
  const { address, words } = form.elements;
  const [origin, person] = [parseOrigin(address.value.trim()), await personOf(words.value)];
  await protectOtherWords(form, person);
  const membership = (await askAs(person, origin, "/who")).find((one) => !one.is_group);
  if (!membership) throw new Error("nobody");
  if (!membership.free_nodes) throw new Error("full");
  const device = await offerDevice(form, origin, person, membership);
  words.value = "";
  const text = await waitForPass(origin, device, (name) => (statusLine.textContent = form.dataset[name]));
  const draft = await callPatiently("/begin/pass", { text });
  const { bytes } = await envelope({
    council: parseOperation(draft.council), author: device, depth: draft.depth, deps: [parseOperation(draft.follows)],
    kind: "node.enrol", body: decode(unhex(draft.body)), time: draft.now,
  });
  await callPatiently("/begin/enrol", { text, envelope: hex(bytes) });
  location.replace("/");
}
