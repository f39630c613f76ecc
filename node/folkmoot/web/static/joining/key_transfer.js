// Browsers store keys per origin. When the hall's address changes, a window at the old address transfers what is stored
// there. Keys that scripts cannot read stay unreadable.
import { kept, listEntries } from "../base/browser_storage.js";
import { onSubmit } from "../frame/form_submit.js";
import { gettext } from "../base/phone_words.js";
import { signIn } from "../sending/submit_operation.js";
import { storeArrivedEntries } from "./arrived_keys.js";
import { go } from "./cookie_check.js";
import { confirmDeletion } from "./key_holder.js";
import "../frame/page_loaded.js";

// Return the entries that the window at the old address sends: an empty list if it was closed, or null if the browser
// blocked it.
function requestEntries(from) {
  return new Promise((resolve) => {
    addEventListener("message", ({ origin, data }) => origin === from && resolve(data));
    const popup = open(`${from}/along`, "_blank", "popup,width=400,height=400");
    if (!popup) return resolve(null);
    const timer = setInterval(() => {
      if (!popup.closed) return popup.postMessage("hello", "*");  // it may have no `opener`, but can answer this
      clearInterval(timer);
      setTimeout(resolve, 1000, []);  // its last message may still be on its way
    }, 500);
  });
}

async function importEntries(form) {
  const entries = await requestEntries(form.dataset.from);
  if (!entries) throw new Error("blocked");
  await storeArrivedEntries(entries, () => confirmDeletion(form));
  const device = await kept("device");
  if (!device) throw new Error("nothing");
  await signIn(device);
  go("/");
}

const [form, sender] = ["along", "gives"].map((id) => document.getElementById(id));
const asked = new AbortController();
async function sendEntries(recipient) {
  asked.abort();  // the other window keeps calling
  // A false page could name any recipient, but cannot hide or reword the browser's dialog.
  const address = new URL(sender.dataset.to).origin;
  if (!confirm(gettext("Let %(address)s sign in your name? Only agree if you are moving this phone there.", { address }))) return close();
  // The hall sets the recipient, so an address in a link cannot obtain the keys.
  recipient.postMessage(await listEntries(), address);
  close();
}
if (sender && opener) await sendEntries(opener);
else if (sender) addEventListener("message", ({ origin, source }) => origin === sender.dataset.to && sendEntries(source), { signal: asked.signal });
if (form) {
  onSubmit(form, () => importEntries(form));
  form.querySelector("button").disabled = false;
}
