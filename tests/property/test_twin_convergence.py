"""Random equal motions by members who are apart: all nodes agree, and no minority decides."""

import pickle
from random import Random

import pytest

from tests.attacks.councils import leave
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.councils.operation_delivery import build_replica
from tests.support.harness.repetitions import repetitions
from tests.vectors.council_histories import cast_in_ballot


def write_history(random):
    """Return a council after random motions, assents, votes and epochs, and how many operations precede these."""
    street = V3World(durations={"notice": 0, "discussion": 0, "motion_epochs": random.choice((1, 2, 50))})
    world, people = street.world, street.people
    effects = [cashier_effect(street, *names) for names in (("Ben",), ("Cyd",), ("Ben", "Cyd"), ("Cyd", "Ben"))]
    effects.append({"kind": "remove", "membership": street.ids["Eve"]})
    ballot, start, voted = street.vote(effects[0]), len(world.said) - 1, set()
    motions, assents = list[bytes](), list[tuple]()
    for _ in range(45):
        who, kind = random.choice(people), random.random()
        if street.ids[who.name] not in world.council.head.members:
            continue
        world.clock += random.randrange(-5000, 5000)
        kept = [
            one.operation.id
            for one in world.said[start:]
            if world.council.dag.is_kept(world.council.dag.rows[one.operation.id])
        ]
        old = set(random.sample(kept[-6:], min(len(kept), 2)))
        if kind < 0.45 or not motions:
            motions.append(world.move(who, random.choice(effects), deps=tuple(sorted(old))))
            assents.append((who, motions[-1]))
        elif kind < 0.75:
            motion = random.choice(motions)
            assents.append((who, world.assent(who, motion, deps=tuple(sorted({*old, motion})))))
        elif kind < 0.85:
            who, assent = random.choice(assents)
            if street.ids[who.name] in world.council.head.members:
                world.say(who, "motion.withdraw", {"assent": assent}, deps=tuple(sorted({*old, assent})))
        elif kind < 0.9 and who.name not in voted:
            voted.add(who.name)
            cast_in_ballot(world, ballot, who, random.choice(("yes", "no")))
        elif kind < 0.91 and who.name == "Dov":
            leave(world, who)
        else:
            world.epoch()
    street.sleep()
    return world, start


@pytest.mark.parametrize("seed", repetitions(range(60), quick=2, long=0))
def test_nodes_agree_whatever_they_read_in_between(seed):
    random = Random(seed)
    world, start = write_history(random)
    council, links = world.council, world.council.branch.links
    for link in links[5:]:
        for effect in (effect for effect in link.effects if "assents" in effect):
            assert 2 * len({council.membership_of(id) for id in effect["assents"]}) > len(link.members)

    replica, todo = build_replica(world.said[0], world.said[1:start]), world.said[start:]
    while todo:
        ready = [one for one in todo if all(dep in replica for dep in one.operation.deps)]
        todo.remove(envelope := random.choice(ready))
        replica.insert(envelope, verified=True)
        assert envelope.operation.id in replica
        for motion in replica.pending().motions.values() if random.random() < 0.5 else ():
            replica.count(motion)
        if random.random() < 0.05:
            replica = pickle.loads(pickle.dumps(replica))
    assert replica.digest() == council.digest()
