"""Tests: a teller learns which peers are steady, and extends a ballot if they do not answer at its deadline."""

from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from itertools import combinations, pairwise, permutations
from pathlib import Path

import pytest
import trio
import trio.testing

from node.engine.p2p import steady_peers
from node.engine.p2p.connection_times import ConnectionTimes
from node.engine.transport import Stream
from node.engine.transport.identify import IDENTIFY
from node.runtime.run import read_clock
from node.testing import connected, settled
from node.views.queries.ballots.ballot_states import was_cut_off
from protocol.council.voting.ballot import Ballot
from protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Teller

from .councils import GUARD, all_envelopes, connect_pairs, council_at, run_node_of, submit, write_operation

MINUTE = 60_000
DAY = 24 * 60 * MINUTE
PEER = b"p" * 32


def test_peer_is_steady_by_its_last_thirty_days_since_its_first_connection() -> None:
    times = ConnectionTimes(None)

    def run(days: range, connected: set[bytes]) -> bool:
        for day in days:
            times.add(day * DAY, DAY, {PEER}, connected)
        return ConnectionTimes(times.encode()).is_steady(PEER, days.stop * DAY)

    assert not run(range(10), set())
    assert run(range(10, 13), {PEER})
    assert run(range(13, 14), set())
    assert not run(range(14, 100), set())
    assert not run(range(100, 122), {PEER})
    assert run(range(122, 123), {PEER})


def test_outage_during_a_ballot_does_not_make_a_peer_unsteady() -> None:
    times = ConnectionTimes(None)
    for day in range(5):
        times.add(day * DAY, DAY, {PEER}, {PEER} if day < 2 else set())
    assert times.is_steady(PEER, DAY)
    assert not times.is_steady(PEER, 3 * DAY)


def test_wrong_date_erases_no_times() -> None:
    times = ConnectionTimes(None)
    times.add(100 * DAY, DAY, {PEER}, {PEER})
    times.add(900 * DAY, MINUTE, {PEER}, set())
    times.add(101 * DAY, MINUTE, {PEER}, set())
    assert times.is_steady(PEER, 101 * DAY)


async def ignore_request(stream: Stream) -> None:
    await trio.sleep_forever()


class Village:
    """A council's only teller and Ben's laptop, on real nodes with a clock that the test sets."""

    def __init__(self, folder: Path, stack: AsyncExitStack) -> None:
        durations = {"discussion": 0, "notice": 0, "extension": 600}
        self.world, (_, self.ben) = found_with_members("Ben", durations=durations)
        self.id, self.now, self._folder, self._stack = self.world.council.id, read_clock(), folder, stack
        self._hall_stack = AsyncExitStack()

    async def start(self) -> None:
        self.laptop = await self._stack.enter_async_context(run_node_of(self._folder, self.ben, clock=lambda: self.now))
        await submit(self.laptop, all_envelopes(self.world))
        await self._stack.enter_async_context(self._hall_stack)
        await self.restart_hall(0)

    async def restart_hall(self, pause: int) -> None:
        """Start the teller's node after `pause` ms without it, and let it sync with the laptop."""
        await self._hall_stack.aclose()
        self.now += pause
        self.hall = await self._hall_stack.enter_async_context(
            run_node_of(self._folder, self.world.teller, clock=lambda: self.now)
        )
        await submit(self.hall, all_envelopes(self.world))
        await self.connect()

    async def connect(self) -> None:
        await connect_pairs((self.hall, self.laptop))
        await self.hall.syncer.sync_now(self.laptop.host.peer, self.id)

    async def cut_line(self) -> None:
        self.hall.peer_connections.block_peer(self.laptop.host.peer, None, "The line is broken.")
        await connected(self.hall)
        self.hall.steady_peers.save()

    async def open_ballot(self, length: int) -> None:
        self.deadline = self.now + length
        await self.hall.teller.sign_due_operations(self.id)
        epoch = council_at(self.hall, self.id).head.digest
        terms = {"epoch": epoch, "question": {"rule": "majority-simple/1"}, "title": 0}
        self.opened = await write_operation(
            self.hall, self.ben, self.id, "ballot.open", {**terms, "deadline": self.deadline}, texts=("Tea?",)
        )
        await settled(self.hall, self.ballot.accepted)

    @property
    def ballot(self) -> Ballot:
        return council_at(self.hall, self.id).box.ballots[self.opened]

    async def close_at(self, now: int) -> bool:
        """Set the clock, let the teller close the ballot, and return whether that extended it."""
        self.now, attempts = now, len(self.ballot.instances)
        self.hall.teller.wake()
        await settled(self.hall, lambda: self.ballot.final is not None or len(self.ballot.instances) > attempts)
        return self.ballot.final is None


@asynccontextmanager
async def run_village(folder: Path) -> AsyncIterator[Village]:
    with trio.fail_after(GUARD):
        async with AsyncExitStack() as stack:
            village = Village(folder, stack)
            await village.start()
            yield village


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    ("laptop_is", "is_extended"),
    [("answering", False), ("rarely on", False), ("gone", True), ("silent", True), ("back too late", True)],
)
async def test_ballot_is_extended_only_if_a_steady_peer_is_lost(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, laptop_is: str, is_extended: bool
) -> None:
    async with run_village(tmp_path) as village:
        await village.open_ballot(10 * MINUTE)
        village.now += (2 if laptop_is == "rarely on" else 9) * MINUTE
        if laptop_is == "silent":
            monkeypatch.setattr(steady_peers, "ANSWER_SECONDS", 0.1)
            village.laptop.host.handle(IDENTIFY, ignore_request)
        elif laptop_is != "answering":
            await village.cut_line()
        if laptop_is == "back too late":
            village.hall.teller.recovery.begin(village.id, restored=True)  # It does nothing until the next sync.
            village.now = village.deadline
            village.hall.peer_connections.unblock_peer(village.laptop.host.peer)
            await village.connect()
            await settled(village.hall, lambda: len(village.ballot.instances) > 1 or bool(village.ballot.final))
        else:
            await village.close_at(village.deadline)
        assert was_cut_off(village.ballot) is is_extended
        if is_extended:
            vote = {"ballot": village.opened, "revision": 0, "choice": "yes"}
            await write_operation(village.hall, village.ben, village.id, "ballot.cast", vote, (village.opened,))
            await village.close_at(village.ballot.current.deadline)
            assert village.ballot.final is not None
            assert read_decision(village.ballot.final.record)["voted"] == 1


