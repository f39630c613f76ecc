// The keys to which hidden and secret votes are sealed, from signed records (docs/protocol.md, 10.1 and 17.4).
import { compare, decode, join } from "../base/codec.js";
import { followEpoch, readEnvelope, readFounding } from "../proofs/copy_epochs.js";
import { openReader } from "../copy/copy_reader.js";
import { postForBytes } from "../copy/byte_requests.js";
import { findEnclosed } from "../base/enclosure.js";
import { hex, parseOperation, personText } from "../base/ids.js";
import { digestOf, getProfile } from "../proofs/proof_signatures.js";
import { insistMatches } from "../base/mismatch.js";

// Return `{epochs, rolls}` from the epoch with the number `first` on.
async function fetchEpochs(council, first) {
  const bytes = findEnclosed("epochs"), enclosed = bytes && decode(bytes);
  if (enclosed?.epochs[first - enclosed.first]) return { ...enclosed, epochs: enclosed.epochs.slice(first - enclosed.first) };
  return decode(await postForBytes(`/c/${council}/copy/epochs`, { first }));
}

// Return the epoch with this digest. Those that the copy lacks are fetched and verified, but not stored.
async function findEpoch(council, digest) {
  const copy = openReader(council), id = parseOperation(council);
  let { epoch } = await copy.getState().catch(() => ({}));  // without storage, begin at the founding
  for (let earlier = epoch; earlier; earlier = await copy.findEpoch(earlier.number - 1)) if (earlier.digest === digest) return earlier;
  for (let foundingRoll; ; ) {
    const { epochs, rolls } = await fetchEpochs(council, epoch?.number ? epoch.number + 1 : 0);
    const known = new Map(await Promise.all(rolls.map(async (roll) => [hex(await digestOf(roll)), roll])));
    if (!epoch?.number) epoch = null;
    for (const operation of await Promise.all(epochs.map((bytes) => readEnvelope(bytes, hex(id))))) {
      if (epoch) ({ epoch } = await followEpoch(epoch, operation, epoch.number ? known.get(epoch.roll) : foundingRoll));
      else ({ epoch, roll: foundingRoll } = readFounding(operation, id));
      if (epoch.digest === digest) return epoch;
    }
    insistMatches(epochs.length && epoch.number);
  }
}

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
// script that seals is loaded too, since the connection may be gone at the press.
export async function loadSealing(council, { body }, records) {
  const { profile, tellers } = await findEpoch(council, hex(body.epoch));
  if (!body.secret?.length) return import("./hidden_vote.js").then(() => ({ hidden: true, tellers: tellers.map(({ key }) => personText(key)), secret: null }));
  const [{ addKeys, isProven }, ...published] = await Promise.all([import("./secret_vote.js"), ...body.secret.map((id) => records.find(id))]), { quorum } = getProfile(profile);
  insistMatches(published.every(({ kind, author }) => kind === "teller.key" && tellers.some(({ key }) => hex(key) === author)));
  insistMatches(published.length >= quorum && new Set(published.map(({ author }) => author)).size === published.length);
  for (const one of published) insistMatches(await isProven(one.body, join(parseOperation(council), one.key)));
  const keys = published.sort((a, b) => compare(a.key, b.key)).map((operation) => operation.body.key);
  return { hidden: false, secret: { keys: listQuorums(keys, quorum).map(addKeys).map(hex), ...getChoiceFormat(body.question) } };
}
