"""Remember which peers sent a request to join with an invitation that is not known yet, and notify them once it is.

Otherwise an applicant may wait a long time, since their node retries less and less often.
"""

import logging
from collections.abc import Iterable
from typing import Final

from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.p2p.sync_messages import MAX_HELLO, Hello, encode_frame
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.log.operation import Operation

log = logging.getLogger("folkmoot.join")

_MAX_REQUESTS: Final = 256
"""The number of requests that are remembered, since strangers can send any number.

A peer that is forgotten still asks again from time to time.
"""
_TIMEOUT_SECONDS: Final = 30.0


class DeferredRequests:
    """The latest requests to join that this node refused because it does not know their invitation yet."""

    def __init__(self, host: Host, nursery: IsolatedNursery) -> None:
        self._host = host
        self._nursery = nursery
        self._waiting_requests: dict[tuple[bytes, bytes], None] = {}
        """`(operation, peer)` for each missing operation on which a peer's request builds. The values are not used."""

    def add(self, peer: bytes, request: Operation) -> None:
        """Remember a peer whose request to join was refused, to notify it when a dependency of the request arrives.

        That dependency is usually the invitation.
        """
        for dep in request.deps:
            self._waiting_requests.pop((dep, peer), None)
            self._waiting_requests[dep, peer] = None
        while len(self._waiting_requests) > _MAX_REQUESTS:
            del self._waiting_requests[next(iter(self._waiting_requests))]

    def handle_saved(self, arrivals: Iterable[StoredOperation]) -> None:
        """Prompt peers to resend their refused requests to join, if an operation that these need is among `arrivals`.

        That operation is usually the invitation.
        """
        if self._waiting_requests:
            council_by_id = {bytes(arrival.id): arrival.council for arrival in arrivals}
            for dep, peer in [key for key in self._waiting_requests if key[0] in council_by_id]:
                del self._waiting_requests[dep, peer]
                self._nursery.start_isolated(self._notify_peer, peer, council_by_id[dep])

    async def _notify_peer(self, peer: bytes, council: bytes) -> None:
        """Prompt a peer to resend its request to join a council, by starting a sync and ending it after `Hello`."""
        try:
            async with await self._host.open(peer, SYNC_PROTOCOL) as stream:
                await stream.send(encode_frame(Hello(council, 0, 0, ())))
                await stream.receive(MAX_HELLO, timeout=_TIMEOUT_SECONDS)
                await stream.finish()
        except HostError as error:  # The peer retries as soon as it reconnects.
            log.info("%s could not be notified that its ticket is known here: %s", format_node_key(peer), error)
