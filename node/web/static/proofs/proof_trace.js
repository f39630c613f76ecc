// Check a trace: the path from the decision of a common council down to one vote (docs/protocol.md, chapters 15.1 and
// 15.5).
import { compare, decode } from "../base/codec.js";
import { hex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { checkQuorum, digestOf, getProfile, hasOnly, insist, isAmong, isSame, listSigners, readOperation, readText } from "./proof_signatures.js";

const VOTE_KINDS = ["ballot.cast", "motion.assent", "motion.move"];

// Return a profile with its tellers as [key, node], ascending.
function readTellers(profile, tellers) {
  insist(new Set(tellers.map(({ key }) => hex(key))).size === getProfile(profile).tellers);
  return { profile, pairs: tellers.map(({ key, node }) => [key, node]).sort(([a], [b]) => compare(a, b)) };
}
const keysOf = ({ pairs }) => pairs.map(([key]) => key);

// Check that two thirds of the members signed an epoch that replaces their tellers. before: the epoch that it follows.
async function checkReplacement(data, signatures, roll, before) {
  const signers = await listSigners(data, signatures, "replacement"), rows = decode(roll);
  const signed = rows.filter(([, , , devices]) => devices.some((device) => signers.includes(hex(device))));
  insist(isSame(await hash(roll), before.roll) && rows.length && 3 * signed.length >= 2 * rows.length);
}

// Return a council's epochs from its founding on, each with the tellers after it.
async function readEpochs({ id, body }, epochs) {
  const chain = [{ number: 0, digest: id, effects: [], ...readTellers(body.charter.tellers, body.tellers), isSigned: true }];
  for (const [data, signatures, roll, ...rest] of epochs) {
    const record = decode(data), before = chain.at(-1), isNext = record.number === before.number + 1, isSigned = signatures.length > 0;
    insist(!rest.length && isSame(record.council, id) && record.number > before.number);
    insist(isNext ? isSame(record.previous, before.digest) : before.isSigned);
    insist(roll === null || isSame(await hash(roll), record.roll));
    const change = record.effects.findLast(({ kind }) => kind === "tellers");
    const { profile, pairs } = change && isSigned ? readTellers(change.profile, change.tellers) : before;
    if (isSigned && record.effects.length === 1 && change?.by === "members") {
      insist(isNext);
      await checkReplacement(data, decode(signatures), roll, before.number ? before : record);
    } else if (isSigned) await checkQuorum(data, decode(signatures), "epoch", keysOf(before), before.profile);
    insist(!isSigned || isSame(await digestOf([profile, pairs]), record.tellers));
    chain.push({ ...record, digest: await hash(data), profile, pairs, isSigned });
  }
  insist(chain.at(-1).isSigned);
  return chain;
}

async function readBallot({ record: data, signatures, counted, opening: envelope, ...rest }, council, epochs) {
  const record = decode(data), epoch = epochs.findLast(({ number }) => number <= record.epoch), tellers = keysOf(epoch);
  const opening = await readOperation(envelope, "ballot.open", "assembly.open"), signed = await checkQuorum(data, decode(signatures), "decision", tellers, epoch.profile);
  const expected = [council, opening.id, await digestOf([epoch.profile, tellers]), await digestOf(counted)];
  insist(hasOnly(rest, []) && isSame(expected, [record.council, record.ballot, record.tellers, record.counted]));
  return { record, opening, signed, tellers, counted, digest: await hash(data), title: readText(opening, opening.body.title) };
}

// Return the choice in a vote or an assent, after checking that it counted in a step of the trace.
async function readCounted(envelope, step) {
  const { id, author, kind, body } = await readOperation(envelope, ...VOTE_KINDS);
  insist(isAmong(id, step.voices));
  return { author, choice: kind === "ballot.cast" ? (body.choice ?? null) : "yes" };
}

// Return how a council's seat voted in the step above: split, as [a, b, choice] for each share; and the effect by which
// the council decided that, or chose its delegate.
async function readSeat(spoken, epochs, above) {
  if (spoken !== null) {
    const { author, choice } = await readCounted(spoken, above);
    const isMandate = ({ kind, parent, delegates }) => kind === "mandate" && isSame(parent, above.council) && delegates.some(({ device }) => isSame(device, author));
    return { effect: epochs.flatMap(({ effects }) => effects).findLast(isMandate), split: [[1, 1, choice]], isByDelegate: true };
  }
  const last = epochs.at(-1), instructs = ({ kind, ballot }) => kind === "instruct" && isSame(ballot, above.vote.opening.id);
  const rows = await Promise.all(above.vote.counted.map(async ([, seat]) => [await digestOf([seat, last.digest]), seat, last.number]));
  const epoch = epochs.findLast(({ effects }) => effects.some(instructs)), effect = epoch.effects.findLast(instructs);
  insist(rows.some((row, index) => isSame(row, above.vote.counted[index])) && effect.split?.length);
  insist(epochs.length - 1 - epochs.indexOf(epoch) === last.number - epoch.number);
  return { effect, split: effect.split };
}

// Return what a trace proves: a step for each council from the top down, and the vote with which it ends, if it has one.
// A step has no `vote` if members decided by agreeing to a motion. file: the trace's decoded fields.
export async function checkTrace({ version, sort, legs, own, ...rest }) {
  insist(version === 1, "newer");
  insist(hasOnly(rest, []) && legs.length);
  const steps = [];
  for (const { founding: envelope, epochs: listed, spoken, ballot, ...more } of legs) {
    const founding = await readOperation(envelope, "council.found"), epochs = await readEpochs(founding, listed), above = steps.at(-1);
    const vote = ballot === null ? null : await readBallot(ballot, founding.id, epochs), seat = above && (await readSeat(spoken, epochs, above));
    insist(hasOnly(more, []) && !founding.deps.length && (above ? seat.effect : vote && spoken === null));
    insist(!above || (vote ? isSame(seat.effect.record, vote.digest) : seat.effect.assents));
    const voices = vote ? vote.counted.map(([cast]) => cast) : seat.effect.assents;
    steps.push({ council: founding.id, name: founding.body.charter.name, vote, seat, voices, epochs });
  }
  return { steps, own: own === null ? null : await readCounted(own, steps.at(-1)) };
}
