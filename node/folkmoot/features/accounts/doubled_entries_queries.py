"""Find the entries that count twice because a phone signed them again after a restore, and the original turned up.

Older rules count both, so someone has to undo one.
"""

from collections import defaultdict
from collections.abc import Callable, Hashable, Mapping

from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.log.past_index import RowSet


@cached_by_entry
def _describe_signing(book: Book, entry: SignedEntry[Entry]) -> tuple[Hashable, SignedEntry[Entry]] | None:
    """Return what an entry that counts has in common with its copy, and the entry."""
    if not book.counts(entry.id):
        return None
    body = entry.body
    named = (_describe_reference(book, body.on), _describe_reference(book, body.mark))
    return (entry.author, entry.time, entry.attached, body.day, body.unit, body.heading, *named, *body.lines), entry


def _describe_reference(book: Book, id: bytes | None) -> Hashable:
    """Return what stays the same if the entry or bill with this id was signed again too."""
    target = book.entry(id or b"") or book.bill(id or b"")
    return id if target is None else (target.author, target.time, target.attached, getattr(target.body, "mark", None))


@cached_sum(_describe_signing)
def _group_alike(signings: list[tuple[Hashable, SignedEntry[Entry]]]) -> list[list[SignedEntry[Entry]]]:
    alike = defaultdict[Hashable, list[SignedEntry[Entry]]](list)
    for signing, entry in signings:
        alike[signing].append(entry)
    return [entries for entries in alike.values() if len(entries) > 1]


@cached_by_book
def map_doubled_entries(council: Council) -> dict[bytes, SignedEntry[Entry]]:
    """Return, by id, the entries to undo so that each signing counts once."""
    return find_doubled_entries(council, list_corrected_entries(council), council.book.counts)


def find_doubled_entries(
    council: Council, corrected: Mapping[bytes, bytes], is_present: Callable[[bytes], bool]
) -> dict[bytes, SignedEntry[Entry]]:
    """Do what `map_doubled_entries` does, among some of the entries and their corrections."""
    cancelled = {*corrected, *corrected.values()}
    doubled = dict[bytes, SignedEntry[Entry]]()
    for alike in _group_alike(council):
        entries = [entry for entry in alike if is_present(entry.id)]
        if all(council.book.can_have_twins(entry.id) for entry in entries):
            continue  # The rules have told them apart.
        standing = [entry for entry in entries if entry.id not in cancelled]
        surplus = len(standing) - _count_signings(council, entries)
        doubled |= {entry.id: entry for entry in standing[::-1][: max(surplus, 0)]}
    return doubled


def _count_signings(council: Council, entries: list[SignedEntry[Entry]]) -> int:
    """Return how many of these equal entries were meant: the most that were signed one after the other.

    entries: in the order of the log.
    """
    signings = list[RowSet]()
    for entry in entries:
        row = council.dag.rows[entry.id]
        number = council.dag.count_in_past(row, signings)
        if number == len(signings):
            signings.append(RowSet())
        signings[number].toggle(row)
    return len(signings)
