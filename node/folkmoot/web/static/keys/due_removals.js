// @ts-check
// Remove a member's old nodes after new keys, and devices that their owners have reported as lost (node/folkmoot/web/auth/due_removals.py).
import { forget, keep, kept } from "../base/browser_storage.js";
import { hex, unhex } from "../base/ids.js";
import { call, sayAll } from "../sending/submit_operation.js";

/** @typedef {Parameters<typeof sayAll>[0]} Device */

/** @type {(council: string, device: Device) => string} */
const nameChoice = (council, device) => `removes nodes ${council} ${hex(device.publicKey)}`;

// The choice has to outlast the page, since the others may confirm the keys days later.
/** @type {(council: string, device: Device, isKept: boolean) => Promise<unknown>} */
export const noteOldNodes = (council, device, isKept) => (isKept ? forget(nameChoice(council, device)) : keep(nameChoice(council, device), true));

/** @param {{path: string, council: string, device: Device}} context */
export async function signDueRemovals({ path, council, device }) {
  // Nothing proves that the hall's list of nodes is true, so only a phone that has asked for new keys follows it.
  const removesNodes = await kept(nameChoice(council, device));
  if (!removesNodes && !("removals" in document.body.dataset)) return;
  // A stored page may be days old, so the hall is asked again.
  /** @type {{nodes: string[], devices: string[][]}} */
  const due = await call(`${path}/removals`, {});
  const nodes = removesNodes ? due.nodes : [];
  if (removesNodes && !nodes.length) await forget(nameChoice(council, device));
  /** @type {Parameters<typeof sayAll>[2]} */
  const drafts = [];
  for (const node of nodes) drafts.push(["node.revoke", { node: unhex(node) }]);
  for (const [membership, lost, grant] of due.devices) drafts.push(["device.revoke", { membership: unhex(membership), device: unhex(lost), grant: unhex(grant) }]);
  if (drafts.length) await sayAll(device, council, drafts);
  delete document.body.dataset.removals;
}
