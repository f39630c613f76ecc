import pytest

from folkmoot.formats.file_formats.accounts.contributions import read_contributions
from folkmoot_protocol.errors import Malformed


@pytest.mark.parametrize(
    "text",
    [
        "flat 01,50\nflat 02,62.50\n",
        "Wohnung;Name;Betrag (EUR)\nflat 01;Ada;50,00\nflat 02;Ben;62,50\n\nSumme;;112,50\n",
        "Our homes\nflat\tamount\nflat 01\t50 €\nflat 02\t62,50 €\nflat 03\t\n",
        "Nr;Wohnung;Monat;Jahr\n1;flat 01;50,00;600,00\n2;flat 02;62,50;750,00\nSumme;;112,50;1350\n",
        "Home,Contribution,Phone,Paid so far\nflat 01,50,0171234567,300\nflat 02,62.50,0172345678,0\n",
    ],
)
def test_contribution_of_each_household_is_read(text: str) -> None:
    assert read_contributions(text.encode(), "EUR") == ("EUR", {"flat 01": 5000, "flat 02": 6250})


@pytest.mark.parametrize(
    ("text", "unit", "rule"),
    [
        ("flat 01,50\n", None, "unit"),
        ("flat 01\nflat 02\n", "EUR", "amounts"),
        ("flat 01,50\nflat 01,50\n", "EUR", "twice"),
        ("flat 01,50,600\nflat 02,62.50,750\n", "EUR", "columns"),
        ("flat 01,50\nflat 02,-5\n", "EUR", "amount"),
        ("flat 01,50\nflat 02,5 or so\n", "EUR", "amount"),
    ],
)
def test_unclear_files_are_refused_with_the_reason(text: str, unit: str | None, rule: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_contributions(text.encode(), unit)
    assert fault.value.rule == f"homes.{rule}"
