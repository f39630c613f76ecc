"""Work out whom the answers to an open ballot above can bind."""

from node.engine.councils.visitor_view import CouncilSource
from node.views.messages.federation.answer_force import AnswerForce, ForceKind
from node.views.messages.people import PeopleNames
from node.views.queries.ballots.ballot_states import takes_votes
from node.views.queries.federation.answer_ballots import list_answer_ballots, needs_answer_ballot
from node.views.queries.federation.instructions import list_proposed_instructions, own_instruction
from node.views.queries.federation.seat_votes import build_seat_vote
from node.views.queries.federation.seats import find_seat
from node.views.queries.federation.tier_ballots import TierQuestion, find_tier_question
from protocol.council.council import Council
from protocol.council.epoch.door import add_door_to_count
from protocol.council.epoch.motions import count_assents
from protocol.council.epoch.record import Motion
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot


def find_answer_force(service: CouncilSource, home: Council, id: bytes) -> AnswerForce | None:
    """Return what answers in `home` to the ballot `id` above can do. None if its members cannot answer it now."""
    if (tier := find_tier_question(service, home, id)) is not None:
        return build_tier_force(tier, home) if tier.is_open else None
    for parent in filter(None, map(service.councils.get, sorted(home.head.parents))):
        if (ballot := parent.box.ballots.get(id)) is not None and takes_votes(service, parent, ballot):
            return _find_direct_force(service, home, parent, ballot)
    return None


def _find_direct_force(service: CouncilSource, home: Council, parent: Council, ballot: Ballot) -> AnswerForce | None:
    seat = next((id for id, one in ballot.roll.items() if one.seat and one.person == home.id), None)
    if seat is None or ballot.drawn or ballot.body.hidden or (ballot.endorsing and home.head.refers):
        return None
    name = PeopleNames(service, home).council(parent.id)
    force = AnswerForce("none", name, name, count_needed_answers(home, parent.id, ballot.id))
    if home.head.forming:
        return force
    if own_instruction(home, parent.id, ballot.id) is not None:
        return force._replace(kind="change")
    if ballot.endorsing:
        running = list_answer_ballots(service, home, ballot)
        can_vote = bool(running) or needs_answer_ballot(service, home, ballot, running)
        return force._replace(kind="approval or vote" if can_vote else "approval")
    delegate = build_seat_vote(service, parent, ballot, seat).delegate
    return force._replace(kind="no delegate" if delegate is None else "instruction", delegate=delegate)


def build_tier_force(tier: TierQuestion, home: Council) -> AnswerForce:
    """Return the result of `find_answer_force` for an open vote above a middle tier."""
    names, seat = PeopleNames(tier.service, home), find_seat(tier.middle, home.id)
    ballots = [one.ballot.id for one in tier.running if seat in one.ballot.roll]
    kind: ForceKind
    if tier.middle is home:
        kind = "delegates"
    elif not tier.can_bind or home.head.forming or (tier.running and not ballots):
        kind = "advice"
    else:
        kind = "tier instruction" if ballots else "early"
    needed = max(count_needed_answers(home, tier.middle.id, id) for id in ballots or [tier.above.id])
    return AnswerForce(kind, names.council(tier.middle.id), names.council(tier.origin.id), needed)


def count_needed_answers(home: Council, parent: bytes, ballot: bytes) -> int:
    """Return how many members have to give the same answer to a ballot above, for it to become an instruction."""
    if proposed := list_proposed_instructions(home, ballot):
        return proposed[0].needed
    motion = Motion(b"", home.head.number, Instruct(parent, ballot, [(1, 1, "yes")]), {})
    return add_door_to_count(home.head, motion, count_assents(home.head, motion)).needed
