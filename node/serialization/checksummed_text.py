"""Encode bytes as a text that people copy: a word for the type, then base58 with a checksum at the end."""

from hashlib import sha256
from typing import Final

from protocol.errors import Malformed
from protocol.ids import b58decode, b58encode

_CHECKSUM_BYTES: Final = 4


def encode_checksummed(head: str, data: bytes) -> str:
    """Return bytes as a text to copy, with a checksum.

    head: the word with which this type of text begins.
    """
    return head + b58encode(data + _compute_checksum(head, data))


def decode_checksummed(head: str, text: str, mistyped: Malformed) -> bytes:
    """Verify the checksum of a text from `encode_checksummed`, and return the bytes that the text encodes.

    head: the word with which `text` begins, such as `mootslip1`.
    text: the whole text, without spaces.
    mistyped: the error to raise if the checksum does not match, because a letter is wrong or missing.
    """
    whole = b58decode(text[len(head) :])
    data, check = whole[:-_CHECKSUM_BYTES], whole[-_CHECKSUM_BYTES:]
    if _compute_checksum(head, data) != check:
        raise mistyped
    return data


def _compute_checksum(head: str, data: bytes) -> bytes:
    return sha256(head.encode() + data).digest()[:_CHECKSUM_BYTES]
