"""The types of the entries in an epoch's record, each of which describes one change (7.10).

Entries are plain dictionaries, because the record is their canonical encoding. These types are for entries that a node
has computed itself. Those in a record that it has only received can contain anything.
"""

from typing import TYPE_CHECKING, Any, Final, Literal, NotRequired, TypeAlias, TypedDict, Unpack, final, get_args

from ..ids import Membership

__all__ = [
    "ENTRY_TYPES",
    "AbsentEntry",
    "AdmitEntry",
    "AdoptEntry",
    "AgendaEntry",
    "AnswerEntry",
    "AskEntry",
    "BelieveEntry",
    "CarriedEntry",
    "CertificateFields",
    "CharterEntry",
    "DecisionEntry",
    "DissolveEntry",
    "EndorsedEntry",
    "EnrolDeviceEntry",
    "EnrolNodeEntry",
    "EnrolProgramEntry",
    "EntryCause",
    "EntryKind",
    "EpochEntry",
    "EraseEntry",
    "FormEntry",
    "HandUpEntry",
    "InForceEntry",
    "InstructEntry",
    "JoinEntry",
    "LapseEntry",
    "LeadEntry",
    "LeaveEntry",
    "MandateEntry",
    "OfficeEntry",
    "OverruleEntry",
    "PartEntry",
    "RecallEntry",
    "ReferredEntry",
    "ReformEntry",
    "RekeyEntry",
    "RemoveEntry",
    "ResumeEntry",
    "ReturnEntry",
    "ReturnedEntry",
    "RevokeDeviceEntry",
    "RevokeNodeEntry",
    "SeatEntry",
    "SharesEntry",
    "StayEntry",
    "StayedEntry",
    "SuspendEntry",
    "TallyEntry",
    "TellersEntry",
    "add_cause",
]

_MemberKind = Literal["admit", "remove", "rekey", "leave", "absent", "return", "office", "shares"]
_KeyKind = Literal["enrol-device", "enrol-program", "revoke-device", "enrol-node", "revoke-node", "tellers"]
_TextKind = Literal["adopt", "charter", "erase", "agenda"]
_CommitteeKind = Literal["form", "reform", "dissolve", "overrule"]
_SeatKind = Literal["seat", "carried", "suspend", "believe"]
_ParentKind = Literal["join", "part", "mandate", "recall", "instruct", "lead", "tally", "hand-up", "resume"]
_WaitingKind = Literal["referred", "endorsed", "returned", "in-force", "ask", "answer", "stay", "stayed"]
EntryKind = Literal[
    "decision", "lapse", _MemberKind, _KeyKind, _TextKind, _CommitteeKind, _SeatKind, _ParentKind, _WaitingKind
]


class CertificateFields(TypedDict):
    """The fields by which an entry names a ballot, the digest of its result, and the operation that certifies it."""

    ballot: bytes
    record: bytes
    reason: bytes


class EntryCause(TypedDict, total=False):
    """The fields that say how a change came about. They depend on the way of deciding, and are added last."""

    reason: bytes
    assents: list[bytes]
    ballot: bytes
    record: bytes
    step: int
    dropped: list[bytes]
    endorsed: bytes
    supersedes: list[bytes]


@final
class AdmitEntry(EntryCause):
    """A person becomes a member."""

    kind: Literal["admit"]
    membership: Membership
    person: bytes
    device: bytes


@final
class RemoveEntry(EntryCause):
    """The council removes a member."""

    kind: Literal["remove"]
    membership: Membership


@final
class RekeyEntry(EntryCause):
    """A member's lost keys are replaced."""

    kind: Literal["rekey"]
    membership: Membership
    person: bytes
    device: bytes
    replaces: bytes


@final
class LeaveEntry(EntryCause):
    """A member leaves."""

    kind: Literal["leave"]
    membership: Membership


@final
class AbsentEntry(EntryCause):
    """A member declares an absence."""

    kind: Literal["absent"]
    membership: Membership


@final
class ReturnEntry(EntryCause):
    """A member is back."""

    kind: Literal["return"]
    membership: Membership


@final
class OfficeEntry(EntryCause):
    """An office has new holders."""

    kind: Literal["office"]
    office: str
    members: list[Membership]


@final
class SharesEntry(EntryCause):
    """Members have new shares, as pairs of a membership and a number."""

    kind: Literal["shares"]
    shares: list[list[Membership | int]]


