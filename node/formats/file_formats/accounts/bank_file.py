"""Read the payments in a bank statement file, and hash them so that overlapping files do not import any twice.

It supports the tables of banks in many countries, and the formats CAMT.053, MT940, OFX and QIF.
"""

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Container, Iterable, Iterator, Sequence
from datetime import date
from hashlib import sha256
from io import BytesIO
from typing import Final
from zipfile import ZipFile

from node.formats.file_formats.accounts.bank_headings import COLUMN_HEADINGS
from node.formats.file_formats.accounts.bank_statement import (
    Payment,
    PaymentBatch,
    Statement,
    add_closing_balance,
    join_notices,
)
from node.formats.file_formats.accounts.cut_files import COMPARED_ROWS, check_last_row
from node.formats.file_formats.accounts.qif import is_qif, qif_rows
from node.formats.file_formats.accounts.unknown_tables import read_tables, split_by_delimiter
from node.formats.file_formats.spreadsheets.text_encoding import decode_lines
from node.formats.file_formats.spreadsheets.word_matching import normalize_words
from node.formats.file_formats.spreadsheets.zip_files import read_parts
from node.support.text_files import split_lines
from node.support.zip_errors import ZIP_ERRORS
from protocol.codec import encode
from protocol.errors import Malformed

_MAX_ZIP_BYTES: Final = 1 << 26
"""The largest size of all unpacked files of a ZIP together, in bytes."""
_MAX_ZIP_FILES: Final = 400
"""The largest number of files in a ZIP. It is enough for one file for each day of a year."""
_MAX_PAYMENTS: Final = 20_000
_MAX_TEXT: Final = 4_000_000
"""The largest number of characters in the names and texts of all payments together."""
_SPREADSHEET_PARTS: Final = ("[Content_Types].xml", "mimetype")
"""Files that are part of every spreadsheet, which is a ZIP too."""
_HEADER_BYTES: Final = 4096
"""The number of bytes at the beginning of a file by which its format is recognized."""

_HTML_STARTS: Final = (b"<html", b"<table", b"<!doctype html", b"<workbook", b"<ss:workbook")


def read_bank_file(
    data: bytes, unit: str | None = None, layout_text: str | None = None, now: date = date.max
) -> Statement:
    """Parse a bank statement file, and return the payments that the bank has booked, in the order of the file.

    Raises `Malformed`, with the line and what to do about it.

    unit: the currency, if the file names none.
    layout_text: for an ambiguous file, the `layout_text` of the reading that the user picked from `Statement.choices`.
    now: the latest date that a payment can have.
    """
    files = unpack_zip(data) if data.startswith(b"PK\x03\x04") else None
    if files is None:
        return _read_one_file(data, unit, layout_text, now)
    statements = [_read_one_file(file, unit, layout_text, now) for file in files]
    if not statements or any(statement.choices for statement in statements):
        raise Malformed(
            "bank.zip", "Unpack this ZIP file, and import the files in it one by one. You have to check each of them."
        )
    return join_statements(statements)


def read_bank_upload(data: bytes, unit: str | None, layout_text: str | None, now: date) -> Statement:
    """Parse a file as `read_bank_file` does, but refuse more than a node can compare with its accounts at once."""
    statement = read_bank_file(data, unit, layout_text, now)
    for payments in (statement.payments, *(choice.payments for choice in statement.choices)):
        if len(payments) > _MAX_PAYMENTS or sum(len(one.who) + len(one.text) for one in payments) > _MAX_TEXT:
            raise Malformed("file.size", "This file has too many payments. Download fewer months at once.")
    return statement


