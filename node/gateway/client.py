"""The client side of a gateway: the host names that this web server leases, and the phones that connect to them."""

import contextlib
import logging
import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Final

import msgspec
import trio

from node.api.context import GateStatus
from node.errors import Refused
from node.gateway.acme_account import AcmeAccount
from node.gateway.byte_relay import CALL_PREFIX, GATEWAY_PROTOCOL, PHONE_PROTOCOL, enable_keepalive
from node.gateway.client_tokens import TOKEN_LENGTH
from node.gateway.database_backed_file import DatabaseBackedFile
from node.gateway.invitation import parse_invitation
from node.gateway.lease import NameLease
from node.gateway.leased_name import LeasedName
from node.gateway.phone_connection import PhoneConnection, PhoneListener
from node.gateway.tls_client_hello import ACME_PROTOCOL, MAX_HELLO_BYTES, ClientHelloParser
from node.home.config import Config
from node.isolated_tasks import FaultCounter, IsolatedNursery
from node.p2p.peer_connections import PeerConnections
from node.storage.metadata import NodeMetadata
from node.transport import Host, Stream
from node.transport.errors import HostError, ProtocolUnsupported
from node.transport.gateway_dial import NODE_PROTOCOL
from protocol.codec import decode, encode
from protocol.errors import Malformed
from protocol.ids import format_node_key

if TYPE_CHECKING:
    from trio_typing import TaskStatus

log: Final = logging.getLogger("folkmoot.gate")
_ANSWER_SECONDS: Final = 20.0
_MAX_NAMES: Final = 2
"""The highest number of host names that a hall (a group's web server) can have at a time.

These are the former one, from which phones transfer their keys, and the current one.
"""


class _SavedLeases(msgspec.Struct, frozen=True):
    """The content of `hall/gate.json`: the host names leased from gateways. The last one is the current name."""

    loans: tuple[NameLease, ...]


