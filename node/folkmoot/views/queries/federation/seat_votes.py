"""The vote of a member council: how it decided to vote, how its delegate voted, and which of them counts.

A seat is the place of a member council in its parent council, where a delegate votes for it.
"""

from fractions import Fraction
from functools import cached_property
from typing import Any, Literal, NamedTuple

import msgspec

from folkmoot.engine.councils.relayed_leads import is_idle_lead
from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.head_counts import find_standpoint
from folkmoot.engine.federation.questions_above import find_tallied_question
from folkmoot.formats.documents.instruction_text import describe_instruction, describe_split, quote_choice
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.choice import format_choice
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.federation.shared_votes import describe_shared_totals, describe_sharing
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes, read_choice
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.voting_time import has_stopped
from folkmoot.views.queries.federation.instructions import (
    find_latest_answer,
    list_proposed_instructions,
    own_instruction,
)
from folkmoot.views.queries.federation.leads import find_lead_standing
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.federation.member_answers import find_epoch_at
from folkmoot.views.queries.federation.shared_votes import build_shared_vote
from folkmoot.views.schemas.ballots import FormerSeatVote, SeatVote, SeatWish
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.tallies import SharedVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.epochs_to_carry import is_on_branch
from folkmoot_protocol.council.federation.seat_votes import InstructionCompliance, SplitChoice
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_did_key
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_close import CastVote, choose_casts
from folkmoot_protocol.tellers.question_fields import BallotQuestion


class FormerVote(NamedTuple):
    """The last vote that was cast with an earlier delegate's key, in words.

    is_overruled: whether it contradicts the instruction that the ballot has received.
    is_cancelled: false if votes are hidden, since it then counts until a successor votes.
    """

    name: str
    choice: str
    is_overruled: bool
    is_cancelled: bool


class SeatInstructions(NamedTuple):
    """A member council's instructions for a ballot.

    received: the one that the ballot has received.
    later: a newer one that it has not.
    binding: the one that binds the delegate: the latest known or, once voting is over, the received one.

    Each of them can be a lead or a tally.
    """

    received: Instruction | None
    later: Instruction | None
    binding: Instruction | None


class SeatPosition(NamedTuple):
    """A member council's position in a ballot, before it is put into words.

    device: the delegate's key; None if no delegate can vote.
    own_votes: the vote of that key that counts, if it has voted.
    former_votes: the last votes of earlier delegates' keys.
    is_asked: whether the council has no valid vote until its delegate votes, or changes their vote.
    """

    instructions: SeatInstructions
    device: bytes | None
    own_votes: list[CastVote]
    former_votes: list[CastVote]
    is_asked: bool

    @property
    def can_choose(self) -> bool:
        """Whether there is a delegate, and no decision or tally takes the place of their vote."""
        binding = self.instructions.binding
        if binding is not None and binding.is_tally:
            return False
        return self.device is not None and (binding is None or binding.is_lead or not binding.split)


