"""Tests of tables of ballots with a row for each voter and candidate."""

import pytest

from folkmoot.features.count.counting import count_file
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot_protocol.errors import Malformed

from .table_ballots import describe_ballots, read_text_table


@pytest.mark.parametrize("headings", ["ballot_id,rank,choice", "Voter,Place,Candidate", "Wähler,Rang,Kandidat"])
def test_rows_with_places_become_rankings(headings: str) -> None:
    rows = "a,1,Ann\na,2,Bo\nb,1,Bo\nb,2,skipped\nb,3,Ann\nc,1,overvote\nc,2,Ann\n"
    assert describe_ballots(read_text_table(f"{headings}\n{rows}")) == ["Ann > Bo", "Bo > Ann", ""]


def test_rows_with_scores_become_grades() -> None:
    file = read_text_table("voter,candidate,score\na,Ann,5\na,Bo,2\nb,Bo,4\nb,Ann,1\nc,Bo,3\nc,Ann,0\n")
    counted = count_file(file, find_rule("score"))
    assert [counted.get_label(number) for number in counted.result.elected] == ["Bo"]


def test_the_same_candidate_twice_is_refused() -> None:
    with pytest.raises(Malformed, match="Line 3: a already has a line for Ann above"):
        read_text_table("voter,candidate,rank\na,Ann,1\na,Ann,2\nb,Bo,1\nb,Ann,2\n")


def test_table_with_a_different_voter_in_each_row_is_read_as_usual() -> None:
    assert describe_ballots(read_text_table("Name,Choice,Rank\na,Ann,1\nb,Ann,2\nc,Bo,3\nd,Bo,4\n"))[:3] == [
        "Ann",
        "Ann",
        "Bo",
    ]
