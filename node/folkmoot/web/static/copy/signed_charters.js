// Fetch the charter that a motion or a ballot would replace. Its digest is in the effect, so the server cannot change it.
import { decode } from "../base/codec.js";
import { findEnclosed } from "../base/enclosure.js";
import { hex, unhex } from "../base/ids.js";
import { hash } from "../base/operation.js";
import { call } from "../sending/submit_operation.js";

// Return the charter with this digest, or null if the server does not supply it. council: its id, as text.
export async function fetchCharter(council, digest) {
  const data = findEnclosed(hex(digest)) ?? unhex((await call(`/c/${council}/rules/signed/${hex(digest)}`, {})).charter ?? "");
  return hex(await hash(data)) === hex(digest) ? decode(data) : null;
}
