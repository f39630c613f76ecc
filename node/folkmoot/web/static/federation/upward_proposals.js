// Propose a text to a parent council, and take it up there as the delegate. form_actions.js passes these functions on.
import { kept } from "../base/browser_storage.js";
import { compare, encode, join } from "../base/codec.js";
import { attached, earlier, publishFileNames } from "../talk/files.js";
import { operationText, parseOperation, unhex } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { hash } from "../base/operation.js";
import { findRecord } from "../copy/signed_records.js";
import { insistSeen, listSeen } from "../deciding/seen_terms.js";
import { call, voice } from "../sending/submit_operation.js";

export async function proposeUp({ say }, { parent, version }) {
  await say("talk.about", { council: parseOperation(parent), on: parseOperation(version) }, { needs: [version] });
}

// Return the bytes of a version's title, text and files, each checked against the hash that its author signed.
async function readWording(council, version, salts) {
  async function read(record, index) {
    if (record.contents[index]) return record.contents[index][1];  // `findRecord` has checked it
    const id = operationText(unhex(record.id)), [, digest, size] = record.described[index];
    const data = new Uint8Array(await (await earlier(`/c/${council}/operations/${id}/contents/${index}`)).arrayBuffer());
    insistMatches(data.length === size && !compare(await hash(join(unhex(salts[`${id}/${index}`]), data)), digest));
    return data;
  }
  const record = await findRecord(council, parseOperation(version));
  insistMatches(["proposal.open", "proposal.amend"].includes(record.kind));
  let titled = record;
  while (!Number.isInteger(titled.body.title)) titled = await findRecord(council, titled.body.replaces);
  return Promise.all([read(titled, titled.body.title), ...[record.body.text, ...(record.body.files ?? [])].map((index) => read(record, index))]);
}

// Anyone in the parent can attach a rider to the copy, which the original's page does not show.
async function insistRidersSeen(parent, copy) {
  insistSeen(copy, await call(`/c/${parent}/agree/${copy}`, { seen: listSeen(copy, "") }));
}

// Copy the version to `parent`, and return the copy. In its destination, move its adoption or suggest it; on the way
// there, ask the next delegate. After a broken connection, the next press finds the copy and goes on.
// matter: the subject in the destination; empty for none, and null if the page did not ask.
// reason: that of a suggestion, as the page showed it.
async function copyUp(device, council, version, parent, destination, matter, reason) {
  const { plan: { status, files, matters, changes_title: changesTitle }, salts } = await call(`/c/${council}/up/${destination}/${version}`, {});
  const original = await readWording(council, version, salts), above = voice(device, parent);
  if (status.amends && parent === destination) {
    const parts = Object.entries({ text: original[1], ...(changesTitle && { title: original[0] }), ...(reason && { note: new TextEncoder().encode(reason) }) });
    const body = { on: parseOperation(status.amends), ...Object.fromEntries(parts.map(([name], index) => [name, index])) };
    return status.copy ?? above.say("proposal.suggest", body, { needs: [status.amends], files: parts.map(([, data]) => data) });
  }
  if (status.copy) insistMatches(!compare(encode(original), encode(await readWording(parent, status.copy, salts))));
  if (status.state === "taken up") return status.copy;
  if (parent === destination && (matter === null ? matters.length : matter && !matters.includes(matter))) throw new Error("subjects");
  const body = { title: 0, text: 1, ...attached(original.slice(0, 2), original.slice(2)) };
  const copy = status.copy ?? (await above.say("proposal.open", body, { files: original }));
  if (files.some(({ name }) => name)) await publishFileNames(above, copy, files);
  const on = parseOperation(copy), after = { needs: [copy] };
  if (parent === destination) {
    await insistRidersSeen(parent, copy);
    await above.say("motion.move", { effect: { kind: "adopt", proposal: on, version: on, ...(matter && { matter }) } }, after);
  } else {
    await above.say("talk.draft", { on, draft: true }, after);
    if (reason) await above.say("comment.write", { on, text: 0 }, { ...after, texts: [reason] });
    await proposeUp(above, { parent: status.amends ?? destination, version: copy });
  }
  return copy;
}

// way: the councils through which this delegate takes the text, the nearest first.
export async function takeUp({ council }, { parent: destination, way = destination, version, reason }, formData) {
  let [from, text] = [council, version];
  for (const parent of way.split(" ")) {
    const device = await kept(`above ${parent}`);
    if (!device && from === council) throw new Error("keyless");
    if (!device) return;  // she is asked again there, and told how to get the key
    [from, text] = [parent, await copyUp(device, from, text, parent, destination, formData.get("matter"), reason)];
  }
}
