"""The page that says whether a federation can still decide. Delegates suspend, restore and remove seats there."""

from collections.abc import Iterator
from typing import NamedTuple

from litestar import Response, get
from litestar.params import FromPath
from litestar.response import Redirect

from folkmoot.formats.parsing.answer_days import ANSWER_DAYS, suggest_answer_days
from folkmoot.views.messages.federation.majorities import count_majorities, list_voting_communes
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.federation_margin import FederationMargin, SeatDecision, assess_federation
from folkmoot.views.queries.federation.federation_verdict import judge_federation, list_own_tiers
from folkmoot.views.queries.federation.federation_warnings import describe_obstacle, describe_shortage, list_risks
from folkmoot.views.queries.federation.quiet_seats import map_last_answers
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tier_count import count_tiers
from folkmoot.views.queries.tellers.teller_silence import check_tellers
from folkmoot.web.components.federation.federation_overview import describe_counting
from folkmoot.web.components.federation.seat_proposals import SeatProposal, plan_seat_proposal
from folkmoot.web.delegate_roles import list_parent_visits
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import CharterChange, Remove
from folkmoot_protocol.council.operations.seats import Suspend
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS


class _Seat(NamedTuple):
    """A member council.

    answered: when the latest question that it answered was asked, in ms.
    proposals: `suspend`, `restore` or `remove` -> the next step, for those that the reader can get decided.
    """

    id: bytes
    name: str
    has_vote: bool
    answered: int | None
    proposals: dict[str, SeatProposal]


@get("/c/{council:str}/federation/{parent:str}/margin", sync_to_thread=False)
def show_federation_margin(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show the margin of a parent, or of this council. A delegate is led into the parent, where she can sign."""
    id = parse_operation_id(parent)
    council = visit.service.councils.get(id)
    page = f"federation/{format_operation_id(id)}"
    is_inside = council is visit.council
    if council is None or not council.head.seats or not (is_inside or find_seat(council, visit.council.id)):
        return Redirect(f"{visit.path}/{page}")
    if above := next((one for one in list_parent_visits(visit) if one.council is council), None):
        return Redirect(f"{above.path}/{page}/margin")
    names = PeopleNames(visit.service, council)
    margin = assess_federation(visit.service, council, visit.me)
    me = visit.council.head.members[visit.me]
    can_propose = is_inside and me.has_vote and (me.seat is None or me.seat.speaks(visit.service.clock()))
    local = visit.hall.local
    homes = [one for one, _ in visit.hall.list_person_memberships(visit.person)]
    verdict = margin and judge_federation(local, margin, list_own_tiers(local, [visit.council, *homes]))
    return render_page(
        visit,
        "federation_margin.html",
        "us",
        parent=format_operation_id(id),
        name=names.council(id),
        is_inside=is_inside,
        can_propose=can_propose,
        margin=margin,
        verdict=verdict,
        obstacle=verdict and describe_obstacle(names, verdict),
        is_checking=bool(check_tellers(local, council)),
        shortage=margin and describe_shortage(names, margin),
        risks=list(list_risks(local, names, margin)) if margin else [],
        counting=describe_counting(visit, council),
        seats=sorted(_list_seats(visit, council, margin, can_propose=can_propose), key=lambda one: one.name.casefold()),
        endorsement=council.charter.endorsement,
        majorities=count_majorities(council.charter, list_voting_communes(council, names), names.language),
        suggested_days=suggest_answer_days(count_tiers(visit.service, council)),
        times=list(_list_answer_times(visit, margin)) if can_propose else [],
    )


def _list_seats(
    visit: Visit, parent: Council, margin: FederationMargin | None, *, can_propose: bool
) -> Iterator[_Seat]:
    names = PeopleNames(visit.service, parent)
    answers = map_last_answers(parent)
    check = parent.charter.check
    for seat, link in parent.head.seats.items():
        has_vote = parent.head.members[Membership(seat)].has_vote
        effects = dict[str, SeatDecision]()
        if can_propose and seat != visit.me and (check is None or check.id != link.council):
            effects = {"suspend" if has_vote else "restore": Suspend(seat, has_vote), "remove": Remove(seat)}
        proposals = {kind: plan for kind, one in effects.items() if (plan := plan_seat_proposal(visit, margin, one))}
        answered = min(answers[seat], visit.service.clock()) if seat in answers else None
        yield _Seat(seat, names.council(link.council), has_vote, answered, proposals)


def _list_answer_times(visit: Visit, margin: FederationMargin | None) -> Iterator[tuple[int, SeatProposal]]:
    """Yield the other numbers of days for endorsements that the reader can propose."""
    charter = visit.council.charter
    data = visit.council.charter.data()
    for days in ANSWER_DAYS:
        if charter.endorsement is not None and charter.endorsement.notice != days * DAY_SECONDS:
            changed = {**data, "endorsement": {**data["endorsement"], "notice": days * DAY_SECONDS}}
            if proposal := plan_seat_proposal(visit, margin, CharterChange(changed, charter.digest())):
                yield days, proposal


ROUTES = [show_federation_margin]
