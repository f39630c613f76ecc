"""Tests of streams, which carry messages (frames) between nodes: frames arrive whole, and nothing waits forever.

Each way in which a stream can end can be told apart.
"""

import logging
import math
from functools import partial

import pytest
import trio
from libp2p.security.noise.io import NoiseTransportReadWriter
from libp2p.stream_muxer.yamux.yamux import HEADER_SIZE, TYPE_PING
from trio.testing import MockClock

from folkmoot.engine.transport import (
    MAX_FRAME,
    Connected,
    FrameRejected,
    MessageTooLarge,
    Stream,
    StreamReset,
    StreamStalled,
)
from folkmoot.engine.transport.connection import StreamChannel
from folkmoot.engine.transport.yamux import MuxedStream

from .libp2p_hosts import (
    ECHO,
    INTRUDER,
    connect_intruder,
    echo,
    host_settings,
    request_echo,
    run_host_pair,
    run_hosts,
    send_on_stream,
    wait_for_peer_event,
)

pytestmark = pytest.mark.trio


async def test_frames_of_any_size_are_received_completely() -> None:
    async with run_host_pair() as (server, client), await client.open(server.peer, ECHO) as stream:
        for size in (0, 1, 3, 4, 65_523, 65_524, 65_525, 262_144, 1 << 20):
            frame = bytes([size % 251]) * size
            async with trio.open_nursery() as nursery:
                nursery.start_soon(stream.send, frame)
                assert await stream.receive(1 << 20) == frame


async def test_finished_writer_can_still_read() -> None:
    async def late(stream: Stream) -> None:
        assert await stream.receive(100) == b"question"
        assert await stream.receive(100) is None
        await stream.send(b"answer after the end of the question")

    async with run_host_pair() as (server, client):
        server.handle("/test/late/1", late)
        async with await client.open(server.peer, "/test/late/1") as stream:
            await stream.send(b"question")
            await stream.finish()
            assert await stream.receive(100) == b"answer after the end of the question"
            assert await stream.receive(100) is None
            assert stream.is_over
            with pytest.raises(StreamReset):
                await stream.send(b"more")


async def test_reset_is_not_reported_as_a_normal_end() -> None:
    """In the unpatched libp2p library, the reader of a reset stream sees a normal end."""

    async def break_off(stream: Stream) -> None:
        await stream.send(b"first")
        assert await stream.receive(100) == b"go on"
        await stream.reset()

    async with run_host_pair() as (server, client):
        server.handle("/test/break/1", break_off)
        async with await client.open(server.peer, "/test/break/1") as stream:
            assert await stream.receive(100) == b"first"
            await stream.send(b"go on")
            with pytest.raises(StreamReset):
                await stream.receive(100)


async def test_lost_connection_is_reported_as_a_reset() -> None:
    async with run_host_pair() as (server, client), await client.open(server.peer, ECHO) as stream:
        await stream.send(b"x")
        assert await stream.receive(100) == b"x"
        async with trio.open_nursery() as nursery:
            nursery.start_soon(server.disconnect, client.peer)
            with pytest.raises(StreamReset):
                await stream.receive(100)


async def test_an_end_within_a_frame_is_an_error() -> None:
    errors: list[BaseException] = []
    done = trio.Event()

    async def read(stream: Stream) -> None:
        try:
            await stream.receive(100)
        except FrameRejected as error:
            errors.append(error)
        done.set()

    async with run_hosts(host_settings(1)) as (server,):
        server.handle("/test/read/1", read)
        for part in (b"\0", b"\0\0\0\x05", b"\0\0\0\x05four"):
            async with connect_intruder(server) as muxer:
                stream = await send_on_stream(muxer, "/test/read/1", part)
                await stream.close()
                await done.wait()
            done = trio.Event()
    assert [str(error) for error in errors] == ["The stream ended within a frame."] * 3


