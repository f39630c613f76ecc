"""The one spelling of a choice is counted like every other."""

from random import Random

import pytest

from folkmoot_protocol.tellers.ballot_question import tally_votes
from folkmoot_protocol.tellers.choice_spelling import is_same_choice, normalize_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion

BUDGET = {"budget": 9, "costs": [3, 4, 5]}


def draw_grades(dice):
    return [dice.choice([None, 0, 1, 5]) for _ in range(3)]


def draw_ranking(dice):
    return [[option] for option in dice.sample(range(3), dice.randint(0, 3))]


def draw_points(dice):
    return [[option, dice.randint(0, 2)] for option in range(3) if dice.random() < 0.7]


@pytest.mark.parametrize(
    ("rule", "seats", "settings", "draw", "spellings"),
    [
        ("score/1", 1, {"best": 5}, draw_grades, ([5, None, 0], [5, 0, 0])),
        ("majority-judgement/1", 1, {"best": 5}, draw_grades, ([None, None, None], [0, 0, 0])),
        ("irv/1", 1, {}, draw_ranking, ([[2], [0]], [[2], [0], [1]])),
        ("stv-scottish/1", 2, {}, draw_ranking, ([[2], [0]], [[2], [0], [1]])),
        ("schulze-winning/1", 1, {}, draw_ranking, ([[2, 0]], [[0, 2]])),
        ("equal-shares-cost/1", 1, BUDGET, draw_points, ([[0, 0], [1, 2]], [[1, 1]])),
        ("equal-shares-points/1", 1, BUDGET, draw_points, ([[0, 0], [1, 2]], [[1, 2]])),
        ("approval/1", 1, {}, lambda dice: [dice.randrange(3)], ([0, 2], [0, 2])),
    ],
)
def test_the_one_spelling_never_changes_a_result(rule, seats, settings, draw, spellings):
    question = BallotQuestion(rule, options=["Oak", "Ash", "Elm"], seats=seats, settings=settings)
    other, normal = spellings
    assert normalize_choice(question, other) == normal
    assert is_same_choice(question, other, normal)
    assert not is_same_choice(question, other, "yes")

    def find_winners(choices):
        result = tally_votes(question, [(1, one) for one in choices], len(choices), len(choices), b"seed")
        return set(result["elected"])

    dice = Random(rule)
    for _ in range(30):
        choices = [normal, *(draw(dice) for _ in range(dice.randint(0, 6)))]
        assert find_winners(choices) == find_winners([normalize_choice(question, one) for one in choices])
