// The values for the table of effects, from signed records alone. They match those of nodes (effect_formats.py and
// council_formats.py in node/folkmoot/views/messages/motions/). A name or title that cannot be found is replaced by a code.
//
// `records` looks things up, and verifies them. Ids and digests are bytes. Those after the first five are optional.
//   council               the council's id
//   find(id)              an operation, as `parseEnvelope` returns it
//   findCopied(ids)       those operations, by hexadecimal ids, that need no request
//   findCharter(digest)   a charter, if it is available
//   getState()            {roll, epoch} of the phone's copy, if it has one
//   findForeign(id), findValue(digest), findNaming(key)   as in foreign_records.js
//   onMissing(error)      is told why a lookup has failed, and may throw
import { quote, wordCharter } from "./charter_sentences.js";
import { decode, encode, join as joinBytes } from "../base/codec.js";
import { verify } from "../base/key.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { wordCharterTitle, wordSentence } from "./effect_table.js";
import { hex, operationText, parseOperation, unbase58, unhex } from "../base/ids.js";
import { formatChoice, labelAnswer, numberNamesakes } from "./operation_words.js";
import { formatList, gettext, isolate, language } from "../base/phone_words.js";
import { digestOf, isSame, readPart, readText } from "../proofs/proof_signatures.js";
import { findMembership, nameMember, shortenKey, shortenName, tellerOwners } from "./signed_names.js";

