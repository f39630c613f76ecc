"""The page for searching everything that was written in the reader's councils."""

from collections.abc import Iterator

from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages.people import PeopleNames
from node.api.queries.councils import list_join_requests
from node.api.queries.federation.seats import list_applications
from node.councils.visitor_view import CouncilSource
from node.web.rendering import render_page
from node.web.search_index import MAX_RESULTS, find_excerpt
from node.web.search_text import parse_query
from node.web.text_sources import describe_source
from node.web.visits import VisitDependency
from protocol.council.council import Council
from protocol.ids import format_operation_id

_MAX_QUERY_LENGTH = 200


@get("/c/{council:str}/search", sync_to_thread=False)
def show_search(visit: VisitDependency, q: FromQuery[str] = "") -> Response[str]:
    """Show all people and texts in the reader's councils that contain the words `q`, the newest first."""
    councils = [council for council, _ in visit.hall.list_device_memberships(visit.device)]
    results = visit.hall.search_index.search(visit.service, councils, q[:_MAX_QUERY_LENGTH])
    names = {council.id: PeopleNames(visit.service, council) for council in councils}
    rows = [
        (one, describe_source(visit, one.council, names[one.council.id], (one.id, one.attachment), one.time))
        for one in results
    ]
    terms = parse_query(q[:_MAX_QUERY_LENGTH])
    people = [
        (name, f"/c/{format_operation_id(council.id)}/{page}", excerpt if letter else None, council)
        for council in (councils if terms else ())
        for name, page, letter in _list_people(visit.service, council, names[council.id])
        if (excerpt := find_excerpt(f"{name}: {letter}" if letter else name, terms))
    ][:MAX_RESULTS]
    return render_page(
        visit, "search.html", "proposals", matches=people, rows=rows, q=q, several=len(councils) > 1, most=MAX_RESULTS
    )


def _list_people(service: CouncilSource, council: Council, names: PeopleNames) -> Iterator[tuple[str, str, str | None]]:
    """Yield the name, the page and the letter of each member, and of each person and council that asks to join."""
    for id, member in council.head.members.items():
        yield names.person(id).name, "us" if member.seat else f"us/{format_operation_id(id)}", None
    for request in list_join_requests(service, council):
        yield request.name, f"m/{request.request}", request.letter
    for application in list_applications(service, council, names):
        if application.belongs:
            yield application.name, "communes", application.letter


ROUTES = [show_search]
