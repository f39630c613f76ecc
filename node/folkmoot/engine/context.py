"""The context of API requests: the node that answers them, with its councils, its own keys, and its network."""

from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple, Protocol

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.intake_metrics import ArrivalCounts
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.peer_connections import BlockedPeer, KnownPeer
from folkmoot.engine.p2p.reachability import Reach
from folkmoot.engine.p2p.ways_in import Survey
from folkmoot.engine.tellers.clock import DOUBT_PREFIX, Clock
from folkmoot.engine.tellers.peer_clocks import PeerClocks
from folkmoot.engine.tellers.restored_teller import TellerRecovery
from folkmoot.support.peer_addresses import Address
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, parse_operation_id


class Network(Protocol):
    """The API's view of this node's connections to other nodes (peers), with methods to list, add and block peers.

    `folkmoot.engine.p2p.peer_connections.PeerConnections` implements it.
    """

    def list_own_addresses(self) -> Sequence[str]:
        """Return the addresses at which others reach this node: multiaddrs without PeerId."""

    def list_connected_peers(self) -> set[bytes]:
        """Return the keys of the connected peers."""

    def list_untried_peers(self) -> set[bytes]:
        """Return the unconnected peers that no attempt has failed to reach: they rest,
        or this node has just started.
        """

    def list_awaited_peers(self) -> set[bytes]:
        """Return the untried peers that are being dialled. The service signals a change
        when a teller's attempt ends.
        """

    def check_resting_peers(self, peers: Iterable[bytes], seconds: float) -> None:
        """Wake those of the peers that rest and were not seen for `seconds`, each at most once a minute."""

    def list_hosts(self, node: bytes) -> set[str]:
        """Return the public names of the computer on which a node, or this one, seems to run."""

    def has_copy(self, council: bytes, peer: bytes) -> bool:
        """Return whether a peer had all of this node's operations for a council at their last sync."""

    def had_copy(self, council: bytes, peer: bytes) -> bool:
        """Return whether a peer's log of a council was ever found equal to this node's, even if they differ now."""

    def is_resting(self, peer: bytes) -> bool:
        """Return whether a peer exits when idle and is started by the next connection, as a hosted council does."""

    def list_known_peers(self) -> list[KnownPeer]:
        """List all nodes that this one knows, connected ones first."""

    def start_survey(self, peers: Iterable[bytes]) -> None:
        """Find out in the background which rules these peers support, if this node does not usually connect to them."""

    async def survey(self, peers: Iterable[bytes]) -> None:
        """Call `start_survey`, and wait some seconds at most for the answers. `list_known_peers` then has them."""

    async def add_peer(self, address: Address) -> None:
        """Store the address of another node, and connect to it soon.

        Raises `Refused` if the address lacks that node's PeerId (`/p2p/12D3KooW...`), or is this node's own.
        """

    def forget_peer(self, peer: bytes) -> None:
        """Forget the addresses that a person entered for a peer."""

    def list_blocked_peers(self) -> list[BlockedPeer]:
        """List the nodes that this one has blocked."""

    def block_peer(self, peer: bytes, seconds: float | None, reason: str) -> None:
        """Disconnect from a peer, and neither dial nor answer it.

        seconds: for how long; None until `unblock_peer` is called.
        """

    async def disconnect(self, peer: bytes) -> None:
        """Close all connections to a peer. Returns when they are closed."""

    def unblock_peer(self, peer: bytes) -> None:
        """Allow connections to a peer again."""


