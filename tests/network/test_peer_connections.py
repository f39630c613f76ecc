"""Tests: which peers a node finds by itself, and what it does if it cannot reach them."""

from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.home.config import Settings
from folkmoot.engine.transport import DialTarget, Discovered, Host
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.run import Node
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, connected
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from tests.support.councils.small_councils import Person, World

from .councils import (
    GUARD,
    HALL,
    all_envelopes,
    connect_pairs,
    council_at,
    make_people,
    run_node_of,
    submit,
    wait_until_in_sync,
    write_operation,
)
from .test_sync import request_of

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = make_people(3)


def get_peer_status(node: Node, who: Person) -> tuple[str, bool]:
    """Return how a node learned the address of someone's node, and whether it is connected to that node."""
    (neighbour,) = [each for each in node.peer_connections.list_known_peers() if each.peer == who.node]
    return neighbour.source, neighbour.connected


async def test_a_peer_that_starts_later_is_found(tmp_path: Path) -> None:
    (port,) = free_ports(1)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben:
            where = f"/ip4/127.0.0.1/tcp/{port}/p2p/{format_node_key(ADA.node)}"
            await ben.peer_connections.add_peer(parse_address(where))
            assert get_peer_status(ben, ADA) == ("person", False)
            settings = Settings(listen=(f"/ip4/127.0.0.1/tcp/{port}",), mdns=False)
            async with run_node_of(tmp_path, ADA, settings=settings) as ada:
                await connected(ben, ada.host.peer)
                assert get_peer_status(ben, ADA) == ("person", True)


async def test_peers_of_the_settings_are_dialled_from_the_start(tmp_path: Path) -> None:
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada:
            settings = Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, peers=(address(ada),))
            async with run_node_of(tmp_path, BEN, settings=settings) as ben:
                await connected(ben, ada.host.peer)
                assert get_peer_status(ben, ADA) == ("settings", True)


async def test_peer_on_the_roll_is_dialled_at_its_enrolled_address(tmp_path: Path) -> None:
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    membership = world.council.head.persons()[ADA.key]
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            possession = sign(ADA.node_seed, NODE_DOMAIN, node_message(membership, ADA.node))
            addresses = ["nowhere at all", *ada.peer_connections.list_own_addresses()]
            world.say(ADA, "node.enrol", {"node": ADA.node, "possession": possession, "addresses": addresses})
            assert world.epoch() is not None
            for node in (ada, ben):
                await submit(node, all_envelopes(world))
            await connected(ben, ada.host.peer)
            assert get_peer_status(ben, ADA) == ("roll", True)


