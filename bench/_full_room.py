"""A council on a real node whose members all have the same page open, and the measures of how long they wait."""

import asyncio
import os
from collections import Counter
from collections.abc import AsyncIterator, Iterable, Iterator, Sequence
from contextlib import ExitStack, asynccontextmanager, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any, Final

from bench._real_phones import RealPhones, run_real_phones
from bench._sightings import Sightings
from bench._simulated_phones import SimulatedPhone, Traffic
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.runtime.demo.village import free_ports
from folkmoot_protocol.council.charter import ASSEMBLY_RULES
from tests.pages.gateways import NAME, moot, offer_name, run_gateway
from tests.pages.halls import ADA, BEN, CLEO, SETTINGS, RunningHall, request_to_join, run_hall
from tests.support.councils.small_councils import Person, World
from tests.support.services.tls_certificates import create_certificate
from tests.warm_moot import PreloadedMoot

__all__ = ["Room", "fill_room", "list_members", "read_cpu_seconds", "run_council"]

_PATIENCE_SECONDS: Final = 120
_QUIET_SECONDS: Final = 2.5
"""Longer than the pause before a phone updates its copy."""
_FIRST_READERS: Final = 20
"""How many phones really load a page when they arrive, from which the node learns what a page costs."""


def list_members(size: int) -> list[Person]:
    """Return the members of a council of `size`, with the founder first."""
    return [ADA, BEN, CLEO, *(Person(f"Member {number}") for number in range(4, size + 1))]


@contextmanager
def run_council(size: int, warm: PreloadedMoot | None = None, *, has_gate: bool = False) -> Iterator[RunningHall]:
    """Run the node of a council of `size`, and with `has_gate` a gate through which its pages are reached."""
    with TemporaryDirectory() as folder, ExitStack() as stack:
        home = Path(folder) / "home"
        start = partial(run_hall, home, past=partial(_admit_all, list_members(size)[3:]), warm=warm, max_members=size)
        if not has_gate:
            yield stack.enter_context(start())
            return
        phones, port = free_ports(2)

        def install_certificates() -> None:
            create_certificate(home / "hall", "hall.test")
            create_certificate(home / "hall" / "gates" / NAME, NAME)

        gate = stack.enter_context(run_gateway(Path(folder) / "gate", phones, warm=warm))
        settings = SETTINGS.replace("hall_port = 0", f'hall_port = {port}\nhall = "hall.test:{port}"')
        hall = stack.enter_context(start(settings, install_certificates))
        moot(home, *offer_name(gate, "millstreet"), "--instead")
        yield RunningHall(hall.world, hall.node, f"https://{NAME}:{phones}")


def _admit_all(newcomers: Sequence[Person], world: World) -> None:
    """Allow short votes and assemblies, and let the founder admit everyone alone.

    By majority, 500 members would take 60,000 assents.
    """
    charter = world.council.charter.data()
    charter["thresholds"] = {**charter["thresholds"], "admission": ["at_least", 1, 1_000_000]}
    charter["durations"] = {**charter["durations"], "notice": 0, "discussion": 0}
    charter["rules"] = sorted({*charter["rules"], ASSEMBLY_RULES})
    charter["assembly"] = {**build_assembly_rules(SUGGESTED_RULES["coop-de"]), "notice": 0}
    motion = world.move(ADA, {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()})
    for who in BEN, CLEO:
        world.assent(who, motion)
    world.epoch()
    for who in newcomers:
        request = request_to_join(world, who)
        world.move(ADA, {"kind": "admit", "request": request}, (request,))
    while world.epoch():
        pass
    assert len(world.council.head.members) == 3 + len(newcomers)


def read_cpu_seconds(process: int) -> float:
    """Return the processor time that the kernel has counted for a process."""
    fields = Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


