// Choose the teller: the hall's computer offers itself, and the others agree. If the previous teller has not answered
// for long, each assent is also a signature that replaces it without its help. form_actions.js passes these functions
// on.
import { agree } from "./agreement.js";
import { sign } from "../base/key.js";
import { parseOperation, unhex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { readPart } from "../proofs/proof_signatures.js";
import { findRecord } from "../copy/signed_records.js";
import { checkMotion } from "./signing_plans.js";
import { call, checkAll, handIn, prepared } from "../sending/submit_operation.js";

// Return the operation that publishes the epoch of a signing step, signed but not sent.
function prepareEpoch({ council, device }, { number, deps, depth, record, signatures }) {
  return prepared(device, council, "council.epoch", { number, record: 0, signatures: 1 }, { deps, depth, ahead: 0 }, { parts: [unhex(record), unhex(signatures)] });
}

// Sign the steps that replace a teller without its help. The hall returns the next step until none is left.
async function signReplacement(context, route, subject) {
  const { path, council, device, say } = context;
  for (const signed = []; ; ) {
    const next = await call(`${path}/computers/${route}`, subject);
    if (next.number) return handIn(council, await prepareEpoch(context, next));
    if (next.offer) {
      // A second signature is needed if the teller overtook the first. A third would not count either.
      if (signed.filter((offer) => offer === next.offer).length === 2) throw new Error("uncounted");
      signed.push(next.offer);
      const offer = await findRecord(council, parseOperation(next.offer));
      await checkAll(device, council, [["replacement.sign", { offer: parseOperation(next.offer) }]]);
      const signature = await sign(device, "replacement", await hash(readPart(offer, offer.body.record)));
      await say("replacement.sign", { offer: parseOperation(next.offer), signature }, { needs: [next.offer] });
    } else if (next.record) {
      const offer = await say("replacement.offer", { record: 0 }, { parts: [unhex(next.record)] });
      if (subject.what) subject = { what: offer };  // stay with it, even if the teller overtakes it at once
    } else return;
  }
}

export async function signOffer(context, { what }) {
  await signReplacement(context, "replace", { what });
  return { go: `${context.path}/computers` };
}

// Make the hall leave its branch for a replacement that the teller has overtaken.
export async function followOffer(context, { what }) {
  const next = await call(`${context.path}/computers/replace`, { what, follows: true });
  if (next.number) await call(`${context.path}/computers/follow`, (await prepareEpoch(context, next)).bytes, "application/cbor");
  return { go: `${context.path}/computers` };
}

// from: the address that names the new tellers.
export async function letCount(context, { from = "computers" }) {
  const { motion, profile, replaces, others, ...first } = await call(`${context.path}/${from}`, {});
  const tellers = [first, ...others].map(({ key, node, possession, addresses }) => ({ key: unhex(key), node: unhex(node), possession: unhex(possession), ...(addresses.length && { addresses }) }));
  const effect = { kind: "tellers", profile, tellers, replaces: unhex(replaces) };
  if (motion) await checkMotion(context.council, motion, { kind: "tellers" });
  const what = motion || (await context.say("motion.move", { effect }));
  await agreeThatItCounts(context, { what });
  return { go: `${context.path}/m/${what}` };
}

export async function agreeThatItCounts(context, { what }) {
  await agree(context, { what });
  await signReplacement(context, "sign", { motion: what });
}

// Enrol the computer to which a hosted council is moving as the member's own node, so that it keeps a copy.
export async function keepHome({ path, say }, { computer }) {
  const { node, possession, addresses } = await call(`${path}/move/computer`, { text: computer });
  await say("node.enrol", { node: unhex(node), possession: unhex(possession), addresses });
  return { go: `${path}/move` };
}

export async function answerStaysOn({ path }, { answer }) {
  await call(`${path}/stays-on`, { stays_on: answer === "yes" });
}

export async function confirmRestore({ path }) {
  await call(`${path}/restored`, {});
}

// Enrol the hall's computer as the member's own node, because its administrator has left the council.
export async function lookAfter({ path, say }) {
  const { node, possession, addresses } = await call(`${path}/computers/keep`, {});
  await say("node.enrol", { node: unhex(node), possession: unhex(possession), addresses });
}
