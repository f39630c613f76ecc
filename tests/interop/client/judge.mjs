// Decides which operations have an effect, and records their content (chapters 5 and 10).
//
// The verdict depends only on an operation's own past, so each operation is judged once, on arrival. Whether it appears
// in the state depends on whether it is kept.

import { Refused, hex, isBlank, unhex } from "./bytes.mjs";
import { BallotBox } from "./ballots.mjs";
import { Beside } from "./beside.mjs";
import { Book } from "./book.mjs";
import { Ideas } from "./ideas.mjs";
import { Archives } from "./archives.mjs";
import { Lists } from "./lists.mjs";
import { Meetings } from "./meetings.mjs";
import { Orders } from "./orders.mjs";
import { Quick } from "./quick.mjs";
import { Rota } from "./rota.mjs";
import { GROUP, hasDoor, isTenth } from "./charter.mjs";
import { canBe } from "./committees.mjs";
import { judgeUpwards } from "./parents.mjs";
import { judgeProgram } from "./programs.mjs";
import { Seats } from "./seating.mjs";
import { Signups } from "./signups.mjs";
import { Surveys } from "./surveys.mjs";
import { listingProven, enrolled } from "./proofs.mjs";

const TARGET_FIELDS = { "motion.assent": "motion", "motion.withdraw": "assent", "council.uninvite": "invitation", "replacement.sign": "offer" };

export class Judge {
  /** council: the `Council` whose log is judged. */
  constructor(council) {
    this.council = council;
    this.motions = new Set();
    this.proposals = new Map(); // proposal -> its author's membership
    this.proposalOf = new Map(); // version -> proposal
    this.remarks = new Set();
    this.talks = new Set();
    this.passes = new Set();
    this.box = new BallotBox(council, (...moved) => this.effect(...moved));
    this.beside = new Beside(this);
    this.rota = new Rota(this);
    this.book = new Book(this);
    this.orders = new Orders();
    this.meetings = new Meetings(this);
    this.seats = new Seats(this);
    this.quick = new Quick();
    this.ideas = new Ideas();
    this.lists = new Lists();
    this.archives = new Archives();
    this.surveys = new Surveys();
    this.signups = new Signups();
  }

  /** Return the rule that denies a fact its effect, or null. Also add to the fact what an epoch needs to know about it. */
  take(fact, operation) {
    if (BallotBox.judges(fact.kind)) return this.box.take(fact, operation);
    if (Seats.judges(fact.kind)) return this.tried(() => this.seats.take(fact, operation));
    const refusal = fact.kind === "talk.pass" ? this.judgePass(fact, operation) : this.judge(fact, operation.deps);
    if (refusal === null) this.remember(fact);
    return refusal;
  }

  tried(work) {
    try {
      work();
      return null;
    } catch (error) {
      if (error instanceof Refused) return error.rule;
      throw error;
    }
  }

  judge(fact, deps) {
    const { kind, body, who } = fact;
    if (kind === "council.request") {
      fact.invitation = deps[0];
      const context = unhex(deps[0]);
      return enrolled(context, body) && listingProven(context, body) ? null : "request-proof";
    }
    if (kind === "council.accept") {
      fact.invitation = deps[0]; // its proofs were checked on insertion
      return null;
    }
    if (kind === "merge" || kind === "trace.bring") return null;
    if (kind === "council.found") return "founding";
    if (kind === "teller.recount") return this.judgeRecount(fact);
    if (Signups.judges(kind)) return this.signups.take(fact, deps);
    if (kind === "motion.move" && body.effect.kind === "resume" && !hasDoor(this.council.epoch(fact.epoch).state.charter)) return "body";
    if (who === null && kind !== "teller.entries") return "voice";
    if (kind in TARGET_FIELDS && !deps.includes(hex(body[TARGET_FIELDS[kind]]))) return "deps";
    if (kind === "motion.move" && body.effect.kind === "shares") return this.shares(body.effect, fact);
    if (kind === "motion.move") return this.effect(body.effect, deps, fact.time);
    if (kind === "motion.assent" && !this.motions.has(hex(body.motion))) return "assent";
    if (kind === "council.choose") return this.council.epoch(fact.epoch).state.charter.rules.includes(GROUP) ? null : "choose-rules";
    if (kind === "program.enrol") return judgeProgram(body, this.council.epoch(fact.epoch).state.charter);
    if (Orders.judges(kind)) return this.orders.take(fact, deps);
    if (Quick.judges(kind)) return this.quick.take(fact, deps);
    if (Ideas.judges(kind)) return this.ideas.take(fact, deps);
    if (Lists.judges(kind)) return this.lists.take(fact, deps);
    if (Archives.judges(kind)) return this.archives.take(fact, deps);
    if (Surveys.judges(kind)) return this.surveys.take(fact, deps);
    if (kind.startsWith("plan.")) return !body.plan || deps.includes(hex(body.plan)) ? null : "posting";
    if (Meetings.judges(kind)) return this.meetings.take(fact, deps);
    if (Rota.judges(kind)) return this.rota.take(fact, deps);
    if (Book.judges(kind)) return this.book.take(fact, deps);
    return Beside.judges(kind) ? this.beside.take(fact, deps) : this.judgeTalk(fact, deps);
  }

