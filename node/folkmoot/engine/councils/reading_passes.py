"""Decide who may read a log by a pass, on a node that the council itself lets read it (docs/protocol.md, 11.13).

A reader needs the pass of a seat's delegate, and has to read that seat's own council. A node of that council, the
*witness*, confirms the latter with a short pass of its own. So every reader is on the roll of a commune below.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from typing import Final, NamedTuple

from folkmoot.engine.storage.store import Store
from folkmoot.support.reading_pass import ReadingPass, parse_pass
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.state import EpochState, list_carriers
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

NODES_PER_MANDATE: Final = 4
NODES_PER_WITNESS: Final = 16
CONFIRMATION_MS: Final = 7 * DAY_MS
"""How long a witness's pass counts, and so how long a removed node reads on if that witness stays off."""
MAX_AHEAD_MS: Final = HOUR_MS
"""How far in the future a pass may be dated. A later one could not be withdrawn until then."""
_FACT_NAME: Final = "reading passes"


class SittingSeat(NamedTuple):
    """A seat with a delegate. child, nodes: its council and that council's nodes. until: her mandate's end, in ms."""

    child: bytes
    nodes: frozenset[bytes]
    until: int


class _Roll(NamedTuple):
    """What passes need of one epoch. seats: by the delegate's key."""

    head: EpochState
    entitled: frozenset[bytes]
    seats: Mapping[bytes, SittingSeat]
    witnesses: frozenset[bytes]


def load_passes(store: Store, fact: str) -> list[ReadingPass]:
    """Return the passes that `save_passes` stored under this name."""
    saved = store.load_fact(fact)
    return [] if saved is None else [parse_pass(data) for data in decode(saved, len(saved))]


def save_passes(store: Store, fact: str, passes: Iterable[ReadingPass]) -> None:
    """Store passes in the node's database, in place of those under this name."""
    store.save_fact(fact, encode([one.encode() for one in passes]))


class ReadingPasses:
    """The latest passes for the councils that this node serves. clock: returns ms since 1970."""

    def __init__(self, store: Store, clock: Callable[[], int]) -> None:
        self._store = store
        self._clock = clock
        self._passes: dict[bytes, list[ReadingPass]] = {}
        self._rolls: dict[bytes, _Roll] = {}

    def load(self) -> None:
        """Load the saved passes."""
        for one in load_passes(self._store, _FACT_NAME):
            self._passes.setdefault(one.council, []).append(one)

    def _get_roll(self, council: Council) -> _Roll:
        head = council.head
        roll = self._rolls.get(council.id)
        if roll is None or roll.head is not head:
            seats = {
                device: SittingSeat(link.council, list_carriers({seat: link}), link.mandates[council.id].until)
                for seat, link in head.seats.items()
                if council.id in link.mandates
                for device in head.members[Membership(seat)].devices
            }
            entitled = frozenset(head.entitled())
            roll = self._rolls[council.id] = _Roll(head, entitled, seats, entitled & head.carriers())
        return roll

    def list_entitled(self, council: Council) -> frozenset[bytes]:
        """Return the nodes that need no pass."""
        return self._get_roll(council).entitled

    def may_sign(self, council: Council, key: bytes) -> bool:
        """Return whether a key is that of a seat's delegate, or of a witness."""
        roll = self._get_roll(council)
        return key in roll.seats or key in roll.witnesses

    def list_passes(self, council: Council) -> list[ReadingPass]:
        """List a council's passes, with the expired and withdrawn ones, which keep older ones from returning."""
        return [one for one in self._passes.get(council.id, ()) if self.may_sign(council, one.signer)]

    def add(self, council: Council, passes: Iterable[ReadingPass]) -> list[ReadingPass]:
        """Save those of the passes that are among their signers' latest, and return all that are genuine.

        Passes of other keys or councils, or from the future, are ignored. Raise `Malformed` for a forged one.
        """
        before = self.list_passes(council)
        genuine = []
        for one in dict.fromkeys(passes):
            is_timely = one.issued <= self._clock() + MAX_AHEAD_MS
            if one.council == council.id and is_timely and self.may_sign(council, one.signer):
                if one not in before and not one.is_signed():
                    raise Malformed("signature", "the peer sent a reading pass with a wrong signature.")
                genuine.append(one)
        latest = dict[bytes, dict[bytes, ReadingPass]]()
        seats = self._get_roll(council).seats
        for one in sorted([*before, *genuine], key=lambda one: one.rank, reverse=True):
            named = latest.setdefault(one.signer, {})
            if len(named) < (NODES_PER_MANDATE if one.signer in seats else NODES_PER_WITNESS):
                named.setdefault(one.node, one)
        after = [one for named in latest.values() for one in named.values()]
        if set(after) != set(before):
            self._passes[council.id] = after
            save_passes(self._store, _FACT_NAME, (one for kept in self._passes.values() for one in kept))
        return genuine

    def drop_postdated(self, council: Council, signer: bytes) -> None:
        """Forget what a witness signed while its clock was ahead. It could not sign anything later until then."""
        limit = self._clock() + MAX_AHEAD_MS
        kept = self._passes.get(council.id, [])
        kept[:] = [one for one in kept if one.signer != signer or one.issued <= limit]

    def list_named(self, council: Council) -> Iterator[tuple[bytes, SittingSeat]]:
        """Yield each node that a sitting delegate's pass names now, with her seat."""
        for one in self._passes.get(council.id, ()):
            seat = self._get_roll(council).seats.get(one.signer)
            if seat is not None and self._clock() <= min(one.until, seat.until):
                yield one.node, seat

    def is_confirmed(self, council: Council, node: bytes, seat: SittingSeat, at: int) -> bool:
        """Return whether a node is known to read a seat's own council, up to the time `at` (ms)."""
        return node in seat.nodes or any(
            one.signer in seat.nodes
            and one.signer in self.list_entitled(council)
            and at <= min(one.until, one.issued + CONFIRMATION_MS)
            for one in self._passes.get(council.id, ())
            if one.node == node
        )

    def list_holders(self, council: Council) -> Set[bytes]:
        """Return the nodes that may read a council's log by a pass now."""
        named = self.list_named(council)
        return {node for node, seat in named if self.is_confirmed(council, node, seat, self._clock())}
