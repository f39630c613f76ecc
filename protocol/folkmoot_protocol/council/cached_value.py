"""A value computed from parts of a state, cached for as long as these parts are the same."""

from collections.abc import Callable
from typing import Generic, TypeVar

__all__ = ["CachedValue"]

T = TypeVar("T")


class CachedValue(Generic[T]):
    """A value that is cached until one of the inputs from which it was computed changes.

    All callers share the value, so they must not modify it.
    """

    def __init__(self) -> None:
        self._entry: tuple[tuple[object, ...], T] | None = None

    def of(self, parts: tuple[object, ...], work_out: Callable[[], T]) -> T:
        """Return the cached value, recomputing it with `work_out` if any of `parts` has changed since the last call.

        parts: everything from which the value is computed. Each is a number, or an object that is never changed but
        replaced.
        """
        entry = self._entry
        if entry is None or not all(map(_is_same, parts, entry[0])):
            entry = self._entry = parts, work_out()
        return entry[1]


def _is_same(first: object, second: object) -> bool:
    return first is second or (type(first) is int and first == second)
