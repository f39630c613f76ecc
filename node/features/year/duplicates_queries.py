"""Find payments or contributions that two treasurers both recorded while their computers were not connected."""

from collections import defaultdict
from typing import Final

from node.accounting.derived_values import cached_by_entry
from node.accounting.period_totals import CONTRIBUTIONS_HEADING, reverse_lines
from node.api.queries.cache import cached_by_book
from node.api.queries.corrected_entries import list_corrected_entries
from protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT, Account
from protocol.council.accounting.book import Book
from protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry

_MONTH: Final = slice(7)
"""Selects the month, such as `2027-03`, from a date such as `2027-03-14`."""


@cached_by_book
def list_duplicates(council: Council) -> list[SignedEntry[Entry]]:
    """Return the accounting entries that duplicate another, in the log's order. Undoing them all leaves one of each.

    Duplicates record the same bank payment (even from different files), ask the same households for the same month's
    contribution, or reverse the same entry. Only entries that are included in the balances and were not undone are
    considered.
    """
    book, wrong = council.book, list_corrected_entries(council)

    def stands(entry: SignedEntry[Entry]) -> bool:
        return entry.id not in wrong and book.counts(entry.id)

    found = dict[bytes, SignedEntry[Entry]]()
    for entries in book.marks().values():
        if len(entries) > 1:
            alike = sorted(
                (entry for entry in map(book.entry, entries) if entry is not None and stands(entry)),
                key=get_log_position,
            )
            found |= {entry.id: entry for entry in alike[1:]}
    asked = defaultdict[tuple[str, str], list[SignedEntry[Entry]]](list)
    banked = defaultdict[tuple[object, ...], list[SignedEntry[Entry]]](list)
    for entry in filter(stands, _select_repeatable_entry(council)):
        if entry.body.mark is not None:
            banked[entry.body.day, entry.body.unit, *entry.body.lines].append(entry)
        elif _is_contribution_request(entry):
            asked[entry.body.day[_MONTH], entry.body.unit].append(entry)
        elif wrong.get(entry.body.on or b"", entry.id) != entry.id:  # another one has undone it already
            found[entry.id] = entry
    for some in asked.values():
        for entry in some:
            if any(
                _has_all_requests(other, entry)
                for other in some
                if other.id not in found and _is_written_apart(council, entry, other)
            ):
                found[entry.id] = entry
    for some in banked.values():  # the bank's table and its statement give different marks
        for number, entry in enumerate(some):
            if entry.id not in found and any(
                _is_written_apart(council, entry, other) for other in some[:number] if other.id not in found
            ):
                found[entry.id] = entry
    return sorted(found.values(), key=get_log_position)


@cached_by_entry
def _select_repeatable_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    """Return the entry itself if it is of a kind that two treasurers could both record, otherwise None.

    These kinds are requests for contributions, reversals, and lines of bank statements.
    """
    other = book.entry(entry.body.on or b"")
    back = other is not None and sorted(entry.body.lines) == reverse_lines(other.body.lines)
    return entry if back or _is_contribution_request(entry) or entry.body.mark is not None else None


def _is_written_apart(council: Council, entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
    """Return whether two accounting entries have different authors, and neither author had received the other entry."""
    dag = council.dag
    return entry.author != other.author and not (
        dag.builds_on(entry.id, [other.id]) or dag.builds_on(other.id, [entry.id])
    )


def _is_contribution_request(entry: SignedEntry[Entry]) -> bool:
    return entry.body.heading == CONTRIBUTIONS_HEADING and {sort for sort, *_ in entry.body.lines} == {
        HOUSEHOLD_ACCOUNT,
        COMMON_ACCOUNT,
    }


def _has_all_requests(whole: SignedEntry[Entry], part: SignedEntry[Entry]) -> bool:
    """Return whether the contribution request `whole` includes every household and amount of `part`.

    If the two requests are identical, only the earlier one in the log counts as including the other.
    """
    mine, other = _list_homes(whole), _list_homes(part)
    return other <= mine and (other < mine or get_log_position(whole) < get_log_position(part))


def _list_homes(entry: SignedEntry[Entry]) -> frozenset[tuple[Account, int]]:
    return frozenset(
        (Account.of(sort, name), amount) for sort, name, amount in entry.body.lines if sort == HOUSEHOLD_ACCOUNT
    )
