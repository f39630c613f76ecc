"""Send requests to a council's pages (its hall) on another computer, as a browser would."""

import http.client
import json
import re
import ssl
from base64 import b64encode
from contextlib import closing
from http import HTTPStatus
from typing import Any, Final
from urllib.parse import SplitResult, unquote, urlsplit

from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.support.tls import create_verifying_context
from folkmoot.support.white_space import collapse_spaces

_TIMEOUT_SECONDS: Final = 60.0
_SECONDS_BEFORE_PROXY: Final = 10.0
_MAX_REPLY_BYTES: Final = 1 << 20
_MAX_QUOTED_LENGTH: Final = 300
_DEFAULT_PORTS: Final = {"http": 80, "https": 443}
_HOST_AND_PORT: Final = re.compile(r"[\w.:\[\]-]+", re.ASCII)
_LOCAL_HOSTS: Final = ("localhost", "127.0.0.1")


def parse_hall_origin(address: str) -> str:
    """Return the origin of the web address of a group's pages (its hall), such as `https://hall.example`.

    Raise `Refused` if it is not such an address.
    """
    typed = address.strip()
    try:
        parts = urlsplit(typed if "://" in typed else f"https://{typed}")
        parts = parts._replace(netloc=encode_host(unquote(parts.netloc)))  # Some apps copy "ü" as "%C3%BC".
    except ValueError:
        parts = None
    if (
        parts is None
        or parts.scheme not in _DEFAULT_PORTS
        or not parts.hostname
        or not _HOST_AND_PORT.fullmatch(parts.netloc)
    ):
        raise Refused(
            "hall-address",
            f"{address!r} is not the address of a hall. Type it as the phone shows it, starting with https://.",
        )
    if parts.scheme == "http" and parts.hostname not in _LOCAL_HOSTS:
        raise Refused(
            "hall-address",
            "Type the address with https://. Without it, someone on the network could replace your phone with theirs.",
        )
    return f"{parts.scheme}://{parts.netloc.lower()}".removesuffix(f":{_DEFAULT_PORTS[parts.scheme]}")


def post_to_hall(origin: str, path: str, body: dict[str, Any]) -> Any:
    """Send a hall the request that one of its pages would send, and return the answer.

    Raise `Refused` if the hall refuses it or cannot be reached.

    origin: the hall's address, such as `https://hall.example`.
    path, body: those of the request.
    """
    parts = urlsplit(origin)
    connect = http.client.HTTPConnection if parts.scheme == "http" else _open_https_connection
    try:
        with closing(connect(parts.netloc, timeout=_TIMEOUT_SECONDS)) as connection:
            headers = {"origin": origin, "content-type": "application/json"}
            connection.request("POST", path, json.dumps(body), headers)
            with connection.getresponse() as response:
                reply = json.loads(response.read(_MAX_REPLY_BYTES))
    except (OSError, http.client.HTTPException, ValueError, RecursionError) as fault:
        raise Refused(
            "hall-away",
            f"{origin} does not respond like a hall ({fault}). Check whether it opens in a browser on this computer.",
        ) from fault
    if response.status != HTTPStatus.OK:
        refusal = reply if isinstance(reply, dict) else {}
        is_away = response.status >= HTTPStatus.INTERNAL_SERVER_ERROR
        rule = "hall-away" if is_away else str(refusal.get("rule") or "hall")
        # A server's words must not pass for this program's own advice.
        words = collapse_spaces(str(refusal.get("message", response.status)))[:_MAX_QUOTED_LENGTH]
        raise Refused(rule, f"{origin} refused, and says: {words!r}")
    return reply


def _open_https_connection(host: str, timeout: float) -> http.client.HTTPSConnection:
    """Return a connection to `host`: a direct one if possible, otherwise through this computer's proxy."""
    context = create_verifying_context()
    proxy = _find_proxy(host)
    if proxy is None:
        return http.client.HTTPSConnection(host, timeout=timeout, context=context)
    # A proxy usually cannot reach a hall in the local network.
    direct = http.client.HTTPSConnection(host, timeout=_SECONDS_BEFORE_PROXY, context=context)
    try:
        direct.connect()
    except OSError as error:
        direct.close()
        if isinstance(error, ssl.SSLCertVerificationError):
            raise
    else:
        direct.sock.settimeout(timeout)
        return direct
    tunnel = http.client.HTTPSConnection(proxy.hostname or "", proxy.port or 80, timeout=timeout, context=context)
    login = b64encode(unquote(f"{proxy.username}:{proxy.password or ''}").encode()).decode()
    tunnel.set_tunnel(host, headers={"Proxy-Authorization": f"Basic {login}"} if proxy.username else None)
    return tunnel


def _find_proxy(host: str) -> SplitResult | None:
    """Return the HTTP proxy that `https_proxy` or the system's settings name for `host`, if any."""
    from urllib.request import getproxies, proxy_bypass

    address = getproxies().get("https")
    if not address or proxy_bypass(host):
        return None
    proxy = urlsplit(address if "://" in address else f"http://{address}")
    return proxy if proxy.scheme == "http" else None
