// Add another phone of a member: the recovery words are typed here, the phone proves its key, and a member publishes
// that in the log. The same press revokes lost phones.
import { kept } from "../base/browser_storage.js";
import { hex, parseOperation, parsePerson, personText } from "../base/ids.js";
import { offer as offerOwned } from "./device_pairing.js";
import { person as personOf, prepareEnd } from "../keys/person_key.js";
import { once } from "../frame/form_submit.js";
import { deviceOffer, ending, proofs } from "../keys/proofs.js";
import { noteReplacedKeys } from "../keys/replaced_keys.js";
import { answer, call, inWords, signIn } from "../sending/submit_operation.js";
import { home, wait } from "./admission_pending.js";
import { confirmKeyFor } from "./key_holder.js";
import { storeKey } from "./key_store.js";
import { adviseBrowser } from "../frame/app_browser.js";
import "../frame/page_loaded.js";

const [form, statusLine, offer, elsewhere, which] = ["mine", "said", "offer", "elsewhere", "which"].map((id) => document.getElementById(id));

// Return which phones are lost. If there are several, the member chooses, by when they were added and last used.
function findLostDevices(memberships, formData) {
  if (!formData.has("lost")) return [];
  const devices = new Map(memberships.flatMap(({ devices }) => devices).map((one) => [one.device, one]));
  if (devices.size < 2) return [...devices.keys()];
  if (!which.hidden) {
    const ticked = formData.getAll("which");
    if (ticked.length) return ticked;
  }
  const day = new Intl.DateTimeFormat(document.documentElement.lang, { day: "numeric", month: "long" });
  const rows = [...devices.values()].map(({ device, since, last }) => {
    const [row, checkbox] = [document.createElement("label"), document.createElement("input")];
    Object.assign(checkbox, { type: "checkbox", name: "which", value: device });
    row.className = "answer";
    const template = last ? which.dataset.used : which.dataset.unused;
    row.append(checkbox, " ", template.replace("{since}", day.format(since)).replace("{last}", last ? day.format(last) : ""));
    return row;
  });
  which.replaceChildren(which.firstElementChild, ...rows);
  which.hidden = false;
  throw new Error("which");
}

async function addPhone(formData) {
  const person = await personOf(formData.get("words"));
  const memberships = await call("/who", { key: personText(person.publicKey), ...(await answer(person)) });
  const lost = findLostDevices(memberships, formData);
  const ids = memberships.map(({ membership }) => membership);
  const mustReplace = () => confirmKeyFor(form, person, ids);
  const getDevice = (ended) => storeKey(form, { called: memberships[0].name, by: hex(person.publicKey), memberships: ids, ended, mustReplace });
  let device = memberships.length && (await getDevice(false));
  // Revoking a key would lock the computers that it has added out of a group. "My devices" explains that first.
  const spared = memberships.filter((one) => one.is_group).flatMap(({ devices }) => devices).filter(({ nodes }) => nodes.length).map((one) => one.device);
  let waitingText = form.dataset.asked;
  for (let index = 0; index < memberships.length; index++) {
    const { council, membership, devices } = memberships[index];
    const [councilId, membershipId] = [parseOperation(council), parseOperation(membership)];
    const { grant, possession } = await proofs(person, device, membershipId);
    const lostHere = devices.filter((one) => lost.includes(one.device)).map(({ device }) => device);
    const revocations = lostHere.map(async (key) => ({ device: key, grant: hex(await ending(person, councilId, membershipId, parsePerson(key))) }));
    const proven = { membership, device: personText(device.publicKey), grant: hex(grant), possession: hex(possession), lost: await Promise.all(revocations) };
    await prepareEnd(person, device, councilId, membershipId);  // it says whose key this is, even if the response is lost
    const others = devices.map((one) => one.device).filter((one) => !lost.includes(one) && !spared.includes(one));
    if (await noteReplacedKeys(person, device, { council, membership }, others)) waitingText = `${form.dataset.asked} ${form.dataset.replaces}`;
    const reply = await call("/phones", proven);
    if (reply.ended) {  // it was reported as lost, and was found again
      device = await getDevice(true);
      index = -1;
      continue;
    }
    offer.textContent = await deviceOffer(membershipId, person, device);
    elsewhere.hidden = false;
  }
  form.reset();
  which.hidden = true;
  statusLine.textContent = memberships.length ? waitingText : form.dataset.nobody;
  if (!memberships.length) return;
  form.dataset.waits = "";  // there is nothing more to fill in
  history.replaceState({ waits: true }, "");  // for a reload
  form.scrollIntoView({ block: "center" });
  await wait(device, statusLine, waitingText);
  delete form.dataset.waits;
}

// Wait above the forms, until someone uses one: this may be another visit, or another person.
function waitUnlessUsed(device) {
  const line = document.getElementById("waiting");
  const used = new AbortController();
  const stop = () => {
    used.abort();
    line.remove();
  };
  for (const type of ["input", "submit"]) addEventListener(type, stop, { once: true });
  line.hidden = false;
  scrollTo(0, 0);  // a reload returns to the empty form
  return wait(device, line, form.dataset.asked, null, used.signal).then(stop);
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  once(form, form.querySelector("button"), () => addPhone(new FormData(form))).catch((error) => (statusLine.textContent = inWords(form, error)));
});
await adviseBrowser();
// If this phone's key already belongs to a member, it cannot be added for another.
const storedDevice = await kept("device");
const reply = storedDevice && (await signIn(storedDevice).catch((error) => error));
const isWaiting = reply?.rule === "asked" && reply.returns && !reply.code;
if (reply?.done && history.state?.waits) await home();
else if (reply?.done) statusLine.textContent = inWords(form, new Error("taken"));
else {
  form.querySelector("button").disabled = false;
  offerOwned();
  if (isWaiting && !form.elements.words.value) waitUnlessUsed(storedDevice);
}
