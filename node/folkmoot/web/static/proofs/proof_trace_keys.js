// Follow a council's tellers from its founding through the epochs in a trace (docs/protocol.md, 15.1, and condition 1
// of 15.5). This refuses all that protocol/folkmoot_protocol/light_client/trace_leg.py refuses.
import { compare, decode, encode } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { verify } from "../base/key.js";
import { hash } from "../base/operation.js";
import { between, bytesUpTo, isBoolean, isBytes, isCount, isInteger, isKey, isMap, isSigner, isStrongSignature, isText, listOf, mapOf, mapWith, nullOr, optional, rowOf } from "./proof_shapes.js";
import { checkQuorum, digestOf, getProfile, insist, isAscending, isSame, listSigners, readOperation } from "./proof_signatures.js";

const KIB = 1024;
const MAX_PARTS = 128 * KIB;
const MAX_INLINE = 64 * KIB;
const MAX_PEOPLE = 1e10;

const isHeader = rowOf(between(1, 1), isBytes, isSigner, isCount, listOf(isKey, 64), between(0, 2n ** 63n - 1n), isText, isMap, listOf(rowOf(between(0, 1), isKey, between(0, 16 * KIB * KIB)), 64));
const isEnvelope = rowOf(bytesUpTo(16 * KIB), isStrongSignature, listOf(nullOr(rowOf(isBytes, isBytes))));
const isSignatures = mapOf({ round: between(0, 2 ** 32 - 1), signatures: listOf(rowOf(isSigner, isStrongSignature)) });
const isTellers = listOf(mapWith({ key: isSigner, node: isKey, possession: isStrongSignature }));
const isFounding = mapWith({ nonce: isKey, charter: isMap, person: isSigner, grant: isStrongSignature, node: optional(nullOr(isKey)), addresses: optional(nullOr(listOf(isText))) });
const isRecord = mapOf({ version: between(1, 1), council: isKey, number: between(1, Number.MAX_SAFE_INTEGER), previous: isKey, basis: listOf(isKey), effects: listOf(isMap), roll: isKey, charter: isKey, tellers: isKey });
const isSeat = rowOf(isInteger, isKey, nullOr(between(0, MAX_PEOPLE)), isBoolean, nullOr(isInteger));
const isRoll = listOf(rowOf(isKey, isKey, isCount, listOf(isKey), listOf(rowOf(isKey, listOf(isText))), isBoolean, optional(nullOr(isSeat))));

// Decode a record, a roll or signatures, and refuse it unless it has this shape.
export function decodePart(data, shape) {
  insist(data.length <= MAX_PARTS);
  const value = decode(data);
  insist(shape(value));
  return value;
}

export const decodeSignatures = (data) => decodePart(data, isSignatures);

// Do as `readOperation`, and also check the format of the header, since no teller has vouched for a founding operation.
export async function readTracedOperation(data, ...kinds) {
  const envelope = decode(data);
  insist(isEnvelope(envelope) && isHeader(decode(envelope[0])));
  const operation = await readOperation(data, ...kinds);
  const { council, deps, described, contents } = operation;
  const isFirst = !deps.length;
  const depth = decode(operation.header)[3];
  insist(isAscending(deps) && council.length === (isFirst ? 0 : 32) && (depth === 0) === isFirst);
  const sumSizes = (sort) => described.reduce((sum, [own, , size], index) => sum + (own === sort && contents[index] ? size : 0), 0);
  insist(sumSizes(0) <= MAX_INLINE && sumSizes(1) <= MAX_PARTS);
  return operation;
}

// Return a profile with its tellers as [key, node], ascending. context: what they signed with their keys.
async function readTellers(profile, tellers, context) {
  insist(isText(profile) && isTellers(tellers));
  const pairs = tellers.map(({ key, node }) => [key, node]).sort(([a], [b]) => compare(a, b));
  insist(pairs.length === getProfile(profile).tellers && isAscending(pairs.map(([key]) => key)));
  for (const { key, node, possession } of tellers) insist(await verify(key, "teller", encode([context, key, node]), possession));
  return { profile, pairs };
}

export const keysOf = ({ pairs }) => pairs.map(([key]) => key);

// Return epoch 0, whose only member is the founder.
async function readFirstEpoch({ id, author, deps, body }) {
  insist(!deps.length && isFounding(body));
  insist(await verify(body.person, "enrolment", encode([body.nonce, body.person, author]), body.grant));
  const nodes = body.node ? [[body.node, body.addresses ?? []]] : [];
  const roll = await digestOf([[id, body.person, 0, [author], nodes, false]]);
  return { number: 0, digest: id, effects: [], roll, ...(await readTellers(body.charter.tellers, body.tellers, body.nonce)), isSigned: true };
}

function readRoll(data) {
  const rows = decodePart(data, isRoll);
  insist(isAscending(rows.map(([membership]) => membership)));
  return rows;
}

// Check that two thirds of the members in `rows` signed an epoch that replaces their tellers.
async function checkReplacement(data, signatures, rows) {
  const owners = new Map(rows.flatMap(([, , , devices], index) => devices.map((device) => [hex(device), index])));
  const signers = await listSigners(data, signatures, "replacement");
  const members = new Set(signers.filter((key) => owners.has(key)).map((key) => owners.get(key)));
  insist(rows.length && 3 * members.size >= 2 * rows.length);
}

// Return the epoch that a trace lists after `before`, with the tellers after it.
async function readEpoch([data, signatures, roll], before, council) {
  const record = decodePart(data, isRecord);
  const isNext = record.number === before.number + 1;
  insist(isSame(record.council, council) && record.number > before.number);
  insist(isNext ? isSame(record.previous, before.digest) : before.isSigned);
  insist(roll === null || isSame(await hash(roll), record.roll));
  const rows = roll && readRoll(roll);
  const epoch = { ...record, digest: await hash(data), profile: before.profile, pairs: before.pairs, isSigned: signatures.length > 0 };
  if (!epoch.isSigned) return epoch;

  const changes = record.effects.filter(({ kind }) => kind === "tellers");
  epoch.isByMembers = record.effects.length === 1 && changes[0]?.by === "members";
  if (epoch.isByMembers) {
    // Only a signed epoch can say who the members are: an unsigned one would rest on the replacement itself.
    insist(isNext && before.isSigned && rows && isSame(record.roll, before.roll));
    await checkReplacement(data, decodeSignatures(signatures), rows);
  } else await checkQuorum(data, decodeSignatures(signatures), "epoch", keysOf(before), before.profile);
  for (const change of changes) Object.assign(epoch, await readTellers(change.profile, change.tellers, council));
  insist(isSame(await digestOf([epoch.profile, epoch.pairs]), record.tellers));
  return epoch;
}

// Return a council's epochs from its founding on. listed: the rows of its leg.
export async function readEpochs(founding, listed) {
  const epochs = [await readFirstEpoch(founding)];
  for (const row of listed) epochs.push(await readEpoch(row, epochs.at(-1), founding.id));
  insist(epochs.at(-1).isSigned);
  return epochs;
}
