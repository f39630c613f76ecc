"""Communes and federations under `folkmoot/9`, in which only some members answer a question from above."""

from types import SimpleNamespace

from msgspec.structs import replace

from folkmoot.engine.tellers.closing_times import find_closing_time
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import QuorumWorld
from tests.support.councils.real_charters import HOUR, PLAIN, EarlyWitness, TimedWitness, build_setup_charter
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Person, Teller, default_rules
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.federations import build_mandate
from tests.support.harness.built_once import built_once
from tests.vectors.council_histories import cast_in_ballot, run_tellers

LEAD_RULES = "folkmoot/9"
"""The first version of the rules under which a leading answer is recorded and counted."""
WITHOUT_LEADS = "folkmoot/8"
"""The last version under which answers are only advice until their commune decides."""


def found_commune(name, size, rules=LEAD_RULES, **terms):
    """Found a commune of `size` members, with the charter of the browser's setup and these other terms."""
    return TieredWorld(*_admit_members(name, size, rules, terms))


@built_once
def _admit_members(name, size, rules, terms):
    people = [Person(f"{name} {number}") for number in range(size)]
    charter = replace(build_setup_charter(size, rules=[rules], **terms), name=name)
    world = QuorumWorld(people[0], charter, (Teller(name),))
    invitation = world.invite(world.founder, size)
    for person in people[1:]:
        request = world.request(invitation, person)
        world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    assert len(world.council.head.members) == size
    return world, people


def federate(*below, rules=LEAD_RULES, **terms):
    """Found a federation whose four founders are enough to propose anything to up to three councils."""
    thresholds = {key: ["more_than", 1, 2] for key in ("adoption", "charter", "removal", "tellers")}
    with default_rules(rules):
        return found_federation(*below, thresholds=thresholds, **terms)


def build_answer(parent, ballot, choice):
    return {"kind": "instruct", "parent": parent.id, "ballot": ballot, "split": [[1, 1, choice]]}


def answer(commune, places, effect):
    """Let these members each move the answer. Return their operations."""
    signed = []
    for place in places:
        signed.append(commune.world.move(commune.people[place], effect))
        commune.world.epoch()
    return signed


def hear_answers(federation, ballot, yeses):
    """Let so many members of each commune say yes in an approval, count it, and return what came of it."""
    for place, (commune, number) in enumerate(zip(federation.below, yeses, strict=True)):
        answer(commune, range(number), build_answer(federation, ballot, "yes"))
        federation.bring(place)
        federation.tells(place, ballot)
    federation.count(ballot)
    return federation.came_of(ballot)["kind"]


def approve_through(top, subject, yeses):
    """Do as `hear_answers`, with the top's only member, a federation, in between."""
    (middle,) = top.below
    ballot = top.ask(subject)
    relay = middle.ask(subject, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
    hear_answers(middle, relay, yeses)
    top.bring(0)
    top.tells(0, ballot)
    top.count(ballot)
    return top.came_of(ballot)["kind"]


def find_counted_choice(ballot, seat):
    """Return the choice that a finished ballot counted for a seat, or None."""
    record = read_decision(ballot.final.record)
    casts = ballot.counted(ballot.instances[record["instance"]], record["value"])
    return next((one.choice for one in casts if one.voter == seat), None)


def build_reading_node(world):
    """Return as much of a node's service as is needed to read the log of this council."""
    return SimpleNamespace(councils={world.council.id: world.council}, node=world.teller.node)


class Cedar:
    """Cedar has `size` members, of whom the last is its delegate. Valley votes for a week, or asks for approval.

    above: the rules of Valley. `rules` among the `terms` are those of Cedar.
    effect: takes Valley, and returns the effect of its ballot.
    start: when to ask (ms), for a node with the real time.
    """

    def __init__(self, size=30, above=LEAD_RULES, *, is_approval=False, question=PLAIN, effect=None, start=0, **terms):
        self.home = found_commune("Cedar", size, **terms)
        self.world = self.home.world
        self.people = self.home.people
        self.council = self.world.council
        rule = {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400}
        self.valley = federate(self.home, rules=above, name="Valley", endorsement=rule)
        self.top = top = self.valley.world
        top.clock = max(top.clock, start)
        self.world.clock = max(self.world.clock, start)
        self.home.decide(build_mandate(self.world, top, self.people[-1]))
        self.valley.bring(0)
        self.start_teller()
        self.valley.tellers = [TellerTasks(top.council, top.teller.seed, TimedWitness(top))]
        self.start = top.clock = self.world.clock = max(top.clock, self.world.clock)
        end = self.start + 169 * HOUR
        if is_approval:
            self.question = self.valley.ask(self.valley.adopt()[1], deadline=end)
        else:
            body = {"title": 0, "epoch": top.council.head.digest, "question": question, "deadline": end}
            body |= {} if effect is None else {"effect": effect(self.valley)}
            self.question = top.say(top.founder, "ballot.open", body, texts=("Buy a ferry?",))
        self.run_until(0.1)
        self.ballot = top.council.ballot_box.ballots[self.question]

    def start_teller(self):
        """Start Cedar's teller, on a node that has Valley's log."""
        seed = self.world.teller.seed
        self.home.tellers = [TellerTasks(self.council, seed, EarlyWitness(), find_closing_time=self.find_closing_time)]

    def find_closing_time(self, parent, question):
        return find_closing_time(build_reading_node(self.top), parent, question)

    def build_answer(self, choice):
        return build_answer(self.valley, self.question, choice)

    def answer(self, places, choice):
        return answer(self.home, places, self.build_answer(choice))

    def withdraw(self, place, signed):
        self.world.say(self.people[place], "motion.withdraw", {"assent": signed}, (signed,))
        self.world.epoch()

    def hold_ballot(self, choice, yes, no=()):
        """Let Cedar vote for a day on whether to give this answer."""
        body = {"title": 0, "epoch": self.council.head.digest, "question": PLAIN, "effect": self.build_answer(choice)}
        body["deadline"] = self.start + 26 * HOUR
        ballot = self.world.say(self.people[0], "ballot.open", body, texts=("?",))
        self.run_until(1)
        for places, vote in ((yes, "yes"), (no, "no")):
            for place in places:
                cast_in_ballot(self.world, ballot, self.people[place], vote)
        self.run_until(27)

    def delegate_votes(self, choice):
        body = {"ballot": self.question, "revision": 0, "choice": choice}
        self.top.say(self.people[-1], "ballot.cast", body, (self.question,), device=5)

    def run_until(self, hours):
        """Let the tellers of both councils work until so many hours after the question was asked."""
        for one in (self.home, self.valley):
            run_tellers(one.world, one.tellers, int(self.start + hours * HOUR - one.world.clock) // 1000)

    def report(self):
        """Bring Cedar's epochs to Valley, and tell its ballot how Cedar stands."""
        seat = self.valley.seats[0]
        carry_all(self.top, self.world, seat)
        self.top.epoch()
        body = {"ballot": self.question, "seat": seat}
        self.top.say(self.top.founder, "seat.tell", body, (self.question,))

    def count(self, delegate=None):
        """Let the delegate vote and Valley's vote end. Return what it counted for Cedar."""
        if delegate is not None:
            self.delegate_votes(delegate)
        self.report()
        self.run_until(170)
        return find_counted_choice(self.ballot, self.valley.seats[0])
