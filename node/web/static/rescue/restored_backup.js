// A backup was restored on this computer. Its administrator confirms that no other computer has newer data, or fetches
// the data of one that has.
import { onSubmit } from "../frame/form_submit.js";
import { callPatiently } from "../sending/submit_operation.js";

export function answerable() {
  for (const form of document.querySelectorAll("form[data-alone], form[data-newer]")) {
    const { alone, newer, without } = form.dataset;
    onSubmit(form, async () => {
      await callPatiently(alone ? "/keeper/alone" : "/keeper/newer", { council: alone ?? newer, without });
      location.reload();
    });
    form.querySelector("button").disabled = false;
  }
}
