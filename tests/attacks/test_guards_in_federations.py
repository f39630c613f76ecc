"""The communes keep the last word with several tellers, and across changes of tellers, upgrades and restores."""

import pytest

from folkmoot_protocol.council.charter import NEWEST_RULES
from tests.attacks.councils import new_tellers
from tests.attacks.valleys import Valley
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.councils.restored_councils import back_up, build_resume
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide as decide_at_once
from tests.support.harness.repetitions import repetitions
from tests.vectors.council_histories import charter_change

pytestmark = [pytest.mark.slow, pytest.mark.versions(NEWEST_RULES)]
OLD = "folkmoot/6"


@pytest.mark.parametrize("yes", [2, 3])
@pytest.mark.parametrize("profile", repetitions(["4", "7"], quick=1, long=0))
def test_delegates_only_propose_with_several_tellers_of_which_one_is_off(profile: str, yes: int) -> None:
    valley = Valley(4, profile=profile)
    del valley.tasks[-1]
    valley.move({"kind": "remove", "membership": valley.seats[3]}, range(4))
    valley.endorse(range(yes))
    assert len(valley.council.head.seats) == (3 if yes == 3 else 4)


def test_an_endorsement_outlasts_a_change_of_tellers() -> None:
    valley = Valley(3)
    four = [Teller(f"new {number}") for number in range(4)]
    valley.start_tellers(valley.world.teller, *four)
    valley.move(new_tellers(valley.council, *four, profile="4").data(), range(3))
    valley.move({"kind": "remove", "membership": valley.seats[2]}, range(3))
    change, removal = map(valley.ask, list(valley.council.head.pending))
    valley.answer(change, range(3))
    valley.wait(HOUR)
    assert valley.council.head.profile == "4"
    valley.answer(removal, range(2))
    valley.wait(8 * DAY)
    assert len(valley.council.head.seats) == 2


def test_a_motion_that_delegates_began_under_older_rules_waits_after_the_upgrade() -> None:
    valley = Valley(4, OLD)
    removal = {"kind": "remove", "membership": valley.seats[3]}
    valley.move(removal, [0, 1])
    valley.move(charter_change(valley.world, rules=[NEWEST_RULES]), range(4))
    valley.endorse(range(4))
    valley.move(removal, [2])
    assert (len(valley.council.head.seats), len(valley.council.head.pending)) == (4, 1)


@pytest.mark.parametrize("repeats", [False, True])
def test_after_a_resume_only_a_repeated_yes_counts(repeats: bool) -> None:
    valley = Valley(3, profile="4")
    valley.move({"kind": "remove", "membership": valley.seats[2]}, range(3))
    ballot, backup = valley.ask(*valley.council.head.pending), back_up(valley.communes[0])
    valley.answer(ballot, [0, 1])
    valley.communes[0] = backup
    decide_at_once(backup, [backup.founder], build_resume(valley.world, valley.seats[0]))
    valley.carry(0)
    valley.answer(ballot, [0] * repeats)
    valley.wait(8 * DAY)
    assert len(valley.council.head.seats) == 3 - repeats
