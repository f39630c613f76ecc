"""Make this node's web server reachable through gateways: public servers that relay phones' connections to it.

The node leases a host name from a gateway, keeps its TLS certificate valid, and accepts the relayed connections.
Other nodes connect at that name too. A name that is only a meeting point for nodes needs no certificate.
"""

import contextlib
import shutil
from collections import Counter
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Final

import msgspec
import trio

from folkmoot.engine.context import HostNameStatus
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.config import Config
from folkmoot.engine.p2p.address_record import MAX_NAMES as MAX_ANNOUNCED
from folkmoot.engine.p2p.peer_connections import PeerConnections
from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.engine.transport import Host, Stream
from folkmoot.engine.transport.errors import HostError, ProtocolUnsupported
from folkmoot.engine.transport.gateway_dial import NODE_PROTOCOL, request_node
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.byte_relay import CALL_PREFIX, PHONE_PROTOCOL, TICKET_BYTES, enable_keepalive
from folkmoot.runtime.gateway.client_tokens import TOKEN_LENGTH
from folkmoot.runtime.gateway.database_backed_file import DatabaseBackedFile
from folkmoot.runtime.gateway.gate_request import ANSWER_SECONDS, ask_gateway
from folkmoot.runtime.gateway.invitation import parse_invitation
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.leased_name import LeasedName
from folkmoot.runtime.gateway.phone_connection import PhoneConnection, PhoneListener
from folkmoot.runtime.gateway.shared_names import SharedNames, spread_over_gates
from folkmoot.runtime.gateway.tls_client_hello import ACME_PROTOCOL, MAX_HELLO_BYTES, ClientHelloParser
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot_protocol.codec import decode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key

_MAX_FETCHES: Final = 64  # at a time, for a gateway that a peer has named; an honest one asks for 32
_MAX_NAMES: Final = 2
"""The maximum number of host names that a hall can have at a time.

These are the former one, from which phones transfer their keys, and the current one. A node can have as many
meeting points in addition.
"""


class _SavedLeases(msgspec.Struct, frozen=True):
    """The content of `hall/gate.json`: the host names leased from gateways. The last one is the current name."""

    loans: tuple[NameLease, ...]


