// @ts-check
// Give a federation the name of a delegate, or withdraw it (docs/protocol.md, 15.10).
import { parseOperation } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { call } from "../sending/submit_operation.js";

/** @typedef {{ path: string, say: (kind: string, body: object, more?: object) => Promise<string> }} Context */

/** @param {string} text */
const dropSpaces = (text) => text.replace(/\s/g, "");

/**
 * Ask the hall to check a name, and return the function that signs it.
 * @param {Context} context
 * @param {string} parent
 * @param {string | null} name null to give none, which also erases earlier ones
 */
async function planName({ path, say }, parent, name) {
  const plan = await call(`${path}/delegate-name/${parent}`, { name });
  insistMatches(plan.name === null || (name !== null && dropSpaces(plan.name) === dropSpaces(name)));
  const subject = { council: parseOperation(parent), on: parseOperation(plan.on) };
  return async () => {
    for (const id of plan.erase) await say("talk.erase", { operation: parseOperation(id), attachments: [0] }, { needs: [id] });
    const anchor = plan.anchor ?? (await say("talk.about", subject));
    if (plan.name === null) return;
    const comment = await say("comment.write", { on: parseOperation(anchor), text: 0 }, { needs: [anchor], texts: [plan.comment] });
    await say("talk.pass", { ...subject, source: parseOperation(comment), text: 0 }, { needs: [comment], texts: [plan.name] });
  };
}

/**
 * Do what `planName` does for the box in an offer to serve. Clearing a ticked box is a no. A box that was never ticked
 * is no answer, so she is asked once she serves.
 * @param {Context} context
 * @param {string} parent
 * @param {FormData} formData
 */
export async function planOfferedName(context, parent, formData) {
  if (formData.has("gives-name")) return planName(context, parent, String(formData.get("delegate-name")));
  return formData.has("name-was-ticked") ? planName(context, parent, null) : async () => {};
}

/**
 * @param {Context} context
 * @param {{ parent: string }} dataset
 * @param {FormData} formData
 * @param {HTMLFormElement} _
 * @param {HTMLButtonElement | undefined} button
 */
export async function nameDelegate(context, { parent }, formData, _, button) {
  const signName = await planName(context, parent, button?.value === "none" ? null : String(formData.get("delegate-name")));
  await signName();
  return { go: location.pathname };
}
