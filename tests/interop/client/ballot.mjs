// One ballot (chapter 10): its casts, closes and values, and the record of its result.

import { hash, hex, require, same, unhex } from "./bytes.mjs";
import { decode, encode } from "./cbor.mjs";
import { Agreement, firstOf } from "./agreement.mjs";
import { isAnswer, voteOf } from "./answers.mjs";
import { limitsOf } from "./assemblies.mjs";
import { charterDigest, hasDoor, isEighth, isInTurn, isLasting, isNinth, isPrompt, isTenth, profileNamed } from "./charter.mjs";
import { divide, weightsOf } from "./classes.mjs";
import { matterOf, minAssents, removes } from "./compose.mjs";
import { isElection, isFor } from "./consent.mjs";
import { isTicked, roundOf } from "./convened.mjs";
import { answerOf } from "./endorsing.mjs";
import { fraction, sum, times, written } from "./fraction.mjs";
import { protects, sharesOf, votersOf } from "./holdings.mjs";
import { instructionOf, sharesOfTally } from "./instructions.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { Electorate } from "./persons.mjs";
import { isChoice, isDrawn, isQuestion, tally } from "./questions.mjs";
import { choiceOf, isWhole } from "./leads.mjs";
import { lotSeed } from "./lots.mjs";
import { choose, isCounted } from "./rules.mjs";
import { rollDigest } from "./state.mjs";
import { meets } from "./threshold.mjs";

const MAX_LIST_BYTES = 120 * 1024;
const STV_SCALE = 1000;
const THRESHOLD_MATTERS = ["charter", "rekey", "removal", "tellers"];

export const isAgainst = (choice) => ["no", "disagree", "block"].includes(choice);

/** Return the largest number of casts that the tellers list for one voter. */
export const shareOf = (people, hidden) => Math.min(64, Math.floor(MAX_LIST_BYTES / (people * (hidden ? 35 + 437 : 35))));

const eightBytes = (number) => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(number));
  return bytes;
};

export const valueOf = (closes) => hex(hash(encode([...closes].sort().map(unhex))));

const hashRepeatedly = (nonce, times) => (times === 0 ? nonce : hashRepeatedly(hash(nonce), times - 1));

export class Ballot {
  /** committee: the committee that votes alone, with its remit, or null if the whole council votes. */
  constructor(id, { id: council, persons }, epoch, body, committee, endorsers = null) {
    const { charter, members, tellers } = epoch.state;
    const eligible = new Map([...members].filter(([, member]) => votersOf(epoch.state)(member))); // excludes suspended seats and members without shares
    const roll = endorsers !== null ? endorsers.roll : committee === null ? eligible : new Map([...members].filter(([member]) => committee.members.includes(member)));
    const charterClasses = committee === null ? charter.ballots.classes ?? null : null;
    Object.assign(this, { id, council, body, charter, roll, whole: members, committee, epoch: epoch.number });
    this.shares = charter.shares === undefined ? null : sharesOf(epoch.state);
    this.tellers = tellers.map((teller) => teller.key);
    this.profile = profileNamed(charter.tellers);
    this.hidden = body.hidden ?? false;
    this.weights = new Map((body.weights ?? []).map(([member, a, b]) => [hex(member), fraction(a, b)]));
    this.drawn = isDrawn(body.question.rule);
    this.endorses = endorsers !== null;
    this.classes = this.endorses ? null : charterClasses ?? body.classes ?? null;
    this.division = this.classes === null || this.drawn ? new Map() : this.divided(roll);
    this.each = this.classes?.by === "each" && isQuestion(body.question.rule);
    if (this.division.size && this.classes.by === "shares") this.weights = weightsOf(this.classes, this.division);
    if (this.endorses) Object.assign(this, { weights: endorsers.weights, matter: endorsers.matter });
    /** Whether the weights come only from the ballot's opener, and not from the charter. */
    this.stated = this.weights.size > 0 && charterClasses === null;
    this.share = shareOf([...roll.values()].reduce((rows, { seat }) => rows + (seat === undefined ? 1 : 2), 0), this.hidden); // a seat has casts and standpoints
    this.here = isPrompt(charter) ? new Electorate(persons, epoch.number, members, roll, committee === null && charter.shares !== 0) : null;
    if (body.call !== undefined) this.meet();
    this.votes = null; // a SecretVotes if the ballot is secret
    this.takesLeads = false;
    this.early = new Set(); // the opener's requests to end the ballot once everyone has voted
    this.casts = new Map(); // id -> { id, voter, revision, time, choice }; in a hidden ballot, choice is the commitment
    this.opened = new Map();
    this.told = new Map(); // id of a `seat.tell` -> id of its standpoint
    this.standpoints = new Map(); // id -> { seat, link, epoch, devices, instruction }
    this.accepts = new Map(); // id -> { teller, commitment }
    this.certificates = new Map(); // id -> { instance, value, record }
    this.instances = [this.begin(0)];
  }

