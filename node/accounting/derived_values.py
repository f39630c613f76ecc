"""Cache what functions compute from each accounting entry, such as whether it is a payment between two members.

The results are shared by all callers, and recomputed only for entries that changed.
"""

from collections.abc import Callable, Iterator
from functools import wraps
from itertools import islice
from typing import Any, Final, Generic, TypeVar, overload
from weakref import WeakKeyDictionary

from protocol.council.accounting.book import Book
from protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from protocol.council.cached_value import CachedValue
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry

T = TypeVar("T")
U = TypeVar("U")
S = TypeVar("S")

_ENTRIES_PER_STEP: Final = 1000
_EntryFunction = Callable[[Book, SignedEntry[Entry]], T | None]
_ENTRY_VALUES: "WeakKeyDictionary[Council, dict[_EntryFunction[Any], _EntryValues[Any]]]" = WeakKeyDictionary()
_CACHED_FUNCTIONS: Final = list[_EntryFunction[Any]]()
_SUMS: "WeakKeyDictionary[Council, dict[Callable[..., Any], CachedValue[Any]]]" = WeakKeyDictionary()


def cached_by_entry(work_out: _EntryFunction[T]) -> Callable[[Council], list[T]]:
    """Decorate a function so that its result is cached for each accounting entry of a council.

    The decorated function takes a council and returns the results for all entries, in the order of the log. The list is
    shared: do not change it.

    work_out: takes the book (all accounting entries of a council) and one entry, and returns a value, or None for no
        value. It may only use what the book says about this entry: whether it counts, who says so, and what it is a
        part of.
    """

    @wraps(work_out)
    def found(council: Council) -> list[T]:
        return _get_entry_values(council, work_out).get_values(council, work_out)

    _CACHED_FUNCTIONS.append(work_out)
    return found


def _get_entry_values(council: Council, work_out: _EntryFunction[T]) -> "_EntryValues[T]":
    return _ENTRY_VALUES.setdefault(council, {}).setdefault(work_out, _EntryValues())


def precompute_values(council: Council) -> Iterator[None]:
    """Fill the caches of all `cached_by_entry` functions for a council. Yields after every few milliseconds of work."""
    for work_out in _CACHED_FUNCTIONS:
        while _get_entry_values(council, work_out).compute_new_entries(council.book, work_out, _ENTRIES_PER_STEP):
            yield


@overload
def cached_sum(one: Callable[[Council], T], /) -> Callable[[Callable[[T], S]], Callable[[Council], S]]: ...


@overload
def cached_sum(
    one: Callable[[Council], T], other: Callable[[Council], U], /
) -> Callable[[Callable[[T, U], S]], Callable[[Council], S]]: ...


def cached_sum(*parts: Callable[[Council], Any]) -> Callable[[Callable[..., S]], Callable[[Council], S]]:
    """Return a decorator that caches a function whose result depends only on other cached values.

    The decorated function is called with a council. The result is shared: do not change it.

    parts: functions that were decorated with `cached_by_entry` or `cached_sum`. Their results for the council are
    passed to the original function as its arguments.
    """

    def of(work_out: Callable[..., S]) -> Callable[[Council], S]:
        @wraps(work_out)
        def found(council: Council) -> S:
            values = tuple(part(council) for part in parts)  # identical objects as long as nothing changed
            kept: CachedValue[S] = _SUMS.setdefault(council, {}).setdefault(found, CachedValue())
            return kept.of(values, lambda: work_out(*values))

        return found

    return of


class _EntryValues(Generic[T]):
    """The cache of one function decorated with `cached_by_entry`: its result for each accounting entry of a council."""

    def __init__(self) -> None:
        self._kept: CachedValue[list[T]] = CachedValue()
        self._number: int | None = None
        self._rest: Iterator[SignedEntry[Entry]] = iter(())  # entries that were not processed yet
        self._known: dict[bytes, T] = {}  # by entry id, in the order of the log
        self._last = (0, b"")  # position of the last known entry in the log
        self._found: list[T] | None = None

    def get_values(self, council: Council, work_out: _EntryFunction[T]) -> list[T]:
        book = council.book
        return self._kept.of((council.head, book.changes), lambda: self._update(book, work_out))

    def compute_new_entries(self, book: Book, work_out: _EntryFunction[T], most: int | None = None) -> bool:
        """Continue the first filling of the cache: store the results of `work_out` for the next accounting entries.

        Return whether there may be more entries to process.

        book: all accounting entries of the council.
        most: the maximum number of entries to process, or None for all.
        """
        if self._number is None:
            self._number, self._rest = book.begin(), iter(list(book.entries()))
        looked = 0
        for entry in islice(self._rest, most):
            looked += 1
            found = work_out(book, entry)
            if found is not None:
                self._known[entry.id], self._last = found, get_log_position(entry)
        return looked == most

    def _update(self, book: Book, work_out: _EntryFunction[T]) -> list[T]:
        self.compute_new_entries(book, work_out)
        if self._recompute_changed(book, work_out) or self._found is None:
            self._found = list(self._known.values())
        return self._found

    def _recompute_changed(self, book: Book, work_out: _EntryFunction[T]) -> bool:
        """Derive again the values of the accounting entries that have changed.

        Return whether any value is different.
        """
        assert self._number is not None
        known, changed, late = self._known, False, False
        self._number, ids = book.moved(self._number)
        moved = sorted((entry for entry in map(book.entry, ids) if entry is not None), key=get_log_position)
        for id in ids.difference(entry.id for entry in moved):  # these are not entries any more
            changed = known.pop(id, None) is not None or changed
        for entry in moved:
            found, before = work_out(book, entry), known.get(entry.id)
            if found == before:
                continue  # keep the same object, so that callers recognize that it is unchanged
            changed = True
            if found is None:
                del known[entry.id]
                continue
            known[entry.id] = found
            if before is None:
                late, self._last = (
                    late or get_log_position(entry) < self._last,
                    max(self._last, get_log_position(entry)),
                )
        if late:
            self._known = {entry.id: known[entry.id] for entry in book.entries() if entry.id in known}
        return changed
