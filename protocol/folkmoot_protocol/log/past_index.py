"""Tell whether an operation builds on any of some others, for many such questions about one log.

A search for each question would visit the operations between them again and again. Instead, the log's rows are divided
into blocks. One pass from the start of a block notes for each later row which rows of the block are in its past, as the
bits of an integer. That answers all questions about the block, whatever the shape of the graph.
"""

from collections.abc import Callable, Sequence
from typing import Final

__all__ = ["PastIndex", "RowSet"]

_BLOCK_ROWS: Final = 2048
"""Larger blocks need fewer passes, and more memory for each row."""


class RowSet:
    """A set of rows, in the form in which `PastIndex` looks for them."""

    __slots__ = ("blocks",)

    def __init__(self) -> None:
        self.blocks: dict[int, int] = {}
        """Maps the first row of a block to one bit for each of its rows."""

    def toggle(self, row: int) -> None:
        """Add a row, or remove it if the set has it."""
        offset = row % _BLOCK_ROWS
        self.blocks[row - offset] = self.blocks.get(row - offset, 0) ^ (1 << offset)


class PastIndex:
    """The passes over one log. Each goes only as far as a question needed, and continues from there."""

    def __init__(self) -> None:
        self._passes: dict[int, list[int]] = {}

    def __getstate__(self) -> dict[str, object]:
        """Leave the passes out of a pickle, which would repeat the integers that their rows share."""
        return {"_passes": {}}

    def meets(self, row: int, some: RowSet, list_deps: Callable[[int], Sequence[int]]) -> bool:
        """Return whether `some` has `row` or one of its ancestors.

        list_deps: returns the rows on which a row directly builds, which are all lower.
        """
        return any(
            first <= row and bits & self._compute_past(row, first, list_deps) for first, bits in some.blocks.items()
        )

    def cut(self, row: int) -> None:
        """Forget `row` and all later ones, which the log gives to other operations."""
        for first, pasts in self._passes.items():
            del pasts[max(row - first, 0) :]

    def _compute_past(self, row: int, first: int, list_deps: Callable[[int], Sequence[int]]) -> int:
        """Return the bits of `row` and its ancestors in the block that begins with the row `first`."""
        pasts = self._passes.setdefault(first, [])
        for offset in range(len(pasts), row - first + 1):
            past = 1 << offset if offset < _BLOCK_ROWS else 0
            for dep in list_deps(first + offset):
                if dep >= first:
                    past = _unite(past, pasts[dep - first])
            pasts.append(past)
        return pasts[row - first]


def _unite(some: int, others: int) -> int:
    """Return the bits of both. If one has them all it is returned itself, so that most rows share an integer."""
    both = some | others
    if both == others:
        return others
    return some if both == some else both