  /** Set up a ballot on an item of an assembly's agenda (chapter 18). */
  meet() {
    const { again = null, effect = null } = this.body;
    this.rules = this.charter.assembly;
    this.of = this.body.of ?? "heads";
    if (this.of !== "heads") Object.assign(this, { weights: this.sharesIn(this.roll), stated: false });
    this.version = effect?.kind === "adopt" ? hex(effect.version) : null;
    [this.share, this.shareForOthers] = limitsOf(this.roll.size);
    this.secondQuorum = again === null ? null : this.rules.second.quorum;
    this.proxies = new Map(); // id -> a proxy cast; `owner` is the member for whom it was made
    this.gives = new Map(); // id -> a proxy grant
  }

  /** Map each member of a roll to the weight that their shares give them. */
  sharesIn(roll) {
    return new Map([...roll.keys()].map((who) => [who, fraction(this.shares.get(who) ?? this.charter.shares)]));
  }

  /** Whether the quorum is met, by heads, by shares or by both, as the charter requires. */
  isQuorate(casts, roll) {
    if (this.drawn || this.endorses) return true;
    const { of = "heads" } = this.rules === undefined ? {} : (this.body.again ?? null) === null ? this.rules : this.rules.second;
    const total = (shares) => shares.reduce((all, who) => all + (this.shares.get(who) ?? this.charter.shares), 0);
    if (of !== "heads" && !meets(this.quorum, total(casts.map(({ voter }) => voter)), total([...roll.keys()]))) return false;
    return of === "shares" || meets(this.quorum, casts.length, roll.size);
  }

  get quorum() {
    return this.rules === undefined ? this.charter.ballots.quorum : this.secondQuorum ?? this.rules.quorum;
  }

  /** Whether a record decides an agenda item, so that the item cannot be put to a vote again. */
  hasResult({ outcome, result }) {
    if (outcome !== "decided" || result.refused !== undefined) return false;
    const { effect = null } = this.body;
    return effect?.kind !== "elect" || result.elected.length === 0 || result.elected.some((option) => effect.candidates[option] !== null);
  }

  /** Divide a roll into classes. From `folkmoot/3` on, empty classes are dropped if each class votes separately. */
  divided(roll) {
    const classes = [...divide(this.classes, roll)];
    return new Map(isInTurn(this.charter) && this.classes.by === "each" ? classes.filter(([, members]) => members.length) : classes);
  }

  /** Whether a member is, or may yet become, eligible to vote. */
  mayAsk(who) {
    return this.here === null ? this.roll.has(who) : (this.committee === null && !this.endorses) || this.roll.has(this.here.place(who));
  }

