"""Responses that are sent piece by piece, as fast as the client reads them, so that a slow client takes little memory."""

from collections.abc import AsyncIterator, Iterable, Mapping
from typing import Final

import trio
from litestar.response import Stream

from node.storage.attachment_reader import AttachmentReader

_CHUNK_SIZE: Final = 1 << 16


async def stream_in_chunks(pieces: Iterable[bytes]) -> AsyncIterator[bytes]:
    """Yield the pieces in chunks of a useful size, and let the node do other work in between."""
    buffer = bytearray()
    for piece in pieces:
        buffer += piece
        if len(buffer) >= _CHUNK_SIZE:
            yield bytes(buffer)
            buffer.clear()
            await trio.lowlevel.checkpoint()
    yield bytes(buffer)


def stream_attachment(file: AttachmentReader, media_type: str, headers: Mapping[str, str]) -> Stream:
    """Build a response that streams an attachment with the given media type and extra headers."""
    return Stream(
        stream_in_chunks(file.read_chunks()),
        media_type=media_type,
        headers={**headers, "content-length": str(file.size)},
    )
