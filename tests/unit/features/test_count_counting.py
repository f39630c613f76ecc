from pathlib import Path

import pytest

from folkmoot.errors import Refused
from folkmoot.features.count.counting import CountedElection, count_file
from folkmoot.formats.file_formats.elections import ElectionFile, read_blt, read_cvotes, read_pabulib, read_preflib
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot_protocol.counting.elections import BudgetElection, RankedElection
from tests.support.harness.table_tests import for_each_row

HALL = Path("hall")
WARD = "3 2\n6 1 2 0\n3 2 0\n2 3 2 0\n0\nAnn\nBo\nCyd\nThe ward\n"
BUDGET = (
    "META\nbudget;100\nvote_type;approval\nPROJECTS\nproject_id;cost;name\n10;60;Oven\n9;50;\nB;60;Well\n"
    "VOTES\nvote\n10\n10,9\n9,B\nB\n"
)
APPROVALS = "# ALTERNATIVE NAME 1: Ann\n# ALTERNATIVE NAME 2: Bo\n# ALTERNATIVE NAME 3: Ann\n2: 1,{2,3}\n2: {2,3},1\n"


def read_ward() -> ElectionFile:
    return read_blt(WARD.split("\n"))


def read_budget() -> ElectionFile:
    return read_pabulib(BUDGET.split("\n"))


def read_approvals() -> ElectionFile:
    return read_preflib(APPROVALS.split("\n"), categories=True)


def count_with_rule(
    file: ElectionFile, rule: str, *, seats: int | None = None, all_ties: bool = False
) -> CountedElection:
    return count_file(file, find_rule(rule), seats=seats, all_ties=all_ties)


@pytest.mark.parametrize(
    ("name", "found"),
    [("stv-scottish/1", "stv-scottish/1"), ("irv", "irv/1"), ("equal-shares-cost", "equal-shares-cost/1")],
)
def test_the_version_may_be_left_out(name: str, found: str) -> None:
    assert find_rule(name).name == found


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("schulze", "can mean schulze-margins/1 or schulze-winning/1. Write the full name."),
        ("schulze-winnig/1", "can mean schulze-winning/1 or"),
        ("stv-scottish/2", "did you mean stv-scottish/1?"),
        ("stv", "did you mean stv-scottish/1?"),
        ("zzz", "There are: approval, consent, equal-shares, "),
        ("", "There are: approval, consent, equal-shares, "),
    ],
)
def test_unknown_rule_is_refused_with_suggestions(name: str, said: str) -> None:
    with pytest.raises(Refused) as refused:
        find_rule(name)
    assert refused.value.rule == "count.rule"
    assert said in refused.value.message


def test_seats_argument_overrides_the_file() -> None:
    assert count_with_rule(read_ward(), "stv-scottish/1").result.elected == (0, 1)
    assert count_with_rule(read_ward(), "stv-scottish/1", seats=1).result.elected == (0,)
    assert count_with_rule(read_ward(), "irv/1", seats=1).result.elected == (0,)


@for_each_row(
    ("file", "rule", "seats", "broken", "said"),
    [
        (read_ward(), "irv/1", None, "irv.seats", "fills 1 seat, not 2"),
        (read_ward(), "stv-scottish/1", 4, "count.seats", "4 seats for 3 candidates"),
        (read_ward(), "approval/1", None, "count.form", "approval/1 needs approvals; this file has rankings."),
        (read_ward(), "equal-shares-cost/1", None, "count.form", "support for projects with costs (or approvals)"),
        (read_ward(), "majority-simple/1", None, "count.form", "answers to one question"),
        (read_ward(), "sortition/1", None, "count.form", "a list of people to draw from"),
        (read_budget(), "irv/1", None, "count.form", "has support for projects with costs and approvals"),
        (read_budget(), "equal-shares-cost/1", 2, "count.seats", "Leave out --seats"),
        (read_approvals(), "equal-shares-cost/1", None, "count.seats", "add --seats N"),
        (read_cvotes(["Ann > Bo"]), "stv-scottish/1", None, "count.seats", "add --seats N"),
    ],
)
def test_files_that_do_not_fit_the_rule_are_refused(
    file: ElectionFile, rule: str, seats: int | None, broken: str, said: str
) -> None:
    with pytest.raises(Refused) as refused:
        count_with_rule(file, rule, seats=seats)
    assert refused.value.rule == broken
    assert said in refused.value.message


def test_unranked_candidates_are_last_if_the_file_says_so() -> None:
    votes = ["#/Candidates: Ann;Bo;Cyd", "Ann * 2", "Bo > Cyd", "Cyd > Ann"]
    last = count_with_rule(read_cvotes(votes), "schulze-winning/1").as_json()
    assert last["ranking"] == [["Ann", "Cyd"], ["Bo"]]
    ignored = count_with_rule(read_cvotes(["#/Implicit Ranking: false", *votes]), "schulze-winning/1").as_json()
    assert ignored["ranking"] == [["Bo"], ["Cyd"], ["Ann"]]
    plain = count_with_rule(read_cvotes(votes), "irv/1").election
    assert isinstance(plain, RankedElection)
    assert plain.ballots[0] == (2, ((0,),))


