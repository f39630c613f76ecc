// The local API of the running node, for programs on the same computer (docs/reference/api.md).
import { readFile } from "node:fs/promises";
import { join } from "node:path";

// The error for a request that the node or this package refuses. The message is for people, `rule` for programs.
export class Refused extends Error {
  constructor(rule, message) {
    super(message);
    [this.name, this.rule] = ["Refused", rule];
  }
}

const notRunning = (home) => new Refused("no-node", `Folkmoot is not running here (${home}). Start it: moot node start`);
const stopped = () => new Refused("node-stopped", "The node stopped while this program was waiting for it. Start it (moot node start), and try again.");

export class NodeClient {
  #home;
  #base;
  #token;

  constructor(home, port, token) {
    [this.#home, this.#base, this.#token] = [home, `http://127.0.0.1:${port}`, token];
  }

  // Find the running node of a home.
  static async open(home) {
    try {
      const { port } = JSON.parse(await readFile(join(home, "run.json"), "utf8"));
      return new NodeClient(home, port, (await readFile(join(home, "api.token"), "utf8")).trim());
    } catch (error) {
      if (error.code === "ENOENT") throw notRunning(home);
      throw new Refused("run-file", `The files with which programs find the node cannot be read (${error.message}). They are in ${home}.`);
    }
  }

  // Return the node's answer. body: JSON as text, or CBOR as bytes.
  async ask(method, path, body) {
    const response = await this.#fetch(method, path, body);
    return response.json().catch(() => {
      throw stopped();
    });
  }

  // Yield the events in a council as {name, data}. The first one, `ready`, means that none after it will be missed.
  async *events(council) {
    const controller = new AbortController();
    const response = await this.#fetch("GET", `/v1/events?council=${council}`, undefined, controller.signal);
    try {
      let text = "";
      for await (const piece of response.body.pipeThrough(new TextDecoderStream())) {
        const blocks = (text + piece).replaceAll("\r\n", "\n").split("\n\n");
        text = blocks.pop();
        for (const block of blocks) {
          const fields = block.split("\n").map((line) => line.split(/: (.*)/s));
          const valueOf = (wanted) => fields.filter(([name]) => name === wanted).map(([, value]) => value).join("\n");
          if (valueOf("event")) yield { name: valueOf("event"), data: JSON.parse(valueOf("data")) };
        }
      }
    } catch (error) {
      throw error instanceof TypeError ? stopped() : error;
    } finally {
      controller.abort();
    }
    throw stopped();
  }

  async #fetch(method, path, body, signal) {
    const headers = { authorization: `Bearer ${this.#token}`, prefer: "handling=strict" };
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
