"""Share this node's names at gateways with its councils' keepers, and answer at the names that others share.

A name that a peer offers is only a candidate. It is saved, announced and passed on once its gateway has accepted this
node and a test connection has arrived. Since a peer chose it, it is only ever dialled at public addresses.
"""

import logging
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass, field
from typing import Final, Literal, NamedTuple

import msgspec
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.dial_schedule import compute_next_delay
from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.engine.transport import DialTarget, Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.rate_limit import KeyedRateLimiter
from folkmoot.runtime.gateway.circles import MAX_CIRCLES, SILENT_DAYS, derive_circle
from folkmoot.runtime.gateway.gate_request import ask_gateway
from folkmoot.runtime.gateway.keepers import list_keepers, map_owners
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.name_offers import Offer, OfferExchange, may_dial
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS

log: Final = logging.getLogger("folkmoot.gate")

_FACT_NAME: Final = "shared names"
_NAMES_PER_MEMBER: Final = 2
_NAMES_PER_GATE: Final = 2  # in one council
_NAMES_PER_COUNCIL: Final = 8
_FIRST_RETRY: Final = 0.5
_LAST_RETRY: Final = 3600.0
_NEW_NAME_SECONDS: Final = 600.0  # After its first four, a member can make this node try one new name in this time.
_PLAN_PAUSE: Final = 0.1  # Strangers can cause any number of changes.

_Outcome = Literal["works", "refused", "silent"]


class _Saved(msgspec.Struct, frozen=True):
    """The names that have worked, each with its `source` and `worked_at`, and the host names that were given up."""

    names: tuple[tuple[Offer, bytes, int], ...] = ()
    declined: frozenset[str] = frozenset()


class _Roll(NamedTuple):
    digest: bytes
    keepers: list[bytes]
    owners: dict[bytes, bytes]
    is_common: bool


@dataclass(slots=True)
class _Share:
    """This node's part in one circle at one name.

    source: the member who offered the name; empty if it is lent to this node.
    worked_at: when it last passed its test, in ms; 0 for a candidate.
    """

    source: bytes
    worked_at: int = 0
    works: bool = False
    is_testing: bool = False
    woken: trio.Event = field(default_factory=trio.Event)
    scope: trio.CancelScope = field(default_factory=trio.CancelScope)


def spread_over_gates(leases: Iterable[NameLease]) -> list[NameLease]:
    """Return the leases in their order, except that each gateway's first comes before any gateway's second."""
    counts: Counter[bytes] = Counter()
    ranks = {}
    for lease in dict.fromkeys(leases):
        ranks[lease] = counts[lease.peer]
        counts[lease.peer] += 1
    return sorted(ranks, key=ranks.__getitem__)


