"""Tests of texts that explain a ballot's result, made from the data that tellers sign."""

import re
from fractions import Fraction
from itertools import combinations
from typing import Any

import pytest

from folkmoot.formats.documents.result_explanation import (
    describe_outcome,
    describe_ties,
    explain_rounds,
    format_result,
    list_bars,
    list_winners,
)
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, Vote, tally_votes

THREE = ["Oil", "Wood", "Gas"]


def count_votes(question: BallotQuestion, *votes: Vote, people: int = 10) -> dict[str, Any]:
    result = tally_votes(question, votes, people, people, b"seed")
    assert not isinstance(result, Refusal), result
    return result


def repeat_votes(*votes: tuple[int, Any]) -> list[Vote]:
    return [(1, choice) for count, choice in votes for _ in range(count)]


def test_a_result_is_explained_with_its_figures() -> None:
    question = BallotQuestion("majority-simple/1")
    result = count_votes(question, *repeat_votes((3, "yes"), (1, "no"), (1, "abstain")))
    assert format_result(question, result) == "3-1"
    assert describe_outcome(question, result) == "Adopted."
    assert list_winners(question, result) == []
    assert explain_rounds(question, result) == [
        "yes 3, no 1, abstain 1; 5 of 10 votes cast.",
        "Needed: more than 1/2 of yes and no (4); 3 is enough.",
    ]
    assert [(bar.name, bar.figure, bar.won) for bar in list_bars(question, result)] == [
        ("yes", "3", True),
        ("no", "1", False),
        ("abstain", "1", False),
    ]
    assert [bar.share for bar in list_bars(question, result)] == [1.0, 1 / 3, 1 / 3]
    assert describe_ties(question, result) == []


def test_a_tied_question_fails_without_a_lot() -> None:
    question = BallotQuestion("majority-simple/1")
    result = count_votes(question, *repeat_votes((2, "yes"), (2, "no")))
    assert describe_outcome(question, result) == "Rejected."
    assert explain_rounds(question, result)[-1] == (
        "There are as many votes for as against. Only the threshold counts, and no lot is drawn."
    )


def test_a_tie_that_reaches_its_threshold_is_explained() -> None:
    question = BallotQuestion("majority-qualified/1", settings={"threshold": ["at_least", 1, 2]})
    result = count_votes(question, *repeat_votes((2, "yes"), (2, "no")))
    assert describe_outcome(question, result) == "Adopted."
    assert explain_rounds(question, result)[1:] == [
        "Needed: at least 1/2 of yes and no (4); 2 is enough.",
        "There are as many votes for as against. Only the threshold counts, and no lot is drawn.",
    ]


def test_result_without_votes_is_explained() -> None:
    question = BallotQuestion("majority-simple/1")
    result = count_votes(question)
    assert format_result(question, result) == "0-0"
    assert explain_rounds(question, result) == [
        "yes 0, no 0, abstain 0; 0 of 10 votes cast.",
        "Needed: more than 1/2 of yes and no (0); 0 is not enough.",
    ]
    assert [bar.share for bar in list_bars(question, result)] == [0.0, 0.0, 0.0]


def test_a_rules_own_quorum_is_explained() -> None:
    question = BallotQuestion(
        "majority-qualified/1", settings={"threshold": ["at_least", 2, 3], "quorum": ["at_least", 1, 2]}
    )
    few = count_votes(question, *repeat_votes((3, "yes")))
    assert describe_outcome(question, few) == "Without effect: too few voted."
    assert explain_rounds(question, few)[1:] == ["The rule's quorum, at least 1/2 of the roll, is not met."]
    many = count_votes(question, *repeat_votes((4, "yes"), (2, "no")))
    assert explain_rounds(question, many)[1:] == [
        "The rule's quorum, at least 1/2 of the roll, is met.",
        "Needed: at least 2/3 of yes and no (6); 4 is enough.",
    ]


def test_the_result_of_consent_names_the_effect_of_a_block() -> None:
    question = BallotQuestion("consent/1")
    blocked = count_votes(question, *repeat_votes((4, "agree"), (1, "block")))
    assert (format_result(question, blocked), describe_outcome(question, blocked)) == (
        "4-0, 1 block",
        "Blocked, so it is not adopted.",
    )
    assert explain_rounds(question, blocked)[1] == "1 blocked it; one is enough for that."
    share = BallotQuestion("consent/1", settings={"block": "share", "block_threshold": ["at_least", 1, 4]})
    stopped = count_votes(share, *repeat_votes((4, "agree"), (2, "block")))
    assert format_result(share, stopped) == "4-0, 2 blocks"
    assert explain_rounds(share, stopped)[1] == "2 blocked it; at least 1/4 of all votes cast is enough for that."
    refers = BallotQuestion("consent/1", settings={"block": "refers"})
    assert describe_outcome(refers, count_votes(refers, (1, "block"))).startswith("Referred back")
    agreed = count_votes(question, *repeat_votes((4, "agree"), (1, "disagree")))
    assert format_result(question, agreed) == "4-1"
    assert explain_rounds(question, agreed)[1].startswith(
        "Needed: more than 1/2 of all who agree, disagree or block (5)"
    )


