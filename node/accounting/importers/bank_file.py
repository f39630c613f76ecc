"""Read the payments in a bank statement file, and hash them so that overlapping files do not import any twice.

Supported are the tables of banks in many countries, and the formats CAMT.053, MT940, OFX and QIF.
"""

import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import date
from hashlib import sha256
from io import BytesIO
from typing import Final
from zipfile import ZipFile

from node.accounting.importers.bank_headings import COLUMN_HEADINGS
from node.accounting.importers.bank_statement import Batch, Payment, Statement, add_closing_balance
from node.accounting.importers.qif import is_qif, qif_rows
from node.accounting.importers.unknown_tables import read_tables, split_by_delimiter
from node.spreadsheets.text_encoding import decode_lines
from node.spreadsheets.text_files import split_lines
from node.spreadsheets.word_matching import normalize_words
from node.spreadsheets.zip_files import ZIP_ERRORS, read_parts
from protocol.codec import encode
from protocol.errors import Malformed

_MAX_ZIP_BYTES: Final = 1 << 26
"""The largest size of all unpacked files of a ZIP together, in bytes."""
_MAX_ZIP_FILES: Final = 400
"""The largest number of files in a ZIP. It is enough for one file for each day of a year."""
_SPREADSHEET_PARTS: Final = ("[Content_Types].xml", "mimetype")
"""Files that are part of every spreadsheet, which is a ZIP too."""
_HEADER_BYTES: Final = 4096
"""The number of bytes at the beginning of a file by which its format is recognized."""

_HTML_STARTS: Final = (b"<html", b"<table", b"<!doctype html", b"<workbook", b"<ss:workbook")


def read_bank_file(data: bytes, unit: str | None = None, meant: str | None = None, now: date = date.max) -> Statement:
    """Parse a bank statement file, and return the payments that the bank has booked, in the order of the file.

    Raises `Malformed`, with the line and what to do about it.

    unit: the currency, if the file names none.
    meant: for an ambiguous file, the `layout_text` of the reading that the user picked from `Statement.choices`.
    now: the latest date that a payment can have.
    """
    files = unpack_zip(data) if data.startswith(b"PK\x03\x04") else None
    if files is None:
        return _read_one_file(data, unit, meant, now)
    some = [_read_one_file(one, unit, meant, now) for one in files]
    if not some or any(one.choices for one in some):
        raise Malformed(
            "bank.zip", "Unpack this ZIP file, and import the files in it one by one. You have to check each of them."
        )
    return join_statements(some)


def _read_one_file(data: bytes, unit: str | None, meant: str | None, now: date) -> Statement:
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        from node.spreadsheets.workbook import read_sheets

        found, unsure = (read_tables([rows for _, rows in read_sheets(data)], unit, meant, now), False)
    else:
        if b"<OFX>" in data[:_HEADER_BYTES].upper():
            from node.accounting.importers.ofx import read_ofx

            lines, unsure = decode_lines(data)
            return read_ofx(lines, unit)._replace(has_uncertain_encoding=unsure)
        if data.startswith(b"%PDF"):
            raise Malformed(
                "bank.pdf",
                "Payments cannot be read from a PDF. Download the same payments from your bank as CSV, CAMT.053 or OFX.",
            )
        if data.lstrip(b"\xef\xbb\xbf\xff\xfe\x00 \t\r\n").startswith(b"<"):
            return _read_markup(data, unit, meant, now)
        if data.startswith(b":61:") or b"\n:61:" in data or b"\r:61:" in data:
            from node.accounting.importers.mt940 import read_mt940

            lines, unsure = decode_lines(data)
            return read_mt940(lines, unit)._replace(has_uncertain_encoding=unsure)
        lines, unsure = decode_lines(data)
        if not any(map(str.strip, lines)):
            raise Malformed("file.empty", "The file is empty. Download it from your bank again.")
        found = read_tables([qif_rows(lines)] if is_qif(lines) else split_by_delimiter(lines), unit, meant, now)
    if unsure:  # The headings may show that it is in Polish, Czech or Hungarian.
        try:
            eastern = read_tables(
                split_by_delimiter(split_lines(data.decode("windows-1250", "replace").encode())[0]), unit, meant, now
            )
        except Malformed:
            if found is None:
                raise
            eastern = None
        if eastern is not None and (found is None or _count_known_headings(eastern) > _count_known_headings(found)):
            return eastern
    if found is not None:
        return found._replace(has_uncertain_encoding=unsure)
    raise Malformed(
        "bank.headings",
        "The file has no column with dates, or none with amounts. Download the payments from your bank again, as CSV or CAMT.053.",
    )


