from dataclasses import replace

import pytest

from folkmoot_protocol.council.epoch.motions import MAX_ASSENTS, MAX_MOTIONS, MotionCount, is_stale, limit_motions
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operation_outcomes import RefusedOperation
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import Membership
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, World, seed


def make_motion(n: int, moved: int = 0) -> Motion:
    return Motion(seed("motion", n), moved, Remove(seed("member")), {})


def make_count(assents: int) -> MotionCount:
    ids = tuple(sorted(seed("assent", n) for n in range(assents)))
    return MotionCount(frozenset(Membership(id) for id in ids), ids, assents, 1, True)


def test_a_record_has_a_limited_number_of_motions() -> None:
    motions = [(make_motion(n), make_count(1)) for n in range(MAX_MOTIONS + 5)]
    assert limit_motions(motions) == motions[:MAX_MOTIONS]
    assert limit_motions(motions[:3]) == motions[:3]
    assert limit_motions([]) == []


def test_a_record_has_a_limited_number_of_assents() -> None:
    third = MAX_ASSENTS // 3
    motions = [(make_motion(n), make_count(third)) for n in range(5)]
    assert limit_motions(motions) == motions[:3]
    wide = [
        (make_motion(0), make_count(third)),
        (make_motion(1), make_count(MAX_ASSENTS)),
        (make_motion(2), make_count(1)),
    ]
    assert limit_motions(wide) == wide[:1]


def test_a_motion_is_stale_after_the_charters_number_of_epochs() -> None:
    state = replace(World().council.head, number=60, turns=tuple(range(1, 61)))
    age = state.charter.durations.motion_epochs
    assert not is_stale(state, make_motion(0, moved=61 - age))
    assert is_stale(state, make_motion(0, moved=60 - age))


@pytest.mark.parametrize("rules", ["folkmoot/3", "folkmoot/4", "folkmoot/5"])
def test_a_newcomer_cannot_assent_before_the_epoch_that_admits_her(rules: str) -> None:
    """A newcomer is a member, and can agree to motions, only once the tellers have signed her admission. Otherwise one
    old member and one newcomer could decide as if there were only one member.
    """
    world, (ada,) = found_with_members(rules=[rules])
    ben = Person("Ben")
    request = world.request(world.invite(ada), ben)
    motion = world.move(ada, {"kind": "admit", "request": request}, (request,))
    early = world.draft(ben.device_seed(), "motion.assent", {"motion": motion}, (motion,))
    assert isinstance(world.insert(early), RefusedOperation)
    world.epoch()
    office = world.move(ada, {"kind": "office", "office": "Cook", "members": [request]})
    standing = world.council.count(world.council.pending().motions[office])
    assert (len(standing.yes), standing.of, standing.met) == (1, 2, False)
