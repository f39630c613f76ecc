// @ts-check
// After new keys, the new phone removes the nodes that the old ones listed (node/views/queries/members/own_nodes.py).
import { forget, keep, kept } from "../base/browser_storage.js";
import { hex, unhex } from "../base/ids.js";
import { call, sayAll } from "../sending/submit_operation.js";

/** @typedef {Parameters<typeof sayAll>[0]} Device */

/** @type {(council: string, device: Device) => string} */
const nameChoice = (council, device) => `keeps nodes ${council} ${hex(device.publicKey)}`;

// The choice has to outlast the page, since the others may confirm the keys days later.
/** @type {(council: string, device: Device, isKept: boolean) => Promise<unknown>} */
export const noteOldNodes = (council, device, isKept) => (isKept ? keep(nameChoice(council, device), true) : forget(nameChoice(council, device)));

/** @param {{path: string, council: string, device: Device}} context */
export async function removeOldNodes({ path, council, device }) {
  if (!("oldNodes" in document.body.dataset) || (await kept(nameChoice(council, device)))) return;
  // A stored page may be days old, so the hall is asked again.
  /** @type {string[]} */
  const nodes = await call(`${path}/old-nodes`, {});
  if (nodes.length) await sayAll(device, council, nodes.map((node) => ["node.revoke", { node: unhex(node) }]));
  delete document.body.dataset.oldNodes;
}
