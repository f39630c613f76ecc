"""The settings of a node's libp2p host: its key, addresses, connection limits and timeouts."""

from dataclasses import dataclass

import trio

from folkmoot_protocol.errors import Misuse

from .public_dial import Connect, connect_to_public


@dataclass(frozen=True, slots=True)
class HostSettings:
    """The settings of a node's libp2p host. Times are in seconds.

    key_seed: the 32-byte seed of the node's Ed25519 key.
    listen: multiaddrs to listen on, such as `/ip4/0.0.0.0/tcp/4001`. Port 0 means any port.
    fallback_listen: multiaddrs to use if those in `listen` are taken. If empty, the host gives up in that case.
    announce: additional multiaddrs at which others reach this node.
    max_connections: how many connections may be open before incoming ones are refused. See also `Host.expect_peers`.
    reserved_for_dials: how many more this node may dial itself.
    max_strangers: how many connections strangers may have. A stranger is a peer for which none are reserved.
    max_connections_per_address: how many connections of strangers may come from one IP address.
    handshake_burst, handshake_rate: how many handshakes from one address start at once, and then per second. The others
        wait.
    stream_burst, stream_rate: the same limits for new streams on one connection.
    linger_timeout: how long a finished stream waits for the peer's end, and a surplus connection for more data.
    ping_interval: how long a connection may be silent before it is tested. Routers forget one after two minutes.
    quick_ping_interval: the same for the peers of `Host.watch_closely`.
    look_interval: the time between checks whether this machine's addresses have changed.
    mdns_interfaces: the addresses of the interfaces on which to search for nodes, empty for all.
    connect: opens a connection to a host name or IP address, and a port.
    connect_public: the same for an address that may only lead to another computer on the internet.
    """

    key_seed: bytes
    listen: tuple[str, ...] = ()
    fallback_listen: tuple[str, ...] = ()
    announce: tuple[str, ...] = ()
    max_connections: int = 200
    reserved_for_dials: int = 16
    max_strangers: int = 100
    max_connections_per_address: int = 50
    max_connections_per_peer: int = 2
    max_handshakes: int = 64
    max_streams_per_peer: int = 64
    handshake_burst: int = 100
    handshake_rate: float = 30.0
    stream_burst: int = 256
    stream_rate: float = 100.0
    handshake_timeout: float = 10.0
    negotiation_timeout: float = 30.0
    linger_timeout: float = 5.0
    ping_interval: float = 60.0
    quick_ping_interval: float = 15.0
    ping_timeout: float = 20.0
    write_timeout: float = 20.0
    look_interval: float = 5.0
    gossip: bool = False
    mdns: bool = False
    mdns_interfaces: tuple[str, ...] = ()
    connect: Connect = trio.open_tcp_stream
    connect_public: Connect = connect_to_public

    def __post_init__(self) -> None:
        if len(self.key_seed) != 32:
            raise Misuse("The seed of a node's key has 32 bytes.")
