"""What happens in a story. Times count from the opening of its ballot."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

SECOND = 1_000
MINUTE = 60 * SECOND
HOUR = 60 * MINUTE
DAY = 24 * HOUR
BEGINNING = -27 * HOUR
"""When the council's computers first meet."""
ASSEMBLY_START = -10 * MINUTE
FEDERAL_KINDS = ("delegates", "endorsement")
COMMUNES = 4
COMMUNE = "commune"
"""The name of the third commune's own teller, in an `Outage`."""

Mishap = Literal[
    "sleep",
    "restart",
    "crash",
    "restore",
    "clock ahead",
    "clock behind",
    "clock at start",
    "stall",
    "host stall",
    "no line",
    "no gate",
]


def get_length(kind: str, days: int = 0) -> int:
    return days * DAY or (4 * DAY if kind in FEDERAL_KINDS else 30 * MINUTE)


class Act(NamedTuple):
    """Something that members do: a method of `Village` or `Valley`, and its arguments."""

    method: str
    arguments: tuple[object, ...] = ()

    def __repr__(self) -> str:
        return " ".join(map(str, (self.method, *self.arguments)))

    def drop_backdating(self) -> "Act":
        """Return the same act by a member whose device shows the true time."""
        return Act("vote", self.arguments) if self.method == "vote_backdated" else self


@dataclass(frozen=True)
class Outage:
    """A time in which one teller cannot work, or cannot be reached.

    how: its computer is only off in the first four. `no gate` shuts out phones alone. In a `host stall`, the
        teller runs, but its host passes nothing on.
    begin: for an outage in `then`, the time since the end of the previous one.
    end: the time since the deadline that applies when it begins.
    sync_delay: how long the first sync takes afterwards, or reading what has waited during a stall.
    unset_for: if the computer has no clock battery, how long after its start its clock is set.
    acts: what members do if the first deadline has passed without a result, each with its time since `end`.
    step: how far the clock is ahead, or behind if negative. Only `clock at start` needs it.
    restarts: when the node restarts during the outage, each as the time since `begin`.
    """

    name: str
    how: Mishap
    begin: int
    end: int
    sync_delay: int = 0
    unset_for: int = 0
    acts: tuple[tuple[int, Act], ...] = ()
    then: "Outage | None" = None
    step: int = 0
    restarts: tuple[int, ...] = ()

    def list_acts(self) -> list[Act]:
        """Return what members may do around this outage, and those that follow it."""
        return [*(act for _, act in self.acts), *(self.then.list_acts() if self.then else ())]


@dataclass(frozen=True)
class Story:
    """One ballot. With the default values, it is calm.

    kind: `plain`, `secret`, `assembly`, `secret assembly`, or one of `FEDERAL_KINDS`.
    tellers: how many there are at first, named `t0`, `t1` and so on.
    changes: when the members choose other tellers, and their names.
    skews: a teller -> how far its clock is ahead throughout.
    wrong_clock: a teller whose clock is ahead by minutes from `settled_at` on, and by how much.
    phones_at: the teller's computer to which phones send their votes.
    has_gate: whether they reach it through a gate.
    has_steady_peer: whether a member has a node that is always on.
    is_peer_in_house: whether that peer stays connected to a teller without a line.
    backups: when all tellers are backed up, other than at their first start.
    has_liar: whether the first proposer of four leaves out all that it can.
    loses_confirmer: whether the teller whose close the liar avoids goes off just before the deadline.
    days: how long a commune's ballot lasts, if not half an hour.
    gate_since: when the gate is first used.
    has_spares: whether the computers of later tellers follow the council from the beginning.
    is_hosted: whether the tellers run on a host.
    visits: when members open a page, so that their phones report their clocks, and their names.
    wrong_phone: a member whose phone's clock is ahead, and by how much.
    laptop_off_at: when the steady peer, or one commune's computer, goes off for good.
    walkouts: the members who do not vote again if an assembly's vote is repeated.
    """

    kind: str
    acts: tuple[tuple[int, Act], ...]
    tellers: int = 1
    changes: tuple[tuple[int, tuple[str, ...]], ...] = ()
    outages: tuple[Outage, ...] = ()
    skews: Mapping[str, int] = field(default_factory=dict)
    wrong_clock: tuple[str, int] | None = None
    phones_at: str = "hall"
    has_steady_peer: bool = False
    has_gate: bool = False
    is_peer_in_house: bool = False
    backups: tuple[int, ...] = ()
    has_liar: bool = False
    loses_confirmer: bool = False
    days: int = 0
    gate_since: int = BEGINNING
    has_spares: bool = False
    is_hosted: bool = False
    visits: tuple[tuple[int, tuple[str, ...]], ...] = ()
    wrong_phone: tuple[str, int] | None = None
    laptop_off_at: int | None = None
    walkouts: tuple[str, ...] = ()

    @property
    def can_be_repeated(self) -> bool:
        """Whether a sole teller may let the vote lapse, so that the chair repeats it."""
        return "assembly" in self.kind and self.has_sole_teller

    @property
    def has_sole_teller(self) -> bool:
        return len(self.counting_team) == 1

    @property
    def overtime(self) -> int:
        """For how long after a deadline voting can go on."""
        if not self.has_sole_teller:
            return 0
        return 15 * MINUTE if "assembly" in self.kind else 3 * DAY

    @property
    def uses_hall(self) -> bool:
        """Whether members act at a node of their own, rather than only on phones."""
        return any(act.method != "vote_by_phone" for _, act in self.acts)

    def list_acts(self) -> list[Act]:
        """Return all that members may do."""
        return [*(act for _, act in self.acts), *(act for outage in self.outages for act in outage.list_acts())]

    @property
    def length(self) -> int:
        return get_length(self.kind, self.days)

    @property
    def has_mishap(self) -> bool:
        """Whether more goes wrong than one member's laptop or phone."""
        return bool(self.outages or self.changes or self.skews or self.wrong_clock or self.has_liar)

    @property
    def settled_at(self) -> int:
        """A time after the last change of tellers, and before the outages during the ballot."""
        return self.length // 4

    @property
    def counting_team(self) -> tuple[str, ...]:
        return self.get_team(0)

    @property
    def last_team(self) -> tuple[str, ...]:
        return self.get_team(self.length)

    def get_team(self, time: int) -> tuple[str, ...]:
        chosen = [team for at, team in self.changes if at < time]
        return chosen[-1] if chosen else tuple(f"t{number}" for number in range(self.tellers))
