// The page at a council's new address that receives a phone's key and copy from the old one (rescue_move.js), or makes a new link.
import { go } from "../joining/cookie_check.js";
import { isStoredKey, storeArrivedEntries } from "../joining/arrived_keys.js";
import { askAboutKey, isSpare } from "../joining/key_holder.js";
import { kept } from "../base/browser_storage.js";
import { chat } from "../frame/chat.js";
import { openCopy } from "../copy/copy_requests.js";
import { signLink } from "../rescue/rescue_link.js";
import { signIn } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const [statusLine, form] = ["arrival", "rescue-share"].map((id) => document.getElementById(id));
const { from, council } = statusLine.dataset;

// No one presses a button here, so only what no one needs makes way.
async function insistOnSpareKey() {
  if ((await kept("device"))?.shut) return;  // its owner's PIN opens it again
  const reply = await askAboutKey();
  if ((await kept("words")) || (reply && !(await isSpare(reply)))) throw new Error("taken");
}

// Store the key only if the council lists it.
async function receive({ entries, records }, sender) {
  const device = new Map(entries).get("device");
  if (!(await isStoredKey(device))) await insistOnSpareKey();
  await signIn(device);
  await storeArrivedEntries(entries, insistOnSpareKey);
  await signIn(await kept("device"));  // the old address deletes the key next, so it has to work from this storage
  const hasCopy = await openCopy(council).adopt(records).catch(() => false);  // otherwise it stays at the old address
  sender.postMessage(hasCopy ? "stored" : "key", from);
  await go(`/c/${council}`);
}

// Pages that earlier releases have stored send no greeting, and wait for a message through `opener`.
if (opener || location.hash === "#moving") {
  let sender = opener;
  const timer = setTimeout(() => (statusLine.textContent = statusLine.dataset.alone), 10000);
  addEventListener("message", ({ origin, source, data }) => {
    if (origin !== from) return;
    if (!sender) (sender = source).postMessage("ready", from);
    if (source !== sender || data === "hello") return;
    clearTimeout(timer);
    receive(data, sender).catch((error) => (statusLine.textContent = statusLine.dataset[error.message === "taken" ? "taken" : "failed"]));
  });
  statusLine.textContent = statusLine.dataset.waiting;
  sender?.postMessage("ready", from);
} else {
  const device = await kept("device").catch(() => null);
  statusLine.textContent = statusLine.dataset[device ? "here" : "elsewhere"];
  const address = device?.secret && (await signLink(device, council, from, location.origin, Date.now()));
  form.hidden = !address;
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    form.querySelector("[role=status]").textContent = (await chat(null, { ...form.dataset, address })).told;
  });
  form.querySelector("button").disabled = false;
}
