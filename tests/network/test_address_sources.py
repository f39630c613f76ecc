"""Which addresses a node takes from other nodes and from invitations, and which it passes on."""

from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.peer_dialler import list_dial_targets
from folkmoot.testing import connected
from folkmoot.views.queries.councils import list_invitation_addresses
from tests.support.councils.small_councils import Teller

from .councils import GUARD, all_envelopes, connect_pairs, council_at, run_node_of, submit, wait_until_in_sync
from .libp2p_hosts import host_settings, run_hosts
from .test_epoch_delivery import build_valley

pytestmark = pytest.mark.trio

NAME, PRIVATE = "/dns/mill.example.org/tcp/443", "/ip4/127.0.0.1/tcp/8080"


@pytest.mark.parametrize("is_far", [True, False])
async def test_peer_in_another_network_can_only_name_public_addresses(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_far: bool
) -> None:
    _, _, people, _ = build_valley()
    if is_far:
        monkeypatch.setattr("folkmoot.engine.transport.connections.is_public_ip", lambda _: True)
    async with run_hosts(host_settings(9, listen=(), announce=(NAME, PRIVATE))) as (peer,):
        async with run_node_of(tmp_path, people[0]) as node:
            await peer.dial(node.host.addresses[0])
            await connected(node, peer.peer)
            await node.peer_connections._routes.fetch_addresses(peer.peer)
        async with run_node_of(tmp_path, people[0]) as node:
            targets = list_dial_targets(peer.peer, node.peer_connections._routes[peer.peer], [])
    assert {target.address.host: target.must_be_public for target in targets} == (
        {"mill.example.org": True} if is_far else {"mill.example.org": False, "127.0.0.1": False}
    )


async def test_node_in_an_invitation_is_dropped_unless_it_is_in_the_council(tmp_path: Path) -> None:
    parent, child, people, _ = build_valley()
    outsider = bytes([7]) * 32
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, people[0]) as ada, run_node_of(tmp_path, Teller("valley 0")) as hall:
            await submit(ada, all_envelopes(child))
            await submit(hall, all_envelopes(parent))
            await ada.service.fetch_council(parent.council.id, [(outsider, ()), (hall.host.peer, ())])
            keeper = ada.peer_connections._keeper
            assert (keeper.compute_plan().is_wanted(outsider), ada.host.is_known(outsider)) == (True, True)
            await connect_pairs((hall, ada))
            await wait_until_in_sync(parent.council.id, hall, ada)
            await ada.syncer.sync_now(hall.host.peer, parent.council.id)
            assert (keeper.compute_plan().is_wanted(outsider), ada.host.is_known(outsider)) == (False, False)
            assert keeper.compute_plan().is_wanted(hall.host.peer)


async def test_invitation_has_a_members_own_word_only_after_it_has_worked(tmp_path: Path) -> None:
    _, child, people, _ = build_valley()
    member, teller = people[1].node, child.teller.node
    async with run_node_of(tmp_path, people[0]) as ada:
        await submit(ada, all_envelopes(child))

        def list_nodes_with_name() -> set[bytes]:
            nodes = list_invitation_addresses(ada.service, council_at(ada, child.council.id), ada.peer_connections)
            return {node for node, addresses in nodes if NAME in addresses}

        for peer in (member, teller):
            ada.peer_connections.block_peer(peer, None, "The name must not be dialled.")
            ada.peer_connections.handle_record(peer, (NAME,))
        assert list_nodes_with_name() == {teller}
        ada.peer_connections._routes[member].reached_at = NAME
        assert list_nodes_with_name() == {teller, member}
