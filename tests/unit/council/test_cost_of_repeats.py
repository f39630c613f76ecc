"""One member repeats an operation. The work of nodes and tellers must grow no faster than the log."""

import gc

import pytest

from bench._repeated_bodies import list_bodies
from bench._repeater import Repeater
from folkmoot_protocol.council.rules import RULES_BY_VERSION
from tests.attacks.councils import copy_council
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.harness.repetitions import repetitions
from tests.support.harness.step_counter import count_instructions
from tests.vectors.council_histories import cast_in_ballot, run_tellers

IN_SEQUENCE = [version for version, rules in RULES_BY_VERSION.items() if rules.decisions_in_sequence]
NEWEST_AND_OLDEST = repetitions([IN_SEQUENCE[-1], *IN_SEQUENCE[:-1]], quick=2, long=0)


def count_steps(work, *arguments):
    with count_instructions() as count:
        work(*arguments)
    return count.steps


def test_a_count_leaves_out_what_the_garbage_collector_would_run():
    def allocate():
        return [[] for _ in range(5 * gc.get_threshold()[0])]

    count_steps(allocate)
    undisturbed = count_steps(allocate)
    gc.callbacks.append(lambda phase, details: None)
    try:
        assert count_steps(allocate) == undisturbed
    finally:
        gc.callbacks.pop()


@pytest.mark.slow
@pytest.mark.parametrize("version", IN_SEQUENCE)
def test_a_teller_does_not_process_all_open_motions_again_for_each_new_one(version):
    street, costs = V3World(rules=[version]), []
    for _ in range(20):
        street.world.move(street.people[4], cashier_effect(street, "Eve"))
        costs.append(count_steps(run_tellers, street.world, street.duty, 0))
    assert len(street.world.council.pending().motions) == 20
    assert costs[-1] <= costs[3]


@pytest.mark.slow
@pytest.mark.parametrize("version", NEWEST_AND_OLDEST)
def test_motions_do_not_each_search_the_log_for_their_authors_vote_against_them(version):
    street, costs = V3World(rules=[version]), []
    eve, effect = street.people[4], cashier_effect(street, "Eve")
    cast_in_ballot(street.world, street.vote(effect), eve, "no")
    for _ in range(3):
        for _ in range(10):
            street.world.move(eve, effect)
        costs.append(count_steps(copy_council(street.world).pending))
    assert costs[2] - costs[1] <= 1.02 * (costs[1] - costs[0])


@pytest.mark.slow
@pytest.mark.parametrize("version", NEWEST_AND_OLDEST)
def test_an_epoch_costs_the_same_however_many_acts_are_postponed(version):
    street = V3World("Ben", rules=[version])
    world = street.world
    acts = [world.say(street.people[1], kind, {}) for kind in ["member.absent", "member.return"] * 48]
    world.epoch()
    assert world.council.head.acts == tuple(world.council.pending().acts)
    assert world.council.head.acts[0].id == acts[16]
    costs = [count_steps(world.epoch) for _ in range(5)]
    assert costs[0] <= 1.02 * costs[3]
    assert [effect["reason"] for link in world.council.branch.links[-6:] for effect in link.effects] == acts


def test_a_teller_answers_each_repeated_vote_on_an_agenda_item_and_accepts_only_the_first():
    repeater = Repeater("assembly.open", list_bodies())
    ballots = [repeater.council.ballot_box.ballots[repeater.write(repeater.name)] for _ in range(3)]
    repeater.run_teller()
    assert ballots[0].accepted()
    assert [list(ballot.declines.values()) for ballot in ballots] == [[], ["item"], ["item"]]


@pytest.mark.long
def test_no_kind_of_operation_and_no_effect_costs_more_the_more_often_it_is_repeated():
    def repeat(repeater):
        repeater.write(repeater.name)
        repeater.run_teller()

    def measure(repeater, skipped):
        for _ in range(skipped):
            repeater.write(repeater.name)
        repeat(repeater)
        return min(count_steps(repeat, repeater) for _ in range(2))

    bodies, growing, invalid = list_bodies(), {}, set()
    for name in bodies:
        repeater = Repeater(name, bodies)
        has_quota = name.startswith(("ballot.open", "ballot.cast", "proxy.cast", "assembly."))
        early, late = measure(repeater, 128 if has_quota else 8), measure(repeater, 30)
        assert repeater.replay().digest() == repeater.council.digest()
        if late > early + 150:
            growing[name] = early, late
        if repeater.written[name][1] in repeater.council.without_effect:
            invalid.add(name)
    assert not growing
    assert invalid == {"council.found", *(name for name in bodies if name.startswith("teller."))}
