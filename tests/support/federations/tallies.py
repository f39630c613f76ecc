"""Communes and federations on real logs, whose tellers do their duty under `folkmoot/10`. Times are in ms."""

from fractions import Fraction

from folkmoot.engine.federation.recounts import list_due_recounts
from folkmoot_protocol.council.charter import create_charter
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.recounts import compute_closing_time
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import QuorumWorld, leave
from tests.support.councils.real_charters import DAY, HOUR, EarlyWitness
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.federations import build_mandate, decide, submit_application
from tests.vectors.council_histories import run_tellers

TALLY_RULES = "folkmoot/10"
"""The first version of the rules under which a council's vote is shared among its members' lists."""
DELEGATE = 5
"""The number of the device with which a delegate signs in the parent."""
_LAST_WORD = {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400}


class Tier:
    """A council whose first `people` is its delegate above."""

    def __init__(self, kind, name, parent, tellers, rules, terms):
        profile = "3-absence" if tellers == 3 else str(tellers)
        terms = {"size": {"min": 1, "max": 500, "reason": "a test"}, "tellers": profile, **terms}
        charter = create_charter(kind, name, "", rules=[rules], **{key: one for key, one in terms.items() if one})
        halls = tuple(Teller(f"{name} hall {number}") for number in range(tellers))
        self.world = QuorumWorld(Person(f"{name} 0"), charter, halls)
        self.council = self.world.council
        self.id = self.council.id
        self.people = [self.world.founder]
        self.parent = parent
        self.below = []
        self.seat = None
        self.is_off = False
        self.is_ready = lambda due: True
        """Returns whether its tellers have listened for long enough to ask for a tally."""
        if parent is not None:
            parent.below.append(self)
            decide(self.world, self.people, {"kind": "join", "parent": parent.id})
            decide(self.world, self.people, build_mandate(self.world, parent.world, self.people[0]))

    def list_tiers(self):
        """List all councils from here down, each after its members."""
        return [*(one for child in self.below for one in child.list_tiers()), self]

    def sign(self, teller, kind, body, needs=(), deps=None):
        """Write an operation as the teller with this number, and return its id."""
        envelope = self.world.draft(self.world.tellers[teller].seed, kind, body, needs, deps=deps)
        assert isinstance(self.world.insert(envelope), InsertedOperation)
        return envelope.operation.id

    def recount(self, ballot, *, tally=True, teller=0, deps=None):
        body = {"parent": self.parent.id, "ballot": ballot, "tally": tally}
        return self.sign(teller, "teller.recount", body, deps=deps)

    def build_answer(self, ballot, choice):
        return {"kind": "instruct", "parent": self.parent.id, "ballot": ballot, "split": [[1, 1, choice]]}

    def answer(self, place, ballot, choice, **more):
        signed = self.world.move(self.people[place], self.build_answer(ballot, choice), **more)
        self.world.epoch()
        return signed

    def answer_above(self, ballot, choice):
        """Let the delegate give her own answer in a middle tier."""
        self.parent.world.move(self.people[0], self.parent.build_answer(ballot, choice), device=DELEGATE)
        self.parent.world.epoch()

    def list_entries(self, kind="tally"):
        return [entry for link in self.council.branch.links for entry in link.effects if entry["kind"] == kind]


def found_commune(name, parent, size, *, tellers=1, rules=TALLY_RULES, **terms):
    tier = Tier("commune", name, parent, tellers, rules, terms)
    world = tier.world
    invitation = world.invite(world.founder, size)
    for number in range(1, size):
        tier.people.append(Person(f"{name} {number}"))
        request = world.request(invitation, tier.people[-1])
        motion = world.move(world.founder, {"kind": "admit", "request": request}, (request,))
        for person in tier.people[1:-1] if tellers > 1 or "thresholds" in terms else ():
            world.assent(person, motion)
        if tellers > 1:
            world.epoch()
    world.epoch()
    assert len(tier.council.head.members) == size
    return tier


def found_federation(name, parent=None, *, tellers=1, rules=TALLY_RULES, **terms):
    return Tier("federation", name, parent, tellers, rules, {"endorsement": _LAST_WORD, **terms})