async def test_a_frame_over_the_limit_is_refused_before_it_is_read() -> None:
    rejected = trio.Event()

    async def read(stream: Stream) -> None:
        with pytest.raises(FrameRejected, match="over the limit of 100 bytes"):
            await stream.receive(100)
        rejected.set()

    async with run_hosts(host_settings(1)) as (server,):
        server.handle("/test/read/1", read)
        async with connect_intruder(server) as muxer:
            await send_on_stream(muxer, "/test/read/1", b"\xff\xff\xff\xff")
            await rejected.wait()


async def test_sending_an_oversized_frame_raises_and_keeps_the_stream_open() -> None:
    async with run_host_pair() as (server, client), await client.open(server.peer, ECHO) as stream:
        with pytest.raises(MessageTooLarge):
            await stream.send(bytes(MAX_FRAME + 1))
        await stream.send(b"the stream goes on")
        assert await stream.receive(100) == b"the stream goes on"


async def test_receive_times_out() -> None:
    async def silent(stream: Stream) -> None:
        await stream.receive(1, timeout=math.inf)

    async with run_host_pair() as (server, client):
        server.handle("/test/silent/1", silent)
        async with await client.open(server.peer, "/test/silent/1") as stream:
            with pytest.raises(StreamStalled, match="did not send in time"):
                await stream.receive(100, timeout=0.01)


async def test_send_to_a_stalled_reader_times_out_and_other_streams_work() -> None:
    async def unread(stream: Stream) -> None:
        await trio.sleep_forever()

    async with run_host_pair() as (server, client):
        server.handle("/test/unread/1", unread)
        async with await client.open(server.peer, "/test/unread/1") as stream:
            with pytest.raises(StreamStalled, match="does not take"):
                await stream.send(bytes(4 << 20), timeout=0.1)
        assert await request_echo(client, server.peer) == b"are you there?"


async def wait_until_window_is_full(stream: Stream) -> None:
    """Wait until the stream can send nothing more because the other side does not read."""
    channel = stream._channel
    assert isinstance(channel, StreamChannel)
    while channel._muxed.send_window:
        await trio.lowlevel.checkpoint()


async def test_transfer_completes_after_the_reader_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    """Unpatched libp2p abandons a writer after 5 s if the reader accepts nothing, so a writer must never wait there."""
    waited = []
    write = MuxedStream.write

    async def watched(self: MuxedStream, data: bytes) -> None:
        waited.append(len(data) > self.send_window)
        await write(self, data)

    monkeypatch.setattr(MuxedStream, "write", watched)
    frames = 8
    go_on = trio.Event()

    async def slow(stream: Stream) -> None:
        await go_on.wait()
        for _ in range(frames):
            assert await stream.receive(1 << 20) == bytes(1 << 18)
        await stream.send(b"all")

    async with run_host_pair() as (server, client):
        server.handle("/test/slow/1", slow)
        async with await client.open(server.peer, "/test/slow/1") as stream, trio.open_nursery() as nursery:

            async def send() -> None:
                for _ in range(frames):
                    await stream.send(bytes(1 << 18))

            nursery.start_soon(send)
            await wait_until_window_is_full(stream)
            go_on.set()
            assert await stream.receive(100) == b"all"
    assert waited
    assert not any(waited)


async def test_waiting_writer_learns_that_the_peer_is_gone() -> None:
    async def unread(stream: Stream) -> None:
        await trio.sleep_forever()

    async with run_host_pair() as (server, client):
        server.handle("/test/unread/1", unread)
        async with await client.open(server.peer, "/test/unread/1") as stream, trio.open_nursery() as nursery:

            async def send() -> None:
                with pytest.raises(StreamReset):
                    await stream.send(bytes(4 << 20))

            nursery.start_soon(send)
            await wait_until_window_is_full(stream)
            await server.disconnect(client.peer)


async def test_slow_connection_gets_small_pieces(monkeypatch: pytest.MonkeyPatch, mock_clock: MockClock) -> None:
    """A vote waits behind the data that was sent before it, so each piece of an attachment must be small."""
    sizes: list[int] = []
    write = MuxedStream.write

    async def slowly(self: MuxedStream, data: bytes) -> None:
        sizes.append(len(data))
        mock_clock.jump(len(data) / 20_000)
        await write(self, data)

    async with run_host_pair() as (server, client), await client.open(server.peer, ECHO) as stream:
        monkeypatch.setattr(MuxedStream, "write", slowly)
        await stream.send(bytes(1 << 16))
        assert max(sizes) <= 4096


