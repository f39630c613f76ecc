"""Random councils for tests, called villages, with every operation that their members, tellers and liars wrote.

A village has three sites, which are copies of the council. They receive operations at different times, and people write
at each of them. Only the tellers at site 0 sign changes and count ballots, with results that honest tellers would have
agreed to. Tellers who disagree are tested elsewhere.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Any, Final, TypeVar

from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION
from folkmoot_protocol.council.teller_tasks.ballots import BallotTasks
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import Content, Envelope
from folkmoot_protocol.tellers.agreement_steps import Timeouts
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter

__all__ = ["HALLS", "NAMES", "SITES", "RandomCouncil", "pick"]

T = TypeVar("T")

NAMES: Final = ("Ada", "Ben", "Cyd", "Dov", "Eva", "Fay")
HALLS: Final = ("hall", "barn", "mill", "forge")
SITES: Final = 3
_LOW_THRESHOLD: Final = ["at_least", 1, 10]
_TERMS: Final[dict[str, Any]] = {
    "thresholds": {"admission": _LOW_THRESHOLD, "adoption": _LOW_THRESHOLD, "erasure": _LOW_THRESHOLD},
    "ballots": {"supporters": 1, "quorum": _LOW_THRESHOLD},
    "durations": {"motion_epochs": 4, "discussion": 0, "notice": 0, "extension": 1, "grace": 1},
    "limits": {"devices": 2, "nodes": 2},
}


def _build_charter(rules: str) -> Charter:
    """Return a charter for random councils that allows many kinds of operations.

    rules: the version of the council's rules. From `folkmoot/3` on, a decision closes its subject, so the charter
    requires more support to adopt a text.
    """
    if not RULES_BY_VERSION[rules].decisions_in_sequence:
        return small_charter(**_TERMS, rules=[rules])
    thresholds = {**_TERMS["thresholds"], "adoption": ["at_least", 1, 2]}
    durations = {**_TERMS["durations"], "motion_epochs": 12}
    return small_charter(**{**_TERMS, "thresholds": thresholds, "durations": durations}, rules=[rules])


@cache
def _build_initial_log(rules: str) -> list[Envelope]:
    """Return the first operations of a random council with Ada, Ben, Cyd and Dov. rules: the version of its rules."""
    world = World(charter=_build_charter(rules))
    for name in NAMES[1:4]:
        world.admit(Person(name), world.founder)
    return world.said


_KINDS: Final = {
    "council.invite": "invitation",
    "council.request": "request",
    "motion.move": "motion",
    "motion.assent": "assent",
    "proposal.open": "proposal",
    "ballot.open": "ballot",
    "ballot.cast": "cast",
    "comment.write": "remark",
    "proposal.suggest": "remark",
    "talk.open": "remark",
}
_LISTS: Final = (*_KINDS.values(), "version")


class PunctualWitness:
    """A stub for a teller's node that received every operation in time and is in contact with all other tellers."""

    def received(self, operation: bytes) -> int | None:
        return 0

    def in_contact(self) -> int:
        return 9


