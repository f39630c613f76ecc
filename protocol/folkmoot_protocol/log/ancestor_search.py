"""Search the past of one operation after another, without visiting the same part of the log each time."""

from collections.abc import Callable, Collection, Sequence
from heapq import heappop, heappush

__all__ = ["AncestorSearch"]


class AncestorSearch:
    """A search that continues from its last result if the next operation builds on the last one.

    Operations are given by their rows. The results do not depend on earlier calls, as long as no row is reused.

    depth: the depth of each row.
    list_deps: returns the rows on which a row directly builds.
    """

    def __init__(self, depth: Sequence[int], list_deps: Callable[[int], Sequence[int]]) -> None:
        self._depth = depth
        self._list_deps = list_deps
        self._last: int | None = None
        self._found: set[int] = set()
        self._frontier: list[tuple[int, int]] = []  # A heap of found rows whose deps are not read yet, deepest first.

    def includes_all(self, row: int, wanted: Collection[int]) -> bool:
        """Return whether each operation in `wanted` is `row` or one of its ancestors."""
        if not wanted:
            return True
        floor = min([self._depth[other] for other in wanted])
        last = self._last
        found_rows = self._found
        frontier = self._frontier
        self._last = row
        self._found = {row}
        self._frontier = [(-self._depth[row], row)]
        # An older result has nothing that is wanted. Dropping it also keeps the memory small.
        if last is not None and self._depth[last] >= floor:
            self._descend_to(self._depth[last])
            if last in self._found:
                self._resume(found_rows, frontier)
        self._descend_to(floor)
        return self._found.issuperset(wanted)

    def _resume(self, found_rows: set[int], frontier: list[tuple[int, int]]) -> None:
        """Add the present search to the larger one of an ancestor, and continue with that."""
        for negated_depth, row in self._frontier:
            if row not in found_rows:
                heappush(frontier, (negated_depth, row))
        found_rows |= self._found
        self._found = found_rows
        self._frontier = frontier

    def _descend_to(self, floor: int) -> None:
        """Find all ancestors whose depth is at least `floor`."""
        depth = self._depth
        found_rows = self._found
        frontier = self._frontier
        while frontier and -frontier[0][0] > floor:
            for dep in self._list_deps(heappop(frontier)[1]):
                if dep not in found_rows:
                    found_rows.add(dep)
                    heappush(frontier, (-depth[dep], dep))
