"""Tests of votes as people type them."""

from typing import Any

import pytest

from folkmoot.errors import Refused
from folkmoot.formats.parsing.choice import format_choice, format_exact_choice, list_readings, parse_choice, read_choice
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from tests.support.harness.table_tests import for_each_row

OPTIONS = ["Oil stove", "Wood stove", "Nothing"]
ASKED = {
    "yes or no": BallotQuestion("majority-simple/1"),
    "consent": BallotQuestion("consent/1"),
    "irv": BallotQuestion("irv/1", OPTIONS),
    "stv": BallotQuestion("stv-scottish/1", OPTIONS, seats=2),
    "schulze": BallotQuestion("schulze-winning/1", OPTIONS),
    "approval": BallotQuestion("approval/1", OPTIONS),
    "score": BallotQuestion("score/1", OPTIONS, settings={"best": 5}),
    "budget": BallotQuestion("equal-shares-cost/1", OPTIONS, settings={"budget": 10, "costs": [5, 6, 7]}),
    "points": BallotQuestion("equal-shares-points/1", OPTIONS, settings={"budget": 10, "costs": [5, 6, 7]}),
}


@for_each_row(
    ("asked", "text", "choice", "words"),
    [
        ("yes or no", " YES ", "yes", "yes"),
        ("yes or no", "n", "no", "no"),
        ("consent", "bl", "block", "block"),
        ("irv", "Wood stove > oil", [[1], [0]], "Wood stove > Oil stove"),
        ("irv", "2>1 = 3", [[1], [0, 2]], "Wood stove > Oil stove = Nothing"),
        ("irv", "none", [], "nobody"),
        ("stv", "wood > oil", [[1], [0]], "Wood stove > Oil stove"),
        ("schulze", "#2", [[1], [0, 2]], "Wood stove > Oil stove = Nothing"),
        ("schulze", "nothing", [[2], [0, 1]], "Nothing > Oil stove = Wood stove"),
        ("schulze", "oil > wood > nothing", [[0], [1], [2]], "Oil stove > Wood stove > Nothing"),
        ("approval", "nothing, wood", [1, 2], "Wood stove, Nothing"),
        ("approval", "none", [], "none"),
        ("approval", "Nothing", [2], "Nothing"),
        ("budget", "nothing", [[2, 1]], "Nothing"),
        ("budget", "", [], "none"),
        ("score", "oil=5, wood = 0", [5, 0, None], "Oil stove=5, Wood stove=0"),
        ("budget", "wood, oil", [[0, 1], [1, 1]], "Oil stove, Wood stove"),
        ("points", "wood=3, nothing=1", [[1, 3], [2, 1]], "Wood stove=3, Nothing=1"),
    ],
)
def test_a_choice_is_parsed_and_formatted(asked: str, text: str, choice: Any, words: str) -> None:
    question = ASKED[asked]
    assert parse_choice(question, text) == choice
    assert format_choice(question, choice) == words
    assert parse_choice(question, words) == choice


@for_each_row(
    ("asked", "text", "reason"),
    [
        ("yes or no", "maybe", "Answer one of yes, no, abstain"),
        ("yes or no", "", "Answer one of"),
        ("consent", "a", "Answer one of agree, abstain"),
        (
            "irv",
            "Gas",
            "is not an option. Write a name, or a position with its #: #1 Oil stove, #2 Wood stove, #3 Nothing",
        ),
        ("irv", "wood, oil", "is not an option"),
        ("stv", "wood > oil = nothing", "two options cannot share a place. Put one after the other. Write: "),
        ("irv", "4", "is not an option"),
        ("irv", "wood > wood", "twice"),
        ("approval", "wood, wood", "at most once"),
        ("score", "wood", "has no grade"),
        ("score", "wood=9", "on the scale from 0 to 5"),
        ("score", "wood=-1", "not a whole number"),
        ("points", "wood=3, wood=1", "named twice"),
        ("budget", "wood=x", "not a whole number"),
    ],
)
def test_an_invalid_choice_is_refused(asked: str, text: str, reason: str) -> None:
    with pytest.raises(Refused) as refused:
        parse_choice(ASKED[asked], text)
    assert reason in str(refused.value)


