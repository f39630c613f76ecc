// The start page of a host: open a new room, and pass the names on to it after a "#", so that no second press is needed.
import { leaveFor, onSubmit } from "../frame/form_submit.js";
import { call } from "../sending/submit_operation.js";
import { adviseBrowser } from "../frame/app_browser.js";
import { tellForgetful } from "../frame/storage_warning.js";
import "../frame/page_loaded.js";

const form = document.getElementById("start"), params = new URLSearchParams(location.hash.slice(1));

onSubmit(form, async () => {
  const { address } = await call(location.pathname, {});
  const names = ["group", "name"].map((name) => [name, form.elements[name].value.trim()]);
  await leaveFor(`${address}/#${new URLSearchParams([...names, ["start", decodeURIComponent(location.pathname.split("/").pop())]])}`, "assign");
});
// A group that starts again brings its names along.
for (const name of ["group", "name"]) form.elements[name].value ||= params.get(name) ?? "";
tellForgetful();
await adviseBrowser();
form.querySelector("button").disabled = false;
