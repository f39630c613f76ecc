"""Checking the form of a choice gives the verdict that counting it would give, under every rule."""

from collections import Counter

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice, check_question, tally_votes

NUMBERS = st.integers(-1, 4) | st.sampled_from([100, 101, 2**64 - 1, -(2**63)])
WORDS = st.sampled_from(["yes", "no", "abstain", "agree", "disagree", "block", "Yes", ""])
SCALARS = NUMBERS | WORDS | st.sampled_from([None, True, False, b"", {}])
ANY_CHOICE = st.recursive(SCALARS, lambda inner: st.lists(inner, max_size=4), max_leaves=6)
THRESHOLDS = st.sampled_from([["at_least", 2, 3], ["more_than", 1, 2], ["at_least", 1, 1]])


@st.composite
def draw_question(draw, rule):
    """Draw a valid question under this rule."""
    if rule.takes is QuestionElection:
        required = dict.fromkeys(rule.required, THRESHOLDS)
        terms = st.fixed_dictionaries(required, optional={"quorum": THRESHOLDS})
        return BallotQuestion(rule.name, settings=draw(terms))
    size = draw(st.integers(1, 4))
    terms = {}
    if rule.takes is ScoreElection:
        terms["best"] = draw(st.sampled_from([1, 3, 100]))
    elif rule.takes is BudgetElection:
        terms["budget"] = draw(st.integers(0, 9))
        terms["costs"] = draw(st.lists(st.integers(0, 9), min_size=size, max_size=size))
    elif "status_quo" in rule.settings and draw(st.booleans()):
        terms["status_quo"] = draw(st.integers(0, size - 1))
    most = {"irv/1": 1, "sortition/1": size}.get(rule.name, 5)
    return BallotQuestion(rule.name, list("abcd"[:size]), draw(st.integers(1, most)), terms)


def draw_nearly_valid(rule, size):
    """Return a strategy for choices that have the form which a rule takes, with some numbers out of range."""
    options = st.lists(st.integers(0, size), max_size=size + 1, unique=True)
    forms = {
        ApprovalElection: options | options.map(sorted),
        ScoreElection: st.lists(NUMBERS | st.none(), min_size=size, max_size=size),
        RankedElection: st.lists(options, max_size=3) | options.map(lambda order: [[one] for one in order]),
        BudgetElection: st.lists(st.tuples(st.integers(0, size), NUMBERS).map(list), max_size=size).map(sorted),
    }
    return forms.get(rule.takes, WORDS)


@pytest.mark.parametrize("name", COUNTING_RULES)
def test_checking_a_choice_gives_the_verdict_of_a_count(name):
    rule = COUNTING_RULES[name]
    accepted = Counter()

    @settings(max_examples=15)
    @given(draw_question(rule), st.data())
    def compare(question, data):
        assert check_question(question, 5) is None
        choices = st.one_of(ANY_CHOICE, *[draw_nearly_valid(rule, len(question.options))] * 2)
        for choice in data.draw(st.lists(choices, min_size=6, max_size=6)):
            result = tally_votes(question, [(1, choice)], 1, 1, b"")
            refusal = check_choice(question, choice)
            assert refusal == (result if isinstance(result, Refusal) else None)
            accepted[refusal is None] += 1

    compare()
    assert accepted[False]
    assert bool(accepted[True]) == (name != "sortition/1")
