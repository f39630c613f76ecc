// Keys for printed letters. A member without a phone gets a letter with a 16-digit code, with which the chair of an
// assembly can record that member's proxy in their absence.
//
// Only the person key can enrol such a key, and it is only available when a helper first sets the member up. This phone
// therefore prepares several letters then, and enrols each key when it prints the letter.
import { forget, keep, kept, names } from "../base/browser_storage.js";
import { keyOf } from "../base/key.js";
import { operationText } from "../base/ids.js";
import { ending, proofs } from "./proofs.js";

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

const nameOf = (membership, index) => `${PREFIX}${operationText(membership)} ${index}`;
export async function prepareLetters(person, council, membership) {
  const { length } = await lettersOf(operationText(membership));  // someone may begin to help the same person again
  for (let index = length; index < LETTERS; index += 1) {
    const digits = newDigits(), device = await keyOfCode(digits, membership);
    const enrolment = { membership, device: device.publicKey, ...(await proofs(person, device, membership)) };
    await keep(nameOf(membership, index), { digits, enrolment, end: await ending(person, council, membership, device.publicKey), of: "" });
  }
}

const lettersOf = async (membership) => {
  const storageKeys = (await names()).filter((name) => name.startsWith(`${PREFIX}${membership} `)).sort();
  return Promise.all(storageKeys.map(async (name) => ({ name, ...(await kept(name)) })));
};
export const codeFor = async (membership, assembly) => (await lettersOf(membership)).find(({ of }) => of === assembly)?.digits;

async function endLetter(say, { name, of, enrolment: { membership, device }, end }) {
  if (of) await say("device.revoke", { membership, device, grant: end });
  await forget(name);
}
export async function endLetters(say, membership) {
  for (const letter of await lettersOf(membership)) await endLetter(say, letter);
}

// Enrol the key of a person's letter for an assembly, and revoke those for assemblies that are over. Return whether the
// person has a code for this one.
export async function useLetter(say, membership, assembly, isOver) {
  const letters = await lettersOf(membership);
  for (const old of letters) if (old.of && old.of !== assembly && isOver(old.of)) await endLetter(say, old);
  if (letters.some(({ of }) => of === assembly)) return true;
  const [next] = letters.filter(({ of }) => !of);
  if (!next) return false;
  const { name, ...letter } = next;
  await say("device.enrol", letter.enrolment);
  await keep(name, { ...letter, of: assembly });
  return true;
}
