"""Read the payments in a bank statement file, and hash them so that overlapping files do not import any twice.

It supports the tables of banks in many countries, and the formats CAMT.053, MT940, OFX and QIF.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Container, Iterable, Iterator, Sequence
from datetime import date
from hashlib import sha256
from io import BytesIO
from itertools import chain
from typing import Final, Literal
from zipfile import ZipFile

from folkmoot.formats.file_formats.accounts.bank_statement import (
    Balance,
    Payment,
    PaymentBatch,
    Statement,
    add_closing_balance,
    compute_start,
    join_notices,
    note_accounts,
)
from folkmoot.formats.file_formats.accounts.cut_files import COMPARED_ROWS, check_last_row
from folkmoot.formats.file_formats.accounts.file_accounts import choose_account, list_choices
from folkmoot.formats.file_formats.accounts.qif import is_qif, map_qif_tables
from folkmoot.formats.file_formats.accounts.unknown_tables import read_tables, split_by_delimiter
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.formats.file_formats.spreadsheets.zip_files import read_parts
from folkmoot.support.text_decoding import UTF8, check_shared_encoding, decode_loosely
from folkmoot.support.text_files import split_lines
from folkmoot.support.zip_errors import ZIP_ERRORS
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed

_MAX_ZIP_BYTES: Final = 1 << 26
"""The largest size of all unpacked files of a ZIP together, in bytes."""
_MAX_ZIP_FILES: Final = 400
"""The largest number of files in a ZIP. It is enough for one file for each day of a year."""
_MAX_PAYMENTS: Final = 20_000
_MAX_TEXT: Final = 4_000_000
"""The largest number of characters in the names and texts of all payments together."""
_SPREADSHEET_PARTS: Final = ("[Content_Types].xml", "mimetype")
"""Files that are part of every spreadsheet, which is a ZIP too."""
_HEADER_LENGTH: Final = 4096
"""The number of characters at the beginning of a file by which its format is recognized."""

_HTML_STARTS: Final = ("<html", "<table", "<!doctype html", "<workbook", "<ss:workbook")
_TEXT_FORMATS: Final = ("ofx", "html", "mt940", "table")


def read_bank_file(
    data: bytes,
    unit: str | None = None,
    layout_text: str | None = None,
    now: date = date.max,
    encoding: str = UTF8,
    account: str | None = None,
) -> Statement:
    """Parse a bank statement file, and return the booked payments of one bank account, in the order of the file.

    Raises `Malformed`, with the line and what to do about it.

    unit: the currency, if the file names none.
    layout_text: for an ambiguous file, the `layout_text` of the reading that the user picked from `Statement.choices`.
    now: the latest date that a payment can have.
    encoding: that of `decode_text`.
    account: if the file has several, one of `UnclearAccount.accounts`.
    """
    packed = unpack_zip(data) if data.startswith(b"PK\x03\x04") else None
    if packed is not None:
        check_shared_encoding((file for file in packed if _find_format(file) in _TEXT_FORMATS), encoding)
    files = [data] if packed is None else packed
    statements = [_read_one_file(file, unit, layout_text, now, encoding) for file in files]
    covered = [statement.notices.accounts or ("",) for statement in statements]
    accounts = note_accounts(chain.from_iterable(covered)).accounts
    only = choose_account(accounts, account)
    if only is not None:
        statements = [
            statement if len(own) == 1 else _read_one_file(file, unit, layout_text, now, encoding, only)
            for file, statement, own in zip(files, statements, covered, strict=True)
            if only in own
        ]
    if packed is not None and (not statements or any(one.choices for one in statements) or _disagree(statements)):
        raise Malformed(
            "bank.zip", "Unpack this ZIP file, and import the files in it one by one. You have to check each of them."
        )
    statement = statements[0] if packed is None else join_statements(statements)
    choices = list_choices(accounts)
    return statement._replace(
        account="".join(choices) if only is None else only, notices=statement.notices._replace(accounts=choices)
    )


def _disagree(statements: Sequence[Statement]) -> bool:
    """Return whether the files may be from several accounts. Account numbers settle that question.

    They may if their balances do not join up, or one lacks another's payment from within its own period. The first and
    the last day may be divided between files.
    """
    if all(any(one.notices.accounts) for one in statements):
        return False
    files = [{(payment.day, payment.amount) for payment in one.payments} for one in statements if one.payments]
    paid = set(chain.from_iterable(files))
    for own in files:
        first, _ = min(own)
        last, _ = max(own)
        if any(first < day < last for day, _ in paid - own):
            return True
    balanced = [one for one in statements if one.payments]
    if not balanced or any(one.balance is None for one in balanced):
        return False
    first_day, _ = min(paid)
    starts = {compute_start(one) for one in balanced if min(one.payments).day == first_day}
    return compute_start(join_statements(statements)) not in starts


def read_bank_upload(
    data: bytes, unit: str | None, layout_text: str | None, now: date, encoding: str = UTF8, account: str | None = None
) -> Statement:
    """Parse a file as `read_bank_file` does, but refuse more than a node can compare with its accounts at once."""
    statement = read_bank_file(data, unit, layout_text, now, encoding, account)
    for payments in (statement.payments, *(choice.payments for choice in statement.choices)):
        if len(payments) > _MAX_PAYMENTS or sum(len(one.who) + len(one.text) for one in payments) > _MAX_TEXT:
            raise Malformed("file.size", "This file has too many payments. Download fewer months at once.")
    return statement


def _find_format(data: bytes) -> Literal["workbook", "pdf", "camt", "ofx", "html", "mt940", "table"]:
    """Recognize a statement's format by its content. Some banks give an HTML page the extension of a spreadsheet."""
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        return "workbook"
    if data.startswith(b"%PDF"):
        return "pdf"
    text = decode_loosely(data).replace("\x00", "")  # UTF-16 without its mark has a zero beside each ASCII letter.
    header = text[:_HEADER_LENGTH].lower()
    if "<ofx>" in header:
        return "ofx"
    if text.lstrip("\ufeff \t\r\n").startswith("<"):
        return "html" if any(start in header for start in _HTML_STARTS) else "camt"
    return "mt940" if text.startswith(":61:") or "\n:61:" in text or "\r:61:" in text else "table"


