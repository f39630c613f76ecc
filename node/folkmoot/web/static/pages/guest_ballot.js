// A guest checks the proof of a result.
import { checkProof } from "../proofs/proof_check.js";
import { Away, inWords } from "../sending/submit_operation.js";
import { once } from "../frame/form_submit.js";
import { returnMember } from "../joining/member_return.js";
import "../frame/page_loaded.js";
import { fetchUnlessStalled } from "../sending/stalled_requests.js";

returnMember();

const form = document.getElementById("check"), button = form?.querySelector("button");
form?.addEventListener("submit", async (event) => {
  event.preventDefault();
  const statusLine = form.querySelector("[role=status]"), { proof, ballot, record, right, wrong } = form.dataset;
  await once(form, button, async () => {
    const response = await fetchUnlessStalled(proof).catch(() => {
      throw new Away();
    });
    const { title } = document.getElementById("question").dataset;  // a browser may have translated the heading
    const result = response.ok && (await checkProof(new Uint8Array(await response.arrayBuffer()), { ballot, record, title }).catch(() => null));
    statusLine.textContent = result ? right.replace("{signed}", result.signed).replace("{all}", result.tellers) : wrong;
  }).catch((error) => (statusLine.textContent = inWords(form, error)));
});
if (button) button.disabled = false;
