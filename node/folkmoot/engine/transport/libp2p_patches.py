"""Fixes for py-libp2p 0.8.1 that apply to the whole process, made once, at import.

Each fix changes a private or module-level name of that exact version, and has a regression test in `tests/network`.
Fixes that only need a subclass are in `yamux` and `swarm`.
"""

import functools
import logging
from typing import Any

import libp2p.io.msgio
import libp2p.network.connection.swarm_connection
import libp2p.protocol_muxer.multiselect_communicator
import libp2p.pubsub.gossipsub
import libp2p.pubsub.pubsub
import libp2p.stream_muxer.yamux.yamux
from libp2p.exceptions import ParseError
from libp2p.io.abc import Reader
from libp2p.io.exceptions import IncompleteReadError
from libp2p.utils.varint import decode_uvarint_from_stream

MAX_WINDOW = 1024 * 1024
"""The Yamux window: the bytes that a peer may send on one stream before this node reads them. libp2p allows 16 MiB."""

_MAX_LINE_LENGTH = 1024  # bytes; a line of the negotiation holds a protocol name or the list of our protocols


async def _read_exactly(reader: Reader, n: int, retry_count: int = 0) -> bytes:
    """Read exactly `n` bytes. libp2p gives up after 101 pieces, and 64 KiB can arrive in more small packets."""
    data = bytearray()  # A peer may send megabytes in tiny pieces, so copy each piece only once.
    while len(data) < n:
        piece = await reader.read(n - len(data))
        if len(piece) == n:
            return piece  # Usually all bytes arrive at once, and need no copy.
        if not piece:
            raise IncompleteReadError(
                "The connection ended within a message.", expected_bytes=n, received_bytes=len(data)
            )
        data += piece
    return bytes(data)


async def _read_line(reader: Reader) -> bytes:
    """Read one line of the protocol negotiation, with a limit on its length.

    In libp2p a stranger can announce any length, and it is read into memory before any handshake.
    """
    length = await decode_uvarint_from_stream(reader)
    if not 0 < length <= _MAX_LINE_LENGTH:
        raise ParseError(f"A line of {length} bytes in the negotiation.")
    line = await _read_exactly(reader, length)
    if not line.endswith(b"\n") or not line.isascii():
        raise ParseError("Not a line of the negotiation.")
    return line[:-1]


def _ignore_record(*_: Any) -> bool:
    """Ignore a peer's signed address record, which libp2p would store although nothing reads it."""
    return True


@functools.cache
def apply_patches() -> None:
    """Monkey-patch py-libp2p with this module's fixes, for the whole process. A second call does nothing."""
    # That module calls `logging.debug(...)`, which installs a root handler. A logger has the same methods.
    logger = logging.getLogger("libp2p.network.swarm_connection")
    vars(libp2p.network.connection.swarm_connection)["logging"] = logger
    # Without a handler, warnings that strangers can provoke would go to stderr.
    logging.getLogger("libp2p").addHandler(logging.NullHandler())

    vars(libp2p.io.msgio)["read_exactly"] = _read_exactly
    yamux = vars(libp2p.stream_muxer.yamux.yamux)
    yamux["read_exactly"] = _read_exactly
    yamux["MAX_WINDOW_SIZE"] = MAX_WINDOW
    vars(libp2p.protocol_muxer.multiselect_communicator)["read_delim"] = _read_line
    vars(libp2p.pubsub.pubsub)["maybe_consume_signed_record"] = _ignore_record
    vars(libp2p.pubsub.gossipsub)["maybe_consume_signed_record"] = _ignore_record
