"""Tests of pledge rounds: each member offers up to three amounts, and the first set that covers the need counts.

The sums are read from the results that tellers sign.
"""

from datetime import date
from typing import Any

import pytest
from hypothesis import given as held
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.formats.documents.result_explanation import describe_outcome, explain_rounds, format_result, list_bars
from folkmoot.formats.parsing.ballot_question import describe_answer_format, describe_terms
from folkmoot.formats.parsing.choice import format_choice, parse_choice
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.formats.parsing.pledges import (
    PledgeRound,
    PledgeTotal,
    build_pledge_question,
    list_gaps_without_largest,
    read_pledge_question,
    restore_question,
    sum_pledges,
)
from folkmoot.formats.parsing.whole_amounts import parse_needs, parse_whole_amount
from folkmoot.web.components.ballots.ballot_form import build_ballot_form
from folkmoot_protocol.council.charter import Charter, parse_charter
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice, check_question, tally_votes
from tests.support.councils.small_councils import small_charter
from tests.support.harness.table_tests import for_each_row

SEED = bytes(32)
PLAIN = parse_charter(small_charter("Mill").data())


def build_opening(question: BallotQuestion, **more: Any) -> OpenBallot:
    return OpenBallot(epoch=SEED, question=question, title=0, deadline=1, **more)


def read_as_opened(question: BallotQuestion, charter: Charter = PLAIN, **more: Any) -> BallotQuestion:
    """Return `question` as it is read from a ballot with these further fields, under this `charter`."""
    return get_ballot_question(build_opening(question, **more), charter)


def build_round(need: int, people: int, *, secret: bool = True) -> BallotQuestion:
    return read_as_opened(build_pledge_question([("", need)], people, secret))


def count_pledges(question: BallotQuestion, votes: list[list[int | None]]) -> list[PledgeTotal]:
    """Tally these votes as a node does, and return the sums of the pledges."""
    result = tally_votes(question, [(1, vote) for vote in votes], len(votes), len(votes), SEED)
    assert isinstance(result, dict)
    return sum_pledges(question, result)


@held(
    st.lists(st.integers(1, 100_000), min_size=1, max_size=3),
    st.booleans(),
    st.lists(st.lists(st.one_of(st.none(), st.integers(0, 254)), min_size=9, max_size=9), min_size=1, max_size=30),
)
def test_each_total_is_the_sum_of_the_pledged_amounts(
    wholes: list[int], secret: bool, votes: list[list[int | None]]
) -> None:
    """An older page sends None for an amount that was left out.

    wholes: how much is needed of each thing.
    secret: whether the votes are secret.
    """
    needs = [(f"thing {number}", need) for number, need in enumerate(wholes)]
    question = read_as_opened(build_pledge_question(needs, len(votes), secret))
    read = read_pledge_question(question)
    assert read is not None
    valid = [vote[: len(question.options)] for vote in votes]
    valid = [vote for vote in valid if check_choice(question, vote) is None]
    people = [read.to_amounts(vote) for vote in valid]
    for index, total in enumerate(count_pledges(question, valid) if valid else []):
        sums = [sum(amounts[index][number] for amounts in people) for number in range(3)]
        assert list(total.sums) == sums == sorted(sums)
        assert total.enough == next((number for number in range(3) if sums[number] >= wholes[index]), None)
        assert total.short == max(0, wholes[index] - sums[2])


@held(st.integers(1, 10**9), st.integers(1, 500))
def test_each_member_can_pledge_several_times_the_average(need: int, people: int) -> None:
    question = build_round(need, people)
    read = read_pledge_question(question)
    assert read is not None
    (one,) = read.needs
    assert one.worth * 254 * people >= 4 * need
    assert one.worth == 1 or str(one.worth).strip("0") in ("1", "5")
    assert check_question(question, people) is None
    assert one.each(people) * people >= need > (one.each(people) - one.worth) * people
    assert one.most < need + one.worth  # a pledge is capped at the whole need
    example = one.example(people)
    assert example == sorted(example)
    assert check_choice(question, parse_choice(question, ", ".join(map(str, example)))) is None


@held(st.lists(st.integers(0, 90), min_size=1, max_size=3).map(sorted))
def test_the_typed_amount_is_the_one_that_counts(typed: list[int]) -> None:
    question = build_round(450, 6)
    amounts = [amount * 5 for amount in typed]
    choice = parse_choice(question, ", ".join(map(str, amounts)))
    assert check_choice(question, choice) is None
    read = read_pledge_question(question)
    assert read is not None
    assert read.to_amounts(choice) == [[*amounts, *[amounts[-1]] * (3 - len(amounts))]]


def test_amounts_of_an_open_round_are_exact() -> None:
    question = build_round(42_000, 3, secret=False)
    choices = [parse_choice(question, "18000, 20501, 23000"), parse_choice(question, "21499")]
    assert choices[0] == [18_000, 2501, 2499]
    assert count_pledges(question, choices) == [PledgeTotal("", 42_000, (39_499, 42_000, 44_499), 1)]


