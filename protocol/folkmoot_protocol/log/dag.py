"""The graph of a council's log: which operation builds on which, and which ones are kept.

A log is a set of operations, sorted by `(depth, id)`. This is a total order, topological, and the same on every node.
An operation's *row* is its number in the order of insertion. What is needed of every operation is in flat arrays, so
that a hundred thousand operations take some tens of megabytes.

An operation is kept if it is a *root* or in the past of one. `Dag` counts the kept children of each row. A row that is
no root and has no kept children left is released, which may release its parents. So what is kept does not depend on the
order in which operations arrived: R(A u B) = R(R(A) u R(B)) for causally closed sets.
"""

from array import array
from bisect import bisect_left
from collections.abc import Callable, Collection, Container, Iterable, Iterator, Sequence
from typing import Final

from ..errors import Misuse, Refusal
from ..ids import OperationId
from .ancestor_search import AncestorSearch
from .operation import MAX_DEPS, Operation
from .past_index import PastIndex, RowSet
from .sorted_items import SortedItems

__all__ = ["NOT_ABSORBED", "Dag"]

NOT_ABSORBED: Final = 0xFFFFFFFF
"""The value in `Dag.absorbed` of an operation that no epoch includes yet."""

_MAX_UNLISTED: Final = 4096
"""The number of new operations that the log may keep before they are added to its sorted list (`items`).

Adding a whole log at once would take as much memory again.
"""


