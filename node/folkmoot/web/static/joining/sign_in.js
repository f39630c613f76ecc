// The page for people without a session: a member, whose key signs in; someone with an invitation; or a user of this
// computer, for whom 'moot hall' is waiting.
import { encode } from "../base/codec.js";
import { kept } from "../base/browser_storage.js";
import { sign } from "../base/key.js";
import { hex, parseOperation, parsePerson, personText } from "../base/ids.js";
import { busy, onSubmit } from "../frame/form_submit.js";
import { Away, call, inWords, signIn } from "../sending/submit_operation.js";
import { findIdleKey, recallPage } from "../keys/idle_lock.js";
import { offerPinForm } from "../keys/pin_form.js";
import { come } from "../keys/pin_lock.js";
import { people } from "../base/shared_computer.js";
import { tellForgetful } from "../frame/storage_warning.js";
import { founded, isFounding } from "../keys/founding_keys.js";
import { answerable } from "../rescue/restored_backup.js";
import { home, show, wait } from "./admission_pending.js";
import { arrived, go } from "./cookie_check.js";
import { adviseBrowser } from "../frame/app_browser.js";
import "../frame/page_loaded.js";

const [errorLine, codeForm, knockForm, pinForm, waitingLine] = ["said", "letter", "knock", "shared", "asked"].map((id) => document.getElementById(id));

// Say in the page's heading why this browser is not signed in.
// reason: the name of a `data-` attribute there.
function showReason(reason) {
  for (const line of document.querySelectorAll("[data-visitor]")) line.textContent = line.dataset[reason];
}

async function explain(device, refusal = null) {
  if (refusal) showReason(refusal.is_member ? "revoked" : "former");
  // At /open, a removed person enters a new invitation, unless an open page has sent her here.
  if (location.pathname !== "/open" || location.search === "?removed") await (await import("./removal_notice.js")).showRemoval(device);
}

async function openCode(text, scanned = false) {
  if (codeForm.getAttribute("aria-busy") === "true") return;
  const device = await kept("device"), end = busy(codeForm, codeForm.querySelector("button"));
  try {
    const reply = await call("/open", { text });
    if (reply.name !== null) return await knock(text, reply);
    const refusal = device && (await signIn(device).then(() => null, (error) => error));  // a member who can sign in gets their own pages
    // A hosted council is the only one at its address, so this phone's pending request must be for the same council.
    if (refusal?.rule === "asked" && "only" in codeForm.dataset) {
      end();
      return await wait(device, waitingLine, codeForm.dataset.asked);
    }
    await go("/hello");
  } catch (error) {
    end();
    // Applicants open their invitation again to check their request and later to sign in, even after it has expired.
    const isUsedUp = ["ticket-used", "ticket-crowded"].includes(error.rule);
    const isRevisit = isUsedUp || (scanned && error.rule === "stranger");
    if (device && isRevisit && !(await isFounding()) && !(await wait(device, waitingLine, codeForm.dataset.asked))) return;
    show();
    errorLine.textContent = error instanceof Away || isUsedUp || error.rule === "tries" ? inWords(codeForm, error) : codeForm.dataset.wrong;
  }
}

// Prove this browser's key for each membership. The waiting command has the person key, and asks for its passphrase.
async function knock(digits, { name, person, memberships }) {
  const sendProofs = async (device) => {
    const proofs = {};
    for (const membership of memberships) {
      const message = encode([parseOperation(membership), parsePerson(person), device.publicKey]);
      proofs[membership] = hex(await sign(device, "possession", message));
    }
    return call("/knock", { digits, device: personText(device.publicKey), proofs });
  };
  const stored = await kept("device");
  const reply = stored && (await signIn(stored).catch((error) => error));
  if (reply?.memberships?.some((one) => memberships.includes(one))) {
    await sendProofs(stored);
    return home();
  }
  const question = document.getElementById("awaited");
  question.textContent = question.dataset.you.replace("{name}", () => name);
  for (const part of document.querySelectorAll("main > header, #letter, #already")) part.hidden = part.id !== "welcome";
  knockForm.hidden = false;
  show();
  onSubmit(knockForm, async (statusLine) => {
    const { askAbout, confirmKeyFor, warnOnce } = await import("./key_holder.js");  // too large for every sign-in
    const { storeKey } = await import("./key_store.js");
    const present = await kept("device");  // someone may have signed in or out since the page was loaded
    const holder = present && (await askAbout(present));
    if (holder?.done) {
      // One person can have other recovery words in the terminal than in the browser.
      await warnOnce(knockForm, "member");
      await sendProofs(present);
      return home();
    }
    const publicKey = parsePerson(person);
    const isRevoked = holder?.rule === "standing";  // such a key can never be used again
    const mustReplace = async () => (await confirmKeyFor(knockForm, { publicKey }, memberships)) || isRevoked;
    const request = { called: name, by: hex(publicKey), memberships, mustReplace };
    let device = await storeKey(knockForm, request);
    if (device.shut && (await askAbout(device)).rule === "standing") device = await storeKey(knockForm, { ...request, ended: true });
    await sendProofs(device);
    await wait(device, statusLine, knockForm.dataset.sign);
  });
  knockForm.querySelector("button").disabled = false;
}

// On a shared computer, ask for the name and the PIN.
async function offerPinSignIn() {
  offerPinForm(pinForm, await people(), async (name, pin, statusLine) => {
    const confirmDeletion = async () => (await import("./key_holder.js")).confirmDeletion(pinForm);
    const device = await come(name, pin, confirmDeletion);
    statusLine.textContent = "";
    showReason("visitor");
    recallPage(name);
    await wait(device, statusLine, codeForm.dataset.asked, explain);
  });
  const idleKey = await findIdleKey();
  if (![...pinForm.who.options].some(({ value }) => value === idleKey)) return;
  pinForm.who.value = idleKey;
  showReason("idle");
}

answerable();
// This phone has moved to another server, of which this one may know nothing. If this fails, the next visit tries again.
kept("moved").then((moved) => moved && import("../rescue/rescue_move.js").then(({ offerReplacement }) => offerReplacement())).catch(() => {});
// A browser that was redirected with a cookie and is here again has lost the cookie.
const redirectedTo = arrived();
if (codeForm && redirectedTo !== null) waitingLine.textContent = document.body.dataset.cookies;
async function begin() {
  tellForgetful();
  await adviseBrowser();
  codeForm.addEventListener("submit", (event) => {
    event.preventDefault();
    openCode(new FormData(codeForm).get("digits"));
  });
  if (await founded().catch(() => false)) return home();
  // Only an invitation has digits after the #. Elsewhere, that is the name of a part of a page.
  const [device, scanned] = [await kept("device"), location.pathname === "/open" && location.hash.slice(1)];
  addEventListener("hashchange", () => location.reload());  // another invitation, in the same window
  codeForm.querySelector("button").disabled = false;
  await offerPinSignIn();  // someone else may use this computer while the first one waits to be admitted
  if (scanned) await openCode(scanned, true);
  else if (device && redirectedTo === null) await wait(device, waitingLine, (await isFounding()) ? "" : codeForm.dataset.asked, explain);
  else show();
}
if (codeForm) {
  await begin().catch((error) => {
    show();
    errorLine.textContent = inWords(codeForm, error);
  });
} else if (location.pathname.startsWith("/c/")) {
  // Someone who was removed from one council may still be signed in to another.
  kept("device").then((device) => device && explain(device)).catch(() => {});  // the page already says that it cannot be opened
}
