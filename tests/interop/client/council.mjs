// One council (chapters 4 to 9). `insert` adds an operation and reports the outcome.

import { Refused, hex, require, same, unhex } from "./bytes.mjs";
import { GROUP, UnknownRules, hasDoor, isInTurn, profileNamed, readCharter } from "./charter.mjs";
import { compose, composeReplacement } from "./compose.mjs";
import { Dag, headsOf } from "./dag.mjs";
import { todayOf } from "./door.mjs";
import { Lapse } from "./lapse.mjs";
import { Judge } from "./judge.mjs";
import { signed } from "./operation.mjs";
import { Persons } from "./persons.mjs";
import { accepted, enrolmentProven, listingProven, signedByMembers, signedByTellers, tellerProven } from "./proofs.mjs";
import { readClaim } from "./record.mjs";
import { EFFECTS, fits, isKnown } from "./shapes.mjs";
import { composeInTurn, pendingMotions } from "./sequence.mjs";
import { carriersOf } from "./seating.mjs";
import { Standings, keysOf } from "./standings.mjs";
import { absorb, foundingState, isGoverning } from "./state.mjs";

const outcome = (what, details = {}) => ({ outcome: what, ...details });

export class Council {
  /** Create a council from its founding operation. */
  constructor(operation) {
    const { body } = operation;
    require(operation.deps.length === 0 && operation.kind === "council.found" && fits(operation), "founding");
    require(signed(operation), "signature");
    const charter = readCharter(body.charter);
    const keys = new Set(body.tellers.map((teller) => hex(teller.key)));
    const { n } = profileNamed(charter.tellers);
    require(body.tellers.length === n && keys.size === n && !keys.has(operation.author), "founding-tellers");
    require(body.tellers.every((teller) => tellerProven(body.nonce, teller)), "founding-tellers");
    require(enrolmentProven(body.nonce, { person: body.person, device: unhex(operation.author), grant: body.grant }), "founding-grant");
    require(listingProven(body.nonce, body), "founding-node");

    this.id = operation.id;
    this.dag = new Dag();
    this.standings = new Standings();
    this.carriers = new Standings();
    this.programs = new Standings();
    this.invitations = new Map(); // invitation -> { uses, key, requests }
    this.head = foundingState(operation, charter);
    this.persons = new Persons(this.head.members.get(this.id));
    this.epochs = [{ number: 0, digest: this.head.digest, effects: [], state: this.head, operation: this.id }];
    this.judge = new Judge(this);
    for (const [key, membership] of keysOf(this.head)) this.standings.begin(key, membership, 0);
    this.add(operation, 0, this.standings.at(operation.author, 0)).absorbed = 0;
  }

  // --- queries for the judge ------------------------------------------------------------------------

  epoch(number) {
    return this.epochs[number];
  }

  /** Whether a member was on the roll in this epoch or an earlier one. */
  joined(member, number) {
    return this.epochs.slice(0, number + 1).some(({ state }) => state.members.has(member));
  }

  isRequest(id) {
    return this.dag.get(id).standing.invitation !== undefined;
  }

  /** Return the membership that wrote an operation, according to the operation's own past, or null for a teller. */
  membershipOf(id) {
    return this.isRequest(id) ? id : this.dag.get(id).standing.membership;
  }

  // --- what is kept ---------------------------------------------------------------------------------

  isRoot(row) {
    if (row.absorbed === 0 || this.epochs.some((epoch) => epoch.operation === row.id)) return true;
    const { invitation, until } = row.standing;
    if (invitation === undefined) return until === null;
    // Without this check, a key that has lost its standing could create any number of invitations and requests.
    const invite = this.dag.get(invitation);
    const isValid = invite.standing.until === null || (invite.absorbed !== null && invite.absorbed <= invite.standing.until);
    const { requests, uses } = this.invitations.get(invitation);
    return isValid && requests.indexOf(row.id) < uses;
  }

  kept() {
    this.keptRows ??= this.dag.kept((row) => this.isRoot(row));
    return this.keptRows;
  }

  heads() {
    return headsOf(this.kept());
  }

  /** Return the head state plus all kept operations that no epoch has taken in yet. */
  pending() {
    const state = absorb(this.head, this.facts([...this.kept().keys()]));
    return isInTurn(this.head.charter) ? { ...state, motions: pendingMotions(this.head, this.dag, this.heads()) } : state;
  }

  /** Return the governing facts in the past of `ids` that no epoch has taken in. */
  facts(ids) {
    return this.dag.gather(ids).filter((row) => row.fact && row.without === null && isGoverning(row.fact.kind)).map((row) => row.fact);
  }

  // --- insertion ------------------------------------------------------------------------------------

  insert(operation) {
    try {
      const result = this.tryInsert(operation);
      // Nothing builds on a new operation yet, so it is only kept if it is a root.
      return result.outcome === "inserted" ? { ...result, kept: this.isRoot(this.dag.get(operation.id)) } : result;
    } catch (error) {
      if (error instanceof Refused) return outcome("refused", { rule: error.rule });
      if (error instanceof UnknownRules) return outcome("waiting");
      throw error;
    }
  }

  tryInsert(operation) {
    const { dag } = this;
    if (dag.has(operation.id)) return outcome("known");
    require(operation.council === this.id, "council");
    if (dag.missing(operation.deps).length) return outcome("waiting");
    require(signed(operation), "signature");
    const deps = operation.deps.map((dep) => dag.get(dep));
    require(operation.depth === 1 + Math.max(...deps.map((dep) => dep.depth)), "depth");
    const epoch = Math.max(...deps.map((dep) => dep.epoch));
    const standing = this.standingOf(operation, epoch);
    const isWellFormed = isKnown(operation.kind) && fits(operation);
    if (operation.kind === "council.epoch") {
      require(isWellFormed, "body");
      return this.insertEpoch(operation, readClaim(operation), epoch, standing);
    }
    const row = this.add(operation, epoch, standing);
    if (isWellFormed) this.fold(row, operation);
    else if (isKnown(operation.kind)) row.without = "body";
    return outcome("inserted", { epoch, without: row.without });
  }