class TellerInterface(Protocol):
    """The API's view of the node's teller, the component that counts votes and signs a council's decisions.

    `folkmoot.engine.tellers.teller.Teller` implements it.
    """

    clocks: PeerClocks
    recovery: TellerRecovery

    def find_silence_reason(self, council: bytes, name_of: Callable[[bytes], str] = ...) -> str | None:
        """Return a sentence that says why the teller signs nothing in a council now. None if nothing prevents it.

        name_of: returns a node's name.
        """

    def find_clock_problem(self, council: bytes) -> str | None:
        """Return a text that says that the teller takes no part in a council's ballots because its clock is wrong.

        None if the clock is close enough to those of the other tellers.
        """

    def handle_member_clock(self, council: bytes, member: Membership, time: int) -> None:
        """Record that a member's own clock shows `time` now, in ms since 1970."""

    def describe_clock_offset(self) -> str | None:
        """Return a clause which warns that this clock is far from those of most members or nodes, or None."""

    def is_waiting_for_administrator(self, council: bytes) -> bool:
        """Return whether the teller counts nothing in a council until the administrator has checked this computer."""

    def received(self, operation: bytes) -> int | None:
        """Return when an operation first arrived on this node, in ms since 1970. None if that is not known."""

    def resume_signing(self, council: bytes) -> None:
        """Let a paused teller sign for a council again.

        Call this once a person has confirmed that the database has every operation that the teller signed before.
        """

    def find_possible_sources(self, council: bytes) -> frozenset[bytes] | None:
        """Return the nodes that may hold operations which this node's teller signed after its backup was made.

        None if this node was not restored from a backup.
        """

    def has_running_copy(self, council: bytes) -> bool:
        """Return whether another computer seems to run with a copy of this node's data folder.

        The evidence is an operation that has this teller's signature but was not signed on this node.
        """

    def confirm_no_newer_copy(self, council: bytes) -> None:
        """Record the administrator's confirmation that no computer has a newer log of the council than the backup.

        This applies after the node was restored from that backup.
        """

    def go_on_without(self, council: bytes, ids: list[bytes]) -> None:
        """Like `confirm_no_newer_copy`, but also give up the parents and lost epochs with these ids or digests."""

    def restart_on_branch(self, council: bytes) -> None:
        """Let the teller ask other nodes for the operations that it signed, after this node has switched branches.

        A branch is one version of the council's history. There are several if the tellers signed two different states
        with the same number.
        """


class DeliveryInterface(Protocol):
    """Writes the decisions of councils into the logs of their parent councils.

    `folkmoot.engine.federation.epoch_delivery.EpochCarrier` implements it.
    """

    async def carry_now(self, council: bytes) -> None:
        """Copy the latest decisions of a council's member councils into its log immediately.

        Call this before the log is exported, for example to a USB stick.
        """


class SignInInterface(Protocol):
    """The API's view of the members' web pages: their URLs, their current problems, and links for signing in.

    `folkmoot.web.auth.sign_in_links.SignInLinks` implements it.
    """

    @property
    def origin(self) -> str:
        """The URL of the members' web pages for this computer's own browser. Empty if the node serves no pages."""

    @property
    def outside(self) -> str:
        """The URL of the members' web pages for phones, or the local URL (`origin`) while phones cannot connect."""

    @property
    def needs_proxy(self) -> bool:
        """True if `outside` works only through a reverse proxy, because this node has no certificate for it."""

    @property
    def why(self) -> str:
        """A sentence that says why this node serves no web pages for members. Empty if it serves them."""

    @property
    def indoors(self) -> int:
        """The port on which phones in the local network reach the members' web pages. 0 if there is none."""

    @property
    def shut(self) -> str:
        """A sentence that says why phones in the local network cannot open the members' web pages.

        Empty if they can, or if the web server has no host name.
        """

    @property
    def unsent(self) -> Callable[[], str]:
        """A function that returns why the mail server through which this node notifies members rejects mail.

        It returns an empty string if mail is accepted, or if there is no mail server.
        """

    @property
    def unreachable_chats(self) -> Callable[[], list[str]]:
        """A function that returns the chats that reject messages or have been unreachable for a week, with reasons."""

    def open(self, person: bytes, name: str, again: str | None = None) -> str:
        """Create a short-lived URL at which a browser can sign in as a person whose key is on this node.

        person, name: their key, and the name that this node uses for them.
        again: a URL that an earlier call returned, to renew it instead of creating a different one.
        """

    async def knocked(self, address: str) -> tuple[bytes, Mapping[bytes, bytes]] | None:
        """Wait a few seconds for a browser to open a sign-in link that `open` returned.

        Returns the browser's public key, and a dict that maps each of the person's memberships to the browser's
        signature for that membership. None if no browser has opened the link yet.
        """


class Lease(NamedTuple):
    """A host name that a gateway, a public server that forwards connections, lends to a group's web server.

    state: `invited` (the web server has not used its invitation yet), `here` (it is connected to the gateway), `away`
        (it is not connected) or `ended`.
    connections, bytes: the traffic of phones to this web server since the gateway's node started.
    """

    name: str
    state: str
    connections: int
    bytes: int
    keepers: int = 0


class HostedCouncilStatus(NamedTuple):
    """The status of a council that this server hosts, for the server's administrator.

    since, used: when the council was started, and the day on which a member last used it, in ms.
    people: 0 if it is not founded yet, 1 if it has one member, 2 if it has more.
    awake: whether its process is running.
    reason, until: why it was closed or blocked, and when it will be deleted (ms).
    """

    address: str
    since: int
    used: int
    people: int
    awake: bool
    state: Literal["open", "closed", "blocked", "moved"]
    reason: str
    until: int | None


