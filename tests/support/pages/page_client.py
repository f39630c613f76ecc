"""A test client that requests a council's web pages from a real node in this process, without a browser."""

import json
import re
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import trio

from folkmoot.api.token_auth import Application
from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.teller_key_answers import TellerKeyAnswers
from folkmoot.engine.home.config import Settings
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.run import Node
from folkmoot.testing import node_at
from folkmoot.web.app import build_application
from folkmoot.web.auth.sign_in_links import SignInLinks
from folkmoot.web.server.address import HallAddress
from folkmoot.web.visits import Hall
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, seed, wire

__all__ = ["PageClient", "open_pages"]


@dataclass
class PageClient:
    """A node in this process whose pages a test reads without a browser.

    world: the council that the pages show.
    """

    hall: Hall
    node: Node
    world: World
    app: Application
    given: dict[str, str] = field(default_factory=dict)
    """The cookies that the last page set."""
    headers: dict[str, str] = field(default_factory=dict)
    """The headers of the last page."""
    data: bytes = b""
    """The bytes of the last page, such as those of a file."""
    adds: dict[str, str] = field(default_factory=dict)
    """HTTP headers to add to each request, as the script of a page does."""

    async def page(
        self, who: Person | None, path: str = "", language: str = "en", device: int = 0, **cookies: str
    ) -> str:
        """Return a page as the browser of `who` receives it. Fail on an error page: `asks` returns those.

        who: the member, or None for a visitor who has not signed in.
        path: relative to the council's pages, or to the server's root if it starts with two slashes.
        device: the number of the person's device.
        cookies: additional cookies to send.
        """
        status, body = await self.asks(who, path, language, device, **cookies)
        assert status < 400, (status, path, body)
        return body

    async def asks(
        self, who: Person | None, path: str = "", language: str = "en", device: int = 0, **cookies: str
    ) -> tuple[int, str]:
        """Request a page; return the status and the body, even if they report an error.

        The arguments are those of `page`.
        """
        if who is not None:
            cookie = self.hall.cookies.build_session_cookie(
                self.hall.sessions.create_session(who.device(device), brief=False)
            )
            cookies[cookie.key] = cookie.value or ""
        address = path[1:] if path.startswith("//") else f"/c/{format_operation_id(self.world.council.id)}{path}"
        status, headers, self.data = await _asked(
            self.app, self.hall.address.host, address, language, cookies, self.adds
        )
        self.headers = {name.decode(): value.decode() for name, value in headers}
        self._note_cookies(headers)
        return status, self.data.decode(errors="replace")

    def _note_cookies(self, headers: Any) -> None:
        set_cookies = [value.decode().partition(";")[0] for name, value in headers if name == b"set-cookie"]
        self.given = dict(pair.split("=", 1) for pair in set_cookies)

    async def download(self, who: Person, path: str) -> bytes:
        """Return a file that the council's web server offers for download.

        path: the full path on the server.
        """
        cookie = self.hall.cookies.build_session_cookie(self.hall.sessions.create_session(who.device(0), brief=False))
        cookies = {cookie.key: cookie.value or ""}
        status, _, body = await _asked(self.app, self.hall.address.host, path, "en", cookies, self.adds)
        assert status == 200, body
        return body

    async def press(
        self, who: Person, path: str, payload: Any, *, brief: bool = False, device: int = 0
    ) -> tuple[int, Any]:
        """Post data as `who`, as a page's script does; return the status and the decoded JSON response.

        path: as in `page`.
        brief: whether the member signed in on a shared computer.
        """
        status, body = await self.post(who, path, payload, brief=brief, device=device)
        return status, json.loads(body)

    async def post(
        self,
        who: Person | None,
        path: str,
        payload: Any,
        *,
        brief: bool = False,
        device: int = 0,
        cookies: Mapping[str, str] | None = None,
    ) -> tuple[int, bytes]:
        """Post data as `press` does, and return the status and the bytes of the response."""
        cookies = dict(cookies or {})
        if who is not None:
            cookie = self.hall.cookies.build_session_cookie(
                self.hall.sessions.create_session(who.device(device), brief=brief)
            )
            cookies[cookie.key] = cookie.value or ""
        address = path[1:] if path.startswith("//") else f"/c/{format_operation_id(self.world.council.id)}{path}"
        status, headers, body = await _asked(
            self.app,
            self.hall.address.host,
            address,
            "en",
            cookies,
            {"origin": self.adds["origin"]} if "origin" in self.adds else {},
            payload if isinstance(payload, bytes) else json.dumps(payload).encode(),
        )
        self._note_cookies(headers)
        return status, body

    async def hears(self) -> None:
        """Submit to the node all operations of the test's council that it does not have yet."""
        known = self.node.service.councils.get(self.world.council.id)
        missing = [
            envelope for envelope in self.world.said if known is None or envelope.operation.id not in known.dag.rows
        ]
        await self.node.service.submit([wire(envelope) for envelope in missing])