@dataclass
class RandomCouncil:
    """A random council with three copies, the `sites`. pool: every operation that was written,
    including refused ones.
    """

    rules: str = NEWEST_RULES
    """The version of the rules that the council's charter names at first."""
    world: World = field(init=False)
    sites: list[Council] = field(init=False)
    here: list[list[Envelope]] = field(init=False)
    """The operations that entered the log of each copy of the council."""
    pool: dict[bytes, Envelope] = field(default_factory=dict)
    devices: dict[bytes, bytes] = field(default_factory=dict)
    """The public key of every device that can exist in the random council -> its seed."""
    people: dict[bytes, Person] = field(default_factory=dict)
    secrets: dict[bytes, bytes] = field(default_factory=dict)
    """The id of each invitation -> the seed of the key in its invitation code."""
    named: dict[str, list[bytes]] = field(default_factory=lambda: {name: [] for name in _LISTS})
    carried: list[Envelope] = field(default_factory=list)
    duties: dict[str, BallotTasks] = field(default_factory=dict)
    """The name of each teller -> its tasks for ballots, in the first copy of the council."""

    def __post_init__(self) -> None:
        log = _build_initial_log(self.rules)
        self.world = World(charter=_build_charter(self.rules))
        self.sites = [build_replica(log[0], log) for _ in range(SITES)]
        self.here = [log[1:] for _ in range(SITES)]
        for hall in HALLS:
            teller = Teller(hall)
            self.duties[hall] = BallotTasks(
                self.sites[0], teller.seed, teller.key, PunctualWitness(), Timeouts(), seed("nonces", hall)
            )
        for name in NAMES:
            for number in range(3):
                person = Person(name, number)
                self.people[person.key] = person
                for n in range(3):
                    self.devices[person.device(n)] = person.device_seed(n)
        for envelope in log[1:]:
            self.pool[envelope.operation.id] = envelope
            self._index_operation(envelope)

    @property
    def founding(self) -> Envelope:
        return _build_initial_log(self.rules)[0]

    def write(
        self,
        at: int,
        author: bytes,
        kind: str,
        body: dict[str, Any],
        needs: tuple[bytes, ...] = (),
        *,
        old: int = 0,
        contents: tuple[Content, ...] = (),
    ) -> None:
        """Write an operation in one copy of the council, unless that copy lacks an operation in `needs`.

        at: the index of the copy.
        author: the seed of the signing key.
        needs: the operations to which it refers.
        old: if it is a multiple of 4, the operation builds on the latest ones in the log. Otherwise it selects others
        on which to build, such as old ones, removed ones, or those on one side of a fork.
        contents: its attachments.
        """
        site = self.sites[at]
        if any(need not in site for need in needs):
            return
        deps = None
        if old % 4:
            ids = self.ids(at)
            deps = tuple({*needs, ids[old % len(ids)], ids[old * 7 % len(ids)]})
        self.world.council = site
        self.put(at, self.world.draft(author, kind, body, needs, contents=contents, deps=deps))

    def put(self, at: int, envelope: Envelope) -> None:
        """Insert an operation into the copy `at` of the council."""
        if isinstance(self.sites[at].insert(envelope), InsertedOperation):
            self.here[at].append(envelope)
        if envelope.operation.id not in self.pool:
            self.pool[envelope.operation.id] = envelope
            self._index_operation(envelope)

    def _index_operation(self, envelope: Envelope) -> None:
        operation = envelope.operation
        if operation.kind in _KINDS:
            self.named[_KINDS[operation.kind]].append(operation.id)
        if operation.kind in ("proposal.open", "proposal.amend"):
            self.named["version"].append(operation.id)
        if operation.kind == "council.invite" and operation.id not in self.secrets:
            self.secrets[operation.id] = seed("invitation", len(self.secrets) + 1)
        if operation.kind == "council.epoch":
            self.carried.append(envelope)

    # --- choosing ---------------------------------------------------------------------------

    def ids(self, at: int) -> list[bytes]:
        """Return the ids of the operations in the copy `at` of the council, in the order of their arrival."""
        return list(self.sites[at].dag.rows)

    def author(self, at: int, who: int) -> bytes:
        """Return the seed of a device, chosen by the number `who`.

        Usually it belongs to a member in the copy `at` of the council; otherwise it is any other one, or that of a
        teller.
        """
        if who % 16 == 15:
            return Teller(pick(HALLS, who // 16)).seed
        if who % 16 == 14:
            return pick(list(self.devices.values()), who // 16)
        return self.devices[pick(self.enrolled(at), who)]

    def enrolled(self, at: int) -> list[bytes]:
        """Return the devices of all members in the copy `at` of the council, or all devices if there are none."""
        members = self.sites[at].head.members
        return [d for m in sorted(members) for d in sorted(members[m].devices)] or sorted(self.devices)

    def member(self, at: int, who: int) -> tuple[Membership, Person, bytes] | None:
        """Return the membership, person and device seed of a member, or None if there are no members.

        at: the index of the copy of the council.
        who: any number; it selects the member and the device.
        """
        members = self.sites[at].head.members
        if not members:
            return None
        membership = pick(sorted(members), who)
        member = members[membership]
        devices = sorted(member.devices) or self.enrolled(at)
        return membership, self.people[member.person], self.devices[pick(devices, who)]

    def one(self, kind: str, number: int) -> bytes:
        """Return the id of one of the council's operations, chosen by `number`, or an unknown id if there is none.

        kind: a type in `_LISTS`, such as `motion`.
        """
        return pick(self.named[kind], number) if self.named[kind] else seed("nothing")


def pick(values: Sequence[T], number: int) -> T:
    """Return one of these values, chosen by a number of any size."""
    return values[number % len(values)]
