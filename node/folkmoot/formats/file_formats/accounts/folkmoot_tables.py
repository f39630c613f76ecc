"""Import debts between members from a table that Folkmoot itself exported, for example from an earlier council."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from fractions import Fraction

from folkmoot.formats.file_formats.accounts.balances import RunningBalances
from folkmoot.formats.file_formats.accounts.column_titles import ColumnTitles
from folkmoot.formats.file_formats.accounts.columns import Table, find_table
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.council.units import MINUTES


def read_folkmoot_table(rows: Sequence[Row], balances: RunningBalances, titles: Iterable[ColumnTitles]) -> bool:
    """Import a table of accounting entries that Folkmoot exported. Return False if `rows` is not such a table.

    Only entries between members are used: the common fund and households are not debts between people.

    balances: the balances to which the entries are added.
    titles: the column headings of an export, in each of Folkmoot's languages.
    """
    amount_kind = "minutes" if balances.unit == MINUTES else "amount"
    for language_titles in titles:
        headings = {
            kind: {normalize_words(getattr(language_titles, kind))}
            for kind in ("account", "sort", "entry", "money", amount_kind)
        }
        table = find_table(rows, headings, lambda kinds: {"account", "sort", "entry", amount_kind} <= set(kinds))
        if table is not None:
            _add_entries(table, balances, amount_kind, normalize_words(language_titles.member))
            return True
    return False


def _add_entries(table: Table, balances: RunningBalances, column: str, member_title: str) -> None:
    entries = defaultdict[str, list[Row]](list)
    for line, row in table.below:
        entries[table.cell(row, "entry")].append((line, row))
    reader = AmountReader(table.cell(row, column) for _, row in table.below)
    for rows in entries.values():
        if any(normalize_words(table.cell(row, "sort")) != member_title for _, row in rows):
            continue
        for line, row in rows:
            cell = table.cell(row, column)
            amount = reader.read(cell, line)
            if amount is None:
                raise_file_error(line, "brought.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)
            unit = balances.get_unit(line, table.cell(row, "money"))
            value = Fraction(amount, 60) if unit == MINUTES else amount
            balances.add_amount(balances.resolve_name(table.cell(row, "account")), unit, value)
