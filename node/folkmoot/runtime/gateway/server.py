"""The gateway server. It reads which hall a phone wants, and relays the encrypted connection.

    phone                       gateway                         hall
    ClientHello             ->  reads the name
                                phone [ticket]              ->  on the node connection, which is always open
                                                            <-  moot1 ticket: a new connection for this phone
                                client token, ClientHello   ->
    bytes                  <->  relayed unchanged          <->  bytes

The client token stands for the phone's address for one day. The hall uses it to count failed attempts, and does not
learn where members are. The gateway counts the visits to each hall, and stores no addresses. The hall opens a separate
connection for each phone. On a shared one, a few phones that read slowly would block all others, and the messages
between nodes. A gateway is a public server through which phones reach halls, the web servers of groups.
"""

import contextlib
import logging
import re
import socket
from collections import Counter, defaultdict
from collections.abc import Awaitable, Callable, Collection, Iterator
from dataclasses import dataclass, field
from functools import partial
from secrets import token_bytes
from typing import Final, Protocol

import trio

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.engine.context import HostInterface, Lease
from folkmoot.engine.p2p.sync_messages import RefusalFrame, encode_frame
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError
from folkmoot.engine.transport.gateway_dial import NODE_PROTOCOL
from folkmoot.engine.transport.rate_limit import KeyedRateLimiter
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.bandwidth_limit import BandwidthLimit
from folkmoot.runtime.gateway.byte_relay import (
    CALL_PREFIX,
    GATEWAY_PROTOCOL,
    PHONE_PROTOCOL,
    TICKET_BYTES,
    enable_keepalive,
    relay_both_ways,
)
from folkmoot.runtime.gateway.circles import parse_keepers
from folkmoot.runtime.gateway.invitation import GatewayInvitation, format_invitation
from folkmoot.runtime.gateway.listener import PhoneAcceptor, open_listening_sockets
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.gateway.tls_client_hello import ACME_PROTOCOL, MAX_HELLO_BYTES, ClientHello, ClientHelloParser
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import parse_address
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

log: Final = logging.getLogger("folkmoot.gate")

_MAX_REQUEST_BYTES: Final = 1024
_FIRST_BYTES_SECONDS: Final = 10.0
"""The time, in seconds, in which a new connection has to send its complete first message."""
_RECONNECT_SECONDS: Final = 10.0
"""The time, in seconds, that a hall has to reconnect to the gateway, and then to open a connection for a phone.

A gateway is a public server through which phones reach halls, the web servers of groups.
"""
_MAX_WAIT_SECONDS: Final = 60.0
"""The longest time, in seconds, that a phone waits for its connection to the hall if many others are waiting too.

A hall is the web server with a group's pages.
"""
_MAX_NOTICES_PER_HALL: Final = 32
"""The maximum number of waiting phones of which one hall is notified at a time.

A node accepts 64 streams from one peer.
"""
_MAX_CONNECTIONS: Final = 4096
_MAX_PER_ADDRESS: Final = 512
"""The maximum number of phones connected from one IP address. All mobile phones of a town can share one address."""
_MAX_PHONES_PER_SOURCE: Final = 512
"""The maximum number of phones connected to one name from one IP address. A full council may meet on one Wi-Fi.

A name has twice as many places for phones. Nodes have as many again, so that phones cannot keep them out.
"""
_MAX_NODES_PER_SOURCE: Final = 64
"""The maximum number of nodes connected to one name from one IP address, so that they cannot take all its places."""
_UNRECOGNIZED_NAME_ALERT: Final = bytes.fromhex("15030300020270")
"""The TLS alert unrecognized_name, which a phone gets if it asks for a name that this gateway does not lend.

A gateway is a public server that forwards connections to nodes.
"""
_SHARE_BURST: Final = 32
_SHARE_RATE: Final = 0.5  # per second and node; each request can cost a write to the disk
_HTTPS: Final = 443
_HTTP: Final = 80
_PORT_RETRY_SECONDS: Final = 5.0
"""Seconds between two attempts to open a port that another program is using."""


