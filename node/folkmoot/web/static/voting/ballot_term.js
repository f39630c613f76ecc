// @ts-check
// Refuse to seal a vote for earlier tellers, unless they accepted its ballot in their term (docs/protocol.md, 10.2).
// Nodes check the same in protocol/folkmoot_protocol/council/teller_tasks/earlier_tellers.py.
import { decode } from "../base/codec.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { gettext } from "../base/phone_words.js";
import { postForBytes } from "../copy/byte_requests.js";
import { fetchCharter } from "../copy/signed_charters.js";
import { getProfile, readPart } from "../proofs/proof_signatures.js";
import { Away } from "../sending/submit_operation.js";

/**
 * @typedef {import("./ballot_epochs.js").Epoch} Epoch
 * @typedef {{ author: string, depth: number, deps: string[], kind: string, body: any }} Header
 * @typedef {Header & { id: string, contents: any }} Operation
 * @typedef {{ find: (id: Bytes) => Promise<Operation>, findCopied: (ids: string[]) => Promise<(Operation | undefined)[]> }} Records
 */

export const OUT_OF_TERM = "ballot-term";
const FIRST_RULES_WITH_DOOR = 7;

/** @type {(epoch: Epoch) => string[]} */
const listTellers = ({ tellers }) => tellers.map(({ key }) => hex(key)).sort();
/** @type {(epoch: Epoch) => number} */
const getQuorum = ({ profile }) => getProfile(profile).quorum;
/** @type {(a: Epoch, b: Epoch) => boolean} */
const haveSameTellers = (a, b) => listTellers(a).join() === listTellers(b).join() && getQuorum(a) === getQuorum(b);

/** @type {(epoch: Epoch, records: Records) => Promise<any>} */
async function readEpochRecord(epoch, records) {
  const operation = await records.find(unhex(epoch.operation));
  return decode(readPart(operation, operation.body.record));
}

// Return the operations that lead from epochs to a ballot's acceptances, by id, or null without a reply.
// Their ids are hashes, so they need no signatures.
/** @type {(council: string, opening: Operation) => Promise<Map<string, Header> | null>} */
async function fetchPaths(council, opening) {
  const reply = await postForBytes(`/c/${council}/copy/acceptances/${operationText(unhex(opening.id))}`, {}).catch((error) => {
    if (!(error instanceof Away)) throw error;
  });
  if (!reply) return null;
  const paths = new Map();
  for (const header of /** @type {any} */ (decode(reply)).headers) {
    const [, , author, depth, deps, , kind, body] = /** @type {any[]} */ (decode(header));
    paths.set(hex(await hash(header)), { author: hex(author), depth, deps: deps.map(hex), kind, body });
  }
  return paths;
}

// Return a function that finds an operation by its id, or returns undefined if it leads to no acceptance. Without the
// server's paths, one that the copy lacks may still be enclosed in the page, or stored with a draft.
/** @type {(council: string, opening: Operation, records: Records) => (id: string) => Promise<Header | undefined>} */
function createFinder(council, opening, records) {
  /** @type {ReturnType<typeof fetchPaths> | undefined} */
  let request;
  return async (id) => {
    const [copied] = await records.findCopied([id]);
    if (copied) return copied;
    request ??= fetchPaths(council, opening);
    const paths = await request;
    return paths ? paths.get(id) : records.find(unhex(id));
  };
}

// Return whether epochs that a ballot's tellers signed build on the acceptances of a quorum of them. An acceptance
// alone proves nothing, since a former teller can give it any time and any deps.
/** @type {(council: string, opening: Operation, epochs: Epoch[], records: Records) => Promise<boolean>} */
async function isAcceptedInTerm(council, opening, [start, ...later], records) {
  const find = createFinder(council, opening, records);
  const awaited = new Set(listTellers(start));
  const spare = awaited.size - getQuorum(start);
  const seen = new Set();
  for (const [index, epoch] of later.entries()) {
    if (epoch.depth <= opening.depth || !haveSameTellers(start, later[index - 1] ?? start)) continue;
    const /** @type {string[]} */ ids = (await readEpochRecord(epoch, records)).basis.map(hex);
    while (ids.length) {
      const unseen = [...new Set(ids.splice(0))].filter((id) => !seen.has(id));
      for (const id of unseen) seen.add(id);
      for (const operation of await Promise.all(unseen.map(find))) {
        if (!operation || operation.depth <= opening.depth) continue;
        if (operation.kind === "teller.accept" && hex(operation.body.ballot ?? []) === opening.id) awaited.delete(operation.author);
        ids.push(...operation.deps);
      }
      if (awaited.size <= spare) return true;
    }
  }
  return false;
}

// Return whether an epoch's rules are known to have no door.
/** @type {(council: string, epoch: Epoch, records: Records) => Promise<boolean>} */
async function lacksDoor(council, epoch, records) {
  const record = await readEpochRecord(epoch, records);
  const charter = /** @type {{ rules: string[] } | null} */ (await fetchCharter(council, record.charter));
  if (!charter) return false;
  const versions = charter.rules.map((name) => Number(/^folkmoot\/(\d+)$/.exec(name)?.[1] ?? 1));
  return versions.every((version) => version < FIRST_RULES_WITH_DOOR);
}

/** @type {(council: string, opening: Operation, epochs: Epoch[], records: Records) => Promise<boolean>} */
async function takesVotes(council, opening, epochs, records) {
  const [start, ...later] = epochs;
  const latest = epochs[epochs.length - 1];
  if (later.some(({ isByMembers }) => isByMembers)) return false;
  if (haveSameTellers(start, latest) || (await isAcceptedInTerm(council, opening, epochs, records))) return true;
  const isSecretForOne = opening.body.secret?.length && start.tellers.length === 1;
  return !isSecretForOne && lacksDoor(council, latest, records);
}

// Throw an error with the rule `OUT_OF_TERM` if no vote may be sealed for a ballot, and `Away` if that cannot be found
// out without a connection.
// epochs: the verified ones, from the ballot's own to the latest. records: as from `recordsOf`.
/** @type {(council: string, opening: Operation, epochs: Epoch[], records: Records) => Promise<void>} */
export async function insistInTerm(council, opening, epochs, records) {
  if (await takesVotes(council, opening, epochs, records)) return;
  const message = gettext("This vote takes no answers: it was meant for our earlier counting computers. Ask again in a new vote.");
  throw Object.assign(new Error(message), { rule: OUT_OF_TERM });
}
