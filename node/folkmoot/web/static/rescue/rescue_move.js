// What a browser does at a council's old address when the council carries on at another server.
import { change, clear, kept, listEntries } from "../base/browser_storage.js";
import { decode, encode } from "../base/codec.js";
import { countMembers } from "../proofs/copy_epochs.js";
import { openCopy } from "../copy/copy_requests.js";
import { postForBytes, readBytes } from "../copy/byte_requests.js";
import { listCopiedCouncils } from "../copy/copy_store.js";
import { hex, operationText, parseOperation, personText } from "../base/ids.js";
import { insist } from "../proofs/proof_signatures.js";
import { WEEK_MS } from "./rescue_client.js";
import { readRoomAddress } from "./rescue_link.js";
import { signIn } from "../sending/submit_operation.js";

const SIGN_IN_MS = 15000;  // a gateway takes ten seconds to report that a hall is unreachable
const REMIND_MS = 86400000;

export function withinTime(promise, fallback) {
  let timer;
  return Promise.race([promise, new Promise((resolve) => (timer = setTimeout(resolve, SIGN_IN_MS, fallback)))]).finally(() => clearTimeout(timer));
}

// Return whether the old server has the council: it signs this phone in to it, or knows that the phone was removed.
// If so, the copy is updated.
export async function isOldServerBack(council, device) {
  const isBack = signIn(device).then(({ councils }) => councils?.includes(council) ?? true, ({ rule }) => rule === "standing");
  if (!(await withinTime(isBack, false))) return false;
  // The server is back even if this fails.
  await openCopy(council).update(hex(device.publicKey), (request) => postForBytes(`/c/${council}/copy`, request)).catch(() => {});
  return true;
}

// Return the origin of another server that may still complete a rescue with this phone's signature, or null.
export async function findOpenSignature(council) {
  const signed = await kept(`rescue ${council}`);
  const isOpen = signed && signed.origin !== location.origin && !signed.isSettled && Date.now() - signed.at < WEEK_MS;
  return isOpen && !(await kept("moved")) ? signed.origin : null;
}

// Call this when the old server has answered. Only the rescue page may contact the other one, so go there to withdraw
// an open signature. If that fails, it is tried again a day later.
export async function leaveToWithdraw(council) {
  const signed = await kept(`rescue ${council}`);
  if (!(await findOpenSignature(council)) || Date.now() - signed.reminded < REMIND_MS) return;
  await change(`rescue ${council}`, (stored) => ({ ...stored, reminded: Date.now() }));
  location.assign(`/rescue#${new URLSearchParams({ council })}`);
}

// Ask a host for a place for the council, and return its origin. start: the secret of the host's start link.
export async function requestRoom(council, { origin, start }) {
  const body = encode({ secret: start, council: parseOperation(council) });
  const { refused, address } = decode(await readBytes(`${origin}/rescue/api/start`, { method: "POST", body, redirect: "error" }));
  insist(!refused, refused === "host-link" ? "replaced" : String(refused));
  return readRoomAddress(address, origin);
}

// Give the old server the replacement that this phone has, so that it stops counting if it has come back.
export async function offerReplacement() {
  const moved = await kept("moved");
  if (!moved?.replacement) return;
  if (["inserted", "reported", "ignored"].includes(await postReplacement(moved.replacement))) await change("moved", (stored) => ({ ...stored, replacement: null }));
}

const postReplacement = async (body, query = "") => decode(await readBytes(`/rescue/api/replaced${query}`, { method: "POST", body })).outcome;

// The same after a rescue at this address, which leads to the old computer again.
export async function offerCopiedReplacements(copy) {
  for (const replacement of await copy.listReplacements()) await postReplacement(replacement, "?same=true");
}

// Return the `entries` and the `records` of the copy that this phone takes to the new server. Its key
// moves only if it is used for no other council here.
export async function listBelongings(council) {
  const { publicKey, shut } = await kept("device");
  const used = (await kept(`councils ${personText(publicKey)}`)) ?? [], copy = openCopy(council);
  insist([...used, ...(await listCopiedCouncils())].every((one) => one === council), "rescue-several");
  const { roll, device } = await copy.getState(), [membership] = roll.find((row) => countMembers([row], [device]));
  const personal = ["device", shut, "words", `leave ${operationText(membership)}`];
  const entries = (await listEntries()).filter(([name]) => personal.includes(name) || (name.includes(council) && !/^(rescue|delivered) /.test(name)));
  return { entries, records: await copy.store.listAll() };
}

// Pass the belongings to a window at the new address, and wait until it has the key. Everything is deleted here only if
// it has stored the copy too. Call this directly after a press.
export async function handOver(origin, belongings) {
  const popup = open(`${origin}/rescue/arrival#moving`);
  insist(popup, "rescue-blocked");
  // That window may have no `opener`, but it can answer a message.
  const timer = setInterval(() => (popup.closed ? clearInterval(timer) : popup.postMessage("hello", "*")), 300);
  const outcome = await new Promise((resolve) => {
    addEventListener("message", (event) => {
      if (event.origin !== origin || event.source !== popup) return;
      clearInterval(timer);
      if (event.data === "ready") popup.postMessage(belongings, origin);
      if (event.data === "stored" || event.data === "key") resolve(event.data);
    });
  });
  if (outcome === "stored") await clear();
}
