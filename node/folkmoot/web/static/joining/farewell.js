// The page shown after leaving a council. The council's name is in the address's fragment, which is not sent to
// servers.
import { kept } from "../base/browser_storage.js";
import { CopyStore } from "../copy/copy_store.js";
import "../frame/page_loaded.js";

const heading = document.getElementById("left");
const params = new URLSearchParams(location.hash.slice(1)), name = params.get("council");
if (name) heading.textContent = heading.dataset.named.replace("{council}", () => name);
document.getElementById("others").hidden = !params.has("others");
history.replaceState(null, "", location.pathname);
// Anyone can link to this page, so only the departure that this phone has signed deletes its copy.
const council = params.get("id");
if (await kept(`left ${council}`)) await new CopyStore(council).clear();
