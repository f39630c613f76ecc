// Describe what a checked proof shows, and what it does not. The report is a list of lines, each [style, text].
import { hex, operationText, personText } from "../base/ids.js";
import { ngettext } from "../base/phone_words.js";
import { countApproval, isAdopted } from "./proof_certificate.js";
import { ITEM_DECIDED, listTicks, listUnchosen, listUnseated, NO_WINNER_BACKED, TOO_FEW, TOO_FEW_AGREED, TOO_FEW_ASKED, winsOnlyByChosenWeights } from "./proof_elections.js";
import { computeOvertime, findProvedEnd } from "./proof_overtime.js";
import { isTickedElection } from "./ticked_elections.js";
import { isPlainChoice, meets } from "./proof_results.js";
import { readText } from "./proof_signatures.js";

const DAY = 86400000;
const LAST_TIME = 8.64e15;  // the latest that browsers can show, ms
const SEAT_UNITS = 720720;  // in the tally of a council with seats, those of one member (7.14)
const UNENDED = "unended";  // a doubt that is no warning, since an assembly may leave a seat free
const LAPSES = { [TOO_FEW]: "thinner", [ITEM_DECIDED]: "superseded", [TOO_FEW_ASKED]: "unasked", [TOO_FEW_AGREED]: "unagreed", [NO_WINNER_BACKED]: "unbacked" };
const ANSWERS = ["yes", "no", "abstain", "agree", "disagree", "block"];
const WEIGHTY_EFFECTS = ["admit", "charter", "rekey", "remove", "shares", "tellers"];  // a majority of the voters may not be enough
const TRUSTED_PROFILES = ["1", "3-absence"];  // those that tolerate no dishonest teller
const UNPROVEN = { unowned: "unowned", unasked: "ineligible", unopened: "unopened", ungranted: "ungranted", merged: "merged" };  // a doubt of a recount -> its sentence
const PLEDGE_OPTIONS = /(^|: )(Easy|More, if that is not enough|Still more, at most)( \(1 = \d+\))?$/;

