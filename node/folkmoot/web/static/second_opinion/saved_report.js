// Describe what a saved copy (saved_copy.js) shows, and what it does not. Lines are [style, text], as in proof_report.js.
// Those with the style `fold` or `list` also have a function that yields their lines, since ten years have very many.
import { compare } from "../base/codec.js";
import { nameMember, shortenKey } from "../words/signed_names.js";
import { hex } from "../base/ids.js";
import { readTitle, withShownOptions } from "../words/operation_words.js";
import { formatList, gettext } from "../base/phone_words.js";
import { countApproval } from "../proofs/proof_certificate.js";
import { checkSeals, computeSeal, formatEpochCode } from "../proofs/proof_seal.js";
import { digestOf } from "../proofs/proof_signatures.js";
import { describeResult } from "../words/result_words.js";
import { orNull } from "./saved_history.js";
import { formatEffect } from "./saved_operations.js";
import { describeSignatures, foldText, formatTime } from "./saved_signatures.js";

const WARNINGS = {
  incomplete: gettext("Records are missing from this copy, so the lists below may be incomplete. Check another member’s copy."),
  forked: gettext("This copy has two different histories, and both are signed. Decisions are shown only up to where they part. Tell the others."),
  replaced: gettext("The members replaced the counting computers, and the old ones signed another history. This page follows the members."),
  unsigned: gettext("This copy has later decisions that do not follow from its signed history. They are not shown."),
  devices: gettext("A device was added in a member’s name without that member’s signature. Tell the others."),
  roll: gettext("The signed list of members and devices does not follow from the decisions in this copy. Tell the others."),
  seats: gettext("This council has other councils as members. This page cannot check their votes and agreements."),
};
const VERDICTS = {
  added: ["note", gettext("This page added up the votes again, and got the same totals.")],
  listed: ["note", gettext("The votes are signed, but this page did not add them up again.")],
  secret: ["note", gettext("The vote was secret, so this page did not count it again.")],
  unchecked: ["warning", gettext("This page could not confirm this result from the votes in the copy.")],
  miscounted: ["warning", gettext("The server has signed a result that does not match the votes. Do not act on it. Tell the others.")],
  two: ["warning", gettext("This vote has two different signed results. Do not act on either. Tell the others.")],
};
const UNBACKED = gettext("This copy does not show that members agreed to this.");
const SEAL_UNUSED = gettext("The file ends when the counting computers with this seal take over, so it does not show that they accept this history. Ask for a later copy.");
const LIMITS = [
  gettext("Whether the copy is up to date. Anything after its latest decision can be left out unnoticed, and so can whatever the server never passed on."),
  gettext("Whether members meant what their devices signed. Only they can tell. Names and dates are what the devices claimed."),
  gettext("Whether a missing name, title or text was deleted, or only left out of this copy."),
  gettext("Whether enough members agreed, and the council’s other rules, such as deadlines and who may do what."),
  gettext("Secret votes, lots, and how the winner follows from the votes, except in majority votes."),
];
const isLead = ({ effect }) => effect.kind === "lead";
const fold = (title, items, describe) => ["fold", `${title} (${items.length})`, async function* () {
  for (const item of [...items].reverse()) yield* describe(item);
}];

class CopyReport {
  // people: a person's first key -> {name, memberships}.
  constructor(copy, people) {
    Object.assign(this, { copy, people });
  }

  listNames(members) {
    return formatList(members.map(({ firstKey }) => this.people.get(firstKey).name));
  }

  async *describeCount(result) {
    const { record, verdict, uncounted, effect } = result;
    const outcome = await orNull(async () => {
      const totals = Object.fromEntries(record.result?.rounds?.[0]?.answers ?? []), values = { ...totals, rest: totals.abstain };
      const approval = countApproval(result);
      return [
        describeResult({ ...result, opening: await withShownOptions(result.opening, this.copy) }),
        approval && gettext("Communes that agreed: {agreed} of {asked}. People in them: {people}.", approval),
        !approval && "yes" in totals && gettext("Yes: {yes}. No: {no}. Abstentions: {rest}.", values),
        "agree" in totals && gettext("Agree: {agree}. Disagree: {disagree}. Blocks: {block}. Abstentions: {rest}.", values),
        gettext("{voted} of {people} voted.", { voted: record.voted, people: record.people }),
      ].filter(Boolean).join(" ");
    });
    yield* outcome ? [["plain", outcome], VERDICTS[verdict]] : [VERDICTS.unchecked];
    if (!effect) yield ["plain", gettext("The code above does not cover this result.")];
    if (uncounted.length) yield ["plain", gettext("Signed, but not counted: the votes of %(names)s. They may have come too late.", { names: this.listNames(uncounted) })];
  }

