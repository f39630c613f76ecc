"""The vote of a member council: how it decided to vote, how its delegate voted, and which of them counts.

A seat is the place of a member council in its parent council, where a delegate votes for it.
"""

from collections.abc import Mapping
from fractions import Fraction
from typing import Any

import msgspec

from node.api.queries.ballot_results import find_counted_votes
from node.api.queries.instructions import latest_instruction, list_proposed_instructions
from node.api.queries.mandates import get_delegate_name, list_seat_delegates
from node.api.schemas.ballots import SeatVote, SeatWish
from node.councils.council_service import CouncilService
from node.documents.instruction_text import describe_instruction, describe_split, quote_choice
from node.parsing.choice import format_choice
from node.parsing.pledges import get_ballot_question
from protocol.council.council import Council
from protocol.council.federation.seat_votes import InstructionCompliance, SplitChoice
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership
from protocol.light_client.instruction import Instruction
from protocol.tellers.ballot_close import CastVote, choose_casts


def build_seat_vote(service: CouncilService, parent: Council, ballot: Ballot, seat: Membership) -> SeatVote:
    """Return, for the API, how a member council decided to vote in a ballot, how its delegate voted, and what counts.

    parent: the council that holds the ballot.
    seat: the member council's membership in it.
    """
    child = ballot.roll[seat].person
    casts = ballot.own(seat)
    obeys = ballot.obedience().get(seat)
    heard = None if obeys is None else obeys.point.instruction
    later = latest_instruction(service, parent, child, ballot.id)
    if later is not None and heard is not None and later.number <= heard.number:
        later = None
    device = find_delegate_key(parent, ballot, seat)
    own = choose_casts(cast for cast in casts if cast.device == device)
    spoke = list_seat_delegates(parent, seat)
    question, over = get_ballot_question(ballot.body, ballot.charter), bool(ballot.certified or ballot.current.closes)
    holds = heard if later is None or over else later
    if ballot.body.hidden:
        holds = None  # instructions are impossible in votes that stay hidden

    def named(key: bytes) -> str:
        return get_delegate_name(service, parent, child, spoke[key][0]) if key in spoke else "somebody"

    others = _list_former_votes(obeys, casts, device, over=over)
    answer = SeatVote(
        told=None if heard is None else describe_instruction(question, heard),
        discretion=heard is not None and bool(heard.allowed),
        later=None if later is None else describe_instruction(question, later),
        late=later is not None and over,
        delegate=None if device is None else named(device),
        said=_describe_choice(ballot, own[0]) if own else None,
        verdict=("free" if own else "silent") if obeys is None else obeys.verdict,
        lapsed=[f"{named(cast.device)} voted {_describe_choice(ballot, cast)}" for cast in others],
        vote=_describe_counted_vote(ballot, seat, obeys, casts, device),
        words=[],
        says=describe_instruction(question, holds) if holds is not None and holds.split else None,
        may=describe_instruction(question, holds) if holds is not None and holds.allowed else None,
        asked=not over and not ballot.endorsing and device is not None and _needs_delegate_vote(own, holds),
        before=list(dict.fromkeys(named(cast.device) for cast in others)),
        **({} if over or ballot.body.hidden else _build_wishes(service, child, ballot)),
    )
    missed = later is not None and _is_left_out(parent, ballot, ballot.standpoints.telling(seat, later.number))
    return msgspec.structs.replace(
        answer, words=_describe_vote(answer, over=bool(ballot.certified), endorsing=ballot.endorsing, missed=missed)
    )


def _needs_delegate_vote(own: list[CastVote], told: Instruction | None) -> bool:
    """Return whether a member council has no valid vote until its delegate votes, or changes their vote.

    own: the delegate's votes so far, starting with the one that counts.
    told: the council's instruction on how to vote, if it gave one.
    """
    if told is None or not told.allowed:
        return told is None and not own
    return not own or own[0].choice not in told.allowed


def _list_former_votes(
    obeys: InstructionCompliance | None, casts: list[CastVote], device: bytes | None, *, over: bool
) -> list[CastVote]:
    """Return the last vote of each former delegate who voted for a member council in a ballot.

    obeys: the comparison of the delegates' votes with the council's decision.
    casts: all votes cast for the council.
    device: the current delegate's key.
    over: whether a teller has closed the ballot, or it has a result.
    """
    if over:
        return [cast for cast in (() if obeys is None else obeys.against) if cast.device != device]
    keys = dict.fromkeys(cast.device for cast in casts if cast.device != device)
    return [choose_casts(cast for cast in casts if cast.device == key)[0] for key in keys]


def _build_wishes(service: CouncilService, child: bytes, ballot: Ballot) -> dict[str, Any]:
    """Return how members of a council (`child`) want it to vote in a ballot of its parent council.

    The result has two fields of `SeatVote`: `wishes`, each proposed vote with its number of supporters, and `people`,
    the council's number of members. Empty if the council's log is not on this node.
    """
    own = service.councils.get(child)
    if own is None:
        return {}
    found = []
    for wish in list_proposed_instructions(own, ballot.id):
        split = tuple((Fraction(part, whole), choice) for part, whole, choice in wish.effect.split)
        words = describe_instruction(
            get_ballot_question(ballot.body, ballot.charter), Instruction(0, split, tuple(wish.effect.allowed))
        )
        found.append(SeatWish(words, len(wish.yes), wish.needed))
    return {"people": len(own.head.members), "wishes": found}


