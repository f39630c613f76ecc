"""The pages of a hosted council that its server's administrator has closed: the reason, and a download."""

from litestar import Response, get
from litestar.params import FromPath
from litestar.response import Stream

from folkmoot.api.streaming import build_stream
from folkmoot.support.white_space import collapse_spaces
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.saved_pages import SavedPages
from folkmoot.web.visits import AccessDenied, HallDependency, VisitDependency
from folkmoot_protocol.ids import format_operation_id

_GONE = 410


@get(["/", "/{path:path}"], sync_to_thread=False)
def show_closed_council(hall: HallDependency, request: BrowserRequest, path: FromPath[str] = "") -> Response[str]:
    """Show members why their council is closed, in place of every page."""
    memberships = hall.list_device_memberships(hall.find_device(request))
    if not memberships:
        raise AccessDenied
    councils = [(format_operation_id(council.id), collapse_spaces(council.charter.name)) for council, _ in memberships]
    return render_public_page(hall, request, "closed_council.html", _GONE, room=hall.room, councils=councils)


@get("/everything/{council:str}", sync_to_thread=False)
def download_everything(visit: VisitDependency, request: BrowserRequest) -> Stream:
    """Return all pages of a council that the reader can open, and its log, as a ZIP file."""
    request.scope["state"]["download"] = True
    saved = SavedPages(request.scope["state"]["pages"], request.scope, visit)
    name = f"group-{format_operation_id(visit.council.id)[-8:]}" if visit.council.charter.chooses else "council"
    headers = {"content-disposition": f'attachment; filename="{name}.zip"'}
    return build_stream(saved.pack(), media_type="application/zip", headers=headers)


ROUTES = [download_everything, show_closed_council]