def test_round_can_ask_for_hours_in_a_period() -> None:
    """The period is read back from the question, and does not affect the sums."""
    may = date(2027, 5, 1), date(2027, 5, 31)
    question = read_as_opened(build_pledge_question([("Hours", 120)], 3, False, days=may))
    read = read_pledge_question(question)
    assert read is not None
    assert (read.days, read.needs[0].name, read.needs[0].whole) == (may, "Hours", 120)
    assert check_question(question, 3) is None
    assert count_pledges(question, [[40, 0, 0], [80, 0, 0]]) == [PledgeTotal("Hours", 120, (120, 120, 120), 0)]


def test_omitted_later_amounts_repeat_the_earlier_one() -> None:
    """One member can give 60, another 60, and if that is not enough, 70 or 80. An older page sends no later amounts for
    the first.
    """
    question = build_round(130, 2, secret=False)
    assert count_pledges(question, [[60, None, None], [60, 10, 10]]) == [PledgeTotal("", 130, (120, 130, 140), 1)]


def test_no_lot_is_drawn_and_no_amount_wins() -> None:
    question = build_round(100, 2)
    result = tally_votes(question, [(1, [50, 0, 0]), (1, [50, 0, 0])], 2, 2, SEED)
    assert isinstance(result, dict)
    assert (result["elected"], result["ties"]) == ([0, 1, 2], None)
    assert describe_outcome(question, result) == "Enough, with the first amounts: 100 of 100."
    assert format_result(question, result) == "100 of 100"
    assert [(bar.name, bar.figure, bar.won) for bar in list_bars(question, result)] == [("Easy", "100", True)]
    assert explain_rounds(question, result) == ["Easy: 100.", "2 voted."]  # the larger amounts stay secret


def test_real_farm_example_is_covered_by_the_first_amounts() -> None:
    """The farm Crowdsalat in Dülmen asked its members how much they can pay.

    It needed 68,300 for its first year, and got 160 more in the first round (duelmenplus.de).
    """
    question = build_round(68_300, 60)
    votes: list[list[int | None]] = [[23, 0, 0]] * 58 + [[16, 4, 0], [19, 3, 3]]
    assert question.settings["costs"] == [50, 50, 50]  # a year's amounts; its shares cost 1,138 and 660
    assert count_pledges(question, votes) == [PledgeTotal("", 68_300, (68_450, 68_800, 68_950), 0)]


def test_gap_without_the_largest_pledge_is_computed() -> None:
    """If a large part of the money comes from one person, the program computes how much would be missing without it."""
    question = build_round(225, 3, secret=False)
    votes: list[list[int | None]] = [[10, 0, 0], [5, 0, 0], [215, 0, 0]]
    assert list_gaps_without_largest(question, count_pledges(question, votes), votes) == [210]
    even: list[list[int | None]] = [[75, 0, 0]] * 3
    assert list_gaps_without_largest(question, count_pledges(question, even), even) == [0]


def test_an_election_is_never_shown_as_a_round() -> None:
    """The ballot has the settings and options of a pledge round, but its effect would fill an office."""
    names = BallotQuestion("score/1", ["Ali", "Ben", "Cleo"], 1, {"best": 254, "budget": 225, "costs": [1, 1, 1]})
    assert type(read_as_opened(names)) is BallotQuestion
    question = build_pledge_question([("", 225)], 3, True)
    elect = {"kind": "elect", "office": "Treasurer", "candidates": [SEED, None, None]}
    assert isinstance(read_as_opened(question), PledgeRound)
    assert type(read_as_opened(question, effect=elect)) is BallotQuestion
    assert read_pledge_question(read_as_opened(question, effect=elect)) is None
    assert read_pledge_question(question) is None  # the raw question is not a round either


def test_weighted_ballot_is_not_a_pledge_round() -> None:
    """Weights may come from the ballot or from the classes in the charter."""
    question = build_pledge_question([("", 225)], 3, True)
    halves = [{"name": "a", "members": [format_operation_id(SEED)], "share": [1, 2]}, {"name": "b", "share": [1, 2]}]
    rules = {**PLAIN.data()["ballots"], "classes": {"by": "shares", "of": halves}}
    divided = parse_charter({**PLAIN.data(), "ballots": rules})
    assert read_pledge_question(read_as_opened(question, weights=[(SEED, 2, 1)])) is None
    assert read_pledge_question(read_as_opened(question, divided)) is None


