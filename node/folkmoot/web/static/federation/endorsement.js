// Decisions about the councils that have a seat in this one. form_actions.js passes these functions on to the pages.
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { readPart } from "../proofs/proof_signatures.js";
import { findRecord } from "../copy/signed_records.js";
import { insistSeen, listSeen } from "../deciding/seen_terms.js";
import { call } from "../sending/submit_operation.js";

// Ask the councils that have a seat in this one to endorse a decision.
export async function askBelow({ path, say }, { subject, pinned, question, title, span }) {
  const isText = pinned !== undefined;
  const endorses = isText ? parseOperation(subject) : unhex(subject);
  const body = (at) => ({ epoch: unhex(at.epoch_digest), question: JSON.parse(question), title: 0, deadline: at.now + Number(span), endorses, ...(isText && { pins: [endorses] }) });
  await say("ballot.open", body, { needs: isText ? [subject] : [], texts: [title] });
  return { go: isText ? `${path}/question/${subject}` : path };
}

// Publish another council's application unless it is in the log. Return its id, the motions to agree to for its seat,
// and whether a new one is needed. seen: the key of the check code that the form showed.
export async function enterApplication({ path, council, say }, child, seen) {
  const grant = await call(`${path}/communes/${child}`, { seen: listSeen(child, seen) });
  insistSeen(child, grant);
  const { application, motions, founding, epochs, moves } = grant;
  const readFounding = (id) => findRecord(council, id).then((record) => readPart(record, record.body.founding));
  const insistIsChild = async (bytes) => insistMatches((await parseEnvelope(bytes)).id === hex(parseOperation(child)));
  await insistIsChild(application ? await readFounding(parseOperation(application)) : unhex(founding));
  for (const motion of motions) {
    const { effect } = (await findRecord(council, parseOperation(motion))).body;
    insistMatches(effect?.kind === "seat");
    await insistIsChild(await readFounding(effect.application));
  }
  let applicationId = application;
  if (!applicationId) {
    const [first, ...rest] = epochs.map(unhex);
    let last = (applicationId = await say("seat.apply", { founding: 0, epochs: 1 }, { parts: [unhex(founding), first] }));
    for (const part of rest) {
      last = await say("seat.carry", { seat: parseOperation(applicationId), epochs: 0, after: parseOperation(last) }, { needs: [last], parts: [part] });
    }
  }
  return { applicationId, motions, moves };
}

// Give another council a seat here.
export async function letIn(context, { child, seen }) {
  const { say } = context, { applicationId, motions, moves } = await enterApplication(context, child, seen);
  for (const motion of motions) await say("motion.assent", { motion: parseOperation(motion) }, { needs: [motion] });
  if (moves) await say("motion.move", { effect: { kind: "seat", application: parseOperation(applicationId) } }, { needs: [applicationId] });
}

export const bringApplication = async ({ path }, _, formData) => {
  const { state } = await call(`${path}/communes`, new Uint8Array(await formData.get("file").arrayBuffer()), "application/cbor");
  return state === "applicant" ? undefined : { go: `${path}/unheard` };
};

// Publish newer addresses of a parent council. This council's nodes read them from the comment.
export async function recordAddresses({ council, say }, { way, then }) {
  await say("comment.write", { on: parseOperation(council), text: 0 }, { needs: [council], texts: [way] });
  return { go: then };
}

export async function copy(_, { from, copied }, __, form) {
  await navigator.clipboard.writeText(document.getElementById(from).value);
  form.querySelector("[role=status]").textContent = copied;
  return { stay: true };
}
