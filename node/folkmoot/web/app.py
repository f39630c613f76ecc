"""The ASGI application that serves the council's web pages: its routes, and how it answers errors."""

import logging
import re
from functools import cache
from importlib import import_module
from itertools import chain
from pkgutil import iter_modules
from typing import Any, Final, cast

from litestar import Litestar, Request, Response, get
from litestar.di import Provide
from litestar.exceptions import HTTPException
from litestar.params import FromPath

from folkmoot.api.http_connection_limits import ConnectionSlot
from folkmoot.api.lazy_routes import LazyRoutes
from folkmoot.api.request_limits import find_exceeded_limit
from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.errors import Refused, StoreFailed
from folkmoot.web import attachments, closed_council, hooks, operations, repeated_operations, stays_on
from folkmoot.web import pages as web_pages
from folkmoot.web.admin import (
    bring_council,
    existing_member,
    first_council,
    join_council,
    pass_page,
    rescue_setup,
    restored_backup,
    start_over,
)
from folkmoot.web.admin import pages as admin_pages
from folkmoot.web.auth import device_pairing, revoked_access, sign_in
from folkmoot.web.auth.local_users import find_sender, is_administrator
from folkmoot.web.components.federation.former_delegate import find_ended_mandate
from folkmoot.web.components.members.waiting_phone import describe_unconfirmed
from folkmoot.web.components.tellers import teller_offers, tellers
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.error_messages import REFUSAL_HEADINGS, build_refusal_response, describe_refusal
from folkmoot.web.outside_pages import note_outside_page
from folkmoot.web.pages import language
from folkmoot.web.pages.guest_pages import find_guest_page
from folkmoot.web.rendering import render_public_page
from folkmoot.web.route_access import guard_route
from folkmoot.web.server.request_guard import RequestGuard, send_redirect, send_too_busy
from folkmoot.web.server.visitor_turns import needs_turn
from folkmoot.web.static_files import find_static_file, get_static_path
from folkmoot.web.visits import AccessDenied, Hall, Visit, get_visit
from folkmoot_protocol.errors import Malformed

_LOG: Final = logging.getLogger("folkmoot.hall")
_MAX_REQUEST_BYTES: Final = 1 << 16
"""The largest request in bytes. Operations and attachments have limits of their own."""
_RULES_BY_STATUS: Final = {404: "unknown-operation", 413: "size"}
"""HTTP status -> the rule that an error response names as its reason."""
_LINK_PREVIEW_BOTS: Final = re.compile(r"bot\b|facebookexternalhit|whatsapp", re.IGNORECASE)
"""User agents of programs that load a page to preview it in a chat.

Signal calls itself WhatsApp, and Apple's Messages uses the names of several such programs.
"""
_RESCUE_PATHS: Final = re.compile(r"/(rescue|static|worker\.js|language|keeper/rescue|keeper/gate)(/|$)")
"""All that a hall serves during a rescue."""
_IMMUTABLE_HEADERS: Final = {"cache-control": "public, max-age=31536000, immutable", "content-encoding": "gzip"}


def build_application(hall: Hall) -> Application:
    """Return the ASGI application for the web pages of a node, protected by a `RequestGuard`."""
    pages = _build_routes(hall.address.secure)
    is_closed = hall.room is not None and bool(hall.room.closed)
    routes = cast("Application", build_closed_litestar_app()) if is_closed else pages

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return await routes(scope, receive, send)
        state = scope.setdefault("state", {})
        state["hall"] = hall
        state["pages"] = pages
        slot: ConnectionSlot | None = state.get("seat")
        if slot is not None and not slot.is_member and hall.is_signed_in(scope):
            slot.mark_as_member()
        note_outside_page(hall, scope)
        if slot is not None and slot.is_surplus:
            return await send_too_busy(scope, send)
        is_rescuing = not is_closed and hall.find_rescue() is not None
        if is_rescuing and not _RESCUE_PATHS.match(scope["path"]):
            is_local = not hall.address.secure and is_administrator(find_sender(scope), hall.local.config.hall_path)
            return await send_redirect(
                scope, send, "/keeper/rescue" if is_local and scope["path"] == "/" else "/rescue"
            )
        if not needs_turn(scope):
            return await serve(scope, receive, send)
        await hall.storage.visitor_turns.serve(serve, scope, receive, send, _identify_visitor(hall, scope))

    async def serve(scope: Scope, receive: Receive, send: Send) -> None:
        turns = hall.storage.reload_turns
        if scope["method"] == "GET":
            return await routes(scope, receive, turns.measure(send))
        turns.give_way()
        await routes(scope, receive, send)
        turns.give_way()

    return RequestGuard(app, hall.address)