@for_each_row(
    "settings",
    [
        {},
        {"budget": 100},
        {"budget": 100, "costs": []},
        {"budget": [], "costs": []},
        {"budget": 100, "costs": [1, 1]},
        {"budget": 100, "costs": [1, 1, 2]},
        {"budget": 100, "costs": ["1", "1", "1"]},
        {"budget": 100, "costs": [0, 0, 0]},
        {"budget": "100", "costs": [1, 1, 1]},
        {"budget": 0, "costs": [1, 1, 1]},
        {"budget": True, "costs": [1, 1, 1]},
        {"budget": 100, "costs": [1, 1, 1], "shares": "x"},
        {"budget": 100, "costs": [1, 1, 1], "classes": []},
        {"budget": 100, "costs": [1, 1, 1], "classes": ["2027-05-31", "2027-05-01"]},
        {"budget": 100, "costs": [1, 1, 1], "classes": ["2027-05-01", "2027-02-30"]},
        {"budget": 100, "costs": [1, 1, 1], "classes": ["20270501", "20270531"]},
        {"budget": 100, "costs": [1, 1, 1], "classes": [1, 2]},
    ],
)
def test_score_ballot_with_other_settings_is_not_a_pledge_round(settings: dict[str, object]) -> None:
    """The score rule ignores the other settings, so they may contain anything."""
    options = build_pledge_question([("", 100)], 3, False).options
    question = read_as_opened(BallotQuestion("score/1", options, 3, {"best": 5, **settings}))
    assert read_pledge_question(question) is None
    assert count_pledges(question, [[1, 2, 3]]) == []


@pytest.mark.parametrize("costs", [[], [1], "x", None, 5])
def test_ballot_form_ignores_invalid_costs(costs: object) -> None:
    question = BallotQuestion("score/1", ["a", "b"], 1, {"best": 5, "costs": costs})
    assert check_question(question, 3) is None
    assert [option.cost for option in build_ballot_form(question, b"voter", b"ballot").options] == [None, None]


@pytest.mark.parametrize(
    ("typed", "said"),
    [
        ("60", "60"),
        ("60, 70", "60, 70"),
        ("60, 60, 70", "60, 60, 70"),
        ("60 > 70;90", "60, 70, 90"),
        ("0 then 5", "0, 5"),
        ("٦٠", "60"),
    ],
)
def test_typed_pledges_are_parsed(typed: str, said: str) -> None:
    question = build_round(450, 6)
    choice = parse_choice(question, typed)
    assert check_choice(question, choice) is None
    assert format_choice(question, choice) == said


UNCLEAR = ["", "a", "1.000", "1,000", "1 000", "12,50", "1e3", "-5", "1'000"]
"""Amounts that are ambiguous or invalid in an answer to how much someone can give.

`tests/pages/test_pledge_answers.py` types the same ones on a phone.
"""


@for_each_row("typed", UNCLEAR)
def test_ambiguous_amounts_are_refused(typed: str) -> None:
    with pytest.raises(Refused):
        parse_whole_amount(typed)
    with pytest.raises(Refused):
        parse_choice(build_round(4500, 6, secret=False), typed)


@pytest.mark.parametrize(
    ("typed", "why"),
    [
        ("70, 60", "Write the smallest amount first"),
        ("62", "Write 60"),
        ("455", "at most 450"),
        ("5, 5, 5, 5", "one to three"),
    ],
)
def test_other_invalid_pledges_are_refused(typed: str, why: str) -> None:
    with pytest.raises(Refused, match=why):
        parse_choice(build_round(450, 6), typed)


def test_an_amount_above_the_secret_maximum_is_refused_with_advice() -> None:
    with pytest.raises(Refused, match=r"Each of you can offer at most 254 here.* say so after the round"):
        parse_choice(build_round(350, 7), "350")


def test_one_round_can_cover_several_needs() -> None:
    question = read_as_opened(build_pledge_question(parse_needs(["Euros a month = 3500", "Hours=40"]), 40, secret=True))
    assert describe_answer_format(question).startswith('"115, 140, 165; 1, 2, 3"')
    choice = parse_choice(question, "60, 75, 80; 1")
    assert format_choice(question, choice) == "60, 75, 80; 1"
    result = tally_votes(question, [(1, choice)] * 40, 40, 40, SEED)
    assert isinstance(result, dict)
    assert describe_outcome(question, result) == (
        "Not enough: 300 of 3,500 (Euros a month) is missing, even with the most that all can give. "
        "Enough, with the first amounts: 40 of 40 (Hours)."
    )
    with pytest.raises(Refused, match="each of the 2 things"):
        parse_choice(question, "60, 75")


@pytest.mark.parametrize("typed", [[], ["0"], ["3500", "40"], ["a=1", "A=2"], ["a=1"] * 10, [f"{'a' * 101}=1"]])
def test_invalid_needs_are_refused(typed: list[str]) -> None:
    with pytest.raises(Refused):
        parse_needs(typed)


def test_a_round_of_pledges_is_described() -> None:
    question = build_round(3500, 40)
    assert describe_terms(question) == ["everyone offers three amounts, and the first set that adds up to 3,500 counts"]
    assert describe_answer_format(question).startswith('"115, 140, 165"')
    assert restore_question(question) == question
