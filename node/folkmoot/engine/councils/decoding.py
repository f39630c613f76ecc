"""Decode the bytes of operations that peers or local programs submit, before they are added to a council's log."""

from collections.abc import Sequence

from folkmoot.engine.councils.submission_result import Rejected
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.log.batch_decoding import decode_envelopes
from folkmoot_protocol.log.operation import Envelope

IncomingOperation = tuple[Envelope | Rejected, bytes, bool | None]
"""An operation to insert: its envelope or the reason why it is invalid, its bytes, and whether its signature is valid.

The last value is None if the signature was not verified.
"""


def decode_incoming(envelopes: Sequence[bytes]) -> list[Envelope | Rejected]:
    """Decode incoming envelopes (signed operations with their attachments), and return one item for each.

    The item for an invalid envelope is a `Rejected` with the reason.
    """
    return [
        item if isinstance(item, Envelope) else Rejected(None, Refusal(item.rule, item.message))
        for item in decode_envelopes(envelopes)
    ]
