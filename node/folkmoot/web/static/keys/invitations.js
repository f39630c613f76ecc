import { keyOf } from "../base/key.js";
import { hex, parseOperation } from "../base/ids.js";
import { call } from "../sending/submit_operation.js";

const DAY = 86400000;

// Create an invitation, and return its code. The hall stores the invitation's secret under that code.
export async function createInvitation({ path, say }, uses, days, whom = "", seed = crypto.getRandomValues(new Uint8Array(32))) {
  const { publicKey } = await keyOf(seed);
  const invitation = await say("council.invite", ({ now }) => ({ key: publicKey, uses: Number(uses), expires: now + Number(days) * DAY }));
  return (await call(`${path}/letters`, { invitation, seed: hex(seed), whom })).digits;
}

// Create an invitation. One that is shared in a chat may be copied, forwarded and found later, so it is only valid for
// one day.
export async function invite(context, _, formData, __, button) {
  return { go: `${context.path}/letters/${await createInvitation(context, formData.get("uses"), button.value || 14, formData.get("whom").trim())}` };
}

export const uninvite = ({ say }, { invitation }) => say("council.uninvite", { invitation: parseOperation(invitation) }, { needs: [invitation] });