class SharedNames:
    """Keeps this node in the circles of its councils.

    list_own: returns the names that are lent to this node.
    is_reached_at: tests whether a connection to a name arrives here.
    on_change: called when `list_leases` may have changed.
    keeps: whether this node answers at the names of others.
    """

    def __init__(
        self,
        host: Host,
        service: CouncilService,
        metadata: NodeMetadata,
        list_own: Callable[[], list[NameLease]],
        is_reached_at: Callable[[NameLease], Awaitable[bool]],
        on_change: Callable[[], None],
        *,
        keeps: bool,
    ) -> None:
        self.old_gates: Final[set[bytes]] = set()
        """The gateways of this node's own names that do not know how to share them."""
        self._host = host
        self._service = service
        self._metadata = metadata
        self._keeps = keeps
        self._list_own = list_own
        self._is_reached_at = is_reached_at
        self._on_change = on_change
        try:
            self._saved = msgspec.json.decode(metadata.load_fact(_FACT_NAME) or b"{}", type=_Saved)
        except msgspec.MsgspecError as error:
            log.warning("The saved names at gates are damaged, and will be fetched again: %s", error)
            self._saved = _Saved()
        self._declined = self._saved.declined
        self._shares = {
            offer: _Share(source, time) for offer, source, time in self._saved.names if keeps and may_dial(offer.lease)
        }
        self._rolls: dict[bytes, _Roll] = {}
        """By the id of the council's circle."""
        self._new_names = KeyedRateLimiter(2 * _NAMES_PER_MEMBER, 1 / _NEW_NAME_SECONDS, trio.current_time)
        self._outdated = trio.Event()

    def start(self, tasks: IsolatedNursery) -> None:
        """Start the background tasks."""
        self._tasks = tasks
        self._exchange = OfferExchange(self._host, tasks, self.update_soon)
        self._host.watch_connections(self._handle_connection)
        self._read_rolls()
        for offer, share in self._shares.items():
            tasks.keep_running(self._maintain, offer, share, within=share.scope)
        tasks.keep_running(self._keep_planning)
        tasks.keep_running(self._follow_epochs)
        tasks.keep_running(self._follow_addresses)

    def list_leases(self) -> list[NameLease]:
        """Return the names of others that have passed their test, the oldest first."""
        return list(dict.fromkeys(offer.lease for offer, share in self._shares.items() if share.worked_at))

    def list_answered(self, gateway: bytes) -> list[NameLease]:
        """Return the names of others at which this node accepts nodes from a gateway, the most reliable first."""
        ranked = sorted(self._shares.items(), key=lambda item: (not item[1].works, not item[1].is_testing))
        return [
            lease for (_, lease), share in ranked if lease.peer == gateway and (share.worked_at or share.is_testing)
        ]

    def decline(self, host: str) -> None:
        """Stop answering at a host name, whoever offers it."""
        self._declined |= {host}
        for offer in [offer for offer in self._shares if offer.lease.host == host]:
            self._drop(offer)
        self._publish()

    def renew_soon(self, host: str) -> None:
        """Ask the gateway of a host name again whether this node is in its circles."""
        for offer, share in self._shares.items():
            if offer.lease.host == host:
                share.woken.set()

    def update_soon(self) -> None:
        """Look again at this node's own names, the rolls and the offers."""
        self._outdated.set()

    def _handle_connection(self, peer: bytes, _: str) -> None:
        for offer, share in self._shares.items():
            if offer.lease.peer == peer and (share.works or not share.source):
                share.woken.set()

    async def _follow_epochs(self) -> None:
        with self._service.subscribe(subjects={EpochEntered, "council.found"}) as feed:
            self.update_soon()
            async for _ in feed:
                feed.drain()
                self.update_soon()

    async def _follow_addresses(self) -> None:
        while True:
            await self._host.addresses_changed.wait()
            for share in self._shares.values():
                if share.worked_at and not share.works:
                    share.woken.set()

    async def _keep_planning(self) -> None:
        while True:
            self._outdated = trio.Event()
            if self._shares or self._exchange.received or self._list_own():
                self._read_rolls()
                self._choose_names()
                self._publish()
                self._tell_keepers()
            await trio.sleep(_PLAN_PAUSE)
            with trio.move_on_after(_NEW_NAME_SECONDS):
                await self._outdated.wait()

    def _read_rolls(self) -> None:
        before = self._rolls
        self._rolls = {}
        for id, council in sorted(self._service.councils.items()):
            circle = derive_circle(id)
            head = council.head
            roll = before.get(circle)
            if roll is None or roll.digest != head.digest:
                roll = _Roll(head.digest, list_keepers(head), map_owners(head), bool(head.seats))
            self._rolls[circle] = roll
        for offer, share in list(self._shares.items()):
            if offer.circle not in self._rolls:
                self._drop(offer)
            elif offer.circle in before and before[offer.circle].keepers != self._rolls[offer.circle].keepers:
                share.woken.set()

    def _list_own_offers(self) -> list[Offer]:
        """List the circles to open at this node's names. One that it has left stays, to vote for the new keepers."""
        node = self._host.peer
        joined = {offer.circle for offer in self._shares}
        common_first = sorted(self._rolls.items(), key=lambda item: not item[1].is_common)
        circles = []
        for circle, roll in common_first:
            can_share = node in roll.owners and roll.keepers != [node]
            if circle in joined or can_share:
                circles.append(circle)
        return [
            Offer(circle, NameLease(lease.peer, lease.port, lease.name, domain=lease.domain, is_meeting=True))
            for lease in self._list_own()
            for circle in circles[:MAX_CIRCLES]
        ]

    def _list_received_offers(self) -> list[tuple[Offer, bytes]]:
        """List the offers for councils of which this node is a keeper, each with the member who made it."""
        if not self._keeps:
            return []
        node = self._host.peer
        received: list[tuple[Offer, bytes]] = []
        for peer, offers in self._exchange.received.items():
            for offer in offers:
                if offer.lease.peer == node or offer.lease.host in self._declined:
                    continue
                roll = self._rolls.get(offer.circle)
                if roll and peer in roll.owners and node in roll.keepers:
                    received.append((offer, roll.owners[peer]))
        return received

    def _choose_names(self) -> None:
        own = self._list_own_offers()
        received = self._list_received_offers()
        own_hosts = {lease.host for lease in self._list_own()}
        offered = {offer for offer, _ in received}
        for offer, share in list(self._shares.items()):
            is_usable = offer.lease.host not in own_hosts and (share.worked_at or offer in offered)
            if not (is_usable if share.source else offer in own):
                self._drop(offer)
        for offer in own:
            if offer not in self._shares:
                self._add(offer, b"")
        for offer, source in received:
            if offer not in self._shares and offer.lease.host not in own_hosts:
                self._consider(offer, source, received)

    def _consider(self, offer: Offer, source: bytes, received: list[tuple[Offer, bytes]]) -> None:
        """Try a new name if there is room. It can replace a silent one that the same member no longer offers."""
        shares = {other: share for other, share in self._shares.items() if other.circle == offer.circle}
        gates = [other.lease.peer for other, share in shares.items() if share.works]
        if len(gates) >= _NAMES_PER_COUNCIL or gates.count(offer.lease.peer) >= _NAMES_PER_GATE:
            return
        from_source = [other for other, share in shares.items() if share.source == source]
        dead = [other for other in from_source if not shares[other].works and (other, source) not in received]
        is_full = len(from_source) >= _NAMES_PER_MEMBER
        if (dead or not is_full) and self._new_names.reserve_turn(offer.circle + source, 0) is not None:
            if is_full:
                self._drop(dead[0])
            self._add(offer, source)

    def _add(self, offer: Offer, source: bytes) -> None:
        share = self._shares[offer] = _Share(source)
        self._tasks.keep_running(self._maintain, offer, share, within=share.scope)

    def _drop(self, offer: Offer) -> None:
        self._shares.pop(offer).scope.cancel()
        gateway = offer.lease.peer
        if not self._host.is_known(gateway) and all(other.lease.peer != gateway for other in self._shares):
            self._host.hang_up(gateway)

    def _publish(self) -> None:
        names = tuple(
            (offer, share.source, share.worked_at) for offer, share in self._shares.items() if share.worked_at
        )
        if (saved := _Saved(names, self._declined)) != self._saved:
            self._metadata.save_fact(_FACT_NAME, msgspec.json.encode(saved))
            self._saved = saved
        self._on_change()

    def _tell_keepers(self) -> None:
        own_first = sorted(self._shares.items(), key=lambda item: bool(item[1].source))
        offers = []
        for circle in self._rolls:
            leases = spread_over_gates(
                offer.lease for offer, share in own_first if share.works and offer.circle == circle
            )
            offers += [Offer(circle, lease) for lease in leases[:_NAMES_PER_MEMBER]]
        for peer in self._host.list_connected_peers():
            self._exchange.tell(peer, [offer for offer in offers if peer in self._rolls[offer.circle].keepers])

    async def _maintain(self, offer: Offer, share: _Share) -> None:
        """Renew this node's place in a circle daily, when its keepers change, and after each new connection."""
        delay = _FIRST_RETRY
        while self._shares.get(offer) is share:
            share.woken = trio.Event()
            roll = self._rolls[offer.circle]
            outcome = await self._renew(offer, share, roll.keepers)
            share.works = outcome == "works"
            if outcome == "refused" or self._host.peer not in roll.keepers:
                share.worked_at = 0  # It is tried as long as it is offered: the majority may be about to add this node.
            elif share.works and share.source:
                share.worked_at = self._service.clock()
            elif self._is_dead(share, roll):
                share.worked_at = 0
            self.update_soon()
            await trio.sleep(_FIRST_RETRY)
            with trio.move_on_after(DAY_SECONDS if share.works else delay):
                await share.woken.wait()
            if share.woken.is_set() or share.works:
                delay = _FIRST_RETRY
            else:
                delay = compute_next_delay(delay, 1) if share.worked_at else min(1.5 * delay, _LAST_RETRY)

    def _is_dead(self, share: _Share, roll: _Roll) -> bool:
        """Return whether a name has been silent for too long, although this node reaches the council another way."""
        is_overdue = self._service.clock() - share.worked_at > SILENT_DAYS * DAY_MS
        return is_overdue and not self._host.list_connected_peers().isdisjoint(roll.owners)

    async def _renew(self, offer: Offer, share: _Share, keepers: list[bytes]) -> _Outcome:
        lease = offer.lease
        try:
            if share.source:
                await self._host.dial_any(lease.peer, [DialTarget(lease.gateway_address, must_be_public=True)])
            answer = await ask_gateway(self._host, lease.peer, ["share", lease.label, offer.circle, keepers])
        except (HostError, Malformed) as error:
            log.debug("The gate of %s does not answer: %s", lease.name, error)
            return "silent"
        match answer:
            case ["shared", bool(is_keeper), _, _] if not share.source:
                self.old_gates.discard(lease.peer)
                return "works" if is_keeper or self._host.peer not in keepers else "refused"
            case ["shared", True, lease.name, lease.domain]:  # Under another domain, a member could divert its calls.
                share.is_testing = True
                is_reached = await self._is_reached_at(lease)
                share.is_testing = False
                return "works" if is_reached and lease.peer in self._host.list_direct_peers() else "silent"
            case ["shared", *_]:
                return "refused"
            case ["no", "gate-frame", _]:
                if not share.source:
                    self.old_gates.add(lease.peer)
                return "refused"
        return "silent"
