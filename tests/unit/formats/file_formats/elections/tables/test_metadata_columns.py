"""Tests of columns in tables of ballots that are not candidates: they are ignored, or refused by name."""

import pytest

from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table

GRADES = ["Iris 5, Paul 3, Vera 0", "Iris 2, Paul 5, Vera 4", "Iris 4, Paul 4, Vera 5", "Iris 0, Paul 5, Vera 5"]
PLACES = ["Iris > Paul > Vera", "Paul > Iris > Vera", "Vera > Paul > Iris", "Vera > Iris > Paul"]
TICKS = ["Iris", "Iris + Paul", "Vera", "Paul + Vera"]
FLATS = ("12", "7", "31", "18")


def build_table(heading: str, numbers: tuple[str, ...], votes: tuple[str, ...], names: str = "Iris,Paul,Vera") -> str:
    rows = zip(numbers, votes, strict=True)
    return f"{heading},{names}\n" + "".join(f"{number},{vote}\n" for number, vote in rows)


GRADED = ("5,3,0", "2,5,4", "4,4,5", "0,5,5")
PLACED = ("1,2,3", "2,1,3", "3,2,1", "2,3,1")
TICKED = ("x,,", "x,x,", ",,x", ",x,x")


@for_each_row(
    "heading",
    [
        *(
            "Flat",
            "Flat no.",
            "Your flat number",
            "House",
            "Unit",
            "Room",
            "Lot",
            "Shares",
            "Age",
            "Household",
            "Apt #",
        ),
        *("Wohnung", "Wohnungsnummer", "Hausnummer", "Whg. Nr.", "Anteile", "Alter", "Stockwerk"),
        *("Appartement", "N° d'appartement", "Étage", "Nombre de parts", "Âge"),
        *(
            "Piso",
            "Número de vivienda",
            "Edad",
            "Daire",
            "Daire no",
            "Kapı numarası",
            "Hisse",
            "Yaş",
            "شقة",
            "رقم الشقة",
            "العمر",
        ),
        *("pollID", "RowNumber", "ballot_id", "BallotStyleID", "Contest Id", "precinct_id", "Precinct"),
    ],
)
def test_columns_about_the_voter_are_not_candidates(heading: str) -> None:
    for votes, expected in ((GRADED, GRADES), (PLACED, PLACES), (TICKED, TICKS)):
        file = read_text_table(build_table(heading, FLATS, votes))
        assert describe_ballots(file) == expected
        assert f"Not read: {heading}." in file.notes[0]


@pytest.mark.parametrize("numbers", [FLATS, ("42", "42", "42", "42"), ("12", "12", "31", "7"), ("3", "8", "7", "9")])
def test_an_unknown_column_of_other_numbers_is_refused_by_its_name(numbers: tuple[str, ...]) -> None:
    with pytest.raises(Malformed, match=r"under 'Kelder' is higher than all other grades.*brackets.*\[Kelder\]"):
        read_text_table(build_table("Kelder", numbers, GRADED))
    assert (
        describe_ballots(read_text_table(build_table("[Kelder]", numbers, GRADED)))[0]
        == f"Kelder {numbers[0]}, {GRADES[0]}"
    )


def test_unknown_number_column_is_ignored_among_ticks_and_refused_among_places() -> None:
    """In a table in which voters tick candidates, an unknown column of numbers is ignored.

    In one in which they rank them, it is refused by its name.
    """
    assert describe_ballots(read_text_table(build_table("Kelder", FLATS, TICKED))) == TICKS
    with pytest.raises(Malformed, match="'12' under 'Kelder' is not a place"):
        read_text_table(build_table("Kelder", FLATS, PLACED))


def test_an_option_called_house_is_not_a_house_number() -> None:
    assert describe_ballots(read_text_table("House,Boat,Tent\n1,2,3\n3,1,2\n2,1,3\n"))[0] == "House > Boat > Tent"
    assert describe_ballots(read_text_table("House,Boat,Tent\n5,2,3\n0,1,2\n2,5,3\n"))[0] == "House 5, Boat 2, Tent 3"
    assert describe_ballots(read_text_table("House,Boat,Tent\nx,,x\n,x,x\nx,,\n"))[0] == "House + Tent"
    with pytest.raises(Malformed, match="'5' under 'House' may be about the voter, or a vote"):
        read_text_table("House,Boat,Tent\n5,2,3\n4,1,2\n2,5,3\n")


def test_candidate_with_the_highest_grades_is_not_mistaken_for_metadata() -> None:
    assert describe_ballots(read_text_table("Ann,Bo,Cy\n90,40,20\n80,10,30\n85,20,0\n"))[0] == "Ann 90, Bo 40, Cy 20"
    assert describe_ballots(read_text_table("Ann,Bo,Cy\n10,4,2\n10,1,3\n9,2,0\n"))[0] == "Ann 10, Bo 4, Cy 2"


