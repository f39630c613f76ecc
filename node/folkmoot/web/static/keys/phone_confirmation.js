// @ts-check
// Confirm or doubt another member's new phone. form_actions.js passes these functions on.
import { unhex } from "../base/ids.js";
import { call, sayAll } from "../sending/submit_operation.js";

// Add a neighbour's new phone. It has signed the proofs, and the log accepts them from any member. The same press
// revokes a lost phone.
/** @type {(context: {council: string, device: Parameters<typeof sayAll>[0]}, data: Record<string, string>) => Promise<unknown>} */
export const phone = ({ council, device: signer }, { membership, device, grant, possession, lost }) => {
  const membershipId = unhex(membership);
  /** @type {[string, string][]} */
  const lostDevices = JSON.parse(lost);
  /** @type {Parameters<typeof sayAll>[2]} */
  const revocations = lostDevices.map(([lostDevice, lostGrant]) => ["device.revoke", { membership: membershipId, device: unhex(lostDevice), grant: unhex(lostGrant) }]);
  const enrolled = { membership: membershipId, device: unhex(device), grant: unhex(grant), possession: unhex(possession) };
  return sayAll(signer, council, [...revocations, ["device.enrol", enrolled]]);
};

/** @type {(context: {path: string}, data: Record<string, string>) => Promise<object>} */
export const doubtPhone = ({ path }, { device }) => call(`${path}/phones/doubt`, { device }).then(() => ({}));
