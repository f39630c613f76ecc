// The keys to which hidden and secret votes are sealed, from signed records (docs/protocol.md, 10.1 and 17.4).
import { compare, join } from "../base/codec.js";
import { hex, parseOperation, personText } from "../base/ids.js";
import { getProfile } from "../proofs/proof_signatures.js";
import { insistMatches } from "../base/mismatch.js";
import { listEpochsSince } from "./ballot_epochs.js";
import { insistInTerm } from "./ballot_term.js";

// Return how the choices of a question are encoded, as `{sort, answers, options}`.
function getChoiceFormat({ rule, options = [] }) {
  const sorts = [[/^approval\//, "approvals"], [/^(score|majority-judgement)\//, "grades"], [/^(irv|stv|schulze)\b/, "rankings"], [/^equal-shares/, "budget"], [/^(majority|consent)\b/, "question"]];
  const [, sort] = sorts.find(([pattern]) => pattern.test(rule)) ?? [];
  insistMatches(sort);
  const answers = rule === "consent/1" ? ["agree", "abstain", "disagree", "block"] : ["yes", "no", "abstain"];
  return { sort, answers: sort === "question" ? answers : [], options: options.length };
}

// Return all selections of `size` items, in lexicographic order.
const listQuorums = (items, size) => (size ? items.flatMap((item, index) => listQuorums(items.slice(index + 1), size - 1).map((rest) => [item, ...rest])) : [[]]);

// Return the fields `hidden`, `tellers` and `secret` of a vote's draft (votes.js), without the voter's `context`. The
// script that seals is loaded too, since the connection may be gone at the press. Throw as `insistInTerm` does.
export async function loadSealing(council, opening, records) {
  const { body } = opening;
  const epochs = await listEpochsSince(council, hex(body.epoch));
  await insistInTerm(council, opening, epochs, records);
  const [{ profile, tellers }] = epochs;
  if (!body.secret?.length) return import("./hidden_vote.js").then(() => ({ hidden: true, tellers: tellers.map(({ key }) => personText(key)), secret: null }));
  const [{ addKeys, isProven }, ...published] = await Promise.all([import("./secret_vote.js"), ...body.secret.map((id) => records.find(id))]), { quorum } = getProfile(profile);
  insistMatches(published.every(({ kind, author }) => kind === "teller.key" && tellers.some(({ key }) => hex(key) === author)));
  insistMatches(published.length >= quorum && new Set(published.map(({ author }) => author)).size === published.length);
  for (const one of published) insistMatches(await isProven(one.body, join(parseOperation(council), one.key)));
  const keys = published.sort((a, b) => compare(a.key, b.key)).map((operation) => operation.body.key);
  return { hidden: false, secret: { keys: listQuorums(keys, quorum).map(addKeys).map(hex), ...getChoiceFormat(body.question) } };
}