def test_stv_result_is_converted_to_json() -> None:
    assert count_with_rule(read_ward(), "stv-scottish/1").as_json() == {
        "rule": "stv-scottish/1",
        "elected": [0, 1],
        "ranking": [["Ann"], ["Bo"], ["Cyd"]],
        "rounds": [["6.00000", "3.00000", "2.00000"], ["4.00000", "4.99998", "2.00000"]],
        "ties": None,
    }


def test_budget_result_is_converted_to_json() -> None:
    count = count_with_rule(read_budget(), "equal-shares-cost/1", all_ties=True)
    assert count.is_budget
    assert [count.get_label(number) for number in range(3)] == ["Oven [10]", "9", "Well [B]"]
    assert count.as_json() == {
        "rule": "equal-shares-cost/1",
        "elected": ["9"],
        "ranking": [],
        "rounds": [
            {"kind": "purchase", "project": "9", "rho": "1/2", "price": 25, "paying": 2, "drained": 2, "left": 50},
            {"kind": "shortfall", "project": "10", "supporters": 2, "funds": 25},
            {"kind": "shortfall", "project": "B", "supporters": 2, "funds": 25},
        ],
        "ties": {"outcomes": [["9"]], "complete": True, "decided": []},
    }


def test_tied_projects_are_listed_in_json() -> None:
    file = read_pabulib(BUDGET.replace("9;50;", "9;40;").replace("10;60", "10;40").replace("B;60", "B;40").split("\n"))
    count = count_with_rule(file, "equal-shares-cost-utilitarian/1", all_ties=True)
    assert count.as_json()["elected"] == ["10", "B"]
    assert count.as_json()["ties"] == {
        "outcomes": [["10", "9"], ["10", "B"], ["9", "B"]],
        "complete": True,
        "decided": [{"round": 0, "purpose": "elect", "among": ["10", "9", "B"], "chosen": "10"}],
    }


def test_equal_shares_elects_a_committee_from_approvals() -> None:
    count = count_with_rule(read_approvals(), "equal-shares-cardinality/1", seats=2, all_ties=True)
    assert isinstance(count.election, BudgetElection)
    assert not count.is_budget
    assert (count.names, count.get_id(2), count.get_label(2)) == (("Ann", "Bo", "Ann"), 2, "Ann (no. 3)")
    assert count.as_json()["elected"] == [0, 1]
    assert count.as_json()["ties"] == {
        "outcomes": [[0, 1], [0, 2]],
        "complete": True,
        "decided": [{"round": 1, "purpose": "elect", "among": [1, 2], "chosen": 1}],
    }


def test_under_scottish_rules_a_ballot_ends_at_a_skipped_rank() -> None:
    file = read_blt(["3 1", "4 1 0", "3 2 0", "2 3 - 2 0", "0", "Ann", "Bo", "Cyd", "T"])
    scottish = count_with_rule(file, "stv-scottish/1")
    assert (scottish.result.elected, scottish.notes) == (
        (0,),
        ("1 ballot skips a place. With this rule, only the places before it count.",),
    )
    assert count_with_rule(file, "irv/1").result.elected == (1,)


@pytest.mark.parametrize("parts", [1, 10])
def test_fractional_weights_give_a_fractional_quota(parts: int) -> None:
    weights = [f"0.{'0' * (parts // 10)}{share}" for share in (7, 1, 2)]
    text = "3 2\n{} 1 2 0\n{} 2 0\n{} 3 0\n0\nAnn\nBo\nCyd\nT".format(*weights)
    count = count_with_rule(read_blt(text.split("\n")), "stv-scottish/1")
    assert count.result.elected == (0, 1)
    first = count.result.rounds[0]
    assert [votes * parts for votes in first.votes] == [70_000, 10_000, 20_000]
    assert first.quota == 33_333 // parts
    assert "weights were read as parts of one" in count.notes[0]


def test_more_seats_than_candidates_are_noted() -> None:
    file = read_cvotes(["#/Candidates: Ann;Bo", "#/Number of Seats: 3", "Ann"])
    assert count_with_rule(file, "stv-scottish/1").notes == (
        "The file says 3 seats for 2 candidates, so everyone is elected. If that is wrong, add --seats N.",
    )
    assert count_with_rule(file, "stv-scottish/1", seats=1).notes == ()


def test_grades_with_decimals_are_counted_exactly() -> None:
    votes = (
        BUDGET[: BUDGET.index("VOTES")].replace("approval", "scoring") + "VOTES\nvote;points\n10,9;4.5,4\n9,B;0.25,1\n"
    )
    file = read_pabulib(votes.split("\n"))
    assert count_with_rule(file, "score/1").as_json()["rounds"] == [{"sums": ["9/2", "17/4", 1], "cast": 2}]
    judged = count_with_rule(file, "majority-judgement/1")
    assert judged.result.elected == (1,)
    assert judged.notes == ("The grades have decimals, so the rounds show them multiplied by 4.",)


def test_title_comes_from_the_file_or_its_name() -> None:
    assert count_file(read_ward(), find_rule("stv-scottish/1"), name="file").title == "The ward"
    assert count_file(read_budget(), find_rule("equal-shares-cost/1"), name="file").title == "file"
