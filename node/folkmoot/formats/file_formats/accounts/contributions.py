"""Read a table of households and what each contributes a month."""

from collections.abc import Sequence
from typing import Final

from folkmoot.formats.file_formats.accounts.balances import find_currency
from folkmoot.formats.file_formats.accounts.bank_statement import to_smallest_unit
from folkmoot.formats.file_formats.accounts.expense_headings import TOTAL_WORDS
from folkmoot.formats.file_formats.spreadsheets.amounts import AmountReader
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row, parse_rows
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.text_files import raise_file_error, shorten_text, split_lines
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.text import compose, fold_case

_HOUSEHOLD_HEADINGS: Final = parse_phrases("""
    home | homes | flat | apartment | household | house | unit | wohnung | haushalt | einheit | zimmer | appartement | logement | foyer | lot | maison |
    casa | piso | vivienda | hogar | ev | daire | konut | name | member | mitglied | nom | membre | nombre | socio | üye | ad | البيت | الشقة | الاسم
""")
_MONTHLY_HEADINGS: Final = parse_phrases("""
    month | monthly | monat | monatlich | hausgeld | mois | mensuel | mensuelle | mes | mensual | aylık | ay | aidat | شهريا | الشهر
""")
_AMOUNT_HEADINGS: Final = parse_phrases("""
    amount | contribution | rent | fee | dues | gives | betrag | beitrag | miete | gibt | montant | charges | cotisation | loyer | importe | cuota | alquiler |
    tutar | katkı | kira | المبلغ
""")


def read_contributions(data: bytes, unit: str | None, encoding: str = UTF8) -> tuple[str, dict[str, int]]:
    """Parse a spreadsheet or CSV file of monthly contributions into `(currency, {household name: amount})`.

    Amounts are in the currency's smallest coin, such as cents. If several columns could be meant, the headings decide.
    Rows with totals are skipped. Raises `Malformed` if something is unclear.

    unit: the currency, if the table names none.
    """
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        from folkmoot.formats.file_formats.spreadsheets.workbook import read_sheets

        rows = read_sheets(data)[0][1]
    else:
        rows = parse_rows(split_lines(data, encoding), lists=False)
    unit = next((currency for _, row in rows for cell in row[1:] if (currency := find_currency(cell))), unit)
    if unit is None:
        raise Malformed("homes.unit", "The currency is missing. Add it, such as EUR.")
    name_column, amount_column = _find_columns(rows)
    reader = AmountReader(row[amount_column] for _, row in rows if amount_column < len(row))
    contributions: dict[str, int] = {}
    seen = set[str]()
    for line, row in rows:
        name = collapse_spaces(row[name_column]) if name_column < len(row) else ""
        if not name or normalize_words(name) in TOTAL_WORDS or len(row) <= amount_column or not row[amount_column]:
            continue
        amount = reader.read(row[amount_column], line)
        if amount is None or amount < 0:
            if not contributions and not any(map(str.isdecimal, row[amount_column])):
                continue
            raise_file_error(
                line,
                "homes.amount",
                f"'{shorten_text(row[amount_column])}' is not an amount that a household can contribute. Correct it.",
            )
        key = compose(fold_case(compose(name)))  # The accounts compare names in this form.
        if key in seen:
            raise_file_error(line, "homes.twice", f"{shorten_text(name)} is listed twice. Delete one of the rows.")
        seen.add(key)
        contributions[name] = to_smallest_unit(amount, unit, line)
    return unit, contributions


def _find_columns(rows: Sequence[Row]) -> tuple[int, int]:
    """Return the column of the households and that of the monthly amounts.

    Without headings, that is the first column and the only other one with numbers.
    """
    width = max(len(row) for _, row in rows)
    cells = [[row[column] if column < len(row) else "" for _, row in rows] for column in range(width)]
    headings = [next((normalize_words(cell) for cell in column_cells if cell), "") for column_cells in cells]
    if any(heading in _HOUSEHOLD_HEADINGS for heading in headings):  # A title can be above the first column.
        header_index = next(
            index
            for index, (_, row) in enumerate(rows)
            if any(normalize_words(cell) in _HOUSEHOLD_HEADINGS for cell in row)
        )
        headings = [normalize_words(column_cells[header_index]) for column_cells in cells]
    name_column = next((column for column, heading in enumerate(headings) if heading in _HOUSEHOLD_HEADINGS), 0)
    numeric = list[int]()
    for column in range(width):
        values = cells[column][1:] or cells[column]
        if column != name_column and any(char.isdecimal() for cell in values for char in cell):
            numeric.append(column)
    if not numeric:
        raise Malformed("homes.amounts", "No column has amounts. Write the contribution beside each household.")
    for known in (_MONTHLY_HEADINGS, _AMOUNT_HEADINGS):
        matching = [column for column in numeric if not known.isdisjoint(headings[column].split())]
        if matching:
            return name_column, matching[0]
    if len(numeric) > 1:
        raise Malformed(
            "homes.columns", "Several columns have numbers. Write 'a month' above the one with the contributions."
        )
    return name_column, numeric[0]
