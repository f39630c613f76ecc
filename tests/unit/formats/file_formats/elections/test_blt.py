from fractions import Fraction

import pytest

from folkmoot.formats.file_formats.elections.blt import read_blt
from folkmoot.formats.file_formats.elections.election_file import ElectionFile
from folkmoot_protocol.counting.elections import RankedElection
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

GARDENING = """\
4 2          # Four candidates are competing for two seats
-2           # Bob has withdrawn

1 4 1 3 2 0  # First ballot
6 4 3 0      # Amy first, Chuck second with a weight of 6
1 0          # An empty ballot
1 2 - 3 0    # Bob first, no one second, Chuck third
1 2=3 1 0    # Bob and Chuck first, Diane second
0.5 2 0
1/3 3 0
0            # End of ballots marker
"Diane"      # Candidate 1
"Bob"
"Chuck #3"
"Amy \\"Ace\\" Lo"
"Gardening Club Election"  # Title
"""


def get_ranked_election(file: ElectionFile) -> RankedElection:
    (election,) = file.elections
    assert isinstance(election, RankedElection)
    return election


def read_ranked(text: str) -> RankedElection:
    return get_ranked_election(read_blt(text.split("\n")))


def test_all_features_of_the_format_are_read() -> None:
    file = read_blt(GARDENING.split("\n"))
    election = get_ranked_election(file)
    assert (file.format, file.seats, file.unranked_last) == ("blt", 2, True)
    assert election.candidates == ("Diane", "Bob", "Chuck #3", 'Amy "Ace" Lo')
    assert (election.seats, election.withdrawn, election.title) == (2, frozenset({1}), "Gardening Club Election")
    assert election.ballots == (
        (1, ((3,), (0,), (2,), (1,))),
        (6, ((3,), (2,))),
        (1, ()),
        (1, ((1,), (2,))),
        (1, ((1, 2), (0,))),
        (Fraction(1, 2), ((1,),)),
        (Fraction(1, 3), ((2,),)),
    )


def test_ballots_with_identifiers_are_read() -> None:
    assert read_ranked('2 1\n(a 1) 1 2 0\n(b) 1 1 2 0\n0\n"A"\n"B"\n').ballots == ((1, ((1,),)), (1, ((0,), (1,))))


@for_each_row(
    ("names", "candidates", "title"),
    [
        ('"A"\n"B"\n"T"', ("A", "B"), "T"),
        ('"A"\n"B"', ("A", "B"), ""),
        ('"A" "B"\n"T"', ("A", "B"), "T"),
        ('"A" "Party"\n"B" "Other"\n"T"', ("A (Party)", "B (Other)"), "T"),
        ('"A" ""\n"B" ""\n', ("A", "B"), ""),
        ('"A"\n"B" "Party"', ("A", "B (Party)"), ""),
        ("A\nB # second\nOld Town", ("A", "B"), "Old Town"),
        ("A,\nB,\nT,", ("A", "B"), "T"),
        ('"Ind ""A"" "\n"B"\n', ('Ind "A"', "B"), ""),
        ("# ALTERNATIVE NAME 1: A\n# ALTERNATIVE NAME 2: B\nT", ("A", "B"), "T"),
        ('# names\n\n"A"\n"B"\n\n"T"\n"source"\n"comment"', ("A", "B"), "T"),
        ("\nA\n\nB\n\nT\n\n", ("A", "B"), "T"),
        ("Stall #2\nStall # 3\nWhere # we sell", ("Stall #2", "Stall # 3"), "Where"),
        ("\u201cA\u201d\n\u201eB\u201c\nT", ("A", "B"), "T"),
    ],
)
def test_published_forms_of_names_are_read(names: str, candidates: tuple[str, ...], title: str) -> None:
    election = read_ranked(f"2 1\n1 1 0\n0\n{names}\n")
    assert (election.candidates, election.title) == (candidates, title)


def test_names_stay_aligned_with_one_party_and_no_title() -> None:
    assert read_ranked('3 1\n2 3 0\n0\n"A" "Party"\n"B"\n"C"\n').candidates == ("A (Party)", "B", "C")


def test_trailing_and_separating_commas_are_accepted() -> None:
    assert read_ranked("2 1,\n786 1 0,\n3 2 1 0,\n0,\nA,\nB,\n").ballots == ((786, ((0,),)), (3, ((1,), (0,))))
    assert read_ranked("2 1\n3,2,1,0\n2,0 # blank\n0\nA\nB\n").ballots == ((3, ((1,), (0,))), (2, ()))


