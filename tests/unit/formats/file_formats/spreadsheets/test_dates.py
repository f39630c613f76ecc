from datetime import date

import pytest

from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row


@for_each_row(
    "cell",
    [
        "2026-05-03",
        "2026-05-03T10:00:00",
        "20260503",
        "2026/5/3",
        "03.05.2026",
        "3.5.26",
        "03-05-2026",
        "03.05.2026 14:03",
        "3 May 2026",
        "03-May-26",
        "3. Mai 2026",
        "3 mai 2026",
        "3 de mayo de 2026",
        "3 Mayıs 2026",
        "٠٣.٠٥.٢٠٢٦",
        "03.05.2026.",
        "3. 5. 2026",
        "May 3, 2026",
        "03MAY2026",
        "03/may/2026",
        "2026-May-03",
        "03 maja 2026",
        "3 мая 2026 г.",
        "2026年5月3日",
        "03.05.2569 10:20",
        "3.5.69",
        "115/05/03",
    ],
)
def test_common_date_formats_are_parsed(cell: str) -> None:
    assert DateReader([]).read(cell, 1) == date(2026, 5, 3)


def test_the_other_cells_tell_whether_the_month_comes_first() -> None:
    assert DateReader(["14/03/2026", "03/04/2026"]).read("03/04/2026", 1) == date(2026, 4, 3)
    assert DateReader(["03/14/2026", "03/04/2026"]).read("03/04/2026", 1) == date(2026, 3, 4)
    assert DateReader([]).read("04/04/2026", 1) == date(2026, 4, 4)


@pytest.mark.parametrize("others", [[], ["14/03/2026", "03/14/2026"]])
def test_ambiguous_date_is_refused(others: list[str]) -> None:
    with pytest.raises(Malformed, match="Line 7: '03/04/2026' can be read as two different days"):
        DateReader(others).read("03/04/2026", 7)


@pytest.mark.parametrize(
    "cell", ["", "Saldo", "31.02.2026", "3 Nowhere 2026", "3 listopada 2026", "12,50", "00.00.0000"]
)
def test_invalid_dates_are_not_read(cell: str) -> None:
    assert DateReader([]).read(cell, 1) is None
