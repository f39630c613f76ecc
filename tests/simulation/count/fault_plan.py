"""Draw the events of one simulated count from a seed: the network's faults, the lying tellers and the votes."""

from dataclasses import dataclass, field
from random import Random
from typing import Final, Literal

from .council import HOUR, MINUTE, SECOND, CouncilSetup

__all__ = ["LIES", "FaultPlan", "Outage", "Partition", "Scene"]

Scene = Literal["any", "good", "attack", "torn", "stall", "slow"]
"""The type of faults in a simulated count.

any: a mixture. good: none. attack: tellers lie to separated parts of the network. torn: each message arrives at once or
very late, and liars agree to everything. stall: too many tellers never return. slow: messages take half an hour.
"""

How = Literal["crashed", "asleep", "restored"]

LIES: Final = ("silent", "hiding", "yes", "forking", "forking", "chaos", "invalid", "twins", "twins")
DEADLINE: Final = 10 * MINUTE


@dataclass(frozen=True)
class Partition:
    """A time during which the nodes in `side` cannot reach the others.

    begin, end: ms after the beginning of the simulation.
    """

    begin: int
    end: int
    side: frozenset[str]


@dataclass(frozen=True)
class Outage:
    """A time during which a node is off.

    begin, end: ms after the beginning of the simulation; end is None if it never returns.

    how: `crashed` if it starts again from its disk, `asleep` if it keeps its memory, and `restored` if an old copy of
    its disk is put back, without anything that it has sent since.
    """

    node: str
    begin: int
    end: int | None
    how: How


