"""Thresholds: exact fractions that a share has to reach (``at least``) or exceed (``more than``)."""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction

from ..errors import Malformed
from .elections import Weight

__all__ = ["HALF", "Threshold", "at_least", "more_than"]


@dataclass(frozen=True, slots=True)
class Threshold:
    """A share above 0 and up to 1, and whether it has to be exceeded (``strict``) or only reached."""

    share: Fraction
    strict: bool

    def __post_init__(self) -> None:
        if not 0 < self.share <= 1:
            raise Malformed("threshold.share", f"A threshold must be above 0 and at most 1, not {self.share}.")
        if self.strict and self.share == 1:
            raise Malformed(
                "threshold.impossible",
                "A threshold of more than everyone can never be met. Write `at least 1/1` if all have to agree.",
            )

    def met(self, part: Weight, whole: Weight) -> bool:
        """Return whether the share ``part / whole`` meets the threshold. Always False if ``part`` is 0."""
        # Cross-multiplying keeps integer weights as integers, which is faster than fractions.
        actual = part * self.share.denominator
        needed = whole * self.share.numerator
        return part > 0 and (actual > needed if self.strict else actual >= needed)

    def __str__(self) -> str:
        comparison = "more than" if self.strict else "at least"
        return f"{comparison} {self.share.numerator}/{self.share.denominator}"


def at_least(numerator: int, denominator: int) -> Threshold:
    """Return the threshold "at least ``numerator/denominator``", which a share of exactly that size meets."""
    return Threshold(_build_share(numerator, denominator), strict=False)


def more_than(numerator: int, denominator: int) -> Threshold:
    """Return the threshold "more than ``numerator/denominator``", which a share of exactly that size does not meet."""
    return Threshold(_build_share(numerator, denominator), strict=True)


def _build_share(numerator: int, denominator: int) -> Fraction:
    if denominator < 1:
        raise Malformed("threshold.share", f"A fraction cannot have the denominator {denominator}; use 1 or more.")
    return Fraction(numerator, denominator)


HALF = more_than(1, 2)
"""The threshold of a simple majority: more than half."""
