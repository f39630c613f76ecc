"""The API's requests and answers about the running node and the nodes that it knows."""

from typing import Annotated, Literal

import msgspec

from folkmoot.views.schemas.base import Answer


class PeerAnswer(Answer, frozen=True):
    """Another node that this node knows: its addresses, and whether it is connected or blocked."""

    peer: str
    addresses: list[str]
    source: str
    """The source of the addresses: the node's `settings`, a `person` who entered them, the other node's signed
    address `record`, an invitation (`ticket`), a council's members (`roll`), the local network (`mdns`), or the node
    itself when it was connected (`met`).
    """
    connected: bool
    seen: int | None
    """The time at which the node was last connected; null if it never was."""
    trouble: str | None
    """Why the last connection attempt failed or, if the node is connected, why the two cannot communicate."""
    kept_away: bool
    """True if this node has blocked the other one."""
    kept_away_until: int | None = None
    """The time at which the block ends, in ms; null if there is no block, or if it lasts until someone ends it."""
    kept_away_reason: str | None = None
    """Why the node is blocked, such as the rule that it broke."""
    relay: str | None = None
    """The node that passes on the data of the connection; null if the connection is direct, or there is none."""
    needed: bool = True
    """False if the node is not connected and need not be: in a large council, others pass its operations on."""
    name: str | None = None
    """A name for the computer, such as `Ana's computer`; null if no council here lists it."""
    untried: bool = False
    """True if it is not connected, but no attempt has failed: it is hosted and rests, or this node has just started."""


class ListedNode(Answer, frozen=True):
    """A node that has a council's log: a teller's, or one that a member has listed as their own."""

    peer: str
    addresses: list[str]
    teller: bool
    name: str | None = None
    """The name of the member who runs the node; null if no member has listed it."""
    rules: list[str] | None = None
    """The rule versions of charters that the node supports; null if it was not connected since this node started."""


class AwayAsked(Answer, frozen=True):
    """A request to block a peer.

    seconds: for how long; null to block it until someone unblocks it.
    """

    seconds: Annotated[float, msgspec.Meta(gt=0, le=1e9)] | None = None


class CouncilLine(Answer, frozen=True):
    """A council's entry in a list of councils: its name, purpose and size, and its status on this node."""

    council: str
    """The council's id."""
    name: str
    """The council's name."""
    purpose: str
    """The council's purpose, from its charter."""
    epoch: int
    """The number of the council's latest signed state (epoch)."""
    members: int
    """The number of members. A member council counts as one."""
    forming: bool
    """True if the council has fewer members than its charter requires. It can then do little but admit members."""
    operations: int
    """The number of operations in the council's log on this node."""
    current: bool
    """True if this node receives the council's operations, because a member has listed it, or the council is public."""
    reads: bool = False
    """True if this node only reads the council's log, because another of its councils is a member there."""
    put_away: bool = False
    """True if the council is hidden on this node, as groups among members are.
    Commands then use it only if it is named.
    """
    stray: bool = False
    """True if one of its tellers runs on a computer that no member lists any more, such as that of a removed member."""
    alarm: bool = False
    """True if former tellers have signed an unexpected result. `out_of_term` of the CouncilAnswer names the ballots."""
    federation: str | None = None
    """The council's name if only delegates decide there, otherwise null."""


class PluginLine(Answer, frozen=True):
    """A plug-in that is installed beside the node."""

    package: str
    version: str
    domain: str | None
    """The reverse domain that names its kinds, pages and routes; null if it could not be loaded."""
    kinds: list[str]
    """The kinds of operations that it defines."""
    problem: str | None
    """Why it could not be loaded, and is left out; null if it is in use."""


class FaultLine(Answer, frozen=True):
    """The number of unexpected errors in one part of the node since it started, and the latest of them.

    They did not stop other parts.
    """

    part: str
    """The part of the node, as in the label of the metric `folkmoot_faults_total`."""
    count: int
    latest: str
    """The latest fault, after the name of what it affected."""


