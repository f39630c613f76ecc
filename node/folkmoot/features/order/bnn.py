"""Read price lists in the BNN format of organic wholesalers in Germany and Austria.

Their columns have fixed positions and no headings.
"""

from collections.abc import Sequence
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row

_COLUMNS: Final = {"Artikelnummer": 0, "Artikel": 6, "Stück pro Gebinde": 22, "Inhalt": 23, "Einzelpreis netto": 37}
_STATE_COLUMN: Final = 1
_TAX_COLUMN: Final = 33
_UNAVAILABLE: Final = ("X", "V")
"""Codes of articles that are not available, permanently or at the moment."""
_TAX_RATES: Final = {"1": "7", "2": "19"}


def add_bnn_headings(rows: Sequence[Row]) -> Sequence[Row]:
    """Convert a wholesaler's price list in the BNN format, which has no headings, to a table with column headings.

    Only the columns that an order needs are kept. A table in any other format is returned unchanged.
    """
    if not rows or rows[0][1][0].upper() != "BNN":
        return rows
    table = [(rows[0][0], [*_COLUMNS, "MwSt", "Status"])]
    for line, row in rows[1:]:
        if len(row) > max(_COLUMNS.values()) and row[0]:
            state = "nein" if row[_STATE_COLUMN].upper() in _UNAVAILABLE else ""
            table.append(
                (line, [*(row[index] for index in _COLUMNS.values()), _TAX_RATES.get(row[_TAX_COLUMN], ""), state])
            )
    return table
