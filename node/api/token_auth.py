"""Access control for the API: only programs on this computer that can read the token file.

Every request has to pass two checks. The `Host` header must name this computer. Otherwise any web page could point its
own name at 127.0.0.1 and read the answers (DNS rebinding). And the request must carry the token, which is in a file
that only the node's own user can read.
"""

import contextlib
import hmac
import re
import secrets
from collections.abc import Awaitable, Callable, Iterable, MutableMapping
from pathlib import Path
from typing import Any

import msgspec

from node.errors import Refused
from node.support import private_files
from protocol.errors import Refusal

Scope = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Any]]
Send = Callable[[Any], Awaitable[None]]
Application = Callable[[Scope, Receive, Send], Awaitable[None]]
"""An ASGI application. It is defined here, not imported, so that the CLI can read the token and still start fast."""

_TOKEN_BYTES = 32
_TOKEN = re.compile("[!-~]+")  # Printable ASCII, which is safe in an HTTP header.


class _EmptyTokenFile(Refused):
    """Raised if the API's token file exists but contains no token, for example after a disk failure."""


def ensure_token(path: Path) -> str:
    """Return the API's token from `path`. If there is none, create one there that only the owner can read."""
    with contextlib.suppress(FileNotFoundError, _EmptyTokenFile):
        return read_token(path)
    private_files.write(path, secrets.token_urlsafe(_TOKEN_BYTES).encode() + b"\n")
    return read_token(path)


def read_token(path: Path) -> str:
    """Return the secret token that programs have to send to this node's API, from the file `path`.

    Raises `Refused` if other users can read the file too, or if it contains no token.
    """
    token = private_files.read(path).decode("latin-1").strip()
    if not _TOKEN.fullmatch(token):
        raise _EmptyTokenFile("token", f"{path} contains no token. Restart the node, which creates a new one.")
    return token


def _parse_hostname(host: str) -> str:
    """Return the host name in a `Host` header, without the port."""
    if host.startswith("["):
        return host.partition("]")[0] + "]"
    return host.partition(":")[0]


class TokenGuard:
    """ASGI middleware that passes requests on to `app` only if they carry the API's token.

    open_paths: paths that need no token. The `Host` header is checked for them too.
    """

    HOSTS = frozenset({"127.0.0.1", "localhost", "[::1]"})

    def __init__(self, app: Application, token: str, open_paths: Iterable[str] = ()) -> None:
        self._app = app
        self._token = token.encode()
        self._open = tuple(open_paths)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer an HTTP request with 401 or 403 if its token or `Host` header is wrong. Otherwise call the app."""
        if scope["type"] == "http":
            refusal = self._check(scope["path"], scope["headers"])
            if refusal is not None:
                status = 401 if refusal.rule == "token" else 403
                await _send_refusal(send, status, refusal)
                return
            slot = scope.get("state", {}).get("seat")
            if slot is not None and not self._is_open(scope["path"]):
                slot.mark_as_member()  # Connections with the token have their own, higher limit.
        await self._app(scope, receive, send)

    def _is_open(self, path: str) -> bool:
        return any(path == prefix or path.startswith(prefix + "/") for prefix in self._open)

    def _check(self, path: str, headers: Iterable[tuple[bytes, bytes]]) -> Refusal | None:
        hosts = [value for name, value in headers if name == b"host"]
        if len(hosts) != 1 or _parse_hostname(hosts[0].decode("latin-1").lower()) not in self.HOSTS:
            return Refusal(
                "host", "This API only accepts requests addressed to a local host name: use http://127.0.0.1."
            )
        if self._is_open(path):
            return None
        values = [value for name, value in headers if name == b"authorization"]
        if len(values) == 1 and values[0][:7].lower() == b"bearer " and hmac.compare_digest(values[0][7:], self._token):
            return None
        return Refusal(
            "token",
            "The request does not carry this node's token: send 'Authorization: Bearer' and the token file's text.",
        )


async def _send_refusal(send: Send, status: int, refusal: Refusal) -> None:
    body = msgspec.json.encode({"rule": refusal.rule, "message": refusal.message})
    headers = [(b"content-type", b"application/json"), (b"content-length", str(len(body)).encode())]
    if status == 401:
        headers.append((b"www-authenticate", b"Bearer"))
    await send({"type": "http.response.start", "status": status, "headers": headers})
    await send({"type": "http.response.body", "body": body, "more_body": False})
