// Answers the requests of `python -m tests.vectors.conform node answer.mjs`. Each line of input is one request in JSON.

import { createInterface } from "node:readline";

import { hash, hex, unhex } from "./bytes.mjs";
import { readBundle } from "./bundles.mjs";
import { decode, encode } from "./cbor.mjs";
import { examine } from "./certificate.mjs";
import { charterDigest, readCharter } from "./charter.mjs";
import { Council } from "./council.mjs";
import { stateDigest } from "./digest.mjs";
import { fraction } from "./fraction.mjs";
import { readFrame } from "./frames.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { readEnvelope } from "./operation.mjs";
import { readPaper } from "./papers.mjs";
import { isQuestion, tally } from "./questions.mjs";
import { choose } from "./rules.mjs";
import { openVotes, readKey, readVoteOf } from "./secret.mjs";
import { followAll } from "./seats.mjs";
import { operationText, peerText, personText } from "./texts.mjs";
import { parseTicket } from "./ticket.mjs";
import { readTrace } from "./traces.mjs";
import { fitting, plain, readJson } from "./vectors.mjs";

/** Return the result of `read` with `valid: true`, or `valid: false` and the broken rule if it throws a refusal. */
const validate = (read) => {
  try {
    return { valid: true, ...read() };
  } catch (error) {
    if (!("rule" in error)) throw error;
    return { valid: false, rule: error.rule };
  }
};

const council = ({ envelopes: [first, ...rest] }) => {
  const log = new Council(readEnvelope(unhex(first)));
  const outcomes = rest.map((envelope) => log.insert(readEnvelope(unhex(envelope))));
  return {
    outcomes: ["inserted", ...outcomes.map(({ outcome }) => outcome)],
    effects: [true, ...outcomes.map(({ outcome, without }) => (outcome === "inserted" ? without === null : null))],
    epochs: log.epochs.map(({ digest }) => hex(digest)),
    heads: log.heads(),
    state: hex(stateDigest(log)),
  };
};

const weightOf = (text) => fraction(...text.split("/"));

const count = ({ question, votes: cast, roll, seed }) => {
  const votes = cast.map(([weight, choice]) => [weightOf(weight), choice]);
  const result = isQuestion(question.rule) ? tally(question, votes, weightOf(roll)) : choose(question, votes, unhex(seed));
  return { digest: hex(hash(encode(result))) };
};

const certificate = ({ data }) =>
  validate(() => {
    const { record } = examine(unhex(data));
    return { ballot: hex(record.ballot), outcome: record.outcome, voted: record.voted, elected: record.result?.elected ?? null };
  });

const envelope = ({ envelope: data }) =>
  validate(() => {
    const { id, author, depth, deps, kind } = readEnvelope(unhex(data));
    return { id, author, depth, deps, kind };
  });

const ANSWERS = {
  encode: ({ value }) => ({ encoded: hex(encode(plain(value))) }),
  decode: ({ data }) => validate(() => void decode(unhex(data))),
  names: ({ id }) => ({ operation: operationText(unhex(id)), person: personText(unhex(id)), peer: peerText(unhex(id)) }),
  signature: ({ domain, key, message, signature }) => ({ valid: verify(unhex(key), DOMAINS[domain], unhex(message), unhex(signature)) }),
  envelope,
  founding: ({ envelope: data }) => validate(() => ({ council: new Council(readEnvelope(unhex(data))).id })),
  body: fitting,
  charter: ({ data }) => validate(() => ({ digest: hex(charterDigest(readCharter(decode(unhex(data))))) })),
  council,
  count,
  frame: ({ data }) => validate(() => void readFrame(unhex(data))),
  ticket: ({ text }) => validate(() => ({ data: hex(parseTicket(text)) })),
  text: ({ text }) => validate(() => void readPaper(text)),
  certificate,
  bundle: ({ data }) => validate(() => void readBundle(unhex(data))),
  trace: ({ data }) => validate(() => void readTrace(unhex(data))),
  "light client": ({ founding, steps }) => ({ accepted: followAll(founding, steps).accepted }),
  "ballot key": ({ published, context }) => validate(() => void readKey(unhex(published), unhex(context))),
  "secret vote": (request) => validate(() => void readVoteOf(request)),
  "open votes": (request) => validate(() => ({ opened: openVotes(request) })),
};

for await (const line of createInterface({ input: process.stdin })) {
  const request = readJson(line);
  console.log(JSON.stringify(ANSWERS[request.ask]?.(request) ?? null));
}
