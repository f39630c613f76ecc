"""Test with communes without a computer of their own, which decide together with others.

Their councils run on servers, and only when needed.
"""

import contextlib
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import trio
from playwright.sync_api import Browser

from node.storage.store import Store
from tests.clocks import Clock, moving
from tests.hosts import HostHome, put_council
from tests.pages.gateways import warm_here
from tests.pages.halls import Phones, Pocket, admitted
from tests.pages.test_new_federation import (
    EVA,
    JON,
    KIM,
    LEA,
    MAX,
    NIA,
    OTTO,
    TOM,
    UMA,
    Commune,
    begin_together,
    commune,
)
from tests.small_councils import Person, Teller, World, small_charter

pytestmark = [pytest.mark.long, pytest.mark.slow]
DAY = 86_400


class HostedCommune(Commune):
    """A commune whose council runs on a server, since its people only have phones."""

    home: Path
    clock: Clock

    def keeps(self, there: int) -> None:
        """Wait until the hosted council's process has stored this many councils."""

        def look() -> bool | None:
            with closing(Store(self.home / "folkmoot.db")) as store:
                return store.count()[0] >= there or None

        self.clock.wait_for(look)


@contextlib.contextmanager
def hosted(host: HostHome, browser: Browser, label: str, name: str, clock: Clock) -> Iterator[HostedCommune]:
    with Phones(browser, f"https://{label}.{host.domain}:{host.port}", Pocket()) as phones:
        made = HostedCommune(name, None, phones)
        made.home, made.clock = host.path / "rooms" / label, clock
        yield made


def put(host: HostHome, label: str, name: str, *people: Person) -> None:
    clock = time.time_ns() // 1_000_000 - DAY * 1000
    world = World(people[0], small_charter(name, rules=["folkmoot/3"]), (Teller(name),), clock, named=True)
    for place, who in enumerate(people[1:], 1):
        admitted(world, who, list(people[:place]))
    trio.run(put_council, host, label, world, 2)


HILL, DOCK = "hjkhjkhjkh", "dcfdcfdcfd"


@pytest.mark.exhaustive
def test_hosted_communes_decide_with_others(browser: Browser, tmp_path: Path) -> None:
    with contextlib.ExitStack() as stack:
        moot = stack.enter_context(warm_here(tmp_path, stack.enter_context(pytest.MonkeyPatch.context())))
        stack.enter_context(moving(moot.clock))
        one, other = HostHome(tmp_path / "one"), HostHome(tmp_path / "other", domain="lake.test")
        put(one, HILL, "Hill", LEA, MAX, UMA)
        put(other, DOCK, "Dock", OTTO, NIA, TOM)
        for host in (one, other):
            stack.enter_context(host.running(moot))
        hill = stack.enter_context(hosted(one, browser, HILL, "Hill", moot.clock))
        dock = stack.enter_context(hosted(other, browser, DOCK, "Dock", moot.clock))
        elder = stack.enter_context(commune(tmp_path, moot, browser, "Elder", KIM, JON, EVA))
        begin_together(hill, dock, elder)
