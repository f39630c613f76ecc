"""Access control for the API: only programs on this computer that can read the token file.

Every request has to pass two checks. The `Host` header must name this computer. Otherwise any web page could point its
own name at 127.0.0.1 and read the answers (DNS rebinding). And the request must carry a token, from a file
that only the node's own user can read: the lasting one, that of this start (`run_files.py`), or that for `/metrics`.
"""

import contextlib
import hmac
import logging
import re
import secrets
from collections.abc import Awaitable, Callable, Iterable, MutableMapping
from functools import partial
from pathlib import Path
from typing import Any

import msgspec

from folkmoot.engine.home.run_files import PROOF_HEADER, RunSecrets
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot_protocol.errors import Refusal

Scope = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Any]]
Send = Callable[[Any], Awaitable[None]]
Application = Callable[[Scope, Receive, Send], Awaitable[None]]
"""An ASGI application. It is defined here, not imported, so that the CLI can read the token and still start fast."""

_LOG = logging.getLogger(__name__)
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


def ensure_metrics_token(path: Path) -> str | None:
    """Do what `ensure_token` does, but log a failure and return None, since monitoring must not keep a node off."""
    try:
        return ensure_token(path)
    except (Refused, OSError) as error:
        _LOG.warning("%s opens nothing until it is repaired and the node is restarted: %s", path.name, error)
        return None


def read_token(path: Path) -> str:
    """Return the secret token that programs have to send to this node's API, from the file `path`.

    Raises `Refused` if other users can read the file too, or if it contains no token.
    """
    if path.is_fifo():  # Reading it would wait forever.
        raise Refused("token", f"{path} is a pipe, but has to be a file. Delete it, and restart the node.")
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
    run_secrets: their token is accepted too, and only the responses to it carry their proof.
    metrics_token: a token that opens only `/metrics`.
    """

    HOSTS = frozenset({"127.0.0.1", "localhost", "[::1]"})

    def __init__(
        self,
        app: Application,
        token: str,
        open_paths: Iterable[str] = (),
        run_secrets: RunSecrets | None = None,
        metrics_token: str | None = None,
    ) -> None:
        self._app = app
        self._token = token
        self._run_secrets = run_secrets
        self._metrics_token = metrics_token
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
            if self._run_secrets is not None and _has_token(scope["headers"], self._run_secrets.token):
                send = partial(_send_with_proof, send, self._run_secrets.proof)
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
        tokens = [self._token]
        if self._run_secrets is not None:
            tokens.append(self._run_secrets.token)
        if self._metrics_token is not None and path == "/metrics":
            tokens.append(self._metrics_token)
        if any(_has_token(headers, token) for token in tokens):
            return None
        return Refusal(
            "token",
            "The request does not carry this node's token: send 'Authorization: Bearer' and the token file's text.",
        )


def _has_token(headers: Iterable[tuple[bytes, bytes]], token: str) -> bool:
    sent = [value for name, value in headers if name == b"authorization"]
    return len(sent) == 1 and sent[0][:7].lower() == b"bearer " and hmac.compare_digest(sent[0][7:], token.encode())


async def _send_with_proof(send: Send, proof: str, message: Any) -> None:
    if message["type"] == "http.response.start":
        headers = [*message.get("headers", ()), (PROOF_HEADER.encode(), proof.encode())]
        message = {**message, "headers": headers}
    await send(message)


async def _send_refusal(send: Send, status: int, refusal: Refusal) -> None:
    body = msgspec.json.encode({"rule": refusal.rule, "message": refusal.message})
    headers = [(b"content-type", b"application/json"), (b"content-length", str(len(body)).encode())]
    if status == 401:
        headers.append((b"www-authenticate", b"Bearer"))
    await send({"type": "http.response.start", "status": status, "headers": headers})
    await send({"type": "http.response.body", "body": body, "more_body": False})
