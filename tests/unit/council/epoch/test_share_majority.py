"""Tests of the majority of shares that some decisions need beside that of heads."""

from collections.abc import Callable

import pytest

from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import lacks_shares
from tests.attacks.councils import copy_council
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import repetitions
from tests.vectors.council_histories import PunctualWitness, run_tellers
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA
from tests.vectors.share_rules import STORIES, build_rekey, found_owners, secret_shares_vector, share_rules_vector

DAY = 86_400_000


@pytest.mark.slow
@pytest.mark.parametrize("build", [share_rules_vector, secret_shares_vector])
def test_each_rule_about_shares_has_the_expected_epoch(build: Callable[[], object]) -> None:
    assert build()  # Each step asserts its effects.


@pytest.mark.slow
@pytest.mark.parametrize("profile", repetitions(["4", "3-absence"], quick=1, long=0))
def test_shares_count_alike_with_several_tellers(profile: str) -> None:
    cases = found_owners(profile=profile)
    for story in STORIES:
        story(cases)  # Each step asserts its effects.
    assert copy_council(cases).digest() == cases.council.digest()


def test_a_count_says_when_only_shares_are_missing() -> None:
    cases = found_owners()
    effect, counts = cases.amend(purpose="to sell the roof"), []
    motions = []
    for who in (BEN, CYD, DAN, EVA, ADA):
        motions.append(cases.move(who, effect))
        count = cases.council.count(cases.council.pending().motions[motions[0]])
        counts.append((count.shares, count.needed, count.lacks_shares, count.idle, count.met))
    assert counts[2:] == [
        ((300, 1000), 4, False, False, False),
        ((400, 1000), 5, True, False, False),
        ((1000, 1000), 4, False, False, True),
    ]


@pytest.mark.parametrize(
    ("rules", "days", "accepted"), [("folkmoot/6", 13, False), ("folkmoot/6", 15, True), ("folkmoot/5", 1, True)]
)
def test_an_owner_has_two_weeks_to_object_to_new_keys(rules: str, days: int, accepted: bool) -> None:
    cases = found_owners(rules)
    ballot = cases.ballot(cases.ask(build_rekey(cases, ADA), deadline=cases.clock + days * DAY))
    run_tellers(cases, [TellerTasks(cases.council, cases.teller.seed, PunctualWitness())], 0)
    assert (ballot.accepted(), ballot.refused()) == (accepted, not accepted)


@pytest.mark.parametrize(("third", "is_lacking"), [(None, True), (DAN, False)])
def test_exactly_half_of_the_shares_is_too_little_in_a_ballot(third: Person | None, is_lacking: bool) -> None:
    cases = found_owners()
    id = cases.ask(build_rekey(cases, ADA), deadline=cases.clock + 15 * DAY)
    cases.cast(BEN, id, "yes")
    cases.cast(CYD, id, "no")
    if third is not None:
        cases.cast(third, id, "yes")
    ballot = cases.ballot(id)
    assert lacks_shares(ballot, read_effect(ballot.body.effect), [*ballot.casts.values()], None) is is_lacking
