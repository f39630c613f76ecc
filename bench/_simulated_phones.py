"""Simulated phones that keep a page open, and send what its scripts and its service worker send.

They follow live_update.js, copy_page.js, cast_vote.js and worker.js. `bench phones` compares them with real pages.
"""

import asyncio
import json
import re
from collections.abc import Coroutine
from contextlib import aclosing, suppress
from dataclasses import dataclass, field
from pathlib import Path
from time import perf_counter
from typing import Any, Final, NamedTuple

import cbor2

import folkmoot
from bench._phone_connections import Connections, Response
from bench._sightings import Sightings
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.pages.halls import RunningHall
from tests.pages.raw_requests import sign_in_headers
from tests.support.councils.small_councils import Person

__all__ = ["Press", "SimulatedPhone", "Traffic", "list_stored_pages"]

_RECEIPT_PAUSES: Final = (0.25, 0.5, 1.5)
_COPY_PAUSE: Final = 2
_SILENCE_SECONDS: Final = 60
_RETRY_SECONDS: Final = 3
_BALLOT: Final = re.compile(r'data-vote="(baf\w+)')
"""Finds the open votes of an assembly, for which its page fetches what it needs to sign."""


class Press(NamedTuple):
    """The course of one vote. The times are those of `time.perf_counter`."""

    pressed: float
    accepted: float
    shown: float


@dataclass
class Traffic:
    """What the phones of a room share.

    pending: the number of requests without a response yet. latest: when the last response came.
    failed: the number of requests and streams that broke or were turned away.
    digests: the number of an epoch -> its digest, which real phones compute from their copies.
    """

    tasks: asyncio.TaskGroup
    pending: int = 0
    latest: float = 0
    failed: int = 0
    digests: dict[int, str] = field(default_factory=dict)


def list_stored_pages() -> list[str]:
    """Return the pages that the service worker stores in advance, relative to the council's path."""
    root = Path(folkmoot.__file__).parent
    scripts = [*root.glob("web/static/*/offline_rules.js"), *root.glob("features/*/*_offline.js")]
    return [page for script in sorted(scripts) for page in re.findall(r' = { page: "([^"]+)"', script.read_text())]


def _read_attribute(html: str, name: str) -> str | None:
    found = re.search(f' data-{name}="([^"]*)"', html)
    return None if found is None else found[1]