const QUOTATION_MARKS = /[“”„‟"＂〝〞❝❞″ʺ˝]/g;

// Return someone's words without the marks that could close a quotation.
const unquote = (words) => String(words).replace(QUOTATION_MARKS, "'");
// Return a name or label in quotation marks, so that it cannot pass for a finding.
const quote = (label) => `“${unquote(label)}”`;

// Return the doubts of a recount that are not 0, each as the name of its sentence and its number.
const listUnproven = ({ unproven = {} }) => Object.entries(UNPROVEN).filter(([doubt]) => unproven[doubt]).map(([doubt, name]) => [name, unproven[doubt]]);

// Return whether communes were the voters. A trace shows their seats. A certificate has a federation's charter, and
// lists no people (node/folkmoot/formats/documents/proof_limits.py).
function isOfCommunes({ votes, steps }) {
  if (steps) return steps[0].history.some(({ effects }) => effects.some(({ kind }) => ["seat", "carried"].includes(kind)));
  const { charter, roll } = votes[0].file;
  return (charter.template === "federation" || Boolean(charter.endorsement)) && !roll;
}

// texts: the page's sentences by name, and its `language`.
export class Report {
  constructor(texts) {
    this.texts = texts;
  }

  say(name, values = {}) {
    return this.texts[name].replace(/{(\w+)}/g, (_, key) => values[key]);
  }

  formatList(items) {
    return new Intl.ListFormat(this.texts.language, { type: "unit" }).format(items);
  }

  // Shared votes give sums such as "8648639/720720".
  formatWeight(figure) {
    const [, numerator, denominator] = /^(\d+)\/(\d+)$/.exec(figure) ?? [];
    return denominator ? (numerator / denominator).toLocaleString(this.texts.language, { minimumFractionDigits: 2, maximumFractionDigits: 2 }) : figure;
  }

  formatDate(time, options) {
    return new Intl.DateTimeFormat(this.texts.language, { dateStyle: "long", ...options }).format(Math.min(Number(time), LAST_TIME));
  }

  // --- one vote ---

  // Return the sentences about a round of pledges, or nothing if the vote has other options, an effect or weights.
  // Otherwise an opener could disguise an election as one, or multiply her own amounts by a weight.
  describePledges({ record: { result, equal }, opening: { body } }) {
    const { rule, options = [], seats = 1, settings: { budget, costs } = {} } = body.question;
    if (rule !== "score/1" || seats !== options.length || body.effect || body.endorses || body.weights?.length || body.classes || equal) return [];
    const needs = [budget].flat(), sums = result?.rounds?.[0]?.sums;
    if (!sums || costs?.length !== options.length || options.length !== 3 * needs.length || !options.every((option) => PLEDGE_OPTIONS.test(option))) return [];
    return needs.map((needed, index) => {
      const totals = [1, 2, 3].map((count) => sums.slice(3 * index, 3 * index + count).reduce((sum, amount) => sum + Number(amount), 0) * Number(costs[3 * index]));
      const name = options[3 * index].replace(PLEDGE_OPTIONS, "");
      return (name && `${quote(name)}: `) + this.say("pledged", { needed, pledged: totals.find((total) => total >= needed) ?? totals[2] });
    });
  }

  describeFigures({ options = [] }, { rounds, elected }) {
    const { answers, sums, medians } = rounds?.[0] ?? {}, pair = (numbers) => this.formatList(options.map((name, option) => `${quote(name)} ${this.formatWeight(numbers[option] ?? 0)}`));
    if (answers) return this.say(answers[0][0] === "yes" ? "figures" : "consent", { ...Object.fromEntries(answers), rest: Object.fromEntries(answers).abstain });
    if (sums || medians) return this.say(sums ? "sums" : "medians", { list: pair(sums ?? medians) });
    return elected.length ? this.say("chosen", { names: this.formatList(elected.map((option) => quote(options[option]))) }) : this.say("nothing");
  }

  describeDecision(vote) {
    const { result } = vote.record, { question: { rule, options = [], seats = 1 }, effect } = vote.opening.body, { outcome, sums, medians } = result.rounds?.[0] ?? {};
    if (vote.lapsed) return [this.say("lapsed"), Object.hasOwn(LAPSES, vote.lapsed) && this.say(LAPSES[vote.lapsed])].filter(Boolean).join(" ");
    if (winsOnlyByChosenWeights(vote)) return this.say("unequal");
    if (!options.length) return this.say(isAdopted(vote) ? "adopted" : { "no quorum": "few", blocked: "blocked", referred: "referred" }[outcome] ?? "rejected");
    if ((medians || (sums && rule === "score/1")) && seats >= options.length && !effect) return "";  // only grades were asked for
    // An election has an option for no one, whose candidate is null.
    const isElection = Boolean(effect?.candidates), chosen = result.elected.filter((option) => !isElection || effect.candidates[option]);
    const names = this.formatList(chosen.filter((option) => !listUnseated(vote).includes(option)).map((option) => quote(options[option])));
    if (!names) return this.say(isElection ? "nobody" : "nothing");
    const unchosen = listUnchosen(vote).map(quote);
    if (unchosen.length && !isElection) return this.say("unchosen", { options: this.formatList(unchosen), names });
    return this.say(rule === "sortition/1" ? "drawn" : isElection ? "elected" : "chosen", { names });
  }

  *describeTicks({ options }, result) {
    for (const { option, yes, no } of listTicks(result)) yield this.say("candidate", { name: quote(options[option]), yes: this.formatWeight(yes), no: this.formatWeight(no) });
    // A tie for several places takes several lots, and only the first has all of its options.
    const lot = result.ties?.lots.find(({ purpose }) => purpose === "elect");
    if (lot) yield this.say("tied", { names: this.formatList(lot.among.map((option) => quote(options[option]))) });
  }

  *describeOutcome(vote) {
    const { outcome, result, equal, shares, classes = [] } = vote.record, { question } = vote.opening.body;
    if (!result || result.refused) return yield this.say(vote.isWithdrawn ? "withdrawn" : outcome === "no quorum" ? "few" : "void");
    const pledges = this.describePledges(vote);
    if (pledges.length) return yield* pledges;
    yield this.describeDecision(vote);
    const approval = countApproval(vote);
    if (approval) return yield this.say("approval", approval);
    if (isTickedElection(vote.opening.body)) yield* this.describeTicks(question, result);
    const { answers, sums, medians, threshold, whole } = result.rounds?.[0] ?? {}, figures = (tally) => this.describeFigures(question, tally);
    const [byWeight, byHeads] = (shares?.[1] ?? "heads") === "heads" ? ["weighted", "equal"] : ["shares", "heads"];
    if (equal) yield `${this.say(byWeight)} ${figures(result)} ${this.say(byHeads)} ${figures(equal)}`;
    else if (answers || sums || medians) yield figures(result);
    if (answers && !vote.lapsed) yield this.say(threshold.strict ? "above" : "least", { share: threshold.share, whole });
    if (answers && !vote.lapsed && shares?.[1] === "both") yield this.say("both");
    if (classes.length) yield this.say("classes");
    for (const [name, , , own] of classes) yield `${quote(name)}: ${figures(own)}`;
  }

  describeTurnout({ file, record: { voted, people }, item }) {
    const { people: quorum, shares, all } = item?.needed ?? {};
    // From folkmoot/7 on, one vote alone only takes effect if it would outside an assembly too.
    const needsTwo = item && file.charter.rules.some((name) => /^folkmoot\/(\d+)$/.exec(name)?.[1] >= 7) && !meets(file.charter.ballots.quorum, 1, people);
    const needed = needsTwo && quorum < 2 ? 2 : quorum;
    const members = this.say(!item || (shares && needed <= 1) ? "voted" : "turnout", { voted, people, needed });
    return shares ? `${members} ${this.say("stakes", { needed: shares, all })}` : members;
  }

  // The opener chooses the names of the options, so only the ids show who is elected.
  *identifyWinners({ record, opening: { body: { question, effect } } }) {
    for (const option of record.result?.elected ?? []) {
      const candidate = effect?.candidates?.[option];
      if (candidate) yield* [["note", this.say("stands", { name: unquote(question.options[option]) })], ["key", candidate.person ? personText(candidate.person) : operationText(candidate)]];
    }
  }

  // isApplied: whether the file has an epoch that applied the result, or let it lapse.
  describeVote(vote, isApplied = vote.effect && vote.effect.kind !== "referred" && !vote.effect.referred) {
    const { record: { voted, committee, instance }, opening: { body }, item } = vote;
    const turnout = body.question.rule !== "sortition/1" && this.describeTurnout(vote);
    const notes = [
      body.secret && this.say("secret"),
      body.endorses && this.say("endorses"),
      item?.isChanged && this.say("changed"),
      body.again && this.say("again"),
      instance && this.say("extended"),
      vote.proxies && this.say("proxies", { number: vote.proxies }),
      vote.hasVotes && voted && !vote.unproven.unopened && this.say("listed"),
      vote.isAddedUp && this.say("counted"),
      this.say("signed", { number: vote.signed, all: vote.tellers.length }),
    ];
    const isOnlySigned = vote.record.result && voted && !vote.isAddedUp;
    const unseated = listUnseated(vote).map((option) => quote(body.question.options[option]));
    return [
      ["result", [...this.describeOutcome(vote)].filter(Boolean).join(" ")],
      ...(isOnlySigned ? [["plain", this.say("uncounted")]] : []),
      ...(unseated.length ? [["warning", this.say("unseated", { names: this.formatList(unseated) })]] : []),
      ...listUnproven(vote).map(([name, number]) => ["warning", this.say(name, { number })]),
      ...(turnout ? [["plain", turnout]] : []),
      ...(vote.record.result && !isApplied ? [["result", this.say("unproved")]] : []),
      ...this.identifyWinners(vote),
      ...(committee ? [["plain", this.say("committee", { name: unquote(committee[0]), task: quote(committee[1]) })]] : []),
      ...(WEIGHTY_EFFECTS.includes(body.effect?.kind) && isAdopted(vote) ? [["plain", this.say("weighty")]] : []),
      ...(vote.doubts ?? []).map((name) => [name === UNENDED ? "plain" : "warning", this.say(name)]),
      ["note", notes.filter(Boolean).join(" ")],
    ];
  }

  // --- whole files ---

  // Anyone can use a council's name, so it is only a claim until the file matches a seal or the reader's own council.
  describeCouncil({ votes, steps, isSealed }, isOwn) {
    const { name, record } = votes?.[0] ?? { name: steps[0].name, record: steps[0].vote.record };
    if (isSealed) return [["plain", this.say("sealed")], ["council", name]];
    if (isOwn) return [];
    return [
      ["title", this.say("claimed", { name: quote(name) })],
      ["plain", this.say(isOfCommunes({ votes, steps }) ? "communes" : "size", { number: record.people })],
      ["key", operationText(record.council)],
    ];
  }

  *describePeriod(vote) {
    const sayTime = (name, time) => ["plain", this.say(name, { time: this.formatDate(time, { timeStyle: "short" }) })];
    const end = findProvedEnd(vote);
    yield sayTime("deadline", vote.opening.body.deadline);
    if (end !== null) yield sayTime(vote.record.instance ? "reclosed" : "overtime", end);
  }

  describeBallot(vote) {
    const text = readText(vote.opening, vote.opening.body.text);
    return [
      ["title", vote.title ?? this.say("missing")],
      ...(text ? [["text", text]] : []),
      ...this.describePeriod(vote),
      ...this.describeVote(vote),
    ];
  }

  // The file knows members only by their ids.
  *describeTerms({ seats, ends, barred }) {
    if (seats) yield ["plain", this.say("seats", { number: seats })];
    for (const [name, people] of Object.entries({ ends, barred })) {
      if (people) yield* [["plain", this.say(name, { number: people.length })], ...people.map((member) => ["key", operationText(member)])];
    }
  }

  // isWhole: whether the file is that of the whole assembly, so that items without a vote are listed too.
  *describeAssembly(votes, isWhole) {
    const [{ item: { call }, file }] = votes, begins = Number(call.body.begins), known = Math.max(...votes.map(({ item }) => item.known));
    // The rules may leave an hour for the start of summer time (node/folkmoot/formats/documents/assembly_notice.py).
    const hour = DAY / 24, clockChange = (file.charter.assembly.notice * 1000 + hour) % DAY ? 0 : hour;
    const days = Math.floor((begins - known + clockChange) / DAY), needed = Math.ceil((file.charter.assembly.notice * 1000) / DAY);
    const notice = ngettext("The counting computers had the agenda on %(date)s, %(num)s day before the assembly.",
      "The counting computers had the agenda on %(date)s, %(num)s days before the assembly.", days, { date: this.formatDate(known) });
    const required = ngettext("Required under the council’s rules: %(num)s day.", "Required under the council’s rules: %(num)s days.", needed);
    yield ["title", this.say("when", { time: this.formatDate(begins, { timeStyle: "short" }) })];
    yield ["plain", `${notice} ${required}`];
    for (const [number, index] of call.body.titles.entries()) {
      const itemVotes = votes.filter(({ item }) => item.number === number);
      if (itemVotes.length || isWhole) yield ["heading", this.say("item", { number: number + 1, title: readText(call, index) ?? this.say("missing") })];
      if (!itemVotes.length && isWhole) yield ["plain", this.say("unvoted")];
      if (itemVotes.length) yield* this.describeTerms(itemVotes[0].item.terms);
      for (const vote of itemVotes) {
        const step = vote.effect?.step, hasOthers = itemVotes.length > 1;
        if (hasOthers && (!vote.record.result || (vote.lapsed && step === undefined))) yield ["result", this.say("attempt")];
        else if (vote.item.hasRounds && (step || (step === 0 && hasOthers))) yield ["result", this.say("round", { number: step + 1 })];
        else if (vote !== itemVotes[0]) yield ["result", this.say("next")];
        yield* [...this.describePeriod(vote), ...this.describeVote(vote)];
      }
    }
  }

  // step: the step of a trace in which the choice was counted.
  describeChoice(choice, { question, seat }) {
    const options = (question?.options ?? []).map(quote);
    if (choice === null || (seat?.isTally && !isPlainChoice(choice, question))) return this.say("hidden");
    if (typeof choice === "string") return this.say(choice);
    const { rule } = question, isGraded = ["score/1", "majority-judgement/1"].includes(rule);
    const name = (part, index) => {
      if (isGraded) return `${options[index]} ${part ?? 0}`;
      return rule.startsWith("equal-shares") ? `${options[part[0]]} ${part[1]}` : [part].flat().map((option) => options[option]).join(" = ");
    };
    return this.formatList(choice.map(name)) || this.say("abstain");
  }

  // A commune's lists are only shown at home.
  describeTally({ parts, of }, above) {
    const number = parts.reduce((sum, [units]) => sum + units, 0);
    return this.say(of % SEAT_UNITS ? "shared" : "pooled", { council: quote(above.name), number });
  }

  // Return the sentence about how the council of a step was counted in the step above.
  describeSeat({ seat, vote }, above) {
    if (seat.isTally) return this.describeTally(seat.effect, above);
    const parts = seat.split.map(([a, b, choice]) => this.describeChoice(choice, above) + (a === b ? "" : ` (${a}/${b})`));
    const words = { council: quote(above.name), choice: this.formatList(parts) };
    if (seat.answer !== undefined) {
      const answer = ANSWERS.includes(seat.answer) ? this.say(seat.answer) : quote(seat.answer);
      return this.say(seat.isLead ? "converted" : "answered", { ...words, answer });
    }
    if (seat.isLead) return this.say(vote ? "relayed" : "led", words);
    return this.say(seat.isByDelegate ? "delegate" : "seat", words);
  }

  *describeTrace({ steps, own }) {
    for (const [index, step] of steps.entries()) {
      const { name, vote, seat, voices, isReplaced } = step;
      const above = steps[index - 1];
      if (index) yield ["heading", name];
      if (seat) yield ["plain", this.describeSeat(step, above)];
      if (seat && !seat.isBound) yield ["warning", this.say("unbound", { council: quote(above.name) })];
      if (vote) yield* [[index ? "text" : "title", vote.title ?? this.say("missing")], ...this.describeVote(vote, index > 0)];
      else if (!seat.isTally) yield ["result", this.say(seat.isLead ? "supporters" : "assents", { number: voices.length })];
      if (isReplaced) yield ["warning", this.say("ousted", { council: quote(name) })];
    }
    const last = steps.at(-1);
    if (own && !last.vote && last.seat.isLead) yield ["plain", this.say("supporter")];
    else if (own) yield ["plain", this.say(last.seat?.isTally ? "tallied" : "own", { choice: this.describeChoice(own.choice, last) })];
  }

  listTraceLimits(steps, isOwn) {
    const { kind, body } = steps[0].vote.opening;
    const limits = {
      founded: !isOwn,
      absent: true,
      untimed: true,
      honest: true,
      alone: steps.some(({ hadSoleTeller }) => hadSoleTeller),
      names: body.effect?.candidates,
      others: kind === "assembly.open",
      later: true,
    };
    return Object.keys(limits).filter((name) => limits[name]);
  }

  // Return the names of the sentences about what was not checked.
  listLimits({ votes, steps, isAssembly, isSealed }, isOwn) {
    if (steps) return this.listTraceLimits(steps, isOwn);
    const any = (has) => votes.some(has);
    const limits = {
      whose: !isSealed && !isOwn,
      absent: any(({ hasVotes, record }) => !hasVotes && record.voted),
      untimed: any((vote) => !vote.hasVotes && computeOvertime(vote)),
      shuffled: any(({ record }) => record.votes),
      rule: any(({ hasVotes, record }) => hasVotes && (record.voted || record.outcome === "lapsed")),
      lot: any(({ record, opening }) => record.result && (record.result.ties?.lots.length || opening.body.question.rule === "sortition/1")),
      allowed: any(({ hasVotes }) => hasVotes),
      members: any(({ hasVotes }) => hasVotes),
      names: any(({ opening: { body } }) => body.effect?.candidates),
      rounds: !isAssembly && any(({ item }) => item?.hasRounds),
      unread: any(({ item }) => item),
      replaced: any(({ item }) => item?.isNoticedByOthers),
      wording: any(({ opening: { body } }) => body.pins?.length || body.endorses || body.effect?.kind === "adopt"),
      others: isAssembly,
      sole: any(({ file }) => TRUSTED_PROFILES.includes(file.charter.tellers)),
      later: true,
    };
    return Object.keys(limits).filter((name) => limits[name]);
  }

  // Return the lines of the report about a file.
  // proof: what `checkFile` returned for it. comparison: from `compareClaims`.
  describe(proof, comparison = { lines: [] }) {
    const { votes, steps, isAssembly } = proof, hasWarnings = votes?.some((vote) => listUnproven(vote).length || vote.doubts?.some((name) => name !== UNENDED));
    const isWeakTrace = steps?.some(({ seat, isReplaced }) => isReplaced || seat?.isBound === false);
    const lines = steps ? this.describeTrace(proof) : votes[0].item ? this.describeAssembly(votes, isAssembly) : this.describeBallot(votes[0]);
    const keys = new Map(votes?.flatMap(({ tellers }) => tellers.map((key) => [hex(key), personText(key)])));
    const addresses = steps?.flatMap(({ name, council }) => [["note", name], ["key", operationText(council)]]) ?? [...keys.values()].map((key) => ["key", key]);
    return [
      hasWarnings || isWeakTrace ? ["warning", this.say("doubtful")] : ["verdict", this.say("good")],
      ...comparison.lines,
      ...this.describeCouncil(proof, comparison.isOwn),
      ...lines,
      ["heading", this.say("limits")],
      ...this.listLimits(proof, comparison.isOwn).map((name) => ["limit", this.say(name)]),
      ["heading", this.say(steps ? "ids" : "keys")],
      ...addresses,
    ];
  }
}
