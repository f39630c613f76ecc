"""The start page of a server that hosts councils, on which a group starts one.

Only people with the link see the form. The names that they type are part of the next address, behind a "#", so browsers
do not send them to the server here.
"""

import logging
from collections.abc import Awaitable, Callable, Sequence
from typing import Annotated, Any, Final, cast

import msgspec
from litestar import Litestar, MediaType, Request, Response, get, post
from litestar.exceptions import HTTPException
from litestar.params import FromPath, RawBody

from folkmoot.api.request_limits import find_exceeded_limit
from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.engine.home.hosted_room import HostNotice
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language, load_language, parse_accept_language
from folkmoot.web.app import serve_static_file
from folkmoot.web.error_messages import build_refusal_response
from folkmoot.web.hosting.start_limit import StartLimit
from folkmoot.web.rendering import render_host_page
from folkmoot.web.server.address import HallAddress
from folkmoot.web.server.request_guard import RequestGuard
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed

_LOG: Final = logging.getLogger("folkmoot.host")
_MAX_REQUEST_BYTES: Final = 1024


class RescueStart(msgspec.Struct, frozen=True):
    """A phone's request for a place for the council with this id, with the secret of the start link."""

    secret: str
    council: Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]


class NewRoom(msgspec.Struct, frozen=True):
    """The response to the form that starts a council on a hosting server.

    address: the web address that the server has set up for the council. The browser goes there to found it.
    """

    address: str


def build_start_application(
    create_room: Callable[[bytes], Awaitable[str]],
    notice: HostNotice,
    is_start_secret: Callable[[str], bool],
    routes: Sequence[Any] = (),
) -> Application:
    """Return the ASGI application with a hosting server's start page, on which groups start new councils.

    It serves the server's own domain, as opposed to the addresses of the hosted councils.

    create_room: creates the data folder of a new hosted council and returns its web address, or raises `Refused` with
        the rule "host-full", "host-closed" or "host-refused". It takes the id of a council that phones will bring, or
        no bytes.
    is_start_secret: whether a text is the secret part of the current link for starting a council.
    routes: other pages of the server.
    """
    limit = StartLimit()

    @get("/", sync_to_thread=False)
    def show_host(request: Request[Any, Any, Any]) -> Response[str]:
        """Say who runs this server, and that groups need a link from them to start a council."""
        return _render(request, notice, invited=False)

    @get("/start/{secret:str}", sync_to_thread=False)
    def show_form(request: Request[Any, Any, Any], secret: FromPath[str]) -> Response[str]:
        """Show the form with which a group starts a council."""
        return _render(request, notice, invited=is_start_secret(secret))

    @post("/start/{secret:str}", status_code=200)
    async def open_room(request: Request[Any, Any, Any], secret: FromPath[str]) -> NewRoom:
        """Create the data folder of a new hosted council, and return its web address."""
        return NewRoom(await start(request, secret, b""))

    @post("/rescue/api/start", status_code=200, request_max_body_size=_MAX_REQUEST_BYTES)
    async def open_room_for_rescue(request: Request[Any, Any, Any], body: RawBody) -> Response[bytes]:
        """Create the data folder for a council that phones bring from another server. The reply is CBOR."""
        try:
            data = msgspec.convert(decode(body, _MAX_REQUEST_BYTES), RescueStart, builtin_types=(bytes,))
            reply = {"address": await start(request, data.secret, data.council)}
        except (Malformed, msgspec.ValidationError):
            reply = {"refused": "request"}
        except Refused as refusal:
            reply = {"refused": refusal.rule}
        return Response(encode(reply), media_type="application/cbor")

    async def start(request: Request[Any, Any, Any], secret: str, rescued: bytes) -> str:
        if not is_start_secret(secret):
            raise Refused("host-link", "This link has been replaced.")
        limit.count_start("" if request.client is None else request.client.host)
        return await create_room(rescued)

    app = Litestar(
        [show_host, show_form, open_room, open_room_for_rescue, serve_static_file, *routes],
        openapi_config=None,
        exception_handlers={Refused: _handle_refusal, HTTPException: _handle_http_error, Exception: _handle_fault},
        logging_config=None,
    )

    async def guarded_app(scope: Scope, receive: Receive, send: Send) -> None:
        # Any `Host` header is accepted, since a page that poses as this address could gain nothing.
        hosts = [value for name, value in scope.get("headers", ()) if name == b"host"]
        address = HallAddress(b"".join(hosts).decode("latin-1").lower())
        await RequestGuard(cast("Application", app), address)(scope, receive, send)

    return guarded_app


def _get_language(request: Request[Any, Any, Any]) -> Language:
    return load_language(parse_accept_language(request.headers.get("accept-language", "")))


def _render(request: Request[Any, Any, Any], notice: HostNotice, *, invited: bool) -> Response[str]:
    html = render_host_page(_get_language(request), notice, "start_page.html", invited=invited)
    return Response(html, media_type=MediaType.HTML)


def _handle_refusal(request: Request[Any, Any, Any], error: Refused) -> Response[Any]:
    return build_refusal_response(400, error.rule, _get_language(request))


def _handle_http_error(request: Request[Any, Any, Any], error: HTTPException) -> Response[Any]:
    return build_refusal_response(
        error.status_code, "request", _get_language(request), find_exceeded_limit(request, error)
    )


def _handle_fault(request: Request[Any, Any, Any], fault: Exception) -> Response[Any]:
    _LOG.error("the start page failed", exc_info=fault)
    return build_refusal_response(500, "fault", _get_language(request))
