"""Property tests of yamux, which multiplexes streams: frames arrive unchanged, however they are split."""

import struct
from itertools import pairwise

import pytest
import trio
from hypothesis import given
from hypothesis import strategies as st
from libp2p.io.exceptions import ConnectionClosedError
from libp2p.stream_muxer.yamux.yamux import FLAG_FIN, TYPE_DATA, TYPE_PING, TYPE_WINDOW_UPDATE, YAMUX_HEADER_FORMAT

from folkmoot.engine.transport.libp2p_patches import MAX_WINDOW
from folkmoot.engine.transport.yamux_frames import FrameReader


class FakeConnection:
    """A simulated connection from which these messages arrive, and which then ends."""

    def __init__(self, messages: list[bytes]) -> None:
        self.left = messages

    async def read(self) -> bytes:
        if not self.left:
            raise ConnectionClosedError("over")
        return self.left.pop(0)


class StreamRecorder:
    """Records the data that arrived for each stream of a connection."""

    def __init__(self) -> None:
        self.came: list[tuple[int, bytes]] = []

    def deliver_data(self, stream_id: int, data: bytes) -> None:
        self.came.append((stream_id, data))


def build_header(kind: int, flags: int, stream_id: int, length: int) -> bytes:
    return struct.pack(YAMUX_HEADER_FORMAT, 0, kind, flags, stream_id, length)


plain = st.tuples(st.integers(1, 5), st.binary(min_size=1, max_size=40))
other = st.sampled_from(
    [
        build_header(TYPE_PING, 1, 0, 7),
        build_header(TYPE_WINDOW_UPDATE, 0, 1, 65_536),
        build_header(TYPE_DATA, 0, 1, 0),
        build_header(TYPE_DATA, FLAG_FIN, 3, 0),
    ]
)


@given(st.lists(plain | other, max_size=20), st.lists(st.integers(0, 300), max_size=30))
def test_everything_arrives_in_order_for_any_messages(frames: list[tuple[int, bytes] | bytes], cuts: list[int]) -> None:
    sent = b"".join(
        frame if isinstance(frame, bytes) else build_header(TYPE_DATA, 0, frame[0], len(frame[1])) + frame[1]
        for frame in frames
    )
    places = sorted({0, len(sent), *(cut for cut in cuts if cut < len(sent))})
    streams = StreamRecorder()
    heads: list[bytes] = []

    async def read() -> None:
        line = FakeConnection([sent[begin:end] for begin, end in pairwise(places)])
        reading = FrameReader(line, streams)
        while True:
            heads.append(await reading.read(12))

    with pytest.raises(ConnectionClosedError):
        trio.run(read)
    assert streams.came == [frame for frame in frames if not isinstance(frame, bytes)]
    assert heads == [frame for frame in frames if isinstance(frame, bytes)]


def test_data_frames_with_flags_are_returned_to_the_caller() -> None:
    last = build_header(TYPE_DATA, FLAG_FIN, 1, 3)

    async def read() -> tuple[bytes, bytes, bytes]:
        reading = FrameReader(FakeConnection([last + b"en", b"d" + build_header(TYPE_PING, 1, 0, 1)]), StreamRecorder())
        return await reading.read(12), await reading.read_body(3), await reading.read(12)

    assert trio.run(read) == (last, b"end", build_header(TYPE_PING, 1, 0, 1))


def test_a_frame_beyond_the_window_is_returned_without_waiting() -> None:
    giant = build_header(TYPE_DATA, 0, 1, MAX_WINDOW + 1)

    async def read() -> bytes:
        return await FrameReader(FakeConnection([giant]), StreamRecorder()).read(12)

    assert trio.run(read) == giant
