"""The offices that give their holders rights."""

from collections.abc import Iterable
from typing import Final

from ...text import fold_case, trim

__all__ = ["TREASURER", "can_fill_by_lot", "gives_rights", "is_same_office", "is_treasurer_office"]

TREASURER: Final = "treasurer"
"""The office of the members who manage what belongs to everyone. Its capitalization does not matter."""


def is_same_office(first: str, second: str) -> bool:
    """Return whether two names differ at most in case and in surrounding spaces."""
    return fold_case(trim(first)) == fold_case(trim(second))


def is_treasurer_office(office: str) -> bool:
    """Return whether the holders of the office with this name look after the council's money."""
    return is_same_office(office, TREASURER)


def gives_rights(office: str, openers: str) -> bool:
    """Return whether an office is the treasurer's, or `openers`, whose holders open ballots."""
    return is_treasurer_office(office) or is_same_office(office, openers)


def can_fill_by_lot(office: str, occupied: Iterable[str], openers: str) -> bool:
    """Return whether an office is vacant and gives no rights.

    occupied: the names of the offices that have holders.
    openers: the office whose holders open ballots, or an empty string.
    """
    return not gives_rights(office, openers) and not any(is_same_office(office, other) for other in occupied)
