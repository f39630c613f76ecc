"""Find payments or contributions that two treasurers both recorded while their computers were not connected."""

from collections import defaultdict
from typing import Final

from node.features.accounts.corrected_entries_queries import list_corrected_entries
from node.features.accounts.derived_values import cached_by_entry
from node.features.accounts.period_totals import CONTRIBUTIONS_HEADING, reverse_lines
from node.features.accounts.queries import cached_by_book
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
    book = council.book
    corrected = list_corrected_entries(council)

    def is_in_force(entry: SignedEntry[Entry]) -> bool:
        return entry.id not in corrected and book.counts(entry.id)

    duplicates = dict[bytes, SignedEntry[Entry]]()
    for mark, marked in book.marks().items():
        entries = marked | {mark} if book.entry(mark) else marked  # The copy of a cash payment has its id as a mark.
        if len(entries) > 1:
            copies = sorted(
                (entry for entry in map(book.entry, entries) if entry is not None and is_in_force(entry)),
                key=get_log_position,
            )
            duplicates |= {entry.id: entry for entry in copies[1:]}
    requests = defaultdict[tuple[str, str], list[SignedEntry[Entry]]](list)
    imports = defaultdict[tuple[object, ...], list[SignedEntry[Entry]]](list)
    for entry in filter(is_in_force, _select_repeatable_entry(council)):
        if _is_contribution_request(entry):
            requests[entry.body.day[_MONTH], entry.body.unit].append(entry)
        elif entry.body.mark is not None:
            if book.entry(entry.body.mark) is None:
                imports[entry.body.day, entry.body.unit, *entry.body.lines].append(entry)
        elif corrected.get(entry.body.on or b"", entry.id) != entry.id:  # Another reversal came first.
            duplicates[entry.id] = entry
    for group in requests.values():
        for entry in group:
            if any(
                _has_all_requests(other, entry)
                for other in group
                if other.id not in duplicates and _are_concurrent(council, entry, other)
            ):
                duplicates[entry.id] = entry
    # The same payment gets different hashes (marks) from a bank's table and from its statement.
    for group in imports.values():
        for index, entry in enumerate(group):
            if entry.id not in duplicates and any(
                entry.author != other.author and _are_concurrent(council, entry, other)
                for other in group[:index]
                if other.id not in duplicates
            ):
                duplicates[entry.id] = entry
    return sorted(duplicates.values(), key=get_log_position)


@cached_by_entry
def _select_repeatable_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    """Return the entry itself if it is of a kind that two treasurers could both record, otherwise None.

    These kinds are requests for contributions, reversals, and lines of bank statements.
    """
    other = book.entry(entry.body.on or b"")
    is_reversal = other is not None and sorted(entry.body.lines) == reverse_lines(other.body.lines)
    return entry if is_reversal or _is_contribution_request(entry) or entry.body.mark is not None else None


def _are_concurrent(council: Council, entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
    """Return whether two accounting entries were signed on devices of which neither had received the other one."""
    dag = council.dag
    return entry.id != other.id and not (dag.builds_on(entry.id, [other.id]) or dag.builds_on(other.id, [entry.id]))


def _is_contribution_request(entry: SignedEntry[Entry]) -> bool:
    return entry.body.heading == CONTRIBUTIONS_HEADING and {kind for kind, *_ in entry.body.lines} == {
        HOUSEHOLD_ACCOUNT,
        COMMON_ACCOUNT,
    }


def _has_all_requests(whole: SignedEntry[Entry], part: SignedEntry[Entry]) -> bool:
    """Return whether the contribution request `whole` includes every household and amount of `part`.

    If the two requests are identical, only the earlier one in the log counts as including the other.
    """
    in_whole = _list_household_amounts(whole)
    in_part = _list_household_amounts(part)
    return in_part <= in_whole and (in_part < in_whole or get_log_position(whole) < get_log_position(part))


def _list_household_amounts(entry: SignedEntry[Entry]) -> frozenset[tuple[Account, int]]:
    return frozenset(
        (Account.of(kind, name), amount) for kind, name, amount in entry.body.lines if kind == HOUSEHOLD_ACCOUNT
    )
