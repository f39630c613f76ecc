"""Build the message that tellers sign for an epoch, and encode and decode their signatures."""

from typing import Any

from ..codec import decode, encode
from ..errors import Malformed
from ..log.operation import MAX_PARTS

__all__ = ["Signatures", "epoch_message", "pack_signatures", "unpack_signatures"]

Signatures = list[tuple[bytes, bytes]]
"""The signatures of several tellers or members under one record, each as (key, signature)."""


def epoch_message(digest: bytes, round: int) -> bytes:
    """Return the message that a teller signs, with `EPOCH_DOMAIN`, for an epoch.

    digest: that of the epoch's record.
    round: the round of the tellers' agreement.
    """
    return encode([digest, round])


def pack_signatures(round: int, signatures: Signatures) -> bytes:
    """Encode the tellers' signatures of an epoch as CBOR, sorted by key.

    The result is the second attachment of the operation that publishes the epoch.

    round: the round of the tellers' agreement in which they signed.
    """
    return encode({"round": round, "signatures": [list(pair) for pair in sorted(signatures)]})


def unpack_signatures(data: bytes) -> tuple[int, Signatures]:
    """Decode the tellers' signatures of an epoch, as `pack_signatures` encoded them.

    Return `(round of the tellers' agreement in which they signed, signatures)`. Raises `Malformed` unless the
    signatures are sorted by key, with one for each key.
    """
    value: Any = decode(data, MAX_PARTS)
    fields = value if isinstance(value, dict) else {}
    round = fields.get("round")
    pairs = fields.get("signatures")
    if len(fields) != 2 or type(round) is not int or not 0 <= round < 1 << 32 or type(pairs) is not list:
        raise Malformed("epoch-signatures", "the epoch's signatures do not consist of a round and a list.")
    signatures: Signatures = []
    for pair in pairs:
        if type(pair) is not list or len(pair) != 2 or not all(type(item) is bytes for item in pair):
            raise Malformed("epoch-signatures", "an epoch's signature does not consist of a key and a signature.")
        if signatures and pair[0] <= signatures[-1][0]:
            raise Malformed("epoch-signatures", "the epoch's signatures are not sorted, or there are two for one key.")
        signatures.append((pair[0], pair[1]))
    return round, signatures
