"""Responses that are sent piece by piece, as fast as the client reads them, so that a slow client takes little memory.

When a client disconnects, Litestar leaves the generator of its response open. The responses built here close it.
"""

from collections.abc import AsyncGenerator, Iterable, Mapping
from typing import Any, Final

import trio
from litestar.background_tasks import BackgroundTask
from litestar.response import ServerSentEvent, ServerSentEventMessage, Stream

from folkmoot.engine.councils.event_feed import Subscription
from folkmoot.engine.storage.attachment_reader import AttachmentReader

_CHUNK_SIZE: Final = 1 << 16


async def stream_in_chunks(pieces: Iterable[bytes]) -> AsyncGenerator[bytes, None]:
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
    headers = {**headers, "content-length": str(file.size)}
    return build_stream(stream_in_chunks(file.read_chunks()), media_type, headers)


def build_stream(
    chunks: AsyncGenerator[bytes, None], media_type: str, headers: Mapping[str, str] | None = None
) -> Stream:
    """Build a response that sends the chunks, and closes their generator even if the client disconnects."""

    async def close() -> None:
        await chunks.aclose()

    return Stream(chunks, media_type=media_type, headers=headers, background=BackgroundTask(close))


def build_event_stream(
    events: AsyncGenerator[ServerSentEventMessage, None], subscription: Subscription
) -> ServerSentEvent:
    """Build a response that sends the events until the client disconnects, and then ends their subscription.

    events: if this generator reads from another one, it has to close that one.
    """
    response = ServerSentEvent(events)
    messages: Any = response.iterator

    async def close() -> None:
        await messages.generator.aclose()
        await events.aclose()
        subscription.close()  # A generator that has not started does not clean up.

    response.background = BackgroundTask(close)
    return response
