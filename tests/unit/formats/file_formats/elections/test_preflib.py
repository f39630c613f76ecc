import pytest

from folkmoot.formats.file_formats.elections.preflib import read_preflib
from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection, ScoreElection
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

NEW = """\
# FILE NAME: 00001-00000001.toi
# TITLE: Which bread
# DESCRIPTION:
# DATA TYPE: toi
# NUMBER ALTERNATIVES: 4
# NUMBER VOTERS: 6
# NUMBER UNIQUE ORDERS: 3
# ALTERNATIVE NAME 1: Rye: dark
# ALTERNATIVE NAME 2: Spelt
# ALTERNATIVE NAME 4: Oat
3: 1,2,3,4
2: {2, 4},1
1: 4

"""
OLD = """\
3
1,Rye, dark
2,Spelt
3,Oat
6,6,3
3,1,2,3
2,{2,3},1
1,3,{}
"""
CATEGORIES = """\
# FILE NAME: 1.cat
# NUMBER ALTERNATIVES: 3
# NUMBER VOTERS: 3
# NUMBER CATEGORIES: 2
# CATEGORY NAME 1: Yes
# CATEGORY NAME 2: No
# ALTERNATIVE NAME 1: A
# ALTERNATIVE NAME 2: B
# ALTERNATIVE NAME 3: C
2: {1,3},2
1: {},{1,2}
"""


def test_current_format_is_read() -> None:
    file = read_preflib(NEW.split("\n"))
    assert file.elections == (
        RankedElection(
            ("Rye: dark", "Spelt", "Candidate 3", "Oat"),
            ((3, ((0,), (1,), (2,), (3,))), (2, ((1, 3), (0,))), (1, ((3,),))),
            title="Which bread",
        ),
    )
    assert (file.format, file.seats, file.unranked_last, file.notes) == ("preflib", None, True, ())


def test_format_from_before_2022_is_read() -> None:
    file = read_preflib(OLD.split("\n"))
    ballots = ((3, ((0,), (1,), (2,))), (2, ((1, 2), (0,))), (1, ((2,),)))
    assert file.elections == (RankedElection(("Rye, dark", "Spelt", "Oat"), ballots),)


@pytest.mark.parametrize("text", [NEW.replace("VOTERS: 6", "VOTERS: 7"), OLD.replace("6,6,3", "7,7,3")])
def test_wrong_voter_count_in_the_header_is_noted(text: str) -> None:
    assert read_preflib(text.split("\n")).notes == (
        "The header says 7 voters, the ballots are 6; the ballots were counted.",
    )


@pytest.mark.parametrize(
    "text",
    ["# ALTERNATIVE NAME 0: A\n# ALTERNATIVE NAME 1: B\n2: 1,0\n1: {0,1}\n", "2\n0,A\n1,B\n3,3,2\n2,1,0\n1,{0,1}\n"],
)
def test_candidates_numbered_from_0_are_read(text: str) -> None:
    (election,) = read_preflib(text.split("\n")).elections
    assert election == RankedElection(("A", "B"), ((2, ((1,), (0,))), (1, ((0, 1),))))


def test_unnamed_candidates_numbered_from_0_are_read() -> None:
    (election,) = read_preflib(["# NUMBER ALTERNATIVES: 2", "2: 1,0", ""]).elections
    assert election == RankedElection(("Candidate 0", "Candidate 1"), ((2, ((1,), (0,))),))


def test_two_categories_are_approvals_and_grades() -> None:
    file = read_preflib(CATEGORIES.split("\n"), categories=True)
    assert file.elections == (
        ApprovalElection(("A", "B", "C"), ((2, frozenset({0, 2})), (1, frozenset()))),
        ScoreElection(("A", "B", "C"), ((2, (1, 0, 1)), (1, (0, 0, None))), best=1),
    )


def test_more_than_two_categories_are_read_only_as_grades() -> None:
    (election,) = read_preflib(
        CATEGORIES.replace("CATEGORIES: 2", "CATEGORIES: 3").split("\n"), categories=True
    ).elections
    assert election == ScoreElection(("A", "B", "C"), ((2, (2, 1, 2)), (1, (1, 1, None))), best=2)


def test_ballot_without_categories_approves_no_one() -> None:
    text = CATEGORIES.replace("2: {1,3},2\n", "2: \n")
    approvals = read_preflib(text.split("\n"), categories=True).elections[0]
    assert isinstance(approvals, ApprovalElection)
    assert approvals.ballots[0] == (2, frozenset())


@for_each_row(
    ("text", "rule", "line", "said"),
    [
        ("\nbread\n", "preflib.header", 2, "starts with"),
        ("# TITLE: x\n1: 1\n", "preflib.header", 2, "0 candidates"),
        ("# NUMBER ALTERNATIVES: many\n", "preflib.header", 1, "'many' is not a number"),
        ("# NUMBER ALTERNATIVES: 1\n# ALTERNATIVE NAME 2: B\n1: 1\n", "preflib.name", 3, "candidate 2 has a name"),
        ("# ALTERNATIVE NAME 10001: A\n1: 1\n", "preflib.name", 1, "there cannot be a candidate 10001"),
        (
            "# ALTERNATIVE NAME 0: A\n1: 1\n",
            "preflib.candidate",
            2,
            "there is no candidate 1; their numbers go from 0 to 0",
        ),
        (
            "# NUMBER ALTERNATIVES: 1\n# ALTERNATIVE NAME 0: A\n# ALTERNATIVE NAME 1: B\n1: 1\n",
            "preflib.name",
            4,
            "says 1 and they are numbered from 0",
        ),
        ("# ALTERNATIVE NAME 1: A\n# ALTERNATIVE NAME 1: B\n", "preflib.name", 2, "named twice"),
        ("# ALTERNATIVE NAME 1: A\n", "preflib.ballots", 2, "no ballots"),
        ("# ALTERNATIVE NAME 1: A\n1 1\n", "preflib.ballot", 2, "expected a count and an order"),
        ("# ALTERNATIVE NAME 1: A\nx: 1\n", "preflib.ballot", 2, "expected a count and an order"),
        ("# ALTERNATIVE NAME 1: A\n1: 2\n", "preflib.candidate", 2, "there is no candidate 2"),
        ("# ALTERNATIVE NAME 1: A\n1: 1,{1}\n", "preflib.twice", 2, "names candidate 1 twice"),
        ("# ALTERNATIVE NAME 1: A\n1: 1,{2\n", "preflib.order", 2, "'{2' is not part"),
        ("# ALTERNATIVE NAME 1: A\n1: Ann\n", "preflib.order", 2, "'Ann' is not part"),
        ("0\n", "preflib.header", 1, "0 candidates"),
        ("2\n1,A\n", "preflib.name", 3, "ends before all 2"),
        ("2\n1,A\n3,B\n1,1,1\n", "preflib.name", 3, "expected candidate 2"),
        ("1\n1,A\n1,1\n1,1\n", "preflib.totals", 3, "three numbers"),
    ],
)
def test_invalid_files_are_refused_with_the_line(text: str, rule: str, line: int, said: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_preflib(text.split("\n"))
    assert fault.value.rule == rule
    assert fault.value.message.startswith(f"Line {line}: ")
    assert said in fault.value.message
