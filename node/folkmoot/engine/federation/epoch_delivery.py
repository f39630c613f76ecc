"""Deliver a council's decisions to its parent councils automatically.

A node that has the log of a council and of its parent copies new epochs to the parent, signed with its own key, and
reports the council's decisions to the ballots there. Any node of the council can do so, and the first one does.
Delivery thus depends on no one's goodwill, not even the delegate's. Copying an epoch twice does no harm, and each node
waits for a different time, so that usually only one does it. The remaining work is read from the logs, so a restart
loses nothing.
"""

import logging
import math
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from hashlib import sha256
from typing import Final

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import EventSubject, MissedEvents
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.federation.teller_messages import compute_turn
from folkmoot.engine.federation.unreported_replacements import find_replacement_carriage
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import SeatOperation
from folkmoot_protocol.council.federation.epochs_to_carry import (
    Carriage,
    count_missing_epochs,
    find_next_carriage,
    is_on_branch,
    lacks_roll,
    list_unreported_standpoints,
)
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.seats import Carry, Tell
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.log.operation import Content, Draft

log = logging.getLogger("folkmoot.carrier")

_TRIGGERS: Final[frozenset[EventSubject]] = frozenset({EpochEntered, "ballot.open", "seat.apply", "teller.precommit"})
"""Events after which there may be something to write into a parent council's log.

They include `teller.precommit`, with which tellers can extend a ballot that was over.
"""
_DEADLINE_FRACTION: Final = 8
"""The longest wait for other nodes is the time until a ballot ends, divided by this number."""


@dataclass(frozen=True, slots=True)
class _Errand:
    """A scheduled write to the log of the council `parent`, on behalf of a council that is a member or has applied.

    seat: the id of that council's application to the parent.
    ballot: the id of the parent's ballot to which that council's decision has to be reported. None means that its new
        epochs have to be copied instead.
    """

    parent: bytes
    seat: bytes
    ballot: bytes | None = None


