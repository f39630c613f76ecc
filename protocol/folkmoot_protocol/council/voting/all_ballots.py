"""All ballots of a council. Every operation about a ballot is checked and applied here."""

from collections.abc import Collection, Mapping
from functools import partial
from typing import Any, Final

from msgspec import UnsetType, structs

from ...errors import Malformed, Refusal
from ...ids import Membership, digest
from ...text import quote
from ..assembly.assemblies import Assemblies
from ..assembly.item_ballot import ItemBallot
from ..assembly.results import complete_decision
from ..charter import Charter
from ..epoch.agreement import EpochAgreement
from ..epoch.branch import BranchEpoch
from ..epoch.door import needs_decisions
from ..epoch.record import BallotAcceptance, Decision, EffectVote
from ..epoch.signatures import unpack_signatures
from ..epoch_entry import EpochEntry
from ..federation.adopted_texts import EndorsementResult
from ..membership.roll import Member, list_departed_members
from ..operations.assemblies import CallAssembly, CastProxy, ConfirmCall, GiveProxy, OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.ballots import (
    MAX_SUPPORTERS,
    Accept,
    BallotKey,
    CastBody,
    Certify,
    CloseBody,
    Decline,
    EndEarly,
    HeedEarly,
    OpenBallot,
    Precommit,
    Prevote,
    Propose,
    Seen,
    SignCount,
    Support,
    Unseal,
    WithdrawBallot,
)
from ..operations.base import Body
from ..operations.committees import check_committee_opener
from ..operations.kinds import Elect, Office, RevokeDevice
from ..operations.seats import ElectDelegates, Tell
from .ballot import Ballot, VerifiedDecision
from .ballot_consent import read_consent
from .ballot_keys import BallotKeyRegister
from .ballot_operation import ApplyOperation, BallotOperation, CouncilLookup, IntakeResult
from .ballot_terms import can_accept_rescues, check_opening, filter_voters, get_petition_threshold, is_standard_answer
from .consequences import get_ballot_outcome, get_effect_vote
from .decision_record import read_decision
from .endorsement import RELAY_REQUESTED, judge_endorsement
from .opening_secret_votes import add_opening_operation, check_opened_result
from .roll_changes import RollChanges
from .teller_lists import unpack_ids, unpack_lists, unpack_openings
from .withdrawal import LEFT_TO_TELLERS, Withdrawal

__all__ = ["REQUESTS_TO_TELLERS", "BallotBox", "BallotOperation", "CouncilLookup", "unpack_ids", "unpack_openings"]

REQUESTS_TO_TELLERS: Final = (LEFT_TO_TELLERS, RELAY_REQUESTED)
"""The verdicts on operations that have no effect under the rules, but on which tellers act."""
_JUDGED_BODIES: Final = (
    *(Support, OpenBallot, CastBody, WithdrawBallot, EndEarly, Tell),
    *(CallAssembly, ConfirmCall, GiveProxy),
)
"""The operations that are judged without a ballot's tellers."""


