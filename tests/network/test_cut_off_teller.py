"""Tests on real nodes: a teller asks its witnesses at a deadline, and waits if they do not answer."""

from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from itertools import combinations, pairwise, permutations
from pathlib import Path

import pytest
import trio

from folkmoot.engine.tellers import witness_questions
from folkmoot.engine.transport import Stream
from folkmoot.engine.transport.identify import IDENTIFY
from folkmoot.runtime.run import read_clock
from folkmoot.testing import connected, settled
from folkmoot_protocol.council.teller_tasks.proposed_closes import get_latest_end
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Teller

from .councils import GUARD, all_envelopes, connect_pairs, council_at, run_node_of, submit, write_operation

MINUTE = 60_000
DAY = 24 * 60 * MINUTE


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
        self.hall.last_minute._is_simulated = False  # This clock stands for the real one.
        await submit(self.hall, all_envelopes(self.world))
        await self.connect()

    async def connect(self) -> None:
        await connect_pairs((self.hall, self.laptop))
        await self.hall.syncer.sync_now(self.laptop.host.peer, self.id)

    async def cut_line(self) -> None:
        self.hall.peer_connections.block_peer(self.laptop.host.peer, None, "The line is broken.")
        await connected(self.hall)

    def pass_time(self, until: int) -> None:
        """Set the clock, between two ticks."""
        self.hall.last_minute.tick(has_run=True)
        self.now = until
        self.hall.last_minute.tick(has_run=True)

    def find_wait(self) -> str | None:
        wait = self.hall.service.find_count_wait(council_at(self.hall, self.id), self.ballot)
        return None if wait is None else wait.reason

    async def open_ballot(self, length: int) -> None:
        self.deadline = self.now + length
        await self.hall.teller.sign_due_operations(self.id)
        epoch = council_at(self.hall, self.id).head.digest
        terms = {"epoch": epoch, "question": {"rule": "majority-simple/1"}, "title": 0}
        self.opened = await write_operation(
            self.hall, self.ben, self.id, "ballot.open", {**terms, "deadline": self.deadline}, texts=("Tea?",)
        )
        await settled(self.hall, self.ballot.accepted)
        await self.laptop.syncer.sync_now(self.hall.host.peer, self.id)

    @property
    def ballot(self) -> Ballot:
        return council_at(self.hall, self.id).ballot_box.ballots[self.opened]

    async def close_at(self, now: int) -> bool:
        """Set the clock, let the teller close the ballot, and return whether that extended it."""
        attempts = len(self.ballot.instances)
        self.pass_time(now)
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
@pytest.mark.parametrize("laptop_is", ["answering", "rarely on", "next door", "gone", "silent"])
async def test_ballot_waits_only_for_a_node_that_has_stayed_on_outside(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, laptop_is: str
) -> None:
    async with run_village(tmp_path) as village:
        if laptop_is != "next door":  # All nodes of a test are on one computer.
            village.hall.last_minute.list_local_peers = frozenset
        village.pass_time(village.now + (MINUTE if laptop_is == "rarely on" else DAY))
        await village.open_ballot(10 * MINUTE)
        if laptop_is == "silent":
            monkeypatch.setattr(witness_questions, "ANSWER_MS", 1000)
            village.laptop.host.handle(IDENTIFY, ignore_request)
        elif laptop_is != "answering":
            await village.cut_line()
        if laptop_is not in ("gone", "silent"):
            assert not await village.close_at(village.deadline)
            return
        village.pass_time(village.deadline)
        await settled(village.hall, lambda: village.find_wait() == "connection")
        members_pages = village.laptop.service.changed
        village.pass_time(village.deadline + 5 * MINUTE)
        village.laptop.last_minute.tick()
        assert members_pages.is_set()
        vote = {"ballot": village.opened, "revision": 0, "choice": "yes"}
        await write_operation(village.hall, village.ben, village.id, "ballot.cast", vote, (village.opened,))
        assert not village.ballot.current.closes
        if laptop_is == "gone":
            village.hall.peer_connections.unblock_peer(village.laptop.host.peer)
            await village.connect()
            assert await village.close_at(village.now + 2 * MINUTE)
            assert not await village.close_at(village.ballot.current.deadline)
        else:
            assert await village.close_at(get_latest_end(village.ballot))
            assert not await village.close_at(get_latest_end(village.ballot))
        assert read_decision(village.ballot.final.record)["voted"] == 1


@pytest.mark.slow
@pytest.mark.trio
async def test_start_only_delays_the_ballots_that_it_has_interrupted(tmp_path: Path) -> None:
    async with run_village(tmp_path) as village:
        await village.open_ballot(MINUTE // 2)
        assert not await village.close_at(village.deadline)

        await village.open_ballot(10 * MINUTE)
        await village.restart_hall(7 * MINUTE)
        village.pass_time(village.deadline + 5 * MINUTE)
        assert village.find_wait() == "listening"
        assert not await village.close_at(village.deadline + 7 * MINUTE)

        await village.open_ballot(10 * MINUTE)
        await village.restart_hall(10 * MINUTE - 3_000)
        village.pass_time(village.deadline + MINUTE // 2)
        assert village.find_wait() == "listening"
        assert await village.close_at(village.deadline + 2 * MINUTE)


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
                    await settled(
                        node, lambda node=node: condition(council_at(node, id).ballot_box.ballots.get(opened))
                    )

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
                    assert not council_at(one, id).ballot_box.ballots[opened].current.closes
                now += MINUTE // 2
                await connect()
                now += MINUTE // 2
            await wait_for_tellers(lambda ballot: ballot.final is not None)
            ballot = council_at(nodes[-1], id).ballot_box.ballots[opened]
            assert (len(ballot.instances), read_decision(ballot.final.record)["voted"]) == (attempts, 1)
