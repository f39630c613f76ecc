"""Ask a council's teller about a council above whose log this node lacks: one request and one response."""

import logging
from collections.abc import Awaitable, Callable
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.transport import MAX_FRAME, Host, HostError, Stream
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log = logging.getLogger("folkmoot.above")

ABOVE_PROTOCOL: Final = "/folkmoot/above/1"
_MAX_REQUEST: Final = 128
_TIMEOUT_SECONDS: Final = 8.0


def encode_request(council: bytes, id: bytes | None) -> bytes:
    """Return the frame that asks for the item `id` above `council`, or with None for the list of items."""
    return encode(["above", council, id])


def decode_request(data: bytes) -> tuple[bytes, bytes | None]:
    """Return the arguments of `encode_request`. Raise `Malformed` for any other frame."""
    match decode(data, _MAX_REQUEST):
        case ["above", bytes() as council, bytes() | None as id] if len(council) == 32 and (
            id is None or len(id) == 32
        ):
            return council, id
    raise Malformed("above-frame", "the peer sent something other than a question about a council above.")


async def ask_teller(host: Host, council: Council, id: bytes | None) -> tuple[bytes, bytes] | None:
    """Return the node key and the JSON of the first connected teller that answers, or None if none does."""
    for peer in sorted({teller.node for teller in council.head.tellers} & host.list_connected_peers()):
        try:
            with trio.fail_after(_TIMEOUT_SECONDS):
                async with await host.open(peer, ABOVE_PROTOCOL) as stream:
                    await stream.send(encode_request(council.id, id))
                    if (data := await stream.receive(MAX_FRAME)) is not None:
                        return peer, data
        except (HostError, trio.TooSlowError) as error:
            log.debug("%s did not answer about a council above: %r", format_node_key(peer), error)
    return None


async def answer_member(
    service: CouncilService,
    build: Callable[[Council, bytes | None], Awaitable[bytes | None]],
    on_violation: Callable[[bytes, Malformed], None],
    stream: Stream,
) -> None:
    """Send a node that the council lists what `build` returns. Any other peer gets no frame,
    even in a public council. Nor does a node that only counts.
    """
    if (data := await stream.receive(_MAX_REQUEST, timeout=_TIMEOUT_SECONDS)) is None:
        return
    try:
        council, id = decode_request(data)
    except Malformed as error:
        on_violation(stream.peer, error)
        return
    home = service.councils.get(council)
    if home is None or stream.peer not in home.head.listed() - service.list_locked_out(home):
        return
    if not service.can_read_texts(council, stream.peer):
        return
    if (answer := await build(home, id)) is not None:
        await stream.send(answer)
