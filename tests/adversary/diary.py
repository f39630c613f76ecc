"""A record of who signed what, and what they had seen. It never asks a council what counted."""

from collections.abc import Iterator
from copy import copy
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from folkmoot_protocol.council.epoch.record import EpochState
from folkmoot_protocol.log.operation import Operation


class Act(NamedTuple):
    """A signed operation.

    member: the owner of the device that signed, if any.
    epoch: the number of the latest epoch that the author had seen.
    bit, past: its own bit, and those of all that it builds on.
    """

    id: bytes
    kind: str
    body: dict[str, Any]
    author: bytes
    member: bytes | None
    time: int
    epoch: int
    bit: int
    past: int

    def knows(self, other: "Act") -> bool:
        return bool(self.past & other.bit)


@dataclass
class Diary:
    """What was done in one council.

    states: the state in each epoch. The laws check each against the one before.
    absorbed: for each epoch, the bits of all acts that were absorbed up to it.
    choices: a secret or hidden vote -> its choice.
    answers: (ballot, member council) -> what that council decided.
    replacers: the digest of an epoch that members signed -> their devices.
    referred: the digest of each effect that was put to the member councils -> that effect.
    miscounted: the ballots for which a sole teller listed other votes or voters than it had.
    """

    states: list[EpochState] = field(default_factory=list)
    absorbed: list[int] = field(default_factory=list)
    acts: dict[bytes, Act] = field(default_factory=dict)
    owners: dict[bytes, bytes] = field(default_factory=dict)
    choices: dict[bytes, Any] = field(default_factory=dict)
    answers: dict[tuple[bytes, bytes], str] = field(default_factory=dict)
    replacers: dict[bytes, set[bytes]] = field(default_factory=dict)
    referred: dict[bytes, dict[str, Any]] = field(default_factory=dict)
    miscounted: set[bytes] = field(default_factory=set)

    def copy(self) -> "Diary":
        return Diary(**{name: copy(value) for name, value in vars(self).items()})

    def note(self, op: Operation, head: EpochState) -> None:
        """Record an operation. head: the council's state after receiving it."""
        if op.id in self.acts:
            return
        past, epoch = 0, op.body["number"] if op.kind == "council.epoch" else 0
        for dep in (self.acts[id] for id in op.deps):
            past, epoch = past | dep.past | dep.bit, max(epoch, dep.epoch)
        member, bit = self.owners.get(op.author), 1 << len(self.acts)
        self.acts[op.id] = Act(op.id, op.kind, op.body, op.author, member, op.time, epoch, bit, past)
        if head.number == len(self.states):
            self.states.append(head)
            self.absorbed.append(self.absorbed[-1] if head.digest in self.replacers else past)
            self.owners |= {device: who for who, one in head.members.items() for device in one.devices}

    def find(self, kind: str, **fields: Any) -> Iterator[Act]:
        """Yield the acts of one kind whose bodies have these fields."""
        return (act for act in self.acts.values() if act.kind == kind and fields.items() <= act.body.items())

    def find_state_before(self, act: Act) -> EpochState:
        """Return the epoch before the one that absorbed an act, or will."""
        return self.states[next((number for number, bits in enumerate(self.absorbed) if bits & act.bit), 0) - 1]
