"""Tests of tables of ballots as Google Forms, Microsoft Forms, LimeSurvey and people save them."""

import re

import pytest

from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table

ABC = ["Ann > Bo > Cy", "Bo > Ann > Cy", "Cy > Bo"]
GOOGLE = """\
Timestamp,Email Address,Who? [Ann],Who? [Bo],Who? [Cy],Anything else?
2026/05/03 7:12:40 PM GMT+2,a@x.org,{0},{1},{2},
2026/05/03 7:13:40 PM GMT+2,b@x.org,{1},{0},{2},"Thanks, all"
2026/05/03 7:14:40 PM GMT+2,c@x.org,,{1},{0},
"""


@for_each_row(
    "places",
    [
        ("1", "2", "3"),
        ("1.", "2.", "3."),
        ("1st", "2nd", "3rd"),
        ("1st choice", "2nd choice", "3rd choice"),
        ("First choice", "Second choice", "Third choice"),
        ("Choice 1", "Choice 2", "Choice 3"),
        ("Erste Wahl", "Zweite Wahl", "Dritte Wahl"),
        ("1er choix", "2ème choix", "3ème choix"),
        ("Primera opción", "Segunda opción", "Tercera opción"),
        ("1ª", "2ª", "3ª"),
        ("Rang 1", "Rang 2", "Rang 3"),
        ("#1", "#2", "#3"),
    ],
)
def test_one_column_of_places_per_candidate_is_read(places: tuple[str, ...]) -> None:
    assert describe_ballots(read_text_table(GOOGLE.format(*places))) == ABC


@pytest.mark.parametrize(
    "headings",
    [
        "1.,2.,3.",
        "1st,2nd,3rd",
        "First choice,Second choice,Third choice",
        "Who? [Rank 1],Who? [Rank 2],Who? [Rank 3]",
        "Who? [1],Who? [2],Who? [3]",
        "Board in 2026: 1st choice,Board in 2026: 2nd choice,Board in 2026: 3rd choice",
        "What is your first choice?,And your second?,And the third one?",
        "Round 1: First Choice,Round 2: Second Choice,Round 3: Third Choice",
        "Erstwahl,Zweitwahl,Drittwahl",
        "1. Wahl,2. Wahl,3. Wahl",
        "Premier choix,Deuxième choix,Troisième choix",
        "Who.1st,Who.2nd,Who.3rd",
    ],
)
@pytest.mark.parametrize("sign", [",", ";", "\t"])
def test_one_column_of_names_per_place_is_read(headings: str, sign: str) -> None:
    text = (
        f"Zeitstempel,{headings}\n03.05.2026 19:12:40,Ann,Bo,Cy\n03.05.2026 19:13,Bo,Ann,Cy\n03.05.2026 19:14,Cy,Bo,\n"
    )
    assert describe_ballots(read_text_table(text.replace(",", sign))) == ABC


def test_place_columns_may_be_empty_or_in_any_order() -> None:
    assert describe_ballots(read_text_table("Third,First,Second,Fourth\nCy,Ann,Bo,\nCy,Bo,Ann,\n,Cy,Bo,\n")) == ABC


@pytest.mark.parametrize(
    "cells",
    [
        ("Ann;Bo;Cy;", "Bo;Ann;Cy;", "Cy;Bo;Ann;"),
        ('"Ann, Bo, Cy"', '"Bo, Ann, Cy"', '"Cy, Bo, Ann"'),
        ("Ann > Bo > Cy", "Bo > Ann > Cy", "Cy > Bo > Ann"),
        ("Ann | Bo | Cy", "Bo | Ann | Cy", "Cy | Bo | Ann"),
        ('"Ann\nBo\nCy"', '"Bo\nAnn\nCy"', '"Cy\nBo\nAnn"'),
        ("Ann/Bo/Cy", "Bo / Ann / Cy", "Cy/Bo/Ann"),
        ('"1. Ann, 2. Bo, 3. Cy"', '"2. Ann, 1. Bo, 3. Cy"', '"1) Cy, 2) Bo, 3) Ann"'),
    ],
)
def test_ordered_names_in_one_cell_are_read_as_a_ranking(cells: tuple[str, ...]) -> None:
    rows = "".join(f"{n},5/3/26 12:00:00,5/3/26 12:02:52,anonymous,,{cell}\n" for n, cell in enumerate(cells, 1))
    assert describe_ballots(read_text_table(f"ID,Start time,Completion time,Email,Name,Who?\n{rows}")) == [
        *ABC[:2],
        "Cy > Bo > Ann",
    ]


