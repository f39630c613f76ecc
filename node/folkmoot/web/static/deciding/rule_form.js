// @ts-check
// Propose a ready-made effect, or the change of the charter that rule_form.html shows.
import { decode } from "../base/codec.js";
import { parseOperation, unhex } from "../base/ids.js";
import { renew } from "../frame/live_update.js";
import { Away } from "../sending/submit_operation.js";

const TYPING_PAUSE_MS = 250;
/** @param {string | string[][] | undefined} query */
const normalize = (query) => `${new URLSearchParams(query)}`;
let latest = 0;

// The answers go into the address, so that this and every later update of the page shows what they would do.
addEventListener("input", ({ target }) => /** @type {Element} */ (target).closest(".rule-form .controls") && preview());
addEventListener("restored", () => document.querySelector(".rule-form .controls") && preview());
function preview() {
  const form = /** @type {HTMLFormElement} */ (document.querySelector(".rule-form"));
  const button = /** @type {HTMLButtonElement} */ (form.querySelector(":scope > .duo > button"));
  button.disabled = true;
  button.nextElementSibling?.replaceChildren();
  clearTimeout(latest);
  const timer = (latest = setTimeout(async () => {
    const answers = [...new FormData(form)].filter(([name]) => name !== "reason").map((pair) => pair.map(String));
    history.replaceState(null, "", `?${normalize(answers)}`);
    await renew().finally(() => (button.disabled = timer !== latest));
  }, TYPING_PAUSE_MS));
}

// Return the data of what the form shows, unless that is for earlier answers, or cannot be proposed.
/** @param {HTMLElement} outcome */
function readOutcome(outcome) {
  if (normalize(outcome.dataset.query) !== normalize(location.search)) throw new Away();
  if (!outcome.dataset.effect) throw new Error(outcome.querySelector("[data-obstacle]")?.textContent ?? "");
  return outcome.dataset;
}

// effect: in hex CBOR. choices: a group's open choices of people, which the change would make void.
/** @param {{ path: string, say: Function }} context @param {DOMStringMap} data @param {FormData} formData @param {HTMLFormElement} form */
export async function allow({ path, say }, data, formData, form) {
  const outcome = /** @type {HTMLElement | null} */ (form.querySelector("#outcome"));
  const { effect = "", choices } = outcome ? readOutcome(outcome) : data;
  const reason = formData.get("reason")?.toString().trim();
  const motion = await say("motion.move", { effect: decode(unhex(effect)), ...(reason && { reason: 0 }) }, { texts: reason ? [reason] : [] });
  for (const id of choices?.split(" ") ?? []) await say("council.uninvite", { invitation: parseOperation(id) }, { needs: [id] });
  return { go: `${path}/m/${motion}` };
}
