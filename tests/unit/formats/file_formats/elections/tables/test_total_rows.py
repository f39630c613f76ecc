"""Rows of totals are known by their cells, whatever word they begin with."""

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table

GRADES = "Name,Ann,Bo\na,5,3\nb,4,5\nc,5,2\nd,1,4\n"
TICKS = "Name,Ann,Bo\na,x,\nb,x,x\nc,,x\nd,x,\n"


@given(st.lists(st.tuples(*[st.integers(1, 10)] * 3), min_size=3, max_size=9), st.booleans())
def test_sums_and_means_change_no_ballot(grades: list[tuple[int, ...]], has_sums: bool) -> None:
    sums = [sum(column) for column in zip(*grades, strict=True)]
    assume(max(sums) > 10)
    figures = map(str, sums) if has_sums else (f"{total / len(grades):.2f}" for total in sums)
    rows = [f"Voter {chr(65 + number)},{ann},{bo},{cy}" for number, (ann, bo, cy) in enumerate(grades)]
    text = "\n".join(["Name,[Ann],[Bo],[Cy]", *rows, f"Yhteensä,{','.join(figures)}"])
    ballots = describe_ballots(read_text_table(text, ballots="grades"))
    assert ballots == [f"Ann {ann}, Bo {bo}, Cy {cy}" for ann, bo, cy in grades]


@for_each_row(
    ("votes", "totals"),
    [
        (TICKS, "Aantal,3:0:1,2:0:2"),
        (TICKS, "Всего,3,2\nДоля,75%,50%"),
        (GRADES, ",15,14\nMedian,4.5,3.5\nWinner,Ann,\nCounted by Eli"),
        ("Name,Ann,Bo\na,1,2\nb,2,1\n", "Kokku,3,3"),
        ("Name,Ann,Bo\na,1,0\nb,1,1\n", "Kokku,2,1"),
        ("Name,Who?\na,Ann\nb,Bo\nc,Ann\n", "Kokku,3"),
        ("Name,Votes,Ann,Bo\na,3,x,\nb,4,,x\nc,1,x,x\n", "Kokku,8,4,5"),
    ],
)
def test_totals_are_skipped_with_a_note(votes: str, totals: str) -> None:
    file = read_text_table(votes + totals)
    assert file.elections == read_text_table(votes).elections
    assert sum("is below the votes" in note for note in file.notes) == len(totals.splitlines())


@for_each_row(
    "text",
    [
        f"{TICKS}Sum,x,x",
        f"{GRADES}Media,4.5,3",
        "Name,Ann,Bo\na,1,0\nb,0,1\nc,0,0\nd,1,1",
        "ID,Who?\n0,Ann\n1,Bo\n2,Ann\n3,Ann\n4,Bo\n5,Ann\n6,Cy",
    ],
)
def test_the_last_voter_counts_whatever_her_name(text: str) -> None:
    assert len(describe_ballots(read_text_table(text))) == text.count("\n")


def test_a_wrong_total_is_not_counted_as_grades_unless_the_user_says_so() -> None:
    with pytest.raises(Malformed, match=r"Line 6: .* add --ballots grades"):
        read_text_table(f"{GRADES}Total,15,13")
    assert describe_ballots(read_text_table(f"{GRADES}e,15,13", ballots="grades"))[-1] == "Ann 15, Bo 13"


def test_a_vote_that_weighs_as_much_as_all_others_is_not_dropped() -> None:
    with pytest.raises(Malformed, match="'Cy' may be a vote, or begin a row of totals"):
        read_text_table("First,Second,Votes\nAnn,Bo,3\nBo,Ann,4\nCy,,7")
    assert describe_ballots(read_text_table("First,Second,Votes\nCy,,7\nAnn,Bo,3\nBo,Ann,4"))[0] == "7x Cy"