def test_approvals_and_scores_are_drawn_as_bars() -> None:
    approval = BallotQuestion("approval/1", THREE)
    result = count_votes(approval, *repeat_votes((3, [1]), (2, [0, 1]), (1, [])))
    assert (format_result(approval, result), describe_outcome(approval, result)) == ("Wood", "Chosen: Wood.")
    assert explain_rounds(approval, result) == ["Wood 5, Oil 2, Gas 0; 6 voted.", "Order: Wood > Oil > Gas."]
    assert [(bar.name, bar.won) for bar in list_bars(approval, result)] == [
        ("Wood", True),
        ("Oil", False),
        ("Gas", False),
    ]
    grades = BallotQuestion("majority-judgement/1", THREE, settings={"best": 3})
    judged = count_votes(grades, *repeat_votes((2, [3, 1, None]), (1, [0, 3, 0])))
    assert explain_rounds(grades, judged)[0] == "Oil: the majority's grade is 3 (2 x 3, 1 x 0)."
    assert list_bars(grades, judged) == []


def test_explanation_of_a_run_off_lists_every_round() -> None:
    question = BallotQuestion("irv/1", THREE)
    result = count_votes(question, *repeat_votes((3, [[0]]), (2, [[1], [2]]), (1, [[2]])))
    assert explain_rounds(question, result)[0] == "Round 1: Oil 3, Wood 2, Gas 1; Gas is eliminated."
    assert "no further choice 1" in explain_rounds(question, result)[1]


def test_the_exclusion_among_equally_weak_candidates_is_explained() -> None:
    votes = repeat_votes((6, [[0]]), (3, [[1]]), (2, [[2]]), (1, [[3], [2]]))
    four = ["Oil", "Wood", "Gas", "Sun"]
    result = count_votes(question := BallotQuestion("irv/1", four), *votes)
    assert explain_rounds(question, result)[1] == (
        "Round 2: Oil 6, Wood 3, Gas 3; Gas is eliminated (Wood had equally few votes, but more in an earlier round)."
    )
    result = count_votes(question := BallotQuestion("stv-scottish/1", four), *votes)
    assert explain_rounds(question, result)[2] == (
        "Stage 3, exclusion of Gas (Wood had equally few votes, but more in an earlier round): "
        "Oil 6.00000, Wood 3.00000, no further choice 3.00000."
    )


def test_an_election_without_the_quota_is_explained() -> None:
    question = BallotQuestion("stv-scottish/1", THREE, seats=2)
    lines = explain_rounds(question, count_votes(question, *repeat_votes((3, [[0]]), (2, [[1]]), (1, [[2]]))))
    assert "Elected: Oil." in lines[0]
    assert lines[-2].endswith(
        " Elected without reaching the quota, because there are only as many candidates left as seats: Wood."
    )


def test_an_order_that_voters_did_not_decide_is_explained() -> None:
    question = BallotQuestion("approval/1", THREE, seats=2)
    lines = explain_rounds(question, count_votes(question, *repeat_votes((3, [0, 2]), (1, [1]))))
    assert lines[-1] == "Oil and Gas are tied, and all are chosen. They are listed in the order of the options."
    assert explain_rounds(question, count_votes(question, *repeat_votes((3, [0, 1, 2]))))[-1].endswith("; 3 voted.")


def test_explanation_of_stv_lists_stages_and_lots() -> None:
    question = BallotQuestion("stv-scottish/1", THREE, seats=2)
    result = count_votes(question, *repeat_votes((3, [[0]]), (1, [[1]]), (1, [[2]])))
    lines = explain_rounds(question, result)
    assert lines[0] == (
        "Stage 1, first preferences: Oil 3.00000, Wood 1.00000, Gas 1.00000. The quota is 2.00000. Elected: Oil."
    )
    ties = describe_ties(question, result, f=1)
    assert ties[0].startswith("Wood and Gas had the fewest votes in round")
    assert "fixed before anyone voted" in ties[1]
    assert ties[2] == "One dishonest counting computer could at most have withheld a number after seeing the others."
    assert describe_ties(question, result, f=3)[2].startswith("3 dishonest counting computers")
    assert "trust" in describe_ties(question, result)[2]


def test_ties_between_projects_are_explained_as_purchases() -> None:
    question = BallotQuestion("equal-shares-cost/1", THREE, settings={"budget": 20, "costs": [9, 9, 20]})
    (lines, *_) = describe_ties(question, count_votes(question, *repeat_votes((2, [[0, 1], [1, 1]]))))
    assert lines in (
        "Oil and Wood were tied. Oil was bought first, by lot.",
        "Oil and Wood were tied. Wood was bought first, by lot.",
    )


def test_explanation_of_schulze_lists_every_pair_and_the_strongest_chains() -> None:
    question = BallotQuestion("schulze-winning/1", THREE, settings={"status_quo": 2})
    result = count_votes(question, *repeat_votes((3, [[1], [2], [0]]), (2, [[0], [1], [2]])))
    assert explain_rounds(question, result) == [
        "Wood against Oil: 3 to 2.",
        "Gas against Oil: 3 to 2.",
        "Wood against Gas: 5 to 0.",
        "Excluded, because they do not beat 'Gas' by more than 1/2: Oil.",
        "Strongest chains of majorities: Wood to Gas 5 (the other way round 0).",
        "Order: Wood > Gas > Oil.",
    ]


