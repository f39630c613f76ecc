"""The right to write to the log: which keys have it, and in which epochs.

A *standing* is this right for one key in one role: a device of a membership, a teller, an invitation, or a node that
may copy the epochs of a council with a seat in this one. It has a number, begins with an epoch and may end with one.
Ended standings never return.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Literal, Protocol

from ...ids import Membership
from .roll import Member, Program

__all__ = ["Role", "Standing", "Standings", "Writers"]

Role = Literal["device", "teller", "invitation", "carrier", "program"]


class Writers(Protocol):
    """The fields of an epoch that determine who may write to the log.

    members: the members, with their devices.
    programs: the programs, such as bots, that write in a member's name, by key.
    serving: returns the keys of the tellers.
    carriers: returns the keys of the member councils' nodes.
    """

    @property
    def number(self) -> int: ...
    @property
    def members(self) -> Mapping[Membership, Member]: ...
    @property
    def programs(self) -> Mapping[bytes, Program]: ...
    def serving(self) -> frozenset[bytes]: ...
    def carriers(self) -> frozenset[bytes]: ...


@dataclass(slots=True)
class Standing:
    """The right of one key to write to the log in one role, such as a member's device.

    number: its position among all such rights.
    since, until: the numbers of epochs. It is valid for since <= epoch < until.
    kinds: for a program's key, the kinds of operations that it may write. Other keys may write any.
    """

    number: int
    key: bytes
    role: Role
    membership: Membership | None
    since: int
    until: int | None = None
    kinds: tuple[str, ...] = ()


class Standings:
    """All rights to write to a council's log, current and ended."""

    def __init__(self) -> None:
        self.all: list[Standing] = []
        self._by_key: dict[bytes, list[Standing]] = {}

    def begin(self, key: bytes, role: Role, membership: Membership | None, since: int) -> Standing:
        """Create a right of `key` to write to the log in `role`.

        membership: the member to whom the key belongs, if any.
        since: the number of the first epoch in which it applies.
        """
        standing = Standing(len(self.all), key, role, membership, since)
        self.all.append(standing)
        self._by_key.setdefault(key, []).append(standing)
        return standing

    def end(self, key: bytes, role: Role, until: int) -> int:
        """End the right of `key` to write to the log in `role`, and return that right's `Standing.number`.

        until: the number of the first epoch in which it no longer applies.
        """
        standing = next(s for s in self._by_key[key] if s.role == role and s.until is None)
        standing.until = until
        return standing.number

    def follow(self, before: Writers, after: Writers) -> list[int]:
        """Begin and end rights to write to the log, according to the changes from one epoch to the next.

        For example, the right of a revoked device ends. Return the `Standing.number` of each right that ended.

        before, after: the states of these epochs.
        """
        ended = []
        old = _list_keys(before)
        new = _list_keys(after)
        for role in old:
            ended += [self.end(key, role, after.number) for key in sorted(old[role].keys() - new[role].keys())]
            for key in sorted(new[role].keys() - old[role].keys()):
                standing = self.begin(key, role, new[role][key], after.number)
                if role == "program":
                    standing.kinds = after.programs[key].kinds
        return ended

    def at(self, key: bytes, epoch: int) -> Standing | None:
        """Return the right of `key` to write to the log as a device or a teller, or None.

        If there are several, the one that began first.

        epoch: the number of the epoch as of which this is judged.
        """
        for standing in self._by_key.get(key, ()):
            if standing.role in ("device", "teller") and _is_valid_in(standing, epoch):
                return standing
        return None

    def carrier(self, key: bytes, epoch: int) -> Standing | None:
        """Return the right of a member council's node (`key`) to copy its council's epochs into this log, or None.

        This is separate from the other rights to write, since a council could list the keys of people's devices as its
        nodes.

        epoch: the number of this council's epoch as of which this is judged.
        """
        for standing in self._by_key.get(key, ()):
            if standing.role == "carrier" and _is_valid_in(standing, epoch):
                return standing
        return None

    def program(self, key: bytes, epoch: int, kind: str) -> Standing | None:
        """Return the right of `key` to write this kind of operation to the log as a member's program, or None.

        epoch: the number of the epoch as of which this is judged.
        """
        for standing in self._by_key.get(key, ()):
            if standing.role == "program" and kind in standing.kinds and _is_valid_in(standing, epoch):
                return standing
        return None

    def invitation(self, key: bytes, epoch: int) -> Standing:
        """Return the right to send requests to join that are signed with an invitation's key.

        The right is created when the key is first used, and never ends.

        epoch: the number of the epoch in which it is used.
        """
        for standing in self._by_key.get(key, ()):
            if standing.role == "invitation":
                return standing
        return self.begin(key, "invitation", None, epoch)


def _is_valid_in(standing: Standing, epoch: int) -> bool:
    return standing.since <= epoch and (standing.until is None or epoch < standing.until)


def _list_keys(state: Writers) -> dict[Role, Mapping[bytes, Membership | None]]:
    """Return the keys that may write to the log in one state of the council, grouped by role, such as `device`.

    Each key maps to the member who owns it, or to None for tellers and for the nodes of member councils.
    """
    return {
        "device": {device: membership for membership, member in state.members.items() for device in member.devices},
        "teller": dict.fromkeys(state.serving()),
        "carrier": dict.fromkeys(state.carriers()),
        "program": {key: program.membership for key, program in state.programs.items()},
    }