class SeatVotes:
    """The votes of the member councils in one ballot. What all seats have in common is computed once.

    It is valid until the council changes.

    parent: the council that holds the ballot.
    names: those of its members.
    """

    def __init__(self, service: CouncilSource, parent: Council, ballot: Ballot, names: PeopleNames) -> None:
        self._service = service
        self._parent = parent
        self._ballot = ballot
        self._names = names
        self._roll = ballot.roll
        self._is_certified = bool(ballot.certified)
        self._is_over = has_stopped(ballot)
        self._keys: dict[Membership, bytes | None] = {}
        self._instructions: dict[Membership, SeatInstructions] = {}
        self._obedience = ballot.obedience()

    @cached_property
    def _question(self) -> BallotQuestion:
        return build_shown_question(self._names, self._ballot)

    @cached_property
    def _end(self) -> int:
        return find_standing(self._service, self._parent, self._ballot).end

    @cached_property
    def _counted(self) -> dict[bytes, CastVote] | None:
        """Voter -> the vote that counts. None until the ballot has a result."""
        counted = find_counted_votes(self._ballot)
        return None if counted is None else {cast.voter: cast for cast in counted.values()}

    def find_delegate_key(self, seat: Membership) -> bytes | None:
        """Return the result of the function `find_delegate_key` for a seat."""
        if seat not in self._keys:
            self._keys[seat] = find_delegate_key(self._parent, self._ballot, seat)
        return self._keys[seat]

    def find_instructions(self, seat: Membership) -> SeatInstructions:
        """Return the instructions of a seat on the ballot's roll."""
        if seat not in self._instructions:
            ballot = self._ballot
            compliance = self._obedience.get(seat)
            child = self._roll[seat].person
            received = None if compliance is None else compliance.point.instruction
            if is_idle_lead(self._service, ballot, received):
                received = None
            later = _find_later_instruction(self._service, self._parent, ballot, seat, child, received)
            # A tally may never arrive, so the delegate can vote until it has.
            binding = received if later is None or later.is_tally or self._is_over else later
            if not self._is_over and later is None and self._has_lead_ended(child, received):
                binding = None
            # A council cannot instruct its delegate in a ballot with hidden votes.
            self._instructions[seat] = SeatInstructions(received, later, None if ballot.body.hidden else binding)
        return self._instructions[seat]

    def _has_lead_ended(self, child: bytes, received: Instruction | None) -> bool:
        """Return whether this node knows that the lead which the ballot has `received` no longer stands."""
        if received is None or not received.is_lead:
            return False
        log = self._service.councils.get(child)
        is_current = log is None or log.head.number >= received.number
        return is_current and find_latest_answer(self._service, self._parent, child, self._ballot) is None

    def find_position(self, seat: Membership, casts: list[CastVote]) -> SeatPosition:
        """Return the facts that `build` puts into words. It takes the same arguments."""
        instructions = self.find_instructions(seat)
        device = self.find_delegate_key(seat)
        own_votes = choose_casts(cast for cast in casts if cast.device == device)
        former_votes = _list_former_votes(self._obedience.get(seat), casts, device, over=self._is_over)
        can_vote = not self._is_over and not self._ballot.endorsing and device is not None
        is_asked = can_vote and _needs_delegate_vote(own_votes, instructions.binding)
        return SeatPosition(instructions, device, own_votes, former_votes, is_asked)

    def build(self, seat: Membership, casts: list[CastVote]) -> SeatVote:
        """Return, for the API, how a member council decided to vote, how its delegate voted, and what counts.

        seat: the member council's membership.
        casts: all votes cast for it, as in `Ballot.own`.
        """
        service = self._service
        parent = self._parent
        ballot = self._ballot
        question = self._question
        child = self._roll[seat].person
        compliance = self._obedience.get(seat)
        is_over = self._is_over
        (received, later, binding), device, own_votes, former_votes, is_asked = self.find_position(seat, casts)
        delegates = list_seat_delegates(parent, seat)

        def get_name(key: bytes) -> str:
            if key not in delegates:
                return "somebody"
            return get_delegate_name(service, parent, child, delegates[key][0], self._names)

        def get_person(key: bytes | None) -> str | None:
            return format_did_key(delegates[key][0]) if key in delegates else None

        former = [
            FormerSeatVote(get_name(cast.device), get_person(cast.device), _describe_choice(ballot, question, cast))
            for cast in former_votes
        ]
        shared = build_shared_vote(ballot, question, received)
        later_shared = build_shared_vote(ballot, question, later)
        is_late = later is not None and is_over
        is_missed = later is not None and _is_left_out(parent, ballot, _list_reports(ballot, seat, later))
        received, later, binding = (None if one is None or one.is_tally else one for one in (received, later, binding))
        received_words = None if received is None else describe_instruction(question, received)
        later_words = None if later is None else describe_instruction(question, later)
        binding_words = received_words if binding is received else later_words
        counted = self._find_counted_vote(seat, casts, device)
        verdict: Literal["as told", "differs", "free", "silent"]
        if ballot.endorsing and received is not None and not own_votes:
            verdict = "as told"  # The council answers itself, so its delegate has left nothing undone.
        elif compliance is not None and shared is None:
            verdict = compliance.verdict
        elif own_votes:
            verdict = "free"
        else:
            verdict = "silent"
        answer = SeatVote(
            told=received_words,
            discretion=received is not None and bool(received.allowed),
            later=later_words,
            late=is_late,
            delegate=None if device is None else get_name(device),
            said=_describe_choice(ballot, question, own_votes[0]) if own_votes else None,
            verdict=verdict,
            lapsed=[f"{one.delegate} voted {one.said}" for one in former],
            vote=None if counted is None else _describe_choice(ballot, question, counted),
            words=[],
            says=binding_words if binding is not None and binding.split else None,
            may=binding_words if binding is not None and binding.allowed else None,
            asked=is_asked,
            before=list(dict.fromkeys(one.delegate for one in former)),
            person=get_person(device),
            voted_first=self._is_first(seat, own_votes[0], received) if own_votes and received else None,
            former=former,
            standing=None if shared or later_shared else self._find_standing(child),
            is_lead=received is not None and received.is_lead,
            is_later_lead=later is not None and later.is_lead,
            people=self._count_members(child),
            wishes=[] if is_over or self._hides_answers(child) else _list_wishes(service, child, ballot, question),
            shared=shared,
            later_shared=later_shared,
        )
        if answer.voted_first and received is not None:
            answer = msgspec.structs.replace(
                answer, decided_later=self._was_decided_later(child, own_votes[0], received)
            )
        words = describe_vote(
            answer, over=self._is_certified, endorsing=ballot.endorsing, missed=is_missed, hidden=ballot.body.hidden
        )
        return msgspec.structs.replace(answer, words=words)

    def _count_members(self, child: bytes) -> int | None:
        home = self._service.councils.get(child)
        if home is None:
            return None
        return len((find_epoch_at(home, self._end) if self._is_over else home.head).members)

    def _find_standing(self, child: bytes) -> AnswerStanding | None:
        home = self._service.councils.get(child)
        standing = None if home is None else find_lead_standing(self._service, home, self._ballot)
        if standing is None or not self._hides_answers(child):
            return standing
        return msgspec.structs.replace(standing, answers=[])

    def _hides_answers(self, child: bytes) -> bool:
        """Return whether votes are hidden, or a council's single lists are only shown at home."""
        home = self._service.councils.get(child)
        is_tallied = home is not None and find_tallied_question(self._service.councils, home, self._ballot) is not None
        return is_tallied or self._ballot.body.hidden

    def _is_first(self, seat: Membership, cast: CastVote, received: Instruction) -> bool:
        dag = self._parent.dag
        reports = [id for id in _list_reports(self._ballot, seat, received) if id in dag.rows]
        # She can set her clock back, but a vote that builds on the instruction came after it.
        if any(dag.past_holds([dag.rows[cast.id]], [dag.rows[id]]) for id in reports):
            return False
        return all(cast.time < self._parent.time_of(id) for id in reports)

    def _was_decided_later(self, child: bytes, cast: CastVote, received: Instruction) -> bool:
        """Return whether the member council's own log is here, and dates an instruction after its delegate's vote."""
        log = self._service.councils.get(child)
        if log is None or own_instruction(log, self._parent.id, self._ballot.id) != received:
            return False
        return cast.time < log.time_of(log.branch.links[received.number].operation)

    def _find_counted_vote(self, seat: Membership, casts: list[CastVote], device: bytes | None) -> CastVote | None:
        """Return the vote that counts for a member council, or would if the ballot ended now.

        casts: all votes cast for it.
        device: its current delegate's key.
        """
        if self._counted is not None:
            return self._counted.get(seat)
        compliance = self._obedience.get(seat)
        if compliance is not None and (compliance.point.device == device or compliance.point.instruction is not None):
            return compliance.point.cast(casts, self._ballot.body.question)
        return next(iter(choose_casts(cast for cast in casts if cast.device == device)), None)


