"""The offices that give their holders rights."""

from collections.abc import Iterable
from typing import Final

from ...text import fold_case, trim

__all__ = ["TREASURER", "can_fill_by_lot", "is_same_office", "is_treasurer_office"]

TREASURER: Final = "treasurer"
"""The office of the members who manage what belongs to everyone. Its capitalization does not matter."""


def is_same_office(first: str, second: str) -> bool:
    """Return whether two names differ at most in case and in surrounding spaces."""
    return fold_case(trim(first)) == fold_case(trim(second))


def is_treasurer_office(office: str) -> bool:
    """Return whether the holders of the office with this name look after the council's money."""
    return is_same_office(office, TREASURER)


def can_fill_by_lot(office: str, occupied: Iterable[str], openers: str) -> bool:
    """Return whether an office is vacant and gives no rights.

    occupied: the names of the offices that have holders.
    openers: the office whose holders open ballots, or an empty string.
    """
    return not any(is_same_office(office, other) for other in (TREASURER, openers, *occupied))
