"""The plan for a new motion names every operation on which the motion has to depend."""

import pytest

from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Erase
from folkmoot_protocol.ids import parse_operation_id
from tests.support.councils.small_councils import Person, World


@pytest.mark.parametrize("kind", ["admit", "adopt", "erase"])
def test_a_planned_motion_counts_although_something_was_written_after_its_subject(kind):
    world = World()
    ada = world.founder
    request = world.request(world.invite(ada), Person("Ben"))
    proposal = world.proposal(ada)
    world.proposal(ada, "Something else")
    effect = {"admit": Admit(request), "adopt": Adopt(proposal, proposal), "erase": Erase(proposal, 1)}[kind]
    (membership,) = world.council.head.members
    plan = build_motion_plan(world.council, effect, membership)
    motion = world.move(ada, effect.data(), tuple(map(parse_operation_id, plan.needs)))
    assert motion in world.council.motions
