"""Find lines that only look recorded, because two files divide a day and each has one of two equal payments."""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from folkmoot.features.accounts.payment_matching import MatchedPayment
from folkmoot.features.year.bank_book_queries import BankBook, Doubt
from folkmoot.features.year.bank_doubts_queries import MarkedLines, compute_own_mark, predict_balance
from folkmoot.features.year.bank_numbers_queries import SHORT_ID, KnownNumber, find_start
from folkmoot.features.year.bank_opening_queries import find_opening
from folkmoot.features.year.cash_links_queries import sum_moved
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Payment, Statement, compute_start
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class TakenLine(NamedTuple):
    """A line that is taken for an imported `entry`. `position` is its index in the file."""

    position: int
    payment: Payment
    entry: str


class DividedDay(NamedTuple):
    """The `lines` that the bank's balance speaks against. Unless `is_proved`, the treasurer is asked about them."""

    lines: Sequence[TakenLine] = ()
    is_proved: bool = False


def find_divided_day(
    book: BankBook,
    statement: Statement,
    marked: MarkedLines,
    matches: Sequence[MatchedPayment],
    closings: Collection[Balance],
) -> DividedDay:
    """Return the lines of a file's first or last day that are further payments, though an equal one is recorded.

    closings: the balances at which the account's recorded files ended.
    """
    balance = statement.balance
    if balance is None or not marked.lines or not book.own:
        return DividedDay()
    taken = _list_taken(book, marked, matches)
    # The day of the opening balance is divided if a file ends there. A balance that someone typed may be wrong.
    is_opening_true = any(book.get_balance(one.unit, one.day) == one.amount for one in closings)
    if is_opening_true and balance == find_opening(book, balance.unit):
        lines = [line for line in taken if line.payment.day == balance.day]
        return DividedDay(lines, is_proved=True) if sum(line.payment.amount for line in lines) else DividedDay()
    gap = balance.amount - predict_balance(book, balance, matches)
    first = min(payment.day for payment, _ in marked.lines)
    stated = compute_start(statement)
    # A file that ended on the first day or later has to end where this one begins, and one that ended earlier must not.
    others = [one for one in closings if one != balance]
    if not gap or any((first <= one.day <= balance.day) != (one.amount == stated) for one in others):
        return DividedDay()
    lines = [line for line in taken if line.payment.day == first]
    if gap != sum(line.payment.amount for line in lines):
        return DividedDay([line for line in lines if line.payment.amount == gap])
    # Where an amount is usual, the missing payment can as well be one that was left for later.
    entries = {line.entry for line in lines}
    is_usual = any(
        sum_moved(one.body, book.place) == gap and format_operation_id(one.id) not in entries for one in book.own
    )
    has_overlap = any(payment.day > first and mark in marked.recorded for payment, mark in marked.lines)
    is_fresh = any(one.entry is None for one in matches) and len(lines) == len(taken) and not has_overlap
    return DividedDay(lines, is_proved=is_fresh and not is_usual)


def list_claimed_lines(
    book: BankBook,
    statement: Statement,
    marked: MarkedLines,
    matches: Sequence[MatchedPayment],
    files: Collection[KnownNumber],
) -> list[TakenLine]:
    """Return the lines that are taken for an entry of a file that ends where this one begins, or the other way round.

    Such files share no payment. That holds also if the accounts differ from the bank, and so prove nothing.
    """
    start = find_start(statement)
    claimed = list[TakenLine]()
    for file in files:
        for ours, theirs in ((start, file.balance), (statement.balance, file.start)):
            if ours is not None and ours == theirs and file.balance != statement.balance:
                of_day = [line for line in _list_taken(book, marked, matches) if line.payment.day == ours.day]
                lines = [line for line in of_day if parse_operation_id(line.entry)[SHORT_ID] in file.outer]
                # A day whose payments cancel out begins and ends with the same balance, so both files may have it.
                claimed += lines if sum(line.payment.amount for line in lines) else []
    return claimed


def _list_taken(book: BankBook, marked: MarkedLines, matches: Sequence[MatchedPayment]) -> list[TakenLine]:
    """Return the lines that equal an imported entry, except those that a treasurer has answered or is asked about."""
    entries = {one.mark: one.entry for one in matches if one.entry and one.evidence == "name"}
    for mark, (entry, *_) in marked.recorded.items():
        if mark in book.marks and book.get_entry(entry).body.mark == mark:
            entries[mark] = entry
    lines = enumerate(marked.lines)
    return [TakenLine(index, payment, entries[mark]) for index, (payment, mark) in lines if mark in entries]


def reopen_lines(book: BankBook, marked: MarkedLines, divided: DividedDay) -> None:
    """Change `marked` so that the lines of a divided day are new or doubtful, with marks that no entry has."""
    for line in divided.lines:
        _, mark = marked.lines[line.position]
        if marked.recorded.pop(mark, None):
            mark = compute_own_mark(book, mark)
            marked.lines[line.position] = (line.payment, mark)
        if not divided.is_proved:
            marked.doubts[mark] = Doubt("similar", line.entry)
