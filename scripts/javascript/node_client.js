// The local API of the running node, for programs on the same computer (docs/reference/api.md).
import { setMaxListeners } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { expandPath } from "./user_paths.js";

// The error for a request that the node or this package refuses. The message is for people, `rule` for programs.
export class Refused extends Error {
  constructor(rule, message) {
    super(message);
    [this.name, this.rule] = ["Refused", rule];
  }
}

function notRunning(home) {
  if (existsSync(join(home, "run-secrets.json")) && !existsSync(join(home, "lock"))) {  // No node has run here.
    return new Refused("no-node", `Folkmoot is not running here (${home}), or this folder has an outdated copy of run-secrets.json. That file changes at each start, so delete the copy.`);
  }
  return new Refused("no-node", `Folkmoot is not running here (${home}). Start it: moot node start`);
}

const stopped = () => new Refused("node-stopped", "The node stopped while this program was waiting for it. Start it (moot node start), and try again.");

// Return whether an error ends when the node runs again.
export const isNodeDown = (error) => error instanceof Refused && ["no-node", "node-stopped", "store", "answer"].includes(error.rule);

const FIRST_PAUSE = 50;  // ms
const LONGEST_PAUSE = 1000;
const GRACE = 5000;  // for a busy node to answer after a deadline, or to confirm a write after a cancellation

// Return the node's answer, or null if it does not have what was asked for.
export const unlessUnknown = (request) => request.catch((error) => (error.rule?.startsWith("unknown-") ? null : Promise.reject(error)));

// Yield 0 at once, then 1, 2 and so on after growing pauses, until `seconds` have passed.
async function* paceAttempts(seconds = Infinity) {
  const deadline = performance.now() + 1000 * seconds;
  for (let number = 0; ; number++) {
    yield number;
    const left = deadline - performance.now();
    if (left <= 0) return;
    await sleep(Math.min(FIRST_PAUSE * 2 ** number, LONGEST_PAUSE, left));
  }
}

// Repeat `ask`, which gets the number of the attempt, until `isEnough` accepts its result, or `seconds` have passed. Return the last result.
export async function pollFor(ask, isEnough, seconds) {
  let result;
  for await (const number of paceAttempts(seconds)) if (isEnough((result = await ask(number)))) break;
  return result;
}

// Return {signal, end}. The signal is aborted `delay` ms after one of `signals`, or by `end`.
// Unlike `AbortSignal.any`, this leaves nothing behind on a signal that lives as long as the program.
function linkSignals(signals, delay = 0) {
  const controller = new AbortController();
  const abort = () => setTimeout(() => controller.abort(), delay).unref();
  for (const signal of signals) signal?.addEventListener("abort", abort);
  if (signals.some((signal) => signal?.aborted)) abort();
  const end = () => {
    for (const signal of signals) signal?.removeEventListener("abort", abort);
    controller.abort();
  };
  return { signal: controller.signal, end };
}

// Return {port, token, proof} for the node of a data folder. The proof is null if responses cannot be checked.
// `read_run_files` in node/folkmoot/engine/home/run_files.py does the same, and has the reasons.
async function readAccess(home) {
  const read = (name) => readFile(join(home, name), "utf8");
  const running = await read("run.json");
  const { port, start } = JSON.parse(running);
  const text = await read("run-secrets.json").catch((error) => (error.code === "ENOENT" ? null : Promise.reject(error)));
  if (text !== null) {
    const secrets = JSON.parse(text);
    if (secrets.start !== start) throw notRunning(home);
    return { port, token: secrets.token, proof: secrets.proof };
  }
  if ((await read("run.json")) !== running) throw notRunning(home);
  return { port, token: (await read("api.token")).trim(), proof: null };
}

// A client that repeats requests until the node answers. All its requests are safe to repeat.
// A method that takes a `signal` throws its reason once it is aborted.
export class NodeClient {
  #home;
  #wait;
  #ignored = new Set();  // A loop would repeat its warning.
  #openStreams = 0;
  #lifetime = new AbortController();
  #access;

