// Propose a council's text to its common council: a member asks, and the delegate takes it up.
import { readId, readText } from "./arguments.js";
import { Refused } from "./node_client.js";
import { checkTerms } from "./terms.js";

const readParts = ({ client }, council, parts) => Promise.all(parts.map(([id, index]) => client.download(`/v1/councils/${council}/operations/${id}/contents/${index}`)));
const isSame = (first, second) => first.length === second.length && first.every((bytes, index) => !Buffer.compare(bytes, second[index]));

// Sign what is missing, and return the text's id in the signer's council.
export async function proposeUp(signer, version, parent, matter, attached) {
  readId(version, "version");
  readText(matter ?? "", "matter");
  const plan = await signer.get(`/upward-proposals/${version}`, { member: signer.me.membership, parent, matter }), { status } = plan;
  if (status.parent === signer.council) return takeUp(signer, plan, plan.matter || matter, attached);
  if (!status.by) await signer.sign("talk.about", { council: status.amends || status.destination || status.parent, on: version }, { needs: [version] });
  return version;
}

async function takeUp(signer, plan, matter, attached) {
  const { status } = plan, original = await readParts(signer, status.council, plan.parts), [title, text, ...files] = original;
  if (status.amends && status.destination === status.parent) {
    return status.copy ?? signer.sign("proposal.suggest", { on: status.amends, text, ...(plan.changes_title && { title }), ...(plan.reason && { note: plan.reason }) });
  }
  if (status.copy && !isSame(original, await readParts(signer, status.parent, plan.copied_parts))) {
    throw new Refused("upward-changed", `The copy in ${status.parent_name} differs. Withdraw it, and try again.`);
  }
  const copy = status.copy ?? (await signer.sign("proposal.open", { title, text, ...(files.length && { files }) }));
  if (status.state === "taken up") return copy;
  const names = plan.files.map(({ name }) => name);
  if (names.some(Boolean)) await signer.sign("talk.names", { on: copy, names: names.join("\n") });
  if (status.destination && status.destination !== status.parent) {
    await signer.sign("talk.draft", { on: copy, draft: true });
    if (plan.reason) await signer.sign("comment.write", { on: copy, text: plan.reason });
    await signer.sign("talk.about", { council: status.amends || status.destination, on: copy }, { needs: [copy] });
    return copy;
  }
  checkTerms(await signer.get(`/terms/${copy}`), attached);
  await signer.sign("motion.move", { effect: { kind: "adopt", proposal: copy, version: copy, ...(matter && { matter }) } }, { needs: [copy] });
  return copy;
}
