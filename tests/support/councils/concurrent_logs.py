"""Logs in which many members act at once, and tellers that read them as they arrive.

Each function in `CASES` takes a size and a number of tellers. It returns the arguments of `Reader`: a `World`, the
number of operations that only prepare the case, and for secret ballots the tellers' keys.
"""

from itertools import cycle, islice, zip_longest

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Content, Draft
from tests.attacks.councils import QuorumWorld, membership
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.real_charters import EarlyWitness
from tests.support.councils.secret_ballots import RULES, MemoryKeys, encrypt_vote
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.support.harness.built_once import built_once
from tests.vectors.council_histories import run_tellers

ARRIVAL_INTERVAL = 5
"""The time between the arrivals of two operations, ms."""
MEETING_SIZE = 25
"""The number of members in the cases in which each can act repeatedly."""
_BALLOT_LENGTH = 3_600_000


@built_once
def found(size, tellers=1, **terms):
    """Return a council of `size` that admits by majority, its members, and the length of its log."""
    terms |= {
        "tellers": str(tellers),
        "size": {"min": 1, "max": 500, "reason": "a test"},
        "durations": {"notice": 0, "discussion": 0, "grace": 60},
    }
    charter = small_charter(thresholds={"admission": ["at_least", 1, 500]}, **terms)
    world = QuorumWorld(charter=charter, tellers=tuple(Teller(f"hall {number}") for number in range(tellers)))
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


def open_ballot(world, person, deps=None, **fields):
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    body |= {"deadline": world.clock + _BALLOT_LENGTH, **fields}
    return world.say(person, "ballot.open", body, tuple(fields.get("secret", ())), texts=("Shall we?",), deps=deps)


def cast_yes(world, person, ballot, deps):
    world.say(person, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, deps=tuple({ballot, *deps}))


def let_tellers_answer(world, keys=()):
    pairs = zip_longest(world.tellers, keys)
    run_tellers(world, [TellerTasks(world.council, one.seed, EarlyWitness(), keys=own) for one, own in pairs], 1)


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


def take_turns(count, tellers, act):
    """Let the members of a meeting take turns with `act(world, person, number, deps)`, without seeing each other."""
    world, people, start = found(MEETING_SIZE, tellers)
    deps = tuple(world.council.heads())
    for number, person in enumerate(islice(cycle(people), count)):
        act(world, person, number, deps)
    return world, start


def parallel_motions(count, tellers=1):
    return take_turns(count, tellers, lambda world, who, n, deps: world.move(who, build_office(world, n), deps=deps))


def identical_motions(count, tellers=1):
    return take_turns(count, tellers, lambda world, who, n, deps: world.move(who, build_office(world), deps=deps))


def simultaneous_ballots(count, tellers=1):
    return take_turns(count, tellers, lambda world, who, n, deps: open_ballot(world, who, deps))


def idle_acts(count, tellers=1):
    """Members return without having been away. Only ordering the log shows that this decides nothing."""
    return take_turns(count, tellers, lambda world, who, n, deps: world.say(who, "member.return", {}, deps=deps))


def comments_written_offline(count, tellers=1):
    world, people, start = found(3, tellers)
    last = proposal = world.proposal(world.founder)
    world.move(world.founder, build_office(world))
    for _ in range(count):
        last = world.say(
            people[1], "comment.write", {"on": proposal, "text": 0}, texts=("Yes.",), deps=tuple({last, proposal})
        )
    return world, start


def simultaneous_assents(count, tellers=1):
    world, people, start = found(count, tellers)
    motion = world.move(world.founder, build_office(world))
    pass_at_once(world, people, motion)
    assert world.council.passed(motion)
    return world, start


def simultaneous_votes(count, tellers=1, *, after_idle_act=False, ends_early=False):
    world, people, _ = found(count, tellers)
    ballot = open_ballot(world, world.founder, effect=build_office(world))
    if ends_early:
        world.say(world.founder, "ballot.early", {"ballot": ballot}, (ballot,))
    let_tellers_answer(world)
    start = len(world.said)
    if after_idle_act:
        world.say(people[1], "member.return", {})
    deps = world.council.heads()
    for person in people:
        cast_yes(world, person, ballot, deps)
    return world, start


def votes_that_end_a_ballot(count, tellers=1):
    return simultaneous_votes(count, tellers, ends_early=True)


def votes_after_an_idle_act(count, tellers=1):
    return simultaneous_votes(count, tellers, after_idle_act=True)


