"""A council of three on a node in this process, and plain requests to its pages for phones."""

import json
import time
from contextlib import asynccontextmanager
from dataclasses import dataclass, field, replace

import trio

from folkmoot.web.app import build_application
from folkmoot.web.server.address import HallAddress
from folkmoot.web.visits import Hall
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import open_pages

ADA, BEN, CYD = map(Person, ("Ada", "Ben", "Cyd"))
DAY = 86_400_000


def found_council(name="Mill Lane", clock=None, **charter):
    """Return a council of Ada, Ben and Cyd."""
    world = World(ADA, small_charter(name, **charter), clock=clock or int(time.time() * 1000) - 3_600_000, named=True)
    world.admit(BEN, ADA, named=True)
    world.admit(CYD, ADA, BEN, named=True)
    return world


def get_path(world):
    """Return the path of a council's pages."""
    return f"/c/{format_operation_id(world.council.id)}"


def open_for_phones(pages):
    """Return the same node's pages at its public address."""
    hall = Hall(pages.hall.local, HallAddress("hall.test"), pages.hall.sign_in_links, None, pages.hall.storage)
    return replace(pages, hall=hall, app=build_application(hall))


@asynccontextmanager
async def open_hall(folder, world):
    """Yield the pages of a council at the address for phones."""
    async with open_pages(folder / "home", world) as pages:
        yield open_for_phones(pages)


def create_cookie(pages, who, device=0):
    """Sign a device in, and return its `Cookie` header."""
    return f"{pages.hall.cookies.session_name}={pages.hall.sessions.create_session(who.device(device))}"


@dataclass
class Reply:
    """The response to a request."""

    status: int = 0
    headers: dict = field(default_factory=dict)
    body: bytes = b""
    taken: int = 0
    """How many bytes of the request's body the server has read."""


async def ask(pages, method, address, body=b"", cookie="", *, chunks=None, pause=0.0, **more):
    """Send one request. chunks: the body in parts, with `pause` seconds before each. Event streams end at once."""
    parts = list(chunks or [body if isinstance(body, bytes) else json.dumps(body).encode()])
    place = pages.hall.address
    reply = Reply()
    done = trio.Event()
    path, _, query = address.partition("?")
    headers = {"host": place.host, "origin": place.origin, "cookie": cookie, "content-type": "application/json"}
    headers |= {"accept": "text/html" if method == "GET" else "application/json"}
    headers |= {"content-length": str(sum(map(len, parts)))} | {k.replace("_", "-"): v for k, v in more.items()}
    scope = {
        "type": "http", "asgi": {"version": "3.0"}, "http_version": "1.1", "method": method, "scheme": "https",
        "path": path, "raw_path": path.encode(), "query_string": query.encode(), "root_path": "", "state": {},
        "headers": [(name.encode(), value.encode()) for name, value in headers.items()],
        "client": ("127.0.0.1", 1), "server": ("127.0.0.1", 1),
    }  # fmt: skip

    async def receive():
        if not parts:
            await done.wait()
            return {"type": "http.disconnect"}
        await trio.sleep(pause)
        reply.taken += len(part := parts.pop(0))
        return {"type": "http.request", "body": part, "more_body": bool(parts)}

    async def send(message):
        if message["type"] == "http.response.start":
            reply.status = message["status"]
            reply.headers = {name.decode(): value.decode() for name, value in message["headers"]}
            return
        reply.body += message.get("body", b"")
        if not message.get("more_body") or "event-stream" in reply.headers.get("content-type", ""):
            done.set()

    await pages.app(scope, receive, send)
    return reply
