"""Tests of the reasons that members are given when adding a program's key has no effect."""

from folkmoot.views.queries.motions.redundant_actions import find_redundant_reason
from tests.attacks.councils import found_with_members
from tests.support.councils.program_keys import enrol
from tests.support.councils.small_councils import seed


def test_ineffective_enrolment_of_a_program_has_a_reason() -> None:
    world, (_, ben) = found_with_members("Ben", rules=["folkmoot/5"], limits={"devices": 2})
    assert find_redundant_reason(world.council, enrol(world, ben)) is None
    world.epoch()
    assert find_redundant_reason(world.council, enrol(world, ben)) == "this device has already been added."
    assert find_redundant_reason(world.council, enrol(world, ben, bot=seed("another bot"))) == (
        "the member already has as many devices and programs as the charter allows. "
        "First remove one: moot device revoke DEVICE."
    )
