"""What a teller has to remember about its witnesses and its waits across a restart. Times are in ms since 1970."""

from dataclasses import dataclass, field
from typing import Final

import msgspec

from folkmoot.engine.councils.count_wait import WaitReason
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.presence import LASTING_MS, Presence
from folkmoot_protocol.time_units import DAY_MS

_FACT_NAME: Final = "witnesses"
_OLD_TIMES_FACT: Final = "steady peers"
"""From releases up to 0.7.0: peer in hex -> day since 1970 -> (ms that the node ran, ms that the peer was there)."""
_OLD_WAITS_FACT: Final = "awaited gates"
_OLD_STEADY_SHARE: Final = 0.75


@dataclass(slots=True)
class BallotListening:
    """How a teller has listened for one ballot.

    ways: the names of the ways that have applied to it at any time.
    deadline: the one after which it has listened for `listened` ms.
    """

    ways: set[WaitReason] = field(default_factory=set)
    deadline: int = 0
    listened: int = 0


class _Stored(msgspec.Struct, array_like=True):
    phone_at: int
    witnesses: dict[bytes, tuple[int, int, int, int]]
    ballots: dict[bytes, BallotListening]


@dataclass(slots=True)
class ListeningRecord:
    """The saved state of `LastMinute`.

    phone_at: when a member's page last came through the phones' gateway.
    """

    phone_at: int = 0
    witnesses: dict[bytes, Presence] = field(default_factory=dict)
    ballots: dict[bytes, BallotListening] = field(default_factory=dict)

    def encode(self) -> bytes:
        """Return the record as it is stored."""
        times = {
            peer: (one.seen_at, one.outside_at, one.stayed, one.lasting_at) for peer, one in self.witnesses.items()
        }
        return msgspec.msgpack.encode(_Stored(self.phone_at, times, self.ballots))


class RecordStore:
    """Loads and saves a node's `ListeningRecord`. It takes over what an earlier release has stored.

    now: the time at the node's start.
    """

    def __init__(self, store: Store, now: int) -> None:
        self._store = store
        self._saved = store.load_fact(_FACT_NAME) or ListeningRecord().encode()
        stored = msgspec.msgpack.decode(self._saved, type=_Stored)
        witnesses = {peer: Presence(*times) for peer, times in stored.witnesses.items()}
        self.record = ListeningRecord(stored.phone_at, witnesses, stored.ballots)
        if (old_times := store.load_fact(_OLD_TIMES_FACT)) is not None:
            _add_old_times(self.record, old_times, now)
            self.save(wait_for_disk=True)
            store.save_fact(_OLD_WAITS_FACT, None)
            store.save_fact(_OLD_TIMES_FACT, None)

    def save(self, *, wait_for_disk: bool = False) -> None:
        """Save the record if it has changed."""
        encoded = self.record.encode()
        if encoded != self._saved:
            self._store.save_facts({_FACT_NAME: encoded}, wait_for_disk=wait_for_disk)
            self._saved = encoded


def _add_old_times(record: ListeningRecord, data: bytes, now: int) -> None:
    """Add the peers that an earlier release has seen.

    It recorded neither where they were nor what phones did. So that an outage during the upgrade loses no vote, they
    are taken to be outside, and the gateway to be in use.
    """
    for peer, days in msgspec.json.decode(data, type=dict[str, dict[int, tuple[int, int]]]).items():
        ran = sum(time for time, _ in days.values())
        present = sum(time for _, time in days.values())
        if not present:
            continue
        last_day = max(day for day, (_, time) in days.items() if time)
        seen_at = min(now, (last_day + 1) * DAY_MS)
        stayed = present if present >= _OLD_STEADY_SHARE * ran else 0
        lasting_at = seen_at if stayed >= LASTING_MS else 0
        record.witnesses[bytes.fromhex(peer)] = Presence(seen_at, seen_at, stayed, lasting_at)
        record.phone_at = max(record.phone_at, seen_at)
