// The requests with which a browser keeps its copies (council_copy.js).
import { kept } from "../base/browser_storage.js";
import { join } from "../base/codec.js";
import { CopyStore, listCopiedCouncils } from "./copy_store.js";
import { CouncilCopy } from "./council_copy.js";
import { personText } from "../base/ids.js";
import { insist } from "../proofs/proof_signatures.js";
import { Away, answer } from "../sending/submit_operation.js";

const MAX_REPLY_BYTES = 32 * 1024 * 1024;
const throwAway = () => {
  throw new Away();
};

export const openCopy = (council) => new CouncilCopy(new CopyStore(council));

export const postForBytes = (path, body) => readBytes(path, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body), priority: "low" });

// Send a request, and return the bytes of the reply. Throw `Away` if the server refuses, or if the reply is cut short.
export async function readBytes(address, options) {
  const response = await fetch(address, options).catch(throwAway);
  const reader = response.body.getReader(), pieces = [];
  for (let size = 0; ; ) {
    const { done, value } = await reader.read().catch(throwAway);
    if (done) return response.ok ? join(...pieces) : throwAway();
    pieces.push(value);
    size += value.length;
    if (size > MAX_REPLY_BYTES) await reader.cancel();
    insist(size <= MAX_REPLY_BYTES, "large");
  }
}

// Delete the copies of the councils from which this phone was provably removed.
// current: a council in which it is known to be.
export async function deleteRemovedCopies(current = null) {
  const device = await kept("device");
  for (const council of device ? await listCopiedCouncils() : []) {
    const post = async (request) => postForBytes(`/c/${council}/copy/end`, { ...request, key: personText(device.publicKey), ...(await answer(device)) });
    if (council !== current) await openCopy(council).deleteIfRemoved(post);
  }
}