def _read_markup(data: bytes, unit: str | None, layout_text: str | None, now: date) -> Statement:
    """Return the bank statement in an XML or HTML file.

    The file is CAMT.053, or a table that the bank saved as an HTML page with the extension of a spreadsheet.

    unit: the currency, if the file names none.
    layout_text: identifies the reading that the user chose, if any.
    now: no payment can be later.
    """
    from node.accounting.importers.camt import read_camt
    from node.spreadsheets.html_tables import read_html_rows

    if not any(sign in data[:_HEADER_BYTES].lower() for sign in _HTML_STARTS):
        return read_camt(data)
    lines, unsure = decode_lines(data)
    rows = read_html_rows(lines)
    found = None if rows is None else read_tables([rows], unit, layout_text, now)
    if found is None:
        raise Malformed(
            "bank.camt",
            "The file is a web page without payments. Download them from your bank again, as CSV or CAMT.053.",
        )
    return found._replace(has_uncertain_encoding=unsure)


def _count_known_headings(statement: Statement) -> int:
    """Return how many column headings of a bank statement are among the known ones in `COLUMN_HEADINGS`."""
    return sum(any(one in called for called in COLUMN_HEADINGS.values()) for one in statement.layout_key.split("|"))


def mark_payments(payments: Iterable[Payment]) -> Iterator[tuple[Payment, bytes]]:
    """Yield each payment with a hash that identifies it.

    The same payment has the same hash in every file. Two equal payments in one file have different ones.
    """
    seen = Counter[Payment]()
    for one in payments:
        alike = one._replace(who=_remove_marks(one.who), text=_remove_marks(one.text))
        seen[alike] += 1
        yield one, sha256(encode(["folkmoot bank line", *alike, seen[alike]])).digest()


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
    large = Malformed("file.size", "This ZIP file is too large. Download fewer months at once.")
    try:
        with ZipFile(BytesIO(data)) as given:
            names = [one for one in given.infolist() if not one.is_dir() and not one.filename.startswith("__MACOSX/")]
            if any(one.filename in _SPREADSHEET_PARTS for one in names):
                return None
            if len(names) > _MAX_ZIP_FILES:
                raise large
            return [*read_parts(given, sorted(names, key=lambda one: one.filename), _MAX_ZIP_BYTES, large)]
    except ZIP_ERRORS:
        return None


def join_statements(some: Sequence[Statement]) -> Statement:
    """Join several statements in the order of their days. Payments that two of them contain are included once."""
    some = sorted(some, key=lambda one: min((payment.day for payment in one.payments), default=""))
    payments, batches, seen = list[Payment](), list[Batch](), defaultdict[frozenset[str], set[bytes]](set)
    for one in some:
        known = seen[
            frozenset(balance.account for balance in one.stated_balances)
        ]  # two accounts can have the same fee
        places, marked = dict[int, int](), list(mark_payments(one.payments))
        for place, (payment, mark) in enumerate(marked):
            if mark not in known:
                places[place] = len(payments)
                payments.append(payment)
        known.update(mark for _, mark in marked)
        batches += [
            Batch(each.amount, range(places[each.parts.start], places[each.parts.start] + len(each.parts)))
            for each in one.batches
            if places.keys() >= set(each.parts)
        ]
    stated = [balance for one in some for balance in one.stated_balances]
    balances = [] if stated else [one.balance for one in some if one.balance is not None]
    joined = Statement(
        payments,
        sum(one.pending for one in some),
        any(one.has_uncertain_encoding for one in some),
        balance=max(balances, key=lambda one: one.day, default=None),
        missing=sum(one.missing for one in some),
        batches=batches,
    )
    return add_closing_balance(joined, stated) if stated else joined