  /** Return the roll, the classes and the weights that apply if a value is decided. */
  terms(number, value) {
    const { roll, division, weights } = this;
    if (this.here === null) return { roll, division, weights, named: this.committee !== null || this.endorses };
    const { closes, values } = this.instances[number];
    const asked = this.here.asked(values.get(value).map((id) => closes.get(id)), this.profile.f);
    if (!asked.changed) return { roll, division, weights, named: this.committee !== null || this.endorses };
    if (this.rules !== undefined && this.of !== "heads") return { roll: asked.roll, division, weights: this.sharesIn(asked.roll), named: true };
    const classes = division.size ? new Map([...divide(this.classes, asked.roll)].filter(([, members]) => members.length)) : division;
    return { roll: asked.roll, division: classes, weights: classes.size && this.classes.by === "shares" ? weightsOf(this.classes, classes) : weights, named: true };
  }

  /** Whether casts conceal their choice. */
  get isClosed() {
    return this.hidden || this.votes !== null;
  }

  begin(number) {
    const order = [...this.tellers].sort();
    const isSignedBy = (teller, round, value, signature) => signature !== null && verify(unhex(teller), DOMAINS.DECISION, this.message(this.record(number, value), round), signature);
    const first = firstOf(Buffer.concat([unhex(this.id), eightBytes(number)]), order.length);
    return { closes: new Map(), values: new Map(), agreement: new Agreement(order, this.profile.q, first, isSignedBy) };
  }

  message(record, round) {
    return encode([hash(record), round]);
  }

  /** Record a seat's standpoint, as given by an epoch of the seat's council (chapter 15.4). */
  tell(id, seat, link, epoch, devices) {
    const { instruction, source } = this.findInstruction(link);
    const standpoint = hex(hash(encode([unhex(seat), link.digest, ...source])));
    this.told.set(id, standpoint);
    this.standpoints.set(standpoint, { id: standpoint, seat, link, epoch, devices, instruction });
  }

  /** Return the instruction that a member council has for this ballot, if any, and what its source adds to the standpoint's id. */
  findInstruction({ instructions, leads, tallies }) {
    const { effect, question } = this.body;
    const shared = this.findShares(tallies);
    if (shared.length > 0) return { instruction: { split: shared }, source: [Buffer.alloc(0), "tally"] };
    const readsAnswers = isEighth(this.charter) && !this.endorses && effect?.kind === "instruct";
    const asked = `${this.council} ${readsAnswers ? hex(effect.ballot) : this.id}`;
    const answer = instructions.get(asked)?.effect;
    if (readsAnswers && isAnswer(answer)) return { instruction: voteOf(answer, effect), source: [effect.ballot] };
    const own = { instruction: instructions.get(`${this.council} ${this.id}`)?.effect, source: [] };
    const isInstructed = this.endorses ? isWhole(own.instruction) && own.instruction.alone !== true : own.instruction !== undefined;
    if (isInstructed || !this.takesLeads || !leads.has(asked)) return own;
    const lead = { ...instructionOf(leads.get(asked).effect), isLead: true };
    if (readsAnswers && !(isAnswer(lead) && effect.split?.some(([, , choice]) => typeof choice === "string"))) return own;
    const instruction = readsAnswers ? voteOf(lead, effect) : lead;
    return isChoice(question, choiceOf(instruction)) ? { instruction, source: [readsAnswers ? effect.ballot : Buffer.alloc(0), "lead"] } : own;
  }

  /** Return the shares of a member council's tally that count in this ballot, as a `split`. */
  findShares(tallies) {
    const recorded = tallies.get(`${this.council} ${this.id}`)?.effect;
    if (recorded === undefined || !this.takesLeads || !isTenth(this.charter)) return [];
    return sharesOfTally(recorded).filter(([, , list]) => isChoice(this.body.question, list));
  }

  // --- casts ----------------------------------------------------------------------------------------

  /** Return a voter's entry on the roll that applies to an operation, if any. members: the roll of its epoch. */
  voter(who, members) {
    return this.here === null ? this.roll.get(who) : this.mayAsk(who) ? members.get(who) : undefined;
  }

