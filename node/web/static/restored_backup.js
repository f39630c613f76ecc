// A backup was restored on this computer. Its administrator confirms that no other computer has newer data, or fetches
// the data of one that has.
import { once } from "./form_submit.js";
import { call, inWords } from "./submit_operation.js";

export function answerable() {
  for (const form of document.querySelectorAll("form[data-alone], form[data-newer]")) {
    const [button, statusLine] = ["button", "[role=status]"].map((selector) => form.querySelector(selector));
    const { alone, newer } = form.dataset;
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      once(form, button, async () => {
        await call(alone ? "/keeper/alone" : "/keeper/newer", { council: alone ?? newer });
        location.reload();
      }).catch((error) => (statusLine.textContent = inWords(form, error)));
    });
    button.disabled = false;
  }
}