class ReachAnswer(Answer, frozen=True):
    """Whether computers in other networks can connect to this node, as far as any has tried."""

    state: Literal["reachable", "untried", "blocked", "elsewhere", "gate-lost", "local"]
    """`reachable`: one has connected within a day. `untried`: the node has a public address, but none has tried it.

    `blocked`: they say that they have tried, but nothing arrived. `elsewhere`: they see the node at an address that it
    does not give out. `gate-lost`: the node relies on a gate that it cannot reach. `local`: it has no public address.
    """
    way: Literal["router", "gate", "address", "ipv6"] | None
    """What `state` is about: the router's port, a gate, another address, or only IPv6. Null for `local`."""
    checked: int | None
    """The time of the latest attempt; null if there was none since the node started or its addresses changed."""
    seen_at: str | None
    """For `elsewhere`, the IP address at which another computer says that it sees this one."""
    router: Literal["unasked", "closed", "closing", "unavailable", "away", "asking", "open", "refused", "nested"]
    """`unasked`, `closed`: no one has allowed, or someone has forbidden, asking the router for a port.

    `unavailable`: there is no router to ask. `away`: it was allowed in another network. `asking`: the router has not
    answered yet. `open`: it has opened a port. `refused`: it has not. `nested`: it has no public address.
    `closing`: asking is forbidden now, but the router has not confirmed that it closed the port.
    """
    witnesses: int = 0
    """The number of computers that were asked to connect, and on whose attempts `state` rests."""
    only_permanent: bool = False
    """Whether the router has refused because it opens ports only permanently, which the node never asks for."""


class PortAsked(Answer, frozen=True):
    """The administrator's answer to whether the node may ask the router of its present network to open a port."""

    open: bool


class StaysOnAsked(Answer, frozen=True):
    """The owner's answer to whether this computer runs day and night."""

    stays_on: bool


class StaysOnAnswer(Answer, frozen=True):
    """Whether this computer offers to count for the parents of the councils whose teller it is."""

    stays_on: bool | None
    """Whether its owner says that it runs day and night; null if they have not answered."""


class NodeAnswer(Answer, frozen=True):
    """The running node: its keys, addresses, councils and problems."""

    version: str
    protocol: int
    peer: str
    teller: str
    """The key with which this node signs as a teller."""
    addresses: list[str]
    home: str
    pid: int
    port: int
    started: int
    connected: int
    """The number of peers that are connected now."""
    clock: str | None
    """Why this computer's clock seems to be wrong, if it does: most connected nodes have a different time."""
    warnings: list[str]
    """Sentences that say in which councils the node's teller does not work as it should, and why."""
    storage: int
    """The size of the node's data on disk, in bytes."""
    councils: list[CouncilLine]
    faults: list[FaultLine] = msgspec.field(default_factory=list)
    """Faults of this program that the node survived."""
    reach: ReachAnswer | None = None
    """Whether other computers can connect; null for a council that a server hosts."""
    key_shared: bool = False
    """True if another computer seems to use this node's key, because it keeps announcing other addresses with it."""
    commit: str | None = None
    """The commit from which the running program was built; null if it is not known."""
    plugins: list[PluginLine] = msgspec.field(default_factory=list)
    """The plug-ins that were installed when the node started."""
    unsynced: list[str] = msgspec.field(default_factory=list)
    """The ids of the councils that may be out of date, because their log, or that of a parent or a member council here,
    has not been synced since the node started. A log that lists no other node needs no sync."""


class AddPeer(Answer, frozen=True):
    """A request to remember and dial the address of a node, such as `/ip4/.../tcp/.../p2p/12D3KooW...`."""

    address: str


class ProgramAsked(Answer, frozen=True):
    """A request to limit the key of a program to some kinds of operations, such as `comment.write`, on this node."""

    kinds: list[str]


class ProgramAnswer(Answer, frozen=True):
    """The public key (`device`) of a program that signs for a member, and the kinds of operations that it may sign."""

    device: str
    kinds: list[str]


class ContextAsked(Answer, frozen=True):
    """A request for signatures that prove that the node has its own key and its teller's key.

    context: the value to sign, 64 hex digits. The value is the nonce of a new council, or the id of an invitation, a
    membership or a council, and prevents the signatures from being used for anything else.
    """

    context: str


class OfferAnswer(Answer, frozen=True):
    """The node's public keys, and the signatures that prove that it holds them, in hex.

    They are meant for one operation, in which someone adds the node to a council.
    """

    node: str
    node_possession: str
    addresses: list[str]
    teller: str
    teller_possession: str
