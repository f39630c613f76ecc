"""Recognise a bundle by its first bytes, without loading the code that reads one."""

import re
from typing import Final

_BEGINNING: Final = re.compile(rb"(\x58.|\x59..)\xa5\x65heads", re.DOTALL)
"""In CBOR, a byte string that holds a map with five keys, of which `heads` is the first."""


def is_bundle(beginning: bytes) -> bool:
    """Return whether a file begins like a bundle. Its first ten bytes are enough."""
    return _BEGINNING.match(beginning) is not None
