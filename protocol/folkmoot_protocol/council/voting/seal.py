"""A council's seal: a short text by which a stranger knows whose certificate a file is.

Neither keys nor an id are enough, since a group shares its council's tellers, and a forger can write any id.
"""

from typing import Final

from ...ids import digest

__all__ = ["SEAL_ALPHABET", "SEAL_LENGTH", "compute_seal", "format_seal"]

SEAL_ALPHABET: Final = "0123456789abcdefghjkmnpqrstvwxyz"
SEAL_LENGTH: Final = 20
"""The number of characters, without hyphens. Each stands for five bits."""


def compute_seal(council: bytes, tellers: bytes) -> str:
    """Return the seal for the fields `council` and `tellers` of a ballot's record, as `format_seal` writes it."""
    number = int.from_bytes(digest(b"folkmoot seal 1\n" + council + tellers))
    return format_seal("".join([SEAL_ALPHABET[number >> 251 - 5 * index & 31] for index in range(SEAL_LENGTH)]))


def format_seal(letters: str) -> str:
    """Return the characters of a seal in groups of five, with hyphens between them."""
    return "-".join([letters[start : start + 5] for start in range(0, SEAL_LENGTH, 5)])