class SimulatedPhone:
    """The phone of a member who has visited the council's pages before."""

    def __init__(self, hall: RunningHall, who: Person, traffic: Traffic) -> None:
        self.who = who
        self.sightings = Sightings()
        self.html = ""
        self._hall = hall
        self._traffic = traffic
        self._base = hall.path.removeprefix(hall.url)
        self._connections = Connections(hall.url, sign_in_headers(hall, who)["cookie"])
        self._tasks: set[asyncio.Task[None]] = set()
        self._stream: asyncio.Task[None] | None = None
        self._update: asyncio.Task[None] | None = None
        self._page = ""
        self._moment: str | None = None
        self._wanted: str | None = None
        self._stage: str | None = None
        self._drafted: set[str] = set()
        self._stored: dict[str, str | None] = {}
        """The path of a stored page -> its header `decisions`."""
        head = hall.world.council.head
        self._copy: dict[str, Any] = {
            "epoch": head.number,
            "digest": head.digest.hex(),
            "after": None,
            "erasures": None,
        }
        self._is_copy_due = False

    async def prepare(self, page: str) -> None:
        """Bring the phone's copy and its stored pages up to date, and load `page` without following it yet."""
        await self._update_copy()
        for path in (f"{self._base}/{name}" for name in list_stored_pages()):
            headers = (await self._send("GET", path)).headers
            if "whose" in headers:
                self._stored[path] = headers.get("decisions")
        self.html = await self.get(page)

    def open(self, page: str, prepared: "SimulatedPhone") -> None:
        """Follow `page` from the state of a prepared phone. People arrive one by one, so their arrival is left out."""
        self._page = page
        self.html = prepared.html
        self._copy = dict(prepared._copy)
        self._stored = dict(prepared._stored)
        self._moment = _read_attribute(self.html, "moment")
        self._drafted |= set(_BALLOT.findall(self.html))
        self._stage = None  # It depends on the reader.
        self._stream = self._start(self._listen())

    async def leave(self) -> None:
        """Close the page."""
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)  # The room's task group raises their faults.
        self._connections.close()
        self._is_copy_due = False
        self.sightings.clear()

    async def renew(self, moment: str = "any") -> None:
        """Update the page, and wait for that."""
        self._want(moment)
        if self._update is not None:
            await asyncio.wait([self._update])

    async def get(self, page: str) -> str:
        """Return a page without showing it."""
        return (await self._send("GET", page)).body.decode()

    async def post(self, path: str, request: object) -> Any:
        """Post JSON, again if the server is busy, and return the decoded reply."""
        return json.loads(await self._insist(path, json.dumps(request).encode(), "application/json"))

    async def vote(self, ballot: str) -> Press:
        """Vote yes, and look for the confirmation as often as a page does by itself."""
        pressed = perf_counter()
        draft = await self._load_draft(ballot)
        deps = tuple(sorted(map(parse_operation_id, draft["deps"])))
        body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
        council = self._hall.world.council.id
        cast = Draft(council, self.who.device(), draft["depth"], deps, draft["now"], "ballot.cast", body, ())
        outcome = await self._insist("/operations", cast.signed(self.who.device_seed()).encode(), "application/cbor")
        assert json.loads(outcome)["state"] == "accepted", outcome
        accepted = perf_counter()
        await self.renew()
        shown = perf_counter()
        for pause in _RECEIPT_PAUSES:
            await asyncio.sleep(pause)
            if self.sightings.find_time("confirmed") is not None:
                break
            await self.renew()
        return Press(pressed, accepted, shown)

    def _start(self, work: Coroutine[None, None, object]) -> asyncio.Task[None]:
        async def run_until_failure() -> None:
            with suppress(OSError, EOFError):  # `_send` has counted it. A page tries again at the next change.
                await work

        task = self._traffic.tasks.create_task(run_until_failure())
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        task.add_done_callback(lambda _: work.close())
        return task

    async def _send(self, method: str, path: str, body: bytes = b"", kind: str = "application/json") -> Response:
        self.sightings.count_request(method, path)
        self._traffic.pending += 1
        try:
            response = await self._connections.send(method, path, body, kind)
            if response.status in (429, 503):
                raise ConnectionRefusedError(response.status)
        except (OSError, EOFError):
            self._traffic.failed += 1
            raise
        finally:
            self._traffic.pending -= 1
            self._traffic.latest = perf_counter()
        assert response.status < 400, (path, response)
        return response

    async def _insist(self, path: str, body: bytes, kind: str) -> bytes:
        while True:
            try:
                return (await self._send("POST", path, body, kind)).body
            except (OSError, EOFError):
                await asyncio.sleep(_RETRY_SECONDS)

    async def _listen(self) -> None:
        path = _read_attribute(self.html, "events") or f"{self._base}/events"
        is_behind = False
        while True:
            self.sightings.count_request("GET", path)
            address = f"{path}{'&' if '?' in path else '?'}behind=true" if is_behind else path
            try:
                async with (
                    asyncio.timeout(_SILENCE_SECONDS) as silence,
                    aclosing(self._connections.follow(address)) as events,
                ):
                    async for name, data in events:
                        silence.reschedule(asyncio.get_running_loop().time() + _SILENCE_SECONDS)
                        if not is_behind:
                            self._handle(name, data)
                        elif name != "ready":
                            self._handle(name, '{"moment": "any"}' if name == "changed" else data)
                            is_behind = name != "changed"
            except TimeoutError:
                pass  # The page takes a silent stream for dead, and replaces it at once.
            except (OSError, EOFError):
                self._traffic.failed += 1
                await asyncio.sleep(_RETRY_SECONDS)
            is_behind = True

    def _handle(self, name: str, data: str) -> None:
        match name:
            case "ready" | "changed":
                self._want(json.loads(data)["moment"])
            case "preview":
                self.sightings.read(json.loads(data)["html"], perf_counter())
            case _:
                assert name in ("alive", ""), f"simulated phones do not know what a page does at the event {name}"

    def _want(self, moment: str) -> None:
        if moment == self._moment:
            return
        if self._wanted != "any":
            self._wanted = moment
        if self._update is None or self._update.done():
            self._update = self._start(self._update_while_wanted())

    async def _update_while_wanted(self) -> None:
        while self._wanted not in (None, self._moment):
            self._wanted = None
            html = await self._fetch_page()
            stage = _read_attribute(html, "stage")
            if None in (stage, self._stage) or stage == self._stage:
                self._show(html)
            else:
                await self._reload()
        self._wanted = None

    async def _reload(self) -> None:
        assert self._stream is not None
        html = await self._fetch_page()
        self._stream.cancel()
        self._wanted = None
        self._show(html, copy_pause=0)
        self._stream = self._start(self._listen())
        if 'id="result-check"' in html:
            self._start(self._send("GET", f"{self._page}/proof"))

    async def _fetch_page(self) -> str:
        response = await self._send("GET", self._page)
        if "whose" in response.headers and "crowded" not in response.headers:
            self._start(self._store_pages(response.headers.get("decisions")))
        return response.body.decode()

    def _show(self, html: str, copy_pause: float = _COPY_PAUSE) -> None:
        self.html = html
        self._moment = _read_attribute(html, "moment")
        self._stage = _read_attribute(html, "stage")
        self.sightings.read(html, perf_counter())
        for ballot in set(_BALLOT.findall(html)) - self._drafted:
            self._drafted.add(ballot)
            self._start(self._load_draft(ballot))
            self._start(self._send("GET", f"{self._base}/signed/{ballot}"))
        if not self._is_copy_due and _read_attribute(html, "copy"):
            self._is_copy_due = True
            self._start(self._update_copy(copy_pause))

    async def _load_draft(self, ballot: str) -> Any:
        needs = (await self.post(f"{self._base}/b/{ballot}/draft", {"choice": None, "voter": None}))["needs"]
        return await self.post(f"{self._base}/draft", {"needs": needs})

    async def _store_pages(self, decisions: str | None) -> None:
        for path in self._stored:
            if self._stored[path] != decisions:
                self._stored[path] = (await self._send("GET", path)).headers.get("decisions")

    async def _update_copy(self, pause: float = 0) -> None:
        await asyncio.sleep(pause)
        self._is_copy_due = False
        has_more = True
        while has_more:
            request = {**self._copy, "want": [], "complete": True}
            reply = cbor2.loads((await self._send("POST", f"{self._base}/copy", json.dumps(request).encode())).body)
            self._copy |= {"after": reply["after"], "erasures": reply["erasures"]}
            if reply["epochs"]:
                number = request["epoch"] + len(reply["epochs"])
                self._copy |= {"epoch": number, "digest": self._find_digest(number)}
            has_more = reply["more"]

    def _find_digest(self, number: int) -> str:
        if number not in self._traffic.digests:
            path = f"/v1/councils/{format_operation_id(self._hall.world.council.id)}/draft"
            self._traffic.digests[number] = self._hall.node.ask("POST", path, b"{}")["epoch_digest"]
        return self._traffic.digests[number]
