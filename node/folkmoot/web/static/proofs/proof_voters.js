// Work out whose votes a certificate lists, and which of them it leaves in doubt (docs/protocol.md, chapter 12).
// No signature covers `devices` and `back`. Whatever only they assert is refused here, or is a doubt.
// Memberships and devices are in hexadecimal.
import { encode } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { insist, isAscending, isSame, readOperation } from "./proof_signatures.js";

// Return whether a charter's ballots take into account who joins or leaves while they run.
const followsRoll = (charter) => !charter.rules.some((name) => /^folkmoot\/[1-3]$/.test(name));

// Return those whom the ballot asks. withVote: the members who had a vote when it was opened.
// changed: those who joined or left, according to the tellers' lists.
function listAsked({ file, record }, withVote, changed) {
  const voters = file.voters?.map(hex);
  insist(isAscending(file.voters ?? []));
  if (record.committee || !followsRoll(file.charter)) return voters ?? withVote;
  const onRoll = new Set(file.roll.map(([member]) => hex(member)));
  const stayed = withVote.filter((member) => !changed.includes(member));
  const asked = [...stayed, ...changed.filter((member) => !onRoll.has(member))].sort();
  insist(isSame(voters, changed.length ? asked : null));
  return asked;
}

async function checkEnrolment(enrolment, member, person, device) {
  const { body } = await readOperation(enrolment, "device.enrol");
  const message = encode([member, person, device]);
  insist(isSame([body.membership, body.device], [member, device]));
  insist(await verify(person, "enrolment", message, body.grant));
  insist(await verify(device, "possession", message, body.possession));
}

// Return the membership of each device. authors: the devices that signed something listed.
// signers: the members on the roll who may sign. joined: the memberships that began later.
async function readOwners({ roll, devices }, authors, signers, joined) {
  const onRoll = roll.flatMap(([member, , , keys]) => keys.map((device) => [device, member]));
  const pairs = [...onRoll, ...devices].map(([device, member]) => [hex(device), hex(member)]);
  const owners = new Map(pairs);
  insist(owners.size === pairs.length && isAscending(devices.map(([device]) => device)));
  for (const [device, member, enrolment, ...rest] of devices) {
    const isSigner = signers.has(hex(member));
    insist(!rest.length && authors.has(hex(device)) && (isSigner || (enrolment === null && joined.includes(hex(member)))));
    if (enrolment !== null) await checkEnrolment(enrolment, member, roll.find(([id]) => isSame(id, member))[1], device);
  }
  return owners;
}

// Return who is behind the listed operations of a certificate:
// asked, the voters; shares, by member; owners, the membership of each device; later, the memberships of people who
// returned, in order; and personOf, which leads from any membership to the one that the ballot asks.
// changed: the memberships that began or ended during the ballot, according to the tellers' lists.
export async function readVoters(proof, operations, changed) {
  const { file, record } = proof;
  const isFollowing = followsRoll(file.charter);
  const onRoll = file.roll.map(([member]) => hex(member));
  const shares = new Map((file.shares ?? []).map(([member, number]) => [hex(member), number]));
  const asked = listAsked(proof, onRoll.filter((member) => shares.get(member) !== 0), changed);
  insist(isAscending(file.roll.map(([member]) => member)));
  insist(asked.length === record.people, "miscounted");

  const back = (file.back ?? []).map((pair) => pair.map(hex));
  const later = back.map(([member]) => member);
  const isEveryone = isFollowing && !record.committee;
  const signers = new Set(onRoll.filter((member) => isEveryone || asked.includes(member) || shares.get(member) === 0));
  const authors = new Set(operations.map(({ author }) => hex(author)));
  const owners = await readOwners(file, authors, signers, isFollowing ? [...asked, ...later] : []);
  insist(isFollowing || (!back.length && [...authors].every((device) => asked.includes(owners.get(device)))));

  const first = new Map(back);
  const named = [...owners.values(), ...operations.flatMap(({ body }) => [body.to, body.for]).filter(Boolean).map(hex)];
  const members = [...onRoll, ...asked];
  insist(first.size === back.length && !members.some((member) => first.has(member)));
  insist(back.every(([member, original, ...rest]) => !rest.length && named.includes(member) && members.includes(original)));
  return { asked, shares, owners, later, personOf: (member) => first.get(member) ?? member };
}

// Return how much the recount takes on the tellers' word, as the numbers unowned, unasked, ungranted and merged of chapter 12.
// voters: from `readVoters`.
export function countDoubts({ file }, operations, { asked, shares, owners, personOf }) {
  const isAsked = new Set(asked);
  const owned = operations.filter(({ author }) => owners.has(hex(author)));
  const listOf = (wanted) => owned.filter(({ kind }) => kind === wanted).map(({ author, body }) => ({ signer: personOf(owners.get(hex(author))), body }));
  const appointed = new Set(listOf("proxy.give").map(({ signer, body }) => `${signer} ${personOf(hex(body.to ?? []))}`));
  const byProxy = listOf("proxy.cast").map(({ signer, body }) => ({ signer, owner: personOf(hex(body.for)) }));
  const unappointed = byProxy.filter(({ signer, owner }) => !appointed.has(`${owner} ${signer}`));
  const mayHold = (member) => isAsked.has(member) || shares.get(member) === 0;
  const unasked = [
    ...listOf("ballot.cast").filter(({ signer }) => !isAsked.has(signer)),
    ...byProxy.filter(({ signer, owner }) => !isAsked.has(owner) || !mayHold(signer)),
  ];
  const ungranted = new Set(file.devices.filter(([, , enrolment]) => enrolment === null).map(([device]) => hex(device)));
  const signers = [...new Set(owned.map(({ author }) => hex(author)))].filter((device) => !ungranted.has(device)).map((device) => personOf(owners.get(device))).sort();
  return {
    unowned: operations.length - owned.length + unappointed.length,
    unasked: unasked.length,
    ungranted: ungranted.size,
    merged: new Set(signers.filter((person, index) => person === signers[index - 1])).size,
  };
}
