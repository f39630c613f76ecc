"""Tests of the texts about a count under every voting rule: a member's vote, the bar chart, and its summary."""

import re
from fractions import Fraction
from typing import Any

import pytest

from folkmoot.formats.charts.html_bars import build_bar_rows
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.ballots.count_rounds import describe_count
from folkmoot.views.messages.ballots.vote_counts import describe_count_chart, format_choice
from folkmoot.views.queries.ballots.ballots import build_question
from folkmoot.views.queries.ballots.unwanted_options import count_unwanted
from folkmoot.views.schemas.ballots import UnwantedLine
from folkmoot.web.components.ballots.ballot_form import build_ballot_form
from folkmoot_protocol.council.federation.seat_votes import SplitChoice
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
from tests.support.harness.table_tests import for_each_row

WHO = ["Ali", "Mei", "Tom"]
MARKS: dict[str, Any] = {"best": 5}
MONEY: dict[str, Any] = {"budget": 1000, "costs": [180, 420, 900]}
ORDERS = [[[0], [1], [2]], [[1], [0], [2]], [[0], [1, 2]]]
BUYERS = [[[0, 1], [1, 1]], [[0, 1]], [[2, 1]]]


def build_sample_vote(rule: str) -> tuple[BallotQuestion, list[Any]]:
    """Return a question that is decided by this voting rule, and three votes on it."""
    shape = COUNTING_RULES[rule].takes.__name__
    if shape == "QuestionElection":
        settings = {"threshold": ["at_least", 2, 3]} if "qualified" in rule else {}
        return BallotQuestion(rule, settings=settings), [
            COUNTING_RULES[rule].answers[0],
            COUNTING_RULES[rule].answers[0],
            "abstain",
        ]
    if shape == "ApprovalElection":
        return BallotQuestion(rule, WHO), [[0], [0, 1], []]
    if shape == "ScoreElection":
        return BallotQuestion(rule, WHO, settings=MARKS), [[5, 2, 0], [4, None, 1], [3, 5, 1]]
    if shape == "RankedElection":
        return BallotQuestion(rule, WHO), ORDERS
    return BallotQuestion(rule, WHO, settings=MONEY), BUYERS


@for_each_row("rule", [name for name in COUNTING_RULES if not name.startswith("sortition")])
def test_every_rule_has_a_chart_and_a_summary(rule: str) -> None:
    question, votes = build_sample_vote(rule)
    result = tally_votes(question, [(1, vote) for vote in votes], 3, 3, b"lots")
    assert isinstance(result, dict)
    rows = build_bar_rows(question, result)
    assert rows[0].won
    assert describe_count_chart(build_question(question, 5), result, load_language())
    for row in rows:
        shares = [float(share) for share in re.findall(r'width="([\d.]+)%"', row.bar)]
        assert sum(shares) <= 100.1
    if question.options:
        assert rows[0].name == "Ali"
        assert {row.name for row in rows} | {row.other for row in rows} >= {"Ali", "Mei"}


def test_count_reduced_to_a_digest_has_no_chart() -> None:
    question, _ = build_sample_vote("irv/1")
    cut = {"elected": [0], "ranking": [[0]], "rounds": [{"digest": "00"}], "ties": None}
    assert build_bar_rows(question, cut) == []
    assert describe_count_chart(build_question(question, 5), cut, load_language()) is None


@for_each_row(
    ("rule", "chosen", "words"),
    [
        ("majority-simple/1", "abstain", "Abstain"),
        ("approval/1", [0, 1], "Ali and Mei"),
        ("approval/1", [], "None of them"),
        ("score/1", [5, None, 0], "Ali 5, Tom 0"),
        ("schulze-winning/1", [[2], [0, 1]], "Tom"),
        ("schulze-winning/1", [[2], [1], [0]], "Tom, then Mei, then Ali"),
        ("irv/1", [[0, 2]], "Ali and Tom"),
        ("equal-shares-cost/1", [[0, 1], [2, 1]], "Ali and Tom"),
        ("equal-shares-points/1", [[0, 3], [2, 7]], "Ali 3, Tom 7"),
    ],
)
def test_choice_is_described_in_words_under_every_rule(rule: str, chosen: Any, words: str) -> None:
    assert format_choice(build_question(build_sample_vote(rule)[0], 5), chosen, load_language()) == words


def test_settings_that_a_rule_does_not_use_are_ignored() -> None:
    question = BallotQuestion("score/1", [*WHO], settings={"best": 5, "costs": [], "status_quo": "as it is"})
    assert [one.cost for one in build_ballot_form(question, b"voter", b"vote").options] == [None] * len(WHO)


def test_each_member_sees_options_in_a_stable_order_of_their_own() -> None:
    question = BallotQuestion("schulze-winning/1", [*WHO, "All stays as it is"], settings={"status_quo": 3})
    orders = {
        voter: [one.place for one in build_ballot_form(question, bytes([voter]), b"vote").options]
        for voter in range(40)
    }
    assert orders == {
        voter: [one.place for one in build_ballot_form(question, bytes([voter]), b"vote").options]
        for voter in range(40)
    }
    assert len({tuple(order) for order in orders.values()}) == 6
    assert {order[-1] for order in orders.values()} == {3}


