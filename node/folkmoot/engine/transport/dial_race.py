"""Dial all addresses of a peer together, and keep the first connection that works (after RFC 8305).

Most addresses of a computer behind a router never answer. Trying them in turn would cost a timeout for each.
"""

from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass
from typing import Final

import trio

from folkmoot.support.peer_addresses import Address, is_public_address

from .errors import Unreachable

_HEAD_START: Final = 0.25  # seconds until the next address is dialled, unless this one fails sooner
_TURN_SECONDS: Final = 2.0


@dataclass(frozen=True, slots=True)
class DialTarget:
    """An address to dial.

    must_be_public: whether it may only lead to another computer on the internet, because no local user chose it.
    """

    address: Address
    must_be_public: bool = False


class HandshakeTurns:
    """Lets the attempts of one race shake hands one after the other, so that the peer sees only one connection.

    An attempt waits two seconds at most, since another program may accept a connection and then stay silent.
    """

    def __init__(self) -> None:
        self._lock = trio.Lock()

    @asynccontextmanager
    async def take(self) -> AsyncIterator[None]:
        """Wait for a turn, and keep it until the block ends."""
        with trio.move_on_after(_TURN_SECONDS) as wait:
            await self._lock.acquire()
        try:
            yield
        finally:
            if not wait.cancelled_caught:
                self._lock.release()


async def race_dials(
    targets: Sequence[DialTarget], dial: Callable[[DialTarget], Awaitable[None]], timeout: float
) -> DialTarget:
    """Dial one or more targets, in order and 250 ms apart. Return the first that works, and cancel the others.

    If none works, raise the `Unreachable` of the first public address, or else that of the first address. Any other
    exception of `dial` is raised only then too, so that one bad address cannot hide a good one.

    timeout: the seconds that each target gets.
    """
    winners: list[DialTarget] = []
    failures: dict[DialTarget, Unreachable] = {}
    faults: list[Exception] = []

    async def attempt(target: DialTarget, failed: trio.Event) -> None:
        try:
            with trio.fail_after(timeout):
                await dial(target)
        except trio.TooSlowError:
            failures[target] = Unreachable(str(target.address), f"no answer within {timeout:g} seconds")
        except Unreachable as failure:
            failures[target] = failure
        except Exception as fault:  # noqa: BLE001  # raised below, without an ExceptionGroup
            faults.append(fault)
        else:
            winners.append(target)
            nursery.cancel_scope.cancel()
        failed.set()

    async with trio.open_nursery() as nursery:
        for target in targets:
            failed = trio.Event()
            nursery.start_soon(attempt, target, failed)
            with trio.move_on_after(_HEAD_START):
                await failed.wait()
    if winners:
        return winners[0]
    if faults:
        raise faults[0]
    raise failures[min(targets, key=lambda target: not is_public_address(str(target.address)))]
