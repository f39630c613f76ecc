// The unsubscribe page that emails link to: one press stops them.
import { call, inWords } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const form = document.getElementById("stop");
form?.addEventListener("submit", async (event) => {
  event.preventDefault();
  try {
    await call(location.pathname, {});
    location.reload();
  } catch (error) {
    form.querySelector("[role=status]").textContent = inWords(form, error);
  }
});
for (const button of form?.querySelectorAll("button") ?? []) button.disabled = false;
