"""Find the currency that a council or a member usually uses."""

from collections import Counter
from typing import Final, NamedTuple

from folkmoot.features.accounts.corrected_entries_queries import cached_by_standing_entry, is_in_transit
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import is_money

_MIN_ENTRIES: Final = 3
"""The number of accounting entries that a member must have written before their own usual currency counts."""


class _Use(NamedTuple):
    """Who used a currency in an accounting entry, and for which places where money is kept."""

    unit: str
    author: bytes
    places: tuple[bytes, ...]


def find_usual_currency(council: Council, me: bytes | None = None, place: bytes | None = None) -> str | None:
    """Return the currency to assume where none is given, or None if there are no accounting entries yet.

    It is the currency that the member uses most, so that one bill on a holiday does not change it. Members with few
    entries get the currency that is most common in all entries. Entries that were undone are ignored. So are other
    members' entries that have changed no balance yet, unless the accounts have nothing else.

    me: the member's membership; None to count the entries of all members.
    place: a place where money is kept, such as the bank. If it has any entries, only those count.
    """
    uses = Counter[_Use]()
    unconfirmed = Counter[_Use]()
    for (use, is_waiting), count in _count_uses(council).items():
        if is_waiting and use.author != me:
            unconfirmed[use] += count
        else:
            uses[use] += count
    units = _count_currencies(uses or unconfirmed, me, place)
    return max(units, key=units.__getitem__, default=None)


def _count_currencies(uses: Counter[_Use], me: bytes | None, place: bytes | None) -> Counter[str]:
    """Return the number of entries in each currency: those at the place, or else the member's own, or else all."""
    at_place = Counter[str]()
    own = Counter[str]()
    everyone = Counter[str]()
    for use, count in uses.items():
        everyone[use.unit] += count
        if use.author == me:
            own[use.unit] += count
        if place in use.places:
            at_place[use.unit] += count
    return at_place or (own if own.total() >= _MIN_ENTRIES else everyone)


@cached_by_standing_entry
def _find_use(entry: SignedEntry[Entry]) -> tuple[bytes, _Use] | None:
    if not is_money(entry.body.unit):
        return None
    places = tuple(name for kind, name, _ in entry.body.lines if kind == PLACE_ACCOUNT)
    return entry.id, _Use(entry.body.unit, entry.author, places)


@cached_by_entry
def _select_waiting(book: Book, entry: SignedEntry[Entry]) -> bytes | None:
    return None if book.counts(entry.id) or is_in_transit(book, entry) else entry.id


@cached_sum(_find_use, _select_waiting)
def _count_uses(uses: list[tuple[bytes, _Use]], waiting: list[bytes]) -> Counter[tuple[_Use, bool]]:
    """Return the number of entries for each use, apart for those that have changed no balance yet (True)."""
    waiting_ids = set(waiting)
    return Counter((use, id in waiting_ids) for id, use in uses)
