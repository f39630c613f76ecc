"""Serve a hosted council's pages only while this server counts its votes.

Once the members have moved the council to a computer of their own, phones must reach only that computer: votes
submitted here could arrive there too late. This process therefore stops answering phones in the same step in which it
stores the decision. It asks the host to forward them as soon as the other computer has the whole log.
"""

from collections.abc import Awaitable, Callable
from typing import Final

import trio

from folkmoot.runtime.hosting.peer_exchange import PeerExchange
from folkmoot.runtime.run import Node
from folkmoot.web.open_rescue import find_past_rescue
from folkmoot_protocol.council.council import Council


class CountingDuty:
    """Determines whether this server still counts the votes of its hosted council, and serves the pages only then."""

    def __init__(self, node: Node, exchange: PeerExchange) -> None:
        self._node = node
        self._exchange = exchange
        self._serving = trio.CancelScope()
        self.is_counting = True
        """True as long as this server counts the votes, or no council was founded here yet."""
        self.update()

    def update(self) -> None:
        """Start or stop answering phones if new operations have changed who counts the votes."""
        is_counting = not any(map(self._is_replaced_in, self._node.service.councils.values()))
        if is_counting != self.is_counting:
            self.is_counting = is_counting
            self._serving.cancel()

    async def has_moved(self) -> bool:
        """Return whether the council has moved completely to another computer, so that this process is not needed.

        That is the case once the other computer has stored the decision that it counts the votes, and this server has
        no ballot left to finish. The other computer must also have the logs of the council's subgroups that move with
        it.
        """
        if self.is_counting:
            return False
        moved = [council for council in self._node.service.councils.values() if self._is_replaced_in(council)]
        if any(teller.node == self._node.service.node for council in moved for teller in council.head.former):
            return False
        if not all(
            [await self._exchange.hand_over(council, teller) for council in moved for teller in council.head.tellers]
        ):
            return False
        groups = [council for council in self._node.service.councils.values() if council.charter.chooses]
        tellers = [teller for council in moved for teller in council.head.tellers]
        handovers = [(group, teller) for group in groups for teller in tellers if teller.node in group.head.listed()]
        return all([await self._exchange.hand_over_group(group, teller) for group, teller in handovers])

    def list_successors(self) -> tuple[bytes, ...]:
        """Return the nodes of the tellers that have replaced this server."""
        moved = filter(self._is_replaced_in, self._node.service.councils.values())
        return tuple(teller.node for council in moved for teller in council.head.tellers)

    async def serve(self, answer: Callable[[], Awaitable[None]], refuse: Callable[[], Awaitable[None]]) -> None:
        """Serve the hosted council's pages only while this server counts its votes. Run until cancelled.

        answer: serves the pages to phones. It is cancelled when this server stops counting.
        refuse: turns phones away. It runs instead while this server does not count.
        """
        while True:
            self._serving = trio.CancelScope()
            with self._serving:
                await (answer() if self.is_counting else refuse())

    def _is_replaced_in(self, council: Council) -> bool:
        """Return whether this server was a teller (vote counter) of the council, and has been replaced.

        Only the first council here counts, unless it is a subgroup or a federation. One member can found further ones,
        with any charter, so their move must not take the pages away from all others.
        """
        node: Final = self._node.service.node
        return (
            not council.charter.chooses
            and council.charters[0].template != "federation"
            and all(teller.node != node for teller in council.head.tellers)
            and self._has_hosted(council)
            and council.id == next(iter(self._node.store.load_council_numbers()))
            and any(member.seat is None for member in council.head.members.values())
        )

    def _has_hosted(self, council: Council) -> bool:
        """Return whether the council was founded on this server, or was rescued to it."""
        service = self._node.service
        is_founded_here = any(teller.node == service.node for teller in council.founded.tellers)
        return is_founded_here or find_past_rescue(service, council.id) is not None
