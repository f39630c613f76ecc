// Find out which kind of proof a file is, and check it.
import { decode, join } from "../base/codec.js";
import { hex, unhex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { checkAssembly, checkCertificate } from "./proof_certificate.js";
import { checkSeals } from "./proof_seal.js";
import { Invalid, insist } from "./proof_signatures.js";
import { checkTrace } from "./proof_trace.js";
import { isDescribedBy } from "./readable_part.js";

export const MAX_BYTES = 64 * 1024 * 1024;
const BASE_POINT = unhex(`58${"66".repeat(31)}`);  // not of small order, so that it reaches the browser's own check
const CBOR_MAP = 5;  // the major type with which all proofs begin
const ENCODING_BY_MARK = { fffe: "utf-16le", feff: "utf-16be" };  // Windows PowerShell saves a command's output as UTF-16.
const decodeText = (bytes) => new TextDecoder(ENCODING_BY_MARK[hex(bytes.subarray(0, 2))]).decode(bytes);

// Return the number of keys in all objects of a valid JSON text.
const countKeys = (json) => json.replace(/\\./g, "").replace(/"[^"]*"/g, "").split(":").length - 1;

async function checkReadable(text) {
  insist(text.includes("folkmoot certificate, readable"), "other");
  const parsed = JSON.parse(text);
  const { format, reads, cbor, ...added } = parsed;
  insist(format === "folkmoot certificate, readable");
  // Of a repeated key, a person would read the first value, and `JSON.parse` keeps the last.
  insist(!Object.keys(added).length && countKeys(text) === countKeys(JSON.stringify(parsed)), "edited");
  insist(btoa(atob(cbor)) === cbor);  // `atob` alone would skip spaces, which the command refuses
  const vote = await checkCertificate(Uint8Array.from(atob(cbor), (letter) => letter.charCodeAt(0)));
  insist(isDescribedBy(vote, reads), "edited");
  return { votes: [vote] };
}

async function checkAnyKind(data) {
  const beginning = decodeText(data.subarray(0, 200));
  if (beginning.trimStart().startsWith("{")) return checkReadable(decodeText(data));
  insist(!beginning.startsWith("PK\x03\x04"), "zip");
  insist(data[0] >> 5 === CBOR_MAP, "other");
  const file = decode(data);
  if (file.sort === "folkmoot trace") return checkTrace(file);
  if (file.sort === "folkmoot assembly") return { ...(await checkAssembly(file)), isAssembly: true };
  insist(file.sort === "folkmoot certificate", "other");
  return { votes: [await checkCertificate(data)] };
}

// Return a vote as one without evidence if it is secret and its file lacks the tellers' keys, as earlier versions wrote
// it if nothing was opened. Without them, no check can tell which votes are valid.
function discountKeylessVotes(vote) {
  return vote.opening.body.secret && !vote.file.keys ? { ...vote, hasVotes: false, isWithdrawn: false } : vote;
}

// Throw `Invalid` if this browser cannot verify signatures.
export async function checkBrowser() {
  await verify(BASE_POINT, "operation", new Uint8Array(), join(BASE_POINT, new Uint8Array(32))).catch((cause) => {
    throw new Invalid("old", { cause });
  });
}

// Return what a file proves: `votes`, or the `steps` of a trace. Throw `Invalid` with the reason if it proves nothing.
// seals: what the reader typed as the council's seal. The result has `isSealed` if the file matches that.
export async function checkFile(data, seals = "") {
  await checkBrowser();
  const proof = await checkAnyKind(data).catch((cause) => {
    // A missing field, or one of the wrong type, throws a built-in error such as TypeError.
    throw cause instanceof Invalid ? cause : new Invalid("damaged", { cause });
  });
  if (proof.votes) proof.votes = proof.votes.map(discountKeylessVotes);
  const votes = proof.votes ?? [proof.steps[0].vote];
  return { ...proof, isSealed: await checkSeals(votes.map(({ record }) => record), seals) };
}
