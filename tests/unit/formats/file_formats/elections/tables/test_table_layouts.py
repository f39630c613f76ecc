"""Tests of tables of ballots that people drew in an email, or that name the question only once,
above its candidates.
"""

import pytest

from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table

VOTES = ["Ann > Bo > Cy", "Bo > Ann > Cy", "Cy > Ann"]
MARKDOWN = """\
Dear all, here is how we voted:

| Name | Ann | Bo | Cy |
|:-----|----:|---:|---:|
| Dora | 1   | 2  | 3  |
| Eli  | 2   | 1  | 3  |
|      | 2   |    | 1  |

Best, Dora
"""
PSQL = """\
 name | Ann | Bo | Cy
------+-----+----+----
 Dora |   1 |  2 |  3
 Eli  |   2 |  1 |  3
      |   2 |    |  1
(3 rows)
"""
BOXED = """\
┌──────┬─────┬────┬────┐
│ Name │ Ann │ Bo │ Cy │
├──────┼─────┼────┼────┤
│ Dora │ 1   │ 2  │ 3  │
│ Eli  │ 2   │ 1  │ 3  │
│      │ 2   │    │ 1  │
└──────┴─────┴────┴────┘
"""


@pytest.mark.parametrize("text", [MARKDOWN, PSQL, BOXED], ids=["markdown", "psql", "boxed"])
def test_drawn_tables_are_read(text: str) -> None:
    assert describe_ballots(read_text_table(text)) == VOTES


ASKED = "Respondent ID,Start Date,End Date,{},Anything else?\n,,,{},Open-Ended Response\n"


def test_question_above_its_first_candidate_covers_all() -> None:
    head = ASKED.format("Who?,,", "Ann,Bo,Cy")
    assert describe_ballots(read_text_table(head + "1,a,b,1,2,3,no\n2,a,b,2,1,3,\n3,a,b,2,,1,thanks\n")) == VOTES


def test_candidates_name_in_her_own_column_counts_as_a_tick() -> None:
    head = ASKED.format("Who?,,", "Ann,Bo,Cy")
    votes = read_text_table(head + "1,a,b,Ann,Bo,,no\n2,a,b,,Bo,,\n3,a,b,,,Cy,\n").elections[0]
    assert [sorted(ticked) for _, ticked in votes.ballots] == [[0, 1], [1], [2]]


def test_a_question_with_one_column_has_no_candidate_called_response() -> None:
    assert describe_ballots(
        read_text_table(ASKED.format("Who?", "Response") + "1,a,b,Ann,no\n2,a,b,Bo,\n3,a,b,Ann,\n4,a,b,Ann,\n")
    )[:2] == ["Ann", "Bo"]


def test_row_without_a_voters_name_is_not_a_heading() -> None:
    votes = "Voter,First choice,Second choice,\n,Ann,Bo,Cy\nEli,Bo,Ann,Cy\nDora,Cy,Ann,\n"
    assert len(describe_ballots(read_text_table(votes))) == 3


@pytest.mark.parametrize(
    ("text", "rule", "said"),
    [
        (",Dora,Eli,Finn,Gus\nAnn,1,2,1,3\nBo,2,1,3,1\nCy,3,3,2,2\n", "table.turned", "paste it transposed"),
        ("Name,Ann,Bo\nDora,+1,-1\nEli,-1,+1\nFinn,-1,+1\n", "table.below", "Write yes and no"),
        ("Name,Ann,Bo\nDora,2,−1\nEli,-2,1\n", "table.below", "so that the lowest is 0"),
        (
            "01.03.26, 18:02 - Dora: Ann\n01.03.26, 18:03 - Eli: Bo\n01.03.26, 18:04 - Finn: Ann\n",
            "table.alike",
            "the same",
        ),
    ],
    ids=["voters in columns", "for and against", "grades below 0", "a chat"],
)
def test_a_table_that_could_be_misread_is_refused(text: str, rule: str, said: str) -> None:
    with pytest.raises(Malformed, match=said) as refused:
        read_text_table(text)
    assert refused.value.rule == rule


def test_grades_that_happen_to_be_places_in_each_column_are_counted_on_demand() -> None:
    votes = "Name,Dora,Eli,Finn,Gus\nAnn,1,2,1,3\nBo,2,1,3,1\nCy,3,3,2,2\n"
    assert read_text_table(votes, ballots="grades").elections[0].candidates == ("Dora", "Eli", "Finn", "Gus")


def test_house_number_is_not_a_candidate_in_a_table_with_totals() -> None:
    votes = "Name,House no.,Ann,Bo\nDora,12,5,3\nEli,14,4,5\nFinn,16,5,2\nTotal,,14,10\n"
    file = read_text_table(votes)
    assert file.elections[0].candidates == ("Ann", "Bo")
    assert file.notes[-1] == "Line 5, 'Total', is below the votes, so it was not counted."


def test_full_stops_and_full_width_letters_do_not_change_a_name() -> None:
    assert describe_ballots(read_text_table("1st,2nd\nAnn,Bo\nAnn.,Bo\nＡｎｎ,Bo\nBo,Ann\n")) == [
        *["Ann > Bo"] * 3,
        "Bo > Ann",
    ]


@for_each_row("filler", ["/", "?", "0", "xxx", "ditto", "not marked", "rest egal", "\u200b"])
def test_fillers_of_empty_places_are_not_candidates(filler: str) -> None:
    votes = (
        f"Voter,1st,2nd,3rd\nDora,Ann,Cy,{filler}\nEli,Bo,{filler},{filler}\nFinn,Ann,Bo,{filler}\nGus,Cy,{filler},\n"
    )
    file = read_text_table(votes)
    assert describe_ballots(file) == ["Ann > Cy", "Bo", "Ann > Bo", "Cy"]
    assert file.elections[0].candidates == ("Ann", "Bo", "Cy")


def test_a_candidate_named_twice_keeps_the_higher_place() -> None:
    assert describe_ballots(read_text_table("1st,2nd,3rd\nAnn,Bo,Bo\nCy,Bo,Ann\nAnn,Cy,\n"))[0] == "Ann > Bo"


def test_share_column_beside_tick_columns_is_not_a_candidate() -> None:
    votes = read_text_table("Flat,Shares,Roof,Boiler\n1,30.5,yes,no\n2,20,no,yes\n3,49.5,no,yes\n")
    assert votes.elections[0].candidates == ("Roof", "Boiler")
