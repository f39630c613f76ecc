"""The page on which members see what guests can read, and decide whether search engines may list it."""

import msgspec
from litestar import Response, get, post
from litestar.params import JSONBody

from folkmoot.views.schemas import Accepted
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, VisitDependency


class SearchEngineChoice(msgspec.Struct, frozen=True):
    """Whether search engines may list the council's public pages."""

    listed: bool


@get("/c/{council:str}/guests", sync_to_thread=False)
def show_guest_settings(visit: VisitDependency) -> Response[str]:
    """Show what people who are not members can read of a public council."""
    if visit.council.charter.visibility != "public":
        raise AccessDenied
    consent = visit.hall.storage.search_engines.find(visit.council.id)
    return render_page(
        visit,
        "guest_settings.html",
        "us",
        consent=consent,
        giver=None if consent is None else visit.names.person(consent.member),
    )


@post("/c/{council:str}/guests", status_code=200, sync_to_thread=False)
def set_search_engines(visit: VisitDependency, data: JSONBody[SearchEngineChoice]) -> Accepted:
    """Allow or forbid search engines to list the council's public pages."""
    if visit.council.charter.visibility != "public":
        raise AccessDenied
    if data.listed:
        visit.hall.storage.search_engines.give(visit.council.id, visit.me, visit.hall.local.clock())
    else:
        visit.hall.storage.search_engines.withdraw(visit.council.id)
    return Accepted()


ROUTES = [set_search_engines, show_guest_settings]
