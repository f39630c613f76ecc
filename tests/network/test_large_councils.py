"""In a large council, nodes keep a few connections, and each gets one copy of an operation."""

from collections import Counter
from collections.abc import AsyncIterator, Callable, Iterable
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import replace
from pathlib import Path

import pytest
import trio

from bench._village import BenchCouncil
from folkmoot.engine.home.config import Settings
from folkmoot.engine.p2p.gossip import Gossip
from folkmoot.engine.p2p.neighbours import NEIGHBOURS
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync_messages import NewOperations
from folkmoot.loopback_nodes import QUICK
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.run import Node, read_clock
from folkmoot.testing import node_at
from folkmoot_protocol.council.charter import FIRST_RULES

from .councils import GUARD, submit, wait_until_in_sync
from .large_councils import keys_of_member, run_dishonest_node, write_comment

pytestmark = pytest.mark.trio

SIZE = 9
NO_ROUNDS = replace(QUICK, every=3600.0, again=3600.0)
"""Intervals with which no regular sync hides that a push has failed."""


def build_village() -> BenchCouncil:
    return BenchCouncil(SIZE, addresses=[f"/ip4/127.0.0.1/tcp/{port}" for port in free_ports(SIZE)])


@asynccontextmanager
async def run_members(
    folder: Path,
    village: BenchCouncil,
    members: Iterable[int],
    pace: RetryIntervals = NO_ROUNDS,
    *,
    hidden: bool = False,
    clock: Callable[[], int] = read_clock,
) -> AsyncIterator[list[Node]]:
    """Run the nodes of some members, with the council's log. hidden: whether they accept no connections."""
    with trio.fail_after(GUARD):
        async with AsyncExitStack() as stack:
            nodes = []
            for member in members:
                settings = Settings(listen=() if hidden else (village.addresses[member],), mdns=False, api_port=0)
                running = node_at(
                    folder / str(member),
                    keys=keys_of_member(village, member),
                    settings=settings,
                    pace=pace,
                    clock=clock,
                )
                nodes.append(await stack.enter_async_context(running))
            for node in nodes:
                await submit(node, village.founding())
            yield nodes


async def wait_for(condition: Callable[[], object]) -> None:
    while not condition():
        await trio.testing.wait_all_tasks_blocked(0.02)


def has_synced_with_all_peers(node: Node) -> bool:
    peers = [peer for peer in node.peer_connections.list_known_peers() if peer.connected]
    has_due = any(state.due_times for state in node.syncer._peers.values())
    return len(peers) > NEIGHBOURS and all(peer.rules for peer in peers) and not node.syncer.is_active and not has_due


@pytest.mark.slow
async def test_each_node_gets_one_copy(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "folkmoot.engine.p2p.push_queue._NAMING_SECONDS", (3600, 3600)
    )  # Ids cannot overtake a slow teller.
    copies, take = Counter[bytes](), Gossip._take

    async def count(self: Gossip, peer: bytes, frame: NewOperations) -> bool:
        copies[peer] += len(frame.envelopes)
        return await take(self, peer, frame)

    village = build_village()
    async with (
        run_members(tmp_path, village, range(6)) as public,
        run_members(tmp_path, village, [6, 7, 8], hidden=True) as hidden,
    ):
        nodes, teller, author = [*public, *hidden], public[0], hidden[0]
        await wait_for(lambda: len(teller.host.list_connected_peers()) == SIZE - 1)
        await wait_for(lambda: all(map(has_synced_with_all_peers, nodes)))
        await wait_for(lambda: len(author.host.list_connected_peers()) == 1 + NEIGHBOURS)
        monkeypatch.setattr(Gossip, "_take", count)
        await submit(author, [write_comment(village, 6)])
        await wait_until_in_sync(village.id, *nodes)
        assert copies == {author.host.peer: 1 + NEIGHBOURS, teller.host.peer: SIZE - 2 - NEIGHBOURS}

        known = author.peer_connections.list_known_peers()
        assert all(peer.needed == peer.connected and peer.relay is None for peer in known)
        assert [peer.rules for peer in known if peer.peer == hidden[1].host.peer] == [None]
        author.peer_connections.start_survey(village.council.head.listed())
        await wait_for(lambda: all(peer.rules for peer in author.peer_connections.list_known_peers()))
        await wait_for(lambda: hidden[1].host.peer not in author.host.list_connected_peers())


@pytest.mark.slow
async def test_ids_reach_everyone_although_the_teller_and_three_members_withhold(tmp_path: Path) -> None:
    village = build_village()
    async with AsyncExitStack() as stack:
        for member in range(4):
            await stack.enter_async_context(run_dishonest_node(village, member))
        (honest,) = await stack.enter_async_context(run_members(tmp_path, village, [4]))
        hidden = await stack.enter_async_context(run_members(tmp_path, village, [5, 6, 7], hidden=True))
        await wait_for(lambda: all(honest.peer_connections.has_copy(village.id, node.host.peer) for node in hidden))
        await submit(hidden[0], [write_comment(village, 5)])
        await wait_until_in_sync(village.id, honest, *hidden)


async def list_by_place(node: Node, village: BenchCouncil) -> list[int]:
    """Return the members in the order in which a node chooses its neighbours. None of them may be running."""
    keeper = node.peer_connections._keeper
    await wait_for(lambda: len(keeper.plan.neighbours) == SIZE - 2)
    numbers = {village.node(member): member for member in range(SIZE)}
    return [numbers[peer] for peer in keeper.plan.neighbours]


