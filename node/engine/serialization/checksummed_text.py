"""Encode bytes as a text that people copy: a word for the type, then base58 with a checksum at the end."""

from hashlib import sha256
from typing import Final

from protocol.errors import Malformed
from protocol.ids import b58decode, b58encode

_CHECKSUM_BYTES: Final = 4


def encode_checksummed(prefix: str, data: bytes) -> str:
    """Return bytes as a text to copy, with a checksum.

    prefix: the word with which this type of text begins.
    """
    return prefix + b58encode(data + _compute_checksum(prefix, data))


def decode_checksummed(prefix: str, text: str, mistyped: Malformed) -> bytes:
    """Verify the checksum of a text from `encode_checksummed`, and return the bytes that the text encodes.

    prefix: the word with which `text` begins, such as `mootslip1`.
    text: the whole text, without spaces.
    mistyped: the error to raise if the checksum does not match, because a letter is wrong or missing.
    """
    decoded = b58decode(text[len(prefix) :])
    data, checksum = decoded[:-_CHECKSUM_BYTES], decoded[-_CHECKSUM_BYTES:]
    if _compute_checksum(prefix, data) != checksum:
        raise mistyped
    return data


def _compute_checksum(prefix: str, data: bytes) -> bytes:
    return sha256(prefix.encode() + data).digest()[:_CHECKSUM_BYTES]
