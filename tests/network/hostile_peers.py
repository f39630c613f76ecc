"""Test helpers that simulate peers which attack a node, in waves that a test can repeat."""

import random
import secrets
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass
from typing import Final

import trio
from libp2p.crypto.x25519 import create_new_key_pair as create_noise_pair
from libp2p.security.noise.transport import PROTOCOL_ID as NOISE
from libp2p.security.noise.transport import Transport as Noise

from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL
from folkmoot.engine.p2p.push_queue import PUSH_PROTOCOL
from folkmoot.engine.p2p.sync_messages import (
    Comparison,
    Hello,
    NewOperations,
    OperationRangeRequest,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport import Host, HostError, HostSettings, Stream, StreamError, open_host
from folkmoot.support.peer_addresses import PeerKey
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.keys import OPERATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft, Envelope, decode_header
from tests.support.councils.small_councils import Person, seed

from .libp2p_hosts import connect_intruder, encode_multistream, open_tcp
from .test_gossipsub import gossip_as, signed_nonsense
from .test_impersonation import make_impostor_keys, try_handshake

__all__ = ["BESIEGERS", "AttackTarget"]

_LIMIT: Final = 1 << 20
_CHANCE: Final = random.Random(20261122)


@dataclass
class AttackTarget:
    """The address of a node under attack, and one of its councils, some of whose members are the attackers.

    strength: the size of a wave.
    number: a counter, so that no attack repeats itself.
    """

    address: str
    peer: PeerKey
    council: bytes
    members: list[Person]
    strength: int
    number: int = 0

    @property
    def addresses(self) -> tuple[str, ...]:
        return (self.address,)

    def count(self) -> int:
        """Return a number that has not been used yet."""
        self.number += 1
        return self.number

    def member(self) -> Person:
        """Return the member who attacks next. They take turns, since the node blocks every attacker that it detects."""
        return self.members[self.count() % len(self.members)]

    async def connect(self, host: Host) -> None:
        await host.dial(f"{self.address}/p2p/{format_node_key(self.peer)}")

    def said(self, who: Person, *deps: bytes, kind: str = "merge", words: int = 0, council: bytes = b"") -> Envelope:
        """Return an operation that the attacking member `who` signs, on the operations `deps`.

        words: the length of the text in it, in bytes.
        council: the id of another council to name in it, if any.
        """
        body = {"n": self.count(), **({"words": "x" * words} if words else {})}
        return Draft(council or self.council, who.device(), 1, deps, 0, kind, body).signed(who.device_seed())


async def _open_silent_connections(siege: AttackTarget) -> None:
    """Attack a node: open hundreds of connections that send nothing."""
    async with AsyncExitStack() as stack:
        for _ in range(siege.strength):
            await stack.enter_async_context(await open_tcp(siege))


async def _send_garbage(siege: AttackTarget) -> None:
    for _ in range(siege.strength):
        async with await open_tcp(siege) as stream:
            with suppress(trio.BrokenResourceError):
                await stream.send_all(encode_multistream("/multistream/1.0.0") + _CHANCE.randbytes(2000))


async def _send_partial_frames(siege: AttackTarget) -> None:
    """Attack a node: send large frames without their last byte, on every protocol."""
    for _ in range(1 + siege.strength // 30):
        async with open_host(HostSettings(seed("stranger", siege.count()))) as host:
            with suppress(HostError):
                await siege.connect(host)
                for number in range(60):
                    stream = await host.open(siege.peer, (SYNC_PROTOCOL, JOIN_PROTOCOL, PUSH_PROTOCOL)[number % 3])
                    await stream._channel.write(b"\0\3\x40\0" + bytes(200_000))


async def _leave_answers_unread(siege: AttackTarget) -> None:
    """Attack a node: leave answers unread and streams open."""
    async with open_host(HostSettings(siege.member().node_seed)) as host:
        with suppress(HostError):
            await siege.connect(host)
        for _ in range(siege.strength // 4):
            with suppress(HostError):
                stream = await host.open(siege.peer, SYNC_PROTOCOL)
                await stream.send(encode_frame(Hello(siege.council, 0, 0, ())))
                await stream.send(encode_frame(OperationRangeRequest(0, b"")))
                if siege.count() % 2:
                    await stream.reset()


async def _push_operations(siege: AttackTarget, who: Person, make_envelope: Callable[[], Envelope]) -> None:
    async with open_host(HostSettings(who.node_seed)) as host:
        with suppress(HostError):
            await siege.connect(host)
            async with await host.open(siege.peer, PUSH_PROTOCOL) as stream:
                for _ in range(siege.strength // 10):
                    await stream.send(
                        encode_frame(NewOperations(siege.council, tuple(make_envelope().encode() for _ in range(50))))
                    )


async def _send_orphan_operations(siege: AttackTarget) -> None:
    """Attack a node: send a member's operations that depend on missing ones."""
    who = siege.member()
    await _push_operations(siege, who, lambda: siege.said(who, seed("nothing", siege.count()), words=2000))


async def _send_valid_operations(siege: AttackTarget) -> None:
    """Attack a node: send a member's valid operations as fast as it accepts them."""
    who = siege.member()
    await _push_operations(siege, who, lambda: siege.said(who, siege.council))


async def _send_forged_operations(siege: AttackTarget) -> None:
    """Attack a node: send operations in another member's name that the attacker signed with their own key."""
    who, victim = siege.member(), siege.member()

    def forged() -> Envelope:
        header = siege.said(victim, siege.council).operation.header
        return Envelope(decode_header(header, sign(who.device_seed(), OPERATION_DOMAIN, header)), ())

    await _push_operations(siege, who, forged)


async def _replay_other_council(siege: AttackTarget) -> None:
    """Attack a node: send valid operations of another council."""
    who, other = siege.member(), seed("another council")
    await _push_operations(siege, who, lambda: siege.said(who, other, council=other))


async def _send_false_comparisons(siege: AttackTarget) -> None:
    """Attack a node: whenever it compares logs with this peer, claim that half of all operations differ."""

    async def lie(stream: Stream) -> None:
        with suppress(StreamError):
            await stream.receive(_LIMIT)
            await stream.send(encode_frame(Hello(siege.council, 10**6, 0, (siege.council,))))
            while (data := await stream.receive(_LIMIT)) is not None and isinstance(decode_frame(data), Comparison):
                await stream.send(encode_frame(Comparison(b"\x61\x00\x00\x01" + secrets.token_bytes(16))))

    async with open_host(HostSettings(siege.member().node_seed)) as host:
        host.handle(SYNC_PROTOCOL, lie)
        with suppress(HostError):
            await siege.connect(host)
            for _ in range(siege.strength // 10):
                async with await host.open(siege.peer, SYNC_PROTOCOL) as stream:
                    await lie(stream)


async def _run_twin_nodes(siege: AttackTarget) -> None:
    """Attack a node: run two nodes with the same key that send different data about the same council."""
    key = siege.member().node_seed
    async with open_host(HostSettings(key)) as one, open_host(HostSettings(key)) as other:
        for number in range(siege.strength // 10):
            for host in (one, other):
                with suppress(HostError):
                    await siege.connect(host)
                    async with await host.open(siege.peer, SYNC_PROTOCOL) as stream:
                        epochs = (siege.council, seed("epoch", number % 2))
                        await stream.send(encode_frame(Hello(siege.council, siege.count(), 0, epochs)))
                        await stream.receive(_LIMIT)


async def _claim_stolen_key(siege: AttackTarget) -> None:
    """Attack a node: start handshakes that claim someone else's key."""
    pair, _ = make_impostor_keys()
    for _ in range(siege.strength // 3):
        with suppress(Exception):  # the library has many exceptions for a refused connection
            await try_handshake(siege, NOISE, Noise(pair, create_noise_pair().private_key))


async def _gossip(siege: AttackTarget) -> None:
    """Attack a node: send invalid GossipSub messages, signed and unsigned, with every possible field."""
    async with connect_intruder(siege, 100 + siege.count() % 100) as muxer:
        for _ in range(siege.strength // 10):
            await gossip_as(muxer, *signed_nonsense())


BESIEGERS: Final[dict[str, Callable[[AttackTarget], Awaitable[None]]]] = {
    "silent connections": _open_silent_connections,
    "garbage": _send_garbage,
    "frames without an end": _send_partial_frames,
    "answers unread": _leave_answers_unread,
    "deps that do not exist": _send_orphan_operations,
    "good operations": _send_valid_operations,
    "forged operations": _send_forged_operations,
    "another council's": _replay_other_council,
    "false comparisons": _send_false_comparisons,
    "twins with one key": _run_twin_nodes,
    "stolen names": _claim_stolen_key,
    "malformed gossip": _gossip,
}
"""The attacks by name. Each runs one wave, and only the valid operations may leave anything behind."""
