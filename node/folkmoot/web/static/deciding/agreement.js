// The actions behind "I agree" for a text, a request to join or a motion, and those that withdraw it.
import { attached, earlier, publishFileNames } from "../talk/files.js";
import { operationText, parseOperation, unhex } from "../base/ids.js";
import { findMotion, listOwnAgreements } from "./own_agreements.js";
import { gettext } from "../base/phone_words.js";
import { findRecord } from "../copy/signed_records.js";
import { insistSeen, listSeen } from "./seen_terms.js";
import { checkPlan, findSubject, placeAfter } from "./signing_plans.js";
import { call, checkAll, sayAll } from "../sending/submit_operation.js";

const ID_FIELDS = ["proposal", "replaces", "request", "version"];
const toWithdrawal = (id) => ["motion.withdraw", { assent: parseOperation(id) }, { needs: [id] }];
const isWithdrawal = ([kind]) => kind === "motion.withdraw";

// Return the operations that express agreement, each as [kind, body, {needs}]: an assent to every open motion with this
// effect, or a new motion if there is none.
// holds: the text that was in force when the page was loaded.
// voter: the person who agrees, if not the owner of this phone.
// matter: the subject that the text's author chose for it, or that the page shows. Without one, the text must have none.
// seen: the keys of what the form showed.
async function planAgreement({ path, council }, { what, holds = null, voter = null, matter, seen }) {
  matter ??= "";
  const reading = `${what} ${voter}`;
  const plan = await call(`${path}/agree/${what}`, { holds, voter, matter, seen: listSeen(reading, seen) });
  insistSeen(reading, plan);
  const { assent, effect, needs, back, after } = plan;
  const steps = [
    ...back.map(toWithdrawal),
    ...assent.map((motion) => ["motion.assent", { motion: parseOperation(motion) }, { needs: [motion] }]),
  ];
  const moved = Object.entries(effect ?? {}).map(([name, value]) => [name, ID_FIELDS.includes(name) && value ? unhex(value) : value]);
  if (effect) steps.push(["motion.move", { effect: Object.fromEntries(moved) }, { needs }]);
  const subject = await findSubject(council, what), terms = { ...(holds !== null && { replaces: holds && parseOperation(holds) }), matter };
  await checkPlan(council, steps, subject.version && operationText(subject.version) === what ? { ...subject, ...terms } : subject);
  return placeAfter(steps, after);
}

// about.what: one id, or those of several equal texts, which are signed together: the first may decide the matter.
// about.instead: the earlier texts from which the member withdraws.
export async function agree(context, about) {
  const [first, ...copies] = about.what.split(" "), steps = await planAgreement(context, { ...about, what: first });
  for (const what of copies) steps.push(...(await planAgreement(context, { ...about, what })));
  if (steps.every(isWithdrawal)) return;  // the member agrees already
  const replaced = about.instead ? await planWithdrawal(context, { what: about.instead, holds: about.holds }) : [];
  await checkAll(context.device, context.council, steps);
  for (const step of replaced) await context.say(...step);
  if (copies.length) await sayAll(context.device, context.council, steps);
  else for (const step of steps) await context.say(...step);
}

// Sign an amendment as the hall has merged it into the text `holds`, byte for byte, and agree to that.
export const agreeToMerge = ({ send }, { merge, holds, matter }) => send({ task: ["agreement", "publishMerge"], input: { merge, holds, matter }, shown: JSON.parse(merge).texts[1] });

export async function publishMerge(context, { merge, holds, matter }) {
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

// Return the operations that withdraw the agreements which the hall lists, and those which this phone remembers.
// what: one id or several, for example if the person also agreed with an earlier text.
async function planWithdrawal({ path, council, device }, { what, holds = null }) {
  const ids = what.split(" ").filter(Boolean), given = [], after = new Map(), find = (id) => findRecord(council, id);
  for (const id of ids) {
    const plan = await call(`${path}/agree/${id}`, { holds, seen: "" }), listed = [...plan.given, ...(plan.crossed ?? [])];
    await checkPlan(council, listed.map(toWithdrawal), await findSubject(council, id));
    given.push(...listed);
    for (const assent of listed) after.set(assent, plan.after);
  }
  async function listSubjects(agreement) {
    const { id, body: { effect } } = await findMotion(agreement, find);
    return [unhex(id), effect.version, effect.request].filter(Boolean).map(operationText);
  }
  for (const id of given) ids.push(...(await listSubjects(await find(parseOperation(id)))));
  const own = await listOwnAgreements(council, device);
  // A restored hall may have lost a motion, which must not prevent the withdrawal from another.
  const subjects = await Promise.allSettled(own.map(listSubjects));
  const known = own.filter((_, index) => subjects[index].value?.some((id) => ids.includes(id))).map(({ id }) => operationText(unhex(id)));
  return [...new Set([...given, ...known])].flatMap((id) => placeAfter([toWithdrawal(id)], after.get(id)));
}

export async function disagree(context, about) {
  const steps = await planWithdrawal(context, about);
  if (!steps.length) throw new Error(gettext("This phone found no agreement of yours to withdraw. Load the page again to see whether it still counts."));
  for (const step of steps) await context.say(...step);
}

// Agree to several motions, such as those that a person agreed to on a lost phone.
// together: present if they are one question. They then arrive in one request, except for those that the hall only
// plans once an earlier one has passed.
export async function agreeAgain(context, { motions, seen, together }) {
  const steps = [], later = [];
  for (const what of motions.trim().split(" ")) {
    const plan = together === undefined ? [] : await planAgreement(context, { what, seen });
    if (plan.every(isWithdrawal)) later.push(what);
    else steps.push(...plan);
  }
  if (steps.length) await sayAll(context.device, context.council, steps);
  for (const what of later) await agree(context, { what, seen });
}
