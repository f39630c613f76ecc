// Signs operations for Folkmoot councils, with the same files that the hall's pages use.
import { encode } from "./codec.js";
import { envelope as signEnvelope } from "./operation.js";

export { decode, encode, Malformed } from "./codec.js";
export { keyOf, newKey, sign } from "./key.js";
export { hex, operationText, parseOperation, parsePerson, personText, unhex } from "./ids.js";
export { deviceOffer, ending, leaving, possession, proofs } from "./proofs.js";
export { castOf } from "./votes.js";
export { seedOf, wordsOf } from "./recovery_words.js";

export async function envelope(said) {
  encode(said.texts);  // This throws for a lone surrogate, which an attachment would otherwise hold as U+FFFD.
  return signEnvelope(said);
}
