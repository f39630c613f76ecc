// Someone has asked to join from this computer, and waits here for the council's data.
import { kept } from "../base/browser_storage.js";
import { onSubmit } from "../frame/form_submit.js";
import { call, inWords } from "../sending/submit_operation.js";
import { pauseForAnswer } from "./admission_pending.js";
import "../frame/page_loaded.js";

const SILENCE_MS = 60000;
const [progress, withdrawForm] = ["stands", "back"].map((id) => document.getElementById(id));

onSubmit(withdrawForm, async () => {
  await call("/begin/taken-back", {});
  location.reload();
});
withdrawForm.querySelector("button").disabled = false;
document.querySelector("[data-unwritten]").hidden = !(await kept("words"));

const since = Date.now();
for (let delayMs = 2000; ; delayMs = Math.min(1.5 * delayMs, 60000)) {
  const state = await call("/begin/asked", {}).then((reply) => reply.state, (error) => error);
  if (state === "here") {
    location.replace("/");
    break;
  }
  const late = state === "waiting" && Date.now() - since > SILENCE_MS;
  progress.textContent = state instanceof Error ? inWords(progress, state) : progress.dataset[late ? "silent" : state];
  await pauseForAnswer(delayMs);
}
