// What this phone knows of its owner's agreements. Without storage it knows nothing.
import { kept } from "../base/browser_storage.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { openReader } from "../copy/copy_reader.js";
import { hex } from "../base/ids.js";

const recall = (name) => kept(name).catch(() => null);
const recallFromCopy = (council, names) => openReader(council).store.get(names).catch(() => []);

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
