"""Identify the columns of an imported table by their headings, such as the column with the amounts."""

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Final, NamedTuple

from folkmoot.formats.file_formats.accounts.balances import find_currency
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words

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

    def cell(self, row: Sequence[str], kind: str) -> str:
        """Return a row's cell in the column for `kind`, such as `amount`, or an empty string if there is none."""
        index = self.columns.get(kind)
        return row[index] if index is not None and index < len(row) else ""


def find_table(
    rows: Sequence[Row], headings: Mapping[str, Collection[str]], is_header: Callable[[Collection[str]], bool]
) -> Table | None:
    """Find the header row among `rows`, and return a `Table` with the columns identified. None if there is none.

    headings: kind of content, such as `amount` -> its possible headings.
    is_header: takes the kinds of content whose headings a row has, and returns whether they make it the header row.
    """
    for index, (_, header) in enumerate(rows):
        columns = _find_columns(header, headings)
        if is_header(columns.keys()):
            return Table(columns, header, rows[:index], rows[index + 1 :])
    return None


def _find_columns(header: Sequence[str], headings: Mapping[str, Collection[str]]) -> dict[str, int]:
    """Map each kind of content to the index of its column, the first one if there are several.

    headings: kind of content -> its possible headings.
    """
    columns = dict[str, int]()
    currency_columns = list[int]()
    for column, cell in enumerate(header):
        words = normalize_words(cell)
        unit = find_currency(cell)
        rest = " ".join(
            word for word in words.split() if unit and word not in (unit.casefold(), *_CURRENCY_PREPOSITIONS)
        )
        kind = next((kind for kind in headings if kind not in columns and {words, rest} & set(headings[kind])), None)
        if kind is not None:
            columns[kind] = column
        elif unit is not None and not rest:
            currency_columns.append(column)
    if currency_columns and not columns.keys() & _AMOUNT_COLUMNS:
        columns["amount"] = currency_columns[0]  # The heading is only a currency, such as `EUR` or `€`.
    return columns
