"""Tests of finding the ancestors of many operations at once."""

from random import Random

import pytest

from folkmoot_protocol.log.ancestor_search import AncestorSearch
from tests.support.councils.small_councils import World


def test_map_pasts_equals_past_among_for_each_operation():
    world, chance = World(), Random(0)
    ids = [world.council.id]
    for _ in range(20):
        deps = tuple(sorted({ids[0], *chance.choices(ids, k=2)}))
        ids.append(world.say(world.founder, "comment.write", {"on": ids[0], "text": 0}, texts=("Yes.",), deps=deps))
    dag = world.council.dag
    everything = [dag.rows[id] for id in ids]
    for size in range(10):
        rows, some = chance.sample(everything, 8), chance.sample(everything, size)
        assert dag.map_pasts(rows, some) == {row: dag.past_among([row], some) for row in rows}


@pytest.mark.parametrize("seed", range(20))
def test_a_continued_search_finds_exactly_the_ancestors(seed):
    chance, deps, depth, pasts = Random(seed), [[]], [0], [{0}]
    for row in range(1, 60):
        deps.append([chance.randrange(max(0, row - chance.choice([2, 8, 60])), row) for _ in range(2)])
        depth.append(1 + max(depth[dep] for dep in deps[row]))
        pasts.append({row}.union(*(pasts[dep] for dep in deps[row])))
    search = AncestorSearch(depth, deps.__getitem__)
    for row in [*sorted(chance.choices(range(60), k=200)), *chance.choices(range(60), k=50)]:
        wanted = chance.choices(range(row + 1), k=chance.randrange(3))
        assert search.includes_all(row, wanted) == pasts[row].issuperset(wanted)


def test_an_operation_does_not_inherit_the_past_of_one_that_was_undone():
    world = World()
    first, second = (world.say(world.founder, "merge", {}, deps=(world.council.id,)) for _ in range(2))
    dag = world.council.dag
    for parent in (first, second):
        operation = world.draft(world.founder.device_seed(), "merge", {}, deps=(parent,)).operation
        row = dag.add(operation, [dag.rows[parent]], 0, 0, root=False)
        assert dag.builds_on_incrementally(operation.id, [first]) is (parent == first)
        dag.undo(row)
