// The local API of the running node, for programs on the same computer (docs/reference/api.md).
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

// The error for a request that the node or this package refuses. The message is for people, `rule` for programs.
export class Refused extends Error {
  constructor(rule, message) {
    super(message);
    [this.name, this.rule] = ["Refused", rule];
  }
}

const notRunning = (home) => new Refused("no-node", `Folkmoot is not running here (${home}). Start it: moot node start`);
const stopped = () => new Refused("node-stopped", "The node stopped while this program was waiting for it. Start it (moot node start), and try again.");

// Return whether an error ends when the node runs again.
export const isNodeDown = (error) => error instanceof Refused && ["no-node", "node-stopped", "store", "answer"].includes(error.rule);

const FIRST_PAUSE = 50;  // ms
const LONGEST_PAUSE = 1000;

// Return the node's answer, or null if it does not have what was asked for.
export const unlessUnknown = (request) => request.catch((error) => (error.rule?.startsWith("unknown-") ? null : Promise.reject(error)));

// Repeat `ask` until `isEnough` accepts its result, or `seconds` have passed. Return the last result.
export async function pollFor(ask, isEnough, seconds) {
  const deadline = performance.now() + 1000 * seconds;
  for (let pause = FIRST_PAUSE; ; pause = Math.min(2 * pause, LONGEST_PAUSE)) {
    const result = await ask();
    const left = deadline - performance.now();
    if (isEnough(result) || left <= 0) return result;
    await sleep(Math.min(pause, left));
  }
}

// A client that repeats requests until the node answers. All its requests are safe to repeat.
export class NodeClient {
  #home;
  #wait;
  #openStreams = 0;
  #base;
  #token;

  // wait: whether to wait for a node that is not running. By default, only while a stream from `follow` is open.
  constructor(home, wait) {
    [this.#home, this.#wait] = [home, wait];
  }

  // Return the node's answer. body: JSON as text, or CBOR as bytes.
  ask(method, path, body) {
    return this.#repeat(async () => {
      const response = await this.#fetch(method, path, body);
      return response.json().catch(() => {
        throw stopped();
      });
    });
  }

  // Return the answer to a GET request, or null where `ask` would wait for the node.
  peek(path) {
    return new NodeClient(this.#home, false).ask("GET", path).catch((error) => (isNodeDown(error) && this.#shouldWait() ? null : Promise.reject(error)));
  }

  // Return the bytes of a file.
  download(path) {
    return this.#repeat(async () => {
      const response = await this.#fetch("GET", path);
      return new Uint8Array(await response.arrayBuffer().catch(() => Promise.reject(stopped())));
    });
  }

  // Yield a council's events as {name, data, cursor}, without `alive`. Each new connection begins with `ready`.
  // cursor: where to begin, or undefined for the brief stream.
  async *follow(council, cursor) {
    this.#openStreams++;
    try {
      for (;;) {
        const controller = new AbortController();
        const query = new URLSearchParams(cursor === undefined ? { council, brief: true } : { council, cursor });
        try {
          const response = await this.#repeat(() => this.#fetch("GET", `/v1/events?${query}`, undefined, controller.signal));
          for await (const { name, data, id } of readEvents(response)) {
            cursor = id || cursor;
            if (name !== "alive") yield { name, data, cursor };
          }
        } finally {
          controller.abort();
        }
        if (!this.#shouldWait()) throw stopped();
        await sleep(FIRST_PAUSE);
      }
    } finally {
      this.#openStreams--;
    }
  }

  #shouldWait() {
    return this.#wait ?? this.#openStreams > 0;
  }

  // Return the result of `attempt`, and call it again for as long as the node is down, if this client waits.
  async #repeat(attempt) {
    for (let pause = 0; ; pause = Math.min(2 * pause || FIRST_PAUSE, LONGEST_PAUSE)) {
      try {
        // The node may have started again, on another port.
        if (pause || !this.#base) await this.#findNode();
        return await attempt();
      } catch (error) {
        if (!isNodeDown(error) || (pause && !this.#shouldWait())) throw error;
      }
      if (pause === FIRST_PAUSE) console.warn(`The node of ${this.#home} is not running. Waiting for it.`);
      await sleep(pause);
    }
  }

  async #findNode() {
    try {
      const { port } = JSON.parse(await readFile(join(this.#home, "run.json"), "utf8"));
      [this.#base, this.#token] = [`http://127.0.0.1:${port}`, (await readFile(join(this.#home, "api.token"), "utf8")).trim()];
    } catch (error) {
      if (error.code === "ENOENT") throw notRunning(this.#home);
      throw new Refused("run-file", `The files with which programs find the node cannot be read (${error.message}). They are in ${this.#home}.`);
    }
  }

  async #fetch(method, path, body, signal) {
    const headers = { authorization: `Bearer ${this.#token}` };
    if (body !== undefined) headers["content-type"] = typeof body === "string" ? "application/json" : "application/cbor";
    const response = await fetch(this.#base + path, { method, headers, body, signal }).catch(() => {
      throw notRunning(this.#home);
    });
    if (response.ok) return response;
    if (response.status === 401) throw notRunning(this.#home);  // another home's node has this port now
    const reply = await response.json().catch(() => ({}));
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
    if (!(error instanceof TypeError)) throw error;  // This is how fetch reports a broken connection.
  }
}
