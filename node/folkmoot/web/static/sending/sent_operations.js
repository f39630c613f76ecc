// The votes and withdrawals that the server says it has accepted, until they are in this phone's copy (copy_page.js).
import { forget, keepIfSignedIn, kept, listEntries } from "../base/browser_storage.js";
import { decode } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { hash } from "../base/operation.js";

// kind -> the field that names its subject. A second attempt on the same subject replaces the first.
const SUBJECTS = { "ballot.cast": "ballot", "ballot.withdraw": "ballot", "motion.withdraw": "assent", "proposal.withdraw": "proposal" };

export async function noteSent(signed) {
  globalThis.dispatchEvent?.(new CustomEvent("accepted", { detail: signed }));  // for receipts.js
  const device = await kept("device");
  for (const bytes of device && !device.until ? signed : []) {
    const [header] = decode(bytes), [, council, author, , , , kind, body] = decode(header);
    if (!Object.hasOwn(SUBJECTS, kind) || hex(author) !== hex(device.publicKey)) continue;
    const subject = hex(body[SUBJECTS[kind]]), name = `signed ${hex(council)} ${kind} ${subject}`;
    await keepIfSignedIn(name, { name, id: hex(await hash(header)), kind, subject });
  }
}

// Return {name, id, kind, subject} for those that a copy lacks, and forget the others. Ids are in hexadecimal.
export async function listUncopied(copy, council) {
  const sent = (await listEntries(`signed ${council} `)).map(([, one]) => one);
  const copied = await copy.findOperations(sent.map(({ id }) => id));
  for (const { name, id } of sent.filter((_, index) => copied[index])) if ((await kept(name))?.id === id) await forget(name);
  return sent.filter((_, index) => !copied[index]);
}
