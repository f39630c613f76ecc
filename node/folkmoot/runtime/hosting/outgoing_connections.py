"""Open a hosted council's connections to other computers.

Members list the addresses of their own computers, and anyone can found a council on a host. The server therefore
connects only to public addresses, and not to its own services or to others in its network. This applies to addresses
from every source.
"""

import socket
from ipaddress import ip_address
from typing import Final

import msgspec
import trio

from folkmoot.engine.transport.public_dial import (
    Connect,
    connect_to_first,
    dialled_peer,
    list_own_ips,
    resolve_host,
    select_allowed_ips,
)
from folkmoot.runtime.run import Node
from folkmoot.support.peer_addresses import is_public_ip, unwrap_ip
from folkmoot_protocol.time_units import HOUR_MS

_FACT_NAME: Final = "outgoing connections"
_MAX_TRIALS: Final = 60
"""How many addresses that have not worked yet are tried in an hour. As many again are reserved for tellers."""
_MAX_TRIALS_PER_OWNER: Final = 12
_FIRST_ATTEMPTS: Final = 4
_ATTEMPT_INTERVAL: Final = 300_000
"""After its first attempts, such an address gets one more in each of these periods, in ms."""
_MAX_PROVEN: Final = 256


class LocalHostAddress(msgspec.Struct, frozen=True):
    """The local address through which hosted councils connect to their own server.

    domain: connections to this domain and its subdomains go to `ip`.
    port: the port in the councils' web addresses.
    """

    domain: str
    ip: str
    port: int

    @property
    def is_local(self) -> bool:
        """True if the hosting server's address is a loopback address, as in a demonstration on a single computer."""
        return ip_address(self.ip).is_loopback


class _Trial(msgspec.Struct):
    """The attempts to reach one peer at one address, at which it has not answered yet.

    since: the time of the first one, in ms since 1970.
    owner: in hex, the member who lists the peer. For a teller or an unlisted peer, its own key.
    """

    since: int
    owner: str
    attempts: int = 0


class _DialRecord(msgspec.Struct):
    """What a hosted council remembers about its connections, since its process often ends. Addresses are multiaddrs.

    trials: those of the last hour, by the peer's key in hex, followed by the address.
    proven: the latest addresses at which the expected node answered.
    """

    trials: dict[str, _Trial] = {}
    proven: list[str] = []


class OutgoingConnections:
    """Opens TCP connections for a hosted council, within limits that protect the server and other computers.

    entrance: the local address of the hosting server, used for connections to names that lead to it.
    connect: opens a connection that these limits allow.
    """

    def __init__(self, entrance: LocalHostAddress, connect: Connect = trio.open_tcp_stream) -> None:
        self._entrance: Final = entrance
        self._connect: Final = connect
        self._record = _DialRecord()
        self._attached = trio.Event()
        self._node: Node

    def attach(self, node: Node) -> None:
        """Count failed connections in this node's database. Until this is called, connections wait."""
        saved = node.store.load_fact(_FACT_NAME)
        if saved is not None:
            self._record = msgspec.json.decode(saved, type=_DialRecord)
        self._node = node
        node.host.watch_connections(self._note_success)
        self._attached.set()

    async def connect(self, host: str, port: int) -> trio.SocketStream:
        """Connect to a host name or IP address. Raise `OSError` if that fails, or if it is not allowed."""
        entrance = self._entrance
        if host.lower().endswith(f".{entrance.domain}"):
            return await self._connect(*self._find_entrance())
        ips = await resolve_host(host)
        if entrance.is_local and (loopback := [ip for ip in ips if unwrap_ip(ip).is_loopback]):
            return await connect_to_first(loopback, port, self._connect)
        own_ips = await self._list_server_ips() if any(map(is_public_ip, ips)) else []
        if port == entrance.port and any(is_public_ip(ip) and ip in own_ips for ip in ips):
            return await self._connect(*self._find_entrance())  # A hall uses this gate with a domain of its own.
        return await connect_to_first(select_allowed_ips(ips, port, own_ips), port, self._connect_counted)

    async def _list_server_ips(self) -> list[str]:
        """Return this server's IP addresses. Some providers translate the public one,
        so that only its name shows it.
        """
        try:
            return [*list_own_ips(), *await resolve_host(f"gate.{self._entrance.domain}")]
        except socket.gaierror:  # The name is not set up yet.
            return list_own_ips()

    async def _connect_counted(self, ip: str, port: int) -> trio.SocketStream:
        """Connect to an IP address, and count that as a failure until the expected node has answered."""
        await self._attached.wait()
        peer = dialled_peer.get()
        address = _format_address(ip, port)
        if address not in self._record.proven:
            self._count_attempt(peer, address)
        return await self._connect(ip, port)

    def _count_attempt(self, peer: bytes, address: str) -> None:
        """Count an attempt at an address that has not worked yet. Raise `OSError` if it exceeds a limit."""
        now = self._node.service.clock()
        trials = {key: trial for key, trial in self._record.trials.items() if abs(now - trial.since) < HOUR_MS}
        owner, is_teller = self._find_owner(peer)
        trial = trials.setdefault(peer.hex() + address, _Trial(now, owner.hex()))
        if trial.attempts:
            is_allowed = trial.attempts < _FIRST_ATTEMPTS + abs(now - trial.since) // _ATTEMPT_INTERVAL
        else:
            owned = sum(other.owner == trial.owner for other in trials.values())
            is_allowed = owned <= _MAX_TRIALS_PER_OWNER and len(trials) <= _MAX_TRIALS * (2 if is_teller else 1)
        if not is_allowed:
            raise OSError("too many connections have failed in the last hour")
        trial.attempts += 1
        self._record.trials = trials
        self._save()

    def _find_owner(self, peer: bytes) -> tuple[bytes, bool]:
        """Return a peer's owner (see `_Trial`), and whether it is a teller or may provide a parent council's log."""
        service = self._node.service
        heads = [council.head for council in service.councils.values()]
        sources = [node for pending in service.list_councils_to_fetch().values() for node, _ in pending.nodes]
        if peer in sources or any(peer == teller.node for head in heads for teller in head.tellers):
            return peer, True
        owners = (member.person for head in heads for member in head.members.values() if peer in member.nodes)
        return next(owners, peer), False

    def _note_success(self, peer: bytes, address: str) -> None:
        record = self._record
        if record.trials.pop(peer.hex() + address, None) is not None:
            record.proven = [*record.proven, address][-_MAX_PROVEN:]
            self._save()

    def _save(self) -> None:
        self._node.store.save_facts({_FACT_NAME: msgspec.json.encode(self._record)}, wait_for_disk=False)

    def _find_entrance(self) -> tuple[str, int]:
        ip = ip_address(self._entrance.ip)
        if ip.is_unspecified:
            loopback = "127.0.0.1" if ip.version == 4 else "::1"
            return loopback, self._entrance.port
        return str(ip), self._entrance.port


def _format_address(ip: str, port: int) -> str:
    """Return the multiaddr under which a connection to this IP address is reported."""
    plain = ip_address(ip)
    plain = getattr(plain, "ipv4_mapped", None) or plain
    return f"/ip{plain.version}/{plain}/tcp/{port}"
