// A hosted council moves to this computer, which answers on the council's own page.
import { once } from "./form_submit.js";
import { call, inWords } from "./submit_operation.js";
import "./page_loaded.js";

const form = document.getElementById("bring");
const [button, statusLine] = ["button", "[role=status]"].map((selector) => form.querySelector(selector));
form.addEventListener("submit", (event) => {
  event.preventDefault();
  statusLine.textContent = statusLine.dataset.slow;
  once(form, button, async () => {
    location.href = (await call("/begin/bring", { text: form.dataset.text })).go;
  }).catch((error) => (statusLine.textContent = inWords(form, error)));
});
button.disabled = false;
