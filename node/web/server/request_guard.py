"""Check every request before the application sees it: its host and its origin have to be those of this web server.

Also add the security headers.
"""

from typing import Any, Final

import msgspec
import trio

from node.api.token_auth import Application, Receive, Scope, Send
from node.i18n.languages import Language, gettext_noop, load_language, parse_accept_language
from node.web.error_messages import describe_refusal
from node.web.server.address import HallAddress

CONTENT_SECURITY_POLICY: Final = (
    # Scripts are only loaded from one folder, so nothing that members upload can be one.
    "default-src 'none'; script-src {origin}/static/; style-src 'self'; img-src 'self' blob:; connect-src 'self'; "
    "manifest-src 'self'; worker-src {origin}/worker.js; form-action 'none'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"
)
_SECURITY_HEADERS: Final = {
    b"cross-origin-opener-policy": b"same-origin",
    b"cross-origin-resource-policy": b"same-origin",
    b"referrer-policy": b"no-referrer",
    b"x-content-type-options": b"nosniff",
    b"cache-control": b"no-store",
}
_SAFE_METHODS: Final = ("GET", "HEAD")
_RECEIVE_SECONDS: Final = 30.0
"""The time in seconds in which the next part of a request has to arrive."""


class RequestGuard:
    """ASGI middleware that protects the web pages from other sites, by checking each request's `Host` and `Origin`.

    It also adds the security headers to the responses.

    place: the address of this web server, which those headers have to match.
    """

    def __init__(self, app: Application, place: HallAddress) -> None:
        self._app = app
        self._place = place
        self._headers = {
            **_SECURITY_HEADERS,
            b"content-security-policy": CONTENT_SECURITY_POLICY.format(origin=place.origin).encode(),
        }
        if place.secure:
            self._headers[b"strict-transport-security"] = b"max-age=31536000"

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request on to the application, unless it is for another host or could be forged by another site.

        A wrong `Host` gets status 421. A request other than GET or HEAD gets 403 unless its `Origin` is this server,
        and one whose body stalls gets 408. WebSockets are closed. Every HTTP response gets the security headers.
        """
        begun = False

        async def guarded(message: Any) -> None:
            nonlocal begun
            begun = True
            if message["type"] == "http.response.start":
                given = {name.lower() for name, _ in message["headers"]}
                own = [(name, value) for name, value in self._headers.items() if name not in given]
                message = {**message, "headers": [*message["headers"], *own]}
            await send(message)

        if scope["type"] == "websocket":
            return await send({"type": "websocket.close"})  # there are none, and the checks below do not cover them
        if scope["type"] != "http":
            return await self._app(scope, receive, send)
        if (refused := self._find_refusal(scope)) is not None:
            return await _send_response(guarded, *refused)
        with trio.CancelScope() as reading:
            await self._app(scope, _limit_receive_time(receive, reading), guarded)
        if reading.cancelled_caught and not begun:
            slow = {"rule": "slow", "message": describe_refusal("slow", _get_language(scope))}
            await _send_response(guarded, 408, msgspec.json.encode(slow), b"application/json")
        return None

    def _find_refusal(self, scope: Scope) -> tuple[int, bytes] | None:
        hosts = [value for name, value in scope["headers"] if name == b"host"]
        if [host.decode("latin-1").lower() for host in hosts] != [self._place.host]:
            # Otherwise any page could direct its own domain name to this hall, and read the responses.
            elsewhere = gettext_noop("This hall has a different address. Open %(address)s")
            return 421, _get_language(scope).gettext(elsewhere, address=self._place.origin).encode()
        origins = [value for name, value in scope["headers"] if name == b"origin"]
        if scope["method"] not in _SAFE_METHODS and origins != [self._place.origin.encode()]:
            return 403, b"This hall takes only what its own pages send."
        return None


def _limit_receive_time(receive: Receive, reading: trio.CancelScope) -> Receive:
    """Return a version of `receive` that cancels `reading` if the rest of a request does not arrive in time."""
    whole = False

    async def next_part() -> Any:
        nonlocal whole
        if whole:
            return await receive()  # waits until the browser disconnects, which may take hours
        with trio.move_on_after(_RECEIVE_SECONDS) as waiting:
            message = await receive()
        if waiting.cancelled_caught:
            reading.cancel()
            await trio.lowlevel.checkpoint()
        whole = not message.get("more_body", False)
        return message

    return next_part


def _get_language(scope: Scope) -> Language:
    asked = next((value for name, value in scope["headers"] if name == b"accept-language"), b"")
    return load_language(parse_accept_language(asked.decode("latin-1")))


async def send_too_busy(scope: Scope, send: Send) -> None:
    """Send status 503 with a request to try again in a minute, to a client that exceeds the limit on connections."""
    words = gettext_noop("Too many people are using the hall right now. Try again in a minute.")
    await _send_response(send, 503, _get_language(scope).gettext(words).encode())


async def _send_response(send: Send, status: int, body: bytes, sort: bytes = b"text/plain; charset=utf-8") -> None:
    headers = [(b"content-type", sort), (b"content-length", b"%d" % len(body))]
    await send({"type": "http.response.start", "status": status, "headers": headers})
    await send({"type": "http.response.body", "body": body, "more_body": False})
