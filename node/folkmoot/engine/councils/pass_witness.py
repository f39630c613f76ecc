"""Answer the reading passes that a peer shows, and confirm or retract them as a witness."""

from collections.abc import Sequence
from functools import partial
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.reading_passes import CONFIRMATION_MS, SittingSeat
from folkmoot.support.reading_pass import PASSES_PER_FRAME, ReadingPass, Verdict, create_pass
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.keys import sign
from folkmoot_protocol.time_units import DAY_MS

_RENEWAL_MS: Final = DAY_MS


class PassWitness:
    """The side of a node that serves logs to holders of passes. seed: of the node's key."""

    def __init__(self, service: CouncilService, seed: bytes) -> None:
        self._service = service
        self._passes = service.passes
        self._sign = partial(sign, seed)

    def answer(self, peer: bytes, shown_passes: Sequence[ReadingPass]) -> tuple[Verdict, list[ReadingPass]]:
        """Save what a peer may show of one council, and return the response. Raise `Malformed` for a forged pass."""
        service = self._service
        passes = self._passes
        council = service.councils.get(shown_passes[0].council) if shown_passes else None
        if council is None or service.node not in passes.list_entitled(council):
            return "closed", []
        if peer in passes.list_entitled(council):
            is_complete = len(passes.add(council, shown_passes)) == len(shown_passes)
            return "ok" if is_complete or shown_passes[0].node == peer else "wait", []
        if any(one.node != peer for one in shown_passes) or shown_passes[0] not in passes.add(council, shown_passes):
            return "closed", []
        seats = [seat for node, seat in passes.list_named(council) if node == peer]
        if not seats:
            return "closed" if shown_passes[0] in passes.list_passes(council) else "replaced", []
        passes.drop_postdated(council, service.node)
        until = service.clock() + CONFIRMATION_MS
        for seat in seats:
            if self._can_confirm(peer, seat) and not passes.is_confirmed(council, peer, seat, until - _RENEWAL_MS):
                self._issue(council, peer, until)
        own = [one for one in passes.list_passes(council) if one.node == peer]
        return "ok" if peer in passes.list_holders(council) else "wait", own[:PASSES_PER_FRAME]

    def retract(self, council: Council) -> bool:
        """Withdraw this node's confirmations that are no longer true, and return whether there were any."""
        service = self._service
        passes = self._passes
        own = {one.node for one in passes.list_passes(council) if one.signer == service.node and one.until}
        ended = own - {node for node, seat in passes.list_named(council) if self._can_confirm(node, seat)}
        return any([self._issue(council, node, 0) for node in sorted(ended)])  # noqa: C419  # Each has to be issued.

    def _can_confirm(self, node: bytes, seat: SittingSeat) -> bool:
        service = self._service
        child = self._service.councils.get(seat.child)
        if child is None or service.node not in seat.nodes & child.head.listed():
            return False
        return service.may_read(child, node) and service.can_read_texts(child.id, node)

    def _issue(self, council: Council, node: bytes, until: int) -> bool:
        own_key = self._service.node
        self._passes.drop_postdated(council, own_key)
        earlier = [one.issued + 1 for one in self._passes.list_passes(council) if one.signer == own_key]
        issued = max([self._service.clock(), *earlier])
        return bool(self._passes.add(council, [create_pass(council.id, own_key, node, issued, until, self._sign)]))
