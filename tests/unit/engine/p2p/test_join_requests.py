"""Tests of councils that a node is about to join: requests that wait, and different answers from several nodes."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from random import Random
from types import SimpleNamespace

import pytest
import trio
from trio.testing import wait_all_tasks_blocked

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.council_download import CouncilDownloads
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync_messages import RefusalFrame
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL, LATER_REFUSAL, SyncReport
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.support.isolated_tasks import IsolatedNursery
from tests.support.councils.small_councils import Person, World, seed

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")
DAY = 86_400
PACE = RetryIntervals()


def elapsed_ms(begin: float = 0) -> int:
    """Return the time since `begin` in ms, by the clock that the test advances. begin: in seconds."""
    return round((trio.current_time() - begin) * 1000)


class InvitingNode:
    """The only connected node that the invitation code names. It receives the request to join and always answers
    `answer`.
    """

    def __init__(self, new: CouncilDownloads, asked: PendingJoin) -> None:
        self.new, self.asked = new, asked
        self.answer: RefusalFrame | None = None
        self.brought = 0

    async def deliver(self, peer: bytes, envelope: bytes) -> RefusalFrame | None:
        self.brought += 1
        return self.answer

    async def during(self, seconds: float) -> int:
        """Let this time pass, and return how often the request to join was delivered in it."""
        before = self.brought
        await trio.sleep(seconds)
        return self.brought - before


@asynccontextmanager
async def open_join_request(service: CouncilService, pace: RetryIntervals = PACE) -> AsyncIterator[InvitingNode]:
    """Let Ben ask to join with an invitation code that names one node, or restart his node after he has asked.

    Yield the node that receives his requests. pace: the intervals between attempts.
    """
    world, hall = World(founder=ADA), seed("hall")
    invitation = world.invite(ADA)
    world.request(invitation, BEN, time=0)
    before = service.list_open_joins()
    asked = before[0] if before else await service.request_join(world.said[-1].encode(), [(hall, ())])
    assert isinstance(asked, PendingJoin)

    async def ask(peer: bytes, council: bytes) -> SyncReport:
        return SyncReport(refused=CLOSED_REFUSAL)

    host = SimpleNamespace(list_connected_peers=lambda: {hall})
    async with trio.open_nursery() as nursery:
        downloads = CouncilDownloads(host, service, IsolatedNursery(nursery, "sync"), Random(0), pace, ask, None)
        door = InvitingNode(downloads, asked)
        downloads.send_operation = door.deliver
        downloads.start_download(asked)
        yield door
        nursery.cancel_scope.cancel()


@pytest.mark.slow
async def test_a_waiting_request_is_sent_at_growing_intervals(tmp_path: Path, autojump_clock: object) -> None:
    service = CouncilService(Store(tmp_path / "folkmoot.db"), lambda: 0, seed("node"))
    async with open_join_request(service) as door:
        assert await door.during(60) > 8, "who just asked stands there and waits"
        await door.during(DAY)
        assert 200 < await door.during(DAY) < 400
        hall, elsewhere = seed("hall"), seed("elsewhere")
        for reason, times in (
            ({"peer": hall}, 1),
            ({"council": door.asked.council}, 1),
            ({"peer": elsewhere}, 0),
            ({"council": elsewhere}, 0),
        ):
            before = door.brought
            door.new.retry_now(**reason)
            await wait_all_tasks_blocked()
            assert door.brought - before == times, reason
        often = 0
        for _ in range(100):  # a connection that drops every minute
            door.new.retry_now(peer=hall)
            often += await door.during(60)
        assert 100 <= often < 300
        await door.during(DAY)
        door.new.start_download(door.asked)
        assert await door.during(60) > 8, "somebody asks again"


async def test_a_request_with_an_unknown_ticket_is_repeated_at_growing_intervals(
    tmp_path: Path, autojump_clock: object
) -> None:
    """The node that was asked was offline for a day, and comes back before the person who created the invitation.

    So it does not know the invitation yet.
    """
    service = CouncilService(Store(tmp_path / "folkmoot.db"), lambda: 0, seed("node"))
    async with open_join_request(service) as door:
        door.answer = LATER_REFUSAL
        await door.during(DAY)
        assert await door.during(60) < 2
        door.answer = CLOSED_REFUSAL
        door.new.retry_now(peer=seed("hall"))
        assert await door.during(60) > 8
        await door.during(DAY)
        door.new.retry_now(peer=seed("hall"))  # a mere reconnect does not reset the interval
        assert await door.during(60) < 5


async def test_refused_request_is_resent_unless_its_ticket_has_expired(tmp_path: Path, autojump_clock: object) -> None:
    """Later decisions of the council may change whether the invitation is valid, but not when it expired."""
    service = CouncilService(Store(tmp_path / "folkmoot.db"), elapsed_ms, seed("node"))

    def get_status() -> tuple[str, str]:
        (pending,) = service.list_pending_joins()
        return pending.state, pending.message

    async with open_join_request(service) as door:
        for rule in ("ticket-used", "ticket-withdrawn", "member", "device-ended"):
            door.answer = RefusalFrame(rule, f"No: {rule}.")
            await door.during(600)
            assert get_status() == ("refused", f"No: {rule}.")
            door.answer = CLOSED_REFUSAL
            assert await door.during(600)
            assert get_status() == ("refused", f"No: {rule}."), "it was told nothing new"
            door.answer = None
            await door.during(600)
            assert get_status() == ("delivered", "")
        door.answer = RefusalFrame("ticket-expired", "It is too late.")
        await door.during(600)
        assert get_status() == ("refused", "It is too late.")
        assert not await door.during(DAY)
        assert not service.list_open_joins()


@pytest.mark.slow
async def test_a_refused_request_is_not_sent_for_ever(tmp_path: Path, autojump_clock: object) -> None:
    slow = RetryIntervals(ask=3600, ask_most=3600)  # long intervals keep the simulated days cheap
    for starts_again in (False, True):
        service = CouncilService(
            Store(tmp_path / f"{starts_again}.db"), partial(elapsed_ms, trio.current_time()), seed("node")
        )
        async with open_join_request(service, slow) as door:
            await door.during(40 * DAY)
            assert await door.during(DAY), "nobody refused it"
            door.answer = RefusalFrame("ticket-used", "It is used up.")
            await door.during(6 * DAY)
            assert await door.during(DAY / 2)
            if not starts_again:
                await door.during(DAY)
                assert not await door.during(DAY)
        if starts_again:
            async with open_join_request(service, slow) as door:
                assert not await door.during(DAY)
        assert not service.list_open_joins()
        assert [(pending.state, pending.message) for pending in service.list_pending_joins()] == [
            ("refused", "It is used up.")
        ]


async def test_an_admission_by_one_node_is_not_undone_by_another(tmp_path: Path) -> None:
    service = CouncilService(Store(tmp_path / "folkmoot.db"), lambda: 0, seed("node"))

    async def ask(peer: bytes, council: bytes) -> SyncReport:
        service.settle_join(council, "admitted")  # by a sync with another node, while this one has no news
        return SyncReport(refused=CLOSED_REFUSAL)

    asked = await service.fetch_council(seed("council"), [(seed("one"), ()), (seed("other"), ())])
    downloads = CouncilDownloads(None, service, None, None, None, ask, None)
    await downloads._ask_for(asked, seed("one"))
    assert [pending.state for pending in service.list_pending_joins()] == ["admitted"]
