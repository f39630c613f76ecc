"""List the requests that the benchmark `years` measures: each page for members and each GET of the API.

They are read from the routes. If a route has a new placeholder, the benchmark fails until `_fill_placeholders` has a
value for it.
"""

import re
import time
from collections.abc import Iterator, Mapping
from typing import Any, Final, NamedTuple, cast

import trio

from folkmoot.api.app import build_litestar_application
from folkmoot.engine.context import NodeContext
from folkmoot.web.app import build_litestar_app
from folkmoot.web.static_files import get_static_path as version
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.council.operations.orders import OpenOrder
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS
from tests.support.pages.page_client import PageClient

__all__ = ["MeasuredRequest", "find_revised_proposal", "list_requests", "send_get"]

_STREAMING_ROUTES: Final = re.compile("/events$|^/v1/hall/gate$|/contents/|/(bundle|export|slip)$|^/everything/")
"""Routes that are left out because they stream events, ask other computers, or send data piece by piece."""
_UNUSED_ROUTES: Final = re.compile(
    r"\{parent\}|\{child\}|\{subject\}|/asked/|/foreign/|/traces/|/committee$|^/public/"  # councils above or below, committees, outside readers
    r"|/receipts/|/letters/mine$|/agreeing/|/effort/\{ballot\}|/year/(ask|assign|undo|offsets)/|/year/(counted|opening)$|/cash$|^/along$|^/hello$|^/keeper"  # need an action that no member took
    r"|/a/\{proposal\}/page$"  # the file itself, which a frame requests
    r"|\{(archive|assembly|offer|plan|survey)\}|/ideas/\{ask\}|/services/\{proposal\}"  # features that the commune does not use
    r"|^/(bring|host)$|/(choose|guests|move|restored)$"  # only in groups, and in public, hosted or restored councils
    r"|^/rescue/arrival$"  # only on a server that has got a council from phones
    r"|\}/start$|/question/|/upward-proposals/|/mandate-end$|/delegate-name|/totals/|/standing/"  # only in a federation
    r"|^/wall$"  # only for a browser that has fetched its pass
    r"|^/mail/"  # the node sends no email
    r"|/plugins/"  # the node has no plug-ins
)
"""Routes that are left out because this commune or this member does not use the pages."""
_UNLIMITED_ROUTES: Final = re.compile(
    r"/book/\{file\}|/export$|/bundle$|/hours/all$|/entries$|/open$|/waits$|/apps/\{proposal\}|/v1/councils/\{council\}/(application|assemblies|epochs|meetings|motions)$|/c/\{council\}/application$"
)
"""Routes that return all of their data, as a file or a list without a limit."""
_LIMIT_QUERIES: Final = {
    "/v1/councils/{council}": "digest=false",
    "/v1/councils/{council}/ballots": "since={week}",
    "/v1/councils/{council}/decided": "most=20",
    "/v1/councils/{council}/decisions": "cursor=now",
    "/v1/councils/{council}/epochs": "since={epoch}",
    "/v1/councils/{council}/hours/{membership}": "most=20",
    "/v1/councils/{council}/money/{membership}": "most=20",
    "/v1/councils/{council}/orders": "most=20",
    "/v1/councils/{council}/proposals": "most=20",
    "/v1/councils/{council}/till/{membership}": "most=20",
    "/v1/councils/{council}/year/sample": "lot=rain&unit=EUR&count=20&since={year}-01-01",
}
"""Routes of the API that read everything unless a query string sets a limit -> that query string."""
_REQUIRED_QUERIES: Final = {
    "/c/{council}/search": "q=larch",
    "/v1/councils/{council}/agreeing/{operation}": "membership={me}",
    "/v1/councils/{council}/called": "name=Person%205",
    "/v1/councils/{council}/consequences/{of}": "act=leave",
    "/v1/councils/{council}/news": "since={week}&membership={me}",
    "/v1/councils/{council}/next-rota": "day={today}&weeks=4",
    "/v1/councils/{council}/questions": "membership={me}",
    "/v1/councils/{council}/slip": "of={proposal}",
    "/v1/councils/{council}/turns": "membership={me}",
    "/v1/councils/{council}/year/sample": "lot=rain&unit=EUR&count=20",
    "/v1/resolve": "what=Bench",
}
"""Routes that need a query string -> that query string."""


class MeasuredRequest(NamedTuple):
    """A request to measure.

    name: its route, shortened.
    whole: whether it returns all of its data, without a limit.
    api: whether it goes to the API and not to the pages.
    path: the address to request.
    """

    name: str
    path: str
    whole: bool
    api: bool


