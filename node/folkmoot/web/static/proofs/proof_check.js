// Check that the proof of a result belongs to the vote that a page shows.
import { hex, operationText } from "../base/ids.js";
import { checkCertificate } from "./proof_certificate.js";
import { insist } from "./proof_signatures.js";

const oneLine = (text) => text.split(/\s+/).filter(Boolean).join(" ");

// Return how many tellers have signed, out of how many. Throw an error unless enough of them have signed this result of
// this ballot. data: the file. shown: what the page shows: the ballot's id, the digest of its result, and its title.
export async function checkProof(data, { ballot, record, title }) {
  const vote = await checkCertificate(data);
  insist(hex(vote.digest) === record && operationText(vote.record.ballot) === ballot && oneLine(vote.title) === oneLine(title));
  return { signed: vote.signed, tellers: vote.tellers.length };
}