@asynccontextmanager
async def open_pages(
    home: Path,
    world: World,
    *,
    keys: NodeKeys | None = None,
    is_empty: bool = False,
    port: int = 1,
    settings: Settings = LOOPBACK,
) -> AsyncIterator[PageClient]:
    """Open the web pages of a council on a node of its own, whose clock shows the time of the test's council.

    is_empty: whether to leave the council out, as on a new computer.
    port: the one in the address of the pages. Nothing listens there.
    """
    keys = keys or NodeKeys(seed("node", "hall"), seed("teller", "elsewhere"))
    async with node_at(home, keys=keys, settings=settings, clock=lambda: world.clock) as node:
        if keys.teller_seed == seed("teller", "elsewhere"):
            # This key only stops the node from signing, since the test signs for its teller. It is no evidence.
            service = node.service
            service.teller_keys = TellerKeyAnswers(node.store, service.node, None, service.signal_change)
        sign_in_links = SignInLinks()
        local = NodeContext(
            node.service, node.peer_connections, node.teller, node.carrier, node.keys, node.config, 0, node.started_at, node.clock, node.arrival_counts, sign_in_links,
        )  # fmt: skip
        hall = Hall(local, HallAddress.for_localhost(port), sign_in_links)
        client = PageClient(hall, node, world, build_application(hall))
        if not is_empty:
            await client.hears()
        yield client
        assert not node.arrival_counts.faults.counts["features"], node.arrival_counts.faults.latest


async def _asked(
    app: Application,
    host: str,
    address: str,
    language: str,
    cookies: Mapping[str, str],
    extra_headers: Mapping[str, str],
    body: bytes | None = None,
) -> tuple[int, list[tuple[bytes, bytes]], bytes]:
    path, _, query = address.partition("?")
    headers = {
        "host": host,
        "accept": "text/html",
        "accept-language": language,
        "cookie": "; ".join(f"{name}={value}" for name, value in cookies.items()),
        **extra_headers,
    }
    if body is not None:
        headers |= {"accept": "application/json", "content-type": "application/json"}
        headers.setdefault("origin", f"http://{host}")
    scope: dict[str, Any] = {
        "type": "http",
        "asgi": {"version": "3.0"},
        "http_version": "1.1",
        "method": "GET" if body is None else "POST",
        "scheme": "http",
        "path": path,
        "raw_path": path.encode(),
        "query_string": query.encode(),
        "root_path": "",
        "headers": [(name.encode(), value.encode()) for name, value in headers.items()],
        "client": ("127.0.0.1", 1),
        "server": ("127.0.0.1", 1),
        "state": {},
    }
    messages: list[Any] = []

    is_sent, answered = False, trio.Event()

    async def receive() -> dict[str, Any]:
        nonlocal is_sent
        if is_sent:
            await answered.wait()
            return {"type": "http.disconnect"}
        is_sent = True
        return {"type": "http.request", "body": body or b"", "more_body": False}

    async def send(message: Any) -> None:
        messages.append(message)
        if message["type"] == "http.response.body" and not message.get("more_body"):
            answered.set()

    await app(scope, receive, send)
    return (
        messages[0]["status"],
        messages[0]["headers"],
        b"".join(message.get("body", b"") for message in messages[1:]),
    )


def plain_page_text(page: str) -> str:
    """Return the text of a page."""
    return " ".join(re.sub(r"<[^>]+>", " ", page).split())