def secret_votes(count, tellers=1):
    world, people, _ = found(count, tellers, rules=RULES)
    keys = [MemoryKeys() for _ in world.tellers]
    let_tellers_answer(world, keys)
    named = world.council.ballot_box.keys.to_name([teller.key for teller in world.council.head.tellers])
    ballot = world.council.ballot_box.ballots[open_ballot(world, world.founder, secret=named)]
    let_tellers_answer(world, keys)
    start, deps = len(world.said), world.council.draft((ballot.id,)).deps
    body = {"ballot": ballot.id, "revision": 0, "choice": None, "sealed": 0}
    for person in people:
        vote = Content(b"", encrypt_vote(ballot, membership(world, person), "yes"))
        world.insert(world.draft(person.device_seed(), "ballot.cast", body, contents=(vote,), deps=deps))
    assert len(ballot.casts) == count
    return world, start, keys


def motions_after_an_idle_act(count, tellers=1):
    world, people, start = found(3, tellers)
    world.say(people[1], "member.return", {})
    move_in_parallel(world, count)
    return world, start


def ballots_after_idle_acts(count, tellers=1):
    def act(world, person, number, deps):
        world.say(person, "member.return", {}, deps=deps)
        open_ballot(world, person, deps)

    return take_turns(count, tellers, act)


def mixture(count, tellers=1):
    """Each turn has a proposal, a comment, a motion, a ballot, and a vote in that ballot."""

    def act(world, person, number, deps):
        proposal = world.say(person, "proposal.open", {"title": 0, "text": 1}, texts=("Heat", "A stove."), deps=deps)
        world.say(person, "comment.write", {"on": proposal, "text": 0}, texts=("Yes.",), deps=(proposal,))
        world.move(person, build_office(world, number), deps=deps)
        cast_yes(world, person, open_ballot(world, person, deps), deps)

    return take_turns(count, tellers, act)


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
    identical_motions,
    comments_written_offline,
    simultaneous_assents,
    simultaneous_ballots,
    simultaneous_votes,
    votes_that_end_a_ballot,
    secret_votes,
    idle_acts,
    motions_after_an_idle_act,
    votes_after_an_idle_act,
    ballots_after_idle_acts,
    mixture,
)


class Reader(EarlyWitness):
    """A log with the first `start` operations of `world`, which all its tellers share.

    `elapsed` is the tellers' stopwatch, and `began` the time at its start, ms.
    `published` has the kinds of their operations.
    """

    def __init__(self, world, start, keys=()):
        self.council, self.elapsed, self.published = build_replica(world.said[0], world.said[1:start]), 0, []
        self.tellers = [
            TellerTasks(self.council, teller.seed, self, keys=own, stopwatch=lambda: self.elapsed)
            for teller, own in zip_longest(world.tellers, keys)
        ]
        self._unread, self.began = world.said[start:], world.clock
        self.arrivals = {}

    @property
    def now(self):
        return self.began + self.elapsed

    def received(self, operation):
        return self.arrivals.get(operation, super().received(operation))

    def read(self, *, as_teller=True, at_once=False):
        """Insert the other operations, and let the tellers work until a minute after the last.

        at_once: whether they arrive in one sync. Otherwise the tellers look for work after each.
        """
        for envelope in self._unread:
            if as_teller and envelope.operation.kind == "council.epoch":
                continue  # The tellers sign their own.
            self.elapsed += 0 if at_once else ARRIVAL_INTERVAL
            self.insert(envelope)
            if as_teller and not at_once:
                self.work(0)
        if as_teller:
            self.work(60_000)

    def work(self, duration):
        """Let the tellers publish all that is due within so many ms."""
        end = self.now + duration
        while True:
            if any([self._publish(teller) for teller in self.tellers]):  # noqa: C419  # Every teller acts.
                continue
            wake = min((teller.wake for teller in self.tellers if teller.wake is not None), default=end + 1)
            if (wake := max(wake, self.now + 1)) > end:
                self.elapsed += end - self.now
                return
            self.elapsed += wake - self.now

    def _publish(self, teller):
        if (action := teller.poll(self.now)) is None:
            return False
        dag, parts = self.council.dag, tuple(Content(b"", part) for part in action.parts)
        deps = action.needs if action.alone else self.council.draft(action.needs).deps
        depth = 1 + max(dag.depth[dag.rows[dep]] for dep in deps)
        self.insert(
            Draft(self.council.id, teller.key, depth, deps, self.now, action.kind, action.body, parts).signed(
                teller.seed
            )
        )
        self.published.append(action.kind)
        return True

    def insert(self, envelope):
        self.arrivals[envelope.operation.id] = self.now
        outcome = self.council.insert(envelope, verified=True)
        assert isinstance(outcome, InsertedOperation), outcome