class HostInterface(Protocol):
    """The councils that this computer hosts; `folkmoot.runtime.hosting.administration.HostAdministration` implements
    it.

    A council's name is its address, or only the part before the host's domain. All methods raise `Refused` if there is
    no such council.
    """

    @property
    def link(self) -> str:
        """The URL of the page on which people create a new council on this server."""

    @property
    def most(self) -> int:
        """The maximum number of councils that this server will host."""

    def find_problems(self) -> list[str]:
        """Return a sentence for each problem that the server's administrator has to solve, such as a full disk."""

    def list_councils(self) -> list[HostedCouncilStatus]:
        """List all hosted councils, the oldest first."""

    def replace_link(self) -> str:
        """Replace the URL at which people create a new council on this server, and return the new URL."""

    async def close_council(self, name: str, reason: str) -> HostedCouncilStatus:
        """Close a council that this server hosts, and return its new status.

        Its members can still read the `reason` and download all their data.
        """

    async def block_council(self, name: str, reason: str) -> HostedCouncilStatus:
        """Deny everyone access to a hosted council, but keep its files for a time.

        Unlike after `close_council`, its members cannot download their data.
        """

    async def reopen_council(self, name: str) -> HostedCouncilStatus:
        """Undo `close_council` or `block_council`, so that the members can use their hosted council again."""

    async def allow_move(self, name: str, invitation: str) -> HostedCouncilStatus:
        """Permit a hosted council to move from this server to its group's own computer, and return its new status.

        invitation: lets that computer use the gateway, the public server that forwards phones' connections.
        """

    async def confirm_move(self, name: str) -> HostedCouncilStatus:
        """Record that a council has moved to a computer of its own, which counts its votes now.

        A server that was restored from an older backup does not know that.
        """

    def confirm_restored(self) -> None:
        """Reopen the hosted councils after this server was restored from a backup.

        Call this once the administrator has confirmed that no other server runs a copy of them.
        """

    async def answer_restore(self, name: str, answer: str) -> None:
        """End a restored council's wait for its members (`confirm`), or its withholding of texts (`dismiss`)."""

    async def confirm_clock(self, shown: int) -> None:
        """Let the hosted councils resume counting votes, because the administrator has confirmed the system clock.

        shown: the time that the administrator saw and confirmed, in ms.
        """


class GatewayInterface(Protocol):
    """A gateway: a public server that lends host names to groups' web servers, and forwards connections to them.

    `folkmoot.runtime.gateway.server.GatewayServer` implements it.
    """

    @property
    def host(self) -> HostInterface | None:
        """The interface for managing the councils that this server hosts, or None if it hosts none."""

    @property
    def trouble(self) -> str:
        """A sentence that says why phones cannot connect through this gateway to groups' web servers.

        For example, the gateway cannot listen on its port. Empty if there is no problem.
        """

    def invite(self, text: str, *, move: bool = False) -> tuple[str, str]:
        """Return an invitation to use a host name of this gateway for a group's web server, and the full host name.

        text: the wanted name. Raises `Refused` if it is not available.
        move: let the group that has the name use it on a new computer.
        """

    def end(self, text: str, *, keepers: bool = False) -> str:
        """Withdraw the host name `text` immediately from the group's web server that uses it. Returns the full name.

        keepers: also from the other nodes that share it.
        """

    def leases(self) -> list[Lease]:
        """List the host names that this gateway lends to groups' web servers."""


class HostNameStatus(NamedTuple):
    """The status of the host name that a gateway lends to this web server.

    near: whether this node is connected to the gateway.
    line: whether this node is connected to any other node.
    state: the state of the name according to the gateway, which is `lent`, `moved`, `ended` or `none`; empty if the
        gateway did not respond.
    answers: which computer responds to connections to the name from the internet, which is `hall` (this web server),
        `copy` (another computer with the same keys), `another` or `nobody`; empty if that was not checked.
    trouble: a sentence about the current problem, such as why the TLS certificate was not renewed; empty if there is
        none.
    """

    name: str
    near: bool
    line: bool
    state: str
    answers: str
    trouble: str
    led: bool = False
    """Whether the web server's host name leads to this computer when it is looked up here.

    Some routers can be configured to do that.
    """
    peers: tuple[str, ...] = ()
    """The keys of the gateway's node, and of the previous gateway's node for the same name."""
    meeting: bool = False
    """Whether the name is only a meeting point for nodes, without pages."""
    shares: bool = True
    """False if the gateway is too old to let other nodes share the name."""


