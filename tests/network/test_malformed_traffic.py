"""Tests of malformed data from strangers and peers, and of its limited effects on a node."""

import logging
import os
import random
import socket
import struct
from contextlib import suppress

import pytest
import trio
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.network.connection.exceptions import RawConnError
from libp2p.stream_muxer.exceptions import MuxedStreamError
from libp2p.stream_muxer.yamux.yamux import (
    FLAG_ACK,
    FLAG_FIN,
    FLAG_RST,
    FLAG_SYN,
    TYPE_DATA,
    TYPE_GO_AWAY,
    TYPE_PING,
    TYPE_WINDOW_UPDATE,
    YAMUX_HEADER_FORMAT,
)
from trio.testing import MockClock

from folkmoot.engine.transport import Connected, Disconnected, Host, Stream
from folkmoot.engine.transport.libp2p_patches import MAX_WINDOW
from folkmoot.engine.transport.swarm import Libp2pNetwork
from folkmoot.engine.transport.yamux import YamuxTimeouts

from .libp2p_hosts import (
    ECHO,
    INTRUDER,
    connect_intruder,
    encode_multistream,
    host_settings,
    open_tcp,
    request_echo,
    run_host_pair,
    run_hosts,
    send_on_stream,
    wait_for_peer_event,
)

pytestmark = pytest.mark.trio

GARBAGE = random.Random(20250101)


def header(kind: int, flags: int, stream: int, length: int) -> bytes:
    return struct.pack(YAMUX_HEADER_FORMAT, 0, kind, flags, stream, length)


@pytest.mark.slow
async def test_host_survives_300_garbage_connections() -> None:
    beginnings = [
        b"",
        encode_multistream("/multistream/1.0.0"),
        encode_multistream("/multistream/1.0.0") + encode_multistream("/noise"),
        b"GET / HTTP/1.1\r\n\r\n",
    ]
    async with run_host_pair() as (server, client):
        kept = []
        for number in range(300):
            stream = await open_tcp(server)
            with suppress(trio.BrokenResourceError):  # the peer has been disconnected already
                await stream.send_all(beginnings[number % 4] + GARBAGE.randbytes(GARBAGE.randrange(2000)))
            if number % 2:
                await stream.aclose()
            else:
                kept.append(stream)
        assert await request_echo(client, server.peer) == b"are you there?"
        assert server.list_connected_peers() == {client.peer}
        for stream in kept:
            await stream.aclose()


async def test_oversized_message_before_the_handshake_is_not_read() -> None:
    """The unpatched libp2p library reads as many bytes into memory as a stranger announces."""
    async with run_hosts(host_settings(1)) as (server,), await open_tcp(server) as stream:
        await stream.send_all(encode_multistream("/multistream/1.0.0") + b"\xff\xff\xff\xff\x07")
        while await stream.receive_some():
            pass  # the connection ends at once, long before the time limit of the handshake


@pytest.mark.slow
@pytest.mark.parametrize(
    "data",
    [
        b"",
        b"\x00",
        b"\xff" * 11,
        b"\xff\xff\xff\xff\x0f" + b"a" * 100,
        b"\x20" + b"\xff" * 32,
        b"\x05\xc3\x28\xff\xfe\n",
        GARBAGE.randbytes(300),
    ],
)
async def test_host_survives_malformed_data_on_every_protocol(data: bytes, caplog: pytest.LogCaptureFixture) -> None:
    """Some of these inputs stop a host with the unpatched libp2p library."""
    async with run_host_pair(gossip=True) as (server, client):
        protocols = [name for name in server._network.host.multiselect.handlers if name is not None]
        assert "/meshsub/1.1.0" in protocols
        async with connect_intruder(server) as muxer:
            for protocol in protocols:
                stream = await send_on_stream(muxer, protocol, data)
                await stream.close()
            bare = await muxer.open_stream()
            await bare.write(data or b"\n")
            await bare.close()
            (link,) = server._connections._connections[INTRUDER]
            await link.wait_until_idle()
        assert await request_echo(client, server.peer) == b"are you there?"
    assert not [
        record for record in caplog.records if record.name == "folkmoot.host" and record.levelno >= logging.ERROR
    ]


