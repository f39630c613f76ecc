"""A council's vote in a middle tier that adds it up with the others, and holds no ballot of its own."""

from collections.abc import Iterator
from fractions import Fraction
from typing import Literal

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.documents.instruction_text import describe_instruction, describe_split
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.list_routes import find_list_route, list_councils_above
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.federation.our_share import find_counted_tally
from folkmoot.views.queries.federation.seat_votes import describe_vote
from folkmoot.views.queries.federation.shared_votes import build_shared_vote
from folkmoot.views.queries.federation.tier_parts import TierPart, list_tier_parts
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_did_key


def list_votes_through(service: CouncilSource, home: Council, middle: Council, since: int = 0) -> Iterator[Ballot]:
    """Yield the ballots further up to which `middle` passes on the lists of `home`.

    since: leave out those with a result whose deadline was before this time (ms).
    """
    for council in list_councils_above(service, middle):
        for ballot in council.ballot_box.ballots.values():
            if not ballot.standpoints.counts_tallies or not ballot.body.question.options:
                continue
            if ballot.final is not None and find_standing(service, council, ballot).end < since:
                continue
            if (route := find_list_route(service, home, ballot)) is not None and middle in route.parents:
                yield ballot


def build_part_vote(service: CouncilSource, home: Council, middle: Council, ballot: Ballot) -> SeatVote | None:
    """Return what `home` and its delegate answered in `middle` to a ballot further up. None if it had no vote."""
    counted, is_known = find_counted_tally(service, middle, ballot)
    number = None if counted is None or counted.number > middle.head.number else counted.number
    part = next((one for one in list_tier_parts(service, middle, ballot, number) if one.link.council == home.id), None)
    if part is None:
        return None
    question = build_shown_question(PeopleNames(service, service.councils[ballot.council]), ballot)
    mandate = part.link.mandates.get(middle.id)
    person = None if mandate is None else mandate.delegates[0][0]
    shared = build_shared_vote(ballot, question, part.given)
    told = None if shared else part.given
    told_words = None if told is None else describe_instruction(question, told)
    shares = part.list_shares(ballot)
    counted_words = (
        describe_instruction(question, part.given) if shared and part.given else describe_split(question, shares)
    )
    vote = SeatVote(
        told=told_words,
        discretion=told is not None and bool(told.allowed),
        later=None,
        late=False,
        delegate=None if person is None else get_delegate_name(service, middle, home.id, person),
        said=None if part.own is None else describe_split(question, [(Fraction(1), part.own)]),
        verdict=_judge(part, ballot),
        lapsed=[],
        vote=counted_words if shares else None,
        words=[],
        says=told_words if told is not None and told.split else None,
        may=told_words if told is not None and told.allowed else None,
        person=None if person is None else format_did_key(person),
        is_lead=told is not None and told.is_lead,
        shared=shared,
    )
    is_lost = shared is not None and ballot.final is not None and is_known and counted is None
    if is_lost:  # The middle tier has the lists, but the result has no tally from it.
        vote = replace(vote, shared=None, later_shared=shared, late=True, vote=None)
    words = describe_vote(vote, over=bool(ballot.certified), endorsing=False, missed=is_lost, hidden=False)
    return replace(vote, words=words)


def _judge(part: TierPart, ballot: Ballot) -> Literal["as told", "differs", "free", "silent"]:
    if part.own is None:
        return "silent"
    if part.given is None or part.given.is_tally:
        return "free"
    return "as told" if part.list_shares(ballot) == [(Fraction(1), part.own)] else "differs"
