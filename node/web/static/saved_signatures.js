// List everything that a saved copy (saved_copy.js) has in one member's name, as lines of saved_report.js.
import { decode } from "./codec.js";
import { listValidSigners } from "./copy_epochs.js";
import { describeEffect, nameMember, shortenKey } from "./effect_words.js";
import { hex } from "./ids.js";
import { gettext, language } from "./phone_words.js";
import { Report } from "./proof_report.js";
import { readPart, readText } from "./proof_signatures.js";
import { describeChoice, findTitle, withShownOptions } from "./result_words.js";
import { orNull } from "./saved_history.js";
import "./federation_words.js";

const MAX_QUOTE_LENGTH = 300;
const formatFields = (value) => JSON.stringify(value, (_, item) => (item instanceof Uint8Array ? `${hex(item.subarray(0, 4))}…` : typeof item === "bigint" ? `${item}` : item));
const shorten = (text) => (text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text);
export const formatTime = ({ time }) => new Report({ language: language === "en" ? "en-GB" : language }).formatDate(Number.isInteger(time) && time > 0 ? time : 0, { timeStyle: "short" });
export const readTitle = async (copy, id) => (await orNull(() => findTitle(copy, hex(id)))) ?? gettext("(the title is missing)");
export const formatEffect = async (copy, effect) => (await orNull(() => describeEffect(effect, copy)))?.join(" · ") ?? formatFields(effect);

const findEffect = (copy, { body }) => body.effect ?? copy.find(body.motion ?? body.ballot).body.effect;
const formatMotion = (copy, id) => formatEffect(copy, findEffect(copy, copy.find(id)));

// Return the line that unfolds the words of a version.
export async function foldText(copy, id) {
  const version = copy.find(id), text = await orNull(() => readText(version, version.body.text));
  return text === null ? ["plain", gettext("The text is not in this copy.")] : ["fold", gettext("Read the text"), () => [["text", text]].values()];
}

async function describeCast(copy, { id, body }, results) {
  const opening = await withShownOptions(copy.find(body.ballot), copy), choices = results.get(opening.id)?.choices, choice = choices?.get(id) ?? body.choice ?? null;
  const answer = choice === null ? gettext("(not shown)") : (describeChoice({ record: { result: {} }, opening }, choice) ?? formatFields(choice));
  return [
    gettext("Voted on “%(title)s”: %(answer)s.", { title: await readTitle(copy, body.ballot), answer }),
    opening.body.effect && !opening.body.effect.candidates && `(${await formatEffect(copy, opening.body.effect)})`,
    body.for && gettext("By proxy, for %(name)s.", { name: await nameMember(body.for, copy) }),
    choices && (choices.has(id) ? gettext("This vote was counted.") : gettext("This vote was not counted.")),
  ].filter(Boolean).join(" ");
}

const describeOpening = async (copy, { id }) => gettext("Started the vote “%(title)s”.", { title: (await findTitle(copy, id)) ?? "…" });
const describeReplacement = () => gettext("Agreed to replace the counting computers.");
const describeInvitation = () => gettext("Invited someone.");
const DECIDING = new Map(Object.entries({
  "ballot.cast": describeCast,
  "proxy.cast": describeCast,
  "motion.move": async (copy, { body }) => gettext("Proposed and agreed: %(what)s", { what: await formatEffect(copy, body.effect) }),
  "motion.assent": async (copy, { body }) => gettext("Agreed: %(what)s", { what: await formatMotion(copy, body.motion) }),
  "motion.withdraw": async (copy, { body }) => gettext("Withdrew an agreement: %(what)s", { what: await formatMotion(copy, body.assent) }),
  "ballot.open": describeOpening,
  "assembly.open": describeOpening,
  "ballot.support": async (copy, { body }) => gettext("Asked for a vote on “%(title)s”.", { title: await readTitle(copy, body.proposal) }),
  "ballot.early": async (copy, { body }) => gettext("Asked to end “%(title)s” early.", { title: await readTitle(copy, body.ballot) }),
  "ballot.withdraw": async (copy, { body }) => gettext("Withdrew “%(title)s”.", { title: await readTitle(copy, body.ballot) }),
  "proposal.withdraw": async (copy, { body }) => gettext("Withdrew “%(title)s”.", { title: await readTitle(copy, body.proposal) }),
  "proxy.give": async (copy, { body }) => (body.to ? gettext("Gave a proxy to %(name)s.", { name: await nameMember(body.to, copy) }) : gettext("Took back a proxy.")),
  "replacement.offer": describeReplacement,
  "replacement.sign": describeReplacement,
  "council.invite": describeInvitation,
  "council.choose": describeInvitation,
  "device.revoke": (_, { body }) => gettext("Removed the device %(device)s.", { device: shortenKey(body.device) }),
  "member.absent": () => gettext("Asked to be counted as away."),
  "member.return": () => gettext("Came back."),
  "member.leave": () => gettext("Left the council."),
}));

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
