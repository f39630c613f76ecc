"""Phones' clocks reach the teller of a hosted council, outlast its process, and yield to the administrator."""

import time
from pathlib import Path

import pytest

from folkmoot.engine.tellers.clock import is_clock_synchronised
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person
from tests.support.nodes.hosted_rooms import MILL
from tests.support.nodes.hosts import HostHome, host_council

HELD = b"The server is waiting for its administrator."


@pytest.mark.long
@pytest.mark.trio
@pytest.mark.skipif(bool(is_clock_synchronised()), reason="this computer's time server overrules all phones")
async def test_two_members_hold_a_hosted_council_until_its_administrator_confirms_the_clock(tmp_path: Path) -> None:
    host = HostHome(tmp_path / "host")
    world, people = found_with_members("Ben", "Cyd")
    await host_council(host, MILL, world)
    path = f"/c/{format_operation_id(world.council.id)}"
    ada, ben, zoe = (host.phone(MILL, who) for who in (*people[:2], Person("Zoe")))
    ada.clock = zoe.clock = str(1000 * (int(time.time()) - 3 * 86_400))
    with host.running():
        assert ada.sign_in() == 200
        assert zoe.sign_in() == 403
        assert zoe.ask("/challenge", {})[0] == 200
        assert ben.sign_in() == 200
        for text in ("", "-1", "soon", "9" * 400):
            ben.clock = text
            status, page = ben.ask(path)
            assert status == 200
            assert HELD not in page
    with host.running():
        ben.clock = ada.clock
        assert HELD in ben.ask(path)[1]
        assert host.moot("gate", "clock", "--yes").code == 0
        assert ada.sign_in() == 200
        assert HELD not in ben.ask(path)[1]
