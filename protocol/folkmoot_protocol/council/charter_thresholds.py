"""The thresholds in a charter: the share of the members that is enough for a decision."""

from fractions import Fraction
from typing import Annotated, Literal

import msgspec

__all__ = ["Threshold"]


class Threshold(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """The share of the voters that a decision needs: `at_least` or `more_than` the fraction a/b, with 0 < a <= b."""

    sort: Literal["at_least", "more_than"]
    a: Annotated[int, msgspec.Meta(ge=1, le=1_000_000)]
    b: Annotated[int, msgspec.Meta(ge=1, le=1_000_000)]

    def met(self, yes: int, of: int) -> bool:
        """Return whether `yes` out of `of` is enough. It never is if no one is in favour."""
        if yes < 1:
            return False
        if self.sort == "at_least":
            return yes * self.b >= of * self.a
        return yes * self.b > of * self.a

    def needed(self, of: int) -> int:
        """Return the smallest number in favour that is enough out of `of`."""
        exact = Fraction(of * self.a, self.b)
        if self.sort == "at_least":
            return max(1, -(-exact.numerator // exact.denominator))
        return exact.numerator // exact.denominator + 1

    @property
    def possible(self) -> bool:
        """True if a unanimous vote meets the threshold, which is not the case for `more than 1/1`, for example."""
        return self.a < self.b or (self.a == self.b and self.sort == "at_least")

    @property
    def majority(self) -> bool:
        """True if meeting the threshold always takes more than half of the votes."""
        return self.a * 2 >= self.b if self.sort == "more_than" else self.a * 2 > self.b

    def words(self) -> str:
        """Return the threshold as a text to show: `more than 1/2`."""
        return f"{self.sort.replace('_', ' ')} {self.a}/{self.b}"
