"""Send a council's application for a seat to a node of the parent council: one request and one response.

A seat is a council's place in another council.
"""

from collections.abc import Callable
from typing import Final

from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    PROTOCOL_VERSION,
    Acknowledgement,
    RefusalFrame,
    SeatApplicationFrame,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import build_version_refusal
from folkmoot.engine.transport import Host, Stream
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import format_node_key

APPLY_PROTOCOL: Final = "/folkmoot/apply/1"
_TIMEOUT_SECONDS: Final = 30.0


async def send_application(host: Host, peer: bytes, council: bytes, application: bytes) -> RefusalFrame | None:
    """Send a council's application to become a member of a parent council to a connected peer.

    Return the peer's refusal, or None if it accepted. Raise what `Host.open` and `Stream` raise, and `Malformed` for an
    invalid answer.

    council: the id of the parent council.
    application: the application, as a file.
    """
    async with await host.open(peer, APPLY_PROTOCOL) as stream:
        await stream.send(encode_frame(SeatApplicationFrame(council, application)))
        data = await stream.receive(MAX_FRAME, timeout=_TIMEOUT_SECONDS)
        answer = None if data is None else decode_frame(data)
        await stream.finish()
    if isinstance(answer, RefusalFrame):
        return answer
    if not isinstance(answer, Acknowledgement):
        raise Malformed("apply-answer", f"{format_node_key(peer)} did not answer like a node.")
    return None


async def answer_application(
    node: bytes, accept: Callable[[bytes, bytes, bytes], Refusal | None], stream: Stream
) -> None:
    """Receive another council's application to become a member of a council on this node, and send the reply.

    Raise `Malformed` if the peer breaks the protocol, after sending it the reason.

    node: this node's key.
    accept: called with the id of the parent council, the application and the peer's key; returns why the application is
        refused, or None if it is accepted.
    """
    data = await stream.receive(MAX_FRAME, timeout=_TIMEOUT_SECONDS)
    if data is None:
        return
    try:
        frame = decode_frame(data)
        if not isinstance(frame, SeatApplicationFrame):
            raise Malformed("apply-frame", "the peer sent something other than one application.")
    except Malformed as error:
        await stream.send(encode_frame(RefusalFrame(error.rule, error.message[:400])))
        raise
    if frame.version != PROTOCOL_VERSION:
        await stream.send(encode_frame(build_version_refusal(node, stream.peer, frame.version)))
        return
    refusal = accept(frame.council, frame.paper, stream.peer)
    await stream.send(
        encode_frame(Acknowledgement(1) if refusal is None else RefusalFrame(refusal.rule, refusal.message[:400]))
    )