  /** Whether a voter is a suspended seat. From `folkmoot/7` on, the ballot's opening decides. */
  isSuspended(member) {
    const atOpening = hasDoor(this.charter) ? this.whole.get(member.membership) : undefined;
    return (atOpening ?? member).seat?.[3] === true;
  }

  judgeCast({ body, who }, deps, members) {
    const { revision, replaces = null } = body;
    const member = this.voter(who, members);
    if (this.endorses || member === undefined || this.isSuspended(member)) return "cast-roll";
    const until = member.seat?.[4];
    if (until !== undefined && (until === null || BigInt(this.body.deadline) > BigInt(until))) return "cast-mandate";
    if (revision >= this.share) return "cast-revision";
    const earlier = replaces === null ? undefined : this.casts.get(hex(replaces));
    if (revision === 0) {
      if (replaces !== null) return "cast-revision";
    } else if (earlier === undefined || !deps.includes(earlier.id) || earlier.voter !== who || earlier.revision !== revision - 1) return "cast-revision";
    return this.judgeChoice(body) ?? this.judgeForItem(body, who);
  }

  /** Return the rule of the agenda item that a cast by `who` breaks (chapter 18.10), or null. */
  judgeForItem({ choice, for: owner }, who) {
    if (!this.item?.convened) return null;
    const isBarred = (person) => this.item.barred.some((barred) => this.here.persons.first(barred) === this.here.persons.first(person));
    if (choice !== "abstain" && [who, ...(owner ? [hex(owner)] : [])].some(isBarred)) return "cast-barred";
    return this.item.seats === 0 || this.votes !== null || isTicked(choice, this.body.question) ? null : "cast-election";
  }

  /** Return the rule that a choice breaks by not fitting the question or the ballot's form, or null. */
  judgeChoice({ choice = null, commitment = null, boxes = null, reason = null, sealed }) {
    if (this.votes !== null) return sealed === undefined || [choice, commitment, boxes, reason].some((field) => field !== null) ? "cast-secret" : null;
    if (sealed !== undefined) return "cast-open";
    if (this.hidden) return commitment === null || boxes === null || choice !== null ? "cast-hidden" : null;
    if (commitment !== null || boxes !== null) return "cast-open";
    return isChoice(this.body.question, choice) ? null : "choice";
  }

  /** Return the voter's casts of this revision or higher. None of them may be in the past of a new cast. */
  later(voter, revision) {
    return [...this.casts.values()].filter((cast) => cast.voter === voter && cast.revision >= revision);
  }

  isVote(id) {
    return this.casts.has(id) || this.told.has(id) || this.proxies?.has(id) === true;
  }

  // --- closes ---------------------------------------------------------------------------------------

  judgeClose({ body, author }, casts, deps) {
    const committed = deps.map((dep) => this.accepts.get(dep)).filter((accept) => accept?.teller === author);
    if (!committed.some((accept) => same(accept.commitment, hashRepeatedly(body.nonce, body.instance + 1)))) return "close-nonce";
    if (this.deadlineOf(body.instance, deps) === null) return "close-instance";
    return casts.every((cast) => this.isVote(cast)) ? null : "close-casts";
  }

  addClose({ id, body, author }, casts, people, openings, deps = []) {
    let listed = new Set(casts.map((cast) => this.told.get(cast) ?? cast));
    if (this.hidden) {
      const fitting = openings.filter(([cast, salt, choice]) => {
        const commitment = listed.has(hex(cast)) ? this.casts.get(hex(cast)).choice : null;
        return commitment !== null && same(commitment, hash(salt, encode(choice))) && isChoice(this.body.question, choice);
      });
      for (const [cast, , choice] of fitting) this.opened.set(hex(cast), choice);
      listed = new Set(fitting.map(([cast]) => hex(cast)));
    }
    const deadline = this.deadlineOf(body.instance, deps) ?? this.body.deadline; // a certificate file has no extensions
    this.instances[body.instance].closes.set(id, { teller: author, casts: listed, people, deadline, at: body.at, attended: body.attended, nonce: body.nonce });
  }

