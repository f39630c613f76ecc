"""Open a data folder for a command while its node is stopped.

A *passive node* only reads and stores operations: it has no connections, and its teller does nothing. Opening it does
not count as a start, so the next one still notices a crash, a restored database or a long pause.
"""

import random
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.engine.federation.epoch_delivery import EpochCarrier
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_progress import StartProgress
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.p2p.relay import Relay
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport.offline_host import OfflineHost
from folkmoot.runtime.startup.stored_state import open_snapshot_state, open_stored_state
from folkmoot.support.system import read_wall_clock


class PassiveNode(NamedTuple):
    """What an API needs of a passive node, still without a port, and the node's database."""

    context: NodeContext
    store: Store


@contextmanager
def open_passive_node(
    config: Config, report: Callable[[StartProgress], None], *, snapshot: bool
) -> Iterator[PassiveNode]:
    """Load a data folder until the context ends. Raise `Refused` if a node could not start there either.

    report: called repeatedly while the logs are read.
    snapshot: whether to leave the folder unlocked and the database unchanged: see `open_snapshot_state`.
    """
    intervals = RetryIntervals()
    with (
        open_snapshot_state(config, read_wall_clock, report)
        if snapshot
        else open_stored_state(config, read_wall_clock, intervals, report, rests=False, passive=True)
    ) as state:
        service = state.service
        keys = state.keys
        faults = state.arrival_counts.faults
        host = OfflineHost(service.node, config.settings.announce)
        relay = Relay(host, service, faults=faults)
        network = PeerConnections(host, service, state.store, random.random, config.settings.peers, relay, faults)
        carrier = EpochCarrier(service, keys.host_seed, keys.teller_seed, intervals.carry, faults)
        context = NodeContext(
            service,
            network,
            state.teller,
            carrier,
            keys,
            config,
            0,
            read_wall_clock(),
            state.clock,
            state.arrival_counts,
        )
        with closing(service):
            yield PassiveNode(context, state.store)