async def test_waiting_writer_learns_of_a_reset() -> None:
    """A writer that waits for the other side to read must stop waiting when that side has gone."""

    async def leave(stream: Stream) -> None:
        assert await stream.receive(100) == b"begin"
        await go_on.wait()
        await stream.reset()

    go_on = trio.Event()
    async with run_host_pair() as (server, client):
        server.handle("/test/leave/1", leave)
        async with await client.open(server.peer, "/test/leave/1") as stream, trio.open_nursery() as nursery:

            async def send() -> None:
                await stream.send(b"begin")
                with pytest.raises(StreamReset):
                    await stream.send(bytes(MAX_FRAME), timeout=math.inf)

            nursery.start_soon(send)
            await wait_until_window_is_full(stream)
            go_on.set()


async def test_no_unnecessary_messages_are_sent(monkeypatch: pytest.MonkeyPatch, mock_clock: MockClock) -> None:
    """Unpatched libp2p answers each read with a message, and its pieces are slightly too long for one Noise message.

    No time passes in this test, so the connection seems fast, and gets full-sized pieces after some smaller ones.
    """
    lengths: list[int] = []
    encrypt = NoiseTransportReadWriter.encrypt

    def watched(self: NoiseTransportReadWriter, data: bytes) -> bytes:
        if data[1] != TYPE_PING:
            lengths.append(len(data))
        return encrypt(self, data)

    async with run_host_pair() as (server, client):
        await request_echo(client, server.peer)
        monkeypatch.setattr(NoiseTransportReadWriter, "encrypt", watched)
        stream = await client.open(server.peer, ECHO)
        assert len(lengths) == 5, "a stream begins with two headers, one question and two answers"
        lengths.clear()
        for _ in range(20):
            await stream.send(b"small")
            assert await stream.receive(100) == b"small"
        assert lengths == [HEADER_SIZE + 4 + len(b"small")] * 40
        for _ in range(2):  # then the other side has reported that there is space again
            await stream.send(bytes(130_000))
            assert await stream.receive(1 << 20) == bytes(130_000)
        lengths.clear()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(stream.send, bytes(4 * 65_000))
            assert await stream.receive(1 << 20) == bytes(4 * 65_000)
    assert len([length for length in lengths if length > HEADER_SIZE]) == 2 * 4


async def test_a_handler_that_raises_ends_its_stream_only(caplog: pytest.LogCaptureFixture) -> None:
    """In the unpatched libp2p library, an exception in a handler ends the whole host, even for TooSlowError."""

    async def broken(stream: Stream) -> None:
        raise RuntimeError("a mistake of ours")

    async def slow(stream: Stream) -> None:
        with trio.fail_after(0):
            await trio.sleep_forever()

    async def several(stream: Stream) -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(broken, stream)
            nursery.start_soon(slow, stream)

    caplog.set_level(logging.DEBUG, "folkmoot")  # a kind of fault that was logged before is logged at this level
    async with run_host_pair() as (server, client):
        for number, handler in enumerate((broken, slow, several)):
            server.handle(f"/test/{number}/1", handler)
            with pytest.raises(StreamReset):
                async with await client.open(server.peer, f"/test/{number}/1") as stream:
                    await stream.receive(100)
        assert await request_echo(client, server.peer) == b"are you there?"
    assert sum("An error ended one task" in record.message for record in caplog.records) == 3


async def test_reset_by_a_peer_is_not_logged_as_an_error(caplog: pytest.LogCaptureFixture) -> None:
    over = trio.Event()

    async def listens(stream: Stream) -> None:
        try:
            await stream.receive(100)
        finally:
            over.set()

    async with run_host_pair() as (server, client):
        server.handle("/test/listens/1", listens)
        async with await client.open(server.peer, "/test/listens/1") as stream:
            await stream.reset()
        await over.wait()
        assert await request_echo(client, server.peer) == b"are you there?"
        # The library may complain afterwards about the side that disconnects first.
        assert [record for record in caplog.records if record.levelno >= logging.ERROR] == []


