// Propose a ready-made effect, or the change of the charter that rule_form.html shows.
import { decode } from "../base/codec.js";
import { parseOperation, unhex } from "../base/ids.js";
import { renew } from "../frame/live_update.js";
import { Away } from "../sending/submit_operation.js";

const TYPING_PAUSE_MS = 250;
const normalize = (query) => `${new URLSearchParams(query)}`;
let latest;

// The answers go into the address, so that this and every later update of the page shows what they would do.
addEventListener("input", ({ target }) => target.closest(".rule-form .controls") && preview(target.form));
addEventListener("restored", ({ target }) => target.querySelector(".rule-form .controls") && preview(target));
function preview(form) {
  const button = form.querySelector("button.do");
  button.disabled = true;
  form.querySelector(".duo [role=status]").textContent = "";
  clearTimeout(latest);
  const timer = (latest = setTimeout(async () => {
    history.replaceState(null, "", `?${normalize([...new FormData(form)].filter(([name]) => name !== "reason"))}`);
    await renew().finally(() => (button.disabled = timer !== latest));
  }, TYPING_PAUSE_MS));
}

// Return the data of what the form shows, unless that is for earlier answers, or cannot be proposed.
function readOutcome(outcome) {
  if (normalize(outcome.dataset.query) !== normalize(location.search)) throw new Away();
  if (!outcome.dataset.effect) throw new Error(outcome.querySelector("[data-obstacle]").textContent);
  return outcome.dataset;
}

// effect: in hex CBOR. choices: a group's open choices of people, which the change would make void.
export async function allow({ path, say }, data, formData, form) {
  const outcome = form.querySelector("#outcome"), { effect, choices } = outcome ? readOutcome(outcome) : data;
  const reason = formData.get("reason")?.trim();
  const motion = await say("motion.move", { effect: decode(unhex(effect)), ...(reason && { reason: 0 }) }, { texts: reason ? [reason] : [] });
  for (const id of choices?.split(" ") ?? []) await say("council.uninvite", { invitation: parseOperation(id) }, { needs: [id] });
  return { go: `${path}/m/${motion}` };
}
