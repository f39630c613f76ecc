// Decide together with others in a parent council. form_actions.js passes these functions on to the pages.
import { planOfferedName } from "./delegate_name.js";
import { consent, mandate } from "./parent_council.js";
import { keep, kept } from "../base/browser_storage.js";
import { operationText, parseOperation } from "../base/ids.js";
import { loadOwnKey, signFounding } from "../deciding/further_council.js";
import { leaving } from "../keys/proofs.js";
import { call, checkAll, isUnanswered } from "../sending/submit_operation.js";

// A council that was rescued twice needs this decision for a new seat (`needs_resume` in
// node/folkmoot/engine/councils/continuation.py).
export async function resumeFounding({ council, say }) {
  await say("motion.move", { effect: { kind: "resume", after: parseOperation(council) } });
}

// Ask the members two things that they answer with one press: whether we belong to the other council, and who would
// represent us there.
export async function together(context, { parent, way, reason, ...terms }, formData) {
  const ownConsent = formData.get("speak") === "me" ? await consent(context, { parent, ...terms }, formData.get("words")) : null;
  const signName = ownConsent && (await planOfferedName(context, parent, formData));
  const { path, council, device, say } = context;
  const joining = ["motion.move", { effect: { kind: "join", parent: parseOperation(parent) }, ...(reason && { reason: 0 }) }, { texts: reason ? [reason] : [] }];
  await checkAll(device, council, [joining]);
  // This council's nodes read the other council's address from this comment in their own log.
  await say("comment.write", { on: parseOperation(council), text: 0 }, { needs: [council], texts: [way] });
  await say(...joining);
  if (formData.has("resume")) await resumeFounding(context);
  if (ownConsent) await mandate(context, { parent, ...terms }, [ownConsent]);
  if (signName) await signName();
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
export async function foundAbove(context, { me, old = "", ...terms }, formData) {
  const { path } = context;
  if (!pending) {
    const personKey = await loadOwnKey(terms.person, formData);
    const draft = await call(`${path}/above/draft`, { name: formData.get("name"), purpose: formData.get("purpose") ?? "", old, days: Number(formData.get("days") ?? 7) });
    // A delegate founds in person, with the phone's own key, to which her session belongs.
    pending = await signFounding(personKey, await kept("device"), draft, me);
    await keep(`leave ${operationText(pending.id)}`, await leaving(personKey, pending.id, pending.id));
  }
  const parent = operationText(pending.id);
  const { way, reason } = await call(`${path}/above/found${old && `?old=${old}`}`, pending.bytes, "application/cbor").catch((error) => {
    if (!isUnanswered(error)) pending = null;
    throw error;
  });
  await together(context, { ...terms, parent, way, reason, spent: "" }, formData);
  pending = null;
  return { go: `/c/${parent}/communes` };
}