@dataclass
class FaultPlan:
    """The events and faults of one simulated count. All times are in ms after its beginning.

    delay: the mean delay of a message. loss: the share of messages that are lost.
    """

    scene: Scene
    delay: float = 500.0
    loss: float = 0.0
    meeting: int = 20 * SECOND
    """The interval at which simulated nodes exchange operations, in ms."""
    late: float = 0.0
    """The probability that a message arrives minutes later than usual."""
    crashes: float = 0.0
    """The probability that a teller crashes after it sent something."""
    skews: dict[str, int] = field(default_factory=dict)
    astray: frozenset[str] = frozenset()
    cuts: list[Partition] = field(default_factory=list)
    outages: list[Outage] = field(default_factory=list)
    liars: dict[str, str] = field(default_factory=dict)
    """Name of a lying teller -> how it lies, as in `LyingTeller`."""
    halves: dict[str, frozenset[str]] = field(default_factory=dict)
    """For each liar with two copies, the nodes that the first copy talks to; the second one talks to all others."""
    ballots: int = 1
    hidden: bool = False
    motion: bool = False
    revocation: bool = False
    voters: list[tuple[int, int, int, int]] = field(default_factory=list)
    """The votes: the time, the member's number, the ballot's number, and how many conflicting copies she
    casts at once.
    """

    @property
    def calm(self) -> int:
        """The time after which no new faults occur, in ms after the beginning of the simulation."""
        if self.scene == "torn":
            return DEADLINE + HOUR // 2
        ends = [cut.end for cut in self.cuts] + [outage.end for outage in self.outages if outage.end is not None]
        return max([*ends, DEADLINE + 2 * MINUTE])

    @property
    def gone(self) -> set[str]:
        """The names of the nodes that never return."""
        return {outage.node for outage in self.outages if outage.end is None}

    @property
    def restored(self) -> set[str]:
        """The names of the nodes that are restored from an old copy of their disk."""
        return {outage.node for outage in self.outages if outage.how == "restored"}

    @classmethod
    def drawn(cls, setting: CouncilSetup, scene: Scene, chance: Random) -> "FaultPlan":
        """Draw a random plan for this council and type of faults."""
        plan = cls(scene)
        names = [teller.name for teller in setting.tellers]
        plan.ballots = chance.choice((2, 3, 4, 5))
        plan.hidden = chance.random() < 0.1
        plan.motion = chance.random() < 0.3
        plan._draw_voters(setting, chance)
        if scene == "good":
            return plan
        plan.delay = 1000 * 10 ** chance.uniform(-1, 1.5)
        plan.loss = chance.choice((0, 0.1, 0.4, 0.8))
        plan.meeting = chance.choice((10, 30, 90)) * SECOND
        plan.crashes = chance.choice((0, 0, 0.02, 0.1))
        plan.revocation = chance.random() < 0.15
        plan.skews = {name: chance.randint(-30, 30) * SECOND for name in names}
        plan._draw_liars(setting, names, chance)
        honest = [name for name in names if name not in plan.liars]
        if scene == "attack":
            plan._draw_attack(names, honest, chance)
            return plan
        if scene == "torn":
            plan._draw_torn(chance)
            return plan
        plan._draw_outages(setting, names, honest, chance)
        for _ in range(chance.choice((0, 0, 1, 2, 4))):
            begin = chance.randint(0, 25 * MINUTE)
            plan.cuts.append(
                Partition(begin, begin + chance.randint(20, 1500) * SECOND, _draw_half([*names, "hall"], chance))
            )
        if chance.random() < 0.05 and len(honest) > setting.profile.q:
            plan.astray = frozenset(chance.sample(honest, 1))
            plan.skews |= dict.fromkeys(plan.astray, chance.choice((-1, 1)) * 5 * MINUTE)
        if scene == "slow":
            plan.delay, plan.loss, plan.meeting = HOUR / 2, 0.5, HOUR
        return plan

    def _draw_voters(self, setting: CouncilSetup, chance: Random) -> None:
        for ballot in range(self.ballots):
            for member in chance.sample(range(len(setting.members)), chance.randint(3, len(setting.members))):
                for _ in range(chance.choice((1, 1, 2)) if self.scene != "good" else 1):
                    when = chance.randint(10 * SECOND, DEADLINE + (MINUTE if self.scene != "good" else -MINUTE))
                    copies = 2 if self.scene != "good" and chance.random() < 0.1 else 1
                    self.voters.append((when, member, ballot, copies))

    def _draw_liars(self, setting: CouncilSetup, names: list[str], chance: Random) -> None:
        f = setting.profile.f
        for name in chance.sample(names, chance.randint(0, f) if chance.random() < 0.3 else f):
            self.liars[name] = chance.choice(LIES)
            self.halves[name] = _draw_half([*names, "hall"], chance)

    def _draw_outages(self, setting: CouncilSetup, names: list[str], honest: list[str], chance: Random) -> None:
        gone: list[str] = []
        if self.scene == "stall":
            gone = chance.sample(honest, min(len(honest), setting.profile.n - setting.profile.q + 1))
        elif chance.random() < 0.3 and len(honest) > setting.profile.q:
            gone = chance.sample(honest, chance.randint(1, len(honest) - setting.profile.q))
        for name in names:
            if name in gone:
                self.outages.append(Outage(name, chance.randint(MINUTE, 15 * MINUTE), None, "crashed"))
            elif name in honest and chance.random() < 0.35:
                begin = chance.randint(0, 20 * MINUTE)
                end = begin + int(1000 * 10 ** chance.uniform(1, 4))
                how: How = "asleep" if chance.random() < 0.3 else "crashed"
                # A teller that has lost its own messages counts towards the limit of faulty tellers.
                if len(self.liars) + len(self.restored) < max(1, setting.profile.f) and chance.random() < 0.5:
                    how = "restored"
                self.outages.append(Outage(name, begin, end, how))

    def _draw_attack(self, names: list[str], honest: list[str], chance: Random) -> None:
        """Draw liars, mostly with two copies each, and partitions that mostly separate the peers of the two copies.

        names: the names of all tellers.
        honest: the names of the honest tellers.
        """
        side = _draw_half([*names, "hall"], chance)
        for name in self.liars:
            self.liars[name] = chance.choice(("yes", "chaos", "twins", "twins", "twins"))
            self.halves[name] = side if chance.random() < 0.8 else _draw_half([*names, "hall"], chance)
        self.loss, self.delay = chance.choice((0, 0.3)), chance.uniform(200, 10_000)
        begin = DEADLINE - 50 * SECOND
        for _ in range(chance.randint(1, 7)):
            end = begin + chance.randint(20, 200) * SECOND
            self.cuts.append(
                Partition(begin, end, side if chance.random() < 0.6 else _draw_half([*names, "hall"], chance))
            )
            begin = end + chance.randint(0, 60) * SECOND

    def _draw_torn(self, chance: Random) -> None:
        for name in self.liars:
            self.liars[name] = "forking"
        self.loss, self.delay, self.meeting = 0, 300, 5 * MINUTE
        self.late, self.crashes = chance.choice((0.3, 0.5, 0.7)), chance.choice((0, 0.1, 0.3))
        self.skews = {}


def _draw_half(names: list[str], chance: Random) -> frozenset[str]:
    return frozenset(name for name in names if chance.random() < 0.5)
