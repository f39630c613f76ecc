// The checks before a member leaves or is absent (decisions.js). Both change how many have to agree.
import { kept } from "./browser_storage.js";
import { hex } from "./ids.js";
import { gettext } from "./phone_words.js";
import { ANY_TEXT, fits } from "./sentence_patterns.js";

const says = (press, ...labels) => Boolean(press) && labels.some((label) => fits(press.label, label));

// A departure that a restored server has lost is repeated without a press (revoked_access.js).
async function checkLeaving({ council, body, press }) {
  return says(press, gettext("Leave %(council)s", { council: ANY_TEXT }), gettext("Hand over to them")) || hex((await kept(`left ${council}`))?.grant ?? []) === hex(body.grant);
}

export const MEMBERSHIP_CHECKS = {
  "member.absent": ({ press }) => says(press, gettext("I’m away"), gettext("I’m away until %(day)s", { day: ANY_TEXT })),
  "member.leave": checkLeaving,
};
