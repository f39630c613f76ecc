"""Whoever proposes a group's upgrade withdraws the choices that would admit someone without agreement."""

import pytest

from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.support.councils.real_charters import Street, build_setup_charter
from tests.support.councils.small_councils import Person
from tests.support.councils.unseen_decisions import accept_choice
from tests.vectors.council_histories import charter_change


@pytest.mark.parametrize("follows_plan", [False, True])
def test_a_leavers_choice_admits_no_one_after_an_upgrade_that_follows_the_plan(follows_plan):
    street = Street(build_setup_charter(2, rules=["folkmoot/6", GROUP_RULES]), 2)
    world, leaver, puppet = street.world, street.people.pop(), Person("Puppet")
    leave(world, leaver)
    choice = world.say(leaver, "council.choose", {"person": puppet.key})
    world.epoch()
    world.admit(newcomer := Person("Newcomer"), world.founder)
    street.people.append(newcomer)
    world.say(newcomer, "council.choose", {"person": Person("Needs agreement").key})
    upgrade, renaming = charter_change(world, rules=[NEWEST_RULES, GROUP_RULES]), charter_change(world, name="Ours")
    plans = [build_motion_plan(street.council, read_effect(one), street.id(newcomer)) for one in (upgrade, renaming)]
    assert [plan.choices for plan in plans] == [[format_operation_id(choice)], []]
    if follows_plan:
        world.say(newcomer, "council.uninvite", {"invitation": choice}, (choice,))
    street.agree(upgrade)
    accept_choice(world, choice, puppet)
    assert (puppet.key in street.council.head.persons()) is not follows_plan
