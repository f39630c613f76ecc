"""The types into which every format of bank statement is parsed: a `Statement` with its payments and balances.

Helpers convert amounts to cents, and compute the closing balance and how much of it the payments do not explain.
"""

from collections.abc import Iterable, Sequence
from fractions import Fraction
from typing import NamedTuple

from folkmoot.support.text_files import raise_file_error
from folkmoot_protocol.council.units import get_decimal_places


class Payment(NamedTuple):
    """One incoming or outgoing payment on a bank statement.

    day: such as `2027-03-01`.
    amount: in the smallest part of the currency `unit`, such as cents; above 0 if money came in.
    who: the payer or payee, as the bank writes the name.
    misread_as: the `who` and `text` that version 0.5.0 read, if it took a status for the payer. Its entries have the
        hash of those.
    """

    day: str
    unit: str
    amount: int
    who: str
    text: str
    misread_as: tuple[str, str] | None = None


class Balance(NamedTuple):
    """The balance of a bank account at the end of a day.

    amount: in the smallest part of the currency `unit`, such as cents.
    """

    day: str
    unit: str
    amount: int


class StatedBalance(NamedTuple):
    """An opening or closing balance that a bank statement states.

    is_closing: True for the balance after the listed payments, False for the balance before them.
    """

    is_closing: bool
    balance: Balance


class Notices(NamedTuple):
    """What a reader left out or guessed. The treasurer is told, and the payments do not depend on it.

    accounts: the numbers of the bank accounts that the file covers, each once. A part that names none has an
        empty one.
    undated_rows: `(line, text)` of each row that looks like a payment, but has no date that can be read.
    currency_sources: `(currency, column)` for amounts that took their currency from another column. The column is given
        by its heading, or else by its number.
    rows_without_amount: `(line, text)` of each row that looks like a payment, but whose amount is empty.
    gaps: `(line, text)` of each row whose running balance does not follow from the one before it.
    """

    accounts: Sequence[str] = ()
    undated_rows: Sequence[tuple[int, str]] = ()
    currency_sources: Sequence[tuple[str, str]] = ()
    rows_without_amount: Sequence[tuple[int, str]] = ()
    gaps: Sequence[tuple[int, str]] = ()


class TableInterpretation(NamedTuple):
    """One interpretation of a bank's table (its columns, signs and date order), with the payments that result.

    layout_text: the interpretation in one line, so that the bank's next file can be read in the same way.
    pending: how many payments are not booked yet.
    balance: the closing balance, if the table has one.
    missing: the part of the closing balance that the payments do not explain.
    """

    layout_text: str
    payments: list[Payment]
    pending: int = 0
    balance: Balance | None = None
    missing: int = 0
    notices: Notices = Notices()


class PaymentBatch(NamedTuple):
    """Several payments that the bank booked as one sum, `amount`.

    parts: their indices in `Statement.payments`.
    """

    amount: int
    parts: range


class Statement(NamedTuple):
    """The payments and balances that were read from a bank statement file.

    pending: how many payments are not booked yet; the next file has them.
    balance: the closing balance, computed from `stated_balances`, which are all balances in the file.
    missing: the part of the closing balance that the payments do not explain, such as a missing line or a fee.
    layout_key: identifies files of the same bank.
    account: the number or name of the bank account that the payments are from, if the file has it.
    choices: possible interpretations of the file, the most likely first, if nothing proves which one is right. Record
        nothing until the user has chosen one.
    """

    payments: list[Payment]
    pending: int = 0
    balance: Balance | None = None
    missing: int = 0
    layout_key: str = ""
    choices: Sequence[TableInterpretation] = ()
    notices: Notices = Notices()
    batches: Sequence[PaymentBatch] = ()
    stated_balances: Sequence[StatedBalance] = ()
    account: str = ""


def note_accounts(numbers: Iterable[str]) -> Notices:
    """Return the notices for a file that covers these accounts. Numbers may be empty or repeated."""
    return Notices(accounts=tuple(dict.fromkeys(numbers)))


def join_notices(parts: Sequence[Notices]) -> Notices:
    """Return the notices of several files together, each once."""
    return Notices(
        tuple(dict.fromkeys(account for part in parts for account in part.accounts)),
        tuple(dict.fromkeys(row for part in parts for row in part.undated_rows)),
        tuple(dict.fromkeys(source for part in parts for source in part.currency_sources)),
        tuple(dict.fromkeys(row for part in parts for row in part.rows_without_amount)),
        tuple(dict.fromkeys(row for part in parts for row in part.gaps)),
    )


def to_smallest_unit(amount: Fraction, unit: str, line: int) -> int:
    """Convert money to the smallest part of the currency `unit`: 12.50 EUR gives 1250.

    Raises `Malformed` if the amount has more decimal places than the currency.

    line: the amount's line in the imported file, for this error.
    """
    scaled = amount * 10 ** (get_decimal_places(unit) or 0)
    if scaled.denominator != 1:
        raise_file_error(line, "bank.amount", f"the amount has too many decimal places for {unit}. Correct it.")
    return int(scaled)


def add_closing_balance(statement: Statement, stated: Sequence[StatedBalance]) -> Statement:
    """Return a copy of a bank statement with its closing balance in `balance`.

    `missing` is set to the part of it that the opening balance and the payments do not explain. Neither is set if there
    is no closing balance, or if the currencies differ.

    stated: all opening and closing balances of the account, which become `stated_balances`.
    """
    opening, closing = _find_outer_balances(stated)
    statement = statement._replace(stated_balances=stated)
    if closing is None or len({item.balance.unit for item in stated}) > 1:
        return statement
    if opening is None:
        return statement._replace(balance=closing, missing=0)
    # The two balances enclose all payments, even those with a later value date.
    day = max([closing.day, *(payment.day for payment in statement.payments)])
    change = sum(payment.amount for payment in statement.payments)
    return statement._replace(balance=closing._replace(day=day), missing=closing.amount - opening.amount - change)


def compute_start(statement: Statement) -> int | None:
    """Return the balance before a statement's first payment, or None if it has no balance in that currency."""
    balance = statement.balance
    if balance is None or not statement.payments or statement.payments[0].unit != balance.unit:
        return None
    moved = sum(one.amount for one in statement.payments if one.unit == balance.unit and one.day <= balance.day)
    return balance.amount - moved - statement.missing


def find_closing_day(statement: Statement) -> str | None:
    """Return the day on which the bank closed a statement, if it states one. Value dates can be later."""
    return max((item.balance.day for item in statement.stated_balances if item.is_closing), default=None)


def _find_outer_balances(stated: Sequence[StatedBalance]) -> tuple[Balance | None, Balance | None]:
    """Return the first opening and the last closing balance of an account.

    Each is None if the file does not state it. A day can have several pages or statements, in either order: each
    closing balance but the last is the next opening balance.
    """
    before, after = ([item.balance for item in stated if item.is_closing == is_closing] for is_closing in (False, True))
    opening_amounts, closing_amounts = ({balance.amount for balance in balances} for balances in (before, after))
    first = min(before, key=lambda balance: (balance.day, balance.amount in closing_amounts), default=None)
    last = max(reversed(after), key=lambda balance: (balance.day, balance.amount not in opening_amounts), default=None)
    return first, last