def test_a_vote_for_an_option_called_nobody_counts_for_that_option() -> None:
    question = BallotQuestion("schulze-winning/1", ["ana", "cleo", "Nobody"], settings={"status_quo": 2})
    assert parse_choice(question, "Nobody") == [[2], [0, 1]]
    assert format_choice(question, []) == "none"
    assert parse_choice(question, "none") == []
    every = BallotQuestion("approval/1", ["None of them", "Nobody", "Nothing"])
    assert parse_choice(every, format_choice(every, [])) == []


def test_option_name_may_contain_separators() -> None:
    options = ["Rent = 2", "Beans, peas", "Both > none"]
    assert parse_choice(BallotQuestion("approval/1", options), "Beans, peas") == [1]
    ranked = BallotQuestion("irv/1", options)
    assert parse_choice(ranked, "rent = 2") == [[0]]
    assert parse_choice(ranked, "Both > none") == [[2]]
    assert parse_choice(ranked, "beans, peas > Rent = 2") == [[1], [0]]


def test_ambiguous_prefix_is_refused() -> None:
    with pytest.raises(Refused, match="matches several options"):
        parse_choice(BallotQuestion("approval/1", ["Stove", "Stool"]), "sto")


def test_an_options_name_takes_precedence_over_its_number() -> None:
    question = BallotQuestion("approval/1", ["2", "1"])
    assert parse_choice(question, "1") == [1]
    assert parse_choice(question, "#1") == [0]


def test_option_named_like_a_list_of_others_is_refused_as_ambiguous() -> None:
    question = BallotQuestion("approval/1", ["Keep", "Sell", "Keep, Sell", "Rent, let"])
    with pytest.raises(Refused, match="also a list of others"):
        parse_choice(question, "keep, sell")
    assert parse_choice(question, "#1, #2") == [0, 1]
    assert parse_choice(question, "#3") == [2]
    assert parse_choice(question, "rent, let") == [3]


def test_option_name_cannot_inject_a_line_into_a_refusal() -> None:
    with pytest.raises(Refused, match=r"is not an option. .*: #1 Red Adopted, #2 Blue\."):
        parse_choice(BallotQuestion("approval/1", ["Red\nAdopted", "Blue"]), "green")


DAYS = ["Friday, 2 April", "Saturday, 3 April", "Sunday, 4 April"]


@for_each_row(
    ("option", "text"),
    [
        ("🍕 Pizza", "Pizza"),
        ("✅ Yes", "yes"),
        ("❌ No", "no"),
        ("No, thanks", "no"),
        ("€50", "50"),
        ("€50", "50 €"),
        ("€1,000", "1,000"),
        ("€10-€20", "10-20"),
        ("19:30", "19.30"),
        ("19:30", "19"),
        ("Room #2", "Room 2"),
        ("COVID-19 fund", "covid 19 fund"),
        ("9.1.2027", "9/1/2027"),
    ],
)
def test_a_plainer_form_chooses_the_only_option_that_fits(option: str, text: str) -> None:
    assert parse_choice(BallotQuestion("approval/1", ["November", option]), text) == [1]


@for_each_row(
    ("options", "text", "reason"),
    [
        (["André", "Andrea"], "Andre", "matches several"),
        (["André Roy", "Andrea Li"], "Andre", "matches several"),
        (["🍕 Pizza", "Pizza bianca"], "Pizza", "matches several"),
        (["€50", "$50"], "50", "matches several"),
        (["October", "November"], "no", "not an option"),
        (["Januar", "Mai"], "ja", "not an option"),
        (["Allotment", "Roof"], "all", "not an option"),
        (["€50", "€100"], "$50", "not an option"),
        (["€50", "€100"], "-50", "not an option"),
        (["-€50", "€100"], "50", "not an option"),
        (["👍 Tea 👎 Cake", "Soup"], "👎 Tea 👍 Cake", "not an option"),
        (DAYS, "Friday, 2", "also a list of others"),
    ],
)
def test_an_answer_that_may_mean_something_else_is_refused(options: list[str], text: str, reason: str) -> None:
    with pytest.raises(Refused, match=reason):
        parse_choice(BallotQuestion("approval/1", options), text)


@for_each_row(("rule", "choice"), [("approval/1", [0, 2]), ("score/1", [1, None, 3]), ("irv/1", [[2], [0, 1]])])
def test_a_printed_list_of_names_with_separators_reads_back(rule: str, choice: Any) -> None:
    for options in (DAYS, ["1,5 kg", "2 kg", "2,5 kg"], ["Rent = 2", "Roof", "Fee > 5"]):
        question = BallotQuestion(rule, options, settings={"best": 5} if rule == "score/1" else {})
        assert parse_choice(question, format_choice(question, choice)) == choice


