"""Read the columns of an expense list that say who took part: for each person an amount, a share or a cross."""

from collections.abc import Collection, Sequence
from fractions import Fraction
from itertools import takewhile
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot_protocol.errors import Malformed

_YES_WORDS: Final = parse_phrases("x | yes | y | ja | j | oui | o | sí | si | s | evet | e | نعم") | {
    "✓",
    "✔",
    "☑",
    "✗",
    "✘",
}
_NO_WORDS: Final = parse_phrases("no | n | nein | non | hayır | h | لا") | {"", "-", "–", "☐"}


def read_share_columns(
    header: Sequence[str],
    rows: Sequence[Row],
    taken: Collection[int],
    names: Collection[str],
    costs: Sequence[Fraction | None] = (),
) -> dict[int, dict[str, Fraction]]:
    """Return each person's relative share of each expense, from a table with a column for each person.

    The result maps line number -> person -> share. Amounts that are owed are below 0. It is empty if no columns are
    named after people.

    taken: the columns that are known to contain something else.
    names: the names of payers and members. Columns next to theirs can belong to people with unknown names.
    costs: the price of each row, if known.
    """
    known = {normalize_words(name) for name in names if normalize_words(name)}
    named_columns = [
        column
        for column, cell in enumerate(header)
        if column not in taken and any(f" {normalize_words(cell)}".endswith(f" {name}") for name in known)
    ]
    values = {
        column: shares
        for column in range(len(header))
        if column not in taken and header[column] and (shares := _read_shares(rows, column)) is not None
    }
    if not named_columns or not all(column in values for column in named_columns):
        return {}
    first = named_columns[0]
    last = named_columns[-1]
    while first - 1 in values:
        first -= 1
    while last + 1 in values:
        last += 1
    columns = [column for column in range(first, last + 1) if column in values]
    sums = [sum((values[column][index] for column in columns), Fraction()) for index in range(len(rows))]
    adds_up = not any(sums) or sums == list(costs)
    if len(named_columns) < 2 and (len(columns) < 2 or not adds_up):  # One name alone can head any column.
        return {}
    prefix_length = _count_shared_words([header[column] for column in named_columns])
    people = {column: " ".join(header[column].split()[prefix_length:]) for column in columns}
    return {
        line: {people[column]: part for column in columns if (part := values[column][index])}
        for index, (line, _) in enumerate(rows)
    }


def _count_shared_words(cells: Sequence[str]) -> int:
    """Return how many leading words the column headings in `cells` share: 2 for `Share of Ana` and `Share of Ben`."""
    words = zip(*(cell.split()[:-1] for cell in cells), strict=False)
    return sum(1 for _ in takewhile(lambda group: len(set(group)) == 1, words))


def _read_shares(rows: Sequence[Row], column: int) -> list[Fraction] | None:
    """Return one person's share of each expense, from the column with the index `column`.

    A word for yes counts as 1, and a word for no as 0. Return None if a cell is neither such a word nor a number, or if
    all shares are 0.
    """
    cells = [row[column] if column < len(row) else "" for _, row in rows]
    reader = AmountReader(cells)
    shares = []
    for cell in cells:
        words = normalize_words(cell) or cell
        if words in _YES_WORDS:
            shares.append(Fraction(1))
            continue
        if words in _NO_WORDS:
            shares.append(Fraction())
            continue
        try:
            part = reader.read(cell, 0)
        except Malformed:
            return None
        if part is None:
            return None
        shares.append(part)
    return shares if any(shares) else None
