"""Find out through which connected nodes the missing peers can be reached, and connect through them."""

import logging
from collections.abc import Callable, Set

import trio

from folkmoot.engine.p2p.dial_schedule import FIRST_DELAY
from folkmoot.engine.p2p.relay import Relay
from folkmoot.engine.transport.errors import HostError
from folkmoot.support.dial_delay import MAX_DELAY
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.errors import Malformed

log = logging.getLogger("folkmoot.peers")


class RelaySearch:
    """Asks relays which peers they reach, as long as a peer is missing that is worth a relay's traffic.

    list_missing: returns these peers.
    on_found: called for each of them that a relay can reach.
    jitter: returns random numbers from 0 to 1.
    """

    def __init__(
        self,
        relay: Relay,
        list_missing: Callable[[], Set[bytes]],
        on_found: Callable[[bytes], None],
        jitter: Callable[[], float],
    ) -> None:
        self._relay = relay
        self._list_missing = list_missing
        self._on_found = on_found
        self._jitter = jitter
        self._rolls_changed = trio.Event()

    async def run(self, nursery: IsolatedNursery) -> None:
        """Ask a random relay from time to time, until cancelled: soon after `ask_soon`, then less and less often."""
        delay = FIRST_DELAY
        changed = self._rolls_changed
        while True:
            with trio.move_on_after(delay * (0.5 + self._jitter())) as pause:
                await changed.wait()
            delay = min(MAX_DELAY, delay * 2) if pause.cancelled_caught else FIRST_DELAY
            changed = self._rolls_changed
            if pause.cancelled_caught and (relays := self._relay.list_relays()):
                with nursery.isolate("a look at who is reached through a peer"):
                    await self.search_at(self._choose(relays))

    def ask_soon(self) -> None:
        """Shorten the wait for the next question, because a roll has changed."""
        self._rolls_changed.set()
        self._rolls_changed = trio.Event()

    async def search_at(self, relay: bytes) -> None:
        """Ask a connected peer for the missing peers, if there are any and it can relay."""
        if self._list_missing() and relay in self._relay.list_relays():
            for peer in await self._ask(relay) & self._list_missing():
                self._on_found(peer)

    async def ask_all(self, faults: FaultCounter) -> None:
        """Ask all relays which peers they reach, so that `connect` knows."""
        async with trio.open_nursery() as nursery:
            tasks = IsolatedNursery(nursery, "peers", faults)
            for relay in self._relay.list_relays():
                tasks.start_isolated(self._ask, relay)

    async def _ask(self, relay: bytes) -> frozenset[bytes]:
        try:
            return await self._relay.fetch_reachable_peers(relay)
        except (HostError, Malformed) as error:
            log.debug("%s", error)
            return frozenset()

    async def connect(self, peer: bytes) -> None:
        """Try to connect to a peer through a relay that has said that it can reach it, if there is one."""
        if relays := self._relay.list_relays_to(peer):
            try:
                await self._relay.connect_through(peer, self._choose(relays))
            except (HostError, Malformed) as error:
                log.debug("%s", error)

    def _choose(self, relays: list[bytes]) -> bytes:
        return relays[min(len(relays) - 1, int(self._jitter() * len(relays)))]
