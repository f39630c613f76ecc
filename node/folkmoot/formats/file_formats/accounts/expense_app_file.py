"""Import who paid what from spreadsheets and other apps, as one balance for each person.

It supports Folkmoot's own tables, the exports of Splitwise, Tricount, Cospend, ihatemoney and Settle Up, and tables
that people make themselves: who paid how much, possibly for whom; a column for each person; or how much each person is
owed or owes.
"""

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from folkmoot.formats.file_formats.accounts.balances import RunningBalances
from folkmoot.formats.file_formats.accounts.column_titles import ENGLISH_TITLES, ColumnTitles
from folkmoot.formats.file_formats.accounts.expense_lists import read_expense_list
from folkmoot.formats.file_formats.accounts.folkmoot_tables import read_folkmoot_table
from folkmoot.formats.file_formats.accounts.splitwise_and_tricount import (
    read_payer_columns,
    read_splitwise_table,
    read_tricount_table,
)
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row, parse_rows
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.text_files import split_lines
from folkmoot_protocol.errors import Malformed


class ImportedBalances(NamedTuple):
    """The balances of the people in an imported list of shared expenses.

    balances: unit -> person's name in the file -> what they gave minus what they received, in the smallest part of the
        unit, such as cents. The balances in each unit add up to 0.
    everybody: the people who share the expenses for which the file names no participants; empty if there are no such
        expenses.
    """

    balances: dict[str, dict[str, int]]
    everybody: tuple[str, ...] = ()


def read_expense_file(
    data: bytes,
    unit: str | None = None,
    others: Collection[str] = (),
    known: Collection[str] = (),
    titles: Iterable[ColumnTitles] = (ENGLISH_TITLES,),
    encoding: str = UTF8,
) -> ImportedBalances:
    """Read a file of shared expenses, such as a Splitwise export, and return each person's balance.

    Raises `Malformed`, with the line and what to do about it.

    unit: the currency to use if the file names none; `min` for hours.
    others: people who share the expenses that are for everyone, but are not named in the file.
    known: names of members, to recognize tables with a column for each.
    titles: the column titles of Folkmoot's own exports, in each language in which they may have been written.
    """
    for rows in _list_tables(data, encoding):
        balances = RunningBalances(unit, others, known)
        if read_folkmoot_table(rows, balances, titles):
            return ImportedBalances(*balances.finish())
        if any(
            reader(rows, balances)
            for reader in (read_splitwise_table, read_tricount_table, read_expense_list, read_payer_columns)
        ):
            return ImportedBalances(*balances.finish())
    raise Malformed(
        "brought.headings",
        "There is no column for who paid, or none for how much. Add the headings 'who' and 'how much', and 'for whom' if it was not for everyone.",
    )


def _list_tables(data: bytes, encoding: str) -> Iterable[Sequence[Row]]:
    if not data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        return [parse_rows(split_lines(data, encoding), lists=False)]
    from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets

    return [rows for _, rows in read_sheets(data)]