async def assert_survives_frames(server: Host, client: Host, *frames: bytes) -> None:
    async with connect_intruder(server) as muxer:
        for frame in frames:
            await muxer.secured_conn.write(frame)
        assert await request_echo(client, server.peer) == b"are you there?"


@pytest.mark.slow
@pytest.mark.parametrize(
    "frames",
    [
        [header(7, 0xFFFF, 1, 5)],
        [header(TYPE_GO_AWAY, 0, 0, 77)],
        [header(TYPE_PING, FLAG_ACK, 0, 12)] * 50,
        [header(TYPE_PING, FLAG_SYN, 0, 12)] * 500,
        [header(TYPE_DATA, 0, 999, 4) + b"oops"],
        [header(TYPE_WINDOW_UPDATE, FLAG_SYN, 2, 0)] * 3,
        [header(TYPE_WINDOW_UPDATE, FLAG_SYN | FLAG_RST, 1, 0)],
        [header(TYPE_WINDOW_UPDATE, FLAG_SYN | FLAG_FIN, 1, 0)],
        [header(TYPE_WINDOW_UPDATE, FLAG_SYN, 1, 0xFFFFFFFF), header(TYPE_WINDOW_UPDATE, 0, 1, 0xFFFFFFFF)],
        [header(TYPE_DATA, FLAG_SYN, 1, 0xFFFFFFFF)],
        [header(TYPE_WINDOW_UPDATE, FLAG_SYN, 2 * number + 1, 0) for number in range(1000)],
        [b"\x00"],
    ],
)
async def test_node_stays_reachable_after_malformed_muxer_frames(frames: list[bytes]) -> None:
    async with run_host_pair() as (server, client):
        await assert_survives_frames(server, client, *frames)


async def test_connection_that_accepts_no_ping_is_closed(mock_clock: MockClock) -> None:
    """Unpatched libp2p keeps such a connection forever, although nothing reads from it, and never reconnects."""
    async with run_hosts(host_settings(1)) as (server,):
        events = server.events()
        network = Libp2pNetwork(bytes([99]) * 32, YamuxTimeouts(3600, 3600, 3600))
        muxer = await network.handshake(await open_tcp(server), server.peer, lambda _: None)
        await wait_for_peer_event(events, Connected, INTRUDER)
        (link,) = server._connections._connections[INTRUDER]
        with socket.socket(fileno=os.dup(link.muxer.abandon.__self__.fileno())) as same:
            same.shutdown(socket.SHUT_WR)  # the connection is closed; the next write detects it
        mock_clock.jump(0.5)
        mock_clock.rate = 1
        await wait_for_peer_event(events, Disconnected, INTRUDER)
        assert server.list_connected_peers() == set()
        muxer.abandon()