@final
class EnrolDeviceEntry(EntryCause):
    """A member adds a device."""

    kind: Literal["enrol-device"]
    membership: Membership
    device: bytes


@final
class EnrolProgramEntry(EntryCause):
    """A member lets a program write operations of some kinds."""

    kind: Literal["enrol-program"]
    membership: Membership
    device: bytes
    kinds: list[str]


@final
class RevokeDeviceEntry(EntryCause):
    """A member revokes a device or a program."""

    kind: Literal["revoke-device"]
    membership: Membership
    device: bytes


@final
class EnrolNodeEntry(EntryCause):
    """A member lists a node."""

    kind: Literal["enrol-node"]
    membership: Membership
    node: bytes


@final
class RevokeNodeEntry(EntryCause):
    """A member takes a node off the list."""

    kind: Literal["revoke-node"]
    membership: Membership
    node: bytes


@final
class TellersEntry(EntryCause):
    """The tellers change. by: present if the members signed this epoch themselves."""

    kind: Literal["tellers"]
    profile: str
    tellers: list[dict[str, Any]]
    replaces: bytes
    by: NotRequired[Literal["members"]]


@final
class AdoptEntry(EntryCause):
    """A text is adopted. referred: present if it waits for the member councils."""

    kind: Literal["adopt"]
    proposal: bytes
    version: bytes
    replaces: bytes | None
    matter: NotRequired[str]
    referred: NotRequired[bool]


@final
class CharterEntry(EntryCause):
    """A charter is adopted. referred: present if it waits for the member councils."""

    kind: Literal["charter"]
    charter: bytes
    replaces: bytes
    referred: NotRequired[bool]


@final
class EraseEntry(EntryCause):
    """An attachment is erased."""

    kind: Literal["erase"]
    operation: bytes
    attachment: int


@final
class AgendaEntry(EntryCause):
    """The hold of an agenda's texts begins or ends."""

    kind: Literal["agenda"]
    call: bytes
    held: bool


@final
class DecisionEntry(EntryCause):
    """A ballot has a result that applies no effect."""

    kind: Literal["decision"]
    committee: NotRequired[str]


@final
class LapseEntry(EntryCause):
    """A decision does not take effect."""

    kind: Literal["lapse"]
    why: str


@final
class FormEntry(EntryCause):
    """A committee is formed."""

    kind: Literal["form"]
    committee: str
    remit: bytes
    members: list[Membership]


@final
class ReformEntry(EntryCause):
    """A committee's remit or members change."""

    kind: Literal["reform"]
    committee: str
    remit: bytes
    members: list[Membership]


@final
class DissolveEntry(EntryCause):
    """A committee is dissolved."""

    kind: Literal["dissolve"]
    committee: str


@final
class OverruleEntry(EntryCause):
    """The result of a committee's ballot, `decided`, is overruled."""

    kind: Literal["overrule"]
    committee: str
    decided: bytes


@final
class SeatEntry(EntryCause):
    """Another council is given a seat."""

    kind: Literal["seat"]
    seat: bytes
    child: bytes
    number: int
    epoch: bytes


@final
class CarriedEntry(EntryCause):
    """A member council's newer epoch is taken in."""

    kind: Literal["carried"]
    seat: bytes
    child: bytes
    number: int
    epoch: bytes
    left: bool


@final
class SuspendEntry(EntryCause):
    """A seat's vote is suspended or restored."""

    kind: Literal["suspend"]
    seat: bytes
    suspended: bool


@final
class BelieveEntry(EntryCause):
    """One of a member council's rival epochs is chosen."""

    kind: Literal["believe"]
    seat: bytes
    epoch: bytes


@final
class JoinEntry(EntryCause):
    """The council joins a parent."""

    kind: Literal["join"]
    parent: bytes


@final
class PartEntry(EntryCause):
    """The council leaves a parent."""

    kind: Literal["part"]
    parent: bytes


@final
class MandateEntry(EntryCause):
    """The council sends delegates to a parent."""

    kind: Literal["mandate"]
    parent: bytes
    delegates: list[dict[str, Any]]
    since: int
    until: int


@final
class RecallEntry(EntryCause):
    """A delegate's mandate ends."""

    kind: Literal["recall"]
    parent: bytes
    person: bytes


@final
class InstructEntry(EntryCause):
    """The council decides its vote in the parent's `ballot`, whose counting rule determines the form of a choice."""

    kind: Literal["instruct"]
    parent: bytes
    split: NotRequired[list[list[Any]]]
    allowed: NotRequired[list[Any]]
    why: NotRequired[str]
    alone: NotRequired[bool]


