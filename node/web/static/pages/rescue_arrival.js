// The page at a council's new address that receives a phone's key and copy from the old one (rescue_move.js), or makes a new link.
import { go } from "../joining/cookie_check.js";
import { keep, kept, names } from "../base/browser_storage.js";
import { chat } from "../frame/chat.js";
import { openCopy } from "../copy/copy_requests.js";
import { hex } from "../base/ids.js";
import { signLink } from "../rescue/rescue_link.js";
import { signIn } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const [statusLine, form] = ["arrival", "rescue-share"].map((id) => document.getElementById(id));
const { from, council } = statusLine.dataset;

// Store the key only if the council lists it. Stored values are never overwritten, so that no link can lock someone out.
async function receive({ entries, records }, sender) {
  const device = new Map(entries).get("device"), stored = await kept("device");
  if (stored && (!stored.publicKey || hex(stored.publicKey) !== hex(device.publicKey))) throw new Error("taken");
  await signIn(device);
  const existing = new Set(await names());
  for (const [name, value] of entries) if (!existing.has(name)) await keep(name, value);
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