class BallotBox:
    """All ballots of one council. Checks and applies the operations about them, such as votes and signed results.

    council: the council's id.
    ask: callbacks that look up the council's members, charter and log.
    """

    def __init__(self, council: bytes, ask: CouncilLookup) -> None:
        self._council = council
        self._ask = ask
        self.ballots: dict[bytes, Ballot] = {}
        self.running: dict[bytes, Ballot] = {}
        """The ballots without a certificate."""
        self.promised: dict[bytes, Ballot] = {}
        """The ballots that a teller may have accepted. A member can open any number of others."""
        self.changed: list[bytes] = []
        """Gets a ballot's id whenever it is opened, and whenever it gains or loses an operation."""
        self._certifies: dict[bytes, bytes] = {}  # A certificate that no epoch has recorded -> its ballot.
        self.results = 0
        """A counter that grows whenever a certificate arrives or may have been discarded."""
        self.adopting: dict[bytes, set[bytes]] = {}
        """Version of a text -> the ballots that would adopt it."""
        self.epochs: dict[bytes, EpochAgreement] = {}
        """Digest of an epoch -> the tellers' agreement on the next one."""
        self.supports: dict[bytes, tuple[bytes, Membership]] = {}
        """An operation in which a member supports a ballot on a proposal -> (the proposal, the member)."""
        self.relay_requests: dict[bytes, tuple[int, OpenBallot]] = {}
        """A relay that has no effect because no teller opened it -> (the epoch on which it builds, its body)."""
        self.revocations: dict[bytes, RevokeDevice] = {}
        """Operations that would revoke a device. Whether its owner signed them is not checked here."""
        self.revoked: dict[bytes, int] = {}
        """Operations that would revoke a device -> when each was signed, ms."""
        self.enrolments: dict[bytes, bytes] = {}
        """Device -> the operation by which an epoch enrolled it."""
        self.assemblies = Assemblies(ask, self.enrolments)
        """The general assemblies."""
        self.rekeyed: dict[bytes, list[tuple[Membership, Collection[bytes]]]] = {}
        """Epoch -> the members who got new keys by it, each with the devices that this revoked."""
        self.gone: dict[bytes, frozenset[bytes]] = {}
        """A member who left or was removed -> the operations that decided it. This only includes what an epoch has
        applied.
        """
        self.parted: dict[bytes, tuple[frozenset[bytes], int]] = {}
        """Who left or was removed, including councils that had a seat -> (the operations that decided it, when the
        last of these was signed, by its author's clock, ms).
        """
        self.keys = BallotKeyRegister()
        """The keys with which tellers can open secret ballots."""
        self.checked: dict[bytes, bool] = {}
        """Sealed vote, or turn in opening the votes -> whether its proof is valid, for those that were checked.

        The result depends on the id alone, so a node may store this and restore it before it reads the log again.
        """

    def judge(self, paper: BallotOperation) -> Refusal | None:
        """Return why an operation about a ballot would have no effect, or None if it would have one.

        paper: a member's operation, or a `seat.tell`, which reports how a member council decided to vote. Other
            operations, such as those of tellers, are not supported.
        """
        verdict = self._judge(paper)
        return verdict if isinstance(verdict, Refusal) else None

    def _judge(self, op: BallotOperation) -> Refusal | ApplyOperation:
        body = op.body
        try:
            if isinstance(body, Tell):
                return self._judge_standpoint(op, body)
            if isinstance(body, OpenBallot) and body.endorses is not None:
                return self._judge_endorsement_opening(op, body)
            if isinstance(body, CallAssembly | ConfirmCall | GiveProxy):
                return self.assemblies.judge(op, body)
            if isinstance(body, OpenBallot) and self._is_answer_by_teller(op, body):
                return self._judge_opening(op, body, None)
            if op.membership is None:
                return Refusal("voice", "a teller's key cannot sign what members say and decide.")
            if isinstance(body, CastProxy):
                return self.assemblies.judge_vote(op, body, self.ballots.get(body.ballot))
            if isinstance(body, Support):
                return self._judge_support(op, body, op.membership)
            if isinstance(body, OpenBallot):
                return self._judge_opening(op, body, op.membership)
            if isinstance(body, WithdrawBallot):
                return self._judge_withdrawal(op, body, op.membership)
            if isinstance(body, EndEarly):
                return self._judge_early_end(op, body, op.membership)
            assert isinstance(body, CastBody)
            return self._judge_cast(op, body, op.membership)
        except Malformed as error:
            return Refusal(error.rule, error.message)

    def take_in(self, paper: BallotOperation) -> IntakeResult:
        """Check an operation about a ballot, and apply it if it has an effect.

        Return a `Refusal` if it has none. Otherwise return what matters for the council's next epoch: a signed result
        (`Decision`), a teller's promise to count (`BallotAcceptance`), a public vote on a change (`EffectVote`), a
        confirmation of an agenda with texts (`AgendaNotice`), or None for anything else.
        """
        body = paper.body
        if isinstance(body, _JUDGED_BODIES):
            verdict = self._judge(paper)
            if isinstance(body, CastBody | WithdrawBallot | EndEarly | Tell) and body.ballot in self.ballots:
                self.changed.append(self.ballots[body.ballot].id)
            if verdict is LEFT_TO_TELLERS and isinstance(body, WithdrawBallot) and paper.membership is not None:
                self.ballots[body.ballot].withdrawals[paper.id] = Withdrawal(paper.membership, False, paper.time)
            if verdict is RELAY_REQUESTED and isinstance(body, OpenBallot):
                self.relay_requests[paper.id] = paper.epoch, body
            return verdict if isinstance(verdict, Refusal) else verdict()
        try:
            if isinstance(body, BallotKey):
                link = self._ask.link(paper.epoch)
                charter = self._ask.charter(paper.epoch)
                return self.keys.add(paper.id, self._council, paper.author, body, link, charter)
            if isinstance(body, Propose | Prevote | Precommit):
                if body.of == self._ask.link(paper.epoch).digest:
                    return self.epoch(paper.epoch).add(paper.id, paper.author, body, paper.deps, paper.parts)
                ballot = self.ballots.get(body.of)
            else:
                assert isinstance(body, Accept | Decline | Seen | HeedEarly | CloseBody | Certify | Unseal | SignCount)
                ballot = self.ballots.get(body.ballot)
            if ballot is None:
                return Refusal("ballot", "there is no such ballot.")
            self.changed.append(ballot.id)
            if isinstance(body, Accept):
                self.promised[ballot.id] = ballot
            return self._apply_teller_operation(ballot, paper)
        except Malformed as error:
            return Refusal(error.rule, error.message)

    def closes_of(self, effect: EpochEntry) -> tuple[Collection[bytes], int]:
        """Return the ids of the closes that decided a ballot, and how many of its tellers may be dishonest.

        A close is one teller's list of the votes that arrived in time. Only those of tellers that were online and in
        contact with the others at the deadline are returned, or all if there was no such teller. An operation provably
        preceded the decision if the closes that build on it outnumber the tellers that may be dishonest.

        effect: the change that the ballot made, as the signed record of the council's changes describes it.
        """
        ballot = self.ballots[effect["ballot"]]
        instance, certified = ballot.certificates[effect["reason"]]
        closes = ballot.instances[instance].closes_of(read_decision(certified.record)["value"])
        attended = [close.id for close in closes if close.attended]
        return attended or [close.id for close in closes], ballot.profile.f

    def note_recorded(self, effects: Collection[EpochEntry]) -> None:
        """Tell the ballots which of their certificates a new epoch has recorded."""
        for effect in effects:
            if (ballot := self._certifies.pop(effect.get("reason", b""), None)) is not None:
                self.ballots[ballot].note_recorded(effect["reason"])
                self.results += 1

    def note_departures(self, departures: Mapping[bytes, tuple[frozenset[bytes], int]]) -> None:
        """Add the members and member councils that leave with a new epoch to `parted`."""
        self.parted.update(departures)

    def note_roll_change(self, effect: EpochEntry, operation: bytes, members: Mapping[Membership, Member]) -> None:
        """Record a new epoch's effect if it ends a membership, enrols a device or replaces a member's keys.

        operation: the id of the operation that publishes the epoch.
        members: the members before the epoch.
        """
        self.gone.update(list_departed_members([effect]))
        if effect["kind"] == "enrol-device":
            self.enrolments[effect["device"]] = effect["reason"]
        elif effect["kind"] == "rekey" and effect["membership"] in members:
            rekeyed = self.rekeyed.setdefault(operation, [])
            rekeyed.append((effect["membership"], members[effect["membership"]].devices))

    def epoch(self, number: int) -> EpochAgreement:
        """Return the tellers' agreement on the epoch that follows epoch `number`, creating it if needed."""
        link = self._ask.link(number)
        if link.digest not in self.epochs:
            self.epochs[link.digest] = EpochAgreement(link)
        return self.epochs[link.digest]

    def note(self, operation: bytes, body: Body, time: int) -> None:
        """Record an operation if it revokes a device, since tellers need to know this when they list votes.

        time: when it was signed, by its author's clock, ms.
        """
        if isinstance(body, RevokeDevice):
            self.revocations[operation] = body
            self.revoked[operation] = time

    def discard(self, operation: bytes, about: bytes = b"") -> None:
        """Remove an operation, such as a vote, from the state of the ballots, because the log no longer keeps it.

        If it opened a ballot, the whole ballot is removed.

        about: the id of the ballot to which it belongs.
        """
        removed = self.ballots.pop(operation, None)
        if removed is not None and removed.adopts is not None:
            self.adopting[removed.adopts].remove(operation)
        self.results += 1
        self.running.pop(operation, None)
        self.promised.pop(operation, None)
        self.changed += [ballot.id for ballot in (removed, self.ballots.get(about)) if ballot is not None]
        self._certifies.pop(operation, None)
        self.supports.pop(operation, None)
        self.relay_requests.pop(operation, None)
        self.revocations.pop(operation, None)
        self.revoked.pop(operation, None)
        self.keys.all.pop(operation, None)
        self.assemblies.discard(operation)
        ballot = self.ballots.get(about)
        if ballot is not None:
            ballot.discard(operation)
            if not ballot.certificates:
                self.running[ballot.id] = ballot

    def data(self) -> list[Any]:
        """Return each ballot's id, votes and hashes of signed results as lists, for the council's state digest."""
        return [
            [id, sorted(ballot.list_votes()), [[k, digest(c.record)] for k, c in ballot.list_results()]]
            for id, ballot in sorted(self.ballots.items())
        ]

    # --- members ----------------------------------------------------------------------------------

    def _judge_support(self, op: BallotOperation, body: Support, member: Membership) -> Refusal | ApplyOperation:
        if body.proposal in op.deps and body.proposal in self.assemblies.all:
            return self.assemblies.judge_support(op, body, member)
        if body.proposal not in op.deps or self._ask.version_of(body.proposal) is None:
            return Refusal("support", "it does not support a proposal among its deps.")
        return partial(self.supports.__setitem__, op.id, (body.proposal, member))

    def _check_opening_basis(self, op: BallotOperation, body: OpenBallot) -> Refusal | None:
        """Return why a new ballot's references are invalid or the council has too few members to open it, or None.

        The ballot has to name the epoch on which it builds. It also has to build directly on its proposal, its
        supporters' operations, and the versions of the texts that are voted on.

        op, body: the operation that opens the ballot, and its body.
        """
        link = self._ask.link(op.epoch)
        charter = self._ask.charter(op.epoch)
        if body.epoch != link.digest:
            return Refusal("ballot-epoch", "the ballot does not name the epoch that its operation builds on.")
        is_needed_to_form = body.endorses is not None and charter.behaviour.delegates_only_propose
        if len(link.members) < charter.size.min and not is_needed_to_form:
            return Refusal("ballot-forming", "the council cannot open ballots until it has enough members.")
        references = [*body.pins, *([body.proposal] if body.proposal else []), *body.supports]
        if not set(references) <= set(op.deps) or any(self._ask.version_of(pin) is None for pin in body.pins):
            return Refusal(
                "ballot-pins",
                "the ballot refers to something that is not among its deps, or is not a version of a text.",
            )
        return None

    def _judge_endorsement_opening(self, op: BallotOperation, body: OpenBallot) -> Refusal | ApplyOperation:
        """Return a function that opens a ballot in which the councils that send delegates to this one are asked whether
        they agree to an adopted text, or why it cannot be opened.

        Anyone may open it, so that no one can hold up an adopted text. A relay is left to the tellers, since this log
        cannot show whether it states the parent's question correctly.

        op, body: the operation that opens it, and its body.
        """
        fault = self._check_opening_basis(op, body)
        if fault is not None:
            return fault
        link = self._ask.link(op.epoch)
        charter = self._ask.charter(op.epoch)
        voters = judge_endorsement(body, self._council, link, charter)
        if isinstance(voters, Refusal):
            return voters
        is_teller = any(teller.key == op.author for teller in link.tellers)
        if body.effect is not None and charter.behaviour.delegates_only_propose and not is_teller:
            return RELAY_REQUESTED
        return partial(self._start_ballot, op, body, voters)

    def _start_ballot(
        self, op: BallotOperation, body: OpenBallot, voters: frozenset[Membership] | None, remit: str = ""
    ) -> None:
        link = self._ask.link(op.epoch)
        charter = self._ask.charter(op.epoch)
        terms = (body, op.epoch, charter, link.members, link.tellers, voters, remit)
        is_repeat = body.endorses is not None and body.endorses in link.stayed
        keys = self.keys.named(body) if body.secret else None
        ballot = (
            self.assemblies.start_vote(op, body, self._council, *terms, keys=keys)
            if isinstance(body, OpenItem)
            else Ballot(op.id, self._council, op.membership, *terms, again=is_repeat, keys=keys)
        )
        ballot.lasts = ballot.lasts or body.deadline - op.time
        ballot.serving = self._ask.serving
        if charter.behaviour.leads_count and _do_leads_count(body, op.author, link):
            ballot.standpoints.allow_leads(body.question, with_tallies=charter.behaviour.tallies_count)
        ballot.get_head = partial(self._ask.link, -1)
        if ballot.votes is not None:
            ballot.votes.checked = self.checked
            self.keys.use(body, ballot.id)
        if charter.behaviour.ballots_follow_roll:
            basis = (op.epoch, link.members, ballot.roll, self._ask.persons)
            # Unlike a nested function, a partial can be saved for the next start.
            welcome = partial(self._may_ask_new_member, ballot)
            ballot.electorate = ballot.comings = RollChanges(*basis, link=self._ask.link, welcome=welcome)
        self.ballots[op.id] = self.running[op.id] = ballot
        self.changed.append(op.id)
        if ballot.adopts is not None:
            self.adopting.setdefault(ballot.adopts, set()).add(ballot.id)

    def _may_ask_new_member(self, ballot: Ballot, member: Member, link: BranchEpoch) -> bool:
        """Return whether a member who was admitted after `ballot` was opened may be added to its voters.

        For example, that is not allowed if the ballot only asks selected members.

        link: the epoch that admitted the member.
        """
        if ballot.endorsing:
            seats = judge_endorsement(ballot.body, self._council, link, ballot.charter)
            return not isinstance(seats, Refusal) and member.membership in seats
        if ballot.voters is not None or ballot.charter.shares == 0:
            return False
        return member.seat is None or not (member.seat.suspended or ballot.secret or ballot.assembly is not None)

    def _is_answer_by_teller(self, op: BallotOperation, body: OpenBallot) -> bool:
        """Return whether a teller starts the vote on an answer, which delegates could otherwise withhold."""
        link = self._ask.link(op.epoch)
        if not self._ask.charter(op.epoch).behaviour.tellers_start_answers:
            return False
        asks_councils = any(member.seat is not None and member.has_vote for member in link.members.values())
        is_teller = any(teller.key == op.author for teller in link.tellers)
        return asks_councils and is_teller and is_standard_answer(body)

    def _judge_opening(
        self, op: BallotOperation, body: OpenBallot, opener: Membership | None
    ) -> Refusal | ApplyOperation:
        fault = self._check_opening_basis(op, body)
        if fault is not None:
            return fault
        link = self._ask.link(op.epoch)
        charter = self._ask.charter(op.epoch)
        effect = read_effect(body.effect)
        committee = None if body.committee is None else link.committees.get(body.committee)
        if opener is None:
            fault = None
        elif isinstance(body, OpenItem):
            fault = self.assemblies.check_opening(op, body)
        elif body.committee is not None:
            fault = check_committee_opener(committee, opener)
        else:
            fault = self._check_support(body, opener, effect, link, charter)
        voters = None if committee is None else frozenset(committee.members)
        fault = fault or check_opening(body, link.members, charter, voters)
        if fault is None and body.secret:
            fault = self.keys.judge(body, op.deps, link, charter)
        if fault is None and effect is not None and not isinstance(effect, Elect | ElectDelegates):
            fault = self._ask.judge_effect(effect, op.deps)
        if fault is not None:
            return fault
        return partial(self._start_ballot, op, body, voters, "" if committee is None else committee.remit)

    def _check_support(
        self, body: OpenBallot, opener: Membership, effect: object, link: BranchEpoch, charter: Charter
    ) -> Refusal | None:
        """Return why the opener may not open this ballot, or why too few members support it, or None.

        effect: the effect that the ballot would have.
        link, charter: the epoch on which it is opened, and the charter of that epoch.
        """
        petition = get_petition_threshold(effect, charter)
        openers = link.offices.get(charter.ballots.openers, ())
        if petition is None and openers and opener not in openers:
            return Refusal(
                "ballot-opener",
                f"under the charter, only members with the office {quote(charter.ballots.openers)} can open ballots.",
            )
        supporters = {opener}
        for support in body.supports:
            proposal, member = self.supports.get(support, (b"", opener))
            assented = self._ask.assented(support)
            if assented is not None and petition is not None and assented[0] == effect:
                supporters.add(assented[1])
            elif proposal == body.proposal:
                supporters.add(member)
        voters = filter_voters(link.members, None)
        supporters &= voters.keys()
        needed = charter.ballots.supporters
        if petition is not None:
            needed = min(petition.needed(len(voters)), MAX_SUPPORTERS)
        if len(supporters) < needed:
            return Refusal(
                "ballot-supporters",
                f"the charter requires {needed} supporters, including the person who opens the ballot. This one has {len(supporters)}.",
            )
        return None

    def _judge_cast(self, op: BallotOperation, body: CastBody, voter: Membership) -> Refusal | ApplyOperation:
        ballot = self.ballots.get(body.ballot)
        if ballot is None or body.ballot not in op.deps:
            return Refusal("ballot", "the ballot of this vote is not among its deps.")
        refusal = ballot.judge_cast(body, voter, op.deps, self._ask.link(op.epoch).members)
        if refusal is None and isinstance(ballot, ItemBallot):
            refusal = ballot.check_item_vote(body, voter)
        sealed = b"" if isinstance(body.sealed, UnsetType) else op.parts[body.sealed]
        if refusal is None and ballot.secret:
            refusal = ballot.judge_sealed(sealed)
        if refusal is None and body.boxes is not None:
            refusal = ballot.judge_boxes(op.parts[body.boxes])
        if refusal is not None:
            return refusal
        rivals = ballot.alike(body, voter)
        if rivals and ballot.charter.behaviour.delegates_only_propose and voter in self._ask.link(op.epoch).seats:
            # A delegate must not use up the revisions of his successor.
            rivals = {id for id in rivals if ballot.casts[id].device == op.author}
        if rivals and self._ask.past_meets(op.deps, rivals, ballot.id):
            return Refusal("cast-revision", "the voter had already changed this vote when it was cast.")
        return partial(self._add_cast, ballot, op, body, voter, sealed)

    def _add_cast(
        self, ballot: Ballot, op: BallotOperation, body: CastBody, voter: Membership, encrypted_vote: bytes
    ) -> EffectVote | None:
        ballot.add_cast(op.id, body, voter, op.author, op.time, encrypted_vote)
        if not ballot.pins(voter, op.author) and op.author in self.enrolments:
            ballot.enrolments[op.id] = self.enrolments[op.author]
        if body.boxes is not None and not ballot.is_recorded:
            ballot.boxes[op.id] = op.parts[body.boxes]
        return get_effect_vote(ballot, body)

    def _judge_withdrawal(
        self, op: BallotOperation, body: WithdrawBallot, member: Membership
    ) -> Refusal | ApplyOperation:
        if body.ballot in op.deps and body.ballot in self.assemblies.all:
            return self.assemblies.judge_cancellation(op, body, member)
        ballot = self.ballots.get(body.ballot)
        if ballot is None or body.ballot not in op.deps:
            return Refusal("ballot", "the ballot to withdraw is not among the operation's deps.")
        if ballot.asks_councils:
            return Refusal("withdraw-ballot", "ballots that ask councils cannot end early.")
        if ballot.drawn or (member != ballot.opener and ballot.voter(member, self._ask.link(op.epoch).members) is None):
            return LEFT_TO_TELLERS
        others = ballot.votes_of_others()
        before_votes = member == ballot.opener and not (others and self._ask.past_meets(op.deps, others, ballot.id))
        return partial(ballot.withdrawals.__setitem__, op.id, Withdrawal(member, before_votes, op.time))

    def _judge_early_end(self, op: BallotOperation, body: EndEarly, author: Membership) -> Refusal | ApplyOperation:
        ballot = self.ballots.get(body.ballot)
        if ballot is None or body.ballot not in op.deps:
            return Refusal("ballot", "the ballot that it refers to is not among its deps.")
        if ballot.drawn or ballot.endorsing or ballot.secret or ballot.body.hidden or ballot.assembly is not None:
            return Refusal("early-ballot", "only a ballot with open votes can end once everyone has voted.")
        if any(member.seat is not None for member in filter_voters(ballot.whole, ballot.voters).values()):
            return Refusal(
                "early-ballot", "the ballot asks councils, which can instruct their delegates until the deadline."
            )
        others = ballot.votes_of_others()
        if author != ballot.opener or (others and self._ask.past_meets(op.deps, others, ballot.id)):
            return Refusal(
                "early-opener", "only the person who opened the ballot can choose this, before anyone else has voted."
            )
        return partial(ballot.early.add, op.id)

    def _judge_standpoint(self, op: BallotOperation, body: Tell) -> Refusal | ApplyOperation:
        ballot = self.ballots.get(body.ballot)
        seat = Membership(body.seat)
        link = self._ask.link(op.epoch).seats.get(body.seat)
        if ballot is None or body.ballot not in op.deps:
            return Refusal("ballot", "the ballot that it refers to is not among its deps.")
        member = ballot.voter(seat, self._ask.link(op.epoch).members)
        if member is None or member.seat is None or link is None or ballot.assembly is not None:
            return Refusal("tell-seat", "that council has no seat here, or had none when the ballot was opened.")
        if ballot.is_suspended(member) or ballot.body.hidden:
            return Refusal(
                "tell-seat",
                "the seat is suspended, or the ballot hides its votes until the end: councils can only vote openly.",
            )
        devices = self._ask.link(op.epoch).members[seat].devices if ballot.charter.behaviour.resumes_seats else None
        return partial(ballot.standpoints.add, op.id, seat, link, op.epoch, devices)

    # --- tellers ----------------------------------------------------------------------------------

    def _apply_teller_operation(self, ballot: Ballot, op: BallotOperation) -> IntakeResult:
        body = op.body
        teller = op.author
        if isinstance(body, Certify):
            return self._apply_certificate(ballot, op, body)
        if teller not in ballot.counting:
            return Refusal(
                "teller",
                "only a teller that counts this ballot can sign this. For a secret ballot, the ballot has to name its key.",
            )
        if isinstance(body, SignCount) and not self._is_proposed_before(ballot, body.value, op.deps):
            return Refusal("unseal-value", "there are no sealed votes to open.")
        if isinstance(body, Unseal | SignCount):
            return add_opening_operation(ballot, op.id, teller, body, op.deps, op.parts)
        if isinstance(body, Propose):
            return ballot.add_propose(op.id, teller, body, op.deps)
        if isinstance(body, Prevote | Precommit):
            return ballot.add_vote(op.id, teller, body, op.deps)
        if isinstance(body, CloseBody):
            return self._apply_close(ballot, op, body)
        if ballot.id not in op.deps:
            return Refusal("ballot", "the ballot that it refers to is not among its deps.")
        if isinstance(body, Seen):
            casts = unpack_ids(op.parts[body.casts])
            if not ballot.list_votes() >= set(casts) or not self._ask.teller_builds_on(op, casts):
                return Refusal(
                    "seen-casts", "the receipt lists an operation that is not a vote of this ballot among its deps."
                )
            ballot.add_seen(op.id, teller, casts)
            return None
        if isinstance(body, HeedEarly):
            if not ballot.early & set(op.deps):
                return Refusal("early-opener", "the choice of the person who opened the ballot is not among its deps.")
            ballot.heeding[op.id] = teller
            return None
        if isinstance(body, Decline):
            ballot.add_decline(op.id, teller, body)
            return None
        assert isinstance(body, Accept)
        ballot.add_accept(op.id, teller, body, op.epoch)
        return BallotAcceptance(ballot.id, ballot.epoch, ballot.profile.q, ballot.tellers)

    def _is_proposed_before(self, ballot: Ballot, value: bytes, deps: tuple[bytes, ...]) -> bool:
        messages = (message for attempt in ballot.instances for message in attempt.agreement.valid.values())
        proposals = {message.id for message in messages if message.sort == "propose" and message.value == value}
        return self._ask.past_meets(deps, proposals, ballot.id)

    def _apply_close(self, ballot: Ballot, op: BallotOperation, body: CloseBody) -> Refusal | None:
        proxies = ballot.proxies.kept.keys() if isinstance(ballot, ItemBallot) else None
        casts, people, appointments = unpack_lists(
            op.parts[body.casts], prompt=ballot.charter.behaviour.ballots_follow_roll, proxies=proxies is not None
        )
        refusal = ballot.judge_close(op.author, body, casts, op.deps)
        if refusal is None and proxies is not None and not proxies >= set(appointments):
            refusal = Refusal("close-gives", "the teller's list includes an unknown appointment of a proxy.")
        if refusal is None and not self._ask.teller_builds_on(op, [*casts, *appointments]):
            refusal = Refusal("close-casts", "the teller's list of votes has votes on which it does not build.")
        if refusal is None and people and not ballot.moved(people, self._ask.link(op.epoch)):
            refusal = Refusal(
                "close-people", "the teller's list of votes says that someone joined or left, which is wrong."
            )
        if refusal is None:
            openings = [] if body.openings is None else unpack_openings(op.parts[body.openings])
            ballot.add_close(op.id, op.author, body, [*casts, *appointments], openings, people, op.deps)
        return refusal

    def _apply_certificate(self, ballot: Ballot, op: BallotOperation, body: Certify) -> Refusal | Decision:
        record = op.parts[body.record]
        round, signatures = unpack_signatures(op.parts[body.signatures])
        if round != body.round:
            return Refusal("certify-round", "the certificate's signatures are not from the round that it names.")
        judge = check_opened_result if body.turn else Ballot.judge_certificate
        refusal = judge(ballot, body, record, signatures, op.deps)
        if refusal is not None:
            return refusal
        certified = VerifiedDecision(op.id, record, round, tuple(signatures), body.turn, op.time)
        ballot.add_certificate(body.instance, certified)
        self._certifies[op.id] = ballot.id
        self.results += 1
        self.running.pop(ballot.id, None)
        outcome = get_ballot_outcome(ballot, certified)
        effect = ballot.effect(certified)
        # A member who left and returned holds the office under the new membership.
        if ballot.comings is not None and isinstance(effect, Office):
            effect = Office(effect.office, ballot.comings.present(effect.members, self._ask.link(op.epoch)))
        if isinstance(effect, EndorsementResult):
            effect = structs.replace(effect, proof={"ballot": ballot.id, "record": digest(record), "reason": op.id})
        consent = read_consent(ballot, certified, self._ask.link(op.epoch))
        decision = Decision(
            ballot.id,
            ballot.epoch,
            digest(record),
            effect,
            ballot.body.committee,
            outcome,
            consent=consent,
            asks_all=ballot.voters is None and not ballot.drawn,
            may_rescue=can_accept_rescues(ballot.charter),
            counts_answers=ballot.charter.behaviour.answers_follow_question,
        )
        if not isinstance(ballot, ItemBallot):
            return decision
        return complete_decision(self._ask, decision, ballot, read_decision(record), op.epoch)


def _do_leads_count(body: OpenBallot, author: bytes, link: BranchEpoch) -> bool:
    """Return whether leads count in a ballot that `author` opens at the epoch `link`, under rules with leads."""
    if needs_decisions(read_effect(body.effect)) or body.endorses in link.needing_decisions:
        return False
    # Anyone but a teller could ask again and again, or for a minute, until only her friends answer.
    return body.endorses is None or any(teller.key == author for teller in link.tellers)