@for_each_row(
    ("text", "rule", "line", "said"),
    [
        ("# nothing\n", "blt.header", 2, "only has notes"),
        ("six four\n", "blt.header", 1, "such as 6 4"),
        ("\n6\n", "blt.header", 2, "such as 6 4"),
        ("0 1\n0\n", "blt.header", 1, "0 candidates"),
        ("99999 1\n0\n", "blt.header", 1, "99999 candidates"),
        ("2 0\n0\n", "blt.header", 1, "0 seats"),
        ("2 1\n-3\n0\n", "blt.withdrawn", 2, "-3 does not withdraw a candidate"),
        ("2 1\n-x\n0\n", "blt.withdrawn", 2, "-x does not withdraw a candidate"),
        ("2 1\n1 1 0\n-2\n", "blt.ballot", 3, "expected a ballot"),
        ("2 1\n1 1 0\nAnn\n", "blt.ballot", 3, "expected a ballot"),
        ("2 1\n()\n", "blt.ballot", 2, "expected a ballot"),
        ("5 1\n1,5 2 1 0\n0\n", "blt.weight", 2, "the weight 1,5 can be read in two ways"),
        ("2 1\n1.250 2 1 0\n0\n", "blt.weight", 2, "write 1250 or 1.2500, whichever is meant."),
        ("2 1\n(x) 2 1 0\n0\n", "blt.identifier", 2, "weight 1"),
        ("2 1\n1 1 2\n0\n", "blt.ballot", 2, "does not end with 0"),
        ("2 1\n7\n0\n", "blt.ballot", 2, "does not end with 0"),
        ("2 1\n1 1 0 1 2 0\n0\n", "blt.candidate", 2, "there is a 0 inside"),
        ("2 1\n1 3 0\n0\n", "blt.candidate", 2, "there is no candidate 3"),
        ("2 1\n1 two 0\n0\n", "blt.candidate", 2, "'two' is not"),
        ("2 1\n1 1 2 1 0\n0\n", "blt.twice", 2, "names candidate 1 twice"),
        ("2 1\n1 1=1 0\n0\n", "blt.twice", 2, "names candidate 1 twice"),
        ("2 1\n1 1 0\n", "blt.end", 3, "the end of the ballots is missing"),
        ("2 1\n1 1 0\n0\n2 2 0\n0\nA\nB\n", "blt.end", 4, "there is a ballot below the line with only 0"),
        ('2 1\n1 1 0\n0\n"A"\n', "blt.names", 5, "after 1 of 2"),
        ('2 1\n1 1 0\n0\n"A"\n""\n', "blt.names", 5, "candidate 2 has an empty name"),
        ("3 1\n1 1 0\n0\nA\n\nC\nT\n", "blt.names", 5, "if candidate 2 belongs there"),
        ("3 1\n1 1 0\n0\nA\nB\n\nT\nremark\n", "blt.names", 6, "if candidate 3 belongs there"),
        ("3 1\n1 1 0\n0\n\nB\nC\nT\n", "blt.names", 4, "write the name of candidate 1"),
        ("2 1\n1 1 0\n0\nA\n#B\nT\n", "blt.names", 5, "If it is a name, put it in quotation marks"),
        ('2 1\n1 1 0\n0\n"A\n"B"\n', "blt.quotes", 4, "quotation mark is not closed"),
        ('2 1\n1 1 0\n0\n"A" x\n"B"\n', "blt.quotes", 4, "'x' comes after"),
    ],
)
def test_invalid_files_are_refused_with_the_line(text: str, rule: str, line: int, said: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_ranked(text)
    assert fault.value.rule == rule
    assert fault.value.message.startswith(f"Line {line}: ")
    assert said in fault.value.message
    assert fault.value.message.endswith(".")


def test_a_skipped_preference_ends_a_ballot_under_rules_that_require_it() -> None:
    file = read_blt(["3 1", "1 1 - 3 0", "1 - 2 0", "1 3 2 - 0", "0", "A", "B", "C", "T", ""])
    assert get_ranked_election(file).ballots == ((1, ((0,), (2,))), (1, ((1,),)), (1, ((2,), (1,))))
    assert file.until_gap is not None
    assert file.until_gap.ballots == ((1, ((0,),)), (1, ()), (1, ((2,), (1,))))
    assert read_blt(["1 1", "1 1 - 0", "0", "A", "T", ""]).until_gap is None


@pytest.mark.parametrize(
    ("names", "said"),
    [
        ("A\nB\nT", ()),
        ("A\nB", ("The file has no title: its last line, 'B', was read as the name of candidate 2.",)),
        ("A\nB # chair\nT", ("Line 5: what follows B was read as a comment, because it begins with a #.",)),
        (
            "A\nB\nT\n1\n2\n3\n4",
            (
                "Lines 7 to 10, below the title, were read as remarks. "
                "If they are candidates, correct their number, 2, on the first line.",
            ),
        ),
    ],
)
def test_possible_mistakes_are_noted(names: str, said: tuple[str, ...]) -> None:
    assert read_blt(f"2 1\n1 1 0\n0\n{names}\n".split("\n")).notes == said


@pytest.mark.parametrize(("weight", "advice"), [("12.345", "12345 or 12.3450"), ("1,5", "1.5, or a space after")])
def test_advice_for_an_ambiguous_weight_quotes_that_weight(weight: str, advice: str) -> None:
    text = "5 1\n{} 1 0\n0\nA\nB\nC\nD\nE\nT\n"
    with pytest.raises(Malformed, match=f"write {advice}"):
        read_ranked(text.format(weight))
    assert read_ranked(text.format("12.3450")).ballots == ((Fraction(2469, 200), ((0,),)),)