@pytest.mark.parametrize("sign", [";", ",", " > "])
def test_ranking_in_one_unquoted_column_is_read(sign: str) -> None:
    text = "Who?\nAnn;Bo;Cy\nBo;Ann;Cy\nCy;Bo;Ann\n".replace(";", sign)
    assert describe_ballots(read_text_table(text)) == [*ABC[:2], "Cy > Bo > Ann"]


def test_equals_sign_in_a_cell_is_read_as_a_tie() -> None:
    assert describe_ballots(read_text_table("Vote\nAnn > Bo = Cy\nBo\nCy > Ann\n")) == [
        "Ann > Bo = Cy",
        "Bo",
        "Cy > Ann",
    ]


def test_skipped_places_repeated_names_and_ties_are_read() -> None:
    file = read_text_table(
        "First choice,Second choice,Third choice\nAnn,,Bo\nAnn,Ann,Cy\n,Bo,\nBo,Cy,Ann\n,,\n-,-,-\nCy\n"
    )
    assert describe_ballots(file) == ["Ann > Bo", "Ann > Cy", "Bo", "Bo > Cy > Ann", "", "Cy"]
    assert describe_ballots(file, gaps=True) == ["Ann", "Ann", "", "Bo > Cy > Ann", "", "Cy"]
    file = read_text_table("Ann,Bo,Cy\n1,3,\n1,1,3\n1,1,2\n2,1,3\n1,2,3\n3,2,1\n2,,3\n1,2,\n1,2,\n")
    assert describe_ballots(file)[:7] == [
        "Ann > Bo",
        "Ann = Bo > Cy",
        "Ann = Bo > Cy",
        "Bo > Ann > Cy",
        *ABC[:1],
        "Cy > Bo > Ann",
        "Ann > Cy",
    ]
    assert describe_ballots(file, gaps=True)[:3] == ["Ann", "Ann = Bo > Cy", "Ann = Bo > Cy"]
    assert describe_ballots(file, gaps=True)[6] == ""


@for_each_row(
    ("yes", "no"),
    [("Yes", "No"), ("x", ""), ("✓", ""), ("TRUE", "FALSE"), ("1", "0"), ("1", ""), ("Ja", "Nein"), ("Oui", "N/A")],
)
def test_ticked_candidates_are_approved(yes: str, no: str) -> None:
    rows = f"{yes},{no},{yes}\n{no},{yes},{no}\n{yes},{yes},{no}\n"
    expected = ["Ann + Cy", "Bo", "Ann + Bo"]
    assert describe_ballots(read_text_table(f"Who? [Ann],Who? [Bo],Who? [Cy]\n{rows}")) == expected
    assert describe_ballots(read_text_table(f"Ann,Bo,Cy\n{rows}")) == expected


@pytest.mark.parametrize("sign", [", ", ";"])
def test_boxes_that_were_ticked_are_approvals(sign: str) -> None:
    cells = [sign.join(names) for names in (("Ann", "Cy"), ("Ann", "Bo", "Cy"), ("Bo",), ("Ann", "Bo"), ("Bo", "Cy"))]
    cells += ["Ann", "Cy"]
    file = read_text_table("Timestamp\tWho may come?\n" + "".join(f"2026-05-03\t{cell}\n" for cell in cells))
    assert describe_ballots(file) == ["Ann + Cy", "Ann + Bo + Cy", "Bo", "Ann + Bo", "Bo + Cy", "Ann", "Cy"]
    assert "--ballots rankings" in file.notes[0]


def test_one_name_for_each_voter_is_an_approval_and_a_first_choice() -> None:
    file = read_text_table("Name,Who?\nDora,Ann\nEli,Bo\nFay,ann\n")
    assert describe_ballots(file) == ["Ann", "Bo", "Ann"]
    assert [type(election) for election in file.elections] == [ApprovalElection, RankedElection]


def test_grade_columns_are_read_as_scores_and_rankings() -> None:
    file = read_text_table("Voter;Ann;Bo;Cy\nD;5;4;0\nE;4,5;4;\nF;1;5;2\nG;;;\n")
    assert describe_ballots(file) == ["Ann 5, Bo 4, Cy 0", "Ann 9/2, Bo 4", "Ann 1, Bo 5, Cy 2", ""]
    ranked = file.elections[1]
    assert isinstance(ranked, RankedElection)
    assert ranked.ballots[0] == (1, ((0,), (1,), (2,)))


def test_full_width_digits_are_read_as_grades() -> None:
    assert describe_ballots(read_text_table("Ann,Bo\n\uff15,\uff13\n4,5\n")) == ["Ann 5, Bo 3", "Ann 4, Bo 5"]