def _is_left_out(parent: Council, ballot: Ballot, told: list[bytes]) -> bool:
    """Return whether a teller had already received one of the operations `told` when it closed the ballot.

    Callers use this to tell a decision that the teller left out of its list of votes from one that came too late.

    told: the ids of the operations that brought a member council's decision on how to vote into the parent's log.
    """
    rows = parent.dag.rows
    closes = [rows[id] for id in ballot.current.closes if id in rows]
    return any(parent.dag.past_holds([close], [rows[id]]) for close in closes for id in told if id in rows)


def _describe_choice(ballot: Ballot, cast: CastVote) -> str:
    """Return the choice of a vote in words, as in the ballot's question."""
    if isinstance(cast.choice, SplitChoice):
        return describe_split(get_ballot_question(ballot.body, ballot.charter), cast.choice.parts)
    choice = ballot.opened.get(cast.id) if ballot.body.hidden else cast.choice
    return (
        "(hidden)"
        if choice is None
        else quote_choice(format_choice(get_ballot_question(ballot.body, ballot.charter), choice))
    )


def find_delegate_key(
    parent: Council,
    ballot: Ballot,
    seat: Membership,
    obedience: Mapping[Membership, InstructionCompliance] | None = None,
) -> bytes | None:
    """Return the key of the delegate who can vote for a member council in a ballot. None if no one can.

    seat: the council's membership.
    obedience: the result of `ballot.obedience()`, if the caller has it.
    """
    shown = ballot.roll[seat].seat
    if shown is None or not shown.speaks(ballot.body.deadline):
        return None  # a delegate chosen after the opening votes in later ballots
    obeys = (ballot.obedience() if obedience is None else obedience).get(seat)
    member, link = parent.head.members.get(seat), parent.head.seats.get(seat)
    running = not ballot.certified and member is not None and member.seat is not None
    if running and link is not None and (obeys is None or obeys.point.number < link.number):
        # Its council may have chosen someone else, which will reach the ballot soon.
        assert member is not None
        assert member.seat is not None
        ends = member.seat.until
        return None if ends is None or ballot.body.deadline > ends else next(iter(member.devices), None)
    if obeys is not None:
        return obeys.point.device
    latest = choose_casts(ballot.own(seat))
    if latest:
        return latest[0].device
    return None if member is None else next(iter(member.devices), None)


def _describe_counted_vote(
    ballot: Ballot, seat: Membership, obeys: InstructionCompliance | None, casts: list[CastVote], device: bytes | None
) -> str | None:
    """Return the choice that counts for a member council in a ballot, in words. None if no vote counts.

    seat: the member council's membership.
    obeys: the comparison of its delegates' votes with its own decision.
    casts: all votes cast for it.
    device: its current delegate's key.
    """
    counting = find_counted_votes(ballot)
    if counting is not None:
        vote = next((cast for cast in counting.values() if cast.voter == seat), None)
    elif obeys is not None and (obeys.point.device == device or obeys.point.instruction is not None):
        vote = obeys.point.cast(casts, ballot.body.question)
    else:
        vote = next(iter(choose_casts(cast for cast in casts if cast.device == device)), None)
    return None if vote is None else _describe_choice(ballot, vote)


def _describe_vote(vote: SeatVote, *, over: bool, endorsing: bool, missed: bool) -> list[str]:
    """Describe in clauses how a member council voted: what it decided, and what its delegate did.

    over: whether voting has ended.
    endorsing: whether the ballot asks for an endorsement, in which delegates have no say.
    missed: whether the council's latest decision reached the ballot, but its tellers did not list it.
    """
    who, told, said = vote.delegate, vote.told, vote.said
    silent = "did not vote" if over else "has not voted"
    own = "" if said is None else f"{who} voted {said}" + (", which has no effect" if vote.verdict == "differs" else "")
    if endorsing:  # the delegate has no say in it
        words = [
            f"its council answered: {told}"
            if told is not None
            else f"its council {'gave' if over else 'has given'} no answer"
        ]
    elif told is not None and vote.discretion:
        words = [f"{who or 'no one'} can choose: {told}", own or silent]
    elif told is not None and vote.verdict == "as told":
        words = [f"{who} voted as instructed: {told}"]
    elif told is not None:
        words = [f"instructed to vote {told}, which counts as its vote", own]
    elif who is None:
        words = [f"no one {'represented' if over else 'represents'} it in this ballot"]
    else:
        words = [f"{who} was free to choose, and voted {said}" if own else f"{who} {silent}"]
    if vote.later is not None:
        late = "which the tellers did not count because it was late" if missed else "but after the vote had ended"
        words.append(f"instructed to vote {vote.later}, {late if vote.late else 'which has not arrived there yet'}")
    return [word for word in [*words, *(f"{one}, which no longer counts" for one in vote.lapsed)] if word]
