"""Find the entries that count although their authors withdrew them, as when someone confirmed one while apart."""

from typing import Final, NamedTuple

from node.features.accounts.corrected_entries_queries import list_corrected_entries
from node.features.accounts.derived_values import cached_by_entry
from protocol.council.accounting.accounts import is_between_members
from protocol.council.accounting.book import Book, SignedEntry
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry
from protocol.council.units import MINUTES
from protocol.time_units import DAY_MS

_ASKING_MS: Final = 30 * DAY_MS
"""For how long an author is asked. She may have learnt that the entry is right after all."""


class WithdrawnEntry(NamedTuple):
    """A withdrawn entry that counts, and the times between which its author is asked to undo it, in ms."""

    entry: SignedEntry[Entry]
    since: int
    until: int


@cached_by_entry
def _select_withdrawn_entry(book: Book, entry: SignedEntry[Entry]) -> WithdrawnEntry | None:
    if not book.counts(entry.id) or entry.author not in book.said(entry.id, no=True):
        return None
    since = book.answered_at(entry.id)
    return WithdrawnEntry(entry, since, since + _ASKING_MS)


def list_withdrawn_entries(council: Council) -> list[WithdrawnEntry]:
    """Return the withdrawn entries that count, if their authors can undo them and have not tried to yet."""
    return [one for one in _select_withdrawn_entry(council) if _can_author_undo(council, one.entry)]


def _can_author_undo(council: Council, entry: SignedEntry[Entry]) -> bool:
    book = council.book
    body = entry.body
    if body.unit == MINUTES and (body.on is not None or not is_between_members(body)):
        return False
    if entry.id in list_corrected_entries(council) or book.repeats.find_undone(entry):
        return False
    return all(reversal.author != entry.author for reversal in book.list_reversals(entry))
