"""Read OFX, which banks in America, France and Brazil offer, also under the names Money, QFX and Quicken."""

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from fractions import Fraction
from html import escape, unescape
from typing import Final, NamedTuple

from node.accounting.importers.bank_statement import (
    Balance,
    Payment,
    StatedBalance,
    Statement,
    add_closing_balance,
    to_smallest_unit,
)
from node.spreadsheets.amounts import AmountReader
from node.spreadsheets.text_files import raise_file_error, shorten_text
from protocol.errors import Malformed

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


def read_ofx(lines: Sequence[str], usual: str | None) -> Statement:
    """Parse the lines of an OFX bank statement, and return the payments that the bank has booked.

    usual: the currency, if the file names none.
    """
    parts = list(_list_records(lines, usual))
    moved = [one for one in parts if one.name == "STMTTRN"]
    if not moved and all(one.name != "BANKTRANLIST" for one in parts):
        raise Malformed("bank.camt", "The file is not a bank statement. Download the payments from your bank again.")
    figures = AmountReader(one.values.get("TRNAMT", "") for one in moved)
    payments = [payment for one in moved if (payment := _parse_payment(one, figures)).amount]
    if all(one.amount > 0 for one in payments):  # Some banks write no minus, only the type of the payment.
        sorts = [one.values.get("TRNTYPE", "").upper() for one in moved if figures.read(one.values["TRNAMT"], one.line)]
        payments = [
            one._replace(amount=-one.amount) if sort in _OUTGOING_TYPES else one
            for one, sort in zip(payments, sorts, strict=True)
        ]
    return add_closing_balance(Statement(payments, sum(one.name == "STMTTRNP" for one in parts)), _list_balances(parts))


def _list_records(lines: Sequence[str], default_currency: str | None) -> Iterator[_Record]:
    """Parse the lines of an OFX bank statement, and yield a record for each payment, balance and statement period.

    default_currency: the currency to assume if the file names none.
    """
    unit, account, begun, name, values, other = default_currency, "", 0, "", dict[str, str](), False
    for number, line in enumerate(lines, 1):
        for closing, tag, text in _TAG.findall(_CDATA.sub(lambda match: escape(match[1]), line)):
            tag, text = tag.upper(), unescape(text).strip()
            if text and not closing:
                if tag == "CURDEF":
                    unit = text.upper()
                elif tag == "ACCTID" and name != "STMTTRN":  # In a payment, it is that of the other side.
                    account = text
                values.setdefault("UNIT" if other and tag == "CURSYM" else tag, text)
                continue
            other = tag == "CURRENCY" and not closing  # then this payment is in another currency
            if tag in ("STMTTRN", "STMTTRNP", "BANKTRANLIST", "LEDGERBAL"):
                if name:
                    yield _Record(begun, name, account, unit, values)
                begun, name, values = number, "" if closing else tag, {}
    if name:
        yield _Record(begun, name, account, unit, values)


def _parse_payment(part: _Record, figures: AmountReader) -> Payment:
    line, _, _, unit, values = part
    unit = values.get("UNIT", unit)
    written = values.get("TRNAMT", "")
    amount = figures.read(written, line)
    if amount is None:
        raise_file_error(line, "bank.amount", f"'{shorten_text(written)}' is not an amount. Correct it.", written)
    if unit is None:
        raise_file_error(line, "bank.unit", "the currency is missing. Add it, such as EUR.")
    posted = values.get("DTPOSTED", "")
    day = _parse_day(posted)
    if day is None:
        raise_file_error(line, "bank.day", f"'{shorten_text(posted)}' is not a date. Correct it.", posted)
    who, text = (" ".join(values.get(one, "").split()) for one in ("NAME", "MEMO"))
    return Payment(day, unit, to_smallest_unit(Fraction(amount), unit, line), who or text, text if who else "")


def _list_balances(parts: Sequence[_Record]) -> list[StatedBalance]:
    """Return the closing balance of each account in the records of an OFX file.

    The list is empty if any balance is incomplete, or is dated after the period that the payments cover.
    """
    ends = max((one.values.get("DTEND", "")[:8] for one in parts if one.name == "BANKTRANLIST"), default="")
    found = list[StatedBalance]()
    for line, _, account, unit, values in (one for one in parts if one.name == "LEDGERBAL"):
        written, on = values.get("BALAMT", ""), values.get("DTASOF", "")
        amount, day = AmountReader([written]).read(written, line), _parse_day(on)
        if unit is None or amount is None or day is None or (ends and on[:8] > ends):
            return []
        found.append(StatedBalance(account, True, Balance(day, unit, to_smallest_unit(Fraction(amount), unit, line))))
    return found


def _parse_day(text: str) -> str | None:
    """Return the day in a value such as `20270503120000[-5:EST]`, or None if there is none."""
    match = _DATE.fullmatch(text)
    try:
        return date(*map(int, match.groups())).isoformat() if match else None
    except ValueError:
        return None