@pytest.mark.trio
async def test_only_a_long_ballot_waits_for_a_peer_that_was_away_throughout(tmp_path: Path) -> None:
    async with run_village(tmp_path) as village:
        village.now += DAY
        await village.cut_line()
        village.now += MINUTE
        await village.open_ballot(3 * MINUTE)
        assert not await village.close_at(village.deadline)
        await village.open_ballot(120 * MINUTE)
        assert await village.close_at(village.deadline)


@pytest.mark.slow
@pytest.mark.trio
async def test_teller_that_starts_or_wakes_counts_only_if_it_has_listened_before_the_deadline(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def assert_reported_as_off() -> None:
        await village.hall.teller.sign_due_operations(village.id)
        await trio.testing.wait_all_tasks_blocked()
        assert village.hall.steady_peers.check_connection(council_at(village.hall, village.id), village.ballot) is None
        assert await village.close_at(village.deadline + MINUTE)
        assert not was_cut_off(village.ballot)

    async with run_village(tmp_path) as village:
        village.now += DAY
        await village.open_ballot(10 * MINUTE)
        await village.restart_hall(10 * MINUTE - 41_000)
        assert not await village.close_at(village.deadline)

        await village.open_ballot(10 * MINUTE)
        await village.restart_hall(10 * MINUTE - 3_000)  # The laptop has synced, but phones have not tried again.
        village.now = village.deadline
        await assert_reported_as_off()

        await village.open_ballot(10 * MINUTE)
        await village.restart_hall(10 * MINUTE + 20_000)
        await assert_reported_as_off()

        await village.open_ballot(10 * MINUTE)
        asleep = 10 * MINUTE + 20_000
        village.now += asleep
        monkeypatch.setattr(village.hall.steady_peers, "_run_clock", lambda: village.now - asleep)
        await assert_reported_as_off()


@pytest.mark.long
@pytest.mark.trio
@pytest.mark.parametrize(("lost", "attempts"), [(2, 1), (5, 2)], ids=["a member and a teller", "everyone"])
async def test_four_tellers_extend_a_ballot_only_if_they_are_cut_off(tmp_path: Path, lost: int, attempts: int) -> None:
    halls = tuple(Teller(f"hall {number}") for number in range(4))
    world, (_, ben) = found_with_members("Ben", halls=halls, durations={"discussion": 0, "notice": 0, "extension": 300})
    id, now = world.council.id, read_clock()
    with trio.fail_after(GUARD):
        async with AsyncExitStack() as stack:
            nodes = [
                await stack.enter_async_context(run_node_of(tmp_path, who, clock=lambda: now)) for who in (ben, *halls)
            ]
            pairs = list(combinations(nodes, 2))

            async def connect() -> None:
                for one, other in permutations(nodes, 2):
                    one.peer_connections.unblock_peer(other.host.peer)
                await connect_pairs(*pairs)
                for one, other in permutations(nodes, 2):
                    await one.syncer.sync_now(other.host.peer, id)

            async def wait_for_tellers(condition) -> None:
                for node in nodes:
                    node.teller.wake()
                for node in nodes[1:]:
                    await settled(node, lambda node=node: condition(council_at(node, id).box.ballots.get(opened)))

            for node in nodes:
                await submit(node, all_envelopes(world))
            await connect()
            terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
            opened = await write_operation(
                nodes[0], ben, id, "ballot.open", {**terms, "deadline": now + 5 * MINUTE}, texts=("Tea?",)
            )
            await wait_for_tellers(lambda ballot: ballot is not None and len(ballot.accepts) == 4)
            now += 4 * MINUTE
            for one, other in pairs:
                if one in nodes[:lost]:
                    one.peer_connections.block_peer(other.host.peer, None, "The line is broken.")
                    other.peer_connections.block_peer(one.host.peer, None, "The line is broken.")
            for node in nodes[:lost]:
                await connected(node)
            vote = {"ballot": opened, "revision": 0, "choice": "yes"}
            await write_operation(nodes[0] if lost == 5 else nodes[-1], ben, id, "ballot.cast", vote, (opened,))
            for node in nodes[lost:-1]:
                await node.syncer.sync_now(nodes[-1].host.peer, id)
            now += MINUTE
            await wait_for_tellers(lambda ballot: bool(ballot.instances[0].closes))
            await connect()
            await wait_for_tellers(lambda ballot: ballot.instances[0].agreement.decided is not None)
            now += 600 * MINUTE  # All of them sleep through the end of the extension.
            if attempts > 1:
                for one, other in pairwise([*nodes[1:], nodes[1]]):
                    await one.syncer.sync_now(other.host.peer, id)
                    await one.teller.sign_due_operations(id)
                    assert not council_at(one, id).box.ballots[opened].current.closes
                now += MINUTE // 2
                await connect()
                now += MINUTE // 2
            await wait_for_tellers(lambda ballot: ballot.final is not None)
            ballot = council_at(nodes[-1], id).box.ballots[opened]
            assert (len(ballot.instances), read_decision(ballot.final.record)["voted"]) == (attempts, 1)
