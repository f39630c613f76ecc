"""Find the currency that a council or a member usually uses."""

from collections import Counter
from itertools import chain
from typing import Final

from node.features.accounts.corrected_entries_queries import cached_by_standing_entry
from node.features.accounts.derived_values import cached_sum
from protocol.council.accounting.accounts import PLACE_ACCOUNT
from protocol.council.accounting.signed_entry import SignedEntry
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry
from protocol.council.units import is_money

_MIN_ENTRIES: Final = 3
"""The number of accounting entries that a member must have written before their own usual currency counts."""


def find_usual_currency(council: Council, me: bytes | None = None, place: bytes | None = None) -> str | None:
    """Return the currency to assume where none is given, or None if there are no accounting entries yet.

    It is the currency that the member uses most, so that one bill on a holiday does not change it. Members with few
    entries get the currency that is most common in all entries. Entries that were undone are ignored.

    me: the member's membership; None to count the entries of all members.
    place: a place where money is kept, such as the bank. If it has any entries, only those count.
    """
    at_place = None if place is None else _count_currencies(_count_by_place(council), place)
    own = _count_currencies(_count_by_author(council), me)
    counts = at_place or (own if own.total() >= _MIN_ENTRIES else _count_currencies(_count_by_author(council)))
    return max(counts, key=counts.__getitem__) if counts else None


def _count_currencies(counts: Counter[tuple[bytes, str]], owner: bytes | None = None) -> Counter[str]:
    """Return the number of accounting entries in each currency.

    counts: (author or place, currency) -> number of entries.
    owner: the author or place to count, or None for all.
    """
    units = Counter[str]()
    for (name, unit), count in counts.items():
        if owner in (None, name):
            units[unit] += count
    return units


@cached_by_standing_entry
def _find_entry_currency(entry: SignedEntry[Entry]) -> tuple[bytes, str] | None:
    return (entry.author, entry.body.unit) if is_money(entry.body.unit) else None


@cached_by_standing_entry
def _list_place_currencies(entry: SignedEntry[Entry]) -> list[tuple[bytes, str]] | None:
    places = {name for kind, name, _ in entry.body.lines if kind == PLACE_ACCOUNT}
    return [(name, entry.body.unit) for name in places] or None


_count_by_author = cached_sum(_find_entry_currency)(Counter)


@cached_sum(_list_place_currencies)
def _count_by_place(per_entry: list[list[tuple[bytes, str]]]) -> Counter[tuple[bytes, str]]:
    return Counter(chain.from_iterable(per_entry))
