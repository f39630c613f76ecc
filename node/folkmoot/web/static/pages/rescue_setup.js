// The page on which a computer's user begins a rescue, and watches it.
import { onSubmit } from "../frame/form_submit.js";
import { call, callPatiently } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const POLL_MS = 3000;
for (const form of document.querySelectorAll("form[data-post]")) {
  onSubmit(form, async (statusLine) => {
    statusLine.textContent = statusLine.dataset.wait ?? "";
    await callPatiently(form.dataset.post, Object.fromEntries(new FormData(form)));
    location.reload();
  });
  form.querySelector("button").disabled = false;
}

const { progress } = document.getElementById("rescue-progress")?.dataset ?? {};
async function reloadIfChanged() {
  const now = await call("/keeper/rescue/progress", {}).catch(() => ({ progress }));  // the node may be restarting
  if (now.progress === progress) setTimeout(reloadIfChanged, POLL_MS);
  else location.reload();
}
if (progress) setTimeout(reloadIfChanged, POLL_MS);
