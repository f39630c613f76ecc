// This phone remembers which people and devices were removed, because a hall that is restored from a backup loses the
// removals since then. Those that the owner's own signature proves are published again automatically.
import { keep, keepIfSignedIn, kept } from "../base/browser_storage.js";
import { parseOperation, parsePerson, unhex } from "../base/ids.js";
import { call, sayAll } from "../sending/submit_operation.js";
import { fetchUnlessStalled } from "../sending/stalled_requests.js";

// The storage key for a signed departure. It is kept so that restoring a backup does not bring back a member who left.
const leftName = (council) => `left ${council}`;
export const noteLeft = (council, membership, grant) => keep(leftName(council), { membership, grant });

const MAX_REMOVALS = 200;
const identify = ({ kind, membership, device, operation }) => [kind, membership, device, operation].join();

// Return the hall's list, followed by the latest entries that only this phone has, which another restore may need.
function mergeRemovals(listed, stored) {
  const known = new Set(listed.map(identify));
  const others = stored.filter((one) => !known.has(identify(one))).slice(0, MAX_REMOVALS / 2);
  return [...listed.slice(0, MAX_REMOVALS - others.length), ...others];
}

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
  // The number alone does not show a loss, since other removals after a restore can make up for it.
  const { restored } = document.body.dataset, state = `${restored} ${number}`;
  if (restored && stored.all.length && stored.told !== state) {
    const missing = await call(`${path}/out`, stored.all);
    const revoked = ({ membership, device, grant }) => ["device.revoke", { membership: parseOperation(membership), device: parsePerson(device), grant: unhex(grant) }];
    if (missing.length) await sayAll(device, council, missing.map(revoked));
    stored.told = state;
    await keepIfSignedIn(name, stored);
  }
  if (number !== stored.number) {
    const listed = await (await fetchUnlessStalled(`${path}/out`)).json();
    await keepIfSignedIn(name, { ...stored, number, all: mergeRemovals(listed, stored.all) });
  }
  return false;
}
