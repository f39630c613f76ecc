"""The votes of all member councils in one ballot: how each instructed its delegate, and what the delegate did.

Only the log of the council that holds the ballot is read. So the answer is the same on every computer, and reveals
nothing that a member council is still discussing.
"""

from collections.abc import Iterable, Mapping
from fractions import Fraction
from typing import NamedTuple

from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.ballots.revoked_devices import list_revoked_devices
from folkmoot.views.queries.ballots.voting_time import has_stopped
from folkmoot.views.queries.federation.seat_votes import find_delegate_key
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.seat_votes import InstructionCompliance
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_close import CastVote, choose_casts


class DelegateVote(NamedTuple):
    """The vote of one member council in a ballot: its own decision, its delegate's vote, and the vote that counts.

    If the ballot hides votes until it ends, callers must not show the `choice` of any vote in these fields. The
    exception is `counted`, once the ballot has a result.
    """

    seat: Membership
    instruction: Instruction | None
    """The council's decision on how to vote, or its lead or tally (`is_lead`), as the ballot has received it."""
    undelivered: Instruction | None
    """A later decision that the ballot has not received, or received too late."""
    has_delegate: bool
    """True if a delegate can vote for the council in this ballot."""
    own: CastVote | None
    """The delegate's own vote."""
    former: CastVote | None
    """The latest vote that was cast with the key of an earlier delegate."""
    counted: CastVote | None
    """The vote that counts for the council, or would count if the ballot ended now."""
    is_replaced: bool
    """True if the delegate at the opening of the ballot was recalled or replaced before it ended."""
    is_being_replaced: bool
    """True if the council has recalled or replaced its delegate, and the tellers here have yet to record that."""
    has_left: bool
    """True if the council is no longer a member."""
    is_asked: bool
    """True if the ballot includes the council. Since `folkmoot/4`, it drops those that leave before its end."""

    @property
    def is_overruled(self) -> bool:
        """True if the delegate's vote has no effect because it contradicts how their council decided to vote.

        A lead is no such decision: the delegate is asked to vote in case it ends.
        """
        if self.instruction is None or self.instruction.is_lead or self.own is None:
            return False
        if self.instruction.allowed:
            return self.own.choice not in self.instruction.allowed
        return self.instruction.split != ((Fraction(1), self.own.choice),)


def asks_member_councils(ballot: Ballot) -> bool:
    """Return whether any member council has a vote in a ballot."""
    return not ballot.drawn and any(member.seat is not None for member in ballot.roll.values())


def list_delegate_votes(council: Council, ballot: Ballot, only: bytes | None = None) -> list[DelegateVote]:
    """List the member councils that a ballot asks, each with its instruction and its delegate's vote, unsorted.

    Councils that answered and then left are included.

    only: the one seat to list.
    """
    votes = _read_votes(council, ballot)
    return [_build_vote(council, votes, seat) for seat in votes.seats if only in (None, seat)]


def map_counted_votes(council: Council, ballot: Ballot) -> dict[Membership, CastVote]:
    """Map the member councils that have a `DelegateVote.counted` to it, without the cost of the other fields."""
    votes = _read_votes(council, ballot)
    found = {}
    for seat in votes.seats:
        device = _find_device(council, votes, seat) if seat in votes.casts else None
        if (cast := _find_counted_vote(votes, seat, device)) is not None:
            found[seat] = cast
    return found


class _BallotVotes(NamedTuple):
    """A ballot with its voters and votes, computed once and reused for each member council that votes in it.

    roll: the members who may vote.
    opening: the members as they were when the ballot was opened, and those who came later.
    obedience: for each member council, the comparison of its delegate's vote with its own decision.
    casts: all votes, by voter.
    counted: the vote that counts, by voter; None until the ballot has a result.
    void: the `(voter, device)` pairs whose votes the tellers leave out.
    seats: the member councils that are asked, or that answered and then left.
    """

    ballot: Ballot
    roll: Mapping[Membership, Member]
    opening: Mapping[Membership, Member]
    obedience: Mapping[Membership, InstructionCompliance]
    casts: Mapping[bytes, list[CastVote]]
    counted: Mapping[bytes, CastVote] | None
    void: set[tuple[bytes, bytes]]
    seats: list[Membership]


def _read_votes(council: Council, ballot: Ballot) -> _BallotVotes:
    obedience = ballot.obedience()
    final = find_counted_votes(ballot)
    counted = None if final is None else {cast.voter: cast for cast in final.values()}
    void = set(list_revoked_devices(council, ballot))
    casts: dict[bytes, list[CastVote]] = {}
    for cast in ballot.casts.values():
        casts.setdefault(ballot.now(Membership(cast.voter)), []).append(cast)
    roll = ballot.roll
    opening = council.branch.links[ballot.epoch].members
    answered = casts.keys() | {seat for seat in obedience if ballot.now(seat) == seat}
    members = {**{seat: member for seat, member in opening.items() if seat in answered}, **roll}
    seats = [seat for seat, member in members.items() if member.seat is not None]
    return _BallotVotes(ballot, roll, {**members, **opening}, obedience, casts, counted, void, seats)


