// One press chooses the language of all pages. The hall stores the choice in a cookie, which lasts longer than what
// scripts store.
import { call, inWords } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const form = document.getElementById("languages");
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  try {
    await call("/language", { code: event.submitter.value });
    location.reload();
  } catch (error) {
    form.querySelector("[role=status]").textContent = inWords(form, error);
  }
});
for (const button of form.querySelectorAll("button")) button.disabled = false;
