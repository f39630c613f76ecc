// All ballots of a council, and the rules that decide which operations on them have an effect (chapter 10).

import { Refused, ascending, hash, hex, isBlank, isBytes, require, same, unhex } from "./bytes.mjs";
import { decode, encode } from "./cbor.mjs";
import { Agreement, firstOf } from "./agreement.mjs";
import { isAnswerBallot } from "./answers.mjs";
import { Assemblies, checkRevision } from "./assemblies.mjs";
import { Ballot, isAgainst, shareOf, valueOf } from "./ballot.mjs";
import { SECRET, hasDoor, isEighth, isInTurn, profileNamed } from "./charter.mjs";
import { askedOf } from "./committees.mjs";
import { consentOfBallot, isElection } from "./consent.mjs";
import { resultsOf } from "./convened.mjs";
import { endorsers, isBound } from "./endorsing.mjs";
import { votersOf } from "./holdings.mjs";
import { DOMAINS, verify } from "./keys.mjs";
import { checkClasses, divide } from "./classes.mjs";
import { takesLeads } from "./leads.mjs";
import { checkQuestion, isChoosing, isDrawn, isQuestion } from "./questions.mjs";
import { readSignatures } from "./record.mjs";
import { SecretVotes, readKey } from "./secret.mjs";
import { isBallotEffect } from "./shapes.mjs";
import { isMajority } from "./threshold.mjs";

const BOX_BYTES = 48 + 16 + 2 + 384;
const AGREEMENT_KINDS = ["teller.propose", "teller.prevote", "teller.precommit"];

const hasSeats = (roll) => [...roll.values()].some(({ seat }) => seat !== undefined);

const readIds = (part) => {
  const list = decode(part);
  require(Array.isArray(list) && list.every((id) => isBytes(id) && id.length === 32) && ascending(list), "casts");
  return list.map(hex);
};

/** Parse the lists in a close: the casts, the members who left or joined (from `folkmoot/4` on), and an assembly's proxy grants. */
export const readLists = (part, ballot) => {
  if (ballot.here === null) return [readIds(part), [], []];
  const lists = decode(part);
  require(Array.isArray(lists) && lists.length === (ballot.rules === undefined ? 2 : 3), "casts");
  const [casts, people, gives = []] = lists.map((list) => readIds(encode(list)));
  return [casts, people, gives];
};

export const readOpenings = (part) => {
  const list = decode(part);
  require(Array.isArray(list) && list.every((row) => Array.isArray(row) && row.length === 3 && isBytes(row[0]) && isBytes(row[1]) && row[1].length === 16), "openings");
  require(ascending(list.map(([cast]) => cast)), "openings");
  return list;
};

const checkBoxes = (part, tellers) => {
  const list = decode(part);
  require(Array.isArray(list) && list.every((pair) => Array.isArray(pair) && pair.length === 2 && pair.every(isBytes)), "cast-boxes");
  require(ascending(list.map(([teller]) => teller)), "cast-boxes");
  require(list.every(([teller, box]) => tellers.includes(hex(teller)) && box.length === BOX_BYTES), "cast-boxes");
};

const checkElection = ({ kind, office, candidates, since }, { question: { rule, options = [] }, deadline }, members) => {
  const people = candidates.filter((candidate) => candidate !== null).map((candidate) => hex(candidate.person ?? candidate));
  require(isChoosing(rule) && candidates.length === options.length, "ballot-election");
  require(people.length > 0 && new Set(people).size === people.length, "ballot-election");
  if (kind === "elect") require(!isBlank(office) && people.every((person) => members.has(person)), "ballot-election");
  else require(since <= deadline, "ballot-mandate");
};

const checkDivision = ({ weights = [], classes = null, question }, charterClasses, members, inTurn) => {
  if (classes !== null) {
    require(charterClasses === null, "ballot-classes");
    checkClasses(classes, "ballot-classes");
    require(classes.by === "shares" || isQuestion(question.rule), "ballot-classes");
  }
  const divided = charterClasses ?? classes;
  if (divided === null || isDrawn(question.rule)) return;
  require(weights.length === 0, "ballot-weights");
  if (inTurn && divided.by === "each") return;
  require([...divide(divided, members).values()].every((group) => group.length > 0), "ballot-classes");
};

