"""Tests: a table of results is refused, and a table of ballots that resembles one is counted."""

import pytest

from folkmoot.formats.file_formats.elections.tables.election import read_table
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row


def read_first_note(lines: str, **options: str) -> str:
    return read_table(parse_rows(lines.split("|")), **options).notes[0]


@for_each_row(
    "lines",
    [
        "Topic,Item,People|When do we meet?,Monday,9|When do we meet?,Friday,4",
        'Abstimmung,Tag,Stimmen,Anteil|Treffen,Montag,3,"37,5 %"|Treffen,Freitag,5,"62,5 %"',
        "Survey,Day,People|Meeting,Monday,9|Meeting,Friday,4",
        "Answer,Subject,Count|Monday,Meeting,9|Friday,Meeting,4",
        "Office,Name,Votes|Chair,Uma,9|Chair,Vic,4|Auditor,Wen,13",
        "Title,Text,Voters,Part|Meeting,Monday,9,0.69|Meeting,Friday,4,0.31",
        "Otázka,Odpověď,Hlasy,Podíl|Schůze,pondělí,9,69 %|Schůze,pátek,4,31 %",
        'Wann?|Montag,3,"37,5 %"|Freitag,5,"62,5 %"|Wo?|Hof,5,"62,5 %"|Saal,3,"37,5 %"',
    ],
)
def test_a_result_is_refused(lines: str) -> None:
    for options in ({}, {"ballots": "approvals"}):
        with pytest.raises(Malformed) as caught:
            read_first_note(lines, **options)
        assert caught.value.rule in ("table.results", "table.columns")


@for_each_row(
    "lines, column",
    [
        ["Name,Day,Weight,%|Uma,Monday,3,50%|Vic,Monday,2,33%|Wen,Friday,1,17%", "Day"],
        ["Ranking,Votes,%|A>B>C,9,69%|B>A>C,4,31%", "Ranking"],
        ["Which day?,Name,Votes|Monday,Uma,1|Monday,Vic,2|Friday,Wen,1", "Which day?"],
        ["Day,Name,Votes|Monday,Uma,1|Friday,Wen,1|Monday,Vic,2", "Day"],
        ["ID,Name,Election|1,Uma,Xia|2,Vic,Xia|3,Wen,Yan", "Election"],
    ],
)
def test_ballots_with_weights_are_counted(lines: str, column: str) -> None:
    assert f"from column '{column}'" in read_first_note(lines)


def test_ballots_that_are_sorted_like_a_result_are_counted_once_their_column_is_named() -> None:
    lines = "Day,Name,Votes|Monday,Uma,1|Monday,Vic,2|Friday,Wen,1"
    with pytest.raises(Malformed, match="--question"):
        read_first_note(lines)
    assert "from column 'Day'" in read_first_note(lines, question="Day")