def build_seat_vote(service: CouncilSource, parent: Council, ballot: Ballot, seat: Membership) -> SeatVote:
    """Return the result of `SeatVotes.build` for a single seat.

    parent: the council that holds the ballot.
    seat: the member council's membership in it.
    """
    return SeatVotes(service, parent, ballot, PeopleNames(service, parent)).build(seat, ballot.own(seat))


def list_predecessor_votes(
    service: CouncilSource, parent: Council, ballot: Ballot, seat: Membership
) -> list[FormerVote]:
    """List how a member council's delegates voted in a ballot before they were recalled or replaced."""
    compliance = ballot.obedience().get(seat)
    delegates = list_seat_delegates(parent, seat)
    instruction = None if compliance is None else compliance.point.instruction
    question = build_shown_question(PeopleNames(service, parent), ballot)
    return [
        FormerVote(
            get_delegate_name(service, parent, ballot.roll[seat].person, delegates[cast.device][0]),
            _describe_choice(ballot, question, cast),
            _contradicts(ballot, instruction, cast.choice),
            not ballot.body.hidden,
        )
        for cast in _list_former_votes(
            compliance, ballot.own(seat), find_delegate_key(parent, ballot, seat), over=False
        )
        if cast.device in delegates
    ]


def is_against_instruction(
    service: CouncilSource, parent: Council, ballot: Ballot, seat: Membership, choice: Any
) -> bool:
    """Return whether a delegate's `choice` in an open ballot contradicts the latest instruction that this node knows.

    A lead rules nothing out, because the delegate's vote counts if it ends.

    seat: the membership of the delegate's council.
    """
    compliance = ballot.obedience().get(seat)
    received = None if compliance is None else compliance.point.instruction
    later = _find_later_instruction(service, parent, ballot, seat, ballot.roll[seat].person, received)
    return _contradicts(ballot, later or received, choice)


