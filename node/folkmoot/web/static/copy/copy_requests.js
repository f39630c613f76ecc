// The requests with which a browser keeps its copies (council_copy.js).
import { kept } from "../base/browser_storage.js";
import { postForBytes } from "./byte_requests.js";
import { CopyStore, listCopiedCouncils } from "./copy_store.js";
import { CouncilCopy } from "./council_copy.js";
import { personText } from "../base/ids.js";
import { answer } from "../sending/submit_operation.js";

export const openCopy = (council) => new CouncilCopy(new CopyStore(council));

// Delete the copies of the councils from which this phone was provably removed.
// current: a council in which it is known to be.
export async function deleteRemovedCopies(current = null) {
  const device = await kept("device");
  for (const council of device ? await listCopiedCouncils() : []) {
    const post = async (request) => postForBytes(`/c/${council}/copy/end`, { ...request, key: personText(device.publicKey), ...(await answer(device)) });
    if (council !== current) await openCopy(council).deleteIfRemoved(post);
  }
}
