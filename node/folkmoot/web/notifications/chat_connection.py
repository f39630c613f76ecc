"""Open connections to the chat servers that members name.

Anyone in a council can connect a chat, and the request then comes from the web server. So it may only go to a
public address, by https on the usual port, and never to a service of this computer or of its network. The administrator
can list exceptions in the setting `chat_servers`.
"""

import http.client
import json
import re
import socket
from collections.abc import Collection, Mapping
from contextlib import closing, suppress
from typing import Any, Final, NamedTuple
from urllib.parse import urlsplit

import trio

from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.support.peer_addresses import is_public_ip
from folkmoot.support.tls import create_verifying_context

_STEP_TIMEOUT: Final = 20.0
"""How long each step of a connection may take, in seconds."""
_TOTAL_TIMEOUT: Final = 60.0
_MAX_RESPONSE_BYTES: Final = 1 << 20
_HTTPS_PORT: Final = 443
_HOST: Final = re.compile(r"[\w.-]+|[0-9a-f:.]+", re.ASCII)
_HEADERS: Final = {"Content-Type": "application/json", "Accept": "application/json", "User-Agent": "folkmoot"}
"""The headers of every request. Cloudflare, which many chat servers use, blocks requests without a `User-Agent`."""


class ChatResponse(NamedTuple):
    """The response of a chat server: its HTTP status, its headers in lower case, and its body."""

    status: int
    headers: Mapping[str, str]
    body: bytes

    def read_json(self) -> dict[str, Any]:
        """Return the JSON object in the body. Empty if it is anything else."""
        try:
            value = json.loads(self.body)
        except (ValueError, RecursionError):
            return {}
        return value if isinstance(value, dict) else {}


class ChatRequest(NamedTuple):
    """A request to a chat server.

    origin: `https://HOST`.
    path: with the query.
    body: sent as JSON.
    secret: the token or password in the request. An error that quotes it would reach logs and pages, so it is hidden.
    """

    method: str
    origin: str
    path: str
    body: Mapping[str, Any]
    headers: Mapping[str, str] = {}
    secret: str = ""


class DeliveryUnconfirmed(Exception):
    """Raised if a request was sent but not answered, so that the message may have arrived."""


def parse_origin(address: str, allowed: Collection[str]) -> str:
    """Return the origin of a chat server's address, such as `https://chat.example`.

    Raise `Refused` unless it is an https address on the usual port, or the setting `chat_servers` lists it.

    allowed: that setting.
    """
    try:
        parts = urlsplit(encode_host(address))
        host = parts.hostname or ""
        port = parts.port
        host.encode("idna")  # This refuses labels that are empty or too long.
    except ValueError:  # includes UnicodeError
        host = ""
        port = None
        parts = urlsplit("")
    if not _HOST.fullmatch(host):
        host = ""
    elif ":" in host:
        host = f"[{host}]"
    origin = f"{parts.scheme}://{host}" + ("" if port is None else f":{port}")
    if host and parts.username is None and origin in allowed:
        return origin
    if parts.scheme != "https" or not host or parts.username is not None or port not in (None, _HTTPS_PORT):
        raise Refused("chat-address", "This is not the https address of a chat server.")
    return f"https://{host}"


class _PublicConnection(http.client.HTTPSConnection):
    """An https connection that skips private and local IP addresses when it resolves the host name."""

    def connect(self) -> None:
        context = create_verifying_context()
        last_error = OSError("this address is not public")
        for *_, target in socket.getaddrinfo(self.host, self.port, type=socket.SOCK_STREAM):
            ip = str(target[0])
            if not is_public_ip(ip):
                continue
            try:
                sock = socket.create_connection((ip, self.port), self.timeout)
            except OSError as error:
                last_error = error
                continue
            if sock.getpeername()[0] == sock.getsockname()[0]:  # The address is one of this computer's own.
                sock.close()
                continue
            self.sock = context.wrap_socket(sock, server_hostname=self.host)
            return
        raise last_error


class ChatConnector:
    """Sends HTTP requests to chat servers, by default only with https and to public IP addresses.

    listed: the origins that are exempt from this restriction (the setting `chat_servers`).
    """

    def __init__(self, listed: Collection[str]) -> None:
        self.listed: Final = frozenset(listed)

    async def send(self, request: ChatRequest) -> ChatResponse:
        """Send an HTTP request to the chat server at `request.origin`, and return its response.

        Raise `OSError` if the server cannot be reached, and `DeliveryUnconfirmed` if it does not answer.
        """
        connection = self._open(request.origin)
        response: ChatResponse | None = None
        with trio.move_on_after(_TOTAL_TIMEOUT):
            response = await trio.to_thread.run_sync(_send_request, connection, request, abandon_on_cancel=True)
        if response is None:
            with suppress(OSError, AttributeError):
                connection.sock.shutdown(socket.SHUT_RDWR)  # This ends the blocked thread.
            raise DeliveryUnconfirmed
        return response

    def _open(self, origin: str) -> http.client.HTTPConnection:
        parts = urlsplit(origin)
        if origin not in self.listed:
            return _PublicConnection(parts.hostname or "", _HTTPS_PORT, timeout=_STEP_TIMEOUT)
        if parts.scheme == "https":
            return http.client.HTTPSConnection(parts.netloc, timeout=_STEP_TIMEOUT, context=create_verifying_context())
        return http.client.HTTPConnection(parts.netloc, timeout=_STEP_TIMEOUT)


def _send_request(connection: http.client.HTTPConnection, request: ChatRequest) -> ChatResponse:
    """Send a request to a chat server over `connection`, wait for the response, and close the connection.

    Redirections are not followed.
    """
    headers = {**_HEADERS, **request.headers}
    with closing(connection):
        try:
            connection.request(request.method, request.path, json.dumps(request.body).encode(), headers)
        except http.client.HTTPException as error:
            raise OSError(str(error)) from error
        try:
            response = connection.getresponse()
            body = response.read(_MAX_RESPONSE_BYTES)
        except (OSError, http.client.HTTPException) as error:
            raise DeliveryUnconfirmed from error
        if request.secret and response.status >= 300:
            for secret in (request.secret, json.dumps(request.secret)[1:-1]):
                body = body.replace(secret.encode(errors="replace"), b"***")
        return ChatResponse(response.status, {name.lower(): value for name, value in response.getheaders()}, body)
