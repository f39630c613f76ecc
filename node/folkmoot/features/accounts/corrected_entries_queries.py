"""Find corrections in the accounts. A wrong entry is cancelled by an entry with the opposite amounts, at most once."""

from collections.abc import Callable, Mapping
from typing import TypeVar

from folkmoot.features.accounts.common_fund import COUNT_HEADING
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot.features.accounts.period_totals import reverse_lines
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT, TRANSIT_ACCOUNT, Account
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import is_money

T = TypeVar("T")


def is_entry_active(book: Book, entry: SignedEntry[Entry]) -> bool:
    """Return whether an accounting entry counts, or can still be confirmed since its author has not withdrawn it."""
    return book.counts(entry.id) or entry.author not in book.list_responders(entry.id, no=True)


def is_in_transit(book: Book, entry: SignedEntry[Entry]) -> bool:
    """Return whether an entry has moved the fund's money, although it does not count yet."""
    return Account(TRANSIT_ACCOUNT, entry.id) in book.balances(entry.body.unit)


def list_cancelled_entries(corrected: Mapping[bytes, bytes], ids: set[bytes]) -> set[bytes]:
    """Return those of the accounting entries `ids` that cancel each other out: corrected entries and their reversals.

    corrected: the result of `list_corrected_entries`.
    """
    return {id for pair in corrected.items() if ids.issuperset(pair) for id in pair}


def find_reversed_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    """Return the accounting entry that `entry` cancels by moving the same amounts back. None if it does not do that."""
    if entry.body.heading == COUNT_HEADING and entry.body.mark is not None:
        return None  # A bank line can explain all of a count's difference. The count still stands.
    original = None if entry.body.on is None else book.entry(entry.body.on)
    same_unit = original is not None and original.body.unit == entry.body.unit
    return (
        original if original and same_unit and sorted(entry.body.lines) == reverse_lines(original.body.lines) else None
    )


@cached_by_entry
def _find_reversal_pair(book: Book, entry: SignedEntry[Entry]) -> tuple[bytes, bytes] | None:
    """Return the ids of the accounting entry that was reversed and of `entry`, or None if `entry` undoes nothing."""
    original = find_reversed_entry(book, entry) and book.repeats.find_undone(entry)
    return None if original is None else (original.id, entry.id)


@cached_sum(_find_reversal_pair)
def list_corrected_entries(pairs: list[tuple[bytes, bytes]]) -> dict[bytes, bytes]:
    """Map the id of each corrected accounting entry to the id of its reversal.

    The reversal may still await confirmation. Reversals that were denied do not correct anything.

    Callers pass only a council. The `cached_sum` decorator supplies `pairs`, each an entry's id and its reversal's id.
    """
    corrected = dict[bytes, bytes]()
    reversals = set[bytes]()
    for original, reversal in pairs:
        if original not in corrected and original not in reversals:
            corrected[original] = reversal
            reversals.add(reversal)
    return corrected


def find_waiting_reversal(council: Council, id: bytes) -> bytes | None:
    """Return the id of the unconfirmed reversal of the entry `id`. None if it has none, or if another one counts."""
    if any(original == id and council.book.counts(reversal) for original, reversal in _find_reversal_pair(council)):
        return None
    return list_corrected_entries(council).get(id)


def list_surplus_reversals(council: Council, id: bytes) -> list[bytes]:
    """Return the ids of the unanswered reversals that would undo the entry `id` again, once it has been undone."""
    book = council.book
    first = list_corrected_entries(council).get(id)
    others = [entry for entry in book.waiting() if entry.body.on == id and entry.id != first]
    return [
        entry.id for entry in others if find_reversed_entry(book, entry) and not book.list_responders(entry.id, no=True)
    ]


def is_first_reversal(council: Council, entry: SignedEntry[Entry]) -> bool:
    """Return whether `entry` reverses an entry that counts, and that is part of no other correction.

    Only then may it be presented as undoing something. Any other opposite entry makes a new debt.
    """
    original = find_reversed_entry(council.book, entry)
    if original is None or not council.book.counts(original.id):
        return False
    corrected = list_corrected_entries(council)
    return corrected.get(original.id, entry.id) == entry.id and corrected.get(original.body.on or b"") != original.id


def map_undone_payments(council: Council) -> dict[bytes, SignedEntry[Entry]]:
    """Return, by id, the entries that are in transit although their reversal counts.

    Sums take all their lines, so that each pair cancels out even if the recipient never confirms the mistake.
    """
    book = council.book
    undone = (book.entry(id) for id, reversal in list_corrected_entries(council).items() if book.counts(reversal))
    return {entry.id: entry for entry in undone if entry is not None and is_in_transit(book, entry)}


def map_payments_in_transit(book: Book, unit: str) -> dict[bytes, int]:
    """Return, by id, the amounts that entries in transit have paid out of the fund. Money paid in is negative."""
    return {account.name: -amount for account, amount in book.balances(unit).items() if account.sort == TRANSIT_ACCOUNT}


def map_denied_payments(council: Council, unit: str) -> dict[bytes, int]:
    """Return, by id, the amounts of payments in transit that were disputed or withdrawn, and have not been undone."""
    book = council.book
    corrected = list_corrected_entries(council)
    paid = map_payments_in_transit(book, unit)
    return {
        id: amount
        for id, amount in paid.items()
        if amount > 0 and id not in corrected and book.list_responders(id, no=True)
    }


@cached_by_entry
def _select_fund_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    is_common = is_money(entry.body.unit) and any(kind != MEMBER_ACCOUNT for kind, _, _ in entry.body.lines)
    return entry if is_common and book.counts(entry.id) else None


@cached_sum(_select_fund_entry, list_corrected_entries)
def list_fund_entries(entries: list[SignedEntry[Entry]], corrected: dict[bytes, bytes]) -> list[SignedEntry[Entry]]:
    """Return the entries about common money that count, except pairs that cancel out. Callers pass only a council."""
    cancelled = list_cancelled_entries(corrected, {entry.id for entry in entries})
    return [entry for entry in entries if entry.id not in cancelled]


def cached_by_standing_entry(compute: Callable[[SignedEntry[Entry]], T | None]) -> Callable[[Council], list[T]]:
    """Decorate a function as `cached_by_entry` does, but leave out withdrawn and corrected entries, and reversals.

    Use it for suggestions from earlier entries, so that a mistake that was undone is not suggested again.
    """

    @cached_by_entry
    def select_active(book: Book, entry: SignedEntry[Entry]) -> tuple[bytes, T] | None:
        value = compute(entry)
        return (entry.id, value) if value is not None and is_entry_active(book, entry) else None

    @cached_sum(select_active, list_corrected_entries)
    def list_standing(active: list[tuple[bytes, T]], corrected: dict[bytes, bytes]) -> list[T]:
        values = dict(active)
        for id in (*corrected, *corrected.values()):
            values.pop(id, None)
        return list(values.values())

    return list_standing