class GatewayClient:
    """Connects a group's web server (hall) to its gateways, the public servers that relay phones' connections to it.

    There may be no gateway at first; `use` adds one.

    notes: the node's database.
    secret: the seed of the node's own key.
    """

    def __init__(
        self,
        host: Host,
        neighbours: PeerConnections,
        notes: NodeMetadata,
        config: Config,
        secret: bytes,
        faults: FaultCounter,
    ) -> None:
        self.changed = trio.Event()
        """Set at the next change of a name or its certificate, and then replaced by a new event."""
        self._kept: Final = DatabaseBackedFile(config.hall_path / "gate.json", notes, "hall's gate", _SavedLeases)
        self._host, self._neighbours, self._config, self._faults = host, neighbours, config, faults
        self._account = AcmeAccount(config.settings.hall_authority, secret)
        loans = () if self._kept.value is None else self._kept.value.loans
        self._names = {loan.host: self._build_leased_name(loan) for loan in loans}

    async def run(self, task_status: "TaskStatus[None]" = trio.TASK_STATUS_IGNORED) -> None:
        """Accept phones from the gateways and renew the certificates until cancelled."""
        async with trio.open_nursery() as nursery:
            self._ward = IsolatedNursery(nursery, "gate", self._faults)
            self._host.handle(PHONE_PROTOCOL, self._handle_phone_notice)
            for one in self._names.values():
                await self._connect(one)
            self._notify_change()
            task_status.started()
            await trio.sleep_forever()  # a gateway may be set at any time

    @property
    def certificate_folders(self) -> Mapping[str, Path]:
        """The host names at which phones find the hall, each with the folder of its certificate.

        The current name comes last; names without a certificate are left out. A hall is the web server with a group's
        pages.
        """
        return {one.lease.name.lower(): one.folder for one in self._names.values() if one.has_certificate}

    @property
    def is_led(self) -> bool:
        """True if this node is connected to one of its gateways now, so that phones can reach it from anywhere."""
        return any(loan.peer in self._host.list_connected_peers() for loan in self._list_leases())

    def open_listener(self, name: str) -> PhoneListener:
        """Return a listener for future connections of phones to the host name `name`."""
        return self._names[name.partition(":")[0]].open_listener()

    async def use(self, text: str, *, instead: bool = False) -> str:
        """Accept an invitation to a gateway, get a certificate for the host name in it, and return the name.

        Raises `Refused` with the reason if the gateway or the certificate authority refuses.

        text: the invitation.
        instead: replace the web server's current name. Both names work until `leave` is called, so that phones can
            transfer their keys.
        """
        try:
            invitation = parse_invitation(text)
        except Malformed as error:
            raise Refused(error.rule, error.message) from error
        loan = NameLease(invitation.peer, invitation.port, invitation.name, domain=invitation.domain)
        if loan.peer == self._host.peer:
            raise Refused("gate", "This computer is that gate itself. A hall needs a computer of its own.")
        self._check_name(loan, instead)
        loan = msgspec.structs.replace(loan, receipt=await self._request_lease(loan, invitation.secret))
        before = self._names.get(loan.host)
        if before is not None:
            same = before.lease.peer == loan.peer
            former = before.lease.former if same else msgspec.structs.replace(before.lease, former=None)
            loan = msgspec.structs.replace(loan, former=former)
        if before is None:
            new = self._build_leased_name(loan)
            self._save_names({**self._names, loan.host: new})
            await self._connect(new)
        elif before.lease != loan:  # the same name, at another gate; the pages go on taking its phones
            before.renewal_scope.cancel()
            before.lease, before.renewal_scope = loan, trio.CancelScope()
            self._save_names(self._names)
            await self._connect(before)
        await self._names[loan.host].ensure_certificate(by_hand=True)
        return loan.name

    def fence(self) -> str:
        """Return the DNS CAA record that allows only this web server to obtain certificates for its host name.

        Empty if the name is a subdomain of the gateway's domain.
        """
        from node.gateway.tls_certificate import format_caa_record

        *_, one = self._names.values()
        return format_caa_record(one.folder, one.lease.host) if one.lease.domain else ""

    def leave(self, *, last: bool = False) -> str:
        """Stop using an old gateway or an old host name, and return that gateway's address or that name.

        If a host name has moved to a new gateway, the previous gateway is dropped. Otherwise this web server gives up
        its oldest host name.

        last: whether to give up a name even if it is the only one. Phones can then no longer find the web server.
        """
        if not self._names:
            raise Refused("no-gate", "This hall does not use a gate.")
        for one in self._names.values():
            if (former := one.lease.former) is not None:
                one.lease = msgspec.structs.replace(one.lease, former=None)
                self._save_names(self._names)
                self._forget(former)
                return former.gateway_address.host
        host, one = next(iter(self._names.items()))
        if len(self._names) == 1 and not last:
            raise Refused(
                "gate-last",
                f"Phones only reach this hall at {one.lease.name}, and store their keys under that name, so everyone would have to sign in again. To keep the keys, use another gate first: moot gate use INVITATION --instead. To leave anyway: moot gate leave --last",
            )
        one.renewal_scope.cancel()
        self._save_names({other: left for other, left in self._names.items() if other != host})
        self._forget(one.lease)
        shutil.rmtree(one.folder, ignore_errors=True)
        return one.lease.name

    async def look(self) -> list[GateStatus]:
        """Return the status of each of this web server's host names at the gateway that lends it."""
        if self._kept.is_unreadable:
            return [GateStatus("", near=False, line=False, state="", answers="", trouble=_DAMAGED_MESSAGE)]
        return [await self._check_gateway(one) for one in self._names.values()]

    async def _check_gateway(self, one: LeasedName) -> GateStatus:
        loan, connected = one.lease, self._host.list_connected_peers()
        near, state, answers, trouble, led = (
            loan.peer in connected,
            "",
            "",
            one.certificate_error,
            await one.is_pointing_here(),
        )
        if near:
            state = await self._fetch_state(loan)
            near = state != ""  # a broken connection is noticed only after a while
        if state == "lent" and one.has_certificate:
            answers = await one.check_responder(loan.gateway_address.host if led else loan.host)
            trouble = trouble or await one.describe_expiry()
        gates = {other.peer for other in self._list_leases()}
        return GateStatus(
            loan.name,
            near=near,
            line=bool(connected - gates),
            state=state,
            answers=answers,
            trouble=trouble,
            led=led,
            peers=tuple(format_node_key(each.peer) for each in (loan, loan.former) if each is not None),
        )

    def _list_leases(self) -> Iterator[NameLease]:
        """Yield the lease of every gateway through which phones connect, including former ones.

        A lease is a host name that a gateway lends to a group's web server.
        """
        for one in self._names.values():
            yield one.lease
            if one.lease.former is not None:
                yield one.lease.former

    def _forget(self, loan: NameLease) -> None:
        if all(other.peer != loan.peer for other in self._list_leases()):
            self._neighbours.forget_peer(loan.peer)

    def _check_name(self, loan: NameLease, instead: bool) -> None:
        """Raise `Refused` if this web server cannot take the host name in `loan`.

        It can have at most two names, and only takes a second one if `instead` is True. The reason is that phones store
        their keys under the current name, and would have to sign in again under a new one.

        instead: whether the new name replaces the current one, from which phones can transfer their keys.
        """
        if loan.host in self._names or loan.name == self._config.settings.hall.lower():
            return
        if len(self._names) >= _MAX_NAMES:
            raise Refused(
                "hall-name", "This hall already has two names. Stop using the older one first: moot gate leave"
            )
        named = self._config.settings.hall or next((one.lease.name for one in self._names.values()), "")
        if named and not instead:
            raise Refused(
                "hall-name",
                f"This hall is called {named}, and phones store their keys under that name. To move the hall to {loan.name}, type this again with --instead. Both names then work, and phones can take their keys along.",
            )

    def _build_leased_name(self, loan: NameLease) -> LeasedName:
        folder = self._config.hall_path / "gates" / loan.host
        return LeasedName(loan, folder, self._account, self._host, self._notify_change)

    def _save_names(self, names: dict[str, LeasedName]) -> None:
        if names:
            self._kept.save(_SavedLeases(tuple(one.lease for one in names.values())))
        else:
            self._kept.delete()
        self._names = names
        self._notify_change()

    async def _connect(self, one: LeasedName) -> None:
        """Stay connected to the gateway that lends a host name (`one`), and keep the name's certificate valid."""
        await self._neighbours.add_peer(one.lease.gateway_address)
        self._ward.keep_running(self._maintain_name, one, within=one.renewal_scope)

    async def _maintain_name(self, one: LeasedName) -> None:
        async with trio.open_nursery() as nursery:
            ward = IsolatedNursery(nursery, "gate", self._faults)
            ward.keep_running(one.keep_certificate_fresh)
            for loan in filter(None, (one.lease, one.lease.former)):
                ward.keep_running(self._show_receipt, loan)

    def _notify_change(self) -> None:
        self._host.announce([(one.lease.host, one.lease.phone_port) for one in self._names.values()])
        self.changed.set()
        self.changed = trio.Event()

    async def _request_lease(self, loan: NameLease, secret: bytes) -> bytes:
        """Ask a gateway, which may not be connected yet, to lend the host name in `loan` to this node.

        Return the gateway's receipt, which proves that the name belongs to this node. Raises `Refused` with the reason
        if the gateway refuses.

        secret: the secret from the invitation.
        """
        try:
            await self._host.dial(str(loan.gateway_address))
            answer = await self._send_request(loan, ["use", loan.label, secret])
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
                raise Refused("gate", "The gate ended the connection. Type this again.")

    async def _fetch_state(self, loan: NameLease) -> str:
        """Ask a gateway for the state of the host name in `loan`: `lent`, `moved`, `ended` or `none`.

        Empty if the gateway does not answer.
        """
        with contextlib.suppress(HostError, Malformed):
            match await self._send_request(loan, ["name", loan.label, loan.receipt]):
                case ["name", str(said)]:
                    return said
        return ""

    async def _send_request(self, loan: NameLease, what: list[object]) -> object:
        async with await self._host.open(loan.peer, GATEWAY_PROTOCOL) as stream:
            await stream.send(encode(what))
            await stream.finish()
            data = await stream.receive(1024, timeout=_ANSWER_SECONDS)
            if data is None:
                return None
            await stream.receive(1024)  # wait for the end; otherwise the gateway logs a broken stream
        return decode(data, 1024)

    async def _show_receipt(self, loan: NameLease) -> None:
        """After each reconnect, send the gateway the receipt that proves that the host name in `loan` is ours.

        The gateway may have been restored from a backup that is older than the lease.
        """
        while True:
            changed = self._host.peers_changed
            if loan.peer in self._host.list_connected_peers():
                await self._fetch_state(loan)
                while loan.peer in self._host.list_connected_peers():
                    await self._host.peers_changed.wait()
            else:
                await changed.wait()

    async def _handle_phone_notice(self, stream: Stream) -> None:
        """Handle a gateway's notice that a phone, or a certificate authority validating the name, is waiting.

        Only notices from this node's own gateways are accepted.
        """
        data = await stream.receive(1024, timeout=_ANSWER_SECONDS)
        loan = next((one for one in self._list_leases() if one.peer == stream.peer), None)
        match None if data is None else decode(data, 1024):
            case ["phone", bytes(ticket)] if loan is not None:
                self._ward.start_isolated(self._fetch_phone, loan, ticket)
            case _:
                await stream.reset()

    async def _fetch_phone(self, loan: NameLease, ticket: bytes) -> None:
        """Open a connection to the gateway for a waiting phone, and pass it to this node's web server.

        loan: the lease of the host name to which the phone has connected.
        ticket: identifies the phone to the gateway.
        """
        line: trio.SocketStream | None = None
        taken = False
        try:
            with trio.move_on_after(_ANSWER_SECONDS), contextlib.suppress(OSError, trio.BrokenResourceError, Malformed):
                line = await trio.open_tcp_stream(loan.gateway_address.host, loan.phone_port)
                enable_keepalive(line, 20)
                await line.send_all(CALL_PREFIX + ticket)
                mark, greeting, hello = b"", ClientHelloParser(), None
                while hello is None:
                    if not (more := await line.receive_some(MAX_HELLO_BYTES)):
                        return
                    missing = TOKEN_LENGTH - len(mark)
                    mark += more[:missing]
                    hello = greeting.feed(more[missing:])
                one = self._names.get(hello.name)
                phone = PhoneConnection(line, mark.decode("latin-1"), bytes(greeting.received))
                if one is not None and ACME_PROTOCOL in hello.protocols:
                    await one.answer_challenge(phone)
                elif one is not None and NODE_PROTOCOL in hello.protocols:
                    taken = True
                    self._ward.start_isolated(self._host.accept_from_gateway, line)
                elif one is not None:
                    await one.accept_phone(phone)
                    taken = True
        finally:
            if line is not None and not taken:
                await trio.aclose_forcefully(line)


_DAMAGED_MESSAGE: Final = "The file hall/gate.json is damaged, so this hall no longer knows its gate. Type the line with which it got its name again: moot gate use INVITATION"
