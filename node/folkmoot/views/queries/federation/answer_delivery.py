"""Find out whether a council's answer (an instruction or a lead) has reached its parent, and counts there.

An answer to a vote from further up is followed into the parent's ballots on that vote, and no further.
"""

from typing import Final, Literal, NamedTuple, get_args

from folkmoot.engine.councils.passed_questions import list_following_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.instructions import map_sent_leads, own_instruction
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import InstructEntry, LeadEntry
from folkmoot_protocol.council.federation.seat_votes import Standpoint
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.instruction import Instruction, apply_instruction, apply_lead, read_answer_ballot
from folkmoot_protocol.tellers.ballot_question import check_choice

DeliveryState = Literal["no seat", "invalid", "overridden", "late", "omitted", "sent", "confirmed", "counted", "void"]
"""`sent`: too few tellers have confirmed it. `omitted`: they confirmed it, but did not count it. `void`: the ballot
decides nothing.
"""
_PRECEDENCE: Final[tuple[DeliveryState, ...]] = get_args(DeliveryState)
"""If an answer goes to several ballots, the first of their states holds."""


class Delivery(NamedTuple):
    """The state of an answer, and a ballot of the parent in which it has that state.

    has_arrived: whether the parent has recorded the answer for that ballot. Its confirmation can come later.
    """

    state: DeliveryState
    ballot: Ballot
    has_arrived: bool = False


def list_receiving_ballots(parent: Council, question: bytes) -> list[Ballot]:
    """List the ballots in which a council counts its member councils' answers to the ballot `question`.

    That is the ballot itself, or the accepted ones on its answers if it is further up. Those of tellers prevail.
    """
    if question in parent.ballot_box.ballots:
        return [parent.ballot_box.ballots[question]]
    accepted = list_following_ballots(parent, question)
    return [one for one in accepted if one.opener is None] or accepted


def find_delivery(
    service: CouncilSource, council: Council, epoch: int, entry: InstructEntry | LeadEntry
) -> Delivery | None:
    """Return what has become of an instruction or a lead of `council`. None if no ballot on this node receives it.

    epoch, entry: the number of the epoch that recorded it, and the entry in its record.
    """
    parent = service.councils.get(entry["parent"])
    if parent is None:
        return None
    question = parent.id, entry["ballot"]
    ballots = list_receiving_ballots(parent, entry["ballot"])
    if entry["kind"] == "lead":
        leads = apply_lead({}, epoch, dict(entry))
        own = leads.get(question)
        latest = map_sent_leads(council).get(question)
        ballots = [one for one in ballots if one.standpoints.read_lead(leads) is not None]
    else:
        own = apply_instruction({}, epoch, dict(entry)).get(question)
        latest = own_instruction(council, *question)
    is_latest = own is not None and _is_same(own, latest)
    deliveries = []
    for ballot in ballots:
        if find_standing(service, parent, ballot).phase == "failed":
            deliveries.append(Delivery("void", ballot))
            continue
        answering = None if ballot.id == entry["ballot"] else read_answer_ballot(ballot.body.effect)
        vote = own if answering is None else answering.convert(own)
        deliveries.append(_follow_into(council, ballot, vote, is_latest=is_latest))
    return min(deliveries, key=lambda one: (_PRECEDENCE.index(one.state), one.has_arrived), default=None)


def _follow_into(council: Council, ballot: Ballot, vote: Instruction | None, *, is_latest: bool) -> Delivery:
    seat = next((id for id, member in ballot.roll.items() if member.seat and member.person == council.id), None)
    if seat is None or ballot.body.hidden:
        return Delivery("no seat", ballot)
    if vote is None or any(check_choice(ballot.body.question, choice) is not None for choice in vote.choices):
        return Delivery("invalid", ballot)
    compliance = ballot.obedience().get(seat)
    has_arrived = compliance is not None and _is_same(vote, compliance.point.instruction)
    if ballot.certified and has_arrived:
        return Delivery("counted", ballot, has_arrived)
    if not is_latest:
        return Delivery("overridden", ballot, has_arrived)
    if ballot.certified:
        return Delivery("omitted" if _was_confirmed(ballot, seat, vote) else "late", ballot)
    if compliance is not None and has_arrived and _is_confirmed(ballot, compliance.point):
        return Delivery("confirmed", ballot, has_arrived)
    return Delivery("sent", ballot, has_arrived)


def _was_confirmed(ballot: Ballot, seat: Membership, vote: Instruction) -> bool:
    points = map(ballot.standpoints.of, ballot.standpoints.telling(seat, 0))
    return any(one is not None and _is_same(vote, one.instruction) and _is_confirmed(ballot, one) for one in points)


def _is_confirmed(ballot: Ballot, point: Standpoint) -> bool:
    """Return whether enough tellers have confirmed a report of a seat's instruction. Each may have another report."""
    points = ballot.standpoints
    reports = (
        id for id in points.telling(point.seat, 0) if points.point(points.told[id]).instruction == point.instruction
    )
    return len({teller for id in reports for teller in ballot.seen.get(id, ())}) >= ballot.profile.q


def _is_same(first: Instruction, second: Instruction | None) -> bool:
    return second is not None and (first.split, first.allowed) == (second.split, second.allowed)
