// This phone remembers which people and devices were removed, because a hall that is restored from a backup loses the
// removals since then. Those that the owner's own signature proves are published again automatically.
import { keep, kept } from "../base/browser_storage.js";
import { parseOperation, parsePerson, unhex } from "../base/ids.js";
import { call, sayAll } from "../sending/submit_operation.js";

// The storage key for a signed departure. It is kept so that restoring a backup does not bring back a member who left.
const leftName = (council) => `left ${council}`;
export const noteLeft = (council, membership, grant) => keep(leftName(council), { membership, grant });

// Publish again the departure and the revocations that a restored hall has lost. Return whether the owner had left, and
// has now left again.
// me: the membership of the page's user.
export async function remembered({ path, council, device, say }, me) {
  const left = await kept(leftName(council));
  if (left?.membership === me) {
    await say("member.leave", { grant: left.grant });
    return true;
  }
  const name = `out ${council}`, number = Number(document.body.dataset.out), stored = (await kept(name)) ?? { number: 0, all: [] };
  if (number > stored.number) {
    const removals = await (await fetch(`${path}/out`)).json();
    await keep(name, { number, all: removals });
  } else if (number < stored.number && stored.told !== number) {
    const missing = await call(`${path}/out`, stored.all);
    const revoked = ({ membership, device, grant }) => ["device.revoke", { membership: parseOperation(membership), device: parsePerson(device), grant: unhex(grant) }];
    if (missing.length) await sayAll(device, council, missing.map(revoked));
    await keep(name, { ...stored, told: number });
  }
  return false;
}
