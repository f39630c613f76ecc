"""The page on which a computer's user lets it take a council back from the members' phones."""

from typing import Any

from litestar import Response, get, post
from litestar.response import Redirect

from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.first_council import has_join_request
from folkmoot.web.admin.setup_access import claim_node, get_administrator
from folkmoot.web.components.qr_codes import render_qr_code
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.log_copies import is_copied
from folkmoot.web.open_rescue import RESCUE_MS
from folkmoot.web.rendering import render_public_page
from folkmoot.web.visits import AccessDenied, Hall, HallDependency
from folkmoot_protocol.council.council import Council


def find_stranded_council(hall: Hall) -> Council | None:
    """Return this node's only council if that has never listed the node, as after `moot restore` with a log."""
    councils = list(hall.service.councils.values())
    if len(councils) != 1 or hall.local.service.list_councils_to_fetch() or not is_copied(councils[0]):
        return None
    return None if any(hall.service.node in link.nodes() for link in councils[0].branch.links) else councils[0]


@get("/keeper/rescue", sync_to_thread=False)
def show_rescue_setup(hall: HallDependency, request: BrowserRequest) -> Response[Any] | Redirect:
    """Offer to begin a rescue, or show the link for the first phone, or how far the members are."""
    get_administrator(hall, request)
    state = hall.find_rescue()
    if state is None and hall.service.councils and find_stranded_council(hall) is None:
        return Redirect("/keeper")
    link = (
        ""
        if state is None or (state.is_started and state.origin)
        else f"{hall.public_address.origin}/rescue#first={state.secret}"
    )
    return render_public_page(
        hall,
        request,
        "rescue_setup.html",
        state=state,
        ends=0 if state is None else state.began + RESCUE_MS,
        link=link,
        progress=_name_progress(hall),
        picture=link and render_qr_code(link, "m"),
        has_address=hall.public_address.secure,
    )


@post("/keeper/rescue/progress", status_code=200, sync_to_thread=False)
def get_rescue_progress(hall: HallDependency, request: BrowserRequest) -> dict[str, str]:
    """Return a text that changes whenever the page would."""
    get_administrator(hall, request)
    return {"progress": _name_progress(hall)}


def _name_progress(hall: Hall) -> str:
    state = hall.find_rescue()
    return (
        ""
        if state is None
        else f"{state.is_started} {state.origin} {len(state.signatures)} {hall.public_address.origin}"
    )


@post("/keeper/rescue", status_code=200)
async def begin_rescue(hall: HallDependency, request: BrowserRequest) -> Accepted:
    """Begin a rescue, unless one has begun. If this computer has the council's log, that is the first copy."""
    user = get_administrator(hall, request)
    rescue = hall.storage.rescue
    now = hall.local.clock()
    async with hall.storage.first_council_lock, rescue.lock:
        stranded = find_stranded_council(hall)
        if hall.storage.is_restoring or has_join_request(hall) or (hall.service.councils and stranded is None):
            raise AccessDenied
        claim_node(hall, user)
        is_new = hall.find_rescue() is None
        if is_new and stranded is None:
            rescue.begin(now)
        elif is_new and stranded is not None:
            await rescue.begin_with_log(
                now, stranded, hall.local.service.list_envelopes(stranded.id), hall.local.service.teller
            )
    return Accepted()


@post("/keeper/rescue/cancel", status_code=200)
async def cancel_rescue(hall: HallDependency, request: BrowserRequest) -> Accepted:
    """Delete an unfinished rescue. The phones keep their copies."""
    get_administrator(hall, request)
    async with hall.storage.rescue.lock:
        state = hall.find_rescue()
        if state is not None and not state.is_decided:
            hall.storage.rescue.delete()
    return Accepted()


ROUTES = [show_rescue_setup, get_rescue_progress, begin_rescue, cancel_rescue]
