"""Tests of cells that are not names: words for an empty place, polls with three answers, and grades in words."""

import pytest

from folkmoot.errors import Refused
from folkmoot.features.count.counting import count_file
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot_protocol.counting.elections import ScoreElection
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table


@for_each_row(
    "word",
    [
        *(
            "undervote",
            "skipped",
            "No preference",
            "No answer",
            "Abstain",
            "keine Angabe",
            "Enthaltung",
            "sans opinion",
            "Vote blanc",
        ),
        *("Sin preferencia", "En blanco", "Çekimser", "Tercih yok", "ممتنع", "بدون تفضيل", "N/A", "NaN"),
    ],
)
def test_words_for_no_choice_are_not_candidates(word: str) -> None:
    places = read_text_table(f"First choice,Second choice\n{word},{word}\nAnn,{word}\n{word},Bo\n{word},{word}\n")
    assert describe_ballots(places) == ["", "Ann", "Bo", ""]
    assert describe_ballots(places, gaps=True) == ["", "Ann", "", ""]
    assert describe_ballots(read_text_table(f"Who?\n{word}\nAnn\n{word}\nAnn\nBo\n")) == ["", "Ann", "", "Ann", "Bo"]
    assert describe_ballots(read_text_table(f"Ann,Bo\n{word},3\n5,{word}\n4,0\n")) == ["Bo 3", "Ann 5", "Ann 4, Bo 0"]


def test_the_number_of_cells_taken_for_empty_is_noted() -> None:
    file = read_text_table("1st choice,2nd choice\nundervote,undervote\nAnn,undervote\novervote,Bo\n")
    assert file.notes[1] == "Read as empty cells, because they are not names: 'undervote' (3), 'overvote' (1)."
    assert describe_ballots(file) == ["", "Ann", ""]


def test_none_can_be_an_option_or_an_empty_place() -> None:
    file = read_text_table("1st choice,2nd choice\nAnn,Bo\nNone,\nNone,Ann\n")
    assert describe_ballots(file) == ["Ann > Bo", "None", "None > Ann"]
    assert file.notes[1] == "Counted as an option: 'None' (2). If it means no choice, leave those cells empty."
    file = read_text_table("1st choice,2nd choice\nAnn,None\nNone,None\nBo,Ann\n")
    assert describe_ballots(file) == ["Ann", "", "Bo > Ann"]
    assert file.notes[1] == "Read as empty cells, because some ballots have them in several places: 'None' (3)."


@for_each_row(
    ("yes", "maybe", "no"),
    [
        ("OK", "(OK)", ""),
        ("✔", "❔", "❌"),
        ("✅", "❓", "✖️"),
        ("✔️", "(✔️)", "❌"),
        ("yes", "maybe", "no"),
        ("Yes", "Under reserve", "No"),
        ("Yes", "If need be", "No"),
        ("Ja", "Unter Vorbehalt", "Nein"),
        ("Ja", "Falls erforderlich", "Nein"),
        ("Oui", "Si nécessaire", "Non"),
        ("Sí", "Si es necesario", "No"),
        ("Evet", "Belki", "Hayır"),
        ("نعم", "ربما", "لا"),
        ("○", "△", "×"),
        ("👍🏽", "🤷", "👎"),
    ],
)
def test_polls_with_yes_maybe_and_no_are_read(yes: str, maybe: str, no: str) -> None:
    file = read_text_table(f",The lake,The hills\nIris,{maybe},{yes}\nPaul,{maybe},{yes}\nVera,{yes},{no}\n")
    assert describe_ballots(file) == ["The hills", "The hills", "The lake"]
    score = file.elections[1]
    assert isinstance(score, ScoreElection)
    assert [grades for _, grades in score.ballots] == [(1, 2), (1, 2), (2, 0)]
    assert "In approval voting, only a yes counts" in file.notes[1]


def test_date_polls_with_two_heading_rows_are_read() -> None:
    framadate = ",1 May,1 May,2 May,\n,morning,evening,noon,\nIris,Yes,No,Under reserve,\nPaul,No,Yes,Yes,\n"
    assert describe_ballots(read_text_table(framadate)) == ["1 May morning", "1 May evening + 2 May noon"]
    nextcloud = "Our trip,,\nWhen?,,\nFrom,1 May 10:00,2 May 10:00\nTo,1 May 12:00,2 May 12:00\nIris,✔,❌\nPaul,❔,✔\n"
    assert describe_ballots(read_text_table(nextcloud)) == ["1 May 10:00 1 May 12:00", "2 May 10:00 2 May 12:00"]


def test_a_sheet_without_any_yes_is_refused() -> None:
    with pytest.raises(Malformed, match="'✗' is read as no, and no one says yes"):
        read_text_table("Ann,Bo\n✗,\n,✗\n✗,\n")


