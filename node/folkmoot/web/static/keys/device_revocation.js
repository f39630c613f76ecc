// Revoke one of a member's devices with her person key.
import { hex, parseOperation, parsePerson, personText, unhex } from "../base/ids.js";
import { answer, call, say as sayAs, sayAll } from "../sending/submit_operation.js";
import { ending } from "./proofs.js";

const findMemberships = async (person) => call("/who", { key: personText(person.publicKey), ...(await answer(person)) });

// Revoke a lost phone in every council that lists it. Groups come first, because
// a phone that has removed itself from the council can no longer sign in them.
// Throw "wrong" if the person key is someone else's.
// withNodes: whether its personal nodes are revoked too. A device that revokes itself cannot do that.
// path: of the council whose pages keep the revocation for another member's phone, wherever this one cannot sign.
export async function revokeEverywhere(device, person, lost, withNodes = false, path = "") {
  const memberships = await findMemberships(person);
  const hers = memberships.flatMap(({ devices }) => devices.map((one) => one.device));
  // After a lost response, the right words list only this phone.
  if (!hers.includes(lost) && !hers.includes(personText(device.publicKey))) throw new Error("wrong");
  for (const { council, membership, devices } of memberships.sort((a, b) => b.is_group - a.is_group)) {
    const isListed = (key) => devices.some((one) => one.device === key);
    if (!isListed(lost)) continue;
    const [councilId, membershipId, lostKey] = [parseOperation(council), parseOperation(membership), parsePerson(lost)];
    const grant = await ending(person, councilId, membershipId, lostKey);
    if (!isListed(personText(device.publicKey))) {
      await call(`${path}/lost`, { council, device: lost, grant: hex(grant) });
      continue;
    }
    const revocation = { membership: membershipId, device: lostKey, grant };
    const nodes = withNodes ? devices.find((one) => one.device === lost).nodes : [];
    const unlistings = nodes.map((node) => ["node.revoke", { node: unhex(node) }]);
    if (nodes.length) await sayAll(device, council, [["device.revoke", revocation], ...unlistings]);
    else await sayAs(device, council, "device.revoke", revocation);
  }
}
