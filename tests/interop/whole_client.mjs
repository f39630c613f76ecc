// A complete client written from the docs alone. It founds a council, admits two more members, adopts a text and holds
// votes. Run `node whole_client.mjs HOME` where `folkmoot` is installed.
import { deepStrictEqual as equal } from "node:assert";
import { readFileSync } from "node:fs";

import { castOf, envelope, hex, keyOf, operationText, parseOperation, personText, proofs, unhex } from "folkmoot";

const [home] = process.argv.slice(2);
const { port } = JSON.parse(readFileSync(`${home}/run.json`, "utf8"));
const headers = { authorization: `Bearer ${readFileSync(`${home}/api.token`, "utf8").trim()}`, prefer: "handling=strict" };
const send = (method, path, body, contentType) => fetch(`http://127.0.0.1:${port}/v1${path}`, { method, headers: { ...headers, "content-type": contentType }, body });
const callApi = async (method, path, body, contentType = "application/json") => {
  const response = await send(method, path, body && (contentType === "application/json" ? JSON.stringify(body) : body), contentType);
  const reply = await response.json();
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${reply.rule}: ${reply.message}`);
  return reply;
};
const submit = async ({ bytes }) => {
  const { without_effect } = await callApi("POST", "/operations", bytes, "application/cbor");
  if (without_effect) throw new Error(without_effect);
};

// Call `probe` after each event until it returns a truthy value, and return that value.
const waitFor = async (probe) => {
  const events = (await send("GET", "/events?brief=true")).body.getReader();
  for (;;) {
    await events.read();
    const value = await probe();
    if (!value) continue;
    await events.cancel();
    return value;
  }
};

const random = (size) => crypto.getRandomValues(new Uint8Array(size));
const newMember = async (name) => ({ name, person: await keyOf(random(32)), device: await keyOf(random(32)) });
const [ana, ...others] = await Promise.all(["Ana", "Ben", "Cleo"].map(newMember));

const nonce = random(32);
const node = await callApi("POST", "/node/proofs", { context: hex(nonce) });
const half = ["more_than", 1, 2];
const charter = {
  version: 1, template: "", name: "Mill", purpose: "to try", visibility: "members", size: { min: 3, max: 50, reason: "three of us" }, tellers: "1",
  thresholds: { admission: half, adoption: half, charter: half, erasure: half, rekey: half, removal: half, tellers: half },
  ballots: { supporters: 1, quorum: ["at_least", 1, 4] },
  durations: { motion_epochs: 100, discussion: 0, notice: 0, extension: 60, extensions: 1, grace: 1 },
  limits: { devices: 8, nodes: 4, storage: 2 ** 28 }, rules: ["folkmoot/5", "folkmoot/secret/1"],
};
const teller = { key: unhex(node.teller), node: unhex(node.node), possession: unhex(node.teller_possession) };
const { grant } = await proofs(ana.person, ana.device, nonce);
const founding = await envelope({
  council: new Uint8Array(), author: ana.device, depth: 0, deps: [], kind: "council.found", texts: [ana.name],
  body: { nonce, charter, person: ana.person.publicKey, grant, tellers: [teller], node: teller.node, node_possession: unhex(node.node_possession), name: 0 },
});
await submit(founding);
const council = `/councils/${operationText(founding.id)}`;

const publish = async ({ device }, kind, body, { needs = [], ...contents } = {}) => {
  const draft = await callApi("POST", `${council}/draft`, { needs: needs.map(operationText) });
  const { depth, deps, now: time } = draft;
  const operation = await envelope({ council: founding.id, author: device, depth, deps: deps.map(parseOperation), time, kind, body: typeof body === "function" ? body(draft) : body, ...contents });
  await submit(operation);
  return operation.id;
};

const ticket = await keyOf(random(32));
const invitation = await publish(ana, "council.invite", { key: ticket.publicKey, uses: 2 });
const { depth } = await callApi("GET", `${council}/operations/${operationText(invitation)}`);
for (const { name, person, device } of others) {
  const keys = { person: person.publicKey, device: device.publicKey, ...(await proofs(person, device, invitation)) };
  const request = await envelope({ council: founding.id, author: ticket, depth: depth + 1, deps: [invitation], kind: "council.request", body: { ...keys, name: 0 }, texts: [name] });
  await submit(request);
  const admit = await publish(ana, "motion.move", { effect: { kind: "admit", request: request.id } }, { needs: [request.id] });
  if (name === "Cleo") await publish(others[0], "motion.assent", { motion: admit }, { needs: [admit] });
  await waitFor(async () => (await callApi("GET", `${council}/roll`)).some((member) => member.devices.includes(personText(device.publicKey))));
}

const proposal = await publish(others[0], "proposal.open", { title: 0, text: 1 }, { texts: ["A bench", "Of larch."] });
const adopt = await publish(others[0], "motion.move", { effect: { kind: "adopt", proposal, version: proposal } }, { needs: [proposal] });
await publish(ana, "motion.assent", { motion: adopt }, { needs: [adopt] });
await waitFor(async () => (await callApi("GET", `${council}/proposals/${operationText(proposal)}`)).adopted !== null);

const results = {};
for (const how of ["open", "hidden", "secret"]) {
  const keys = how === "secret" ? await waitFor(async () => ((found) => found.length && found)((await callApi("GET", `${council}/secrecy`)).keys)) : [];
  const terms = { question: { rule: "approval/1", options: ["Larch", "Oak"] }, title: 0, ...(how === "hidden" && { hidden: true }), ...(keys.length && { secret: keys.map(parseOperation) }) };
  const ends = ({ epoch_digest, now }) => ({ ...terms, epoch: unhex(epoch_digest), deadline: now + 40_000 });
  const ballot = await publish(ana, "ballot.open", ends, { needs: keys.map(parseOperation), texts: ["Which wood?"] });
  const path = `${council}/ballots/${operationText(ballot)}`;
  for (const [voter, choice] of [[ana, [0]], [others[0], [0, 1]], [others[1], [1]]]) {
    const { membership } = (await callApi("GET", `${council}/roll`)).find((member) => member.devices.includes(personText(voter.device.publicKey)));
    const draft = await callApi("POST", `${path}/draft`, { membership });
    const { body, parts } = await castOf(operationText(ballot), draft, choice);
    await publish(voter, "ballot.cast", body, { needs: draft.needs.map(parseOperation), parts });
  }
  console.log("voted");
  const { result } = await waitFor(async () => ((found) => found.result && found)(await callApi("GET", path)));
  console.log("counted");
  results[how] = [result.outcome, result.voted, result.result.rounds[0].sums];
}
equal(results, { open: ["decided", 3, [2, 2]], hidden: ["decided", 3, [2, 2]], secret: ["decided", 3, [2, 2]] });