def _identify_visitor(hall: Hall, scope: Scope) -> bytes | str:
    """Return a member's personal key, which all her devices share.

    For strangers, return the hall's address, so that those on the internet do not share a queue with its own screen.
    """
    request: BrowserRequest = Request(cast("Any", scope))
    device = hall.find_device(request)
    memberships = hall.list_device_memberships(device)
    if device is None or not memberships:
        return hall.address.origin
    council, me = memberships[0]
    return Visit(hall, request, council, me, device).person


def build_litestar_app(secure: bool) -> Litestar:
    """Return the application of `_build_routes`, with all its routes registered."""
    return _build_routes(secure).complete


@cache
def _build_routes(secure: bool) -> LazyRoutes:
    """Return the Litestar application for phones, or the one for this computer's own browser.

    Litestar needs half a second to build an application. So all web servers of a process share these two, and the state
    of each request has the `Hall` to which it was sent.

    secure: True for phones, which use https. False for this computer's browser, which also gets the admin pages.
    """
    # Each module in pages/ serves one page, or a few that belong together.
    pages = [import_module(f"{web_pages.__name__}.{module.name}") for module in iter_modules(web_pages.__path__)]
    routes = [
        route
        for module in (
            *pages,
            device_pairing,
            operations,
            repeated_operations,
            attachments,
            sign_in,
            stays_on,
            teller_offers,
            tellers,
            revoked_access,
            first_council,  # A hosted council is founded from a phone.
        )
        for route in getattr(module, "ROUTES", ())
    ]
    routes += chain(*hooks.page_routes.values)
    if not secure:
        # These routes are only for this computer's own browser.
        routes += [
            *start_over.ROUTES,
            *join_council.ROUTES,
            *existing_member.ROUTES,
            *bring_council.ROUTES,
            *admin_pages.ROUTES,
            *restored_backup.ROUTES,
            *rescue_setup.ROUTES,
        ]
    return LazyRoutes(_build_litestar_app, [closed_council.download_everything, *routes])


@cache
def build_closed_litestar_app() -> Litestar:
    """Return the Litestar application for a hosted council that the server's administrator has closed.

    Members can only sign in and out, choose a language, read the reason and download the council's data.
    """
    sign_in_routes = [sign_in.create_challenge, sign_in.sign_in, sign_in.sign_out]
    return _build_litestar_app([*closed_council.ROUTES, *sign_in_routes, *language.ROUTES])


def _build_litestar_app(routes: list[Any]) -> Litestar:
    return Litestar(
        [serve_static_file, serve_worker_script, *routes],
        dependencies={
            "hall": Provide(_get_hall, sync_to_thread=False),
            "visit": Provide(_get_visit, sync_to_thread=False),
        },
        middleware=[cast("Any", guard_route)],
        openapi_config=None,
        exception_handlers={
            AccessDenied: _handle_access_denied,
            pass_page.PassNeeded: _handle_missing_pass,
            Refused: _handle_refusal,
            Malformed: _handle_refusal,
            RecursionError: _handle_deep_nesting,
            StoreFailed: _handle_store_failure,
            HTTPException: _handle_http_error,
            Exception: _handle_fault,
        },
        request_max_body_size=_MAX_REQUEST_BYTES,
        logging_config=None,
    )


def _get_hall(request: BrowserRequest) -> Hall:
    return cast("Hall", request.scope["state"]["hall"])


def _get_visit(request: BrowserRequest, council: FromPath[str]) -> Visit:
    # `guard_route` has checked the member, but she may have been removed while the body arrived.
    return get_visit(_get_hall(request), request, council)


def _render_sign_in(request: BrowserRequest, status: int) -> Response[Any]:
    # The script of this page signs in, if it can, and then loads the requested page again.
    hall = _get_hall(request)
    is_signed_in = bool(hall.list_device_memberships(hall.find_device(request)))
    is_empty = not hall.service.councils
    can_restart = not is_signed_in and start_over.can_start_over(hall, request)
    restored = [] if is_signed_in else restored_backup.list_restored_councils(hall, request)
    return render_public_page(
        hall,
        request,
        "sign_in.html",
        status,
        signed=is_signed_in,
        empty=is_empty,
        anew=can_restart,
        stranded=not hall.address.secure and rescue_setup.find_stranded_council(hall) is not None,
        returned=restored,
        ended_mandate=find_ended_mandate(hall, hall.find_device(request), request.url.path, hall.get_language(request)),
        unconfirmed=describe_unconfirmed(hall, hall.find_device(request), hall.get_language(request)),
    )


