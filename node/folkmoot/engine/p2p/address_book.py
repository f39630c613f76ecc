"""Keep the latest address record of each node, and sign this node's own.

Times are trio's, in seconds. The caller decides whose records are wanted, and calls `update`
when `deadline` is reached.
"""

import logging
import math
import secrets
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Final

import trio

from folkmoot.engine.p2p.address_record import (
    MAX_COUNTER,
    AddressRecord,
    parse_record,
    select_public_addresses,
    sign_record,
)
from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import derive_public_key

log = logging.getLogger("folkmoot.peers")

_FACT_NAME: Final = "address records"
_CHANGE_INTERVAL: Final = 60.0
"""The shortest time between two changes of another node's record."""
_REMOVAL_DELAY: Final = 30.0
"""How long an own address has to be missing until the record says so. After a start, most return within seconds."""
_MAX_STEP: Final = 1 << 20
"""If the clock is behind, a counter grows by a random step, so that a restored node does not use one a second time."""
_MAX_CORRECTIONS: Final = 3
_CORRECTION_WINDOW: Final = 3600.0


class AddressBook:
    """The address records that this node has, including its own. They are saved in its database.

    seed: of this node's key.
    clock: returns the time in ms since 1970.
    """

    def __init__(self, metadata: NodeMetadata, seed: bytes, clock: Callable[[], int]) -> None:
        self._metadata = metadata
        self._seed = seed
        self._clock = clock
        self._node = derive_public_key(seed)
        self.records: dict[bytes, AddressRecord] = {}
        """Node key -> its record. Only this class changes it."""
        self._waiting_records: dict[bytes, AddressRecord] = {}
        """Newer records that `update` has not applied yet."""
        self._changed_at: dict[bytes, float] = {}
        self._corrections: list[float] = []
        """When this node signed again because it saw a higher counter for its own key."""
        self._missing_since: float | None = None
        saved = metadata.load_fact(_FACT_NAME)
        try:
            for data in [] if saved is None else decode(saved, len(saved)):
                record = parse_record(data)
                self.records[record.node] = record
        except Malformed as error:
            log.warning("Some saved addresses of other nodes are damaged, and will be fetched again: %s", error)

    @property
    def is_key_shared(self) -> bool:
        """Whether another computer seems to sign with this node's key."""
        return trio.current_time() < self._find_correction_time()

    @property
    def deadline(self) -> float:
        """When `update` next has something to do, even if nothing changes."""
        times = [self._find_due_time(node) for node in self._waiting_records]
        if self._missing_since is not None:
            times.append(self._missing_since + _REMOVAL_DELAY)
        return min(times, default=math.inf)

    def offer(self, record: AddressRecord) -> None:
        """Keep a verified record for `update`, unless one with at least its counter is here."""
        latest = self._waiting_records.get(record.node) or self.records.get(record.node)
        if record.counter > (-1 if latest is None else latest.counter):
            self._waiting_records[record.node] = record

    def update(self, own_addresses: Iterable[str], listed_nodes: Collection[bytes]) -> list[bytes]:
        """Apply the records that are due, sign a new one if necessary, and return the nodes whose record has changed.

        own_addresses: this node's multiaddrs without PeerId.
        listed_nodes: the nodes that a council here lists. The records of all others are deleted, except this node's.
        """
        now = trio.current_time()
        changed = [node for node in self.records if node != self._node and node not in listed_nodes]
        for node in changed:
            del self.records[node]
            self._changed_at.pop(node, None)
        for node in self._waiting_records.keys() - {self._node}:
            if node not in listed_nodes:
                del self._waiting_records[node]
            elif self._find_due_time(node) <= now:
                if node in self.records:  # The first record is no change: it is often followed by one with a new name.
                    self._changed_at[node] = now
                self.records[node] = self._waiting_records.pop(node)
                changed.append(node)
        if self._update_own(select_public_addresses(own_addresses), now):
            changed.append(self._node)
        if changed:
            # If a power cut loses this, peers send the records again, including this node's own.
            data = encode([record.encoded for record in self.records.values()])
            self._metadata.save_facts({_FACT_NAME: data}, wait_for_disk=False)
        return changed

    def _update_own(self, addresses: Sequence[str], now: float) -> bool:
        """Sign a new record if the addresses have changed, or if peers have a higher one. Return whether it did."""
        own = self.records.get(self._node)
        rival = self._waiting_records.get(self._node)
        if own is None or set(own.addresses) <= set(addresses):
            self._missing_since = None
        elif self._missing_since is None:
            self._missing_since = now
        if own is not None and self._missing_since is not None:
            if now < self._missing_since + _REMOVAL_DELAY:
                addresses = select_public_addresses([*addresses, *own.addresses])
            else:
                self._missing_since = None
        if rival is not None and now >= self._find_correction_time():
            self._corrections = [*self._corrections, now][-_MAX_CORRECTIONS:]
            log.warning("Other nodes had newer addresses for this one. It was restored, or a copy of it is running.")
        elif own is not None and set(addresses) == set(own.addresses):
            return False
        self._waiting_records.pop(self._node, None)
        step = 1 + secrets.randbelow(_MAX_STEP)
        counter = max(
            [self._clock() * 1_000_000, *(record.counter + step for record in (own, rival) if record is not None)]
        )
        if counter > MAX_COUNTER:  # Only a thief of the key, or a clock that is centuries ahead, gets this far.
            if rival is not None:
                self._corrections = [now] * _MAX_CORRECTIONS
            return False
        self.records[self._node] = sign_record(self._seed, counter, addresses)
        return True

    def _find_due_time(self, node: bytes) -> float:
        if node == self._node:
            return self._find_correction_time()
        return self._changed_at.get(node, -math.inf) + _CHANGE_INTERVAL

    def _find_correction_time(self) -> float:
        """Return from when this node may sign again to overtake another record for its own key."""
        is_exhausted = len(self._corrections) == _MAX_CORRECTIONS
        return self._corrections[0] + _CORRECTION_WINDOW if is_exhausted else -math.inf
