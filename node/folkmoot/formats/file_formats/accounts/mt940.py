"""Read MT940, an older format for statements: `:61:` begins a payment, `:86:` has the other side and the purpose."""

import re
from calendar import monthrange
from collections.abc import Iterator, Sequence
from datetime import date
from fractions import Fraction
from typing import Final

from folkmoot.formats.file_formats.accounts.bank_statement import (
    Balance,
    Payment,
    StatedBalance,
    Statement,
    add_closing_balance,
    note_accounts,
    to_smallest_unit,
)
from folkmoot.formats.file_formats.accounts.cut_files import raise_cut_file, share_cents_format
from folkmoot.support.text_files import raise_file_error
from folkmoot.support.white_space import collapse_spaces

_FIELD: Final = re.compile(r":(\d\d[A-Z]?):(.*)")
_PAYMENT_FIELD: Final = re.compile(
    r"(\d\d)(\d\d)(\d\d)(\d\d\d\d| {4})?(R?)([CD])[A-Z]?(\d{1,15}(?:[,.]\d{0,3})?)(?![\d,.])[^\n]*(.*)",
    re.ASCII | re.DOTALL,
)
"""The value date, the booking date, the direction, and the amount, in which some banks write a point.

Some add details in the next line.
"""
_CUT_PAYMENT: Final = re.compile(r"[\d ]*(?:[A-Z]{1,3}[\d,.]*)?")
"""The beginning of a payment, without the type of transaction that follows every amount."""
_DETAIL_SEPARATOR: Final = re.compile(r"\d{3} ?([?>^~<])\d\d")
"""A character that begins each part of the details. German banks use `?`, others another one."""
_DUTCH_DETAILS: Final = re.compile(r"/(NAME|REMI)/(.*?)(?=/[A-Z]{3,5}/|$)")
"""The name of the other side (`NAME`) or the purpose (`REMI`) of a payment, as Dutch banks write them."""
_STATEMENT_ENDS: Final = ("-}", "{")
"""The beginnings of lines that end a statement. They belong to the message in which one bank sent it to another."""
_GERMAN_TAGS: Final = re.compile(r"(EREF|KREF|MREF|CRED|DEBT|COAM|OAMT|SVWZ|ABWA|ABWE)\+")
"""The names before the parts of a transfer's details, as German banks write them.

`SVWZ` is the text that the payer wrote.
"""
_BALANCE: Final = re.compile(r"([CD])(\d\d)(\d\d)(\d\d)([A-Z]{3})(\d{1,15}(?:[,.]\d{0,3})?)\s*", re.ASCII)


def read_mt940(lines: Sequence[str], default_currency: str | None = None, account: str | None = None) -> Statement:
    """Parse an MT940 bank statement, and return its payments and its closing balance.

    default_currency: the currency to assume if the file names none before the payments.
    account: the only one to read, if the file has several.
    """
    fields = list(_list_fields(lines))
    if _is_cut(fields, lines):
        raise_cut_file()
    payments = list[Payment]()
    unit = default_currency or ""
    expects_details = False
    current = ""
    accounts = list[str]()
    balances = list[StatedBalance]()
    for number, field, text in fields:
        if field == "25":
            current = "".join(text.split())
            accounts.append(current)
        elif account not in (None, current):
            expects_details = False
        elif field in ("60F", "60M", "62F", "62M") and (match := _BALANCE.fullmatch(text)):
            unit = match[5]
            amount = to_smallest_unit(Fraction(match[6].replace(",", ".")), unit, number) * (
                1 if match[1] == "C" else -1
            )
            balance = Balance(f"20{match[2]}-{match[3]}-{match[4]}", unit, amount)
            balances.append(StatedBalance(field[:2] == "62", balance))
        elif field == "34F":  # An interim report has no balance, but its minimum amount names the currency.
            unit = text[:3]
        elif field == "61":
            payments.append(_parse_payment(number, text, unit))
            accounts.append(current)
            expects_details = True
        elif field == "86" and expects_details:
            name, purpose = _split_details(text)
            if not name:
                name, purpose = _split_repeated_name(payments[-1].who, purpose)
            if name or purpose:
                payments[-1] = payments[-1]._replace(who=name or purpose, text=purpose if name else "")
            expects_details = False
    statement = add_closing_balance(Statement([payment for payment in payments if payment.amount]), balances)
    is_last_account = set(accounts) <= {current, ""} if account is None else account == current
    if is_last_account and statement.missing and lines[-1].startswith(":62") and not share_cents_format(lines[-1:]):
        raise_cut_file()  # The closing balance has lost digits.
    return statement._replace(notices=note_accounts(accounts))