/**
 * Throw unless a ballot with these terms may be opened.
 * asked: the members who may vote.
 * committee: the committee that votes, or null.
 */
export const checkTerms = (body, { members, charter }, asked, committee) => {
  const { effect = null, weights = [], classes = null, hidden = false, question } = body;
  checkQuestion(question);
  require(!(hidden && hasDoor(charter) && hasSeats(members)), "ballot-hidden");
  if (effect !== null) {
    require(isBallotEffect(effect), "ballot-effect");
    if (isElection(effect)) {
      checkElection(effect, body, members);
      const { status_quo: statusQuo, threshold } = question.settings ?? {};
      require(!hasDoor(charter) || statusQuo === undefined || (effect.candidates[statusQuo] === null && threshold === undefined), "ballot-election");
    } else {
      require(isQuestion(question.rule), "ballot-effect");
      const { threshold } = question.settings ?? {};
      require(threshold === undefined || isMajority(threshold), "ballot-effect");
    }
  }
  const voters = weights.map(([member]) => hex(member));
  require(new Set(voters).size === voters.length && voters.every((voter) => asked.has(voter)), "ballot-weights");
  checkDivision(body, committee === null ? charter.ballots.classes ?? null : null, asked, isInTurn(charter));
  if (isDrawn(question.rule)) require(!hidden && weights.length === 0 && classes === null, "ballot-lot");
  require(shareOf(asked.size, hidden) > 0, "ballot-hidden");
};

export class BallotBox {
  /** judgeEffect: a function that returns the rule that forbids moving an effect with the given deps, or null. */
  constructor(council, judgeEffect) {
    Object.assign(this, { council, judgeEffect });
    this.ballots = new Map();
    this.supports = new Map();
    this.epochs = new Map();
    this.assemblies = new Assemblies(this);
    this.keys = new Map(); // the tellers' keys for secret ballots: operation -> [teller, key]
  }