  async *describeVote(result) {
    yield* [["entry", await readTitle(this.copy, result.record.ballot)], ["note", formatTime(result.operation)]];
    yield* this.describeCount(result);
  }

  async *describeBacking({ epoch, isBacked, agreed, withdrew, result }) {
    yield ["note", formatTime(this.copy.operations.get(epoch.operation))];
    if (!isBacked) yield ["warning", UNBACKED];
    const all = this.copy.epochs[epoch.number - 1].rows.length;
    if (agreed?.length) yield ["plain", gettext("Agreed (%(number)s of %(all)s): %(names)s.", { number: agreed.length, all, names: this.listNames(agreed) })];
    if (withdrew?.length) yield ["plain", gettext("Also signed a withdrawal, which did not count: %(names)s.", { names: this.listNames(withdrew) })];
    if (!result) return;
    yield* this.describeCount(result);
    const casts = this.copy.findOperations([...(result.choices ?? [])].filter(([, choice]) => choice === "yes" || choice === "agree").map(([id]) => id));
    const voters = casts.map(({ kind, author, body }) => (kind === "proxy.cast" ? this.copy.members.get(hex(body.for)) : this.copy.owners.get(author)));
    if (isBacked && voters.length) yield ["plain", gettext("Agreed (%(number)s of %(all)s): %(names)s.", { number: voters.length, all: result.record.people, names: this.listNames(voters) })];
  }

  async *describeDecision(decision) {
    const { reason, assents, record, ballot, by, ...effect } = decision.effect;
    yield ["entry", await formatEffect(this.copy, (decision.isBacked && decision.asked) || effect)];
    yield* this.describeBacking(decision);
  }

  async *describeLead({ effect: { parent, ballot, choice }, epoch, isBacked, agreed, withdrew, result }) {
    const what = await formatEffect(this.copy, { kind: "instruct", parent, ballot, split: [[1, 1, choice]] });
    yield ["entry", gettext("This answer led: %(what)s", { what })];
    yield ["note", formatTime(this.copy.operations.get(epoch.operation))];
    if (!isBacked) yield ["warning", UNBACKED];
    const all = this.copy.epochs[epoch.number - 1].rows.length;
    if (agreed?.length) yield ["plain", gettext("Gave this answer (%(number)s of %(all)s): %(names)s.", { number: agreed.length, all, names: this.listNames(agreed) })];
    if (withdrew?.length) yield ["plain", gettext("Also withdrew it, before or afterwards: %(names)s.", { names: this.listNames(withdrew) })];
    if (result) yield* this.describeCount(result);
  }

  async *describeText(decision) {
    yield ["entry", await readTitle(this.copy, decision.effect.version)];
    yield* this.describeBacking(decision);
    yield await foldText(this.copy, decision.effect.version);
  }

  *describeWarnings() {
    const { warnings, results, decisions, hasSeats } = this.copy;
    const votes = [...results.values()].filter(({ verdict }) => VERDICTS[verdict][0] === "warning"), unbacked = decisions.filter(({ isBacked }) => !isBacked);
    for (const name of warnings) yield ["warning", WARNINGS[name]];
    if (hasSeats || !(votes.length + unbacked.length)) return;
    yield ["warning", gettext("This page could not confirm the following. Tell the others before you act on it.")];
    yield ["list", "", async function* () {
      for (const vote of votes) yield* this.describeVote(vote);
      for (const decision of unbacked) yield* isLead(decision) ? this.describeLead(decision) : this.describeDecision(decision);
    }.bind(this)];
  }

