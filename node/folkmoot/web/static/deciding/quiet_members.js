// Take members who have gone off the roll, by one ordinary motion for each, or say that one is still here.
import { agree } from "./agreement.js";
import { confirmTogether } from "./decisions.js";
import { parseOperation } from "../base/ids.js";
import { writeComment } from "../talk/messages.js";
import { gettext } from "../base/phone_words.js";
import { checkMotion } from "./signing_plans.js";

const toRemoval = ({ value }) => ({ kind: "remove", membership: parseOperation(value) });

// Move or agree to the removal of each ticked member. "No" objects to all that the form lists.
export async function tidyRoll(context, _, formData, form, button) {
  const boxes = [...form.querySelectorAll("[name=left]")], ticked = boxes.filter((box) => box.checked);
  if (button.value === "no") {
    for (const box of boxes) await writeComment(context, box.dataset.motion, "✗");
    return {};
  }
  if (!ticked.length) throw new Error(gettext("Tick those who have left."));
  for (const box of ticked) if (box.dataset.motion) await checkMotion(context.council, box.dataset.motion, toRemoval(box));
  await confirmTogether(context.council, gettext("Take them off the list"), ticked.map(toRemoval));
  const reason = formData.get("reason")?.trim();
  for (const box of ticked) {
    if (box.dataset.motion) await agree(context, { what: box.dataset.motion });
    else await context.say("motion.move", { effect: toRemoval(box), ...(reason && { reason: 0 }) }, { needs: [box.value], texts: reason ? [reason] : [] });
    box.checked = false;  // if a later one fails, the next press continues there
  }
  return { go: location.pathname };
}

// Show the heading that the hall has prepared for the number of ticks, if it has one.
export function previewRoll(_, form) {
  function update() {
    const shown = form.querySelector(`[data-ticks="${form.querySelectorAll(":checked").length}"]`);
    if (shown) for (const heading of form.querySelectorAll("[data-ticks]")) heading.hidden = heading !== shown;
  }
  form.addEventListener("change", update);
  update();
}

// Any signature ends a silence. This one is an objection to the removal, or else a comment on one's own membership.
export async function stayMember(context, { motion, membership }) {
  await writeComment(context, motion ?? membership, `${motion ? "✗ " : ""}${gettext("I am still here")}`);
  return { go: motion ? `${context.path}/m/${motion}` : location.pathname };
}
