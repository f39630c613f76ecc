"""Test helpers for a council on real nodes, which write operations through a node and compare the results."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import trio

from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.loopback_nodes import QUICK
from folkmoot.runtime.run import Node
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, node_at, settled
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Content, Draft, select_inline_contents
from tests.support.councils.small_councils import Person, Teller, World, attachment, seed, wire

__all__ = [
    "GUARD",
    "HALL",
    "HURRIED",
    "all_envelopes",
    "connect_pairs",
    "council_at",
    "make_people",
    "run_node_of",
    "submit",
    "wait_until_in_sync",
    "write_operation",
]

GUARD = 120
"""The time in seconds after which a test fails because it is stuck; nothing else depends on it."""

HALL = Teller("hall")
HURRIED = replace(QUICK, every=RetryIntervals().every)
"""The intervals for nodes whose clock hurries, which would otherwise spend most of their time on regular syncs."""


def make_people(count: int) -> list[Person]:
    return [Person(name) for name in ("Ada", "Ben", "Cleo", "Dan", "Eve", "Finn")[:count]]


def keys_of(who: Person | Teller) -> NodeKeys:
    """Return the keys of the node that belongs to a person or a teller of a test's council."""
    if isinstance(who, Teller):
        return NodeKeys(seed("node", who.name), who.seed)
    return NodeKeys(who.node_seed, seed("teller", who.name))


@asynccontextmanager
async def run_node_of(folder: Path, who: Person | Teller, **more: Any) -> AsyncIterator[Node]:
    """Run the node of a person or a teller until the block ends. Its data folder remains, in `folder`.

    more: as in `node_at`.
    """
    async with node_at(folder / who.name, keys=keys_of(who), **more) as node:
        yield node


def all_envelopes(world: World) -> list[bytes]:
    """Return all operations of a test's council, encoded for transport."""
    return list(map(wire, world.said))


async def submit(node: Node, envelopes: Sequence[bytes]) -> None:
    """Submit operations to a node, which must accept all of them."""
    outcomes = await node.service.submit(envelopes)
    assert all(isinstance(outcome, Accepted | AlreadyStored) for outcome in outcomes), outcomes


async def connect_pairs(*pairs: tuple[Node, Node]) -> None:
    """Give the first node of each pair the address of the second, and wait until they are connected."""
    for one, other in pairs:
        await one.peer_connections.add_peer(parse_address(address(other)))
    for one, other in pairs:
        events = one.host.events()
        while other.host.peer not in one.host.list_connected_peers():
            await anext(events)


def council_at(node: Node, council: bytes) -> Council:
    return node.service.get_council(council)


async def write_operation(
    node: Node,
    who: Person,
    council: bytes,
    kind: str,
    body: dict[str, Any],
    needs: tuple[bytes, ...] = (),
    *,
    texts: tuple[str, ...] = (),
    files: tuple[Content, ...] = (),
) -> bytes:
    """Write an operation as `who` through a node, as her own program would: draft, sign, submit. Return its id.

    needs: the operations to which it refers.
    texts, files: its attachments.
    """
    draft = node.service.get_heads(council, needs)
    contents = (*(attachment(text) for text in texts), *files)
    operation = Draft(council, who.device(), draft.depth, draft.deps, node.service.clock(), kind, body, contents)
    envelope = operation.signed(who.device_seed())
    await submit(node, [wire(envelope)])
    for index, content in enumerate(envelope.contents):
        if select_inline_contents(envelope.contents)[index] is None:
            assert content is not None
            assert await node.service.add_attachment(council, envelope.operation.id, index, content) is None
    return envelope.operation.id


async def wait_until_in_sync(council: bytes, *nodes: Node, operations: int | None = None) -> None:
    """Wait until all nodes hold the same operations of a council. operations: how many these must be, if given."""

    def is_in_sync() -> bool:
        copies = [node.service.councils.get(council) for node in nodes]
        first = copies[0]
        if first is None or (operations is not None and len(first) != operations):
            return False
        id_lists = [council.items.ids(0, len(council)) for council in copies if council is not None]
        return len(id_lists) == len(nodes) and all(ids == id_lists[0] for ids in id_lists)

    async with trio.open_nursery() as nursery:
        done = trio.Event()

        async def watch(node: Node) -> None:
            await settled(node, is_in_sync)
            # Compare before any other task runs, since a teller may add an operation.
            digests = {council_at(one, council).digest() for one in nodes}
            assert len(digests) == 1
            done.set()

        for node in nodes:
            nursery.start_soon(watch, node)
        await done.wait()
        nursery.cancel_scope.cancel()
