// Hours between communes. A delegate records them in the parent council from their own council's pages, with a separate
// key for that council. form_actions.js passes these functions on.
import { kept } from "./browser_storage.js";
import { hourLines as lines, signed } from "./hour_entries.js";
import { parseOperation } from "./ids.js";
import { voice } from "./submit_operation.js";

const signers = {};
async function signerFor(parent) {
  const key = await kept(`above ${parent}`);
  if (!key) throw new Error("unspoken");
  return (signers[parent] ??= voice(key, parent));
}

// Return the lines of an entry.
// minutes: positive if `first` gave the time, negative if `second` did.
const linesBetween = (first, second, minutes) => (minutes > 0 ? lines(first, second, minutes) : lines(second, first, -minutes));

// given: one record for each time that help was given: the other commune, the minutes, the day, and the entry in this
// council's book, which keeps two equal records apart.
export async function carryHours(_, { parent, seat, given }) {
  const signer = await signerFor(parent);
  for (const record of given.trim().split(" ")) {
    const [other, minutes, day, entry] = record.split(",");
    await signer.say("book.entry", { day, unit: "min", lines: linesBetween(other, seat, Number(minutes)), mark: parseOperation(entry) });
  }
  signer.done();
}

export const ofUs = ({ say }, { seat, minutes, day, entry }, formData) =>
  say("book.entry", { day, unit: "min", lines: linesBetween(`seat:${seat}`, formData.get("who"), Number(minutes)), mark: parseOperation(entry) });

async function signInParent({ parent, entry }, no) {
  const signer = await signerFor(parent);
  await signed(signer, entry, no);
  signer.done();
}
export const soAbove = (_, data) => signInParent(data);
export const notSoAbove = (_, data) => signInParent(data, true);