def _contradicts(ballot: Ballot, instruction: Instruction | None, choice: Any) -> bool:
    if instruction is None or instruction.is_lead or ballot.body.hidden:
        return False
    if instruction.split:
        return list(instruction.split) != [(Fraction(1), choice)]
    return choice not in instruction.allowed


def _find_later_instruction(
    service: CouncilSource,
    parent: Council,
    ballot: Ballot,
    seat: Membership,
    child: bytes,
    received: Instruction | None,
) -> Instruction | None:
    """Return a member council's instruction that is newer than the one that the ballot has `received`, if any.

    seat, child: that council's membership and its id.
    """
    later = find_latest_answer(service, parent, child, ballot)
    if is_idle_lead(service, ballot, later):
        return None
    if later is None or received is None or later.number > received.number:
        return later
    if later == received:
        return None
    # After a `resume`, a lower number can be the later one. But this node's copy of the log may also be behind.
    log = service.councils.get(child)
    followed = parent.head.seats.get(seat)
    is_current = log is None or (followed is not None and is_on_branch(log, followed))
    return later if is_current else None


def _list_reports(ballot: Ballot, seat: Membership, instruction: Instruction) -> list[bytes]:
    points = ballot.standpoints
    reports = points.telling(seat, instruction.number)  # Those of lost epochs can have higher numbers too.
    return [id for id in reports if points.point(points.told[id]).instruction == instruction]


def _needs_delegate_vote(votes: list[CastVote], instruction: Instruction | None) -> bool:
    """Return whether a member council has no valid vote until its delegate votes, or changes their vote.

    votes: the delegate's votes so far, starting with the one that counts.
    instruction: the council's instruction on how to vote, if it gave one.
    """
    if instruction is not None and instruction.is_tally:
        return False
    if instruction is None or instruction.is_lead:  # A lead can still end.
        return not votes
    if not instruction.allowed:
        return False
    return not votes or votes[0].choice not in instruction.allowed


def _list_former_votes(
    compliance: InstructionCompliance | None, casts: list[CastVote], device: bytes | None, *, over: bool
) -> list[CastVote]:
    """Return the last vote of each former delegate who voted for a member council in a ballot.

    compliance: the comparison of the delegates' votes with the council's decision.
    casts: all votes cast for the council.
    device: the current delegate's key.
    over: whether a teller has closed the ballot, or it has a result.
    """
    if over:
        return [cast for cast in (() if compliance is None else compliance.against) if cast.device != device]
    keys = dict.fromkeys(cast.device for cast in casts if cast.device != device)
    return [choose_casts(cast for cast in casts if cast.device == key)[0] for key in keys]


