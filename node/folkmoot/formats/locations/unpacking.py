"""Limit how much of a file is unpacked, since a few bytes can expand to gigabytes."""

from dataclasses import dataclass
from typing import Final

from folkmoot.errors import Refused

MAX_BYTES: Final = 64 << 20
MAX_PARTS: Final = 10_000
MAX_DEPTH: Final = 4


@dataclass(slots=True)
class Allowance:
    """What may still be unpacked of one file, at all depths together."""

    size: int = MAX_BYTES
    parts: int = MAX_PARTS

    def spend(self, size: int, parts: int, depth: int = 0) -> None:
        """Count unpacked bytes and parts. Raise `Refused` beyond a limit.

        depth: how many files enclose the parts.
        """
        self.size -= size
        self.parts -= parts
        if self.size < 0 or self.parts < 0 or depth > MAX_DEPTH:
            raise Refused(
                "file-unchecked",
                f"This file is too large to check for the places where photos were taken. The limits are {MAX_BYTES >> 20} MiB when unpacked, {MAX_PARTS:,} parts, and {MAX_DEPTH} levels of files within files.",
            )


def build_refusal() -> Refused:
    """Return the error for a file that has a position which cannot be removed, or that cannot be read to tell."""
    return Refused(
        "file-place",
        "This file may reveal to everyone where a photo or video was taken, and Folkmoot cannot remove that.",
    )