def test_long_list_of_pairs_is_truncated() -> None:
    question = BallotQuestion("schulze-margins/1", [f"Option {number}" for number in range(12)])
    result = count_votes(question, (1, [[number] for number in range(12)]))
    lines = explain_rounds(question, result)
    assert "... and 42 more pairs." in lines
    assert ", and 54 more." in lines[-2]


def test_a_tie_at_the_last_seat_is_explained() -> None:
    question = BallotQuestion("approval/1", THREE)
    result = count_votes(question, *repeat_votes((1, [0]), (1, [1])))
    assert describe_ties(question, result)[0].startswith("Oil and Wood were tied for the last place.")


def test_the_purchases_from_a_budget_are_explained() -> None:
    settings = {"budget": 10, "costs": [5, 6, 7]}
    question = BallotQuestion("equal-shares-cost/1", THREE, settings=settings)
    result = count_votes(question, *repeat_votes((2, [[0, 1]]), (2, [[1, 1]])))
    assert explain_rounds(question, result) == [
        "Oil is bought: supporters paid at most 2.50 each; 5 is left.",
        "Wood is not bought: its supporters had only 5 left.",
        "Gas is not bought: no one supports it.",
    ]
    completed = BallotQuestion(
        "equal-shares-cost-add1-utilitarian/1", ["Oil", "Wood"], settings={"budget": 20, "costs": [9, 10]}
    )
    lines = explain_rounds(completed, count_votes(completed, *repeat_votes((3, [[0, 1]]), (1, [[1, 1]]))))
    assert any("raised by" in line or "is added from what was left" in line for line in lines)


@pytest.mark.parametrize("completion", ["", "-add1", "-utilitarian", "-add1-utilitarian"])
@pytest.mark.parametrize("worth", ["cost", "cardinality"])
def test_no_round_of_a_budget_names_more_money_than_is_left(worth: str, completion: str) -> None:
    costs = {"Shed": 25, "Laundry": 30, "Garden": 15, "Tools": 10}
    settings = {"budget": 60, "costs": list(costs.values())}
    question = BallotQuestion(f"equal-shares-{worth}{completion}/1", list(costs), settings=settings)
    ticks = [[[one, 1] for one in pair] for pair in combinations(range(4), 2)]
    for first, second in combinations(ticks, 2):
        left = 60
        for line in explain_rounds(question, count_votes(question, (2, first), (1, second))):
            if bought := re.match(r"(\w+) is (?:bought|added)", line):
                left -= costs[bought[1]]
            if said := re.search(r"([\d.]+) is left", line):
                assert float(said[1]) == left, line
            if said := re.search(r"had only ([\d.]+) left", line):
                assert float(said[1]) <= left, line


def test_a_weighted_question_keeps_its_fractions() -> None:
    question = BallotQuestion("majority-simple/1")
    result = count_votes(question, (Fraction(1, 2), "yes"), (Fraction(1, 3), "no"))
    assert format_result(question, result) == "1/2-1/3"
    assert [bar.share for bar in list_bars(question, result)] == [1.0, 2 / 3, 0.0]


def test_rounds_too_long_for_a_record_are_named_by_their_digest() -> None:
    question = BallotQuestion("approval/1", THREE)
    result = {**count_votes(question, (1, [0])), "rounds": [{"digest": "00"}]}
    assert "their digest" in explain_rounds(question, result)[0]
    assert list_bars(question, result) == []


def test_lots_that_do_not_fit_in_a_record_are_named_by_their_digest() -> None:
    question = BallotQuestion("approval/1", THREE)
    result = {**count_votes(question, (1, [0])), "ties": {"lots": [{"digest": "00"}], "outcomes": [], "complete": True}}
    lines = describe_ties(question, result)
    assert "their digest" in lines[0]
    assert "before anyone voted" in lines[1]


def test_an_uncountable_vote_is_reported() -> None:
    question = BallotQuestion("approval/1", THREE)
    refused: dict[str, Any] = {"elected": [], "refused": "choice"}
    assert format_result(question, refused) == "not countable"
    assert describe_outcome(question, refused) == "It could not be counted (choice)."
    assert explain_rounds(question, refused) == ["The votes could not be counted with this rule."]
    assert describe_outcome(question, {"elected": [], "rounds": [], "ranking": []}) == "Nothing was chosen."


@pytest.mark.parametrize("purpose", ["surplus", "buy"])
def test_lots_for_other_purposes_are_explained_too(purpose: str) -> None:
    question = BallotQuestion("approval/1", THREE)
    lots = [{"round": 1, "purpose": purpose, "among": [0, 2], "chosen": 2}]
    assert describe_ties(question, {"ties": {"lots": lots}})[0] == (
        f"Oil and Gas were tied in round 2 ({purpose}). Gas was chosen by lot."
    )
