// Compare a proof with the seals that its reader typed (docs/protocol.md, 10.2), and spell the codes of epochs.
import { join } from "../base/codec.js";
import { unhex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { insist } from "./proof_signatures.js";

const ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";

function spell(digest, length) {
  const bits = Array.from(digest, (byte) => byte.toString(2).padStart(8, "0")).join("");
  return bits.match(/.{5}/g).slice(0, length).map((five) => ALPHABET[parseInt(five, 2)]).join("");
}

export const computeSeal = async ({ council, tellers }) => spell(await hash(join(new TextEncoder().encode("folkmoot seal 1\n"), council, tellers)), 20);

// Return the code by which neighbours compare an epoch. A server can vary both of two histories until their codes are
// equal, so it takes 160 bits to make that cost 2^80 attempts.
export const formatEpochCode = ({ number, digest }) => `${number}: ${spell(unhex(digest), 32).match(/.{4}/g).join(" ")}`;

// Return whether any seal was typed. Throw `Invalid` unless each of the ballots' records then has one of them.
// typed: a text in which case, spaces and punctuation are ignored.
export async function checkSeals(records, typed) {
  if (!typed.trim()) return false;
  const letters = typed.normalize("NFKC").toLowerCase().replace(/[^\p{L}\p{N}]/gu, "").replace(/o/g, "0").replace(/[il]/g, "1");
  insist(letters && letters.length % 20 === 0 && [...letters].every((letter) => ALPHABET.includes(letter)), "mistyped");
  const seals = letters.match(/.{20}/g);
  for (const record of records) insist(seals.includes(await computeSeal(record)), "foreign");
  return true;
}
