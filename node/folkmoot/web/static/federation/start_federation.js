// The founder leaves a federation to its communes. form_actions.js passes these functions on to the pages.
import { kept } from "../base/browser_storage.js";
import { decode, encode } from "../base/codec.js";
import { enterApplication } from "./endorsement.js";
import { operationText, parseOperation, personText, unhex } from "../base/ids.js";
import { person } from "../keys/person_key.js";
import { leaving } from "../keys/proofs.js";
import { recordsOf } from "../voting/signed_ballots.js";
import { checkStart, nameTellers } from "./start_checks.js";
import { call, isUnanswered, signAll } from "../sending/submit_operation.js";

// Return the operation by which the founder leaves. Only another phone than the one that founded needs her words.
async function draftLeaving(council, form) {
  const grant = (await kept(`leave ${council}`)) ?? (await signLeaving(council, form));
  return ["member.leave", { grant }];
}

async function signLeaving(council, form) {
  const { words } = form.elements;
  try {
    const personKey = await person(words.value);
    if (personText(personKey.publicKey) !== form.dataset.person) throw new Error("wrong");
    return await leaving(personKey, parseOperation(council), parseOperation(form.dataset.membership));
  } catch (error) {
    words.closest("div").hidden = false;
    words.focus();  // which also keeps the next update of the page from hiding it
    throw error;
  }
}

async function signStart(context, shown, form) {
  const { path, council, device } = context, departure = await draftLeaving(council, form);
  async function fetchPlan() {
    const plan = await call(`${path}/start/plan`, shown.communes);
    if (plan.terms !== shown.terms) throw new Error("outdated");
    return plan;
  }
  // Entering an application decides nothing, so the batch is all or nothing without these steps.
  for (const { council: child, application } of (await fetchPlan()).applicants) {
    if (!application && shown.communes.includes(child)) await enterApplication(context, child);
  }
  const effects = (await fetchPlan()).effects.map((effect) => decode(unhex(effect)));
  await checkStart(effects, shown, recordsOf(council));
  await nameTellers(effects, recordsOf(council));
  const motions = effects.map((effect) => ["motion.move", { effect }, { needs: effect.kind === "seat" ? [operationText(effect.application)] : [] }]);
  return signAll(device, council, [...motions, departure]);
}

// Seat the communes, choose the tellers and leave, in one batch. If the response is lost, the next press sends the same
// batch, unless the page shows another plan by then.
let unconfirmed = null;
export async function startFederation(context, { shown, then }, _, form) {
  if (unconfirmed?.shown !== shown) unconfirmed = { shown, batch: await signStart(context, JSON.parse(shown), form) };
  await call(`${context.path}/start`, encode(unconfirmed.batch), "application/cbor").catch((error) => {
    if (!isUnanswered(error)) unconfirmed = null;
    throw error;
  });
  return { go: then };
}

// Leave a federation whose communes were seated one by one.
export async function leaveToThem({ council, say }, _, __, form) {
  await say(...(await draftLeaving(council, form)));
  return { go: `/?c=${council}` };  // the member may now be in that council as a commune's delegate
}
