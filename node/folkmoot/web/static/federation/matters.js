// Ask the other members to let a parent council decide on a subject, or to take the subject back. form_actions.js
// passes this function on.
import { agree } from "../deciding/agreement.js";
import { parseOperation } from "../base/ids.js";
import { checkMotion } from "../deciding/signing_plans.js";
import { call } from "../sending/submit_operation.js";

// If the same motion is already open, assent to it instead, and post the reason as a comment on it.
export async function moveMatter(context, { parent, matter, handed }, formData) {
  const { path, say } = context, wanted = { matter: matter ?? formData.get("matter"), handed: handed !== undefined };
  const draft = await call(`${path}/matters/${parent}`, wanted), reason = formData.get("reason").trim();
  if (draft.motion) {
    await checkMotion(context.council, draft.motion, { kind: "hand-up", parent: parseOperation(parent), handed: wanted.handed });
    await agree(context, { what: draft.motion });
    if (reason) await say("comment.write", { on: parseOperation(draft.motion), text: 0 }, { needs: [draft.motion], texts: [reason] });
    return { go: `${path}/m/${draft.motion}` };
  }
  const effect = { kind: "hand-up", parent: parseOperation(parent), matter: draft.matter, handed: wanted.handed };
  const motion = await say("motion.move", { effect, ...(reason && { reason: 0 }) }, { texts: reason ? [reason] : [] });
  return { go: `${path}/m/${motion}` };
}