def _list_wishes(service: CouncilSource, child: bytes, ballot: Ballot, question: BallotQuestion) -> list[SeatWish]:
    """List the votes that members of a council (`child`) propose. Empty if its log is not on this node."""
    child_council = service.councils.get(child)
    if child_council is None:
        return []
    wishes = []
    for wish in list_proposed_instructions(child_council, ballot.id, ballot.council):
        split = tuple((Fraction(part, whole), choice) for part, whole, choice in wish.effect.split)
        text = describe_instruction(question, Instruction(0, split, tuple(wish.effect.allowed)))
        wishes.append(SeatWish(text, len(wish.yes), wish.needed))
    return wishes


def _is_left_out(parent: Council, ballot: Ballot, relayed: list[bytes]) -> bool:
    """Return whether a teller had already received one of the operations `relayed` when it closed the ballot.

    Callers use this to tell a decision that the teller left out of its list of votes from one that came too late.

    relayed: the ids of the operations that brought a member council's decision on how to vote into the parent's log.
    """
    rows = parent.dag.rows
    closes = [rows[id] for id in ballot.current.closes if id in rows]
    return any(parent.dag.past_holds([close], [rows[id]]) for close in closes for id in relayed if id in rows)


def _describe_choice(ballot: Ballot, question: BallotQuestion, cast: CastVote) -> str:
    """Return the choice of a vote in words, as in the ballot's question."""
    point = find_standpoint(ballot, cast)
    if point is not None and point.instruction is not None and point.is_tally:
        return describe_instruction(question, point.instruction)
    if isinstance(cast.choice, SplitChoice):
        return describe_split(question, cast.choice.parts)
    choice = read_choice(ballot, cast)
    return "(hidden)" if choice is None else quote_choice(format_choice(question, choice))


def find_delegate_key(parent: Council, ballot: Ballot, seat: Membership) -> bytes | None:
    """Return the key of the delegate who can vote for a member council in a ballot. None if no one can.

    seat: the council's membership.
    """
    if not ballot.has_delegate(ballot.roll[seat]):
        return None  # A delegate who is chosen after this ballot opened can only vote in later ones.
    compliance = ballot.obedience().get(seat)
    member = parent.head.members.get(seat)
    link = parent.head.seats.get(seat)
    is_running = not ballot.certified and member is not None and member.seat is not None
    if is_running and link is not None and (compliance is None or not compliance.point.is_read_from(link)):
        # The member council may have chosen another delegate, and that change will reach the ballot soon.
        assert member is not None
        assert member.seat is not None
        until = member.seat.until
        return None if until is None or ballot.body.deadline > until else next(iter(member.devices), None)
    if compliance is not None:
        return compliance.point.device
    latest = choose_casts(ballot.own(seat))
    if latest:
        return latest[0].device
    return None if member is None else next(iter(member.devices), None)


