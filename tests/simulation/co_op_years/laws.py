"""Judge the accounts by the year's history. Each function yields the laws that are broken, with the details."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence

from tests.support.accounts.bank_files import Line

from .co_op import Booking, CoOp
from .history import COMMON, TILL, Download, History, move
from .treasurers import Import

Breaches = Iterator[tuple[str, str]]
MATCH = "both the bank and our accounts show"


def find_differences(found: Counter[str], expected: Counter[str]) -> dict[str, int]:
    return {key: found[key] - expected[key] for key in sorted({*found, *expected}) if found[key] != expected[key]}


def judge_import(history: History, co_op: CoOp, download: Download, seen: Import) -> Breaches:
    box = f"place:{download.place}"
    last_day = download.lines[-1].day
    file = f"{download.place}, {download.kind}, {download.lines[0].day} to {last_day}"
    bookings = co_op.list_bookings()
    is_opening_true = _list_included(history, bookings, download.place) is not None
    if not is_opening_true:
        yield "opening", f"{file}: no file begins with the recorded opening balance"
    if MATCH in seen.output:
        booked = -sum(booking.amounts.get(box, 0) for booking in bookings if booking.day <= last_day)
        lines = history.payments[download.place]
        # A file can end during a day, of which the book may already have the rest.
        at_end = download.before + sum(line.amount for line in download.lines)
        at_midnight = history.openings[download.place] + sum(line.amount for line in lines if line.day <= last_day)
        if booked not in (at_end, at_midnight) or not is_opening_true:
            yield "match", f"{file}: the bank has {at_end}, the book {booked}; true opening: {is_opening_true}"
    if not history.habits and (seen.questions or seen.left_open):
        yield "orderly", f"{file}: {seen.questions} questions, {len(seen.left_open)} open lines"


def judge_truthful_end(history: History, co_op: CoOp) -> Breaches:
    if differences := find_differences(co_op.read_balances(), history.compute_balances()):
        yield "right", str(differences)


def judge_open_end(history: History, co_op: CoOp, left_open: Collection[tuple[str, Line]]) -> Breaches:
    """Require that recording some of the open lines would make every account right.

    left_open: the payments, with their bank account, that the last import of each named as not recorded.
    """
    expected = history.compute_balances()
    bookings = co_op.list_bookings()
    transfers = {typed.transfer for typed in history.typed}
    for place, line in left_open:
        amounts = {line.account: line.amount, f"place:{place}": -line.amount}
        if Booking(line.day, amounts, is_opening=False) not in bookings:
            is_included = line in (_list_included(history, bookings, place) or ())
            account = TILL if line in transfers else line.account
            move(expected, account, COMMON if is_included else f"place:{place}", -line.amount)
    if differences := find_differences(co_op.read_balances(), expected):
        yield "told", str(differences)


def _list_included(history: History, bookings: Sequence[Booking], place: str) -> list[Line] | None:
    """Return the payments that the recorded opening balance includes, or None if it is no file's true one."""
    box = f"place:{place}"
    openings = [(one.day, -one.amounts[box]) for one in bookings if one.is_opening and box in one.amounts]
    lines = history.payments[place]
    for download in history.downloads:
        stated = [(download.lines[0].day, download.before)] if download.before else []
        if download.place == place and openings == stated:
            return lines[: lines.index(download.lines[0])]
    return None
