"""Redirect from the default port on `localhost` if the node is configured to serve its pages on another port.

The desktop menu opens the default address, and systemd holds its socket, whatever the settings say.
"""

import socket

from folkmoot.api.token_auth import Application, Receive, Scope, Send
from folkmoot.support.systemd_notify import HALL_PORT, list_inherited_sockets
from folkmoot.web.server.address import HallAddress


def list_default_sockets(address: HallAddress) -> list[socket.socket]:
    """Return the sockets that systemd passed in for the default port of the web pages.

    Empty if the pages use that port, so that no redirect is needed.

    address: the address at which the pages are served.
    """
    return [] if address == HallAddress.for_localhost(HALL_PORT) else list_inherited_sockets(HALL_PORT)


def build_redirect_app(address: HallAddress) -> Application:
    """Return an ASGI app for the default port that redirects each request to the same path at `address`.

    address: the address at which this node is configured to serve its web pages.
    """

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return
        location = address.origin.encode() + scope["raw_path"]
        await send(
            {
                "type": "http.response.start",
                "status": 307,
                "headers": [(b"location", location), (b"cache-control", b"no-store")],
            }
        )
        await send({"type": "http.response.body", "body": b"", "more_body": False})

    return app
