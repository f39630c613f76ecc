"""The pages of a hosting server itself, as opposed to those of the councils that it hosts.

These are its start page, its legal notice, its health check, and a notice for councils that cannot be opened.
"""

from collections.abc import Awaitable, Callable, Sequence
from typing import Any, cast

from litestar import Litestar, MediaType, Request, Response, get
from litestar.params import FromPath

from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.engine.home.hosted_room import HostNotice
from folkmoot.formats.i18n.languages import load_language, parse_accept_language
from folkmoot.web.app import serve_static_file
from folkmoot.web.hosting.health_page import build_health_route
from folkmoot.web.hosting.legal_notice import build_notice_route
from folkmoot.web.hosting.start_page import build_start_application
from folkmoot.web.rendering import render_host_page
from folkmoot.web.server.address import HallAddress
from folkmoot.web.server.request_guard import RequestGuard

_GONE = 410
_UNAVAILABLE = 503


def build_host_application(
    domain: str,
    notice: HostNotice,
    create_room: Callable[[bytes], Awaitable[str]],
    is_start_secret: Callable[[str], bool],
    find_alarms: Callable[[], Sequence[str]],
    is_paused: Callable[[], bool],
    is_lost: Callable[[str], bool],
) -> Application:
    """Return the ASGI application for a hosting server's own pages, such as its start page and legal notice.

    domain: the server's own name. Under any other name, people get the page for councils that cannot be opened.
    create_room: creates the data folder of a new hosted council, and returns its web address.
    is_start_secret: returns whether a text is the secret part of the link for starting a council.
    find_alarms: returns the server's problems in sentences, the most urgent first.
    is_paused: returns whether all hosted councils are closed for now.
    is_lost: returns whether the council with a host name has lost its data.
    """
    start_app = build_start_application(
        create_room, notice, is_start_secret, [build_health_route(find_alarms), build_notice_route(notice)]
    )
    unavailable_app = cast("Application", _build_unavailable_app(notice, is_paused, is_lost))

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        hosts = [value.decode("latin-1").lower() for name, value in scope.get("headers", ()) if name == b"host"]
        if scope["type"] != "http" or [host.partition(":")[0] for host in hosts] == [domain]:
            return await start_app(scope, receive, send)
        return await RequestGuard(unavailable_app, HallAddress("".join(hosts)))(scope, receive, send)

    return app


def _build_unavailable_app(
    notice: HostNotice, is_paused: Callable[[], bool], is_lost: Callable[[str], bool]
) -> Litestar:
    @get(["/", "/{path:path}"], sync_to_thread=False)
    def show_unavailable_room(request: Request[Any, Any, Any], path: FromPath[str] = "") -> Response[str]:
        """Say that the council at this address cannot be opened, without any details about it."""
        language = load_language(parse_accept_language(request.headers.get("accept-language", "")))
        is_temporary = is_paused()
        lost = is_lost(request.headers.get("host", "").lower().partition(":")[0])
        html = render_host_page(language, notice, "unavailable_council.html", soon=is_temporary, lost=lost)
        return Response(html, status_code=_UNAVAILABLE if is_temporary or lost else _GONE, media_type=MediaType.HTML)

    return Litestar([show_unavailable_room, serve_static_file], openapi_config=None, logging_config=None)
