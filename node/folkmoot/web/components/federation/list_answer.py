"""How a member answers a vote above with a list, such as ticks or a ranking, where that goes into a tally."""

from collections import Counter
from typing import Any, Final, NamedTuple

from folkmoot.views.messages.ballots.opener_choices import describe_counting_choices
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.discussion.attachments import find_missing_part
from folkmoot.views.messages.federation.instructed_answers import describe_instructed_answer
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.queries.ballots.ballots import NO_VOTER, build_ballot_answer
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.list_routes import ListRoute, find_list_route, find_tally_route
from folkmoot.views.queries.federation.member_answers import map_answers_to
from folkmoot.views.queries.federation.tally_delivery import find_holdup
from folkmoot.views.queries.federation.tally_standing import build_tally_standing, find_recorded_tally, map_parts
from folkmoot.views.schemas.leads import TallyStanding
from folkmoot.web.components.ballots.ballot_form import build_ballot_form
from folkmoot.web.components.ballots.ballot_notes import build_ranking_help
from folkmoot.web.components.ballots.voted_texts import can_show_all
from folkmoot.web.components.discussion.change import ChangeView
from folkmoot.web.components.federation.answer_totals import TotalsView, build_totals_view
from folkmoot.web.components.federation.our_answer import list_instruction_rows
from folkmoot.web.components.motions.last_answer import build_answer_line
from folkmoot.web.delegate_roles import find_represented_council
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.ballot_question import check_choice

_DELEGATE_IS_NEEDED: Final = ("short", "none")


class Fallback(NamedTuple):
    """What a delegate reads about the council that she represents, whose tally takes the place of her answer.

    address: that of the question's page in that council. None if the reader cannot open it.
    has_arrived: whether the tally is recorded, and is not waiting on its way here.
    """

    name: str
    tally: TallyStanding
    address: str | None
    has_arrived: bool

    @property
    def is_needed(self) -> bool:
        """Whether the time for answers is over, and too few were given."""
        return self.tally.state in _DELEGATE_IS_NEEDED


class ListView(NamedTuple):
    """The values for list_answer.html.

    parents: the ids of the federations for each of which an answer is signed.
    tally: None if this council sends none, and only a tier above it does.
    decision: the answer that this council has decided on, in words; empty without one.
    own: the reader's latest answer in words; None if she has given none.
    rows: each list that has a part or would get one, with its number of members. Empty in a middle tier.
    advice: the totals, if they are only advice.
    commune, commune_advice: the name of the council that the reader represents, and its totals if they are advice.
    instruction: how to fill in the form of a ranked election.
    """

    parents: list[str]
    tally: TallyStanding | None
    decision: str
    own: str | None
    rows: list[tuple[str, int]]
    advice: TotalsView | None
    fallback: Fallback | None
    commune: str
    commune_advice: TotalsView | None
    instruction: str


def find_answered_route(visit: Visit, ballot: Ballot) -> ListRoute | None:
    """Return the way of the reader's list to a ballot above. None unless a council on that way sends a tally."""
    route = find_list_route(visit.service, visit.council, ballot)
    return route if route is not None and (route.is_tallied or not route.is_direct) else None


def find_delegate_fallback(visit: Visit, ballot: Ballot) -> Fallback | None:
    """Return the tally of the council that the reader represents here, in a ballot of this council or above it.

    None if its log is not here, if no tally counts, or if a decision takes its place.
    """
    member = visit.council.head.members[visit.me]
    child = None if member.seat is None else visit.service.councils.get(member.person)
    route = None if child is None else find_tally_route(visit.service, child, ballot)
    if route is None or (tally := build_tally_standing(visit.service, route)).state == "decided":
        return None
    holdup = find_holdup(visit.service, route)
    has_arrived = tally.state == "recorded" and (holdup is None or holdup.sender is not child)
    below = find_represented_council(visit)
    address = None if below is None else f"{below.path}/question/{format_operation_id(ballot.id)}"
    return Fallback(visit.names.council(member.person), tally, address, has_arrived)


def describe_list_answer(visit: Visit, route: ListRoute, texts: list[ChangeView]) -> dict[str, Any]:
    """Return the values of question.html."""
    service = visit.service
    home = visit.council
    ballot = route.ballot
    names = PeopleNames(service, route.origin)
    question = build_shown_question(names, ballot)
    answer = build_ballot_answer(service, route.origin, ballot, voter=NO_VOTER)
    tally = build_tally_standing(service, route, visit.me) if route.is_tallied else None
    choice = map_answers_to(service, home, ballot.id, service.clock()).get(visit.me)
    if check_choice(question, choice) is not None:
        choice = None
    decision = own_instruction(home, *route.key) if tally is None or tally.state == "decided" else None
    ranking = build_ranking_help(names, ballot)
    fallback = find_delegate_fallback(visit, ballot)
    below = find_represented_council(visit)
    commune_advice = None
    if below is not None and (fallback is None or fallback.is_needed):
        commune_advice = build_totals_view(visit, below.council, ballot)
    view = ListView(
        parents=[format_operation_id(one.id) for one in route.parents],
        tally=tally,
        decision="" if decision is None else describe_instructed_answer(names, question, decision),
        own=None if choice is None else format_choice(question, choice, names.language),
        rows=[] if tally is None or tally.of_seats or decision else _list_rows(names, route, tally),
        advice=build_totals_view(visit, home, ballot) if tally is None else None,
        fallback=fallback,
        commune="" if below is None else visit.names.council(below.council.id),
        commune_advice=commune_advice,
        instruction="" if ranking is None else ranking.instruction,
    )
    if choice is None and commune_advice is not None:
        choice = commune_advice.totals.choice
    form = build_ballot_form(question, visit.me, ballot.id, choice)
    can_agree = can_show_all(texts) and find_missing_part(service, route.origin, ballot.id) != "text"
    notes = [*answer.notes, *describe_counting_choices(names, ballot)]
    return {
        "lists": view,
        "it": answer,
        "asked": form._replace(can_agree=can_agree).with_key_check(check_ballot_keys(service, route.origin, ballot)),
        "notes": [one for one in notes if ranking is None or one not in ranking.details],
        "line": build_answer_line(visit, ballot.id),
        "wishes": list_instruction_rows(visit, route.parents[0], ballot, answer.question),
    }


def _list_rows(names: PeopleNames, route: ListRoute, standing: TallyStanding) -> list[tuple[str, int]]:
    """List a commune's valid lists with their numbers, the most frequent first, without those that came late."""
    recorded = find_recorded_tally(route) if standing.state == "recorded" else None
    if recorded is None:
        counts = Counter(one for part in map_parts(route).values() for one in part.shares)
    else:
        counts = Counter(recorded.parts)
    question = build_shown_question(names, route.ballot)
    choices = ((decode(one, len(one)), number) for one, number in counts.most_common())
    valid = (row for row in choices if check_choice(question, row[0]) is None)
    return [(format_choice(question, choice, names.language), number) for choice, number in valid]
