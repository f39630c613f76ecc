"""Cache values that are derived from all accounts, and answer the core's questions about the accounts."""

from collections.abc import Callable, Iterator
from typing import Final, TypeVar

from folkmoot.features.accounts.derived_values import precompute_values
from folkmoot.views.queries import hooks
from folkmoot.views.queries.cache import cache_value
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal

T = TypeVar("T")
MAX_CHECKED_CLOSINGS: Final = 20
"""The most closings of one text that views check. Each costs a pass over all entries, and any member can add more."""


def cached_by_book(compute: Callable[[Council], T]) -> Callable[[Council], T]:
    """Decorator: cache a function of a council until its accounts change or it has a new epoch.

    The value may thus depend on the accounts, the members and the treasurers. Callers must not change it.
    """
    return cache_value(compute, lambda council: (council.head, council.book.changes))


@hooks.warm_caches.implement
def warm_caches(council: Council) -> Iterator[None]:
    """Compute the values that are cached for each entry, in small steps."""
    yield from precompute_values(council)


@hooks.find_personal_data.implement
def find_personal_data(council: Council, proposal: Proposal) -> bool | None:
    """Return True for a report that closes the accounts."""
    return any(council.book.closes(version) for version in proposal.versions) or None


@hooks.check_closing_report.implement
def check_closing_report(council: Council, proposal: Proposal, adopted: bytes | None) -> bool | None:
    """Return whether a proposed financial report has closed its accounting period, or would if it were adopted.

    False if another report was adopted first, or if the accounts have changed since. None if the proposal is not a
    report. A text with too many closings to check is assumed to close the period.

    adopted: the id of the proposal's adopted version, if any.
    """
    closes = [entry for version in proposal.versions for entry in council.book.closes(version)]
    if not closes:
        return None
    if adopted is not None:
        return any(period.version == adopted for period in council.book.periods())
    if len(closes) > MAX_CHECKED_CLOSINGS:
        return True
    return any(council.book.would_close(entry.id) is not None for entry in closes)


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have recorded anything in the accounts."""
    return True if council.book.changes else None
