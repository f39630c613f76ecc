// Keys for printed letters. A member without a phone gets a letter with a 16-digit code, with which the chair of an
// assembly can record that member's proxy in their absence.
//
// Only the person key can enrol such a key, and it is only available when a helper sets the member up. This phone
// therefore prepares several letters then. A code is a full device key, so it is locked with the member's PIN, enrolled
// only when it is shown, and revoked after its assembly.
//
// A stored letter has:
// iv, sealed: its code and its enrolment, encrypted.
// lockedBy: the member's key on this phone whose lock opens them.
// revocation: the body of its `device.revoke`, which needs no PIN.
// of: the assembly for which it was shown, or "".
// Earlier releases stored {digits, enrolment, end, of} unencrypted.
import { forget, keep } from "../base/browser_storage.js";
import { helped, keyFor } from "./helped_voters.js";
import { keyOf } from "../base/key.js";
import { hex, operationText } from "../base/ids.js";
import { open } from "./pin_lock.js";
import { seal, unseal } from "../base/sealing.js";
import { listed } from "../base/shared_computer.js";
import { ending, proofs } from "./proofs.js";
import { call, say, sayAll } from "../sending/submit_operation.js";

const PREFIX = "letter ", LETTERS = 4, ROUNDS = 100000;

// Derive the key for a code. Its public key is in the log, so the code is long and the derivation is slow.
export async function keyOfCode(digits, membership) {
  const material = await crypto.subtle.importKey("raw", new TextEncoder().encode(digits), "PBKDF2", false, ["deriveBits"]);
  return keyOf(new Uint8Array(await crypto.subtle.deriveBits({ name: "PBKDF2", hash: "SHA-256", salt: membership, iterations: ROUNDS }, material, 256)));
}

function newDigits() {
  const digits = [];
  while (digits.length < 16) digits.push(...[...crypto.getRandomValues(new Uint8Array(16))].filter((byte) => byte < 250).map((byte) => byte % 10));
  return digits.slice(0, 16).join("");
}

export const lettersOf = (voter) => listed(`${PREFIX}${voter} `);
const isSpare = ({ sealed, of }) => sealed && !of;
const revocationOf = ({ revocation, enrolment, end }) => revocation ?? { membership: enrolment.membership, device: enrolment.device, grant: end };

// Fill up a member's spare letters. The last argument is their unlocked key on this phone.
export async function prepareLetters(person, council, membership, { lock, publicKey: lockedBy }) {
  const voter = operationText(membership);
  for (let count = (await lettersOf(voter)).filter(isSpare).length; count < LETTERS; count += 1) {
    const digits = newDigits(), key = await keyOfCode(digits, membership), device = key.publicKey;
    const enrolment = { membership, device, ...(await proofs(person, key, membership)) };
    const revocation = { membership, device, grant: await ending(person, council, membership, device) };
    await keep(`${PREFIX}${voter} ${hex(device)}`, { ...(await seal(lock, { digits, enrolment })), lockedBy, revocation, of: "" });
  }
}

// Revoke stored keys, and then delete them. A key that is not enrolled is revoked too, so that no copy of it can be.
// `say` would report that as an error, since it changes no list of devices.
export async function revokeKeys({ council, device }, keys) {
  if (keys.length) await sayAll(device, council, keys.map((key) => ["device.revoke", revocationOf(key)]));
  for (const { name } of keys) await forget(name);
}

const fetchStatus = (path, voters) => call(`${path}/letter-keys`, { voters });

// Revoke the letters whose assembly is over, the unused ones that have no lock, and all those of someone who has
// revoked their key on this phone.
export async function revokeStaleLetters(context) {
  const keys = await helped(context.council), voters = [...new Set(keys.map(({ membership }) => membership).filter(Boolean))];
  // Read these first: another window may add a letter for a key or an assembly that the response does not have yet.
  const letters = (await Promise.all(voters.map(lettersOf))).flat();
  if (!letters.length) return;
  const { devices, assemblies } = await fetchStatus(context.path, voters);
  await revokeKeys(context, letters.filter((letter) => {
    const enrolled = devices[operationText(revocationOf(letter).membership)];
    if (!enrolled) return false;  // a revocation is ignored until its person is admitted
    const locks = letter.sealed ? [letter.lockedBy] : keys.map(({ publicKey }) => publicKey);
    const isHelped = locks.some((key) => enrolled.includes(hex(key)));
    return !isHelped || !(isSpare(letter) || assemblies.includes(letter.of));
  }));
}

// Return a member's letter for an assembly, or else a spare one, or undefined.
export async function findLetter(voter, assembly) {
  const letters = await lettersOf(voter);
  return letters.find(({ of }) => of === assembly) ?? letters.find(isSpare);
}

// Return a member's code for an assembly, the same each time, after enrolling its key. Throw "figures" if the PIN is
// wrong, and "spent" if no letter is left.
export async function unlockCode(context, voter, assembly, pin) {
  const { path, council, device } = context, key = await keyFor(council, voter), { lock } = await open(key.name, pin);
  await revokeStaleLetters(context);
  const letter = await findLetter(voter, assembly);
  if (!letter) throw new Error("spent");
  const { digits, enrolment } = letter.sealed ? await unseal(lock, letter) : letter;
  // Store the assembly first, so that the key is revoked after it even if the response is lost.
  await keep(letter.name, { ...(await seal(lock, { digits, enrolment })), lockedBy: key.publicKey, revocation: revocationOf(letter), of: assembly });
  const { devices } = await fetchStatus(path, [voter]);
  if (!devices[voter]?.includes(hex(enrolment.device))) await say(device, council, "device.enrol", enrolment);
  return digits;
}