@final
class LeadEntry(EntryCause):
    """This `choice` leads on the parent's `ballot`. Without one, no answer leads any more.

    With a `record`, it is the yes of a relay that needed the leads of member councils.
    """

    kind: Literal["lead"]
    parent: bytes
    choice: NotRequired[Any]


@final
class TallyEntry(EntryCause):
    """Each `[n, list]` in `parts` gets n/`of` of the council's vote on `ballot`. Without `parts`, the tally has ended.

    counted: the digest of the ids of the answers and seats that are in it.
    """

    kind: Literal["tally"]
    parent: bytes
    parts: NotRequired[list[list[Any]]]
    of: NotRequired[int]
    counted: NotRequired[bytes]


@final
class HandUpEntry(EntryCause):
    """A matter is handed to a parent, or taken back."""

    kind: Literal["hand-up"]
    parent: bytes
    matter: str
    handed: bool


@final
class ResumeEntry(EntryCause):
    """The council continues after an epoch that it has lost."""

    kind: Literal["resume"]
    after: bytes


@final
class ReferredEntry(EntryCause):
    """An effect begins to wait for the member councils. effect: as its motion or ballot has it."""

    kind: Literal["referred"]
    subject: bytes
    effect: dict[str, Any]


@final
class EndorsedEntry(EntryCause):
    """The member councils agree to something that still has to wait."""

    kind: Literal["endorsed"]
    version: bytes


@final
class ReturnedEntry(EntryCause):
    """Something that waited for the member councils is sent back."""

    kind: Literal["returned"]
    version: bytes
    why: NotRequired[str]


@final
class InForceEntry(EntryCause):
    """An endorsed text comes into force."""

    kind: Literal["in-force"]
    proposal: bytes
    version: bytes
    replaces: bytes | None


@final
class AskEntry(EntryCause):
    """The council, as a parent's reviewer, asks about a text."""

    kind: Literal["ask"]
    parent: bytes
    subject: bytes
    text: str


@final
class AnswerEntry(EntryCause):
    """The council answers its reviewer."""

    kind: Literal["answer"]
    subject: bytes
    question: bytes
    text: str


@final
class StayEntry(EntryCause):
    """The council, as a parent's reviewer, demands a second reading."""

    kind: Literal["stay"]
    parent: bytes
    subject: bytes
    text: str


@final
class StayedEntry(EntryCause):
    """A text is sent back for a second reading."""

    kind: Literal["stayed"]
    subject: bytes


_AnyEntry: TypeAlias = (
    AdmitEntry
    | RemoveEntry
    | RekeyEntry
    | LeaveEntry
    | AbsentEntry
    | ReturnEntry
    | OfficeEntry
    | SharesEntry
    | EnrolDeviceEntry
    | EnrolProgramEntry
    | RevokeDeviceEntry
    | EnrolNodeEntry
    | RevokeNodeEntry
    | TellersEntry
    | AdoptEntry
    | CharterEntry
    | EraseEntry
    | AgendaEntry
    | DecisionEntry
    | LapseEntry
    | FormEntry
    | ReformEntry
    | DissolveEntry
    | OverruleEntry
    | SeatEntry
    | CarriedEntry
    | SuspendEntry
    | BelieveEntry
    | JoinEntry
    | PartEntry
    | MandateEntry
    | RecallEntry
    | InstructEntry
    | LeadEntry
    | TallyEntry
    | HandUpEntry
    | ResumeEntry
    | ReferredEntry
    | EndorsedEntry
    | ReturnedEntry
    | InForceEntry
    | AskEntry
    | AnswerEntry
    | StayEntry
    | StayedEntry
)
ENTRY_TYPES: Final = {get_args(one.__annotations__["kind"])[0]: one for one in get_args(_AnyEntry)}
"""Each kind of entry -> its type."""

if TYPE_CHECKING:
    EpochEntry: TypeAlias = _AnyEntry
    """One change in an epoch. Test its `kind`, or whether a field is `in` it, before you read that field."""
else:

    class EpochEntry(EntryCause):
        """One change in an epoch. Programs call this name to build an entry, and a union could not be called."""

        kind: EntryKind


def add_cause(entry: EpochEntry, **cause: Unpack[EntryCause]) -> EpochEntry:
    """Return a copy of an entry with fields that say how the change came about."""
    result = entry.copy()
    shared_fields: EntryCause = result
    shared_fields.update(cause)
    return result
