// Both sides of a sync (docs/protocol.md, 11.1), and the receiving side of a push (11.2).

import { Refused, hex, require, unhex } from "../client/bytes.mjs";
import { RULES } from "../client/charter.mjs";
import { splitIds } from "../client/frames.mjs";
import { Side } from "../client/negentropy.mjs";

const CLOSED = ["no", "closed", "This peer does not exchange data about that council with you."];
const MAX_COMPARISON = 256 * 1024;

const greet = (channel, replica) => {
  const epochs = replica.council?.epochs.slice(-64) ?? [];
  return channel.send("hello", {
    version: 1,
    council: unhex(replica.id),
    operations: replica.list().length,
    first: epochs[0]?.number ?? 0,
    epochs: epochs.map(({ digest }) => digest),
    rules: [...RULES],
  });
};

/** Fetch the whole log, unless the other side refuses. Return the rule of its refusal, or null. */
export const fetchLog = async (channel, replica) => {
  await greet(channel, replica);
  const [answer, rule] = await channel.receive("hello", "no");
  if (answer === "no") return rule;
  await channel.send("all", 0, new Uint8Array());
  for (;;) {
    const [type, envelopes] = await channel.receive("operations", "end");
    if (type === "end") return null;
    for (const envelope of envelopes) replica.insert(envelope);
  }
};

/** Send one operation, and wait until the other side has it on disk. A push is faster, but gets no answer. */
export const sendOperation = async (channel, replica, envelope) => {
  await greet(channel, replica);
  await channel.receive("hello");
  await channel.send("operations", [envelope]);
  await channel.receive("taken");
};

/** Return the frames that answer one question of a sync. */
const answerQuestion = (replica, [type, ...fields]) => {
  const select = (isWanted) => [...replica.list().filter(isWanted).map(({ id }) => ["operations", [replica.envelopes.get(id)]]), ["end"]];
  switch (type) {
    case "compare": {
      const items = replica.list().map(({ depth, id }) => ({ timestamp: BigInt(depth), id: unhex(id) }));
      return [["compare", new Side(items, false, MAX_COMPARISON).answer(fields[0]).reply]];
    }
    case "want": {
      const wanted = new Set(splitIds(fields[0]));
      return select(({ id }) => wanted.has(id));
    }
    case "all":
      return select(({ depth, id }) => depth > fields[0] || (depth === fields[0] && id >= hex(fields[1])));
    case "operations":
      for (const envelope of fields[0]) replica.insert(envelope);
      return [["taken", fields[0].length]];
    case "content":
      return [["no", "no-content", "This peer stores no attachments apart from envelopes."]];
    default:
      throw new Refused("sync-question", type === "no" ? fields[1] : `${type} is not a question`);
  }
};

/** Answer a sync that `node` has opened, until it closes the stream. */
export const answerSync = async (channel, replica, node) => {
  const [, { version, council }] = await channel.receive("hello");
  if (version !== 1) return channel.send("no", "version", "This peer only knows version 1.");
  if (hex(council) !== replica.id || !replica.mayRead(node)) return channel.send(...CLOSED);
  await greet(channel, replica);
  for await (const question of channel.frames) {
    for (const frame of answerQuestion(replica, question)) {
      if (!replica.mayRead(node)) return channel.send(...CLOSED);
      await channel.send(...frame);
    }
  }
};

/** Insert the operations that `node` pushes, and ask for those that it only names. Yield the outcomes of each frame. */
export async function* receivePushes(channel, replica, node) {
  for await (const [type, council, items] of channel.frames) {
    require(["news", "spread", "have"].includes(type), "push-frame", `${type} is not a push`);
    if (hex(council) !== replica.id || !replica.mayRead(node)) continue;
    if (type === "have") {
      const missing = splitIds(items).filter((id) => !replica.envelopes.has(id));
      if (missing.length > 0) await channel.send("lack", council, unhex(missing.join("")));
    } else {
      yield items.map((envelope) => replica.insert(envelope));
    }
  }
}
