// The link with which a member invites the others to carry on at another server. A phone contacts that server only if
// a device on its own roll has signed the link, since even an upload that is refused gives the log away.
import { encode } from "../base/codec.js";
import { hex, parseOperation, unhex } from "../base/ids.js";
import { sign, verify } from "../base/key.js";
import { insist } from "../proofs/proof_signatures.js";
import { WEEK_MS } from "./rescue_client.js";

const MAX_AHEAD_MS = 86400000;  // phones' clocks differ
const buildMessage = (council, origin, at) => encode([parseOperation(council), origin, at]);

// Return an address as a URL if a rescue may use it, or null. Only a page on this computer may use http.
// from: the council's old origin.
function parseAddress(text, from) {
  let url;
  try {
    url = new URL(text);
  } catch {
    return null;
  }
  const isLocal = url.protocol === "http:" && from.startsWith("http:") && /(^|\.)localhost$/.test(url.hostname);
  return (url.protocol === "https:" || isLocal) && !url.username ? url : null;
}

// from, origin: the old and the new server. at: the time, in ms.
export async function signLink(device, council, from, origin, at) {
  const signature = hex(await sign(device, "rescue", buildMessage(council, origin, at)));
  return `${from}/rescue#${new URLSearchParams({ to: origin, council, by: hex(device.publicKey), at, signature })}`;
}

// Return `{origin, sender}` for the fields of a link, with the sender's membership in hexadecimal.
export async function readLink(copy, fields, from, now) {
  const [origin, by, signature] = ["to", "by", "signature"].map((name) => fields.get(name) ?? ""), at = Number(fields.get("at"));
  const isWhole = parseAddress(origin, from)?.origin === origin && Number.isSafeInteger(at) && /^[0-9a-f]{128}$/.test(signature);
  insist(isWhole, "rescue-cut");
  const { roll } = await copy.getState(), [sender] = roll?.find(([, , , devices]) => devices.some((device) => hex(device) === by)) ?? [];
  insist(sender && (await verify(unhex(by), "rescue", buildMessage(copy.store.council, origin, at), unhex(signature))), "rescue-sender");
  insist(now - at < WEEK_MS && at - now < MAX_AHEAD_MS, "rescue-expired");
  return { origin, sender: hex(sender) };
}

// Return what a pasted text holds, among other words: `{fields}` of a member's link, `{origin, start}` for a host's
// start link, or `{origin, secret}` for the link that a computer shows for the first upload.
export function readPasted(text, from) {
  const url = parseAddress(/https?:\/\/[^\s<>"“”]+/i.exec(text)?.[0].replace(/[.,;)]+$/, "") ?? "", from);
  insist(url, "rescue-paste");
  const fields = new URLSearchParams(url.hash.slice(1)), [, start] = /^\/start\/(\w+)\/?$/.exec(url.pathname) ?? [];
  if (fields.has("to")) return { fields };
  insist(start || fields.get("first"), "rescue-paste");
  return start ? { origin: url.origin, start } : { origin: url.origin, secret: fields.get("first") };
}

// Return the origin of the council that a host has set up, which has to be below the host's own name.
export function readRoomAddress(address, hostOrigin) {
  const host = new URL(hostOrigin), room = parseAddress(String(address).replace(/^https:/, host.protocol), hostOrigin);
  insist(room?.host.endsWith(`.${host.host}`), "rescue-false");
  return room.origin;
}
