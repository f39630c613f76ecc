// A backup was restored on this computer. Its administrator confirms that no other computer has newer data, or fetches
// the data of one that has, or dismisses removals that were lost.
import { onSubmit } from "../frame/form_submit.js";
import { callPatiently } from "../sending/submit_operation.js";

export function answerable() {
  for (const form of document.querySelectorAll("form[data-alone], form[data-newer], form[data-dismiss]")) {
    const answer = ["alone", "newer", "dismiss"].find((name) => form.dataset[name]);
    onSubmit(form, async () => {
      await callPatiently(`/keeper/${answer}`, { council: form.dataset[answer], without: form.dataset.without });
      location.reload();
    });
    form.querySelector("button").disabled = false;
  }
}
