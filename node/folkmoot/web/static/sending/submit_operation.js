// Build and sign operations here. The node only provides their position in the log.
import { encode } from "../base/codec.js";
import { change, kept } from "../base/browser_storage.js";
import { checkBeforeSigning } from "./deciding_kinds.js";
import { sign } from "../base/key.js";
import { hex, operationText, parseOperation, personText, unhex } from "../base/ids.js";
import { envelope, hash } from "../base/operation.js";
import { noteOwner } from "../base/key_owners.js";
import { fetchUnlessStalled, uploadUnlessStalled } from "./stalled_requests.js";
import { note } from "./recent_operations.js";

// Sign the hall's challenge, which proves that this browser has the key. The origin is signed too, so that no other
// hall can use the signature.
export async function answer(key, offered = null) {
  const challenge = offered ?? (await call("/challenge", {})).challenge;
  return { challenge, signature: hex(await sign(key, "session", encode([location.origin, unhex(challenge)]))) };
}

// Return the challenge that came with a refusal (node/folkmoot/web/app.py), or with this page if it is one.
export const challengeOf = (response) => /challenge;desc=(\w+)/.exec(response.headers.get("server-timing"))?.[1];
export const findPageChallenge = () => performance.getEntriesByType("navigation")[0]?.serverTiming?.find(({ name }) => name === "challenge")?.description;

// offered: such a challenge, which saves a request unless it has expired.
export async function signIn(device, offered = null) {
  const send = async (challenge) => call("/session", { key: personText(device.publicKey), brief: Boolean(device.until), waits: true, ...(await answer(device, challenge)) });
  const reply = await send(offered).catch((error) => (offered && error.status === 403 ? send(null) : Promise.reject(error)));
  if (reply.rule) throw Object.assign(new Error(reply.message), reply, { status: 403 });
  if (!device.until) await noteCouncils(personText(device.publicKey), reply.councils ?? []).catch(() => {});  // full storage must not lock anyone out
  await noteOwner(device, reply).catch(() => {});  // as above
  return reply;
}

// Record every council in which a key has acted at this address, since it must not move away with only one of them
// (rescue_move.js). A new server may know only some.
async function noteCouncils(key, councils) {
  const name = `councils ${key}`, known = (await kept(name)) ?? [];
  if (councils.some((council) => !known.includes(council))) await change(name, (stored) => [...new Set([...stored, ...councils])], []);
}

// There is no connection to the hall.
export class Away extends Error {}

// Return whether a request has failed without a verdict. What it sent may have arrived, now or earlier, and must not be
// signed again.
export const isUnanswered = (error) => error instanceof Away || error.status >= 500 || [408, 429].includes(error.status);

// This includes scripts that could not be loaded. Each browser has its own message for that.
const isAway = (error) => error instanceof Away || (error instanceof TypeError && /fetch|load|import/i.test(error.message));

// Errors are shown in the page's language: an error's message names a sentence in the `data-` attributes of the form or
// the page. Its `sentences` can name several, with the values to fill in (recovery_words.js).
const formatSentence = ([name, values = {}]) => document.body.dataset[name].replace(/\{(\w+)\}/g, (_, key) => values[key]);
export function inWords(form, error) {
  if (isAway(error)) return document.body.dataset.away;
  return error.sentences?.map(formatSentence).join(" ") ?? form.dataset[error.message] ?? document.body.dataset[error.message] ?? error.message;
}

const SESSIONLESS_PATHS = ["/challenge", "/session", "/open", "/who", "/phones", "/knock", "/called"];

// options: a `signal` that ends the request, the `seconds` for which the hall may be silent, and another `transport`.
export async function call(path, body, type = "application/json", method = "POST", options = {}) {
  const { signal, seconds, transport = fetchUnlessStalled, mayRetry = true } = options;
  const response = await transport(path, {
    method,
    signal,
    seconds,
    headers: { "content-type": type, clock: String(Date.now()) },  // see node/folkmoot/web/phone_clocks.py
    body: type === "application/json" ? JSON.stringify(body) : body,
  }).catch(() => {
    throw new Away();
  });
  const reply = await response.json().catch(() => {
    throw new Away();  // the connection broke while the response arrived
  });
  if (response.ok) return reply;
  // If the session ended while the page was open, sign in again without asking the user.
  const lacksSession = response.status === 403 && reply.rule !== "not-administrator";
  const device = lacksSession && mayRetry && !SESSIONLESS_PATHS.includes(path) && (await kept("device"));
  if (!device) throw Object.assign(new Error(reply.message ?? response.statusText), { status: response.status, rule: reply.rule, reply });
  await signIn(device, challengeOf(response));
  return call(path, body, type, method, { ...options, mayRetry: false });
}

// The same, for work that can take the hall minutes, such as reading a document or asking another server.
export const callPatiently = (path, body, type) => call(path, body, type, "POST", { seconds: 3600 });

// Return the position of a new operation in the log. needs: the ids that its body names.
// enclosed: the hall's reply, if it came with the page.
export async function place(council, needs = [], enclosed = null) {
  const at = enclosed ?? (await call(`/c/${council}/draft`, { needs }));
  // Some phones' clocks are years off, so operations are dated by the hall's clock, using this offset.
  return { ...at, ahead: at.now - Date.now() };
}