def list_requests(hall: PageClient, council: Council, me: bytes) -> Iterator[MeasuredRequest]:
    """Yield a request for each page and each GET of the API, as the member responsible for the money would send it.

    hall: the node under test, which serves the pages.
    council: the council whose pages are requested.
    me: the id of that member's membership.
    """
    values = _fill_placeholders(hall, council, me)
    for api, app in ((False, build_litestar_app(False)), (True, build_litestar_application())):
        for route in sorted({route.path_format for route in app.routes if "GET" in getattr(route, "methods", ())}):
            if _STREAMING_ROUTES.search(route) or _UNUSED_ROUTES.search(route):
                continue
            query = _REQUIRED_QUERIES.get(route)
            if route in _LIMIT_QUERIES:
                yield _asked(route, _LIMIT_QUERIES[route], values, api=api)
            yield _asked(
                route,
                query,
                values,
                api=api,
                whole=route in _LIMIT_QUERIES or _UNLIMITED_ROUTES.search(route) is not None,
            )


def _asked(
    route: str, query: str | None, values: Mapping[str, object], *, api: bool, whole: bool = False
) -> MeasuredRequest:
    address = route if query is None else f"{route}?{query}"
    placeholder = "app" if re.search(r"/(a|apps)/\{proposal\}", route) else "proposal"
    if "{suggestion}" in route or "{line}" in route:
        placeholder = "revised"
    if "/changes/" in route or "/comments/" in route:
        values = {**values, "version": values["revision"], "operation": values["word"]}
    file = "order.csv" if "{order}" in route else "money.csv"
    named = "shopping" if "/list/" in route else "hall.css"
    path = address.replace("{proposal}", f"{{{placeholder}}}").format(**values, file=file, name=named)
    name = address.replace("/v1/councils/{council}", "API …").replace("/c/{council}", "…")
    return MeasuredRequest(name, path, whole, api)


def find_revised_proposal(council: Council) -> Proposal:
    """Return the proposal with the most versions: the house rules."""
    return max(council.discussion.proposals.values(), key=lambda proposal: len(proposal.versions))


def _fill_placeholders(hall: PageClient, council: Council, me: bytes) -> dict[str, object]:
    """Return a value for each placeholder in the routes, such as the id of the latest proposal.

    hall: the node under test.
    council: the one whose pages are requested.
    me: the id of the member who requests them.
    """
    proposals, revised, now = list(council.discussion.proposals), find_revised_proposal(council), time.time()
    ids = {
        "council": council.id,
        "proposal": proposals[-1],
        "revised": revised.id,
        "revision": revised.ordered()[-1].id,
        "suggestion": council.annotations.suggestions(*revised.versions)[-1][0].id,
        "talk": list(council.talks.operations)[-1],
        "app": next(
            annotation.body.on
            for annotation in council.annotations.operations.values()
            if isinstance(annotation.body, SayInApp)
        ),
        "ballot": list(council.ballot_box.ballots)[-1],
        "motion": list(council.motions)[-1],
        "order": [id for id, posting in council.orders.operations.items() if isinstance(posting.body, OpenOrder)][-1],
        "meeting": [meeting.id for meeting in council.meetings.all()][-1],
        "ask": council.quick.all()[-1].id,
        "entry": [entry.id for entry in council.book.entries() if entry.body.unit == MINUTES][-1],
        "me": me,
    }
    values: dict[str, object] = {name: format_operation_id(id) for name, id in ids.items()}
    values |= dict.fromkeys(("member", "membership", "voter", "of"), values["me"])
    values |= dict.fromkeys(("operation", "id"), values["proposal"])
    values["word"] = format_operation_id(list(council.discussion.remarks)[-1])
    secret = hall.hall.calendar_links.create_link(council.id, me, "en")
    digits = hall.hall.invitation_codes.add_key_renewal(council.id, me, me)
    days = {"today": time.strftime("%Y-%m-%d"), "year": time.strftime("%Y"), "week": int(now - 7 * DAY_SECONDS) * 1000}
    return {
        **values,
        **days,
        "epoch": council.head.number - 1,
        "index": 0,
        "sort": "hours",
        "secret": secret,
        "digits": digits,
        "version": version().rpartition("/")[2],
        "line": 1,
        "path": "",
    }


async def send_get(local: NodeContext, path: str) -> tuple[int, int]:
    """Send a GET request to the node's API, and return the status and the number of bytes in the answer.

    local: the node.
    path: the address to request, with its query string.
    """
    messages: list[Any] = []
    request_sent = trio.Event()

    async def receive() -> dict[str, Any]:
        if request_sent.is_set():
            await trio.sleep_forever()  # the connection stays open until the whole answer has arrived
        request_sent.set()
        return {"type": "http.request", "body": b"", "more_body": False}

    async def send(message: Any) -> None:
        await trio.lowlevel.checkpoint()
        messages.append(message)

    address, _, query = path.partition("?")
    scope: dict[str, Any] = {
        "type": "http",
        "asgi": {"version": "3.0"},
        "http_version": "1.1",
        "method": "GET",
        "scheme": "http",
        "path": address,
        "raw_path": address.encode(),
        "query_string": query.encode(),
        "root_path": "",
        "headers": [(b"host", b"127.0.0.1"), (b"accept", b"*/*")],
        "client": ("127.0.0.1", 1),
        "server": ("127.0.0.1", 1),
        "state": {"local": local},
    }
    await cast(Any, build_litestar_application())(scope, receive, send)
    return messages[0]["status"], sum(len(message.get("body", b"")) for message in messages[1:])
