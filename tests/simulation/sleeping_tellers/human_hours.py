"""Simulate weeks in which the tellers' computers are on for an hour a day, one evening a week, or only by day.

Now and then one starts with the wrong date, which someone corrects within an hour. `simulate_weeks(seed)` returns the
outcomes, and raises `InvariantViolation` if a vote has no result, or if a vote that enough computers had confirmed was
not counted.
"""

import random
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, Final

from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import found_with_members
from tests.simulation.simulation import InvariantViolation
from tests.support.councils.honest_voters import try_vote
from tests.support.councils.small_councils import Person, Teller
from tests.support.harness.libsodium_cache import cache_libsodium

from .nodes.network import NodeNetwork

__all__ = ["simulate_weeks"]

HOUR: Final = 3_600_000
DAY: Final = 24 * HOUR
LATER: Final = 5
"""The number of weeks after the first one, in which no one opens a new vote."""
HABITS: Final = ("an hour a day", "one evening a week", "never at night")
WRONG: Final = (-400 * DAY, -DAY, -HOUR, HOUR, DAY, 3 * DAY, 30 * DAY, 365 * DAY)
"""By how many ms a computer's clock can be wrong when it starts."""


@dataclass
class WeekSimulation:
    """A simulated council whose members vote while one of its computers is on."""

    seed: int
    rules: str = NEWEST_RULES
    chance: random.Random = field(init=False)
    votes: dict[bytes, dict[str, bytes]] = field(default_factory=dict)
    """Ballot -> the names of those who voted, and the operation in which each did."""

    def __post_init__(self) -> None:
        self.chance = random.Random(self.seed)
        self.habit = self.chance.choice(HABITS)
        halls = tuple(Teller(f"hall {number}") for number in range(self.chance.choice((1, 1, 1, 3))))
        durations = {"discussion": 0, "notice": 0}
        self.world, self.people = found_with_members(
            "Ben", "Cyd", "Dov", halls=halls, rules=[self.rules], durations=durations
        )
        self.net = NodeNetwork(self.world)
        self.names = [f"t{number}" for number in range(len(halls))]
        for name in self.names:
            self.net[name].on = False

    def _draw_hours(self, day: int) -> tuple[int, int] | None:
        """Return when a computer is switched on and off on a day, in ms after midnight; None if it stays off."""
        chance = self.chance
        if self.habit == "an hour a day":
            begin = round(chance.uniform(18.5, 19.2) * HOUR)
            return begin, begin + HOUR
        if self.habit == "one evening a week":
            begin = round(chance.uniform(18.5, 19.5) * HOUR)
            return (begin, begin + 3 * HOUR) if day % 7 == 3 else None
        return round(chance.uniform(7.8, 8.4) * HOUR), round(chance.uniform(22, 23) * HOUR)

    def _draw_events(self) -> list[tuple[int, str, str]]:
        """Return all events in order, each as the time in ms, the name of a computer, and what happens there.

        It is switched on or off, its clock is corrected, or people use it.
        """
        events = []
        for day in range(7 * (1 + LATER)):
            for name in self.names:
                hours = self._draw_hours(day)
                if hours is None:
                    continue
                begin, end = (self.world.clock + day * DAY + at for at in hours)
                events += [(begin, name, "on"), (end, name, "off")]
                events.append((begin + self.chance.randrange(5, 55) * HOUR // 60, name, "right"))
                events += [(begin + self.chance.randrange(end - begin), name, "people") for _ in range(3)]
        return sorted(events)

    def run(self) -> Counter[str]:
        """Simulate the weeks; return how often ballots had each outcome."""
        last_opening = self.world.clock + 7 * DAY
        for at, name, event in self._draw_events():
            self.net.run(max(0, at - self.net.now) / 1000)
            computer = self.net[name]
            if event == "on":
                computer.ahead = self.chance.choice(WRONG) if self.chance.random() < 0.1 else 0
                computer.has_time_server = not computer.ahead
                self.net.wake(name)
            elif event == "off":
                computer.on = False
            elif event == "right":
                computer.ahead = 0
                computer.has_time_server = True
            elif computer.on:
                self._use_computer(name, asks=self.net.now < last_opening)
        for name in self.names:
            self.net[name].on = True
        self.net.sync()
        return Counter(self._check(id, casts) for id, casts in self.votes.items())

    def _use_computer(self, name: str, *, asks: bool) -> None:
        """Let people use a computer: some of them vote, and perhaps one opens a new ballot. The third can end early.

        name: that of the computer. asks: whether they may open one.
        """
        chance = self.chance
        if asks and len(self.votes) < 3 and chance.random() < 0.5:
            opener = chance.choice(self.people)
            id = self.net.ask(name, opener, chance.randrange(12, 120) * 3600)
            self.votes[id] = {}
            if len(self.votes) == 3:
                self.net.say(name, opener, "ballot.early", {"ballot": id}, id)
        for id, casts in self.votes.items():
            for who in self._list_voters(casts):
                if vote := try_vote(self.net, name, who, id, chance.choice(("yes", "no"))):
                    casts[who.name] = vote

    def _list_voters(self, casts: dict[str, bytes]) -> Iterator[Person]:
        return (who for who in self.people if who.name not in casts and self.chance.random() < 0.6)

    # --- final checks -----------------------------------------------------------------------------

    def _check(self, id: bytes, casts: dict[str, bytes]) -> str:
        ballot: Ballot = self.net["t0"].council.ballot_box.ballots[id]
        if ballot.refused():
            return "declined"
        if ballot.final is None:
            raise InvariantViolation(f"seed {self.seed}, {self.habit}: a vote without a result")
        record: dict[str, Any] = read_decision(ballot.final.record)
        counted = {cast.id for cast in ballot.counted(ballot.instances[record["instance"]], record["value"])}
        enough = ballot.profile.n - ballot.profile.q + ballot.profile.f
        for name, cast in casts.items():
            if len(ballot.seen.get(cast, ())) > enough and cast not in counted:
                raise InvariantViolation(
                    f"seed {self.seed}, {self.habit}: {name}'s vote was confirmed, and is lost: {record['outcome']}"
                )
        return str(record["outcome"])


def simulate_weeks(seed: int, **more: Any) -> Counter[str]:
    """Simulate the weeks with this seed; return how often ballots had each outcome.
    more: other fields of `WeekSimulation`.
    """
    with cache_libsodium():
        weeks = WeekSimulation(seed, **more)
        with weeks.net:
            return weeks.run()