@pytest.mark.parametrize(
    ("rule", "chosen", "found"),
    [
        ("schulze-winning/1", [[2], [0, 1]], {2: 0}),
        ("irv/1", [[2], [0]], {2: 0, 0: 1}),
        ("approval/1", [0, 2], {0: True, 2: True}),
        ("score/1", [None, 0, 5], {1: 0, 2: 5}),
        ("equal-shares-cost/1", [[1, 1]], {1: True}),
        ("equal-shares-points/1", [[0, 3]], {0: 3}),
    ],
)
def test_a_changed_vote_begins_with_the_previous_choice(rule: str, chosen: Any, found: dict[int, Any]) -> None:
    form = build_ballot_form(build_sample_vote(rule)[0], b"voter", b"vote", chosen)
    assert {one.place: one.given for one in form.options if one.given is not None} == found
    assert not form.nothing
    assert build_ballot_form(build_sample_vote("approval/1")[0], b"voter", b"vote", []).nothing


@for_each_row("rule", [name for name in COUNTING_RULES if not name.startswith("sortition")])
def test_count_is_explained_under_every_rule(rule: str) -> None:
    question, votes = build_sample_vote(rule)
    result = tally_votes(question, [(1, vote) for vote in votes], 3, 3, b"lots")
    assert isinstance(result, dict)
    sentences = describe_count(build_question(question, 5), result, load_language())
    assert len(sentences) > 1
    assert all(re.fullmatch(r"[A-Z0-9].*[.\d]", line) for line in sentences), sentences
    assert "%" not in "".join(sentences)
    assert describe_count(build_question(question, 5), {"elected": [], "refused": "choice"}, load_language()) == [
        "The votes could not be counted in the way the question asked for."
    ]


@pytest.mark.parametrize(
    ("rule", "settings", "votes", "told"),
    [
        ("majority-simple/1", {}, ["yes", "no"], "With as many for as against, nothing changes."),
        ("consent/1", {}, ["agree", "block"], "It is stopped if even one person cannot live with it."),
        (
            "consent/1",
            {"block": "share", "block_threshold": ["at_least", 1, 2]},
            ["agree", "block"],
            "It is stopped if half of those who vote cannot live with it.",
        ),
        (
            "majority-qualified/1",
            {"threshold": ["at_least", 2, 3], "quorum": ["at_least", 3, 4]},
            ["yes"],
            "At least three quarters of those asked have to take part.",
        ),
    ],
)
def test_the_deciding_factor_of_a_count_is_explained(
    rule: str, settings: dict[str, Any], votes: list[Any], told: str
) -> None:
    question = BallotQuestion(rule, settings=settings)
    result = tally_votes(question, [(1, vote) for vote in votes], 3, 3, b"lots")
    assert isinstance(result, dict)
    assert told in describe_count(build_question(question, 5), result, load_language())


def test_a_tie_that_reaches_its_threshold_does_not_say_that_nothing_changes() -> None:
    question = BallotQuestion("majority-qualified/1", settings={"threshold": ["at_least", 1, 2]})
    result = tally_votes(question, [(1, "yes"), (1, "no")], 3, 3, b"lots")
    assert isinstance(result, dict)
    assert describe_count(build_question(question, 5), result, load_language()) == [
        "At least half of those who vote yes or no have to vote yes.",
        "1 of 2 did.",
    ]


def test_pairs_and_the_reason_are_shown_without_a_condorcet_winner() -> None:
    question = BallotQuestion("schulze-winning/1", WHO)
    circle = [(3, [[0], [1], [2]]), (2, [[1], [2], [0]]), (2, [[2], [0], [1]])]
    result = tally_votes(question, [(1, vote) for number, vote in circle for _ in range(number)], 7, 7, b"lots")
    assert isinstance(result, dict)
    sentences = describe_count(build_question(question, 5), result, load_language())
    assert sum(" against " in words for words in sentences) == 3
    assert sentences[-1].startswith("None of them beats all the others, so clear wins count for more than narrow ones.")


def test_lots_are_explained_with_the_reason_to_trust_them() -> None:
    question = BallotQuestion("approval/1", WHO)
    result = tally_votes(question, [(1, [0]), (1, [1])], 3, 3, b"lots")
    assert isinstance(result, dict)
    sentences = describe_count(build_question(question, 5), result, load_language())
    assert re.fullmatch(r"Ali and Mei were tied\. (Ali|Mei) was chosen by lot\.", sentences[-2])
    assert "before anyone voted" in sentences[-1]
    drawn = BallotQuestion("sortition/1", WHO)
    result = tally_votes(drawn, [], 0, 3, b"lots")
    assert isinstance(result, dict)
    first, others, why = describe_count(build_question(drawn, 5), result, load_language())
    assert re.fullmatch(r"Chosen by lot: (Ali|Mei|Tom)\.", first)
    assert others.startswith("If someone cannot do it, the next in line are: ")
    assert "before anyone voted" in why


@for_each_row("rule", [name for name, rule in COUNTING_RULES.items() if not rule.answers and "sortition" not in name])
def test_every_rule_counts_those_who_chose_no_option(rule: str) -> None:
    question, (vote, *_) = build_sample_vote(rule)
    empty = [0, None, 0] if "best" in question.settings else []

    def count(*choices: Any) -> UnwantedLine | None:
        return count_unwanted(question, {"elected": [0]}, choices)

    assert count(vote, SplitChoice(((Fraction(1, 2), vote), (Fraction(1, 2), empty)))) is None
    assert count(vote, empty) == UnwantedLine(1, False, [])
    assert count(vote, empty, empty) == UnwantedLine(2, True, [])
    assert count(empty) == UnwantedLine(1, True, ["Ali"])


def test_options_that_share_the_last_place_are_not_chosen() -> None:
    question = BallotQuestion("schulze-winning/1", WHO)
    assert count_unwanted(question, {"elected": [0]}, [[[0], [1, 2]], [[0, 1, 2]]]) == UnwantedLine(1, False, [])
