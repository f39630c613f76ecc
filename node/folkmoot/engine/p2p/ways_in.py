"""Test by handshakes at which gates and ports nodes can be reached from other networks.

Nothing is remembered, since a result from before a gate died would be a false promise.
"""

import logging
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

import trio

from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.p2p.reachability import Reach
from folkmoot.engine.p2p.single_points import Way
from folkmoot.engine.transport import DialTarget, Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import Address, is_public_address, is_public_ip, parse_address
from folkmoot_protocol.errors import Malformed

log = logging.getLogger("folkmoot.reach")

_SECONDS: Final = 5.0
_MAX_PER_NODE: Final = 6
_MAX_TRIALS: Final = 96
_MAX_AT_ONCE: Final = 32  # A gate limits the connections from one address.


class FailedWay(NamedTuple):
    """A host name or IP address at which a node completed no handshake.

    answers: whether something accepted the connection, as a gate does even if the node is off.
    """

    node: bytes
    host: str
    answers: bool


@dataclass(slots=True)
class Survey:
    """The results of one test. `Layout` explains the fields."""

    ways: list[Way] = field(default_factory=list)
    failed: list[FailedWay] = field(default_factory=list)
    nearby: set[bytes] = field(default_factory=set)
    declining: set[bytes] = field(default_factory=set)
    silent: set[bytes] = field(default_factory=set)
    """The nodes that seem connected, but did not answer. A broken line goes unnoticed for minutes."""


@dataclass(frozen=True, slots=True)
class WayTester:
    """Dials only this node's names at gates, and addresses that it may dial anyway.

    relays: whether this node relays for others.
    """

    host: Host
    peers: PeerConnections
    report_reach: Callable[[], Reach]
    relays: bool
    faults: FaultCounter

    async def survey(self, nodes: Sequence[bytes]) -> Survey:
        """Test the ways in to these nodes. If there are too many, those of the first nodes are tested."""
        own = self.host.peer
        limiter = trio.CapacityLimiter(_MAX_AT_ONCE)
        survey = Survey(self._list_own_ports(), [], {own}, set() if self.relays else {own})
        trials = [(node, target) for node in nodes for target in self._list_targets(node)]
        async with trio.open_nursery() as nursery:
            tasks = IsolatedNursery(nursery, "peers", self.faults)
            for node, target in trials[:_MAX_TRIALS]:
                tasks.start_isolated(self._try_way, node, target, survey, limiter)
            for node in set(nodes[:_MAX_TRIALS]) & self.host.list_connected_peers():
                tasks.start_isolated(self._ask_relay, node, survey)
        survey.nearby.update(node for node in nodes if (ip := self.host.find_direct_ip(node)) and not is_public_ip(ip))
        return survey

    def _list_own_ports(self) -> list[Way]:
        """Return this node's port if a handshake has arrived there from outside.
        Dialling it from here proves nothing.
        """
        reach = self.report_reach()
        if reach.state != "reachable" or reach.way not in ("router", "address"):
            return []
        texts = [text for text in self.peers.list_own_addresses() if text not in self.host.gateway_addresses]
        hosts = [address.host for address in map(parse_address, texts) if _may_be_way(address)]
        return [Way(self.host.peer, host, host, is_gated=False) for host in hosts]

    def _list_targets(self, node: bytes) -> list[DialTarget]:
        if node == self.host.peer:
            return [DialTarget(parse_address(text), is_public_address(text)) for text in self.host.gateway_addresses]
        targets = [] if self.host.is_blocked(node) else self.peers.list_dial_targets(node)
        return [target for target in targets if _may_be_way(target.address)][:_MAX_PER_NODE]

    async def _try_way(self, node: bytes, target: DialTarget, survey: Survey, limiter: trio.CapacityLimiter) -> None:
        async with limiter:
            trial = await self.host.try_address(node, target, _SECONDS)
        if trial.ip is None or not trial.is_proved:
            survey.failed.append(FailedWay(node, target.address.host, trial.ip is not None))
        elif trial.is_gated or is_public_ip(trial.ip):
            is_hosted = self.peers.resting.is_resting(node)
            survey.ways.append(Way(node, target.address.host, trial.ip, trial.is_gated, is_hosted))

    async def _ask_relay(self, node: bytes, survey: Survey) -> None:
        """Note if a connected node does not answer, or offers to relay to no one."""
        with trio.move_on_after(_SECONDS) as limit:
            try:
                if await self.peers.relay.fetch_reachable_peers(node):
                    return
            except (HostError, Malformed) as error:
                log.debug("%s", error)
        if limit.cancelled_caught:
            survey.silent.add(node)
        elif node in self.host.list_direct_peers():
            survey.declining.add(node)


def _may_be_way(address: Address) -> bool:
    """Return whether every home could use an address. Many have no IPv6."""
    return address.kind in ("dns", "dns4") or (address.kind == "ip4" and is_public_ip(address.host))