def _is_cut(fields: Sequence[tuple[int, str, str]], lines: Sequence[str]) -> bool:
    """Return whether a file ends inside an amount, or before the closing balance of a statement that it began.

    Interim reports have no balances. Whole lines that were copied from a statement, without its `:20:`, need none.
    """
    if not fields:
        return False
    start, last_tag, last_text = fields[-1]
    if any(line.strip() == "-" or line.startswith("-}") for line in lines[start:]):
        return False
    if last_tag == "61" and _CUT_PAYMENT.fullmatch(last_text.strip()):
        return True
    is_open = False
    for _, tag, text in fields:
        if tag == "20" or (tag.startswith("60") and lines[-1]):
            is_open = True
        elif tag == "34F" or (tag.startswith("62") and (_BALANCE.match(text) or "\n" in text or tag != last_tag)):
            is_open = False
    return is_open and any(tag.startswith("60") for _, tag, _ in fields)


def _list_fields(lines: Sequence[str]) -> Iterator[tuple[int, str, str]]:
    """Yield `(line number, tag, text)` for each field of an MT940 bank statement.

    A field begins with its tag, such as `61` in `:61:`. Its text includes the lines that continue it.
    """
    start = 0
    tag = ""
    text = list[str]()
    for number, line in enumerate(lines, 1):
        match = _FIELD.fullmatch(line)
        if match or line.strip() == "-" or line.startswith(_STATEMENT_ENDS):
            if tag:
                yield start, tag, "\n".join(text)
            start = number
            tag = match[1] if match else ""
            text = [match[2]] if match else []
        else:
            text.append(line)
    if tag:
        yield start, tag, "\n".join(text)


def _parse_payment(number: int, text: str, unit: str) -> Payment:
    match = _PAYMENT_FIELD.fullmatch(text)
    if match is not None and not unit:
        raise_file_error(number, "bank.unit", "the currency is missing. Add it, such as EUR.")
    if match is None:
        raise_file_error(
            number,
            "bank.mt940",
            "the payment cannot be read. Download the file from your bank again, or use CSV or CAMT.053.",
        )
    year, month, day, booked, reversal, sign, digits, details = match.groups()
    try:
        value_date = _build_date(2000 + int(year), int(month), int(day))
        booking_date = (
            _find_booking_day(value_date, int(booked[:2]), int(booked[2:])) if booked and booked.strip() else value_date
        )
    except ValueError:
        raise_file_error(number, "bank.day", "there is no such date. Download the file from your bank again.")
    amount = to_smallest_unit(Fraction(digits.replace(",", ".")), unit, number)
    is_incoming = (sign == "C") != (reversal == "R")
    return Payment(booking_date.isoformat(), unit, amount if is_incoming else -amount, collapse_spaces(details), "")


def _build_date(year: int, month: int, day: int) -> date:
    """Return a date, or raise `ValueError`. Some banks give February 30 days: the extra ones become its last day."""
    if month == 2 and day <= 30:
        day = min(day, monthrange(year, month)[1])
    return date(year, month, day)


def _find_booking_day(value_date: date, month: int, day: int) -> date:
    """Return the booking date with this month and day that is closest to the value date.

    The file gives no year for it.
    """
    return min(
        (_build_date(value_date.year + offset, month, day) for offset in (-1, 0, 1)),
        key=lambda candidate: abs((candidate - value_date).days),
    )


def _split_details(text: str) -> tuple[str, str]:
    """Parse the text of a payment's `:86:` field into `(name of the payer or payee, purpose)`.

    German banks number the parts: `?20` to `?29` and `?60` to `?63` are the purpose, `?32` and `?33` the name.
    """
    flat = text.replace("\n", "")
    separator = _DETAIL_SEPARATOR.match(flat)
    if separator is None:
        fields = dict(_DUTCH_DETAILS.findall(flat))
        return (
            (fields["NAME"].strip(), fields.get("REMI", "").strip())
            if "NAME" in fields
            else ("", collapse_spaces(text))
        )
    parts = re.split(rf"{re.escape(separator[1])}(\d\d)", flat)
    numbered = dict(zip(parts[1::2], parts[2::2], strict=True))
    purpose = "".join(numbered[code] for code in sorted(numbered) if code[0] == "2" or code[0] == "6")
    tags = _GERMAN_TAGS.split(purpose)
    purpose = dict(zip(tags[1::2], tags[2::2], strict=True)).get("SVWZ", "").strip() or purpose
    return collapse_spaces(numbered.get("32", "") + numbered.get("33", "")), collapse_spaces(purpose)


def _split_repeated_name(name: str, text: str) -> tuple[str, str]:
    """Return `(name, purpose)` for a payment's text of the form `ACCOUNT NAME PURPOSE`, where the account is optional.

    Return `("", text)` if the text does not have the counterparty's `name` in that position.
    """
    before, separator, after = text.partition(f"{name} ") if name else ("", "", "")
    return (name, after.strip()) if separator and " " not in before.strip() else ("", text)