  judgeRecount({ who, epoch }) {
    if (!isTenth(this.council.epoch(epoch).state.charter)) return "recount-rules";
    return who === null ? null : "teller-only";
  }

  /** Check an argument that a member passes on, or that the node of a seat's teller repeats (chapter 15.10). */
  judgePass({ body, who, author, epoch }, { deps, contents }) {
    const { charter, members } = this.council.epoch(epoch).state;
    if (!hasDoor(charter)) return "pass-rules";
    if (body.seat) {
      const row = members.get(hex(body.seat));
      if (!row?.seat || !row.nodes.has(author)) return "pass-seat";
    } else {
      const source = hex(body.source);
      const isOwn = deps.includes(source) && this.remarks.has(source) && this.council.membershipOf(source) === who;
      if (!isOwn || (body.name ?? null) !== null) return "pass-source";
    }
    return contents.length > 2 || contents.some(({ size }) => size > 8000) ? "pass-size" : null;
  }

  judgeTalk({ kind, body, who }, deps) {
    if (kind === "proposal.amend") {
      const replaces = hex(body.replaces);
      if (!deps.includes(replaces) || this.proposalOf.get(replaces) !== hex(body.proposal)) return "amend";
    } else if (kind === "proposal.withdraw") {
      if (!deps.includes(hex(body.proposal)) || this.proposals.get(hex(body.proposal)) !== who) return "withdraw";
    } else if (kind === "comment.write") {
      if (!deps.includes(hex(body.on))) return "comment";
    } else if (kind === "talk.erase") {
      if (!deps.includes(hex(body.operation)) || this.council.membershipOf(hex(body.operation)) !== who) return "erase";
    }
    return null;
  }

  /** Check a change of shares. Only a motion can make one, and only if the charter has shares (chapter 18.9). */
  shares({ shares }, { epoch }) {
    const named = new Set(shares.map(([who]) => hex(who)));
    return this.council.epoch(epoch).state.charter.shares === undefined || named.size < shares.length ? "motion-shares" : null;
  }

  /**
   * Return the rule that forbids moving an effect with these deps, or null.
   * latest: the motion's time, or the ballot's deadline.
   */
  effect(effect, deps, latest) {
    if (effect.kind === "shares") return "motion-shares";
    if (effect.kind === "admit") {
      const request = hex(effect.request);
      if (!deps.includes(request) || !this.council.isRequest(request)) return "motion-request";
    } else if (effect.kind === "erase") {
      if (!deps.includes(hex(effect.operation))) return "motion-erase";
    } else if (effect.kind === "adopt") {
      const version = hex(effect.version);
      if (!deps.includes(version) || this.proposalOf.get(version) !== hex(effect.proposal)) return "motion-version";
      if (effect.matter && isBlank(effect.matter)) return "motion-matter";
    } else if (effect.kind === "seat") {
      if (!deps.includes(hex(effect.application)) || !this.seats.isApplication(hex(effect.application))) return "motion-seat";
    } else if (effect.kind === "office") {
      const holders = effect.members.map(hex);
      if (new Set(holders).size !== holders.length || isBlank(effect.office)) return "motion-office";
    } else if (effect.kind === "form" || effect.kind === "reform") {
      if (!canBe(effect)) return "motion-committee";
    }
    return judgeUpwards(effect, latest);
  }

  remember({ id, kind, body, who }) {
    if (kind === "motion.move") this.motions.add(id);
    if (kind === "comment.write") this.remarks.add(id);
    if (kind === "talk.open") this.talks.add(id);
    if (kind === "talk.pass") this.passes.add(id);
    if (kind === "proposal.open") {
      this.proposals.set(id, who);
      this.proposalOf.set(id, id);
    } else if (kind === "proposal.amend") this.proposalOf.set(id, hex(body.proposal));
  }
}