def test_stars_are_read_as_grades() -> None:
    assert describe_ballots(read_text_table("Ann,Bo\n★★★,★☆☆\n★★★★★,★★★★\n")) == ["Ann 3, Bo 1", "Ann 5, Bo 4"]


def test_two_names_in_one_place_share_it() -> None:
    text = 'R [1st],R [2nd]\nAnn,Bo\n"Ann, Bo",Cy\nCy,"Lee, Di"\nBo;Cy;,Ann\n'
    assert describe_ballots(read_text_table(text)) == ["Ann > Bo", "Ann = Bo > Cy", "Cy > Lee, Di", "Bo = Cy > Ann"]


def test_a_candidate_without_votes_is_kept() -> None:
    (election,) = read_text_table("Who? [Ann],Who? [Bo],Who? [Cy]\n1,,2\n2,,1\n").elections
    assert isinstance(election, RankedElection)
    assert election.candidates == ("Ann", "Bo", "Cy")


def test_titles_and_totals_are_skipped() -> None:
    text = (
        "Our trip,,,\n,,,\nVoter,Ann,Bo,Cy\nD,1,2,3\nE,2,1,3\n\nF,,2,1\n,,,\nTotal,3,5,7\nCounted by Eli and Fay,,,\n"
    )
    file = read_text_table(text)
    assert describe_ballots(file) == ABC
    assert [note[:8] for note in file.notes[1:]] == ["Line 10,", "Line 9, "]
    assert describe_ballots(read_text_table("Ann,Bo,Cy\n5,1,0\n4,4,1\n0,3,5\n9,8,6\n")) == [
        "Ann 5, Bo 1, Cy 0",
        "Ann 4, Bo 4, Cy 1",
        "Ann 0, Bo 3, Cy 5",
    ]


def test_row_of_dashes_is_not_counted() -> None:
    file = read_text_table("Voter,Ann,Bo\n-,-,-\nD,1,2\nE,-,-\nF,2,1\n")
    assert describe_ballots(file) == ["Ann > Bo", "", "Bo > Ann"]
    assert file.notes[1] == "Line 2 has no entry in any column, so it was not counted."


def test_row_with_a_number_of_votes_counts_that_often() -> None:
    file = read_text_table("Votes,First,Second\n3,Ann,Bo\n1,Bo,\n")
    assert describe_ballots(file) == ["3x Ann > Bo", "Bo"]
    assert "as many ballots as 'Votes' says" in file.notes[0]


def test_unsent_surveys_do_not_count() -> None:
    text = "Response ID,Date submitted,Who? [Rank 1],Who? [Rank 2]\n1,2026-05-03 19:12:40,Ann,Bo\n2,,Bo,Ann\n3,1980-01-01 00:00:00,Bo,\n"
    file = read_text_table(text)
    assert describe_ballots(file) == ["Ann > Bo", "Bo"]
    assert file.notes[1] == "Line 3: the answer was started but not submitted, so it was not counted."


def test_the_same_answer_twice_counts_once() -> None:
    text = "Email;Who? [Ann];Who? [Bo]\na@x.org;1;2\nb@x.org;2;1\nA@x.org;1;2\n"
    file = read_text_table(text)
    assert describe_ballots(file) == ["Ann > Bo", "Bo > Ann"]
    assert file.notes[1] == "Line 4: A@x.org has the same vote on line 2; it counts once."
    assert len(describe_ballots(read_text_table(text.replace("@x.org", "").replace("Email", "Name")))) == 3
    anonymous = re.sub(r"\w@x.org", "anonymous", text)
    assert len(describe_ballots(read_text_table(anonymous))) == 3


def test_one_of_several_questions_can_be_selected() -> None:
    text = "Chair: first choice,Chair: second choice,Clerk: first choice,Clerk: second choice\nAnn,Bo,Cy,Bo\nBo,Ann,Bo,Cy\n"
    assert describe_ballots(read_text_table(text, question="chair")) == ["Ann > Bo", "Bo > Ann"]
    assert describe_ballots(read_text_table(text, question="Clerk:")) == ["Cy > Bo", "Bo > Cy"]


def test_the_meaning_of_cells_can_be_given_as_an_option() -> None:
    text = "Ann,Bo\n1,2\n2,2\n1,1\n2,1\n2,2\n"
    assert describe_ballots(read_text_table(text, ballots="grades"))[0] == "Ann 1, Bo 2"
    assert describe_ballots(read_text_table(text, ballots="rankings"))[0] == "Ann > Bo"
    assert describe_ballots(read_text_table("Who\nAnn;Bo\nBo;Cy\n", ballots="rankings"))[0] == "Ann > Bo"
    assert describe_ballots(read_text_table("Who\nAnn;Bo\nBo;Ann\n", ballots="approvals"))[1] == "Ann + Bo"


