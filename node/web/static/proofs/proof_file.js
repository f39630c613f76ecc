// Find out which kind of proof a file is, and check it.
import { decode, join } from "../base/codec.js";
import { hex, operationText, personText, unhex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { checkAssembly, checkCertificate, isAdopted } from "./proof_certificate.js";
import { listUnchosen, winsOnlyByChosenWeights } from "./proof_elections.js";
import { isTickedElection } from "./ticked_elections.js";
import { checkSeals } from "./proof_seal.js";
import { Invalid, insist, readText } from "./proof_signatures.js";
import { checkTrace } from "./proof_trace.js";

export const MAX_BYTES = 64 * 1024 * 1024;
const BASE_POINT = unhex(`58${"66".repeat(31)}`);  // not of small order, so that it reaches the browser's own check
const CBOR_MAP = 5;  // the major type with which all proofs begin
const ENCODING_BY_MARK = { fffe: "utf-16le", feff: "utf-16be" };  // Windows PowerShell saves a command's output as UTF-16.
const decodeText = (bytes) => new TextDecoder(ENCODING_BY_MARK[hex(bytes.subarray(0, 2))]).decode(bytes);
const compact = (text) => text?.replace(/[\s\p{Cc}]/gu, "") ?? null;
const TOO_FEW_COMMUNES = "Rejected: too few communes agreed.";
const READABLE_FIELDS = [
  "council", "ballot", "title", "text", "question", "terms", "deadline", "weights", "hidden", "drawn", "committee", "remit", "epoch", "people", "voted",
  "outcome", "words", "figures", "equal", "classes", "explanation", "ties", "elected", "round", "tellers", "needed", "record", "casts",
];

// Return a value as JSON, in a form that does not depend on the order of its keys.
const formatJson = (value) => JSON.stringify(value, (_, part) => {
  if (typeof part === "bigint") return Number(part);
  if (part === null || typeof part !== "object" || Array.isArray(part)) return part;
  return Object.fromEntries(Object.keys(part).sort().map((key) => [key, part[key]]));
});

// Return the voter, revision, choice and owner of each vote in a valid certificate, as its readable part has to list them.
function listCasts({ casts, roll }) {
  if (!casts) return null;
  const people = new Map(roll.flatMap(([, person, , devices]) => devices.map((device) => [hex(device), personText(person)])));
  const members = new Map(roll.map(([member, person]) => [hex(member), personText(person)]));
  return casts.map((envelope) => {
    const [, , author, , , , , body] = decode(decode(envelope)[0]);
    return { voter: people.get(hex(author)) ?? null, revision: body.revision, choice: body.choice ?? null, owner: members.get(hex(body.for ?? [])) };
  });
}

// Return pairs of what the readable part of a JSON certificate says, and what its signed part proves. Sentences that
// explain the count are not among them.
function listClaims(reads, vote) {
  const { record, opening, file } = vote, { question, deadline, text } = opening.body, options = question.options ?? [];
  // Only files of earlier versions name the option for no one as the winner of an election by ticks.
  const isNoOne = (option) => isTickedElection(opening.body) && option === options.length - 1 && !reads.elected.length;
  const elected = options.length ? (record.result?.elected ?? []).filter((option) => !isNoOne(option)).map((option) => options[option]) : [];
  const signers = file.signatures.map(([key]) => hex(key)), answers = record.result?.rounds?.[0]?.answers;
  const claims = [
    [[reads.council, reads.ballot, reads.record], [operationText(record.council), operationText(record.ballot), hex(vote.digest)]],
    [[reads.title, reads.text].map(compact), [vote.title, readText(opening, text)].map(compact)],
    [Object.keys(reads).sort(), [...READABLE_FIELDS, ...(opening.body.secret ? ["secret", "votes"] : [])].sort()],
    [reads.question, { options, seats: 1, settings: {}, ...question }],
    [[reads.deadline, reads.drawn], [deadline, question.rule === "sortition/1"]],
    [[reads.outcome, reads.people, reads.voted, reads.elected], [record.outcome, record.people, record.voted, elected]],
    [reads.tellers.map(({ key, signed }) => [key, signed]), vote.tellers.map((key) => [personText(key), signers.includes(hex(key))])],
    [[reads.epoch, reads.round, reads.needed, reads.hidden], [record.epoch, file.round, vote.profile.quorum, Boolean(opening.body.hidden)]],
    [[reads.committee, reads.remit], record.committee ?? [null, null]],
    [[Boolean(reads.secret), reads.votes?.length ?? 0], [Boolean(opening.body.secret), file.votes?.length ?? 0]],
    [reads.casts?.map(({ voter, revision, choice, owner }) => ({ voter, revision, choice, owner })) ?? null, listCasts(file)],
  ];
  // Otherwise, the sentence about an endorsement only describes the votes by weight, as in files of earlier versions.
  if (reads.words === TOO_FEW_COMMUNES) claims.push([true, Boolean(opening.body.endorses && record.result?.elected.length && !isAdopted(vote))]);
  else if (!winsOnlyByChosenWeights(vote)) claims.push([reads.words.startsWith("Adopted"), Boolean(answers && (opening.body.endorses ? record.result.elected.length : isAdopted(vote)))]);
  if (answers) {
    const totals = Object.fromEntries(answers);
    claims.push([reads.figures.split(",")[0], `${totals.yes ?? totals.agree}-${totals.no ?? totals.disagree}`]);
  }
  if (/^(Chosen|Drawn|Elected): /.test(reads.words)) claims.push([reads.words.replace(/^\w+: /, ""), `${elected.join(", ")}.`]);
  if (reads.words.startsWith("No one chose ")) claims.push([reads.words, `No one chose ${listUnchosen(vote).join(", ")}. The result is still: ${elected.join(", ")}.`]);
  if (reads.words === "No one is elected.") claims.push([elected, []]);
  return claims;
}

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
  insist(listClaims(reads, vote).every(([claimed, proven]) => formatJson(claimed) === formatJson(proven)), "edited");
  return { votes: [vote], isReadable: true };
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
