"""Check every request before the application sees it: its host and its origin have to be those of this web server.

Also add the security headers.
"""

from typing import Any, Final

import msgspec
import trio

from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.formats.i18n.languages import Language, gettext_noop, load_language, parse_accept_language
from folkmoot.web.error_messages import describe_refusal
from folkmoot.web.server.address import HallAddress
from folkmoot.web.server.input_lock import INPUT_LOCK_HASH

CONTENT_SECURITY_POLICY: Final = (
    # Scripts are only loaded from one folder, so nothing that members upload can be one.
    f"default-src 'none'; script-src {{origin}}/static/ {INPUT_LOCK_HASH}; "
    "style-src 'self'; img-src 'self' blob:; connect-src 'self'; "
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
_OPEN_PREFIX: Final = "/rescue/api/"
"""Pages at a council's old address post to these paths. Their routes read no cookie."""
_RECEIVE_SECONDS: Final = 30.0
"""The time in seconds in which the next part of a request has to arrive."""
_MIN_BYTES_PER_SECOND: Final = 200
"""The lowest average speed of a body, after its first minute."""


class RequestGuard:
    """ASGI middleware that protects the web pages from other sites, by checking each request's `Host` and `Origin`.

    It also adds the security headers to the responses.

    address: the address of this web server, which those headers have to match.
    """

    def __init__(self, app: Application, address: HallAddress) -> None:
        self._app = app
        self._address = address
        self._headers = {
            **_SECURITY_HEADERS,
            b"content-security-policy": CONTENT_SECURITY_POLICY.format(origin=address.origin).encode(),
        }
        if address.secure:
            self._headers[b"strict-transport-security"] = b"max-age=31536000"

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request on to the application, unless it is for another host or could be forged by another site.

        A wrong `Host` gets status 421. A request other than GET or HEAD gets 403 unless its `Origin` is this server
        or it belongs to a rescue, and one whose body stalls gets 408. WebSockets are closed.
        Every HTTP response gets the security headers.
        """
        has_responded = False

        async def send_with_headers(message: Any) -> None:
            nonlocal has_responded
            has_responded = True
            if message["type"] == "http.response.start":
                present = {name.lower() for name, _ in message["headers"]}
                added = [(name, value) for name, value in self._headers.items() if name not in present]
                added += [(b"access-control-allow-origin", b"*")] if _is_open_to_other_sites(scope) else []
                message = {**message, "headers": [*message["headers"], *added]}
            await send(message)

        if scope["type"] == "websocket":
            # The pages use no WebSockets, and the checks below do not cover them.
            return await send({"type": "websocket.close"})
        if scope["type"] != "http":
            return await self._app(scope, receive, send)
        if (refusal := self._find_refusal(scope)) is not None:
            return await _send_response(send_with_headers, *refusal)
        with trio.CancelScope() as cancel_scope:
            await self._app(scope, _limit_receive_time(receive, cancel_scope), send_with_headers)
        if cancel_scope.cancelled_caught and not has_responded:
            error = {"rule": "slow", "message": describe_refusal("slow", _get_language(scope))}
            await _send_response(send_with_headers, 408, msgspec.json.encode(error), b"application/json")
        return None

    def _find_refusal(self, scope: Scope) -> tuple[int, bytes] | None:
        hosts = [value for name, value in scope["headers"] if name == b"host"]
        if [host.decode("latin-1").lower() for host in hosts] != [self._address.host]:
            # Otherwise any site could point its domain name at this server and read the responses (DNS rebinding).
            message = gettext_noop("This server has a different address. Open %(address)s")
            return 421, _get_language(scope).gettext(message, address=self._address.origin).encode()
        origins = [value for name, value in scope["headers"] if name == b"origin"]
        is_own = origins == [self._address.origin.encode()]
        if scope["method"] not in _SAFE_METHODS and not is_own and not _is_open_to_other_sites(scope):
            return 403, b"This hall takes only what its own pages send."
        return None


def _is_open_to_other_sites(scope: Scope) -> bool:
    path: str = scope.get("path", "")
    return scope["method"] == "POST" and path.startswith(_OPEN_PREFIX) and path.removeprefix(_OPEN_PREFIX).isalpha()


def _limit_receive_time(receive: Receive, cancel_scope: trio.CancelScope) -> Receive:
    """Return a version of `receive` that cancels `cancel_scope` if the rest of a request does not arrive in time."""
    is_complete = False
    seconds_left = 2 * _RECEIVE_SECONDS

    async def receive_with_timeout() -> Any:
        nonlocal is_complete, seconds_left
        if is_complete:
            return await receive()  # This waits until the browser disconnects, which may take hours.
        began = trio.current_time()
        with trio.move_on_at(began + min(seconds_left, _RECEIVE_SECONDS)) as timeout:
            message = await receive()
        if timeout.cancelled_caught:
            cancel_scope.cancel()
            await trio.lowlevel.checkpoint()
        seconds_left -= trio.current_time() - began
        seconds_left += len(message.get("body", b"")) / _MIN_BYTES_PER_SECOND
        is_complete = not message.get("more_body", False)
        return message

    return receive_with_timeout


def _get_language(scope: Scope) -> Language:
    header = next((value for name, value in scope["headers"] if name == b"accept-language"), b"")
    return load_language(parse_accept_language(header.decode("latin-1")))


async def send_too_busy(scope: Scope, send: Send) -> None:
    """Send status 503 with a request to try again in a minute, to a client that exceeds the limit on connections."""
    message = gettext_noop("Too many people are using the server right now. Try again in a minute.")
    await _send_response(send, 503, _get_language(scope).gettext(message).encode())


async def send_redirect(scope: Scope, send: Send, path: str) -> None:
    """Lead a browser that opens a page to `path`. Scripts get status 503, as if the hall were off."""
    if scope["method"] not in _SAFE_METHODS or not any(
        name == b"accept" and b"text/html" in value for name, value in scope["headers"]
    ):
        return await _send_response(send, 503, b"")
    headers = [(b"location", path.encode()), (b"content-length", b"0")]
    await send({"type": "http.response.start", "status": 303, "headers": headers})
    await send({"type": "http.response.body", "body": b"", "more_body": False})


async def _send_response(
    send: Send, status: int, body: bytes, content_type: bytes = b"text/plain; charset=utf-8"
) -> None:
    headers = [(b"content-type", content_type), (b"content-length", b"%d" % len(body))]
    await send({"type": "http.response.start", "status": status, "headers": headers})
    await send({"type": "http.response.body", "body": body, "more_body": False})
