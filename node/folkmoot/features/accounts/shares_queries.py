"""Members' shares: capital that members put into the common fund, which the council may spend and pay back.

In the log, a payment for shares is a loan to the fund with the heading `SHARES_HEADING`.
"""

from collections import Counter
from collections.abc import Container, Mapping
from typing import Final

from folkmoot.features.accounts.corrected_entries_queries import find_reversed_entry, is_in_transit
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot.features.accounts.period_totals import SHARES_HEADING
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry

_MAX_REVERSALS: Final = 8
"""How many reversals of reversals are followed. Removing a duplicate needs two, but anyone can sign thousands."""


def is_share_entry(book: Book, entry: SignedEntry[Entry]) -> bool:
    """Return whether an entry pays for one member's shares, pays them back, or reverses such an entry."""
    if [kind for kind, _, _ in entry.body.lines] != [MEMBER_ACCOUNT, PLACE_ACCOUNT]:
        return False
    for _ in range(_MAX_REVERSALS):
        original = find_reversed_entry(book, entry)
        if original is None:
            break
        entry = original
    return entry.body.heading == SHARES_HEADING


@cached_by_entry
def _list_share_entries(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if is_share_entry(book, entry) else None


@cached_by_epochs
def map_holders(council: Council) -> Mapping[bytes, bytes]:
    """Map all memberships of a person to the same one, which is the current one if the person is a member."""
    people = {id: member.person for id, member in council.branch.people.items() if member.seat is None}
    latest = {person: id for id, person in people.items()}
    latest.update(council.head.persons())
    return {id: latest[person] for id, person in people.items()}


def sum_stakes(council: Council, unit: str, among: Container[bytes] | None = None) -> Counter[bytes]:
    """Map present and former members to what they paid for shares in a currency, minus what they got back.

    A repayment is deducted once the money has left the fund, even if its recipient has not confirmed it.

    among: the ids of the entries to consider, or None for all.
    """
    book = council.book
    stakes = Counter[bytes]()
    for entry in _list_share_entries(council):
        if entry.body.unit != unit or (among is not None and entry.id not in among):
            continue
        if book.counts(entry.id) or is_in_transit(book, entry):
            _, member, amount = entry.body.lines[0]
            stakes[map_holders(council).get(member, member)] += amount
    return stakes
