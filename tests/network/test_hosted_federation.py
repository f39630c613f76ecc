"""Tests of hosted councils that exchange decisions with other councils while no one opens their pages."""

import html
import re
import shutil
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.peer_contacts import CHECK_SECONDS
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, World
from tests.support.federations.endorsing_federations import MORE_THAN_HALF
from tests.support.federations.federations import VALLEY, decide, found_parent, found_test_commune, submit_application
from tests.support.federations.tallies import Tree, found_commune, found_federation
from tests.support.harness.clocks import Clock
from tests.support.nodes.hosted_rooms import LANE, MILL, find_sleep
from tests.support.nodes.hosts import HostHome, host_council
from tests.warm_moot import PreloadedMoot

BARN = "bbbbbbbbbb"


def join_federation(child: World, people: list, parent: World, address: str) -> bytes:
    """Let a commune join a federation whose node listens at this address; return the id of its seat.

    child: the commune.
    people: its members.
    parent: the federation.
    """
    node = derive_public_key(keys_of(parent.teller).host_seed)
    council_address = CouncilAddress(parent.council.id, "The valley", ((node, (address,)),)).text()
    child.say(
        people[0], "comment.write", {"on": child.council.id, "text": 0}, (child.council.id,), texts=(council_address,)
    )
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    application = submit_application(parent, parent.founder, child)
    decide(parent, VALLEY, {"kind": "seat", "application": application}, application)
    return application


def wait_until_asleep(
    host: HostHome, clock: Clock, label: str, council: bytes, condition: Callable[[Council], object]
) -> None:
    """Wait until a hosted council's process has stopped, and `condition` holds for the council on its disk.

    clock: makes time pass quickly meanwhile.
    label: the name of the hosted council.
    """

    def find() -> object:
        if find_sleep(host, label) is None:
            return None
        with closing(Store(host.path / "rooms" / label / "folkmoot.db")) as store:
            service = CouncilService(store, lambda: 0, bytes(32))
            service.load()
            return (council in service.councils and condition(service.councils[council])) or None

    clock.wait_for(find)


def find_latest_epoch(parent: Council, seat: bytes) -> int:
    """Return the number of a commune's latest signed state that has arrived in the federation's log, or 0.

    seat: the id of the commune's membership.
    """
    pool = parent.pending().carried.get(seat)
    return max((link.number for link, _ in pool.links.values()), default=0) if pool is not None else 0


def read_page(host: HostHome, label: str, who: Person, council: bytes, path: str = "") -> str:
    """Return the words on a page of a hosted council."""
    phone = host.phone(label, who)
    assert phone.sign_in() == 200
    status, body = phone.ask(f"/c/{format_operation_id(council)}{path}")
    assert status == 200
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", body.decode())).split())


@pytest.mark.long
@pytest.mark.xdist_group("waiting")
@pytest.mark.trio
async def test_sleeping_councils_exchange_their_decisions(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host, parent = HostHome(tmp_path / "host"), found_parent(endorsement=MORE_THAN_HALF)
    child, people = found_test_commune("mill")
    barn, barn_people = found_test_commune("barn")
    parent.clock = child.clock = barn.clock = read_clock() - 3_600_000  # Seats that are six months old count as silent.
    valley, mill = parent.council.id, child.council.id
    seat = join_federation(child, people, parent, f"/dns/{LANE}.{host.domain}/tcp/{host.port}")
    join_federation(barn, barn_people, parent, f"/dns/{LANE}.{host.domain}/tcp/{host.port}")
    await host_council(host, BARN, barn, 2)
    await host_council(host, LANE, parent, 2)
    await host_council(host, MILL, child, 2)
    with host.running(warm_moot):
        wait_until_asleep(host, village_clock, MILL, valley, lambda council: len(council) >= len(parent.said))
        wait_until_asleep(host, village_clock, LANE, valley, len)

        # A member reports an absence. The commune's teller applies it, and the new epoch must reach the federation.
        cyd = host.phone(MILL, people[2])
        assert cyd.sign_in() == 200
        before = child.council.head.number
        cyd.say(mill, "member.absent", {})
        wait_until_asleep(host, village_clock, LANE, valley, lambda council: find_latest_epoch(council, seat) > before)

        # Someone writes in the federation, whose communes are asleep.
        village_clock.pass_by(700)
        wait_until_asleep(host, village_clock, MILL, valley, len)
        ada = host.phone(LANE, VALLEY[0])
        assert ada.sign_in() == 200
        comment = ada.say(valley, "comment.write", {"on": valley, "text": 0}, texts=("Who has a boat?",))
        wait_until_asleep(host, village_clock, MILL, valley, lambda council: parse_operation_id(comment) in council)

        def read(path: str = "") -> str:
            return read_page(host, MILL, people[1], mill, path)

        def let_pass(hours: int) -> None:
            village_clock.pass_by(hours * 3600)
            for label in (MILL, BARN, LANE):
                wait_until_asleep(host, village_clock, label, valley, len)

        # A quiet day is no outage, but sharing a server is a risk.
        margin = f"/federation/{format_operation_id(valley)}/margin"
        let_pass(1)
        let_pass(30)
        assert "Nothing takes effect" not in read()
        page = village_clock.wait_for(lambda: None if "Checking" in (text := read(margin)) else text)
        assert re.search(f"Yes with.*the same server, {host.domain}.*Counting computers: 1 of 1", page), page

        # The teller is destroyed an hour after its last contact.
        let_pass(1)
        shutil.rmtree(host.path / "rooms" / LANE)
        village_clock.pass_by(CHECK_SECONDS)  # It may have been reached just before it went to rest.
        page = read(margin)  # Signing in wakes the commune, whose first attempt may have failed by now.
        assert re.search("Checking as seen from here|Not now", page), page
        page = village_clock.wait_for(lambda: None if "Checking" in (text := read(margin)) else text)
        assert re.search("Not now.*Counting computers: 0 of 1", page), page
        village_clock.pass_by(25 * 3600)
        wait_until_asleep(host, village_clock, MILL, valley, len)
        assert "Nothing takes effect" in read()


@pytest.mark.long
@pytest.mark.xdist_group("waiting")
@pytest.mark.trio
async def test_a_sleeping_commune_is_started_for_its_tally(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    valley = found_federation("Valley")
    mill = found_commune("Mill", valley, 6)
    tree = Tree(valley)
    tree.go_to(read_clock() - 600_000)
    ballot = tree.ask({"rule": "approval/1", "options": ["Adler", "Birk", "Cato"]})
    for place in range(3):
        mill.answer(place, ballot, [place])
    mill.world.said += valley.world.said
    await host_council(host, MILL, mill.world, 6)

    def find_wake_after(time: int) -> int | None:
        record = find_sleep(host, MILL)
        return record.later if record is not None and (record.planned or 0) >= time else None

    with host.running(warm_moot):
        wait_until_asleep(host, village_clock, MILL, mill.id, lambda council: not council.head.tallies)
        # It would otherwise only wake for its next sync, which can be hours later.
        shortly_before = tree.closing - 600_000
        village_clock.reach(shortly_before)
        assert village_clock.wait_for(lambda: find_wake_after(shortly_before)) <= tree.closing + 60_000
        village_clock.reach(tree.closing + 60_000)
        wait_until_asleep(host, village_clock, MILL, mill.id, lambda council: council.head.tallies)
        assert read_clock() < tree.ballot.body.deadline