class GatewayClient:
    """Connects a group's web server (hall) to its gateways, the public servers that relay phones' connections to it.

    There may be no gateway at first; `use` adds one.

    metadata: the node's database.
    secret: the seed of the node's own key.
    """

    def __init__(
        self,
        host: Host,
        neighbours: PeerConnections,
        metadata: NodeMetadata,
        config: Config,
        secret: bytes,
        faults: FaultCounter,
        service: CouncilService,
    ) -> None:
        self.changed = trio.Event()
        """Set at the next change of a name or its certificate, and then replaced by a new event."""
        self._saved: Final = DatabaseBackedFile(config.hall_path / "gate.json", metadata, "hall's gate", _SavedLeases)
        self._host = host
        self._service = service
        self._neighbours = neighbours
        self._config = config
        self._faults = faults
        self._account = AcmeAccount(config.settings.hall_authority, secret)
        self._node_arrivals = 0
        self._fetches: Counter[bytes] = Counter()
        self._refused: set[str] = set()
        """The hosts of this node's meeting points that their gateways no longer lend to it."""
        self._announced: list[tuple[str, int]] = []
        leases = () if self._saved.value is None else self._saved.value.loans
        self._names = {lease.host: self._build_leased_name(lease) for lease in leases}
        self._shared = SharedNames(
            host, service, metadata, self._list_own, self._is_reached_at, self._announce, keeps=config.settings.relay
        )

    async def run(self, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Accept the connections that gateways relay from phones, and renew the TLS certificates, until cancelled."""
        async with trio.open_nursery() as nursery:
            self._tasks = IsolatedNursery(nursery, "gate", self._faults)
            self._host.handle(PHONE_PROTOCOL, self._handle_phone_notice)
            self._host.watch_closely(lambda peer: any(lease.peer == peer for lease in self._list_leases()))
            self._host.watch_closely(lambda peer: peer in self.list_gate_peers())
            self._host.reserve_places(lambda peer: peer in self.list_gate_peers())
            self._shared.start(self._tasks)
            for leased in self._names.values():
                await self._connect(leased)
            self._notify_change()
            task_status.started()
            await self._report_outages()

    async def _report_outages(self) -> None:
        """Let open pages show each change of `is_cut_off`, until cancelled."""
        while True:
            was_cut_off = self.is_cut_off
            await self._host.peers_changed.wait()
            if self.is_cut_off != was_cut_off:
                self._service.signal_change()

    @property
    def certificate_folders(self) -> Mapping[str, Path]:
        """The host names at which phones find the hall, each with the folder of its certificate.

        The current name comes last; names without a certificate are left out. A hall is the web server with a group's
        pages.
        """
        names = self._select_names(meeting=False).values()
        return {leased.lease.name.lower(): leased.folder for leased in names if leased.has_certificate}

    @property
    def is_led(self) -> bool:
        """True if this node is connected to one of its gateways now, so that phones can reach it from anywhere."""
        connected = self._host.list_connected_peers()
        return any(lease.peer in connected and not lease.is_meeting for lease in self._list_leases())

    @property
    def is_cut_off(self) -> bool:
        """True if phones usually reach this node through a gateway, which is not connected now."""
        return not self.list_phone_gates() <= set(self._host.list_connected_peers())

    def open_listener(self, name: str) -> PhoneListener:
        """Return a listener for future connections of phones to the host name `name`."""
        return self._names[name.partition(":")[0]].open_listener()

    def read_invitation(self, text: str) -> tuple[str, str]:
        """Return the name that an invitation lends, and the host name of its gateway. Raises `Malformed`."""
        invitation = parse_invitation(text)
        lease = NameLease(invitation.peer, invitation.port, invitation.name, domain=invitation.domain)
        return invitation.name, lease.gateway_address.host

    async def use(self, text: str, *, instead: bool = False, meeting: bool = False) -> str:
        """Accept an invitation to a gateway, get a certificate for the host name in it, and return the name.

        Raises `Refused` with the reason if the gateway or the certificate authority refuses.

        text: the invitation.
        instead: replace the web server's current name. Both names work until `leave` is called, so that phones can
            transfer their keys.
        meeting: use the name only for other nodes, and request no certificate. A name that has pages keeps them.
        """
        try:
            invitation = parse_invitation(text)
        except Malformed as error:
            raise Refused(error.rule, error.message) from error
        lease = NameLease(invitation.peer, invitation.port, invitation.name, domain=invitation.domain)
        if lease.peer == self._host.peer:
            raise Refused(
                "gate", "This computer is the gate that the invitation is for. A hall needs a computer of its own."
            )
        lease = msgspec.structs.replace(
            lease, is_meeting=meeting and lease.host not in self._select_names(meeting=False)
        )
        dead = await self._find_replaceable(lease)
        if dead is None:
            self._check_name(lease, instead)
        lease = msgspec.structs.replace(lease, receipt=await self._request_lease(lease, invitation.secret))
        self._refused.discard(lease.host)
        self._announce()
        self._shared.renew_soon(lease.host)
        if dead is not None:
            self._give_up(dead)
        existing = self._names.get(lease.host)
        if existing is not None:
            is_same_gateway = existing.lease.peer == lease.peer
            former = existing.lease.former if is_same_gateway else msgspec.structs.replace(existing.lease, former=None)
            lease = msgspec.structs.replace(lease, former=former)
        if existing is None:
            new = self._build_leased_name(lease)
            self._save_names({**self._names, lease.host: new})
            await self._connect(new)
        elif existing.lease != lease:
            # The name has moved to another gateway, or gets pages. Keep the object, so that its listener stays open.
            if existing.lease.is_meeting:
                self._names[lease.host] = self._names.pop(lease.host)  # The current name comes last.
            existing.renewal_scope.cancel()
            existing.lease = lease
            existing.renewal_scope = trio.CancelScope()
            self._save_names(self._names)
            await self._connect(existing)
        if not meeting:
            await self._names[lease.host].ensure_certificate(by_hand=True)
        elif not await self._is_reached_at(lease):
            raise Refused(
                "gate-meeting",
                f"The gate has given this computer the name {lease.name}, but a test connection to that name did not arrive here. Ask the gate's administrator whether the name leads to the gate, and whether port {lease.phone_port} is open there. Then type this again.",
            )
        return lease.name

    def fence(self) -> str:
        """Return the DNS CAA record that allows only this web server to obtain certificates for its host name.

        Empty if the name is a subdomain of the gateway's domain.
        """
        from folkmoot.runtime.gateway.tls_certificate import format_caa_record

        *_, leased = self._select_names(meeting=False).values()
        return format_caa_record(leased.folder, leased.lease.host) if leased.lease.domain else ""

    def leave(
        self, *, last: bool = False, meeting: bool = False, name: str | None = None, keep_certified: bool = False
    ) -> str:
        """Stop using an old gateway or an old host name, and return that gateway's address or that name.

        If a host name has moved to a new gateway, the previous gateway is dropped. Otherwise this web server gives up
        its oldest host name.

        last: whether to give up a name even if it is the only one. Phones can then no longer find the web server.
        meeting: give up a name that is only a meeting point for nodes, instead of one with pages.
        name: give up this meeting point, whether it is this node's own or a shared one.
        keep_certified: refuse if the old name has a certificate, and the new one has none.
        """
        if name is not None:
            return self._leave_meeting_point(name)
        names = self._select_names(meeting=meeting)
        if not names and meeting and (shared := self._shared.list_leases()):
            self._shared.decline(shared[0].host)
            return shared[0].name
        if not names and meeting:
            raise Refused("no-gate", "This computer does not use a gate as a meeting point.")
        if not names:
            hint = " To give up this computer's meeting point: moot gate leave --meeting" if self._names else ""
            raise Refused("no-gate", f"This hall does not use a gate.{hint}")
        for leased in names.values():
            if (former := leased.lease.former) is not None:
                leased.lease = msgspec.structs.replace(leased.lease, former=None)
                self._save_names(self._names)
                self._forget_gateway(former)
                return former.gateway_address.host
        leased = next(iter(names.values()))
        if len(names) == 1 and not (last or meeting):
            raise Refused(
                "gate-last",
                f"Phones only reach this hall at {leased.lease.name}, and store their keys under that name, so everyone would have to sign in again. To keep the keys, use another gate first: moot gate use INVITATION --instead. To leave anyway: moot gate leave --last",
            )
        *_, newest = names.values()
        if keep_certified and not meeting and leased.has_certificate and not newest.has_certificate:
            raise Refused(
                "gate-uncertified",
                f"The new address {newest.lease.name} has no certificate yet. Without {leased.lease.name}, phones cannot open the pages until it has one. To see what is wrong: moot doctor",
            )
        self._give_up(leased)
        self._shared.decline(leased.lease.host)
        return leased.lease.name

    async def _find_replaceable(self, lease: NameLease) -> LeasedName | None:
        """Return a meeting point that does not work, if a new one needs its place."""
        names = self._select_names(meeting=True)
        if lease.is_meeting and lease.host not in names and len(names) >= _MAX_NAMES:
            for leased in names.values():
                if not await self._is_reached_at(leased.lease):
                    return leased
        return None

    def _leave_meeting_point(self, name: str) -> str:
        own = self._select_names(meeting=True)
        host = name.lower().partition(":")[0]
        hosts = [*own, *(lease.host for lease in self._shared.list_leases())]
        if host not in hosts:
            hint = f" It uses: {', '.join(hosts)}" if hosts else ""
            raise Refused("no-gate", f"This computer has no meeting point called {name!r}.{hint}")
        if host in own:
            self._give_up(own[host])
        self._shared.decline(host)
        return host

    def _give_up(self, leased: LeasedName) -> None:
        leased.renewal_scope.cancel()
        self._save_names({other: kept for other, kept in self._names.items() if kept is not leased})
        self._forget_gateway(leased.lease)
        shutil.rmtree(leased.folder, ignore_errors=True)

    async def look(self) -> list[HostNameStatus]:
        """Check each host name that this web server leases from a gateway (a public relay), using the network.

        Each result says whether the gateway is connected, whether it still lends the name to this server, which
        computer answers at the name, and any problem with the TLS certificate.
        """
        if self._saved.is_unreadable:
            return [HostNameStatus("", near=False, line=False, state="", answers="", trouble=_DAMAGED_MESSAGE)]
        own = [await self._check_gateway(leased) for leased in list(self._names.values())]
        gateways = {lease.peer: lease for lease in reversed(self._shared.list_leases())}
        return own + [
            await self._check_shared(lease) for peer, lease in gateways.items() if peer not in self.list_lenders()
        ]

    async def _check_shared(self, lease: NameLease) -> HostNameStatus:
        connected = self._host.list_connected_peers()
        is_connected = lease.peer in connected
        is_reached = is_connected and await self._is_reached_at(lease)
        if not is_reached:
            self._shared.renew_soon(lease.host)
        return HostNameStatus(
            lease.name,
            near=is_connected,
            line=bool(connected - self.list_gate_peers()),
            state="lent" if is_connected else "",
            answers="hall" if is_reached else "nobody",
            trouble="",
            peers=(format_node_key(lease.peer),),
            meeting=True,
        )

    async def _check_gateway(self, leased: LeasedName) -> HostNameStatus:
        lease = leased.lease
        connected = self._host.list_connected_peers()
        is_connected = lease.peer in connected
        state = ""
        responder = ""
        problem = leased.certificate_error
        points_here = await leased.is_pointing_here()
        if is_connected:
            state = await self._fetch_state(lease)
            is_connected = state != ""  # A broken connection is noticed only after a while.
        if state == "lent" and lease.is_meeting:
            responder = "hall" if await self._is_reached_at(lease) else "nobody"
        elif state == "lent" and leased.has_certificate:
            responder = await leased.check_responder(lease.gateway_address.host if points_here else lease.host)
            problem = problem or await leased.describe_expiry()
        gateways = {other.peer for other in self._list_leases()}
        return HostNameStatus(
            lease.name,
            near=is_connected,
            line=bool(connected - gateways),
            state=state,
            answers=responder,
            trouble=problem,
            led=points_here,
            peers=tuple(format_node_key(item.peer) for item in (lease, lease.former) if item is not None),
            meeting=lease.is_meeting,
            shares=lease.peer not in self._shared.old_gates,
        )

    async def _is_reached_at(self, lease: NameLease) -> bool:
        """Connect to a leased name as another node would, and return whether the connection arrived at this node."""
        arrivals = self._node_arrivals
        with trio.move_on_after(ANSWER_SECONDS), contextlib.suppress(OSError):
            async with await self._open_stream(lease, lease.host) as stream:
                return await request_node(stream, lease.host, self._host.peer) and self._node_arrivals > arrivals
        return False

    async def _open_stream(self, lease: NameLease, host: str) -> trio.SocketStream:
        """Connect to a gateway's port for phones. If a peer has named it, it has to be public."""
        connect = trio.open_tcp_stream if lease.is_own else self._host.connect_public
        return await connect(host, lease.phone_port)

    def _list_own(self) -> list[NameLease]:
        return [leased.lease for leased in self._names.values()]

    def _select_names(self, *, meeting: bool) -> dict[str, LeasedName]:
        """Return the names that are only meeting points, or those with pages, the oldest first."""
        return {host: leased for host, leased in self._names.items() if leased.lease.is_meeting == meeting}

    def _list_leases(self) -> Iterator[NameLease]:
        """Yield the lease of every gateway through which phones connect, including former ones.

        A lease is a host name that a gateway lends to a group's web server.
        """
        for leased in self._names.values():
            yield leased.lease
            if leased.lease.former is not None:
                yield leased.lease.former

    def _find_lent_name(self, gateway: bytes, host: str) -> LeasedName | None:
        """Return this node's own name `host`, or None unless the gateway with the key `gateway` lends it.

        Otherwise a gateway that is only a meeting point, or that a peer has named, could reach this node's pages.
        """
        is_lent = any(lease.peer == gateway and lease.host == host for lease in self._list_leases())
        return self._names[host] if is_lent else None

    def _forget_gateway(self, lease: NameLease) -> None:
        if all(other.peer != lease.peer for other in self._list_leases()):
            self._neighbours.forget_peer(lease.peer)

    def _check_name(self, lease: NameLease, instead: bool) -> None:
        """Raise `Refused` if this web server cannot take the host name in `lease`.

        It can have at most two names, and only takes a second one if `instead` is True. The reason is that phones store
        their keys under the current name, and would have to sign in again under a new one.

        instead: whether the new name replaces the current one, from which phones can transfer their keys.
        """
        names = self._select_names(meeting=lease.is_meeting)
        if lease.is_meeting and lease.host not in names and len(names) >= _MAX_NAMES:
            raise Refused(
                "gate-meeting",
                "This computer already has two meeting points. Give up the older one first: moot gate leave --meeting",
            )
        if lease.is_meeting or lease.host in names or lease.name == self._config.settings.hall.lower():
            return
        if len(names) >= _MAX_NAMES:
            raise Refused(
                "hall-name", "This hall already has two names. Stop using the older one first: moot gate leave"
            )
        current = self._config.settings.hall or next((leased.lease.name for leased in names.values()), "")
        if current and not instead:
            raise Refused(
                "hall-name",
                f"This hall is called {current}, and phones store their keys under that name. To move the hall to {lease.name}, type this again with --instead. Both names then work, and phones can take their keys along.",
            )

    def _build_leased_name(self, lease: NameLease) -> LeasedName:
        folder = self._config.hall_path / "gates" / lease.host
        return LeasedName(lease, folder, self._account, self._host, self._notify_change)

    def _save_names(self, names: dict[str, LeasedName]) -> None:
        if names:
            self._saved.save(_SavedLeases(tuple(leased.lease for leased in names.values())))
        else:
            self._saved.delete()
        self._names = names
        self._notify_change()

    async def _connect(self, leased: LeasedName) -> None:
        """Stay connected to the gateway that lends a host name (`leased`), and keep the name's certificate valid."""
        await self._neighbours.add_peer(leased.lease.gateway_address)
        self._tasks.keep_running(self._maintain_name, leased, within=leased.renewal_scope)

    async def _maintain_name(self, leased: LeasedName) -> None:
        async with trio.open_nursery() as nursery:
            tasks = IsolatedNursery(nursery, "gate", self._faults)
            if not leased.lease.is_meeting:
                tasks.keep_running(leased.keep_certificate_fresh)
            for lease in filter(None, (leased.lease, leased.lease.former)):
                tasks.keep_running(self._show_receipt, lease)

    def list_lenders(self) -> set[bytes]:
        """Return the keys of the gateways that lend this node a name of its own."""
        return {lease.peer for lease in self._list_own()}

    def list_phone_gates(self) -> set[bytes]:
        """Return the key of the gateway that lends the current name with pages, if there is one.

        A name without a certificate serves no pages yet.
        """
        gates = [leased.lease.peer for leased in self._select_names(meeting=False).values() if leased.has_certificate]
        return set(gates[-1:])

    def list_gate_peers(self) -> set[bytes]:
        """Return the keys of the gateways at which this node has a name, its own or a shared one."""
        return self.list_lenders() | {lease.peer for lease in self._shared.list_leases()}

    def list_shared_addresses(self) -> list[str]:
        """Return the multiaddrs of the names that other nodes share with this one."""
        return [f"/dns/{lease.host}/tcp/{lease.phone_port}" for lease in self._shared.list_leases()]

    def _announce(self) -> None:
        """Announce this node's own names, and the shared ones that fit into its address record."""
        own = [lease for lease in self._list_own() if lease.host not in self._refused]
        connected = self._host.list_connected_peers()
        leases = spread_over_gates([*own, *self._shared.list_leases()])
        if len({lease.peer for lease in leases}) > MAX_ANNOUNCED:
            leases.sort(key=lambda lease: lease.peer not in connected)
        names = list(dict.fromkeys((lease.host, lease.phone_port) for lease in (*leases[:MAX_ANNOUNCED], *own)))
        self._host.shared_addresses = self.list_shared_addresses()
        if names != self._announced:
            self._announced = names
            self._host.announce(names)

    def _notify_change(self) -> None:
        self._announce()
        self._shared.update_soon()
        self.changed.set()
        self.changed = trio.Event()

    async def _request_lease(self, lease: NameLease, secret: bytes) -> bytes:
        """Ask a gateway, which may not be connected yet, to lend the host name in `lease` to this node.

        Return the gateway's receipt, which proves that the name belongs to this node. Raises `Refused` with the reason
        if the gateway refuses.

        secret: the secret from the invitation.
        """
        try:
            await self._host.dial(str(lease.gateway_address))
            answer = await ask_gateway(self._host, lease.peer, ["use", lease.label, secret])
        except ProtocolUnsupported:
            raise Refused(
                "gate",
                "The computer there is not a gate, or its version of Folkmoot is too old. Ask its administrator.",
            ) from None
        except HostError as error:
            raise Refused(
                "gate",
                f"The gate does not respond: {error} Check whether this computer is connected to the internet, or ask the gate's administrator.",
            ) from error
        match answer:
            case ["lent", bytes(receipt)]:
                return receipt
            case ["no", str(rule), str(message)]:
                raise Refused(rule, message)
            case _:
                raise Refused("gate", "The gate ended the connection. Try again.")

    async def _fetch_state(self, lease: NameLease) -> str:
        """Ask a gateway whether it still lends the host name in `lease` to this node.

        Return `lent` if so, `ended` if the lease was ended, `moved` if another node has taken over the name, `none` if
        this node never had it, or an empty string if the gateway does not answer.
        """
        with contextlib.suppress(HostError, Malformed):
            match await ask_gateway(self._host, lease.peer, ["name", lease.label, lease.receipt]):
                case ["name", str(state)]:
                    if state == "lent":
                        self._refused.discard(lease.host)
                    elif lease.is_meeting and lease in self._list_own():
                        self._refused.add(lease.host)
                    self._announce()
                    return state
        return ""

    async def _show_receipt(self, lease: NameLease) -> None:
        """After each reconnect, send the gateway the receipt that proves that the host name in `lease` is ours.

        The gateway may have been restored from a backup that is older than the lease.
        """
        while True:
            changed = self._host.peers_changed
            if lease.peer in self._host.list_connected_peers():
                await self._fetch_state(lease)
                while lease.peer in self._host.list_connected_peers():
                    await self._host.peers_changed.wait()
            else:
                await changed.wait()

    async def _handle_phone_notice(self, stream: Stream) -> None:
        """Handle a gateway's notice that a phone, or a certificate authority validating the name, is waiting.

        Only notices from gateways at which this node has a name are accepted.
        """
        data = await stream.receive(1024, timeout=ANSWER_SECONDS)
        leases = (*self._list_leases(), *self._shared.list_answered(stream.peer))
        lease = next((other for other in leases if other.peer == stream.peer), None)
        match None if data is None else decode(data, 1024):
            case ["phone", bytes(ticket)] if (
                lease is not None
                and len(ticket) == TICKET_BYTES
                and (lease.is_own or self._fetches[lease.peer] < _MAX_FETCHES)
            ):
                self._fetches[lease.peer] += 1
                self._tasks.start_isolated(self._fetch_phone, lease, ticket)
            case _:
                await stream.reset()

    async def _fetch_phone(self, lease: NameLease, ticket: bytes) -> None:
        """Open a connection to the gateway for a waiting phone, and pass it to this node's web server.

        lease: the lease of the host name to which the phone has connected.
        ticket: identifies the phone to the gateway.
        """
        stream: trio.SocketStream | None = None
        is_handed_over = False
        try:
            with trio.move_on_after(ANSWER_SECONDS), contextlib.suppress(OSError, trio.BrokenResourceError, Malformed):
                stream = await self._open_stream(lease, lease.gateway_address.host)
                enable_keepalive(stream, 20)
                await stream.send_all(CALL_PREFIX + ticket)
                token = b""
                parser = ClientHelloParser()
                hello = None
                while hello is None:
                    if not (data := await stream.receive_some(MAX_HELLO_BYTES)):
                        return
                    missing = TOKEN_LENGTH - len(token)
                    token += data[:missing]
                    hello = parser.feed(data[missing:])
                leased = self._find_lent_name(lease.peer, hello.name)
                is_shared = any(other.host == hello.name for other in self._shared.list_answered(lease.peer))
                phone = PhoneConnection(stream, token.decode("latin-1"), bytes(parser.received))
                if leased is not None and ACME_PROTOCOL in hello.protocols:
                    await leased.answer_challenge(phone)
                elif (leased is not None or is_shared) and NODE_PROTOCOL in hello.protocols:
                    is_handed_over = True
                    self._node_arrivals += 1
                    self._tasks.start_isolated(self._host.accept_from_gateway, stream, token.decode("latin-1"))
                elif leased is not None and not leased.lease.is_meeting:
                    await leased.accept_phone(phone)
                    is_handed_over = True
        finally:
            self._fetches[lease.peer] -= 1
            if stream is not None and not is_handed_over:
                await trio.aclose_forcefully(stream)


_DAMAGED_MESSAGE: Final = "The file hall/gate.json is damaged, so this hall no longer knows its gate. Type the line with which it got its name again: moot gate use INVITATION"