  // --- what a value means ---------------------------------------------------------------------------

  outcome(number, value) {
    const { closes, values } = this.instances[number];
    const { f } = this.profile;
    const { extension, extensions } = this.charter.durations;
    const chosen = values.get(value).map((id) => closes.get(id));
    // If the profile tolerates no lying teller, the ballot is extended at most once and then counted (chapter 10.2).
    // Endorsements are excluded, because there a missing vote counts as a no.
    const countsAnyway = isLasting(this.charter) && f === 0 && !this.endorses;
    const missed = chosen.filter((close) => close.attended).length < 2 * f + 1;
    if (missed && !countsAnyway && number >= extensions) return { lapsed: true };
    const isSoleAtAssembly = isNinth(this.charter) && this.body.call !== undefined && this.profile.n === 1;
    if (missed && isSoleAtAssembly && number >= Math.min(1, extensions)) return { lapsed: true };
    if (missed && number < (countsAnyway ? Math.min(1, extensions) : extensions)) {
      const closeTimes = chosen.map((close) => BigInt(close.at)).sort((a, b) => (a < b ? 1 : -1));
      const late = this.rules === undefined || chosen.filter(({ at, deadline }) => BigInt(at) > BigInt(deadline) + 3_600_000n).length > f;
      return { extended: Number(closeTimes[f]) + (late ? extension : this.rules.vote) * 1000 };
    }
    const listed = new Map();
    for (const close of chosen) for (const cast of close.casts) listed.set(cast, (listed.get(cast) ?? 0) + 1);
    return { counted: [...listed].filter(([, tellers]) => this.votes !== null || tellers > f).map(([cast]) => cast) };
  }

  /** Return the cast that counts for each voter, sorted by voter. */
  counted(number, value) {
    const best = new Map();
    const listed = (this.outcome(number, value).counted ?? []).sort();
    const positions = this.seatsSay(listed.filter((id) => this.standpoints.has(id)));
    for (const id of listed) {
      const cast = this.casts.get(id);
      if (cast === undefined || positions.get(cast.voter)?.allows(cast) === false) continue;
      if (this.votes !== null && !this.votes.holds(id)) continue;
      const other = best.get(cast.voter);
      if (other === undefined || cast.revision > other.revision || (cast.revision === other.revision && cast.time > other.time)) best.set(cast.voter, cast);
    }
    for (const [seat, { cast }] of positions) if (cast !== null) best.set(seat, cast);
    const { roll } = this.terms(number, value);
    const casts = this.here === null ? [...best.values()] : this.here.chosen(best.values(), roll);
    if (this.rules !== undefined) casts.push(...this.castsForOthers(listed, roll, new Set(casts.map(({ voter }) => voter))));
    return casts.sort((a, b) => (a.voter < b.voter ? -1 : 1)).map((cast) => (this.hidden ? { ...cast, choice: this.opened.get(cast.id) } : cast));
  }

  /** Return an instance's deadline by the earliest extension that the precommits in `deps` prove, or null if they prove none. */
  deadlineOf(number, deps) {
    if (number === 0) return this.body.deadline;
    const values = this.instances[number - 1]?.agreement.decidedIn(deps) ?? [];
    const deadlines = values.flatMap((value) => this.outcome(number - 1, value).extended ?? []);
    return deadlines.length ? Math.min(...deadlines) : null;
  }