const ENDLESS_MS = 36500 * 86400000, LAST_TIME = Date.UTC(9999, 0), CHECKSUM_BYTES = 4;
const LOCALE = language === "en" ? "en-GB" : `${language}-u-nu-latn`;
const DATE = new Intl.DateTimeFormat(LOCALE, { dateStyle: "long" }), HOUR = new Intl.DateTimeFormat(LOCALE, { timeStyle: "short", hourCycle: "h23" });
// What lets a name pose as a list, a label or a quotation.
const ODD_NAME = /[,،;:\p{Cc}"“”„«»⟨\u2028-\u202e\u2066-\u2069]/u;

const spellCode = (bytes, length = 10) => hex(bytes.slice(0, length)).match(/.{4}/g).join("-");
export const computeCode = async (value) => spellCode(await digestOf(value), 8);
const quoteLine = (text) => quote(text.replace(/[\u200e\u200f]?\u2068|\u2069/g, "").trim().replace(/\s+/g, " ").replace(/["“”„«»]/g, "'"));
const quoteFound = (text, id) => (text ? quoteLine(text) : wordSentence("unknown title", { code: spellCode(id) }));
const guard = (name) => (ODD_NAME.test(name) || name === wordSentence("no one") ? quoteLine(name) : name);
const join = async (names) => (await Promise.all(names)).map(isolate).join(gettext(", ")) || wordSentence("no one");
const reduceName = (name) => name.normalize("NFKC").toLowerCase().replace(/[\s\p{C}]/gu, "");
const isWhole = (split) => split.length === 1 && split[0][0] === split[0][1];

// Return the sentences of a charter, or null if it has a field or value without words.
function readCharter(charter, nameOf) {
  try {
    return wordCharter(charter, nameOf);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}

export class EffectFormats {
  isReadable = true;

  constructor(effect, records, question) {
    Object.assign(this, { effect, records, question });
  }

  // Return what `read` finds, or null if a record is missing or not what the effect takes it for.
  async attempt(read) {
    try {
      return (await read()) ?? null;
    } catch (error) {
      this.records.onMissing?.(error);
      return null;
    }
  }

  find = (id) => this.attempt(() => this.records.find(id));
  findForeign = (id) => this.attempt(() => this.records.findForeign?.(id));

  // --- plain values ---

  formatFlag = (value) => value;
  formatExact = (text) => text && quote(text);
  formatProse = (text) => (text ? quoteLine(text) : null);
  formatRole = (office) => (office === "treasurer" ? gettext("treasurer") : quote(office));
  formatPosition = (index) => index + 1;
  formatSeats = () => this.question && (this.question.seats ?? 1);
  formatEpochCode = (digest) => spellCode(digest);
  formatEnd = (until) => (Number(until) - Number(this.effect.since) >= ENDLESS_MS ? "" : this.formatTime(until));

  formatTime(at) {
    const time = Math.min(Number(at), LAST_TIME);
    return wordSentence("moment", { date: DATE.format(time), hour: HOUR.format(time) });
  }

  // As in node/folkmoot/engine/serialization/effect_code.py. The founder of a federation chooses its first tellers alone, so no
  // one has a code to compare.
  formatCode() {
    const { kind, profile, tellers } = this.effect;
    if (kind !== "tellers") return computeCode(this.effect);
    return tellers.every(({ key }) => tellerOwners.get(hex(key))) ? null : computeCode([profile, tellers.map(({ key, node }) => hex(key) + hex(node)).sort()]);
  }

  // --- members ---

  async listCopiedNames() {
    const roll = (await this.records.getState()).roll ?? [], joinings = roll.length ? await this.records.findCopied(roll.map(([id]) => hex(id))) : [];
    return joinings.filter(Boolean).map((joining) => [joining.id, reduceName(shortenName(readText(joining, joining.body.name) ?? ""))]);
  }

  // Return a member's name, with a short form of the key if the phone's copy has a namesake. Null if it is not found.
  findName(membership) {
    return this.attempt(async () => {
      const name = await nameMember(membership, this.records), { person } = (await this.records.find(membership)).body;
      const others = await (this.copiedNames ??= this.listCopiedNames()), reduced = reduceName(name);
      const isAmbiguous = reduced.includes("...") || others.some(([id, other]) => other === reduced && id !== hex(membership));
      return person && isAmbiguous && name !== shortenKey(person) ? `${name} (${shortenKey(person)})` : name;
    });
  }

  formatMember = async (membership) => guard((await this.findName(membership)) ?? `${gettext("someone")} (${spellCode(membership)})`);
  formatApplicant = this.formatMember;
  formatCommune = this.formatMember;
  formatMembers = (members) => join(members.filter(Boolean).map(this.formatMember));
  formatRefusable = (candidates) => !candidates.every(Boolean);
  formatNames = async (members) => formatList(await Promise.all(members.map(this.formatMember)));
  formatDelegates = (delegates) => join(delegates.filter(Boolean).map((one) => this.formatPerson(one.person)));
  formatDelegate = async (delegates) => this.formatDelegates((await this.dropSkipped(delegates)).slice(0, 1));
  formatSubstitutes = async (delegates) => this.formatDelegates((await this.dropSkipped(delegates)).slice(1));

  async hasConsented({ person, device, grant, possession }) {
    const message = encode([joinBytes(this.records.council, this.effect.parent), person, device]);
    return (await verify(person, "enrolment", message, grant)) && verify(device, "possession", message, possession);
  }

  // Return those whom the rules pass over for a false consent. Only a node knows who is eligible. If no one is left,
  // the effect lapses, and keeps its names.
  async listSkipped(delegates) {
    const named = delegates.filter(Boolean);
    this.consents ??= Promise.all(named.map((one) => this.hasConsented(one)));
    const consents = await this.consents;
    return consents.includes(true) ? named.filter((_, index) => !consents[index]) : [];
  }

  async dropSkipped(delegates) {
    const skipped = await this.listSkipped(delegates);
    return delegates.filter((one) => !skipped.includes(one));
  }

  async formatSkipped(delegates) {
    const skipped = await this.listSkipped(delegates);
    return skipped.length ? this.formatDelegates(skipped) : null;
  }

  async formatPerson(key) {
    const membership = await this.attempt(() => findMembership(key, this.records));
    return membership ? this.formatMember(membership) : `${gettext("someone")} (${shortenKey(key)})`;
  }

  // If someone is named twice, the last number counts.
  formatShares(shares) {
    const last = new Map(shares.map((pair) => [hex(pair[0]), pair]));
    return Promise.all([...last.values()].map(async ([member, number]) => ({ name: await this.formatMember(member), new: number.toLocaleString(LOCALE), loses: number === 0 })));
  }

  // --- rules and tellers ---

  refuseRules() {
    this.isReadable = false;
    return wordSentence("unreadable");
  }

  // Return a function that names the members and the reviewer in these charters.
  async loadCharterNames(charters) {
    const names = new Map(), reviewers = charters.map((charter) => charter?.check?.council);
    for (const charter of charters) readCharter(charter, (id) => names.set(id, null) && "");
    await Promise.all([...names.keys()].map(async (text) => {
      names.set(text, await this.attempt(() => (reviewers.includes(text) ? this.findCouncilName(parseOperation(text)) : this.findName(parseOperation(text)))));
    }));
    const isUnique = (name) => name && [...names.values()].filter((other) => other === name).length === 1;
    return (id) => (isUnique(names.get(id)) ? names.get(id) : `${names.get(id) ?? ""}…${id.slice(-8)}`);
  }

  // List the rules whose values differ, or all of them if the replaced charter is not available.
  async formatRules(charter) {
    const charters = [await this.attempt(() => this.records.findCharter(this.effect.replaces)), charter], nameOf = await this.loadCharterNames(charters);
    const [old, next] = charters.map((one) => readCharter(one, nameOf));
    if (!next) return [{ new: this.refuseRules() }];
    const findIn = (rules, { field, name }) => rules?.find((rule) => rule.field === field && rule.name === name);
    const changed = next.map((rule) => [findIn(old, rule), rule]).filter(([before, after]) => !before || !isSame(before.value, after.value));
    const dropped = (old ?? []).filter((rule) => !findIn(next, rule)).map((rule) => [rule]);
    const items = [...changed, ...dropped].map(([before, after]) => ({ old: before?.sentence, new: after?.sentence ?? "" }));
    return items.length ? items : [{ new: wordSentence("same rules") }];
  }

  formatProfile = (profile) => readCharter({ tellers: profile })?.find(({ field }) => field === "tellers").sentence ?? this.refuseRules();

  // Null unless the phone knows who runs each of them. The check code covers them all.
  async formatComputers(tellers) {
    const roll = (await this.records.getState()).roll ?? [];
    const names = await Promise.all(tellers.map(async ({ key, node }) => {
      if (tellerOwners.get(hex(key))) return guard(tellerOwners.get(hex(key)));
      const owners = roll.filter(([, , , , nodes]) => nodes.some(([listed]) => isSame(listed, node))).map(([membership]) => membership);
      return owners.length && gettext("%(name)s’s computer", { name: await this.formatNames(owners) });
    }));
    return names.every(Boolean) ? join(names) : null;
  }

  // --- texts, votes and erasures ---

  // A version may inherit its title, and a comment has that of its topic. Members know an endorsement by its text.
  async findTitle(id, find) {
    const operation = await find(id), { title, replaces, on, endorses } = operation?.body ?? {}, source = replaces ?? on;
    if (!Number.isInteger(title)) return source ? this.findTitle(source, find) : null;
    return (endorses && (await this.findTitle(endorses, find))) || readText(operation, title);
  }

  findErased = async () => (await this.find(this.effect.operation)) ?? { body: {} };
  findCharterTitle = async (digest) => (await this.attempt(() => this.records.findCharter(digest))) && wordCharterTitle();
  formatTitle = async (id) => quoteFound((await this.findTitle(id, this.find)) ?? (await this.findCharterTitle(id)), id);
  formatWritten = (id) => this.attempt(async () => this.formatTime((await this.records.find(id)).time));
  formatBallotCommittee = async (id) => this.formatExact((await this.find(id))?.body.committee);
  formatIsTitle = async (index) => (await this.findErased()).body.title === index;
  formatIsText = async (index) => (await this.findErased()).body.text === index;
  formatTopic = async (id) => ((await this.formatIsTitle(this.effect.attachment)) ? null : this.formatProse(await this.findTitle(id, this.find)));

  async formatParentTitle(id) {
    const title = await this.findTitle(id, this.findForeign), copy = !title && (await this.attempt(() => this.findCarriedTitle(id)));
    return copy ? gettext("%(title)s (a copy of its title)", { title: quoteLine(copy) }) : quoteFound(title, id);
  }

  // Tellers copy a vote from further up into a ballot on it (question_words.py). Nothing ties those words to the vote's id.
  async findCarriedTitle(id) {
    const naming = await this.records.findNaming?.(id), carrier = naming && (await this.records.findForeign(naming));
    return carrier?.kind === "ballot.open" && isSame(carrier.body.effect?.ballot, id) ? readText(carrier, carrier.body.text)?.split("\n")[1] : null;
  }

  async formatAuthor() {
    const { key } = await this.findErased();
    return key ? this.formatPerson(key) : gettext("someone");
  }

  // Comments and ballots have no field for their files, which are all their other attachments.
  async formatFile(index) {
    const { kind, body, contents } = await this.findErased();
    const files = ["comment.write", "ballot.open"].includes(kind) ? [...contents.keys()].filter((one) => one !== body.title && one !== body.text) : body.files;
    return files?.indexOf(index) + 1 || null;
  }

  // --- councils ---

  // The present name if the phone's copy knows the charter, or else the first one. A vote must not wait for either.
  async formatOwnCouncil() {
    const { records } = this, digest = (await records.getState()).epoch?.charter;
    const readName = async () => ((digest && (await records.findCharter(unhex(digest)))) || (await records.find(records.council)).body.charter).name;
    return readName().then((name) => guard(shortenName(name)), () => gettext("our council"));
  }

  // Return the name with which another council was founded, or else that in the invitation which a member has published.
  async findCouncilName(id) {
    const founding = await this.findForeign(id);
    if (founding?.kind === "council.found") return shortenName(founding.body.charter.name);
    return this.attempt(async () => {
      const naming = await this.records.findNaming?.(id), record = naming && (await this.records.find(naming));
      if (!record) return null;
      if (record.kind === "seat.apply") return (await parseEnvelope(readPart(record, record.body.founding))).id === hex(id) ? nameMember(naming, this.records) : null;
      const [council, name] = decode(unbase58(/mootway1(\w+)/.exec(readText(record, record.body.text))[1]).slice(0, -CHECKSUM_BYTES));
      return isSame(council, id) ? shortenName(name) : null;
    });
  }

  async formatCouncil(id) {
    const name = await this.findCouncilName(id);
    return name ? guard(name) : gettext("the council %(id)s", { id: `…${operationText(id).slice(-8)}` });
  }

  async labelChoice(choice) {
    const label = labelAnswer(choice) ?? (await this.attempt(async () => {
      const { body } = await this.findForeign(this.effect.ballot);
      return formatChoice({ body: { ...body, question: { ...body.question, options: numberNamesakes(body.question.options) } } }, choice);
    }));
    return label ? quoteLine(label) : wordSentence("unknown answer", { code: await computeCode({ kind: "choice", choice }) });
  }

  formatWholeAnswer = (split) => (isWhole(split) ? this.labelChoice(split[0][2]) : null);
  formatParts = (split) => Promise.all((isWhole(split) ? [] : split).map(async ([a, b, choice]) => ({ a, b, new: await this.labelChoice(choice) })));
  formatAnswers = (allowed) => (allowed.length ? join(allowed.map((choice) => this.labelChoice(choice))) : null);

  async formatQuestion(id) {
    const [subject, text] = (await this.attempt(() => this.records.findValue?.(id))) ?? [];
    return quoteFound(subject && isSame(subject, this.effect.subject) && text, id);
  }
}
