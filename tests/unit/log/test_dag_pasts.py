"""Tests of finding the ancestors of many operations at once."""

from random import Random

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