  /** Return the proxy casts that count for members who did not vote themselves (chapter 18.6). */
  castsForOthers(listed, roll, voted) {
    const { here, rules } = this;
    const rank = (who) => here.persons.all(who).indexOf(who);
    const newest = (entries) =>
      entries.sort((a, b) => rank(b.voter) - rank(a.voter) || b.revision - a.revision || (a.time === b.time ? (a.id < b.id ? -1 : 1) : a.time > b.time ? -1 : 1))[0];
    const gives = listed.filter((id) => this.gives.has(id)).map((id) => this.gives.get(id));
    const casts = listed.filter((id) => this.proxies.has(id)).map((id) => this.proxies.get(id));
    const byHolder = new Map();
    for (const owner of roll.keys()) {
      if (voted.has(owner)) continue;
      const to = newest(gives.filter(({ voter }) => here.place(voter) === owner))?.to ?? null;
      const holder = to === null ? owner : here.place(to);
      const hasNoShares = this.whole.has(holder) && !this.roll.has(holder); // a member without shares may still be a proxy
      if (holder === owner || !(roll.has(holder) || hasNoShares)) continue;
      const candidates = casts.filter((cast) => here.place(cast.owner) === owner && here.place(cast.voter) === holder);
      const cast = newest(candidates.filter(({ id }) => this.votes === null || this.votes.holds(id)));
      if (cast !== undefined) byHolder.set(holder, [...(byHolder.get(holder) ?? []), { ...cast, voter: owner, signer: holder }]);
    }
    const latest = (a, b) => (a.time === b.time ? (a.id < b.id ? -1 : 1) : a.time > b.time ? -1 : 1);
    return [...byHolder.values()].flatMap((held) => held.sort(latest).slice(0, rules.proxies));
  }

  /**
   * For each seat with a standpoint, return the cast that it amounts to (or null), and a test for which casts of the
   * seat's delegate may count.
   */
  seatsSay(points) {
    const positions = new Map();
    for (const { id, seat, link, devices, instruction } of points.map((point) => this.standpoints.get(point)).sort((a, b) => a.epoch - b.epoch)) {
      const { question, deadline } = this.body;
      const mandate = link.mandates.get(this.council) ?? null;
      const delegateDevice = mandate !== null && BigInt(mandate.until) >= BigInt(deadline) ? hex(mandate.delegates[0].device) : null;
      const { split = [], allowed = [], why = "", isLead = false } = instruction ?? {};
      const hasInvalidChoice = [...split.map(([, , choice]) => choice), ...allowed].some((choice) => !isChoice(question, choice));
      const parts = split.map(([a, b, choice]) => [fraction(a, b), choice]);
      const isUnsplit = split.length === 1 && BigInt(split[0][0]) === BigInt(split[0][1]);
      const fits = (choice) => !allowed.length || allowed.some((option) => same(encode(option), encode(choice)));
      // An endorsement needs the council's own decision, and that decision must be a single answer.
      const isVoid = this.endorses && (!isUnsplit || instruction.alone === true);
      positions.set(seat, {
        cast: isVoid || hasInvalidChoice || !split.length ? null : { id, voter: seat, revision: link.number, time: 0, choice: isUnsplit ? split[0][2] : null, parts, why, isLead },
        allows: (cast) => !hasInvalidChoice && !split.length && cast.author === delegateDevice && (devices?.has(cast.author) ?? true) && fits(cast.choice),
      });
    }
    return positions;
  }

  /**
   * Return the record that follows from a value, as canonical bytes.
   * claimed: a record whose result is copied if this client cannot count the rule.
   * opened: the decrypted votes of a secret ballot.
   */
  record(number, value, claimed = null, opened = null) {
    const casts = this.counted(number, value);
    const { roll, named } = this.terms(number, value);
    const fields = {
      version: 1, council: unhex(this.council), epoch: this.epoch, epoch_digest: this.body.epoch, charter: charterDigest(this.charter),
      tellers: hash(encode([this.charter.tellers, [...this.tellers].sort().map(unhex)])), roll: rollDigest(this.whole), people: roll.size,
      ballot: unhex(this.id), instance: number, value: unhex(value), voted: casts.length,
      counted: hash(encode(casts.map(({ id, voter, revision }) => [unhex(id), unhex(voter), revision]))),
    };
    if (named) fields.voters = hash(encode([...roll.keys()].sort().map(unhex)));
    if (this.shares !== null) fields.shares = [hash(encode([...this.whole.keys()].sort().map((who) => [unhex(who), this.shares.get(who)]))), this.of ?? "heads"];
    if (this.committee !== null) fields.committee = [this.body.committee, this.committee.remit];
    const { extended, lapsed } = this.outcome(number, value);
    if (extended !== undefined) return encode({ ...fields, outcome: "extended", deadline: extended });
    if (lapsed) return encode({ ...fields, outcome: "lapsed" });
    if (!this.isQuorate(casts, roll)) return encode({ ...fields, outcome: "no quorum" });
    const signers = new Set(casts.map(({ voter, signer = voter }) => signer));
    if (this.votes !== null && signers.size < 3) return encode({ ...fields, outcome: "no quorum" });
    if (this.votes !== null && opened === null) return encode({ ...fields, outcome: "sealed" });
    const votes = opened && { votes: hash(encode(opened.map(({ vote }) => vote))) };
    return encode({ ...fields, outcome: "decided", ...votes, ...this.results(this.blankUnticked(opened) ?? casts, number, value, claimed) });
  }

