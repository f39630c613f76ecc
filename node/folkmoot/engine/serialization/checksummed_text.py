"""Encode bytes as a text that people copy: a word for the type, then base58 with a checksum at the end."""

import re
from collections.abc import Sequence
from hashlib import sha256
from typing import Final

from folkmoot.support.travelled_text import find_codes
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import b58decode, b58encode

_CHECKSUM_BYTES: Final = 4


def encode_checksummed(prefix: str, data: bytes) -> str:
    """Return bytes as a text to copy, with a checksum.

    prefix: the word with which this type of text begins.
    """
    return prefix + b58encode(data + _compute_checksum(prefix, data))


def has_checksummed(prefix: str, message: str) -> bool:
    """Return whether a text with this prefix begins anywhere in a message."""
    return next(find_codes(message, re.compile(prefix)), None) is not None


def decode_checksummed(prefix: str, message: str, max_length: int, typo_error: Malformed, too_long: Malformed) -> bytes:
    """Find the text from `encode_checksummed` in a message, and return its bytes.

    Raise `Malformed` if there are two different ones, since one of them would be ignored without a word.

    max_length: the number of letters that such a text has at most.
    typo_error: the error to raise if no checksum matches, because a letter is wrong or missing.
    too_long: the error to raise instead if more than `max_length` letters follow the prefix.
    """
    candidates = list(find_codes(message, re.compile(prefix)))
    found = {_decode_beginning(prefix, pieces, max_length) for pieces in candidates}
    valid = [data for data in found if data is not None]
    if len(valid) > 1:
        raise Malformed(typo_error.rule, f"This has several texts that start with '{prefix}'. Enter one at a time.")
    if valid:
        return valid[0]
    if candidates and sum(map(len, candidates[0])) > max_length:
        raise too_long
    raise typo_error


def _decode_beginning(prefix: str, pieces: Sequence[str], max_length: int) -> bytes | None:
    """Decode as many of the pieces as it takes for the checksum to match. None if it never does."""
    text = ""
    number = 0
    for piece in pieces:
        start = max(len(text), len(prefix))
        text += piece
        if len(text) > max_length:
            return None
        letters = text[start:]
        try:
            value = int.from_bytes(b58decode(letters), "big")
        except Malformed:
            return None
        # Decoding the whole text again for each piece would take cubic time.
        number = number * int(58 ** len(letters)) + value
        body = text[len(prefix) :]
        zeros = bytes(len(body) - len(body.lstrip("1")))
        decoded = zeros + number.to_bytes((number.bit_length() + 7) // 8, "big")
        data = decoded[:-_CHECKSUM_BYTES]
        if _compute_checksum(prefix, data) == decoded[-_CHECKSUM_BYTES:]:
            return data
    return None


def _compute_checksum(prefix: str, data: bytes) -> bytes:
    return sha256(prefix.encode() + data).digest()[:_CHECKSUM_BYTES]