  static judges(kind) {
    return kind === "seat.tell" || /^(assembly\.(call|convene|open)|proxy\.(give|cast)|teller\.noticed)$/.test(kind) || /^ballot\.(support|open|cast|withdraw|early)$|^teller\.(accept|decline|seen|early|close|propose|prevote|precommit|certify|key|unseal|count)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take(fact, operation) {
    const { kind, body } = fact;
    try {
      if (kind === "ballot.open" && (body.endorses ?? null) !== null) {
        this.askToEndorse(fact, operation);
        return null;
      }
      if (kind === "ballot.open" && this.isTellersAnswer(fact)) {
        this.open({ ...fact, who: null }, operation);
        return null;
      }
      if (kind === "assembly.open") {
        this.assemblies.checkOpening(fact, operation);
        this.open(fact, operation);
        return null;
      }
      if (kind === "proxy.cast") {
        this.castForOther(fact, operation);
        return null;
      }
      if (["assembly.call", "assembly.convene", "teller.noticed", "proxy.give"].includes(kind)) {
        this.assemblies[kind.split(".")[1]](fact, operation);
        return null;
      }
      if (kind.startsWith("ballot.")) {
        require(fact.who !== null, "voice");
        this[kind.slice("ballot.".length)](fact, operation);
        return null;
      }
      if (kind === "seat.tell") {
        this.tell(fact, operation);
        return null;
      }
      if (kind === "teller.key") return this.key(fact);
      if (AGREEMENT_KINDS.includes(kind) && same(body.of, this.council.epoch(fact.epoch).digest)) return this.epochVote(fact, operation);
      const ballot = this.ballots.get(hex(body.of ?? body.ballot));
      require(ballot !== undefined, "ballot");
      this.teller(ballot, fact, operation);
      return null;
    } catch (error) {
      if (error instanceof Refused) return error.rule;
      throw error;
    }
  }

  key({ id, author, body, epoch }) {
    const { state } = this.council.epoch(epoch);
    require(state.charter.rules.includes(SECRET), "secret-rules");
    require(state.tellers.some((teller) => teller.key === author), "teller");
    const key = readKey(Buffer.concat([body.key, body.proof]), Buffer.concat([unhex(this.council.id), unhex(author)]));
    this.keys.set(id, [author, key]);
    return null;
  }

  version(id) {
    return this.council.judge.proposalOf.has(hex(id));
  }

  proposalOf(version) {
    return this.council.judge.proposalOf.get(version);
  }

  // --- members --------------------------------------------------------------------------------------

  support({ id, body, who }, { deps }) {
    const call = this.assemblies.calls.get(hex(body.proposal));
    if (call !== undefined && deps.includes(call.id)) return call.supports.set(id, who);
    require(deps.includes(hex(body.proposal)) && this.version(body.proposal), "support");
    this.supports.set(id, { proposal: hex(body.proposal), who });
  }

  /** Whether a teller opens an answer ballot (chapter 15.6). */
  isTellersAnswer({ author, body, epoch }) {
    const { state } = this.council.epoch(epoch);
    const hasVotingSeat = [...state.members.values()].filter(votersOf(state)).some(({ seat }) => seat !== undefined);
    return isEighth(state.charter) && hasVotingSeat && state.tellers.some(({ key }) => key === author) && isAnswerBallot(body);
  }

  open({ id, author, body, who, epoch, time }, { deps }) {
    const { state, digest, number } = this.council.epoch(epoch);
    const { pins = [], supports = [], proposal = null, effect = null } = body;
    const { members, charter } = state;
    require(same(body.epoch, digest), "ballot-epoch");
    require(members.size >= charter.size.min, "ballot-forming");
    const named = [...pins, ...supports, ...(proposal === null ? [] : [proposal])];
    require(named.every((ref) => deps.includes(hex(ref))) && pins.every((pin) => this.version(pin)), "ballot-pins");
    const committee = askedOf(state, body, who);
    if (committee === null && body.call === undefined && who !== null) this.checkBacking({ proposal, supports }, who, state);
    const asked = committee === null ? members : new Map([...members].filter(([member]) => committee.members.includes(member)));
    checkTerms(body, state, asked, committee);
    const refusal = effect === null || isElection(effect) ? null : this.judgeEffect(effect, deps, body.deadline);
    require(refusal === null, refusal);
    const ballot = new Ballot(id, this.council, { number, state }, body, committee);
    if (body.secret !== undefined) ballot.votes = this.secretVotes(ballot, deps, state);
    this.ballots.set(id, Object.assign(ballot, { opener: who, time, takesLeads: takesLeads(state, body, author) }));
    if (body.call !== undefined) this.announce(ballot);
  }

  /** Give a ballot the proxy grants of its assembly and, if the call already knew the text, the length of the notice. */
  announce(ballot) {
    const call = this.assemblies.calls.get(hex(ballot.body.call));
    Object.assign(ballot, { gives: call.gives, item: call.items[ballot.body.item], earlier: resultsOf(this.council.epoch(ballot.epoch).state, ballot.body) });
    const { version } = ballot;
    if (version !== null && this.council.dag.knows(call.id, version)) Object.assign(ballot, { announced: call.id, days: BigInt(call.body.begins) - BigInt(call.time) });
  }

  /** Record a vote that a proxy casts for another member (chapter 18.6). */
  castForOther(fact, { deps, places }) {
    const { id, author, body, who, time } = fact;
    this.assemblies.stateOfMember(fact);
    const ballot = this.ballots.get(hex(body.ballot));
    const owner = hex(body.for);
    require(ballot?.rules !== undefined && deps.includes(ballot.id), "ballot");
    const authorizes = ({ voter, to }) => to !== null && this.assemblies.same(voter, owner) && this.assemblies.same(to, who);
    require(deps.some((dep) => ballot.gives.has(dep) && authorizes(ballot.gives.get(dep))), "cast-proxy");
    require(this.council.persons.since.get(owner) <= fact.epoch, "cast-proxy");
    require(body.revision < ballot.shareForOthers, "cast-revision");
    checkRevision(body, [...ballot.proxies.values()].filter((cast) => cast.voter === who && cast.owner === owner), deps, this.council.dag);
    const refusal = ballot.judgeChoice(body) ?? ballot.judgeForItem(body, who);
    require(refusal === null, refusal);
    const sealed = ballot.votes === null ? null : places[body.sealed].bytes;
    require(sealed === null || sealed.length === ballot.votes.size, "cast-secret");
    ballot.votes?.sealed.set(id, { voter: owner, part: sealed });
    ballot.proxies.set(id, { id, author, voter: who, owner, revision: body.revision, time, choice: body.choice });
  }

  /** Open a ballot that asks the seated councils for their endorsement. Any member may do so (chapter 15.6). */
  askToEndorse({ id, author, body, who, epoch, time }, { deps }) {
    const { state, digest, number } = this.council.epoch(epoch);
    const { pins = [] } = body;
    require(same(body.epoch, digest), "ballot-epoch");
    if (!hasDoor(state.charter)) require(state.members.size >= state.charter.size.min, "ballot-forming");
    else require((body.effect ?? null) === null || state.tellers.some(({ key }) => key === author), "endorsement-opener");
    require(pins.every((pin) => deps.includes(hex(pin)) && this.version(pin)), "ballot-pins");
    const asked = endorsers(body, state);
    const ballot = new Ballot(id, this.council, { number, state }, body, null, asked);
    this.ballots.set(id, Object.assign(ballot, { opener: who, time, takesLeads: takesLeads(state, body, author) }));
  }

  secretVotes({ id, body, roll, classes }, deps, { charter, tellers }) {
    const { hidden = false, weights = [], question, secret } = body;
    const { rule, options = [], settings = {} } = question;
    require(charter.rules.includes(SECRET), "secret-rules");
    require(!isDrawn(rule) && !hidden && weights.length === 0 && classes === null && !hasSeats(roll), "ballot-secret");
    require(!/^(score|majority-judgement)\/1$/.test(rule) || settings.best <= 254, "ballot-secret");
    const width = Math.ceil(Math.max(1, options.length) / 29);
    require(roll.size * (96 * width + 128) + 32 * (6 + width) <= 131_072, "ballot-secret");
    const named = secret.map(hex).filter((key) => deps.includes(key) && this.keys.has(key)).map((key) => this.keys.get(key));
    const known = new Set(named.map(([teller]) => teller).filter((key) => tellers.some((teller) => teller.key === key)));
    const { q } = profileNamed(charter.tellers);
    require(known.size === secret.length && named.length === secret.length && named.length >= q, "ballot-keys");
    const votes = new SecretVotes(id, question, named, q);
    require(votes.quorums.length <= 21, "ballot-keys");
    return votes;
  }

  /** Check the charter's conditions on the opener and the supporters of a ballot of the whole council. */
  checkBacking({ proposal, supports }, who, state) {
    const { offices, members, charter } = state;
    const hasVote = votersOf(state);
    const openers = offices.get(charter.ballots.openers ?? "") ?? [];
    require(openers.length === 0 || openers.includes(who), "ballot-opener");
    const backers = new Set([who]);
    for (const support of supports) {
      const entry = this.supports.get(hex(support));
      if (entry !== undefined && proposal !== null && entry.proposal === hex(proposal) && members.has(entry.who)) backers.add(entry.who);
    }
    const counted = [...backers].filter((backer) => hasVote(members.get(backer)));
    require(counted.length >= charter.ballots.supporters, "ballot-supporters");
  }

  cast(fact, { deps, places }) {
    const { id, author, body, who, time } = fact;
    const ballot = this.ballots.get(hex(body.ballot));
    require(ballot !== undefined && deps.includes(ballot.id), "ballot");
    const refusal = ballot.judgeCast(fact, deps, this.council.epoch(fact.epoch).state.members);
    require(refusal === null, refusal);
    const sealed = ballot.votes === null ? null : places[body.sealed].bytes;
    require(sealed === null || sealed.length === ballot.votes.size, "cast-secret");
    if (ballot.hidden) checkBoxes(places[body.boxes].bytes, ballot.tellers);
    const isPerDevice = hasDoor(ballot.charter) && this.council.epoch(fact.epoch).state.seats.has(who); // a new delegate begins at revision 0
    const rivals = ballot.later(who, body.revision).filter((cast) => !isPerDevice || (cast.author === author && cast.revision === body.revision));
    require(!rivals.some((cast) => this.council.dag.holds(deps, [cast.id])), "cast-revision");
    ballot.votes?.sealed.set(id, { voter: who, part: sealed });
    ballot.casts.set(id, { id, author, voter: who, revision: body.revision, time, choice: ballot.hidden ? body.commitment : body.choice });
    if (!ballot.isClosed && ballot.body.effect) fact.vote = { effect: ballot.body.effect, against: isAgainst(body.choice) };
  }

  /** Record a seat's standpoint, from the latest epoch of the seat's council that this council has taken in. */
  tell({ id, body, epoch }, { deps }) {
    const ballot = this.ballots.get(hex(body.ballot));
    const seat = hex(body.seat);
    require(ballot !== undefined && deps.includes(ballot.id), "ballot");
    const { seats, members } = this.council.epoch(epoch).state;
    const member = ballot.voter(seat, members);
    require(seats.has(seat) && member !== undefined && !ballot.isSuspended(member) && !ballot.hidden && ballot.rules === undefined, "tell-seat");
    ballot.tell(id, seat, seats.get(seat), epoch, hasDoor(ballot.charter) ? members.get(seat).devices : null);
  }

  /** Check a withdrawal. It changes no state: it only affects when the tellers close a ballot, and what they list. */
  withdraw({ body, who }, { deps }) {
    const call = this.assemblies.calls.get(hex(body.ballot));
    if (call !== undefined && deps.includes(call.id)) return require(call.needed === 1 && this.assemblies.same(call.who, who), "call-cancel");
    const ballot = this.ballots.get(hex(body.ballot));
    require(ballot !== undefined && deps.includes(ballot.id), "ballot");
    require(!(hasDoor(ballot.charter) && hasSeats(ballot.whole)), "withdraw-ballot");
    require(!ballot.drawn && !ballot.endorses && (who === ballot.opener || ballot.mayAsk(who)), "withdraw-ballot");
  }

  /** Record the opener's request for an early close. It only affects when the tellers close the ballot. */
  early({ id, body, who }, { deps }) {
    const ballot = this.ballots.get(hex(body.ballot));
    require(ballot !== undefined && deps.includes(ballot.id), "ballot");
    require(!ballot.drawn && !ballot.hidden && ballot.votes === null, "early-ballot");
    require(ballot.rules === undefined && !hasSeats(ballot.roll), "early-ballot"); // only seats answer a ballot that endorses
    const others = [...ballot.casts.values()].filter(({ voter }) => voter !== ballot.opener);
    require(who === ballot.opener && !others.some((cast) => this.council.dag.holds(deps, [cast.id])), "early-opener");
    ballot.early.add(id);
  }

  // --- tellers --------------------------------------------------------------------------------------

  teller(ballot, fact, operation) {
    const { id, kind, body, author } = fact;
    const { deps, places } = operation;
    if (kind === "teller.certify") return this.certify(ballot, fact, operation);
    require((ballot.votes ?? ballot).tellers.includes(author), "teller");
    if (kind === "teller.unseal" || kind === "teller.count") return this.unseal(ballot, fact, operation);
    if (kind === "teller.propose") return this.propose(ballot, fact, operation);
    if (AGREEMENT_KINDS.includes(kind)) return this.vote(ballot, fact, operation);
    if (kind === "teller.close") {
      const [casts, people, gives] = readLists(places[body.casts].bytes, ballot);
      const refusal = ballot.judgeClose(fact, casts, deps);
      require(refusal === null, refusal);
      require(gives.every((give) => ballot.gives.has(give)), "close-gives");
      require(this.council.dag.holds(deps, [...casts, ...gives]), "close-casts");
      require(!people.length || ballot.here.fits(people, fact.epoch, this.council.epoch(fact.epoch).state.members), "close-people");
      require(people.every((who) => ballot.roll.has(who) || this.mayJoin(ballot, who)), "close-people");
      return ballot.addClose(fact, [...casts, ...gives], people, (body.openings ?? null) === null ? [] : readOpenings(places[body.openings].bytes), deps);
    }
    require(deps.includes(ballot.id), "ballot");
    if (kind === "teller.early") return require(deps.some((dep) => ballot.early.has(dep)), "early-opener");
    if (kind === "teller.seen") {
      const casts = readIds(places[body.casts].bytes);
      require(casts.every((cast) => ballot.isVote(cast)) && this.council.dag.holds(deps, casts), "seen-casts");
    } else if (kind === "teller.accept") {
      ballot.accepts.set(id, { teller: author, commitment: body.commitment });
      Object.assign(fact, { opened: ballot.epoch, quorum: ballot.profile.q, tellers: ballot.tellers });
    }
  }

  /** Whether a member who was admitted after a ballot opened may vote in it (chapter 10.2). */
  mayJoin(ballot, who) {
    const { state } = this.council.epoch(this.council.persons.since.get(who));
    if (ballot.endorses) return isBound(state, state.members.get(who), ballot.matter);
    const { seat } = state.members.get(who);
    return seat === undefined || (!seat[3] && ballot.votes === null && ballot.rules === undefined);
  }

  /** Return the number of the instance in which a value was proposed, or -1. */
  static instanceOf(ballot, value) {
    return ballot.instances.findIndex((instance) => instance.values.has(hex(value)));
  }

  unseal(ballot, { id, author, kind, body }, { deps, places }) {
    const { votes } = ballot;
    const number = BallotBox.instanceOf(ballot, body.value);
    require(votes !== null && number >= 0, "unseal-value");
    const before = (kind === "teller.count" ? body.turn : body.after) ?? null;
    require(before === null || (deps.includes(hex(before)) && votes.turns.has(hex(before))), "unseal-turn");
    const value = hex(body.value);
    if (kind === "teller.count") {
      const proposals = [...ballot.instances[number].agreement.valid.values()].filter((message) => message.sort === "propose" && message.value === value);
      return require(proposals.some((proposal) => this.council.dag.holds(deps, [proposal.id])), "unseal-value");
    }
    const agreed = () => ballot.instances[number].agreement.decidedIn(deps).includes(value);
    require(before !== null || (agreed() && decode(ballot.record(number, value)).outcome === "sealed"), "unseal-value");
    const casts = ballot.counted(number, value).length;
    votes.addTurn(id, author, body, [places[body.rows].bytes, places[body.proof].bytes], casts);
  }

  /** Check the certificate of a secret ballot: first its signatures, then every proof behind it. */
  certifyOpened(ballot, { id, body }, { deps }, record, signatures) {
    const turn = deps.includes(hex(body.turn)) ? ballot.votes?.turns.get(hex(body.turn)) : undefined;
    const number = turn === undefined ? -1 : BallotBox.instanceOf(ballot, turn.value);
    require(number === body.instance && body.round === 0, "certify-turn");
    const message = ballot.message(record, 0);
    const allValid = signatures.every(([key, signature]) => ballot.tellers.includes(hex(key)) && verify(key, DOMAINS.DECISION, message, signature));
    require(allValid && signatures.length >= ballot.profile.q, "certify-signatures");
    const value = hex(turn.value);
    const opened = ballot.votes.opened(turn, ballot.counted(number, value).map((cast) => cast.id));
    require(opened !== null && same(ballot.record(number, value, record, opened), record), "certify-record");
    ballot.certificates.set(id, { instance: number, value, record });
    return ballot.decision(number, value, record, opened);
  }

  message({ id, author, kind, body }, deps, value) {
    return { id, author, sort: kind.slice("teller.".length), round: body.round, value, validRound: body.valid_round ?? -1, deps, signature: body.signature ?? null };
  }

  propose(ballot, fact, { deps }) {
    const { body } = fact;
    const { closes: names = [] } = body;
    const instance = ballot.instances[body.instance];
    require(instance !== undefined && ascending(names) && names.every((name) => deps.includes(hex(name))), "propose-closes");
    const closes = names.map(hex);
    require(closes.every((close) => instance.closes.has(close)), "propose-closes");
    const authors = new Set(closes.map((close) => instance.closes.get(close).teller));
    require(authors.size === closes.length && authors.size >= ballot.profile.q, "propose-closes");
    const value = valueOf(closes);
    const refusal = instance.agreement.add(this.message(fact, deps, value));
    require(refusal === null, refusal);
    instance.values.set(value, closes);
  }

  vote(ballot, fact, { deps }) {
    const instance = ballot.instances[fact.body.instance];
    require(instance !== undefined && deps.some((dep) => instance.closes.has(dep)), "vote-close");
    const refusal = instance.agreement.add(this.message(fact, deps, hex(fact.body.value)));
    require(refusal === null, refusal);
    const { length } = ballot.instances;
    const mayExtend = fact.kind === "teller.precommit" && fact.body.instance === length - 1;
    if (mayExtend && ballot.deadlineOf(length, [...instance.agreement.valid.keys()]) !== null) ballot.instances.push(ballot.begin(length));
  }

  certify(ballot, fact, { deps, places }) {
    const { id, body } = fact;
    const record = places[body.record].bytes;
    const { round, signatures } = readSignatures(places[body.signatures].bytes);
    require(round === body.round, "certify-round");
    if (body.turn !== undefined) {
      fact.decision = this.complete(ballot, fact, this.certifyOpened(ballot, fact, { deps }, record, signatures), record);
      return;
    }
    const instance = ballot.instances[body.instance];
    const value = instance && [...instance.values.keys()].find((proposed) => same(ballot.record(body.instance, proposed, record), record));
    require(value !== undefined, "certify-record");
    require(instance.agreement.precommitted(deps, round, value).size >= ballot.profile.q, "certify-deps");
    const message = ballot.message(record, round);
    const allValid = signatures.every(([key, signature]) => ballot.tellers.includes(hex(key)) && verify(key, DOMAINS.DECISION, message, signature));
    require(allValid && signatures.length >= ballot.profile.q, "certify-signatures");
    require(ballot.outcome(body.instance, value).extended === undefined && decode(record).outcome !== "sealed", "certify-extended");
    ballot.certificates.set(id, { instance: body.instance, value, record });
    fact.decision = this.complete(ballot, fact, ballot.decision(body.instance, value, record), record);
  }

  /** Return a decision with the parts that depend on its certificate. */
  complete(ballot, fact, { count, ...decision }, record) {
    const consent = consentOfBallot(ballot, count, this.council.epoch(fact.epoch).state.members);
    return { ...this.present(ballot, fact, decision), consent, charter: ballot.charter, record: hash(record) };
  }

  /** From `folkmoot/4` on, an elected member who has left and returned holds the office under their current membership. */
  present(ballot, { epoch }, decision) {
    const { effect } = decision;
    if (ballot.here === null || effect?.kind !== "office") return decision;
    const members = ballot.here.present(effect.members.map(hex), this.council.epoch(epoch).state.members);
    const { persons } = this.council;
    const round = decision.round && { ...decision.round, ends: ballot.item.ends.map((who) => persons.all(who).filter((one) => persons.since.get(one) <= epoch)) };
    return { ...decision, round, effect: { ...effect, members: members.map(unhex) } };
  }

  /** Check a message of the agreement on the next epoch. The state does not depend on it. */
  epochVote(fact, { deps, places }) {
    const { body, epoch } = fact;
    if (body.instance !== 0) return "epoch-instance";
    const { state, digest } = this.council.epoch(epoch);
    const name = hex(digest);
    if (!this.epochs.has(name)) {
      const isSignedBy = (teller, round, value, signature) => signature !== null && verify(unhex(teller), DOMAINS.EPOCH, encode([unhex(value), round]), signature);
      const order = state.tellers.map((teller) => teller.key);
      this.epochs.set(name, new Agreement(order, profileNamed(state.profile).q, firstOf(digest, order.length), isSignedBy));
    }
    const isProposal = fact.kind === "teller.propose";
    if (isProposal && ((body.record ?? null) === null || (body.closes ?? []).length)) return "propose-record";
    const value = isProposal ? hex(hash(places[body.record].bytes)) : hex(body.value);
    return this.epochs.get(name).add(this.message(fact, deps, value));
  }

  // --- the state --------------------------------------------------------------------------------------

  /** Return the ballots' part of the state digest, limited to the operations that are kept. */
  data(kept) {
    const keptIds = (map) => [...map.keys()].filter((id) => kept.has(id)).sort();
    return keptIds(this.ballots).map((id) => {
      const ballot = this.ballots.get(id);
      const certified = new Map();
      for (const proof of keptIds(ballot.certificates)) {
        const { instance, record } = ballot.certificates.get(proof);
        if (!certified.has(instance)) certified.set(instance, hash(record));
      }
      return [unhex(id), [...keptIds(ballot.casts), ...keptIds(ballot.told), ...keptIds(ballot.proxies ?? new Map())].sort().map(unhex), [...certified].sort(([a], [b]) => a - b)];
    });
  }
}
