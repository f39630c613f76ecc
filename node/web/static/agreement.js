// The actions behind "I agree" for a text, a request to join or a motion, and those that withdraw it.
import { attached, earlier, publishFileNames } from "./files.js";
import { parseOperation, unhex } from "./ids.js";
import { call, sayAll } from "./submit_operation.js";

const ID_FIELDS = ["proposal", "replaces", "request", "version"];

// Return the operations that express agreement, each as [kind, body, {needs}]: an assent to every open motion with this
// effect, or a new motion if there is none.
// holds: the text that was in force when the page was loaded.
// voter: the person who agrees, if not the owner of this phone.
// matter: the subject that the text's author chose for it, or that the page shows.
async function planAgreement({ path }, { what, holds = null, voter = null, matter = null }) {
  const { assent, effect, needs, back } = await call(`${path}/agree/${what}`, { holds, voter, matter });
  const steps = [
    ...back.map((id) => ["motion.withdraw", { assent: parseOperation(id) }, { needs: [id] }]),
    ...assent.map((motion) => ["motion.assent", { motion: parseOperation(motion) }, { needs: [motion] }]),
  ];
  if (!effect) return steps;
  const moved = Object.entries(effect).map(([name, value]) => [name, ID_FIELDS.includes(name) && value ? unhex(value) : value]);
  return [...steps, ["motion.move", { effect: Object.fromEntries(moved) }, { needs }]];
}

// about.what: one id, or those of several equal texts, which are signed together: the first may decide the matter.
// about.instead: the earlier texts from which the member withdraws.
export async function agree(context, about) {
  const [first, ...copies] = about.what.split(" "), steps = await planAgreement(context, { ...about, what: first });
  for (const what of copies) steps.push(...(await planAgreement(context, { ...about, what })));
  if (about.instead) await disagree(context, { what: about.instead, holds: about.holds });
  if (copies.length && steps.length) await sayAll(context.device, context.council, steps);
  else for (const step of steps) await context.say(...step);
}

// Sign an amendment as the hall has merged it into the text `holds`, byte for byte, and agree to that.
export async function agreeToMerge(context, { merge, holds, matter }) {
  const { proposal, texts, files } = JSON.parse(merge);
  const contents = await Promise.all(files.map(async ({ address }) => new Uint8Array(await (await earlier(address)).arrayBuffer())));
  const body = { proposal: parseOperation(proposal), replaces: parseOperation(holds), text: 0, title: 1, ...attached(texts, files) };
  const what = await context.say("proposal.amend", body, { needs: [proposal, holds], texts, files: contents });
  if (files.some(({ name }) => name)) await publishFileNames(context, what, files);
  await agree(context, { what, holds, matter });
}

// Admit several applicants. Each admission raises the majority for later ones, so all assents are sent together.
export async function gather(context, { requests }) {
  const steps = [];
  for (const what of requests.split(" ")) steps.push(...(await planAgreement(context, { what })));
  await sayAll(context.device, context.council, steps);
}

// what: one id or several, for example if the person also agreed with an earlier text.
export async function disagree({ path, say }, { what, holds = null }) {
  for (const id of what.split(" ").filter(Boolean)) {
    const { given } = await call(`${path}/agree/${id}`, { holds });
    for (const assent of given) await say("motion.withdraw", { assent: parseOperation(assent) }, { needs: [assent] });
  }
}

// Repeat from this phone the assents that a person gave on a lost one.
export async function agreeAgain(context, { motions }) {
  for (const what of motions.trim().split(" ")) await agree(context, { what });
}
