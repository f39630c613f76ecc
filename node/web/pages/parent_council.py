"""The page of a parent council: who represents us there, and what it discusses, asks and decides."""

from typing import Final

from litestar import Response, get, post
from litestar.params import FromPath

from node.api.messages import parent_council as words
from node.api.queries.asked import fetch_asked_lines
from node.api.queries.councils import count_voters
from node.api.queries.mandates import MANDATE_WARNING_MS, is_delegate_key_lost, list_delegates, list_substitutes
from node.api.queries.motion_drafts import build_motion_plan
from node.api.queries.seat_status import list_seat_standings
from node.api.queries.seats import build_seats, find_seat
from node.api.schemas import AgreeingAnswer
from node.api.schemas.mandates import MandateAnswer, StandAnswer
from node.parsing.durations import DEFAULT_TERM_SECONDS
from node.web.components.parent_council import describe_missing_vote, describe_parent_decisions, get_mandate
from node.web.components.parent_membership import encode_delegates
from node.web.components.tellers import describe_parent_silence
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.council.council import Council
from protocol.council.operations.seats import Recall
from protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id
from protocol.light_client.mandate import MAX_DELEGATES

_MAX_LATEST: Final = 5
_MAX_DEBATED: Final = 20
_ENDLESS_MANDATE_MS: Final = 32_503_680_000_000
"""The year 3000, in ms. A delegate whose term ends later than this represents us until we choose someone else."""


@get("/c/{council:str}/above/{parent:str}")
async def show_parent_council(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show a parent council: our delegates, the questions to us, and the outcome of our answers."""
    mandate = get_mandate(visit, parent)
    reader, parent_council = get_reader(visit), visit.service.councils.get(parse_operation_id(parent))
    standings = [
        standing
        for standing in list_seat_standings(visit.service, visit.council)
        if standing.parent == parent and standing.council == mandate.council
    ]
    running = [standing for standing in standings if standing.ballot.state == "open" and standing.ballot.void is None]
    me = format_did_key(visit.person)
    councils = {parent, *map(format_operation_id, parent_council.head.parents if parent_council else ())}
    asked = {standing.ballot.ballot for standing in standings}
    lines = (
        []
        if visit.is_for_download
        else await fetch_asked_lines(visit.service, visit.hall.local.ask_teller, visit.council)
    )
    return render_page(
        visit,
        "parent_council.html",
        "us",
        mandate=mandate,
        quiet=describe_parent_silence(visit, parse_operation_id(parent), reader.language),
        heading=words.describe_delegate(mandate, me, reader),
        mine=mandate.state == "running" and bool(mandate.delegates) and mandate.delegates[0].person == me,
        lost=mandate.state == "running" and is_delegate_key_lost(visit.council, parse_operation_id(parent)),
        soon=mandate.until is not None and mandate.until - MANDATE_WARNING_MS <= reader.now,
        enters=parent_council is not None and visit.hall.find_membership(parent_council, visit.device) is not None,
        ends=mandate.until
        if mandate.state == "running" and (mandate.until or _ENDLESS_MANDATE_MS) < _ENDLESS_MANDATE_MS
        else None,
        rests=me in mandate.resting,
        others=encode_delegates(
            [
                substitute
                for substitute in list_substitutes(visit.council, parse_operation_id(parent))
                if format_did_key(substitute.person) not in mandate.resting
            ]
        ),
        beside=encode_delegates(list_delegates(visit.council, parse_operation_id(parent)))
        if _can_step_in(visit, parent_council, mandate)
        else None,
        person=me,
        term=mandate.limits["term"] if mandate.limits else DEFAULT_TERM_SECONDS,
        needed=visit.council.charter.thresholds["adoption"].needed(count_voters(visit.council)),
        debated=[one for one in lines if one.open and one.council in councils and one.id not in asked][:_MAX_DEBATED],
        asks=[(standing, _describe_standing(visit, standing)) for standing in running],
        before=[(standing, _describe_standing(visit, standing)) for standing in standings if standing not in running][
            :_MAX_LATEST
        ],
        decided=[] if parent_council is None else describe_parent_decisions(visit, parent_council)[:_MAX_LATEST],
        standing=describe_missing_vote(visit, parent_council, mandate.parent_name),
        tree=[] if parent_council is None else build_seats(visit.service, parent_council).seats,
    )


def _can_step_in(visit: Visit, parent: Council | None, mandate: MandateAnswer) -> bool:
    """Return whether the reader can be added as a substitute for our delegate without any other change.

    Adding someone starts a new term for the delegate, so this is not possible if our rules limit the number of terms.

    parent: the parent council, None if its log is not on this node.
    """
    member = visit.council.head.members[visit.me]
    return (
        mandate.state == "running"
        and not mandate.void
        and mandate.limits is None
        and 0 < len(mandate.delegates) < MAX_DELEGATES
        and member.seat is None
        and all(delegate.person != format_did_key(member.person) for delegate in mandate.delegates)
        and parent is not None
        and find_seat(parent, visit.council.id) is not None
    )


def _describe_standing(visit: Visit, standing: StandAnswer) -> str:
    parent = visit.service.councils[parse_operation_id(standing.parent)]
    ballot = parent.box.ballots[parse_operation_id(standing.ballot.ballot)]
    is_voting = standing.ballot.state == "open" and not ballot.endorsing
    return words.describe_seat_vote(
        standing.seat, get_reader(visit).language, runs=is_voting, unseen=ballot.body.hidden
    )


@post("/c/{council:str}/recall/{parent:str}/{person:str}", status_code=200, sync_to_thread=False)
def draft_recall(visit: VisitDependency, parent: FromPath[str], person: FromPath[str]) -> AgreeingAnswer:
    """Return what a member has to sign in order to recall the delegate with this `did:key` from a parent council."""
    return build_motion_plan(visit.council, Recall(parse_operation_id(parent), parse_did_key(person)), visit.me)


ROUTES = [show_parent_council, draft_recall]