@dataclass
class Room:
    """The phones of a council's members.

    bystanders: the members without a real phone. The first of them have the simulated `phones`.
    """

    hall: RunningHall
    bystanders: Sequence[Person]
    phones: Sequence[SimulatedPhone]
    real: RealPhones
    traffic: Traffic

    @asynccontextmanager
    async def show(self, url: str) -> AsyncIterator[None]:
        """Keep a page open on all phones during the block."""
        page = url.removeprefix(self.hall.url)
        await self.real.open(url)
        first = self.phones[-1]
        await first.prepare(page)
        try:
            for place, phone in enumerate(self.phones):
                phone.open(page, first)
                await (phone.renew() if place < _FIRST_READERS else asyncio.sleep(0.004))
            await self.settle()
            yield
        finally:
            await asyncio.gather(*(phone.leave() for phone in self.phones))
        await self.real.leave()

    async def settle(self) -> None:
        """Wait until the phones have stopped sending requests."""
        began = perf_counter()
        while self.traffic.pending or perf_counter() - self.traffic.latest < _QUIET_SECONDS:
            await self.real.collect()
            if perf_counter() - began > _PATIENCE_SECONDS:
                return

    def begin_measuring(self) -> "Stopwatch":
        """Begin to measure one thing for which the room waits."""
        return Stopwatch(self)


class Stopwatch:
    """Measures from its creation: how long phones wait, what they request, and what that costs the node."""

    def __init__(self, room: Room) -> None:
        self._room = room
        self._groups = {"simulated": [phone.sightings for phone in room.phones], "real": room.real.sightings}
        self._everyone = [*self._groups["simulated"], *self._groups["real"]]
        for sightings in self._everyone:
            sightings.requests.clear()
        self._failed = room.traffic.failed
        self._cpu = read_cpu_seconds(room.hall.node.pid)
        self.began = perf_counter()

    async def wait(self, sign: str, number: int = 1, among: Sequence[SimulatedPhone] = ()) -> None:
        """Wait until all pages, or those `among` these phones, show at least this number, or until patience ends."""
        watched = [phone.sightings for phone in among] or self._everyone
        waiting = watched
        end = perf_counter() + _PATIENCE_SECONDS
        while waiting and perf_counter() < end:
            await self._room.real.collect()
            waiting = [one for one in waiting if one.find_time(sign, number) is None]
        assert len(waiting) < len(watched), f"no page shows the sign {sign}: {self._room.phones[-1].html}"

    async def finish(self, sign: str, number: int = 1) -> dict[str, Any]:
        """Wait until all pages show at least this number and the room is quiet, and summarize that."""
        await self.wait(sign, number)
        await self._room.settle()
        return self.summarize(sign, [(number, self.began)])

    def summarize(self, sign: str, changes: Sequence[tuple[int, float]]) -> dict[str, Any]:
        """Return the figures that `phones.measure_room` describes.

        changes: each number that the pages had to show, and since when.
        """
        figures = {name: _summarize_group(group, sign, changes) for name, group in self._groups.items() if group}
        return {
            **figures["simulated"],
            "real": figures.get("real"),
            "failed": self._room.traffic.failed - self._failed,
            "work": read_cpu_seconds(self._room.hall.node.pid) - self._cpu,
            "load": os.getloadavg()[0],
        }


def _summarize_group(group: Sequence[Sightings], sign: str, changes: Iterable[tuple[int, float]]) -> dict[str, Any]:
    times = [(one.find_time(sign, number), since) for number, since in changes for one in group]
    waits = [max(0.0, (perf_counter() if at is None else at) - since) for at, since in times]
    requests = sum((one.requests for one in group), Counter[str]())
    return {
        "median": median(waits),
        "worst": max(waits),
        "missed": sum(at is None for at, _ in times),
        "requests": requests.total() / len(group),
        "kinds": [(name, count / len(group)) for name, count in requests.most_common()],
    }


@asynccontextmanager
async def fill_room(hall: RunningHall, size: int, pages: int, real_pages: int = 0) -> AsyncIterator[Room]:
    """Sign in as many members as there are `pages`, of which `real_pages` are in Chromium."""
    members = list_members(size)
    bystanders = members[: size - real_pages]
    async with run_real_phones(hall, members[len(bystanders) :]) as real, asyncio.TaskGroup() as tasks:
        traffic = Traffic(tasks)
        phones = [SimulatedPhone(hall, who, traffic) for who in bystanders[: pages - real_pages]]
        yield Room(hall, bystanders, phones, real, traffic)
