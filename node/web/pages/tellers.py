"""The page about the computers that count votes (tellers): their state, and a button that adds this computer."""

from litestar import Response, get

from node.api.messages.motion_details import preview_assent_count
from node.api.queries.ballots import find_ballot_title
from node.api.queries.councils import count_voters
from node.api.queries.group_moves import has_lost_its_server
from node.api.queries.teller_alarm import describe_council_alarm, list_alarming_ballots
from node.api.queries.teller_replacements import find_reappointment
from node.web.components.teller_offers import list_shown_offers
from node.web.components.tellers import (
    build_teller_change,
    can_become_teller,
    find_silence_start,
    find_teller_motion,
    list_teller_status,
)
from node.web.rendering import get_reader, render_page
from node.web.visits import VisitDependency
from protocol.council.council import Council
from protocol.ids import format_operation_id


@get("/c/{council:str}/computers", sync_to_thread=False)
def show_tellers(visit: VisitDependency) -> Response[str]:
    """Show which computers count votes.

    If this one does not, a button asks the other members to make it a teller.
    """
    local, council = visit.hall.local, visit.council
    is_eligible, since = can_become_teller(local, council), find_silence_start(local, council)
    tellers = list_teller_status(local, council, visit.names)
    return render_page(
        visit,
        "tellers.html",
        "us",
        counts=tellers,
        ours=next((teller for teller in tellers if teller.here), None),
        may=is_eligible,
        own_change=build_teller_change(local, council).data() if is_eligible else None,
        since=since,
        has_moved=has_lost_its_server(local.service, council),
        needed=_count_needed_signatures(council)
        if since
        else preview_assent_count(council, build_teller_change(local, council)).needed
        if is_eligible
        else 0,
        of=len(council.head.members) if since else count_voters(council),
        replacements=list_shown_offers(visit),
        can_reappoint=find_reappointment(local, council) is not None,
        alarm=describe_council_alarm(council, get_reader(visit).language),
        alarming=[
            (format_operation_id(ballot.id), find_ballot_title(visit.service, council, ballot))
            for ballot in list_alarming_ballots(council)
        ],
        has_parents=bool(council.head.parents),
        asked=find_teller_motion(visit),
        person=council.head.members[visit.me].seat is None,
        alone=len(council.head.members) == 1,
    )


def _count_needed_signatures(council: Council) -> int:
    """Return how many members have to sign if the old tellers are replaced without waiting for them: two thirds."""
    return -(-2 * len(council.head.members) // 3)


ROUTES = [show_tellers]