  /** Return decrypted votes as they count: in an assembly's election, a ranking that is no list of ticks abstains. */
  blankUnticked(opened) {
    return opened && this.item?.seats ? opened.map(({ choice }) => ({ choice: isTicked(choice, this.body.question) ? choice : [] })) : opened;
  }

  results(casts, number, value, claimed) {
    const { question } = this.body;
    const { roll: asked, division, weights: voterWeights } = this.terms(number, value);
    if (!isQuestion(question.rule) && !isCounted(question.rule)) {
      require(claimed !== null, "uncounted");
      const { result, equal } = decode(claimed);
      return this.weights.size ? { result, equal } : { result };
    }
    const { closes, values } = this.instances[number];
    const seed = lotSeed(unhex(this.id), number, values.get(value).map((id) => closes.get(id).nonce));
    const isScaled = isTenth(this.charter) && question.rule === "stv-scottish/1" && [...this.whole.values()].some(({ seat }) => seat !== undefined);
    const scale = fraction(isScaled ? STV_SCALE : 1);
    // Each part of a seat's split vote counts with that fraction of the seat's weight.
    const votesOf = (weigh) => casts.flatMap((cast) => (cast.parts ?? [[fraction(1), cast.choice]]).map(([share, choice]) => [times(times(share, scale), weigh(cast.voter)), choice]));
    const count = (votes, roll) => (isQuestion(question.rule) ? tally(question, votes, roll) : choose(question, votes, seed));
    const equal = count(votesOf(() => fraction(1)), fraction(asked.size));
    if (this.each) return { result: equal, classes: [...division].map((entry) => this.inClass(entry, casts)) };
    if (!this.weights.size) return { result: equal };
    const weightOf = (voter) => voterWeights.get(voter) ?? fraction(1);
    const roll = sum([...asked.keys()].map(weightOf));
    const weights = [...division].map(([name, members]) => [name, members.length, written(weightOf(members[0]))]);
    return { result: count(votesOf(weightOf), roll), equal, ...(weights.length && { weights }) };
  }

  inClass([name, members], casts) {
    const classCasts = casts.filter((cast) => members.includes(cast.voter));
    const votes = classCasts.map((cast) => [fraction(1), cast.choice]);
    return [name, members.length, votes.length, tally(this.body.question, votes, fraction(members.length))];
  }

