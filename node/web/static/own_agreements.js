// What this phone knows of its owner's agreements, and which texts it has shown them. Without storage it knows nothing.
import { keep, kept } from "./browser_storage.js";
import { encode } from "./codec.js";
import { parseEnvelope } from "./copy_epochs.js";
import { openCopy } from "./copy_requests.js";
import { hex, operationText, parseOperation, unhex } from "./ids.js";
import { hash } from "./operation.js";
import { call } from "./submit_operation.js";
import { flatten } from "./text_comparison.js";

const READ_TEXTS = "read texts", MAX_READ_TEXTS = 500;
const recall = (name) => kept(name).catch(() => null);
const recallFromCopy = (council, names) => openCopy(council).store.get(names).catch(() => []);

// Return the member to whom each device belongs, as far as the copy knows.
export const findMembers = (council, keys) => recallFromCopy(council, keys.map((key) => `device ${key}`));

// Return the motion to which an operation agrees. Whoever moves one agrees to it.
export const findMotion = async (agreement, find) => (agreement.kind === "motion.assent" ? find(agreement.body.motion) : agreement);

// Return the recent agreements that this key has signed and not withdrawn.
export async function listOwnAgreements(council, { publicKey }) {
  const [index = []] = await recallFromCopy(council, ["own agreements"]), ids = index.map(([, id]) => id);
  const copied = await recallFromCopy(council, ids.map((id) => `operation ${id}`));
  const sent = ((await recall(`signed ${council}`)) ?? []).map(({ bytes }) => bytes);
  const own = (await Promise.all([...copied, ...sent].map(parseEnvelope))).filter(({ author }) => author === hex(publicKey));
  // If there is a copy, only that shows whether a withdrawal has arrived.
  const withdrawn = own.filter(({ id, kind }) => kind === "motion.withdraw" && (!ids.length || ids.includes(id))).map(({ body }) => hex(body.assent));
  return own.filter(({ id, kind }) => ["motion.move", "motion.assent"].includes(kind) && !withdrawn.includes(id));
}

// Several people may use one browser.
const hashText = async (text) => hex(await hash(encode([(await recall("device"))?.publicKey ?? null, new TextEncoder().encode(flatten(text))])));

export async function noteRead(texts) {
  if (!texts.length) return;
  const hashes = await Promise.all(texts.map(hashText)), known = (await recall(READ_TEXTS)) ?? [], added = hashes.filter((one) => !known.includes(one));
  if (added.length) await keep(READ_TEXTS, [...known, ...added].slice(-MAX_READ_TEXTS)).catch(() => {});  // the storage may be full
}

// Return whether the server can name an agreement to a version that one of the owner's devices has signed.
async function hasAgreed(council, version, find) {
  const { given } = await call(`/c/${council}/agree/${operationText(unhex(version))}`, {}).catch(() => ({ given: [] }));  // it may be closed
  if (!given.length) return false;
  const agreement = await find(parseOperation(given[0])), { body } = await findMotion(agreement, find);
  const key = hex(((await recall(`above ${council}`)) ?? (await recall("device")))?.publicKey ?? []);
  const [me, author] = await findMembers(council, [key, agreement.author]);
  return hex(body.effect.version) === version && (agreement.author === key || Boolean(me && me === author));
}

// Return whether the owner knows a version: this phone has shown it, it is adopted, or they have agreed to it.
export async function isKnown({ id, council, proposal, text }, find) {
  if ((await recall(READ_TEXTS))?.includes(await hashText(text))) return true;
  const name = operationText(unhex(council)), [adopted] = await recallFromCopy(name, ["adopted"]);
  return Object.values(adopted?.[proposal] ?? {}).some(({ version }) => version === id) || hasAgreed(name, id, find);
}
