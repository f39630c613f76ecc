// Start a group in an empty room on a server. The start page passes the names of the group and the founder in the
// address's fragment, which is not sent to servers. If both are there, this page founds the group without another
// press.
import { keep } from "../base/browser_storage.js";
import { show } from "./admission_pending.js";
import { leaveFor, once } from "../frame/form_submit.js";
import { foundCouncil } from "./founding.js";
import { lasting } from "./new_member_keys.js";
import { inWords } from "../sending/submit_operation.js";
import { adviseBrowser } from "../frame/app_browser.js";
import { needsWordsNow, tellForgetful } from "../frame/storage_warning.js";
import "../frame/page_loaded.js";

const form = document.getElementById("begin"), params = new URLSearchParams(location.hash.slice(1));
const [button, statusLine] = ["button", "[role=status]"].map((selector) => form.querySelector(selector));

form.addEventListener("submit", (event) => {
  event.preventDefault();
  once(form, button, async () => {
    await lasting();
    const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
    await foundCouncil(form, { name: form.elements.group.value }, { zone: timeZone });
    await keep("start", params.get("start") ?? "");
    await leaveFor(needsWordsNow ? "/words" : "/");
  }).catch((error) => {
    show();
    statusLine.textContent = inWords(form, error);
  });
});
tellForgetful();
button.disabled = false;
for (const name of ["group", "name"]) form.elements[name].value = params.get(name) ?? "";
history.replaceState(null, "", location.pathname);
if (params.get("group") && params.get("name") && form.checkValidity()) button.click();  // Safari 15 has no `requestSubmit`
else await adviseBrowser().then(show);