def _read_one_file(
    data: bytes, unit: str | None, layout_text: str | None, now: date, encoding: str, account: str | None = None
) -> Statement:
    match _find_format(data):
        case "pdf":
            raise Malformed(
                "bank.pdf",
                "Payments cannot be read from a PDF. Download the same payments from your bank as CSV, CAMT.053 or OFX.",
            )
        case "camt":
            from folkmoot.formats.file_formats.accounts.camt import read_camt

            return read_camt(data, account)
        case "ofx":
            from folkmoot.formats.file_formats.accounts.ofx import read_ofx

            return read_ofx(split_lines(data, encoding), unit, account)
        case "mt940":
            from folkmoot.formats.file_formats.accounts.mt940 import read_mt940

            return read_mt940(split_lines(data, encoding), unit, account)
        case "html":
            return _read_html(split_lines(data, encoding), unit, layout_text, now, account)
        case "workbook":
            from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets

            statement = read_tables([rows for _, rows in read_sheets(data)], unit, layout_text, now, account)
        case _:
            statement = _read_text_table(split_lines(data, encoding), unit, layout_text, now, account)
    if statement is None:
        raise Malformed(
            "bank.headings",
            "The file has no column with dates, or none with amounts. Download the payments from your bank again, as CSV or CAMT.053.",
        )
    return statement


def _read_text_table(
    lines: list[str], unit: str | None, layout_text: str | None, now: date, account: str | None
) -> Statement | None:
    if not any(map(str.strip, lines)):
        raise Malformed("file.empty", "The file is empty. Download it from your bank again.")
    if is_qif(lines):
        return _read_qif(lines, unit, layout_text, now, account)
    if lines[-1] and not lines[-1].endswith('"'):
        for last_rows in split_by_delimiter(lines[-COMPARED_ROWS:]):
            check_last_row(last_rows)
    return read_tables(split_by_delimiter(lines), unit, layout_text, now, account)


def _read_qif(
    lines: list[str], unit: str | None, layout_text: str | None, now: date, account: str | None
) -> Statement | None:
    tables = map_qif_tables(lines)
    if account is None and len(tables) > 1:
        return Statement([], notices=note_accounts(tables))
    statement = read_tables([rows for name, rows in tables.items() if account in (None, name)], unit, layout_text, now)
    return statement and statement._replace(notices=statement.notices._replace(accounts=tuple(tables)))


def _read_html(
    lines: list[str], unit: str | None, layout_text: str | None, now: date, account: str | None
) -> Statement:
    from folkmoot.formats.file_formats.spreadsheets.html_tables import read_html_rows

    rows = read_html_rows(lines)
    statement = None if rows is None else read_tables([rows], unit, layout_text, now, account)
    if statement is None:
        raise Malformed(
            "bank.camt",
            "The file is a web page without payments. Download them from your bank again, as CSV or CAMT.053.",
        )
    return statement


