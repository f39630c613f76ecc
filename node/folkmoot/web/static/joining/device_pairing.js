// Add a new phone for someone whose key is on a computer: it shows digits that the owner types with 'moot device add',
// so no one has to type 24 words.
import { join } from "../base/codec.js";
import { hex, parseOperation, parsePerson, personText } from "../base/ids.js";
import { onSubmit } from "../frame/form_submit.js";
import { possession } from "../keys/proofs.js";
import { call } from "../sending/submit_operation.js";
import { pauseForAnswer, wait } from "./admission_pending.js";
import { isStoredKey } from "./arrived_keys.js";
import { confirmReplacement } from "./key_holder.js";
import { draftKey, isShared, storeKey } from "./key_store.js";
import { protectOtherWords } from "./other_words.js";

const form = document.getElementById("owned");
const [shown, digits, owner, statusLine, button] = ["#type", "#digits", "#owner", "[role=status]", "button"].map((selector) => form.querySelector(selector));

// The digits are derived from the key (node/folkmoot/engine/serialization/phone_code.py), so the hall cannot substitute another
// phone.
async function digitsOf({ publicKey }) {
  const message = join(new TextEncoder().encode("folkmoot phone 1\n"), publicKey);
  const number = BigInt("0x" + hex(new Uint8Array(await crypto.subtle.digest("SHA-256", message)))) % 10n ** 12n;
  return String(number).padStart(12, "0").match(/.{3}/g).join(" ");
}

async function waitForOwner(device) {
  const code = await digitsOf(device);
  for (let delayMs = 2000; ; delayMs = Math.min(1.2 * delayMs, 10000)) {
    const reply = await call("/waiting", { device: personText(device.publicKey) });
    if (reply.ended || reply.person) return reply;
    // Not before the first reply: a removed key is replaced, and the digits change with it.
    if (digits.textContent !== code) digits.textContent = code;
    shown.hidden = false;
    await pauseForAnswer(delayMs);
  }
}

// Return the key whose digits are shown. One that needs a PIN is only stored once its owner has said who she is.
async function offerKey(isReplaced) {
  if (await isShared()) return draftKey();
  return storeKey(form, { called: "", by: "", memberships: [], mustReplace: async () => isReplaced });
}

// The button first shows the digits. Once the owner has typed them, it confirms that this phone is theirs.
async function showDigits() {
  owner.textContent = "";
  await protectOtherWords(form);
  let device = await offerKey(await confirmReplacement(form));
  for (;;) {
    const { ended, person, mine } = await waitForOwner(device);
    const memberships = ended ? [] : mine.map(({ membership }) => membership);
    // Only now is it known whether a key that waits to be confirmed is this member's own.
    if (ended || (memberships.length && (await confirmReplacement(form, memberships)))) {
      device = await offerKey(true);
      continue;
    }
    owner.textContent = mine.length ? form.dataset.you.replace("{name}", () => mine[0].name) : form.dataset.nobody;
    if (!mine.length) return;
    button.textContent = form.dataset.yes;
    next = () => prove(device, parsePerson(person), mine);
    return;
  }
}

function startAgain() {
  next = showDigits;
  return showDigits();
}

async function prove(offered, publicKey, memberships) {
  const ids = memberships.map(({ membership }) => membership);
  // Someone else may have taken the key in another tab, while the question was open.
  const mustReplace = () => confirmReplacement(form, ids);
  if (!offered.seed && (await isShared())) return startAgain();
  const device = await storeKey(form, { called: memberships[0].name, by: hex(offered.publicKey), memberships: ids, seed: offered.seed, mustReplace });
  if (!(await isStoredKey(offered))) return startAgain();
  const signed = {};
  for (const { membership } of memberships) {
    const proof = await possession(device, publicKey, parseOperation(membership));
    signed[membership] = hex(proof);
  }
  try {
    await call("/waiting/proofs", { device: personText(device.publicKey), proofs: signed });
  } catch (error) {
    if (error.status !== 403) throw error;
    return startAgain();  // the hall was restarted, or 15 minutes have passed
  }
  await wait(device, statusLine, form.dataset.asked);
}

let next = showDigits;
onSubmit(form, () => next());
export const offer = () => (button.disabled = false);
