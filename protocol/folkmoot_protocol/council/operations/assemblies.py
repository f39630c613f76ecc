"""The fields of the operations that call a general assembly, open its votes, and appoint or use proxies."""

from typing import Annotated, Final

import msgspec

from ..assembly.charter_rules import Counted
from .ballots import CastBody, OpenBallot
from .base import Body, Bytes32, Index, Time

__all__ = [
    "ASSEMBLY_KINDS",
    "CallAssembly",
    "CastProxy",
    "ConfirmCall",
    "ConveneAssembly",
    "ConvenedItem",
    "GiveProxy",
    "OpenItem",
]

MAX_ITEMS: Final = 40
Requirement = Annotated[str, msgspec.Meta(min_length=1, max_length=60)]
"""The name of a majority in the charter, or of a counting rule."""
OfficeName = Annotated[str, msgspec.Meta(min_length=1, max_length=80)]
_Members = Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=100)]


class CallAssembly(Body, frozen=True):
    """`assembly.call`: the invitation to a general assembly (a formal meeting with votes), with its agenda.

    epoch: the digest of the latest epoch on which this operation builds.
    chairs: the only members who can open votes on the agenda items.
    titles: for each agenda item, the index of the attachment with its title.
    items: for each item, a tuple of its majority or counting rule, the version of a text that it would adopt, the
        office that it fills, and whether the text can still be amended at the assembly.
    """

    epoch: Bytes32
    begins: Time
    chairs: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=5)]
    titles: Annotated[list[Index], msgspec.Meta(min_length=1, max_length=MAX_ITEMS)]
    items: Annotated[
        list[tuple[Requirement, Bytes32 | None, OfficeName | None, bool]],
        msgspec.Meta(min_length=1, max_length=MAX_ITEMS),
    ]
    where: Index | None = None
    text: Index | None = None
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None


class ConvenedItem(Body, frozen=True):
    """One item in the agenda of an `assembly.convene`.

    how: the name of its majority or counting rule.
    version: the text that it would adopt.
    open: whether the text can still be amended at the assembly.
    office, seats: the office to which it elects, and how many people.
    ends: the holders of that office whom the winners replace.
    barred: the members who can only abstain on a question, also as proxies.
    """

    how: Requirement
    version: Bytes32 | None = None
    open: bool | None = None
    office: OfficeName | None = None
    seats: Annotated[int, msgspec.Meta(ge=1, le=99)] | None = None
    ends: _Members | None = None
    barred: _Members | None = None


class ConveneAssembly(CallAssembly, frozen=True):
    """`assembly.convene`: the invitation to a general assembly from `folkmoot/6` on.
    Only its items have another form.
    """

    items: Annotated[list[ConvenedItem], msgspec.Meta(min_length=1, max_length=MAX_ITEMS)]  # type: ignore[assignment]  # only `read_agenda` looks inside


class ConfirmCall(Body, frozen=True):
    """`teller.noticed`: a teller confirms that it has received the invitation to an assembly, with all its texts.

    The time of this operation shows that the assembly was announced early enough. After the assembly, a teller signs
    it once more to end the hold of the texts on the agenda.

    call: the id of the invitation.
    """

    call: Bytes32


class OpenItem(OpenBallot, frozen=True, kw_only=True):
    """`assembly.open`: opens the vote on an agenda item.

    item: its position in the agenda.
    noticed: the ids of the tellers' confirmations of the invitation.
    again: if this repeats a vote that missed its quorum, the id of that vote's certificate.
    of: whether the majority counts members or their shares, if members can have different shares.
    """

    call: Bytes32
    item: Annotated[int, msgspec.Meta(ge=0, lt=MAX_ITEMS)]
    noticed: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=10)]
    again: Bytes32 | None = None
    of: Counted = "heads"


class GiveProxy(Body, frozen=True):
    """`proxy.give`: the author appoints another member to vote for her at one assembly.

    call: the id of the invitation to the assembly.
    to: the member who is appointed, or None to revoke an earlier appointment.
    revision: 0 for her first appointment, and 1 more with each change.
    replaces: the id of her previous appointment, or None for the first.
    """

    call: Bytes32
    to: Bytes32 | None
    revision: Annotated[int, msgspec.Meta(ge=0, le=1_000_000)]
    replaces: Bytes32 | None = None


class CastProxy(CastBody, frozen=True, kw_only=True):
    """`proxy.cast`: a vote at an assembly for another member, `owner`, who appointed the author as her proxy."""

    owner: Bytes32 = msgspec.field(name="for")


ASSEMBLY_KINDS: Final[dict[str, type[Body]]] = {
    "assembly.call": CallAssembly,
    "assembly.convene": ConveneAssembly,
    "teller.noticed": ConfirmCall,
    "assembly.open": OpenItem,
    "proxy.give": GiveProxy,
    "proxy.cast": CastProxy,
}