@pytest.mark.parametrize(
    "typed", ["oil stove, -wood stove", "oil stove, - wood stove", "!wood stove", "\u2212Wood stove"]
)
def test_a_sign_against_an_option_is_not_a_vote_for_it(typed: str) -> None:
    with pytest.raises(Refused):
        parse_choice(ASKED["approval"], typed)


def test_an_option_may_begin_with_a_minus() -> None:
    question = BallotQuestion("approval/1", ["-Ana", "Ben"])
    assert parse_choice(question, "-ana, ben") == [0, 1]
    with pytest.raises(Refused, match="may mean a vote against 'Ben'"):
        parse_choice(question, "-ana, -ben")


BENCHES = ["2 benches", "3 benches", "4 benches"]


@for_each_row(
    ("rule", "options", "value", "choice"),
    [
        ("approval/1", BENCHES, "#3, 3 BENCHES", [1, 2]),
        ("approval/1", OPTIONS, "1, 3", [0, 2]),
        ("approval/1", ["Plan 1", "Plan 2", "12 plans"], "1, 2", [0, 1]),
        ("approval/1", ["2", "3", "4"], "3", [1]),
        ("approval/1", BENCHES, [2], [2]),
        ("equal-shares-points/1", ["Roof", "Rent = 2", "Tea"], "Rent = 2", [[1, 1]]),
    ],
)
def test_a_program_names_options_in_full_or_by_position(rule: str, options: list[str], value: Any, choice: Any) -> None:
    settings = ASKED["points"].settings if "points" in rule else {}
    assert read_choice(BallotQuestion(rule, options, settings=settings), value) == choice


@for_each_row(
    ("asked", "options", "text", "offered"),
    [
        ("approval", BENCHES, "#1, 3", ["2 benches, 4 benches", "2 benches, 3 benches"]),
        ("approval", ["1 day", "2 days", "5 days"], "3", ["5 days"]),
        ("approval", ["3 days", "1 week", "3 weeks"], "3", ["3 weeks", "3 days"]),
        ("approval", ["#2", "#3", "#5"], "#3", ["#5", "#02"]),
        ("approval", OPTIONS, "wood", ["Wood stove"]),
        ("approval", ["André", "Andrea"], "Andre", ["André", "Andrea"]),
        ("approval", ["Rent -3 %", "Later"], "Rent 3", []),
        ("approval", ["Rent +3 %", "Later"], "Rent 3", ["Rent +3 %"]),
        ("approval", ["-5 degrees", "Warm"], "-5 d", ["#1"]),
        ("approval", ["Oak", "None of these"], "none", ["None of these", "nobody"]),
        ("irv", ["Room 2", "Hall", "Yard"], "hall > 1", ["Hall > Room 2"]),
        ("score", BENCHES, "3=5", ["4 benches=5", "3 benches=5"]),
        ("yes or no", [], "y", ["yes"]),
        ("consent", [], "a", ["agree", "abstain"]),
    ],
)
def test_a_program_is_refused_a_guess_and_offered_its_readings(
    asked: str, options: list[str], text: str, offered: list[str]
) -> None:
    question = BallotQuestion(ASKED[asked].rule, options, settings=ASKED[asked].settings)
    with pytest.raises(Refused):
        read_choice(question, text)
    readings = list_readings(question, text)
    assert [format_exact_choice(question, one) for one in readings] == offered
    assert [read_choice(question, one) for one in offered] == readings


@for_each_row(
    ("asked", "options", "value"),
    [
        ("score", BENCHES, {"3": 5}),
        ("irv", BENCHES, ["#1", ["3"]]),
        ("approval", OPTIONS, ["Wood"]),
        ("approval", ["Oak", "Ash", "#1, #2"], "#1, #2"),
        ("points", ["Rent", "Rent = 2", "Tea"], "Rent = 2"),
    ],
)
def test_no_other_form_of_a_choice_is_guessed(asked: str, options: list[str], value: Any) -> None:
    with pytest.raises(Refused):
        read_choice(BallotQuestion(ASKED[asked].rule, options, settings=ASKED[asked].settings), value)
