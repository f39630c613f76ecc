// Find signed operations by their ids. An id is a hash, so the server can withhold an operation, but cannot change it.
import { readEnvelope } from "../proofs/copy_epochs.js";
import { openReader } from "./copy_reader.js";
import { readBytes } from "./byte_requests.js";
import { withinSeconds } from "../base/browser_storage.js";
import { findEnclosed } from "../base/enclosure.js";
import { hex, operationText, parseOperation } from "../base/ids.js";
import { insistMatches } from "../base/mismatch.js";
import { Away } from "../sending/submit_operation.js";

export const COPY_SECONDS = 1;  // a long write can hold up the copy
const hasTexts = ({ body, contents }) => ["title", "text", "name", "reason"].every((field) => contents[body[field]] !== null);

async function fetchRecord(council, id) {
  const bytes = findEnclosed(hex(id)) ?? (await readBytes(`/c/${council}/signed/${operationText(id)}`));
  const record = await readEnvelope(bytes, hex(parseOperation(council))).catch(() => null);
  insistMatches(record?.id === hex(id));
  return record;
}

async function loadRecord(council, id) {
  const reading = openReader(council).findOperations([hex(id)]).then(([record]) => record, () => null);  // the storage may fail
  const copied = await withinSeconds(COPY_SECONDS, reading).catch(() => null);
  if (copied && hasTexts(copied)) return copied;
  try {
    const fetched = await fetchRecord(council, id);
    return { ...fetched, contents: fetched.contents.map((content, index) => content ?? copied?.contents[index] ?? null) };
  } catch (error) {
    if (error instanceof Away && (await reading)) return reading;
    throw error;
  }
}

// Return a verified operation as `parseEnvelope` does, from the copy or else from the server. Its texts are null if they
// were erased or are withheld. Throw `Away` without a connection, and an error if the server has no such operation.
// council: its id, as text. id: bytes.
const found = new Map();
export async function findRecord(council, id) {
  const name = `${council} ${hex(id)}`, record = found.get(name) ?? (await loadRecord(council, id));
  if (hasTexts(record)) found.set(name, record);
  return record;
}

// What this page has verified can be stored for a later one that has no connection, since the copy may not have it yet.
export const listFoundRecords = () => [...found].filter(([, { kind }]) => !kind.endsWith(".cast"));
export function restoreRecords(records = []) {
  for (const [name, record] of records) found.set(name, record);
}
