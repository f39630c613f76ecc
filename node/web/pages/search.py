"""The page for searching everything that was written in the reader's councils."""

from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages.people import PeopleNames
from node.web.rendering import render_page
from node.web.search_index import MAX_RESULTS
from node.web.text_sources import describe_source
from node.web.visits import VisitDependency

_MAX_QUERY_LENGTH = 200


@get("/c/{council:str}/search", sync_to_thread=False)
def show_search(visit: VisitDependency, q: FromQuery[str] = "") -> Response[str]:
    """Show all texts in the reader's councils that contain the words `q`, the newest first."""
    councils = [council for council, _ in visit.hall.list_device_memberships(visit.device)]
    results = visit.hall.search_index.search(visit.service, councils, q[:_MAX_QUERY_LENGTH])
    names = {council.id: PeopleNames(visit.service, council) for council in councils}
    rows = [
        (one, describe_source(visit, one.council, names[one.council.id], (one.id, one.attachment), one.time))
        for one in results
    ]
    return render_page(visit, "search.html", "proposals", rows=rows, q=q, several=len(councils) > 1, most=MAX_RESULTS)


ROUTES = [show_search]
