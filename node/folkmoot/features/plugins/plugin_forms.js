// The forms on the pages of plug-ins (template_pages.py).
import { erase } from "./comments.js";
import { OWN_KIND, encodeOwnFields } from "./own_kinds.js";
import { begun } from "./page_update.js";
import { insistMatches } from "./mismatch.js";
import { call } from "./submit_operation.js";

// The hall checks what was entered against the plug-in's class, and this phone signs the result.
export async function signPluginForm({ path, say }, { kind, fixed }, formData, form, button) {
  insistMatches(OWN_KIND.test(kind));
  const { fields, problem } = await call(`${path}/plugin-form`, { kind, fixed: JSON.parse(fixed), typed: [...formData] });
  if (!fields) throw new Error(problem);
  const { body, texts, needs } = encodeOwnFields(fields);
  await say(kind, body, { texts, needs });
  return showOutcome(form, button);
}

export async function erasePluginEntry(context, dataset, _, form, button) {
  await erase(context, dataset);
  return showOutcome(form, button);
}

// A plug-in's page is updated as a whole, and never while one of its fields has the focus or is filled in. In the
// second case it is loaded again, which restores the drafts.
function showOutcome(form, button) {
  button.focus({ preventScroll: true });
  const isOtherBegun = [...document.querySelectorAll("#plugin form")].some((other) => other !== form && begun(other));
  return isOtherBegun ? { go: location.pathname + location.search } : {};
}
