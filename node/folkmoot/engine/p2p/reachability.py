"""Find out whether computers in other networks can connect to this node.

Only a handshake that arrives from outside is proof. Peers are asked to provide one (`call_back`), but their word alone
proves nothing. Nothing is saved: a proof ends with a restart, with a change of address, or after a day.
"""

import logging
import random
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from ipaddress import ip_address
from math import inf
from typing import Final, Literal, NamedTuple

import trio

from folkmoot.engine.p2p.call_back import (
    CALL_INTERVAL,
    CALL_PROTOCOL,
    CallLimits,
    answer_call,
    is_outside,
    request_call,
)
from folkmoot.engine.p2p.port_mapping import PortMapper, RouterState
from folkmoot.engine.p2p.reach_findings import CALLERS, CallResult, Finding, judge_arrival, judge_calls
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.public_dial import is_allowed_port, resolve_host
from folkmoot.errors import Refused
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import Address, is_public_address, is_public_ip, parse_address
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

log = logging.getLogger("folkmoot.reach")

PROOF_MS: Final = DAY_MS
"""How long a finding is reported."""
_RECHECK_MS: Final = 22 * HOUR_MS
_MAX_ASKED: Final = 4  # Some peers decline, or are too old.
_FIRST_RETRY: Final = CALL_INTERVAL + 10
_LAST_RETRY: Final = 3600.0
_FRESH_MS: Final = 600_000  # Neither lost nor new connections are a reason to renew a finding that is younger.
_ARRIVAL_SECONDS: Final = 3.0  # The answer can overtake the end of the handshake.
_LOOKUP_SECONDS: Final = 5.0
_MAX_SOURCES: Final = 16
_KINDS: Final = {4: ("ip4", "dns4", "dns"), 6: ("ip6", "dns6", "dns")}  # The kinds of address for each IP version.

Way = Literal["router", "gate", "address", "ipv6"]


class Reach(NamedTuple):
    """Whether other computers can connect to this node. `ReachAnswer` explains the fields."""

    state: Literal["reachable", "untried", "blocked", "elsewhere", "gate-lost", "local"]
    way: Way | None
    checked: int | None
    seen_at: str | None
    router: RouterState
    witnesses: int = 0
    only_permanent: bool = False


class Caller(NamedTuple):
    """A peer that can be asked to connect: the port that it should try, and the IP version of its connection."""

    peer: bytes
    port: int
    version: int


