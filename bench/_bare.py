"""The baseline of `bench.peers`: the minimum work of any program that signs and sends like Folkmoot.

`bench.peers` also sends the commands. The same texts are sent over Noise and Yamux of libp2p, and PyNaCl verifies their
signatures one by one. There is no log and no disk, and nothing is read, compared or answered.
"""

import json
import logging
import math
import sys
from contextlib import AsyncExitStack

import msgspec
import trio
from nacl.bindings import crypto_sign_open

from bench._folkmoot import MOST
from bench._peer import print_json
from bench._village import BenchCouncil
from folkmoot.engine.transport import Host, HostSettings, Stream, open_host
from folkmoot_protocol.keys import OPERATION_DOMAIN
from folkmoot_protocol.log.operation import decode_envelope

__all__ = ["BarePeer"]

_PROTOCOL_ID = "/folkmoot/bench/1"
_BATCH_BYTES = 256 * 1024


class BarePeer:
    """A minimal peer that only sends signed texts to another peer, or receives and verifies them."""

    def __init__(self, entries: int) -> None:
        self.village = BenchCouncil()
        self.said = list(self.village.talk(entries + MOST, texts=True))
        operations = [decode_envelope(data).operation for data in self.said]
        self.signed = [(op.signature + OPERATION_DOMAIN + op.header, op.author) for op in operations]
        self.host: Host
        self.nursery: trio.Nursery
        self.open_host = AsyncExitStack()
        self.here = 0
        self.news = trio.Event()

    async def _start(self, member: int, *listen: str) -> None:
        self.host = await self.open_host.enter_async_context(
            open_host(HostSettings(self.village.node_seed(member), listen))
        )
        self.nursery = await self.open_host.enter_async_context(trio.open_nursery())

    def _set_count(self, count: int) -> None:
        self.here = count
        self.news.set()
        self.news = trio.Event()

    async def serve(self, _home: str, entries: int) -> str:
        """Offer this many texts to the other peer, and return the address at which it can connect. `_home` is not used:
        no data is saved.
        """
        await self._start(0, "/ip4/127.0.0.1/tcp/0")
        self._set_count(entries)
        self.host.handle(_PROTOCOL_ID, self._send_texts)
        return self.host.addresses[0]

    async def _send_texts(self, stream: Stream) -> None:
        known = await stream.receive(8)
        assert known is not None
        sent = int.from_bytes(known, "big")
        while True:
            while sent == self.here:
                await self.news.wait()
            batch, size = [], 0
            while sent < self.here and size < _BATCH_BYTES:
                batch.append(self.said[sent])
                size += len(self.said[sent])
                sent += 1
            await stream.send(msgspec.msgpack.encode(batch))

    async def more(self) -> None:
        """Add one more text."""
        self._set_count(self.here + 1)

    async def open(self, _home: str, server: str) -> None:
        """Connect to the peer at the address `server`, and tell it how many texts have arrived here. `_home` is not
        used.
        """
        await self._start(1)
        stream = await self.host.open(await self.host.dial(server), _PROTOCOL_ID)
        await stream.send(self.here.to_bytes(8, "big"))
        self.nursery.start_soon(self._receive_texts, stream)

    async def _receive_texts(self, stream: Stream) -> None:
        while (data := await stream.receive(2 * _BATCH_BYTES, timeout=math.inf)) is not None:
            count = len(msgspec.msgpack.decode(data, type=list[bytes]))
            for message, key in self.signed[self.here : self.here + count]:
                crypto_sign_open(message, key)
            self._set_count(self.here + count)

    async def until(self, entries: int) -> None:
        """Wait until this many texts are verified."""
        while self.here < entries:
            await self.news.wait()

    async def held(self) -> int:
        """Return the number of texts that have arrived here and are verified."""
        return self.here

    async def close(self) -> None:
        """Disconnect."""
        self.nursery.cancel_scope.cancel()
        await self.open_host.aclose()


async def run_commands(entries: int) -> None:
    """Run the commands that arrive on standard input, one on each line, with a peer that has this many texts."""
    bare = BarePeer(entries)
    async with open_host(HostSettings(bare.village.node_seed(2))):
        pass  # Finish lazy imports before timing starts, as the other programs do.
    async with bare.open_host:
        while line := await trio.to_thread.run_sync(sys.stdin.readline):
            command, *args = json.loads(line)
            print_json(await getattr(bare, command)(*args))


if __name__ == "__main__":
    logging.disable()
    trio.run(run_commands, int(sys.argv[1]))
