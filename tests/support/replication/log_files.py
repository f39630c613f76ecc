"""Write exported logs without a node, one operation at a time."""

from collections.abc import Iterable, Iterator

from folkmoot.engine.serialization.log_export import LogHead, pack_envelope, pack_head
from folkmoot_protocol.log.operation import Envelope


def pack_log(head: LogHead, log: Iterable[tuple[Envelope, Iterable[bytes]]]) -> Iterator[bytes]:
    """Yield the bytes of a council's exported log, in pieces.

    log: each envelope, with the encoded items of its larger attachments.
    """
    yield pack_head(head)
    for envelope, attachments in log:
        yield pack_envelope(envelope)
        yield from attachments
