"""Tests of what the administrator of a server with hosted councils can do, with real nodes and phones."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from io import BytesIO
from pathlib import Path
from typing import Any
from zipfile import ZipFile

import pytest

from folkmoot.client.cancellation import pace_attempts
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.demo.hosted_phone import HostedPhone
from folkmoot.runtime.demo.people import Neighbour
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.nodes.hosts import HostHome, host_council
from tests.warm_moot import PreloadedMoot

MILL, EMPTY = "abcdefghjk", "mnpqrstuvw"
ADA, BEN = Person("Ada"), Person("Ben")


def build_council_with_open_request() -> World:
    """Return a council whose teller has something to sign: Ada, who is alone, has admitted Ben."""
    world = World(charter=small_charter(durations={"notice": 0, "grace": 1}))
    request = world.request(world.invite(ADA), BEN)
    world.move(ADA, {"kind": "admit", "request": request}, (request,))
    return world


def fetch_host_status(host: HostHome) -> Any:
    """Return what `moot gate list` shows to the server's administrator about the hosted councils."""
    return host.moot("gate", "list", "--json").json["host"]


def wait_for_councils(host: HostHome, condition: Callable[[list[Any]], bool]) -> None:
    """Wait until the list of hosted councils meets a condition."""
    assert any(condition(fetch_host_status(host)["councils"]) for _ in pace_attempts())


def wait_for_two_people(host: HostHome, place: int = 0) -> None:
    """Wait until the hosted council at this place in the list has two members, so its teller has admitted Ben."""
    wait_for_councils(host, lambda councils: councils[place]["people"] >= 2)


def count_operations(host: HostHome) -> int:
    with closing(Store(host.path / "rooms" / MILL / "folkmoot.db")) as store:
        return store.count()[1]


@pytest.mark.long
@pytest.mark.trio
async def test_a_restored_host_counts_nothing_while_the_old_one_may_run(
    tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    world, old, new = build_council_with_open_request(), HostHome(tmp_path / "old"), HostHome(tmp_path / "new")
    await host_council(old, MILL, world)
    with closing(Store(old.config.database_path)) as store:
        RoomRegistry(old.path / "gate" / "rooms.json", store).add_room(EMPTY, 0)
    assert old.moot("gate", "backup", str(tmp_path / "kept")).code == 0
    done = new.moot("restore", str(tmp_path / "kept"))
    assert done.code == 0, done.err
    new.set_up()
    with old.running(warm_moot), new.running(warm_moot):
        wait_for_two_people(old)
        (problem, *_) = fetch_host_status(new)["problems"]
        assert problem.startswith("This server was restored from a backup. No council opens until")
        assert count_operations(new) == len(world.said), "nothing was counted"
        # A room without a council is not backed up, so the host removes it.
        wait_for_councils(new, lambda councils: len(councils) == 1)
        assert new.moot("gate", "restored").code == 1, "it asks whether the old server is off"
    with new.running(warm_moot):  # a restart does not count as confirmation
        assert fetch_host_status(new)["problems"][0] == problem
        assert new.moot("gate", "restored", "--yes").code == 0
        phone = new.phone(MILL, ADA)
        assert phone.sign_in() == 200
        assert b"until we confirm it" in phone.ask(f"/c/{format_operation_id(world.council.id)}")[1]
        assert new.moot("gate", "restored", "nowhere", "--yes").code == 1
        assert new.moot("gate", "restored", MILL, "--dismiss", "--yes").code == 0
        assert phone.sign_in() == 200
        assert b"until we confirm it" in phone.ask(f"/c/{format_operation_id(world.council.id)}")[1]
        assert new.moot("gate", "restored", MILL, "--yes").code == 0
        wait_for_two_people(new)
    with new.running(warm_moot):
        assert problem not in fetch_host_status(new)["problems"]


@pytest.mark.slow
@pytest.mark.trio
async def test_members_of_a_closed_council_can_read_the_reason_and_download_their_data(
    tmp_path: Path, warm_moot: PreloadedMoot
) -> None:
    world, host = World(), HostHome(tmp_path / "host")
    world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("A bench.",))
    world.proposal(ADA, "A bench", "Of larch.")
    await host_council(host, MILL, world)
    page = f"/c/{format_operation_id(world.council.id)}"
    everything = f"/everything/{format_operation_id(world.council.id)}"
    with host.running(warm_moot):
        phone = host.phone(MILL, ADA)
        assert phone.sign_in() == 200
        assert phone.ask(page)[0] == 200
        assert host.moot("gate", "close", f"{phone.origin}{page}").code == 2, "members have a right to the reason"
        done = host.moot("gate", "close", f"{phone.origin}{page}", "--reason", "You sold stolen goods.")
        assert done.code == 0, done.err
        assert phone.sign_in() == 200
        for path in (page, "/", f"{page}/proposals"):
            status, html = phone.ask(path)
            assert (status, "You sold stolen goods." in html.decode()) == (410, True)
        assert phone.ask(f"{page}/operations", b"\x80")[0] in (404, 405)
        status, data = phone.ask(everything)
        assert status == 200
        with ZipFile(BytesIO(data)) as saved:
            assert any(b"Of larch." in saved.read(name) for name in saved.namelist() if name.endswith(".html"))
            (tmp_path / "council.log").write_bytes(saved.read("council.log"))
        assert host.moot("verify", str(tmp_path / "council.log")).code == 0
        stranger = host.phone(MILL)
        assert (stranger.ask(page)[0], stranger.ask(everything)[0]) == (403, 403)

        assert host.moot("gate", "reopen", MILL).code == 0
        assert phone.sign_in() == 200
        assert phone.ask(page)[0] == 200


