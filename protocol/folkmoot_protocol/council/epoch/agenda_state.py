"""What epochs need to know about assemblies that were called with `assembly.convene`, and what they keep of them."""

from dataclasses import dataclass

from ...ids import Membership
from ..operations.base import Body

__all__ = ["AgendaNotice", "ItemResult", "ItemRound", "TextHold"]


class AgendaNotice(Body, frozen=True):
    """A teller's confirmation of a call with texts on its agenda, which counts towards the beginning or end
    of their hold.

    proposals: those to which the texts belong.
    due: the latest time at which the call can be confirmed, ms.
    ends: the end of the call, ms.
    earliest: the time before which no honest teller confirms the call, ms.
    """

    call: bytes
    proposals: frozenset[bytes]
    due: int
    ends: int
    earliest: int


@dataclass(frozen=True, slots=True)
class TextHold:
    """The period in which only assemblies can adopt a version of the proposals on an agenda.

    epoch: the number of the epoch that began it, or None while too few tellers have confirmed the call.
    signed: the keys of the tellers that have confirmed the call or, once the hold has begun, signed its end.
    held: whether it has begun and not ended.
    """

    proposals: frozenset[bytes]
    epoch: int | None = None
    signed: frozenset[bytes] = frozenset()
    held: bool = False


@dataclass(frozen=True, slots=True)
class ItemResult:
    """A vote on an agenda item that an epoch has accepted as a result.

    ballot: the id of its opening.
    voted: the number of votes, including abstentions.
    shares: the shares of these voters if the majority counts shares, otherwise 0.
    version: the id of the text that it was about, or None.
    adopted: whether it put that text in force.
    winners: the members who took `office` by it.
    """

    ballot: bytes
    voted: int
    shares: int
    version: bytes | None
    adopted: bool = False
    office: str = ""
    winners: tuple[Membership, ...] = ()


@dataclass(frozen=True, slots=True)
class ItemRound:
    """A counted vote on an agenda item, before an epoch has processed it.

    item: the id of the call, and the position in its agenda.
    step: the number of results on this item in the epoch on which the vote was opened.
    count: its result, as yet without an effect.
    has_turnout: whether enough people took part, compared with those results.
    rejected: the proposal, if the vote was about a text and did not adopt it.
    ends: in an election, all memberships of each person whom the winners replace.
    """

    item: tuple[bytes, int]
    step: int
    count: ItemResult
    has_turnout: bool
    rejected: bytes | None
    ends: tuple[frozenset[Membership], ...]