def describe_vote(vote: SeatVote, *, over: bool, endorsing: bool, missed: bool, hidden: bool) -> list[str]:
    """Describe in clauses how a member council voted: what it decided, and what its delegate did.

    over: whether voting has ended.
    endorsing: whether the ballot asks for an endorsement, in which delegates have no say.
    missed: whether the council's latest decision reached the ballot, but its tellers did not list it.
    hidden: whether the votes are hidden, so that `vote` may not show the one that counts.
    """
    delegate = vote.delegate
    instruction = vote.told
    choice = vote.said
    no_vote = "did not vote" if over else "has not voted"
    own_vote = ""
    if choice is not None:
        own_vote = f"{delegate} voted {choice}"
        if vote.verdict == "differs":
            own_vote += ", which has no effect"
    if vote.shared is not None:
        clauses = _describe_shared(vote, vote.shared, over=over)
    elif vote.is_lead:
        clauses = _describe_lead(vote, over=over)
    elif vote.later_shared is not None and instruction is None and not vote.late:
        clauses = [own_vote]
    elif endorsing and instruction is not None:
        clauses = [f"its council answered: {instruction}"]
    elif endorsing:
        clauses = [f"no answer from its council {'was counted' if over else 'has arrived'}"]
    elif instruction is not None and vote.discretion:
        clauses = [f"{delegate or 'no one'} can choose: {instruction}", own_vote or no_vote]
    elif instruction is not None and vote.verdict == "as told":
        clauses = [f"{delegate} voted as instructed: {instruction}"]
    elif instruction is not None:
        clauses = [f"instructed to vote {instruction}, which counts as its vote", own_vote]
    elif delegate is None:
        clauses = [f"no one {'represented' if over else 'represents'} it in this ballot"]
    elif over and own_vote and vote.vote is None and not hidden:
        clauses = [f"{delegate} voted {choice}, but this was not counted"]
    else:
        clauses = [f"{delegate} was free to choose, and voted {choice}" if own_vote else f"{delegate} {no_vote}"]
    if vote.verdict == "differs" and vote.voted_first and not vote.is_lead:
        event = "was decided" if vote.decided_later else "arrived"
        clauses.append(f"the instruction {event} after {delegate} had signed, by the signers' clocks")
    if vote.later is not None or vote.later_shared is not None:
        if not vote.late:
            fate = "which has not arrived there yet"
        elif missed:
            fate = "which the tellers did not count"
        else:
            fate = "which did not arrive there before the vote ended"
        clauses.append(f"{_describe_later(vote)}, {fate}")
    clauses += [f"{clause}, which no longer counts" for clause in vote.lapsed]
    return [clause for clause in clauses if clause]


def _describe_later(vote: SeatVote) -> str:
    if vote.later_shared is not None:
        return f"it has sent a vote that is {describe_sharing(vote.later_shared, TERMINAL_LANGUAGE)}"
    if vote.is_later_lead:
        return f"a new lead among its members means {vote.later}"
    return f"instructed to vote {vote.later}"


def _describe_shared(vote: SeatVote, shared: SharedVote, *, over: bool) -> list[str]:
    """Describe the tally that a ballot has received, and the delegate's vote, which breaks no instruction."""
    clauses = [f"its vote {'was' if over else 'is'} {describe_sharing(shared, TERMINAL_LANGUAGE)}, by its own count"]
    totals = describe_shared_totals(shared, TERMINAL_LANGUAGE).removesuffix(".")
    clauses.append(totals[:1].lower() + totals[1:])
    if vote.said is not None:
        clauses.append(f"{vote.delegate} voted {vote.said}, which {'was' if over else 'is'} not needed")
    return clauses


def _describe_lead(vote: SeatVote, *, over: bool) -> list[str]:
    """Describe the lead that a ballot has received, and the delegate's vote, which breaks no instruction.

    A ballot on one answer to a vote above takes a lead for another answer as a no, so the vote is not what leads.
    """
    if over:
        clauses = [f"voted {vote.told}, by the answer that led among its members"]
    elif vote.says is None and vote.later_shared is None:
        clauses = [f"votes {vote.told} by an answer that no longer leads, as that news has not arrived there yet"]
    elif vote.later is not None or vote.later_shared is not None:
        clauses = [f"votes {vote.told} for now, by an answer that led among its members"]
    else:
        clauses = [f"votes {vote.told}, by the answer that leads among its members"]
    if vote.said is None:
        return clauses
    effect = "which did not count" if over else "which counts only if no answer leads at the end"
    return [*clauses, f"{vote.delegate} voted {vote.said}, {effect}"]


def list_replaceable_votes(ballot: Ballot, voter: Membership) -> list[CastVote]:
    """Return the votes of which a voter's next one replaces the latest.

    A new delegate continues the revisions of her predecessors, unless they have used up half and she can start again.
    """
    latest = ballot.latest(voter)
    member = ballot.roll[voter]
    if member.seat is None or not ballot.charter.behaviour.delegates_only_propose:
        return latest
    own = [cast for cast in ballot.own(voter) if cast.device in member.devices]
    return own or [cast for cast in latest if cast.revision < ballot.share // 2]