def _handle_access_denied(request: BrowserRequest, denial: AccessDenied) -> Response[Any]:
    response = _respond_to_stranger(request, denial.rule)
    # With a challenge, a member's browser can sign in at once. Unlike other headers, a page's script can read this one.
    response.headers["server-timing"] = f"challenge;desc={_get_hall(request).sessions.create_challenge()}"
    return response


def _handle_missing_pass(request: BrowserRequest, _: pass_page.PassNeeded) -> Response[Any]:
    return pass_page.send_for_pass(_get_hall(request), request)


def _respond_to_stranger(request: BrowserRequest, rule: str) -> Response[Any]:
    if request.method in ("GET", "HEAD") and (page := find_guest_page(_get_hall(request), request)) is not None:
        return page
    if _LINK_PREVIEW_BOTS.search(request.headers.get("user-agent", "")):
        return _render_sign_in(request, 200)  # Most chat apps show no preview for an error status.
    if _is_page_request(request):
        return _render_sign_in(request, 403)
    return build_refusal_response(403, rule, _get_hall(request).get_language(request))


def _handle_refusal(request: BrowserRequest, error: Refused | Malformed) -> Response[Any]:
    hall = _get_hall(request)
    language = hall.get_language(request)
    if not _is_page_request(request):
        return build_refusal_response(400, error.rule, language, error.message)
    if error.rule not in REFUSAL_HEADINGS:
        # The address is incomplete, or leads to something that is not here.
        return _render_sign_in(request, 404)
    return render_public_page(
        hall,
        request,
        "refusal.html",
        404,
        heading=language.gettext(REFUSAL_HEADINGS[error.rule]),
        reason=describe_refusal(error.rule, language),
        can_start_over=error.rule == "bring" and start_over.can_start_over(hall, request),
    )


def _handle_http_error(request: BrowserRequest, error: HTTPException) -> Response[Any]:
    if _is_page_request(request) and error.status_code == 404:
        return _render_sign_in(request, 404)
    rule = _RULES_BY_STATUS.get(error.status_code, "request")
    language = _get_hall(request).get_language(request)
    return build_refusal_response(error.status_code, rule, language, find_exceeded_limit(request, error))


def _handle_deep_nesting(request: BrowserRequest, error: RecursionError) -> Response[Any]:
    # The node's own code never recurses this deeply, so the request's body is the cause, if it has one.
    if request.method in ("GET", "HEAD"):
        return _handle_fault(request, error)
    return build_refusal_response(400, "nesting", _get_hall(request).get_language(request))


def _handle_fault(request: BrowserRequest, fault: Exception) -> Response[Any]:
    _LOG.error("a page failed", exc_info=fault)
    if _is_page_request(request):
        return render_public_page(_get_hall(request), request, "server_error.html", 500)
    return build_refusal_response(500, "fault", _get_hall(request).get_language(request))


def _handle_store_failure(request: BrowserRequest, error: StoreFailed) -> Response[bytes]:
    hall = _get_hall(request)
    hall.local.service.disk.record_failure(error)
    return build_refusal_response(503, "store", hall.get_language(request))


@get("/static/{version:str}/{name:path}", sync_to_thread=False)
def serve_static_file(version: FromPath[str], name: FromPath[str]) -> Response[bytes]:
    """Serve a script, a style sheet or a picture. Its address contains its version, so a browser loads it only once."""
    file = find_static_file(name.lstrip("/")) if get_static_path().endswith(f"/{version}") else None
    if file is None:
        raise HTTPException(status_code=404, detail="There is no such file.")
    return Response(file.gzipped, media_type=file.media_type, headers=_IMMUTABLE_HEADERS)


@get("/worker.js", sync_to_thread=False)
def serve_worker_script() -> Response[bytes]:
    """Serve the service worker, which shows the latest pages while the web server is offline.

    Its address never changes, since browsers look there for a new version.
    """
    file = find_static_file("worker.js")
    assert file is not None
    return Response(file.gzipped, media_type=file.media_type, headers={"content-encoding": "gzip"})


def _is_page_request(request: BrowserRequest) -> bool:
    """Return whether a browser is opening a page. Otherwise a script sends the request."""
    return "text/html" in request.headers.get("accept", "")