class GatewayClientInterface(Protocol):
    """This node's connection to its gateways, public servers that forward phones' connections to its web pages.

    `folkmoot.runtime.gateway.client.GatewayClient` implements it.
    """

    @property
    def is_led(self) -> bool:
        """True if phones can now reach this node's web pages from anywhere, through a gateway.

        A gateway is a public server that forwards their connections.
        """

    @property
    def is_cut_off(self) -> bool:
        """True if phones usually reach this node's web pages through a gateway, which is not connected now."""

    def read_invitation(self, text: str) -> tuple[str, str]:
        """Return the name that an invitation lends, and the host name of its gateway. Raises `Malformed`."""

    async def use(self, text: str, *, instead: bool = False, meeting: bool = False) -> str:
        """Accept an invitation from a gateway to use a host name for this node's web server.

        Obtain a TLS certificate for the name, and return the name. Raises `Refused` with the reason if that fails.

        text: the invitation.
        instead: replace the web server's current host name. Both names work until `leave` is called.
        meeting: use the name only for other nodes, and request no certificate.
        """

    def list_shared_addresses(self) -> list[str]:
        """Return the multiaddrs of the names that other nodes share with this one."""

    def fence(self) -> str:
        """Return the DNS CAA record that allows only this web server to obtain TLS certificates for its host name.

        Empty if the name is a subdomain of the gateway's domain.
        """

    def leave(
        self, *, last: bool = False, meeting: bool = False, name: str | None = None, keep_certified: bool = False
    ) -> str:
        """Finish a change of gateway or of host name by giving up the old one.

        If this web server's host name has moved to a new gateway, drop the old gateway and return its address.
        Otherwise give up the oldest host name and return it. Raises `Refused` if the name is the only one, unless
        `last` is set. With `meeting`, this applies to the names that are only meeting points for nodes.

        keep_certified: also raise `Refused` if the old name has a certificate, and the new one has none.
        """

    async def look(self) -> list[HostNameStatus]:
        """Check for each of this web server's host names whether phones can reach it from the internet.

        Each result says whether the gateway still lends the name, and which computer answers.
        """


class ReachInterface(Protocol):
    """Whether other computers can connect to this node; `folkmoot.engine.p2p.reachability.Reachability` implements
    it.
    """

    def report(self) -> Reach:
        """Return what is known now."""

    async def check_now(self) -> None:
        """Renew the router's port, if there is one, and ask peers to connect."""

    async def answer_port_question(self, *, open_port: bool) -> None:
        """Save whether the router may be asked for a port, and open or close it. Raises `Refused` if there is none."""


@dataclass(frozen=True, slots=True)
class NodeContext:
    """The running node's parts and settings, which the API's routes use to answer requests.

    port: the API's port.
    started: when the node started, in ms since 1970, by the clock at that time.
    """

    service: CouncilService
    network: Network
    teller: TellerInterface
    carrier: DeliveryInterface
    keys: NodeKeys
    config: Config
    port: int
    started: int
    clock: Clock
    arrival_counts: ArrivalCounts
    hall: SignInInterface | None = None
    gate_client: GatewayClientInterface | None = None
    gate: GatewayInterface | None = None
    restart: Callable[[], None] = lambda: None
    """Restarts the node after its data folder was replaced, such as by a backup
    (`folkmoot.engine.home.replace_home`).
    """
    reach: ReachInterface | None = None
    is_key_shared: Callable[[], bool] = lambda: False
    """Returns whether another computer seems to sign address records with this node's key."""
    survey_ways: Callable[[Sequence[bytes]], Awaitable[Survey]] | None = None
    """Tests the ways in to these nodes. None if this node cannot do that."""
    ask_teller: Callable[[Council, bytes | None], Awaitable[tuple[bytes, bytes] | None]] | None = None
    """Asks a council's teller about a council above (`folkmoot.engine.p2p.above`)."""
    note_phone: Callable[[bool], None] = lambda _: None
    """Records that a member's page has come from outside the local network, and whether through a gateway."""

    @property
    def corrected_start(self) -> int:
        """The time at which the node started, in ms since 1970, corrected if the clock was set later.

        Computers without a battery start with the wrong time.
        """
        return self.clock.correct_time(self.started)

    def list_doubted_councils(self) -> list[bytes]:
        """List the councils whose vote count is paused only until the administrator confirms the system clock."""
        teller = self.teller
        return [
            id
            for id in self.service.councils
            if teller.is_waiting_for_administrator(id)
            and teller.find_clock_problem(id) is None
            and DOUBT_PREFIX in (teller.find_silence_reason(id) or "")
        ]

    def get_council(self, text: str) -> Council:
        """Return the council with this id.

        Raises `Malformed` if `text` is not an id, and `Refused` if this node does not have the council.
        """
        return self.service.get_council(parse_operation_id(text))