@pytest.mark.slow
@pytest.mark.trio
async def test_a_blocked_council_shows_nothing_and_stays_on_the_disk(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    world, host = World(), HostHome(tmp_path / "host")
    await host_council(host, MILL, world)
    page = f"/c/{format_operation_id(world.council.id)}"
    with host.running(warm_moot):
        phone = host.phone(MILL, ADA)
        assert phone.sign_in() == 200
        assert host.moot("gate", "block", MILL, "--reason", "A court asked for it.").code == 0
        for path in (page, "/", "/open"):
            status, html = phone.ask(path)
            assert (status, "Valley Federation has closed it." in html.decode()) == (410, True)
            assert b"court" not in html, "only the administrator sees that"
        assert fetch_host_status(host)["councils"][0]["reason"] == "A court asked for it."
        assert count_operations(host) == len(world.said)


def start_group(host: HostHome, link: str, ip: str) -> str:
    """Start a group on the server's page, from the network address `ip`; return the address of the group's pages.

    link: the one with which the server lets people do that.
    """
    phone = host.phone(ip=ip)
    status, answer = phone.ask(link.removeprefix(phone.origin), {})
    assert status == 200, answer
    return str(answer["address"])


@pytest.mark.long
@pytest.mark.trio
async def test_group_can_be_started_while_strangers_start_many(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    """The server has room for three groups. One is in use, and strangers keep starting new ones in the other two.

    Someone who then starts a group must still get a place.
    """
    world, host = World(), HostHome(tmp_path / "host", rooms=3)
    world.admit(BEN, ADA)
    await host_council(host, MILL, world, people=2)
    with host.running(warm_moot):
        link = fetch_host_status(host)["link"]
        with ThreadPoolExecutor(12) as strangers:  # all press Start at the same moment
            rooms = set(strangers.map(lambda number: start_group(host, link, f"127.0.1.{number}"), range(1, 13)))
        assert len(rooms) == 12
        first, *others = (one["address"] for one in fetch_host_status(host)["councils"])
        assert (first, len(others), rooms.issuperset(others)) == (host.phone(MILL).origin, 2, True)
        ana = HostedPhone(Neighbour("Ana"), start_group(host, link, "127.0.0.1"))
        ana.found("Larch House")
        friend = HostedPhone(Neighbour("Ben"), ana.address)
        friend.join(ana.invite(1))
        ana.admit_applicants()
        friend.wait_until_admitted(60)
        wait_for_two_people(host, -1)
        rooms = [start_group(host, link, f"127.0.1.{number}") for number in range(1, 13)]
        assert [one["address"] for one in fetch_host_status(host)["councils"]] == [
            host.phone(MILL).origin,
            ana.address,
            rooms[-1],
        ]
        assert "Ben" in ana.open_page(f"{ana.path}/us")
        member = host.phone(MILL, ADA)
        assert member.sign_in() == 200

        assert host.moot("gate", "link", "--new").code == 0
        phone = host.phone()
        assert phone.ask(link.removeprefix(phone.origin), {})[0] == 400, "the old link ends for strangers"
