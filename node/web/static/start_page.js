// The start page of a host: open a new room, and pass the names on to it after a "#", so that no second press is needed.
import { leaveFor, once } from "./form_submit.js";
import { call, inWords } from "./submit_operation.js";
import { adviseBrowser } from "./app_browser.js";
import "./page_loaded.js";

const form = document.getElementById("start"), params = new URLSearchParams(location.hash.slice(1));
const [button, statusLine] = ["button", "[role=status]"].map((selector) => form.querySelector(selector));

form.addEventListener("submit", (event) => {
  event.preventDefault();
  once(form, button, async () => {
    const { address } = await call(location.pathname, {});
    const names = ["group", "name"].map((name) => [name, form.elements[name].value.trim()]);
    await leaveFor(`${address}/#${new URLSearchParams([...names, ["start", decodeURIComponent(location.pathname.split("/").pop())]])}`, "assign");
  }).catch((error) => (statusLine.textContent = inWords(form, error)));
});
// A group that starts again brings its names along.
for (const name of ["group", "name"]) form.elements[name].value ||= params.get(name) ?? "";
await adviseBrowser();
button.disabled = false;
