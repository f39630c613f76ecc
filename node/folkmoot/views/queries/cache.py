"""Cache values that are derived from the council's whole history.

They are computed once for everyone, until something changes.
"""

from collections.abc import Callable, Hashable, Iterator
from functools import wraps
from typing import Any, Final, Protocol, TypeVar, cast
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council

T = TypeVar("T")


class _Changing(Protocol):
    changes: int


_CACHED_FUNCTIONS: Final = list[Callable[[Council], Any]]()
_VALUES: "WeakKeyDictionary[Council, dict[Callable[[Council], Any], CachedValue[Any]]]" = WeakKeyDictionary()
_SHARED: "WeakKeyDictionary[object, CachedValue[dict[Hashable, Any]]]" = WeakKeyDictionary()
"""The service's `changed` event -> the values of the current second, by their key and audience."""


def share_among_visitors(service: CouncilSource, key: Hashable, compute: Callable[[], T]) -> T:
    """Compute a value once for all visitors who have the same language and may see the same councils.

    It is kept until the node's data changes, and at most until the next second. Do not change it.

    key: names the value, and has all else that it depends on.
    compute: must not depend on who the visitor is.
    """
    if not isinstance(service, VisitorView):
        return compute()
    values = _SHARED.setdefault(service.changed, CachedValue()).of((service.clock() // 1000,), dict)
    # A council grows while operations are saved, before the service announces the change.
    sizes = frozenset((id, len(council)) for id, council in service.councils.items())
    entry = (key, service.language, service.host, service.home, sizes)
    if entry not in values:
        values[entry] = compute()
    return cast("T", values[entry])


def cached_by_epochs(compute: Callable[[Council], T]) -> Callable[[Council], T]:
    """Decorator: cache a function of a council until the council has a new signed state (epoch)."""
    return cache_value(compute, lambda council: (council.head,))


def cached_by_results(compute: Callable[[Council], T]) -> Callable[[Council], T]:
    """Decorator: cache a function of a council until a ballot's signed result arrives or may have been discarded."""
    return cache_value(compute, lambda council: (council.ballot_box.results,))


def cached_by_subject(
    get_threads: Callable[[Council], _Changing],
) -> Callable[[Callable[[Council], T]], Callable[[Council], T]]:
    """Return a decorator that caches a function of a council until its operations on one topic (say, meetings) change.

    get_threads: returns a council's operations on that topic.
    """
    return lambda compute: cache_value(compute, lambda council: (get_threads(council).changes,))


def cached_by_texts(compute: Callable[[Council], T]) -> Callable[[Council], T]:
    """Decorator: cache a function of a council until a text is written, withdrawn or erased.

    A new epoch also invalidates the cache. New comments do not, so the value must not depend on them.
    """
    return cache_value(compute, lambda council: (council.head, council.discussion.changes))


def cached_by_proposals_and_ballots(compute: Callable[[Council], T]) -> Callable[[Council], T]:
    """Decorator: cache a function of a council until a proposal or a ballot is added or discarded."""
    # Discarding a ballot increases `results`, so the key changes even if another ballot is added at the same time.
    return cache_value(
        compute,
        lambda council: (council.discussion.changes, council.ballot_box.results, len(council.ballot_box.ballots)),
    )


def cached_by_motions(compute: Callable[[Council], T]) -> Callable[[Council], T]:
    """Decorator: cache a function of a council until a motion, an assent, or anything that they depend on changes."""
    return cache_value(compute, lambda council: (council.pending(),))


def cache_value(
    compute: Callable[[Council], T], get_key: Callable[[Council], tuple[object, ...]]
) -> Callable[[Council], T]:
    """Return `compute` with a cache that holds until the result of `get_key` changes."""

    @wraps(compute)
    def get_value(council: Council) -> T:
        cached: CachedValue[T] = _VALUES.setdefault(council, {}).setdefault(compute, CachedValue())
        return cached.of(get_key(council), lambda: compute(council))

    _CACHED_FUNCTIONS.append(get_value)
    return get_value


def warm_caches(council: Council) -> Iterator[None]:
    """Compute all cached values of a council before a page needs them, in steps of a few hundredths of a second."""
    for warm_feature in hooks.warm_caches.functions:
        yield from warm_feature(council)
    for function in _CACHED_FUNCTIONS:
        yield
        function(council)