  /** Return what an epoch needs to know about a certificate. */
  decision(number, value, record, opened = null) {
    const casts = this.counted(number, value);
    const { effect = null, committee = null, deadline } = this.body;
    const choices = (opened ?? casts).map((cast) => cast.choice);
    // A secret ballot does not reveal who voted against, so all its voters count as against if the noes outnumber the
    // yeses.
    const isRefused = choices.filter(isAgainst).length > choices.filter(isFor).length;
    const against = effect === null || !this.isClosed ? [] : casts.filter(({ choice }) => (this.body.hidden ? isAgainst(choice) : isRefused));
    const elected = isElection(effect) ? (decode(record).result?.elected ?? []) : [];
    const kept = elected.length > 0 && elected.every((option) => effect.candidates[option] === null) ? effect : null;
    const count = { ...this.terms(number, value), casts, opened: this.blankUnticked(opened) };
    const endorses = this.endorses && decode(record).result !== undefined ? answerOf(this, decode(record), count) : null;
    const round = this.item?.convened ? roundOf(this, decode(record)) : null;
    const item = this.item?.convened === false && this.hasResult(decode(record)) ? `${hex(this.body.call)} ${this.body.item} ${this.version ?? ""}` : null;
    return {
      item, round, ...(this.announced && { announced: this.announced }), endorses, endorsing: this.endorses, kept, ballot: this.id, opened: this.epoch, effect: this.due(number, value, record, opened), committee,
      count, asked: [...count.roll.keys()], voters: casts.map(({ voter, by = voter }) => by), against: against.map(({ voter, by = voter }) => by), wanted: effect, days: this.days ?? BigInt(deadline) - BigInt(this.time),
    };
  }

  /** Return the effect that a record makes due, or null. */
  due(number, value, record, opened = null) {
    const { effect = null } = this.body;
    const { result, equal, classes = [] } = decode(record);
    const results = result === undefined ? [] : [result, ...(this.of === "both" ? [equal] : []), ...classes.map(([, , , classResult]) => classResult)];
    if (effect === null || this.endorses || results.length === 0 || results.some((count) => count.elected.length === 0)) return null;
    const crossCheck = this.stated ? equal : result;
    if (effect.kind === "elect-delegates") {
      const { candidates, ...term } = effect;
      const delegates = result.elected.map((option) => candidates[option]).filter((candidate) => candidate !== null).slice(0, 8);
      return delegates.length && crossCheck.elected.join() === result.elected.join() ? { ...term, kind: "mandate", delegates } : null;
    }
    if (effect.kind === "elect") {
      if ([...crossCheck.elected].sort().join() !== [...result.elected].sort().join()) return null;
      const members = result.elected.map((option) => effect.candidates[option]).filter((candidate) => candidate !== null);
      return members.length ? { kind: "office", office: effect.office, members } : null;
    }
    if (crossCheck.elected.length === 0) return null;
    const matter = matterOf(effect);
    if (protects(this.charter, effect.kind, matter)) {
      const casts = this.counted(number, value);
      const holding = (who) => this.shares.get(who) ?? this.charter.shares;
      const sum = (holdings) => holdings.reduce((all, one) => all + one, 0);
      const voted = casts.map(({ voter }) => holding(voter));
      const held = opened === null ? voted.filter((_, index) => isFor(casts[index].choice)) : [...voted].sort((a, b) => a - b).slice(0, opened.filter((cast) => isFor(cast.choice)).length);
      if (2 * sum(held) <= sum(["rekey", "believe"].includes(effect.kind) ? voted : [...this.terms(number, value).roll.keys()].map(holding))) return null;
    }
    if (THRESHOLD_MATTERS.includes(matter) || (matter === "admission" && this.profile.f === 0)) {
      const yes = (opened ?? this.counted(number, value)).filter((cast) => isFor(cast.choice)).length;
      const { size } = this.terms(number, value).roll;
      if (effect.kind === "remove" && isPrompt(this.charter)) return removes(this.charter, yes, size) && 2 * yes > size ? effect : null;
      if (["rekey", "believe"].includes(effect.kind) && protects(this.charter, effect.kind, matter)) {
        const concerned = hex(effect.membership ?? effect.seat);
        const isSilent = this.terms(number, value).roll.has(concerned) && this.counted(number, value).every(({ voter }) => voter !== concerned);
        return meets(this.charter.thresholds[matter], yes, size - Number(isSilent)) && yes >= minAssents(this, matter, size) ? effect : null;
      }
      if (!meets(this.charter.thresholds[matter], yes, size)) return null;
    }
    return effect;
  }
}
