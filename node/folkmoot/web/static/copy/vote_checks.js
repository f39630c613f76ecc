// Check a result and this phone's own vote against its copy of the log (council_copy.js). Only the tellers' signatures
// can cause an alarm. Whatever is merely missing or unreadable leaves a result unchecked, and if this phone has voted,
// its owner gets a notice that accuses no one.
import { compare, decode, encode, join } from "../base/codec.js";
import { CopyChange } from "./copy_change.js";
import { hasQuorum, isId, listValidSigners } from "../proofs/copy_epochs.js";
import { hex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { checkCertificate } from "../proofs/proof_certificate.js";
import { meets, readTotals } from "../proofs/proof_results.js";
import { digestOf, isSame, readOperation, readPart } from "../proofs/proof_signatures.js";
import { findTitle, withShownOptions } from "../words/operation_words.js";
import { describeChoice, describeResult } from "../words/result_words.js";

const FINAL_OUTCOMES = ["decided", "no quorum", "lapsed"];
const PATIENCE_MS = 600000;  // for a certificate, which a busy server may fail to send
const OVERDUE_MS = 86400000, EXTENSION_MS = 7 * 86400000;
const OVERTIME_MS = 3 * 86400000;  // for which a sole teller can keep a vote open under the default charter, which a copy lacks
const MAX_OLD_CERTIFICATES = 5;  // a new copy may have years of this phone's votes
const UNCHECKED = { alarm: null, isChecked: false, isAddedUp: false, own: null };
const SEEN = /^#seen=(\d{1,10})\.([0-9a-f]{32})/, SEEN_DIGITS = 32;

// Any member can sign an operation of any shape. Return null for those that cannot be read.
const orNull = (read) => Promise.resolve().then(read).catch(() => null);

// Return whether one cast of a member counts instead of another, or is the same (docs/protocol.md, 10.2).
const ranksAsHigh = (a, b) => (a.body.revision !== b.body.revision ? a.body.revision > b.body.revision : a.time !== b.time ? a.time > b.time : a.id <= b.id);
const withHexIds = (operation) => ({ ...operation, id: hex(operation.id), author: hex(operation.author), deps: operation.deps.map(hex) });

// What a copy says about one ballot, for the owner of one key. Ids and keys are in hexadecimal.
class BallotRecords {
  static async load(copy, ballot, device, sent) {
    const [index = [], isAbsorbed] = await copy.store.get([`ballot ${ballot}`, `absorbed ${ballot}`]);
    const operations = await copy.findOperations(index.filter(([, voter = device]) => voter === device).map(([id]) => id));
    const own = [...operations.filter(({ kind }) => kind === "ballot.cast"), ...(sent ? [{ id: sent.id, time: sent.time, body: { revision: sent.revision } }] : [])];
    return Object.assign(new BallotRecords(), { copy, ballot, device, operations, own, sent, isAbsorbed, state: await copy.getState() });
  }

  list(kind, authors = null) {
    return this.operations.filter((operation) => operation.kind === kind && (!authors || authors.includes(operation.author)));
  }

  // Return a result if the tellers of its epoch in the copy signed it for this ballot, and otherwise null.
  async readResult(data, signatures) {
    const record = decode(data), epoch = await this.copy.findEpoch(record.epoch);
    if (hex(record.ballot) !== this.ballot || hex(record.epoch_digest) !== epoch?.digest || !FINAL_OUTCOMES.includes(record.outcome)) return null;
    return hasQuorum(epoch, await listValidSigners(data, signatures, "decision")) ? { record, epoch, digest: hex(await hash(data)) } : null;
  }

  async listResults() {
    const read = (operation) => orNull(() => this.readResult(readPart(operation, operation.body.record), decode(readPart(operation, operation.body.signatures))));
    return (await Promise.all(this.list("teller.certify").map(read))).filter(Boolean);
  }

  // Return the highest of this key's casts that one of these tellers has confirmed, as {cast, receipt}, or null.
  async findConfirmed(tellers) {
    let best = null;
    for (const receipt of this.list("teller.seen", tellers.map(({ key }) => hex(key)))) {
      const ids = await orNull(() => decode(readPart(receipt, receipt.body.casts)).map(hex));
      for (const cast of this.own) if (ids?.includes(cast.id) && (!best || !ranksAsHigh(best.cast, cast))) best = { cast, receipt };
    }
    return best;
  }

  // The last vote that this phone sent, whatever its rank. With full storage, a later one may not have been recorded.
  get latest() {
    if (this.sent && !this.own.some(({ deps }) => deps?.includes(this.sent.id))) return this.own.at(-1);
    return this.own.reduce((best, cast) => (best && ranksAsHigh(best, cast) ? best : cast), null);
  }

  // The row of this key's owner on the latest roll, or undefined.
  get row() {
    return this.state.roll.find(([, , , devices]) => devices.some((key) => hex(key) === this.device));
  }

  // Return the membership that a signed epoch gave each of these keys, or undefined.
  findOwners(keys) {
    return this.copy.store.get(keys.map((key) => `device ${key}`));
  }

  // Return those of these casts that this key's owner signed, with any of their keys.
  async selectOwn(casts) {
    const owners = await this.findOwners([this.device, ...casts.map(({ author }) => author)]);
    return casts.filter(({ kind }, index) => kind === "ballot.cast" && owners[index + 1] === owners[0]);
  }

  async findClose({ record, epoch }, file) {
    const fromFile = await orNull(async () => withHexIds(await readOperation(file.closes[0], "teller.close")));
    for (const close of [...this.list("teller.close"), ...(fromFile ? [fromFile] : [])]) {
      if (close.author === hex(epoch.tellers[0].key) && isSame(await digestOf([await hash(close.header)]), record.value)) return close;
    }
    return null;
  }

  // Return the casts that a close lists, or null if the copy lacks some. In a hidden ballot, they need an opening.
  async listCasts(close) {
    const part = decode(readPart(close, close.body.casts)), casts = await this.copy.findOperations((Array.isArray(part[0]) ? part[0] : part).map(hex));
    if (!casts.every(Boolean)) return null;
    const openings = (close.body.openings ?? null) === null ? [] : decode(readPart(close, close.body.openings)), opened = new Map();
    for (const [id, salt, choice] of openings) opened.set(hex(id), await hash(join(salt, encode(choice))));
    return casts.filter(({ id, body }) => !isId(body.commitment) || (opened.has(id) && !compare(opened.get(id), body.commitment)));
  }

  // Return the members who have asked to withdraw the ballot, which ends it with an empty list.
  async listWithdrawers() {
    return new Set((await this.findOwners(this.list("ballot.withdraw").map(({ author }) => author))).filter(Boolean));
  }

  // Return whether withdrawals explain to this key's owner why the ballot has no votes.
  async isWithdrawn(tellers) {
    const withdrawers = await this.listWithdrawers();
    // More than half of today's members can withdraw a ballot, whomever it asked.
    const isMajority = 2 * withdrawers.size > this.state.roll.length;
    return withdrawers.size > 0 && (isMajority || withdrawers.has(hex(this.row?.[0] ?? [])) || !(await this.findConfirmed(tellers)));
  }

  // Return by how many ms the result is late, which is negative before the deadline. Null if this phone expects none.
  // Phones' clocks can be years off, so only the time since the vote is taken from `now`.
  async findDelay(now) {
    const { sent, state: { epoch } } = this, [opening] = await this.copy.findOperations([this.ballot]);
    if (!sent?.since || !opening || (await this.hasResult()) || (await this.isWithdrawn(epoch.tellers))) return null;
    const delay = Number(sent.time) + now - sent.since - Number(opening.body.deadline);
    if (delay < 0) return delay;
    // A ballot gets no result once its tellers have been replaced.
    const asked = (await this.copy.store.list("epoch ")).find(({ digest }) => digest === hex(opening.body.epoch));
    return isSame(asked?.tellers, epoch.tellers) ? delay : null;
  }

  // Whether the tellers have only asked for more time so far.
  get isExtended() {
    const closes = this.list("teller.close");
    return closes.length > 0 && closes.every(({ body }) => body.attended === false);
  }

  async hasResult() {
    return Boolean(this.isAbsorbed) || (await this.listResults()).length > 0;
  }

  // Return a signed result as result_words.js needs it, or null if neither the copy nor the proof has its opening.
  async readVote({ record, digest, epoch }, proof) {
    const [opening = proof?.opening] = await this.copy.findOperations([this.ballot]), [namedBy] = await this.copy.store.get([`result ${digest}`]);
    if (!opening) return null;
    const [naming] = namedBy === undefined ? [] : await this.copy.findOperations([(await this.copy.findEpoch(namedBy)).operation]);
    const effect = naming && decode(readPart(naming, naming.body.record)).effects.findLast((one) => isId(one.record) && hex(one.record) === digest);
    const isWithdrawn = !record.result && !record.voted && (await this.isWithdrawn(epoch.tellers));
    return { record, effect, isWithdrawn, opening: await withShownOptions(opening, this.copy), title: (await findTitle(this.copy, this.ballot)) ?? proof?.title ?? null };
  }

  async includes(casts, cast) {
    return (await this.selectOwn(casts)).some((other) => ranksAsHigh(other, cast));
  }

  // Return whether an operation has another in its past, as far as the copy shows.
  async buildsOn({ deps }, earlier) {
    const visited = new Set();
    for (let ids = deps; ids.length; ) {
      if (ids.includes(earlier.id)) return true;
      for (const id of ids) visited.add(id);
      const later = (await this.copy.findOperations(ids)).filter((operation) => operation?.depth > earlier.depth);
      ids = [...new Set(later.flatMap((operation) => operation.deps))].filter((id) => !visited.has(id));
    }
    return false;
  }

  // Return `dropped` if the only teller confirmed this key's vote and then left it out of a result, and otherwise null.
  // Return `lost` instead if an honest teller may have done so: its list does not build on that receipt, as after a
  // restore from a backup, or someone has reported this phone as lost.
  // counted: the casts that count, if the certificate has shown that.
  async findOmission(result, file, counted) {
    const confirmed = result.epoch.tellers.length === 1 && this.row && (await this.findConfirmed(result.epoch.tellers));
    const close = confirmed && result.record.outcome !== "lapsed" && (await this.findClose(result, file));
    const casts = close && (counted ?? (await orNull(() => this.listCasts(close))));
    if (!casts || (await this.includes(casts, confirmed.cast))) return null;
    if (!casts.length && (!this.state.isComplete || (await this.listWithdrawers()).size)) return null;
    const [isReported] = await this.copy.store.get([`revocation ${this.device}`]);
    return !isReported && (await this.buildsOn(close, confirmed.receipt)) ? "dropped" : "lost";
  }

  // Return what became of the owner's vote, given the casts that count.
  async describeOwn(counted, { tellers }) {
    if (!counted.length && (await this.isWithdrawn(tellers))) return null;
    const [cast] = this.row ? await this.selectOwn(counted) : [], { latest } = this;
    if (latest && !(cast && (cast.author === this.device && this.sent ? cast.id === latest.id || cast.deps.includes(latest.id) : ranksAsHigh(cast, latest)))) return "uncounted";
    return cast ? (cast.author === this.device ? "counted" : "other") : null;
  }

  // Return what the owner has to be told about their vote in a ballot that has ended without an alarm, or null.
  // verdict: as `judge` returns it.
  async findNotice({ result, file, counted, own, isDoubtful }) {
    const confirmed = this.row && (await this.findConfirmed((result?.epoch ?? this.state.epoch).tellers));
    if (!confirmed && !(this.row && this.sent)) return null;
    if (counted && !isDoubtful && result.record.outcome === "lapsed") return null;  // No one's vote counts.
    const close = result && (await orNull(() => this.findClose(result, file)));
    const casts = counted ?? (close && result.record.outcome !== "lapsed" ? await orNull(() => this.listCasts(close)) : null);
    if (casts?.length === 0 && (await this.isWithdrawn(result.epoch.tellers))) return null;
    if (confirmed && casts && !(await this.includes(casts, confirmed.cast))) return "omitted";
    if (own === "uncounted") return "uncounted";
    if (own === "other") return "replaced";
    if (counted && !isDoubtful) return null;
    return confirmed ? (casts && !file ? "listed" : "unproven") : "unknown";
  }
}

// Return whether the outcome is impossible for this number of voters (docs/protocol.md, 10.2 and 17.2).
export function contradictsTurnout({ file: { charter, tellers }, record: { outcome, voted, people }, opening: { body }, item, proxies }) {
  if (body.endorses || body.question.rule === "sortition/1") return false;
  const version = Math.max(0, ...charter.rules.map((name) => Number(/^folkmoot\/(\d+)$/.exec(name)?.[1] ?? 0)));
  const canSoleTellerLapse = version < 5 || (version >= 9 && Boolean(item));
  if (outcome === "lapsed") return tellers.length === 1 && !canSoleTellerLapse;
  // A secret vote needs three signers, and those who only voted for others are not counted here.
  if (item?.needed.shares || (body.secret && proxies && voted - proxies < 3)) return false;
  const isEnough = (item ? voted >= item.needed.people : meets(charter.ballots.quorum, voted, people)) && (!body.secret || voted >= 3);
  return isEnough !== (outcome === "decided");
}

// Return the fields of `checkResult` without `notice`, and what was found on the way:
//   result, file, counted   the signed result, the decoded certificate, and the casts that count according to it
//   isDoubtful              whether an epoch names a result whose certificate does not fit the copy
async function judge(records, certificate) {
  const file = certificate && (await orNull(() => decode(certificate))), results = await records.listResults();
  const signed = file && (await orNull(() => records.readResult(file.record, file))), result = signed ?? results[0];
  if (!result) return {};
  if (results.some(({ digest }) => digest !== result.digest)) return { alarm: "two" };
  const proof = signed && (await checkCertificate(certificate).catch((error) => ({ isMiscounted: error.message === "miscounted" })));
  const counted = proof?.counted?.map(withHexIds);
  const alarm = await records.findOmission(result, file, counted);
  if (alarm || proof?.isMiscounted || (counted && contradictsTurnout(proof))) return { alarm: alarm ?? "miscounted" };
  const vote = await records.readVote(result, proof), words = vote && { title: vote.title, outcome: describeResult(vote) };
  if (!counted) return { ...words, result, file: signed && file };
  // A certificate alone does not show that its roll and charter are the council's, nor that keys which are not on that
  // roll belong to members.
  const [namedBy] = await records.copy.store.get([`result ${result.digest}`]), owners = await records.findOwners(counted.map(({ author }) => author));
  const isCouncils = ["roll", "charter"].every((name) => hex(result.record[name]) === (result.epoch[name] ?? hex(result.record[name])));
  const isChecked = namedBy !== undefined && isCouncils && owners.every(Boolean) && new Set(owners).size >= counted.length - proof.proxies;
  const isAddedUp = isChecked && Boolean(proof.isAddedUp), isDoubtful = !isChecked && (namedBy !== undefined || !isCouncils);
  const own = result.record.outcome === "lapsed" ? null : await records.describeOwn(counted, result.epoch);
  const choice = proof.choices?.[counted.indexOf((await records.selectOwn(counted))[0])];
  const answer = own === "counted" && choice !== undefined ? describeChoice(vote, choice) : null;
  return { ...words, answer, isChecked, isAddedUp, totals: isAddedUp ? readTotals(result.record) : null, own, result, file, counted, isDoubtful };
}

// Check the result of a ballot. Return:
//   alarm       null, or `dropped`, `lost`, `two` (the tellers signed two results), or `miscounted` (they signed a result
//               that its votes contradict)
//   notice      only without an alarm, and about a vote of this phone. All of these can happen with an honest server:
//                 `omitted`    it was confirmed, and is not in the result
//                 `uncounted`  it was not confirmed, and is not in the result
//                 `replaced`   a vote with another key of this member counts instead
//                 `unproven`   it was confirmed, and nothing shows that it counts
//                 `listed`     it is in the teller's list, but there is no certificate
//                 `unknown`    it was not confirmed, and nothing shows whether it counts
//   isChecked   whether the certificate is valid, and is named by an epoch in the copy
//   isAddedUp   whether the votes were also added up again; then `totals` has those of a question
//   own         `counted`, `uncounted`, `other` (signed with another key of this member), or null
//   title, outcome, answer   the signed question, the result, and this phone's counted vote unless it is secret, in words
// ballot, device: in hexadecimal. device is this phone's public key.
// certificate: the bytes of the proof. Without it, only the copy is searched.
// shown: whether the page shows a result.
// sent: {id, revision, time} of the last vote that this phone sent, which a dishonest server would keep out of the copy.
export async function checkResult(copy, ballot, device, { certificate = null, shown = null, sent = null } = {}) {
  const records = await BallotRecords.load(copy, ballot, device, sent);
  if (!records.state.epoch) return { ...UNCHECKED, notice: null };
  // A teller can sign a record of any shape, and that must not end the checks.
  const verdict = (await orNull(() => judge(records, certificate))) ?? { hasFailed: true };
  const { result, file, counted, isDoubtful, hasFailed, ...found } = verdict, hasEnded = result || hasFailed || records.isAbsorbed || shown;
  return { ...UNCHECKED, ...found, notice: hasEnded && !found.alarm ? await records.findNotice(verdict) : null };
}

export const hasResult = async (copy, ballot) => (await BallotRecords.load(copy, ballot, null, null)).hasResult();

// Return whether the copy has a teller's receipt for this phone's last vote, or null if it knows of no vote.
export async function isConfirmed(copy, ballot, device, sent = null) {
  const records = await BallotRecords.load(copy, ballot, device, sent), { latest, state } = records;
  return latest && state.epoch ? (await records.findConfirmed(state.epoch.tellers))?.cast.id === latest.id : null;
}

// Check the ballots about which the copy has news, and return [ballot, finding] for each alarm, and then for each notice.
// Those are checked again each time, until they are dismissed. So are results whose certificate is still needed, and
// votes of this phone without a result, which get the notice `overdue` a day after their latest end (a week if extended).
// dismissed: a ballot whose finding the owner has seen.
// loadSent: returns `sent` for a ballot.
// loadCertificate: returns the certificate of a ballot in which this phone has voted, or null. Pass null while the server
// cannot be reached. There are no notices then.
export async function listFindings(copy, device, { dismissed = null, loadSent, loadCertificate, now = Date.now() }) {
  const state = await copy.getState(), alarms = [], notices = [], watched = [], awaited = {}, refused = {};
  let allowance = MAX_OLD_CERTIFICATES;
  for (const ballot of state.watched.filter((other) => other !== dismissed).reverse()) {
    const sent = await loadSent(ballot);
    let { alarm, notice } = await checkResult(copy, ballot, device, { sent });
    if (notice === "listed" && !sent && allowance-- <= 0) continue;
    // A server may keep the end of a vote from this phone's copy.
    const records = sent && (await BallotRecords.load(copy, ballot, device, sent)), delay = records ? await records.findDelay(now) : null;
    const overtime = state.epoch?.tellers.length === 1 ? OVERTIME_MS : 0;
    const isOverdue = delay > overtime + OVERDUE_MS && (delay > overtime + EXTENSION_MS || !records.list("teller.close").length);
    // Such a vote usually just runs longer, and each update would ask again.
    if (!notice && Math.abs(now - state.refused?.[ballot]) < PATIENCE_MS) refused[ballot] = state.refused[ballot];
    const isDue = delay > PATIENCE_MS && !(ballot in refused) && (isOverdue || !records.isExtended);
    const certificate = (notice || isDue) && (await loadCertificate?.(ballot));
    if (isDue && loadCertificate && !certificate) refused[ballot] = now;
    if (certificate) ({ alarm, notice } = await checkResult(copy, ballot, device, { sent, certificate }));
    if (isOverdue) notice ??= "overdue";
    if (alarm || notice || delay !== null) watched.unshift(ballot);
    if (!alarm && !notice) continue;
    if (notice === "listed") awaited[ballot] = state.awaited?.[ballot] ?? (loadCertificate ? now : undefined);
    if (alarm) alarms.push([ballot, alarm]);
    else if (loadCertificate && notice !== "listed") notices.push([ballot, notice]);
    else if (loadCertificate && now - awaited[ballot] >= PATIENCE_MS) notices.push([ballot, "unproven"]);
  }
  const hasNewTimes = JSON.stringify([awaited, refused]) !== JSON.stringify([state.awaited ?? {}, state.refused ?? {}]);
  if (watched.length < state.watched.length || hasNewTimes) await new CopyChange(copy.store, { ...state, watched, awaited, refused }).save();
  return [...alarms, ...notices];
}

// Return the fragment with which a shared link names this epoch. Browsers do not send fragments to the server.
export const formatSeen = ({ number, digest }) => `#seen=${number}.${digest.slice(0, SEEN_DIGITS)}`;

// Compare the epoch that a link names with an updated copy: `same`, `differs`, `ahead`, or null if it names none.
// Links are not signed, so a difference proves nothing.
export async function compareSeen(copy, fragment) {
  const [, number, digest] = SEEN.exec(fragment) ?? [];
  if (!digest) return null;
  const epoch = await copy.findEpoch(Number(number));
  return epoch ? (epoch.digest.startsWith(digest) ? "same" : "differs") : "ahead";
}