  // wait: whether to wait for a node that is not running. By default, only while a stream from `follow` is open.
  constructor(home, wait) {
    this.#home = resolve(expandPath(home));
    this.#wait = wait;
    setMaxListeners(0, this.#lifetime.signal);  // Each running request listens.
  }

  close() {
    this.#lifetime.abort(new Refused("program-closed", "This program was closed. What it has already sent still stands."));
  }

  // Return the time to sign with, in ms since 1970: this computer's, unless a test has moved its node's clock.
  readClock() {
    const file = join(this.#home, "test-clock");
    if (!existsSync(file)) return Date.now();
    const [ahead] = new BigInt64Array(Uint8Array.from(readFileSync(file)).buffer);  // ns
    return Date.now() + Number(ahead / 1_000_000n);
  }

  // Throw if this client is closed, or `signal` is aborted.
  checkRunning(signal) {
    this.#lifetime.signal.throwIfAborted();
    signal?.throwIfAborted();
  }

  // Return the node's answer. body: JSON as text, or CBOR as bytes.
  ask(method, path, body, signal) {
    return this.#repeat(() => this.#exchange(method, path, body, "json", [signal]), signal);
  }

  get(council, path, query = {}, signal) {
    if (/^[^/?]/.test(path)) path = `/${path}`;
    const params = Object.entries(query).filter(([, value]) => value !== undefined && value !== null);
    return this.ask("GET", `/v1/councils/${council}${path}${params.length ? `?${new URLSearchParams(params)}` : ""}`, undefined, signal);
  }

  // Return the answer to a GET request, or null where `ask` would wait for the node, or if it is silent beyond `deadline`.
  // isWaiting: whether the caller has begun to wait, and so outlasts a restart unless this client never waits.
  async peek(path, { deadline, isWaiting, signal }) {
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), Math.min(Math.max(deadline - performance.now(), GRACE), 2 ** 30));
    try {
      return await this.#repeat(() => this.#exchange("GET", path, undefined, "json", [signal, silence.signal]), signal, false);
    } catch (error) {
      if (isNodeDown(error) && (silence.signal.aborted || this.shouldWait(isWaiting))) return null;
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  // Return the bytes of a file.
  async download(path) {
    return new Uint8Array(await this.#repeat(() => this.#exchange("GET", path, undefined, "arrayBuffer", [])));
  }

  // Yield a council's events as {name, data, cursor}. Each new connection begins with `ready`.
  // cursor: where to begin, or undefined for the brief stream.
  // alive: whether to yield the `alive` events of quiet periods too.
  async *follow(council, cursor, signal, { alive = false } = {}) {
    this.#openStreams++;
    try {
      for (;;) {
        const link = linkSignals([this.#lifetime.signal, signal]);
        const query = new URLSearchParams(cursor === undefined ? { council, brief: true } : { council, cursor });
        try {
          const response = await this.#repeat(() => this.#fetch("GET", `/v1/events?${query}`, undefined, link.signal), signal);
          for await (const { name, data, id } of readEvents(response)) {
            this.checkRunning(signal);
            cursor = id || cursor;
            if (alive || name !== "alive") yield { name, data, cursor };
          }
        } finally {
          link.end();
        }
        this.checkRunning(signal);
        if (!this.shouldWait()) throw stopped();
        await sleep(FIRST_PAUSE);
      }
    } finally {
      this.#openStreams--;
    }
  }

  // Yield the items of the generator function `readNew`: at once, and again after each change, until this client is closed.
  // It also runs in quiet periods, since something can fall due without a change.
  async *watch(council, readNew, signal) {
    const changes = this.follow(council, undefined, signal, { alive: true });
    try {
      while (!(await changes.next()).done) {
        for await (const item of readNew()) {
          this.checkRunning(signal);
          yield item;
        }
      }
    } catch (error) {
      if (error?.rule !== "program-closed") throw error;
    } finally {
      await changes.return();
    }
  }

  shouldWait(isWaiting = false) {
    return this.#wait ?? (isWaiting || this.#openStreams > 0);
  }

  // Return the result of `attempt`, and call it again for as long as the node is down, if this client waits.
  async #repeat(attempt, signal, mayWait = true) {
    for await (const number of paceAttempts()) {
      try {
        // The node may have stopped or moved. Another user may then have its port, and must not get the token.
        await this.#findNode();
        return await attempt();
      } catch (error) {
        if (!isNodeDown(error)) throw error;
        this.checkRunning(signal);
        if (number && !(mayWait && this.shouldWait())) throw error;
      }
      if (number === 1) console.warn(`The node of ${this.#home} is not running. Waiting for it.`);
    }
  }

  // Send one request. format: the method of `Response` that reads the answer. signals: the caller's comes first.
  async #exchange(method, path, body, format, signals) {
    if (method !== "PUT") this.checkRunning(signals[0]);  // An operation that is in the log still gets its large attachments.
    const link = linkSignals([this.#lifetime.signal, ...signals], method === "GET" ? 0 : GRACE);
    try {
      const response = await this.#fetch(method, path, body, link.signal);
      return await response[format]().catch(() => Promise.reject(stopped()));
    } finally {
      link.end();
    }
  }

  async #findNode() {
    try {
      this.#access = await readAccess(this.#home);
    } catch (error) {
      if (error instanceof Refused) throw error;
      if (error.code === "ENOENT") throw notRunning(this.#home);
      throw new Refused("run-file", `The files with which programs find the node cannot be read (${error.message}). They are in ${this.#home}.`);
    }
  }

  #warnOfIgnored(names) {
    if (names === null || this.#ignored.has(names)) return;
    this.#ignored.add(names);
    process.emitWarning(`The node ignored parameters that this path does not have: ${names}.`);
  }

  async #fetch(method, path, body, signal) {
    const { port, token, proof } = this.#access;
    const headers = { authorization: `Bearer ${token}` };
    if (body !== undefined) headers["content-type"] = typeof body === "string" ? "application/json" : "application/cbor";
    // The node never redirects, and another program must not send the request elsewhere.
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers, body, signal, redirect: "manual" }).catch(() => {
      throw notRunning(this.#home);
    });
    const isAccepted = proof === null || response.headers.get("moot-proof") === proof;
    if (response.ok && isAccepted) {
      this.#warnOfIgnored(response.headers.get("moot-ignored"));
      return response;
    }
    if (!isAccepted) await Promise.allSettled([response.body?.cancel()]);  // This closes the connection, which may be broken already.
    if (response.ok || response.status === 401) throw notRunning(this.#home);  // another program, or another home's node, has this port now
    const reply = isAccepted ? await response.json().catch(() => ({})) : {};
    throw new Refused(reply.rule ?? "answer", reply.message ?? `Another program answers on the node's port (status ${response.status}). Restart the node: moot node stop, then: moot node start`);
  }
}

// Yield the server-sent events of a response as {name, data, id}, until the connection ends.
async function* readEvents(response) {
  let text = "";
  try {
    for await (const piece of response.body.pipeThrough(new TextDecoderStream())) {
      const blocks = (text + piece).replaceAll("\r\n", "\n").split("\n\n");
      text = blocks.pop();
      for (const block of blocks) {
        const fields = block.split("\n").map((line) => line.split(/: (.*)/s));
        const valueOf = (wanted) => fields.filter(([name]) => name === wanted).map(([, value]) => value).join("\n");
        if (valueOf("event")) yield { name: valueOf("event"), data: JSON.parse(valueOf("data")), id: valueOf("id") };
      }
    }
  } catch (error) {
    if (!(error instanceof TypeError) && error.name !== "AbortError") throw error;  // This is how fetch reports a broken or aborted connection.
  }
}
