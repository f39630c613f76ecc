"""Compute on which statements of a survey the councils agree or differ, as exact fractions (docs/protocol.md, 15.9)."""

from collections.abc import Sequence
from fractions import Fraction
from typing import NamedTuple

StatementSums = tuple[int, int, int]
"""The numbers of members of one council who said "no", "if need be" and "yes" to a statement of a survey."""


class Agreement(NamedTuple):
    """The agreement between councils on each statement of a survey.

    order: the indexes of the statements, the most agreed first.
    differ: the index of the statement on which the councils differ most.
    lowest: for each statement, the lowest share of "yes" in any council.
    apart: for each statement, the difference between the highest and the lowest share.
    """

    order: list[int]
    differ: int
    lowest: list[Fraction]
    apart: list[Fraction]


def compare_councils(councils: Sequence[Sequence[StatementSums]]) -> Agreement:
    """Rank a survey's statements by how well councils agree on them, and find the one on which they differ most.

    The statement whose lowest share of "yes" in any council is highest comes first.

    councils: for each council (at least one), how many members gave which answer to every statement.
    """
    shares = [
        sorted(Fraction(yes, no + accept + yes) for no, accept, yes in sums) for sums in zip(*councils, strict=True)
    ]
    spreads = [rows[-1] - rows[0] for rows in shares]
    order = sorted(range(len(shares)), key=lambda index: ([-share for share in shares[index]], index))
    return Agreement(order, spreads.index(max(spreads)), [rows[0] for rows in shares], spreads)