def _read_one_file(data: bytes, unit: str | None, layout_text: str | None, now: date) -> Statement:
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        from node.formats.file_formats.spreadsheets.workbook import read_sheets

        statement = read_tables([rows for _, rows in read_sheets(data)], unit, layout_text, now)
        is_uncertain = False
    else:
        if b"<OFX>" in data[:_HEADER_BYTES].upper():
            from node.formats.file_formats.accounts.ofx import read_ofx

            lines, is_uncertain = decode_lines(data)
            return read_ofx(lines, unit)._replace(has_uncertain_encoding=is_uncertain)
        if data.startswith(b"%PDF"):
            raise Malformed(
                "bank.pdf",
                "Payments cannot be read from a PDF. Download the same payments from your bank as CSV, CAMT.053 or OFX.",
            )
        if data.lstrip(b"\xef\xbb\xbf\xff\xfe\x00 \t\r\n").startswith(b"<"):
            return _read_markup(data, unit, layout_text, now)
        if data.startswith(b":61:") or b"\n:61:" in data or b"\r:61:" in data:
            from node.formats.file_formats.accounts.mt940 import read_mt940

            lines, is_uncertain = decode_lines(data)
            return read_mt940(lines, unit)._replace(has_uncertain_encoding=is_uncertain)
        lines, is_uncertain = decode_lines(data)
        if not any(map(str.strip, lines)):
            raise Malformed("file.empty", "The file is empty. Download it from your bank again.")
        if lines[-1] and not lines[-1].endswith('"') and not is_qif(lines):
            for last_rows in split_by_delimiter(lines[-COMPARED_ROWS:]):
                check_last_row(last_rows)
        statement = read_tables(
            [qif_rows(lines)] if is_qif(lines) else split_by_delimiter(lines), unit, layout_text, now
        )
    if is_uncertain:
        # The headings may show that the file is in Polish, Czech or Hungarian, which use another encoding.
        try:
            eastern = read_tables(
                split_by_delimiter(split_lines(data.decode("windows-1250", "replace").encode())[0]),
                unit,
                layout_text,
                now,
            )
        except Malformed:
            if statement is None:
                raise
            eastern = None
        if eastern is not None and (
            statement is None or _count_known_headings(eastern) > _count_known_headings(statement)
        ):
            return eastern
    if statement is not None:
        return statement._replace(has_uncertain_encoding=is_uncertain)
    raise Malformed(
        "bank.headings",
        "The file has no column with dates, or none with amounts. Download the payments from your bank again, as CSV or CAMT.053.",
    )


def _read_markup(data: bytes, unit: str | None, layout_text: str | None, now: date) -> Statement:
    """Parse a bank statement from an XML or HTML file.

    The file is CAMT.053, or a table that the bank saved as an HTML page with the extension of a spreadsheet.

    unit: the currency, if the file names none.
    layout_text: for an ambiguous table, identifies the interpretation that the user chose, if any.
    now: the latest date that a payment can have.
    """
    from node.formats.file_formats.accounts.camt import read_camt
    from node.formats.file_formats.spreadsheets.html_tables import read_html_rows

    if not any(start in data[:_HEADER_BYTES].lower() for start in _HTML_STARTS):
        return read_camt(data)
    lines, is_uncertain = decode_lines(data)
    rows = read_html_rows(lines)
    statement = None if rows is None else read_tables([rows], unit, layout_text, now)
    if statement is None:
        raise Malformed(
            "bank.camt",
            "The file is a web page without payments. Download them from your bank again, as CSV or CAMT.053.",
        )
    return statement._replace(has_uncertain_encoding=is_uncertain)


def _count_known_headings(statement: Statement) -> int:
    """Return how many column headings of a bank statement are among the known ones in `COLUMN_HEADINGS`."""
    return sum(
        any(heading in known for known in COLUMN_HEADINGS.values()) for heading in statement.layout_key.split("|")
    )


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
    """Join several statements in the order of their days. Payments that two of them contain are included once."""
    statements = sorted(
        statements, key=lambda statement: min((payment.day for payment in statement.payments), default="")
    )
    payments = list[Payment]()
    batches = list[PaymentBatch]()
    seen = defaultdict[frozenset[str], set[bytes]](set)
    for statement in statements:
        # Duplicates are found for each account separately, because two accounts can be charged the same fee.
        known = seen[frozenset(balance.account for balance in statement.stated_balances)]
        new_indices = dict[int, int]()
        marked = list(mark_payments(statement.payments))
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
        any(statement.has_uncertain_encoding for statement in statements),
        balance=max(balances, key=lambda balance: balance.day, default=None),
        missing=sum(statement.missing for statement in statements),
        notices=join_notices([statement.notices for statement in statements]),
        batches=batches,
    )
    return add_closing_balance(joined, stated) if stated else joined
