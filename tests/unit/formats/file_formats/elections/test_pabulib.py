from fractions import Fraction

import pytest

from folkmoot.formats.file_formats.elections.election_file import ElectionFile
from folkmoot.formats.file_formats.elections.pabulib import read_pabulib
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    Project,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

META = "META\nkey;value\ndescription;Old Town\nnum_projects;3\nnum_votes;3\nbudget;1 000,50\nvote_type;approval\n"
PROJECTS = (
    'PROJECTS\nproject_id;cost;votes;name;selected\n7;500;2;Oven;1\nA;250.25;1;"A ""big""; well";0\n9;0;;Bench;0\n'
)
VOTES = "VOTES\nvoter_id;age;vote\n1;30;7,A\n2;;9\n3;40;\n"


def read_budget(text: str) -> ElectionFile:
    return read_pabulib(text.split("\n"))


def read_with_vote_type(kind: str, votes: str) -> ElectionFile:
    return read_budget(META.replace("approval", kind) + PROJECTS + votes)


def test_approval_budget_is_read() -> None:
    file = read_budget(META + PROJECTS + VOTES)
    assert file.elections == (
        BudgetElection(
            (Project("7", 500, "Oven"), Project("A", Fraction(1001, 4), 'A "big"; well'), Project("9", 0, "Bench")),
            Fraction(2001, 2),
            ((1, ((0, 1), (1, 1))), (1, ((2, 1),)), (1, ())),
            "Old Town",
        ),
        ApprovalElection(
            ("7", "A", "9"), ((1, frozenset({0, 1})), (1, frozenset({2})), (1, frozenset())), title="Old Town"
        ),
    )
    assert (file.format, file.seats, file.notes) == ("pabulib", None, ())


def test_sections_may_vary_in_order_and_case() -> None:
    loose = (
        "\nvotes;;\nVOTER_ID;Vote\n1; 7 ,9,\n2;none\n"
        "Meta\ndescription;Old Town\nBudget;10\nvote_type;Choose-1\n;\n"
        "projects\nProject_ID;Cost\n7;1\n9;2\n"
    )
    budget = read_budget(loose).elections[0]
    assert isinstance(budget, BudgetElection)
    assert [project.id for project in budget.projects] == ["7", "9"]
    assert [support for _, support in budget.voters] == [((0, 1), (1, 1)), ()]


@pytest.mark.parametrize(("sign", "end"), [(";", ",,"), (",", ",,"), ("\t", "\t")])
def test_file_saved_by_a_spreadsheet_is_read(sign: str, end: str) -> None:
    votes = 'VOTES\nvoter_id;age;vote\n1;30;"7,A"\n2;;9\n3;40;\n'
    text = (META.replace("1 000,50", "1000.50") + PROJECTS + votes).replace("; well", "").replace(";", sign)
    plain = META + PROJECTS.replace("; well", "") + VOTES
    assert read_budget(text.replace("\n", end + "\n")).elections == read_budget(plain).elections


def test_ordinal_votes_are_approvals_and_rankings() -> None:
    file = read_with_vote_type("ordinal", "VOTES\nvote\n9,7\n7,9,7\n\n")
    budget, ranked = file.elections
    assert isinstance(budget, BudgetElection)
    assert budget.voters == ((1, ((0, 1), (2, 1))), (1, ((0, 1), (2, 1))))
    assert ranked == RankedElection(("7", "A", "9"), ((1, ((2,), (0,))), (1, ((0,), (2,)))), title="Old Town")


def test_cumulative_votes_are_points_and_grades() -> None:
    file = read_with_vote_type("cumulative", "VOTES\nvoter_id;vote;points\n1;9,7;1,4\n2;;\n3;7,7;2,3\n4;None;None\n")
    budget, score = file.elections
    assert isinstance(budget, BudgetElection)
    assert [support for _, support in budget.voters] == [((0, 4), (2, 1)), (), ((0, 3),), ()]
    assert score == ScoreElection(
        ("7", "A", "9"),
        ((1, (4, None, 1)), (1, (None, None, None)), (1, (3, None, None)), (1, (None, None, None))),
        best=4,
        title="Old Town",
    )


@pytest.mark.parametrize(("points", "best"), [("1.5", 2), ("0.25", 1), ("0", 1)])
def test_points_with_decimals_are_grades_too(points: str, best: int) -> None:
    budget, score = read_with_vote_type("scoring", f"VOTES\nvote;points\n7;{points}\n").elections
    assert isinstance(budget, BudgetElection)
    assert budget.voters == ((1, ((0, Fraction(points)),)),)
    assert isinstance(score, ScoreElection)
    assert (score.ballots, score.best) == (((1, (Fraction(points), None, None)),), best)