  *describeContents() {
    const { copy } = this, isText = ({ effect }) => ["adopt", "in-force"].includes(effect.kind) && !effect.referred;
    const texts = new Map(copy.decisions.filter(isText).map((decision) => [hex(decision.effect.proposal), decision]));
    yield ["heading", gettext("What was signed in your name?")];
    yield ["plain", gettext("Open your name. If you find a vote, an agreement or a device that is not yours, keep this file and tell the others.")];
    for (const { name, memberships } of [...this.people.values()].sort((a, b) => a.name.localeCompare(b.name))) yield ["fold", name, () => describeSignatures(copy, memberships)];
    yield ["heading", gettext("Decided")];
    yield fold(gettext("Texts in force"), [...texts.values()], (text) => this.describeText(text));
    yield fold(gettext("Results of votes"), [...copy.results.values()], (result) => this.describeVote(result));
    yield fold(gettext("Other decisions"), copy.decisions.filter((decision) => !isText(decision) && !isLead(decision)), (decision) => this.describeDecision(decision));
    const leads = copy.decisions.filter(isLead);
    if (!leads.length) return;
    yield ["heading", gettext("Not decided")];
    yield ["plain", gettext("An answer that leads can count as the council’s vote in its federation. It is no decision, and may have stopped leading since.")];
    yield fold(gettext("Answers that led"), leads, (lead) => this.describeLead(lead));
  }
}

async function listPeople(copy) {
  const people = new Map(), uses = new Map();
  for (const member of copy.members.values()) {
    const name = (await orNull(() => nameMember(member.id, copy))) ?? shortenKey(member.person);
    people.set(member.firstKey, { name, memberships: [...(people.get(member.firstKey)?.memberships ?? []), member] });
  }
  for (const { name } of people.values()) uses.set(name, (uses.get(name) ?? 0) + 1);
  for (const person of people.values()) if (uses.get(person.name) > 1) person.name += ` (${shortenKey(person.memberships[0].person)})`;
  return people;
}

// Return the lines of the report. Throw `Invalid` unless the council has one of the seals that the reader typed, if any.
// comparison: from `compareClaims`.
export async function describeSavedCopy(copy, seals = "", comparison = { lines: [] }) {
  const latest = copy.epochs.at(-1), report = new CopyReport(copy, await listPeople(copy)), warnings = [...report.describeWarnings()], name = `${latest.rules.name}`;
  const sealed = { council: copy.council, tellers: await digestOf([latest.profile, latest.tellers.map(({ key }) => key).sort(compare)]) };
  const isSealed = await checkSeals([sealed], seals), isNamed = isSealed || comparison.isOwn;
  // Only the signed history was compared, which is not all that a copy with warnings has.
  const compared = warnings.length && comparison.isOwn ? [] : comparison.lines;
  const ousted = gettext("Members of {council} replaced its counting computers, which did not sign that. Ask a member whether the council accepts the new ones.", { council: name });
  return [
    ["title", isNamed ? name : gettext("A council that calls itself {name}", { name })],
    ...(warnings.length ? warnings : [["plain", gettext("The signatures are valid.")]]),
    ...compared,
    // A founder can replace the first tellers alone, and end a history of her own with the true seal.
    ...(!comparison.isOwn && copy.epochs.some(({ isByMembers }) => isByMembers) ? [["plain", ousted]] : []),
    ["heading", gettext("The council’s seal")],
    ["code", (await computeSeal(sealed)).match(/.{5}/g).join("-")],
    ...(isSealed ? [["plain", gettext("The file has the seal that you typed.")]] : []),
    // Tellers do not sign the epoch that appoints them, so any history can end with the true seal.
    ...(isSealed && !comparison.isOwn && latest.effects.some(({ kind }) => kind === "tellers") ? [["warning", SEAL_UNUSED]] : []),
    ["heading", gettext("Code of the latest decision")],
    ["code", formatEpochCode(latest)],
    ["note", formatTime(copy.operations.get(latest.operation))],
    ["plain", gettext("Compare the whole code with a neighbour’s. If the first number is the same and the rest is not, you were given different decisions. If your number is higher, look under “Earlier codes”.")],
    fold(gettext("Earlier codes"), copy.epochs.slice(0, -1), (epoch) => [["code", formatEpochCode(epoch)]]),
    ...report.describeContents(),
    ["heading", gettext("What this page did not check")],
    ...(isNamed ? [] : [["limit", gettext("Whether this is the council that you mean: anyone can use its name. To find out, type its seal above.")]]),
    ...LIMITS.map((limit) => ["limit", limit]),
    ["note", gettext("With Folkmoot installed, this command checks all rules: %(command)s", { command: "moot verify FILE" })],
  ];
}
