// A hosted council moves to this computer, which answers on the council's own page.
import { onSubmit } from "../frame/form_submit.js";
import { callPatiently } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const form = document.getElementById("bring");
onSubmit(form, async (statusLine) => {
  statusLine.textContent = statusLine.dataset.slow;
  location.href = (await callPatiently("/begin/bring", { text: form.dataset.text })).go;
});
form.querySelector("button").disabled = false;
