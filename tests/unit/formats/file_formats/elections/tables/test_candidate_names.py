"""Tests of candidates' names: spelling variants are merged, and doubtful names are reported."""

import pytest

from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table


@for_each_row(
    ("one", "other"),
    [
        ("José", "Jose"),
        ("Van-Dyke", "van dyke"),
        ("أحمد", "احمد"),
        ("Işıl", "IŞIL"),
        ("Ali", "ALİ"),
        ("Lee, Ann", "Lee, Ann (5471)"),
        ("Lee, Ann F.", "Lee, Ann F. (547)"),
    ],
)
def test_spelling_variants_are_one_candidate(one: str, other: str) -> None:
    file = read_text_table(f'1st choice,2nd choice\n"{one}",Bo\n"{one}",Bo\n"{other}",Bo\nBo,\n')
    assert describe_ballots(file) == [*[f"{one} > Bo"] * 3, "Bo"]


@for_each_row(("one", "other"), [("Hoa", "Hoà"), ("Ann (101)", "Ann (102)"), ("ハン", "パン"), ("C", "C+")])
def test_names_side_by_side_on_one_ballot_are_two_candidates(one: str, other: str) -> None:
    assert describe_ballots(read_text_table(f"1st choice,2nd choice\n{one},{other}\n{other},{one}\n")) == [
        f"{one} > {other}",
        f"{other} > {one}",
    ]


def test_merged_names_and_names_used_once_are_noted() -> None:
    file = read_text_table("Who?\nJosé\nJosé\nJose\nBo\nBo\nsee my mail\n")
    assert file.notes[1:] == (
        "Counted as one name: 'Jose' with 'José'.",
        "Named once: 'see my mail'. If one of them is a remark, or a misspelled name, correct that cell.",
    )


def test_place_numbers_in_a_cell_separate_the_names() -> None:
    file = read_text_table("Member,Ranking\na,1. Ann 2. Bo 3. Cy\nb,1) Bo 2) Cy\nc,1. Bo 2. Ann Lee\n")
    assert describe_ballots(file) == ["Ann > Bo > Cy", "Bo > Cy", "Bo > Ann Lee"]


def test_blanc_is_read_as_a_blank_vote_or_a_colour_by_context() -> None:
    assert describe_ballots(read_text_table("Choix 1,Choix 2\nblanc,\nblanc,\nAnn,Bo\nnul,\n")) == [
        "",
        "",
        "Ann > Bo",
        "",
    ]
    assert describe_ballots(read_text_table("Choix 1,Choix 2\nblanc,vert\nblanc,\nvert,blanc\n")) == [
        "blanc > vert",
        "blanc",
        "vert > blanc",
    ]


@pytest.mark.parametrize("heading", ["Abstain", "Enthaltung", "Vote blanc", "Çekimser", "ممتنع"])
def test_abstention_column_is_not_a_candidate(heading: str) -> None:
    assert describe_ballots(read_text_table(f"Name,Ann,Bo,{heading}\na,x,,\nb,,,x\nc,,,x\nd,,x,\n")) == [
        "Ann",
        "",
        "",
        "Bo",
    ]


def test_yes_is_one_answer_in_all_languages() -> None:
    file = read_text_table("Vote\nyes\nno\nYES\nJa\nevet\nabstain\nno\n")
    assert describe_ballots(file) == ["yes", "no", "yes", "yes", "yes", "", "no"]


def test_two_names_can_share_a_place() -> None:
    file = read_text_table("Rank 1,Rank 2\nRoof / Garden,Sauna\nRoof,Garden\nGarden,Sauna\nSauna & Roof,\n")
    assert describe_ballots(file) == ["Roof = Garden > Sauna", "Roof > Garden", "Garden > Sauna", "Sauna = Roof"]


def test_a_name_on_two_lines_is_reported() -> None:
    file = read_text_table("Date,Name,Choice\n1,Dora,Roof\n1,Eli,Garden\n2,dora,Roof\n2,Finn,Garden\n")
    assert len(describe_ballots(file)) == 4
    assert (
        "Lines 2 and 4 are from 'Dora', and all count. If that is one person, delete the lines that should not count."
        in file.notes
    )


@for_each_row("between", [" > ", " -> ", " → ", " then ", ", dann ", " puis ", " luego ", " sonra ", " ثم "])
def test_separators_between_ordered_names_are_recognised(between: str) -> None:
    votes = [["Ann", "Bo"], ["Bo", "Ann", "Cy"], ["Cy", "Bo"]]
    text = "\n".join(["Name;Order", *(f"{number};{between.join(vote)}" for number, vote in enumerate(votes))])
    assert describe_ballots(read_text_table(text)) == [" > ".join(vote) for vote in votes]


def test_two_names_in_a_cell_are_not_read_as_a_third_candidate() -> None:
    assert describe_ballots(read_text_table("Name,Vote\na,Ann & Bo\nb,Bo\nc,Ann\nd,Bo\n"))[0] in (
        "Ann = Bo",
        "Ann + Bo",
    )
