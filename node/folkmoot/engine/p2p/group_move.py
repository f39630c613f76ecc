"""Move a council's groups along with it, when it leaves a hosting server for a computer of its own.

A group is a small council among some members of another. At first, the new computer has no data about the groups. If a
member wants to move one, the server asks the computer for its signed consent to be listed in the group as that member's
node. The computer then fetches the group like any council that lists it.

The protocol /folkmoot/follow/1 has one request, `[group, membership]`, and one response, `[possession, [multiaddrs]]`.
"""

from typing import Annotated, Final

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.transport import Host, Stream
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.base import Bytes32
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import NODE_DOMAIN, sign

FOLLOW_PROTOCOL: Final = "/folkmoot/follow/1"
_MAX_BYTES: Final = 1 << 14
_DRAIN_SECONDS: Final = 5.0
_MAX_COUNCILS: Final = 100
"""A node that has this many councils fetches no more groups."""
_FACT_NAME: Final = "moves from"

ListingProof = tuple[Annotated[bytes, msgspec.Meta(min_length=64, max_length=64)], list[str]]
"""The signature with which a node agrees to be listed under a membership, and the node's addresses."""


class _Origin(msgspec.Struct, frozen=True):
    """The stored record of a council that is moving from a hosting server to this node.

    council: its id.
    nodes: `(key, addresses)` of the nodes that had the council when the move began.
    """

    council: bytes
    nodes: list[tuple[bytes, tuple[str, ...]]]


def save_move_origin(service: CouncilService, council: bytes, nodes: list[tuple[bytes, tuple[str, ...]]]) -> None:
    """Record that a council is moving from a hosting server to this node.

    That server may then ask this node to fetch the council's groups too (see `answer_server`).

    nodes: (key, addresses) of the nodes that have the council.
    """
    service.save_fact(_FACT_NAME, msgspec.json.encode(_Origin(council, nodes)))


def _load_origin(service: CouncilSource) -> _Origin | None:
    saved = service.load_fact(_FACT_NAME)
    origin = None if saved is None else msgspec.json.decode(saved, type=_Origin)
    return origin if origin is not None and origin.council in service.councils else None


def list_former_servers(service: CouncilSource) -> set[bytes]:
    """Return a set with the node key of the server that hosted a council before it moved to this node.

    Empty if no council has moved yet.
    """
    origin = _load_origin(service)
    if origin is None:
        return set()
    council = service.councils[origin.council]
    return {teller.node for teller in council.founded.tellers} - {teller.node for teller in council.head.tellers}


async def answer_server(service: CouncilService, network: PeerConnections, seed: bytes, stream: Stream) -> None:
    """Agree to store a subgroup of a council that is moving from a hosting server to this node.

    The server names the subgroup and one of its members. This node begins to fetch the subgroup's log, and replies with
    its addresses and its signed consent to be listed as that member's node. Only the server from which the council is
    moving gets an answer.

    seed: this node's secret key.
    """
    origin = _load_origin(service)
    if origin is None or all(teller.node != stream.peer for teller in service.councils[origin.council].head.tellers):
        return
    try:
        request = decode(await stream.receive(_MAX_BYTES) or b"", _MAX_BYTES)
        group, membership = msgspec.convert(request, tuple[Bytes32, Bytes32], builtin_types=(bytes,))
    except (Malformed, msgspec.ValidationError):
        return
    known = {*service.councils, *service.list_councils_to_fetch()}
    if group not in known and len(known) >= _MAX_COUNCILS:
        return
    await service.fetch_council(group, [node for node in origin.nodes if node[0] == stream.peer])
    possession = sign(seed, NODE_DOMAIN, node_message(membership, service.node))
    await stream.send(encode([possession, list(network.list_own_addresses())]))


async def ask_to_follow(host: Host, node: bytes, group: bytes, membership: bytes) -> ListingProof | None:
    """Ask a connected node to fetch the log of a group (a small council among some members of another).

    Return that node's addresses and its signature by which it agrees to be listed in the group as a node of the member
    `membership`, or None if it refuses. Raise `HostError` if the connection fails.
    """
    async with await host.open(node, FOLLOW_PROTOCOL) as stream:
        await stream.send(encode([group, membership]))
        await stream.finish()
        answer = await stream.receive(_MAX_BYTES) or b""
        await stream.drain(_MAX_BYTES, _DRAIN_SECONDS)
    try:
        proof: ListingProof = msgspec.convert(decode(answer, _MAX_BYTES), ListingProof, builtin_types=(bytes,))
    except (Malformed, msgspec.ValidationError):
        return None
    return proof