const signAt = (device, council, kind, body, at, { texts = [], files = [], parts = [] } = {}) =>
  envelope({ council: parseOperation(council), author: device, depth: at.depth, deps: at.deps.map(parseOperation), time: Date.now() + at.ahead, kind, body, texts, files, parts });

// Return an operation of a member, signed but not sent.
export async function prepared(device, council, kind, body, at, contents = {}) {
  await checkBeforeSigning({ ...contents, device, council, kind, body, at });
  return signAt(device, council, kind, body, at, contents);
}

// Throw unless all of these operations may be signed. drafts: [kind, body, {needs, texts}] for each.
export async function checkAll(device, council, drafts) {
  for (const [kind, body, contents] of drafts) await checkBeforeSigning({ ...contents, device, council, kind, body });
}

// Publish one operation of a member: the node provides its position, and it is built, signed and sent here. body: the
// body, or a function that builds one for that position.
export async function say(device, council, kind, body, { needs = [], ...contents } = {}) {
  const at = await place(council, needs);
  return sayAt(device, council, kind, typeof body === "function" ? body(at) : body, at, contents);
}

export const sayAt = async (device, council, kind, body, at, contents = {}) => handIn(council, await prepared(device, council, kind, body, at, contents));

export async function handIn(council, operation, signal) {
  const outcome = await call("/operations", operation.bytes, "application/cbor", "POST", { signal });
  if (!["accepted", "known"].includes(outcome.state) || outcome.without_effect) throw Object.assign(new Error(outcome.message ?? outcome.without_effect ?? outcome.state), { rule: outcome.rule, id: outcome.id });
  const id = operationText(operation.id);
  await note(council, [operation.bytes]).catch(() => {});  // a phone may refuse to store anything
  const endWarning = operation.later.length ? warnOnLeaving() : null;
  try {
    for (const [index, content] of operation.later) await upload(council, id, index, content);
  } finally {
    endWarning?.();
  }
  return id;
}

// Send an attachment that was too large for the envelope of its operation.
export const upload = (council, id, index, content, signal) =>
  call(`/c/${council}/operations/${id}/contents/${index}`, encode(content), "application/cbor", "PUT", { signal, transport: uploadUnlessStalled });

// Let the browser ask before it leaves a page that has the only copy of a file. Return the function that ends this.
export function warnOnLeaving() {
  const warn = (event) => event.preventDefault();
  addEventListener("beforeunload", warn);
  return () => removeEventListener("beforeunload", warn);
}

// Return the functions with which a page publishes operations. An operation may have arrived although the connection
// broke, so the next press sends the same signed bytes again, and nothing is posted twice. Call `done` after everything
// was sent, to discard those bytes.
export function voice(device, council) {
  let signed = [];
  async function publish(kind, body, { needs = [], ...contents } = {}) {
    const { texts = [], files = [], parts = [] } = contents;
    const bodyAt = (at) => (typeof body === "function" ? body(at) : body);
    const checksum = async (at) => hex(await hash(encode([kind, bodyAt(at), texts, await Promise.all([...files, ...parts].map(hash))])));
    for (const attempt of signed) {
      if (attempt.sum !== (await checksum(attempt.at))) continue;
      try {
        return { id: await handIn(council, attempt.made), depth: attempt.at.depth };
      } catch (error) {
        if (isUnanswered(error)) throw error;
        signed = signed.filter((other) => other !== attempt);  // it is too old by now, and is signed again
      }
    }
    const at = await place(council, needs);
    const operation = await prepared(device, council, kind, bodyAt(at), at, contents);
    signed.push({ at, made: operation, sum: await checksum(at) });
    return { id: await handIn(council, operation), depth: at.depth };
  }
  return { publish, say: async (...args) => (await publish(...args)).id, done: () => (signed = []) };
}

// Return several operations of a member, each depending on the one before, signed but not sent.
// drafts: [kind, body, {needs, texts}] for each.
export async function preparedAll(device, council, drafts) {
  await checkAll(device, council, drafts);
  const at = await place(council, [...new Set(drafts.flatMap(([, , { needs = [] } = {}]) => needs))]);
  let [deps, depth] = [at.deps, at.depth];
  const signed = [];
  for (const [kind, body, { needs = [], ...contents } = {}] of drafts) {
    const operation = await signAt(device, council, kind, body, { ...at, depth, deps: [...new Set([...deps, ...needs])] }, contents);
    signed.push(operation);
    [deps, depth] = [[operationText(operation.id)], depth + 1];
  }
  return signed;
}
export const signAll = async (device, council, drafts) => (await preparedAll(device, council, drafts)).map(({ bytes }) => bytes);

// Send signed operations in one request, so that the teller receives them at the same time.
export async function handInAll(council, signed) {
  const outcome = await call(`/c/${council}/operations`, encode(signed), "application/cbor");
  await note(council, signed).catch(() => {});
  return outcome;
}
export const sayAll = async (device, council, drafts) => handInAll(council, await signAll(device, council, drafts));
