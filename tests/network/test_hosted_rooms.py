"""Tests of hosted councils' processes on a real server: they stop when idle, are killed, and are deleted."""

import os
import signal
import ssl
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from folkmoot.client.cancellation import pace_attempts
from folkmoot.runtime.hosting.wake_record import WakeRecord, load_wake_record
from folkmoot.testing import node_at
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.support.assemblies.small_assemblies import AssemblyCouncil
from tests.support.councils.small_councils import World
from tests.support.harness.clocks import Clock
from tests.support.nodes.hosted_rooms import ADA, BEN, LANE, MILL, find_process, find_sleep
from tests.support.nodes.hosts import HostHome, host_council, load_ballot, make_voting_council
from tests.support.services.tls_certificates import create_certificate
from tests.warm_moot import PreloadedMoot

HOUR, DAY = 3_600_000, 86_400_000


@pytest.mark.long
@pytest.mark.trio
async def test_a_vote_ends_in_time_though_its_room_was_killed(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host, ends = HostHome(tmp_path / "host"), int(time.time() * 1000) + 3 * DAY
    world, ballot = make_voting_council(ADA, ends)
    await host_council(host, MILL, world)
    with host.running(warm_moot):
        ada = host.phone(MILL, ADA)
        assert ada.sign_in() == 200
        vote = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
        ada.say(world.council.id, "ballot.cast", vote, (ballot,))
        assert load_wake_record(host.path / "rooms" / MILL) == WakeRecord(running=True, count=ends)

        before = find_process(host, MILL)
        assert before is not None
        os.kill(before, signal.SIGKILL)
        village_clock.wait_for(lambda: find_process(host, MILL) not in (None, before) or None)
        assert village_clock.wait_for(lambda: find_sleep(host, MILL)).count == ends
        assert find_process(host, MILL) is None

        village_clock.reach(ends - 200_000)
        village_clock.wait_for(lambda: find_process(host, MILL))
        assert time.time() * 1000 < ends, "it wakes before the vote ends"
        assert village_clock.wait_for(lambda: find_sleep(host, MILL)).count is None
    (instance,) = load_ballot(host.path / "rooms" / MILL, world, ballot).instances
    assert instance.agreement.decided is not None


@pytest.mark.long
@pytest.mark.trio
async def test_a_room_listens_and_extends_a_vote_if_its_host_was_off(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    ends = int(time.time() * 1000) + DAY
    world, ballot = make_voting_council(ADA, ends)
    await host_council(host, MILL, world, 2)
    with host.running(warm_moot):
        assert village_clock.wait_for(lambda: find_sleep(host, MILL)).count == ends
    village_clock.reach(ends + HOUR)
    with host.running(warm_moot):  # No one visits, so only the vote keeps the room running.
        village_clock.wait_for(lambda: find_process(host, MILL))
        rest = village_clock.wait_for(lambda: find_sleep(host, MILL))
    first, second = load_ballot(host.path / "rooms" / MILL, world, ballot).instances
    (close,) = first.closes.values()
    assert close.at >= ends + HOUR + 60_000
    assert rest.count == second.deadline


@pytest.mark.long
@pytest.mark.trio
async def test_a_sleeping_room_ends_the_votes_of_an_assembly_and_the_hold_of_its_texts(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host, us = HostHome(tmp_path / "host"), AssemblyCouncil(clock=int(time.time() * 1000) - 16 * DAY)
    world, text = us.world, us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    election, dues = ("The board", "schulze-winning/1", None, "board", False), ("Dues", "special", text, None, False)
    call = us.call(election, dues, after=16 * DAY - 600_000)
    us.reach(call)
    vote = us.open(call, 0, minutes=120)
    ends, released = world.council.ballot_box.ballots[vote].body.deadline, world.council.assemblies[call].ends
    await host_council(host, MILL, world)
    with host.running(warm_moot):
        choice = {"ballot": vote, "revision": 0, "choice": [[0], [1]]}
        for voter in (ADA, BEN):
            phone = host.phone(MILL, voter)
            assert phone.sign_in() == 200
            phone.say(world.council.id, "ballot.cast", choice, (format_operation_id(vote),))
        village_clock.pass_by(700)
        for due in (ends, released):
            assert village_clock.wait_for(lambda: find_sleep(host, MILL)).count == due
            village_clock.reach(due - 60_000)
            village_clock.wait_for(lambda: find_process(host, MILL))
        assert village_clock.wait_for(lambda: find_sleep(host, MILL)).count is None
    async with node_at(host.path / "rooms" / MILL) as node:
        head = node.service.councils[world.council.id].head
    assert (head.offices["board"], head.holds[call].held) == ((us.member(BEN),), False)


@pytest.mark.slow
@pytest.mark.trio
async def test_each_room_serves_only_its_council_and_stops_despite_an_open_page(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host, world, other = HostHome(tmp_path / "host"), World(), World(founder=BEN)
    await host_council(host, MILL, world)
    await host_council(host, LANE, other)
    with host.running(warm_moot):
        ada, ben = host.phone(MILL, ADA), host.phone(LANE, BEN)
        assert [ada.sign_in(), ben.sign_in()] == [200, 200]
        pages = [f"/c/{format_operation_id(one.council.id)}" for one in (world, other)]
        assert [[phone.ask(page)[0] for page in pages] for phone in (ada, ben)] == [[200, 403], [403, 200]]
        visited = village_clock.current_time()
        with ada.connect(["h2", "http/1.1"]) as connection:
            assert connection.selected_alpn_protocol() == "http/1.1", (
                "by HTTP/2 browsers ask one room for another's pages"
            )

        with ada.connect(["http/1.1"]) as connection:
            head = f"GET {pages[0]}/events HTTP/1.1\r\nhost: {ada.name}:{ada.port}\r\ncookie: {ada.cookie}\r\n\r\n"
            connection.sendall(head.encode())
            received = connection.recv(1 << 16)
            assert received.startswith(b"HTTP/1.1 200")
            village_clock.pass_by(400)
            assert find_process(host, MILL) is not None
            village_clock.pass_by(125)  # After a jump, the teller keeps the process running for a minute.
            village_clock.wait_for(lambda: village_clock.current_time() > visited + 597 or None)
            connected = village_clock.current_time()
            with ada.connect():
                village_clock.wait_for(lambda: find_sleep(host, MILL))
            assert village_clock.current_time() >= connected + 10, "on a slow network, a first request takes seconds"
            while chunk := connection.recv(1 << 16):
                received += chunk
        assert b"retry: 600000" in received, "otherwise the page would wake the room at once"
        assert ada.ask(pages[0])[0] == 200, "she is still signed in"


@pytest.mark.long
def test_a_room_without_a_council_is_deleted_after_an_hour(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    home = host.path / "rooms" / MILL
    home.mkdir(parents=True, mode=0o700)
    created = village_clock.wall() // 1_000_000
    with host.running(warm_moot):
        village_clock.wait_for(lambda: find_sleep(host, MILL))  # the host starts an unknown room at once, to inspect it
        assert host.phone(MILL).ask("/")[0] in (200, 403)
        village_clock.reach(created + HOUR - 100_000)
        village_clock.wait_for(lambda: None if home.exists() else True)
        assert village_clock.wall() // 1_000_000 >= created + HOUR


@pytest.mark.long
@pytest.mark.trio
async def test_a_room_that_is_in_use_gets_a_renewed_certificate(
    tmp_path: Path, warm_moot: PreloadedMoot, village_clock: Clock
) -> None:
    host = HostHome(tmp_path / "host")
    world = World()
    await host_council(host, MILL, world)
    renewed = create_certificate(tmp_path / "renewed", f"*.{host.domain}")
    with host.running(warm_moot):
        ada = host.phone(MILL, ADA)
        assert ada.sign_in() == 200  # This keeps the room running for ten minutes.
        before = find_process(host, MILL)
        for name in ("certificate.key", "certificate.pem"):
            (host.path / "gate" / "wildcard" / name).write_bytes((tmp_path / "renewed" / name).read_bytes())
        limit = village_clock.current_time() + 180
        village_clock.pass_by(60)
        village_clock.wait_for(
            lambda: find_process(host, MILL) != before or village_clock.current_time() > limit or None
        )
        with ada.connect() as connection:
            assert connection.getpeercert(binary_form=True) == ssl.PEM_cert_to_DER_cert(renewed)
        assert ada.ask(f"/c/{format_operation_id(world.council.id)}")[0] == 200, "she is still signed in"


def wait_until(at: int) -> None:
    """Return once the clock shows `at`, in ms since 1970."""
    assert any(time.time() * 1000 >= at for _ in pace_attempts(time.monotonic() + 60))


@contextmanager
def freeze_room(host: HostHome, begins: int, ends: int, process: int | None = None) -> Iterator[None]:
    """Freeze the mill's process, or another, between two times, in ms since 1970. The block runs at the beginning."""
    wait_until(begins)
    process = process or find_process(host, MILL)
    assert process is not None
    os.kill(process, signal.SIGSTOP)
    try:
        yield
        wait_until(ends)
    finally:
        os.kill(process, signal.SIGCONT)


def wait_for_ballot(host: HostHome, world: World, id: str, condition: Callable[[Ballot], object]) -> Ballot:
    """Return the mill's ballot once it meets a condition."""
    for _ in pace_attempts(time.monotonic() + 60):
        ballot = load_ballot(host.path / "rooms" / MILL, world, id)
        if condition(ballot):
            return ballot
    raise AssertionError("The ballot did not reach the expected state.")


@pytest.mark.long
@pytest.mark.trio
@pytest.mark.parametrize("frozen", ["room", "host"])
async def test_a_room_confirms_a_vote_that_a_freeze_held_up(tmp_path: Path, frozen: str) -> None:
    host = HostHome(tmp_path / "host")
    ends = int(time.time() * 1000) + 45_000
    world, ballot = make_voting_council(ADA, ends)
    await host_council(host, MILL, world)
    # A preloaded `moot` does not look for stalls.
    with host.running() as server, ThreadPoolExecutor() as phone:
        ada = host.phone(MILL, ADA)
        assert ada.sign_in() == 200
        at = ada.ask(f"/c/{format_operation_id(world.council.id)}/draft", {"needs": [ballot]})[1]
        body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
        deps = tuple(map(parse_operation_id, at["deps"]))
        vote = Draft(world.council.id, ADA.device(), at["depth"], deps, at["now"], "ballot.cast", body, ())
        with freeze_room(host, ends - 5000, ends + 2000, server if frozen == "host" else None):
            phone.submit(ada.ask, "/operations", vote.signed(ADA.device_seed()).encode())
        confirmed = wait_for_ballot(host, world, ballot, lambda one: one.seen or one.instances[0].closes)
    assert (len(confirmed.seen), len(confirmed.instances[0].closes)) == (1, 0)
