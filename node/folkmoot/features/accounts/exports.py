"""Export the accounting entries that make up a council's balances, for spreadsheets and accounting programs."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from pathlib import PurePath
from typing import TYPE_CHECKING, Final

from folkmoot.errors import Refused
from folkmoot.features.accounts.entry_lines import NamedEntry
from folkmoot.formats.file_formats.accounts.column_titles import ENGLISH_TITLES, ColumnTitles
from folkmoot.formats.i18n.currencies import to_decimal
from folkmoot_protocol.council.units import MINUTES

if TYPE_CHECKING:
    from folkmoot.formats.file_formats.spreadsheets.writing import Cell


def _export_xlsx(items: Sequence[NamedEntry], titles: ColumnTitles) -> bytes:
    from folkmoot.formats.file_formats.spreadsheets.writing import write_xlsx

    return write_xlsx(list_table_rows(items, titles))


def _export_csv(items: Sequence[NamedEntry], titles: ColumnTitles) -> bytes:
    from folkmoot.formats.file_formats.spreadsheets.writing import write_csv

    return write_csv(list_table_rows(items, titles), titles.point)


def _export_hledger(items: Sequence[NamedEntry], _: ColumnTitles) -> bytes:
    from folkmoot.features.accounts.plaintext_accounting import format_hledger

    return format_hledger(items).encode()


def _export_beancount(items: Sequence[NamedEntry], _: ColumnTitles) -> bytes:
    from folkmoot.features.accounts.plaintext_accounting import format_beancount

    return format_beancount(items).encode()


FORMATS: Final[Mapping[str, Callable[[Sequence[NamedEntry], ColumnTitles], bytes]]] = {
    ".xlsx": _export_xlsx,
    ".csv": _export_csv,
    ".journal": _export_hledger,
    ".beancount": _export_beancount,
}
"""File extension -> function that writes the format."""


def get_export_format(file: str) -> str:
    """Return a file name's extension, which selects the export format: `.xlsx`, `.csv`, `.journal` or `.beancount`.

    Raises `Refused` for any other extension.
    """
    suffix = PurePath(file).suffix.casefold()
    if suffix not in FORMATS:
        raise Refused(
            "book-form",
            "The name of the file has to end in .xlsx for a spreadsheet, .csv for a plain table, .journal for hledger or .beancount for Beancount.",
        )
    return suffix


def export_entries(suffix: str, items: Sequence[NamedEntry], titles: ColumnTitles = ENGLISH_TITLES) -> bytes:
    """Return the contents of a spreadsheet or bookkeeping file with these accounting entries, sorted by day.

    suffix: the format: `.xlsx`, `.csv`, `.journal` (hledger) or `.beancount`.
    titles: the column titles of spreadsheets.
    """
    return FORMATS[suffix](sorted(items, key=lambda item: (item.day, item.id)), titles)


def list_table_rows(items: Sequence[NamedEntry], titles: ColumnTitles = ENGLISH_TITLES) -> "Iterator[list[Cell]]":
    """Yield the headings, then one row for each account of each entry, so that a spreadsheet can add up any account.

    An amount is above 0 if the account gave, and below 0 if it received. Hours are given in minutes, which are exact,
    and in hours. The last column marks entries that no one confirmed, if there are any.
    """
    is_hours = all(item.unit == MINUTES for item in items)
    units = (titles.minutes, titles.hours) if is_hours else (titles.amount, titles.money)
    marks = [titles.unconfirmed] if any(item.unconfirmed for item in items) else []
    yield [
        titles.day,
        titles.what,
        titles.heading,
        titles.account,
        titles.sort,
        *units,
        titles.author,
        titles.entry,
        *marks,
    ]
    for item in items:
        for account, amount in item.lines:
            cells: list[Cell] = [amount, _to_hours(amount)] if is_hours else [to_decimal(amount, item.unit), item.unit]
            kind = getattr(titles, account.sort)
            yield [
                date.fromisoformat(item.day),
                item.what,
                item.heading,
                account.name or kind,
                kind,
                *cells,
                item.author,
                item.id,
                *(mark if item.unconfirmed else "" for mark in marks),
            ]


def _to_hours(minutes: int) -> Decimal:
    """Convert minutes to hours with two decimals: `1.5` for 90 minutes, `0.33` for 20."""
    return (Decimal(minutes) / 60).quantize(Decimal("0.01"))
