"""Tellers take no part in appointing another delegate than a ballot names, or for longer than the charter allows."""

import pytest

from tests.life.predictions.proposals import ZED, distort, found_commune, start_tellers
from tests.support.pages.signing_scenes import ADA, BEN, DAY, Commune
from tests.vectors.council_histories import open_ballot, run_tellers

PLAIN = {"rule": "majority-simple/1"}


@pytest.mark.parametrize("is_election", [False, True])
@pytest.mark.parametrize(
    ("first", "subject", "rules"),
    [(ADA, "false consent", ["consent"]), (ADA, "false substitute", ["consent"]), (ZED, "ineligible", [])],
)
def test_only_a_false_consent_is_declined(is_election, first, subject, rules):
    us = Commune()
    effect = distort(us.term(first, BEN), subject)
    question = PLAIN
    if is_election:
        effect |= {"kind": "elect-delegates", "candidates": [*effect.pop("delegates"), None]}
        question = {"rule": "approval/1", "options": ["One", "Two", "No one"]}
    ballot = us.council.ballot_box.ballots[open_ballot(us, start_tellers(us), question, effect=effect)]
    assert [*ballot.declines.values()] == rules
    assert ballot.accepted() == (not rules)


@pytest.mark.parametrize(
    ("found", "days", "ends_early"), [(found_commune, 80, True), (found_commune, 81, False), (Commune, 81, True)]
)
def test_no_early_end_lets_a_term_exceed_the_limit(found, days, ends_early):
    us = found()
    tellers = start_tellers(us)
    ballot = open_ballot(us, tellers, PLAIN, effect=us.term(ADA, days=days, shift=10), deadline=us.clock + 10 * DAY)
    us.say(ADA, "ballot.early", {"ballot": ballot}, (ballot,))
    run_tellers(us, tellers, 5)
    assert us.council.ballot_box.ballots[ballot].ends_early() == ends_early