def mark_payments(payments: Iterable[Payment], imported: Container[bytes] = ()) -> Iterator[tuple[Payment, bytes]]:
    """Yield each payment with a hash that identifies it.

    The same payment has the same hash in every file. Two equal payments in one file have different ones.

    imported: the hashes in the accounts. A payment that was recorded with a misread payer keeps the hash that it has.
    """
    seen = Counter[tuple[str | int, ...]]()

    def compute_mark(payment: Payment, who: str, text: str, label: str = "folkmoot bank line") -> bytes:
        normalized = (label, payment.day, payment.unit, payment.amount, _remove_marks(who), _remove_marks(text))
        seen[normalized] += 1
        return sha256(encode([*normalized, seen[normalized]])).digest()

    for payment in payments:
        if payment.misread_as is None:
            yield payment, compute_mark(payment, payment.who, payment.text)
            continue
        former = compute_mark(payment, *payment.misread_as)
        # The label keeps a corrected line from taking the hash of an equal one that was never misread.
        mark = compute_mark(payment, payment.who, payment.text, "folkmoot corrected bank line")
        yield payment, former if former in imported and mark not in imported else mark


def _remove_marks(text: str) -> str:
    """Return the normalized words of a text, without Unicode combining marks such as vowel signs.

    Never change this: councils' accounts store hashes of the result to recognize payments, and would otherwise import
    the same payments again.
    """
    letters = "".join(letter for letter in normalize_words(text) if not unicodedata.combining(letter))
    return " ".join(re.findall(r"[^\W_]+", letters))


def unpack_zip(data: bytes) -> list[bytes] | None:
    """Return the files of a ZIP, such as one statement for each day, sorted by name.

    Returns None for a spreadsheet or any other file. Raises `Malformed` if there is too much in it.
    """
    too_large = Malformed("file.size", "This ZIP file is too large. Download fewer months at once.")
    try:
        with ZipFile(BytesIO(data)) as archive:
            members = [
                member
                for member in archive.infolist()
                if not member.filename.endswith("/") and not member.filename.startswith("__MACOSX/")
            ]
            if any(member.filename in _SPREADSHEET_PARTS for member in members):
                return None
            if len(members) > _MAX_ZIP_FILES:
                raise too_large
            return [
                *read_parts(archive, sorted(members, key=lambda member: member.filename), _MAX_ZIP_BYTES, too_large)
            ]
    except ZIP_ERRORS:
        return None


def join_statements(statements: Sequence[Statement]) -> Statement:
    """Join statements of one account in the order of their days. Payments that two contain are included once."""
    statements = sorted(
        statements, key=lambda statement: min((payment.day for payment in statement.payments), default="")
    )
    payments = list[Payment]()
    batches = list[PaymentBatch]()
    known = set[bytes]()
    closing = None
    for statement in statements:
        new_indices = dict[int, int]()
        marked = list(mark_payments(statement.payments))
        repeated = [payment for payment, mark in marked if mark in known]
        if _divides_day(closing, statement, repeated):
            same_day = [payment for payment in payments if payment.day == repeated[0].day]
            marked = list(mark_payments([*same_day, *statement.payments]))[len(same_day) :]
        closing = statement.balance if statement.payments else closing
        for index, (payment, mark) in enumerate(marked):
            if mark not in known:
                new_indices[index] = len(payments)
                payments.append(payment)
        known.update(mark for _, mark in marked)
        batches += [
            PaymentBatch(
                batch.amount, range(new_indices[batch.parts.start], new_indices[batch.parts.start] + len(batch.parts))
            )
            for batch in statement.batches
            if new_indices.keys() >= set(batch.parts)
        ]
    stated = [balance for statement in statements for balance in statement.stated_balances]
    balances = [] if stated else [statement.balance for statement in statements if statement.balance is not None]
    joined = Statement(
        payments,
        sum(statement.pending for statement in statements),
        balance=max(balances, key=lambda balance: balance.day, default=None),
        missing=sum(statement.missing for statement in statements),
        notices=join_notices([statement.notices for statement in statements]),
        batches=batches,
    )
    return add_closing_balance(joined, stated) if stated else joined


def _divides_day(closing: Balance | None, statement: Statement, repeated: Sequence[Payment]) -> bool:
    """Return whether a statement begins at the previous one's `closing`, so that its `repeated` payments are new."""
    if closing is None or closing.amount != compute_start(statement):
        return False
    return {payment.day for payment in repeated} == {closing.day} and sum(payment.amount for payment in repeated) != 0
