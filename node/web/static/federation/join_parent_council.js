// Decide together with others in a parent council. form_actions.js passes these functions on to the pages.
import { consent, mandate } from "./parent_council.js";
import { decode } from "../base/codec.js";
import { keep } from "../base/browser_storage.js";
import { operationText, parseOperation, personText, unhex } from "../base/ids.js";
import { envelope } from "../base/operation.js";
import { person } from "../keys/person_key.js";
import { leaving, proofs } from "../keys/proofs.js";
import { Away, call, checkAll, place } from "../sending/submit_operation.js";

// Ask the members two things that they answer with one press: whether we belong to the other council, and who would
// represent us there.
export async function together(context, { parent, way, reason, ...terms }, formData) {
  const ownConsent = formData.get("speak") === "me" ? await consent(context, { parent, ...terms }, formData.get("words")) : null;
  const { path, council, device, say } = context;
  const joining = ["motion.move", { effect: { kind: "join", parent: parseOperation(parent) }, ...(reason && { reason: 0 }) }, { texts: reason ? [reason] : [] }];
  await checkAll(device, council, [joining]);
  // This council's nodes read the other council's address from this comment in their own log.
  await say("comment.write", { on: parseOperation(council), text: 0 }, { needs: [council], texts: [way] });
  await say(...joining);
  if (ownConsent) await mandate(context, { parent, ...terms }, [ownConsent]);
  return { go: `${path}/together/${parent}` };
}

export async function part({ path, say }, { parent }) {
  const motion = await say("motion.move", { effect: { kind: "part", parent: parseOperation(parent) } });
  return { go: `${path}/m/${motion}` };
}

// Open an invitation that was pasted or scanned with the camera.
export const invited = async (_, __, formData) => ({ go: `${location.pathname}?${new URLSearchParams({ text: formData.get("text").trim() })}` });

// Found a parent council, and ask the founder's own council to join it. The founder leaves it when it starts: that is
// signed now too, so that she types her words only once. After a failure, the next press continues with the same council.
let pending = null;
export async function foundAbove(context, { me, ...terms }, formData) {
  const { path, council, device } = context;
  if (!pending) {
    const personKey = await person(formData.get("words"));
    if (personText(personKey.publicKey) !== terms.person) throw new Error("wrong");
    const draft = await call(`${path}/above/draft`, { name: formData.get("name"), purpose: formData.get("purpose") });
    const { grant } = await proofs(personKey, device, unhex(draft.nonce));
    const body = { ...decode(unhex(draft.body)), person: personKey.publicKey, grant, name: 0 };
    const time = Date.now() + (await place(council)).ahead;
    pending = await envelope({ council: new Uint8Array(), author: device, depth: 0, deps: [], kind: "council.found", body, texts: [me], time });
    await keep(`leave ${operationText(pending.id)}`, await leaving(personKey, pending.id, pending.id));
  }
  const parent = operationText(pending.id);
  const { way, reason } = await call(`${path}/above/found`, pending.bytes, "application/cbor").catch((error) => {
    if (!(error instanceof Away)) pending = null;
    throw error;
  });
  await together(context, { ...terms, parent, way, reason, spent: "" }, formData);
  pending = null;
  return { go: `/c/${parent}/communes` };
}