async def test_stream_is_reset_when_its_handler_times_out(mock_clock: MockClock) -> None:
    async def for_ever(stream: Stream) -> None:
        await trio.sleep_forever()

    async with run_host_pair() as (server, client):
        server.handle("/test/ever/1", for_ever, timeout=0.01)
        async with await client.open(server.peer, "/test/ever/1") as stream:
            mock_clock.rate = 1  # An earlier reset could discard the answer that opens the stream.
            with pytest.raises(StreamReset):
                await stream.receive(100)


async def test_a_handler_ends_when_its_peer_disconnects() -> None:
    """In the unpatched libp2p library, the handler keeps running for as long as the host does."""
    begun, ended = trio.Event(), trio.Event()

    async def for_ever(stream: Stream) -> None:
        begun.set()
        try:
            await trio.sleep_forever()
        finally:
            ended.set()

    async with run_host_pair() as (server, client):
        server.handle("/test/ever/1", for_ever)
        async with await client.open(server.peer, "/test/ever/1"):
            await begun.wait()
            await client.disconnect(server.peer)
            await ended.wait()


async def test_a_handler_that_returns_leaves_no_stream_behind() -> None:
    async def brief(stream: Stream) -> None:
        await stream.send(b"that is all")

    async with run_hosts(host_settings(1, linger_timeout=0.01)) as (server,):
        server.handle("/test/brief/1", brief)
        async with connect_intruder(server) as muxer:
            stream = await send_on_stream(muxer, "/test/brief/1")
            while b"that is all" not in await stream.read(1000):
                pass  # the negotiation
            (link,) = server._connections._connections[INTRUDER]
            await link.wait_until_idle()  # although the intruder never finishes its side
            assert not link.muxer.streams


async def test_last_message_of_a_handler_arrives_with_a_normal_end() -> None:
    async def brief(stream: Stream) -> None:
        await stream.send(bytes(200_000))

    async with run_host_pair() as (server, client):
        server.handle("/test/brief/1", brief)
        async with await client.open(server.peer, "/test/brief/1") as stream:
            for _ in range(5):  # a connection keeps the order of data: by now everything has arrived
                assert await request_echo(client, server.peer)
            assert await stream.receive(1 << 20) == bytes(200_000)
            assert await stream.receive(1 << 20) is None
            await stream.finish()


async def test_streams_per_peer_are_limited() -> None:
    async with run_host_pair(max_streams_per_peer=3) as (server, client):
        streams = [await client.open(server.peer, ECHO) for _ in range(3)]
        with pytest.raises(StreamReset):
            await client.open(server.peer, ECHO)
        for stream in streams:
            await stream.finish()
            assert await stream.receive(1) is None
        server.handle("/test/after/1", echo)
        for _ in range(10):  # the slots are free again
            assert await request_echo(client, server.peer)


async def test_frozen_peer_does_not_delay_others() -> None:
    async with run_host_pair() as (server, client), connect_intruder(server) as frozen, trio.open_nursery() as waiting:
        await wait_for_peer_event(server.events(), Connected, INTRUDER)
        client.handle(ECHO, echo)
        for _ in range(3):
            waiting.start_soon(partial(server.open, INTRUDER, ECHO, timeout=3600))
            await frozen.accept_stream()  # The request has arrived, and is never answered.
        with trio.fail_after(60):
            assert await request_echo(client, server.peer, b"to the server") == b"to the server"
            assert await request_echo(server, client.peer, b"from the server") == b"from the server"
        assert len(waiting.child_tasks) == 3
        waiting.cancel_scope.cancel()


async def test_opening_a_stream_to_a_frozen_peer_times_out() -> None:
    """In the unpatched libp2p library, opening a stream to such a peer takes forever."""
    async with run_hosts(host_settings(1)) as (server,), connect_intruder(server):
        await wait_for_peer_event(server.events(), Connected, INTRUDER)
        with pytest.raises(StreamStalled, match="did not open"):
            await server.open(INTRUDER, ECHO, timeout=0.05)
