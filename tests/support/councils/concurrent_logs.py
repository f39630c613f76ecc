"""Logs in which many members act at once, and a teller that reads them as they arrive.

Each function in `CASES` takes a size, and returns a `World` and the number of operations that only prepare the case.
"""

from protocol.council.teller_tasks.ballots import RECEIPT_INTERVAL
from protocol.council.teller_tasks.next_action import TellerTasks
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import Person, World, small_charter
from tests.vectors.council_histories import PunctualWitness, run_tellers

ARRIVAL_INTERVAL = 5
"""The time between the arrivals of two operations, ms."""


def found(size):
    """Return a council of `size` that admits by majority, its members, and the length of its log."""
    terms = {
        "size": {"min": 1, "max": 500, "reason": "a test"},
        "durations": {"notice": 0, "discussion": 0, "grace": 60},
    }
    world = World(charter=small_charter(thresholds={"admission": ["at_least", 1, 500]}, **terms))
    people = [world.founder, *(Person(f"P{number}") for number in range(1, size))]
    for person in people[1:]:
        move_admission(world, person)
    while world.epoch():
        pass
    change = {"kind": "charter", "charter": small_charter(**terms).data(), "replaces": world.council.charter.digest()}
    motion = world.move(world.founder, change)
    for person in people[1:]:
        world.assent(person, motion)
    world.epoch()
    assert len(world.council.head.members) == size
    assert world.council.charter.thresholds["admission"].majority
    return world, people, len(world.said)


def move_admission(world, person):
    request = world.request(world.invite(world.founder), person)
    return world.move(world.founder, {"kind": "admit", "request": request}, (request,))


def build_office(world, number=0):
    return {"kind": "office", "office": f"Cook {number}", "members": [world.council.id]}


def open_ballot(world, person, **position):
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    body |= {"deadline": world.clock + 3_600_000, "effect": build_office(world)}
    return world.say(person, "ballot.open", body, texts=("Shall we?",), **position)


def move_in_parallel(world, count):
    deps = tuple(world.council.heads())
    for number in range(count):
        world.move(world.founder, build_office(world, number), deps=deps)


def pass_at_once(world, people, motion):
    deps = world.council.draft((motion,)).deps
    for person in people[1 : len(people) // 2 + 1]:
        world.assent(person, motion, deps=deps)


def pass_in_turn(world, people, motion):
    for person in people[1 : len(people) // 2 + 1]:
        world.assent(person, motion)


def parallel_motions(count):
    world, _, start = found(3)
    move_in_parallel(world, count)
    return world, start


def comments_written_offline(count):
    world, people, start = found(3)
    last = proposal = world.proposal(world.founder)
    world.move(world.founder, build_office(world))
    for _ in range(count):
        last = world.say(
            people[1], "comment.write", {"on": proposal, "text": 0}, texts=("Yes.",), deps=tuple({last, proposal})
        )
    return world, start


def simultaneous_assents(count):
    world, people, start = found(count)
    motion = world.move(world.founder, build_office(world))
    pass_at_once(world, people, motion)
    assert world.council.passed(motion)
    return world, start


def simultaneous_votes(count, *, after_idle_act=False):
    world, people, start = found(count)
    ballot = open_ballot(world, world.founder)
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 1)
    if after_idle_act:
        world.say(people[1], "member.return", {})
    deps = world.council.draft((ballot,)).deps
    for person in people:
        world.say(person, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, deps=deps)
    return world, start


def motions_after_an_idle_act(count):
    """A member returns without having been away. Only ordering the log shows that this decides nothing."""
    world, people, start = found(3)
    world.say(people[1], "member.return", {})
    move_in_parallel(world, count)
    return world, start


def votes_after_an_idle_act(count):
    return simultaneous_votes(count, after_idle_act=True)


def simultaneous_admissions(count, agree=pass_at_once):
    """Thirty members admit `count` applicants, each by a bare majority."""
    world, people, start = found(30)
    for motion in [move_admission(world, Person(f"New {number}")) for number in range(count)]:
        agree(world, people, motion)
    world.epoch()
    assert len(world.council.head.members) == 30 + count
    return world, start


CASES = (
    parallel_motions,
    comments_written_offline,
    simultaneous_assents,
    simultaneous_votes,
    motions_after_an_idle_act,
    votes_after_an_idle_act,
)


class Reader(PunctualWitness):
    """A node that has the first `start` operations of a log. `elapsed` is its teller's stopwatch, ms."""

    def __init__(self, world, start):
        self.council, self.elapsed = build_replica(world.said[0], world.said[1:start]), 0
        self.teller = TellerTasks(self.council, world.teller.seed, self, stopwatch=lambda: self.elapsed)
        self._world, self._start = world, start
        self._arrivals = {}

    def received(self, operation):
        return self._arrivals.get(operation)

    def read(self, *, as_teller=True):
        """Insert the other operations. A teller looks for work after each, and once more when every wait is over."""
        for envelope in self._world.said[self._start :]:
            self.elapsed += ARRIVAL_INTERVAL
            now = self._arrivals[envelope.operation.id] = self._world.clock + self.elapsed
            self.council.insert(envelope, verified=True)
            if as_teller:
                self.teller.poll(now)
        if as_teller:
            self.elapsed += RECEIPT_INTERVAL
            self.teller.poll(self._world.clock + self.elapsed)
