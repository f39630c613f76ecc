// Word the receipt for all that one press has signed. Nothing here needs a page.
// records: as in effect_formats.js, with `findOperations`, `describeEffect(effect, question)` and `findTierEntry`.
import { joinSentences, listRowSentences } from "./effect_layout.js";
import { hex, operationText, unhex } from "../base/ids.js";
import { findEffect, formatChoice, labelAnswer, readTierEffect, readTitle, withShownOptions } from "./operation_words.js";
import { formatList, gettext } from "../base/phone_words.js";
import { isSame, readText } from "../proofs/proof_signatures.js";
import { nameMember } from "./signed_names.js";

// Each of these returns an entry: its `verb`, and optionally a `title`, further `sentences`, the `page` on which it can
// be undone, and a `text` to unfold. Of the entries with one `key`, the last is shown. `answers` is the id of a text or
// question whose own page confirms all that the entry says. An entry with other effects, or with a warning, has none.
const isPlainText = (effect, { isReadable }) => effect.kind === "adopt" && !effect.matter && isReadable;

async function describeMotion(verb, records, operation) {
  const effect = await findEffect(records, operation), wording = await records.describeEffect(effect);
  const { title, rows } = wording, sentences = listRowSentences(rows);
  if (effect.kind !== "adopt") {
    const key = [verb, title, sentences, effect.request, effect.membership, effect.application].join();  // namesakes read alike
    const answers = effect.kind === "instruct" && wording.isReadable ? effect.ballot : null;
    return { verb, title, sentences, effect, key, answers, page: `m/${operationText(operation.body.motion ?? unhex(operation.id))}` };
  }
  // The versions of a text usually share their title. One press agrees to all that also have the same words.
  const version = await records.find(effect.version), text = readText(version, version.body.text);
  const key = JSON.stringify([verb, title, effect.matter || "", text ?? version.id]);
  const answers = isPlainText(effect, wording) ? effect.proposal : null;
  return { verb, title, sentences, text, effect, key, answers, page: `p/${operationText(effect.proposal)}?text=${operationText(effect.version)}` };
}

async function describeBallot(verb, records, id) {
  const { effect, question } = (await records.find(id)).body, wording = effect && (await records.describeEffect(effect, question));
  const sentences = wording ? listRowSentences([{ label: gettext("This vote decides"), after: wording.title }, ...wording.rows]) : [];
  const answers = !effect || isPlainText(effect, wording) ? id : null;
  return { verb, title: await readTitle(records, id), sentences, answers, page: `b/${operationText(id)}` };
}

// The header of a sealed vote does not have its answer.
async function describeCast(records, { author, body }) {
  const { ballot, choice = null } = body, answer = choice !== null && formatChoice(await withShownOptions(await records.find(ballot), records), choice);
  const effect = choice === "yes" && !body.for && readTierEffect(await records.find(ballot));
  if (effect) return { verb: gettext("You agreed:"), title: (await records.describeEffect(effect)).title, effect, page: `question/${operationText(effect.ballot)}` };
  const entry = await describeBallot(answer ? gettext("You voted “%(answer)s”:", { answer }) : gettext("You voted:"), records, ballot);
  if (body.for) entry.sentences.unshift(gettext("By proxy, for %(name)s.", { name: await nameMember(body.for, records) }));
  return { ...entry, answers: body.for ? null : entry.answers, key: hex(ballot) + hex(body.for ?? author) };
}

// Return the instruction that a parent's ballot asks us to confirm.
// Null for other ballots, and if the vote that it answers cannot be looked up.
async function findProposedAnswer(records, { parent, ballot }) {
  const opening = await records.findForeign(ballot);
  if (!opening?.body.endorses || opening.body.effect || opening.council !== hex(parent)) return null;
  const effect = await records.findValue(opening.body.endorses);
  return effect?.kind === "instruct" && (await records.findForeign(effect.ballot)) ? effect : null;
}

// The button "Send “No”" signs a yes to that answer, so its receipt names the answer.
async function describeAgreement(records, operation) {
  const entry = await describeMotion(gettext("You agreed:"), records, operation), { effect } = entry;
  const choice = effect?.kind === "instruct" && ["yes", "no"].find((one) => isSame(effect.split ?? [], [[1, 1, one]]));
  const wording = choice && (await findProposedAnswer(records, effect).then((answer) => answer && records.describeEffect(answer)).catch(() => null));  // the entry is true as it is
  return wording ? { ...entry, verb: choice === "yes" ? entry.verb : gettext("You rejected:"), title: wording.title } : entry;
}

const describeOpening = async (records, { id }) => ({ ...(await describeBallot(gettext("You started a vote:"), records, unhex(id))), answers: null });
const describeWithdrawal = async (records, { body }) => ({ ...(await describeMotion(gettext("You withdrew your agreement:"), records, await records.find(body.assent))), answers: null });
const describeSeatRecords = async (records, { id, body }) => ({ verb: gettext("You passed on a commune’s records:"), title: await nameMember(body.seat ?? unhex(id), records) });
const saying = (verb) => () => ({ verb });
const naming = (verb, field) => async (records, { body }) => ({ verb, title: await readTitle(records, body[field]) });

