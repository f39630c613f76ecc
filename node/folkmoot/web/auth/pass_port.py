"""The second port of `localhost`, at which a browser gets its pass (`local_pass.py`)."""

import socket
from functools import partial
from typing import Final

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.api.server import open_local_listeners, serve
from folkmoot.api.token_auth import Receive, Scope, Send
from folkmoot.errors import Refused
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.web.auth.local_pass import LocalPass
from folkmoot.web.auth.local_users import find_sender, is_forwarded
from folkmoot.web.server.address import HallAddress

SCOPE_KEY: Final = "pass_port"
"""Where a request (ASGI) for the pages at `localhost` has their `PassPort`."""
_LAST_PORT: Final = 65_535
_MAX_CONNECTIONS: Final = 64


class PassPort:
    """Gives a pass to each browser, and sends it on to the same path of the pages at `pages`.

    The port stays closed until a browser needs it, so that it is not taken from a program that is about to start.

    tasks: where the port is served.
    """

    def __init__(self, tasks: IsolatedNursery, pages: HallAddress, passes: LocalPass, faults: FaultCounter) -> None:
        self._tasks = tasks
        self._pages = pages
        self._passes = passes
        self._faults = faults
        self._address: HallAddress | None = None

    def open(self) -> HallAddress:
        """Open the port if it is still closed, and return its address. Raise `Refused` if no port can be opened."""
        if self._address is None:
            sockets = self._open_sockets()
            self._address = HallAddress.for_localhost(sockets[0].getsockname()[1])
            limits = ConnectionLimits(_MAX_CONNECTIONS, _MAX_CONNECTIONS)
            for sock in sockets:
                self._tasks.start_isolated(partial(serve, self._answer, sock, self._faults, limits=limits))
        return self._address

    def _open_sockets(self) -> list[socket.socket]:
        """Listen on the port after that of the pages, which people can name to `ssh -L`, or else on any free one."""
        try:
            return open_local_listeners(min(self._pages.port + 1, _LAST_PORT))
        except Refused:
            return open_local_listeners(0)

    async def _answer(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            return
        location = b"%s/%s" % (self._pages.origin.encode(), scope["raw_path"].lstrip(b"/"))
        if scope["query_string"]:
            location += b"?" + scope["query_string"]
        headers = [(b"location", location), (b"cache-control", b"no-store")]
        # Under another name, the cookie would go to a site that has pointed its domain at this computer.
        hosts = [value for name, value in scope["headers"] if name == b"host"]
        if hosts == [self.open().host.encode()] and not is_forwarded(scope):
            headers.append((b"set-cookie", self._passes.build_header(find_sender(scope))))
        await send({"type": "http.response.start", "status": 303, "headers": headers})
        await send({"type": "http.response.body", "body": b"", "more_body": False})
