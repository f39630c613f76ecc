// Requests whose replies are bytes, such as signed operations.
import { join } from "../base/codec.js";
import { insist } from "../proofs/proof_signatures.js";
import { Away } from "../sending/submit_operation.js";
import { fetchUnlessStalled } from "../sending/stalled_requests.js";

const MAX_REPLY_BYTES = 32 * 1024 * 1024;
const throwAway = () => {
  throw new Away();
};

export const postForBytes = (path, body, signal) => readBytes(path, { signal, method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body), priority: "low" });

// Send a request, and return the bytes of the reply. Throw `Away` if the server refuses, or if the reply is cut short.
export async function readBytes(address, options) {
  const response = await fetchUnlessStalled(address, options).catch(throwAway);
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