class Reachability:
    """Collects the evidence, and serves the peers' requests to be called.

    clock: returns the time in ms since 1970.
    list_gates: returns the keys of the gateways that lend names to this node.
    mapper: None if this node never asks a router for a port.
    """

    def __init__(
        self,
        host: Host,
        clock: Callable[[], int],
        list_gates: Callable[[], set[bytes]],
        mapper: PortMapper | None,
        faults: FaultCounter,
    ) -> None:
        self._host = host
        self._clock = clock
        self._list_gates = list_gates
        self._mapper = mapper
        self._faults = faults
        self._addresses = host.addresses
        self._findings: dict[int, Finding] = {}
        """IP version -> the latest evidence. A router treats the two versions separately."""
        self._checked_at = 0
        self._gate_arrival: int | None = None
        self._gate_strangers: dict[bytes, int] = {}
        """The latest unknown peers that came through a gate, with their times. They count once they are admitted."""
        self._sources: dict[str, int] = {}
        """The IP addresses of handshakes that were not asked for and are not judged yet, with their times."""
        self._calls: dict[bytes, tuple[trio.Event, list[str]]] = {}
        """The peer that is being asked -> an event for its handshake, and the IP addresses from which these came."""
        self._asked_peers: set[bytes] = set()
        self._retry_delay = _FIRST_RETRY
        self._retry_at = 0.0
        self._woken = trio.Event()
        self._lock = trio.Lock()

    def report(self) -> Reach:
        """Return what is known now."""
        return self._find_reach()._replace(only_permanent=self._mapper is not None and self._mapper.only_permanent)

    def _find_reach(self) -> Reach:
        self._forget_if_moved()
        router: RouterState = "unavailable" if self._mapper is None else self._mapper.state
        way: Way = "router" if router == "open" else "address"
        direct = None
        if (finding := self._get_finding(4)) is not None:
            direct = Reach(finding.state, way, finding.time, finding.seen_at, router, len(finding.witnesses))
            if finding.state == "reachable":
                return direct
        elif (finding := self._get_finding(6)) is not None:
            direct = Reach(finding.state, "ipv6", finding.time, finding.seen_at, router, len(finding.witnesses))
        has_gate = any(map(is_public_address, self._host.gateway_addresses))
        if has_gate and self._list_gates() & self._host.list_connected_peers():
            arrival = self._find_gate_arrival()
            if arrival is not None and self._is_recent(arrival, PROOF_MS):
                return Reach("reachable", "gate", arrival, None, router)
            if direct is None or direct.state != "reachable":
                return Reach("untried", "gate", arrival, None, router)
        # What the router's port does is not known yet, and a failure over IPv6 says nothing about it.
        if direct is not None and (direct.way != "ipv6" or direct.state == "reachable" or router != "open"):
            return direct
        addresses = self._list_outside_addresses()
        if has_gate and all(address.kind == "ip6" for address in addresses):
            return Reach("gate-lost", "gate", None, None, router)
        if addresses:
            expired = [old.time for old in self._findings.values() if not self._is_recent(old.time, PROOF_MS)]
            return Reach("untried", way, max(expired, default=None), None, router)
        return Reach("local", None, None, None, router)

    async def answer_port_question(self, *, open_port: bool) -> None:
        """Save the administrator's answer, and open or close the router's port. Raise `Refused` if there is none."""
        if self._mapper is None:
            raise Refused("no-router", "This node never asks a router for a port.")
        await self._mapper.answer(open_port=open_port)
        await self._check()

    async def check_now(self) -> None:
        """Renew the router's port, if there is one, and ask peers to connect."""
        if self._mapper is not None:
            await self._mapper.update(now=True)
        await self._check()

    async def run(self) -> None:
        """Check daily, and after each change of address, until cancelled."""
        self._host.handle(CALL_PROTOCOL, partial(answer_call, self._host, CallLimits()), timeout=60)
        self._host.watch_arrivals(self._note_arrival)
        async with trio.open_nursery() as nursery:
            tasks = IsolatedNursery(nursery, "peers", self._faults)
            if self._mapper is not None:
                tasks.keep_running(self._mapper.run)
            tasks.keep_running(self._follow_addresses)
            tasks.keep_running(self._follow_peers)
            tasks.keep_running(self._keep_checking)

    def _is_recent(self, time: int, span: int) -> bool:
        return 0 <= self._clock() - time < span

    def _get_finding(self, version: int) -> Finding | None:
        """Return the finding for an IP version, unless it is too old."""
        finding = self._findings.get(version)
        return finding if finding is not None and self._is_recent(finding.time, PROOF_MS) else None

    def _find_gate_arrival(self) -> int | None:
        """Return when a known peer last came through a gate. The gate itself could connect with any other key."""
        times = [time for peer, time in self._gate_strangers.items() if self._host.is_known(peer)]
        return max(times if self._gate_arrival is None else [*times, self._gate_arrival], default=None)

    def _forget_if_moved(self) -> None:
        if set(self._addresses) != set(self._host.addresses):
            self._addresses = self._host.addresses
            self._gate_arrival = None
            self._gate_strangers.clear()
            self._findings.clear()
            self._sources.clear()
            self._start_over()

    def _start_over(self) -> None:
        self._asked_peers.clear()
        self._retry_delay = _FIRST_RETRY
        self._retry_at = 0.0
        self._woken.set()

    def _note_arrival(self, peer: bytes, ip: str | None) -> None:
        self._forget_if_moved()
        if ip is None:
            self._note_gate_arrival(peer)
        elif peer in self._calls:
            self._calls[peer][1].append(ip)
            self._calls[peer][0].set()
        elif is_public_ip(ip) and (ip in self._sources or len(self._sources) < _MAX_SOURCES):
            finding = self._get_finding(ip_address(ip).version)
            if finding is None or finding.state != "reachable" or not self._is_recent(finding.time, _FRESH_MS):
                self._sources[ip] = self._clock()
                self._woken.set()

    def _note_gate_arrival(self, peer: bytes) -> None:
        if peer in self._list_gates():
            return
        if self._host.is_known(peer):
            self._gate_arrival = self._clock()
            return
        if len(self._gate_strangers) >= _MAX_SOURCES:
            self._gate_arrival = self._find_gate_arrival()
            del self._gate_strangers[next(iter(self._gate_strangers))]
        self._gate_strangers[peer] = self._clock()

    async def _follow_addresses(self) -> None:
        while True:
            await self._host.addresses_changed.wait()
            self._forget_if_moved()

    async def _follow_peers(self) -> None:
        """Wake the checks when peers change.

        If all connections are lost, this computer may be in another network with the same addresses, or its router may
        have a new one. The next peer is then asked, although there is a proof.
        """
        while True:
            await self._host.peers_changed.wait()
            connected = self._host.list_connected_peers()
            self._asked_peers &= connected
            if not connected and self._findings and not self._is_recent(self._checked_at, _FRESH_MS):
                self._retry_at = 0.0
            self._woken.set()

    async def _keep_checking(self) -> None:
        while True:
            self._woken = trio.Event()
            await self._judge_sources()
            if self._retry_at == inf and not self._is_recent(self._checked_at, _RECHECK_MS):
                self._retry_at = 0.0
            if trio.current_time() >= self._retry_at or self._has_new_caller():
                await self._check()
            # A check that is still due has found no one to ask, and waits for a peer.
            pause = self._retry_at - trio.current_time()
            await trio.sleep(1)  # Strangers can cause any number of arrivals.
            with trio.move_on_after(min(pause, _LAST_RETRY) if pause > 0 else _LAST_RETRY):
                await self._woken.wait()

    def _has_new_caller(self) -> bool:
        """Return whether a peer that was not asked yet could try an IP version that no peer has tried."""
        untried = {
            version for version in (4, 6) if not (finding := self._get_finding(version)) or not finding.witnesses
        }
        return any(
            caller.version in untried and caller.peer not in self._asked_peers for caller in self._list_callers()
        )

    async def _judge_sources(self) -> None:
        """Count the handshakes that arrived unasked from outside, over an IP version with an advertised address."""
        if not self._sources:
            return
        own = await self._resolve_advertised()
        sources = self._sources
        self._sources = {}
        for ip, time in sources.items():
            version = ip_address(ip).version
            if is_outside(ip) and ip not in own and any(ip_address(other).version == version for other in own):
                self._findings[version] = judge_arrival(self._get_finding(version), time)

    async def _check(self) -> None:
        """Ask peers to connect, over each IP version that they use, and plan the next check."""
        async with self._lock:
            self._forget_if_moved()
            addresses = self._addresses
            callers = self._list_callers()
            if not callers:
                return
            random.shuffle(callers)
            callers.sort(key=lambda caller: caller.peer in self._asked_peers)
            self._asked_peers.update(caller.peer for caller in callers)
            advertised_ips = await self._resolve_advertised()
            caller_versions = {caller.version for caller in callers}
            own_versions = {ip_address(ip).version for ip in advertised_ips}
            calls: dict[int, list[CallResult]] = {}
            for version in caller_versions & own_versions:
                callers_of_version = [caller for caller in callers if caller.version == version]
                calls[version] = await self._collect_calls(callers_of_version, advertised_ips)
            self._forget_if_moved()
            if addresses is not self._addresses:
                return
            self._checked_at = self._clock()
            is_proved = bool(calls)
            for version, results in calls.items():
                finding = judge_calls(self._get_finding(version), results, advertised_ips, self._checked_at)
                is_proved &= finding is not None and finding.state == "reachable"
                if finding is not None:
                    self._findings[version] = finding
            if is_proved:
                self._retry_delay = _FIRST_RETRY
                self._retry_at = inf
            else:
                self._retry_at = trio.current_time() + self._retry_delay
                self._retry_delay = min(_LAST_RETRY, 2 * self._retry_delay)
            self._woken.set()

    async def _collect_calls(self, callers: list[Caller], advertised_ips: set[str]) -> list[CallResult]:
        """Ask peers to connect until one has done so at an advertised address, or two have failed."""
        calls = []
        for caller in callers[:_MAX_ASKED]:
            if (call := await self._ask(caller, advertised_ips)) is not None:
                calls.append(call)
                if len(calls) == CALLERS or (call.arrived and call.ip in advertised_ips):
                    break
        return calls

    async def _ask(self, caller: Caller, advertised_ips: set[str]) -> CallResult | None:
        """Ask one peer to connect. Return None if it did not try, or if it is behind the same router."""
        peer, port, version = caller
        arrived = trio.Event()
        sources: list[str] = []
        self._calls[peer] = arrived, sources
        try:
            ip = await request_call(self._host, peer, port)
            if ip is None or not is_public_ip(ip) or ip_address(ip).version != version:
                return None
            with trio.move_on_after(_ARRIVAL_SECONDS):
                await arrived.wait()
        except (HostError, Malformed) as error:
            log.debug("%s did not try to connect: %s", format_node_key(peer), error)
            return None
        finally:
            del self._calls[peer]
        is_proof = any(
            is_outside(source) and source not in {ip, *advertised_ips} and ip_address(source).version == version
            for source in sources
        )
        return CallResult(peer, ip, is_proof) if is_proof or not sources else None

    def _list_outside_addresses(self) -> list[Address]:
        """List the public addresses that this node gives out, without those of gateways, the router's port first."""
        mapped = None if self._mapper is None else self._mapper.address
        texts = [text.partition("/p2p/")[0] for text in self._host.addresses]
        texts = [text for text in texts if is_public_address(text) and text not in self._host.gateway_addresses]
        return [parse_address(text) for text in sorted(texts, key=lambda text: text != mapped)]

    def _list_callers(self) -> list[Caller]:
        """List the known peers that are connected directly from outside."""
        addresses = [address for address in self._list_outside_addresses() if is_allowed_port(address.port)]
        callers = []
        for peer in sorted(self._host.list_connected_peers()) if addresses else ():
            ip = self._host.find_direct_ip(peer)
            if ip is not None and self._host.is_known(peer) and is_outside(ip):
                version = ip_address(ip).version
                callers += [
                    Caller(peer, address.port, version) for address in addresses if address.kind in _KINDS[version]
                ][:1]
        return callers

    async def _resolve_advertised(self) -> set[str]:
        """Return the IP addresses behind the public addresses of this node, as far as names can be looked up."""
        ips: set[str] = set()
        for address in self._list_outside_addresses():
            with trio.move_on_after(_LOOKUP_SECONDS), suppress(OSError):  # The name may not be registered yet.
                found = await resolve_host(address.host)
                ips.update(ip for ip in found if address.kind in _KINDS[ip_address(ip).version])
        return ips
