// Sign operations with a program's key, and submit them to one council.
import { readOnce, readText } from "./arguments.js";
import { encode } from "./codec.js";
import { readBody } from "./fields.js";
import { parseOperation } from "./ids.js";
import { KINDS } from "./kinds.js";
import { isNodeDown, pollFor, Refused, unlessUnknown } from "./node_client.js";
import { envelope } from "./operation.js";
import { OWN_KIND, encodeOwnFields } from "./own_kinds.js";
import { OnceFile, runOnce } from "./program_files.js";

const ABOUT_OTHER_COUNCILS = ["talk.about", "talk.pass"];  // Their fields name operations of another log.
const NOT_IN_LOG = /^(unknown-(operation|ballot|endorsement|motion|proposal)|text-missing)$/;  // It may be on its way from another node.

const isOwnKind = (kind) => OWN_KIND.test(kind) && !Object.keys(KINDS).some((known) => known.split(".")[0] === kind.split(".")[0]);

// Refuse the texts that cannot be encoded, at any depth. name: of the field that holds the value.
function checkTexts(value, name) {
  if (typeof value === "string") readText(value, name);
  else if (Array.isArray(value)) value.forEach((item) => checkTexts(item, name));
  else if (value?.constructor === Object) Object.entries(value).forEach(([key, item]) => checkTexts(item, key));
}

export class Signer {
  #key;
  #onceFolder;
  #patience;

  constructor(client, key, council, me, onceFolder, patience) {
    this.#patience = patience;
    [this.client, this.#key, this.council, this.me, this.#onceFolder] = [client, key, council, me, onceFolder];
  }

  get(path, query) {
    return this.client.get(this.council, path, query);
  }

  // needs: the ids of further operations on which it builds.
  // clean: returns what to attach for one of its `files`. Without it they stay the same, as a copy needs.
  sign(kind, fields, { once, needs = [], clean = (file) => file } = {}) {
    return this.write(kind, () => this.#buildOperation(kind, fields, needs, clean), once);
  }

  // Return the id from `act`, which signs only what is missing, or the one that is saved under the name `once`.
  decide(verb, act, once) {
    return once === undefined || once === null ? this.#retry(act) : runOnce(this.#onceFolder, `${this.council} ${verb} ${readOnce(once)}`, () => this.#retry(act));
  }

  // Return the result of `attempt`, and repeat it while an id has not arrived and the program has patience.
  async #retry(attempt) {
    const ask = async (number) => {
      try {
        return { value: await attempt() };
      } catch (error) {
        if (NOT_IN_LOG.test(error.rule) || (isNodeDown(error) && this.client.shouldWait(number > 0))) return { error };
        throw error;
      }
    };
    const { value, error } = await pollFor(ask, (result) => !result.error, this.#patience);
    if (error) throw error;
    return value;
  }

  async #buildOperation(kind, fields, further, clean) {
    if (isOwnKind(kind)) return this.#buildOwn(kind, fields);
    if (!Object.hasOwn(KINDS, kind)) throw new Refused("kind", `There is no kind of operation called ${JSON.stringify(kind)}. A kind of your own begins with your domain in reverse, such as org.example.seeds.offer.`);
    const { body, named, ...contents } = readBody(kind, fields);
    for (const index of body.files ?? []) contents.files[index] = await clean(contents.files[index]);
    // The node refuses the draft if one of these is missing. Other values may be keys, digests or foreign ids.
    const direct = ABOUT_OTHER_COUNCILS.includes(kind) ? [] : Object.values(fields).flat();
    const needs = new Set([...further, ...named.filter((id) => direct.includes(id))]);
    const others = named.filter((id) => !needs.has(id));
    // A body can name more memberships than fit into `deps`.
    const memberships = others.length ? (await this.get("/roll")).map(({ membership }) => membership) : [];
    for (const id of others) if (!memberships.includes(id) && (await unlessUnknown(this.get(`/operations/${id}`)))) needs.add(id);
    return this.buildSigned(kind, body, [...needs], contents);
  }

  #buildOwn(kind, fields) {
    checkTexts(fields);
    try {
      const { body, texts, needs } = encodeOwnFields(fields);
      return this.buildSigned(kind, body, needs, { texts });
    } catch (error) {
      throw error.rule ? new Refused(error.rule, error.message) : error;
    }
  }

  post(path, body) {
    checkTexts(body);
    return this.client.ask("POST", `/v1/councils/${this.council}${path}`, JSON.stringify(body));
  }

  // Sign an operation, and return it as `OnceFile` takes it. needs: the ids that its body refers to.
  // body: the body, or a function that builds it from the node's `DraftAnswer`.
  async buildSigned(kind, body, needs, contents) {
    const header = await this.post("/draft", { needs });
    const { depth, deps } = header;
    if (typeof body === "function") body = body(header);
    const operation = await envelope({ council: parseOperation(this.council), author: this.#key, depth, deps: deps.map(parseOperation), kind, body, time: this.client.readClock(), ...contents });
    return { bytes: operation.bytes, later: operation.later.map(([index, content]) => [index, encode(content)]) };
  }

  // Submit the operation that `build` signs, or the one that is saved under the name `once`, and return its id.
  async write(kind, build, once) {
    const file = once === undefined || once === null ? null : new OnceFile(this.#onceFolder, `${this.council} ${kind} ${readOnce(once)}`);
    const saved = await file?.load();
    const operation = saved ?? (await this.#retry(build));
    if (file && !saved && !(await file.create(operation))) return this.write(kind, build, once);
    const forget = () => (saved ? undefined : file?.delete());
    const outcome = await this.client.ask("POST", "/v1/operations", operation.bytes).catch(async (error) => {
      if (!isNodeDown(error) && error.rule !== "program-closed") await forget();
      throw error;
    });
    const { id, state, rule, message, without_effect: reason } = outcome;
    if (state === "waiting" && saved) return id;  // A restore has lost operations on which it builds.
    if (state !== "accepted" && state !== "known") {
      await forget();
      throw new Refused(rule ?? state, message);
    }
    for (const [index, content] of operation.later) {
      await this.client.ask("PUT", `/v1/councils/${this.council}/operations/${id}/contents/${index}`, content).catch((error) => {
        if (error.rule !== "erased") throw error;
      });
    }
    if (reason) throw new Refused("without-effect", `This was recorded, but has no effect: ${reason}`);
    return id;
  }
}