class Dag:
    """The graph of the operations in one council's log.

    It does not depend on the contents of operations, on the council's rules or on its members.
    """

    def __init__(self) -> None:
        self.rows: dict[bytes, int] = {}
        self.ids: list[OperationId] = []
        self.depth = array("I")
        self.epoch = array("I")
        self.standing = array("I")
        self.time = array("Q")
        """The time at which each operation was signed, by its author's clock, ms."""
        self.absorbed = array("I")
        self._start = array("I", [0])
        self._deps = array("I")
        self._children = array("I")  # kept children of each row
        self._kept = bytearray()
        self._root = bytearray()
        self._heads: set[int] = set()
        self._items = SortedItems()
        self._fresh: list[int] = []  # kept, but not in _items yet
        self.limbo: set[int] = set()
        """Rows that are valid but not kept, because no operation that has to be kept refers to them."""
        self.changed: set[int] = set()
        """Rows that the log has ceased to keep, or keeps again, since the caller last cleared this set."""
        self._searches: dict[int, AncestorSearch] = {}  # by the standing of the author
        self._pasts = PastIndex()

    def __len__(self) -> int:
        """Return the number of operations in the log, without those that it no longer needs (the set `limbo`)."""
        return len(self.rows) - len(self.limbo)

    def __contains__(self, operation: bytes) -> bool:
        return operation in self.rows

    @property
    def items(self) -> SortedItems:
        """The `(depth, id)` pairs of the operations that the log keeps. Two nodes compare these sets when they sync."""
        if self._fresh:
            self._flush_items()
        return self._items

    def _queue_items(self, rows: Iterable[int]) -> None:
        """Queue newly kept operations, by row number, to be added to the sorted set `items`.

        The queue is flushed when `items` is read, or when it grows long.
        """
        self._fresh += rows
        if len(self._fresh) >= _MAX_UNLISTED:
            self._flush_items()

    def _flush_items(self) -> None:
        depth = self.depth
        ids = self.ids
        self._items.add_keys([depth[row].to_bytes(8, "big") + ids[row] for row in self._fresh])
        self._fresh = []

    def missing(self, operation: Operation) -> tuple[OperationId, ...]:
        """Return the ids of the operations on which this one builds and that are not in the log."""
        rows = self.rows
        return tuple([dep for dep in operation.deps if dep not in rows])

    def deps(self, row: int) -> Sequence[int]:
        """Return the rows of the operations on which the operation in `row` directly builds."""
        return self._deps[self._start[row] : self._start[row + 1]]

    def is_kept(self, row: int) -> bool:
        """Return whether the log keeps the operation in `row`, and so does not delete it.

        It keeps roots (operations that are needed for their own sake) and everything on which they build.
        """
        return bool(self._kept[row])

    def place(self, operation: Operation) -> tuple[list[int], int] | Refusal:
        """Return `(rows of its direct dependencies, epoch)` for an operation that is about to be added.

        `epoch` is the number of the latest epoch on which it builds. Return a refusal if its depth is wrong. All of its
        dependencies must be in the log. The founding operation has none.
        """
        rows = self.rows
        deps = [rows[dep] for dep in operation.deps]
        if not deps:
            return deps, 0
        if operation.depth != 1 + max(map(self.depth.__getitem__, deps)):
            return Refusal("depth", "the operation's depth is not one more than that of its deepest dep.")
        return deps, max(map(self.epoch.__getitem__, deps))

    def add(self, operation: Operation, deps: Sequence[int], epoch: int, standing: int, root: bool) -> int:
        """Insert an operation and return its row.

        deps: the rows on which it builds.
        epoch: the number of the latest epoch on which it builds, or its own if it is an epoch.
        standing: the integer that identifies its author's permission to write (`Standing.number`). It is only stored,
            so that `end` can find the operation when the permission is revoked.
        root: whether the log keeps it even if nothing refers to it. Otherwise the log only keeps it together with a
            later operation that refers to it.
        """
        row = self._append(operation, deps, epoch, standing)
        if root:
            self._root[row] = 1
            self._keep(row)
        else:
            self.limbo.add(row)
        return row

    def extend(self, operations: Iterable[Operation], standing: Callable[[Operation, int], int | None]) -> int:
        """Insert `operations` one after the other, until one builds on an operation that is not kept.

        Return how many were inserted. They are kept even if nothing refers to them (roots). This does what `add` does
        for each, in less than half the time.

        standing: a callback `(operation, epoch)`, where `epoch` is the number of the latest epoch on which the
            operation builds. It returns None to stop before this operation, for example because its author may not
            write. Otherwise it returns the integer that identifies the author's permission to write
            (`Standing.number`). This is only stored, so that `end` can find the operations when the permission is
            revoked.
        """
        rows = self.rows
        ids = self.ids
        depths = self.depth
        epochs = self.epoch
        limbo = self.limbo
        first = row = len(ids)
        end = offset = len(self._deps)
        dep_rows: list[int] = []
        starts: list[int] = []
        standings = self.standing
        times = self.time
        for operation in operations:
            id = operation.id
            deps = operation.deps
            deepest = -1
            epoch = 0
            for dep_id in deps:
                dep = rows.get(dep_id)
                if dep is None or dep in limbo:
                    deepest = -1
                    break
                dep_rows.append(dep)
                if (dep_depth := depths[dep]) > deepest:
                    deepest = dep_depth
                if (dep_epoch := epochs[dep]) > epoch:
                    epoch = dep_epoch
            depth = operation.depth
            permission = None if deepest < 0 or depth != deepest + 1 or id in rows else standing(operation, epoch)
            if permission is None:
                del dep_rows[end - offset :]
                break
            rows[id] = row
            row += 1
            end += len(deps)
            ids.append(id)
            depths.append(depth)
            epochs.append(epoch)
            standings.append(permission)
            times.append(operation.time)
            starts.append(end)
        self._deps.fromlist(dep_rows)
        self._start.fromlist(starts)
        self._make_roots(range(first, row), dep_rows)
        return row - first

    def _make_roots(self, new_rows: range, dep_rows: Iterable[int]) -> None:
        """Mark the newest rows as roots: they are kept even if nothing refers to them.

        dep_rows: the rows on which they build.
        """
        count = len(new_rows)
        self.absorbed += array("I", [NOT_ABSORBED]) * count
        self._children += array("I", [0]) * count
        self._root.extend(b"\1" * count)
        self._kept.extend(b"\1" * count)
        children = self._children
        for dep in dep_rows:
            children[dep] += 1
        self._heads.update(new_rows)
        self._heads.difference_update(dep_rows)
        self._queue_items(new_rows)

    def places(self, first: int) -> tuple[bytes, ...]:
        """Serialize the graph from row number `first` on, so that `put_back` can restore it.

        The result is six packed arrays of integers. Five have one value for each operation: its depth, its epoch, its
        author's permission to write, its time, and the offset at which its dependencies end in the sixth array. The
        operations must have been inserted by `extend`.
        """
        columns = (
            self.depth[first:],
            self.epoch[first:],
            self.standing[first:],
            self.time[first:],
            self._start[first + 1 :],
        )
        return (*(column.tobytes() for column in columns), self._deps[self._start[first] :].tobytes())

    def put_back(self, ids: Sequence[OperationId], places: Sequence[bytes]) -> None:
        """Append operations to the graph from a saved copy of its arrays, without validating them again.

        All earlier operations must already be in the graph, at the same positions as when the copy was made.

        ids: the ids of the operations, in order.
        places: the raw bytes of their depths, epochs, authors' standings, times and dependencies, as the method
            `places` returned them.
        """
        first = len(self.ids)
        offset = len(self._deps)
        columns = self.depth, self.epoch, self.standing, self.time, self._start, self._deps
        for column, data in zip(columns, places, strict=True):
            column.frombytes(data)
        self.ids += ids
        new_rows = range(first, len(self.ids))
        self.rows.update(zip(ids, new_rows, strict=True))
        self._make_roots(new_rows, self._deps[offset:])

    def _append(self, operation: Operation, deps: Sequence[int], epoch: int, standing: int) -> int:
        row = len(self.ids)
        if self.rows.setdefault(operation.id, row) != row:
            raise Misuse("the operation is already in the log")
        self.ids.append(operation.id)
        self.depth.append(operation.depth)
        self.time.append(operation.time)
        self.epoch.append(epoch)
        self.standing.append(standing)
        self.absorbed.append(NOT_ABSORBED)
        self._deps.extend(deps)
        self._start.append(len(self._deps))
        self._children.append(0)
        self._root.append(0)
        self._kept.append(0)
        return row

    def _keep(self, row: int) -> None:
        todo = [row]
        while todo:
            row = todo.pop()
            if self._kept[row]:
                continue  # it was queued twice: by a row and by one of that row's own deps
            self._kept[row] = 1
            if row in self.limbo:
                self.limbo.remove(row)
                self.changed.add(row)
            self._queue_items((row,))
            if not self._children[row]:
                self._heads.add(row)
            for dep in self.deps(row):
                self._children[dep] += 1
                self._heads.discard(dep)
                if not self._kept[dep]:
                    todo.append(dep)

    def set_root(self, row: int, root: bool) -> None:
        """Mark or unmark the operation in `row` as a root, which the log keeps even if nothing refers to it."""
        self._root[row] = root
        if root and not self._kept[row]:
            self._keep(row)
        elif not root:
            self.release([row])

    def end(self, standings: Iterable[int], spared: Iterable[int] = ()) -> None:
        """Stop keeping the operations of authors whose right to write has ended, unless a kept one refers to them.

        standings: the numbers of these rights, as passed to `add`.
        spared: operations to keep in any case, by their numbers in the log.
        """
        ended = set(standings)
        spared = set(spared)
        rows = [
            row
            for row, standing in enumerate(self.standing)
            if standing in ended and self._root[row] and row not in spared
        ]
        for row in rows:
            self._root[row] = 0
        self.release(rows)

    def release(self, rows: Iterable[int]) -> None:
        """Stop keeping those of `rows` that are not needed any more, and everything that was only kept because of them.

        A row is needed if the log keeps it by itself (a root) or if a kept operation refers to it.
        """
        todo = list(rows)
        released_rows: list[int] = []
        while todo:
            row = todo.pop()
            if not self._kept[row] or self._root[row] or self._children[row]:
                continue
            self._kept[row] = 0
            self._heads.discard(row)
            released_rows.append(row)
            for dep in self.deps(row):
                self._children[dep] -= 1
                if not self._children[dep]:
                    self._heads.add(dep)
                    todo.append(dep)
        if released_rows:
            # Reading `items` flushes the queue first, so rows that were still queued are discarded too.
            self.items.discard_many([(self.depth[row], self.ids[row]) for row in released_rows])
            self.limbo.update(released_rows)
            self.changed.update(released_rows)

    def undo(self, row: int) -> None:
        """Remove the operation that was added last, to which nothing may refer."""
        if row != len(self.ids) - 1 or self._children[row]:
            raise Misuse("only the newest row can be undone")
        self.set_root(row, False)
        self.limbo.remove(row)
        self.changed.discard(row)
        self._searches.clear()  # The next operation gets this row.
        self._pasts.cut(row)
        # Remove the row completely, since other classes index their data by row and must not find a gap.
        del self.rows[self.ids.pop()]
        self._start.pop()
        del self._deps[self._start[row] :]
        for column in (self.depth, self.epoch, self.standing, self.time, self.absorbed):
            column.pop()
        for flags in (self._children, self._kept, self._root):
            flags.pop()

    def forget(self) -> list[OperationId]:
        """Remove the operations that the log no longer needs (the set `limbo`), and return their ids.

        If one is needed later, it is fetched from a peer again.
        """
        removed = [self.ids[row] for row in self.limbo]
        for operation in removed:
            del self.rows[operation]
        self.limbo.clear()
        return removed

    def heads(self) -> list[OperationId]:
        """Return the newest operations, deepest first: the kept ones to which no other kept operation refers."""
        rows = sorted(self._heads, key=lambda row: (-self.depth[row], self.ids[row]))
        return [self.ids[row] for row in rows]

    def choose_deps(self, needs: Sequence[bytes], anchor: bytes) -> tuple[OperationId, ...]:
        """Return the ids of the operations on which a new operation should directly build, at most `MAX_DEPS`.

        These are `needs`, then as many as fit of the log's heads (operations on which nothing builds yet).

        needs: the operations that the fields of the new one refer to.
        anchor: an operation that has to be an ancestor of the new one. If not all heads fit, it is added before them,
            so that no one can push it out by writing many deep operations beside it.
        """
        heads = self.heads()
        chosen = dict.fromkeys(OperationId(need) for need in needs)
        if len(heads) + len(chosen) > MAX_DEPS:
            chosen[OperationId(anchor)] = None
        for operation in heads:
            if len(chosen) >= MAX_DEPS:
                break
            chosen[operation] = None
        return tuple(sorted(chosen))

    def gather(self, basis: Iterable[bytes]) -> list[int]:
        """Return the operations in `basis` and their ancestors that are in no epoch yet.

        They are returned as rows, in `(depth, id)` order.

        basis: the ids of the operations on which a new epoch would build.
        """
        todo = [self.rows[operation] for operation in basis]
        seen = set(todo)
        pending = []
        while todo:
            row = todo.pop()
            if self.absorbed[row] != NOT_ABSORBED:
                continue
            pending.append(row)
            for dep in self.deps(row):
                if dep not in seen:
                    seen.add(dep)
                    todo.append(dep)
        pending.sort(key=lambda row: (self.depth[row], self.ids[row]))
        return pending

    def past_holds(self, rows: Iterable[int], wanted: Iterable[int]) -> bool:
        """Return whether each operation in `wanted` is in `rows` or is an ancestor of one in `rows`.

        Both arguments are rows.
        """
        wanted = set(wanted)
        return self.past_among(rows, wanted) == wanted

    def builds_on(self, operation: bytes, earlier: Iterable[bytes]) -> bool:
        """Return whether an operation builds on all of `earlier`, directly or not."""
        return self.past_holds([self.rows[operation]], [self.rows[id] for id in earlier])

    def builds_on_incrementally(self, operation: bytes, earlier: Iterable[bytes]) -> bool:
        """Return the same as `builds_on`, and keep what was searched for the next operation of the same author.

        That takes memory for each author, so it is meant for tellers.
        """
        row = self.rows[operation]
        search = self._searches.setdefault(self.standing[row], AncestorSearch(self.depth, self.deps))
        return search.includes_all(row, [self.rows[id] for id in earlier])

    def count_in_past(self, row: int, steps: Sequence[RowSet]) -> int:
        """Return how many of `steps` have the operation in `row` or an ancestor of it, and keep what was searched.

        steps: each operation in one of them has to build on an operation in the one before.
        """
        return bisect_left(steps, True, key=lambda step: not self._pasts.meets(row, step, self.deps))

    def past_among(self, rows: Iterable[int], some: Collection[int]) -> set[int]:
        """Return the operations in `some` that are in `rows` or are ancestors of one in `rows`, all as rows."""
        wanted = set(some)
        found = set[int]()
        if wanted:
            for row in self._iterate_past(rows, min([self.depth[row] for row in wanted])):
                if row in wanted:
                    found.add(row)
                    if len(found) == len(wanted):
                        break
        return found

    def map_pasts(self, rows: Sequence[int], some: Collection[int]) -> dict[int, set[int]]:
        """Return `past_among([row], some)` for each of `rows`, in one pass over the log."""
        bits = {row: 1 << index for index, row in enumerate(some)}
        masks: dict[int, int] = {}
        for row in sorted(self._iterate_past(rows, min([self.depth[row] for row in some], default=0))):
            masks[row] = bits.get(row, 0)
            for dep in self.deps(row):
                masks[row] |= masks.get(dep, 0)
        return {row: {other for other, bit in bits.items() if masks[row] & bit} for row in rows}

    def past_meets(self, rows: Iterable[int], some: Container[bytes], floor: int) -> bool:
        """Return whether any operation in `some` is among `rows` or their ancestors.

        some: operations, by their ids.
        floor: the depth at which to stop searching. No operation in `some` has a lower one.
        """
        return any(self.ids[row] in some for row in self._iterate_past(rows, floor))

    def _iterate_past(self, rows: Iterable[int], floor: int) -> Iterator[int]:
        """Yield the operations in `rows`, and those on which they build and whose depth is at least `floor`, each once
        and as its number in the log.
        """
        todo = list(rows)
        seen = set(todo)
        depth = self.depth
        start = self._start
        deps = self._deps
        while todo:
            row = todo.pop()
            yield row
            for dep in deps[start[row] : start[row + 1]]:
                if dep not in seen and depth[dep] >= floor:
                    seen.add(dep)
                    todo.append(dep)

    def kept_rows(self) -> list[int]:
        """Return the operations that the log keeps, as their numbers in it, in `(depth, id)` order."""
        rows = [row for row, kept in enumerate(self._kept) if kept]
        rows.sort(key=lambda row: (self.depth[row], self.ids[row]))
        return rows
