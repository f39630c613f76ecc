"""The button "I have read this"."""

from litestar import Response, post
from litestar.params import FromPath

from folkmoot.views.queries.discussion.text_changes import Basis
from folkmoot.views.schemas import Accepted
from folkmoot.web.components.discussion.change import remember_version
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import parse_operation_id


@post("/c/{council:str}/read/{version:str}", status_code=200, sync_to_thread=False)
def mark_text_read(visit: VisitDependency, version: FromPath[str]) -> Response[Accepted]:
    """Have this browser compare later versions with this one."""
    remember_version(visit, Basis(parse_operation_id(version), "read"))
    return Response(Accepted(), cookies=[visit.hall.cookies.build_seen_texts_cookie(visit.seen_texts)])


ROUTES = [mark_text_read]
