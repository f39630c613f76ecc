// Read a saved copy of a council (node/folkmoot/engine/serialization/log_export.py). False scripts may have written the file, so
// nothing in it is believed without a signature. Nothing here needs a page, storage or a network.
import { decode, encode } from "../base/codec.js";
import { readEnvelope } from "../proofs/copy_epochs.js";
import { describeEffect } from "../words/effect_words.js";
import { hex } from "../base/ids.js";
import { checkBrowser } from "../proofs/proof_file.js";
import { Invalid, insist } from "../proofs/proof_signatures.js";
import { checkDecisions } from "./saved_decisions.js";
import { followHistory } from "./saved_history.js";
import { recountResults } from "./saved_results.js";

const CBOR_BYTES = 2, VERIFIED_AT_ONCE = 200;
const SIGNATURES_SHARE = 0.5;  // of the progress bar

export const isSavedCopy = (beginning) => beginning[0] >> 5 === CBOR_BYTES && new TextDecoder().decode(beginning).includes("folkmoot log");

function* splitItems(data) {
  for (let offset = 0; offset < data.length; ) {
    const info = data[offset] & 31, start = offset + 1 + (info < 24 ? 0 : 1 << (info - 24));
    insist(data[offset] >> 5 === CBOR_BYTES && info < 27);
    offset = start + (info < 24 ? info : data.subarray(offset + 1, start).reduce((size, byte) => 256 * size + byte, 0));
    insist(offset <= data.length, "cut");
    yield data.subarray(start, offset);
  }
}

// Return the envelopes, each with the large attachments that follow it in the file.
function joinAttachments(items) {
  const groups = [];
  for (const item of items) {
    if (item[1] >> 5 === CBOR_BYTES) groups.push([item]);
    else groups.at(-1).push(item);
  }
  return groups.map(([envelope, ...attachments]) => {
    if (!attachments.length) return envelope;
    const [header, signature, contents] = decode(envelope);
    for (const [index, ...content] of attachments.map(decode)) {
      insist(contents[index] === null);
      contents[index] = content;
    }
    return encode([header, signature, contents]);
  });
}

// Verified operations, with the reading methods of `CouncilCopy` and of the `records` in effect_formats.js.
class SavedCopy {
  operations = new Map();
  charters = new Map();
  warnings = new Set();  // the names of sentences in saved_report.js
  #index = new Map();

  constructor(council) {
    this.council = council;
  }

  add(operation) {
    insist(!this.operations.has(operation.id));
    this.operations.set(operation.id, operation);
    const { kind, body } = operation, subject = body.ballot ?? body.assent ?? body.of;
    for (const name of subject instanceof Uint8Array ? [`${kind}/`, `${kind}/${hex(subject)}`] : [`${kind}/`]) {
      if (!this.#index.has(name)) this.#index.set(name, []);
      this.#index.get(name).push(operation);
    }
  }

  // subject: the id of the ballot or assent that the operations have to name.
  list(kind, subject = []) {
    return this.#index.get(`${kind}/${hex(subject)}`) ?? [];
  }

  find(id) {
    return id instanceof Uint8Array ? this.operations.get(hex(id)) : undefined;
  }

  findOperations(ids) {
    return ids.map((id) => this.operations.get(id));
  }

  findCopied(ids) {
    return this.findOperations(ids);
  }

  describeEffect(effect) {
    return describeEffect(effect, this);
  }

  findCharter(digest) {
    return this.charters.get(hex(digest));
  }

  getState() {
    return { roll: this.epochs.at(-1).rows, epoch: this.epochs.at(-1) };
  }
}

async function read(data, showProgress) {
  const [first, ...items] = splitItems(data), head = decode(first);
  insist(head.format === "folkmoot log" && head.council instanceof Uint8Array);
  insist(head.version === 1, "newer");
  const envelopes = joinAttachments(items), copy = new SavedCopy(head.council), council = hex(head.council), operations = [];
  insist(envelopes.length >= head.operations, "cut");
  insist(envelopes.length === head.operations);
  for (let done = 0; done < envelopes.length; done += VERIFIED_AT_ONCE) {
    await showProgress((SIGNATURES_SHARE * done) / envelopes.length);
    operations.push(...(await Promise.all(envelopes.slice(done, done + VERIFIED_AT_ONCE).map((bytes) => readEnvelope(bytes, council)))));
  }
  for (const operation of operations.sort((a, b) => a.depth - b.depth || (a.id < b.id ? -1 : 1))) copy.add(operation);
  if (operations.some(({ deps }) => deps.some((id) => !copy.operations.has(id)))) copy.warnings.add("incomplete");
  Object.assign(copy, await followHistory(copy));
  copy.results = await recountResults(copy, (share) => showProgress(SIGNATURES_SHARE + (1 - SIGNATURES_SHARE) * share));
  copy.decisions = await checkDecisions(copy);
  return copy;
}

// Return the copy in a file, with its `epochs`, `members`, `owners`, `results`, `decisions` and `warnings`. Throw
// `Invalid` with the message `damaged`, `cut`, `newer` or `old` if it cannot be read.
// showProgress: is called with numbers from 0 to 1, and awaited.
export async function readSavedCopy(data, showProgress = () => {}) {
  await checkBrowser();
  return read(data, showProgress).catch((cause) => {
    throw cause instanceof Invalid ? cause : new Invalid("damaged", { cause });
  });
}
