// Checks that a certificate's vote was on the agenda of an assembly, and that the agenda was sent in time (chapter
// 18.8).

import { checkAnnounced, checkItem, checkSecondCall, itemsOf } from "./assemblies.mjs";
import { hash, hex, isBytes, require, same } from "./bytes.mjs";
import { decode, encode } from "./cbor.mjs";
import { isSixth, profileNamed } from "./charter.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { readEnvelope, signed } from "./operation.mjs";
import { readSignatures } from "./record.mjs";
import { fits } from "./shapes.mjs";

const FIELDS = ["call", "noticed", "gives", "first"];
const isList = (value) => Array.isArray(value) && value.every(isBytes);

/** Validate the `assembly` field of a certificate. Return null if it has none. */
export const readAnnouncement = (assembly) => {
  if (assembly === null) return null;
  const { call, noticed, gives = null, first = null } = assembly;
  require(Object.keys(assembly).every((field) => FIELDS.includes(field)) && isBytes(call) && isList(noticed), "certificate");
  require((gives === null || isList(gives)) && (first === null || (isList(first) && first.length === 2)), "certificate");
  return { call, noticed, gives, first };
};

const readSigned = (data, kind) => {
  const operation = readEnvelope(data);
  require(signed(operation) && operation.kind === kind && fits(operation), "certificate-envelope");
  return operation;
};

/**
 * Return the item of the agenda. Throw unless the vote was properly announced.
 * opening: the operation that opened the vote.
 * tellers: the keys of the tellers that counted it.
 */
export const checkAnnouncement = ({ call: data, noticed, first }, opening, charter, tellers) => {
  const { assembly: rules } = charter;
  const { q } = profileNamed(charter.tellers);
  const { body, contents } = opening;
  const convened = readEnvelope(data).kind === "assembly.convene";
  const call = readSigned(data, convened ? "assembly.convene" : "assembly.call");
  require(!convened || isSixth(charter), "call-rules");
  require(rules !== undefined && call.id === hex(body.call) && call.council === opening.council, "certificate-call");
  const item = itemsOf(call)[body.item];
  require(item?.title !== undefined && call.body.titles.length === call.body.items.length, "item-agenda");
  const { begins } = call.body;
  if (convened) checkItem(item, rules);
  checkAnnounced(body, contents[body.title], item, begins, rules);
  const notices = noticed.map((envelope) => readSigned(envelope, "teller.noticed"));
  require(notices.map(({ id }) => id).join() === body.noticed.map(hex).join() && notices.every((notice) => hex(notice.body.call) === call.id), "certificate-notice");
  require(new Set(notices.map(({ author }) => author)).size === notices.length && notices.length >= q, "certificate-notice");
  require(notices.every(({ time }) => BigInt(time) <= BigInt(begins) - 1000n * BigInt(rules.notice)), "item-notice");
  if ((body.again ?? null) !== null) checkFirst(first, body, rules, q, tellers, convened);
  return item;
};

const checkFirst = (first, body, rules, q, tellers, convened) => {
  require(first !== null, "certificate-first");
  const certificate = readSigned(first[0], "teller.certify");
  const opening = readSigned(first[1], "assembly.open");
  const record = certificate.places[certificate.body.record].bytes;
  const { round, signatures } = readSignatures(certificate.places[certificate.body.signatures].bytes);
  const message = encode([hash(record), round]);
  const valid = signatures.filter(([key, signature]) => tellers.some((teller) => same(teller, key)) && verify(key, DOMAINS.DECISION, message, signature));
  const fields = decode(record);
  require(certificate.id === hex(body.again) && hex(fields.ballot) === opening.id && same(opening.body.call, body.call) && valid.length >= q, "certificate-first");
  checkSecondCall(body, opening.body, fields, rules, convened);
};
