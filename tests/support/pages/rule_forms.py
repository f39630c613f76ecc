"""Read what the form that changes a rule would sign."""

import re
from typing import Any

from folkmoot_protocol.codec import decode

__all__ = ["read_proposed"]


def read_proposed(page: str) -> dict[str, Any] | None:
    """Return the effect that a page's first ready-made motion has, or None if it offers none."""
    found = re.search(r'data-act="allow".*?data-effect="(\w+)"', page, re.DOTALL)
    return found and decode(bytes.fromhex(found[1]), 1 << 16)
