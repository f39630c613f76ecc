"""A vote in a federation of federations, whose middle tiers have the rules that new federations get."""

from itertools import pairwise

from folkmoot_protocol.council.charter import FEDERATION_NOTICE, NEWEST_RULES, TELLER_PROFILES, create_charter
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import QuorumWorld, leave
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.real_charters import DAY, HOUR, PLAIN
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import Person, Teller, attachment, small_charter
from tests.support.federations.federations import build_mandate, decide, submit_application

ABSOLUTE = {"rule": "majority-absolute/1"}
MARGIN = 36 * HOUR
"""How long before its parent's ballot a tier's own ballot ends."""


class Tier(Valley):
    """A federation with the charter that the pages give it. Its members are named by their number."""

    def __init__(self, name, *parents, rules=NEWEST_RULES, profile="1", **changes):
        terms = {
            "endorsement": {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400},
            "durations": {"notice": FEDERATION_NOTICE},
            "size": {"min": 1},
            "tellers": profile,
        }
        charter = create_charter("federation", name, "", rules=[rules], **terms | changes)
        tellers = tuple(Teller(f"{name} {number}") for number in range(TELLER_PROFILES[profile].n))
        self.world = world = QuorumWorld(Person(f"{name} founder"), charter, tellers)
        self.name = name
        self.parents = parents
        self.council = world.council
        self.communes = []
        self.seats = []
        self.start_tellers(*tellers)
        for parent in parents:
            decide(world, [world.founder], {"kind": "join", "parent": parent.council.id})

    def seat(self, *tiers, communes=0):
        """Seat new communes of one person, who is their delegate, and then these federations."""
        world = self.world
        for number in range(communes):
            name = f"{self.name} commune {number}"
            commune = QuorumWorld(Person(name), small_charter(name, rules=[NEWEST_RULES]), (Teller(name),))
            commune.move(commune.founder, {"kind": "join", "parent": self.council.id})
            decide(commune, [commune.founder], build_mandate(commune, world, commune.founder))
            self.communes.append(commune)
        self.communes += [tier.world for tier in tiers]
        for child in self.communes:
            self.seats.append(seat := submit_application(world, world.founder, child))
            world.move(world.founder, {"kind": "seat", "application": seat}, (seat,))
        world.epoch()
        leave(world, world.founder)
        world.epoch()
        assert len(self.council.head.seats) == len(self.communes)
        return self

    def report(self):
        """Do what nodes do: bring the members' decisions here, and report them to the running ballots."""
        for child, seat in zip(self.communes, self.seats, strict=True):
            if child.council.head.number > self.council.head.seats[seat].number:
                carry_all(self.world, child, seat)
        self.wait()
        self.answer(b"", ())

    def open(self, *terms, **more):
        """Open a ballot as `write_opening` does, and let the tellers answer it."""
        ballot = self.write_opening(*terms, **more)
        self.report()
        return ballot

    def write_opening(self, deadline, by=None, question=ABSOLUTE, text=None, teller=0, **more):
        """Let the delegate `by`, or else a teller, open a ballot. Return its id."""
        world = self.world
        body = {"title": 0, "epoch": self.council.head.digest, "question": question, "deadline": deadline, **more}
        texts = ("Coffee?",) if text is None else ("Coffee?", text)
        body |= {} if text is None else {"text": 1}
        if by is None:
            seed = self.tasks[teller].seed
            envelope = world.draft(seed, "ballot.open", body, contents=tuple(map(attachment, texts)))
            world.insert(envelope)
            ballot = envelope.operation.id
        else:
            ballot = world.say(self.communes[by].founder, "ballot.open", body, texts=texts, device=DELEGATE)
        return ballot

    def runs(self, ballot):
        return ballot in self.council.ballot_box.ballots and self.council.ballot_box.ballots[ballot].accepted()

    def cast(self, ballot, choice, by):
        for number in by:
            body = {"ballot": ballot, "revision": 0, "choice": choice}
            self.world.say(self.communes[number].founder, "ballot.cast", body, (ballot,), device=DELEGATE)

    def instruction(self, ballot, choice, **more):
        parent = self.parents[0].council.id
        return {"kind": "instruct", "parent": parent, "ballot": ballot, "split": [[1, 1, choice]], **more}


class Vote:
    """A yes-or-no vote in the highest of several tiers, which are listed from the lowest federation up.

    The lowest has five communes. Each of the others has two communes, numbered 0 and 1, and the tier below it.
    """

    def __init__(self, height=3, days=9, communes=5, question=PLAIN, **charter):
        tiers = [Tier("Top", rules="folkmoot/7")]
        for level in range(height - 3, -1, -1):
            tiers.insert(0, Tier(f"Tier {level + 2}", tiers[0], **({} if level else charter)))
        tiers[0].seat(communes=communes)
        for below, tier in pairwise(tiers):
            tier.seat(below, communes=2)
        self.tiers = tiers
        self.valley = tiers[0]
        self.top = tiers[-1]
        self.wait(0)
        self.end = self.now + days * DAY + HOUR
        self.question = self.top.open(self.end, by=0, question=question)
        assert self.top.runs(self.question)

    @property
    def now(self):
        return max(tier.world.clock for tier in self.tiers)

    def deadline(self, tier):
        return self.end - MARGIN * (len(self.tiers) - 1 - self.tiers.index(tier))

    def wait(self, span):
        """Let time pass. The higher tiers go first, so news takes up to twelve hours to rise by one tier."""
        end = self.now + span
        while True:
            step = min(end, self.now + 12 * HOUR)
            for tier in self.tiers[::-1]:
                tier.report()
                tier.wait(max(0, step - tier.world.clock))
            if step == end:
                return

    def start(self, tier, by=None, choices=("yes", "no")):
        """Open a tier's standard ballots on both answers, by default as its teller."""
        effects = {choice: tier.instruction(self.question, choice) for choice in choices}
        return {choice: tier.open(self.deadline(tier), by, effect=effect) for choice, effect in effects.items()}

    def start_all(self):
        """Start the vote in every middle tier, from the top down. The communes beside the lower tiers disagree."""
        for tier in self.tiers[1:-1]:
            tier.answer(self.question, [0], "yes")
            tier.answer(self.question, [1], "no")
        return {tier: self.start(tier) for tier in self.tiers[-2::-1]}

    def answer(self, choice, by):
        self.valley.answer(self.question, by, choice)

    def count(self):
        """Let the vote end, and return what the top counts for the federation below it, or None."""
        self.wait(self.end + DAY - self.now)
        ballot = self.top.council.ballot_box.ballots[self.question]
        record = read_decision(ballot.final.record)
        casts = ballot.counted(ballot.instances[record["instance"]], record["value"])
        return next((cast.choice for cast in casts if cast.voter == self.top.seats[-1]), None)
