"""Compute the digits that identify a new phone on the computer that enrolls it.

The digits are derived from the phone's key. To substitute another phone, a dishonest web server would have to find a
key with the same digits, out of 10^12 possibilities, in the time that it takes someone to type them.
"""

from hashlib import sha256
from typing import Final

CODE_LENGTH: Final = 12
_HASH_PREFIX: Final = b"folkmoot phone 1\n"


def format_phone_code(device: bytes) -> str:
    """Return the twelve digits that identify a new phone when a member enrols it.

    device: the phone's public key.
    """
    return f"{int.from_bytes(sha256(_HASH_PREFIX + device).digest(), 'big') % 10**CODE_LENGTH:0{CODE_LENGTH}}"
