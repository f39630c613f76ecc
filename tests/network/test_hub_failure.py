"""Tests: nodes of communes that met through the node of their federation stay connected without it."""

from pathlib import Path

import pytest
import trio

from folkmoot.runtime.run import Node
from folkmoot.testing import settled
from tests.support.federations.endorsing_federations import TieredWorld, found_commune
from tests.support.federations.federations import VALLEY, found_parent

from .councils import GUARD, council_at, wait_until_in_sync
from .federations import run_federation_nodes

pytestmark = pytest.mark.trio


@pytest.mark.slow
@pytest.mark.parametrize("is_large", [False, True])
async def test_communes_connect_directly_when_the_federation_node_is_offline(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_large: bool
) -> None:
    """Two communes whose nodes know each other only through the federation's node connect when that is offline."""
    if is_large:  # The communes' nodes are then only each other's neighbours.
        monkeypatch.setattr("folkmoot.engine.p2p.neighbours.SMALL_COUNCIL", 0)
    above = TieredWorld(found_parent(visibility="seats"), VALLEY, [found_commune("mill"), found_commune("barn", 4)])
    with trio.fail_after(GUARD):
        async with run_federation_nodes(tmp_path, above) as (hall, (mill, barn)):
            assert council_at(mill, above.id).entitled(barn.service.node)
            await settled(mill, lambda: _has_address_of(mill, barn))
            await settled(barn, lambda: _has_address_of(barn, mill))
            for node in (mill, barn):
                node.peer_connections.block_peer(hall.service.node, None, "it is off")
                await node.host.disconnect(hall.service.node)
            while barn.service.node not in mill.host.list_direct_peers():
                changed = mill.host.peers_changed
                if barn.service.node not in mill.host.list_direct_peers():
                    await changed.wait()
            await wait_until_in_sync(above.id, mill, barn)


def _has_address_of(node: Node, other: Node) -> bool:
    """Whether a node has received another node's addresses."""
    return any(one.peer == other.service.node and one.addresses for one in node.peer_connections.list_known_peers())
