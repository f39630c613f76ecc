// Found the council of this hall, with keys that are created in this browser.
import { decode } from "../base/codec.js";
import { founded, founding } from "../keys/founding_keys.js";
import { unhex } from "../base/ids.js";
import { nameIn, newKeys } from "./new_member_keys.js";
import { envelope } from "../base/operation.js";
import { prepareEnd } from "../keys/person_key.js";
import { proofs } from "../keys/proofs.js";
import { call } from "../sending/submit_operation.js";

async function sendFounding(form, settings, query) {
  const draft = await call("/begin/draft", settings);
  await founding();
  const { device, person } = await newKeys(form, "begin");
  const { grant } = await proofs(person, device, unhex(draft.nonce));
  const body = { ...decode(unhex(draft.body)), person: person.publicKey, grant, name: 0 };
  const operation = await envelope({ council: new Uint8Array(), author: device, depth: 0, deps: [], kind: "council.found", body, texts: [nameIn(form)], time: draft.now });
  await prepareEnd(person, device, operation.id, operation.id);
  await call(`/begin?${new URLSearchParams(query)}`, operation.bytes, "application/cbor");
}

// settings: the council's name and size, for its charter.
// query: other data for the hall.
export async function foundCouncil(form, settings, query) {
  try {
    await sendFounding(form, settings, query);
  } catch (error) {
    // If the response to an earlier press was lost, the existing council is the one that it founded.
    if (error.rule !== "begun" || !(await founded())) throw error;
  }
  await founded();
}
