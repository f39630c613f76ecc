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

    def __init__(self, crowd: "ConnectionLimits", address: str, *, over: bool) -> None:
        self._crowd, self._address = crowd, address
        self.is_surplus, self.is_member = over, False
        self.cancel_scope = trio.CancelScope(deadline=trio.current_time() + _SURPLUS_TIMEOUT if over else math.inf)

    def know(self) -> bool:
        """Move the connection to a slot that is reserved for members, since the client has proved to be one.

        Returns False if no such slot is free.
        """
        if not self.is_member and self._crowd.admit_member(self._address, over=self.is_surplus):
            self.is_member, self.is_surplus = True, False
            self.cancel_scope.deadline = math.inf
        return self.is_member

    def release(self) -> None:
        """Stop counting this connection towards the port's limits, after it has ended."""
        self._crowd.release_slot(self._address, over=self.is_surplus, known=self.is_member)


class ConnectionLimits:
    """Limits the connections to a port: `most` in total, and `each` from one address.

    members: how many additional connections are reserved for members, from any address.
    spare: how many connections beyond the limits are kept open for a moment, so that the client can identify itself as
        a member.
    """

    def __init__(self, most: int, each: int, members: int = 0, spare: int = 0) -> None:
        self._most, self._each = most, each
        self._members, self._spare = members, spare
        self._counts: Counter[str] = Counter()

    @contextlib.contextmanager
    def reserve_slot(self, address: str) -> Iterator[ConnectionSlot | None]:
        """Count a new connection from `address` towards the port's limits until the block ends, and yield its slot.

        Beyond the limits, it gets a spare slot (`is_surplus`), so that the client can prove to be a member. Yields None
        if no spare slot is left either.
        """
        free = self._counts.total() < self._most and self._counts[address] < self._each
        if not free and not self._spare:
            yield None
            return
        if free:
            self._counts[address] += 1
        else:
            self._spare -= 1
        seat = ConnectionSlot(self, address, over=not free)
        try:
            yield seat
        finally:
            seat.release()

    def admit_member(self, address: str, *, over: bool) -> bool:
        """Move a connection to a slot that is reserved for members. Returns False if none is free.

        over: whether the connection was accepted beyond the limits, so that its client could prove to be a member.
        """
        if not self._members:
            return False
        self._members -= 1
        self._free_slot(address, over=over)
        return True

    def release_slot(self, address: str, *, over: bool, known: bool) -> None:
        """Free the slot of a connection that has ended.

        over: whether the connection was accepted beyond the limits, so that its client could prove to be a member.
        known: whether it had a slot that is reserved for members.
        """
        if known:
            self._members += 1
        else:
            self._free_slot(address, over=over)

    def _free_slot(self, address: str, *, over: bool) -> None:
        if over:
            self._spare += 1
        else:
            self._counts[address] -= 1
            self._counts += Counter()  # drops addresses without connections
