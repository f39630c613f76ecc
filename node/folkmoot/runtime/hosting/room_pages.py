"""Serve the web pages of a hosted council, one that runs on a shared server because the group has no computer.

Each such council has a process of its own. The server accepts the phones' connections and passes them to that process.
"""

import ssl
import time
from contextlib import suppress
from dataclasses import replace
from typing import Any, Final

import msgspec
import trio

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.api.server import serve as serve_http
from folkmoot.api.token_auth import Receive, Scope, Send
from folkmoot.engine.home.hosted_room import HostedRoom
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.phone_connection import PhoneConnection
from folkmoot.runtime.run import Node
from folkmoot.support import private_files
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.web.app import build_application
from folkmoot.web.auth.sessions import SavedSession
from folkmoot.web.auth.sign_in_links import SignInLinks
from folkmoot.web.notifications.chat_messages import keep_posting
from folkmoot.web.notifications.push_messages import keep_sending_push_messages
from folkmoot.web.server.address import HallAddress
from folkmoot.web.server.cache_warmup import keep_caches_warm
from folkmoot.web.visits import Hall

_MAX_CONNECTIONS: Final = 256
"""The maximum number of connections at a time.

Phones that share a client token, which stands for their IP address, can have three quarters of them.
"""
_MEMBER_CONNECTIONS: Final = 512
_SPARE_CONNECTIONS: Final = 16
_RECONNECT_MS: Final = 600_000
"""The time after which an open page connects again to wait for changes, in ms.

If it did so at once, the council's process would have to start again.
"""
_BACKGROUND_PATHS: Final = ("/calendar/", "/feed/", "/public/")
"""The beginnings of paths that programs request regularly.

Such requests do not keep a hosted council's process running.
"""


class RoomPages:
    """The web server for the pages of one hosted council, which records when someone last used them."""

    def __init__(self, node: Node, room: HostedRoom) -> None:
        address = HallAddress(room.address.removeprefix("https://"))
        links = SignInLinks()
        links.outside = address.origin
        local = replace(node.build_context(0), hall=links)
        self.hall: Final = Hall(local, address, links)
        self._is_closed = bool(room.closed)
        self._sessions_path = node.config.hall_path / "sessions.json"
        self._faults = node.arrival_counts.faults
        self._app = build_application(self.hall)
        self._visited = trio.Event()
        self._streams: set[Send] = set()
        self.open_requests = 0
        """The number of requests that are being answered, without those of pages that wait for changes."""
        self.last_request = 0.0
        """When the last request began or ended (s, trio's clock). 0 if there was none."""
        self.used = 0
        """When a member last used the pages (s). 0 if none has."""

    async def serve(
        self,
        phones: trio.abc.Listener[PhoneConnection],
        certificate: ssl.SSLContext | None,
        *,
        task_status: trio.TaskStatus[int] = trio.TASK_STATUS_IGNORED,
    ) -> None:
        """Serve the council's web pages on the connections from `phones`, until cancelled.

        Meanwhile, send the council's push and chat messages unless it is closed, and keep its caches filled.

        certificate: the TLS certificate. If it is None, phones are disconnected without an answer.
        """
        async with trio.open_nursery() as nursery:
            tasks = IsolatedNursery(nursery, "hall", self._faults)
            tasks.keep_running(self._fill_caches)
            if not self._is_closed:
                tasks.keep_running(keep_sending_push_messages, self.hall)
                tasks.keep_running(keep_posting, self.hall)
            limits = ConnectionLimits(
                _MAX_CONNECTIONS, _MAX_CONNECTIONS * 3 // 4, _MEMBER_CONNECTIONS, _SPARE_CONNECTIONS
            )
            await serve_http(
                self._handle_request,
                phones,
                self._faults,
                certificate=certificate,
                limits=limits,
                task_status=task_status,
            )

    def load_sessions(self) -> None:
        """Restore the browsers' sign-in sessions from the file that this council's previous process saved.

        This way, no one has to sign in again. The file is then deleted.
        """
        with suppress(FileNotFoundError, msgspec.MsgspecError, Refused):
            self.hall.sessions.restore_sessions(
                msgspec.json.decode(private_files.read(self._sessions_path), type=dict[str, SavedSession])
            )
        self._sessions_path.unlink(missing_ok=True)

    def save_sessions(self) -> None:
        """Save the sessions of signed-in browsers, so that the next process of this hosted council can load them."""
        if saved := self.hall.sessions.export_sessions():
            private_files.write(self._sessions_path, msgspec.json.encode(saved))

    async def postpone_listening(self) -> None:
        """Tell open pages to wait some minutes before they connect again.

        Each connection would start the council's process, which is about to end.
        """
        async with trio.open_nursery() as nursery:
            nursery.cancel_scope.deadline = trio.current_time() + 1
            tasks = IsolatedNursery(nursery, "hall", self._faults)
            for send in list(self._streams):
                body = b"retry: %d\n\n" % _RECONNECT_MS
                tasks.start_isolated(send, {"type": "http.response.body", "body": body, "more_body": True})

    async def _handle_request(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Pass a request to the web application, and record the activity, so that the process ends only when idle.

        Event streams are not recorded. Requests for `_BACKGROUND_PATHS` count only while they are being answered.
        """
        if scope["type"] != "http":
            return await self._app(scope, receive, send)
        if scope["path"].endswith("/events"):
            return await self._serve_event_stream(scope, receive, send)
        is_visit = not scope["path"].startswith(_BACKGROUND_PATHS)
        if is_visit:
            self._visited.set()
            self.last_request = trio.current_time()
            if self.hall.is_signed_in(scope):
                self.used = int(time.time())
        self.open_requests += 1
        try:
            await self._app(scope, receive, send)
        finally:
            self.open_requests -= 1
            if is_visit:
                self.last_request = trio.current_time()
        return None

    async def _serve_event_stream(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Serve the event stream through which an open page learns of changes.

        While the stream is open, it is kept in `_streams`, so that `postpone_listening` can write to it.
        """

        async def send_and_register(message: Any) -> None:
            await send(message)
            if message["type"] == "http.response.start" and message["status"] == 200:
                self._streams.add(send)

        try:
            await self._app(scope, receive, send_and_register)
        finally:
            self._streams.discard(send)

    async def _fill_caches(self) -> None:
        await self._visited.wait()  # A process that only counts a vote needs no caches.
        await keep_caches_warm(self.hall.service, self.hall.search_index)
