"""Import debts between members from a table that Folkmoot itself exported, for example from an earlier council."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from fractions import Fraction

from node.accounting.column_titles import ColumnTitles
from node.accounting.importers.balances import RunningBalances
from node.accounting.importers.columns import Table, find_table
from node.spreadsheets.amounts import AmountReader
from node.spreadsheets.text_files import raise_file_error, shorten_text
from node.spreadsheets.text_tables import Row
from node.spreadsheets.word_matching import normalize_words
from protocol.council.accounting.units import MINUTES


def read_folkmoot_table(rows: Sequence[Row], standing: RunningBalances, titles: Iterable[ColumnTitles]) -> bool:
    """Import a table of accounting entries that Folkmoot exported. Return False if `rows` is not such a table.

    Only entries between members are used: the common fund and households are not debts between people.

    standing: the balances to which the entries are added.
    titles: the column headings of an export, in each of Folkmoot's languages.
    """
    amount = "minutes" if standing.unit == MINUTES else "amount"
    for words in titles:
        named = {
            sort: {normalize_words(getattr(words, sort))} for sort in ("account", "sort", "entry", "money", amount)
        }
        table = find_table(rows, named, lambda found: {"account", "sort", "entry", amount} <= set(found))
        if table is not None:
            _add_entries(table, standing, amount, normalize_words(words.member))
            return True
    return False


def _add_entries(table: Table, standing: RunningBalances, column: str, member: str) -> None:
    entries = defaultdict[str, list[Row]](list)
    for line, row in table.below:
        entries[table.cell(row, "entry")].append((line, row))
    figures = AmountReader(table.cell(row, column) for _, row in table.below)
    for some in entries.values():
        if any(normalize_words(table.cell(row, "sort")) != member for _, row in some):
            continue
        for line, row in some:
            cell = table.cell(row, column)
            amount = figures.read(cell, line)
            if amount is None:
                raise_file_error(line, "brought.amount", f"'{shorten_text(cell)}' is not an amount. Correct it.", cell)
            unit = standing.get_unit(line, table.cell(row, "money"))
            whole = Fraction(amount, 60) if unit == MINUTES else amount
            standing.add_amount(standing.resolve_name(table.cell(row, "account")), unit, whole)