class Tree:
    """Seats the councils below `top`, lets the federations' founders leave, and runs all tellers by one clock."""

    def __init__(self, top):
        self.top = top
        self.tiers = top.list_tiers()
        for tier in (one for one in self.tiers if one.below):
            for child in tier.below:
                child.seat = submit_application(tier.world, tier.world.founder, child.world)
                tier.world.move(tier.world.founder, {"kind": "seat", "application": child.seat}, (child.seat,))
            tier.world.epoch()
            leave(tier.world, tier.world.founder)
            tier.world.epoch()
            assert len(tier.council.head.seats) == len(tier.council.head.members) == len(tier.below)
        self.now = max(tier.world.clock for tier in self.tiers)
        self.tasks = [TellerTasks(top.council, one.seed, EarlyWitness()) for one in top.world.tellers]
        self.ballot = None
        self.work()

    def ask(self, question, lasts=7 * DAY, parts=(), **more):
        """Let a delegate at the top open a vote, and the tellers accept it. Return its id."""
        top = self.top
        body = {"title": 0, "epoch": top.council.head.digest, "question": question, "deadline": self.now + lasts}
        opener = next(one for one in top.below if not one.below).people[0]
        id = top.world.say(opener, "ballot.open", body | more, texts=("?",), parts=parts, device=DELEGATE)
        run_tellers(top.world, self.tasks, 60)
        self.ballot = top.council.ballot_box.ballots[id]
        assert self.ballot.accepted(), self.ballot.declines
        return id

    @property
    def closing(self):
        return compute_closing_time(self.top.council, self.ballot)

    def cast(self, child, choice):
        body = {"ballot": self.ballot.id, "revision": 0, "choice": choice}
        self.top.world.say(child.people[0], "ballot.cast", body, (self.ballot.id,), device=DELEGATE)

    def go_to(self, time):
        """Move all clocks on."""
        for tier in self.tiers:
            tier.world.clock = max(tier.world.clock, time)
        self.now = time

    def work(self):
        """Let the first two tellers of each council sign what is due, and carry it up."""
        self.go_to(self.now)
        for tier in self.tiers[:-1]:
            if not tier.is_off:
                self.do_duty(tier)
                carry_all(tier.parent.world, tier.world, tier.seat)
                tier.parent.world.epoch()
        for ballot, seat in list(list_unreported_standpoints(self.top.council, self.now)):
            self.top.sign(0, "seat.tell", {"ballot": ballot, "seat": seat}, (ballot,))

    def do_duty(self, tier):
        """Let a council's first two tellers sign what is due, unless they are off."""
        if not tier.is_off:
            for number in range(min(2, len(tier.world.tellers))):
                self.ask_for_recounts(tier, number)
            tier.world.epoch()

    def ask_for_recounts(self, tier, teller):
        councils = {one.id: one.council for one in self.tiers}
        for due in list(list_due_recounts(councils, tier.council, tier.world.tellers[teller].key, self.now)):
            if not due.body.tally or (due.above.closing <= self.now and tier.is_ready(due)):
                body = {"parent": due.body.parent, "ballot": due.body.ballot, "tally": due.body.tally}
                tier.sign(teller, "teller.recount", body)

    def close(self):
        self.go_to(max(self.now, self.closing))
        self.work()

    def count(self):
        """Let the vote end, and return its record."""
        self.close()
        left = max(0, self.ballot.body.deadline - self.top.world.clock)
        run_tellers(self.top.world, self.tasks, (left + HOUR) // 1000)
        if self.ballot.final is None:  # A teller that has missed the deadline extends the vote.
            run_tellers(
                self.top.world, self.tasks, (self.ballot.current.deadline + HOUR - self.top.world.clock) // 1000
            )
        self.go_to(self.top.world.clock)
        return read_decision(self.ballot.final.record)

    def find_shares(self, child):
        """Return what the top has counted for one of its members, as `(share, choice)` pairs."""
        record = read_decision(self.ballot.final.record)
        casts = self.ballot.counted(self.ballot.instances[record["instance"]], record["value"])
        choice = next((one.choice for one in casts if one.voter == child.seat), None)
        return [] if choice is None else list(getattr(choice, "parts", [(Fraction(1), choice)]))