async def test_node_does_not_dial_its_own_address(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Two computers behind different routers often have the same local address."""
    dialled: list[str] = []
    dial = Host.dial_any

    async def watched(self: Host, peer: bytes, targets: list[DialTarget]) -> DialTarget | None:
        dialled.extend(str(target.address) for target in targets)
        return await dial(self, peer, targets)

    monkeypatch.setattr(Host, "dial_any", watched)
    ours, theirs = (f"/ip4/127.0.0.1/tcp/{port}" for port in free_ports(2))
    suffix = f"/p2p/{format_node_key(CLEO.node)}"
    with trio.fail_after(GUARD):
        async with run_node_of(
            tmp_path, BEN, settings=Settings(listen=(ours,), mdns=False, peers=(ours + suffix,))
        ) as ben:
            await ben.peer_connections.add_peer(parse_address(theirs + suffix))
            while theirs + suffix not in dialled:
                await trio.testing.wait_all_tasks_blocked(0.001)
    assert set(dialled) == {theirs + suffix}


async def test_own_address_and_address_without_peer_id_are_refused(tmp_path: Path) -> None:
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada:
            with pytest.raises(Refused, match="has no PeerId"):
                await ada.peer_connections.add_peer(parse_address("/ip4/127.0.0.1/tcp/1"))
            with pytest.raises(Refused, match="is the address of this node itself"):
                await ada.peer_connections.add_peer(parse_address(address(ada)))


async def test_ban_survives_a_restart_until_it_expires(tmp_path: Path) -> None:
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada:
            async with run_node_of(tmp_path, BEN) as ben:
                await connect_pairs((ben, ada))
                ben.peer_connections.block_peer(ADA.node, None, "asked")
                await connected(ben)
            async with run_node_of(tmp_path, BEN) as ben:
                (ban,) = ben.peer_connections.list_blocked_peers()
                assert (ban.peer, ban.until, ban.reason) == (ADA.node, None, "asked")
                assert ben.host.is_blocked(ADA.node)
                ben.peer_connections.unblock_peer(ADA.node)
                await connected(ben, ADA.node)
                assert ben.peer_connections.list_blocked_peers() == []
                ben.peer_connections.block_peer(ADA.node, 3600, "for a while")
                await connected(ben)
            later = ben.service.clock() + 3_600_001
            async with run_node_of(tmp_path, BEN, clock=lambda: later) as ben:
                assert ben.peer_connections.list_blocked_peers() == []
                await connected(ben, ADA.node)


async def test_a_forgotten_peer_is_not_dialled_again(tmp_path: Path) -> None:
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben:
            async with run_node_of(tmp_path, ADA) as ada:
                await connect_pairs((ben, ada))
                ben.peer_connections.forget_peer(ADA.node)
                assert ADA.node not in ben.peer_connections._keeper.plan.wanted
            await connected(ben)


async def test_request_to_join_is_delivered_once_the_hall_is_online(tmp_path: Path) -> None:
    """None of the nodes that the invitation code names is online, and the applicant stops her own
    computer meanwhile.
    """
    world = World(founder=ADA)
    request = request_of(BEN, world, world.invite(ADA))
    id, request_id = world.council.id, request.operation.id
    (port,) = free_ports(1)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben:
            await ben.service.request_join(request.encode(), [(HALL.node, (f"/ip4/127.0.0.1/tcp/{port}",))])
            assert [pending.state for pending in ben.service.list_pending_joins()] == ["waiting"]
        settings = Settings(listen=(f"/ip4/127.0.0.1/tcp/{port}",), mdns=False)
        async with run_node_of(tmp_path, BEN) as ben, run_node_of(tmp_path, HALL, settings=settings) as hall:
            await submit(hall, all_envelopes(world))
            while request_id not in council_at(hall, id):
                await hall.service.changed.wait()
            await write_operation(
                hall, ADA, id, "motion.move", {"effect": {"kind": "admit", "request": request_id}}, (request_id,)
            )
            await wait_until_in_sync(id, hall, ben)
            assert [pending.state for pending in ben.service.list_pending_joins()] == ["admitted"]


async def test_all_peers_are_dialled_at_once_after_an_outage(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The first connection after an outage shows that the network is back, so retry delays no longer apply."""
    monkeypatch.setattr("folkmoot.engine.p2p.connection_keeper.FIRST_DELAY", 3600.0)
    (port,) = free_ports(1)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben:
            await ben.peer_connections.add_peer(
                parse_address(f"/ip4/127.0.0.1/tcp/{port}/p2p/{format_node_key(CLEO.node)}")
            )
            while [each.problem for each in ben.peer_connections.list_known_peers() if each.peer == CLEO.node] == [
                None
            ]:
                await trio.testing.wait_all_tasks_blocked(0.001)
            settings = Settings(listen=(f"/ip4/127.0.0.1/tcp/{port}",), mdns=False)
            async with run_node_of(tmp_path, CLEO, settings=settings), run_node_of(tmp_path, ADA) as ada:
                await ada.peer_connections.add_peer(parse_address(address(ben)))
                await connected(ben, ADA.node, CLEO.node)


async def test_local_peer_is_dialled_once_the_roll_lists_her(tmp_path: Path) -> None:
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            ada.host._connections._notices.publish(Discovered(ben.host.peer, (address(ben),)))
            await trio.testing.wait_all_tasks_blocked()
            await submit(ada, all_envelopes(world))
            await connected(ada, ben.host.peer)


@pytest.mark.parametrize("by", ["address", "ticket"])
async def test_peer_that_is_added_again_is_dialled_at_once(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, by: str
) -> None:
    """Earlier failures do not delay the dial: a user who adds a peer again may know that its computer is on.

    by: how the peer is added.
    """
    monkeypatch.setattr("folkmoot.engine.p2p.connection_keeper.FIRST_DELAY", 3600.0)
    (port,) = free_ports(1)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben:

            async def add_peer() -> None:
                where = f"/ip4/127.0.0.1/tcp/{port}"
                if by == "address":
                    await ben.peer_connections.add_peer(parse_address(f"{where}/p2p/{format_node_key(CLEO.node)}"))
                else:
                    await ben.service.fetch_council(bytes(32), [(CLEO.node, (where,))])

            await add_peer()
            while [each.problem for each in ben.peer_connections.list_known_peers()] == [None]:
                await trio.testing.wait_all_tasks_blocked(0.001)
            settings = Settings(listen=(f"/ip4/127.0.0.1/tcp/{port}",), mdns=False)
            async with run_node_of(tmp_path, CLEO, settings=settings):
                await add_peer()
                await connected(ben, CLEO.node)


async def test_address_of_a_pending_ticket_comes_before_an_older_one(tmp_path: Path) -> None:
    """An older ticket has another address, at which the node was once reached. It must not replace the new one."""
    old, new = "/ip4/127.0.0.1/tcp/1", "/ip4/127.0.0.1/tcp/2"
    async with run_node_of(tmp_path, BEN) as ben:
        for council, where in ((b"a" * 32, new), (b"b" * 32, old)):
            await ben.service.fetch_council(council, [(HALL.node, (where,))])
        ben.service.settle_join(b"b" * 32, "admitted")
        ben.peer_connections.refresh_routes()
        assert [each.addresses for each in ben.peer_connections.list_known_peers()] == [(new, old)]
