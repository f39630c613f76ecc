// A small Folkmoot peer on js-libp2p. README.md explains how to run it.

import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

import { Refused, hash, hex, require } from "../client/bytes.mjs";
import { stateDigest } from "../client/digest.mjs";
import { keyOf } from "../client/keys.mjs";
import { operationText, parseOperation, peerText } from "../client/texts.mjs";
import { parseTicket, readTicket } from "../client/ticket.mjs";
import { multiaddr, startHost, withChannel } from "./network.mjs";
import { Replica } from "./replica.mjs";
import { answerSync, fetchLog, receivePushes, sendOperation } from "./sync.mjs";
import { signRequest, signTalk } from "./write.mjs";

const [JOIN, SYNC, PUSH] = ["/folkmoot/join/1", "/folkmoot/sync/1", "/folkmoot/push/2"];

const report = (what, details) => console.log(JSON.stringify({ what, ...details }));
const summarize = (replica) => ({ operations: replica.list().length, digest: hex(stateDigest(replica.council)) });

const loadOrCreate = (file, create) => {
  if (!existsSync(file)) writeFileSync(file, create(), { mode: 0o600 });
  return readFileSync(file);
};

/** Answer the streams that a node opens, and return a function that opens one to it. */
const connect = async (seed, addresses, replica) => {
  const host = await startHost(seed);
  const ask = async (protocol, talk) => withChannel(await host.dialProtocol(addresses.map((text) => multiaddr(text)), protocol), talk);
  const serve = (protocol, answer) =>
    host.handle(protocol, (stream, { remotePeer }) =>
      withChannel(stream, (channel) => answer(channel, hex(remotePeer.publicKey.raw)))
        .catch((error) => report("failed", { protocol, reason: error.message })));

  await serve(SYNC, (channel, node) => answerSync(channel, replica, node));
  await serve(PUSH, async (channel, node) => {
    for await (const outcomes of receivePushes(channel, replica, node)) {
      if (outcomes.includes("waiting")) await ask(SYNC, (sync) => fetchLog(sync, replica));
      report("push", { outcomes, ...summarize(replica) });
    }
  });
  host.addEventListener("peer:disconnect", () => report("disconnected"));
  return ask;
};

/** Fetch and verify the log of a public council. */
const fetchPublic = async (address, council) => {
  const replica = new Replica(hex(parseOperation(council)));
  const ask = await connect(randomBytes(32), [address], replica);
  const rule = await ask(SYNC, (channel) => fetchLog(channel, replica));
  require(rule === null, rule, "The node did not send the log. Is the council public?");
  report("verified", summarize(replica));
};

/** Join a council through the first node of the ticket. Then begin a talk for each line of the input. */
const join = async (text, name) => {
  const ticket = readTicket(parseTicket(text));
  const secret = loadOrCreate("peer.secret", () => randomBytes(32));
  const seeds = Object.fromEntries(["person", "device", "node"].map((use) => [use, hash(secret, use)]));
  // A second request would compete with the first for the ticket, so a restart sends the same one.
  const request = loadOrCreate(`${operationText(ticket.invitation)}.request`, () => signRequest(seeds, ticket, name));

  const replica = new Replica(hex(ticket.council));
  replica.on("operation", ({ kind, body, places }) => report("operation", { kind, text: places[body.title ?? body.text]?.bytes?.toString() }));
  const [node, addresses] = ticket.nodes[0];
  const ask = await connect(seeds.node, addresses.map((address) => `${address}/p2p/${peerText(node)}`), replica);

  const device = hex(keyOf(seeds.device));
  for (let delay = 500; ; delay = Math.min(2 * delay, 10_000)) {
    // The node of a private council answers `closed` until an epoch has admitted the applicant.
    const refusal = await ask(SYNC, (channel) => fetchLog(channel, replica));
    if (refusal === null && replica.mayWrite(device)) break;
    const [answer, rule, message] = await ask(JOIN, async (channel) => {
      await channel.send("join", 1, request);
      return channel.receive("taken", "no");
    });
    require(rule !== "ticket-expired", rule, message);
    report("waiting", answer === "no" ? { rule, message } : {});
    await sleep(delay);
  }
  report("verified", summarize(replica));

  for await (const title of createInterface({ input: process.stdin })) {
    if (title.trim() === "") continue;
    require(replica.mayWrite(device) && replica.mayRead(hex(node)), "standing", "This peer or its node is not on the roll.");
    const envelope = signTalk(seeds, replica.council, title);
    replica.insert(envelope);
    await ask(SYNC, (channel) => sendOperation(channel, replica, envelope));
    report("stored", summarize(replica));
  }
};

const [command, ...values] = process.argv.slice(2);
if (!["join", "fetch"].includes(command) || values.length !== 2) {
  console.error("usage: node peer.mjs join TICKET NAME | node peer.mjs fetch ADDRESS COUNCIL");
  process.exit(2);
}
try {
  await (command === "join" ? join : fetchPublic)(...values);
  process.exit(0);
} catch (error) {
  console.error(error instanceof Refused ? `Refused (${error.rule}): ${error.message}` : error);
  process.exit(1);
}
