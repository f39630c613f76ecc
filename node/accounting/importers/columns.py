"""Identify the columns of an imported table by their headings, such as the column with the amounts."""

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Final, NamedTuple

from node.accounting.importers.balances import find_currency
from node.spreadsheets.text_tables import Row
from node.spreadsheets.word_matching import normalize_words

_AMOUNT_COLUMNS: Final = frozenset({"amount", "in", "out", "hours", "balance", "owes", "gets"})
_CURRENCY_PREPOSITIONS: Final = ("in", "en", "em")
"""Words before a currency, as in `Betrag in EUR` and `montant en EUR`."""


class Table(NamedTuple):
    """An imported table whose columns have been identified by their headings.

    columns: kind of content, such as `amount` -> index of its column.
    header: the row with the headings.
    above, below: the rows before and after the header row.
    """

    columns: Mapping[str, int]
    header: Sequence[str]
    above: Sequence[Row]
    below: Sequence[Row]

    def cell(self, row: Sequence[str], sort: str) -> str:
        """Return a row's cell in the column for `sort`, such as `amount`, or an empty string if there is none."""
        place = self.columns.get(sort)
        return row[place] if place is not None and place < len(row) else ""


def find_table(
    rows: Sequence[Row], called: Mapping[str, Collection[str]], enough: Callable[[Collection[str]], bool]
) -> Table | None:
    """Find the header row among `rows`, and return a `Table` with the columns identified. None if there is none.

    called: kind of content, such as `amount` -> its possible headings.
    enough: takes the kinds of content whose headings a row has, and returns whether they make it the header row.
    """
    for place, (_, header) in enumerate(rows):
        columns = _find_columns(header, called)
        if enough(columns.keys()):
            return Table(columns, header, rows[:place], rows[place + 1 :])
    return None


def _find_columns(header: Sequence[str], called: Mapping[str, Collection[str]]) -> dict[str, int]:
    """Map each kind of content to the index of its column, the first one if there are several.

    called: kind of content -> its possible headings.
    """
    found, bare = dict[str, int](), list[int]()
    for column, cell in enumerate(header):
        words, unit = normalize_words(cell), find_currency(cell)
        rest = " ".join(
            word for word in words.split() if unit and word not in (unit.casefold(), *_CURRENCY_PREPOSITIONS)
        )
        sort = next((sort for sort in called if sort not in found and {words, rest} & set(called[sort])), None)
        if sort is not None:
            found[sort] = column
        elif unit is not None and not rest:
            bare.append(column)
    if bare and not found.keys() & _AMOUNT_COLUMNS:
        found["amount"] = bare[0]  # a heading such as `EUR` or `€`
    return found
