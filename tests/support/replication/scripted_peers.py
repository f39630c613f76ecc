"""What bare hosts send to nodes in memory."""

from contextlib import suppress

import trio

from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    Frame,
    Hello,
    OperationRangeRequest,
    Operations,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport import Stream
from folkmoot.engine.transport.errors import HostError

from .memory_host import MemoryHost
from .memory_node import MemoryNode


async def ask(stream: Stream, frame: Frame) -> tuple[Frame | None, list[bytes]]:
    """Send a request. Return the answer's last frame, or None if the stream ended, and the envelopes before it."""
    envelopes: list[bytes] = []
    with suppress(HostError):
        await stream.send(encode_frame(frame))
        while (data := await stream.receive(MAX_FRAME)) is not None:
            answer = decode_frame(data)
            if not isinstance(answer, Operations):
                return answer, envelopes
            envelopes += answer.envelopes
    return None, envelopes


async def keep_asking(host: MemoryHost, node: MemoryNode, council: bytes, received: list[bytes]) -> None:
    """Open one sync, and ask for the whole log twice a minute until the stream ends. Add envelopes to `received`."""
    host.connect(node.host)
    stream = await host.open(node.key, SYNC_PROTOCOL)
    answer, _ = await ask(stream, Hello(council, 0, 0, ()))
    while answer is not None:
        await trio.sleep(30)
        answer, envelopes = await ask(stream, OperationRangeRequest(0, b""))
        received += envelopes
