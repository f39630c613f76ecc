"""Teller profiles: how many tellers there are, how many of them may be dishonest, and how many must agree."""

from dataclasses import dataclass
from typing import Final

__all__ = ["TELLER_PROFILES", "TellerProfile"]


@dataclass(frozen=True, slots=True)
class TellerProfile:
    """The number of tellers (n), how many of them may be dishonest (f), and how many must agree (q)."""

    n: int
    f: int
    q: int


TELLER_PROFILES: Final = {
    "1": TellerProfile(1, 0, 1),
    "3-absence": TellerProfile(3, 0, 2),
    "3-liar": TellerProfile(3, 1, 3),
    "4": TellerProfile(4, 1, 3),
    "7": TellerProfile(7, 2, 5),
    "10": TellerProfile(10, 3, 7),
}
"""The teller profiles that a charter can name: how many tellers a council has, how many of them may be dishonest, and
how many must agree.
"""