export const RECEIPTS = new Map(Object.entries({
  "ballot.cast": describeCast,
  "proxy.cast": describeCast,
  "motion.move": describeAgreement,
  "motion.assent": describeAgreement,
  "motion.withdraw": describeWithdrawal,
  "ballot.open": describeOpening,
  "assembly.open": describeOpening,
  "assembly.call": saying(gettext("You called an assembly.")),
  "assembly.convene": saying(gettext("You called an assembly.")),
  "seat.apply": describeSeatRecords,
  "seat.carry": describeSeatRecords,
  "seat.tell": describeSeatRecords,
  "ballot.support": naming(gettext("You asked for a vote:"), "proposal"),
  "ballot.early": naming(gettext("You let this vote end once everyone has voted:"), "ballot"),
  "ballot.withdraw": naming(gettext("You asked to cancel:"), "ballot"),
  "proposal.withdraw": naming(gettext("You withdrew:"), "proposal"),
  "proxy.give": async (records, { body }) => (body.to ? { verb: gettext("You chose a proxy:"), title: await nameMember(body.to, records) } : { verb: gettext("You withdrew your proxy.") }),
  "replacement.offer": saying(gettext("You agreed to replace the counting computers.")),
  "replacement.sign": saying(gettext("You agreed to replace the counting computers.")),
  "member.absent": saying(gettext("You asked to be counted as away.")),
  "member.leave": saying(gettext("You left the council.")),
}));

async function describeOperation(records, operation) {
  try {
    return { sentences: [], ...(await RECEIPTS.get(operation.kind)(records, operation)), operation };
  } catch {
    // The connection may have broken just after the press.
    return { verb: gettext("You signed something that this phone cannot show right now."), sentences: [], operation, isUnread: true };
  }
}

// Return the agreement to an answer for a federation, if this ballot only asks whether to answer the same question with yes.
async function findAnswer(records, ballot, entries) {
  const { effect } = (await records.find(ballot)).body;
  if (effect?.kind !== "instruct" || !isSame(effect.split ?? [], [[1, 1, "yes"]]) || effect.allowed?.length) return null;
  return entries.find(({ operation, effect: own }) => operation.kind !== "motion.withdraw" && own?.kind === "instruct" && isSame([own.parent, own.ballot], [effect.parent, effect.ballot]));
}

// Return the later agreement of a press that takes the place of a withdrawn one: to the same proposal, the same question
// or the same effect.
function findReplacement(withdrawal, entries) {
  const subjectOf = ({ effect }) => ({ adopt: [effect.kind, effect.proposal], instruct: [effect.kind, effect.parent, effect.ballot] })[effect.kind] ?? effect;
  const later = entries.slice(entries.indexOf(withdrawal) + 1).filter(({ operation, effect }) => effect && operation.kind !== "motion.withdraw");
  return later.find((entry) => isSame(subjectOf(entry), subjectOf(withdrawal)));
}

// Let each agreement name the withdrawal that came with it, which alone would read like the opposite of the press.
function mergeWithdrawals(entries) {
  const all = [...entries], sentence = gettext("This replaces your earlier agreement.");
  for (const withdrawal of all.filter(({ operation, effect }) => effect && operation.kind === "motion.withdraw")) {
    const main = findReplacement(withdrawal, all);
    if (!main) continue;
    entries.delete(withdrawal);
    main.answers = null;
    if (!main.sentences.includes(sentence)) main.sentences.push(sentence);
  }
}

// Return [the entry of which an operation is only a step, the sentence that says so there]. Without such an entry, the
// operation keeps its own.
async function findMainEntry(records, { id, kind, body }, entries) {
  if (kind === "ballot.early") return [entries.find(({ operation }) => operation.id === hex(body.ballot)), gettext("It ends once everyone has voted, or at its deadline.")];
  if (kind === "ballot.open") return [await findAnswer(records, unhex(id), entries), gettext("You also started our vote on whether to say yes.")];
  const answer = kind === "ballot.cast" && labelAnswer(body.choice);
  if (answer) return [await findAnswer(records, body.ballot, entries), gettext("In our vote, you voted “%(answer)s”.", { answer })];
  const isItsSeat = ({ effect }) => effect?.kind === "seat" && hex(effect.application) === (body.seat ? hex(body.seat) : id);
  return kind.startsWith("seat.") ? [entries.find(isItsSeat), gettext("You also passed on its records.")] : [];
}

// Replace the agreements to let several people join by one that names them all. One that has more to say stays apart.
async function mergeAdmissions(records, entries) {
  const admissions = [...entries].filter(({ operation, effect, sentences }) => effect?.kind === "admit" && operation.kind !== "motion.withdraw" && !sentences.length);
  if (admissions.length < 2) return;
  const names = await Promise.all(admissions.map(({ effect }) => nameMember(effect.request, records)));
  Object.assign(admissions[0], { title: gettext("Let %(names)s join", { names: formatList(names) }), page: "us" });
  for (const entry of admissions.slice(1)) entries.delete(entry);
}

// Return the lines of a receipt, as {verb, title, details, page, text, answers}. `details` follows the title without a space.
// operations: {id, author, kind, body} for each, in the order in which they were signed.
export async function describePress(records, operations) {
  const all = await Promise.all(operations.map((operation) => describeOperation(records, operation)));
  const entries = new Set(new Map(all.map((entry) => [entry.key ?? [entry.verb, entry.title, entry.page].join(), entry])).values());
  const readable = () => [...entries].filter(({ isUnread }) => !isUnread);
  const hasInstruction = all.some(({ effect }) => effect?.kind === "instruct");
  for (const entry of readable()) {
    const tierEntry = hasInstruction ? await records.findTierEntry(entry, readable()).catch(() => null) : null;
    const [main, sentence] = tierEntry ?? (await findMainEntry(records, entry.operation, readable()).catch(() => []));  // it then keeps its own line
    if (main && entries.delete(entry) && !main.sentences.includes(sentence)) main.sentences.push(sentence);
  }
  mergeWithdrawals(entries);
  await mergeAdmissions(records, entries).catch(() => null);  // each then keeps its own line
  return [...entries].map(({ verb, title = "", sentences, page, text, answers }) => ({ verb, title, details: joinSentences(title, sentences).slice(title.length), page, text, answers }));
}