class EpochCarrier:
    """Copies the new epochs and decisions of this node's councils into their parent councils' logs.

    host_seed, teller_seed: the node's own keys, with which it signs.
    patience: seconds to wait for each other node that could make the same copy, so that usually only one does.
    """

    def __init__(
        self,
        service: CouncilService,
        host_seed: bytes,
        teller_seed: bytes,
        patience: float,
        faults: FaultCounter | None = None,
    ) -> None:
        self._faults = faults or FaultCounter()
        self._service = service
        self._host = (derive_public_key(host_seed), host_seed)
        self._teller = (derive_public_key(teller_seed), teller_seed)
        self._patience = patience
        self._due_times: dict[_Errand, float] = {}
        """Errand -> the time at which it is due, on trio's clock."""
        self._changed = trio.Event()
        self._synced_councils: set[bytes] = set()
        """The councils that were synced with another node since the start."""
        self._failed_epochs: set[tuple[bytes, bytes]] = set()
        """`(seat, latest epoch of its council)` for epochs that could not be written.

        Each error is only logged once.
        """

    def handle_synced(self, council: bytes) -> None:
        """Record that a council was synced with another node, so that this node may now copy decisions into its log.

        Before the first sync, the log may lack the copies that other nodes made while this node was off.
        """
        if council not in self._synced_councils and council in self._service.councils:
            self._synced_councils.add(council)
            self._update_errands({council})

    def handle_application(self, council: bytes) -> None:
        """Look for a replacement of tellers in the applications that a council has received."""
        self._update_errands({council})

    async def carry_now(self, council: bytes) -> None:
        """Copy the decisions of a council's member councils into its log now, without waiting for other nodes to do so.

        This is for a log that someone is about to carry to another place, possibly one without a connection.
        """
        self._synced_councils.add(council)
        self._update_errands({council})
        self._due_times.update({errand: -math.inf for errand in self._due_times if errand.parent == council})
        await self._run_due_errands()

    async def run(self) -> None:
        """Copy councils' new epochs and decisions into their parent councils' logs, until cancelled.

        Raises `StoreFailed` if the disk fails.
        """
        with self._service.subscribe(subjects=_TRIGGERS) as feed:
            async with trio.open_nursery() as nursery:
                IsolatedNursery(nursery, "carrying", self._faults).keep_running(self._run_errands)
                self._update_errands(set(self._service.councils))
                async for first in feed:
                    events = [first, *feed.drain()]
                    if any(isinstance(item, MissedEvents) for item in events):
                        self._update_errands(set(self._service.councils))
                    else:
                        self._update_errands({item.council for item in events if not isinstance(item, MissedEvents)})
                nursery.cancel_scope.cancel()

    async def _run_errands(self) -> None:
        """Perform each scheduled write to a parent council's log when it is due, until cancelled."""
        while True:
            self._changed = trio.Event()
            with trio.move_on_at(min(self._due_times.values(), default=math.inf)):
                await self._changed.wait()
            await self._run_due_errands()

    def _can_write(self, parent: Council) -> bool:
        """Return whether this node may write in a parent council's log, and has the latest operations of that log.

        Without them, it would write again what others have written already.
        """
        is_teller = any(teller.node == self._service.node for teller in parent.head.tellers)
        return (is_teller or parent.id in self._synced_councils) and self._find_keys(parent) is not None

    def _update_errands(self, changed_councils: set[bytes]) -> None:
        """Schedule the copying of member councils' new epochs and decisions into their parents' logs.

        changed_councils: the ids of the councils whose logs have changed.
        """
        if not changed_councils:
            return
        self._changed.set()
        now = trio.current_time()
        for id, parent in sorted(self._service.councils.items()):
            if (parent.head.seats or parent.fold.seats.carried) and self._can_write(parent):
                with self._faults.isolate("carrying", f"what is to be told to {format_operation_id(id)}"):
                    self._update_errands_of(parent, changed_councils, now)

    def _update_errands_of(self, parent: Council, changed_councils: set[bytes], now: float) -> None:
        for seat, link in self._list_seats(parent):
            child = self._service.councils.get(link.council)
            if child is None and parent.id in changed_councils and self._find_carriage(parent, seat, link) is not None:
                self._due_times.setdefault(
                    _Errand(parent.id, seat), now + self._compute_delay(parent, link, link.digest)
                )
            if child is None or changed_councils.isdisjoint((parent.id, child.id)):
                continue
            if seat not in parent.head.seats and parent.id not in child.head.parents:
                continue  # A member submitted an application that the applying council has not decided on.
            if (seat, child.head.digest) in self._failed_epochs:
                continue
            if count_missing_epochs(parent, child, seat) or lacks_roll(parent, child, seat):
                self._due_times.setdefault(
                    _Errand(parent.id, seat), now + self._compute_delay(parent, link, child.head.digest)
                )
        if parent.id in changed_councils:
            for ballot, seat in list_unreported_standpoints(parent, self._service.clock()):
                delay = self._compute_delay(parent, parent.head.seats[seat], ballot)
                self._due_times.setdefault(_Errand(parent.id, seat, ballot), now + delay)

    def _list_seats(self, parent: Council) -> Iterator[tuple[bytes, EpochLink]]:
        """Yield `(application id, epoch)` for each seat of `parent`, and for each applicant whose log is on this node.

        The epoch is the latest that the parent has absorbed, or an applicant's founding.

        Any member can repeat an application, and each copy would need the council's whole history. So a council with
        a seat gets no other entry, and an applicant gets only the application that has come furthest.
        """
        yield from sorted(parent.head.seats.items())
        seated = {link.council for link in parent.head.seats.values()}
        applications: dict[bytes, list[tuple[int, bytes, EpochLink]]] = {}
        for seat, pool in parent.pending().carried.items():
            founding = pool.begin()
            if founding is None or founding.council in seated:
                continue
            if (child := self._service.councils.get(founding.council)) is not None:
                reached = max((link.number for link, _ in pool.links.values() if is_on_branch(child, link)), default=0)
                applications.setdefault(child.id, []).append((-reached, seat, founding))
        for _, rivals in sorted(applications.items()):
            _, seat, founding = min(rivals)
            yield seat, founding

    def _compute_delay(self, parent: Council, link: EpochLink, errand_key: bytes) -> float:
        """Return how many seconds to wait before writing into a parent's log, since another node may write the same.

        link: an epoch of the member council concerned. One of its tellers does not wait at all, and its other nodes
            wait less than those of other councils.
        errand_key: identifies what is to be written, so that it is not always the same node that writes first.
        """
        tellers = {node for _, node in link.tellers}
        own_nodes = {*link.nodes, *tellers}
        jitter = int.from_bytes(sha256(self._service.node + errand_key).digest()[:4], "big") / (1 << 32)
        turns: float
        if self._service.node in tellers:
            turns = compute_turn(self._service.node, list(tellers), errand_key)
        elif self._service.node in own_nodes:
            # These do not queue behind all tellers, which may be off or unwilling.
            turns = 1 + jitter * (len(own_nodes) - 1)
        else:
            turns = 1 + len(own_nodes) + jitter * len(parent.head.tellers)
        now = self._service.clock()
        remaining_ms = [ballot.current.deadline - now for ballot in parent.ballot_box.running.values()]
        return min([turns * self._patience, *(ms / 1000 / _DEADLINE_FRACTION for ms in remaining_ms if ms > 0)])

    def _find_keys(self, parent: Council) -> tuple[bytes, bytes] | None:
        """Return the (public key, seed) with which this node may write in a parent council, or None if it may not."""
        number = parent.head.number
        if parent.standings.carrier(self._host[0], number) is not None:
            return self._host
        return None if parent.standings.at(self._teller[0], number) is None else self._teller

    async def _run_due_errands(self) -> None:
        """Write all epochs and decisions that are due now into the logs of parent councils."""
        now = trio.current_time()
        for errand in [errand for errand, due in self._due_times.items() if due <= now]:
            if self._due_times.pop(errand, None) is None:
                continue  # Another task has run it in the meantime.
            # If this fails, it is due again after the next change in one of the two councils.
            with self._faults.isolate("carrying", f"what is to be told to {format_operation_id(errand.parent)}"):
                parent = self._service.councils[errand.parent]
                if errand.ballot is None:
                    await self._copy_epochs(parent, errand.seat)
                elif (errand.ballot, errand.seat) in set(list_unreported_standpoints(parent, self._service.clock())):
                    await self._submit(parent, "seat.tell", Tell(errand.ballot, errand.seat), errand.ballot)

    async def _copy_epochs(self, parent: Council, seat: bytes) -> None:
        """Copy a member council's new epochs into its parent's log, unless other nodes have done so.

        Several are copied in each operation.

        seat: the id of the member council's application to the parent, granted or not.
        """
        while (link := dict(self._list_seats(parent)).get(seat)) is not None:
            child = self._service.councils.get(link.council)
            carriage = self._find_carriage(parent, seat, link)
            if carriage is None:
                return
            body = Carry(seat, 0, carriage.after)
            if not await self._submit(parent, "seat.carry", body, carriage.after, carriage.epochs):
                if child is not None:
                    self._failed_epochs.add((seat, child.head.digest))
                return
            log.info(
                "Delivered the decisions of %s (epochs %d to %d) to %s.",
                format_operation_id(link.council) if child is None else child.charter.name,
                carriage.first,
                carriage.last,
                parent.charter.name,
            )

    def _find_carriage(self, parent: Council, seat: bytes, link: EpochLink) -> Carriage | None:
        """Return the next epochs to copy: from the member council's log, or without that, from its application."""
        if (child := self._service.councils.get(link.council)) is not None:
            return find_next_carriage(parent, child, seat, partial(self._service.get_epoch_parts, child.id))
        application = self._service.seat_applications.find(parent.id, link.council)
        if application is None or (application.link.tellers == link.tellers and application.link.number <= link.number):
            return None
        return find_replacement_carriage(parent, seat, application.file_data)

    async def _submit(self, parent: Council, kind: str, body: Body, dependency: bytes | None, *parts: bytes) -> bool:
        """Sign an operation and add it to a parent council's log, unless that council would reject it.

        Return whether it was accepted.

        dependency: the id of an operation on which the new one has to build, or None.
        parts: the data to attach to the operation.
        """
        keys = self._find_keys(parent)
        if keys is None:
            return False
        heads = self._service.get_heads(parent.id, () if dependency is None else (dependency,))
        if isinstance(body, Carry):
            # The parent council may reject epochs that this node accepts. Check first, instead of filling its log.
            operation = SeatOperation(b"", heads.epoch, None, body, heads.deps, dict(enumerate(parts)))
            verdict = parent.fold.seats.judge(operation)
            if isinstance(verdict, Refusal):
                log.error(
                    "%s would not accept what this node has to deliver there: %s", parent.charter.name, verdict.message
                )
                return False
        draft = Draft(
            council=parent.id,
            author=keys[0],
            depth=heads.depth,
            deps=heads.deps,
            time=self._service.clock(),
            kind=kind,
            body=body.data(),
            contents=tuple(Content(b"", part) for part in parts),
        )
        (outcome,) = await self._service.submit([draft.signed(keys[1]).encode()])
        if not isinstance(outcome, Accepted):
            log.error("What this node had to deliver to %s was refused: %s", format_operation_id(parent.id), outcome)
            return False
        return True