@pytest.mark.parametrize(
    ("best", "good", "fair", "poor"),
    [
        ("Excellent", "Good", "Fair", "Poor"),
        ("sehr gut", "gut", "befriedigend", "mangelhaft"),
        ("Très bien", "Bien", "Passable", "Insuffisant"),
        ("Muy bueno", "Bueno", "Aceptable", "Malo"),
        ("Çok iyi", "İyi", "Orta", "Zayıf"),
        ("ممتاز", "جيد", "مقبول", "ضعيف"),
        ("Strongly agree", "Agree", "Neutral", "Disagree"),
    ],
)
def test_grades_written_as_words_are_compared_but_not_added(best: str, good: str, fair: str, poor: str) -> None:
    rows = f"x,{good},{fair},{best}\ny,{best},{good},{good}\nz,{poor},,{best}\n"
    for headings in ("Iris,Paul,Vera", "Grade [Iris],Grade [Paul],Grade [Vera]"):
        file = read_text_table(f"Name,{headings}\n{rows}")
        counted = count_file(file, find_rule("majority-judgement"))
        assert [counted.get_label(number) for tier in counted.result.ranking for number in tier] == [
            "Vera",
            "Iris",
            "Paul",
        ]
        with pytest.raises(Refused, match="The grades are words, which cannot be added up"):
            count_file(file, find_rule("score"))


def test_a_typing_error_among_grades_is_reported_with_its_line() -> None:
    with pytest.raises(
        Malformed, match="Line 3: 'Goood' for Bo is not one of the grades used in the rest of the table"
    ):
        read_text_table("Ann,Bo,Cy\nGood,Poor,Good\nFair,Goood,Good\nPoor,Good,Fair\n")
    with pytest.raises(Malformed, match="Line 2: 'frist' for Bo is not a place"):
        read_text_table("R [Ann],R [Bo],R [Cy]\n2,frist,3\n1,,2\n")
    assert describe_ballots(read_text_table("R [Ann],R [Bo],R [Other]\n2,1,Dana?\n1,2,\n")) == ["Bo > Ann", "Ann > Bo"]


@pytest.mark.parametrize("words", [("Topp", "Okej då", "Usch"), ("Fair", "Good", "Acceptable")])
def test_unknown_grades_are_not_mistaken_for_separate_questions(words: tuple[str, str, str]) -> None:
    a, b, c = words
    with pytest.raises(Malformed, match="the same answers, such as") as fault:
        read_text_table(f"Iris,Paul,Vera\n{a},{b},{c}\n{b},{b},{a}\n{c},{a},{a}\n{a},{c},{b}\n")
    assert "--question" not in fault.value.message


def test_votes_without_headings_are_refused() -> None:
    with pytest.raises(Malformed, match="write 'First choice', 'Second choice' and so on above"):
        read_text_table("Ann,Bo,Cy\nBo,Ann,Cy\nCy,Ann,Bo\nAnn,Cy,Bo\n")
    for text in ("Ann/Bo\nBo/Ann\nBo/Ann\n", "Ann\nBo\nAnn\nAnn\n", "Ann > Bo\nBo > Ann\nAnn\n"):
        with pytest.raises(Malformed, match="seems to be a vote, not a heading; write a heading above it"):
            read_text_table(text)


def test_one_of_several_similar_columns_can_be_selected() -> None:
    text = "Chair,Clerk\nAnn,Bo\nBo,Ann\nAnn,Bo\nAnn,Cy\n"
    with pytest.raises(Malformed, match="the columns 'Chair', 'Clerk' have the same answers"):
        read_text_table(text)
    assert describe_ballots(read_text_table(text, question="Clerk")) == ["Bo", "Ann", "Bo", "Cy"]


def test_prose_is_refused() -> None:
    tally = "\n  Tally sheet\n\n  Option 1------->: Iris Holm\n\nV: 12\t8f\nV: 21\t1b\nV: 12\t0d\n"
    prose = "1. The roof, again\n\nIt leaks, says Ann.\nWe need 7 buckets, or 8.\nBo brings them, Cy too.\n"
    for text in (tally, prose):
        with pytest.raises(Malformed):
            read_text_table(text)
    with pytest.raises(Malformed, match="Line 3: there are 4 cells, but 3 headings"):
        read_text_table("First choice,Second choice,Third choice\nAnn,Bo,Cy\nLee, Ann,Bo,Cy\n")


@pytest.mark.parametrize(
    "text",
    [
        "Kandidat;Stimmen;Prozent\nAnn;12;54,5\nBo;7;31,8\nCy;3;13,6\n",
        "Name,First,Second,Total\nAnn,12,3,15\nBo,7,5,12\nCy,3,9,12\n",
        "Name,Flat,Shares\nAnn,3,120\nBo,1,80\nCy,5,100\nDi,6,100\n",
    ],
)
def test_results_and_lists_of_members_are_refused(text: str) -> None:
    with pytest.raises(Malformed):
        read_text_table(text)


def test_columns_with_different_grade_words_share_one_scale() -> None:
    file = read_text_table("Name;Iris;Paul\na;Sehr gut;Gut\nb;Gut;Befriedigend\nc;Ungenügend;Gut\n")
    assert describe_ballots(file) == ["Iris 6, Paul 5", "Iris 5, Paul 4", "Iris 1, Paul 5"]


def test_percentages_are_read_as_grades() -> None:
    assert describe_ballots(read_text_table("Ann,Bo\n50%,50 %\n20%,80%\n"))[1] == "Ann 20, Bo 80"


def test_a_grade_that_only_one_option_has_counts_too() -> None:
    file = read_text_table(
        "Nom,Jardin,Toit,Atelier\na,Très bien,Bien,Passable\nb,Bien,Très bien,À rejeter\nc,Bien,Assez bien,\n"
    )
    assert file.elections[0].candidates == ("Jardin", "Toit", "Atelier")
    assert "(Très bien > Bien > Assez bien > Passable > À rejeter)" in file.notes[0]