@pytest.mark.slow
async def test_survey_renews_known_rules_and_visit_ends_only_after_a_sync(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def never_dial(*_: object) -> None:
        await trio.sleep_forever()

    village = build_village()
    async with run_members(tmp_path, village, [8], hidden=True) as (node,), AsyncExitStack() as stack:
        connections, (*first, last) = node.peer_connections, await list_by_place(node, village)
        for member in first[:NEIGHBOURS]:
            await stack.enter_async_context(run_dishonest_node(village, member))
        connections._keeper.dial_all_now()
        await wait_for(lambda: len(node.host.list_connected_peers()) == NEIGHBOURS)
        ben = village.node(last)
        connections.handle_known_rules(ben, ("folkmoot/0",))
        # Ben's node dials no one, so only a survey can find out that it was upgraded.
        monkeypatch.setattr("folkmoot.engine.p2p.connection_keeper.ConnectionKeeper._dial", never_dial)
        await stack.enter_async_context(run_members(tmp_path, village, [last]))
        await connections.survey([ben])
        await wait_for(lambda: FIRST_RULES in connections._routes[ben].known_rules)

        # A regular visit passes over members that do not sync, and ends at one that does.
        monkeypatch.setattr("folkmoot.engine.p2p.peer_visits.order_members", lambda _, members: list(members.values()))
        monkeypatch.setattr("folkmoot.engine.p2p.peer_visits._SYNC_SECONDS", 0.0)
        await connections.disconnect(ben)
        silent = await stack.enter_async_context(run_dishonest_node(village, first[NEIGHBOURS]))
        await connections._keeper.visits._visit_any(village.id, {b"1": {silent.peer}, b"2": {ben}})
        assert ben in node.host.list_connected_peers()
        monkeypatch.setattr("folkmoot.engine.p2p.peer_visits._SYNC_SECONDS", 3600.0)
        for peer in (silent.peer, ben):
            await connections.disconnect(peer)
        await connections._keeper.visits._visit_any(village.id, {b"1": {ben}, b"2": {silent.peer}})
        assert silent.peer not in node.host.list_connected_peers()


async def test_node_that_lacks_the_council_takes_no_place_of_a_neighbour(tmp_path: Path) -> None:
    village = build_village()
    async with run_members(tmp_path, village, [8], hidden=True) as (node,), AsyncExitStack() as stack:
        keeper, (empty, *others) = node.peer_connections._keeper, await list_by_place(node, village)
        settings = Settings(listen=(village.addresses[empty],), mdns=False, api_port=0)
        await stack.enter_async_context(
            node_at(tmp_path / "empty", keys=keys_of_member(village, empty), settings=settings)
        )
        for member in others:
            await stack.enter_async_context(run_dishonest_node(village, member))
        keeper.dial_all_now()
        await wait_for(lambda: node.service.peer_branches.list_refusing_peers(village.id))
        assert list(keeper.compute_plan().neighbours) == [village.node(m) for m in (empty, *others[:NEIGHBOURS])]


@pytest.mark.slow
async def test_one_differing_clock_is_compared_with_the_others(tmp_path: Path) -> None:
    village, ahead = build_village(), 0
    async with (
        run_members(tmp_path, village, [0], clock=lambda: read_clock() + ahead) as (teller,),
        run_members(tmp_path, village, [1, 2]),
        run_members(tmp_path, village, [8], hidden=True) as (node,),
    ):
        clocks = node.teller.clocks
        await wait_for(lambda: len(clocks._offsets) == 3 and not node.syncer.is_active)
        await wait_for(lambda: not any(state.due_times for state in node.syncer._peers.values()))
        clocks._offsets.clear()  # as after ten idle minutes
        ahead = 3_600_000
        await node.syncer.sync_now(teller.host.peer, village.id)
        await wait_for(lambda: len(clocks._offsets) == 3)
        assert clocks.describe_own_offset() is None
        assert "votes end too early" in clocks.describe_peer_offset(teller.host.peer)


async def test_teller_always_asks_a_node_that_is_not_a_teller(tmp_path: Path) -> None:
    village = BenchCouncil(5, tellers=4, addresses=[f"/ip4/127.0.0.1/tcp/{port}" for port in free_ports(5)])
    async with run_members(tmp_path, village, [0]) as (teller,), AsyncExitStack() as stack:
        for member in range(1, 5):
            host = await stack.enter_async_context(run_dishonest_node(village, member))
            await host.dial(teller.host.addresses[0])
        await wait_for(lambda: len(teller.syncer._peers) == 4)
        rounds = [teller.syncer._choose_round(village.id) for _ in range(50 * 16)]
        assert all(village.node(4) in peers for peers in rounds[15::16])


@pytest.mark.long
async def test_visit_brings_what_all_neighbours_withhold_and_then_ends(tmp_path: Path) -> None:
    village = build_village()
    async with run_members(tmp_path, village, [8], replace(NO_ROUNDS, visit=0.5), hidden=True) as (victim,):
        # Its neighbours are only known now. They are the only ones that it dials by itself, and all are dishonest.
        keeper = victim.peer_connections._keeper
        *first, last = await list_by_place(victim, village)
        async with AsyncExitStack() as stack:
            for member in first[:NEIGHBOURS]:
                await stack.enter_async_context(run_dishonest_node(village, member))
            await wait_for(lambda: len(keeper.plan.neighbours) == NEIGHBOURS)
            write_comment(village, last)
            (honest,) = await stack.enter_async_context(run_members(tmp_path, village, [last]))
            await wait_until_in_sync(village.id, victim, honest)
            await wait_for(lambda: honest.host.peer not in victim.host.list_connected_peers())
