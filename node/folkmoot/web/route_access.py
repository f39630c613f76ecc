"""Decide whether a request may reach its route, before its body is read. Routes are for members, unless listed here."""

from typing import Any, Final, cast

from litestar import Request

from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.web.admin.pass_page import PassNeeded, needs_pass
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.phone_clocks import report_phone_clock
from folkmoot.web.server.body_memory import MAX_SMALL_BYTES
from folkmoot.web.visits import AccessDenied, Hall, get_visit

OPEN_ROUTES: Final = frozenset(
    {
        # These need nothing, and show nothing of a council.
        "GET /along",
        "POST /challenge",
        "GET /check",
        "GET /check/page",
        "POST /done",
        "GET /host",
        "GET /language",
        "POST /language",
        "GET /left",
        "GET /manifest.webmanifest",
        "GET /moot.css",
        "GET /moot.js",
        "GET /off",
        "GET /open",
        "GET /phone",
        "GET /rescue",
        "POST /rescue/api/challenge",
        "GET /rescue/arrival",
        "GET /static/{version}/{name}",
        "POST /waiting",
        "POST /waiting/proofs",
        "GET /words",
        "GET /worker.js",
        # These need a signature.
        "POST /c/{council}/copy/end",
        "POST /passes",
        "POST /phones",
        "POST /removed",
        "POST /rescue/api/exchange",
        "POST /rescue/api/replaced",
        "POST /session",
        "POST /waiting/claim",
        "POST /who",
        # These need a code or a session. The last one is the notice of a closed council.
        "GET /",
        "POST /called",
        "GET /hello",
        "POST /keys",
        "POST /knock",
        "POST /open",
        "POST /operations",
        "GET /{path}",
        # These have a secret address.
        "GET /calendar/{secret}",
        "GET /feed/{secret}",
        "GET /mail/{secret}",
        "POST /mail/{secret}",
        # This needs a public council.
        "GET /public/{council}",
        # These work only until there is a council.
        "POST /begin",
        "POST /begin/draft",
        # These are for the server's own screen.
        "GET /wall",
        "GET /wall/events",
        # These need a user of the server's computer, and do not exist at the address for phones.
        "POST /begin/asked",
        "POST /begin/bring",
        "POST /begin/enrol",
        "POST /begin/invited",
        "POST /begin/join",
        "POST /begin/pass",
        "POST /begin/relay",
        "POST /begin/taken-back",
        "GET /bring",
        "GET /keeper",
        "POST /keeper/again",
        "POST /keeper/alone",
        "GET /keeper/back",
        "POST /keeper/backup",
        "GET /keeper/backup/{name}",
        "POST /keeper/clock",
        "POST /keeper/dismiss",
        "POST /keeper/gate",
        "POST /keeper/look",
        "POST /keeper/newer",
        "POST /keeper/port",
        "GET /keeper/rescue",
        "POST /keeper/rescue",
        "POST /keeper/rescue/cancel",
        "POST /keeper/rescue/progress",
        "POST /keeper/restore",
        "POST /keeper/stays-on",
    }
)
"""The routes that people reach without being members. Each checks for itself what its comment names."""


def guard_route(app: Application) -> Application:
    """Wrap a route so that it raises `AccessDenied` for outsiders, and reads bodies within the hall's memory."""

    async def read_and_serve(scope: Scope, receive: Receive, send: Send) -> None:
        # A POST waits for its visitor's turn at the end of its body, so read it even if the route has no use for it.
        if scope["method"] == "POST":
            receive = await _read_ahead(scope, receive)
        await app(scope, receive, send)

    async def guarded(scope: Scope, receive: Receive, send: Send) -> None:
        hall: Hall = scope["state"]["hall"]
        request: BrowserRequest = Request(cast("Any", scope))
        if needs_pass(hall, request):
            raise PassNeeded
        is_open = f"{scope['method']} {scope['path_template'] or '/'}" in OPEN_ROUTES
        person = None if is_open else _identify_member(hall, request)
        if "clock" in request.headers:
            report_phone_clock(hall, request, hall.find_device(request))
        size = _find_body_size(request)
        storage = hall.storage
        if size is None:
            await app(scope, receive, send)
        elif person is not None and size > MAX_SMALL_BYTES:
            with storage.large_body_slots.reserve(person):
                await storage.large_bodies.serve(read_and_serve, scope, receive, send, size)
        elif person is not None:
            await storage.member_bodies.serve(read_and_serve, scope, receive, send)
        # Members vote through an open route, where strangers must not crowd them out.
        elif hall.list_device_memberships(hall.find_device(request)):
            await storage.member_bodies.serve(app, scope, receive, send)
        else:
            await storage.stranger_bodies.serve(app, scope, receive, send)

    return guarded


async def _read_ahead(scope: Scope, receive: Receive) -> Receive:
    """Read a body within its route's limit, and return a `receive` that delivers it again."""
    request: BrowserRequest = Request(cast("Any", scope), cast("Any", receive))
    unread = [{"type": "http.request", "body": await request.body(), "more_body": False}]

    async def receive_again() -> Any:
        return unread.pop() if unread else await receive()

    return receive_again


def _identify_member(hall: Hall, request: BrowserRequest) -> bytes:
    """Return the sender's personal key, or raise `AccessDenied`. If the path names no council, any here will do."""
    if "council" in request.path_params:
        return get_visit(hall, request, request.path_params["council"]).person
    memberships = hall.list_device_memberships(hall.find_device(request))
    if not memberships:
        raise AccessDenied
    council, me = memberships[0]
    return council.head.members[me].person


def _find_body_size(request: BrowserRequest) -> int | None:
    """Return the most bytes that the route will read. None if it holds no body in memory."""
    if request.method in ("GET", "HEAD"):
        return None
    limit = request.route_handler.resolve_request_max_body_size()
    if limit is None:  # Such a route writes the body to disk as it arrives.
        return None
    announced = request.content_length
    if announced is None or "transfer-encoding" in request.headers:
        return limit
    return announced if announced <= limit else 0  # Litestar refuses a longer one unread.
