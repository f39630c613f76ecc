"""Limits on how many connections a port accepts at a time, in total and from one address."""

import contextlib
import math
from collections import Counter
from collections.abc import Iterator

import trio

_SURPLUS_TIMEOUT = 10.0
"""The time for which a surplus connection stays open, in seconds.

During this time it is refused, or the client identifies itself as a member.
"""


class ConnectionSlot:
    """One of the connections that a port accepts at a time.

    is_surplus: whether all slots were taken. The connection then ends soon, unless the client turns out to be a member.
    """

    def __init__(self, limits: "ConnectionLimits", address: str, *, is_surplus: bool) -> None:
        self._crowd = limits
        self._address = address
        self.is_surplus = is_surplus
        self.is_member = False
        self.cancel_scope = trio.CancelScope(
            deadline=trio.current_time() + _SURPLUS_TIMEOUT if is_surplus else math.inf
        )

    def mark_as_member(self) -> bool:
        """Move the connection to a slot that is reserved for members, since the client has proved to be one.

        Returns False if no such slot is free.
        """
        if not self.is_member and self._crowd.admit_member(self._address, is_surplus=self.is_surplus):
            self.is_member = True
            self.is_surplus = False
            self.cancel_scope.deadline = math.inf
        return self.is_member

    def release(self) -> None:
        """Stop counting this connection towards the port's limits, after it has ended."""
        self._crowd.release_slot(self._address, is_surplus=self.is_surplus, is_member=self.is_member)


class ConnectionLimits:
    """Limits the connections to a port: `max_total` in all, and `max_per_address` from one address.

    members: how many additional connections are reserved for members, from any address.
    spare: how many connections beyond the limits are kept open for a moment, so that the client can identify itself as
        a member.
    """

    def __init__(self, max_total: int, max_per_address: int, members: int = 0, spare: int = 0) -> None:
        self._max_total = max_total
        self._max_per_address = max_per_address
        self._member_slots = members
        self._spare_slots = spare
        self._counts: Counter[str] = Counter()

    @contextlib.contextmanager
    def reserve_slot(self, address: str) -> Iterator[ConnectionSlot | None]:
        """Count a new connection from `address` towards the port's limits until the block ends, and yield its slot.

        Beyond the limits, it gets a spare slot (`is_surplus`), so that the client can prove to be a member. Yields None
        if no spare slot is left either.
        """
        has_room = self._counts.total() < self._max_total and self._counts[address] < self._max_per_address
        if not has_room and not self._spare_slots:
            yield None
            return
        if has_room:
            self._counts[address] += 1
        else:
            self._spare_slots -= 1
        slot = ConnectionSlot(self, address, is_surplus=not has_room)
        try:
            yield slot
        finally:
            slot.release()

    def admit_member(self, address: str, *, is_surplus: bool) -> bool:
        """Move a connection to a slot that is reserved for members. Returns False if none is free.

        is_surplus: whether the connection was accepted beyond the limits, to let its client prove to be a member.
        """
        if not self._member_slots:
            return False
        self._member_slots -= 1
        self._free_slot(address, is_surplus=is_surplus)
        return True

    def release_slot(self, address: str, *, is_surplus: bool, is_member: bool) -> None:
        """Free the slot of a connection that has ended.

        is_surplus: whether the connection was accepted beyond the limits, to let its client prove to be a member.
        is_member: whether it had a slot that is reserved for members.
        """
        if is_member:
            self._member_slots += 1
        else:
            self._free_slot(address, is_surplus=is_surplus)

    def _free_slot(self, address: str, *, is_surplus: bool) -> None:
        if is_surplus:
            self._spare_slots += 1
        else:
            self._counts[address] -= 1
            self._counts += Counter()  # Adding an empty counter drops the addresses without connections.
