"""Cache what functions compute from each accounting entry, such as whether it is a payment between two members.

The results are shared by all callers, and recomputed only for entries that changed.
"""

from collections.abc import Callable, Iterator
from functools import wraps
from itertools import islice
from typing import Any, Final, Generic, TypeVar, overload
from weakref import WeakKeyDictionary

from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry

T = TypeVar("T")
U = TypeVar("U")
S = TypeVar("S")

_ENTRIES_PER_STEP: Final = 1000
_EntryFunction = Callable[[Book, SignedEntry[Entry]], T | None]
_ENTRY_VALUES: "WeakKeyDictionary[Council, dict[_EntryFunction[Any], _EntryValues[Any]]]" = WeakKeyDictionary()
_CACHED_FUNCTIONS: Final = list[_EntryFunction[Any]]()
_SUMS: "WeakKeyDictionary[Council, dict[Callable[..., Any], CachedValue[Any]]]" = WeakKeyDictionary()


def cached_by_entry(compute: _EntryFunction[T]) -> Callable[[Council], list[T]]:
    """Decorate a function so that its result is cached for each accounting entry of a council.

    The decorated function takes a council and returns the results for all entries, in the order of the log. The list is
    shared: do not change it.

    compute: takes the book (all accounting entries of a council) and one entry, and returns a value, or None for no
        value. It may only use what the book says about this entry: whether it counts, who says so, and what it is a
        part of.
    """

    @wraps(compute)
    def found(council: Council) -> list[T]:
        return _get_entry_values(council, compute).get_values(council, compute)

    _CACHED_FUNCTIONS.append(compute)
    return found


def _get_entry_values(council: Council, compute: _EntryFunction[T]) -> "_EntryValues[T]":
    return _ENTRY_VALUES.setdefault(council, {}).setdefault(compute, _EntryValues())


def precompute_values(council: Council) -> Iterator[None]:
    """Fill the caches of all `cached_by_entry` functions for a council. Yields after every few milliseconds of work."""
    for compute in _CACHED_FUNCTIONS:
        while _get_entry_values(council, compute).compute_new_entries(council.book, compute, _ENTRIES_PER_STEP):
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

    def decorate(compute: Callable[..., S]) -> Callable[[Council], S]:
        @wraps(compute)
        def found(council: Council) -> S:
            values = tuple(part(council) for part in parts)  # identical objects as long as nothing changed
            cached: CachedValue[S] = _SUMS.setdefault(council, {}).setdefault(found, CachedValue())
            return cached.of(values, lambda: compute(*values))

        return found

    return decorate


class _EntryValues(Generic[T]):
    """The cache of one function decorated with `cached_by_entry`: its result for each accounting entry of a council."""

    def __init__(self) -> None:
        self._cached: CachedValue[list[T]] = CachedValue()
        self._number: int | None = None
        self._unprocessed: Iterator[SignedEntry[Entry]] = iter(())  # entries that were not processed yet
        self._known: dict[bytes, T] = {}  # by entry id, in the order of the log
        self._last = (0, b"")  # position of the last known entry in the log
        self._values: list[T] | None = None

    def get_values(self, council: Council, compute: _EntryFunction[T]) -> list[T]:
        book = council.book
        return self._cached.of((council.head, book.changes), lambda: self._update(book, compute))

    def compute_new_entries(self, book: Book, compute: _EntryFunction[T], limit: int | None = None) -> bool:
        """Continue the first filling of the cache: store the results of `compute` for the next accounting entries.

        Return whether there may be more entries to process.

        book: all accounting entries of the council.
        limit: the maximum number of entries to process, or None for all.
        """
        if self._number is None:
            number = book.begin()
            self._unprocessed = iter(list(book.entries()))
            self._number = number
        count = 0
        for entry in islice(self._unprocessed, limit):
            count += 1
            value = compute(book, entry)
            if value is not None:
                self._last = get_log_position(entry)
                self._known[entry.id] = value
        return count == limit

    def _update(self, book: Book, compute: _EntryFunction[T]) -> list[T]:
        self.compute_new_entries(book, compute)
        if self._recompute_changed(book, compute) or self._values is None:
            self._values = list(self._known.values())
        return self._values

    def _recompute_changed(self, book: Book, compute: _EntryFunction[T]) -> bool:
        """Recompute the values of the accounting entries that changed, and return whether any value is different."""
        assert self._number is not None
        known = self._known
        changed = False
        needs_sorting = False
        self._number, ids = book.moved(self._number)
        shown = {entry.id: entry for entry in map(book.entry, ids) if entry is not None}  # Twins are one entry.
        for id in ids.difference(shown):  # These are no longer entries.
            changed = known.pop(id, None) is not None or changed
        for entry in sorted(shown.values(), key=get_log_position):
            value = compute(book, entry)
            old_value = known.get(entry.id)
            if value == old_value:
                continue  # Keep the same object, so that callers recognize that it is unchanged.
            changed = True
            if value is None:
                del known[entry.id]
                continue
            known[entry.id] = value
            if old_value is None:
                needs_sorting = needs_sorting or get_log_position(entry) < self._last
                self._last = max(self._last, get_log_position(entry))
        if needs_sorting:
            self._known = {entry.id: known[entry.id] for entry in book.entries() if entry.id in known}
        return changed
