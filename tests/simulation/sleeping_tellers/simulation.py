"""Simulate nights on several computers: people ask, vote, join, leave and replace tellers, while tellers are off.

Tellers can also be on, but cut off from the other computers.

`simulate_night(seed)` returns the outcomes of votes. It raises `InvariantViolation` if a vote has no result although
the tellers did not refuse to count it, if someone's vote was lost, or if computers differ in the end.
"""

import random
from collections import Counter
from dataclasses import dataclass, field
from typing import Any

from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.attacks.councils import found_with_members
from tests.simulation.simulation import InvariantViolation
from tests.support.councils.council_replicas import Program
from tests.support.councils.honest_voters import try_vote
from tests.support.councils.small_councils import Person, Teller
from tests.support.harness.libsodium_cache import cache_libsodium

from .nodes.network import NodeNetwork

__all__ = ["NightSimulation", "simulate_night"]

PROFILES = {1: "1", 3: "3-absence", 4: "4"}
NAMES = ("Ben", "Cyd", "Dov", "Eve", "Fay")
SOON, LATER = 120, 3_600


@dataclass
class OpenedBallot:
    """A ballot that simulated people have opened. said: for each person who has voted, the operation and the choice."""

    id: bytes
    said: dict[str, tuple[bytes, str]] = field(default_factory=dict)


