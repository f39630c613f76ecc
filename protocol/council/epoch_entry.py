"""The type of the entries in an epoch's record, each of which describes one change (7.10).

Entries are plain dictionaries, because the record is their canonical encoding. These types are for entries that a node
has computed itself. Those in a record that it has only received can contain anything.
"""

from typing import Any, Literal, Required, TypedDict

from ..ids import Membership

__all__ = ["CertificateFields", "EntryKind", "EpochEntry"]

_MemberKind = Literal["admit", "remove", "rekey", "leave", "absent", "return", "office", "shares"]
_KeyKind = Literal["enrol-device", "enrol-program", "revoke-device", "enrol-node", "revoke-node", "tellers"]
_TextKind = Literal["adopt", "charter", "erase", "agenda"]
_CommitteeKind = Literal["form", "reform", "dissolve", "overrule"]
_SeatKind = Literal["seat", "carried", "suspend", "believe"]
_ParentKind = Literal["join", "part", "mandate", "recall", "instruct", "hand-up", "resume"]
_WaitingKind = Literal["referred", "endorsed", "returned", "in-force", "ask", "answer", "stay", "stayed"]
EntryKind = Literal[
    "decision", "lapse", _MemberKind, _KeyKind, _TextKind, _CommitteeKind, _SeatKind, _ParentKind, _WaitingKind
]


class CertificateFields(TypedDict):
    """The fields by which an entry names a ballot, the digest of its result, and the operation that certifies it."""

    ballot: bytes
    record: bytes
    reason: bytes


class EpochEntry(TypedDict, total=False):
    """One change in an epoch. Its `kind`, and the way in which it was decided, determine which fields it has."""

    kind: Required[EntryKind]

    # How it was decided, or why it lapsed.
    reason: bytes
    assents: list[bytes]
    ballot: bytes
    record: bytes
    step: int
    dropped: list[bytes]
    by: Literal["members"]
    why: str

    # Members, their keys and their roles.
    membership: Membership
    person: bytes
    device: bytes
    node: bytes
    kinds: list[str]
    office: str
    members: list[Membership]
    shares: list[list[Membership | int]]
    committee: str
    remit: bytes
    decided: bytes

    # Texts, the charter and the tellers.
    proposal: bytes
    version: bytes
    replaces: bytes | None
    matter: str
    operation: bytes
    attachment: int
    call: bytes
    held: bool
    charter: bytes
    profile: str
    tellers: list[dict[str, Any]]

    # Member councils.
    seat: bytes
    child: bytes
    number: int
    epoch: bytes
    left: bool
    suspended: bool

    # Parent councils. The form of a choice in `split` and `allowed` depends on the ballot's counting rule.
    parent: bytes
    delegates: list[dict[str, Any]]
    since: int
    until: int
    split: list[list[Any]]
    allowed: list[Any]
    alone: bool
    handed: bool
    after: bytes

    # Endorsements and reviews.
    subject: bytes
    effect: dict[str, Any]
    referred: bool
    endorsed: bytes
    supersedes: list[bytes]
    question: bytes
    text: str
