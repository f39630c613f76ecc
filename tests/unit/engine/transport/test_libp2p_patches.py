"""Tests of reading a given number of bytes from a connection, as libp2p does in this program."""

import libp2p.io.msgio
import pytest
from libp2p.io.exceptions import IncompleteReadError

from folkmoot.engine.transport.libp2p_patches import apply_patches

apply_patches()
pytestmark = pytest.mark.trio


class ChunkedConnection:
    """A simulated connection that returns these pieces, and then ends."""

    def __init__(self, *pieces: bytes) -> None:
        self.left = list(pieces)

    async def read(self, most: int | None = None) -> bytes:
        return self.left.pop(0) if self.left else b""


async def read(connection: ChunkedConnection, count: int) -> bytes:
    return await libp2p.io.msgio.read_exactly(connection, count)


async def test_data_in_one_piece_is_returned_without_a_copy() -> None:
    whole = bytes(1000)
    assert await read(ChunkedConnection(whole), 1000) is whole


async def test_data_in_many_pieces_is_joined() -> None:
    assert await read(ChunkedConnection(*[b"abcd"] * 200, b"ef"), 802) == b"abcd" * 200 + b"ef"


async def test_reading_no_bytes_reads_nothing_from_the_connection() -> None:
    connection = ChunkedConnection(b"next")
    assert await read(connection, 0) == b""
    assert connection.left == [b"next"]


async def test_an_end_within_a_message_is_reported() -> None:
    with pytest.raises(IncompleteReadError) as caught:
        await read(ChunkedConnection(b"abc"), 4)
    assert (caught.value.expected_bytes, caught.value.received_bytes) == (4, 3)