def test_empty_column_about_the_voter_is_not_a_candidate() -> None:
    assert (
        "3 columns, 'Iris' to 'Vera'. Not read: precinct."
        in read_text_table(build_table("precinct", ("",) * 4, GRADED)).notes[0]
    )


def test_question_codes_before_headings_are_ignored() -> None:
    head = "id. Kennung,submitdate. Gönderilme tarihi,seed. x"
    text = f"{head},Q1[1]. Who? [Rank 1],Q1[2]. Who? [Rank 2]\n1,2026,7,Ann,Bo\n2,,8,Bo,\n3,2026,9,Bo,Ann\n"
    assert describe_ballots(read_text_table(text)) == ["Ann > Bo", "Bo > Ann"]
    assert describe_ballots(read_text_table("Q1. First choice,Q2. Second choice\nAnn,Bo\nBo,\n")) == ["Ann > Bo", "Bo"]
    assert describe_ballots(read_text_table("St. Mary,St. Paul\n5,2\n1,4\n4,4\n"))[0] == "St. Mary 5, St. Paul 2"


@pytest.mark.parametrize("heading", ["Total", "Summe", "Somme", "Toplam", "المجموع", "Σ"])
def test_row_total_is_not_a_candidate(heading: str) -> None:
    assert describe_ballots(read_text_table(f"Ann,Bo,{heading}\n5,4,9\n0,4,4\n3,5,8\n")) == [
        "Ann 5, Bo 4",
        "Ann 0, Bo 4",
        "Ann 3, Bo 5",
    ]


def test_bettervoting_exports_are_read() -> None:
    more = "overvote_rank,has_duplicate_rank"
    file = read_text_table(f"ballot_id,precinct,Ann,Bo,{more}\nb-1,,1,2,,FALSE\nb-2,,2,1,,FALSE\nb-3,,1,1,1,TRUE\n")
    assert describe_ballots(file) == ["Ann > Bo", "Bo > Ann", "Ann = Bo"]
    two = "ballot_id,precinct,Chair!!Ann,Chair!!Bo,Clerk!!Cy,Clerk!!Dee\nb-1,,5,1,0,3\nb-2,,2,4,3,0\n"
    assert describe_ballots(read_text_table(two, question="Clerk")) == ["Cy 0, Dee 3", "Cy 3, Dee 0"]


def test_tick_column_among_grades_is_ignored() -> None:
    file = read_text_table("Ann,Bo,Cy,Here\n5,1,3,yes\n2,4,4,no\n0,4,5,yes\n")
    assert describe_ballots(file)[0] == "Ann 5, Bo 1, Cy 3"


def test_clear_ballot_exports_are_read() -> None:
    choice = "Choice_{}_1:Chair:{}:Vote For 1:{}:"
    headings = [
        choice.format(n, place, name) for n, (place, name) in enumerate((p, x) for p in (1, 2) for x in ("Ann", "Bo"))
    ]
    text = f"RowNumber,BoxID,{','.join(headings)}\n1,A-1,1,0,0,1\n2,A-1,0,1,0,0\n"
    file = read_text_table(text)
    assert describe_ballots(file) == ["Ann > Bo", "Bo"]
    assert describe_ballots(read_text_table(f"RowNumber,{','.join(headings[:2])}\n1,1,0\n2,0,1\n3,0,0\n")) == [
        "Ann",
        "Bo",
        "",
    ]


CONTESTS = ',,,"Chair (Vote For=1)",Chair (Vote For=1),Clerk (Vote For=2),Clerk (Vote For=2),Clerk (Vote For=2)'
MACHINE = 'CvrNumber,TabulatorNum,PrecinctPortion,REP,DEM,,IND,\n="1",="3",="7",="1",="0",1,1,0\n2,3,7,1,1,0,0,1\n3,3,8,0,1,,,\n'


def test_dominion_exports_are_read() -> None:
    text = f"Our election,5.2,,,,,,\n{CONTESTS}\n,,,Ann,Bo,Cy,Dee,Eve\n{MACHINE}"
    with pytest.raises(Malformed, match="there are several questions: 'Chair', 'Clerk'"):
        read_text_table(text)
    assert describe_ballots(read_text_table(text, question="Chair")) == ["Ann", "", "Bo"]
    assert describe_ballots(read_text_table(text, question="Clerk")) == ["Cy + Dee", "Eve", ""]


def test_dominion_ranking_exports_are_read() -> None:
    contest = ",".join(['"Mayor (Number of positions=1, Number of ranks=2)"'] * 4)
    rows = "1,3,1,0,0,1\n2,3,0,1,1,0\n3,3,0,1,0,0\n"
    text = f"Our election,5.2,,,,\n,,{contest}\n,,Ann(1),Bo(1),Ann(2),Bo(2)\nCvrNumber,TabulatorNum,,,,\n{rows}"
    assert describe_ballots(read_text_table(text)) == ["Ann > Bo", "Bo > Ann", "Bo"]


