"""Tell the teller when a member's page reaches this node from outside the local network.

Only members count, since a stranger's visit through a gateway would make votes wait for that gateway.
"""

from typing import Any, cast

from litestar import Request

from folkmoot.api.token_auth import Scope
from folkmoot.support.peer_addresses import is_public_ip, unwrap_ip
from folkmoot.web.auth.code_attempt_limit import CLIENT_TOKEN_PREFIX
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.hall import Hall


def note_outside_page(hall: Hall, scope: Scope) -> None:
    """Pass an HTTP request on to `NodeContext.note_phone`, if a signed-in member has sent it from outside."""
    request: BrowserRequest = Request(cast("Any", scope))
    if request.client is None:
        return
    is_through_gate = request.client.host.startswith(CLIENT_TOKEN_PREFIX)
    if not is_through_gate and not _is_from_internet(
        request.client.host, request.headers.getall("x-forwarded-for", [])
    ):
        return
    if hall.list_device_memberships(hall.find_device(request)):
        hall.local.note_phone(is_through_gate)


def _is_from_internet(ip: str, forwarded_for: list[str]) -> bool:
    """Return whether a request comes from a public IP address, directly or through a reverse proxy on this computer.

    forwarded_for: its `X-Forwarded-For` headers. The proxy writes the last entry, and the browser may write the others.
    """
    try:
        if forwarded_for and unwrap_ip(ip).is_loopback:
            return is_public_ip(forwarded_for[-1].rpartition(",")[2].strip())
        return is_public_ip(ip)
    except ValueError:  # Some proxies write `unknown`, which shows nothing.
        return False