class NightSimulation:
    """A simulated night of a council on several computers.

    acts: how many actions people take. older: an earlier program that some of the tellers have.
    """

    def __init__(self, seed: int, acts: int = 16, older: Program | None = None, **charter: Any) -> None:
        self.seed, self.chance, self.older = seed, random.Random(seed), older is not None
        chance = self.chance
        self.halls = [Teller(f"hall {number}") for number in range(chance.choice((1, 3, 3, 3, 4)))]
        durations = {"discussion": 0, "notice": chance.choice((0, 0, 60)), "extension": LATER}
        versions = (1, 2, 3, 4) if older else (1, 2, 3, 4, 5)
        terms = {"rules": [f"folkmoot/{chance.choice(versions)}"], "durations": durations, **charter}
        self.world, people = found_with_members(*NAMES, halls=tuple(self.halls), **terms)
        old = {f"t{n}": older for n in range(len(self.halls)) if older is not None and chance.random() < 0.5}
        self.net = NodeNetwork(self.world, "a", "b", lag=chance.choice((5, 50, 400)), older=old)
        self.net["a"].node = people[0].node
        self.net["b"].node = people[1].node
        for computer in self.net.all.values():
            computer.ahead = chance.choice((0, 0, 0, -20_000, 20_000))
        self.ids = dict(self.world.council.head.persons())
        self.here = people
        self.guests = [Person(name) for name in ("Gil", "Hal")]
        self.requests = [(guest, self.world.request(self.world.invite(people[0]), guest)) for guest in self.guests]
        self.net.sync()
        for name in ("a", "b", *(f"t{n}" for n in range(len(self.halls)))):
            self.net[name].take([(e.operation.id, e.encode()) for e in self.world.said], self.net.now)
        self.votes: list[OpenedBallot] = []
        self.fresh = 0
        self.gone: set[str] = set()
        self.told: list[str] = []
        self.many = acts

    # --- actions ----------------------------------------------------------------------------------

    def agree(self, at: str, effect: dict[str, Any], *needs: bytes) -> None:
        self.net.agree(at, self.here, effect, *needs)

    def ask(self, at: str, who: Person) -> None:
        council = self.net[at].council
        seconds = self.chance.choice((SOON, SOON, LATER))
        more: dict[str, Any] = {}
        if self.chance.random() < 0.3:
            more["effect"] = {"kind": "office", "office": "Cook", "members": [self.ids[self.here[0].key]]}
        ballot = self.net.ask(at, who, seconds + 60, **more)
        if ballot not in council.without_effect:
            self.votes.append(OpenedBallot(ballot))

    def cast(self, at: str) -> None:
        """Let some members who have not voted yet do so at the computer `at`, if it takes their votes."""
        asked = self.chance.choice(self.votes)
        for who in self.chance.sample(self.here, self.chance.randrange(1, len(self.here) + 1)):
            choice = self.chance.choice(("yes", "no"))
            if who.name not in asked.said and (vote := try_vote(self.net, at, who, asked.id, choice)):
                asked.said[who.name] = vote, choice

    def tellers(self, at: str) -> None:
        """Write a motion at the computer `at` to replace some or all of the tellers."""
        council = self.net[at].council
        current = [one for one in self.halls if one.key in {teller.key for teller in council.head.tellers}]
        count = self.chance.choice((1, 3, 3, 4))
        chosen = self.chance.sample(current, self.chance.randrange(min(len(current), count) + 1))
        while len(chosen) < count:
            self.fresh += 1
            teller = Teller(f"fresh {self.fresh}")
            if self.chance.random() < 0.3 and (
                former := [one for one in self.halls if one not in chosen and one not in current]
            ):
                teller = self.chance.choice(former)
            else:
                self.halls.append(teller)
                self.net.add(f"t{len(self.halls) - 1}", teller, at)
            chosen.append(teller)
        keys = [one.keys(council.id) for one in chosen]
        effect = {
            "kind": "tellers",
            "profile": PROFILES[count],
            "tellers": keys,
            "replaces": council.head.tellers_digest(),
        }
        self.agree(at, effect)

    def act(self) -> None:
        chance, net = self.chance, self.net
        at, who = chance.choice("ab"), chance.choice(self.here)
        head = net[at].council.head
        match chance.choice("aaavvvvmloowwwwttpcr"):
            case "a" if len(self.votes) < 6:
                self.ask(at, who)
            case "v" if self.votes:
                self.cast(at)
            case "m" if self.requests:
                guest, request = self.requests.pop()
                self.agree(at, {"kind": "admit", "request": request}, request)
                self.ids[guest.key] = request
            case "l" if len(self.here) > 4 and who is not self.here[0] and who.key in head.persons():
                grant = sign(who.seed, LEAVE_DOMAIN, leave_message(self.world.council.id, self.ids[who.key]))
                net.say(at, who, "member.leave", {"grant": grant})
                self.here.remove(who)
                self.gone.add(who.name)
            case "o":
                self.agree(
                    at, {"kind": "office", "office": chance.choice(("Cook", "Clerk")), "members": [self.ids[who.key]]}
                )
            case "r":
                net.say(at, who, chance.choice(("member.absent", "member.return")), {})
            case "w":
                name = chance.choice([name for name in net.all if name.startswith("t")])
                if net[name].on:
                    net[name].on = False
                else:
                    net.wake(name)
            case "t":
                self.tellers(at)
            case "p":
                for computer in net.all.values():
                    computer.side = chance.randrange(2)
            case "c":
                for computer in net.all.values():
                    computer.side = 0
                net.sync()

    # --- running and final checks -----------------------------------------------------------------

    def run(self) -> Counter[str]:
        for _ in range(self.many):
            self.act()
            self.net.run(self.chance.choice((0, 0.02, 0.1, 0.5, 5, 40)))
        for computer in self.net.all.values():
            computer.side = 0
        off = self._choose_lost_computer()
        for name in self.net.all:
            if name == off:
                self.net[name].on = False
            elif not self.net[name].on:
                self.net.wake(name)
        self.net.sync()
        for _ in range(8):
            self.net.run(4 * LATER)
            self.net.sync()
        self._check_convergence()
        return Counter(self._check_outcome(asked) for asked in self.votes)

    def _choose_lost_computer(self) -> str:
        """Choose a teller's computer that never returns and is not needed; return its name, or an empty string.

        One of three or more tellers may be absent. None is chosen if some tellers have an older program: once such a
        teller has refused to count a ballot, it does not help the others with it later.
        """
        if self.older:
            return ""
        ballots = [ballot for computer in self.net.all.values() for ballot in computer.ballots.values()]
        heads = [computer.council.head for computer in self.net.all.values()]
        needed = {key for ballot in ballots if ballot.profile.n == 1 for key in ballot.tellers}
        needed.update(head.tellers[0].key for head in heads if len(head.tellers) == 1)
        names = [name for name, computer in self.net.all.items() if computer.duty and computer.duty.key not in needed]
        return self.chance.choice(names) if names and self.chance.random() < 0.7 else ""

    def _check_convergence(self) -> None:
        digests = {computer.council.digest() for computer in self.net.all.values() if computer.on}
        if len(digests) != 1:
            heads = {
                name: (computer.council.head.number, len(computer.council)) for name, computer in self.net.all.items()
            }
            raise InvariantViolation(f"seed {self.seed}: {len(digests)} states in the end: {heads}")

    def _check_outcome(self, asked: OpenedBallot) -> str:
        ballot = self.net["a"].council.ballot_box.ballots.get(asked.id)
        if ballot is None:
            return "forgotten"
        if not ballot.certified:
            if ballot.refused():
                return "declined"
            running = [
                computer
                for computer in self.net.all.values()
                if computer.on and computer.duty and computer.duty.key in ballot.tellers
            ]
            if len({computer.duty.key for computer in running} & ballot.serving()) < ballot.profile.q:
                return "left"  # one teller was replaced while it was off, and another one never came back
            accepts = len({who for who, _ in ballot.accepts.values()})
            raise InvariantViolation(
                f"seed {self.seed}: a vote without a result: {accepts} accepted, declined {ballot.declines}"
            )
        record = read_decision(ballot.certified[max(ballot.certified)].record)
        self._check_no_vote_dropped(asked, ballot, record)
        return str(record["outcome"])

    def _check_no_vote_dropped(self, asked: OpenedBallot, ballot: Any, record: dict[str, Any]) -> None:
        if record["outcome"] not in ("decided", "no quorum"):
            return
        instance, profile = ballot.instances[record["instance"]], ballot.profile
        counted = {cast.id: cast for cast in ballot.counted(instance, record["value"])}
        for name, (cast, choice) in asked.said.items():
            tellers = [
                computer for computer in self.net.all.values() if computer.duty and computer.duty.key in ballot.tellers
            ]
            early = [
                computer for computer in tellers if computer.times.get(cast, instance.deadline) < instance.deadline
            ]
            if name not in self.gone and len(early) > profile.n - profile.q + profile.f and cast not in counted:
                raise InvariantViolation(f"seed {self.seed}: {name}'s {choice} was dropped")


def simulate_night(seed: int, **more: Any) -> Counter[str]:
    """Simulate the night with this seed; return how often ballots had each outcome.
    more: other arguments of `NightSimulation`.
    """
    with cache_libsodium():
        night = NightSimulation(seed, **more)
        with night.net:
            return night.run()