async def test_peer_that_exceeds_the_window_is_dropped() -> None:
    """The unpatched libp2p library does not enforce the window of a stream, so one peer could fill the memory."""

    async def unread(stream: Stream) -> None:
        await trio.sleep_forever()

    async with run_hosts(host_settings(1)) as (server,):
        server.handle("/test/unread/1", unread)
        events = server.events()
        async with connect_intruder(server) as muxer:
            await wait_for_peer_event(events, Connected, INTRUDER)
            stream = await send_on_stream(muxer, "/test/unread/1")
            piece = header(TYPE_DATA, 0, stream.stream_id, 60_000) + bytes(60_000)
            for _ in range(4):
                await muxer._write_frame(piece)
            assert server.list_connected_peers() == {INTRUDER}, "within the window all is well"
            with suppress(RawConnError, ConnectionClosedError):
                for _ in range(MAX_WINDOW // 60_000):
                    await muxer._write_frame(piece)
            await wait_for_peer_event(events, Disconnected, INTRUDER)


async def test_peer_that_fills_many_streams_is_dropped() -> None:
    """In the unpatched libp2p library, any number of streams can each wait with a full window."""

    async def unread(stream: Stream) -> None:
        await trio.sleep_forever()

    async with run_hosts(host_settings(1)) as (server,):
        server.handle("/test/unread/1", unread)
        events = server.events()
        async with connect_intruder(server) as muxer:
            await wait_for_peer_event(events, Connected, INTRUDER)
            with suppress(RawConnError, ConnectionClosedError, MuxedStreamError):
                for _ in range(60):
                    await send_on_stream(muxer, "/test/unread/1", bytes(200_000))
            await wait_for_peer_event(events, Disconnected, INTRUDER)


@pytest.mark.slow
async def test_connection_that_accepts_no_data_is_closed() -> None:
    """Otherwise a peer that stops reading would forever block every task that writes to it."""
    async with run_hosts(host_settings(1, write_timeout=0.1)) as (server,):
        events = server.events()
        socket = await open_tcp(server)
        async with socket:
            muxer = await Libp2pNetwork(bytes([99]) * 32, YamuxTimeouts(3600, 3600, 3600)).handshake(
                socket, server.peer, lambda _: None
            )
            await wait_for_peer_event(events, Connected, INTRUDER)
            ping = header(TYPE_PING, FLAG_SYN, 0, 1) * 5000
            with suppress(RawConnError, ConnectionClosedError):
                while True:  # the peer answers every ping, and no one reads the answers
                    await muxer.secured_conn.write(ping)
        await wait_for_peer_event(events, Disconnected, INTRUDER)


async def test_peer_that_answers_no_pings_is_disconnected() -> None:
    """The unpatched libp2p library keeps a dead peer connected for as long as TCP does."""
    async with run_hosts(host_settings(1, ping_interval=0.02, ping_timeout=0.1)) as (server,):
        events = server.events()
        socket = await open_tcp(server)
        async with socket:
            # After the handshake the peer does nothing.
            await Libp2pNetwork(bytes([99]) * 32, YamuxTimeouts(3600, 3600, 3600)).handshake(
                socket, server.peer, lambda _: None
            )
            await wait_for_peer_event(events, Connected, INTRUDER)
            await wait_for_peer_event(events, Disconnected, INTRUDER)


async def test_peer_that_answers_pings_stays_connected() -> None:
    async with (
        run_hosts(host_settings(1, ping_interval=0.005, ping_timeout=5)) as (server,),
        connect_intruder(server) as muxer,
    ):
        answers, enough = 0, trio.Event()
        write = muxer.secured_conn.write

        async def count(data: bytes) -> None:
            nonlocal answers
            await write(data)
            answers += 1
            if answers > 20:
                enough.set()

        muxer.secured_conn.write = count  # type: ignore[method-assign]  # to see what is written
        await enough.wait()
        assert server.list_connected_peers() == {INTRUDER}
        assert not muxer.is_closed


@pytest.mark.slow
async def test_cancelled_write_does_not_break_the_connection() -> None:
    """In the unpatched libp2p library, a write that is cancelled at the wrong moment breaks every stream.

    The reason is that Noise, the encryption of the connection, numbers its messages.
    """
    async with run_host_pair() as (server, client), await client.open(server.peer, ECHO) as bystander:
        for number in range(50):
            stream = await client.open(server.peer, ECHO)
            with trio.CancelScope() as scope:
                async with trio.open_nursery() as nursery:
                    nursery.start_soon(stream.send, bytes(200_000))
                    for _ in range(number):
                        await trio.lowlevel.checkpoint()
                    scope.cancel()
            await stream.reset()
        await bystander.send(b"still here")
        assert await bystander.receive(100) == b"still here"


async def test_small_packets_do_not_end_a_connection(monkeypatch: pytest.MonkeyPatch) -> None:
    """In the unpatched libp2p library, a message in more than 101 pieces ends the connection.

    64 KiB over a network with small packets consists of more pieces.
    """
    receive = trio.SocketStream.receive_some

    async def receive_small(self: trio.SocketStream, max_bytes: int | None = None) -> bytes | bytearray:
        return await receive(self, min(max_bytes or 256, 256))

    async with run_host_pair() as (server, client):
        monkeypatch.setattr(trio.SocketStream, "receive_some", receive_small)
        assert await request_echo(client, server.peer, bytes(100_000)) == bytes(100_000)