def test_number_columns_beside_a_ranking_are_ignored() -> None:
    rows = "1,998,998,Ann,Bo\n2,998,998,Bo,\n3,997,998,Ann,\n"
    assert describe_ballots(
        read_text_table(f"Cast Vote Record,Precinct,Ballot Style,1st Choice,2nd Choice\n{rows}")
    ) == ["Ann > Bo", "Bo", "Ann"]


@pytest.mark.parametrize(
    "text",
    [
        "Book,Page\nEmma,https://example.org/books/emma\nDune,https://example.org/books/dune\nIt,https://example.org/books/it\n",
        "Title,File\na,cases/one/a.yaml\nb,cases/one/b.yaml\nc,cases/two/c.yaml\n",
        "Tabulator,Batch Name,Number of Ballots\nT1,B1,3\nT1,B2,3\nT2,B1,3\nT1,B3,9\n",
        "Ward,Ann,Bo\nNorth,120,98\nSouth,87,143\nEast,65,70\n",
        "id,question,responses,agree,neutral,disagree\n1,Is it good?,12,5,4,3\n2,Is it new?,12,9,2,1\n3,Is it old?,12,1,1,10\n",
        "0,0,0\n1,0,3\n1,2,3\n1,0,3\n",
    ],
    ids=["pages", "files", "batches", "districts", "answers", "numbers"],
)
def test_tables_without_votes_are_refused(text: str) -> None:
    with pytest.raises(Malformed):
        read_text_table(text)


def test_yes_no_questions_are_not_read_as_candidates() -> None:
    text = "Do we approve the budget?,Do we paint the stairs?\nYes,No\nNo,No\nYes,Yes\n"
    with pytest.raises(Malformed, match="there are several questions"):
        read_text_table(text)
    assert describe_ballots(read_text_table(text, question="stairs")) == ["No", "No", "Yes"]
    with pytest.raises(Malformed, match="there are several questions"):
        read_text_table("name,q1_budget,q2_stairs\na,yes,no\nb,no,no\nc,yes,yes\n")


def test_questions_with_equal_beginnings_are_named_by_their_ends() -> None:
    long = "Member of the board of the gardens by the river"
    headings = ",".join(f"{long} district {one}" for one in ("1 [Ann]", "1 [Bo]", "2 [Cy]", "2 [Di]"))
    with pytest.raises(Malformed, match=r"'…[^']*district 1', '…[^']*district 2'"):
        read_text_table(f"{headings}\n1,2,2,1\n2,1,1,2\n")


@pytest.mark.parametrize("heading", ["Signature", "Paid", "Anwesend", "Présent", "Firma", "İmza", "توقيع"])
def test_ticks_about_the_voter_are_not_votes(heading: str) -> None:
    assert describe_ballots(read_text_table(f"Name,{heading},Ann,Bo\na,x,x,\nb,x,,x\nc,x,,x\n")) == ["Ann", "Bo", "Bo"]


def test_total_of_ticks_is_not_a_ballot() -> None:
    votes = "Flat,Voter,Ann,Bo\n1A,a,yes,\n2B,b,,yes\n3C,c,yes,yes\nYes in all,,2,2\n"
    assert describe_ballots(read_text_table(votes)) == ["Ann", "Bo", "Ann + Bo"]


def test_place_headings_may_start_at_zero() -> None:
    votes = "Ann,Bo,Cy\nBo,Ann,Cy\nCy,Bo,\nAnn,Cy,Bo\n"
    for headings in ("0,1,2", "1,2,3"):
        assert describe_ballots(read_text_table(f"{headings}\n{votes}")) == [
            "Ann > Bo > Cy",
            "Bo > Ann > Cy",
            "Cy > Bo",
            "Ann > Cy > Bo",
        ]


def test_rank_column_is_not_a_candidate() -> None:
    assert "Rank" not in read_text_table("Rank,Ann,Bo\n1,5,4\n2,4,0\n2,0,3\n4,3,5\n").elections[0].candidates


def test_grades_that_happen_to_count_up_are_grades() -> None:
    assert describe_ballots(read_text_table("Name,Ann,Bo,Cy\na,5,3,1\nb,2,4,0\nc,1,5,5\n"))[0] == "Ann 5, Bo 3, Cy 1"


def test_first_and_last_name_columns_are_not_places() -> None:
    assert describe_ballots(read_text_table("First,Last,Ann,Bo\nDora,Hill,1,2\nEli,Moor,2,1\n")) == [
        "Ann > Bo",
        "Bo > Ann",
    ]


def test_duplicate_candidate_heading_is_refused() -> None:
    with pytest.raises(Malformed, match="two columns have the heading 'Ann'"):
        read_text_table("Name,Ann,Bo,Ann,Bo\na,1,2,5,4\nb,2,1,3,5\nc,2,1,1,5\n")