def test_one_note_explains_how_the_columns_were_read() -> None:
    assert read_text_table(GOOGLE.format(1, 2, 3)).notes == (
        "Read as rankings (1 is the best) from 3 columns, 'Who? [Ann]' to 'Who? [Cy]'. "
        "Not read: Timestamp, Email Address, Anything else?.",
    )


def test_names_with_commas_and_brackets_stay_whole() -> None:
    assert (
        describe_ballots(read_text_table('Who\n"Pie (nuts, figs), Soup"\n"Soup, Rice"\n"Rice, Pie (nuts, figs)"\n'))[0]
        == "Pie (nuts, figs) > Soup"
    )
    assert (
        describe_ballots(read_text_table('First,Second\n"Lee, Ann","Ray, Bo"\n"Ray, Bo",\n'))[0] == "Lee, Ann > Ray, Bo"
    )
    assert (
        describe_ballots(read_text_table("Which [of two]? [The lake [north]],Which [of two]? [Town]\n1,2\n2,1\n"))[0]
        == "The lake [north] > Town"
    )


@for_each_row(
    ("text", "rule", "line", "said"),
    [
        ("Name,Street\nAnn,Mill Lane\nBo,Lake Road\n", "table.columns", 1, "Write the candidates' names there"),
        ("Ann,Bo,Cy\n1,2,3\n2,1,3\n1,33,2\n3,2,1\n", "table.kind", 4, "1, 2, 33 do not count up from 1"),
        ("Ann,Bo,Cy\n1,2,3\n2,1,3\n1,zwo,3\n3,2,1\n", "table.mark", 4, "'zwo' for Bo is not a place"),
        ("Ann,Bo\nyes,no\nyes,3\n", "table.mark", 3, "'3' under 'Bo' is not a tick"),
        ("1,2,3\n1,2,3\n3,2,1\n", "table.numbers", 1, "both the headings and the cells are numbers"),
        ("R [Ann],R [Bo]\nGood,Bad\nBad,Good\n", "table.mark", 2, "'Good' for Ann is not a place"),
        ("Candidate,Dora,Eli\nAnn,1,2\nBo,2,1\n", "table.turned", 2, "Each row must be one voter"),
        (
            "R [Rank 2],R [Rank 3]\nAnn,Bo\nBo,Ann\n",
            "table.places",
            1,
            "'Rank 2', 'Rank 3' do not count up from the first",
        ),
        ("ID,Email,Name\n1,anonymous,Di\n2,anonymous,\n3,anonymous,\n", "table.columns", 1, "no votes were found"),
        ("Who? [Ann],Who? [Bo]\n", "table.columns", 1, "no votes were found"),
        ("First choice,Second choice\n", "table.columns", 1, "no votes were found"),
        ("Shoes,Ann,Bo\n41,1,2\n38,2,1\n", "table.stranger", 2, "'41' under 'Shoes' is not a place"),
        ("Email,First,Second\na@x.org,Ann,Bo\na@x.org,Bo,Ann\n", "table.twice", 3, "also voted on line 2"),
        (
            "A [x],A [y],B [x],B [y]\n1,2,2,1\n2,1,1,2\n",
            "table.question",
            1,
            "several questions: 'A', 'B'. To count one",
        ),
        ("Votes,First,Second\n3,Ann,Bo\nmany,Bo,\n", "table.weight", 3, "'many' does not say how many"),
        (
            'Who\n"Trout, grilled, Soup"\n"Soup, Rice"\n"Rice, Trout, grilled"\n',
            "table.comma",
            2,
            "'Trout, grilled' may be one name",
        ),
        ('Who\n"Lee, Ann, Ray, Bo"\n"Ray, Bo"\n"Lee, Ann"\n', "table.comma", 2, "may be one name or two"),
        ('First,Second\n"Ann,Bo\nBo,Ann\n', "table.quotes", 2, "do not close"),
    ],
)
def test_invalid_tables_are_refused_with_line_and_advice(text: str, rule: str, line: int, said: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_text_table(text)
    assert said in fault.value.message
    assert (fault.value.rule, fault.value.message.partition(":")[0]) == (rule, f"Line {line}")


@pytest.mark.parametrize("text", ["," * 20_000, "\n" * 2**20])
def test_table_larger_than_a_spreadsheet_is_refused(text: str) -> None:
    with pytest.raises(Malformed, match=r"more than a spreadsheet can have. Keep only the table"):
        read_text_table(text)


def test_unknown_question_is_refused() -> None:
    with pytest.raises(Malformed, match="no columns with votes have 'Clerk'"):
        read_text_table("First,Second\nAnn,Bo\n", question="Clerk")


@pytest.mark.parametrize(
    "rows", ["1,3,3\n1,2,2\n3,1,3\n1,3,3\n", "0,1,2\n0,2,1\n1,0,2\n0,1,2\n"], ids=["shared", "from 0"]
)
def test_ranks_that_could_be_grades_are_refused(rows: str) -> None:
    """A table has a number for each candidate. If the numbers were grades and not ranks, the last candidate would win.

    The Condorcet Internet Voting Service and programs that count from 0 write such files.
    """
    with pytest.raises(Malformed, match=r"can be places or grades\. Add --ballots rankings"):
        read_text_table(f"Ann,Bo,Cy\n{rows}")
    assert read_text_table(f"Ann,Bo,Cy\n{rows}", ballots="grades").elections


def test_shared_places_are_counted_on_demand() -> None:
    assert describe_ballots(read_text_table("Ann,Bo,Cy\n1,3,3\n1,2,2\n2,1,2\n", ballots="rankings"))[1:] == [
        "Ann > Bo = Cy",
        "Bo > Ann = Cy",
    ]


@pytest.mark.parametrize(
    ("said", "first"),
    [
        ("Rate each (1 = best, 6 = worst)", "Ann > Bo > Cy"),
        ("Schulnoten, 1 ist sehr gut", "Ann > Bo > Cy"),
        ("De 1 à 6 ; 6 = très bien", "Ann 1, Bo 2, Cy 5"),
    ],
)
def test_a_heading_says_which_number_is_the_best(said: str, first: str) -> None:
    rows = "1,2,5\n2,1,6\n1,3,4\n"
    assert describe_ballots(read_text_table(f'"{said} [Ann]","{said} [Bo]","{said} [Cy]"\n{rows}'))[0] == first


@pytest.mark.parametrize(
    "heading", ["What colour? Put the best on top", "What colour? Drag your first choice to the top"]
)
def test_column_with_all_names_is_read_best_first_whatever_its_heading(heading: str) -> None:
    rows = "1,White;Green;Ochre;\n2,Green;Ochre;White;\n3,Ochre;Green;\n"
    assert describe_ballots(read_text_table(f"ID,{heading}\n{rows}")) == [
        "White > Green > Ochre",
        "Green > Ochre > White",
        "Ochre > Green",
    ]


def test_more_points_are_better() -> None:
    text = "Name,Lake (points),Hills (points)\nAna,2,1\nBen,2,1\nCyd,1,2\n"
    assert "grades (the highest is the best)" in read_text_table(text).notes[0]


def test_a_candidate_with_unknown_grades_is_not_left_out() -> None:
    text = "Zeit,See,Berge,Stadt\n1,sehr gut,gut,schlecht\n2,gut,sehr gut,ausreichend\n3,sehr gut,gut,mangelhaft\n"
    with pytest.raises(Malformed, match="Stadt"):
        read_text_table(text)


def test_qualtrics_export_with_three_heading_rows_is_read() -> None:
    imported = ",".join(f'"{{""ImportId"":""{code}""}}"' for code in ("id", "Q1_1", "Q1_2"))
    text = f"ResponseId,Q1_1,Q1_2\nResponse ID,Where? - Lake,Where? - Hills\n{imported}\nR_1,1,2\nR_2,2,1\nR_3,1,2\n"
    assert read_text_table(text).elections[0].candidates == ("Where? - Lake", "Where? - Hills")


def test_grades_in_an_unsent_survey_are_ignored() -> None:
    text = "Response ID,Date submitted,Ann,Bo\n1,2026-05-01,Very good,Good\n2,2026-05-01,Good,Very good\n3,,Poor,Excellent\n"
    assert "grades in words (Very good > Good)" in read_text_table(text).notes[0]


def test_column_of_shares_is_not_used_as_weights_by_default() -> None:
    text = "Anteil;Ann;Bo\n1,5;1;2\n0,5;2;1\n1;2;1\n"
    assert read_text_table(text).notes[1].startswith("Each row counts as one vote, and 'Anteil' is ignored.")
    assert read_text_table(text.replace("Anteil", "Stimmen")).elections[0].ballots[0][0] == 1.5
