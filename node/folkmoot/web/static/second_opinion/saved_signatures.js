// List everything that a saved copy (saved_copy.js) has in one member's name, as lines of saved_report.js.
import { decode } from "../base/codec.js";
import { listValidSigners } from "../proofs/copy_epochs.js";
import { shortenKey } from "../words/signed_names.js";
import { hex } from "../base/ids.js";
import { findEffect } from "../words/operation_words.js";
import { gettext, language } from "../base/phone_words.js";
import { Report } from "../proofs/proof_report.js";
import { readPart, readText } from "../proofs/proof_signatures.js";
import { orNull } from "./saved_history.js";
import { DECIDING, describeReplacement, formatFields } from "./saved_operations.js";

const MAX_QUOTE_LENGTH = 300;
const shorten = (text) => (text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text);
export const formatTime = ({ time }) => new Report({ language: language === "en" ? "en-GB" : language }).formatDate(Number.isInteger(time) && time > 0 ? time : 0, { timeStyle: "short" });

// Return the line that unfolds the words of a version.
export async function foldText(copy, id) {
  const version = copy.find(id), text = await orNull(() => readText(version, version.body.text));
  return text === null ? ["plain", gettext("The text is not in this copy.")] : ["fold", gettext("Read the text"), () => [["text", text]].values()];
}

function describeOther(operation) {
  const { kind, body } = operation, texts = [body.title, body.text].filter(Number.isInteger).map((index) => readText(operation, index) ?? "…");
  if (texts.length && /^(comment|proposal|talk|topic)\./.test(kind)) return gettext("Wrote: %(text)s", { text: shorten(texts.join(" · ")) });
  return gettext("An entry of the kind “%(kind)s”: %(fields)s", { kind, fields: shorten([...texts, formatFields(body)].join(" · ")) });
}

async function* describeOperations(copy, operations) {
  const results = new Map([...copy.results.values()].map((result) => [hex(result.record.ballot), result]));
  for (const operation of operations) {
    yield ["entry", (await orNull(() => DECIDING.get(operation.kind)?.(copy, operation, results))) ?? describeOther(operation)];
    yield ["note", `${formatTime(operation)} · ${shortenKey(operation.key)}`];
    // The versions of a text usually share their title.
    const effect = DECIDING.has(operation.kind) && (await orNull(() => findEffect(copy, operation)));
    if (effect?.kind === "adopt") yield await foldText(copy, effect.version);
  }
}

// memberships: those of one person, who may have left and come back.
export const describeSignatures = async function* (copy, memberships) {
  const devices = new Map(memberships.flatMap(({ enrolments }) => [...enrolments])), ids = memberships.map(({ id }) => hex(id));
  const isForMember = ({ kind, author, body }) => copy.owners.has(author) && ids.includes(copy.find({ "proxy.cast": body.for, "device.revoke": body.membership }[kind])?.id);
  const signed = [...copy.operations.values()].filter((operation) => devices.has(operation.author) || isForMember(operation)).reverse();
  for (const { device, operation, isGranted } of devices.values()) {
    const values = { device: shortenKey(device), time: operation ? formatTime(operation) : "…" };
    yield isGranted ? ["note", gettext("Device %(device)s, added on %(time)s", values)] : ["warning", gettext("Device %(device)s was added without this member’s signature.", values)];
  }
  // In a rescue, members sign the epoch itself, and no operation of their own.
  for (const epoch of copy.findOperations(copy.epochs.filter(({ isByMembers }) => isByMembers).map(({ operation }) => operation))) {
    const signers = await listValidSigners(readPart(epoch, epoch.body.record), decode(readPart(epoch, epoch.body.signatures)), "replacement");
    if (signers.some((key) => devices.has(key))) yield* [["entry", describeReplacement()], ["note", formatTime(epoch)]];
  }
  const [deciding, others] = [true, false].map((decides) => signed.filter(({ kind }) => DECIDING.has(kind) === decides));
  yield ["list", "", () => describeOperations(copy, deciding)];
  yield ["fold", `${gettext("Everything else")} (${others.length})`, () => describeOperations(copy, others)];
};
