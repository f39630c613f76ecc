"""Tests of how `Council` adds the everyday subjects to `CoreCouncil`."""

import pytest

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.core import CoreCouncil
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import leave
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person, World, small_charter


def found_both(world: World) -> tuple[CoreCouncil, Council]:
    core, full = CoreCouncil.found(world.said[0]), Council.found(world.said[0])
    for envelope in world.said[1:]:
        core.insert(envelope)
        full.insert(envelope)
    return core, full


def test_only_a_council_with_accounts_has_its_teller_report_entries() -> None:
    ada, ben = Person("Ada"), Person("Ben")
    world = World(charter=small_charter(rules=[NEWEST_RULES]))
    world.admit(ben, ada)
    write_entry(world, ben, (ben, 60), (ada, -60))
    kinds = []
    for council in found_both(world):
        tasks = TellerTasks(council, world.teller.seed, None)
        actions = [tasks.poll(world.clock + delay) for delay in (0, 60_000)]
        kinds.append([action.kind for action in actions if action is not None])
    assert kinds == [[], ["teller.entries"]]


def test_every_declared_subject_is_computed() -> None:
    for council in found_both(World()):
        computed = [*council.fold._subjects, *council.fold.bulk_subjects]
        assert sorted(type(subject).__name__ for subject in computed) == council.list_subjects()


@pytest.mark.parametrize(("rules", "is_early"), [("folkmoot/1", False), (NEWEST_RULES, True)])
def test_only_the_later_rules_decide_before_the_epoch(rules: str, is_early: bool) -> None:
    ada, ben = Person("Ada"), Person("Ben")
    world = World(charter=small_charter(rules=[rules]))
    world.admit(ben, ada)
    proposal = world.proposal(ada)
    motion = world.move(ada, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    assent = world.assent(ben, motion)
    council = world.council
    before = council.pending().motions[motion]
    assert council.count(before).met
    assert council.ended(before, assent) is None
    leave(world, ben)
    assert [council.passed(motion), council.adopted(proposal) is not None, bool(council.gone())] == [is_early] * 3
    world.epoch()
    assert not council.passed(motion)
    assert len(council.gone()) == 1
    assert len(council.count(before).yes) == 1  # Ben's assent no longer counts.