def _build_vote(council: Council, votes: _BallotVotes, seat: Membership) -> DelegateVote:
    ballot = votes.ballot
    compliance = votes.obedience.get(seat)
    casts = votes.casts.get(seat, [])
    instruction = None if compliance is None else compliance.point.instruction
    device = _find_device(council, votes, seat)
    counted = _find_counted_vote(votes, seat, device)
    # Prefer a vote that was on time to a later one that was not.
    on_time = [*(() if compliance is None else compliance.last_votes), *(() if counted is None else (counted,))]
    own = _find_latest(cast for cast in on_time if cast.device == device)
    if own is None:
        own = _find_latest(cast for cast in casts if cast.device == device)
    recorded = council.head.seats.get(seat)
    latest = _find_latest_state(council, seat)
    is_running = not has_stopped(ballot)
    return DelegateVote(
        seat=seat,
        instruction=instruction,
        undelivered=None if latest is None else _find_undelivered(ballot, latest, compliance),
        has_delegate=device is not None,
        own=own,
        former=_find_latest(cast for cast in casts if cast.device != device),
        counted=counted,
        is_replaced=not ballot.endorsing and _is_replaced(council, ballot, votes.opening[seat], device),
        is_being_replaced=is_running
        and not ballot.endorsing
        and _get_delegate(council, recorded) not in (None, _get_delegate(council, latest)),
        has_left=recorded is None,
        is_asked=seat in votes.roll,
    )


def _find_latest(casts: Iterable[CastVote]) -> CastVote | None:
    return next(iter(choose_casts(casts)), None)


def _find_device(council: Council, votes: _BallotVotes, seat: Membership) -> bytes | None:
    """Return the key of the delegate who votes, or voted, for a member council. None if no one can."""
    ballot = votes.ballot
    if ballot.endorsing:
        return None
    if not has_stopped(ballot) and seat in council.head.seats and seat in votes.roll:
        return find_delegate_key(council, ballot, seat)
    # The ballot is over, so use the delegate of that time and not the current one.
    if seat in votes.obedience:
        return votes.obedience[seat].point.device
    cast = (votes.counted or {}).get(seat) or _find_latest(votes.casts.get(seat, ()))
    return _get_voting_key(ballot, votes.opening[seat]) if cast is None else cast.device


def _get_voting_key(ballot: Ballot, member: Member) -> bytes | None:
    """Return the key of a member council's delegate, or None if there is none whose term lasts until a ballot's end."""
    can_vote = ballot.has_delegate(member)
    return next(iter(member.devices), None) if can_vote else None


def _find_counted_vote(votes: _BallotVotes, seat: Membership, device: bytes | None) -> CastVote | None:
    """Return the vote that counts for a member council, or would if the ballot ended now.

    device: its delegate's key.
    """
    if votes.counted is not None:
        return votes.counted.get(seat)
    if seat not in votes.roll:
        return None
    casts = [cast for cast in votes.casts.get(seat, ()) if (cast.voter, cast.device) not in votes.void]
    # Hidden ballots do not track changes of delegate, so a recalled delegate's vote counts until it is replaced.
    own_casts = casts if votes.ballot.body.hidden else [cast for cast in casts if cast.device == device]
    compliance = votes.obedience.get(seat)
    if compliance is None or compliance.point.instruction is None:
        return _find_latest(own_casts)
    return compliance.point.cast(own_casts, votes.ballot.body.question)


def _find_latest_state(council: Council, seat: Membership) -> EpochLink | None:
    """Return the latest signed state (epoch) of the member council `seat` that was copied into `council`'s log.

    This includes states that the tellers of `council` have yet to record. None if the member council has left.
    """
    recorded = council.head.seats.get(seat)
    pool = council.pending().carried.get(seat)
    if recorded is None or pool is None:
        return recorded
    later = pool.onwards(recorded, council.head.believed.get(seat))
    return later[-1][0] if later else recorded


def _find_undelivered(ballot: Ballot, state: EpochLink, compliance: InstructionCompliance | None) -> Instruction | None:
    """Return a member council's decision on how to vote (its instruction) if the ballot has not received it yet.

    None if there is no such decision, or if the ballot could not use it: votes are hidden, or an endorsement needs one
    undivided answer and the instruction gives none.

    state: the member council's signed state, from which the instruction is read.
    compliance: the ballot's record of the latest instruction from that council; None if it has received none.
    """
    key = ballot.council, ballot.id
    points = ballot.standpoints
    instruction = (
        points.read_tally(state.tallies.get(key)) or state.instructions.get(key) or points.read_lead(state.leads)
    )
    if (
        instruction is None
        or ballot.body.hidden
        or (compliance is not None and instruction == compliance.point.instruction)
    ):
        return None
    is_undivided = not instruction.alone and [share for share, _ in instruction.split] == [1]
    return instruction if is_undivided or not ballot.endorsing else None


def _get_delegate(council: Council, state: EpochLink | None) -> bytes | None:
    """Return the public key of the person who represents a member council in `council`, or None if no one does.

    state: the member council's signed state (epoch), from which the delegate is read.
    """
    mandate = None if state is None else state.mandates.get(council.id)
    return None if mandate is None else mandate.delegates[0][0]


def _is_replaced(council: Council, ballot: Ballot, member: Member, device: bytes | None) -> bool:
    """Return whether the delegate who represented a member council when a ballot opened can no longer vote for it.

    member: the member council as it was when the ballot opened.
    device: the key of its current delegate, or None if it has none. A new key of the same person does not count.
    """
    opening_key = _get_voting_key(ballot, member)
    if opening_key is None or opening_key == device:
        return False
    if device is None:
        return True
    people = {key: person for key, (person, _) in list_seat_delegates(council, member.membership).items()}
    return people.get(device) != people.get(opening_key)
