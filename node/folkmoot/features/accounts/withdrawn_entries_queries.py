"""Find the entries that count although their authors withdrew them, as when someone confirmed one while apart."""

from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot_protocol.council.accounting.accounts import is_between_members
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import MINUTES


@cached_by_entry
def _select_withdrawn_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if book.counts(entry.id) and entry.author in book.list_objectors(entry.id) else None


def list_withdrawn_entries(council: Council) -> list[SignedEntry[Entry]]:
    """Return the withdrawn entries that count, if their authors can undo them, and have not tried to or confirmed them.

    There is no time limit, since a confirmation can arrive long after the time that it states.
    """
    return [entry for entry in _select_withdrawn_entry(council) if _can_author_undo(council, entry)]


def _can_author_undo(council: Council, entry: SignedEntry[Entry]) -> bool:
    book = council.book
    body = entry.body
    if body.unit == MINUTES and (body.on is not None or not is_between_members(body)):
        return False
    if entry.id in list_corrected_entries(council) or book.repeats.find_undone(entry):
        return False
    return all(reversal.author != entry.author for reversal in book.list_reversals(entry))