  standingOf(operation, epoch) {
    if (operation.kind !== "council.request" && operation.kind !== "council.accept") {
      const carries = operation.kind === "seat.carry" || operation.kind === "seat.tell" || (operation.kind === "talk.pass" && hasDoor(this.epoch(epoch).state.charter));
      const program = this.programs.at(operation.author, epoch);
      const standing = this.standings.at(operation.author, epoch) ?? (program?.kinds.includes(operation.kind) ? program : null) ?? (carries ? this.carriers.at(operation.author, epoch) : null);
      require(standing !== null, "standing");
      return standing;
    }
    const [invitation] = operation.deps;
    const invite = this.invitations.get(invitation);
    require(operation.deps.length === 1 && invite !== undefined, "standing");
    const { kind, body, author } = operation;
    if (invite.person === undefined) require(kind === "council.request" && invite.key === author, "standing");
    else require(kind === "council.accept" && fits(operation) && hex(body.person) === invite.person && hex(body.device) === author && accepted(unhex(invitation), body), "standing");
    return { key: operation.author, membership: null, invitation, until: null };
  }

  add({ id, depth, deps, author, time, contents }, epoch, standing) {
    const row = { id, depth, deps, author, time, contents, epoch, standing, absorbed: null, fact: null, without: null };
    this.dag.add(row);
    this.keptRows = null;
    if (standing.invitation !== undefined) {
      const { requests } = this.invitations.get(standing.invitation);
      requests.push(id);
      requests.sort();
    }
    return row;
  }

  fold(row, operation) {
    const { id, kind, body, author, time } = operation;
    row.fact = { id, kind, body, author, time, epoch: row.epoch, depth: row.depth, who: row.standing.membership };
    if (kind === "council.invite" && row.fact.who !== null) this.invitations.set(id, { uses: body.uses, key: hex(body.key), requests: [] });
    if (kind === "council.choose" && row.fact.who !== null && this.epochs[row.epoch].state.charter.rules.includes(GROUP)) this.invitations.set(id, { uses: 1, person: hex(body.person), requests: [] });
    row.without = this.judge.take(row.fact, operation);
  }

  // --- epochs ---------------------------------------------------------------------------------------

  insertEpoch(operation, claim, epoch, standing) {
    require(claim.basis.join() === operation.deps.join(), "epoch-basis");
    const existing = this.epochs[claim.number];
    if (existing !== undefined) {
      require(this.isSigned(claim), "epoch-signatures");
      if (!same(existing.digest, claim.digest)) return outcome("rival");
      this.add(operation, Math.max(epoch, claim.number), standing);
      // If several operations carry the same epoch, the one with the lowest id is kept, whichever arrived first.
      if (operation.id < existing.operation) existing.operation = operation.id;
      return outcome("inserted", { epoch: Math.max(epoch, claim.number), without: null });
    }
    require(claim.number === this.head.number + 1 && same(claim.previous, this.head.digest), "epoch-previous");
    require(epoch === this.head.number, "epoch-basis");
    require(this.isSigned(claim), "epoch-signatures");
    const record = this.follows(claim);
    require(record !== null && same(record.data, claim.data), "epoch-reasons");
    this.enter(operation, claim, record, standing);
    return outcome("inserted", { epoch: claim.number, without: null });
  }

  isSigned(claim) {
    const before = this.epochs[claim.number - 1];
    if (before === undefined || !same(before.digest, claim.previous)) return false;
    const { members, tellers, profile } = before.state;
    if (claim.members) return signedByMembers(claim.digest, claim.seals, members, hasDoor(before.state.charter) ? todayOf(before.state) : []);
    return signedByTellers(claim.digest, claim.seals, tellers, profileNamed(profile).q);
  }

  /** Compute the epoch that follows from a claim's basis, or null if none does. */
  follows(claim) {
    if (!claim.members && isInTurn(this.head.charter)) return composeInTurn(this.head, this.dag, claim.basis);
    if (!claim.members) return compose(this.head, absorb(this.head, this.facts(claim.basis)), claim.basis);
    const { by, ...effect } = claim.effects[0];
    require(effect.kind === "tellers" && EFFECTS.tellers(effect), "epoch-record");
    try {
      return composeReplacement(this.head, effect, claim.basis);
    } catch (error) {
      if (error instanceof Lapse) throw new Refused("tellers", error.message);
      throw error;
    }
  }

  enter(operation, claim, record, standing) {
    this.add(operation, claim.number, standing);
    // A replacement by the members takes nothing in, so pending operations stay pending.
    if (!claim.members) for (const row of this.dag.gather(claim.basis)) row.absorbed = claim.number;
    this.standings.change(keysOf(this.head), keysOf(record.state), claim.number);
    this.carriers.change(carriersOf(this.head), carriersOf(record.state), claim.number);
    this.programs.change(new Map([...this.head.programs].map(([key, { who }]) => [key, who])), new Map([...record.state.programs].map(([key, { who }]) => [key, who])), claim.number);
    for (const [key, { kinds }] of record.state.programs) this.programs.at(key, claim.number).kinds = kinds;
    this.head = record.state;
    this.persons.follow(claim.number, record.effects, record.state.members);
    this.epochs.push({ number: claim.number, digest: claim.digest, effects: record.effects, state: record.state, operation: operation.id });
    this.keptRows = null;
  }
}