@pytest.mark.parametrize(
    ("kind", "votes", "least", "left"),
    [
        ("approval", "vote\n7,A\n7\n9\n", "2", [((0, 1),), ((0, 1),), ()]),
        ("scoring", "vote;points\n7,A;1.5,1\n7;1\n9;3\n", "2,5", [((0, Fraction(3, 2)),), ((0, 1),), ((2, 3),)]),
    ],
)
def test_project_below_the_minimum_score_cannot_be_bought(
    kind: str, votes: str, least: str, left: list[object]
) -> None:
    file = read_budget(
        META.replace("approval", f"{kind}\nmin_project_score_threshold;{least}") + PROJECTS + "VOTES\n" + votes
    )
    budget = file.elections[0]
    assert isinstance(budget, BudgetElection)
    assert [support for _, support in budget.voters] == left
    (note,) = file.notes
    assert note.startswith(
        f"These projects have less support than min_project_score_threshold requires ({least}), so they cannot be bought: A"
    )


def test_wrong_vote_count_in_the_metadata_is_noted() -> None:
    assert read_budget(META.replace("num_votes;3", "num_votes;4") + PROJECTS + VOTES).notes == (
        "META says 4 votes, the file has 3; those in the file were counted.",
    )


def test_projects_above_the_budget_are_noted() -> None:
    file = read_budget(META + PROJECTS.replace(";500;", ";2 000 €;") + VOTES)
    assert file.notes == ("These projects cost more than the whole budget, so they cannot be bought: 7.",)


def test_duplicate_voters_are_noted() -> None:
    file = read_budget(META.replace("num_votes;3\n", "") + PROJECTS + VOTES.replace("3;40", "1;40") + ";;A\n;;A\n")
    assert file.notes == ("Line 16: voter 1 also has a vote above. Both were counted.",)
    many = read_budget(META.replace("num_votes;3\n", "") + PROJECTS + VOTES + "1;;A\n" * 9).notes
    assert (len(many), many[-1]) == (6, "And 4 more like this.")


@for_each_row(
    ("text", "rule", "line", "said"),
    [
        ("hello\n", "pabulib.section", 1, "starts with the line META"),
        (META + PROJECTS, "pabulib.section", None, "VOTES is missing"),
        (META + META + PROJECTS + VOTES, "pabulib.section", 8, "a second section META"),
        ("META\nbudget\n", "pabulib.meta", 2, "a key and a value"),
        (META + "PROJECTS\nid;cost\n", "pabulib.header", 9, "project_id is missing"),
        (META + "PROJECTS\nproject_id;price\n", "pabulib.header", 9, "cost is missing"),
        (META + PROJECTS + "VOTES\nvoter_id\n", "pabulib.header", 14, "vote is missing"),
        (META.replace("budget;1 000,50", "budget;lots") + PROJECTS + VOTES, "pabulib.budget", 6, "'lots'"),
        (
            META.replace("1 000,50", "12.000") + PROJECTS + VOTES,
            "pabulib.budget",
            6,
            "'12.000'; write 12000 or 12.0000, whichever",
        ),
        (
            META + PROJECTS.replace("250.25", "1,250") + VOTES,
            "pabulib.cost",
            11,
            "'1,250'; write 1250 or 1.2500, whichever",
        ),
        (META.replace("budget;", "money;") + PROJECTS + VOTES, "pabulib.budget", 1, "the budget in META is ''"),
        (META + "min_project_score_threshold;few\n" + PROJECTS + VOTES, "pabulib.threshold", 8, "'few'; write a"),
        (META.replace("approval", "dice") + PROJECTS + VOTES, "pabulib.type", 7, "'dice'"),
        (META.replace("vote_type", "type") + PROJECTS + VOTES, "pabulib.type", 1, "vote_type"),
        (META + "PROJECTS\nproject_id;cost\n" + VOTES, "pabulib.projects", None, "0 projects"),
        (META + PROJECTS.replace("A;250", ";250") + VOTES, "pabulib.project", 11, "no id"),
        (META + PROJECTS.replace("A;250", "7;250") + VOTES, "pabulib.project", 11, "7 is listed twice"),
        (META + PROJECTS.replace(";500;", ";-5;") + VOTES, "pabulib.cost", 10, "'-5'"),
        (META + PROJECTS + VOTES.replace("7,A", "7;A"), "pabulib.row", 15, "put commas between the projects"),
        (META + PROJECTS + VOTES.replace("7,A", "8"), "pabulib.vote", 15, "names project 8"),
        (META.replace("approval", "scoring") + PROJECTS + VOTES, "pabulib.points", 15, "2 projects and 0 points"),
        (
            META.replace("approval", "scoring") + PROJECTS + "VOTES\nvote;points\n7;-1\n",
            "pabulib.points",
            15,
            "'-1' is not",
        ),
        (META + "PROJECTS\nproject_id;cost\n7;" + "9" * 140_000 + "\n", "pabulib.row", 10, "cannot be split"),
    ],
)
def test_invalid_files_are_refused_with_the_line(text: str, rule: str, line: int | None, said: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_budget(text)
    assert fault.value.rule == rule
    assert fault.value.message.startswith(f"Line {line}: ") or line is None
    assert said in fault.value.message
