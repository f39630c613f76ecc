"""Record the addresses of a parent council's tellers in the log of each member council.

A council that is rescued from phones has only its own log, and the nodes in its invitation may be long gone. A teller
cannot write comments, so the record is a `trace.bring` that names the parent in place of a ballot. Older programs
ignore it as an invalid trace.
"""

import logging
import math
from collections.abc import Callable, Iterator, Sequence
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.federation.parent_councils import has_new_addresses, list_parent_addresses
from folkmoot.engine.federation.teller_messages import TellerTask
from folkmoot.engine.serialization.invitation_ticket import MAX_NODES, select_addresses
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.time_units import DAY_SECONDS

log = logging.getLogger("folkmoot.following")

_CHECK_INTERVAL: Final = 600.0
"""Seconds between checks, since no event reports that a node has another address."""
_MOVE_INTERVAL: Final = float(DAY_SECONDS)
"""Seconds between records of the same tellers, so that one whose address keeps changing cannot fill the log."""


class _Record(NamedTuple):
    """The tellers' nodes of the parent council `subject`, whose addresses the log of `council` lacks."""

    council: bytes
    subject: bytes
    nodes: frozenset[bytes]


class ParentTellerRecorder(TellerTask[_Record]):
    """Keeps the addresses of parent councils up to date, in each council in which this node is a teller.

    list_addresses: returns the addresses that this node knows of another.
    """

    triggers = frozenset({EpochEntered})

    def __init__(
        self,
        service: CouncilService,
        teller_seed: bytes,
        list_addresses: Callable[[bytes], Sequence[str]],
        patience: float,
        faults: FaultCounter | None = None,
        *,
        waits: Callable[[bytes], bool] = lambda council: False,
    ) -> None:
        super().__init__(service, teller_seed, patience, faults, waits=waits)
        self._list_addresses = list_addresses

    def _compute_sleep(self) -> float:
        has_parents = any(council.head.parents for council in self._service.councils.values())
        return min(super()._compute_sleep(), _CHECK_INTERVAL if has_parents else math.inf)

    async def _run_due_errands(self) -> None:
        self._update_errands()
        await super()._run_due_errands()

    def _build_address(self, parent: Council) -> CouncilAddress:
        """Return the addresses of a parent's tellers, except this node, whose loss the record is meant to outlast."""
        nodes = {
            teller.node: select_addresses(teller.node, [*self._list_addresses(teller.node), *teller.addresses])
            for teller in parent.head.tellers
            if teller.node != self._service.node
        }
        reachable = tuple((node, addresses) for node, addresses in nodes.items() if addresses)
        return CouncilAddress(parent.id, parent.charter.name, reachable[:MAX_NODES])

    def _list_errands(self, council: Council) -> Iterator[_Record]:
        for id in sorted(council.head.parents & self._service.councils.keys()):
            address = self._build_address(self._service.councils[id])
            record = _Record(council.id, id, frozenset(node for node, _ in address.nodes))
            is_recent = trio.current_time() - self._attempt_times.get(record, -math.inf) < _MOVE_INTERVAL
            if not is_recent and has_new_addresses(address, list_parent_addresses(self._service, council)):
                yield record

    async def _run_errand(self, council: Council, errand: _Record) -> None:
        self._attempt_times[errand] = trio.current_time()
        address = self._build_address(self._service.councils[errand.subject])
        outcome = await self._sign_bring(council, address.council, address.text().encode())
        if not isinstance(outcome, Accepted):
            log.error("The addresses of %s could not be recorded: %s", address.name, outcome)
