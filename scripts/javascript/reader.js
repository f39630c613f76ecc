// Read a council and follow what happens in it, without a key.
import { homedir } from "node:os";
import { join } from "node:path";

import { readId, refuseOthers, warnOfOthers } from "./arguments.js";
import { NodeClient, pollFor, Refused, unlessUnknown } from "./node_client.js";
import { CursorFile } from "./program_files.js";

export const findHome = () => process.env.MOOT_HOME || join(process.env.XDG_DATA_HOME || join(homedir(), ".local", "share"), "folkmoot");

export class Reader {
  #client;

  constructor(client, council) {
    [this.#client, this.council] = [client, council];
  }

  static async open(council, options = {}) {
    const { home = findHome(), wait, signal, ...others } = typeof options === "string" ? { home: options } : options;
    refuseOthers(others);
    const client = new NodeClient(home, wait);
    const known = await client.ask("GET", "/v1/councils", undefined, signal);
    const key = known.some((line) => line.council === council) ? "council" : "name";
    const ids = known.filter((line) => line[key] === council).map((line) => line.council);
    if (!ids.length) throw new Refused("unknown-council", `This node has no council with the id or exact name ${JSON.stringify(council)}.`);
    if (ids.length > 1) throw new Refused("ambiguous", `Several councils are called ${JSON.stringify(council)}. Pass one of their ids: ${ids.join(", ")}.`);
    return new Reader(client, ids[0]);
  }

  get(path, query) {
    return this.#client.get(this.council, path, query);
  }

  async *events({ cursor = "now", cursorFile, signal, ...others } = {}) {
    warnOfOthers(others);
    const file = new CursorFile(cursorFile);
    try {
      for await (const event of this.#client.follow(this.council, await file.load(cursor), signal)) {
        if (event.name === "ready") await file.save(event.cursor);
        yield event;
        await file.save(event.cursor);
      }
    } catch (error) {
      if (error?.rule !== "program-closed") throw error;
    }
  }

  async *operations({ cursor = "start", cursorFile, signal, ...others } = {}) {
    warnOfOthers(others);
    const file = new CursorFile(cursorFile);
    cursor = await file.load(cursor);
    const changes = this.#client.follow(this.council, undefined, signal);
    try {
      if (cursor === "now") {
        for await (const ready of this.#client.follow(this.council, cursor, signal)) {
          await file.save((cursor = ready.cursor));
          break;
        }
      }
      while (!(await changes.next()).done) {
        for (let page; (page = await this.#client.get(this.council, "/operations", { cursor }, signal)).length; ) {
          for (const operation of page) {
            this.#client.checkRunning(signal);
            yield operation;
            await file.save((cursor = operation.cursor));
          }
        }
      }
    } catch (error) {
      if (error?.rule !== "program-closed") throw error;
    } finally {
      await changes.return();
    }
  }

  async *decisions({ cursor = "start", cursorFile, signal, ...others } = {}) {
    refuseOthers(others);
    const file = new CursorFile(cursorFile);
    cursor = await file.load(cursor);
    const { council } = this;
    const client = this.#client;
    async function* readNew() {
      let page;
      do {
        page = await client.get(council, "/decisions", { cursor }, signal);
        for (const decision of page.decisions) {
          yield decision;
          await file.save(decision.cursor);
        }
        cursor = page.cursor;
        await file.save(cursor);
      } while (page.decisions.length);
    }
    yield* client.watch(council, readNew, signal);
  }

  async waitFor(ids, { timeout = 60, signal, ...others } = {}) {
    refuseOthers(others);
    if (timeout !== null && !(timeout >= 0)) throw new Refused("duration", "`timeout` has to be a number of seconds, or null.");
    const list = [ids].flat();
    for (const id of list) readId(id, "ids");
    const deadline = performance.now() + 1000 * (timeout ?? Infinity);
    // All are checked each time, since one that was done can fail while another is pending.
    const findMissing = async (number) => {
      const missing = [];
      for (const id of list) {
        const progress = await unlessUnknown(this.#client.peek(`/v1/councils/${this.council}/operations/${id}/progress`, { deadline, isWaiting: number > 0, signal }));
        if (progress?.state === "failed") throw new Refused(progress.rule, progress.words);
        if (progress?.state !== "done") missing.push(progress?.words ?? `The node does not have ${id}, or is not running.`);
        if (!progress && performance.now() >= deadline) break;
      }
      return missing;
    };
    const missing = await pollFor(findMissing, ({ length }) => !length, timeout ?? Infinity);
    if (missing.length) throw new DOMException(`${missing[0]} What was signed still stands.`, "TimeoutError");
  }

  async certificate(ballot, { withCasts = false, ...others } = {}) {
    refuseOthers(others);
    readId(ballot, "ballot");
    return this.#client.download(`/v1/councils/${this.council}/ballots/${ballot}/certificate${withCasts ? "?casts=true" : ""}`);
  }

  close() {
    this.#client.close();
  }
}
