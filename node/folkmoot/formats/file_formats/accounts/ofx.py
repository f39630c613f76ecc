"""Read OFX, which banks in America, France and Brazil offer, also under the names Money, QFX and Quicken."""

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from fractions import Fraction
from html import escape, unescape
from typing import Final, NamedTuple

from folkmoot.formats.file_formats.accounts.bank_statement import (
    Balance,
    Payment,
    StatedBalance,
    Statement,
    add_closing_balance,
    note_accounts,
    to_smallest_unit,
)
from folkmoot.formats.file_formats.accounts.cut_files import raise_cut_file
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed

_TAG: Final = re.compile(r"<(/?)([A-Za-z\d.]+)>([^<]*)")
"""A tag, and the text up to the next one. In older versions, elements with a value have no closing tag."""
_CDATA: Final = re.compile(r"<!\[CDATA\[(.*?)\]\]>")
_DATE: Final = re.compile(r"(\d{4})(\d\d)(\d\d).*", re.ASCII | re.DOTALL)
_OUTGOING_TYPES: Final = frozenset({"DEBIT", "FEE", "SRVCHG", "ATM", "POS", "CHECK", "PAYMENT", "CASH", "DIRECTDEBIT"})


class _Record(NamedTuple):
    """An element of an OFX bank statement: a payment, a balance, or the period that the payments cover.

    line: the line where it begins.
    name: its tag, such as `STMTTRN` for a payment.
    account: the account's number.
    unit: the account's currency.
    values: tag -> text, for the fields inside it.
    """

    line: int
    name: str
    account: str
    unit: str | None
    values: Mapping[str, str]


def read_ofx(lines: Sequence[str], default_currency: str | None, account: str | None = None) -> Statement:
    """Parse the lines of an OFX bank statement, and return the payments that the bank has booked.

    default_currency: the currency, if the file names none.
    account: the only one to read, if the file has several.
    """
    if not any("</OFX" in line.upper() for line in reversed(lines)):
        raise_cut_file()
    records = [record for record in _list_records(lines, default_currency) if account in (None, record.account)]
    booked = [record for record in records if record.name == "STMTTRN"]
    if account is None and not booked and all(record.name != "BANKTRANLIST" for record in records):
        raise Malformed("bank.camt", "The file is not a bank statement. Download the payments from your bank again.")
    reader = AmountReader(record.values.get("TRNAMT", "") for record in booked)
    payments = [payment for record in booked if (payment := _parse_payment(record, reader)).amount]
    if all(payment.amount > 0 for payment in payments):  # Some banks write no minus, only the type of the payment.
        kinds = [
            record.values.get("TRNTYPE", "").upper()
            for record in booked
            if reader.read(record.values["TRNAMT"], record.line)
        ]
        payments = [
            payment._replace(amount=-payment.amount) if kind in _OUTGOING_TYPES else payment
            for payment, kind in zip(payments, kinds, strict=True)
        ]
    notices = note_accounts(record.account for record in records)
    return add_closing_balance(
        Statement(payments, sum(record.name == "STMTTRNP" for record in records), notices=notices),
        _list_balances(records),
    )


def _list_records(lines: Sequence[str], default_currency: str | None) -> Iterator[_Record]:
    """Parse the lines of an OFX bank statement, and yield a record for each payment, balance and statement period.

    default_currency: the currency to assume if the file names none.
    """
    unit = default_currency
    account = ""
    start = 0
    name = ""
    values = dict[str, str]()
    is_foreign = False
    for number, line in enumerate(lines, 1):
        for closing, tag, text in _TAG.findall(_CDATA.sub(lambda match: escape(match[1]), line)):
            tag = tag.upper()
            text = unescape(text).strip()
            if text and not closing:
                if tag == "CURDEF":
                    unit = text.upper()
                elif tag == "ACCTID" and name not in ("STMTTRN", "STMTTRNP"):  # In a payment, it is the other side's.
                    account = text
                values.setdefault("UNIT" if is_foreign and tag == "CURSYM" else tag, text)
                continue
            is_foreign = tag == "CURRENCY" and not closing  # This tag marks a payment in another currency.
            if tag in ("STMTTRN", "STMTTRNP", "BANKTRANLIST", "LEDGERBAL"):
                if name:
                    yield _Record(start, name, account, unit, values)
                start = number
                name = "" if closing else tag
                values = {}
    if name:
        yield _Record(start, name, account, unit, values)


def _parse_payment(record: _Record, reader: AmountReader) -> Payment:
    line, _, _, unit, values = record
    unit = values.get("UNIT", unit)
    raw_amount = values.get("TRNAMT", "")
    amount = reader.read(raw_amount, line)
    if amount is None:
        raise_file_error(line, "bank.amount", f"'{shorten_text(raw_amount)}' is not an amount. Correct it.", raw_amount)
    if unit is None:
        raise_file_error(line, "bank.unit", "the currency is missing. Add it, such as EUR.")
    posted = values.get("DTPOSTED", "")
    day = _parse_day(posted)
    if day is None:
        raise_file_error(line, "bank.day", f"'{shorten_text(posted)}' is not a date. Correct it.", posted)
    name, text = (collapse_spaces(values.get(tag, "")) for tag in ("NAME", "MEMO"))
    return Payment(day, unit, to_smallest_unit(Fraction(amount), unit, line), name or text, text if name else "")


def _list_balances(records: Sequence[_Record]) -> list[StatedBalance]:
    """Return the closing balances in the records of an OFX file.

    The list is empty if any balance is incomplete, or is dated after the period that the payments cover.
    """
    period_end = max(
        (record.values.get("DTEND", "")[:8] for record in records if record.name == "BANKTRANLIST"), default=""
    )
    balances = list[StatedBalance]()
    for line, _, _, unit, values in (record for record in records if record.name == "LEDGERBAL"):
        raw_amount = values.get("BALAMT", "")
        raw_date = values.get("DTASOF", "")
        amount = AmountReader([raw_amount]).read(raw_amount, line)
        day = _parse_day(raw_date)
        if unit is None or amount is None or day is None or (period_end and raw_date[:8] > period_end):
            return []
        balances.append(StatedBalance(True, Balance(day, unit, to_smallest_unit(Fraction(amount), unit, line))))
    return balances


def _parse_day(text: str) -> str | None:
    """Return the day in a value such as `20270503120000[-5:EST]`, or None if there is none."""
    match = _DATE.fullmatch(text)
    try:
        return date(*map(int, match.groups())).isoformat() if match else None
    except ValueError:
        return None