@dataclass(slots=True, eq=False)
class _PhoneCall:
    """A phone's connection to the gateway, waiting for a connection from its group's web server or relayed over it.

    stays: cancel this scope to disconnect the phone.
    connected: set once the web server has opened its connection, `line`.
    over: set when the phone's connection ends.
    keeper: the node that was asked for, unless that is the name's holder.
    """

    stays: trio.CancelScope = field(default_factory=trio.CancelScope)
    connected: trio.Event = field(default_factory=trio.Event)
    over: trio.Event = field(default_factory=trio.Event)
    line: trio.SocketStream | None = None
    keeper: bytes | None = None


class HostedPages(Protocol):
    """Interface of the server for the councils that this computer hosts: their pages, and a start page."""

    on_move: Callable[[str, Collection[bytes]], None]
    """Called with a council's label and the nodes of its new tellers, before `has_moved` becomes true.

    If a council is deleted without having moved, it is called with no nodes.
    """

    @property
    def administration(self) -> HostInterface:
        """The interface through which this server's administrator manages hosted councils, for example to close one."""

    async def run(self, *, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Serve the pages of the hosted councils until cancelled."""

    def has_name(self, name: str) -> bool:
        """Return whether a host name belongs to one of the hosted councils."""

    def has_moved(self, name: str) -> bool:
        """Return whether a hosted council has moved to a computer of its own, which uses this gateway."""

    async def accept_phone(self, name: str, phone: trio.SocketStream, token: str, received: bytes) -> None:
        """Serve the pages of a hosted council, or the server's start page, on a phone's new connection.

        name: the host name for which the phone asks.
        token: its client token (a text that stands for its IP address).
        received: the bytes that were already read from the connection.
        """


class GatewayServer:
    """The server of a gateway, which relays phones to halls (web servers of groups) that they cannot reach directly.

    It lends subdomains of `domain` to the halls, and accepts phones on the multiaddrs in `listen`.

    rooms: the pages that this computer serves itself, if it hosts councils.
    """

    def __init__(
        self,
        host: Host,
        names: NameRegistry,
        domain: str,
        listen: tuple[str, ...],
        faults: FaultCounter,
        rooms: HostedPages | None = None,
    ) -> None:
        self.domain: Final = domain.lower()
        self.rooms: Final = rooms
        self.port_error = ""
        """Why phones cannot connect, as a sentence to show. Empty if there is no problem."""
        self._names = names
        self._host = host
        self._faults = faults
        self._listen = [parse_address(text) for text in listen]
        self._visits: Counter[str] = Counter()
        self._relayed_bytes: Counter[str] = Counter()
        self._client_limits = ConnectionLimits(_MAX_CONNECTIONS, _MAX_PER_ADDRESS)
        self._hall_limits = ConnectionLimits(_MAX_CONNECTIONS, 2 * _MAX_PHONES_PER_SOURCE)
        self._phone_limits = ConnectionLimits(_MAX_CONNECTIONS, _MAX_PHONES_PER_SOURCE)
        self._node_limits = ConnectionLimits(_MAX_CONNECTIONS, _MAX_NODES_PER_SOURCE)
        self._acceptor = PhoneAcceptor()
        self._bandwidth: defaultdict[str, BandwidthLimit] = defaultdict(BandwidthLimit)
        self._notice_slots: defaultdict[bytes, trio.Semaphore] = defaultdict(
            partial(trio.Semaphore, _MAX_NOTICES_PER_HALL)
        )
        self._calls_by_label: defaultdict[str, set[_PhoneCall]] = defaultdict(set)
        self._awaited_halls: set[str] = set()
        self._calls: dict[bytes, _PhoneCall] = {}
        self._tasks: IsolatedNursery | None = None
        self._share_limiter = KeyedRateLimiter(_SHARE_BURST, _SHARE_RATE, trio.current_time)
        host.reserve_places(names.has_name)
        host.reserve_places(names.is_keeper)
        if rooms is not None:
            rooms.on_move = names.settle_move

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Serve halls (web servers of groups) and phones until cancelled.

        If another program is using the port, phones can connect once it is free.
        """
        async with trio.open_nursery() as nursery:
            tasks = self._tasks = IsolatedNursery(nursery, "gate", self._faults)
            self._host.handle(GATEWAY_PROTOCOL, self._answer_hall, timeout=60)
            tasks.keep_running(self._acceptor.renew_tokens_daily)
            tasks.keep_running(self._drop_stranded_phones, tasks)
            if self.rooms is not None:
                await nursery.start(self.rooms.run)
            sockets = self._open_sockets()
            task_status.started()
            while not sockets:
                await trio.sleep(_PORT_RETRY_SECONDS)
                sockets = self._open_sockets()
            if self._listen[0].port == _HTTPS:
                tasks.keep_running(self._acceptor.serve, tasks, self._open_http_sockets(), self._redirect_to_https)
            await self._acceptor.serve(tasks, sockets, self._handle_connection)

    def invite(self, text: str, *, move: bool = False) -> tuple[str, str]:
        """Return an invitation with which a group's web server can lease a host name, and the full name with its port.

        Raises `Refused` if the name cannot be leased.

        text: the host name or its subdomain, as it was typed.
        move: whether the group that already has this name can use the invitation on a new computer.
        """
        label = self._parse_label(text)
        if label == self.domain or label.endswith(f".{self.domain}"):
            raise Refused(
                "gate-name", f"A hall's name can only have one word before {self.domain}. Choose another name."
            )
        secret = self._names.invite(label, move=move)
        address, gateway_domain = self._locate(label)
        node_port = parse_address(self._host.addresses[0]).port if self._host.addresses else 0
        return format_invitation(
            GatewayInvitation(self._host.peer, node_port, address, secret, gateway_domain)
        ), address

    def end(self, text: str, *, keepers: bool = False) -> str:
        """Revoke the host name `text`, disconnect the phones that use it, and return the full name.

        keepers: also disconnect the other nodes that share the name.
        """
        label = self._parse_label(text)
        before = self._names.list_keepers(label)
        self._names.revoke_name(label, keepers=keepers)
        self._disconnect_former_keepers(label, before)
        self._disconnect_phones(label)
        return self._get_full_name(label)

    def leases(self) -> list[Lease]:
        """Return each host name that is lent to a group's web server, with its connections and relayed bytes.

        Its state is `invited` (not claimed yet), `here` (the web server is connected), `away` (it is not) or `ended`.
        """
        connected = self._host.list_direct_peers()
        leases: list[Lease] = []
        for label, record in self._names.by_label.items():
            if record.ended:
                state = "ended"
            elif not record.hall:
                state = "invited"
            elif record.hall in connected:
                state = "here"
            else:
                state = "away"
            leases.append(
                Lease(
                    name=self._get_full_name(label),
                    state=state,
                    connections=self._visits[label],
                    bytes=self._relayed_bytes[label],
                    keepers=len(self._names.list_keepers(label)),
                )
            )
        return leases

    @property
    def host(self) -> HostInterface | None:
        """The interface for administering the councils that this computer hosts, or None if it hosts none."""
        return None if self.rooms is None else self.rooms.administration

    @property
    def trouble(self) -> str:
        """A sentence on why the gateway cannot use its list of host names or its port. Empty if both work."""
        return self._names.error or self.port_error

    def _parse_label(self, text: str) -> str:
        """Return the label (usually the subdomain) of a host name, given the label or the full name as typed."""
        name = text.strip().lower().removesuffix(".")
        label = name.removesuffix(f".{self.domain}")
        return name if "." in label else label

    def _get_full_name(self, label: str) -> str:
        """Return the full host name for a label: a subdomain of this gateway, or the group's own domain name."""
        return label if "." in label else f"{label}.{self.domain}"

    def _locate(self, label: str) -> tuple[str, str]:
        """Return the `name` and the `domain` of a label's lease."""
        port = "" if self._listen[0].port == _HTTPS else f":{self._listen[0].port}"
        return f"{self._get_full_name(label)}{port}", self.domain if "." in label else ""

    def _open_sockets(self) -> list[socket.socket]:
        sockets: list[socket.socket] = []
        try:
            for address in self._listen:
                sockets += open_listening_sockets(address.host, address.port)
        except Refused as refused:
            for opened in sockets:
                opened.close()
            if refused.message != self.port_error:
                log.error("%s", refused.message)
            self.port_error = refused.message
            return []
        self.port_error = ""
        return sockets

    def _open_http_sockets(self) -> list[socket.socket]:
        """Return sockets that listen on port 80, for browsers that connect without TLS.

        Empty if another program is using the port.
        """
        sockets: list[socket.socket] = []
        for address in self._listen:
            try:
                sockets += open_listening_sockets(address.host, _HTTP)
            except Refused as refused:
                log.info("People who open a hall with http:// are not redirected to https: %s", refused.message)
        return sockets

    async def _redirect_to_https(self, phone: trio.SocketStream, token: str) -> None:
        """Redirect a browser that connects by http to the same page by https.

        token: the browser's client token, which stands for its IP address.
        """
        request = b""
        with self._acceptor.track_silent_phone(phone, token), trio.move_on_after(_FIRST_BYTES_SECONDS):
            while b"\r\n\r\n" not in request and len(request) < MAX_HELLO_BYTES:
                if not (chunk := await phone.receive_some(MAX_HELLO_BYTES)):
                    return
                request += chunk
            match = re.search(rb"(?i)\r\nhost:[ \t]*([a-z0-9.-]+)(?::80)?[ \t]*\r\n", request)
            name = "" if match is None else match[1].decode().lower()
            if self._find_label(name) or (self.rooms is not None and self.rooms.has_name(name)):
                from folkmoot.web.server.https_redirect import build_https_redirect

                await phone.send_all(build_https_redirect(f"https://{name}", request))

    def _find_label(self, name: str) -> str:
        """Return the label (usually the subdomain) under which a full host name is registered. Empty if it is not."""
        label = self._parse_label(name)
        return label if label in self._names.by_label and self._get_full_name(label) == name else ""

    async def _answer_hall(self, stream: Stream) -> None:
        """Handle a request from a group's web server about the host name that this gateway lends to it.

        The web server either redeems an invitation, which gives it the name and a receipt, or asks whether it still has
        the name. A keeper sends the list of those who should share it.
        """
        data = await stream.receive(_MAX_REQUEST_BYTES, timeout=_FIRST_BYTES_SECONDS)
        if data is None:
            return
        try:
            match decode(data, _MAX_REQUEST_BYTES):
                case ["use", str(label), bytes(secret)]:
                    previous_hall = self._names.find_hall(label)
                    self._names.redeem_invitation(label, secret, stream.peer)
                    if previous_hall != stream.peer:
                        self._disconnect_phones(label)
                        log.info("%s is connected to its hall.", self._get_full_name(label))
                    await stream.send(encode(["lent", self._names.create_receipt(label, stream.peer)]))
                case ["name", str(label), bytes(receipt)]:
                    self._names.restore_name(label, stream.peer, receipt)
                    await stream.send(encode(["name", self._names.get_state(label, stream.peer)]))
                case ["share", str(label), bytes(circle), [*keys]]:
                    if self._share_limiter.reserve_turn(stream.peer, 0) is None:
                        raise Refused("gate-busy", "This node sends its lists of keepers too often.")
                    before = self._names.list_keepers(label)
                    is_keeper = self._names.share(label, circle, stream.peer, parse_keepers(circle, keys))
                    self._disconnect_former_keepers(label, before)
                    await stream.send(encode(["shared", is_keeper, *self._locate(label)]))
                case _:
                    raise Malformed("gate-frame", "the hall asks for something that this gate does not support.")
        except (Malformed, Refused) as error:
            await stream.send(encode_frame(RefusalFrame(error.rule, error.message)))

    async def _handle_connection(self, phone: trio.SocketStream, token: str) -> None:
        first = None
        with self._acceptor.track_silent_phone(phone, token):
            first = await _read_first_bytes(phone)
        match first:
            case bytes(ticket):
                await self._accept_hall_connection(phone, ticket)
            case (ClientHello() as hello, bytes(received)):
                name = hello.name
                keeper = self._find_keeper(hello)
                limits = self._node_limits if NODE_PROTOCOL in hello.protocols else self._phone_limits
                name_slot = limits.reserve_slot(f"{token} {name} {keeper!r}")
                # Count phones only from here on, so that a hall's own connections for them are not counted as well.
                with self._client_limits.reserve_slot(token) as has_slot, name_slot as has_name_slot:
                    if not (has_slot and has_name_slot):
                        return
                    if (
                        self.rooms is not None
                        and self.rooms.has_name(name)
                        and not (keeper or self._is_for_hall(hello))
                    ):
                        await self.rooms.accept_phone(name, phone, token, received)
                    else:
                        await self._handle_phone(phone, hello, token.encode() + received, keeper)

    def _find_keeper(self, hello: ClientHello) -> bytes | None:
        """Return the keeper for which a node asks, or None if the connection is for the name's holder."""
        if NODE_PROTOCOL not in hello.protocols or ACME_PROTOCOL in hello.protocols:
            return None
        keepers = self._names.list_keepers(self._find_label(hello.name))
        if self.rooms is not None and self.rooms.has_name(hello.name):
            # The hosted council is listed too, since it is a teller, but it has no connection to this gateway.
            keepers.intersection_update(self._host.list_direct_peers())
        return next((keeper for keeper in keepers if format_node_key(keeper) in hello.protocols), None)

    def _is_for_hall(self, hello: ClientHello) -> bool:
        """Return whether to relay a connection for a hosted council to the group's own computer, not to this server.

        While a council moves from this server to that computer, both use the same host name. The group's computer gets
        the ACME challenges for its certificate, and nodes that ask for it. It gets phones too once it counts the votes.

        hello: the first TLS message of the connection.
        """
        hall = self._names.find_hall(self._find_label(hello.name))
        if hall is None:
            return False
        if NODE_PROTOCOL in hello.protocols:
            return format_node_key(hall) in hello.protocols
        return ACME_PROTOCOL in hello.protocols or (self.rooms is not None and self.rooms.has_moved(hello.name))

    async def _handle_phone(
        self, phone: trio.SocketStream, hello: ClientHello, first_bytes: bytes, keeper: bytes | None
    ) -> None:
        """Connect a phone to the hall that it asks for, or reject it if there is none.

        first_bytes: the bytes that were already read from the phone's connection.
        keeper: the node that gets the connection instead of the hall.
        """
        label = self._find_label(hello.name)
        if not label:
            await phone.send_all(_UNRECOGNIZED_NAME_ALERT)
            return
        with self._hall_limits.reserve_slot(
            f"{label} nodes {keeper!r}" if NODE_PROTOCOL in hello.protocols else label
        ) as has_slot:
            if has_slot and (keeper or self._names.find_hall(label)):
                self._visits[label] += 1
                with self._track_call(label, keeper) as call:
                    await self._relay_phone(phone, label, first_bytes, call)

    @contextlib.contextmanager
    def _track_call(self, label: str, keeper: bytes | None) -> Iterator[_PhoneCall]:
        """Context manager: register a phone's connection to a group's web server.

        The block is cancelled if the host name is revoked.

        label: the host name without the gateway's domain.
        """
        call = _PhoneCall(keeper=keeper)
        self._calls_by_label[label].add(call)
        try:
            with call.stays:
                yield call
        finally:
            self._calls_by_label[label].discard(call)

    def _disconnect_phones(self, label: str) -> None:
        for call in self._calls_by_label[label]:
            if call.keeper is None:
                call.stays.cancel()

    def _disconnect_former_keepers(self, label: str, before: set[bytes]) -> None:
        keepers = self._names.list_keepers(label)
        for node in before - keepers:
            # Otherwise one list after another could fill all reserved places.
            if self._tasks is not None and not self._host.is_known(node):
                self._tasks.start_isolated(self._host.disconnect, node)
        for call in self._calls_by_label.get(label, ()):
            if call.keeper is not None and call.keeper not in keepers:
                call.stays.cancel()

    async def _drop_stranded_phones(self, tasks: IsolatedNursery) -> None:
        """Disconnect the phones of groups whose web servers went offline and do not reconnect soon.

        This happens, for instance, when a group's computer goes to sleep. The phones' connections would hang for a long
        time. The phones reconnect by themselves, and then learn the current state.
        """

        async def drop_unless_back(label: str) -> None:
            if await self._wait_for_hall(label) is None:
                for call in self._calls_by_label[label]:
                    if call.line is not None and call.keeper is None:
                        call.stays.cancel()
            self._awaited_halls.discard(label)

        while True:
            changed = self._host.peers_changed
            connected = self._host.list_direct_peers()
            for label in [
                label for label, calls in self._calls_by_label.items() if calls and label not in self._awaited_halls
            ]:
                if self._names.find_hall(label) not in connected:
                    self._awaited_halls.add(label)
                    tasks.start_isolated(drop_unless_back, label)
            await changed.wait()

    async def _relay_phone(self, phone: trio.SocketStream, label: str, first_bytes: bytes, call: _PhoneCall) -> None:
        """Ask a group's web server to open a connection for a phone, and relay data between the two.

        If the web server opens none, the phone is disconnected without an answer. Its browser then reports that the
        page cannot be reached, and not that the connection may be intercepted.

        label: the host name without the gateway's domain.
        first_bytes: the bytes to send to the web server first.
        call: the state of the phone's connection.
        """
        ticket = token_bytes(TICKET_BYTES)
        self._calls[ticket] = call
        try:
            with trio.move_on_after(_MAX_WAIT_SECONDS):
                hall = call.keeper or await self._wait_for_hall(label)
                if hall is not None and hall in self._host.list_direct_peers():
                    async with self._notice_slots[hall]:
                        await self._notify_hall(hall, ticket, call)
            if call.line is not None:
                with contextlib.suppress(trio.BrokenResourceError, trio.ClosedResourceError):
                    await call.line.send_all(first_bytes)
                    await relay_both_ways(phone, call.line, self._build_byte_counter(label))
        finally:
            self._calls.pop(ticket, None)
            call.over.set()

    async def _wait_for_hall(self, label: str) -> bytes | None:
        """Wait until the node that leases a host name is connected, and return its key. None on timeout.

        label: the host name without the gateway's domain.
        """
        with trio.move_on_after(_RECONNECT_SECONDS):
            while (hall := self._names.find_hall(label)) is not None:
                changed = self._host.peers_changed
                if hall in self._host.list_direct_peers():
                    return hall
                await changed.wait()
        return None

    async def _notify_hall(self, hall: bytes, ticket: bytes, call: _PhoneCall) -> None:
        """Tell a group's web server that a phone is waiting, and wait until it has opened a connection for the phone.

        hall: the key of the web server's node.
        ticket: identifies the phone.
        call: the state of the phone's connection.
        """
        with trio.move_on_after(_RECONNECT_SECONDS):
            try:
                async with await self._host.open(hall, PHONE_PROTOCOL, timeout=_RECONNECT_SECONDS) as stream:
                    await stream.send(encode(["phone", ticket]))
                    await stream.finish()
                    # Wait for the end, or the hall logs a broken stream.
                    await stream.receive(_MAX_REQUEST_BYTES)
                await call.connected.wait()
            except HostError as error:
                log.debug("A hall was not told of a phone: %s", error)

    async def _accept_hall_connection(self, stream: trio.SocketStream, ticket: bytes) -> None:
        """Relay a waiting phone over a connection that its hall has opened.

        ticket: identifies the phone.
        """
        call = self._calls.pop(ticket, None)
        if call is not None:
            enable_keepalive(stream, 20)
            call.line = stream
            call.connected.set()
            await call.over.wait()

    def _build_byte_counter(self, label: str) -> Callable[[int], Awaitable[None]]:
        async def count(size: int) -> None:
            self._relayed_bytes[label] += size
            if wait := self._bandwidth[label].spend(size):
                await trio.sleep(wait)

        return count


async def _read_first_bytes(phone: trio.SocketStream) -> bytes | tuple[ClientHello, bytes] | None:
    """Read the beginning of a connection to the gateway.

    From a phone, return its ClientHello and all bytes received so far. From a group's web server that opens a
    connection for a phone, return the ticket that identifies the phone. Return None if it is neither.
    """
    parser = ClientHelloParser()
    received = parser.received
    with trio.move_on_after(_FIRST_BYTES_SECONDS), contextlib.suppress(Malformed):
        while chunk := await phone.receive_some(4096):
            if (received[:1] or chunk[:1]) != CALL_PREFIX[:1]:
                if (hello := parser.feed(chunk)) is not None:
                    return hello, bytes(received)
                continue
            received += chunk
            if len(received) >= len(CALL_PREFIX) + TICKET_BYTES:
                return bytes(received[len(CALL_PREFIX) :]) if received.startswith(CALL_PREFIX) else None
    return None
