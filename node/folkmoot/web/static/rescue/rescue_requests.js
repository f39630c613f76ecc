// The requests and the storage with which a browser takes part in a rescue (rescue_client.js).
import { keep, kept } from "../base/browser_storage.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { openCopy } from "../copy/copy_requests.js";
import { readBytes } from "../copy/byte_requests.js";
import { listCopiedCouncils } from "../copy/copy_store.js";
import { hex } from "../base/ids.js";
import { repeat } from "../sending/repeated_operations.js";
import { RescueClient, WEEK_MS } from "./rescue_client.js";
import { call, place } from "../sending/submit_operation.js";

// options: as for `RescueClient`. origin: the server's address.
export function openRescue(council, device, { origin = location.origin, ...options } = {}) {
  const post = (route, body) => readBytes(`${origin}/rescue/api/${route}`, { method: "POST", body, redirect: "error" });
  const memory = { get: () => kept(`rescue ${council}`), set: (signed) => keep(`rescue ${council}`, signed) };
  return new RescueClient({ copy: openCopy(council), device, server: { origin, post }, memory, ...options });
}

// Give this hall what it lacks after a restore or a rescue, once for each.
// occasion: the hall's name for that restore or rescue. Without one, this phone asks anyway.
export async function deliverCopy(council, device, occasion = null) {
  await uploadCopy(council, device, occasion);
  const [, began] = /^rescued (\d+)$/.exec(occasion) ?? [];
  if (began) await repeatOwn(council, device, Number(began));
}

// Send what this phone signed before a rescue, but its copy could not deliver: it was too new for the copy, or builds on
// a lost epoch. Texts that were erased since stay away.
async function repeatOwn(council, device, began) {
  const signed = ((await kept(`signed ${council}`)) ?? []).filter(({ at }) => at < began + WEEK_MS);
  if (signed.every(({ done }) => done === began)) return;
  const operations = await Promise.all(signed.map(({ bytes }) => parseEnvelope(bytes))), [erased = {}] = await openCopy(council).store.get(["erased"]);
  // An entry in the accounts still counts without its text. Its erasure follows it.
  const isGone = ({ id, kind }) => kind.startsWith("comment.") && erased[id];
  const wanted = new Set(signed.filter((_, index) => !isGone(operations[index])).map(({ bytes }) => hex(bytes)));
  const post = (address, data) => call(address, data, "application/cbor");
  await repeat({ path: `/c/${council}`, council, device }, began, post, place, ({ bytes }) => wanted.has(hex(bytes)));
}

async function uploadCopy(council, device, occasion) {
  if ((occasion && (await kept(`delivered ${council}`)) === occasion) || !(await openCopy(council).getState()).epoch) return;
  const rescue = openRescue(council, device), { stage } = await rescue.deliver();
  if (!["restored", "here", "ahead", "conflict"].includes(stage)) return;
  await rescue.supplyAttachments();
  if (occasion && stage !== "ahead") await keep(`delivered ${council}`, occasion);
}

// A hall that was restored from an older backup does not know this phone, until the phone has delivered its copy.
export async function deliverAllCopies(device) {
  for (const council of await listCopiedCouncils()) await deliverCopy(council, device);
}
